// The browser of a test file: devices, and the checks that every page must pass.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";

import jsQR from "jsqr";
import { PNG } from "pngjs";

import { launch, openPage, removeNewFunctions } from "./devices.mjs";

export { DESKTOP, heading, PHONE, press } from "./devices.mjs";

const AXE = readFileSync(new URL("../node_modules/axe-core/axe.min.js", import.meta.url), "utf8");

const OPENAPI = readFileSync(new URL("../../docs/openapi.json", import.meta.url), "utf8");
/** A name of one word, such as "until", is also English. The API's messages put it in backticks. */
const API_NAMES = new Set(OPENAPI.match(/(?<=")[a-z]+(_[a-z0-9]+)+(?=": \{)/g));
/** What no page may show, as the source of a regular expression. */
const RAW_VALUE = ["undefined", "NaN\\b", "\\[object \\w+\\]", "Invalid Date", "`[\\w.]+`"]
  .concat(`\\b(?:${[...API_NAMES].join("|")})\\b`)
  .join("|");

let browser;
after(async () => (await browser)?.close());

/**
 * A test whose body gets `device(options)`, which opens a page in a new browser profile. The test
 * fails on any error in a page or its console, such as a missing text or something that the content
 * security policy refuses. It also fails if any page shows `undefined`, `NaN` or the name of an API
 * field. Each page lacks the functions that iOS 15 lacks.
 */
export function scenario(name, body, testOptions = {}) {
  test(name, testOptions, async () => {
    const pages = [];
    const complaints = [];
    const device = async (options) => {
      const page = await openPage(await (browser ??= launch()), options);
      await page.addInitScript(removeNewFunctions);
      await page.context().addInitScript(reportRawValues, RAW_VALUE);
      page.on("pageerror", (error) => complaints.push(error.stack));
      page
        .context()
        .on(
          "console",
          (line) =>
            line.type() === "error" &&
            !line.text().startsWith("Failed to load resource") &&
            complaints.push(line.text()),
        );
      pages.push(page);
      return page;
    };
    try {
      await body(device);
      assert.deepEqual(complaints, []);
    } catch (error) {
      for (const [index, page] of pages.entries())
        await describe(page, `${name} ${index}`).catch(() => {});
      console.log(complaints.join("\n"));
      throw error;
    } finally {
      for (const page of pages) {
        await page.unrouteAll({ behavior: "ignoreErrors" });
        await page.context().close();
      }
    }
  });
}

/**
 * A script for `addInitScript`, which logs an error as soon as a page has a raw value, however
 * briefly. The API's documentation and text that is marked as code are about such names.
 */
function reportRawValues(source) {
  if (/^\/(docs|problem)/.test(location.pathname)) return;
  const pattern = new RegExp(source);
  const attributes = ["aria-label", "alt", "title", "placeholder", "data-label"];
  const reported = new Set();
  const check = (text) => {
    const found = pattern.exec(text ?? "")?.[0];
    if (!found || reported.has(text)) return;
    reported.add(text);
    console.error(`${location.pathname} shows ${found}: ${text}`);
  };
  const checkAttributes = (element) =>
    attributes.forEach((name) => check(element.getAttribute(name)));
  const visit = (node) => {
    if ((node.closest ? node : node.parentElement)?.closest("code, script, style")) return;
    if (node.nodeType === Node.TEXT_NODE) check(node.data);
    if (node.nodeType === Node.ELEMENT_NODE) checkAttributes(node);
    node.childNodes.forEach(visit);
  };
  new MutationObserver((changes) => {
    for (const { type, target, addedNodes } of changes) {
      if (type === "attributes") checkAttributes(target);
      else (type === "childList" ? addedNodes : [target]).forEach(visit);
    }
    const hidden = "[readonly], [type=password], [type=radio], [type=checkbox]";
    for (const input of document.querySelectorAll(`input:not(${hidden})`))
      check(/** @type {HTMLInputElement} */ (input).value);
  }).observe(document, {
    subtree: true,
    childList: true,
    characterData: true,
    attributeFilter: attributes,
  });
}

/** Prints what a page shows, to explain a failure. */
async function describe(page, name) {
  console.log(`${page.url()}\n${await page.locator("body").innerText({ timeout: 5000 })}`);
  if (process.env.SCREENSHOT_DIR)
    await page.screenshot({
      path: join(process.env.SCREENSHOT_DIR, `${name.replace(/\W+/g, "-")}.png`),
    });
}

/** Fails if axe finds anything on the page as it is now, or if the page scrolls sideways. */
export async function assertAccessible(page) {
  if (process.env.SCREENSHOT_DIR)
    await page.screenshot({ path: join(process.env.SCREENSHOT_DIR, `${Date.now()}.png`) });
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(AXE);
  const { violations } = await page.evaluate(() =>
    window.axe.run({ resultTypes: ["violations"], preload: false }),
  );
  assert.deepEqual(
    violations.flatMap(({ id, nodes }) =>
      nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`),
    ),
    [],
  );
  const width = await page.evaluate(() => document.documentElement.scrollWidth);
  assert.ok(width <= page.viewportSize().width, `${page.url()} scrolls sideways`);
}

/** What a scanner reads from the screen. */
export async function scan(page, code = ".pass:not([aria-hidden=true]) .code svg") {
  await page.locator(code).waitFor();
  const { data, width, height } = PNG.sync.read(await page.screenshot());
  return jsQR(new Uint8ClampedArray(data), width, height)?.data;
}
