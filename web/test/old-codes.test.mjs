// The gate without a browser, for the codes that another ticket system has issued.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { codeAmong, hashOf } from "../src/gate/claims.js";
import { isCharacter, readings } from "../src/gate/keyboard.js";
import { search } from "../src/gate/names.js";
import "./support/english.mjs";
import {
  code,
  id,
  LINK,
  listed,
  offlinePhone,
  seriesPhone,
  TERMS,
  verdict,
  working,
} from "./support/phone.mjs";
import "./support/seeded.mjs";

const sha256 = (text) => createHash("sha256").update(text).digest("hex");
const withCodes = (...codes) => ({ old_codes: codes.map(sha256), old_code_epoch: 0 });

const LONG = `${"x".repeat(300)}+/=`;
/** Another boxoffice has signed it. */
const FOREIGN = code(77, { event: 5, key: 6 });
const OLD_KEYS = [3, 4].map((key) => ({ ...TERMS.keys[0], kid: `0000000${key}` }));
const LIST = [
  listed(1, withCodes("aZy_7-q", "12345670")),
  listed(2, withCodes(LONG)),
  listed(3, { ...withCodes("replaced"), epoch: 1 }),
  listed(4, withCodes(FOREIGN.trim())),
  listed(5, { ...withCodes("offered"), state: "offered" }),
  listed(6, withCodes(` ${code(66, { event: 5 }).slice(9, 63)}`)),
  listed(8, withCodes("refunded")),
  ...[21, 22, 23].map((number) => listed(number, withCodes("group"))),
];
const phone = () =>
  offlinePhone((path) => [
    200,
    path.endsWith("/ticket")
      ? { data: LIST }
      : { ...TERMS, has_old_codes: true, old_keys: OLD_KEYS },
  ]);
const refusal = (reason, more) => [409, { code: "ticket_refused", reason, ...more }];
const scans = (writes) => writes.filter(({ path }) => path === "scan");

test("a hash is that of the ledger, which trims Unicode's white space", () => {
  assert.equal(hashOf("\u0085 Größe 1\r\n"), sha256("Größe 1"));
  assert.equal(hashOf("\ufeffa"), sha256("\ufeffa"));
});

test("offline, an old code admits once as it is written, and is one ticket with ours", async () => {
  const { scanner, node, writes } = await phone();
  // Hashes need no signature.
  scanner.mayVerify = false;
  const cases = [
    ["AZY_7-Q", "bad_code"],
    ["aZy_7-q\n", "admitted"],
    ["12345670", "already_used"],
    [LONG.slice(-176), "bad_code"],
    [LONG, "admitted"],
    ["replaced", "transferred"],
    ["offered", "transferred"],
    ["refunded", "void"],
    [FOREIGN, "admitted"],
    [FOREIGN, "already_used"],
    [" ", "bad_code"],
  ];
  for (const [shown, expected] of cases)
    assert.equal(await verdict(scanner, shown), expected, shown);
  scanner.mayVerify = true;
  assert.equal(await verdict(scanner, code(1)), "already_used");
  assert.equal(await verdict(scanner, code(3, { epoch: 1 })), "admitted");
  node.answer = working();
  await scanner.sync();
  const admitted = writes.at(-1).scans.filter(({ refused }) => !refused);
  assert.deepEqual(
    admitted.map((scan) => scan.code),
    ["aZy_7-q\n", LONG, FOREIGN, code(3, { epoch: 1 })],
  );
});

test("offline, a shared code admits once for each of its tickets", async () => {
  const { scanner } = await phone();
  assert.equal(await verdict(scanner, { ticket: id("tkt", 22) }), "admitted");
  for (const expected of ["admitted", "admitted", "already_used"])
    assert.equal(await verdict(scanner, "group"), expected);
});

test("an undo names the ticket for which a node has counted a shared code", async () => {
  const { scanner, node, writes } = await phone();
  const { line } = await scanner.scan({ code: "group" }, "in");
  await scanner.undo(line);
  await scanner.syncing;
  node.answer = (path, body) =>
    path.endsWith("/offline")
      ? [200, { scans: [{ ticket: id("tkt", 23) }] }]
      : working()(path, body);
  await scanner.sync();
  assert.deepEqual([line.ticket, writes.at(-1).ticket], [id("tkt", 21), id("tkt", 23)]);
});

test("offline, each signed code of another boxoffice's ticket admits it, once", async () => {
  const { scanner } = await phone();
  const signed = code(66, { event: 5, key: 3 });
  const forged = `${signed.slice(0, 99)}000${signed.slice(102)}`;
  assert.equal(await codeAmong(scanner, [forged, signed.toLowerCase()]), signed);
  for (const [shown, expected] of [
    [forged, "bad_code"],
    [code(66, { event: 5, key: 6 }), "bad_code"],
    [code(66, { event: 5, key: 3, epoch: 1 }), "bad_code"],
    [` ${signed.slice(9, 63)}`, "bad_code"],
    [signed, "admitted"],
    [code(66, { event: 5, key: 4 }), "already_used"],
  ])
    assert.equal(await verdict(scanner, shown), expected, shown);
});

test("offline and without a door list, an old code is not called invalid", async () => {
  const { scanner } = await phone();
  await scanner.date.dropList();
  assert.equal(await verdict(scanner, "12345670"), "no_data");
});

const press = (text) =>
  text.split(" ").map((name) => ({ code: name.replace("⇧", ""), shiftKey: name[0] === "⇧" }));

test("an old code keeps its case and its signs with any layout of the device", async () => {
  const { scanner } = await phone();
  const scanners = {
    us: press("KeyA ⇧KeyZ KeyY ⇧Minus Digit7 Minus KeyQ"),
    german: press("KeyA ⇧KeyY KeyZ ⇧Slash Digit7 Slash KeyQ"),
    french: press("KeyQ ⇧KeyW KeyY Digit8 ⇧Digit7 Digit6 KeyA"),
  };
  for (const [name, keys] of Object.entries(scanners)) {
    for (const shown of ["aZy_7-q", "AzY_7-Q", "aYz?7ßq", Array(7).fill("Process")]) {
      const typed = keys.map((key, at) => ({ ...key, key: shown[at] })).filter(isCharacter);
      assert.equal(await codeAmong(scanner, readings(typed)), "aZy_7-q", `${name} ${shown}`);
    }
  }
  const at = { key: "@", code: "KeyQ", ctrlKey: true, altKey: true };
  const copy = { key: "c", code: "KeyC", ctrlKey: true };
  assert.deepEqual([...new Set(readings([at, copy].filter(isCharacter)))], ["@"]);
});

test("a scanner's prefix is dropped, and an unknown text stays as it was read", async () => {
  const { scanner } = await phone();
  for (const [read, expected] of [
    ["]E412345670", "12345670"],
    [`]Q3${FOREIGN.toLowerCase()}`, FOREIGN],
    [`]Q3${code(1).toLowerCase()}`, code(1)],
    ["Not listed", "Not listed"],
  ])
    assert.equal(await codeAmong(scanner, [read]), expected);
});

test("online, the node decides about an unlisted code, and its entry can be undone", async () => {
  const { scanner, node, writes } = await phone();
  const ticket = id("tkt", 30);
  const replies = [[200, { event: LINK.event, ticket, entries: 1 }], refusal("bad_code")];
  node.answer = (path, body) => (path === "/scan" ? replies.shift() : working()(path, body));
  const { line } = await scanner.scan({ code: "Brand-new" }, "in");
  assert.equal(await verdict(scanner, "nonsense"), "bad_code");
  assert.equal(await verdict(scanner, "x".repeat(1025)), "bad_code");
  assert.deepEqual(
    scans(writes).map((scan) => [scan.code, scan.event]),
    ["Brand-new", "nonsense"].map((text) => [text, LINK.event]),
  );
  await scanner.undo(line);
  await scanner.syncing;
  assert.deepEqual([writes.at(-1).path, writes.at(-1).ticket], ["undo", ticket]);
});

const cardAndTicket = ({ name }) => withCodes("Card", name);
const cardOnly = () => withCodes("Card");

test("offline, a season card takes and uploads its earliest unused date", async (context) => {
  const { scanner, node, online, asked } = await seriesPhone(context, [-2, -1, 20], cardAndTicket);
  const eventOf = async (direction) =>
    (await scanner.scan({ code: "Card" }, direction)).line?.event;
  assert.equal(await eventOf("in"), id("evt", 1));
  assert.equal(await eventOf("out"), id("evt", 1));
  assert.equal(await eventOf("in"), id("evt", 2));
  assert.equal(await verdict(scanner, "Card"), "already_used");
  const early = await scanner.scan({ code: "Match 3" }, "in");
  assert.deepEqual([early.reason, early.date.name], ["wrong_event", "Match 3"]);
  await scanner.syncing;
  node.answer = online;
  await scanner.sync();
  assert.deepEqual([asked("/offline"), scanner.log.unsent()], [[1, 2], []]);
});

test("online, a season card moves on if another gate has used its first date", async (context) => {
  const { scanner, node, online, writes } = await seriesPhone(context, [-2, -1], cardOnly);
  const replies = [
    refusal("already_used", { used_at: new Date().toISOString(), used_gate: "South" }),
    [200, { event: id("evt", 2), ticket: id("tkt", 12), entries: 1 }],
    [200, { event: id("evt", 1), ticket: id("tkt", 30), entries: 1 }],
  ];
  node.answer = (path, body) => (path === "/scan" ? replies.shift() : online(path, body));
  assert.equal(await verdict(scanner, "Card"), "admitted");
  assert.equal((await scanner.scan({ code: "Unlisted" }, "in")).line.event, id("evt", 1));
  assert.deepEqual(
    scans(writes).map(({ event }) => event),
    [id("evt", 1), id("evt", 2), undefined],
  );
});

test("the search finds the number of an old order", () => {
  const place = { section: "Floor", row: "", seat: "", receipt: "K5F9QZ-1" };
  const tickets = ["ABC12", "2026-0417", undefined].map((old_order, at) =>
    listed(at, { ...place, old_order }),
  );
  const cases = { abc12: [0], "ABC12-2": [0], "2026-0417": [1], 12: [], "-7": [] };
  for (const [query, expected] of Object.entries(cases)) {
    const found = search(tickets, query, "row seat").map((one) => tickets.indexOf(one));
    assert.deepEqual(found, expected, query);
  }
});

test("the search finds the number under an old barcode, unless that code has ended", () => {
  const place = { section: "Floor", row: "", seat: "", receipt: "K5F9QZ-1" };
  const tickets = [
    withCodes("004417290031", "aZy_7-q"),
    withCodes("TK99X"),
    { ...withCodes("transferred"), epoch: 1 },
    { ...withCodes("refunded"), epoch: 1, state: "void" },
  ].map((old, at) => listed(at, { ...place, ...old }));
  for (const [query, expected] of [
    ["004417290031", [0]],
    [" 0044 1729 0031 ", [0]],
    ["0044-1729-0031", [0]],
    ["aZy_7-q", [0]],
    ["tk99x", [1]],
    ["0044172900", []],
    ["transferred", []],
    ["refunded", [3]],
  ]) {
    const found = search(tickets, query, "row seat").map((one) => tickets.indexOf(one));
    assert.deepEqual(found, expected, query);
  }
});
