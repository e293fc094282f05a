// What the seat page and the checkout share: the names of seats, messages, and the stepper.

import { listOf } from "../format.js";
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
