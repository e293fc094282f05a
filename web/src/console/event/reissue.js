// Replaces the codes of tickets that are lost or copied.

import { dateLabel } from "../../shared/format.js";
import { hasText, t } from "../../shared/texts.js";
import { html, useState } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { Fields, Opens } from "../parts.js";
import { PrintTickets } from "./print.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {{event: FullEvent, order: Schema<"Order">, tickets: Schema<"Ticket">[]}} Props */
/** @typedef {{event: string, reason: string}} Skipped */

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
  const send = async (/** @type {Record<string, string>} */ values) => {
    const hasAllDates = Boolean(event.bundle || values.all_dates);
    const wanted = hasAllDates ? tickets : tickets.filter((ticket) => !isUsed(ticket));
    if (wanted.length === 0) throw new Error(t("c-reissue-used"));
    const skipped = /** @type {Skipped[]} */ ([]);
    for (const { id } of wanted) {
      const path = `/ticket/${id}/reissue${hasAllDates ? "?all_dates=true" : ""}`;
      skipped.push(...((await write("POST", path))?.all_dates?.skipped ?? []));
    }
    setDone({ hasAllDates, skipped });
  };
  if (done?.hasAllDates) {
    const sold = order.bundle
      ? { bundle: order.bundle.event, order: { ...order.bundle, id: order.bundle.order } }
      : { bundle: event.id, order };
    return html`<${AllReplaced} ...${sold} skipped=${done.skipped} />`;
  }
  if (done) return html`<${Replaced} event=${event} order=${order} />`;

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

/** @param {{event: FullEvent, order: {id: string}, children?: unknown}} props */
const Replaced = ({ event, order, children }) => html`
  <p class="good" role="status">${t("c-moved-text")}</p>
  ${children}
  <div class="actions"><${PrintTickets} look="button" event=${event} order=${order} /></div>
`;

/** @param {{bundle: string, order: {id: string}, skipped: Skipped[]}} props */
function AllReplaced({ bundle, order, skipped }) {
  /** @type {import("../data.js").Read<FullEvent>} */
  const { data: event } = useRead(`/event/${bundle}?expand=venue,performers`);
  const dates = event?.bundle?.dates ?? [];
  const lines = skipped.map(({ event: id, reason }) => {
    const date = dates.find((one) => one.id === id);
    const why = hasText(`c-reissue-${reason}`) ? `c-reissue-${reason}` : "c-reissue-refused";
    return `${date ? dateLabel(date, dates) : id}: ${t(why)}`;
  });
  return html`
    <${Replaced} event=${event ?? { bundle: true }} order=${order}>
      ${lines.length > 0 && html`
        <div class="notice">
          <p>${t("c-reissue-skipped")}</p>
          <ul>${[...new Set(lines)].map((line) => html`<li>${line}</li>`)}</ul>
        </div>
      `}
    <//>
  `;
}
