// URLs of pages, and of links in e-mails.

import assert from "node:assert/strict";
import { test } from "node:test";

import { mailedLink, match, ownPage } from "../src/shared/router.js";

test("paths name pages, and the API's paths do not", () => {
  assert.deepEqual(match("/checkout/evt_1/hld_2"), {
    name: "checkout",
    params: { event: "evt_1", hold: "hld_2" },
  });
  assert.deepEqual(
    ["/", "/e/evt_1", "/e/evt_1/seats", "/tickets/tkt_1"].map((path) => match(path).name),
    ["home", "event", "seats", "tickets"],
  );
  assert.deepEqual(["/event/evt_1.ics", "/event/evt_1/wait", "/docs"].map(match), [
    null,
    null,
    null,
  ]);
});

test("the token of a mailed link stays in the fragment", () => {
  const links = ["#/reset/a.b-c", "#/tickets/abc", "#/tickets", "#/event/evt_1", "#/", "#main"];
  assert.deepEqual(links.map(mailedLink), [
    "/account#reset/a.b-c",
    "/tickets#offer/abc",
    "/tickets",
    "/e/evt_1",
    null,
    null,
  ]);
});

test("a login only returns to pages of the shop", () => {
  assert.equal(ownPage("/tickets?order=ord_1#offer"), "/tickets?order=ord_1#offer");
  for (const target of [
    "//example.com",
    "/\\example.com",
    "https://example.com/",
    "javascript:alert(1)",
    "",
    null,
  ])
    assert.equal(ownPage(target), null);
});
