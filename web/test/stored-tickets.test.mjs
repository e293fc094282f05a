// The tickets on the device.

import assert from "node:assert/strict";
import { test } from "node:test";

import { ApiError } from "../src/shared/api.js";
import {
  awaitNewCodes,
  byEvent,
  bySeat,
  comingOfSeat,
  fetchTickets,
  keptTickets,
  PATIENCE,
  storedTickets,
  storeTickets,
  withBundles,
} from "../src/shop/tickets/stored.js";
import { Store } from "./support/store.mjs";

const euros = (amount) => ({ amount, currency: "EUR", decimals: 2 });
const eventOn = (day, more) => ({
  id: day,
  starts_at: `${day}T20:00:00Z`,
  entry: { doors_close_at: `${day}T23:00:00Z`, transfer: true },
  ...more,
});
const ticket = (id, event = eventOn("2031-05-01"), more = {}) => ({
  id,
  event,
  state: "issued",
  price: euros(999),
  ...more,
});
const apiOf = (...pages) => ({
  paths: [],
  async get(path) {
    return (this.paths.push(path), pages.shift());
  },
});
const ids = (tickets) => tickets.map(({ id }) => id);

test("a moved ticket has no code until the list has the new one, or for a minute", async () => {
  const store = new Store();
  const old = ticket("a", undefined, { epoch: 0, code: "old" });
  storeTickets(store, "ada", [old]);
  awaitNewCodes(store, "ada", [old], 0);
  const known = storedTickets(store, "ada");
  const codeAt = async (now, listed) =>
    (await fetchTickets({ ...apiOf({ data: [listed] }), now: () => now }, known)).tickets[0].code;
  assert.equal(known[0].code, undefined);
  assert.equal(await codeAt(1, old), undefined);
  assert.equal(await codeAt(1, { ...old, epoch: 1, code: "new" }), "new");
  assert.equal(await codeAt(PATIENCE, old), "old");
});

test("the device keeps a guest's tickets until the account has them", () => {
  const [a, b] = ["a", "b"].map((id) => ticket(id, undefined, { epoch: 1 }));
  // Earlier builds stored the tickets of one user, without their id in the key.
  const store = new Store({
    "boxoffice.tickets": JSON.stringify({ user: "gus", tickets: [a, b] }),
  });
  storeTickets(store, "ada", []);
  assert.deepEqual(ids(keptTickets(store, "ada", [])), ["a", "b"]);
  storeTickets(store, "ada", [{ ...a, state: "void", epoch: 2 }]);
  assert.deepEqual(ids(keptTickets(store, "", [])), ["b"]);
  assert.deepEqual(ids(storedTickets(store, "gus")), ["b"]);
  storeTickets(store, "ada", [a, b]);
  assert.deepEqual(store.keys(), ["boxoffice.tickets.ada"]);
});

test("stored tickets are only updated for their owner", () => {
  const store = new Store();
  assert.equal(storeTickets(store, "usr_1", [ticket("a")]), true);
  assert.deepEqual(
    [ids(storedTickets(store, "usr_1")), storedTickets(store, "usr_2")],
    [["a"], undefined],
  );
  store.setItem = () => false;
  assert.equal(storeTickets(store, "usr_1", []), false);
});

test("a complete list replaces the stored one, page by page", async () => {
  const api = apiOf(
    { data: [ticket("a")], next_cursor: "x" },
    { data: [ticket("a"), ticket("b")] },
  );
  const { tickets, isComplete } = await fetchTickets(api, [ticket("gone")]);
  assert.deepEqual([ids(tickets), isComplete], [["a", "b"], true]);
  assert.match(api.paths[1], /cursor=x$/);
});

test("without a quorum, the node's copy adds tickets, but replaces no newer one", async () => {
  const version = (id, epoch) => ticket(id, undefined, { epoch });
  const get = async (path) => {
    if (!path.includes("consistency=local"))
      throw new ApiError("", { status: 503, code: "no_quorum" });
    return { data: [version("a", 1), version("b", 1), version("c", 2)] };
  };
  const { tickets, isStale } = await fetchTickets({ get }, [
    version("b", 2),
    version("c", 1),
    version("d", 1),
  ]);
  assert.deepEqual(
    [tickets.map(({ id, epoch }) => id + epoch).sort(), isStale],
    [["a1", "b2", "c2", "d1"], true],
  );
});

test("a list with gaps removes no ticket from the device", async () => {
  const known = [ticket("a", undefined, { code: "old" }), ticket("b", undefined, { code: "kept" })];
  const fresh = ticket("a", undefined, { code: "new" });
  for (const page of [
    { data: [fresh], complete: false },
    { data: [fresh, ticket("b", "evt_1")] },
  ]) {
    const { tickets, isComplete } = await fetchTickets(apiOf(page), known);
    assert.deepEqual([tickets.map(({ code }) => code), isComplete], [["new", "kept"], false]);
  }
});

test("the next event comes first, also after its start, and past events last", () => {
  const tickets = ["2031-04-01", "2031-06-01", "2031-04-20", "2031-05-01"].map((day) =>
    ticket(day, eventOn(day)),
  );
  const groups = byEvent(
    [...tickets, ticket("0", undefined, { state: "void" })],
    Date.parse("2031-05-01T21:00:00Z"),
  );
  assert.deepEqual(
    groups.map(({ tickets, isPast }) => [...ids(tickets), isPast]),
    [
      ["2031-05-01", "0", false],
      ["2031-06-01", false],
      ["2031-04-20", true],
      ["2031-04-01", true],
    ],
  );
});

test("valid tickets come first, also within an event", () => {
  const late = eventOn("2031-09-01");
  const tickets = [
    ticket("refunded", eventOn("2031-05-01"), { state: "void" }),
    ticket("cancelled", eventOn("2031-06-01", { state: "cancelled" })),
    ticket("given", late, { state: "transferred" }),
    ticket("offered", late, { state: "offered" }),
    ticket("valid", late),
  ];
  assert.deepEqual(
    byEvent(tickets, 0).map((group) => ids(group.tickets)),
    [["valid", "offered", "given"], ["refunded"], ["cancelled"]],
  );
});

/** A bundle's own ticket, and then one for each date. */
function season(dates, seat = "") {
  const event = { id: "season", starts_at: dates[0].starts_at, entry: {}, bundle: { dates } };
  const bundle = { event: "season", order: "ord_1" };
  const issued = dates.map((date) => ticket(date.id + seat, date, { bundle }));
  return [ticket(`own${seat}`, event, { order: "ord_1" }), ...issued];
}
const MAY = ["2031-05-01", "2031-05-08", "2031-05-15"];
const noonOf = (day) => Date.parse(`${day}T12:00:00Z`);

test("a bundle is one item at its next date, and a friend's date is another", () => {
  const gift = ticket("gift", eventOn("2031-05-04"), { bundle: { event: "season" } });
  const all = [gift, ...season(MAY.map((day) => eventOn(day)))];
  const listOn = (day) => withBundles(all, noonOf(day)).map((one) => (one.next ?? one).event.id);
  assert.deepEqual(listOn(MAY[0]), [MAY[0], "2031-05-04"]);
  assert.deepEqual(listOn("2031-05-02"), ["2031-05-04", MAY[1]]);
  assert.ok(withBundles(all, noonOf("2031-05-16")).every(({ isPast }) => isPast));
});

test("the next date may be pending, but not cancelled or given away", () => {
  const dates = [eventOn(MAY[0], { state: "cancelled" }), eventOn(MAY[1]), eventOn(MAY[2])];
  const [own, , second] = season(dates);
  const [item] = withBundles([own, { ...second, state: "transferred" }], 0);
  assert.deepEqual(
    item.dates.map(({ isPending }) => isPending),
    [false, false, true],
  );
  assert.equal(item.next.event.id, MAY[2]);
  assert.equal(withBundles([{ ...own, state: "void" }, second], 0)[0].next, undefined);
});

test("of the dates with open doors, the one whose start is nearest is next", () => {
  const time = (clock) => Date.parse(`${MAY[0]}T${clock}:00Z`);
  const dates = ["14:00", "14:45", "19:00"].map((id) =>
    eventOn(MAY[0], {
      id,
      starts_at: new Date(time(id)).toISOString(),
      entry: { doors_open_at: new Date(time(id) - 3_600_000).toISOString() },
    }),
  );
  const nextAt = (clock) => withBundles(season(dates), time(clock))[0].next.event.id;
  assert.deepEqual(["12:00", "13:50", "14:30", "18:00"].map(nextAt), [
    "14:00",
    "14:00",
    "14:45",
    "19:00",
  ]);
});

test("the tickets of a bundle share their stored events", () => {
  const store = new Store();
  const dates = [eventOn(MAY[0], { name: "Derby", description: "" })];
  const family = [..."abcd"].map((seat) => season(dates, seat)[1]);
  storeTickets(store, "ada", family);
  assert.equal(store.getItem("boxoffice.tickets.ada").match(/Derby/g).length, 1);
  assert.deepEqual(storedTickets(store, "ada"), family);
});

test("a cancelled bundle still opens the date that has begun, and awaits no tickets", () => {
  const [own, first, second] = season(MAY.map((day) => eventOn(day)));
  own.event.state = "cancelled";
  const now = Date.parse(`${MAY[0]}T21:00:00Z`);
  const [item] = withBundles([own, first, { ...second, state: "void" }], now);
  assert.equal(item.next.event.id, MAY[0]);
  assert.ok(item.dates.every(({ isPending }) => !isPending));
});

test("all dates of a seat are its own coming tickets", () => {
  const of = (group, day, more) =>
    ticket(group + day, eventOn(day), { bundle: { group }, ...more });
  const all = [
    ...MAY.map((day) => of("a", day)),
    of("a", "2031-06-01", { state: "transferred" }),
    of("b", MAY[2]),
    ticket("single", eventOn(MAY[2])),
  ];
  const coming = (one) => ids(comingOfSeat(one, all, noonOf("2031-05-02")));
  assert.deepEqual(coming(all[0]), [`a${MAY[1]}`, `a${MAY[2]}`]);
  assert.deepEqual(coming(all.at(-1)), []);
});

test("the offered dates of a seat are one offer, and other tickets one each", () => {
  const offer = (id, group, day) => ({
    id,
    bundle: group && { group },
    event_summary: eventOn(day),
  });
  const offers = [
    offer("late", "a", MAY[2]),
    offer("x", undefined, MAY[0]),
    offer("early", "a", MAY[1]),
    offer("y", undefined, MAY[0]),
  ];
  assert.deepEqual(
    bySeat(offers).map(({ tickets }) => ids(tickets)),
    [["early", "late"], ["x"], ["y"]],
  );
});
