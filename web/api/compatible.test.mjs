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

/** The tool compares these lists by position. As keys, their values can move, but not go. */
function withSets(document) {
  const asSet = (values) => Object.fromEntries(values.map((one) => [JSON.stringify(one), true]));
  return JSON.parse(JSON.stringify(document), (_, value) => {
    const list = value?.["x-extensible-enum"] ?? value?.security;
    return Array.isArray(list) ? { ...value, "x-set": asSet(list) } : value;
  });
}

/** Whether a parameter's pattern only gained alternatives, as from `(a|b)` to `(a|b|c)`. */
function acceptsMore({ action, path, before, after }) {
  if (action !== "replace" || path[3] !== "parameters" || path.at(-1) !== "pattern") return false;
  const end = before.lastIndexOf(")");
  return (
    end > 0 && after.startsWith(`${before.slice(0, end)}|`) && after.endsWith(before.slice(end))
  );
}

function breakingChanges(before, after) {
  const isStable = ({ path: [part, route] }) =>
    part === "paths" && !INTERNAL.some((prefix) => `${route}/`.startsWith(`${prefix}/`));
  // Inside `anyOf`, the tool takes a response for a request.
  const isNewInResponse = (action, path) =>
    action === "add" && path[3] === "responses" && ["properties", "required"].includes(path.at(-2));
  // The tool lets optional fields go, and some types change. We refuse unknown fields.
  const isBreaking = ({ type, action, path }) =>
    (type === "breaking" && !isNewInResponse(action, path)) ||
    (action === "remove" && ["properties", "x-set"].includes(path.at(-2))) ||
    (action === "replace" && ["type", "const"].includes(path.at(-1)));
  return compareOpenApi(withSets(before), withSets(after))
    .diffs.filter(isStable)
    .filter((change) => isBreaking(change) && !acceptsMore(change))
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
  Block.properties.object.const = "blk";
  Block.properties.action["x-extensible-enum"].splice(0, 1, "hold", "back");
  changed.paths["/user/guest"].post.security = [{ bearer: ["admin"] }];
  const [{ schema: ticket }] = changed.paths["/user/ticket/{id}"].get.parameters;
  ticket.pattern = ticket.pattern.replace("pdf", "png");

  delete changed.paths["/cluster/rebalance"];
  PayBody.properties.added = Block.properties.added = { type: "string" };
  const found = breakingChanges(current(), changed);
  assert.equal(found.length, 9, found.join("\n"));
});
