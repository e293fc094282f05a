// A purchase and its scan in WebKit, the engine of every browser on an iPhone.

import assert from "node:assert/strict";
import { test } from "node:test";

import jsQR from "jsqr";
import { PNG } from "pngjs";

import { CONTINUE, PAY } from "./buying.mjs";
import { asStaff, createEvent, eventually, newEmail } from "./cluster.mjs";
import { gateLink, typeCode } from "./gates.mjs";
import { openWebKit } from "./webdriver.mjs";

test("a guest buys a ticket, and a gate admits it", async (context) => {
  const event = await createEvent({ starts_at: new Date(Date.now() + 3_600_000).toISOString() });
  const page = await openWebKit(context);
  await page.goto(`/e/${event.id}/seats`);
  await page.click(".offers .offer");
  await page.sees("€170.00");
  await page.click(CONTINUE);
  await page.type("dialog [name=email]", newEmail());
  await page.type("dialog [name=name]", "ada");
  const { height } = await page.rect("dialog");
  assert.ok(height < 550, `the dialog is stretched to ${height} px`);
  await page.click("dialog .button");
  await page.waitForPath("/checkout/");
  await page.rect(".test-cards");
  await page.click(PAY);
  await page.waitForPath("/tickets");
  await page.sees("Saved on this device");

  // Safari does this after a week.
  await page.goto("/healthz");
  await page.evaluate(() => localStorage.clear());
  await page.goto("/tickets");
  await page.click(".stub > .button");
  const code = await eventually("a code on the screen", async () => {
    const picture = PNG.sync.read(await page.screenshot());
    return jsQR(new Uint8ClampedArray(picture.data), picture.width, picture.height)?.data;
  });

  await page.goto(await gateLink(event, "North"));
  await page.rect(".gate-state.good");
  // The green screen goes away by itself, so the page notes that it was there.
  await page.evaluate(() => {
    const note = () => document.querySelector(".is-yes") && document.body.classList.add("admitted");
    new MutationObserver(note).observe(document.getElementById("app"), {
      subtree: true,
      childList: true,
      attributes: true,
    });
  });
  await typeCode(page, code);
  await page.rect("body.admitted");
  await eventually("the scan at the node", async () => {
    const { data } = await asStaff("GET", `/event/${event.id}/ticket`);
    return data.some(({ state }) => state === "checked_in");
  });
});
