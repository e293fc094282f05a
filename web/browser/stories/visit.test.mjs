// A fan's way from the home page to the seats must make the requests that `boxoffice-bench visit`
// replays, each as often as its list says.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { BASE_URL, call, createEvent, eventually } = await import("../cluster.mjs");
const { scenario } = await import("../harness.mjs");
const { becomeAdmin } = await import("./steps.mjs");

const ROOT = new URL("../../../", import.meta.url);
const LIST = "bench/src/visit/requests.txt";

/** The cup final, and a later sale with a photo. The demo's home page depends on the weekday. */
async function createProgramme() {
  const upload = await fetch(`${BASE_URL}/media`, {
    method: "POST",
    headers: { Authorization: `Bearer ${dev.tokens.coordinator}`, "Content-Type": "image/jpeg" },
    body: new Uint8Array(await readFile(new URL("demo/photos/coffee.jpg", ROOT))),
  });
  const on_sale_at = new Date(Date.now() + 3_600_000).toISOString();
  await createEvent({ images: [(await upload.json()).id], on_sale_at });
  await createEvent({ name: "Cup Final" });
  await eventually("the search", async () => (await call("GET", "/event/search/final")).data[0]);
}

/** A request as the list writes it. */
function lineOf(method, url) {
  const { pathname, search } = new URL(url);
  const target = (pathname + search)
    .replace(/^\/static\/\w+/, "{static}")
    .replace(/^\/media\/\w+/, "{photo}")
    .replace(/evt_\w+/, "{event}")
    .replace(/lay_\w+/, "{layout}")
    .replace(/from=[\d-]{10}&to=[\d-]{10}/, "{weekend}");
  return method === "GET" ? target : `${method} ${target}`;
}

scenario("the benchmark of a visit has the requests of the pages", async (device) => {
  await becomeAdmin(await device(), dev);
  await createProgramme();

  const page = await device();
  const made = [];
  // A route turns off the browser's cache, whose hits would depend on the test's speed.
  await page.route("**", (route) => {
    made.push(lineOf(route.request().method(), route.request().url()));
    return route.continue();
  });
  page.on("websocket", (socket) => made.push(lineOf("GET", socket.url())));
  // This fan leaves each page before it refreshes itself.
  await page.addInitScript("window.setInterval = () => 0");

  await page.goto("/");
  await page.locator(".card img").scrollIntoViewIfNeeded();
  await page.locator(".card img").evaluate((/** @type {HTMLImageElement} */ img) => img.decode());
  await page.getByRole("combobox").first().focus();
  for (const letter of "final")
    await Promise.all([page.waitForResponse(/suggest/), page.keyboard.type(letter)]);
  await page.keyboard.press("Enter");
  await page.locator(".results-head").waitFor();
  await page.locator(".card", { hasText: "Cup Final" }).click();
  await page.locator(".levels li").first().waitFor();
  await Promise.all([page.waitForEvent("websocket"), page.getByText("Choose seats").click()]);
  await page.locator(".offer").first().waitFor();

  const listed = (await readFile(new URL(LIST, ROOT), "utf8")).match(/^[^#\s]+/gm);
  // Only a browser with tabs loads their icon.
  const actual = made.filter((line) => line !== "{static}/icon.svg");
  assert.deepEqual({ [LIST]: actual.sort() }, { [LIST]: listed.sort() });
});
