// Replaces the codes of tickets that are lost or copied.

import { newKey } from "../../shared/api.js";
import { dateLabel } from "../../shared/format.js";
import { hasText, t } from "../../shared/texts.js";
import { html, useMemo, useState } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { Fields, Opens } from "../parts.js";
import { placeOf, PrintTickets } from "./print.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {{event: FullEvent, order: Schema<"Order">, tickets: Schema<"Ticket">[]}} Props */
/**
 * @typedef {object} Done
 * @property {boolean} hasAllDates
 * @property {(Schema<"DateTicket"> & {place: string})[]} skipped
 * @property {number[]} positions those of the tickets that have a new code on any date
 */

const isUsed = (/** @type {Schema<"Ticket">} */ { state }) => state.startsWith("checked");

const whyText = (reason = "") =>
  t(hasText(`c-reissue-${reason}`) ? `c-reissue-${reason}` : "c-reissue-refused");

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
  const [done, setDone] = useState(/** @type {Done | null} */ (null));
  // A retry in this dialog gets the first replies, so that no code is replaced twice.
  const key = useMemo(newKey, []);
  const send = async (/** @type {Record<string, string>} */ values) => {
    const hasAllDates = Boolean(event.bundle || values.all_dates);
    const body = { tickets: tickets.map(({ id }) => id), all_dates: hasAllDates };
    const options = { key: `${key}-${hasAllDates}` };
    /** @type {Schema<"AllDates">} */
    const { changed, skipped } = await write("POST", `/order/${order.id}/reissue`, body, options);
    if (changed.length === 0) throw new Error(whyText(skipped[0]?.reason));
    const positions = [...new Set(changed.map(({ position }) => position))];
    const withPlace = (/** @type {Schema<"DateTicket">} */ one) => ({
      ...one,
      place: placeOf(tickets.find(({ id }) => id === order.tickets[one.position - 1]) ?? {}),
    });
    setDone({ hasAllDates, skipped: skipped.map(withPlace), positions });
  };
  if (done?.hasAllDates) {
    const sold = order.bundle
      ? { bundle: order.bundle.event, order: { ...order.bundle, id: order.bundle.order } }
      : { bundle: event.id, order };
    return html`<${AllReplaced} ...${sold} ...${done} />`;
  }
  if (done) return html`<${Replaced} event=${event} order=${order} ...${done} />`;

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

/** @param {{event: FullEvent, order: {id: string}} & Done} props */
function Replaced({ event, order, skipped, positions }) {
  const dates = event.bundle?.dates ?? [];
  const lines = skipped.map((one) => {
    const date = dates.find(({ id }) => id === one.event);
    const isPartly = date && positions.includes(one.position);
    const name = [one.place, isPartly && dateLabel(date, dates)].filter(Boolean).join(", ");
    return [name, whyText(one.reason)].filter(Boolean).join(": ");
  });
  return html`
    <p class="good" role="status">${t("c-moved-text")}</p>
    ${lines.length > 0 && html`
      <div class="notice">
        <p>${t("c-reissue-skipped")}</p>
        <ul>${[...new Set(lines)].map((line) => html`<li>${line}</li>`)}</ul>
      </div>
    `}
    <div class="actions">
      <${PrintTickets} look="button" event=${event} order=${order} positions=${positions} />
    </div>
  `;
}

/** @param {{bundle: string, order: {id: string}} & Done} props */
function AllReplaced({ bundle, ...others }) {
  /** @type {import("../data.js").Read<FullEvent>} */
  const { data: event } = useRead(`/event/${bundle}?expand=venue,performers`);
  return html`<${Replaced} event=${event ?? { bundle: true }} ...${others} />`;
}
