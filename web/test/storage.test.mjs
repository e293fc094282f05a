// Storage that is blocked, full or damaged.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

import { Store, stored } from "../src/shared/storage.js";

test("what the browser refuses stays in memory", () => {
  const blocked = () => assert.fail("blocked");
  const missing = () => null;
  const full = () => Object.create({ getItem: () => null, setItem: () => assert.fail("full") });
  for (const open of [blocked, missing, full]) {
    const store = new Store(open);
    assert.equal(store.setItem("key", "{damaged"), false);
    assert.deepEqual([store.keys(), store.getItem("key")], [["key"], "{damaged"]);
    assert.deepEqual(stored(store, "key"), {});
    store.removeItem("key");
    assert.equal(store.getItem("key"), null);
  }
});

test("only one module uses the browser's storage", () => {
  const folder = new URL("../src/", import.meta.url);
  const users = readdirSync(folder, { recursive: true })
    .filter((path) => path.endsWith(".js"))
    .filter((path) => /(local|session)Storage/.test(readFileSync(new URL(path, folder), "utf8")));
  assert.deepEqual(users, ["shared/storage.js"]);
});
