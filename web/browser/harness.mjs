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

let browser;
after(async () => (await browser)?.close());

/**
 * A test whose body gets `device(options)`, which opens a page in a new browser profile. The test
 * fails on any error in a page or its console, such as a missing text or something that the content
 * security policy refuses. Each page lacks the functions that iOS 15 lacks.
 */
export function scenario(name, body, testOptions = {}) {
  test(name, testOptions, async () => {
    const pages = [];
    const complaints = [];
    const device = async (options) => {
      const page = await openPage(await (browser ??= launch()), options);
      await page.addInitScript(removeNewFunctions);
      page.on("pageerror", (error) => complaints.push(error.stack));
      page.on(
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
