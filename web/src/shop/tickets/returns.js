// The dates of a bundle's order that were returned or cancelled, and the refund for them. This
// needs a network.

import { listOf, money, startText } from "../../shared/format.js";
import { useGet, useInterval } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { html, useEffect } from "../../vendor/preact.js";
import { placeOf } from "../tickets.js";
import { isOwned } from "./stored.js";

/** @import { Schema } from "../../types.js" */
/** @import { Group } from "./stored.js" */

/** How often an order is read while a refund is expected, in milliseconds. */
const REFRESH = 15_000;

/**
 * @param {Schema<"Refund">} refund
 * @param {Schema<"Order">} order
 */
function refundText({ state, amount }, order) {
  const args = { amount: money(amount, { exact: true }) };
  if (amount.amount === 0) return order.total.amount > 0 ? t("my-return-unpaid") : "";
  if (state !== "failed") return t("my-return-refunded", args);
  if (order.withheld) return t("my-return-disputed", args);
  // Staff have paid a failed refund in another way, or closed it.
  if (!order.owed) return "";
  return t(order.in_person ? "my-return-in-person" : "my-return-owed", args);
}

/** @param {{id: string, group: Group}} props `id` is that of an order of the bundle */
export function Returns({ id, group: { tickets, dates = [] } }) {
  /** @type {ReturnType<typeof useGet<Schema<"Order">>>} */
  const { data: order, reload } = useGet(`/order/${id}`);
  const own = tickets.filter((ticket) => ticket.order === id);
  const returns = order?.refunds?.filter(({ parts }) => parts) ?? [];
  const has = (/** @type {Schema<"Refund">} */ { parts = [] }, /** @type {string} */ date) =>
    parts.some((part) => part.dates.includes(date));
  const due = dates.filter(
    ({ event }) =>
      event.state === "cancelled" &&
      own.some((ticket) => isOwned(ticket) && ticket.price.amount > 0) &&
      !returns.some((refund) => has(refund, event.id)),
  );
  const ended = [...own, ...dates.flatMap((date) => date.tickets)].filter((one) => !isOwned(one));
  useEffect(() => order && reload(), [ended.length]);
  useInterval(() => void (document.hidden || reload()), due.length > 0 ? REFRESH : null);
  if (returns.length + due.length === 0) return null;

  const line = (/** @type {typeof dates} */ some, /** @type {string} */ text, places = "") => html`
    <li>
      ${some.map(({ event }) => html`<p>${startText(event)}, ${event.name}</p>`)}
      ${places && html`<p class="soft">${places}</p>`}
      <b>${text}</b>
    </li>
  `;
  const returnLine = (/** @type {Schema<"Refund">} */ refund) => {
    const seats = own.filter((one) => refund.parts?.some(({ ticket }) => ticket === one.id));
    return line(
      dates.filter(({ event }) => has(refund, event.id)),
      order ? refundText(refund, order) : "",
      seats.length < tickets.length ? listOf(seats.map(placeOf)) : "",
    );
  };
  return html`
    <div class="my-returns">
      <h3>${t("my-returns")}</h3>
      <ul>${returns.map(returnLine)} ${due.length > 0 && line(due, t("my-return-due"))}</ul>
    </div>
  `;
}
