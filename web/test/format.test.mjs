// The formats of amounts, dates and the countdown.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  announcement,
  cancelledDatesText,
  countdown,
  holdCountdown,
  isoDay,
  isOnToday,
  isOver,
  longDate,
  money,
  refundText,
  listingNote,
  ownName,
  saleNote,
  saleState,
  shortDate,
  shortDeadline,
  startText,
  timeOf,
} from "../src/shared/format.js";
import "./support/english.mjs";

test("amounts have the decimals of their currency", () => {
  assert.equal(money({ amount: 12500, currency: "EUR", decimals: 2 }), "€125");
  assert.equal(money({ amount: 1250, currency: "EUR", decimals: 2 }), "€12.50");
  assert.equal(
    money({ amount: 200000, currency: "MXN", decimals: 2 }),
    "MX$2,000",
    "a peso does not look like a dollar",
  );
  assert.equal(money({ amount: 1250, currency: "JPY", decimals: 0 }), "¥1,250");
  assert.equal(money({ amount: 990000, currency: "HUF", decimals: 2 }), "HUF\u00a09,900");
  assert.equal(money({ amount: 1, currency: "USD", decimals: 2 }), "$0.01");
  assert.equal(money({ amount: 0, currency: "USD", decimals: 2 }), "Free");
  assert.equal(money({ amount: 17000, currency: "EUR", decimals: 2 }, { exact: true }), "€170.00");
  assert.equal(money(null), "");
});

test("a moment is shown in the venue's time zone, and with its year only if it is far away", () => {
  const at = "2026-03-14T19:00:00Z";
  const now = Date.parse("2026-01-01");
  assert.deepEqual(
    [shortDate(at, "Europe/Berlin", now), longDate(at, "Asia/Tokyo", now)],
    ["Sat 14 Mar, 20:00", "Sunday 15 March, 04:00"],
  );
  assert.equal(shortDate(at, "Europe/Berlin", Date.parse("2025-03-01")), "Sat 14 Mar 2026, 20:00");
  assert.equal(isoDay(at, "Asia/Tokyo"), "2026-03-15");
  assert.equal(timeOf(at, "Nowhere/Land"), "19:00");
});

test("the node's rules for a zone win over the browser's, for shown and typed times", async () => {
  const { ZONES } = await import("../src/shared/zones.js");
  const { instantOf } = await import("../src/console/values.js");
  const until = Date.parse("2028-01-01") / 60_000;
  ZONES.push([[-480, -390].map((offset) => [until, offset]), ["america/vancouver"]]);
  assert.equal(timeOf("2027-07-16T04:00:00Z", "America/Vancouver"), "20:00");
  assert.equal(instantOf("2028-01-15T20:00", "America/Vancouver"), "2028-01-16T02:30:00.000Z");
  assert.match(shortDeadline("2028-01-16T02:30:00Z", "America/Vancouver"), /20:00 UTC-6:30$/);
});

test("a deadline names its zone", () => {
  assert.match(shortDeadline("2031-01-14T11:36:00Z", "Europe/Berlin"), /12:36 CET$/);
  assert.match(shortDeadline("2031-07-14T11:36:00Z", "Europe/Berlin"), /13:36 CEST$/);
  assert.match(shortDeadline("2031-07-14T11:36:00Z", "Mars/Olympus"), /11:36 UTC$/);
});

test("the countdown never goes below zero and rounds up", () => {
  assert.equal(countdown(60_000, 0).text, "1:00");
  assert.equal(countdown(60_000, 1).text, "1:00");
  assert.equal(countdown(60_000, 55_001).text, "0:05");
  assert.deepEqual([countdown(60_000, 60_000).over, countdown(60_000, 90_000).seconds], [true, 0]);
  assert.equal(countdown(3_661_000, 0).text, "1:01:01");
});

test("a long offer has no ticking seconds", () => {
  const textOf = (seconds) =>
    holdCountdown({ expires_at: new Date(seconds * 1000).toISOString() }, 0).text;
  const texts = [3599, 3600, 86_399, 183_600].map(textOf);
  assert.deepEqual(texts, ["59:59", "1 h 0 min", "23 h 59 min", "2 days 3 h"]);
});

test("the countdown is announced once at each mark", () => {
  const said = [];
  for (let left = 310; left > 0; left--) {
    const mark = announcement(left, left - 1);
    if (mark !== null) said.push(mark);
  }
  assert.deepEqual(said, [300, 60, 15]);
  assert.equal(announcement(Infinity, 480), null);
});

test("the state of a sale is described in a few words", () => {
  const note = (sale, more) =>
    saleNote(
      {
        sale: sale && { state: "on_sale", capacity: 100, held: 0, ...sale },
        time_zone: "UTC",
        ...more,
      },
      0,
    );
  assert.deepEqual(note({ available: 5 }), { text: "5 left", isUrgent: true });
  assert.equal(note({ available: 50 }), null);
  assert.equal(note({ available: 0 }).text, "Sold out");
  assert.equal(note({ available: 0, held: 2 }).text, "Last tickets on hold");
  assert.equal(note({ state: "paused" }).text, "Sales paused");
  assert.equal(
    note({ state: "scheduled" }, { on_sale_at: "1970-01-02T10:00:00Z" }).text,
    "Opens Fri 2 Jan, 10:00 UTC",
  );
  assert.equal(note({ available: 50 }, { state: "cancelled" }).text, "Cancelled");
  const closed = (doors_close_at) =>
    note({ state: "closed" }, { starts_at: "1969-12-31T20:00:00Z", entry: { doors_close_at } })
      .text;
  assert.deepEqual(["1970-01-01T01:00:00Z", "1969-12-31T23:00:00Z"].map(closed), [
    "Sales ended",
    "This event is over",
  ]);
  assert.equal(note(undefined).text, "Not on sale yet");
});

test("a sale opens and ends at its scheduled times", () => {
  const event = {
    sale: { state: "scheduled" },
    on_sale_at: "2031-05-01T10:00:00Z",
    sales_end_at: "2031-05-02T18:00:00Z",
  };
  const at = (time) => saleState(event, Date.parse(time));
  assert.deepEqual(
    ["2031-05-01T09:59:59Z", "2031-05-01T10:00:00Z", "2031-05-02T18:00:00Z"].map(at),
    ["scheduled", "on_sale", "closed"],
  );
  assert.equal(saleState({ ...event, sale: { state: "paused" } }, 0), "paused");
  assert.equal(saleState({ ...event, sale: { state: "published" } }, 0), "published");
});

test("buyers see the refund terms", () => {
  const nothing = { amount: 0, currency: "EUR", decimals: 2 };
  const terms = { who: "buyer", until: "2031-05-01T19:30:00Z", keep_bps: 0, keep_fixed: nothing };
  const text = (changes, now = 0) => refundText({ ...terms, ...changes }, "Europe/Berlin", now);
  assert.equal(text({}), "Full refund until Thu 1 May 2031, 21:30 CEST.");
  assert.match(text({ keep_bps: 1250 }), /with a deduction of 12.5% of the price\.$/);
  assert.match(
    text({ keep_bps: 1000, keep_fixed: { ...nothing, amount: 200 } }),
    /with a deduction of 10% of the price and €2 per ticket\.$/,
  );
  assert.match(text({}, Date.parse(terms.until)), /^It is too late for refunds/);
  assert.match(text({ who: "staff" }), /^Ask the organiser .* you get your money back\.$/);
  assert.match(text({ who: "nobody" }), /^No refunds, /);
});

test("a run is not advertised with the sale of one date", () => {
  const note = (sale, more_dates) =>
    listingNote({ sale: { state: "on_sale", capacity: 200, held: 0, ...sale }, more_dates }, 0)
      ?.text;
  assert.equal(note({ available: 12 }), "12 left");
  assert.equal(note({ available: 12 }, 11), undefined);
  assert.equal(note({ available: 0, held: 2 }, 11), undefined);
  assert.equal(note({ available: 0 }, 11), "This date is sold out");
  assert.equal(note({ state: "paused" }, 11), "This date: Sales paused");
});

test("a date whose only free places are lent says until when they are kept", () => {
  const lent = { until: "2030-03-14T19:00:00Z" };
  const note = (sale, day) =>
    saleNote(
      { sale: { state: "on_sale", capacity: 200, held: 0, lent, ...sale }, time_zone: "UTC" },
      Date.parse(`2030-03-${day}T12:00:00Z`),
    )?.text;
  assert.equal(note({ available: 0 }, 10), "Places kept until Thu 14 Mar, 19:00 UTC");
  assert.equal(note({ available: 0, held: 2 }, 10), "Places kept until Thu 14 Mar, 19:00 UTC");
  assert.equal(note({ available: 0 }, 15), "More tickets soon");
  assert.equal(note({ available: 100 }, 10), undefined);
});

test("a festival shows its last day, and is on during each day at its venue", () => {
  const concert = { starts_at: "2021-07-03T03:00:00Z", time_zone: "America/Los_Angeles" };
  const festival = { ...concert, last_day: "2021-07-04" };
  assert.equal(startText(concert), "Fri 2 Jul 2021, 20:00");
  assert.match(startText(festival), /^Fri 2 Jul 2021, 20:00 – Sun\s4\sJul\s2021$/);
  assert.match(startText(festival, longDate), / – Sunday\s4\sJuly\s2021$/);
  const daysOn = (event) =>
    [1, 2, 3, 4, 5].filter((day) => isOnToday(event, Date.parse(`2021-07-0${day}T23:00-07:00`)));
  assert.deepEqual(daysOn(concert), [2]);
  assert.deepEqual(daysOn(festival), [2, 3, 4]);
  assert.deepEqual(daysOn({ ...festival, date_unknown: true }), []);
});

test("a date is named unless most dates have its name", () => {
  const named = (...names) =>
    names.map((name) => ({ name })).map((date, _, all) => ownName(date, all));
  assert.deepEqual(named("Premiere", "Hamlet", "Hamlet"), ["Premiere", "", ""]);
  assert.deepEqual(named("v Leeds", "v York"), ["v Leeds", "v York"]);
});

test("a bundle counts the dates that take place, and is on only on their days", () => {
  const date = (day, state) => ({ starts_at: `2020-03-${day}T19:00Z`, time_zone: "UTC", state });
  const dates = [date(10, "published"), date(12, "cancelled"), date(14, "published")];
  const span = { ends_at: "2020-03-14T22:00Z", last_day: "2020-03-14" };
  const event = { ...dates[0], ...span, entry: {}, prices: [{ amount: 1 }], bundle: { dates } };
  const noon = (day) => Date.parse(`2020-03-${day}T12:00Z`);
  assert.match(startText(event), /^2 dates, Tue 10 Mar 2020 – Sat\s14/);
  assert.match(cancelledDatesText(event), /^1 of the 3 dates is cancelled. You pay the full/);
  assert.equal([10, 11, 12, 14].filter((day) => isOnToday(event, noon(day))).join(), "10,14");
  assert.deepEqual([isOver(event, noon(14)), isOver(event, noon(15))], [false, true]);
  dates[0].date_unknown = true;
  assert.equal(isOver(event, noon(15)), false);
});
