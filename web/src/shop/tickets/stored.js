// The user's tickets on this device, so that they open without a network or a quorum.
// Does not use the DOM.

import { stored } from "../../shared/storage.js";
import { ApiError } from "../../shared/api.js";
import { isOver, isUndated } from "../../shared/format.js";

/** @import { List, Schema } from "../../types.js" */
/**
 * A ticket with `?expand=event`. For `awaitedUntil`, see `awaitNewCodes`.
 * @typedef {Omit<Schema<"Ticket">, "event"> & {
 *   event: Schema<"Event">,
 *   awaitedUntil?: number,
 * }} Ticket
 */
/**
 * @typedef {{
 *   event: Schema<"Event">,
 *   summary: Schema<"EventSummary"> | undefined,
 *   tickets: Ticket[],
 *   isPast: boolean,
 * }} Group
 */

/** `Session` deletes it when the user logs out. */
export const KEY = "boxoffice.tickets";

/** How long a change may take to reach the list of tickets, in milliseconds. */
export const PATIENCE = 60_000;

/**
 * The tickets that were last stored for a user; undefined if none were.
 * @param {import("../../shared/storage.js").Store} store
 * @param {string} user
 * @returns {Ticket[] | undefined}
 */
export function storedTickets(store, user) {
  const kept = stored(store, KEY);
  return kept.user === user ? kept.tickets : undefined;
}

/**
 * @param {import("../../shared/storage.js").Store} store
 * @param {string} user
 * @param {Ticket[]} tickets
 * @returns {boolean} whether the device keeps them
 */
export function storeTickets(store, user, tickets) {
  const small = tickets.map((ticket) => ({
    ...ticket,
    event: { ...ticket.event, description: "" },
  }));
  return store.setItem(KEY, JSON.stringify({ user, tickets: small }));
}

/**
 * Deletes the stored codes of tickets that have moved. They stay pending until the list has newer
 * ones, but not for ever: a restore can undo the move.
 * @param {import("../../shared/storage.js").Store} store
 * @param {string} user
 * @param {Pick<Ticket, "id" | "epoch">[]} moved as they were before
 * @param {number} now milliseconds since the epoch, by the server's clock
 */
export function awaitNewCodes(store, user, moved, now) {
  const awaited = { code: undefined, pending: true, awaitedUntil: now + PATIENCE };
  const known = storedTickets(store, user) ?? [];
  const isOld = (/** @type {Ticket} */ one) =>
    moved.some(({ id, epoch }) => id === one.id && epoch >= one.epoch);
  storeTickets(
    store,
    user,
    known.map((one) => (isOld(one) ? { ...one, ...awaited } : one)),
  );
}

/**
 * Reads all tickets. If a part of the cluster did not respond, the tickets that it would know stay
 * as they were. Without a quorum, it reads the node's own copy, which `isStale`.
 * @param {import("../../shared/api.js").Api} api
 * @param {Ticket[]} known
 * @returns {Promise<{tickets: Ticket[], isComplete: boolean, isStale?: boolean}>}
 */
export async function fetchTickets(api, known) {
  try {
    return await readTickets(api, known, "");
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.code !== "no_quorum") return readTickets(api, known, "");
    const { tickets } = await readTickets(api, [], "&consistency=local");
    // The device may have read from a node that was further ahead.
    const kept = known.filter(
      ({ id, epoch }) => !tickets.some((ticket) => ticket.id === id && ticket.epoch > epoch),
    );
    return {
      tickets: [...tickets.filter(({ id }) => !kept.some((ticket) => ticket.id === id)), ...kept],
      isComplete: false,
      isStale: true,
    };
  }
}

/**
 * @param {import("../../shared/api.js").Api} api
 * @param {Ticket[]} known
 * @param {string} query further parameters
 */
async function readTickets(api, known, query) {
  /** @type {Ticket[]} */
  const fresh = [];
  let cursor = "";
  let isComplete = true;
  do {
    /** @type {List<Ticket> & {complete?: boolean}} */
    const page = await api.get(
      `/user/ticket?limit=100&expand=event${query}` +
        (cursor && `&cursor=${encodeURIComponent(cursor)}`),
      { attempts: 1 },
    );
    // A node that does not know an event yet sends only its id.
    const whole = page.data.filter(({ event }) => typeof event === "object");
    fresh.push(...whole);
    isComplete &&= page.complete !== false && whole.length === page.data.length;
    cursor = page.next_cursor ?? "";
  } while (cursor);
  const kept = isComplete
    ? []
    : known.filter(({ id }) => !fresh.some((ticket) => ticket.id === id));
  const awaited = known.filter(({ awaitedUntil }) => awaitedUntil && awaitedUntil > api.now());
  const newest = fresh.map(
    (ticket) =>
      awaited.find(({ id, epoch }) => id === ticket.id && epoch >= ticket.epoch) ?? ticket,
  );
  return { tickets: [...newest, ...kept], isComplete };
}

/**
 * Whether the ticket is still the user's, and not refunded.
 * @param {Ticket} ticket
 */
export const isOwned = ({ state }) => state !== "void" && state !== "transferred";

/**
 * Whether the ticket is the user's, for an event that is not cancelled.
 * @param {Ticket} ticket
 */
const isValid = (ticket) => isOwned(ticket) && ticket.event.state !== "cancelled";

/**
 * Tickets that admit come first, then those that are offered to a friend, then all others. A scan
 * does not move a ticket, because a family swipes through theirs at the door.
 * @param {Ticket} ticket
 */
const rank = (ticket) => (!isOwned(ticket) ? 2 : Number(ticket.state === "offered"));

/**
 * Tickets by event: coming events with a valid ticket, then those without, each by date. Past
 * events are last, newest first.
 * @param {Ticket[]} tickets
 * @param {number} now
 * @returns {Group[]}
 */
export function byEvent(tickets, now) {
  /** @type {Map<string, Group>} */
  const groups = new Map();
  const inOrder = [...tickets].sort(
    (a, b) =>
      rank(a) - rank(b) || (a.seat?.index ?? 0) - (b.seat?.index ?? 0) || a.id.localeCompare(b.id),
  );
  for (const ticket of inOrder) {
    const { event, event_summary: summary } = ticket;
    const group = groups.get(event.id) ?? {
      event,
      summary,
      tickets: [],
      isPast: isOver(event, now),
    };
    group.tickets.push(ticket);
    groups.set(event.id, group);
  }
  const start = (/** @type {Group} */ { event, isPast }) =>
    isUndated(event) ? Number.MAX_SAFE_INTEGER : Date.parse(event.starts_at) * (isPast ? -1 : 1);
  const part = (/** @type {Group} */ { tickets, isPast }) =>
    isPast ? 2 : Number(!tickets.some(isValid));
  return [...groups.values()].sort((a, b) => part(a) - part(b) || start(a) - start(b));
}
