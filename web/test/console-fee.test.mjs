// The booking fee in the console's forms, and in what buyers read.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./support/english.mjs";
import { feeForm, lastFee, splitText } from "../src/console/editor/fee.js";
import { blankForm, bodyOf, changesOf, fieldFor } from "../src/console/editor/form.js";
import { merged } from "../src/console/editor/merge.js";
import { applied, sharedChanges } from "../src/console/series/changes.js";
import { moneyOf } from "../src/console/values.js";
import { includedTexts } from "../src/shared/format.js";

const blank = { ...blankForm("Europe/Berlin"), start: "2031-05-01T19:00", prices: ["44"] };
const withFee = (fixed, percent = "", tax = "") => ({ ...blank, fee: { fixed, percent, tax } });
const sent = (form) => bodyOf(form).body.booking_fee;

test("a fee has an amount or a share, and a rate of 0 is not the event's rate", () => {
  assert.deepEqual(sent(withFee("4")), { fixed: 400, share_bps: 0, tax_ppm: null });
  assert.deepEqual(sent(withFee("", "2,5", "0")), { fixed: 0, share_bps: 250, tax_ppm: 0 });
  assert.equal(sent(withFee("0", "", "19")), null);
  for (const form of [withFee("4.50", "10", "8.875"), withFee("4", "", "0"), blank])
    assert.deepEqual(feeForm(sent(form), "EUR"), form.fee);

  const wrong = Object.keys(bodyOf(withFee("-4", "101", "x")).errors);
  assert.deepEqual(
    wrong.filter((path) => path.startsWith("fee/")),
    ["fixed", "share_bps", "tax_ppm"].map((name) => fieldFor(`booking_fee/${name}`)),
  );
});

test("the split is rounded down, and the fee is at most the price", () => {
  assert.equal(splitText({ fixed: 400 }, "44", "EUR"), "€40.00 + €4.00 fee");
  assert.equal(splitText({ fixed: 100, share_bps: 1000 }, 1999, "EUR"), "€17.00 + €2.99 fee");
  assert.equal(splitText({ fixed: 400 }, "3", "EUR"), "€0.00 + €3.00 fee");
  for (const price of ["0", "", "4x", undefined])
    assert.equal(splitText({ fixed: 400 }, price, "EUR"), "");
  assert.equal(splitText(null, "44", "EUR"), "");
});

const eventWith = (id, fee) => ({ id, prices: [{ currency: "EUR" }], booking_fee: fee });

test("a new event has the fee of the last one, but no amount in another currency", () => {
  const fee = { fixed: moneyOf(400, "EUR"), share_bps: 500 };
  const events = [eventWith("evt_1"), eventWith("evt_3", fee), eventWith("evt_2")];
  assert.deepEqual(lastFee(events, "EUR"), withFee("4", "5").fee);
  assert.deepEqual(lastFee(events, "JPY"), withFee("", "5").fee);
  assert.deepEqual(lastFee([...events, eventWith("evt_4")], "EUR"), blank.fee);
  assert.deepEqual(lastFee([], "EUR"), blank.fee);
});

test("a correction can remove the fee, and keeps what a colleague has saved", () => {
  assert.deepEqual(changesOf(bodyOf(blank).body, bodyOf(withFee("4")).body), { booking_fee: null });
  assert.deepEqual(merged(withFee("4"), withFee("5"), withFee("4", "", "19")), {
    form: withFee("5", "", "19"),
    conflicts: [],
  });
  assert.deepEqual(merged(withFee("4"), withFee("5"), blank).conflicts, ["fee/fixed"]);
});

test("a later date gets a new fee, unless it has its own", () => {
  const changes = sharedChanges(blank, withFee("4"));
  assert.deepEqual(applied(blank, changes).body, { booking_fee: sent(withFee("4")) });
  assert.deepEqual(applied(withFee("", "10"), changes).body, {});
});

const euros = (amount) => moneyOf(amount, "EUR");

test("a total names its fee, and the tax of each rate", () => {
  const taxes = [
    { tax_ppm: 70_000, tax: euros(523) },
    { tax_ppm: 190_000, tax: euros(128) },
  ];
  assert.deepEqual(includedTexts({ booking_fee: euros(800), tax: euros(651), taxes }), [
    "Includes a fee of €8.00",
    "Includes €5.23 tax (7%) and €1.28 tax (19%)",
  ]);
  assert.deepEqual(includedTexts(taxes[0]), ["Includes €5.23 tax (7%)"]);
  assert.deepEqual(includedTexts({}), []);
});
