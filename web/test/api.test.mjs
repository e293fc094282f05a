// Retries after lost responses, and readable error messages.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { Api, ApiError, explain, isPublicRead, newKey, timeFor } from "../src/shared/api.js";
import { backoff } from "../src/shared/backoff.js";
import "./support/english.mjs";
import "./support/seeded.mjs";

/** An API client with scripted responses: a status with a body, or an error to throw. */
function scripted(...answers) {
  const calls = [];
  const fetch = async (path, init) => {
    calls.push({ path, ...init });
    const answer = answers.shift();
    if (answer instanceof Error) throw answer;
    const [status, body, headers] = answer;
    return new Response(
      body === undefined ? null : typeof body === "string" ? body : JSON.stringify(body),
      { status, headers },
    );
  };
  let now = 0;
  const api = new Api({ fetch, sleep: async (ms) => (now += ms), clock: () => now, attempts: 4 });
  return { api, calls };
}

test("a request of unknown outcome is retried with the same key and body", async () => {
  const { api, calls } = scripted(
    new TypeError("lost"),
    [504, { code: "outcome_unknown" }],
    [503, { code: "no_quorum" }],
    [201, { id: "hld_1" }],
  );
  const answer = await api.post("/event/e/hold", { seats: [1] });
  assert.deepEqual([answer.id, answer.$status], ["hld_1", 201]);
  assert.equal(new Set(calls.map((call) => call.headers["Idempotency-Key"])).size, 1);
  assert.equal(new Set(calls.map((call) => call.body)).size, 1);
});

test("a definite refusal is not retried", async () => {
  const { api, calls } = scripted([409, { code: "seat_unavailable", conflicts: [{ index: 3 }] }]);
  const error = await api.post("/x", {}).catch((caught) => caught);
  assert.ok(error instanceof ApiError);
  assert.deepEqual(
    [error.code, error.unknown, error.problem.conflicts[0].index, calls.length],
    ["seat_unavailable", false, 3, 1],
  );
});

test("neither a wrong code nor a payment after too many declines is sent again", async () => {
  for (const [code, status] of Object.entries({
    wrong_code: 401,
    second_factor_required: 401,
    too_many_declines: 429,
  })) {
    const { api, calls } = scripted([status, { code }, { "Retry-After": "1" }]);
    api.renew = async () => true;
    await assert.rejects(api.post("/x", {}), { code, unknown: false });
    assert.equal(calls.length, 1);
  }
});

test("the last attempt's error says whether the request may have taken effect", async () => {
  const lost = [...Array(4)].map(() => new TypeError("lost"));
  assert.equal(
    (
      await scripted(...lost)
        .api.post("/x", {})
        .catch((caught) => caught)
    ).unknown,
    true,
  );
  const busy = [...Array(4)].map(() => [503, { code: "overloaded" }]);
  assert.equal(
    (
      await scripted(...busy)
        .api.post("/x", {})
        .catch((caught) => caught)
    ).unknown,
    false,
  );
  assert.equal(
    (
      await scripted([500, "<html>"])
        .api.post("/x", {})
        .catch((caught) => caught)
    ).unknown,
    true,
  );
  assert.equal(
    (
      await scripted(...lost)
        .api.get("/x")
        .catch((caught) => caught)
    ).unknown,
    false,
  );
});

test("a busy server does not hide that an earlier attempt may take effect", async () => {
  const down = [...Array(3)].map(() => [503, { code: "no_quorum" }]);
  const error = await scripted([504, { code: "outcome_unknown" }], ...down)
    .api.post("/x", {})
    .catch((caught) => caught);
  assert.equal(error.unknown, true);
  assert.match(error.message, /could not confirm/);
  const refused = await scripted([504, {}], [402, { code: "payment_declined" }])
    .api.post("/x", {})
    .catch((caught) => caught);
  assert.equal(refused.unknown, false);
});

test("retries end before the user has waited long", async () => {
  const attempts = async (seconds) => {
    const { api, calls } = scripted(
      ...[...Array(4)].map(() => [503, { code: "no_quorum" }, { "retry-after": seconds }]),
    );
    await assert.rejects(api.get("/x"), { code: "no_quorum" });
    return calls.length;
  };
  assert.deepEqual([await attempts("1"), await attempts("4"), await attempts("60")], [4, 3, 1]);
});

test("an expired token is renewed once", async () => {
  const { api, calls } = scripted([401, {}], [200, { ok: true }]);
  api.token = "old";
  api.renew = async () => ((api.token = null), true);
  assert.equal((await api.get("/user")).ok, true);
  assert.deepEqual(
    [calls[0].headers.Authorization, calls[1].headers.Authorization],
    ["Bearer old", undefined],
  );
  const refused = scripted([401, { code: "unauthenticated" }], [401, { code: "unauthenticated" }]);
  let asked = 0;
  refused.api.renew = async () => ++asked > 0;
  assert.equal((await refused.api.get("/user").catch((caught) => caught)).status, 401);
  assert.deepEqual([asked, refused.calls.length], [1, 2]);
  const wrong = scripted([401, { code: "bad_credentials" }]);
  wrong.api.renew = async () => assert.fail("a wrong password does not renew the token");
  assert.equal(
    (await wrong.api.post("/user/password", {}).catch((caught) => caught)).code,
    "bad_credentials",
  );
});

test("problems become readable messages", () => {
  assert.match(explain(402, { code: "payment_declined" }), /still held/);
  const errors = [
    { pointer: "/terms/sales_end", code: "invalid", detail: "must be before `until`" },
    { pointer: "/name", code: "too_long", detail: "must have at most 120 characters" },
    { pointer: "/areas/0/quantity", code: "out_of_range", detail: "must be from 1 to 50" },
  ];
  assert.equal(
    explain(422, { code: "validation_failed", errors }),
    "An entry is not valid. Check it, and try again. Use at most 120 characters. " +
      "Enter a number from 1 to 50.",
  );
  assert.match(
    explain(422, {
      code: "validation_failed",
      errors: [{ pointer: "/password", code: "too_common" }],
    }),
    /too easy to guess/,
  );
  assert.match(explain(409, { code: "limit_reached", limit: 6, current: 6 }), /6 tickets/);
  assert.match(explain(418, { code: "new_code", detail: "Because." }), /did not work/);
  assert.match(explain(502, {}), /try again/i);
});

test("the delay follows the server's Retry-After, or grows up to a bound", () => {
  const pauses = [0, 1, 2, 3, 20].map((attempt) => backoff(attempt, [4000, 120_000], "5", () => 0));
  assert.deepEqual(pauses, [5000, 5000, 8000, 16_000, 60_000]);
  assert.notEqual(newKey(), newKey());
  assert.match(newKey(), /^[0-9a-f]{32}$/);
});

test("only a refused write is said to have had no effect", async () => {
  const down = () => scripted([503, { code: "no_quorum" }]).api;
  await assert.rejects(down().post("/x", {}, { attempts: 1 }), { message: /system is down/ });
  await assert.rejects(down().get("/order/o", { attempts: 1 }), {
    message: /^The shop is not responding/,
  });
  await assert.rejects(scripted(new TypeError("lost")).api.post("/x", {}, { attempts: 1 }), {
    message: /may or may not/,
  });
});

test("a refusal says how long to wait", async () => {
  const { api, calls } = scripted([503, { code: "overloaded" }, { "retry-after": "40" }]);
  await assert.rejects(api.post("/x", {}), /in 40 seconds/);
  assert.equal(calls.length, 1);
});

test("the public reads of customers carry no token, and those of staff do", async () => {
  for (const [isCustomer, path, hasToken] of [
    [true, "/event/e?expand=venue", false],
    [true, "/event/e/hold/h", true],
    [false, "/event/e", true],
  ]) {
    const { api, calls } = scripted([200, {}]);
    await Object.assign(api, { token: "t", isCustomer }).get(path);
    assert.equal("Authorization" in calls[0].headers, hasToken, path);
  }
});

test("no read that needs an account counts as public", () => {
  const { paths } = JSON.parse(readFileSync(new URL("../../docs/openapi.json", import.meta.url)));
  const isOpen = (path) => paths[path].get.security.some((way) => Object.keys(way).length === 0);
  const reads = Object.keys(paths).filter((path) => paths[path].get && isPublicRead(path));
  assert.deepEqual(
    reads.filter((path) => !isOpen(path)),
    [],
  );
});

const limited = (seconds, code = "rate_limited") => [429, { code }, { "retry-after": seconds }];

test("a code waits for its limit for ten minutes, unless the user cancels", async () => {
  const { api, calls } = scripted(...Array(31).fill(limited(20)), [201, {}]);
  await assert.rejects(api.post("/x", {}, { onWait: (cancel) => cancel() }), /in 20 seconds/);
  await api.post("/x", {}, { onWait() {} });
  assert.ok(api.clock() >= 600_000);
  assert.deepEqual(calls[31].headers, calls[1].headers);
});

test("a slow limit is reported at once, with its time", async () => {
  const { api } = scripted(limited(1800), limited(28_800, "too_many_declines"));
  await assert.rejects(api.post("/x", {}, { onWait() {} }), /in 30 minutes/);
  await assert.rejects(api.post("/x", {}), /declined.*in 8 hours/);
  assert.equal(api.clock(), 0);
});

test("only a limit that the network shares suggests mobile data, however short its wait", async () => {
  const shared = (code) => [429, { code, reason: "shared_address" }, { "retry-after": 2 }];
  const { api } = scripted(shared("rate_limited"), shared("too_many_declines"), limited(1800));
  await assert.rejects(api.post("/x", {}, { attempts: 1 }), /in 2 seconds.*mobile data/);
  await assert.rejects(api.post("/x", {}), /declined.*mobile data/);
  await assert.rejects(api.post("/x", {}), /in 30 minutes\.$/);
});

test("after a code, however late, the request is repeated with the same key and body", async () => {
  const refusal = [403, { code: "step_up_required" }];
  const { api, calls } = scripted(refusal, [503, {}], [201, {}], [504, {}], refusal);
  api.stepUp = () => api.sleep(60_000).then(() => true);
  await api.post("/key", { name: "Shop" });
  assert.equal(new Set(calls.map((call) => call.headers["Idempotency-Key"] + call.body)).size, 1);

  api.stepUp = async () => false;
  await assert.rejects(api.post("/key", {}), { code: "step_up_required", unknown: true });
});

test("the time for a request grows with its upload", () => {
  assert.equal(timeFor(), 15_000);
  // At 100 kbit/s, and then five minutes for the work.
  const file = new Blob([new Uint8Array(2_000_000)]);
  assert.ok(timeFor(file) >= 160_000 + 300_000);
  assert.ok(timeFor("x".repeat(2_000_000)) >= 160_000 + 15_000);
});
