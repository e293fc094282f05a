// The stable API still serves the clients of every release, except where the changelog tells them
// what to change. docs/formats.md says what is stable.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";

import { compareOpenApi } from "api-smart-diff";

const file = (path) => new URL(`../../${path}`, import.meta.url);
const current = () => JSON.parse(readFileSync(file("docs/openapi.json")));
const unpacked = (path) => JSON.parse(gunzipSync(readFileSync(file(path))));
const INTERNAL = /Internal routes:.*/
  .exec(readFileSync(file("docs/formats.md")))[0]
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

const isStable = (route) => !INTERNAL.some((prefix) => `${route}/`.startsWith(`${prefix}/`));

/** Whether a type only gained alternatives in a request, as from a string to a string or null. */
const acceptsMoreTypes = ({ path, before, after }) =>
  path[3] === "requestBody" &&
  path.at(-1) === "type" &&
  [before].flat().every((type) => [after].flat().includes(type));

const schemaName = (reference) => reference.split("/").at(-1);

/**
 * The name of what changed, as the changelog must have it: `Schema.field` if a named schema has it,
 * and otherwise the operation with the status or parameter, such as `POST /event 412`.
 */
function nameOf(document, { path, before, after }) {
  const [, route, method, part, key] = path;
  const operation = document.paths[route]?.[method];
  const detail = { responses: key, parameters: operation?.parameters?.[key]?.name }[part];
  let owner = [method?.toUpperCase(), route, detail].filter(Boolean).join(" ");
  let fields = [];
  let node = document;
  for (let at = 0; at < path.length; at++) {
    // The tool wraps a reference that has a description in `allOf`.
    if (path[at] === "allOf" && !node?.allOf) {
      at++;
      continue;
    }
    while (node?.$ref) {
      [owner, fields] = [schemaName(node.$ref), []];
      node = node.$ref
        .split("/")
        .slice(1)
        .reduce((parent, name) => parent[name], document);
    }
    if (path[at - 1] === "properties") fields.push(path[at]);
    node = node?.[path[at]];
  }
  if (path.at(-2) === "required") fields.push(before ?? after);
  return [owner, ...fields].join(".");
}

/** The schemas that stable routes use. Generated clients have a type for each. */
function stableSchemas({ paths, components }) {
  const names = new Set();
  const collect = (value) => {
    for (const [, name] of JSON.stringify(value).matchAll(/"#\/components\/schemas\/([^"]+)"/g))
      names.add(name);
  };
  collect(Object.entries(paths).filter(([route]) => isStable(route)));
  for (const name of names) collect(components.schemas[name]);
  return [...names];
}

/** The names of all that breaks a client of the document `before`, sorted. */
function breakingChanges(before, after) {
  // Inside `anyOf`, the tool takes a response for a request.
  const isNewInResponse = (action, path) =>
    action === "add" && path[3] === "responses" && ["properties", "required"].includes(path.at(-2));
  // The tool lets optional fields go, and some types change. We refuse unknown fields.
  const isBreaking = ({ type, action, path }) =>
    (type === "breaking" && !isNewInResponse(action, path)) ||
    (action === "remove" && ["properties", "responses", "x-set"].includes(path.at(-2))) ||
    (action === "replace" && ["type", "const"].includes(path.at(-1)));
  const changed = compareOpenApi(withSets(before), withSets(after))
    .diffs.filter(({ path: [part, route] }) => part === "paths" && isStable(route))
    .filter((change) => isBreaking(change) && !acceptsMore(change) && !acceptsMoreTypes(change))
    .map((change) => nameOf(before, change));
  const removed = stableSchemas(before).filter((name) => !after.components.schemas[name]);
  return [...new Set([...changed, ...removed])].sort();
}

/**
 * The names for which the changelog has a step. They are in the tables "Changes of the API" of the
 * sections above the release's own, in rows that are for this release or for "any".
 */
function namesWithStep(changelog, release) {
  const [newer] = changelog.split(`\n## ${release}\n`);
  const tables = newer.split(/^#+ /m).filter((part) => part.startsWith("Changes of the API\n"));
  const rows = tables.flatMap((table) => [...table.matchAll(/^\|(.*)\|(.*)\|(.*)\|$/gm)]);
  return rows
    .filter(([, from]) => from.split(",").some((one) => ["any", release].includes(one.trim())))
    .filter(([, , , step]) => step.trim())
    .flatMap(([, , change]) => [...change.matchAll(/`([^`]+)`/g)].map(([, name]) => name));
}

/** A release is known by its version if it has a corpus, and otherwise by its commit. */
const releases = [
  ...readdirSync(file("tests/data/corpus")).map((version) => [
    version,
    `tests/data/corpus/${version}/openapi.json.gz`,
  ]),
  ...readdirSync(file("tests/data/openapi"))
    .filter((name) => name.endsWith(".json.gz"))
    .map((name) => [name.replace(".json.gz", ""), `tests/data/openapi/${name}`]),
];

for (const [release, path] of releases)
  test(`the changelog has a step for all that breaks a client of ${release}`, () => {
    const named = namesWithStep(readFileSync(file("CHANGELOG.md"), "utf8"), release);
    const breaks = breakingChanges(unpacked(path), current());
    assert.deepEqual(
      breaks.filter((name) => !named.includes(name)),
      [],
    );
  });

test("a step counts only in a newer section, and for the releases that it names", () => {
  const changelog = [
    "# Changelog",
    "## 3",
    "### Changes of the API",
    "| any | `A.all` is gone | Read `A.new`. |",
    "| 1, abc | `A.old` and `B` are gone | Read the rest. |",
    "| any | `A.silent` is gone | |",
    "### Fixed",
    "| any | `A.elsewhere` | Nothing. |",
    "## 2",
    "### Changes of the API",
    "| any | `A.early` is gone | Read the rest. |",
    "## 1",
    "",
  ].join("\n");
  assert.deepEqual(namesWithStep(changelog, "3"), []);
  assert.deepEqual(namesWithStep(changelog, "2"), ["A.all"]);
  assert.deepEqual(namesWithStep(changelog, "1"), ["A.all", "A.old", "B", "A.early"]);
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
  delete changed.paths["/event/{id}"].patch.responses[412];
  const renamed = JSON.stringify(changed).replaceAll(/\bTransferBody"/g, 'OfferBody"');

  const after = JSON.parse(renamed);
  delete after.paths["/cluster/rebalance"];
  const { schemas } = after.components;
  schemas.PayBody.properties.added = schemas.Block.properties.added = { type: "string" };
  schemas.GuestBody.properties.email.type = ["string", "null"];
  assert.deepEqual(breakingChanges(current(), after), [
    "Block.action",
    "Block.object",
    "Block.seats",
    "BlockBody.action",
    "GET /takings",
    "GET /user/ticket/{id} id",
    "GuestBody.name",
    "PATCH /event/{id} 412",
    "POST /user/guest",
    "PayBody.name",
    "TransferBody",
  ]);
});
