// A festival with day tickets and weekend passes, from an empty cluster with default settings to
// the gate. People use only the pages and their e-mails.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after } from "node:test";

import { startDev } from "../dev.mjs";

const dev = await startDev();
after(dev.stop);
const { CONTINUE, useStripe } = await import("../buying.mjs");
const { mailed, mailedLink, mailsTo, PASSWORD } = await import("../cluster.mjs");
const { present, setOffline } = await import("../gates.mjs");
const { assertAccessible, heading, PHONE, press, scan, scenario } = await import("../harness.mjs");
const { becomeAdmin, closed, fill, inMinutes, newEvent, payByCard, see, startSelling, tab } =
  await import("./steps.mjs");

const FRIDAY = "Meadow Friday";
const SATURDAY = "Meadow Saturday";
const SUNDAY = "Meadow Sunday";
const WEEKEND = "Meadow weekend pass";
const DAY_MINUTES = 24 * 60;
const ADA = "ada@example.com";
const BEN = "ben@example.com";

/** Three days for €40 each, or €100 together. Friday's doors are open. Returns Friday's id. */
async function announceFestival(page) {
  await newEvent(page, { name: FRIDAY, start: inMinutes(50), venue: "The Meadow" });
  await fill(page, { "plan/capacity": "200", "prices/0": "40" });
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
  await fill(page, { name: WEEKEND, "prices/0": "100" });
  await startSelling(page);
  return friday;
}

async function openDay(page, day) {
  await useStripe(page);
  await page.goto(`/e/${day}`);
}

async function buyOne(page, email, name) {
  await page.locator(".areas .stepper button").last().click();
  await page.click(CONTINUE);
  await fill(page.locator("dialog"), { email, name });
  await page.click("dialog .button");
  await payByCard(page);
}

async function buyWeekend(page, day, email, name) {
  await openDay(page, day);
  await page.locator(".bundle-offers a", { hasText: WEEKEND }).click();
  await heading(page, WEEKEND);
  await buyOne(page, email, name);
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
  await see(ada, "You keep your other dates.");
  await fill(ada, { to: BEN });
  await assertAccessible(ada);
  assert.equal((await mailsTo(ADA)).length, 1, "one purchase, one e-mail");
  await press(ada, "Send ticket");

  await ben.goto(await mailedLink(BEN, "tickets"));
  await press(ben, "Log in");
  await press(ben, "Create an account");
  await fill(ben, { name: "Ben", email: BEN, password: PASSWORD });
  await press(ben, "Create an account");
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
  await tab(page, "Settings");
  await press(page, "Cancel the event");
  await page.fill("dialog input", SUNDAY);
  await press(page, "Cancel the event");
  await page.locator(".state.is-cancelled").waitFor();
}

scenario("a festival sells day tickets and weekend passes for one ground", async (device) => {
  const owner = await device();
  await becomeAdmin(owner, dev);
  const friday = await announceFestival(owner);

  const dan = await device(PHONE);
  await openDay(dan, friday);
  await buyOne(dan, "dan@example.com", "Dan Day");
  await press(dan, "Show ticket");

  const ada = await device({ ...PHONE, serviceWorkers: "allow" });
  await buyWeekend(ada, friday, ADA, "Ada Lovelace");
  await see(ada, "Paid €100.00");
  await see(ada, "Show the next date");
  await assertAccessible(ada);
  const emmy = await device();
  await buyWhileDatesAreSlow(emmy, friday);
  await giveSaturday(ada, await device(PHONE));
  assert.deepEqual(await printedDays(ada), [FRIDAY, SUNDAY]);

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
  await mailed("emmy@example.com", /33\.34/);
  await emmy.goto("/tickets");
  await see(dateLine(emmy, SUNDAY), "Your refund for this date: €33.34.");
  await assertAccessible(emmy);
});
