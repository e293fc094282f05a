// What the seat page and the checkout share: the names of seats, messages, and the stepper.

import { keptText, listOf, longDeadline, money } from "../format.js";
import { t } from "../texts.js";
import { messageOf } from "../ui.js";
import { html, useReducer } from "../../vendor/preact.js";

/** @typedef {{section?: string, row?: string, seat?: string}} Place */

/** A function that redraws the component. */
export function useRedraw() {
  const [, dispatch] = useReducer((/** @type {number} */ turn) => turn + 1, 0);
  return () => dispatch(undefined);
}

/**
 * `3 left at €20, then €30`, if one hold can go beyond the tier of a level; else empty.
 * @param {import("./prices.js").Prices} prices
 * @param {number} level
 * @param {number} most the most places of that hold
 */
export function tierLeftText(prices, level, most) {
  const left = prices.tierLeft(level);
  if (!left || left.count >= most) return "";
  const [price, next] = [prices.of(level), left.next].map((one) => money(one));
  return t("sale-tier-left", { count: left.count, price, next });
}

/**
 * `14 and 15`, or `14–17`.
 * @param {string[]} names
 */
export function numbersText(names) {
  const sorted = names.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const isRange =
    sorted.length > 2 && sorted.every((name, at) => Number(name) === Number(sorted[0]) + at);
  return isRange ? `${sorted[0]}–${sorted.at(-1)}` : listOf(sorted);
}

/**
 * `Stalls`, or `Section 128`.
 * @param {string} name
 */
export const sectionText = (name) => (/^\d|^.$/.test(name) ? t("section", { name }) : name);

/**
 * The seats of each row: `{section: "Stalls", text: "Row 6, seats 14 and 15"}`.
 * @param {Place[]} places
 */
export function rowsOf(places) {
  const keyOf = (/** @type {Place} */ { section, row }) => JSON.stringify([section, row]);
  return [...new Set(places.map(keyOf))].map((key) => {
    const own = places.filter((place) => keyOf(place) === key);
    const { section = "", row = "" } = own[0];
    const seats = numbersText(own.map(({ seat = "" }) => seat));
    return {
      section: sectionText(section),
      text: t("row-seats", { row, count: own.length, seats }),
    };
  });
}

/**
 * `Row 6, seats 14 and 15`.
 * @param {Place[]} places
 */
export const placesText = (places) =>
  rowsOf(places)
    .map(({ text }) => text)
    .join("; ");

/**
 * Why a sale, or a part of it, has no free place.
 * @param {import("./sale.js").Sale} sale
 * @param {string} until when a bundle returns places of it; empty if none keeps any
 */
export const noneFreeText = ({ event, api }, until) =>
  until ? keptText(until, event.time_zone, api.now()) : t("sale-sold-out");

/**
 * Explains that a date keeps places for a bundle, and links to it if it is on sale.
 * @param {{event: import("../../types.js").Schema<"Event">}} props
 */
export function Kept({ event: { sale: own, bundles = [], time_zone: zone } }) {
  const lent = own?.lent;
  if (!lent) return null;
  const open = bundles.filter(({ sale, sold_out: isSoldOut }) => sale === "on_sale" && !isSoldOut);
  const offer = open.find(({ id }) => id === lent.bundle) ?? open[0];
  return html`
    <p class="kept">
      ${t("about-kept", { date: longDeadline(lent.until, zone) })}
      ${offer && html`
        <a class="link" href="/e/${offer.id}">${t("kept-buy", { name: offer.name })}</a>
      `}
    </p>
  `;
}

/** @param {import("./checkout.js").Notice} notice */
export const noticeText = (notice) =>
  "id" in notice ? t(notice.id, notice.args) : messageOf(notice.error);

/**
 * A message of the checkout, if there is one.
 * @param {{notice: import("./checkout.js").Notice | null}} props
 */
export function Message({ notice }) {
  if (!notice) return null;
  const cancel = "id" in notice && notice.cancel;
  const isCalm = cancel || ("id" in notice && notice.id === "retrying");
  return html`
    <p class=${isCalm ? "notice" : "notice error"} role="alert">
      ${noticeText(notice)}${cancel && " "}
      ${cancel && html`
        <button type="button" class="link" onClick=${cancel}>${t("code-stop")}</button>
      `}
    </p>
  `;
}

/**
 * @param {{
 *   label: string,
 *   value: number,
 *   min?: number,
 *   max: number,
 *   set: (value: number) => void,
 * }} props
 */
export function Stepper({ label, value, min = 0, max, set }) {
  // A disabled button would lose the focus.
  const button = (
    /** @type {string} */ name,
    /** @type {string} */ sign,
    /** @type {number} */ next,
    /** @type {boolean} */ isOff,
  ) => html`
    <button
      type="button"
      aria-label=${name}
      aria-disabled=${isOff}
      onClick=${() => isOff || set(next)}
    >
      ${sign}
    </button>
  `;
  return html`
    <div class="stepper" role="group" aria-label=${label}>
      ${button(t("fewer"), "−", value - 1, value <= min)}
      <output class="figures">${value}</output>
      ${button(t("more"), "+", value + 1, value >= max)}
    </div>
  `;
}
