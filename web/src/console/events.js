// The events, what needs a person, and the import of a list of events.

import { ApiError } from "../shared/api.js";
import { count, money, startText, venueText } from "../shared/format.js";
import { colorsOf } from "../shared/poster.js";
import { session } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure, useAction } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";
import { useList, write } from "./data.js";
import {
  Choices,
  Drop,
  Fields,
  Head,
  Input,
  ListEnd,
  Opens,
  ownZone,
  Problems,
  State,
  stateOf,
  Table,
  zoneOptions,
} from "./parts.js";
import { dayOf, MissingEnd, shiftText } from "./times.js";
import { Parser } from "./values.js";
import { currencies } from "./standards.js";

/** @import { FullEvent, Schema } from "../types.js" */
/**
 * @typedef {FullEvent & Pick<
 *   Schema<"ManagedEvent">,
 *   "revenue" | "failed_refunds" | "open_disputes"
 * >} Managed
 */

export function Events() {
  const [when, setWhen] = useState("upcoming");
  /** @type {Record<string, ReturnType<typeof useList<Managed>>>} */
  const lists = {
    upcoming: useList("/user/event?when=upcoming", { everyMs: 15_000 }),
    past: useList("/user/event?when=past"),
  };
  const all = Object.values(lists).flatMap((list) => list.data?.data ?? []);
  const mayManage = session.hasRole("coordinator");
  const isFirst = mayManage && all.length === 0 && Object.values(lists).every((list) => list.data);
  const events = lists[when].data?.data ?? [];
  const head = [
    t("c-date"),
    t("c-event"),
    t("c-venue"),
    t("c-state"),
    t("c-sold"),
    ...(mayManage ? [t("c-revenue")] : []),
  ];
  return html`
    <${Head} title=${t(isFirst ? "c-first-event" : "c-nav-events")}>
      ${mayManage && html`<${Opens} label=${t("c-import")} draw=${() => html`<${Import} />`} />`}
      ${mayManage && (lists.upcoming.data?.data.length ?? 0) > 1 && html`
        <a class="button outline" href="/console/bundle">${t("c-bundle-create")}</a>
      `}
      ${mayManage && !isFirst && html`
        <a class="button" href="/console/new">${t("c-new-event")}</a>
      `}
    <//>
    ${isFirst
      ? html`
          <div class="stack">
            <p class="lead">${t("c-first-event-text")}</p>
            <p><a class="button" href="/console/new">${t("c-new-event")}</a></p>
          </div>
        `
      : html`
          <div class="stack">
            ${mayManage && html`<${Attention} events=${all} /><${MissingEnd} events=${all} />`}
            <${Choices}
              label=${t("c-nav-events")}
              options=${Object.keys(lists).map((name) => [name, t(`c-when-${name}`)])}
              value=${when}
              set=${setWhen}
            />
            ${events.length > 0 && html`<${EventTable} events=${events} head=${head} />`}
            <${ListEnd}
              list=${lists[when]}
              empty=${t(mayManage || when === "past" ? `c-none-${when}` : "c-none-published")}
            />
          </div>
        `}
  `;
}

/**
 * Shows the dates of the first day of each series, and the others on request.
 * @param {{events: Managed[], head: string[]}} props
 */
function EventTable({ events, head }) {
  const [open, setOpen] = useState(location.hash.slice(1));
  const groups = /** @type {Map<string, Managed[]>} */ (new Map());
  const keyOf = (/** @type {Managed} */ event) => event.series ?? `/${event.id}`;
  for (const event of events)
    groups.set(keyOf(event), [...(groups.get(keyOf(event)) ?? []), event]);
  const rows = [...groups].flatMap(([key, dates]) => {
    const shown = dates.filter((date) => dayOf(date) === dayOf(dates[0]));
    const others = dates.filter((date) => !shown.includes(date));
    const more = html`
      <button
        type="button"
        class="link"
        aria-expanded=${key === open}
        onClick=${() => setOpen(key === open ? "" : key)}
      >
        ${t("c-more-dates", { count: others.length })}
      </button>
    `;
    return [
      ...shown.map((date) => cellsOf(date, date === shown.at(-1) && others.length > 0 && more)),
      ...(key === open ? others.map((date) => cellsOf(date)) : []),
    ];
  });
  return html`
    <${Table}
      label=${t("c-nav-events")}
      main=${1}
      head=${head}
      right=${[4, 5]}
      rows=${rows.map((row) => row.slice(0, head.length))}
    />
  `;
}

/**
 * @param {Managed} event
 * @param {unknown} [more] follows the date
 */
function cellsOf(event, more) {
  const { sale } = event;
  const share =
    sale &&
    html`
      <i class="meter">
        <i style=${{ inlineSize: `${(100 * sale.sold) / (sale.capacity || 1)}%` }} />
      </i>
    `;
  return [
    [
      event.date_unknown ? t("c-no-date") : startText(event),
      more,
      event.bundle && html`<div class="soft">${t("c-bundle")}</div>`,
    ],
    html`
      <a class="row-link" href="/console/e/${event.id}">
        <i class="swatch" style=${colorsOf(event)} />
        ${event.name}
      </a>
    `,
    html`<span class="soft">${venueText(event.venue)}</span>`,
    html`<${State} event=${event} />`,
    sale && html`${t("c-of", { part: count(sale.sold), whole: count(sale.capacity) })}${share}`,
    sale && money(event.revenue, { exact: true }),
  ];
}

/** @param {{events: Managed[]}} props */
function Attention({ events }) {
  const line = (/** @type {Managed} */ event, /** @type {string} */ text) => html`
    <li>
      <a class="link" href="/console/e/${event.id}">${event.name}</a>
      ${event.series && `, ${startText(event)}`}: ${text}
    </li>
  `;
  const lines = events.flatMap((event) => [
    ...(event.planned_local && stateOf(event) !== "over" ? [line(event, shiftText(event))] : []),
    ...(event.failed_refunds > 0
      ? [line(event, t("c-incident-refund_failed", { count: event.failed_refunds }))]
      : []),
    ...(event.open_disputes > 0
      ? [line(event, t("c-incident-disputed", { count: event.open_disputes }))]
      : []),
  ]);
  return (
    lines.length > 0 &&
    html`<section class="notice error"><h2>${t("c-attention")}</h2><ul>${lines}</ul></section>`
  );
}

function Import() {
  const { isBusy, error, run } = useAction();
  const [order, setOrder] = useState("");
  const [insists, setInsists] = useState(false);
  const [result, setResult] = useState(/** @type {Schema<"Import"> | null} */ (null));
  const [file, setFile] = useState(/** @type {File | null} */ (null));
  const [sent, setSent] = useState(/** @type {Record<string, string>} */ ({}));
  const send = (/** @type {File} */ chosen, supplied = {}) =>
    run(async () => {
      setResult(null);
      const body = new Blob([chosen], {
        type: chosen.name.endsWith(".json") ? "application/json" : "text/csv",
      });
      const parameters = { date_order: order, ...supplied };
      const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
      setSent(parameters);
      try {
        setResult(await write("POST", `/event/import?${query}`, body));
      } finally {
        setFile(chosen);
      }
    });
  const take = (/** @type {File} */ chosen) => (setFile(null), setInsists(false), send(chosen));
  /** @type {Schema<"FieldError">[] | undefined} */
  const listed = error instanceof ApiError ? error.problem.errors : undefined;
  const lacksPrice = listed?.some(
    ({ pointer, code }) => code === "missing" && ["?price", "?currency"].includes(pointer),
  );
  const problems = lacksPrice ? [{ detail: t("c-import-no-price") }] : listed;
  const isIncomplete = listed || result?.skipped?.length || result?.refused;
  const refused = result?.data.flatMap(({ source, key, errors }) =>
    (errors ?? []).map((one) => ({ ...one, pointer: source ?? key })),
  );
  const orders = [
    ["", t("c-order-none")],
    ["dmy", t("c-order-dmy")],
    ["mdy", t("c-order-mdy")],
  ];
  return html`
    <p>${t("c-import-text")}</p>
    <pre tabindex="0">
      ${"name;start;venue;city;time_zone;capacity;price;currency\n" +
        "Jazz;2031-05-01 19:30;Old Hall;Bonn;Europe/Berlin;450;45;EUR"}
    </pre>
    <${Input}
      name="date_order"
      label=${t("c-date-order")}
      options=${orders}
      value=${order}
      onChange=${(/** @type {any} */ event) => setOrder(event.target.value)}
    />
    <${Drop} label=${t("c-drop-csv")} accept=".csv,.tsv,.txt,.json" take=${take} isBusy=${isBusy} />
    <div class="stack" role="status">
      ${problems
        ? html`<${Problems} items=${problems} isError />`
        : html`<${Failure} error=${error} />`}
      ${result && html`
        <p class="notice good">
          ${t(sent.publish ? "c-import-published" : "c-imported", {
            created: result.created,
            existing: result.existing,
          })}
        </p>
        <${Problems} items=${[...(result.skipped ?? []), ...(refused ?? [])]} isError />
        <${Problems} items=${(result.warnings ?? []).map((detail) => ({ detail }))} />
      `}
    </div>
    ${file && result && result.created + result.existing > 0 && !sent.publish && html`
      ${Boolean(result.warnings?.length) && html`
        <${Input}
          type="checkbox"
          label=${t("c-import-overlaps")}
          checked=${insists}
          onChange=${() => setInsists(!insists)}
        />
      `}
      <p>
        <button
          type="button"
          class="button outline"
          onClick=${() => send(file, { ...sent, publish: "true", allow_overlap: insists })}
        >
          ${t("c-import-publish")}
        </button>
      </p>
    `}
    ${file && (isIncomplete || isBusy) && html`
      <${Missing} send=${(/** @type {object} */ supplied) => send(file, supplied)} />
    `}
  `;
}

/**
 * Asks for what a file lacks.
 * @param {{send: (supplied: Record<string, string>) => unknown}} props
 */
function Missing({ send }) {
  const fields = [
    { name: "price", label: t("c-price"), inputmode: "decimal" },
    {
      name: "currency",
      label: t("c-currency"),
      options: ["", ...currencies()].map((code) => [code]),
    },
    { name: "capacity", label: t("c-capacity"), inputmode: "numeric" },
    { name: "time_zone", label: t("c-time-zone"), options: [[""], ...zoneOptions(ownZone())] },
  ];
  const supply = async (
    /** @type {Record<string, string>} */ { price, currency, capacity, time_zone },
  ) => {
    const parse = new Parser(currency);
    // The currency decides how many decimals the price has.
    if (price) parse.text("currency", currency);
    const [amount, places] = parse.done([
      parse.amount("price", price),
      parse.whole("capacity", capacity),
    ]);
    await send({
      price: String(amount ?? ""),
      currency,
      capacity: String(places ?? ""),
      time_zone,
    });
  };
  return html`
    <${Fields} look="button" submit=${t("c-import-again")} fields=${fields} send=${supply}>
      <p>${t("c-import-missing")}</p>
    <//>
  `;
}
