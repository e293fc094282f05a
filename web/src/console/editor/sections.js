// The parts of an event's form that a draft and a published event share, and
// the buyer's view of it.

import { categoryName } from "../../shared/cards.js";
import { listOf, longDate, money, timeOf, venueText } from "../../shared/format.js";
import { colorsOf, Poster } from "../../shared/poster.js";
import { priceOf } from "../../shared/sale/types.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { Drop, hintOf, sum } from "../parts.js";
import { MINUTE, moneyOf } from "../values.js";
import { splitText } from "./fee.js";
import { bodyOf, colorsIn, PALETTES, usedLevels } from "./form.js";
import { Questions, questionsText } from "./questions.js";

/** @import { EventForm, TypeForm } from "./form.js" */
/** @import { Fee, FeeForm } from "./fee.js" */
/** @typedef {import("./binding.js").Binding<EventForm>} Binding */
/** @typedef {ReturnType<typeof bodyOf>["body"]} Body */

const CATEGORIES = ["concert", "theatre", "classical", "sport", "conference", "club"];
const TYPES_MAX = 8;
const WHOLE = { inputmode: "numeric" };
const DECIMAL = { inputmode: "decimal" };
const TIME = { type: "datetime-local" };

/**
 * @param {string} prefix
 * @param {string[]} names
 */
const optionsOf = (prefix, names) => names.map((name) => [name, t(`c-${prefix}-${name}`)]);

/**
 * A part that is folded away, with a sentence that says what is set.
 * @param {{name: string, text: string, children?: unknown}} props
 */
export const Fold = ({ name, text, children }) => html`
  <details class="fold">
    <summary><b>${t(`c-fold-${name}`)}</b><span class="soft">${text}</span></summary>
    <div class="stack">${children}</div>
  </details>
`;

/** @param {{binding: Binding}} props */
export function About({ binding: { form, field, set } }) {
  const { isBusy, error, run } = useAction();
  const take = (/** @type {File} */ file) =>
    run(async () => {
      const { id, url } = await api.post("/media", file);
      set("images", [{ id, url }, ...form.images.slice(1).filter((image) => image.id !== id)]);
    });
  const categories = [...new Set([...CATEGORIES, form.category])].map((name) => [
    name,
    categoryName(name) || "–",
  ]);
  const swatch = (/** @type {string} */ name) => html`
    <input
      type="radio"
      name="palette"
      class="swatch"
      aria-label=${t(`c-palette-${name}`)}
      checked=${form.palette === name}
      style=${colorsOf({ colors: colorsIn(name) })}
      onChange=${() => set("palette", name)}
    />
  `;
  return html`
    <div class="fields">
      <${Drop}
        label=${t("c-drop-picture")}
        accept="image/jpeg,image/png,image/webp"
        take=${take}
        isBusy=${isBusy}
      />
      ${error && html`<div class="is-wide"><${Failure} error=${error} /></div>`}
      ${form.images.length > 0 && html`
        <p class="is-wide">
          <button type="button" class="link" onClick=${() => set("images", form.images.slice(1))}>
            ${t("c-remove-picture")}
          </button>
        </p>
      `}
      ${field("category", "c-category", { options: categories })}
      <fieldset>
        <legend>${t("c-colours")}</legend>
        <div class="swatches">${Object.keys(PALETTES).map(swatch)}</div>
      </fieldset>
      ${field("description", "c-description", { rows: 4, wide: true })}
      <div data-lasting>
        ${field("performers", "c-performers", { rows: 2, hint: t("c-performers-text") })}
      </div>
      ${field("age", "c-age", WHOLE)}
      ${field("organiser/name", "c-organiser")}${" "}
      ${field("organiser/email", "c-organiser-email", { type: "email" })}
    </div>
  `;
}

/**
 * The booking fee of an event or of a new bundle.
 * @param {{
 *   field: Binding["field"],
 *   typed: FeeForm,
 *   fee: Fee | null,
 *   currency: string,
 * }} props `fee` is what `typed` means
 */
export function FeeFold({ field, typed, fee, currency }) {
  const parts = [
    fee?.fixed ? sum(fee.fixed, currency) : "",
    fee?.share_bps ? t("refunds-share", { percent: fee.share_bps / 100 }) : "",
  ];
  const text = fee ? t("c-fee-included", { fee: listOf(parts.filter(Boolean)) }) : t("c-no-fee");
  return html`
    <${Fold} name="fee" text=${text}>
      <p class="hint">${t("c-fee-text")}</p>
      <div class="fields">
        ${field("fee/fixed", "c-fee-fixed", { ...DECIMAL, unit: currency, value: typed.fixed })}
        ${field("fee/percent", "c-fee-percent", { ...DECIMAL, unit: "%", value: typed.percent })}
        ${field("fee/tax", "c-fee-tax", {
          ...DECIMAL,
          unit: "%",
          value: typed.tax,
          hint: t("c-fee-tax-text"),
        })}
      </div>
    <//>
  `;
}

/**
 * How the fee splits each price that a ticket type has.
 * @param {EventForm} form
 * @param {Body} body of that form
 * @param {Body["ticket_types"][0]} type
 */
function typeSplits(form, { prices, booking_fee: fee }, type) {
  const value = "amount" in type ? type.amount : type.percent_bps;
  if (!fee || value === null) return false;
  const reduction = "amount" in type ? { amount: value } : { percent_bps: value };
  const own = usedLevels(form.plan).map(({ at }) =>
    priceOf({ full: prices[at] ?? 0, type: reduction }),
  );
  return hintOf(...[...new Set(own)].map((price) => splitText(fee, price, form.currency)));
}

/**
 * @param {{binding: Binding, body: Body, fixed: number}} props the first `fixed` types are
 *   published, so they can only be switched off
 */
function Types({ binding: { form, field, set }, body, fixed }) {
  const { types } = form;
  const hasSeats = form.plan.kind !== "standing";
  const blank = {
    name: "",
    unit: "percent",
    value: "",
    most: "",
    note: "",
    accompanied: false,
    isTied: false,
    active: true,
  };
  /** @type {Record<string, TypeForm>} */
  const presets = {
    child: { ...blank, name: t("c-child"), value: "50" },
    companion: {
      ...blank,
      name: t("c-companion"),
      value: "0",
      most: "1",
      note: t("c-companion-note"),
      accompanied: true,
      isTied: hasSeats,
    },
    other: blank,
  };
  const offered = Object.entries(presets).filter(
    ([, { name }]) => types.length < TYPES_MAX && !types.some((type) => type.name === name),
  );
  const units = [
    ["percent", t("c-unit-percent")],
    ["amount", t("c-unit-amount")],
  ];
  const one = (/** @type {TypeForm} */ type, /** @type {number} */ at) => html`
    <div class="fields type" role="group" aria-label=${type.name || t("c-type")}>
      ${field(`types/${at}/name`, "field-name", { readonly: at < fixed })}${" "}
      ${field(`types/${at}/unit`, "c-type-unit", { options: units })}
      ${field(`types/${at}/value`, "c-type-value", {
        ...DECIMAL,
        unit: type.unit === "percent" ? "%" : form.currency,
        hint: typeSplits(form, body, body.ticket_types[at]),
      })}
      ${field(`types/${at}/most`, "c-type-most", WHOLE)}
      ${field(`types/${at}/note`, "c-type-note", {
        wide: true,
        placeholder: t("c-type-note-example"),
      })}
      ${field(`types/${at}/accompanied`, "c-type-accompanied", {
        type: "checkbox",
        hint: t("c-type-accompanied-text"),
      })}
      ${(hasSeats || type.isTied) &&
      field(`types/${at}/isTied`, "c-type-tied", { type: "checkbox", hint: t("c-type-tied-text") })}
      ${at < fixed
        ? field(`types/${at}/active`, "c-type-active", { type: "checkbox" })
        : html`
            <p>
              <button
                type="button"
                class="link"
                onClick=${() => set("types", types.toSpliced(at, 1))}
              >
                ${t("c-remove")}
              </button>
            </p>
          `}
    </div>
  `;
  return html`
    <p class="hint">${t("c-types-text")}</p>
    ${types.map(one)}
    <p class="actions">
      ${offered.map(([name, type]) => html`
        <button
          key=${name}
          type="button"
          class="button outline"
          onClick=${() => set("types", [...types, type])}
        >
          ${t(`c-add-${name}`)}
        </button>
      `)}
    </p>
  `;
}

/**
 * @param {Binding["form"]} form
 * @param {string} deadline
 * @param {string} usual the id of the text for a deadline in hours
 */
const hoursHint = (form, deadline, usual) =>
  t(form.timed.includes(deadline) ? "c-deadline-timed" : usual);

/**
 * @param {{binding: Binding, published?: EventForm, hasOpened?: boolean, hasStopped?: boolean}}
 *   props only a bundle stops
 */
export function Terms({ binding, published, hasOpened = false, hasStopped = false }) {
  const { form, field } = binding;
  const { sale, refunds } = form;
  const { body } = bodyOf(form);
  const names = form.types.filter(({ name, active }) => name && active).map(({ name }) => name);
  const date = (/** @type {string | null} */ at) => (at ? longDate(at, form.venue.time_zone) : "…");
  const saleText = [
    !hasOpened && t(`c-opening-${sale.opening}-text`, { date: date(body.on_sale_at) }),
    body.sales_end_at
      ? t("c-sale-ends-at", { date: date(body.sales_end_at) })
      : t(form.bundle ? "c-bundle-sale-ends" : "c-sale-ends"),
    t("c-sale-limit", { limit: body.per_user_limit }),
  ];
  return html`
    <${Fold}
      name="types"
      text=${names.length > 0 ? listOf([t("c-full-price"), ...names]) : t("c-no-types")}
    >
      <${Types} binding=${binding} body=${body} fixed=${published?.types.length ?? 0} />
    <//>
    <${Fold} name="questions" text=${questionsText(form.questions)}>
      <${Questions} binding=${binding} published=${published?.questions ?? []} />
    <//>
    <${Fold}
      name="tax"
      text=${body.tax_ppm ? t("c-tax-included", { percent: body.tax_ppm / 10_000 }) : t("c-no-tax")}
    >
      <div class="fields">
        ${field("tax", "c-tax-rate", { ...DECIMAL, unit: "%", hint: t("c-tax-text") })}
      </div>
    <//>
    <${FeeFold}
      field=${field}
      typed=${form.fee}
      fee=${body.booking_fee}
      currency=${form.currency}
    />
    <${Fold} name="sale" text=${saleText.filter(Boolean).join(" ")}>
      <div class="fields">
        ${!hasOpened &&
          field("sale/opening", "c-opening", {
            options: optionsOf("opening", ["now", "at", "hand"]),
          })}
        ${!hasOpened && sale.opening === "at" && field("sale/opens", "c-opens", TIME)}
        ${field("sale/ends", "c-ends", {
          ...TIME,
          hint: t(form.bundle ? "c-bundle-ends-text" : "c-ends-text"),
        })}
        ${form.bundle &&
          field("bundle/until", "c-bundle-until", {
            ...TIME,
            required: true,
            disabled: hasStopped,
            hint: t("c-bundle-until-text", { date: date(body.starts_at) }),
          })}
        ${field("sale/minutes", "c-minutes", WHOLE)}
        ${field("sale/limit", "c-limit", {
          ...WHOLE,
          hint: `${t("c-limit-text")} ${t("c-empty-unlimited")}`,
          wide: true,
        })}
        ${field("sale/offer", "c-offer-minutes", {
          ...WHOLE,
          placeholder: t("c-automatic"),
          hint: t("c-offer-text"),
          wide: true,
        })}
        ${field("sale/orphans", "c-orphans", { type: "checkbox" })}
      </div>
    <//>
    <${Fold} name="refunds" text=${t(`c-who-${refunds.who}-text`)}>
      <div class="fields">
        ${field("refunds/who", "c-who", {
          options: optionsOf("who", ["staff", ...(form.bundle ? [] : ["buyer"]), "nobody"]),
          hint: t("c-who-hint"),
        })}
        ${refunds.who === "buyer" && [
          field("refunds/hours", "c-refund-hours", {
            ...WHOLE,
            hint: hoursHint(form, "refunds", "c-refund-hours-text"),
          }),
          field("refunds/percent", "c-keep-share", { ...DECIMAL, unit: "%" }),
          field("refunds/fixed", "c-keep-fixed", { ...DECIMAL, unit: form.currency }),
        ]}
      </div>
    <//>
    ${!form.bundle && html`<${DateTerms} binding=${binding} />`}
  `;
}

/**
 * The terms that a bundle leaves to its dates.
 * @param {{binding: Binding}} props
 */
function DateTerms({ binding: { form, field } }) {
  const { exchange, entry } = form;
  const { body } = bodyOf(form);
  const reentries = optionsOf("reentry", ["none", "out_then_in", "daily", "times"]);
  return html`
    <${Fold} name="exchange" text=${t(exchange.on ? "c-exchange-on-text" : "c-exchange-off-text")}>
      <div class="fields">
        ${field("exchange/on", "c-exchange-on", { type: "checkbox", hint: t("c-exchange-hint") })}
        ${exchange.on && [
          field("exchange/hours", "c-refund-hours", {
            ...WHOLE,
            hint: hoursHint(form, "exchange", "c-exchange-hours"),
          }),
          field("exchange/fixed", "c-exchange-deduction", { ...DECIMAL, unit: form.currency }),
        ]}
      </div>
    <//>
    <${Fold}
      name="entry"
      text=${`${t("c-doors-text", { minutes: entry.before })} ` +
        `${t(`c-reentry-${body.entry.reentry}`)}.`}
    >
      <div class="fields">
        ${field("entry/before", "c-doors-before", WHOLE)}
        ${field("entry/after", "c-doors-after", { ...WHOLE, hint: t("c-doors-after-text") })}
        ${field("entry/reentry", "c-reentry", {
          options: reentries,
          value: body.entry.reentry,
          wide: true,
        })}
        ${entry.reentry === "times" && field("entry/times", "c-times", WHOLE)}
        ${field("entry/transfer", "c-transfer", { type: "checkbox" })}
      </div>
    <//>
  `;
}

/** @param {{form: EventForm}} props */
export function BuyersView({ form }) {
  const { body } = bodyOf(form);
  const { time_zone: zone } = form.venue;
  const start = body.starts_at;
  const name = body.name ?? t("c-your-event");
  const event = {
    ...form,
    name,
    colors: colorsIn(form.palette),
    starts_at: start ?? new Date().toISOString(),
    time_zone: zone,
  };
  const price = (/** @type {number | null} */ amount) =>
    amount === null ? "–" : money(moneyOf(amount, form.currency));
  const line = (/** @type {string | null} */ label, /** @type {string} */ value) => html`
    <li><span>${label}</span><b>${value}</b></li>
  `;
  const levels = usedLevels(form.plan);
  const fixedText = (/** @type {number | null} */ amount) => {
    const cheaper = levels.filter(({ at }) => (body.prices[at] ?? Infinity) < (amount ?? 0));
    const isDynamic = body.pricing.some(({ type }) => type !== "fixed");
    if (cheaper.length === levels.length && !isDynamic) return t("c-no-reduction");
    return cheaper.length > 0 ? t("price-up-to", { price: price(amount) }) : price(amount);
  };
  const types = body.ticket_types
    .filter((type) => type.name && type.active)
    .map((type) => {
      if ("amount" in type) return line(type.name, fixedText(type.amount));
      return line(
        type.name,
        type.percent_bps ? t("c-share-of-price", { percent: type.percent_bps / 100 }) : t("free"),
      );
    });
  const doors =
    start && timeOf(Date.parse(start) - ((body.entry.doors_before_s ?? 0) / 60) * MINUTE, zone);
  return html`
    <section class="buyers-view" aria-label=${t("c-buyers-view")}>
      <p class="hint">${t("c-buyers-view")}</p>
      <div class="tinted" style=${colorsOf(event)}>
        <${Poster} event=${event} isBanner />
        <p class="headline">${name}</p>
        <p>
          <b>${start ? longDate(start, zone) : t("c-date")}</b>
          <br />
          ${venueText(form.venue) || t("c-venue")}
        </p>
      </div>
      <ul class="figures">
        ${levels.map((level) =>
          line(levels.length > 1 ? level.name : t("c-ticket"), price(body.prices[level.at])),
        )}${" "}
        ${types}
        ${doors && !form.bundle && line(t("c-doors"), doors)}
      </ul>
    </section>
  `;
}
