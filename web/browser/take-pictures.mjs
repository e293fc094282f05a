// Starts the demo, and saves the pictures of pictures.mjs. Run it with `scripts/pictures`.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";

import { startDev } from "./dev.mjs";

const ADMIN = { email: "grace@example.com", password: "plum violin harbour" };
/** The space around a cropped picture, in CSS pixels. */
const MARGIN = 10;

const dev = process.env.BASE_URL ? undefined : await startDev(ADMIN, { hasDemo: true });
const { browserArgs, heading, launch, openPage } = await import("./devices.mjs");
const { firstSales, pictures } = await import("./pictures.mjs");

async function createAdmin(browser) {
  const page = await openPage(browser);
  await page.goto(dev.claim);
  for (const [name, value] of Object.entries({ name: "Grace Hopper", ...ADMIN }))
    await page.fill(`[name=${name}]`, value);
  await page.keyboard.press("Enter");
  await heading(page, "Events");
  await page.context().close();
}

/** The rectangle around the first match of each selector. A dialog has its own margin. */
async function areaOf(page, selectors) {
  const parts = selectors.map((selector) => page.locator(selector).first());
  for (const part of parts) await part.waitFor();
  const boxes = await Promise.all(parts.map((part) => part.boundingBox()));
  const margin = selectors[0] === "dialog" ? 0 : MARGIN;
  const x = Math.max(0, Math.min(...boxes.map((box) => box.x)) - margin);
  const y = Math.max(0, Math.min(...boxes.map((box) => box.y)) - margin);
  const right = Math.max(...boxes.map((box) => box.x + box.width)) + margin;
  const bottom = Math.max(...boxes.map((box) => box.y + box.height)) + margin;
  assert.ok(bottom <= page.viewportSize().height, "the screen is too short");
  return { x, y, width: right - x, height: bottom - y };
}

async function take(browser, name) {
  assert.ok(pictures.has(name), `choose from: ${[...pictures.keys()].join(" ")}`);
  const { device, prepare } = pictures.get(name);
  const page = await openPage(browser, device);
  try {
    const selectors = await prepare(page);
    await page.mouse.move(0, 0);
    await page.evaluate(async () => {
      /** @type {HTMLElement} */ (document.activeElement).blur();
      await document.fonts.ready;
    });
    const input = await page.screenshot({ clip: selectors && (await areaOf(page, selectors)) });
    const small = execFileSync("pngquant", ["--nofs", "--strip", "128", "-"], { input });
    await writeFile(new URL(`../../docs/images/${name}.png`, import.meta.url), small);
    console.log(`${name}.png: ${Math.round(small.length / 1000)} kB`);
  } finally {
    await page.context().close();
  }
}

// Hinting spaces letters unevenly, and coloured edges use up the palette.
browserArgs.push("--font-render-hinting=none", "--disable-lcd-text");

const names = process.argv.slice(2);
let browser;
try {
  browser = await launch();
  if (dev) await createAdmin(browser);
  await firstSales();
  for (const name of names.length > 0 ? names : pictures.keys())
    await take(browser, name).catch((error) => {
      console.error(`cannot take ${name}:`, error);
      process.exitCode = 1;
    });
} finally {
  await browser?.close();
  await dev?.stop();
}
