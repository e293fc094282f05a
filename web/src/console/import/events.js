// The import of a list of events.

import { venueText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useRef, useState } from "../../vendor/preact.js";
import { useList, write } from "../data.js";
import { useEarlierEvents } from "../editor/earlier.js";
import { feeBody, lastFee } from "../editor/fee.js";
import { FeeFold } from "../editor/sections.js";
import { Drop, fieldErrors, Input, ownZone, Problems, zoneOptions } from "../parts.js";
import { currencies } from "../standards.js";
import { Invalid, Parser } from "../values.js";
import { ImportedDates } from "./dates.js";
import { itemOf, messagesIn, refusalsOf } from "./messages.js";
import { ChooseSheet, LIST_ENDINGS, notingSheets } from "./sheets.js";

/** @import { Schema } from "../../types.js" */
/** @import { FeeForm } from "../editor/fee.js" */
/** @import { Sheets } from "./sheets.js" */
/** @typedef {Record<string, string>} Values what was entered for the file, by the field's name */

const EXAMPLE =
  "name;start;venue;city;time_zone;capacity;price;currency;tax\n" +
  "Jazz;2031-05-01 19:30;Old Hall;Bonn;Europe/Berlin;450;45;EUR;7%";

/**
 * The parameters of the request.
 * @param {Values} values
 * @param {Record<string, unknown>} fee
 */
function queryOf({ price, capacity, tax, ...texts }, fee) {
  const parse = new Parser(texts.currency);
  // The currency decides how many decimals the price has.
  if (price) parse.text("currency", texts.currency ?? "");
  const numbers = parse.done({
    price: parse.amount("price", price),
    capacity: parse.whole("capacity", capacity),
    tax_ppm: parse.percent("tax", tax, false, 4),
  });
  const all = Object.entries({ ...texts, ...numbers, ...fee });
  return new URLSearchParams(
    all.map(([name, value]) => [name, `${value ?? ""}`.trim()]).filter(([, value]) => value),
  );
}

/** The booking fee. It is that of the last event until staff change it. */
function useFee(/** @type {string | undefined} */ chosenCurrency) {
  const { events, isLoaded } = useEarlierEvents();
  const [typed, setTyped] = useState(/** @type {FeeForm | null} */ (null));
  // Drafts keep their fees, which staff may have edited, unless it has changed since it was sent.
  const isChanged = useRef(false);
  const currency = chosenCurrency || events[0]?.prices[0]?.currency;
  const form = typed ?? lastFee(events, currency);
  const query = () => {
    const parse = new Parser(currency);
    const fee = parse.done(feeBody(form, parse) ?? { fixed: 0 });
    return {
      fee_fixed: fee.fixed,
      fee_currency: currency,
      fee_share_bps: fee.share_bps,
      fee_tax_ppm: fee.tax_ppm,
      keep_fees: !isChanged.current,
    };
  };
  const set = (/** @type {string} */ name, /** @type {string} */ value) => {
    isChanged.current = true;
    setTyped({ ...form, [name]: value });
  };
  return { form, currency, isLoaded, query, set, markSent: () => (isChanged.current = false) };
}

/** @param {{fee: ReturnType<typeof useFee>, errors: Values}} props */
function Fee({ fee: { form, currency, set }, errors }) {
  const field = (/** @type {string} */ name, /** @type {string} */ label, more = {}) => html`
    <${Input}
      name=${name}
      label=${t(label)}
      error=${errors[name]}
      onInput=${(/** @type {any} */ event) => set(name.replace("fee/", ""), event.target.value)}
      ...${more}
    />
  `;
  const fee = feeBody(form, new Parser(currency));
  return html`<${FeeFold} field=${field} typed=${form} fee=${fee} currency=${currency ?? "EUR"} />`;
}

export function Import() {
  const { isBusy, error, run } = useAction();
  const [values, setValues] = useState(/** @type {Values} */ ({}));
  const [insists, setInsists] = useState(false);
  const [file, setFile] = useState(/** @type {File | null} */ (null));
  const [sheets, setSheets] = useState(/** @type {Sheets | undefined} */ (undefined));
  const [result, setResult] = useState(
    /** @type {(Schema<"Import"> & {isPublished: boolean}) | null} */ (null),
  );
  // The ids of the events that this file has created, also in its earlier tries.
  const [created, setCreated] = useState(/** @type {string[]} */ ([]));
  const fee = useFee(values.currency);
  const send = (/** @type {File} */ chosen, /** @type {Values} */ entered) =>
    run(async () => {
      const path = `/event/import?${queryOf(entered, fee.query())}`;
      setResult(null);
      const body = new Blob([chosen], { type: "text/csv" });
      /** @type {Schema<"Import">} */
      const done = await notingSheets(write("POST", path, body), setSheets);
      const added = done.data.flatMap(({ state, id }) => (state === "created" && id) || []);
      setCreated((earlier) => [...earlier, ...added]);
      fee.markSent();
      setResult({ ...done, isPublished: Boolean(entered.publish) });
    });
  const take = (/** @type {File} */ chosen) => {
    // Hours and the sheet are chosen for one file.
    const kept = { ...values, half_of_day: "", sheet: "" };
    setSheets(undefined);
    setFile(chosen);
    setCreated([]);
    setValues(kept);
    setInsists(false);
    send(chosen, kept);
  };
  const skipped = [...messagesIn(error), ...(result?.skipped ?? []).map((one) => one.message)];
  const problems = [...skipped.map(itemOf), ...(result?.data.flatMap(refusalsOf) ?? [])];
  const warnings = result?.warning_messages ?? [];
  const isHeldBack = warnings.some(({ reason }) => ["overlap", "replaces"].includes(reason));
  const hasDrafts =
    result && result.created + result.existing > 0 && (!result.isPublished || isHeldBack);
  const asksHours = skipped.some(({ reason }) => ["ambiguous_hour", "midnight"].includes(reason));
  const errors = error instanceof Invalid ? fieldErrors(error) : {};
  const onSubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    if (file) send(file, values);
  };
  const publish = () =>
    file && send(file, { ...values, publish: "true", allow_overlap: `${insists}` });
  return html`
    <p>${t("c-import-text")}</p>
    <pre tabindex="0"><code>${EXAMPLE}</code></pre>
    <${Fee} fee=${fee} errors=${errors} />
    ${fee.isLoaded && html`
      <${Drop} label=${t("c-drop-csv")} accept="${LIST_ENDINGS},.json" take=${take} isBusy=${isBusy} />
    `}
    <div class="stack" role="status">
      <${Failure} error=${problems.length === 0 && !(error instanceof Invalid) && error} />
      ${result && result.created + result.existing > 0 && html`
        <p class="notice good">
          ${t(result.isPublished ? "c-import-published" : "c-imported", {
            created: result.created,
            existing: result.existing,
          })}
        </p>
      `}
      <${Problems} items=${problems} isError />
      <${Problems} items=${warnings.map(itemOf)} />
    </div>
    ${result && html`
      <${ImportedDates}
        created=${created}
        missing=${result.missing.map(({ id }) => id)}
        isRepeat=${result.existing + result.created > created.length}
      />
    `}
    ${file && html`
      <form class="form" onSubmit=${onSubmit}>
        <${ChooseSheet}
          sheets=${sheets}
          chosen=${values.sheet || undefined}
          choose=${(/** @type {string} */ sheet) => setValues({ ...values, half_of_day: "", sheet })}
        />
        <p>${t("c-import-missing")}</p>
        <${Defaults}
          values=${values}
          set=${(/** @type {Values} */ changed) => setValues({ ...values, ...changed })}
          errors=${errors}
          asksHours=${asksHours || Boolean(values.half_of_day)}
        />
        ${hasDrafts && isHeldBack && html`
          <${Input}
            type="checkbox"
            label=${t("c-import-overlaps")}
            checked=${insists}
            onChange=${() => setInsists(!insists)}
          />
        `}
        <div class="actions">
          <button class="button outline" aria-disabled=${isBusy}>${t("c-import-again")}</button>
          ${hasDrafts && html`
            <button type="button" class="button" aria-disabled=${isBusy} onClick=${publish}>
              ${t("c-import-publish")}
            </button>
          `}
        </div>
      </form>
    `}
  `;
}

/**
 * Asks for what a file leaves open.
 * @param {{values: Values, set: (changed: Values) => void, errors: Values, asksHours: boolean}} props
 */
function Defaults({ values, set, errors, asksHours }) {
  /** @type {ReturnType<typeof useList<Schema<"Venue">>>} */
  const list = useList("/venue");
  const venues = (list.data ?? []).toSorted((a, b) => a.name.localeCompare(b.name));
  const field = (/** @type {string} */ name, /** @type {string} */ label, more = {}) => html`
    <${Input}
      key=${name}
      name=${name}
      label=${t(label)}
      value=${values[name] ?? ""}
      error=${errors[name]}
      onInput=${(/** @type {any} */ event) => set({ [name]: event.target.value })}
      ...${more}
    />
  `;
  const choose = (/** @type {any} */ event) => {
    const chosen = venues.find(({ id }) => id === event.target.value);
    const { name = "", city = "", time_zone = "" } = chosen ?? {};
    set({ venue: name, city, time_zone });
  };
  const known = venues.find(
    ({ name, city, time_zone }) =>
      name === values.venue && city === values.city && time_zone === values.time_zone,
  );
  const halves = ["", "am", "pm"].map((half) => [half, half && t(`c-half-${half}`)]);
  const orders = ["", "dmy", "mdy"].map((order) => [order, t(`c-order-${order || "none"}`)]);
  return html`
    <div class="fields">
      ${asksHours && field("half_of_day", "c-half-of-day", { options: halves, wide: true })}
      ${venues.length > 0 && html`
        <${Input}
          name="known_venue"
          label=${t("c-where")}
          options=${[["", ""], ...venues.map((one) => [one.id, venueText(one)])]}
          value=${known?.id ?? ""}
          onInput=${choose}
          wide
        />
      `}
      ${!known && [
        field("venue", "c-venue-name"),
        field("city", "c-city"),
        field("time_zone", "c-time-zone", { options: [[""], ...zoneOptions(ownZone())] }),
      ]}
      ${field("capacity", "c-capacity", { inputmode: "numeric" })}
      ${field("price", "c-price", { inputmode: "decimal" })}
      ${field("currency", "c-currency", { options: ["", ...currencies()].map((code) => [code]) })}
      ${field("tax", "c-tax-rate", { inputmode: "decimal", unit: "%" })}
      ${field("series", "c-import-series")}
      ${field("date_order", "c-date-order", { options: orders, wide: true })}
    </div>
  `;
}
