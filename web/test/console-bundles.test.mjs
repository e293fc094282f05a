// Bundles in the console: the form of a new one, giving places back, and the sums of cancellations.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./support/english.mjs";
import { blankBundle, bundleBody, offersOf, sharesOf } from "../src/console/bundles/form.js";
import { isComing, returnedOn } from "../src/console/bundles/parts.js";
import { freePlacesOf, givenBack } from "../src/console/bundles/places.js";
import { bundleRefunds, eventRefunds } from "../src/console/event/cancel-sums.js";
import { BLOCKED, FREE, SOLD } from "../src/shared/map/state.js";

const NOW = Date.parse("2031-05-01T18:00:00Z");

const date = (id, amounts, ticket_types = []) => ({
  id,
  starts_at: "2031-05-20T18:00:00Z",
  time_zone: "Europe/Berlin",
  prices: amounts.map((amount) => ({ amount, currency: "EUR" })),
  ticket_types,
});
const days = [date("fri", [3950]), date("sat", [5000]), date("sun", [4000])];
const choiceOf = (dates, seats, model) => ({
  dates,
  seats,
  model,
  regular: Object.fromEntries(dates.map(({ id, prices }) => [id, prices.map((one) => one.amount)])),
  now: NOW,
});
const ground = choiceOf(days, [], { level: [], areas: [{ level: 0 }] });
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
  const choice = choiceOf(dates, [1], { level: [0, 1], areas: [] });
  const { body } = bundleBody(blankBundle(dates, [], true), choice);
  assert.deepEqual(
    body.ticket_types.map(({ amount }) => amount),
    [undefined, 1600],
  );
  assert.deepEqual(body.prices, [3200, 3200]);

  // Students pay half on the dates, and no more than that of a lower price.
  const cheap = bundleBody({ ...blankBundle(dates, [], true), prices: [, "14"] }, choice).body;
  assert.equal(cheap.ticket_types[1].amount, 700);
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

test("the suggestion follows the regular prices, and waits for all of them", () => {
  const regular = { fri: [5000], sat: [5000], sun: [5000] };
  assert.deepEqual(bundleBody(weekend, { ...ground, regular }).body.prices, [12_000]);
  assert.ok(bundleBody(weekend, { ...ground, regular: { fri: [5000] } }).errors["prices/0"]);
});

test("seats return a week before the start, standing places a day, or else halfway", () => {
  const hall = choiceOf(days, [0], { level: [0], areas: [{ level: 0 }] });
  const until = (choice, form = weekend) => bundleBody(form, choice).body.bundle.until;
  assert.equal(until(hall), "2031-05-13T18:00:00.000Z");
  assert.equal(until(ground), "2031-05-19T18:00:00.000Z");
  assert.equal(
    until({ ...hall, now: Date.parse("2031-05-16T18:00:00Z") }),
    "2031-05-18T18:00:00.000Z",
  );
  assert.equal(until(hall, { ...weekend, until: "2031-05-02T12:00" }), "2031-05-02T10:00:00.000Z");
  assert.ok(bundleBody({ ...weekend, until: "" }, hall).errors.until);
});

test("shares follow what the chosen places cost, until every date has a weight", () => {
  const dates = [date("fri", [1000, 1000]), date("sat", [7000, 2500])];
  const choice = choiceOf(dates, [0, 1, 2], { level: [0, 1, 1], areas: [] });
  const form = { ...blankBundle(dates, [], true), name: "Both" };
  const shares = (weights) => sharesOf({ ...form, weights }, choice).map(({ share }) => share);
  const sent = (weights) => bundleBody({ ...form, weights }, choice);
  assert.deepEqual(shares({}), [0.2, 0.8]);
  assert.deepEqual(sent({ fri: "" }).body.bundle.dates, ["fri", "sat"]);
  assert.deepEqual(Object.keys(sent({ fri: "1" }).errors), ["weights/sat"]);
  assert.deepEqual(shares({ fri: "3", sat: "1" }), [0.75, 0.25]);
  assert.deepEqual(sent({ fri: "0", sat: "1" }).body.bundle.dates, [
    { id: "fri", weight: 0 },
    { id: "sat", weight: 1 },
  ]);
});

test("the tax rate is asked for only if the ticked dates differ", () => {
  const dates = days.map((day, at) => ({ ...day, tax_ppm: at === 1 ? 190_000 : 70_000 }));
  const sent = (form) => bundleBody({ ...weekend, ...form }, { ...ground, dates });
  assert.deepEqual(Object.keys(sent({}).errors), ["tax"]);
  assert.equal(sent({ tax: "7" }).body.tax_ppm, 70_000);
  assert.equal(sent({ tax: "19", dates: { fri: true, sun: true } }).body.tax_ppm, undefined);
});

test("only free places are given back", () => {
  const sections = [
    { name: "Stalls", first: 0, count: 3 },
    { name: "Circle", first: 3, count: 1 },
  ];
  const sale = {
    model: { sections, areas: [{ name: "Pit" }, { name: "Lawn" }] },
    seats: { states: [FREE, SOLD, FREE, BLOCKED] },
    freeIn: (area) => [0, 5][area],
  };
  const none = { sections: {}, areas: {} };
  const free = freePlacesOf(sale, none);
  assert.deepEqual(free, {
    sections: [{ at: 0, name: "Stalls", seats: [0, 2] }],
    areas: [{ at: 1, name: "Lawn", most: 5 }],
  });
  const { count, body } = givenBack(free, { sections: { 0: [0, 2] }, areas: { 1: "4" } });
  assert.deepEqual([count, body()], [6, { seats: [0, 2], areas: [{ area: 1, quantity: 4 }] }]);
  assert.throws(givenBack(free, { ...none, areas: { 1: "6" } }).body, { field: "areas/1" });
  assert.throws(givenBack(free, none).body, /at least one/);
});

test("a date is played once it has started, unless it is cancelled or has no date", () => {
  const past = { starts_at: "2031-04-01T18:00:00Z", state: "published" };
  const dates = [days[0], past, { ...past, state: "cancelled" }, { ...past, date_unknown: true }];
  assert.deepEqual(
    dates.map((one) => isComing(one, NOW)),
    [true, false, true, true],
  );
});

test("refunds say whose tickets a date has got back", () => {
  const refunds = [
    { parts: [{ ticket: "a", dates: ["fri", "sat"] }] },
    {},
    { parts: [{ ticket: "b", dates: ["sat"] }] },
  ];
  assert.deepEqual(
    days.map(({ id }) => returnedOn(refunds, id)),
    [["a"], ["a", "b"], []],
  );
});

const paid = (key, net, disputed = 0) => ({ key, takings: { net, disputed } });
const written = (lines) => lines.map(({ text, amount }) => `${text} ${amount}`);

test("a cancellation does not promise to refund disputed or old PayPal payments", () => {
  const report = (day) => ({
    by_payment: [paid("online", 9000, 3000), paid("paypal", 2000)],
    by_day: [{ key: day }],
    total: { disputed: 3000 },
    imported: { paid: { amount: 11_700 }, refunded: { amount: 3900 } },
  });
  assert.deepEqual(written(eventRefunds(report("2031-04-01"), NOW)), [
    "c-back-online 6000",
    "c-back-paypal 2000",
    "c-back-imported 7800",
    "c-back-disputed 3000",
  ]);
  assert.equal(eventRefunds(report("2030-10-13"), NOW)[1].text, "c-back-paypal-old");
});

test("cancelling a bundle refunds its coming dates, and at most what it has kept", () => {
  const share = { online: { amount: 3000 }, in_person: { amount: 3000 }, by_hand: { amount: 0 } };
  const report = { by_payment: [paid("online", 9000), paid("cash", 5000)] };
  assert.deepEqual(written(bundleRefunds([share, share], report)), [
    "c-back-bundle-online 6000",
    "c-back-bundle-in_person 5000",
    "c-back-bundle-by_hand 0",
  ]);
});
