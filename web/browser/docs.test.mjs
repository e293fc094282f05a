// The documentation of the API at /docs.

import assert from "node:assert/strict";

import { BASE_URL, call } from "./cluster.mjs";
import { scenario } from "./harness.mjs";

scenario("the documentation is whole, and loads nothing from elsewhere", async (device) => {
  const page = await device();
  const foreign = [];
  page.on(
    "request",
    (request) =>
      request.url().startsWith(BASE_URL) ||
      request.url().startsWith("data:") ||
      foreign.push(request.url()),
  );
  await page.goto("/docs");
  await page.waitForSelector(".operation");
  const { paths } = await call("GET", "/openapi.json");
  assert.equal(
    await page.locator(".operation").count(),
    Object.values(paths).flatMap(Object.keys).length,
  );

  await page.click('nav a[href="#createHold"]');
  const hold = page.locator("#createHold");
  await hold.getByText("Idempotency-Key", { exact: true }).waitFor();
  assert.match(await hold.locator("pre").first().textContent(), /^curl/);
  await hold.locator(".answer summary").first().click();
  await hold.getByText('"object": "hold"').waitFor();

  await page.fill("#query", "payment_declined");
  await page.waitForFunction(
    () => document.querySelectorAll(".operation:not([hidden])").length < 5,
  );
  assert.ok(
    await page.locator("#payHold").isVisible(),
    "a problem code finds the operation that returns it",
  );

  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto("/docs#logIn");
  await page.locator("#logIn .inside").waitFor();
  assert.ok(
    await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
    "a phone need not scroll sideways",
  );
  assert.deepEqual(foreign, []);
});
