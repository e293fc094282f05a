// The scripts are served as they are, so the oldest supported browser must understand them.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

import { transform } from "esbuild";

// Safari has had `\p{L}` since version 11. esbuild asks for the properties of the newest Unicode.
const supported = { "regexp-unicode-property-escapes": true };

test("no script has syntax that iOS 15 lacks", async () => {
  const folder = new URL("../src/", import.meta.url);
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" });
  for (const path of paths.filter((name) => name.endsWith(".js"))) {
    const source = readFileSync(new URL(path, folder), "utf8");
    const codeFor = async (target) => (await transform(source, { target, supported })).code;
    assert.ok((await codeFor("ios15")) === (await codeFor("esnext")), path);
  }
});
