// A series in the console: repeated weeks, changes of later dates, and the takings of a month. Also
// the changes of two people to one date.

import assert from "node:assert/strict";
import { test } from "node:test";

import "./support/english.mjs";
import { blankForm, questionForm } from "../src/console/editor/form.js";
import { merged } from "../src/console/editor/merge.js";
import { linesOf, monthsAcross, totalsOf } from "../src/console/month.js";
import { applied, sharedChanges } from "../src/console/series/changes.js";
import { nextWeek } from "../src/console/values.js";

const first = {
  ...blankForm("Europe/Berlin"),
  name: "Hamlte",
  start: "2031-03-28T19:30",
  end: "2031-03-28T22:00",
  prices: ["25"],
};
const matinee = {
  ...first,
  start: "2031-04-06T15:00",
  end: "2031-04-06T17:30",
  prices: ["18"],
  description: "With a talk.",
};
const carry = (edit, date = matinee, mustReplace = false) =>
  applied(date, sharedChanges(first, { ...first, ...edit }), mustReplace);

test("the last week is repeated", () => {
  assert.deepEqual(nextWeek(["2031-03-23T18:00", "2031-03-28T19:30", "2031-03-30T15:00"]), [
    "2031-04-04T19:30",
    "2031-04-06T15:00",
  ]);
});

test("a later date gets only what changed, once, and keeps its start and its own values", () => {
  assert.deepEqual(carry({ name: "Hamlet", start: "2031-03-28T20:00" }).body, { name: "Hamlet" });
  assert.deepEqual(carry({ name: "Hamlet " }, { ...matinee, name: "Hamlet" }).body, {});
  assert.deepEqual(carry({ sale: { ...first.sale, ends: "2031-03-28T18:30" } }).body, {
    sales_end_at: "2031-04-06T12:00:00.000Z",
  });
  assert.deepEqual(carry({ prices: ["30"], tax: "7" }), {
    body: { tax_ppm: 70_000 },
    levels: [],
    hasOwn: true,
    problem: undefined,
  });
  assert.deepEqual(carry({ prices: ["30"] }, matinee, true).body.prices, [3000]);
});

test("a month deducts the tickets that were taken back, also free ones of an earlier month", () => {
  const lines = [
    { payment: "cash", takings: { tickets: 6, refunded_tickets: 4 } },
    { payment: "free", takings: { tickets: 0, refunded_tickets: 1 } },
  ];
  const counts = totalsOf(linesOf({ lines })).map(({ figures }) => figures[0]);
  assert.deepEqual(counts, [2, -1, 1]);
});

test("a month has the money that moved in it, by payment and currency", () => {
  const takings = (gross, refunded) => ({
    tickets: gross / 1000,
    refunded_tickets: 0,
    gross,
    refunded,
    charged_back: 0,
    net: gross - refunded,
    tax: 0,
  });
  const date = {
    id: "evt",
    name: "Hamlet",
    starts_at: "2031-05-01T17:30:00Z",
    time_zone: "Europe/Berlin",
    state: "cancelled",
  };
  const month = {
    lines: ["EUR", "EUR", "JPY"].flatMap((currency) => [
      { event: date, currency, payment: "online", takings: takings(0, 1005) },
      { event: date, currency, payment: "cash", takings: takings(2000, 0) },
      { event: date, currency, payment: "terminal", takings: takings(0, 0) },
    ]),
  };
  assert.deepEqual(monthsAcross(["2031-01", "2030-11"]), ["2031-01", "2030-12", "2030-11"]);
  const lines = linesOf(month);
  const nets = totalsOf(lines).map(({ payment, figures }) => `${payment} ${figures[4]}`);
  assert.deepEqual(nets, [
    "online -2010",
    "cash 4000",
    "all 1990",
    "online -1005",
    "cash 2000",
    "all 995",
  ]);
  const taxed = lines.slice(0, 2).map((line, at) => ({ ...line, rate: [190_000, 70_000][at] }));
  const byRate = totalsOf(taxed).filter(({ rate }) => rate);
  assert.deepEqual(
    byRate.map(({ rate, figures }) => `${rate} ${figures[4]}`),
    ["70000 2000", "190000 -1005"],
  );
});

test("a later date gets new and changed questions once, and keeps its own", () => {
  const meal = questionForm({ label: "Meal", kind: "choice", choices: ["Fish", "Vegan"] });
  const talk = questionForm({ label: "Staying for the talk?", kind: "checkbox" });
  const typed = { questions: [{ ...meal, choices: "Fish \n\nVegan" }] };
  const { questions } = carry(typed, { ...matinee, questions: [talk] }).body;
  assert.deepEqual(questions.map(questionForm), [talk, meal]);

  const changed = { ...matinee, questions: [talk, meal] };
  const again = carry(typed, changed);
  assert.deepEqual([again.body, again.hasOwn], [{}, false]);

  const off = { ...meal, active: false };
  const changes = sharedChanges({ ...first, questions: [meal] }, { ...first, questions: [off] });
  assert.deepEqual(applied(changed, changes).body.questions.map(questionForm), [talk, off]);
});

test("a later date keeps its own ids when a question is reworded or moved", () => {
  const mael = questionForm({ id: 0, label: "Mael" });
  const age = questionForm({ id: 1, label: "Age" });
  const talk = questionForm({ id: 0, label: "Talk" });
  const own = [talk, { ...age, id: 1 }, { ...mael, id: 2 }];
  const carried = (after, questions = own, mustReplace = false) => {
    const from = { ...first, questions: [mael, age] };
    const changes = sharedChanges(from, { ...first, questions: after });
    const { body } = applied({ ...matinee, questions }, changes, mustReplace);
    return body.questions?.map(({ id, label }) => `${id} ${label}`).join(", ");
  };
  const meal = { ...mael, label: "Meal" };
  const wish = questionForm({ label: "Wish" });
  assert.equal(carried([meal, age]), "0 Talk, 1 Age, 2 Meal");
  assert.equal(carried([meal, age], own.with(2, { ...meal, id: 2 }), true), undefined);
  assert.equal(carried([age, meal]), "1 Age, 2 Meal, 0 Talk");
  assert.equal(carried([mael, age, wish]), "0 Talk, 1 Age, 2 Mael, undefined Wish");
  assert.equal(carried([wish, mael, age]), "undefined Wish, 2 Mael, 1 Age, 0 Talk");

  // A date with a wording of its own has the same question.
  const dinner = questionForm({ id: 2, label: "Dinner", first_label: "Mael" });
  assert.equal(carried([meal, age], own.with(2, dinner), true), "0 Talk, 1 Age, 2 Meal");
  assert.equal(carried([meal, age], own.with(2, dinner)), undefined);
});

const fixedType = (name, value) => ({ name, unit: "amount", value, active: true });
const asked = (id, label) => questionForm({ id, label });
const opened = {
  ...blankForm("Europe/Berlin"),
  types: [fixedType("Child", "10"), fixedType("Student", "15")],
  questions: [asked(1, "Meal"), asked(2, "Needs")],
  images: [{ id: "a" }, { id: "b" }],
};
const joined = (own, theirs) => merged(opened, { ...opened, ...own }, { ...opened, ...theirs });

test("changes of different items and fields both stay", () => {
  const own = {
    types: [...opened.types, fixedType("Senior", "12")],
    questions: [...opened.questions.toReversed(), asked(undefined, "Parking")],
    images: [{ id: "b" }],
    refunds: { ...opened.refunds, hours: "24" },
  };
  const theirs = {
    types: [fixedType("Child", "8"), fixedType("Student", "15"), fixedType("Carer", "0")],
    questions: [asked(1, "Dinner"), asked(2, "Needs"), asked(3, "Age")],
    images: [...opened.images, { id: "c" }],
    refunds: { ...opened.refunds, percent: "5" },
  };
  const { form, conflicts } = joined(own, theirs);
  assert.deepEqual(conflicts, []);
  assert.deepEqual(form.types, [...theirs.types, fixedType("Senior", "12")]);
  assert.deepEqual(
    form.questions.map(({ label }) => label),
    ["Needs", "Dinner", "Parking", "Age"],
  );
  assert.deepEqual(form.images, [{ id: "b" }, { id: "c" }]);
  assert.deepEqual([form.refunds.hours, form.refunds.percent], ["24", "5"]);
});

test("where both have changed the same, the colleague's value stays and its field is named", () => {
  const { form, conflicts } = joined(
    {
      name: "Own",
      description: "Own",
      types: [fixedType("Child", "10"), fixedType("Student", "14")],
    },
    { name: "Theirs", types: [fixedType("Child", "10"), fixedType("Student", "16")] },
  );
  assert.deepEqual(conflicts, ["name", "types/1/value"]);
  assert.deepEqual([form.name, form.description, form.types[1].value], ["Theirs", "Own", "16"]);
});

test("a save whose response was lost is no conflict, and adds nothing twice", () => {
  const saved = {
    types: [fixedType("Child", "9.00")],
    questions: [...opened.questions, asked(3, "Parking")],
  };
  const own = {
    types: [fixedType("Child", "9")],
    questions: [...opened.questions, asked(undefined, "Parking")],
  };
  assert.deepEqual(joined(own, saved), { form: { ...opened, ...saved }, conflicts: [] });
});
