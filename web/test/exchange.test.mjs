// Telling a change of seats from an exchange, and the amounts of an exchange.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./support/english.mjs";
import { BLOCKED, FREE, SOLD } from "../src/shared/map/state.js";
import { Checkout, surplusOf } from "../src/shared/sale/checkout.js";
import { Exchange } from "../src/shared/sale/exchange.js";
import { Selection } from "../src/shared/sale/selection.js";
import { totalWithTypes } from "../src/shared/sale/types.js";
import { euros, hall, held, problem, scripted } from "./support/plans.mjs";

const EVENT = { id: "evt_1", layout: "l", per_user_limit: 4 };
const { model, seats } = hall("......", "111111");
const choice = (...chosen) => ({ chosen: new Set(chosen) });

/** For the first two seats of `EVENT`. */
function exchangeOf(options, event) {
  const tickets = [0, 1].map((index) => ({
    id: `t${index}`,
    order: "o",
    level: 0,
    seat: { index },
  }));
  const old = {
    event: EVENT,
    tickets,
    options: { exchangeable: true, seats_changeable: true, ...options },
  };
  return new Exchange(old, { ...EVENT, ...event }, model);
}

test("it is a change of seats only if every ticket keeps its event and level", () => {
  assert.ok(exchangeOf().keepsLevels(choice(1, 2)));
  assert.ok(!exchangeOf().keepsLevels(choice(2, 6)));
  assert.ok(!exchangeOf().keepsLevels({ areas: new Map([[0, 2]]) }));
  assert.ok(!exchangeOf({}, { id: "evt_2" }).keepsLevels(choice(1, 2)));
});

test("a choice that would be refused says why", () => {
  const tooOld = exchangeOf({ exchangeable: false, exchange_refusal: "payment_too_old" });
  const tooOften = exchangeOf({
    seats_changeable: false,
    seat_change_refusal: "too_many_seat_changes",
  });
  const atLimit = exchangeOf({}, { per_user_limit: 3 });
  for (const [exchange, chosen, text] of [
    [exchangeOf(), [0, 1], /already have/],
    [exchangeOf(), [0, 6], /To keep a seat/],
    [tooOld, [6, 7], /too old/],
    [tooOld, [1, 2], /^$/],
    [tooOften, [2, 3], /cannot be changed/],
    [tooOften, [6, 7], /^$/],
    [atLimit, [6, 7], /box office/],
    [atLimit, [2, 3], /^$/],
  ])
    assert.match(exchange.obstacle(choice(...chosen)), text);
});

test("own seats and those of the allocation are free, and the rest of its level is not", () => {
  const exchange = exchangeOf({ allocation: { seats: ["A-1-3"], areas: [] } });
  for (const [seat, state, shown] of [
    [0, SOLD, FREE],
    [2, BLOCKED, FREE],
    [2, SOLD, SOLD],
    [3, FREE, BLOCKED],
    [6, FREE, FREE],
  ])
    assert.equal(exchange.stateOf(seat, state), shown);
  assert.equal(exchangeOf({}, { id: "evt_2" }).stateOf(0, SOLD), SOLD);
});

test("an earlier hold is not taken for the exchange", () => {
  assert.ok(exchangeOf().isOtherHold(held()));
  assert.ok(!exchangeOf().isOtherHold({ replaces: { tickets: ["t1", "t0"] } }));
});

test("a change of seats with a lost response is repeated with its key", async () => {
  const { api, calls, store } = scripted(problem(504, "outcome_unknown"), {});
  const checkout = new Checkout(api, EVENT, store);
  const selection = new Selection(checkout, model, seats, EVENT, store, exchangeOf());
  selection.take([2, 3]);
  await assert.rejects(selection.changeSeats());
  assert.equal(await selection.changeSeats(), null);
  assert.deepEqual(calls[0].body, { tickets: ["t0", "t1"], seats: [2, 3] });
  assert.deepEqual(calls[1], calls[0]);
});

test("the surplus is the worth beyond the prices after a discount", () => {
  for (const [worth, price, discount, surplus] of [
    [40, 55, 0, 0],
    [40, 40, 0, 0],
    [100, 30, 0, 70],
    [40, 55, 20, 5],
  ]) {
    const hold = {
      replaces: { worth: euros(worth), tickets: ["t0"] },
      tickets: [{ price: euros(price) }],
      discount: euros(discount),
      total: euros(Math.max(worth, price - discount)),
    };
    assert.equal(surplusOf(hold), surplus);
  }
});

test("new tickets keep the old types, as far as a buyer could choose them", () => {
  const types = [
    { name: "Child", percent_bps: 5000, active: true },
    { name: "Flat", amount: 3000, per_order_max: 1, active: true },
    { name: "Carer", amount: 0, accompanied: true, active: true },
    { name: "Off", amount: 0, active: false },
  ];
  for (const [prices, names, total] of [
    [[5500, 5500], [undefined, "Child"], 8250],
    [[2999, 2000], ["Child", "Flat"], 3499],
    [[5500, 5500], ["Flat", "Flat"], 8500],
    [[5500, 5500], ["Off", "Unknown"], 11_000],
    [[5500, 5500], ["Carer", "Carer"], 5500],
    [[2000, 5500], [undefined, "Carer"], 7500],
  ])
    assert.equal(totalWithTypes(prices, names, types), total, String(names));
});
