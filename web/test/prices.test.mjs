// Price changes while the page is open.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Code } from "../src/shared/sale/code.js";
import { SeatModel } from "../src/shared/map/model.js";
import { Prices } from "../src/shared/sale/prices.js";
import { Sale } from "../src/shared/sale/sale.js";
import { atPrice, changesUpTo } from "../src/shop/event/levels.js";
import "./support/english.mjs";
import { euros, held, problem, scripted } from "./support/plans.mjs";

const line = (level, amount) => ({ level, name: `L${level}`, price: { amount, currency: "EUR" } });

test("a snapshot has all prices, a delta the changes in order", () => {
  const prices = new Prices([line(0, 5000), line(1, 3000)]);
  assert.deepEqual(prices.take({ 0: 5000, 1: 3000 }), []);
  const repriced = (amount, from, version) => ({
    level: 0,
    amount,
    from,
    version,
    cause: "demand",
  });
  assert.deepEqual(prices.take([repriced(5200, 5000, 1), repriced(5400, 5200, 2)]), [
    { level: 0, from: 5000, amount: 5400 },
  ]);
  assert.deepEqual(prices.of(0), { amount: 5400, currency: "EUR" });
  assert.deepEqual(prices.take({ 1: 2900, 9: 1 }), [{ level: 1, from: 3000, amount: 2900 }]);
  assert.deepEqual(prices.take(undefined), []);
});

test("a total uses the current prices", () => {
  const prices = new Prices([line(0, 5000), line(1, 3000)]);
  const model = { level: [0, 1, 0], areas: [{ level: 1 }], levelsOf: SeatModel.prototype.levelsOf };
  assert.equal(prices.total(model, [0, 1], new Map([[0, 2]])).amount, 14_000);
  prices.take([{ level: 1, amount: 2500, from: 3000, version: 1, cause: "policy" }]);
  assert.equal(prices.total(model, [0, 1], new Map([[0, 2]])).amount, 12_500);
});

const levelAt = (version, amount) => ({
  ...line(0, amount),
  version,
  policy: { type: "scarcity" },
  history_from: { version: 0, price: 40 },
});

test("the chart follows the page's price, whichever read is older", () => {
  const history = [
    { version: 1, from: 40, to: 50 },
    { version: 2, from: 50, to: 50, cause: "policy" },
    { version: 3, from: 50, to: 60 },
  ];
  const chart = (level, read) => {
    const { changes, isComplete } = changesUpTo(level, history.slice(0, read));
    return [changes.map(({ to }) => to), isComplete];
  };
  assert.deepEqual(chart(levelAt(3, 60), 3), [[50, 60], true]);
  assert.deepEqual(chart(levelAt(1, 50), 3), [[50], true], "an old price");
  assert.deepEqual(chart(levelAt(0, 40), 3), [[], true]);
  assert.deepEqual(chart(levelAt(3, 60), 1), [[50], false], "an old history");
  assert.deepEqual(chart(levelAt(3, 60), 0), [[], false]);
  assert.deepEqual(chart(atPrice(levelAt(0, 40), 50), 0), [[], false], "a newer live price");
});

test("the current tier has the live price, whichever read is older", () => {
  const tiers = [10, 20, 30].map((price) => ({ price }));
  const level = { ...levelAt(1, 20), tier: 1, policy: { type: "tiers", tiers } };
  const shown = [undefined, 30, 10, 25].map((amount) => atPrice(level, amount));
  assert.deepEqual(
    shown.map(({ price }) => price.amount),
    [20, 30, 10, 25],
  );
  assert.deepEqual(
    shown.map(({ tier }) => tier),
    [1, 2, 0, undefined],
  );
});

const mapAt = (index, amount) => ({
  $revision: `1:${index}`,
  states: "",
  counts: [],
  prices: [{ level: 0, price: { ...euros(amount), decimals: 2 } }],
});
let events = 0;

/** A sale in which two places at 40 euros are selected. */
function choosing(...answers) {
  const { api, calls } = scripted(...answers);
  const layout = {
    levels: [{ name: "I" }],
    sections: [],
    areas: [{ name: "Floor", capacity: 10, level: 0, x: 0, y: 0 }],
  };
  const sale = new Sale(api, { id: `evt_${events++}`, layout: "l" }, mapAt(5, 4000), layout);
  sale.selection.setArea(0, 2);
  return { sale, calls };
}

test("a rise that the buyer has not seen holds nothing, and keeps the choice", async () => {
  for (const promo of ["", "SUMMER"]) {
    const { sale, calls } = choosing(held());
    sale.selection.promo = promo;
    sale.after([], { prices: { 0: 5000 } });
    await sale.hold(8000);
    assert.deepEqual([calls, sale.selection.quantity(), sale.selection.promo], [[], 2, promo]);
    assert.match(sale.checkout.notice.id, /^repriced/);
    await sale.hold(10_000);
    assert.equal(calls[0].body.expect_total.amount, 10_000);
  }
});

test("a selection beyond its tier costs what the hold will, and follows the live map", async () => {
  const { sale, calls } = choosing(held());
  const left = (places) => ({ 0: { remaining_tiers: [{ places, price: 4000 }, { price: 6000 }] } });
  sale.after([], { tiers: left(2) });
  assert.deepEqual([sale.total().amount, sale.checkout.notice], [8000, null]);
  sale.after([], { tiers: left(1) });
  assert.equal(sale.checkout.notice.args.total, "€100.00");
  assert.deepEqual([sale.amounts(1), sale.amounts(2)], [[4000], [6000]]);
  await sale.hold(sale.total().amount);
  assert.equal(calls[0].body.expect_total.amount, 10_000);
});

test("only a presale and the counter see a tier that ends at the opening", () => {
  const { sale } = choosing();
  sale.after([], { tiers: { 0: { opening_price: 5000 } } });
  assert.equal(sale.total().amount, 10_000);
  sale.prices.code = { presale: true };
  assert.equal(sale.total().amount, 8000);
  Object.assign(sale.prices, { code: null, isAtCounter: true });
  assert.equal(sale.total().amount, 8000);
});

test("the total of a refusal can be accepted, however old the seat map is", async () => {
  for (const map of [mapAt(4, 3000), mapAt(6, 4000), mapAt(7, 5000), problem(0, "network")]) {
    const dearer = problem(409, "price_changed", { total: euros(10_000) });
    const { sale, calls } = choosing(dearer, map, held());
    await sale.hold(8000);
    assert.equal(sale.checkout.notice.args.total, "€100.00");
    await sale.hold(sale.total().amount);
    assert.equal(calls[2].body.expect_total.amount, 10_000);
    assert.equal(sale.total().amount, 0, "the quote was for that choice only");
  }
});

test("a hold with an unknown outcome is repeated unchanged after a rise", async () => {
  const { sale, calls } = choosing(problem(504, "unknown"), held());
  await sale.hold(8000);
  sale.after([], { prices: { 0: 5000 } });
  await sale.hold(10_000);
  assert.deepEqual(calls[1], calls[0]);
});

test("a code shows its seats, places and prices, through live updates", async () => {
  const allocation = { seats: [0], areas: [{ index: 0, available: 4 }] };
  const opens = { code: "FANS", percent_bps: 3333, allocation };
  const { api, calls } = scripted(opens, { ...opens, allocation: { seats: [0, 1], areas: [] } });
  const seats = [0, 1, 2].map((at) => [`${at}`, 0, at * 50, 0]);
  const layout = {
    levels: [{ name: "I" }],
    sections: [{ name: "A", rows: [{ name: "1", seats }] }],
    areas: [{ name: "Floor", capacity: 10, level: 0, x: 0, y: 0 }],
  };
  // Blocked, held and free.
  const sale = new Sale(api, { id: "evt_c" }, { ...mapAt(5, 1002), states: btoa("\x07") }, layout);
  sale.code.listeners.add(() => sale.applyCode());
  const live = (...set) => (sale.update(sale.seats.apply(set), {}), sale.seats.states.join(""));
  sale.selection.take([2]);
  await sale.code.enter("fans");
  sale.selection.setArea(0, 2);
  assert.deepEqual(
    [live(), sale.freeIn(0), sale.amounts(), sale.total().amount],
    ["013", 4, [669], 1337],
  );
  assert.deepEqual([live([0, 1]), live([0, 3]), sale.code.isRefreshDue], ["113", "013", false]);
  for (const state of [3, 1, 3]) live([1, state]);
  await new Promise(setImmediate);
  assert.deepEqual([live(), calls.length], ["003", 2], "one read for seats that have returned");
  await sale.code.enter("");
  assert.deepEqual([live(), sale.amounts()], ["330", [1002]]);
});

test("a link survives a reload, and a typo does not", async () => {
  const { api, store } = scripted({}, problem(422, "promo_refused", { reason: "unknown" }));
  const reload = () => new Code(api, "evt_1", { store });
  await reload().enter(" https://x.test/e/evt_1?utm=1#code=F%C3%9CR&member=a-_1> ");
  assert.deepEqual([reload().text, api.member], ["FÜR", "a-_1"]);
  await reload().enter("typo");
  assert.deepEqual([reload().text, api.member], ["", ""]);
});

test("the live map does not open a scheduled sale early", () => {
  const { sale } = choosing();
  sale.event.on_sale_at = new Date(60_000).toISOString();
  sale.state = "scheduled";
  const stateAt = (now, live) => {
    sale.api.now = () => now;
    sale.update([], { sale: live });
    return sale.state;
  };
  assert.equal(stateAt(0, "on_sale"), "scheduled");
  assert.equal(stateAt(1, "paused"), "paused");
  assert.equal(stateAt(2, "on_sale"), "scheduled");
  assert.equal(stateAt(60_000, "on_sale"), "on_sale");
});
