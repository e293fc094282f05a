// Replaces the codes of tickets that are lost or copied.

import { ApiError, newKey } from "../../shared/api.js";
import { dateLabel } from "../../shared/format.js";
import { hasText, t } from "../../shared/texts.js";
import { html, useMemo, useState } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { Fields, Opens } from "../parts.js";
import { placeOf, PrintTickets } from "./print.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {{event: FullEvent, order: Schema<"Order">, tickets: Schema<"Ticket">[]}} Props */
/**
 * A date, or a ticket of the order, that keeps its code.
 * @typedef {{reason: string} & ({event: string} | {event?: undefined, ticket: Schema<"Ticket">})}
 *   Skipped
 */

const isUsed = (/** @type {Schema<"Ticket">} */ { state }) => state.startsWith("checked");

/** @param {Props} props */
export function ReplaceCodes(props) {
  const { order, tickets } = props;
  // A subscriber's used ticket still leads to those of the coming dates.
  if (!order.bundle && tickets.every(isUsed)) return null;
  const label = t("c-reissue", { count: tickets.length });
  return html`<${Opens} label=${label} draw=${() => html`<${Form} ...${props} />`} />`;
}

/** @param {Props} props */
function Form({ event, order, tickets }) {
  const [done, setDone] = useState(
    /** @type {{hasAllDates: boolean, skipped: Skipped[]} | null} */ (null),
  );
  // A retry in this dialog gets the first replies, so that no code is replaced twice.
  const key = useMemo(newKey, []);
  const send = async (/** @type {Record<string, string>} */ values) => {
    const hasAllDates = Boolean(event.bundle || values.all_dates);
    const wanted = hasAllDates ? tickets : tickets.filter((ticket) => !isUsed(ticket));
    if (wanted.length === 0) throw new Error(t("c-reissue-used"));
    const skipped = /** @type {Skipped[]} */ ([]);
    const refusals = [];
    for (const ticket of wanted) {
      const path = `/ticket/${ticket.id}/reissue${hasAllDates ? "?all_dates=true" : ""}`;
      try {
        const options = { key: `${key}-${ticket.id}-${hasAllDates}` };
        skipped.push(
          ...((await write("POST", path, undefined, options))?.all_dates?.skipped ?? []),
        );
      } catch (error) {
        if (!(error instanceof ApiError) || ![404, 409].includes(error.status)) throw error;
        refusals.push(error);
        // A seat without a valid ticket has no code to keep.
        if (error.status === 409) skipped.push({ ticket, reason: error.problem.reason });
      }
    }
    if (refusals.length === wanted.length) throw refusals[0];
    setDone({ hasAllDates, skipped });
  };
  if (done?.hasAllDates) {
    const sold = order.bundle
      ? { bundle: order.bundle.event, order: { ...order.bundle, id: order.bundle.order } }
      : { bundle: event.id, order };
    return html`<${AllReplaced} ...${sold} skipped=${done.skipped} />`;
  }
  if (done) return html`<${Replaced} event=${event} order=${order} skipped=${done.skipped} />`;

  const allDates = { name: "all_dates", type: "checkbox", label: t("c-reissue-all-dates") };
  return html`
    <${Fields}
      look="button"
      submit=${t("c-reissue-now")}
      fields=${[Boolean(order.bundle) && allDates]}
      send=${send}
    >
      <p>${t("c-reissue-text")}</p>
      ${event.bundle && html`<p>${t("c-reissue-bundle")}</p>`}
    <//>
  `;
}

/** @param {{event: FullEvent, order: {id: string}, skipped: Skipped[]}} props */
function Replaced({ event, order, skipped }) {
  const dates = event.bundle?.dates ?? [];
  const lines = skipped.map((one) => {
    const date = dates.find(({ id }) => id === one.event);
    const name = one.event === undefined ? placeOf(one.ticket) : date && dateLabel(date, dates);
    const why = `c-reissue-${one.reason}`;
    return [name, t(hasText(why) ? why : "c-reissue-refused")].filter(Boolean).join(": ");
  });
  return html`
    <p class="good" role="status">${t("c-moved-text")}</p>
    ${lines.length > 0 && html`
      <div class="notice">
        <p>${t("c-reissue-skipped")}</p>
        <ul>${[...new Set(lines)].map((line) => html`<li>${line}</li>`)}</ul>
      </div>
    `}
    <div class="actions"><${PrintTickets} look="button" event=${event} order=${order} /></div>
  `;
}

/** @param {{bundle: string, order: {id: string}, skipped: Skipped[]}} props */
function AllReplaced({ bundle, order, skipped }) {
  /** @type {import("../data.js").Read<FullEvent>} */
  const { data: event } = useRead(`/event/${bundle}?expand=venue,performers`);
  return html`<${Replaced} event=${event ?? { bundle: true }} order=${order} skipped=${skipped} />`;
}
