// The terms of its dates that a bundle escapes, as each side sees them.

import { listOf, shortDate } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { useRead } from "../data.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {Schema<"Difference">} Difference */

/**
 * @param {{event: FullEvent, field?: string, isBare?: boolean}} props `field` leaves out the
 *   others; `isBare` is only the list
 */
export function Differences({ event, field, isBare }) {
  /** @type {import("../data.js").Read<{data: Difference[]}>} */
  const { data, error, reload } = useRead(`/event/${event.id}/differences`);
  const all = (data?.data ?? []).filter((one) => !field || one.field === field);
  if (all.length === 0) return html`<${Failure} error=${error} retry=${reload} />`;

  const otherOf = (/** @type {Difference} */ one) => (event.bundle ? one.date : one.bundle);
  const line = (/** @type {string} */ other) => {
    const own = all.filter((one) => otherOf(one) === other);
    const [{ bundle_name: bundle, date_name: date, starts_at: start, time_zone: zone }] = own;
    return html`
      <li>
        <a class="link" href="/console/e/${other}/settings">
          ${event.bundle ? `${shortDate(start, zone)} · ${date}` : bundle}
        </a>
        : ${listOf(own.map((one) => t(`c-differs-${one.field}`)))}
      </li>
    `;
  };
  const list = html`<ul>${[...new Set(all.map(otherOf))].map(line)}</ul>`;
  if (isBare) return list;
  return html`
    <div class="notice differences">
      <p>${t(event.bundle ? "c-differences-of-bundle" : "c-differences-of-date")}</p>
      ${list}
    </div>
  `;
}
