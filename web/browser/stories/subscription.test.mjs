// A theatre's subscription, from an empty cluster to next season's renewal and the takings. Then
// the settings of a bundle, and a draft.

import assert from "node:assert/strict";
import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { CONTINUE, useStripe } = await import("../buying.mjs");
const { asStaff, buy, createEvent, createPerson, eventually, mailed, mailedLink, mailsTo } =
  await import("../cluster.mjs");
const { assertAccessible, heading, PHONE, press, scan, scenario } = await import("../harness.mjs");
const { logIn } = await import("../devices.mjs");
const {
  becomeAdmin,
  cancelEvent,
  closed,
  fill,
  netTakings,
  newEvent,
  openOffer,
  payByCard,
  see,
  startSelling,
  tab,
  typeRows,
} = await import("./steps.mjs");

const SEASON = "Three plays";
const ADA = "ada@example.com";
const BEN = "ben@example.com";
const EMMY = "emmy@example.com";

const evening = (day) =>
  `${new Date(Date.now() + day * 86_400_000).toISOString().slice(0, 10)}T19:30`;

/** Hamlet and Medea cost €30, and Faust €60. Returns their ids. */
async function announcePlays(page) {
  await newEvent(page, { name: "Hamlet", start: evening(30), venue: "Stadttheater" });
  await typeRows(page, [
    { row: "A-C", last: "10" },
    { section: "Balcony", row: "D" },
  ]);
  await fill(page, { "prices/0": "30" });
  await startSelling(page);
  await press(page, "Add dates");
  await page.getByLabel("Give each date its own name").check();
  await page.getByLabel("They belong to the same series").uncheck();
  await fill(page, { "dates/0": evening(50), "names/0": "Medea" });
  await press(page, "Add a date");
  await fill(page, { "dates/1": evening(70), "names/1": "Faust" });
  await page.check("[name=publish]");
  await press(page, "Create 2 dates");
  await closed(page);

  const { data } = await asStaff("GET", "/user/event");
  const ids = Object.fromEntries(data.map(({ name, id }) => [name.toLowerCase(), id]));
  await page.goto(`/console/e/${ids.faust}/settings`);
  await press(page, "Correct");
  await fill(page.locator("dialog"), { price: "60", reason: "It has two parts." });
  await press(page, "Correct the price");
  await closed(page);
  return ids;
}

/** Bundles the stalls of some plays, with the price and the times that the console proposes. */
async function describeBundle(page, name, plays) {
  await page.goto("/console");
  await press(page, "Create a bundle");
  for (const play of plays) await page.getByRole("checkbox", { name: play }).check();
  await fill(page, { name });
  await page.getByRole("checkbox", { name: "Stalls" }).check();
  await see(page, "As single tickets");
}

/** Buys two seats for €96 each. */
async function subscribe(page, season, email, name) {
  await useStripe(page);
  await page.goto(`/e/${season}`);
  await press(page, "Choose seats");
  await page.locator(".offers .offer").first().click();
  await page.click(CONTINUE);
  await fill(page.locator("dialog"), { email, name });
  await page.click("dialog .button");
  await payByCard(page);
  await see(page, "Paid €192.00");
  const button = await page.getByRole("link", { name: "Show the next date" }).boundingBox();
  assert.ok(button.y + button.height <= page.viewportSize().height, "the button needs scrolling");
  await assertAccessible(page);
}

const dateLine = (page, name) => page.locator(".my-dates li a", { hasText: name });

/** Opens the ticket of the first or the second seat for the next date. */
async function openSeat(page, index) {
  await page.goto("/tickets");
  await page.locator(".my-next-date li a").nth(index).click();
}

async function forAllDates(page, action, submit, values = {}) {
  await press(page, action);
  await page.getByLabel("All coming dates").check();
  await fill(page, values);
  await assertAccessible(page);
  await press(page, submit);
  await closed(page);
}

/** Ada first sends one date to the wrong address, and then has to start again. */
async function giveSeatAway(ada, ben) {
  await ada.goto(await mailedLink(ADA, "guest"));
  await press(ada, "Show my tickets");
  await dateLine(ada, "Faust").click();
  await press(ada, "Transfer");
  await fill(ada, { to: "typo@example.com" });
  await press(ada, "Send ticket");
  await see(ada, "Offered to typo@example.com");
  await openSeat(ada, 0);
  await forAllDates(ada, "Transfer", "Send ticket", { to: "typo@example.com" });
  await see(ada, "We have offered 2 dates");
  await see(ada.locator("div.skipped"), /Faust.*Withdraw the offer first/);
  await assertAccessible(ada);
  await see(ada, "Offered to typo@example.com");
  await forAllDates(ada, "Take it back", "Take it back");
  await see(ada, "The tickets for 3 dates are yours again.");

  const keys = [];
  await ada.route("**/transfer?all_dates=true", async (route, request) => {
    const response = await route.fetch();
    const isFirst = keys.push(request.headers()["idempotency-key"]) === 1;
    await route.fulfill(isFirst ? { status: 503, json: { code: "no_quorum" } } : { response });
  });
  await forAllDates(ada, "Transfer", "Send ticket", { to: BEN });
  await see(ada, "We have offered 3 dates");
  assert.deepEqual(keys, [keys[0], keys[0]]);

  await openOffer(ben, "Ben", BEN);
  await heading(ben, `Someone sent you 3 dates of ${SEASON}`);
  assert.equal((await mailsTo(BEN)).length, 1, "one e-mail for the season");
  await assertAccessible(ben);
  await press(ben, "Accept all 3 tickets");
  await ben.locator(".stub").nth(2).waitFor();
  await assertAccessible(ben);
}

async function replaceCodes(page) {
  await page.goto("/tickets");
  await see(dateLine(page, "Faust"), "1 × Transferred");
  await press(page, "Show ticket");
  const old = await scan(page);
  await forAllDates(page, "New code", "Replace the code");
  await see(page, "The old codes for 3 dates no longer work.");
  await page.evaluate(() => scrollTo(0, 0));
  await eventually("the new code", async () => ![old, undefined].includes(await scan(page)));
}

async function openOrder(page, event, buyer) {
  await page.goto(`/console/e/${event}/orders`);
  await press(page, buyer);
}

/** Ada's own seat is broken on the evening of Faust. */
async function moveToBalcony(office, ada, faust) {
  await openOrder(office, faust, "Ada Lovelace");
  await office.getByRole("checkbox", { name: /^2\./ }).check();
  await press(office, "Change seats");
  await press(office, "Choose seats");
  await press(office, "Select the best seats");
  await see(office, "Balcony");
  await assertAccessible(office);
  await press(office, "Change seat");
  await see(office, "Tickets changed");

  await ada.goto("/tickets");
  await dateLine(ada, "Faust").click();
  await see(ada.locator(".pass[aria-hidden=false]"), "Balcony");
}

/** A test cannot wait for the first evening, so that begins now. */
async function play(id) {
  const start = Date.now() + 3000;
  const { version } = await asStaff("GET", `/event/${id}`);
  await asStaff("PATCH", `/event/${id}`, { starts_at: new Date(start).toISOString() }, version);
  await eventually("the start", () => Date.now() > start);
}

/** Emmy gets €24 for each seat of Medea, and €48 for each of Faust. */
async function leave(office, emmy, season) {
  await openOrder(office, season, "Emmy Noether");
  await press(office, "Refund dates");
  await see(office, "Refund €144.00");
  await assertAccessible(office);
  await press(office, "Refund €144.00");
  await closed(office);
  await emmy.goto("/tickets");
  await see(emmy.locator(".my-returns"), "Your refund: €144.00.");
  assert.deepEqual((await emmy.innerText(".my-returns")).match(/Hamlet|Medea|Faust/g), [
    "Medea",
    "Faust",
  ]);
  await assertAccessible(emmy);
}

/** Two plays for €48 a seat, before their public sale. Emmy kept Hamlet, so she is asked too. */
async function offerRenewals(page, plays, season) {
  for (const [name, day] of Object.entries({ Lear: 200, Nathan: 220 })) {
    const copy = { copy_of: plays.hamlet, name, starts_local: evening(day), draft: false };
    await asStaff("POST", "/event", copy);
  }
  await describeBundle(page, "Next season", ["Lear", "Nathan"]);
  await fill(page, { opening: "at", opens: evening(100) });
  await press(page, "Publish");
  await see(page, "Unsold seats return to the dates");
  await tab(page, "Box office");
  await page.click(".reservations summary");
  await press(page, "Reserve last season’s seats");
  await fill(page, { from: season });
  await see(page.locator("dialog"), "€48.00");
  await assertAccessible(page);
  await press(page, "Reserve, and send 2 e-mails");
  await see(page, "4 places reserved.");
}

async function renew(page) {
  await page.goto((await mailed(ADA, /\/e\/evt_\w+#reservation=[\w.~-]+/))[0]);
  await heading(page, "Renew your places");
  await see(page, "Reserved for you until");
  await see(page, "€96.00");
  await assertAccessible(page);
  await press(page, "Continue to payment");
  await payByCard(page);
  await see(page, "Paid €96.00");
  await see(page, "Next: Lear");
}

/** Hamlet is still running, so only Faust is returned. */
async function cancelSeason(office, ada, season) {
  await office.goto(`/console/e/${season}`);
  await cancelEvent(office, SEASON);
  await ada.goto("/tickets");
  const item = ada.locator(".stub", { hasText: SEASON });
  await see(item.locator(".my-returns li", { hasText: "Faust" }), "Your refund: €96.00.");
  await see(item, "Tickets for earlier dates stay valid.");
  await see(item.locator(".my-next-date"), "Show ticket");
  await assertAccessible(ada);
}

scenario("a theatre sells a subscription for three productions, and renews it", async (device) => {
  const office = await device();
  await becomeAdmin(office, dev);
  const plays = await announcePlays(office);
  await describeBundle(office, SEASON, ["Hamlet", "Medea", "Faust"]);
  await assertAccessible(office);
  const season = await startSelling(office);
  await see(office, "Unsold seats return to the dates");

  const ada = await device(PHONE);
  const emmy = await device();
  await subscribe(ada, season, ADA, "Ada Lovelace");
  await subscribe(emmy, season, EMMY, "Emmy Noether");
  await giveSeatAway(ada, await device(PHONE));
  await replaceCodes(ada);
  await moveToBalcony(office, ada, plays.faust);

  await play(plays.hamlet);
  await leave(office, emmy, season);
  await office.goto(`/console/e/${plays.medea}`);
  await cancelEvent(office, "Medea");
  await mailed(ADA, /48\.00/);
  await ada.goto("/tickets");
  await see(ada.locator(".my-returns li", { hasText: "Medea" }), "Your refund: €48.00.");
  await ada.locator(".my-returns").scrollIntoViewIfNeeded();
  await assertAccessible(ada);

  await offerRenewals(office, plays, season);
  await renew(ada);

  const sums = { captured: 48_000, refunded: 19_200 };
  await eventually("the refunds", async () => (await dev.providerSums()).refunded >= sums.refunded);
  await eventually("the takings", async () => (await netTakings(office, "Next season")) === 96);
  assert.equal(await netTakings(office, SEASON), 192);
  assert.deepEqual(await dev.providerSums(), sums);
  await assertAccessible(office);
  await cancelSeason(office, ada, season);
});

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
  await fill(page, { until: evening(23) });
  await page.selectOption("[name=opening]", "hand");
  await assertAccessible(page);
  await press(page, "Publish");
  await see(page, "has 71 of the 72 seats");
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
  const bundle = { dates: dates.map(({ id }) => id), seats: [0, 1], until: `${evening(20)}:00Z` };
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
  await see(page, "has 0 of the 2 seats");
  await see(page, "Three nights");
}

scenario("an organiser makes a subscription, and sees which date lacked a seat", async (device) => {
  const page = await device();
  await logIn(page, ADMIN, "/console");
  const dates = await createSeries();
  await createSubscription(page, dates);
  await publishDraft(page, dates);
});
