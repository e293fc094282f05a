// A bundle in the list of tickets: its next date on top, and the other dates below.

import { longDate, money, movedText, startText } from "../../shared/format.js";
import { Announcement } from "../../shared/prose.js";
import { api, useGet, useInterval } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { download, Failure, useAction } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { EditAnswers, stateOf, StubHead, TicketLines } from "../tickets.js";
import { isOwned } from "./stored.js";

/** @import { Schema } from "../../types.js" */
/** @import { MyTickets } from "./load.js" */
/** @import { BundleDate, Group, Ticket } from "./stored.js" */

/** How many coming dates are listed below the next one. The others are folded. */
const LISTED_MAX = 4;

const ordersOf = (/** @type {Ticket[]} */ tickets) => [...new Set(tickets.map((one) => one.order))];

/** @param {{group: Group, isNext?: boolean, mine: MyTickets}} props */
export function BundleTickets({ group, isNext, mine }) {
  const { event, summary, tickets, dates = [], next } = group;
  const others = dates.filter((date) => date !== next);
  const listed = others.filter(({ isPast }) => !isPast).slice(0, LISTED_MAX);
  const folded = others.filter((date) => !listed.includes(date));
  const owned = tickets.filter(isOwned);
  const paid = ordersOf(owned.filter(({ price }) => price.amount > 0));
  const line = (/** @type {BundleDate} */ date) => html`
    <${DateLine} key=${date.event.id} date=${date} paid=${paid} />
  `;
  return html`
    <section class="stub">
      <${StubHead} event=${event} venue=${summary && { name: summary.venue, city: summary.city }} />
      <div class="my-dates">
        ${next && html`<${NextDate} date=${next} isNext=${isNext} />`}
        ${listed.length > 0 && html`
          <div>
            ${next && html`<h3>${t("my-other-dates")}</h3>`}
            <ul>${listed.map(line)}</ul>
          </div>
        `}
        ${folded.length > 0 && html`
          <details>
            <summary>${t("my-more-dates", { count: folded.length })}</summary>
            <ul>${folded.map(line)}</ul>
          </details>
        `}
        ${next && ordersOf(owned).map((order, at, all) => html`
          <${OrderActions}
            key=${order}
            ticket=${owned.find((one) => one.order === order)}
            number=${all.length > 1 ? at + 1 : 0}
            mine=${mine}
          />
        `)}
      </div>
    </section>
  `;
}

/** @param {{date: BundleDate, isNext?: boolean}} props */
const NextDate = ({ date: { event, tickets, isPending }, isNext }) => html`
  <div class="my-next-date">
    <div>
      <h3>${t("my-next-date", { name: event.name })}</h3>
      <p>${startText(event, longDate)}${movedText(event)}</p>
      <${Announcement} text=${tickets[0]?.event.announcement} />
    </div>
    ${isPending && html`<p role="status" class="notice">${t("my-dates-pending")}</p>`}
    <${TicketLines} tickets=${tickets} isNext=${isNext} hasPrices=${false} />
  </div>
`;

/**
 * `Valid`, or `2 × Valid, 1 × Transferred`.
 * @param {BundleDate} date
 */
function dateState({ event, tickets, isPast, isPending }) {
  if (event.state === "cancelled") return t("sale-cancelled");
  if (isPast) return t("ticket-past");
  if (isPending) return t("ticket-pending");
  const states = tickets.map(stateOf);
  const distinct = [...new Set(states)];
  if (distinct.length <= 1) return distinct[0] ?? t("ticket-void");
  return distinct.map((one) => `${states.filter((any) => any === one).length} × ${one}`).join(", ");
}

/** @param {{date: BundleDate, paid: string[]}} props `paid` has the ids of the bundle's orders */
function DateLine({ date, paid }) {
  const { event, tickets } = date;
  const isCancelled = event.state === "cancelled";
  const state = dateState(date);
  const look = isCancelled ? "signal" : state === t("ticket-issued") ? "good" : "soft";
  return html`
    <li>
      <a href=${tickets[0] && !isCancelled ? `/tickets/${tickets[0].id}` : `/e/${event.id}`}>
        <span class="my-date"><b>${startText(event)}${movedText(event)}</b> ${event.name}</span>
        <span class=${look}>${state}</span>
        ${isCancelled && paid.map((id) => html`<${Share} key=${id} id=${id} date=${event.id} />`)}
      </a>
    </li>
  `;
}

/**
 * What the order `id` gets back for a cancelled date. The amount needs a network.
 * @param {{id: string, date: string}} props
 */
function Share({ id, date }) {
  /** @type {ReturnType<typeof useGet<Schema<"Order">>>} */
  const { data: order, reload } = useGet(`/order/${id}`);
  const share = order?.refunds?.find((refund) => refund.cancelled_date === date);
  useInterval(() => void (document.hidden || reload()), share ? null : 15_000);
  const isOwed = share?.state === "failed" && order?.owed;
  const state = !share ? "due" : !isOwed ? "refunded" : order.in_person ? "in-person" : "owed";
  // Staff have paid a failed refund in another way, or closed it.
  if (share?.state === "failed" && !isOwed) return null;
  return html`
    <span class="soft my-share">
      ${t(`my-share-${state}`, { amount: money(share?.amount, { exact: true }) })}
    </span>
  `;
}

/**
 * @param {{ticket: Ticket, number: number, mine: MyTickets}} props `ticket` is one of the order,
 *   and `number` is 0 for the only order
 */
function OrderActions({ ticket, number, mine }) {
  const { isBusy, error, run } = useAction();
  const { order, event } = ticket;
  const save = async () => download(await api.file(`/order/${order}/tickets.pdf`), `${order}.pdf`);
  return html`
    <div class="my-dates-actions">
      ${number > 0 && html`<b>${t("my-order-number", { number })}</b>`}
      <button type="button" class="link" aria-disabled=${isBusy} onClick=${() => run(save)}>
        ${t("my-dates-pdf")}
      </button>
      <a class="link" href="/event/${event.id}.ics">${t("add-to-calendar")}</a>
      <${EditAnswers} ticket=${ticket} mine=${mine} />
    </div>
    <${Failure} error=${error} />
  `;
}
