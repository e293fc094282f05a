// The form of a new bundle: its defaults, and its request.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./english.mjs";
import { blankBundle, bundleBody, offersOf } from "../src/console/bundles/form.js";

const date = (id, amounts, ticket_types = []) => ({
  id,
  time_zone: "Europe/Berlin",
  prices: amounts.map((amount) => ({ amount, currency: "EUR" })),
  ticket_types,
});
const days = [date("fri", [3950]), date("sat", [5000]), date("sun", [4000])];
const ground = { dates: days, seats: [], model: { level: [], areas: [{ level: 0 }] } };
const weekend = { ...blankBundle(days, [501], false), name: "Weekend" };

test("by default, a festival keeps half of its ground for day tickets", () => {
  const { body, errors } = bundleBody(weekend, ground);
  assert.deepEqual(errors, {});
  assert.deepEqual(body.bundle.areas, [{ area: 0, quantity: 250 }]);
  assert.deepEqual(body.prices, [10_300]);
});

test("a price follows the chosen dates until it is typed", () => {
  const form = { ...weekend, dates: { sat: true, sun: true } };
  const { body } = bundleBody(form, ground);
  assert.deepEqual([body.copy_of, body.prices], ["sat", [7200]]);
  assert.deepEqual(bundleBody({ ...form, prices: ["80"] }, ground).body.prices, [8000]);
  assert.ok(bundleBody({ ...form, prices: [""] }, ground).errors["prices/0"]);
});

test("the fixed amount of a ticket type is for all dates, and not for one", () => {
  const types = [
    { name: "Old", amount: 100, active: false },
    { name: "Child", percent_bps: 5000, active: true },
    { name: "Student", amount: 1000, active: true },
  ];
  const dates = [date("one", [4000, 2000], types), date("two", [4000, 2000], types)];
  const choice = { dates, seats: [1], model: { level: [0, 1], areas: [] } };
  const { body } = bundleBody(blankBundle(dates, [], true), choice);
  assert.deepEqual(
    body.ticket_types.map(({ amount }) => amount),
    [undefined, 1600],
  );
  assert.deepEqual(body.prices, [3200, 3200]);
});

test("a bundle needs two dates and a place", () => {
  const { errors } = bundleBody({ ...weekend, dates: { fri: true }, areas: ["0"] }, ground);
  assert.deepEqual(Object.keys(errors), ["dates", "areas"]);
});

test("all events with one plan are offered, and a series only decides what is ticked", () => {
  const event = (id, series, more) => ({ ...date(id, [4000]), series, layout: "hall", ...more });
  const coming = [
    event("hamlet1", "hamlet"),
    event("lear", undefined),
    event("fri", "fest", { layout: "meadow" }),
    event("hamlet2", "hamlet"),
    event("draft", "hamlet", { state: "draft" }),
    event("tour", "hamlet", { layout: "barn" }),
    event("sat", "fest", { layout: "meadow" }),
    event("francs", undefined, { prices: [{ amount: 4000, currency: "CHF" }] }),
  ];
  const ids = (dates) => dates.map(({ id }) => id).join(" ");
  const offers = (id) =>
    offersOf(coming, id).map(({ dates, ticked, listed }) => [dates, ticked, listed].map(ids));
  const [hall, listed] = ["hamlet1 lear hamlet2", "hamlet1 lear hamlet2 draft tour"];
  assert.deepEqual(offers(), [
    [hall, "", listed],
    ["fri sat", "fri sat", "fri sat"],
  ]);
  assert.deepEqual(offers("hamlet2"), [[hall, "hamlet1 hamlet2", listed]]);
  assert.deepEqual(offers("tour"), []);
});
