// Which messages are applied, what the client requests after a gap, and how it reconnects.

import assert from "node:assert/strict";
import { mock, test } from "node:test";

import { judge, LiveSeats, reconnectDelay } from "../src/shared/sale/live.js";
import "./support/seeded.mjs";

test("a delta is applied only without a gap", () => {
  assert.equal(judge(100, { type: "delta", prev: 100, rev: 105 }), "apply");
  assert.equal(judge(100, { type: "delta", prev: 90, rev: 105 }), "apply");
  assert.equal(judge(100, { type: "delta", prev: 90, rev: 100 }), "skip");
  assert.equal(judge(100, { type: "delta", prev: 101, rev: 105 }), "ask");
  assert.equal(judge(100, { type: "snapshot", rev: 100 }), "snapshot");
  assert.equal(judge(100, { type: "snapshot", rev: 99 }), "skip");
  assert.equal(judge(100, { type: "resync" }), "resync");
  assert.equal(judge(100, { type: "something-new" }), "other");
});

/** A connection whose socket and timers the test controls. */
mock.timers.enable({ apis: ["setTimeout"] });

function connect(start = 0) {
  const state = { rev: start, sent: [], applied: [], waits: [], sockets: [] };
  state.page = new EventTarget();
  const handlers = {
    rev: () => state.rev,
    snapshot: (message) => (
      (state.rev = message.rev),
      state.applied.push(`snapshot ${message.rev}`)
    ),
    delta: (message) => ((state.rev = message.rev), state.applied.push(`delta ${message.rev}`)),
  };
  const open = () => {
    const socket = { send: (text) => state.sent.push(JSON.parse(text)), close: () => {} };
    state.sockets.push(socket);
    return socket;
  };
  state.live = new LiveSeats("evt_x", handlers, {
    open,
    page: state.page,
    later: (run, ms) => state.waits.push({ run, ms }),
  });
  state.give = (message) => state.sockets.at(-1).onmessage({ data: JSON.stringify(message) });
  return state;
}

test("after a gap, the client requests a delta once, then a snapshot", () => {
  const state = connect(100);
  state.sockets[0].onopen();
  state.give({ type: "delta", prev: 100, rev: 101 });
  state.give({ type: "delta", prev: 103, rev: 104 });
  state.give({ type: "delta", prev: 104, rev: 105 });
  state.give({ type: "snapshot", rev: 105 });
  state.give({ type: "delta", prev: 105, rev: 106 });
  assert.deepEqual(state.sent, [
    { type: "subscribe", since: 100 },
    { type: "subscribe", since: 101 },
    { type: "subscribe" },
  ]);
  assert.deepEqual(state.applied, ["delta 101", "snapshot 105", "delta 106"]);
});

test("after a resync, the next snapshot is applied regardless of its revision", () => {
  const state = connect(100);
  state.sockets[0].onopen();
  state.give({ type: "resync" });
  state.give({ type: "delta", prev: 120, rev: 121 });
  state.give({ type: "snapshot", rev: 98 });
  state.give({ type: "delta", prev: 98, rev: 99 });
  state.give({ type: "snapshot", rev: 90 });
  assert.deepEqual(state.applied, ["snapshot 98", "delta 99"]);
  assert.equal(state.sent.length, 1, "the server sends the snapshot without a request");
});

test("a lost connection resumes from the last revision, with growing delays", () => {
  const state = connect(7);
  state.sockets[0].onopen();
  state.sockets[0].onclose({ code: 1006 });
  state.waits[0].run();
  state.sockets[1].onclose({ code: 1006 });
  assert.equal(state.sockets.length, 2);
  assert.ok(state.waits[1].ms >= 500 && state.waits[0].ms <= 500);
  state.waits[1].run();
  state.sockets[2].onopen();
  assert.deepEqual(state.sent.at(-1), { type: "subscribe", since: 7 });
});

test("a draining node sets the reconnect delay, and some close codes are final", () => {
  const state = connect();
  state.give({ type: "bye", reason: "draining", reconnect_ms: [500, 600] });
  state.sockets[0].onclose({ code: 1012 });
  assert.ok(state.waits[0].ms >= 500 && state.waits[0].ms <= 600);
  state.waits[0].run();
  state.sockets[1].onclose({ code: 4404 });
  assert.equal(state.waits.length, 1);
});

test("a socket that dies without a close is replaced within a minute", () => {
  const state = connect(7);
  state.sockets[0].onopen();
  for (let beats = 0; beats < 5; beats++) {
    mock.timers.tick(20_000);
    state.give({ type: "delta", prev: 7, rev: 7, set: [] });
  }
  assert.equal(state.waits.length, 0, "a quiet sale keeps its socket");

  mock.timers.tick(45_000);
  assert.ok(state.waits[0].ms <= 500);
  state.waits[0].run();
  state.sockets[1].onopen();
  assert.deepEqual(state.sent.at(-1), { type: "subscribe", since: 7 });
});

test("a phone that wakes up or is online again connects at once, and only once", () => {
  const state = connect(7);
  state.sockets[0].onclose({ code: 1006 });
  state.page.dispatchEvent(new Event("online"));
  state.waits[0].run();
  assert.equal(state.sockets.length, 2);
  state.page.dispatchEvent(new Event("visibilitychange"));
  assert.equal(state.sockets.length, 3);
  assert.equal(state.sockets[1].onclose, null, "the old socket causes no retry");

  state.live.close();
  state.page.dispatchEvent(new Event("online"));
  mock.timers.tick(60_000);
  assert.deepEqual([state.sockets.length, state.waits.length], [3, 1]);
});

test("delays double with jitter and are bounded", () => {
  assert.deepEqual(
    [
      reconnectDelay(0, () => 0),
      reconnectDelay(0, () => 1),
      reconnectDelay(3, () => 0),
      reconnectDelay(30, () => 1),
    ],
    [250, 500, 2000, 10_000],
  );
});
