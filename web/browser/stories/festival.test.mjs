// A festival with day tickets and weekend passes, from an empty cluster with default settings to
// the gate and the takings. People use only the pages and their e-mails.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after } from "node:test";

import { startDev } from "../dev.mjs";

const dev = await startDev();
after(dev.stop);
const { CONTINUE, useStripe } = await import("../buying.mjs");
const { eventually, mailed, mailedLink, mailsTo } = await import("../cluster.mjs");
const { setOffline } = await import("../devices.mjs");
const { present } = await import("../gates.mjs");
const { assertAccessible, heading, PHONE, press, scan, scenario } = await import("../harness.mjs");
const {
  becomeAdmin,
  cancelEvent,
  closed,
  fill,
  inMinutes,
  netTakings,
  newEvent,
  openOffer,
  payByCard,
  see,
  startSelling,
  tab,
} = await import("./steps.mjs");

const FRIDAY = "Meadow Friday";
const SATURDAY = "Meadow Saturday";
const SUNDAY = "Meadow Sunday";
const WEEKEND = "Meadow weekend pass";
const DAY_MINUTES = 24 * 60;
/** The contact address of `dev`. */
const HOUSE = "help@example.net";
const ADA = "ada@example.com";
const BEN = "ben@example.com";

/**
 * Three days with ten places for €40 each, or the proposed €96 together. Friday's doors are open.
 * Returns Friday's id.
 */
async function announceFestival(page) {
  await newEvent(page, { name: FRIDAY, start: inMinutes(50), venue: "The Meadow" });
  await fill(page, { "plan/capacity": "10", "prices/0": "40" });
  const friday = await startSelling(page);

  await press(page, "Add dates");
  await page.getByLabel("Give each date its own name").check();
  await fill(page, { "dates/0": inMinutes(50 + DAY_MINUTES), "names/0": SATURDAY });
  await press(page, "Add a date");
  await fill(page, { "dates/1": inMinutes(50 + 2 * DAY_MINUTES), "names/1": SUNDAY });
  await page.check("[name=publish]");
  await press(page, "Create 2 dates");
  await closed(page);

  await page.goto(`/console/e/${friday}`);
  await press(page, "Create a bundle");
  await fill(page, { name: WEEKEND, "areas/0": "8" });
  await see(page, "As single tickets");
  await startSelling(page);
  await see(page, "Unsold seats return to the dates");
  return friday;
}

async function openDay(page, day) {
  await useStripe(page);
  await page.goto(`/e/${day}`);
}

async function buyPlaces(page, email, name, count = 1) {
  for (let at = 0; at < count; at++) await page.locator(".areas .stepper button").last().click();
  await page.click(CONTINUE);
  await fill(page.locator("dialog"), { email, name });
  await page.click("dialog .button");
  await payByCard(page);
}

async function buyWeekend(page, day, email, name) {
  await openDay(page, day);
  await page.locator(".bundle-offers a", { hasText: WEEKEND }).click();
  await heading(page, WEEKEND);
  await buyPlaces(page, email, name);
}

/** The dates are usually quicker than the page, so this hides their tickets at first. */
async function buyWhileDatesAreSlow(page, day) {
  let isSlow = true;
  await page.route("**/user/ticket?*", async (route) => {
    const json = await (await route.fetch()).json();
    json.data = json.data.filter(({ bundle }) => !(bundle && isSlow));
    await route.fulfill({ json });
  });
  await buyWeekend(page, day, "emmy@example.com", "Emmy Noether");
  await see(page.locator(".going"), "The tickets appear here in a moment.");
  await see(dateLine(page, SUNDAY), "On its way");
  await assertAccessible(page);
  isSlow = false;
  await see(page, "Show the next date");
  await see(dateLine(page, SUNDAY), "Valid");
  await assertAccessible(page);
}

const dateLine = (page, name) => page.locator(".my-dates li a", { hasText: name });

async function giveSaturday(ada, ben) {
  await ada.goto(await mailedLink(ADA, "guest"));
  await press(ada, "Show my tickets");
  await dateLine(ada, SATURDAY).tap();
  await press(ada, "Transfer");
  assert.ok(await ada.getByLabel(/^Only /).isChecked());
  await fill(ada, { to: BEN });
  await assertAccessible(ada);
  assert.equal((await mailsTo(ADA)).length, 1, "one purchase, one e-mail");
  await press(ada, "Send ticket");

  await openOffer(ben, "Ben", BEN);
  await press(ben, "Accept ticket");
  await see(ben, `Part of ${WEEKEND}`);
  assert.doesNotMatch(await ben.locator(".stub").innerText(), /€|free|Meadow Sunday/i);
  await assertAccessible(ben);

  await ada.goto("/tickets");
  await see(dateLine(ada, SATURDAY), "Transferred");
  assert.equal(await ada.locator(".stub").count(), 1);
  await assertAccessible(ada);
}

/** The days that have a page in the PDF of all dates. */
async function printedDays(page) {
  const [pdf] = await Promise.all([page.waitForEvent("download"), press(page, "All dates as PDF")]);
  const text = execFileSync("pdftotext", [await pdf.path(), "-"], { encoding: "utf8" });
  return text.replace(/\s+/g, " ").match(/Meadow \w+day/g);
}

async function cancelSunday(page) {
  await press(page, "All dates");
  const link = page.locator("dialog").getByRole("link", { name: SUNDAY });
  await page.goto(await link.getAttribute("href"));
  await cancelEvent(page, SUNDAY);
}

/** Friday's day tickets are gone, and six passes are unsold. */
async function sellLastPlaces(owner, fan, friday) {
  await fan.goto("/search?q=friday");
  await see(fan.locator(".card", { hasText: FRIDAY }), "Places kept until");
  await assertAccessible(fan);
  await openDay(fan, friday);
  await heading(fan, "Places kept until");
  await see(fan, `Buy ${WEEKEND}`);
  assert.doesNotMatch(await fan.innerText("main"), /sold out/i);
  await assertAccessible(fan);

  await owner.goto((await mailed(HOUSE, new RegExp(`/console/e/${friday}`)))[0]);
  await press(owner, "Give places back");
  await press(owner, "Select all free places");
  await assertAccessible(owner);
  await press(owner, "Give 6 places back");
  await closed(owner);

  await see(fan, "6 left");
  await buyPlaces(fan, "lise@example.com", "Lise Meitner", 6);
  await fan.goto(`/e/${friday}`);
  await heading(fan, "Sold out");
}

scenario("a festival sells day tickets and weekend passes for one ground", async (device) => {
  const owner = await device();
  await becomeAdmin(owner, dev);
  const friday = await announceFestival(owner);

  const dan = await device(PHONE);
  await openDay(dan, friday);
  await buyPlaces(dan, "dan@example.com", "Dan Day", 2);
  await press(dan, "Show 2 tickets");

  const ada = await device({ ...PHONE, serviceWorkers: "allow" });
  await buyWeekend(ada, friday, ADA, "Ada Lovelace");
  await see(ada, "Paid €96.00");
  await see(ada, "Show the next date");
  await assertAccessible(ada);
  const emmy = await device();
  await buyWhileDatesAreSlow(emmy, friday);
  await giveSaturday(ada, await device(PHONE));
  assert.deepEqual(await printedDays(ada), [FRIDAY, SUNDAY]);
  await sellLastPlaces(owner, await device(PHONE), friday);

  await owner.goto(`/console/e/${friday}`);
  await tab(owner, "Door");
  await fill(owner, { name: "Main gate" });
  await press(owner, "Add gate");
  const steward = await device(PHONE);
  await steward.goto(await owner.inputValue("[name=link]"));
  await press(owner, "Close");
  await see(steward.locator("header"), FRIDAY);
  await present(steward, await scan(dan), /Come in/);

  // Ada has no signal on the meadow, and first opens the wrong day.
  await see(ada, "Saved on this device");
  await setOffline(ada, true);
  await ada.reload();
  await dateLine(ada, SUNDAY).tap();
  await present(steward, await scan(ada), new RegExp(`Wrong date.*${SUNDAY}`));
  await press(ada, "Close");
  await press(ada, "Show ticket");
  await heading(ada, FRIDAY);
  await present(steward, await scan(ada), /Come in.*Ada Lovelace/);
  await assertAccessible(ada);

  await tab(owner, "Orders");
  await press(owner, "Ada Lovelace");
  await see(owner, `These tickets are part of ${WEEKEND}.`);
  await assertAccessible(owner);

  await cancelSunday(owner);
  await mailed("emmy@example.com", /32\.00/);
  await emmy.goto("/tickets");
  await see(emmy.locator(".my-returns li", { hasText: SUNDAY }), "Your refund: €32.00.");
  await assertAccessible(emmy);

  await eventually("both refunds", async () => (await netTakings(owner, WEEKEND)) === 128);
  assert.equal(await netTakings(owner, FRIDAY), 320);
  await assertAccessible(owner);
});
