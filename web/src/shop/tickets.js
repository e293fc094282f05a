// The user's tickets: a list by event at /tickets, and one ticket on the whole
// screen at /tickets/{id}.

import { areaText, longDate, money, movedText, startText, venueText } from "../shared/format.js";
import { Poster } from "../shared/poster.js";
import { Announcement } from "../shared/prose.js";
import { loginUrl, mailedToken, navigate } from "../shared/router.js";
import { Unavailable } from "../shared/shell.js";
import { api, session, useGet, useTitle, useUser } from "../shared/shop.js";
import { deviceStore } from "../shared/storage.js";
import { t } from "../shared/texts.js";
import { announce, Dialog, Failure, Form, Lazy } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";
import { useTickets } from "./tickets/load.js";
import { byEvent, isOwned, keptTickets } from "./tickets/stored.js";

/** @import { Schema, ViewProps } from "../types.js" */
/** @import { MyTickets } from "./tickets/load.js" */
/** @import { Group, Ticket } from "./tickets/stored.js" */

export const assets = ["shop/tickets/tickets.css", "tickets.ftl"];

/** @param {ViewProps} props */
export const isBare = ({ params }) => Boolean(params.id);

/** @param {ViewProps} props */
export default function Tickets(props) {
  const user = useUser();
  const [offer] = useState(() => mailedToken("offer"));
  useTitle(t("your-tickets"));
  if (user) return html`<${Own} key=${user.id} user=${user} offer=${offer} ...${props} />`;
  const isPlain = !session.isUnknown && !offer && !props.query.has("order");
  if (isPlain && keptTickets(deviceStore, "", []).length > 0)
    return html`<${Own} key="kept" user=${null} offer="" ...${props} />`;
  const page = session.isUnknown
    ? html`<${Unavailable} />`
    : html`<${LoggedOut} query=${props.query} hasOffer=${Boolean(offer)} />`;
  return isBare(props) ? html`<main id="main" tabindex="-1">${page}</main>` : page;
}

/** @param {{query: URLSearchParams, hasOffer: boolean}} props */
function LoggedOut({ query, hasOffer }) {
  // A bank's app may open the return address in another browser.
  const afterBank =
    query.has("order") && (query.get("redirect_status") === "failed" ? "unpaid" : "by-mail");
  const state = afterBank || (hasOffer ? "offered" : "logged-out");
  return html`
    <div class="page empty">
      <h1>${t(`visitor-${state}`)}</h1>
      ${state === "offered" && html`<${OfferedEvent} query=${query} />`}
      <p>${t(`visitor-${state}-text`)}</p>
      ${!afterBank && html`<p><a class="button" href=${loginUrl()}>${t("log-in")}</a></p>`}
      ${!hasOffer && !afterBank && html`<${GuestHint} />`}
    </div>
  `;
}

/**
 * The event that the link of an offer names. The seat and the sender are private, so only the
 * recipient's account and e-mail have them.
 * @param {{query: URLSearchParams}} props
 */
function OfferedEvent({ query }) {
  const id = query.get("event") ?? "";
  /** @type {ReturnType<typeof useGet<import("../types.js").FullEvent>>} */
  const { data: event } = useGet(/^evt_\w+$/.test(id) ? `/event/${id}?expand=venue` : null);
  if (!event) return null;
  return html`
    <section class="stub offered"><${StubHead} event=${event} venue=${event.venue} /></section>
  `;
}

/**
 * Who gets the money for these tickets of a cancelled event.
 * @param {{tickets: Ticket[]}} props
 */
function Cancelled({ tickets }) {
  const paid = tickets.filter(({ price, bundle }) => price.amount > 0 || bundle);
  const own = paid.find(({ received }) => !received);
  /** @type {ReturnType<typeof useGet<Schema<"Order">>>} */
  const { data: order } = useGet(own && !own.bundle ? `/order/${own.order}` : null);
  const back = order?.withheld ? "cancelled-disputed" : "cancelled-own";
  const sentences = [
    `${t("sale-cancelled")}.`,
    own && t(own.event.bundle ? "bundle-cancelled" : back),
    paid.some(({ received }) => received) && t("cancelled-received"),
  ];
  return html`<p class="signal">${sentences.filter(Boolean).join(" ")}</p>`;
}

/**
 * @param {{event: Schema<"Event">, venue?: {name: string, city: string}, tickets?: Ticket[]}} props
 */
export const StubHead = ({ event, venue, tickets = [] }) => html`
  <${Poster} event=${event} width=${640} />
  <div class="stub-head">
    <h2><a href="/e/${event.id}">${event.name}</a></h2>
    <p><b>${startText(event, longDate)}</b>${movedText(event)}</p>
    ${venue && html`<p class="soft">${venueText(venue)}</p>`}
    ${event.state === "cancelled" && html`<${Cancelled} tickets=${tickets} />`}
    <${Announcement} text=${event.announcement} />
  </div>
`;

const GuestHint = () => html`
  <p>${t("bought-as-guest")} <a class="link" href="/account#lost">${t("send-link-again")}</a></p>
`;

/** @param {ViewProps & {user: Schema<"Account"> | null, offer: string}} props */
function Own({ user, offer, params, query }) {
  const mine = useTickets(user?.id ?? "");
  const { groups } = mine;
  if (params.id) {
    const has = (/** @type {Group} */ { tickets }, id = params.id) =>
      tickets.some((ticket) => ticket.id === id);
    // A bundle's own ticket has no code, so it opens the next date.
    const first = groups.find((one) => has(one))?.next?.tickets[0]?.id ?? params.id;
    const admitting = mine.tickets?.filter(({ event }) => !event.bundle) ?? [];
    const group = byEvent(admitting, api.now()).find((one) => has(one, first));
    if (group)
      return html`
        <${Lazy}
          load=${() => import("./tickets/pass.js")}
          name="Passes"
          group=${group}
          key=${group.event.id}
          first=${first}
          mine=${mine}
        />
      `;
    return html`
      <main id="main" tabindex="-1" class="page empty">
        ${(mine.isFresh || mine.error || !user) && html`
          <h1>${t("no-such-ticket")}</h1>
          <${Failure} error=${mine.error} retry=${mine.reload} />
        `}
        <p><a class="button" href="/tickets">${t("show-tickets")}</a></p>
      </main>
    `;
  }
  const order = query.get("order");
  const moved = Number(query.get("moved"));
  const isEmpty = mine.isFresh && mine.isComplete && groups.length === 0 && !order;
  const title = t(isEmpty ? "no-tickets" : "your-tickets");
  const coming = groups.filter(({ isPast }) => !isPast);
  const past = groups.filter(({ isPast }) => isPast);
  // The account may have them, until the server says otherwise.
  const hasKept =
    mine.isFresh && coming.some(({ tickets }) => tickets.some(({ isKept }) => isKept));
  const isUnproved = user?.email_proved === false;
  const others =
    (hasKept || isUnproved || !user) &&
    !order &&
    html`<${Lazy} load=${() => import("./tickets/guest.js")} name="OtherTickets" hasKept=${hasKept} />`;
  const isAccount = user !== null && user.role !== "guest";
  const item = (/** @type {Group} */ group) => html`
    <${group.dates ? BundleTickets : EventTickets}
      key=${group.event.id}
      group=${group}
      isNext=${group === coming[0] && !order}
      mine=${mine}
    />
  `;
  return html`
    ${order && html`
      <${Lazy}
        load=${() => import("./tickets/order.js")}
        name="Order"
        id=${order}
        event=${query.get("event")}
        mine=${mine}
      />
    `}
    <div class="page my-tickets">
      <div class="my-tickets-head">
        <${order ? "h2" : "h1"}>${title}<//>
        ${moved > 0 && html`<p class="notice good">${t("seats-changed", { count: moved })}</p>`}
        <${Status} mine=${mine} />
        ${(hasKept || isEmpty || !user) && others}
        ${isEmpty && !isUnproved && html`<${GuestHint} />`}
        ${!isAccount && html`<${LogOut} />`}
        ${isAccount && !user.name && html`
          <${Lazy} load=${() => import("./tickets/guest.js")} name="AskForName" />
        `}
      </div>
      ${!isAccount && offer && !order && html`<${OfferedEvent} query=${query} />`}
      ${(isAccount || offer) && html`
        <${Lazy}
          load=${() => import("./tickets/inbox.js")}
          name="Inbox"
          user=${user}
          token=${offer}
          event=${query.get("event")}
          mine=${mine}
        />
      `}
      ${coming.map(item)}
      ${user && mine.isFresh && !hasKept && groups.length > 0 && others}
      ${past.length > 0 && html`<h2 class="soft">${t("past-events")}</h2>`}
      ${past.map(item)}
    </div>
    ${isEmpty && html`
      <${Lazy} load=${() => import("../shared/cards.js")} name="LoadedRow" row="weekend" />
    `}
  `;
}

function LogOut() {
  const [isAsking, setAsking] = useState(false);
  const send = async () => {
    await session.logOut();
    // The address and the last announcement may name an order.
    navigate("/tickets", { replace: true });
    announce("");
  };
  return html`
    <p>
      <button type="button" class="link" onClick=${() => setAsking(true)}>
        ${t("remove-from-device")}
      </button>
    </p>
    ${isAsking && html`
      <${Dialog} title=${t("remove-question")} close=${() => setAsking(false)}>
        <p>${t("remove-text")}</p>
        <${Form} submit=${t("remove-submit")} send=${send} />
      <//>
    `}
  `;
}

/** @param {{mine: MyTickets}} props */
function Status({ mine }) {
  const { tickets, error, reload, isComplete, isStale } = mine;
  if (error && !tickets?.length) return html`<${Failure} error=${error} retry=${reload} />`;
  const trouble =
    error || isStale
      ? navigator.onLine
        ? "not-updated"
        : "offline"
      : !isComplete && "maybe-missing";
  return html`
    ${trouble && html`<p role="status" class="notice">${t(trouble)}</p>`}
    ${Boolean(tickets?.length) && html`<${Saved} mine=${mine} />`}
  `;
}

/**
 * Says whether the tickets open without a network.
 * @param {{mine: MyTickets}} props
 */
export function Saved({ mine: { offline, groups } }) {
  if (offline !== "unsaved")
    return html`<p role="status" class="saved">${t(`device-${offline}`)}</p>`;
  // The e-mail about a bundle has no codes.
  const text = groups.some(({ next }) => next) ? "device-unsaved-dates" : "device-unsaved";
  return html`<p role="status" class="notice">${t(text)}</p>`;
}

/**
 * Enters and corrects the names and answers of a ticket's order, if its event asks for any. A
 * ticket from a bundle has the bundle's questions.
 * @param {import("./tickets/answers.js").Props} props
 */
export const EditAnswers = (props) =>
  (props.ticket.bundle
    ? props.ticket.bundle.has_questions
    : props.ticket.event.questions?.some(({ active }) => active)) &&
  html`<${Lazy} load=${() => import("./tickets/answers.js")} name="OwnAnswers" ...${props} />`;

/**
 * `Stalls, row 6, seat 14`.
 * @param {Pick<Ticket, "seat" | "area">} ticket
 */
export const placeOf = ({ seat, area }) =>
  seat
    ? t("place-seat", { section: seat.section ?? "", row: seat.row ?? "", seat: seat.name ?? "" })
    : areaText(area?.area) || t("general-admission");

/** @param {Ticket} ticket */
export function stateOf({ pending, state, offer, code, isKept, isOutdated }) {
  if (isOutdated) return t("ticket-outdated");
  if (isKept && state === "issued") return t("ticket-kept");
  if (pending || (state === "issued" && !code)) return t("ticket-pending");
  return t(`ticket-${state}`, { to: offer?.to ?? "" });
}

/** @param {object} props */
const BundleTickets = (props) => html`
  <${Lazy} load=${() => import("./tickets/bundle.js")} name="BundleTickets" ...${props} />
`;

/** @param {{group: Group, isNext?: boolean}} props */
const EventTickets = ({ group: { event, summary, tickets, isPast }, isNext }) => html`
  <section class="stub">
    <${StubHead} event=${event} venue=${summary && { name: summary.venue, city: summary.city }} tickets=${tickets} />
    <${TicketLines} tickets=${tickets} isPast=${isPast} isNext=${isNext} />
  </section>
`;

/**
 * The price, or the name of the bundle that includes the ticket.
 * @param {Ticket} ticket
 */
export const priceOf = ({ price, bundle }) =>
  bundle ? t("ticket-part-of", { name: bundle.name }) : money(price);

/**
 * The tickets of one date, and the button that opens them.
 * @param {{tickets: Ticket[], isPast?: boolean, isNext?: boolean, hasPrices?: boolean}} props
 */
export function TicketLines({ tickets, isPast, isNext, hasPrices = true }) {
  const owned = tickets.filter((ticket) => isOwned(ticket) && !ticket.isOutdated);
  const admits = (/** @type {Ticket} */ { state, pending, isOutdated }) =>
    state === "issued" && !pending && !isOutdated && !isPast;
  const line = (/** @type {Ticket} */ ticket) => html`
    <li key=${ticket.id}>
      <a href="/tickets/${ticket.id}">
        <b>${ticket.awaitedUntil ? t("place-awaited") : placeOf(ticket)}</b>${" "}
        ${ticket.name && html`<span>${ticket.name}</span>`}
        ${ticket.ticket_type && html`<span>${ticket.ticket_type}</span>`}
        ${hasPrices && html`<span class="soft figures">${priceOf(ticket)}</span>`}
        <span class=${admits(ticket) ? "good" : "soft"}>
          ${stateOf(ticket)}
        </span>
      </a>
    </li>
  `;
  return html`
    <ul>${tickets.map(line)}</ul>
    ${owned.length > 0 && !isPast && html`
      <a class=${isNext ? "button" : "button outline"} href="/tickets/${owned[0].id}">
        ${t("open-tickets", { count: owned.length })}
      </a>
    `}
  `;
}
