// Selecting seats, and what happens to the selection when a hold fails.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Checkout } from "../src/shared/sale/checkout.js";
import { Selection } from "../src/shared/sale/selection.js";
import { euros, hall, held, problem, scripted } from "./support/plans.mjs";

function begin(...answers) {
  const { api, calls, store } = scripted(...answers);
  const { model, seats } = hall("..........", "WC........");
  const event = { id: "evt_1", name: "Show", layout: "l", per_user_limit: 4, orphan_rule: true };
  const reload = () => new Selection(new Checkout(api, event, store), model, seats, event, store);
  const selection = reload();
  return { selection, checkout: selection.checkout, reload, seats, calls };
}

test("the selection survives a reload, and ends with its hold", async () => {
  const { selection, reload, calls } = begin(held());
  selection.take([3, 2]);
  selection.setArea(0, 1);
  const again = reload();
  await again.holdChosen(euros(200));
  assert.deepEqual(calls[0].body, {
    seats: [2, 3],
    areas: [{ area: 0, quantity: 1 }],
    expect_total: euros(200),
  });
  assert.equal(reload().quantity(), 0);
  again.toggle(5);
  assert.deepEqual([again.quantity(), again.advice.kind], [0, "held"]);
});

test("a promo code is sent with every hold", async () => {
  const { selection, calls } = begin(problem(422, "promo_refused"), held());
  selection.toggle(2);
  selection.promo = "SUMMER";
  await selection.holdChosen(euros(100));
  assert.deepEqual([selection.promo, [...selection.chosen]], ["SUMMER", [2]]);
  await selection.holdChosen(euros(100));
  assert.deepEqual(
    [calls[0].body.promo, calls[1].body.promo, selection.promo],
    ["SUMMER", "SUMMER", "SUMMER"],
  );
  assert.notEqual(calls[0].key, calls[1].key);
});

test("the rules are explained while choosing", () => {
  const { selection } = begin();
  selection.toggle(1);
  assert.deepEqual(selection.advice, { kind: "alone", seats: [0] });
  selection.toggle(0);
  assert.equal(selection.advice, null);
  selection.take([11]);
  assert.deepEqual(selection.advice, { kind: "companion", seats: [10] });
  selection.toggle(10);
  assert.deepEqual([selection.advice.kind, [...selection.chosen]], ["wheelchair", [11]]);
  selection.toggle(10, true);
  assert.deepEqual([selection.advice, [...selection.chosen]], [null, [11, 10]]);
});

test("the ticket limit counts seats and places", () => {
  const { selection, checkout } = begin();
  selection.take([0, 1, 2]);
  selection.setArea(0, 1);
  selection.toggle(3);
  selection.setArea(0, 2);
  assert.deepEqual(
    [selection.quantity(), checkout.notice],
    [4, { id: "limit", args: { limit: 4 } }],
  );
});

test("a taken seat is deselected, the others stay, and seats together are offered instead", () => {
  const { selection, seats } = begin();
  selection.take([2, 3]);
  seats.apply(
    [
      [3, 1],
      [4, 2],
    ],
    2,
  );
  selection.sawChanges();
  assert.deepEqual(
    [[...selection.chosen], selection.advice],
    [[2], { kind: "taken", seats: [3], instead: [1, 2] }],
  );
});

test("a refused hold offers the server's alternative, and the places that are left", async () => {
  const refusal = {
    conflicts: [{ index: 3, state: "sold" }],
    alternatives: [{ seats: [{ index: 6 }, { index: 7 }] }],
    areas: [{ index: 0, available: 1 }],
  };
  const { selection, seats } = begin(problem(409, "seat_unavailable", refusal));
  selection.take([2, 3], new Map([[0, 2]]));
  await selection.holdChosen(euros(200));
  assert.deepEqual(
    [[...selection.chosen], [...selection.areas], selection.advice.instead, seats.states[3]],
    [[2], [[0, 1]], [6, 7], 2],
  );
});

test("after a lost response, one's own hold deselects nothing, and the key stays", async () => {
  const { selection, reload, seats, calls } = begin(problem(0, "network"), held());
  selection.take([2, 3]);
  await selection.holdChosen(euros(200));
  seats.apply(
    [
      [2, 1],
      [3, 1],
    ],
    2,
  );
  const again = reload();
  again.sawChanges();
  await again.holdChosen(euros(200));
  assert.deepEqual([calls[1], again.checkout.phase], [calls[0], "held"]);
});
