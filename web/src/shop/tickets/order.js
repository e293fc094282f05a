// What the user sees after paying, or on their return from the bank.

import { ApiError } from "../../shared/api.js";
import { withExchange } from "../../shared/exchange.js";
import { includedTexts, longDate, money, startText } from "../../shared/format.js";
import { colorsOf, Poster } from "../../shared/poster.js";
import { navigate, reservationLink } from "../../shared/router.js";
import { api, session, useGet, useInterval } from "../../shared/shop.js";
import { deviceStore, forgetInQueue, holdPlace, storedHolds } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { announce, Dialog, Failure } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { EditAnswers } from "../tickets.js";
import { AccountOffer } from "./guest.js";
import { byEvent, isOwned } from "./stored.js";

/** @import { Schema } from "../../types.js" */
/** @import { MyTickets } from "./load.js" */
/** @import { Ticket } from "./stored.js" */

/**
 * @param {{id: string, event: string | null, mine: MyTickets}} props `event` is in the
 *   return address of the bank
 */
export function Order({ id, event, mine }) {
  /** @type {ReturnType<typeof useGet<Schema<"Order">>>} */
  const { data: order, error, reload } = useGet(`/order/${encodeURIComponent(id)}`);
  const isUnknown = error instanceof ApiError && error.status === 404;
  const isUnpaid = order ? ["awaiting_payment", "failed"].includes(order.state) : isUnknown;
  const tickets = byEvent(mine.tickets ?? [], api.now())
    .flatMap((group) => group.tickets)
    .filter((ticket) => ticket.order === id && isOwned(ticket));
  useInterval(reload, error || order?.replaces?.state === "pending" ? 3000 : null);
  useEffect(() => {
    const stored = storedHolds(deviceStore).find((one) =>
      order ? one.hold.id === order.hold : one.event === event,
    );
    const [eventId, hold] = order ? [order.event, order.hold] : [event, stored?.hold.id];
    const old = (order ?? stored?.hold)?.replaces?.tickets;
    // The checkout waits for the bank, and explains a payment that failed.
    if (isUnpaid && hold)
      navigate(withExchange(`/checkout/${eventId}/${hold}`, old), { replace: true });
    if (!order || isUnpaid) return;
    // After a bank's page, the checkout has not seen the purchase, which uses up a queue's place.
    if (stored) deviceStore.removeItem(holdPlace(order.event));
    if (stored && reservationLink(order.event).hold !== order.hold)
      forgetInQueue(deviceStore, order.event, ["session", "place"]);
    const replaced = order.replaces?.state === "done" ? order.replaces.tickets : [];
    mine.expect(
      (all) =>
        order.tickets.every((ticket) => all.some((one) => one.id === ticket)) &&
        !all.some((one) => replaced.includes(one.id) && isOwned(one)),
    );
  }, [order?.state, order?.replaces?.state, isUnpaid]);

  if (tickets.length > 0) return html`<${Going} ...${{ order, tickets, mine }} />`;
  const state = order?.state === "confirmed" ? "paid" : order && !isUnpaid ? "over" : "waiting";
  return html`
    <div class="page empty order-waiting">
      <h1>${t(`order-${state}`)}</h1>
      <p>${t(`order-${state}-text`)}</p>
      ${!isUnknown && html`<${Failure} error=${error} retry=${reload} />`}
    </div>
  `;
}

/** @param {{order: Schema<"Order">}} props */
function Paid({ order }) {
  const { total, in_person: tender } = order;
  const online = order.payment_method === "paypal" ? "paid-paypal" : "paid-total";
  const elsewhere = tender === "imported" ? "paid-imported" : "paid-in-person";
  return html`
    <p>
      <b class="good">
        ${t(tender ? elsewhere : online, { total: money(total, { exact: true }) })}
      </b>
      ${includedTexts(order).map((text) => html`<br /><span class="hint">${text}</span>`)}
    </p>
  `;
}

/** @param {Schema<"Exchange">} props */
const Exchanged = ({ state, tickets, refund }) => html`
  <p role="status" class=${state === "refused" ? "notice error" : "notice"}>
    ${t(`exchanged-${state}`, { count: tickets.length })}${" "}
    ${state === "done" && refund.amount > 0 && t("refunded", { amount: money(refund, { exact: true }) })}
  </p>
`;

/** @param {{order: Schema<"Order"> | undefined, tickets: Ticket[], mine: MyTickets}} props */
function Going({ order, tickets, mine }) {
  const [open, setOpen] = useState("");
  const [{ event }] = tickets;
  const next = mine.groups.find((group) => group.event.id === event.id)?.next;
  const admitting = event.bundle ? (next?.tickets.filter(isOwned) ?? []) : tickets;
  const { email = "", role = "" } = session.user ?? {};
  const close = () => setOpen("");
  useEffect(() => announce(t("order-paid")), []);
  return html`
    <div class="going">
      <div class="band tinted" style=${colorsOf(event)}>
        <div class="band-text">
          <h1>${t("order-paid")}</h1>
          <p class="band-facts"><b>${event.name}</b> ${startText(event, longDate)}</p>
          <p class="band-action">
            ${next?.isPending
              ? t("my-dates-pending")
              : admitting.length > 0 && html`
                <a class="button" href="/tickets/${admitting[0].id}">
                  ${t(next ? "open-next-date" : "open-tickets", { count: admitting.length })}
                </a>
              `}
          </p>
        </div>
        <${Poster} event=${event} width=${1280} isBanner />
      </div>
    </div>
    <div class="page receipt">
      <p>
        ${order?.old_order
          ? t("order-imported", { number: order.old_order })
          : t(event.bundle ? "link-sent-to" : "sent-to", { email })}${" "}
        ${role === "guest" && !order?.old_order && html`
          ${" "}
          <button type="button" class="link" onClick=${() => setOpen("address")}>
            ${t("wrong-address")}
          </button>
        `}
      </p>
      ${order && order.total.amount > 0 && html`<${Paid} order=${order} />`}
      ${order?.replaces && html`<${Exchanged} ...${order.replaces} />`}
      ${!event.bundle && html`<${EditAnswers} ticket=${tickets[0]} mine=${mine} />`}
      ${role === "guest" && html`
        <p>
          <button type="button" class="link" onClick=${() => setOpen("account")}>
            ${t("offer-account")}
          </button>
        </p>
      `}
      ${open === "address" && html`
        <${Dialog} title=${t("wrong-address")} close=${close}><p>${t("wrong-address-text")}</p><//>
      `}
      ${open === "account" && html`
        <${Dialog} title=${t("offer-account")} close=${close}><${AccountOffer} /><//>
      `}
    </div>
  `;
}
