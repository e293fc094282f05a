// The parts of the event and seat pages that only an exchange needs: finding its tickets, and
// confirming a change of seats.

import { exchangedTickets } from "../../shared/exchange.js";
import { exchangeRefusalText } from "../../shared/format.js";
import { loginUrl, navigate } from "../../shared/router.js";
import { rowsOf } from "../../shared/sale/parts.js";
import { api, session, useUser } from "../../shared/shop.js";
import { deviceStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { announce, Dialog, Failure, Form } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import {
  awaitNewCodes,
  fetchTickets,
  isOwned,
  storeTickets,
  storedTickets,
} from "../tickets/stored.js";

/** @import { OldTickets } from "../../shared/sale/exchange.js" */
/** @import { Sale } from "../../shared/sale/sale.js" */
/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {{old?: OldTickets, refusal?: string, needsLogin?: boolean}} Found */

export const assets = ["shared/sale/buy.css", "buy.ftl", "tickets.ftl"];

/**
 * The user's tickets with these ids, or why they cannot be exchanged for some of an event.
 * @param {string[]} ids
 * @param {FullEvent} wanted
 * @returns {Promise<Found>}
 */
async function findOldTickets(ids, wanted) {
  await session.ready;
  const { user } = session;
  if (!user) return { refusal: t("exchange-log-in"), needsLogin: true };

  const mine = await fetchTickets(api, storedTickets(deviceStore, user.id) ?? []);
  if (session.user?.id === user.id) storeTickets(deviceStore, user.id, mine.tickets);
  const tickets = ids.flatMap((id) => mine.tickets.find((ticket) => ticket.id === id) ?? []);
  if (tickets.length < ids.length) {
    if (!mine.isComplete) throw new Error(t("error-unavailable"));
    return { refusal: t("exchange-other-account", { email: user.email }), needsLogin: true };
  }
  const gone = tickets.find((ticket) => !isOwned(ticket));
  if (gone) return { refusal: exchangeRefusalText(gone.state) };

  const [{ event, order, price }] = tickets;
  const isSame = event.id === wanted.id;
  const isOfSeries =
    event.series && event.series === wanted.series && price.currency === wanted.prices[0].currency;
  if (!isSame && !isOfSeries) return { refusal: t("invalid-replaces") };

  /** @type {Schema<"OrderOptions">} */
  const options = await api.get(`/order/${order}/options?tickets=${ids}`);
  return options.exchangeable || (isSame && options.seats_changeable)
    ? { old: { event, tickets, options } }
    : { refusal: exchangeRefusalText(options.exchange_refusal) };
}

/**
 * Calls `draw` only if the exchange in the URL is possible, so that it never becomes a purchase.
 * @param {{
 *   event: FullEvent,
 *   draw: (old: OldTickets) => unknown,
 *   frame?: (content: unknown) => unknown,
 * }} props `frame` surrounds what is shown otherwise
 */
export function WithOldTickets({ event, draw, frame = (content) => content }) {
  const ids = exchangedTickets();
  const [turn, setTurn] = useState(0);
  const key = `${useUser()?.id} ${ids} ${turn}`;
  const [found, setFound] = useState(/** @type {Found & {key?: string, error?: unknown}} */ ({}));
  useEffect(() => {
    if (ids.length === 0) return;
    let isCurrent = true;
    findOldTickets(ids, event)
      .catch((error) => ({ error }))
      .then((result) => isCurrent && setFound({ ...result, key }));
    return () => void (isCurrent = false);
  }, [key]);
  const { old, refusal, needsLogin, error } = found.key === key ? found : {};
  if (old) return draw(old);
  return frame(html`
    <div class="exchange-refused">
      <${Failure} error=${error} retry=${() => setTurn(turn + 1)} />
      ${refusal && html`
        <p class="notice" role="alert">${refusal}</p>
        <a class="button" href=${needsLogin ? loginUrl() : "/tickets"}>
          ${t(needsLogin ? "log-in" : "show-tickets")}
        </a>
        <a class="link" href="/e/${event.id}">${t("exchange-buy")}</a>
      `}
    </div>
  `);
}

/**
 * A line for each row and area.
 * @param {Sale["model"]} model
 * @param {Iterable<number>} seats
 * @param {(area: number) => number | undefined} placesIn
 */
const linesOf = (model, seats, placesIn) =>
  [
    ...rowsOf([...seats].map((seat) => model.place(seat))).map(
      ({ section, text }) => `${text}, ${section}`,
    ),
    ...model.areas.flatMap(({ name }, area) =>
      placesIn(area) ? `${placesIn(area)} × ${name}` : [],
    ),
  ].map((line) => html`<div>${line}</div>`);

/** @param {{sale: Sale & {exchange: {}}, close: () => void}} props */
export function ConfirmMove({ sale, close }) {
  const { model, selection, exchange } = sale;
  const count = exchange.ids.length;
  // If a seat is taken meanwhile, the page behind the dialog says so and offers others.
  useEffect(() => void (selection.quantity() < count && close()));
  const send = async () => {
    if (await sale.changeSeats()) return close();
    awaitNewCodes(deviceStore, session.user?.id ?? "", exchange.tickets, api.now());
    announce(t("seats-changed", { count }));
    navigate(`/tickets?moved=${count}`, { replace: true });
  };
  const isSeated = selection.chosen.size > 0;
  return html`
    <${Dialog} title=${t(isSeated ? "move-title" : "move-area", { count })} close=${close}>
      <dl class="move">
        <dt class="soft">${t("move-from")}</dt>
        <dd>${linesOf(model, exchange.ownSeats, (area) => exchange.ownPlaces(area))}</dd>
        <dt class="soft">${t("move-to")}</dt>
        <dd><b>${linesOf(model, selection.chosen, (area) => selection.areas.get(area))}</b></dd>
      </dl>
      <p>${t("move-text", { count })}</p>
      <${Form} submit=${t(isSeated ? "move-confirm" : "move-area", { count })} send=${send} />
    <//>
  `;
}
