// The rules that the pages share with the ledger. Both run the same tables, which describe their
// formats.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { FREE, SOLD } from "../src/shared/map/state.js";
import { findOffers } from "../src/shared/sale/offers.js";
import { Selection } from "../src/shared/sale/selection.js";
import "./support/english.mjs";
import { code, HOUR, id, listed, offlinePhone, serving, TERMS } from "./support/phone.mjs";
import { modelOf, scripted } from "./support/plans.mjs";

const KINDS = { a: "accessible", c: "companion", r: "restricted" };
const PRICES = [5000, 3000];

/** The midnight before the event, at its venue. */
const MIDNIGHT = Date.parse("2031-07-11T00:00:00+02:00");
const TICKETS = { seat: 1, place: 2, stranger: 3 };
const SECTIONS = [
  { name: "Stalls", first_place: 0, places: 2 },
  { name: "Floor", first_place: 2 ** 31, places: 1 },
];
/** The changes of which a phone without a network does not hear. */
const UNSEEN = ["refund", "offer", "accept", "withdraw", "move", "south"];

for (const { title, lines } of casesOf("seat_rules.txt")) {
  test(`seats: ${title}`, () => {
    for (const { command, expected } of lines) assert.equal(choose(command), expected, command);
  });
}

for (const { title, lines } of casesOf("scan_rules.txt")) {
  test(`scans: ${title}`, async (context) => {
    const run = await offlineGate(context);
    for (const [index, { command, expected }] of lines.entries()) {
      const result = await run(command.split(" "), expected.split(" "));
      if (/^(in|out) /.test(command))
        assert.equal(result, expected, `step ${index + 1}, ${command}: ${result}`);
    }
  });
}

function parse(line) {
  const [command, results = ""] = line.split(" -> ");
  return { command, expected: results.split(" | web: ").at(-1) };
}

const ticketId = (name) => id("tkt", TICKETS[name]);

/** The cases of a table, with the results that it expects of the pages. */
function casesOf(name) {
  const table = readFileSync(new URL(`../../ledger/tests/tables/${name}`, import.meta.url), "utf8");
  const cases = table.split("\ncase: ").slice(1);
  assert.ok(cases.length > 10, name);
  return cases.map((text) => {
    const [title, ...lines] = text.match(/^[^#\n].*/gm);
    return { title, lines: lines.map(parse) };
  });
}

/** The result of a line of the seat rules. */
function choose(line) {
  const [rows, [verb, ...words]] = line.split(" | ").map((part) => part.split(" "));
  const { model, states, names } = hallOf(rows);
  const named = (seats) => seats.map((seat) => names[seat]).join(" ") || "none";
  if (verb === "best") {
    const [first] = findOffers(model, states, PRICES, {
      quantity: Number(words[0]),
      maxPrice: words.includes("cheap") ? PRICES[1] : Infinity,
      accessible: words.includes("accessible"),
    });
    return named(first?.seats ?? []);
  }

  const event = { id: "evt_1", layout: "l", orphan_rule: !words.includes("no-orphan-rule") };
  const selection = new Selection({}, model, { states }, event, scripted().store);
  const seats = words.filter((word) => /^[A-Z]/.test(word)).map((name) => names.indexOf(name));
  if (verb === "instead") {
    const lost = seats.find((seat) => states[seat] !== FREE);
    return named(selection.nearestBlock(lost, seats.length));
  }
  selection.chosen = new Set(seats);
  const broken = selection.brokenRule();
  if (!broken) return "ok";
  return `${broken.kind === "alone" ? "single" : broken.kind} ${named(broken.seats)}`;
}

/** A hall with the positions that ledger/tests/seats/house.rs gives its seats. */
function hallOf(texts) {
  const rows = texts.map((text, row) => ({
    name: String.fromCharCode(65 + row),
    seats: [...text.matchAll(/[^_]/g)].map(({ 0: sign, index }, seat) => [
      `${seat + 1}`,
      Number(sign === "2"),
      50 * (2 * index + 1 - text.length),
      100 * row,
      KINDS[sign.toLowerCase()],
    ]),
    aisles: [...text.matchAll(/_/g)].map(({ index }, before) => index - before),
  }));
  const levels = [{ name: "One" }, { name: "Two" }];
  const signs = texts.join("").replaceAll("_", "");
  return {
    model: modelOf({ levels, sections: [{ name: "S", rows }], areas: [], focal: [0, -100] }),
    states: Uint8Array.from(signs, (sign) => ("xAC".includes(sign) ? SOLD : FREE)),
    names: rows.flatMap(({ name, seats }) => seats.map(([seat]) => name + seat)),
  };
}

/** A phone without a network. The result runs a line of the scan rules on it. */
async function offlineGate(context) {
  let now = moment("18:00");
  context.mock.method(Date, "now", () => now);
  const { scanner } = await offlinePhone(serving({ ...TERMS, revoked: [], sections: SECTIONS }));
  const { terms, tickets } = scanner.date;
  const iso = (time) => new Date(moment(time)).toISOString();

  const steps = {
    in: (words) => scan(scanner, "in", words),
    out: (words) => scan(scanner, "out", words),
    at: ([time]) => (now = moment(time)),
    doors: ([open, close]) =>
      Object.assign(terms.entry, { doors_open_at: iso(open), doors_close_at: iso(close) }),
    reentry: ([reentry, times]) => Object.assign(terms.entry, { reentry, times: Number(times) }),
    admits: (sections) => (terms.gates = [{ name: "North", sections }]),
    postpone: () => (terms.scans_from = new Date(now).toISOString()),
    undo: ([name]) =>
      scanner.undo(
        scanner.log.lines.findLast(
          ({ ticket, kind }) => ticket === ticketId(name) && kind === "in",
        ),
      ),
    list: ([name], [state, epoch, entries, gate, time]) =>
      tickets.set(
        ticketId(name),
        listed(TICKETS[name], {
          state,
          epoch: Number(epoch),
          entries: Number(entries),
          section: SECTIONS[Number(name === "place")].name,
          last_scan: gate && { gate, at: iso(time) },
        }),
      ),
    revoked: (_, codes) =>
      (terms.revoked = codes
        .map((text) => text.split("="))
        .map(([name, from]) => [ticketId(name), from === "void" ? null : Number(from)])),
  };
  steps.doors(["18:00", "23:00"]);
  for (const name of ["seat", "place"]) steps.list([name], ["issued", 1, 0]);

  return async ([verb, ...words], result) => {
    if (UNSEEN.includes(verb)) return undefined;
    const answer = await steps[verb](words, result);
    await scanner.syncing;
    return answer;
  };
}

async function scan(scanner, direction, [name, ...words]) {
  const signed = code(TICKETS[name], {
    epoch: Number(words.find((word) => word.startsWith("epoch="))?.slice(6) ?? 1),
    event: words.includes("other-event") ? 2 : 1,
    key: words.includes("forged") ? 6 : 7,
    place: SECTIONS[Number(name === "place" || words.includes("on-floor"))].first_place,
  });
  const shown = words.includes("by-hand") ? { ticket: id("tkt", TICKETS[name]) } : { code: signed };
  const { line, reason, used } = await scanner.scan(shown, direction);
  if (line) return `${line.after.isInside ? "inside" : "left"} ${line.after.entries}`;
  return used ? `${reason} ${used.gate} ${timeOf(used.at)}` : reason;
}

function moment(time) {
  const [hours, minutes] = time.split(":").map(Number);
  return MIDNIGHT + hours * HOUR + minutes * 60_000;
}

function timeOf(at) {
  const minutes = (at - MIDNIGHT) / 60_000;
  return `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, "0")}`;
}
