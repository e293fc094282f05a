// The list of offers. rules.test.mjs has the seat rules.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./support/english.mjs";
import { labelsOf } from "../src/shared/sale/map.js";
import { findOffers, keepPositions, orphans } from "../src/shared/sale/offers.js";
import { hall } from "./support/plans.mjs";

const offered = ({ model, states }, wish) =>
  findOffers(model, states, [100, 50], {
    quantity: 2,
    maxPrice: Infinity,
    accessible: false,
    ...wish,
  }).map(({ seats }) => seats);

test("offers are near the stage, include the cheapest seats, and follow the wish", () => {
  const rows = ["RRxxWC", ...Array(8).fill("......"), "111111"];
  const all = offered(hall(...rows));
  assert.deepEqual([all.length, all[0], all[1]], [6, [8, 9], [56, 57]]);
  assert.deepEqual(offered(hall(...rows), { maxPrice: 50 }), [[56, 57]]);
  assert.deepEqual(offered(hall(...rows), { accessible: true }), [[4, 5]]);
  assert.deepEqual(offered(hall(...rows), { accessible: true, quantity: 1 }), [[4]]);
  assert.deepEqual(offered(hall(...rows), { quantity: 7 }), []);
  const firsts = new Set(
    [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => `${offered(hall(...rows), { seed })[0]}`),
  );
  assert.ok(firsts.size > 1, "a crowd gets different offers");
});

test("in every row of eight seats, adjacent seats give an offer that breaks no rule", () => {
  for (let bits = 0; bits < 256; bits++) {
    const row = bits.toString(2).padStart(8, "0").replaceAll("0", ".").replaceAll("1", "x");
    const plan = hall(row);
    for (const quantity of [1, 2, 3]) {
      const [seats] = offered(plan, { quantity });
      assert.equal(seats !== undefined, row.includes(".".repeat(quantity)), row);
      assert.ok(
        (seats ?? []).every((seat) => row[seat] === "."),
        row,
      );
      assert.deepEqual(orphans(plan.model, plan.states, new Set(seats)), [], row);
    }
  }
});

test("when an offer is taken, the others keep their position", () => {
  const [a, b, c, d] = [0, 10, 20, 30].map((seat) => ({ seats: [seat, seat + 1], level: 0 }));
  assert.deepEqual(
    keepPositions(
      [a, b, c],
      () => [{ seats: [11, 12], level: 0 }, c, d],
      (offer) => offer !== a,
    ),
    [d, b, c],
  );
  assert.deepEqual(
    keepPositions(
      [a, b],
      () => [b],
      (offer) => offer !== a,
    ),
    [b],
  );
});

test("a section with several prices is labelled with the lowest, and says so", () => {
  const prices = { of: (level) => ({ amount: [4800, 3600][level], currency: "EUR", decimals: 2 }) };
  const label = (row) =>
    labelsOf({ ...hall(row), prices, event: {}, cheapestInSection: () => 1 }).section(0).text;
  assert.deepEqual([label("..11"), label("1111")], ["from €36", "€36"]);
});
