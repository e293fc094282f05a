// The waiting page: its computations, and the way of a person through it, with scripted responses
// and without a browser.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { t } from "../src/shared/texts.js";
import { before } from "../src/wait/draw.js";
import { about, pause, priceNote, prices, tell } from "../src/wait/status.js";
import "./support/english.mjs";
import "./support/seeded.mjs";

process.env.TZ = "UTC";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const page = read("../templates/wait/page.html");
let visits = 0;
const load = () => import(`../src/wait/wait.js?${visits++}`);

test("ranks follow from positions", () => {
  assert.equal(before("0000000000000000", 1000), 0);
  assert.equal(before("4000000000000000", 1000), 500);
  assert.equal(before("7fffffffffffffff", 9_900_000), 9_899_999);
  assert.equal(before("8000000000000005", 9_900_000), 9_900_005);
  assert.deepEqual([0, 7, 19, 104, 62_667, 99_999].map(about), [0, 7, 15, 100, 60_000, 95_000]);
});

test("pages ask more often when their turn is near, and spread around an opening", () => {
  assert.deepEqual(
    [0, 1].map((random) => pause(10, [], 30, random)),
    [5, 6.25],
  );
  assert.deepEqual(
    [0, 1].map((random) => pause(600, [], 30, random)),
    [50, 62.5],
  );
  assert.deepEqual(
    [0, 1].map((random) => pause(Infinity, [], 30, random)),
    [96, 120],
  );
  assert.deepEqual(
    [0, 0.5, 1].map((random) => pause(Infinity, [-500, NaN, 40], 30, random)),
    [40, 55, 70],
  );
  assert.equal(pause(Infinity, [7200], 30, 0), 96);
  assert.deepEqual(
    [0, 30].map((spread) => pause(Infinity, [-1], spread, 0)),
    [5, 30],
    "the last look came too early",
  );
});

test("people learn how far prices can move", () => {
  const note = (bounds) => priceNote({ currency: "EUR", decimals: 2, bounds });
  assert.equal(note(undefined), "");
  assert.match(note({ min: 4000, max: 8050 }), /rise and fall between €40 and €80.50/);
  assert.match(note({ min: 0, max: 2000, tiers: true }), /in steps between €0 and €20/);
});

test("prices are written with the decimals of the currency", () => {
  assert.equal(prices({ min: 4500, max: 18_950, currency: "EUR" }, 2), "€45 to €189.50");
  assert.equal(prices({ min: 9000, max: 9000, currency: "JPY" }, 0), "¥9,000");
  assert.equal(prices({ min: 0, max: 0, currency: "EUR" }, 2), "Free");
});

const now = Date.parse("2026-12-18T20:10:00Z");
const event = {
  colors: { background: "#141414", text: "#ffffff" },
  object: "event",
  name: "Midnight Radio",
  on_sale_at: "2026-12-18T20:00:00Z",
  starts_at: "2027-03-01T19:00:00Z",
  starts_local: "2027-03-01T20:00:00+01:00",
  venue: { name: "Arena", city: "Hamburg" },
  prices: [{ decimals: 2 }],
  per_user_limit: 8,
};
const queue = {
  object: "queue",
  state: "open",
  sale: "on_sale",
  count: 10_000_000,
  early: 9_900_000,
  distinct: 9_899_870,
  threshold: "0000000000000000",
  per_minute: 1800,
  free: 94_000,
  price: { min: 4500, max: 18_900, currency: "EUR" },
  incarnation: 0,
  kept: 0,
  as_of: new Date().toISOString(),
  closes_at: "2026-12-18T19:50:00Z",
};
const terms = {
  object: "queue_draw",
  closes_at: "2026-12-18T19:50:00Z",
  identities: ["account", "mail"],
  rate_max: 1000,
  session_s: 600,
  spread_s: 30,
  commitment: "c0",
};
const at = (position) => ({ place: { number: 5, person: "05", position } });
const told = (own, changes = {}, more = {}) =>
  tell({ queue: { ...queue, ...changes }, terms: { ...terms, ...more }, event, own, now });

test("places that are kept for a bundle are not gone", () => {
  const lent = { ...event, sale: { lent: { until: "2026-12-20T19:00:00Z" } } };
  const own = at("0100000000000000");
  const { text } = tell({ queue: { ...queue, free: 0 }, terms, event: lent, own, now });
  assert.match(text, /^The free places are kept .* until 20 Dec/);
});

test("people learn their real chances", () => {
  const far = told(at("296d6c4b671b9615"));
  assert.equal(far.title, "You are number 3,204,112");
  assert.equal(
    far.text,
    "94,000 tickets are left. Numbers above 60,000 rarely get one. 3,204,111 people are before you.",
  );
  const near = told(at("0100000000000000"), { threshold: "00e0000000000000", free: 20_000 });
  assert.equal(near.title, "You are number 77,343");
  assert.equal(
    near.text,
    "20,000 tickets are left. Numbers up to about 80,000 usually get one. " +
      "9,668 people are before you, which takes about 5 minutes.",
  );
  assert.ok(near.share > 0.87 && near.share < 0.88 && Math.round(near.wait) === 322);
  assert.match(told(at("0100000000000000"), { free: 0 }).text, /^Nothing is left at the moment/);
  assert.match(
    told(at("0100000000000000"), { sale: "scheduled", state: "ready" }).text,
    /Tickets go on sale at 18 Dec, 20:00 \S+\.$/,
  );
  assert.match(
    told(at("0100000000000000"), { state: "paused" }).text,
    /Nobody loses their place\.$/,
  );
  assert.equal(
    told(at("8000000000000063")).title,
    "You are number 9,899,970",
    "late joiners are behind the draw",
  );
});

test("pages do not ask more often while the queue stands still", () => {
  const seconds = (changes) =>
    pause(told(at("0100000000000000"), { per_minute: 0, ...changes }).wait, [], 30, 0);
  assert.deepEqual(
    [{}, { free: 0 }, { state: "paused" }].map(seconds).map(Math.round),
    [6, 96, 96],
  );
});

test("people learn what they can do", () => {
  const early = { state: "joining", distinct: 0, count: 9_900_000, sale: "scheduled" };
  assert.deepEqual([told({}, early).title, told({}, early).can], ["Join the queue", "join"]);
  assert.match(told({}, early).text, /^At 18 Dec, 19:50 \S+, a draw decides/);
  assert.match(
    told({}).text,
    /^You are number 9,999,871 if you join now\. 94,000 tickets are left\. Numbers above 60,000/,
  );
  assert.deepEqual(
    [told(at(), early).title, told(at(), early).can],
    ["You are in the queue", undefined],
  );
  const drawing = { ...early, state: "drawing" };
  assert.match(
    told(at(), drawing, { beacon: "drand quicknet" }).text,
    /^Now comes the draw\. It uses .* \(drand quicknet\) that nobody knows yet\.$/,
  );
  assert.match(
    told(at(), { ...drawing, beacon_late: true }, { beacon: "drand quicknet" }).text,
    /\(drand quicknet\), which is late\.$/,
  );
  assert.match(told(at(), drawing).text, /It takes place in a moment\.$/);
  const turn = told(at("0000000000000005"), { threshold: "0000000000000006" });
  assert.deepEqual([turn.title, turn.can], ["It is your turn", "enter"]);
  assert.match(turn.text, /^You have 10 minutes/);
  for (const change of [
    { sale: "paused" },
    { threshold: "0000000000000005" },
    { state: "paused", threshold: "0000000000000005" },
  ]) {
    assert.notEqual(
      told(at("0000000000000005"), { threshold: "0000000000000006", ...change }).can,
      "enter",
    );
  }
  assert.equal(told(at(), { state: "drained", threshold: "ffffffffffffffff" }).can, "enter");
  assert.equal(
    told(at(), { state: "paused", threshold: "ffffffffffffffff" }).can,
    "enter",
    "drained before the draw, then paused",
  );
  const session = { until: "2026-12-18T20:15:00Z" };
  assert.deepEqual(
    [told({ session }).can, told({ session: { until: "2026-12-18T20:05:00Z" } }).can],
    ["choose", "join"],
  );
  assert.deepEqual(
    [told({}, { sale: "closed" }).isOver, told({}, { sale: "cancelled" }).isOver],
    [true, true],
  );
});

/**
 * Opens the page. `server` answers requests such as `GET /event/evt_1/queue` with a
 * status, a body and headers.
 */
async function visit(server, stored = new Map(), hash = "") {
  const elements = new Map();
  for (const [tag, id] of page.matchAll(/<[^>]* id="(\w[\w-]*)"[^>]*>/g)) {
    elements.set(id, {
      hidden: / hidden>/.test(tag),
      disabled: false,
      value: "",
      textContent: "",
      style: {},
      focus: () => {},
      addEventListener: () => {},
    });
  }
  const timers = [];
  const sent = [];
  const went = [];
  const listeners = {};
  const real = globalThis.setTimeout;
  Object.assign(globalThis, {
    document: {
      documentElement: {},
      querySelectorAll: () => [],
      getElementById: (id) => elements.get(id),
      addEventListener: () => {},
      hidden: false,
    },
    location: {
      pathname: "/event/evt_1/wait",
      hash,
      assign: (url) => went.push(url),
      replace: (url) => went.push(url),
    },
    history: {
      replaceState: (_, __, url) =>
        assert.equal(url, "/event/evt_1/wait", "a proof does not stay in the history"),
    },
    localStorage: {
      getItem: (key) => stored.get(key) ?? null,
      setItem: (key, value) => stored.set(key, value),
    },
    addEventListener: (name, listener) => (listeners[name] = listener),
    setTimeout: (run, ms) => timers.push({ run, seconds: ms / 1000 }),
    fetch: async (path, { method, body, headers }) => {
      const name = `${method} ${path}`;
      sent.push([name, body && JSON.parse(body), headers["Boxoffice-Pass"]].filter(Boolean));
      const [status, answer, more] = server(name, body && JSON.parse(body));
      return new Response(JSON.stringify(answer), { status, headers: more });
    },
  });
  /** Lets everything run that does not wait for a timer. */
  const settle = async () => {
    for (let turn = 0; turn < 40; turn++) await new Promise(setImmediate);
  };
  await load();
  await settle();
  return {
    stored,
    sent,
    went,
    shown: (id) => !elements.get(id).hidden && elements.get(id).textContent,
    async submit(fields = {}) {
      for (const [id, value] of Object.entries(fields)) {
        assert.equal(elements.get(id).disabled, false, `${id} can be filled in`);
        elements.get(id).value = value;
      }
      elements.get("form").onsubmit({ preventDefault: () => {} });
      await settle();
    },
    /** Another tab changes the storage. */
    storedElsewhere(key, value) {
      stored.set(key, value);
      listeners.storage({ key });
    },
    /** Ends the last wait. Returns its length. */
    async later() {
      const { run, seconds } = timers.pop();
      run();
      await settle();
      return seconds;
    },
    close() {
      globalThis.setTimeout = real;
      delete globalThis.document;
    },
  };
}

/**
 * A server whose queue can be changed. `answers` has further responses, or
 * functions that return them.
 */
function serverOf(state, answers = {}) {
  return (name, body) => {
    const answer = answers[name];
    if (answer) return typeof answer === "function" ? answer(body) : answer;
    const { closes_at } = { ...queue, ...state.terms };
    if (name === "GET /event/evt_1/queue")
      return [200, { ...queue, ...state, closes_at, as_of: new Date().toISOString() }];
    if (name === "GET /event/evt_1/queue/draw") return [200, { ...terms, ...state.terms }];
    assert.equal(name, "GET /event/evt_1?expand=venue");
    return [200, event];
  };
}

const inTurn =
  (...list) =>
  () =>
    list.shift();
const session = [200, { object: "queue_session", pass: "inside", until: "2999-01-01T00:00:00Z" }];
const place = (number, more) => [
  200,
  { object: "queue_place", person: "05", number, early: true, incarnation: 0, ...more },
];
const refused = (status, code, more) => [status, { code, detail: `${code}.`, ...more }];

test("a person joins by mailed code, finds the place again, and enters as a guest", async () => {
  const state = { state: "joining", distinct: 0 };
  const mail = (body) =>
    body.code ? [200, { object: "queue_pass", pass: "ada" }] : [202, { object: "queue_code" }];
  const first = await visit(
    serverOf(state, {
      "POST /event/evt_1/queue/pass": mail,
      "POST /event/evt_1/queue/join": place(5),
    }),
  );
  assert.deepEqual(
    [first.shown("title"), first.shown("go"), first.shown("name")],
    ["Join the queue", "Send me a code", "Midnight Radio"],
  );
  await first.submit({ email: "ada@example.com" });
  assert.equal(first.shown("go"), "Join the queue");
  await first.submit({ code: "abcde fghjk" });
  assert.deepEqual(
    [first.shown("title"), first.shown("form"), first.shown("error")],
    ["You are in the queue", false, ""],
  );
  assert.deepEqual(first.sent.slice(-2), [
    ["POST /event/evt_1/queue/pass", { email: "ada@example.com", code: "abcde fghjk" }],
    ["POST /event/evt_1/queue/join", "ada"],
  ]);
  first.close();

  const unknown = refused(401, "unauthenticated");
  const answers = {
    "POST /event/evt_1/queue/enter": inTurn(unknown, unknown, session),
    "POST /session/refresh": unknown,
    "POST /user/guest": [201, { object: "session", user: { id: "usr_1" } }],
  };
  const later = await visit(serverOf(state, answers), first.stored);
  assert.equal(later.shown("title"), "You are in the queue");
  Object.assign(state, { state: "drained", threshold: "ffffffffffffffff" });
  await later.later();
  assert.deepEqual(
    [later.shown("title"), later.shown("live").split(".")[0]],
    ["It is your turn", "It is your turn"],
  );
  await later.submit();
  assert.deepEqual([later.went, later.shown("error")], [["/e/evt_1/seats"], ""]);
  assert.deepEqual(
    later.sent.find(([name]) => name === "POST /user/guest"),
    ["POST /user/guest", { email: "ada@example.com" }],
  );
  assert.deepEqual(
    [
      JSON.parse(later.stored.get("boxoffice.queue.evt_1")).session.pass,
      later.stored.get("boxoffice.user"),
    ],
    ["inside", '{"id":"usr_1"}'],
  );
  later.close();
});

test("a link contains a proof, which the person confirms", async () => {
  const joining = inTurn(
    [503, { code: "overloaded" }, { "retry-after": "10" }],
    place(9, { position: "8000000000000009" }),
  );
  const answers = {
    "POST /event/evt_1/queue/pass": [200, { object: "queue_pass", pass: "fan" }],
    "POST /event/evt_1/queue/join": joining,
  };
  const stored = new Map([
    ["boxoffice.queue.evt_1", JSON.stringify({ pass: "ada", place: { ...place(1)[1], life: 0 } })],
  ]);
  const seen = await visit(serverOf({}, answers), stored, "#name=fan+17&signature=ab");
  assert.deepEqual([seen.shown("title"), seen.shown("go")], ["Join the queue", "Join the queue"]);
  assert.match(seen.shown("text"), /You join as fan 17\.$/);
  assert.equal(
    JSON.parse(stored.get("boxoffice.queue.evt_1")).pass,
    "ada",
    "the present place is kept until then",
  );
  await seen.submit();
  assert.deepEqual(seen.sent.find(([name]) => name.endsWith("/pass"))[1], {
    partner: { name: "fan 17", signature: "ab" },
  });
  assert.equal(seen.shown("go"), "One moment ...");
  assert.match(seen.shown("note"), /^Many people are here right now. Trying again in 1\d seconds/);
  // The node said when to ask again.
  const seconds = await seen.later();
  assert.ok(seconds >= 10 && seconds <= 15, `${seconds} s`);
  assert.deepEqual([seen.shown("title"), seen.shown("note")], ["You are number 9,899,880", ""]);
  seen.close();
});

test("during a backlog of codes, the page asks less and less often", async () => {
  const answers = {
    "POST /event/evt_1/queue/pass": () => [503, { code: "overloaded" }, { "retry-after": "5" }],
  };
  const seen = await visit(serverOf({}, answers), new Map(), "#name=fan&signature=ab");
  await seen.submit();
  const asked = () => seen.sent.filter(([name]) => name.endsWith("/pass")).length;
  while (asked() < 5) await seen.later();
  assert.match(seen.shown("note"), /in [3-6]\d seconds/);
  seen.close();
});

test("a person refused during an outage joins after it, and sees the later close", async () => {
  const state = { state: "joining", distinct: 0 };
  const outage = refused(503, "no_quorum");
  const answers = { "POST /event/evt_1/queue/join": inTurn(outage, outage, outage, place(5)) };
  const stored = new Map([["boxoffice.queue.evt_1", JSON.stringify({ pass: "ada" })]]);
  const seen = await visit(serverOf(state, answers), stored);
  assert.match(seen.shown("text"), /^At 18 Dec, 19:50 \S+, a draw/);
  await seen.submit();
  // The close moves by four times the outage, and by at least 10 seconds.
  for (let outage = 0, left = 3; left > 0; left--) {
    const seconds = await seen.later();
    assert.ok(seconds <= Math.max(10, 4 * outage), `${seconds} s after ${outage} s`);
    outage += seconds;
  }
  assert.deepEqual([seen.shown("title"), seen.shown("error")], ["You are in the queue", ""]);
  state.terms = { closes_at: "2026-12-18T19:55:00Z" };
  await seen.later();
  assert.match(seen.shown("text"), /^At 18 Dec, 19:55 \S+, a draw/);
  assert.match(seen.shown("draw"), /^18 Dec, 19:55 \S+$/);
  seen.close();
});

test("a link that is not valid changes nothing", async () => {
  const stored = new Map([
    [
      "boxoffice.queue.evt_1",
      JSON.stringify({
        pass: "ada",
        place: { ...place(1)[1], position: "8000000000000001", life: 0 },
      }),
    ],
  ]);
  const wrong = refused(422, "validation_failed", {
    errors: [{ pointer: "/code", code: "wrong_code", detail: "must be the code from the e-mail" }],
  });
  const seen = await visit(
    serverOf({}, { "POST /event/evt_1/queue/pass": wrong }),
    stored,
    "#email=eve%40example.com&code=x",
  );
  assert.match(seen.shown("text"), /You join as eve@example\.com\.$/);
  await seen.submit();
  assert.deepEqual(
    [seen.shown("title"), seen.shown("error")],
    ["You are number 9,899,872", "That is not the code from the e-mail."],
  );
  seen.close();
});

const KEY = "boxoffice.queue.evt_1";
const keptAt = (number, life, more) =>
  JSON.stringify({ pass: "ada", place: { ...place(number, more)[1], life } });

test("after a restore, everyone finds their place again, until that succeeds", async () => {
  // The first of two restores lost number 6, although the second one kept 7 joins.
  const restored = { state: "joining", distinct: 0, incarnation: 2, kept: 7 };
  const joining = inTurn(
    refused(409, "wrong_state", { reason: "queue_full" }),
    place(8, { incarnation: 2 }),
  );
  const seen = await visit(
    serverOf(restored, { "POST /event/evt_1/queue/join": joining }),
    new Map([[KEY, keptAt(6, 0)]]),
  );
  const progress = () => [
    seen.sent.filter(([name]) => name === "POST /event/evt_1/queue/join").length,
    JSON.parse(seen.stored.get(KEY)).place.number,
    seen.shown("error"),
  ];
  assert.deepEqual(progress(), [1, 6, "The queue is full."]);
  await seen.later();
  assert.deepEqual(progress(), [2, 8, ""]);
  await seen.later();
  assert.deepEqual(progress(), [2, 8, ""], "once is enough");
  seen.close();
});

test("a pass that a restored cluster refuses takes its place with it", async () => {
  const answers = { "POST /event/evt_1/queue/join": refused(422, "validation_failed") };
  const seen = await visit(serverOf({ incarnation: 1 }, answers), new Map([[KEY, keptAt(6, 0)]]));
  assert.deepEqual([seen.shown("title"), seen.shown("go")], ["Join the queue", "Send me a code"]);
  seen.close();
});

test("each tab reads the terms again after a restore", async () => {
  const state = { state: "joining", distinct: 0 };
  const seen = await visit(
    serverOf(state, { "POST /event/evt_1/queue/join": place(6) }),
    new Map([[KEY, keptAt(6, 0)]]),
  );
  // Another tab has already found the place again.
  seen.storedElsewhere(KEY, keptAt(6, 1));
  Object.assign(state, { incarnation: 1, terms: { closes_at: "2026-12-18T20:30:00Z" } });
  for (const poll of [1, 2]) {
    await seen.later();
    assert.match(seen.shown("draw"), /^18 Dec, 20:30 \S+$/);
    assert.equal(seen.sent.filter(([name]) => name.endsWith("/draw")).length, 2, `poll ${poll}`);
  }
  seen.close();
});

test("a person who has entered continues on another device", async () => {
  const answers = {
    "POST /event/evt_1/queue/pass": [200, { object: "queue_pass", pass: "ada" }],
    "POST /event/evt_1/queue/join": place(5, { position: "0000000000000000" }),
  };
  const seen = await visit(
    serverOf({ threshold: "0000000000000002" }, answers),
    new Map(),
    "#email=ada%40example.com&code=x",
  );
  await seen.submit();
  assert.equal(seen.shown("go"), "Enter and choose tickets");
  seen.close();
});

test("during a pause, only a person who has entered continues on another device", async () => {
  const state = { state: "paused", threshold: "0000000000000002" };
  const open = (answer) =>
    visit(
      serverOf(state, { "POST /event/evt_1/queue/enter": answer }),
      new Map([[KEY, keptAt(5, 0, { position: "0000000000000001" })]]),
    );
  const inside = await open(session);
  assert.deepEqual(
    [inside.shown("title"), inside.shown("go")],
    ["The queue is paused", "Enter and choose tickets"],
  );
  await inside.submit();
  assert.deepEqual([inside.went, inside.shown("error")], [["/e/evt_1/seats"], ""]);
  inside.close();

  const outside = await open(refused(409, "not_your_turn", { reason: "paused" }));
  await outside.submit();
  assert.deepEqual(
    [outside.went, outside.shown("title"), outside.shown("error")],
    [[], "The queue is paused", "The queue is paused. Nobody loses their place."],
  );
  state.state = "open";
  assert.ok((await outside.later()) < 7, "the page soon notices the end of the pause");
  assert.deepEqual([outside.shown("title"), outside.shown("error")], ["It is your turn", ""]);
  outside.close();
});

test("an account joins without a code, unless it is logged out", async () => {
  const known = (role = "customer") => new Map([["boxoffice.user", JSON.stringify({ role })]]);
  const answers = {
    "POST /event/evt_1/queue/pass": [200, { object: "queue_pass", pass: "ada" }],
    "POST /event/evt_1/queue/join": place(5),
  };
  const state = { state: "joining", distinct: 0 };
  const logIn = (role) => ({
    ...answers,
    "POST /session/refresh": [200, { object: "session", user: { email: "ada@example.com", role } }],
  });
  const ada = await visit(serverOf(state, logIn("customer")), known());
  assert.deepEqual(
    [ada.shown("go"), ada.shown("other")],
    ["Join with your account", "Join in another way"],
  );
  await ada.submit();
  assert.deepEqual(
    [ada.shown("title"), JSON.parse(ada.stored.get("boxoffice.queue.evt_1")).email],
    ["You are in the queue", "ada@example.com"],
  );
  ada.close();
  const guest = await visit(serverOf(state, logIn("guest")), known());
  await guest.submit();
  assert.deepEqual(
    [guest.shown("error"), guest.shown("go")],
    ["You are not logged in.", "Send me a code"],
  );
  guest.close();
  const buyer = await visit(serverOf(state), known("guest"));
  assert.equal(buyer.shown("go"), "Send me a code", "a guest has no account");
  buyer.close();
});

test("a turn that is over leads to the end of the queue", async () => {
  const stored = new Map([
    [
      "boxoffice.queue.evt_1",
      JSON.stringify({
        pass: "ada",
        place: { ...place(1)[1], position: "0000000000000001", life: 0 },
      }),
    ],
  ]);
  const answers = {
    "POST /event/evt_1/queue/enter": refused(409, "not_in_queue", { reason: "not_in_queue" }),
    "POST /event/evt_1/queue/join": place(20, { position: "8000000000000020" }),
  };
  const seen = await visit(serverOf({ threshold: "0000000000000002" }, answers), stored);
  assert.equal(seen.shown("title"), "It is your turn");
  await seen.submit();
  assert.deepEqual(
    [seen.shown("title"), seen.shown("go"), seen.shown("error")],
    ["Join the queue", "Join the queue", t("wait-error-not_in_queue")],
  );
  await seen.submit();
  assert.deepEqual([seen.shown("title"), seen.shown("error")], ["You are number 9,899,903", ""]);
  seen.close();
});

test("with no ordinary seats left, the page says so and leads to the waiting list", async () => {
  const state = {};
  const seen = await visit(
    serverOf(state),
    new Map([[KEY, keptAt(6, 0, { position: "0000000000000005" })]]),
  );
  assert.equal(seen.shown("waitlist"), false);
  for (const [threshold, title] of [
    ["0000000000000000", "You are number 1"],
    ["0000000000000006", "It is your turn"],
  ]) {
    Object.assign(state, { free: 0, threshold });
    await seen.later();
    assert.equal(seen.shown("title"), title);
    assert.match(
      seen.shown("text"),
      /^Nothing is left at the moment, except perhaps accessible places\. .* waiting list first\./,
    );
    assert.notEqual(seen.shown("waitlist"), false);
  }
  seen.close();
});

test("an event without a queue shows its page", async () => {
  const seen = await visit((name) =>
    name.includes("queue") ? refused(404, "not_found") : [200, event],
  );
  assert.deepEqual(seen.went, ["/e/evt_1"]);
  seen.close();
});
