// Price policies in the console's forms, and in the later dates of a series.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./support/english.mjs";
import { blankForm, isUsable, withTiersMoved } from "../src/console/editor/form.js";
import {
  blankPolicy,
  levelForm,
  policyBody,
  policyForm,
  withDoorTier,
  withoutTier,
  withTier,
} from "../src/console/editor/policy.js";
import { applied, sharedChanges } from "../src/console/series/changes.js";
import { moneyOf, Parser } from "../src/console/values.js";

const ZONE = "Europe/Berlin";
const curve = [{ at: "2031-03-28T18:00:00Z", sold_bps: 9000 }];
const SCARCITY = { type: "scarcity", ceiling: 8000 };
const TIERS = {
  type: "tiers",
  tiers: [
    { name: "Early bird", price: 4000, places: 100 },
    { price: 5000, places: 50, until: "2031-03-28T18:00:30Z" },
    { name: "At the door", price: 6000 },
  ],
};
const typed = (policy) => policyForm(policy, 2, ZONE);
const dateWith = (policy, start = "2031-03-28T20:00") => ({
  ...blankForm(ZONE),
  start,
  prices: ["40"],
  pricing: [typed(policy)],
});

/** The policy as it is sent, or the wrong fields. */
function sent(form, price = 4000) {
  const parse = new Parser("EUR", ZONE);
  const body = policyBody(form, price, parse, "");
  return Object.keys(parse.errors).join() || JSON.parse(JSON.stringify(body));
}

test("a form keeps what the API has set, but no base and no default unit", () => {
  for (const policy of [TIERS, { ...SCARCITY, floor: 2000, unit: 500, curve }])
    assert.deepEqual(sent(typed(policy)), policy);
  assert.deepEqual(sent(typed({ ...SCARCITY, base: 3000, unit: 100 })), SCARCITY);
});

test("a correction starts from the entered price", () => {
  const level = { price: moneyOf(6000, "EUR"), entered_price: moneyOf(4000, "EUR") };
  for (const policy of [TIERS, { ...SCARCITY, base: 4000 }])
    assert.equal(levelForm({ ...level, policy }, ZONE).price, "40");
});

test("a wrong policy is refused at its field", () => {
  const form = typed(TIERS);
  const withFirst = (edit) =>
    sent({ ...form, tiers: form.tiers.with(0, { ...form.tiers[0], ...edit }) });
  assert.equal(withFirst({ places: "" }), "/tiers/0/places");
  assert.equal(withFirst({ places: "0" }), "/tiers/0/places");
  assert.equal(withFirst({ until: "2031-03-29T12:00" }), "/tiers/1/until");
  assert.equal(sent({ ...typed(SCARCITY), mayFall: true }), "/floor");
  for (const price of [0, 8001]) assert.equal(sent(typed(SCARCITY), price), "/ceiling");
});

test("the door price stays last, and begins when the doors open", () => {
  const { tiers } = blankPolicy();
  const withDoor = withDoorTier(tiers, "2031-03-28T19:00");
  assert.deepEqual(
    withTier(withDoor).map(({ name, until }) => name + until),
    ["Early bird", "Regular", "2031-03-28T19:00", "At the door"],
  );
  assert.deepEqual(withoutTier(withDoor, 2), tiers);
});

test("tiers move while a new start is typed, which changes no other date", () => {
  const first = dateWith(TIERS);
  let form = first;
  for (const start of ["", "0002-04-06T15:00", "2031-04-06T15:00"])
    form = withTiersMoved({ ...form, start }, form);
  assert.deepEqual(
    form.pricing[0].tiers.map(({ until }) => until),
    ["", "2031-04-06T14:00", ""],
  );
  assert.deepEqual(sharedChanges(first, form), []);
  assert.deepEqual(sharedChanges(first, { ...first, start: form.start }), []);
});

test("a later date gets tiers at its own times, and keeps its curve", () => {
  const carry = (from, to, own, mustReplace = false) =>
    applied(
      dateWith(own, "2031-04-06T15:00"),
      sharedChanges(dateWith(from), dateWith(to)),
      mustReplace,
    ).body.pricing?.[0];
  assert.equal(carry(SCARCITY, TIERS, SCARCITY).tiers[1].until, "2031-04-06T12:00:00.000Z");
  assert.deepEqual(
    carry(SCARCITY, { ...SCARCITY, ceiling: 9000 }, { ...SCARCITY, curve }).curve,
    curve,
  );
});

test("a kept form is used only if it has the fields and the policies of this version", () => {
  const form = dateWith(SCARCITY);
  const { questions: _, ...older } = form;
  const byDemand = { ...form, pricing: [{ ...form.pricing[0], type: "demand" }] };
  assert.deepEqual([form, older, byDemand].map(isUsable), [true, false, false]);
});
