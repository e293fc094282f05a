// What organisers choose for a queue, and what they read about it.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

process.env.TZ = "Asia/Tokyo";
const time_zone = "America/New_York";

await import("./support/english.mjs");
const { PROOFS, proposedEnd, stage, termsOf } = await import("../src/console/event/queue-terms.js");

const BEACON = "drand quicknet";

const { schemas } = JSON.parse(
  readFileSync(new URL("../../docs/openapi.json", import.meta.url), "utf8"),
).components;

test("every proof of identity can be chosen", () => {
  assert.deepEqual(Object.keys(PROOFS), schemas.QueueBody.properties.identities.items.enum);
  assert.deepEqual(
    Object.keys(PROOFS).filter((name) => PROOFS[name]),
    ["account", "mail"],
    "the defaults of the API",
  );
});

test("the form becomes the terms of a queue", () => {
  const form = new FormData();
  for (const [name, value] of Object.entries({
    closes_at: "2026-12-18T14:50",
    active_max: "5000",
    rate_max: "300",
    beacon: "on",
  }))
    form.set(name, value);
  for (const name of ["mail", "partner"]) form.append("identities", name);
  const terms = {
    closes_at: "2026-12-18T19:50:00.000Z",
    identities: ["mail", "partner"],
    active_max: 5000,
    rate_max: 300,
  };
  assert.deepEqual(termsOf(form, time_zone), { ...terms, beacon: BEACON });
  form.delete("beacon");
  const sent = JSON.parse(JSON.stringify(termsOf(form, time_zone)));
  assert.deepEqual(sent, terms, "without a beacon, there is no such field");
  assert.ok(Object.keys(sent).every((name) => name in schemas.QueueBody.properties));
});

test("early joining ends some minutes before the sale opens", () => {
  const now = Date.parse("2026-12-18T19:00:00Z");
  assert.equal(
    proposedEnd({ on_sale_at: "2026-12-18T20:00:00Z", time_zone }, now),
    "2026-12-18T14:50",
    "in the venue's time zone",
  );
  assert.equal(
    proposedEnd({ on_sale_at: "2026-12-18T19:05:00Z", time_zone }, now),
    "2026-12-18T14:10",
  );
  assert.equal(proposedEnd({ time_zone }, now), "2026-12-18T14:10");
});

test("each state is explained", () => {
  const closes_at = "2026-12-18T19:50:00Z";
  const terms = { beacon: BEACON };
  const titles = schemas.Queue.properties.state["x-extensible-enum"].map((state) =>
    stage({ closes_at, state }, terms),
  );
  assert.ok(titles.length > 5 && titles.every(([title, text]) => title.includes(" ") && text));
  assert.match(
    stage({ closes_at, state: "joining" }, terms, time_zone)[1],
    /before Fri 18 Dec( 2026)?, 14:50 (EST|GMT-5) takes part/,
  );
  assert.match(
    stage({ closes_at, state: "drawing" }, terms)[1],
    /\(drand quicknet\), which is published about a minute/,
  );
  assert.deepEqual(stage({ closes_at, state: "drawing", beacon_late: true }, terms), [
    "The draw is waiting",
    "It needs a public random number (drand quicknet), which is late. " +
      "Nobody enters before the draw.",
  ]);
  assert.match(
    stage({ closes_at, state: "drawing" }, { ...terms, beacon: undefined })[1],
    /^It takes some seconds/,
  );
});
