// Acting on one seat of a bundle for all its coming dates: the choice, and the dates that the
// server had to skip.

import { explain } from "../../shared/api.js";
import { startText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { html, useEffect, useRef } from "../../vendor/preact.js";

/** @import { Schema } from "../../types.js" */
/** @import { Ticket } from "./stored.js" */
/** @typedef {Schema<"AllDates">} AllDates */

export const ALL_DATES = "?all_dates=true";

/**
 * The field `dates` of a form. Its value is the query of the request.
 * @param {{ticket: Ticket, count: number, chosen?: string}} props `count` is 0 without a choice
 */
export function WhichDates({ ticket, count, chosen = "" }) {
  if (count === 0) return null;
  const choice = (/** @type {string} */ value, /** @type {string} */ label) => html`
    <label class="choice">
      <input type="radio" name="dates" value=${value} defaultChecked=${value === chosen} />
      ${label}
    </label>
  `;
  return html`
    <fieldset>
      <legend>${t("which-dates")}</legend>
      ${choice("", t("only-this-date", { date: startText(ticket.event) }))}
      ${choice(ALL_DATES, t("all-coming-dates", { count }))}
    </fieldset>
  `;
}

/**
 * @param {{
 *   result?: AllDates,
 *   tickets: Pick<Ticket, "id" | "event_summary">[],
 * }} props `tickets` name the dates
 */
export function Skipped({ result, tickets }) {
  const node = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => void node.current?.scrollIntoView({ block: "nearest" }), [result]);
  if (!result?.skipped.length) return null;
  const line = (/** @type {AllDates["skipped"][number]} */ { ticket, reason }) => {
    const date = tickets.find(({ id }) => id === ticket)?.event_summary;
    return html`
      <li key=${ticket}>
        ${date && html`<b>${startText({ ...date, state: "published" })}, ${date.name}</b>`}
        ${explain(409, { code: "wrong_state", reason })}
      </li>
    `;
  };
  return html`
    <div class="notice skipped" role="status" ref=${node}>
      <p>${t("dates-skipped", { count: result.skipped.length })}</p>
      <ul class="skipped">${result.skipped.map(line).reverse()}</ul>
    </div>
  `;
}
