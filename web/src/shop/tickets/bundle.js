// A bundle in the list of tickets: its next date on top, and the other dates below.

import { longDate, movedText, startText } from "../../shared/format.js";
import { Announcement } from "../../shared/prose.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { download, Failure, useAction } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { EditAnswers, stateOf, StubHead, TicketLines } from "../tickets.js";
import { Returns } from "./returns.js";
import { isOwned } from "./stored.js";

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
  const reachable = tickets.filter(({ isKept }) => !isKept);
  const owned = reachable.filter(isOwned);
  const line = (/** @type {BundleDate} */ date) => html`
    <${DateLine} key=${date.event.id} date=${date} />
  `;
  return html`
    <section class="stub">
      <${StubHead} event=${event} venue=${summary && { name: summary.venue, city: summary.city }} tickets=${tickets} />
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
        ${ordersOf(reachable).map((id) => html`
          <${Returns} key="returns ${id}" id=${id} group=${group} />
        `)}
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

/** @param {{date: BundleDate}} props */
function DateLine({ date }) {
  const { event, tickets } = date;
  const isCancelled = event.state === "cancelled";
  const state = dateState(date);
  const look = isCancelled ? "signal" : state === t("ticket-issued") ? "good" : "soft";
  return html`
    <li>
      <a href=${tickets[0] && !isCancelled ? `/tickets/${tickets[0].id}` : `/e/${event.id}`}>
        <span class="my-date"><b>${startText(event)}${movedText(event)}</b> ${event.name}</span>
        <span class=${look}>${state}</span>
      </a>
    </li>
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
