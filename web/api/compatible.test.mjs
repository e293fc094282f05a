// The stable API still serves the clients of every release. docs/stability.md says what is stable.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";

const { compareOpenApi } = createRequire(import.meta.url)("api-smart-diff");
const file = (path) => new URL(`../../${path}`, import.meta.url);
const current = () => JSON.parse(readFileSync(file("docs/openapi.json")));
const INTERNAL = /Internal routes:.*/
  .exec(readFileSync(file("docs/stability.md")))[0]
  .match(/\/\w+/g);

function breakingChanges(before, after) {
  const isStable = ({ path: [part, route] }) =>
    part === "paths" && !INTERNAL.some((prefix) => `${route}/`.startsWith(`${prefix}/`));
  // The tool lets optional fields go, and some types change. We refuse unknown fields.
  const isBreaking = ({ type, action, path }) =>
    type === "breaking" ||
    (action === "remove" && path.at(-2) === "properties") ||
    (action === "replace" && path.at(-1) === "type");
  return compareOpenApi(before, after)
    .diffs.filter(isStable)
    .filter(isBreaking)
    .map(({ action, path }) => `${action} ${path.join(" ")}`);
}

for (const version of readdirSync(file("tests/data/corpus")))
  test(`nothing breaks a client of ${version}`, () => {
    const released = gunzipSync(readFileSync(file(`tests/data/corpus/${version}/openapi.json.gz`)));
    assert.deepEqual(breakingChanges(JSON.parse(released), current()), []);
  });

test("breaking changes are found, and others are not", () => {
  const changed = current();
  const { Block, BlockBody, GuestBody, PayBody } = changed.components.schemas;
  delete changed.paths["/takings"];
  delete PayBody.properties.name;
  GuestBody.required.push("name");
  BlockBody.properties.action.enum.pop();
  Block.properties.seats.type = "string";

  delete changed.paths["/cluster/rebalance"];
  PayBody.properties.added = Block.properties.added = { type: "string" };
  const found = breakingChanges(current(), changed);
  assert.equal(found.length, 5, found.join("\n"));
});
