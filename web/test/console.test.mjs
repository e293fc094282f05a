// What organisers type into the console: amounts, times at the venue and rows of seats.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./support/english.mjs";
import { blankForm, bodyOf, changesOf, withPricesMoved } from "../src/console/editor/form.js";
import { tableOf } from "../src/console/editor/reopen.js";
import { blankLine, layoutOf, rowNames, seatKey } from "../src/console/editor/rows.js";
import { instantOf, localOf, numbersIn, Parser, scaled, unscaled } from "../src/console/values.js";

test("amounts are exact, and nothing is guessed", () => {
  assert.deepEqual(
    ["25", "19.99", "1,1", " 1 200,50 ", "0"].map((text) => scaled(text, 2)),
    [2500, 1999, 110, 120_050, 0],
  );
  for (const text of ["2,500", "2.500", "1.234,50", "-1", "1e3", "", "€5"])
    assert.equal(scaled(text, 2), null, text);
  assert.deepEqual(
    [unscaled(2500, 2), unscaled(5, 2), unscaled(500, 0), unscaled(1250, 3)],
    ["25", "0.05", "500", "1.250"],
  );
  assert.deepEqual(
    ["JPY", "HUF", "KWD"].map((currency) => new Parser(currency).amount("price", "3")),
    [3, 300, 3000],
  );
});

test("times are those of the venue, also when the clocks change", () => {
  assert.equal(instantOf("2031-05-01T19:30", "Asia/Kathmandu"), "2031-05-01T13:45:00.000Z");
  assert.equal(instantOf("2031-03-30T02:30", "Europe/Berlin"), null, "skipped");
  assert.equal(instantOf("2031-03-30T03:00", "Europe/Berlin"), "2031-03-30T01:00:00.000Z");
  assert.equal(
    instantOf("2031-10-26T02:30", "Europe/Berlin"),
    "2031-10-26T00:30:00.000Z",
    "the first of two",
  );
  assert.equal(localOf("2031-05-01T04:00:00Z", "America/New_York"), "2031-05-01T00:00");
});

test("rows are read as they were written, or refused", () => {
  const read = {
    "C-A": "C B A",
    "3-1": "3 2 1",
    "G-H, J-K": "G H J K",
    "aa–cc; 08 to 10": "AA BB CC 08 09 10",
  };
  for (const [row, names] of Object.entries(read)) {
    const [{ rows }] = layoutOf([{ ...blankLine(), row }], {}).layout.sections;
    assert.equal(rows.map(({ name }) => name).join(" "), names);
  }
  for (const row of ["A-3", "A-", "A-C-E", "A-C E-F", "A B C", "A1-A5", "Y-BB", "A-C, B"])
    assert.ok(layoutOf([{ ...blankLine(), row }], {}).errors["plan/lines/0/row"], row);
});

test("a line describes many rows, with aisles", () => {
  assert.deepEqual(
    [rowNames("a-c"), rowNames("9 - 11"), rowNames("Box 1")],
    [["A", "B", "C"], ["9", "10", "11"], ["Box 1"]],
  );
  assert.deepEqual([numbersIn("1-3, 7"), numbersIn(""), numbersIn("x")], [[1, 2, 3, 7], [], null]);
  const line = { ...blankLine(), row: "1-2", first: "1", last: "4", gaps: "2", level: "Front" };
  const { layout, errors } = layoutOf(
    [line, { ...line, row: "2", first: "5", last: "5", gaps: "", level: "Side" }],
    { [seatKey("Stalls", "1", "1")]: "accessible" },
  );
  const [first, second] = layout.sections[0].rows;
  assert.deepEqual(
    [errors, first.seats.map(([, , x]) => x), first.seats[0][4]],
    [{}, [-100, -50, 50, 100], "accessible"],
  );
  assert.deepEqual(
    second.seats.map(([name, level]) => name + level),
    ["10", "20", "30", "40", "51"],
  );
  assert.deepEqual(Object.keys(layoutOf([line, line], {}).errors), ["plan/lines/1/row"]);
});

const linesOf = (...lines) => lines.map((line) => ({ ...blankLine(), ...line }));
const THEATRE = linesOf(
  { numbering: "odd-left", row: "A-C", last: "4", gaps: "1", level: "Middle" },
  { numbering: "odd-left", row: "A-C", first: "5", last: "7" },
  { section: "Circle odd", side: "left-half", numbering: "odd", first: "5", last: "1" },
  { section: "Circle even", side: "right-half", numbering: "even", first: "2", last: "6" },
  { section: "Gallery", numbering: "standing", places: "40" },
  { section: "Box 1", side: "left", last: "2" },
  { section: "Bar", side: "right", numbering: "standing", places: "10" },
  { section: "Box 3", side: "left", last: "2" },
);

test("neighbours follow each other whatever their numbers, and boxes are beside the stalls", () => {
  const { sections, areas } = layoutOf(THEATRE, {}).layout;
  const rows = sections.map(
    ({ rows: [{ seats }] }) => `${seats.map(([name]) => name).join("")} at ${seats[0].slice(2)}`,
  );
  assert.deepEqual(rows, [
    "7531246 at -200,180",
    "531 at -150,480",
    "246 at 50,480",
    "12 at -400,180",
    "12 at -400,360",
  ]);
  assert.equal(
    areas.map(({ capacity, x, y }) => `${capacity} at ${x},${y}`).join("; "),
    "40 at 0,690; 10 at 500,210",
  );
});

test("a line that cannot be obeyed is refused at its cell", () => {
  const wrong = (line) =>
    Object.keys(layoutOf(linesOf({ row: "A" }, line), {}).errors).map((path) => path.split("/")[3]);
  const seated = [
    { numbering: "odd" },
    { numbering: "odd-left", first: "20" },
    { gaps: "13" },
    { side: "left" },
  ];
  const standing = ["Stalls", "Pit"].map((section) => ({ section, numbering: "standing" }));
  assert.deepEqual([...seated, ...standing].flatMap(wrong), [
    "last",
    "first",
    "gaps",
    "section",
    "section",
    "places",
  ]);
});

test("a plan fills the table that made it, and no other plan does", () => {
  const marks = { [seatKey("Stalls", "B", "7")]: "accessible" };
  const { layout } = layoutOf(THEATRE, marks);
  assert.deepEqual(tableOf(layout), { lines: THEATRE, marks });
  for (const one of THEATRE)
    for (const other of THEATRE)
      assert.ok(tableOf(layoutOf([...new Set([one, other])], {}).layout));
  layout.sections[0].rows[1].seats[2][3] += 1;
  assert.equal(tableOf(layout), null);
});

test("a price and its policy stay with their level", () => {
  const blank = blankForm("Europe/Berlin");
  const planOf = (levels) => ({
    ...blank.plan,
    kind: "rows",
    lines: levels.map((level) => ({ ...blank.plan.lines[0], level })),
  });
  let form = {
    ...blank,
    plan: planOf(["A", "B", "C"]),
    prices: ["90", "40", "10"],
    pricing: [null, { type: "scarcity" }],
  };
  const change = (...levels) =>
    (form = withPricesMoved({ ...form, plan: planOf(levels) }, form)).prices;
  assert.deepEqual(change("B", "C"), ["40", "10"], "removed");
  assert.deepEqual(form.pricing, [{ type: "scarcity" }, null]);
  assert.deepEqual(change("C", "B"), ["10", "40"], "swapped");
  assert.deepEqual(change("C", "Balcony"), ["10", "40"], "renamed");
  assert.deepEqual(
    change("D", "C", "Balcony", "A"),
    ["", "10", "40", "90"],
    "added, and brought back",
  );
});

test("a level without places needs no price", () => {
  const blank = blankForm("Europe/Berlin");
  const plan = {
    ...blank.plan,
    kind: "file",
    stored: { source: "file", levels: ["A", "B", "C"], places: [5, 0, 5] },
  };
  assert.deepEqual(
    bodyOf({ ...blank, plan, prices: ["10", "", "30"] }).body.prices,
    [1000, 3000, 3000],
  );
});

test("a festival admits daily, and a correction sends only what changed", () => {
  const form = {
    ...blankForm("Europe/Berlin"),
    start: "2031-05-01T12:00",
    end: "2031-05-03T23:00",
  };
  const { body, errors } = bodyOf(form);
  assert.equal(body.entry.reentry, "daily");
  assert.deepEqual(Object.keys(errors).sort(), [
    "name",
    "plan/capacity",
    "prices/0",
    "venue/city",
    "venue/name",
  ]);
  assert.deepEqual(changesOf(bodyOf({ ...form, tax: "8,875" }).body, body), { tax_ppm: 88_750 });
});

test("a new start keeps the end that the form shows", () => {
  const form = {
    ...blankForm("Europe/Berlin"),
    start: "2031-05-01T19:00",
    end: "2031-05-01T23:00",
  };
  assert.equal(
    Object.keys(changesOf(bodyOf({ ...form, start: "2031-05-01T20:00" }).body, bodyOf(form).body))
      .length,
    2,
  );
});
