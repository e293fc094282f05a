// The user's tickets on this device, so that they open without a network or a quorum.
// Does not use the DOM.

import { stored, TICKETS, ticketsPlace } from "../../shared/storage.js";
import { ApiError } from "../../shared/api.js";
import { isOver, isUndated } from "../../shared/format.js";

/** @import { List, Schema } from "../../types.js" */
/**
 * A ticket with `?expand=event`. For `awaitedUntil`, see `awaitNewCodes`, and for `isKept`,
 * `keptTickets`. A kept ticket `isOutdated` if its code no longer admits.
 * @typedef {Omit<Schema<"Ticket">, "event"> & {
 *   event: Schema<"Event">,
 *   awaitedUntil?: number,
 *   isKept?: boolean,
 *   isOutdated?: boolean,
 * }} Ticket
 */
/**
 * The tickets of an event. Only `withBundles` sets `dates` and `next`.
 * @typedef {{
 *   event: Schema<"Event">,
 *   summary: Schema<"EventSummary"> | undefined,
 *   tickets: Ticket[],
 *   isPast: boolean,
 *   dates?: BundleDate[],
 *   next?: BundleDate,
 * }} Group
 */
/**
 * A date of a bundle. It `isPending` until it has issued all of its `tickets`.
 * @typedef {{
 *   event: NonNullable<Schema<"Event">["bundle"]>["dates"][number],
 *   tickets: Ticket[],
 *   isPast: boolean,
 *   isPending: boolean,
 * }} BundleDate
 */

/** How long a change may take to reach the list of tickets, in milliseconds. */
export const PATIENCE = 60_000;

/** The most codes that one request checks. */
const CODES_MAX = 50;

const DAY = 86_400_000;

/**
 * @typedef {import("../../shared/storage.js").Store} Store
 * @typedef {{user: string, events: Record<string, Schema<"Event">>, tickets: any[]}} Saved
 */

/**
 * What is stored for each user who has used the device since the last log-out.
 * @param {Store} store
 * @returns {(Saved & {place: string})[]}
 */
const allSaved = (store) =>
  store
    .keys()
    .filter((place) => place.startsWith(TICKETS))
    .sort()
    .map((place) => ({ ...stored(store, place), place }))
    .filter(({ tickets }) => Array.isArray(tickets));

/**
 * @param {Saved} saved
 * @returns {Ticket[]}
 */
const unpack = ({ tickets, events }) =>
  tickets.map((one) =>
    typeof one.event === "string" ? { ...one, event: events[one.event] } : one,
  );

/**
 * The tickets that were last stored for a user; undefined if none were.
 * @param {Store} store
 * @param {string} user
 */
export function storedTickets(store, user) {
  const own = allSaved(store).filter((saved) => saved.user === user);
  return own.map(unpack).at(-1);
}

/**
 * Whether the user has the same version of a ticket, or a newer one. A ticket that they have
 * transferred says nothing about the copy of its new holder.
 * @param {Ticket[]} own
 */
function replacedBy(own) {
  const last = (/** @type {Ticket} */ { epoch, state }) => epoch - Number(state === "transferred");
  const epochs = new Map(own.map((one) => [one.id, last(one)]));
  return (/** @type {Ticket} */ { id, epoch }) => epoch <= (epochs.get(id) ?? -1);
}

/**
 * The tickets that the device has kept of other users, such as the guest before a login. The
 * session can neither update nor change them.
 * @param {Store} store
 * @param {string} user
 * @param {Ticket[]} own
 * @returns {Ticket[]}
 */
export function keptTickets(store, user, own) {
  const others = allSaved(store).filter((saved) => saved.user !== user);
  const kept = others.flatMap(unpack).filter(isOwned);
  const all = new Map(kept.sort((a, b) => a.epoch - b.epoch).map((one) => [one.id, one]));
  const isReplaced = replacedBy(own);
  return [...all.values()]
    .filter((one) => !isReplaced(one))
    .map((one) => ({ ...one, isKept: true }));
}

/**
 * Reads the events of the kept tickets, which are public, so that those show a postponement or a
 * cancellation. One that cannot be read stays as it was.
 * @param {import("../../shared/api.js").Api} api
 * @param {Store} store
 * @param {string} user
 */
export async function updateKeptEvents(api, store, user) {
  const ids = new Set(keptTickets(store, user, []).map(({ event }) => event.id));
  if (ids.size === 0) return;
  /** @type {PromiseSettledResult<Omit<Schema<"Event">, "venue"> & {venue: Schema<"Venue">}>[]} */
  const reads = await Promise.allSettled(
    [...ids].map((id) => api.get(`/event/${id}?expand=venue`, { attempts: 1 })),
  );
  const events = reads.flatMap((read) => (read.status === "fulfilled" ? [read.value] : []));
  /** @type {(ticket: Ticket) => Ticket} */
  const updated = (ticket) => {
    const event = events.find(({ id }) => id === ticket.event.id);
    if (!event) return ticket;
    const { name, starts_at, last_day, date_unknown, venue } = event;
    const place = { venue: venue.name, address: venue.address, city: venue.city };
    const when = { starts_at, last_day, date_unknown, time_zone: venue.time_zone };
    const summary = { name, ...when, ...place };
    return { ...ticket, event: { ...event, venue: venue.id }, event_summary: summary };
  };
  for (const saved of allSaved(store).filter((one) => one.user !== user))
    save(store, saved.place, saved.user, unpack(saved).map(updated));
}

/**
 * Asks whether the codes of the kept tickets still admit. Their owner may have changed or returned
 * them on another device. Without an answer, they stay as they were.
 * @param {import("../../shared/api.js").Api} api
 * @param {Store} store
 * @param {string} user
 */
export async function checkKeptCodes(api, store, user) {
  const kept = keptTickets(store, user, []).filter(({ event }) => !isOver(event, api.now()));
  const coded = kept.filter(({ code }) => code);
  /** @type {Map<string | undefined, boolean>} */
  const answers = new Map();
  for (let from = 0; from < coded.length; from += CODES_MAX) {
    const some = coded.slice(from, from + CODES_MAX);
    const body = { codes: some.map(({ code }) => code) };
    const options = { body, attempts: 1, isAnonymous: true };
    const answer = await api.request("POST", "/ticket/check", options).catch(() => null);
    if (answer) for (const { id, code } of some) answers.set(code, answer.outdated.includes(id));
  }
  if (answers.size === 0) return;
  /** @type {(ticket: Ticket) => Ticket} */
  const checked = (one) => ({ ...one, isOutdated: answers.get(one.code) ?? one.isOutdated });
  for (const saved of allSaved(store).filter((one) => one.user !== user))
    save(store, saved.place, saved.user, unpack(saved).map(checked));
}

/**
 * Replaces the user's tickets, and the older copies that were stored for other users.
 * @param {Store} store
 * @param {string} user
 * @param {Ticket[]} tickets
 * @returns {boolean} whether the device keeps them
 */
export function storeTickets(store, user, tickets) {
  if (!save(store, ticketsPlace(user), user, tickets)) return false;
  const isReplaced = replacedBy(tickets);
  for (const saved of allSaved(store).filter(({ place }) => place !== ticketsPlace(user))) {
    const left = unpack(saved).filter((one) => saved.user !== user && !isReplaced(one));
    if (left.length === 0) store.removeItem(saved.place);
    else if (left.length < saved.tickets.length) save(store, saved.place, saved.user, left);
  }
  return true;
}

/**
 * @param {Store} store
 * @param {string} place
 * @param {string} user
 * @param {Ticket[]} tickets
 */
function save(store, place, user, tickets) {
  /** @type {Record<string, Schema<"Event">>} */
  const events = {};
  const small = tickets.map((ticket) => {
    const event = { ...ticket.event, description: "" };
    if (!ticket.bundle && !event.bundle) return { ...ticket, event };
    // A family's season has hundreds of tickets, so they share their events.
    events[event.id] ??= event;
    return { ...ticket, event: event.id };
  });
  return store.setItem(place, JSON.stringify({ user, events, tickets: small }));
}

/**
 * Deletes the stored codes of tickets that have moved. They stay pending until the list has newer
 * ones, but not for ever: a restore can undo the move.
 * @param {Store} store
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
    // A ticket that was pending on the first page can appear again on a later one.
    fresh.push(...whole.filter(({ id }) => !fresh.some((ticket) => ticket.id === id)));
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
  return inListOrder([...groups.values()]);
}

/** @param {Group[]} groups */
function inListOrder(groups) {
  const start = (/** @type {Group} */ group) => {
    const { event } = group.next ?? group;
    if (isUndated(event)) return Number.MAX_SAFE_INTEGER;
    return Date.parse(event.starts_at) * (group.isPast ? -1 : 1);
  };
  const part = (/** @type {Group} */ { tickets, isPast, dates, next }) =>
    isPast ? 2 : Number(dates ? !next : !tickets.some(isValid));
  return groups.sort((a, b) => part(a) - part(b) || start(a) - start(b));
}

/**
 * Like `byEvent`, but a bundle is one item with the tickets of its dates, at the place of its next
 * date. A date from a friend's bundle stays an item of its own.
 * @param {Ticket[]} tickets
 * @param {number} now
 * @returns {Group[]}
 */
export function withBundles(tickets, now) {
  const orders = new Set(tickets.filter(({ event }) => event.bundle).map(({ order }) => order));
  const isPart = (/** @type {Ticket} */ { bundle }) => orders.has(bundle?.order ?? "");
  const parts = tickets.filter(isPart);
  const others = tickets.filter((ticket) => !isPart(ticket));
  return inListOrder(byEvent(others, now).map((group) => withDates(group, parts, now)));
}

/**
 * @param {Group} group
 * @param {Ticket[]} parts the tickets that dates have issued for the user's bundles
 * @param {number} now
 * @returns {Group}
 */
function withDates(group, parts, now) {
  if (!group.event.bundle) return group;
  // A cancelled bundle keeps its tickets for the dates that have begun, but issues no more.
  const owned = group.tickets.filter(isOwned);
  const valid = owned.filter(isValid);
  const own = parts.filter(({ bundle }) => bundle?.event === group.event.id);
  const issued = byEvent(own, now);
  const dates = group.event.bundle.dates.map((event) => {
    const found = issued.find((date) => date.event.id === event.id);
    const tickets = found?.tickets ?? [];
    const isPast = found?.isPast ?? (!isUndated(event) && Date.parse(event.starts_at) + DAY < now);
    const arrived = tickets.filter((one) => valid.some(({ order }) => order === one.bundle?.order));
    const isPending = !isPast && event.state !== "cancelled" && arrived.length < valid.length;
    return { event, tickets, isPast, isPending };
  });
  const coming = dates.filter((one) => one.isPending || (!one.isPast && one.tickets.some(isValid)));
  // The doors of several dates can be open, and a series' gate may admit the tickets of each.
  const open = coming.filter(
    ({ tickets }) => Date.parse(tickets[0]?.event.entry.doors_open_at ?? "") <= now,
  );
  const distance = (/** @type {BundleDate} */ { event }) =>
    Math.abs(Date.parse(event.starts_at) - now);
  const [nearest] = open.sort((a, b) => distance(a) - distance(b));
  const next = owned.length > 0 ? (nearest ?? coming[0]) : undefined;
  return { ...group, dates, next, isPast: dates.every(({ isPast }) => isPast) };
}

/**
 * The tickets of one seat of a bundle for the dates that have not begun. They include `ticket`, if
 * that is one of them.
 * @param {Ticket} ticket
 * @param {Ticket[]} tickets all of the user's
 * @param {number} now
 */
export const comingOfSeat = ({ bundle }, tickets, now) =>
  tickets.filter(
    (one) =>
      bundle?.group &&
      one.bundle?.group === bundle.group &&
      isValid(one) &&
      (isUndated(one.event) || Date.parse(one.event.starts_at) > now),
  );

/**
 * Offers that are accepted in one step: the dates of one seat of a bundle, earliest first.
 * @param {Schema<"Ticket">[]} offers
 */
export function bySeat(offers) {
  const keyOf = (/** @type {Schema<"Ticket">} */ { id, bundle }) => bundle?.group ?? id;
  const start = (/** @type {Schema<"Ticket">} */ one) =>
    Date.parse(one.event_summary?.starts_at ?? "") || 0;
  return [...new Set(offers.map(keyOf))].map((key) => ({
    key,
    tickets: offers.filter((one) => keyOf(one) === key).sort((a, b) => start(a) - start(b)),
  }));
}
