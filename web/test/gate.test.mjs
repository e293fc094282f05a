// The gate without a browser: codes, the decision without a node, and uploads.
// rules.test.mjs has the rules that it shares with the ledger.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { findCode, oncePerShowing, readCode } from "../src/gate/code.js";
import { isCharacter, readings } from "../src/gate/keyboard.js";
import { search } from "../src/gate/names.js";
import { decide } from "../src/gate/rules.js";
import { currentDates } from "../src/gate/schedule.js";
import "./support/english.mjs";
import {
  code,
  DOORS,
  HOUR,
  id,
  LINK,
  LIST,
  listed,
  offlinePhone,
  SERIES_LINK,
  seriesPhone,
  serving,
  TERMS,
  verdict,
  working,
} from "./support/phone.mjs";
import "./support/seeded.mjs";

test("a code is read from a hand scanner's input", async () => {
  const { event, ticket, epoch } = readCode(
    await findCode([`]Q3${code(31, { epoch: 3 }).toLowerCase()} \r\n`], []),
  );
  assert.deepEqual([event, ticket, epoch], [LINK.event, id("tkt", "z"), 3]);
  for (const text of ["", "HTTPS://EXAMPLE.COM", ":".repeat(176), "?".repeat(176)])
    assert.equal(readCode(text), null);
});

test("offline, signature, revoked codes, door list and earlier scans decide", async () => {
  const { scanner, open } = await offlinePhone();
  const cases = [
    [code(1).slice(0, 90) + code(2).slice(90), "bad_code"],
    [code(1, { key: 6 }), "bad_code"],
    [code(1, { event: 2 }), "wrong_event"],
    [code(8), "void"],
    [code(9, { epoch: 1 }), "transferred"],
    [code(9, { epoch: 2 }), "admitted"],
    [{ ticket: id("tkt", 3) }, "unknown_ticket"],
    [code(3), "admitted"],
    [{ ticket: id("tkt", 2) }, "admitted"],
    [code(2), "already_used"],
  ];
  for (const [shown, expected] of cases) assert.equal(await verdict(scanner, shown), expected);
  const reloaded = await open();
  assert.deepEqual([await verdict(reloaded, code(3)), reloaded.admitted()], ["already_used", 3]);
  assert.equal((await reloaded.scan({ code: code(1) }, "in")).note, "Check the age");
});

test("a venue's day begins at 5:00, also when clocks change; no date, no entry", () => {
  const used = { isInside: true, entries: 1, at: Date.parse("2031-03-29T20:00:00+01:00") };
  const terms = { ...TERMS, entry: { ...DOORS, reentry: "daily" } };
  const reason = (time) =>
    decide(terms, listed(1), used, { direction: "in", at: Date.parse(time) }).reason;
  assert.deepEqual(
    [reason("2031-03-30T04:59:59+02:00"), reason("2031-03-30T05:00:00+02:00")],
    ["already_used", undefined],
  );
  terms.entry = { reentry: "daily" };
  assert.equal(reason("2031-03-30T05:00:00+02:00"), "outside_doors", "without a date");
});

test("offline, nobody enters without a stored scan and a checked signature", async () => {
  const { scanner, store } = await offlinePhone();
  store.put = () => Promise.reject(new Error("full"));
  assert.equal(await verdict(scanner, code(1)), "not_stored");
  scanner.mayVerify = false;
  assert.equal(await verdict(scanner, code(1)), "unverified");
});

test("an unanswered scan is uploaded with its nonce, and then undone with one key", async () => {
  const { scanner, open, node, writes } = await offlinePhone();
  node.answer = (path) => (path === "/scan" ? new Promise(() => {}) : undefined);
  await scanner.undo((await scanner.scan({ code: code(1) }, "in")).line);
  await scanner.syncing;
  assert.equal(scanner.useOf(id("tkt", 1)), undefined);
  const [{ nonce }] = writes.splice(0);
  node.answer = (path, body) => (path.endsWith("/undo") ? [504, {}] : working()(path, body));
  await (await open()).sync();
  node.answer = working();
  await (await open()).sync();
  assert.deepEqual(
    writes.map(({ path }) => path),
    ["offline", "undo", "undo"],
  );
  assert.deepEqual(
    [writes[0].scans[0].nonce, writes[1].key, (await open()).log.unsent()],
    [nonce, writes[2].key, []],
  );
});

test("a scan that was a conflict is not undone", async () => {
  const { scanner, node, writes } = await offlinePhone();
  await scanner.undo((await scanner.scan({ code: code(1) }, "in")).line);
  await scanner.syncing;
  node.answer = working("already_used");
  await scanner.sync();
  assert.deepEqual([writes.filter(({ path }) => path === "undo"), scanner.log.unsent()], [[], []]);
});

test("an entry that a slow node records after the phone has refused it is undone", async () => {
  const { scanner, node, writes } = await offlinePhone();
  let respond;
  node.answer = (path, body) =>
    path === "/scan" ? new Promise((done) => (respond = done)) : working()(path, body);
  assert.equal(await verdict(scanner, { ticket: id("tkt", 3) }), "unknown_ticket");
  await new Promise((done) => ((scanner.changed = done), respond([200, { entries: 1 }])));
  await scanner.sync();
  assert.deepEqual(
    writes.map(({ path }) => path),
    ["scan", "offline", "undo"],
  );
});

test("scans outlast an expired link, the door list and another gate's link", async () => {
  const { scanner, open, node, store } = await offlinePhone();
  await verdict(scanner, code(1));
  node.answer = (path, body, token) =>
    token === "north" ? [401, { code: "unauthenticated" }] : working()(path, body);
  await scanner.sync(true);
  assert.deepEqual(
    [await verdict(await open(), code(2)), await store.get(`list ${LINK.event}`)],
    ["expired", undefined],
  );
  const other = await open({ event: id("evt", 2), gate: "South", token: "south" });
  await other.sync();
  assert.deepEqual(
    [other.log.unsent().length, other.stuck.map(({ gate }) => gate)],
    [1, ["North"]],
  );
  const renewed = await open({ ...LINK, token: "new" });
  await renewed.sync();
  assert.deepEqual(renewed.log.unsent(), []);
});

test("a seller scans with their session, and stops when they log out, also offline", async () => {
  const { scanner, node } = await offlinePhone();
  const session = {
    user: { id: "usr_1" },
    api: { token: "old" },
    renew: async () => Boolean((session.api.token = "new")),
  };
  await Object.assign(scanner, { session }).load({
    event: LINK.event,
    gate: LINK.gate,
    user: "usr_1",
  });
  await verdict(scanner, code(1));
  node.answer = (path, body, token) => (token === "new" ? working()(path, body) : [401, {}]);
  await scanner.sync();
  assert.deepEqual([scanner.log.lines.length, scanner.log.unsent()], [1, []]);
  node.answer = () => {};
  session.user = null;
  await scanner.sync();
  assert.deepEqual([await verdict(scanner, code(2)), scanner.date.tickets.size], ["logged_out", 0]);
});

test("the door list is deleted when the doors close, also offline", async () => {
  const { scanner, store } = await offlinePhone();
  await verdict(scanner, code(1));
  scanner.api.clockAhead = Date.parse(DOORS.doors_close_at) - Date.now();
  await scanner.sync();
  assert.deepEqual(
    [
      scanner.date.tickets.size,
      await store.get(`list ${LINK.event}`),
      (await store.lines()).length,
    ],
    [0, undefined, 1],
  );
});

test("the search ignores case and accents, and takes numbers as a whole", () => {
  const people = [
    ["Jörg Müller", "12", "7", 41],
    ["Søren Groß", "7", "12", 410],
    ["Rowan O’Neil", "1", "2", 5],
  ];
  const tickets = people.map(([name, row, seat, receipt]) => ({
    id: id("tkt", receipt),
    name,
    section: "Stalls",
    row,
    seat,
    receipt: `K5F9QZ-${receipt}`,
  }));
  const found = (query) =>
    search(tickets, query, "row seat").map(({ receipt }) => Number(receipt.slice(7)));
  const cases = {
    "MULL jo": [41],
    "soren gross": [410],
    oneil: [5],
    row: [5],
    41: [41],
    5: [5],
    "k5f9qz-41": [41],
    "A5F9QZ-41": [],
    "mueller 12": [41],
    "Row 7, seat 12": [410, 41],
    " ": [],
  };
  for (const [query, receipts] of Object.entries(cases))
    assert.deepEqual(found(query), receipts, query);
  const seats = ["1", "10"].map((seat) => ({
    id: id("tkt", 1),
    name: "",
    section: "Stalls",
    row: "A",
    seat,
    receipt: "K5F9QZ-7",
  }));
  assert.deepEqual(search(seats, "A10", "row seat"), [seats[1]]);
});

test("every number on a ticket or a receipt finds the ticket", () => {
  const standing = { name: "", section: "Floor", row: "", seat: "" };
  const tickets = [
    { ...standing, id: "tkt_01k5xw3e9gq8r1m2n4p6s70000", receipt: "0XK3F9-1" },
    { ...standing, id: "tkt_01k5xw3e9gq8r1m2n4p6s70001", receipt: "0XK3F9-1" },
    { ...standing, id: "tkt_01k5xw3f00aaaaaaaaaaaa2000", receipt: "0XK3F9-12" },
    {
      ...standing,
      id: "tkt_01k5xw3g00bbbbbbbbbbbb4000",
      receipt: "0XK2ZZ-7",
      bundle_order: "ord_01k5xw3g00cccccccccccc6000",
    },
  ];
  for (const [query, expected] of Object.entries({
    tkt_01k5xw3e9gq8r1m2n4p6s70000: [0],
    "Ticket tkt_01k5xw3e9gq8r1m2n4p6s70001 (issue 1)": [1],
    "Order ord_01k5xw3e9gq8r1m2n4p6s70000": [0, 1],
    "OIK5 XW3F OOAA": [2],
    p6s70001: [1],
    "Receipt number: OXK3F9-12": [2],
    "0xk3f9 1": [0, 1],
    ord_01k5xw3g00cccccccccccc6000: [3],
    ord_01k5xw3g00dddddddddddd6000: [],
  })) {
    const found = search(tickets, query, "row seat").map((one) => tickets.indexOf(one));
    assert.deepEqual(found, expected, query);
  }
});

test("a door list from after a restore refuses the tickets that it has lost", () => {
  // The time in this id is 2016-07-30T23:54:10.259Z.
  const ticket = "tkt_01arz3ndektsv4rrffq69g5fav";
  const reason = (restored_at, read, known) =>
    decide({ ...TERMS, restored_at }, known, undefined, {
      ticket,
      epoch: 0,
      direction: "in",
      at: Date.now(),
      listedAt: Date.parse(read),
    }).reason;
  assert.equal(reason("2016-07-30T23:54:11Z", "2016-08-01"), "unknown_ticket");
  assert.equal(reason("2016-07-30T23:54:11Z", "2016-08-01", listed(1)), undefined);
  assert.equal(
    reason("2016-07-30T23:54:11Z", "2016-07-01"),
    undefined,
    "the list is too old to tell",
  );
  assert.equal(
    reason("2016-07-30T23:54:10Z", "2016-08-01"),
    undefined,
    "it was bought after the restore",
  );
  assert.equal(reason(undefined, "2016-08-01"), undefined);
});

test("names are compared as in the search for events and orders", () => {
  const lines = readFileSync(
    new URL("../../search/src/tests/names.txt", import.meta.url),
    "utf8",
  ).match(/^[^#\n].*/gm);
  for (const [query, name, result] of lines.map((line) => line.split(" | "))) {
    const found = search(
      [{ id: id("tkt", 1), name, section: "", row: "", seat: "", receipt: "K5F9QZ-1" }],
      query,
      "",
    );
    assert.equal(found.length > 0, result !== "missed", `${query} | ${name}`);
  }
});

test("a hand scanner with US keys works with any layout of the device", async () => {
  const places = {
    " ": "Space",
    $: "Digit4",
    "%": "Digit5",
    "*": "Digit8",
    "+": "Equal",
    "-": "Minus",
    ".": "Period",
    "/": "Slash",
    ":": "Semicolon",
  };
  const devices = {
    german: (one) =>
      ({ Y: "Z", Z: "Y", "*": "(", "+": "Dead", "-": "ß", "/": "-", ":": "Ö" })[one] ?? one,
    onlyLettersDiffer: (one) => ({ Y: "Z", Z: "Y" })[one] ?? one,
    capsLock: (one) => one.toLowerCase(),
    inputMethod: () => "Process",
  };
  for (const [name, typed] of Object.entries(devices)) {
    const press = (one) => [
      { key: "Shift", code: "ShiftLeft" },
      {
        key: typed(one),
        code: places[one] ?? (/\d/.test(one) ? `Digit${one}` : `Key${one}`),
        shiftKey: /[A-Z$%*+:]/.test(one),
      },
    ];
    for (const text of [code(1), code(2), code(3)]) {
      assert.equal(
        await findCode(readings([...text].flatMap(press).filter(isCharacter)), TERMS.keys),
        text,
        name,
      );
    }
  }
});

test("the camera scans a code again once it has left the picture", () => {
  // Ten pictures a second, with the codes a and b.
  for (const [pictures, expected] of Object.entries({
    "aaaaaaaaaaaa...aaa": "a",
    "aa........aa": "aa",
    abababababab: "ab",
  })) {
    let scanned = "";
    const see = oncePerShowing((text) => Boolean((scanned += text)));
    [...pictures].forEach((picture, at) => see(picture.replace(".", ""), at * 100));
    assert.equal(scanned, expected, pictures);
  }
});

test("a second use is refused offline, and uploaded as a refusal", async () => {
  const { scanner, node, writes } = await offlinePhone();
  assert.equal(await verdict(scanner, code(1)), "admitted");
  for (const again of [code(1), { ticket: id("tkt", 1) }])
    assert.equal(await verdict(scanner, again), "already_used");
  node.answer = working();
  await scanner.sync();
  assert.deepEqual(
    writes.at(-1).scans.map(({ refused }) => refused),
    [undefined, true, true],
  );
});

test("offline, a ticket at the wrong gate stays unused, and learns its gates", async () => {
  const AREA = 2 ** 31;
  const sections = [
    { name: "North", first_place: 0, places: 10 },
    { name: "East", first_place: 10, places: 10 },
    { name: "Terrace", first_place: AREA, places: 1 },
  ];
  const gates = [
    { name: "Main" },
    { name: "North", sections: ["North"] },
    { name: "Away", sections: ["East"] },
  ];
  const { scanner, node, writes } = await offlinePhone(serving({ ...TERMS, sections, gates }));
  for (const [shown, expected] of [
    [{ code: code(3, { place: 10 }) }, ["wrong_gate", "East", ["Away"]]],
    [{ code: code(4, { place: AREA }) }, ["wrong_gate", "Terrace", ["Main"]]],
    [{ ticket: id("tkt", 2) }, ["wrong_gate", "East", ["Away"]]],
    [{ code: code(8, { place: 10 }) }, ["void", undefined, undefined]],
  ]) {
    const answer = await scanner.scan(shown, "in");
    assert.deepEqual([answer.reason, answer.section, answer.gates], expected);
  }
  assert.equal(await verdict(scanner, code(2, { epoch: 1, place: 9 })), "admitted", "a new seat");
  node.answer = working();
  await scanner.sync();
  assert.deepEqual(
    writes.at(-1).scans.map(({ refused }) => refused),
    [true, true, true, true, undefined],
  );
});

const WEEK = 168;

test("offline, a series' gate moves on, and uploads each scan to its date", async (context) => {
  const season = Array.from({ length: 40 }, (_, week) => (week - 1) * WEEK);
  const { scanner, open, node, store, online, at, asked } = await seriesPhone(context, season);
  assert.deepEqual(asked("/ticket"), [2, 3], "only two door lists");
  assert.equal(await verdict(scanner, code(3, { event: 2 })), "admitted");
  const early = await scanner.scan({ code: code(4, { event: 3 }) }, "in");
  assert.deepEqual([early.reason, early.date.name], ["wrong_event", "Match 3"]);
  at(12);
  assert.equal(await verdict(scanner, code(4, { event: 3 })), "outside_doors");
  at(WEEK);
  assert.equal(await verdict(scanner, code(4, { event: 3 })), "admitted");
  assert.equal(await store.get(`list ${id("evt", 2)}`), undefined);

  const reloaded = await open();
  const byName = await reloaded.scan({ ticket: id("tkt", 2) }, "in");
  assert.deepEqual([byName.name, reloaded.admitted()], ["Ada", 2]);
  at(2 * WEEK);
  assert.equal(await verdict(reloaded, code(5, { event: 4 })), "no_data");
  node.answer = online;
  await reloaded.sync();
  assert.deepEqual([asked("/offline"), reloaded.log.unsent()], [[2, 3], []]);
});

test("the current dates of a series are those of the ledger", () => {
  const table = new URL("../../ledger/tests/tables/series_dates.txt", import.meta.url);
  const time = (text) => text.split(":").reduce((hour, minute) => (hour * 60 + +minute) * 60_000);
  const iso = (text) => new Date(time(text)).toISOString();
  for (const text of readFileSync(table, "utf8").split("\ncase: ").slice(1)) {
    const rows = (word) =>
      text.match(new RegExp(`(?<=^${word} ).*`, "gm")).map((line) => line.split(" | "));
    const dates = rows("date").map(([name, opens, start, , , until]) => ({
      name,
      doors_open_at: iso(opens),
      starts_at: iso(start),
      admits_until: iso(until),
    }));
    for (const [at, names] of rows("at")) {
      const current = currentDates(dates, time(at)).map(({ name }) => name);
      assert.equal(current.join(" "), names, `at ${at} in ${text}`);
    }
  }
});

test("offline, a series' gate admits every date whose doors are open", async (context) => {
  const slots = [-4, -3, -2, -1, 0, 1].map((quarter) => [quarter / 4, quarter / 4 + 1.25]);
  const { scanner, node, online, at, asked } = await seriesPhone(context, slots);
  assert.deepEqual(asked("/ticket").sort(), [1, 2, 3, 4, 5, 6]);
  for (const event of [1, 2, 3, 4, 5])
    assert.equal(await verdict(scanner, code(20 + event, { event })), "admitted");
  assert.equal(await verdict(scanner, code(26, { event: 6 })), "wrong_event");
  assert.equal((await scanner.scan({ ticket: id("tkt", 12) }, "in")).line.event, id("evt", 2));
  assert.equal(scanner.admitted(), 6);
  at(0.25);
  assert.equal(await verdict(scanner, code(3)), "wrong_event");
  assert.equal(await verdict(scanner, code(26, { event: 6 })), "admitted");
  node.answer = online;
  await scanner.sync();
  assert.deepEqual([asked("/offline"), scanner.log.unsent()], [[1, 2, 3, 4, 5, 6], []]);
});

test("online, a scan names the ticket's date only if the gate admits it", async (context) => {
  const { scanner, node, online, writes } = await seriesPhone(context, [[-5, -1, 8], -2, -1]);
  node.answer = online;
  for (const event of [1, 2, 3, 9]) await verdict(scanner, code(event, { event }));
  assert.deepEqual(
    writes.map(({ event }) => Number(event.slice(4))),
    [3, 2, 3, 3],
  );
});

test("offline, the audience of a date that has just ended can leave", async (context) => {
  const { scanner, node, online, at } = await seriesPhone(context, [[-1, 1], 0.5]);
  await verdict(scanner, code(1));
  at(1.1);
  node.answer = online;
  await scanner.sync(true);
  node.answer = () => {};
  assert.equal((await scanner.scan({ code: code(1) }, "out")).line?.event, LINK.event);
});

test("chosen latecomers are admitted too, until the next doors open", async (context) => {
  const { scanner, open, at } = await seriesPhone(context, [[-1, 1, 12], [1, 4, 14], 4]);
  at(2);
  assert.equal(await verdict(scanner, code(1)), "wrong_event");
  await scanner.choose(LINK.event);
  const reloaded = await open();
  for (const event of [1, 2])
    assert.equal(await verdict(reloaded, code(event, { event })), "admitted");
  at(4);
  assert.equal(await verdict(reloaded, code(3)), "wrong_event");
});

test("a date that is gone neither ends a series' link nor stops its uploads", async (context) => {
  const { scanner, node, store, online, at, asked } = await seriesPhone(context, [0, 2]);
  await verdict(scanner, code(1));
  at(2);
  await verdict(scanner, code(2, { event: 2 }));
  const gone = [404, { code: "not_found" }];
  node.answer = (path, body) => (path.includes(LINK.event) ? gone : online(path, body));
  await scanner.sync(true);
  assert.deepEqual(
    [asked("/offline"), scanner.stuck.length, scanner.access.ended],
    [[2], 1, undefined],
  );
  node.answer = () => gone;
  assert.equal(await verdict(scanner, code(3)), "closed");
  assert.doesNotMatch((await store.names()).join(), /list/);
});

test("a series' link uploads the scans of a date's expired link", async (context) => {
  const { open, node, online, asked } = await seriesPhone(context, [0]);
  await verdict(await open(LINK), code(1));
  node.answer = (path, body, token) => (token === LINK.token ? [401, {}] : online(path, body));
  const renewed = await open(SERIES_LINK);
  await renewed.sync();
  assert.deepEqual([asked("/offline"), renewed.stuck, renewed.log.unsent()], [[1], [], []]);
});

test("a phone keeps working offline with what version 0.1.0 has stored", async () => {
  const { open, node, store, writes } = await offlinePhone();
  for (const name of await store.names()) await store.delete(name);
  const { event, gate } = LINK;
  const at = Date.now();
  await store.set("links", [LINK]);
  await store.set("terms", { event, terms: TERMS, at, clockAhead: HOUR });
  await store.set("list", { event, at, tickets: LIST, cursor: "" });
  const after = { isInside: true, entries: 1, at, gate };
  await store.put([{ kind: "in", event, gate, ticket: id("tkt", 1), nonce: "old", at, after }]);
  await open();
  const scanner = await open();
  assert.deepEqual([scanner.api.clockAhead, await store.get("list")], [HOUR, undefined]);
  assert.equal(await verdict(scanner, code(1)), "already_used");
  assert.equal(await verdict(scanner, { ticket: id("tkt", 2) }), "admitted");
  node.answer = working();
  await scanner.sync();
  assert.deepEqual([writes.at(-1).scans[0].nonce, scanner.log.unsent()], ["old", []]);
});
