// Bundles in the console: a subscription with numbered seats, its settings, and a draft.

import assert from "node:assert/strict";
import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { asStaff, buy, createEvent, createPerson, hall } = await import("../cluster.mjs");
const { assertAccessible, press, scenario } = await import("../harness.mjs");
const { becomeAdmin, fill, see, tab } = await import("./steps.mjs");

const evening = (day) =>
  `${new Date(Date.now() + day * 86_400_000).toISOString().slice(0, 10)}T19:30`;

async function createSeries() {
  const series = "chamber";
  const ticket_types = [{ name: "Student", amount: 2000 }];
  const dates = [await createEvent({ name: "Chamber nights", series, ticket_types })];
  for (const day of [37, 44]) {
    const copy = { copy_of: dates[0].id, series, starts_local: evening(day), draft: false };
    dates.push(await asStaff("POST", "/event", copy));
  }
  return dates;
}

async function createSubscription(page, dates) {
  await buy(await createPerson(), dates[1], [0]);
  await page.goto(`/console/e/${dates[0].id}`);
  await press(page, "Create a bundle");
  await fill(page, { name: "Subscription" });
  await press(page, "Publish and start selling");
  await see(page, "Choose seats, or enter");

  await page.getByRole("checkbox", { name: "Stalls" }).check();
  await fill(page, { until: evening(40) });
  await press(page, "Publish and start selling");
  await page.locator("[name=until][aria-invalid]").waitFor();
  await fill(page, { until: "" });
  await page.selectOption("[name=opening]", "hand");
  await assertAccessible(page);
  await press(page, "Publish");
  await see(page, "got 71 of the 72 seats");
  await page
    .locator("tr", { has: page.locator(`[href$=${dates[1].id}]`), hasText: "only 71" })
    .waitFor();
  await assertAccessible(page);

  await tab(page, "Settings");
  await page.locator("summary", { hasText: "unsold seats return" }).click();
  await fill(page, { "bundle/until": evening(20) });
  await press(page, "Save changes");
  await page.locator(".good", { hasText: "Saved" }).waitFor();
  assert.equal(await page.getByRole("button", { name: /Postpone|Add dates/ }).count(), 0);
  await assertAccessible(page);
  const made = await asStaff("GET", `/event/${/evt_\w+/.exec(page.url())}`);
  assert.deepEqual(
    [...made.prices, ...made.ticket_types].map(({ amount }) => amount),
    [20_400, 13_200, 4800],
  );
  assert.equal(made.sale.state, "published");
  assert.ok(made.bundle.until < made.starts_at);

  await page.goto(`/console/e/${dates[0].id}/seats`);
  await page.locator("tr", { hasText: /Subscription.*71/ }).waitFor();
  await assertAccessible(page);
}

async function publishDraft(page, dates) {
  const bundle = { dates: dates.map(({ id }) => id), seats: [0, 1] };
  const draft = await asStaff("POST", "/event", {
    name: "Trio",
    prices: 9000,
    bundle,
    draft: true,
  });
  await page.goto(`/console/e/${draft.id}`);
  await fill(page, { name: "Three nights" });
  await assertAccessible(page);
  await press(page, "Publish and start selling");
  // The subscription has all free seats.
  await see(page, "got 0 of the 2 seats");
  await see(page, "Three nights");
}

/** One evening of each of three productions, in another hall than the series. */
async function bundleProductions(page) {
  const hamlet = await createEvent({
    name: "Hamlet",
    series: "hamlet",
    plan: hall(2, 5),
    prices: 3000,
  });
  const copy = (name, day) =>
    asStaff("POST", "/event", {
      copy_of: hamlet.id,
      name,
      series: name.toLowerCase(),
      starts_local: evening(day),
      draft: false,
    });
  await copy("Hamlet", 32);
  const evenings = [hamlet, await copy("Medea", 50), await copy("Faust", 70)];

  await page.goto("/console");
  await press(page, "Create a bundle");
  await page.selectOption("[name=plan]", { label: "Arena North: 4 dates" });
  await page.getByRole("checkbox", { name: "Hamlet" }).first().check();
  for (const name of ["Medea", "Faust"]) await page.getByRole("checkbox", { name }).check();
  await fill(page, { name: "Three plays" });
  await page.getByRole("checkbox", { name: "Stalls" }).check();
  await assertAccessible(page);
  await press(page, "Publish and start selling");
  await page.waitForURL(/overview/);
  const made = await asStaff("GET", `/event/${/evt_\w+/.exec(page.url())}`);
  assert.deepEqual(
    made.bundle.dates.map(({ id }) => id),
    evenings.map(({ id }) => id),
  );
  assert.equal(made.prices[0].amount, 7200);
}

scenario("an organiser makes a subscription, and sees which date lacked a seat", async (device) => {
  const page = await device();
  await becomeAdmin(page, dev);
  const dates = await createSeries();
  await createSubscription(page, dates);
  await publishDraft(page, dates);
  await bundleProductions(page);
});
