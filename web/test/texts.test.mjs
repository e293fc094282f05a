// The Fluent files: every language has every text, and the code uses exactly those.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

import { LANGUAGES } from "../src/shared/texts.js";
import { FluentResource } from "../src/vendor/fluent.js";

const page = new URL("../src/", import.meta.url);
const read = (path) => readFileSync(new URL(path, page), "utf8");
// The node reads and tests mail.ftl.
const files = readdirSync(new URL("texts/en", page)).filter((name) => name !== "mail.ftl");
const english = files.flatMap((file) =>
  new FluentResource(read(`texts/en/${file}`)).body.map(({ id }) => id),
);
const WRITTEN_BY_NODE = [
  "../templates/page.html",
  "../templates/wait/page.html",
  "../templates/wait/plain.html",
  "../../api/src/pages/shop.rs",
  "../../api/src/route/queue/wait.rs",
];
const code = readdirSync(page, { recursive: true })
  .filter((path) => path.endsWith(".js") && !/^(vendor|docs)/.test(path))
  .concat(WRITTEN_BY_NODE)
  .map(read)
  .join("\n");
const { schemas } = JSON.parse(read("../../docs/openapi.json")).components;

/** The names of the arguments of each text in a file, by its id. */
function outline(path) {
  const { body } = new FluentResource(read(path));
  assert.equal(
    body.length,
    read(path).match(/^[a-z][\w-]* *=/gm).length,
    `${path} has a syntax error`,
  );
  return new Map(
    body.map(({ id, value }) => [
      id,
      JSON.stringify(value).match(/(?<="type":"var","name":")\w+/g) ?? [],
    ]),
  );
}

test("all languages have the same texts, and need no arguments that English lacks", () => {
  for (const language of Object.keys(LANGUAGES)) {
    for (const file of files) {
      const own = outline(`texts/${language}/${file}`);
      const original = outline(`texts/en/${file}`);
      assert.deepEqual([...own.keys()], [...original.keys()]);
      assert.deepEqual(
        [...own].filter(([id, names]) => names.some((name) => !original.get(id).includes(name))),
        [],
      );
    }
  }
  assert.deepEqual(
    english.filter((id, index) => english.indexOf(id) !== index),
    [],
    "ids in two files",
  );
});

test("every text that the code names exists", () => {
  const named = [...code.matchAll(/\b(?:t\(|texts\.\w+\(|data-text=)\s*"([\w-]+)"/g)].map(
    ([, id]) => id,
  );
  assert.deepEqual(
    named.filter((id) => !english.includes(id)),
    [],
  );
});

test("every text is used", () => {
  const patterns = [...code.matchAll(/`((?:[\w-]|\$\{[^}`]*\})*)`/g)]
    .map(([, id]) => id.replace(/\$\{[^}]*\}/g, ".+"))
    .filter((id) => /\w/.test(id));
  const isUsed = (id) =>
    code.includes(`"${id}"`) || patterns.some((pattern) => new RegExp(`^${pattern}$`).test(id));
  assert.deepEqual(
    english.filter((id) => !isUsed(id)),
    [],
  );
});

test("every problem that a fan can meet has a text", () => {
  // Only staff, other programs or a bug in the shop cause these.
  const others = `amount_mismatch bad_signature changes_gone cross_site field_frozen
    idempotency_key_required idempotency_key_reused malformed_request payload_too_large
    precondition_required revision_gone invalid_sale_transition ticket_refused
    unsupported_media_type uri_too_long venue_occupied version_mismatch workbook_too_large`;
  // These are explained from their fields or by a page of their own, repeated without a message, or
  // belong to the waiting page.
  const handled =
    "ticket_type_refused validation_failed limit_reached hold_ended hold_expired " +
    "sale_round_changed not_in_queue not_your_turn";
  const codes = Object.keys(schemas).flatMap((name) => name.match(/(?<=^problem\.)\w+/) ?? []);
  const exempt = `${others} ${handled}`.split(/\s+/);
  assert.deepEqual(
    codes.filter((code) => !exempt.includes(code) && !english.includes(`error-${code}`)),
    [],
  );
});

test("every reason against deleting an account has a text", () => {
  const reasons = schemas["problem.erasure_refused"].properties.reason["x-extensible-enum"];
  assert.deepEqual(
    reasons.filter((reason) => !english.includes(`error-erasure_refused-${reason}`)),
    [],
  );
});

test("every reason for a wrong state has a text", () => {
  // Only other programs meet the first three. The waiting page and the gate have their own words.
  const others = ["not_in_person", "type_count", "too_many_keys", "queue_full", "other_gate"];
  const reasons = schemas["problem.wrong_state"].properties.reason["x-extensible-enum"];
  const hasText = (reason) => english.some((id) => id.endsWith(`error-wrong_state-${reason}`));
  assert.deepEqual(
    reasons.filter((reason) => !others.includes(reason) && !hasText(reason)),
    [],
  );
});

test("every message about a file has a text", () => {
  const reasons = schemas.FileMessage.properties.reason["x-extensible-enum"];
  assert.deepEqual(
    reasons.filter((reason) => !english.includes(`c-file-${reason}`)),
    [],
  );
});

test("every state of a ticket has a text", () => {
  assert.deepEqual(
    schemas.Ticket.properties.state["x-extensible-enum"].filter(
      (state) => !english.includes(`ticket-${state}`),
    ),
    [],
  );
});

test("no German line breaks between a number and its percent sign", () => {
  const lines = readdirSync(new URL("texts/de", page)).flatMap((file) =>
    read(`texts/de/${file}`).split("\n"),
  );
  assert.deepEqual(
    lines.filter((line) => /[\d}] %/.test(line)),
    [],
  );
});
