// The promo codes of an event, and the allocations that they unlock.

import { count, money, shortDeadline } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { announce } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { read, useList, useRead, write } from "../data.js";
import { useOwnChanges } from "../editor/own-changes.js";
import { Ask, Fields, ListEnd, Opens, Section, Table } from "../parts.js";
import { decimalsOf, Invalid, localOf, Parser, unscaled } from "../values.js";
import { MemberLinks, SharedLink } from "./links.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {Record<string, string>} Values */

const LIMITS = /** @type {const} */ (["tickets_max", "uses_max", "per_user_max"]);

/**
 * What can be changed about a code, as its form shows it.
 * @param {Partial<Schema<"Promo">>} promo
 * @param {string} currency
 * @param {string} zone
 * @returns {Values}
 */
const valuesOf = (promo, currency, zone) => ({
  ...Object.fromEntries(LIMITS.map((name) => [name, unscaled(promo[name])])),
  budget: unscaled(promo.budget?.amount, decimalsOf(currency)),
  from: localOf(promo.from, zone),
  until: localOf(promo.until, zone),
  active: promo.active ? "on" : "",
});

/**
 * @param {Values} values
 * @param {string} currency
 */
const limitFields = (values, currency) =>
  [
    ...LIMITS.map((name) => ({
      name,
      inputmode: "numeric",
      ...(name === "per_user_max" && { hint: t("c-code-per_user_max-text"), wide: true }),
    })),
    { name: "budget", unit: currency, wide: true },
    { name: "from", type: "datetime-local" },
    { name: "until", type: "datetime-local" },
  ].map((field) => ({
    ...field,
    label: t(`c-code-${field.name}`),
    defaultValue: values[field.name],
  }));

/**
 * @param {Values} values
 * @param {Parser} parse
 */
const limitsOf = (values, parse) => ({
  ...Object.fromEntries(LIMITS.map((name) => [name, parse.whole(name, values[name])])),
  budget: parse.amount("budget", values.budget),
  from: parse.time("from", values.from),
  until: parse.time("until", values.until),
});

/** @param {import("../event.js").TabProps} props */
export function Codes({ event, status: { currency } }) {
  const { id, time_zone: zone } = event;
  /** @type {ReturnType<typeof useList<Schema<"Promo">>>} */
  const codes = useList(`/event/${id}/promo`);
  /** @type {import("../data.js").Read<Schema<"ListOfAllocation">>} */
  const allocations = useRead(`/event/${id}/allocation`);
  const names = (allocations.data?.data ?? []).map(({ name }) => [name]);
  const isScheduled = Date.parse(event.on_sale_at ?? "") > Date.now();
  const create = (/** @type {Values} */ values) => {
    const parse = new Parser(currency, zone);
    const gives = {
      percent_bps: parse.percent("percent_bps", values.percent_bps),
      amount: parse.amount("amount", values.amount),
    };
    const body = parse.done({
      code: values.code,
      ...gives,
      allocation: values.allocation || null,
      presale: "presale" in values || null,
      personal: "personal" in values || null,
      ...limitsOf(values, parse),
    });
    if (!gives.percent_bps && !gives.amount && !body.allocation && !body.presale && !body.personal)
      throw new Invalid("percent_bps", t("c-code-gives-nothing"));
    if (body.presale && !body.from) throw new Invalid("from", t("c-presale-from"));
    const filled = Object.entries(body).filter(([, value]) => value !== null);
    return write("POST", `/event/${id}/promo`, Object.fromEntries(filled));
  };
  const fields = [
    {
      name: "code",
      label: t("c-code"),
      hint: t("c-code-text"),
      required: true,
      minlength: 3,
      maxlength: 40,
      wide: true,
    },
    { name: "percent_bps", label: t("c-discount"), unit: "%", inputmode: "decimal" },
    { name: "amount", label: t("c-or-amount"), unit: currency, inputmode: "decimal" },
    names.length > 0 && {
      name: "allocation",
      label: t("c-unlocks"),
      options: [["", "–"], ...names],
      wide: true,
    },
    {
      name: "presale",
      type: "checkbox",
      label: t("c-presale"),
      disabled: !isScheduled,
      hint: t(isScheduled ? "c-presale-text" : "c-presale-unscheduled"),
    },
    { name: "personal", type: "checkbox", label: t("c-personal"), hint: t("c-personal-text") },
    ...limitFields({}, currency),
  ];
  const rows = (codes.data ?? []).map((promo) => cellsOf(promo, event, currency));
  const isExposed =
    event.sale?.queue &&
    isScheduled &&
    codes.data?.some(({ active, presale, personal }) => active && presale && !personal);
  const head = [t("c-code"), t("c-gives"), t("c-state"), t("c-tab-orders"), t("nav-tickets"), ""];
  return html`
    <${Section} title=${t("c-tab-codes")} text=${t("c-codes-text")}>
      ${rows.length > 0 && html`
        <${Table}
          label=${t("c-tab-codes")}
          main=${0}
          head=${head}
          right=${[3, 4, 5]}
          rows=${rows}
        />
      `}
      <${ListEnd} list=${codes} />
      ${isExposed && html`<p class="notice">${t("c-personal-advice")}</p>`}
      <div>
        <${Ask} look="button" label=${t("c-create-code")} fields=${fields} send=${create} />
      </div>
    <//>
    <${Allocations} id=${id} list=${allocations} />
  `;
}

/**
 * @param {Schema<"Promo">} promo
 * @param {FullEvent} event
 * @param {string} currency
 */
function cellsOf(promo, event, currency) {
  const { id, time_zone: zone } = event;
  const { code, uses, percent_bps: share } = promo;
  const used = (/** @type {number} */ part, /** @type {number | undefined} */ most) =>
    most === undefined ? count(part) : t("c-of", { part: count(part), whole: count(most) });
  const Links = promo.personal ? MemberLinks : SharedLink;
  const state = stateOf(promo, zone);
  const discount = share ? t("c-percent", { percent: share / 100 }) : money(promo.amount);
  return [
    html`<b>${code}</b>`,
    [
      promo.personal && t("c-personal"),
      promo.presale && t("c-presale"),
      discount && `−${discount}`,
      promo.allocation,
    ]
      .filter(Boolean)
      .join(", "),
    promo.warnings?.length ? html`<p class="notice error">${t("c-invalid-no_presale")}</p>` : state,
    used(uses.sold + uses.held, promo.uses_max),
    used(uses.tickets, promo.tickets_max),
    html`
      <${Opens}
        key="links ${code}"
        look="link"
        label=${t(promo.personal ? "c-member-links" : "c-code-link")}
        title=${code}
        draw=${() => html`<${Links} event=${id} code=${code} />`}
      />${" · "}
      <${Opens}
        key=${code}
        look="link"
        label=${t("c-change")}
        title=${code}
        draw=${(/** @type {() => void} */ close) =>
          html`<${Change} ...${{ promo, event, currency, close }} />`}
      />
    `,
  ];
}

/**
 * @param {Schema<"Promo">} promo
 * @param {string} zone
 */
function stateOf({ state, from = "", until }, zone) {
  if (state === "not_started") return t("c-code-not_started", { date: shortDeadline(from, zone) });
  if (state === "active" && until) return t("c-until", { date: shortDeadline(until, zone) });
  return t(`c-code-${state}`);
}

/**
 * @param {{
 *   promo: Schema<"Promo">,
 *   event: FullEvent,
 *   currency: string,
 *   close: () => void,
 * }} props
 */
function Change({ promo, event: { id, time_zone: zone }, currency, close }) {
  const path = `/event/${id}/promo/${encodeURIComponent(promo.code)}`;
  const { opened, changed } = useOwnChanges(valuesOf(promo, currency, zone));
  const send = async (/** @type {Values} */ values) => {
    const parse = new Parser(currency, zone);
    const all = parse.done({ ...limitsOf(values, parse), active: "active" in values });
    const names = changed({ active: "", ...values }, valuesOf(await read(path), currency, zone));
    const own = Object.entries(all).filter(([name]) => names.includes(name));
    await write("PATCH", path, Object.fromEntries(own));
    close();
    announce(t("command-done"));
  };
  const active = { name: "active", type: "checkbox", label: t("c-code-active") };
  const fields = [
    ...limitFields(opened, currency),
    { ...active, defaultChecked: Boolean(opened.active) },
  ];
  return html`
    <${Fields} look="button" submit=${t("c-save")} fields=${fields} send=${send}>
      <p class="hint">${t("c-empty-unlimited")}</p>
    <//>
  `;
}

/** @param {{id: string, list: import("../data.js").Read<Schema<"ListOfAllocation">>}} props */
function Allocations({ id, list }) {
  const rows = (list.data?.data ?? []).map(({ name, seats, seats_available: free, areas }) => {
    const places = areas
      .filter(({ available }) => available > 0)
      .map(({ index, available }) => ({ area: index, quantity: available }));
    const left = places.reduce((all, { quantity }) => all + quantity, free);
    const unsold = seats
      .filter(({ state }) => state !== "sold" && state !== "held")
      .map(({ index }) => index);
    const release = () =>
      write("POST", `/event/${id}/allocation`, {
        name,
        action: "remove",
        seats: unsold,
        areas: places,
      });
    const button = html`
      <${Ask} key=${name} look="link" label=${t("c-put-on-sale")} send=${release}>
        <p>${t("c-release", { count: left, name })}</p>
      <//>
    `;
    return [html`<b>${name}</b>`, count(left), left > 0 && button];
  });
  return html`
    <${Section} title=${t("c-allocations")} text=${t("c-allocations-text")}>
      ${rows.length > 0 && html`
        <${Table}
          label=${t("c-allocations")}
          main=${0}
          head=${[t("field-name"), t("c-available"), ""]}
          right=${[1, 2]}
          rows=${rows}
        />
      `}
      <${ListEnd} list=${list} />
      <p><a class="link" href="/console/e/${id}/seats">${t("c-allocate-on-map")}</a></p>
    <//>
  `;
}
