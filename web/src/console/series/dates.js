// The dates of a series: their list, and work that is done for each of them.

import { count, dateLabel, startText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useEffect, useRef, useState } from "../../vendor/preact.js";
import { readAll, refresh, useLoad } from "../data.js";
import { schedule } from "../schedule.js";
import { Action, fieldErrors, Opens, reasonOf, State, Table } from "../parts.js";

/** @import { FullEvent } from "../../types.js" */
/** @typedef {{date: FullEvent, reason: string}} FailedDate */

/**
 * @param {FullEvent} a
 * @param {FullEvent} b
 */
export const byStart = (a, b) => Date.parse(a.starts_at) - Date.parse(b.starts_at);

/**
 * Every date that the user may see, the first one first.
 * @param {string | undefined} series
 * @returns {Promise<FullEvent[]>}
 */
export const datesOf = async (series) =>
  series ? (await readAll(`/user/event?series=${series}`)).sort(byStart) : [];

/** @param {string | undefined} series */
export const useDates = (series) => useLoad(`dates of ${series}`, () => datesOf(series));

/**
 * Works through dates one by one, so that the sale keeps the node's cores. Returns
 * the dates that failed.
 * @param {FullEvent[]} dates
 * @param {(date: FullEvent) => Promise<unknown>} work
 * @param {() => boolean} [isWanted] false ends the work
 */
export async function forEachDate(dates, work, isWanted = () => true) {
  const failed = /** @type {FailedDate[]} */ ([]);
  for (const date of dates) {
    if (isWanted())
      await work(date).catch((error) =>
        failed.push({ date, reason: Object.values(fieldErrors(error))[0] ?? reasonOf(error) }),
      );
  }
  return failed;
}

/** @param {{text: string, failed?: FailedDate[], retry?: () => void}} props */
export const FailedDates = ({ text, failed = [], retry }) =>
  failed.length > 0 &&
  html`
    <div class="notice error stack" role="alert">
      <p>
        ${text}${" "}
        ${retry && html`
          <button type="button" class="link" onClick=${retry}>${t("try-again")}</button>
        `}
      </p>
      <ul>
        ${failed.map(({ date, reason }) => html`
          <li><b>${date.name}, ${startText(date)}</b>: ${reason}</li>
        `)}
      </ul>
    </div>
  `;

/**
 * A button that lists the dates, with links to the same tab of each.
 * @param {{event: FullEvent, tab?: string}} props
 */
export const AllDates = (props) =>
  props.event.series &&
  html`<${Opens} label=${t("c-all-dates")} draw=${() => html`<${Dates} ...${props} />`} />`;

/** @param {{event: FullEvent, tab?: string}} props */
function Dates({ event, tab = "" }) {
  const { data: dates = [], error, reload } = useDates(event.series);
  const [failed, setFailed] = useState(/** @type {FailedDate[]} */ ([]));
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    list.current?.querySelector("[aria-current=true]")?.scrollIntoView({ block: "center" });
  }, [dates.length > 0]);
  // An open draft may have unsaved changes, so only its editor publishes it.
  const drafts = dates.filter(({ id, state }) => state === "draft" && id !== event.id);
  const publish = () =>
    forEachDate(drafts, ({ id }) =>
      schedule("POST", `/event/${id}/publish`, {}, { isQuiet: true }),
    ).then(setFailed);
  const rows = dates.map((date) => [
    html`
      <a class="row-link" href="/console/e/${date.id}/${tab}" aria-current=${date.id === event.id}>
        ${dateLabel(date, dates)}
      </a>
    `,
    html`<${State} event=${date} />`,
    date.sale && t("c-of", { part: count(date.sale.sold), whole: count(date.sale.capacity) }),
  ]);
  return html`
    <${Failure} error=${error} retry=${reload} />
    <${FailedDates} text=${t("c-dates-failed")} failed=${failed} />
    ${drafts.length > 0 && html`
      <${Action} run=${() => publish().then(refresh)}>
        ${t("c-publish-drafts", { count: drafts.length })}
      <//>
    `}
    <div class="all-dates" ref=${list}>
      <${Table}
        label=${t("c-all-dates")}
        head=${[t("c-date"), t("c-state"), t("c-sold")]}
        right=${[2]}
        rows=${rows}
      />
    </div>
  `;
}
