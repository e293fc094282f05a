// A football club, from an empty cluster to its second match. People use only the pages.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { CONTINUE, useStripe } = await import("../buying.mjs");
const { newEmail } = await import("../cluster.mjs");
const { setOffline } = await import("../devices.mjs");
const { present } = await import("../gates.mjs");
const { assertAccessible, heading, PHONE, press, scan, scenario } = await import("../harness.mjs");
const { becomeAdmin, closed, fill, inMinutes, newEvent, payByCard, see, tab, typeRows } =
  await import("./steps.mjs");

const FIRST = "Athletic v Rovers";
const SECOND = "Athletic v Wanderers";
const WEEK_MINUTES = 7 * 24 * 60;
const GROUND = [
  { section: "Block A", row: "1-4", last: "15", level: "Home" },
  { section: "Block B", row: "1-9" },
  { section: "Block C", row: "1-4", level: "Away" },
];

/** The doors of the first match are open, but its sale is not. */
async function createMatches(page) {
  await newEvent(page, { name: FIRST, start: inMinutes(40), venue: "Riverside" });
  await typeRows(page, GROUND);
  await fill(page, ["30", "18"], "prices/");
  await page.locator("summary", { hasText: /^Sale/ }).click();
  await fill(page, { opening: "at", opens: inMinutes(30) }, "sale/");
  await page.getByRole("button", { name: /^Publish/ }).click();
  await page.locator(".state.is-scheduled").waitFor();

  await press(page, "Add dates");
  await page.getByLabel("Give each date its own name").check();
  await fill(page, { "dates/0": inMinutes(WEEK_MINUTES), "names/0": SECOND });
  await page.check("[name=publish]");
  await assertAccessible(page);
  await press(page, "Create 1 date");
  await closed(page);
}

async function openMatch(page, match, name) {
  await page.goto("/console");
  await page.locator(".row-link").first().click();
  await press(page, "All dates");
  const link = page.locator("dialog").getByRole("link", { name: match });
  await page.goto(await link.getAttribute("href"));
  await tab(page, name);
}

/** Returns the links of two members to a presale in block B. */
async function inviteMembers(page) {
  await openMatch(page, FIRST, "Seats");
  await page.getByText("Select by row and number").click();
  await fill(page, { section: "Block B", row: "All rows" });
  await press(page, "Select");
  await press(page, "Set 135 seats aside");
  await fill(page, { name: "Members" });
  await page.keyboard.press("Enter");
  await closed(page);

  await tab(page, "Codes");
  await press(page, "Create a code");
  await fill(page, { code: "MEMBERS", allocation: "Members", from: inMinutes(-1) });
  await page.check("[name=presale]");
  await page.check("[name=personal]");
  await press(page, "Create a code");
  await closed(page);
  await press(page, "Create links");
  await fill(page, { members: "mia@example.com\nmax@example.com" });
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    press(page, "Download links as CSV"),
  ]);
  return (await readFile(await file.path(), "utf8")).match(/http\S+/g);
}

/** Pays for the selected seats, and returns the code on the first ticket. */
async function checkOut(page, name) {
  await page.click(CONTINUE);
  await fill(page.locator("dialog"), { email: newEmail(), name });
  await page.click("dialog .button");
  await payByCard(page);
  await press(page, /^Show .*ticket/);
  return scan(page);
}

/** Clicks down the middle of the map, across all blocks, until a seat is selected. */
async function buyOnMap(page, link, name) {
  await useStripe(page);
  await page.goto(link);
  await press(page, "Buy in the presale");
  await see(page, "No seats yet");
  const { x, y, width, height } = await page.locator("canvas").boundingBox();
  for (
    let down = 5;
    down < height && (await page.getByText("No seats yet").isVisible());
    down += 10
  )
    await page.mouse.click(x + width / 2, y + down);
  await see(page, /^1 seat, row/);
  await see(page, "Block B · €30");
  await assertAccessible(page);
  return checkOut(page, name);
}

async function buyAway(page, match, name) {
  await useStripe(page);
  await page.goto("/search?q=athletic");
  await page.tap(".card");
  await page.locator(".event-dates a", { hasText: match }).tap();
  await heading(page, match);
  await press(page, "Choose seats");
  await page.locator(".offers .offer", { hasText: "€18" }).first().tap();
  return checkOut(page, name);
}

/** Adds a gate for all matches, and opens its QR code on a steward's phone. */
async function addGate(page, phone, name, sections) {
  await fill(page, { name });
  await page.getByLabel("Only some sections").check();
  for (const section of sections) await page.getByLabel(section).check();
  await assertAccessible(page);
  await press(page, "Add gate");
  await phone.goto(await scan(page, "dialog .qr"));
  await press(page, "Close");
  await see(phone, "ready to work offline");
  await see(phone, `Only ${sections.join(", ")}`);
}

async function reopen(phone, match) {
  await phone.reload();
  await see(phone.locator("header"), match);
}

scenario("a football club has a presale for members, and gates for its season", async (device) => {
  const club = await device();
  await becomeAdmin(club, dev);
  await createMatches(club);
  const links = await inviteMembers(club);
  assert.equal(new Set(links).size, 2);
  const mia = await buyOnMap(await device(), links[0], "Mia Member");
  const max = await buyOnMap(await device(), links[1], "Max Member");

  for (const match of [SECOND, FIRST]) {
    await openMatch(club, match, "Settings");
    await press(club, "Open the sale now");
    await club.locator(".state.is-on_sale").waitFor();
  }
  const rita = await buyAway(await device(PHONE), FIRST, "Rita Rover");
  const walt = await buyAway(await device(PHONE), SECOND, "Walt Wanderer");

  const home = await device({ ...PHONE, serviceWorkers: "allow" });
  const away = await device({ ...PHONE, serviceWorkers: "allow" });
  await tab(club, "Door");
  await addGate(club, away, "Away", ["Block C"]);
  await see(club, "No gate admits tickets for Block A, Block B.");
  await addGate(club, home, "Home", ["Block A", "Block B"]);
  await assertAccessible(home);
  await present(home, mia, /Come in.*Block B.*Mia Member/);
  await present(home, rita, /Go to gate Away.*Block C/);
  await assertAccessible(home);

  await setOffline(home, true);
  await reopen(home, FIRST);
  await present(home, max, /Come in.*Max Member.*Checked offline/);
  await present(home, rita, /Go to gate Away.*Checked offline/);
  await setOffline(home, false);
  await home.getByText("to upload").waitFor({ state: "detached" });
  await present(away, rita, /Come in.*Rita Rover/);
  await see(club, "3 of 4");
  await present(away, walt, new RegExp(`Wrong date.*${SECOND}`));
  await assertAccessible(away);

  // A week later, the phone has moved on without a network.
  await setOffline(away, true);
  await away.clock.setSystemTime(Date.now() + (WEEK_MINUTES + 1) * 60_000);
  await reopen(away, SECOND);
  await press(away, "Find by name");
  await away.fill("dialog input", "walt");
  await Promise.all([see(away, "Come in"), press(away, "Admit")]);

  // A test cannot move the clock of the nodes, so the club moves the match.
  await openMatch(club, SECOND, "Settings");
  await fill(club, { start: inMinutes(55) });
  await press(club, "Save changes");
  await press(club, "Save and send the e-mails");
  await press(club, "Sell both anyway");
  await see(club, "Saved");
  await reopen(home, SECOND);
  await present(home, mia, new RegExp(`Already in.*${FIRST}`));
  await present(home, walt, /Go to gate Away/);

  // Few Wanderers have come, so one gate serves all blocks today.
  await tab(club, "Door");
  await club.getByRole("row", { name: /^Home/ }).getByRole("button", { name: "Change" }).click();
  for (const label of ["Only this date", "All tickets"])
    await club.locator("dialog").getByLabel(label).check();
  await press(club, "Save");
  await see(club, "On this date: Block A, Block B, Block C");
  await reopen(home, "Block C");
  await present(home, walt, /Come in.*Walt Wanderer/);
  await see(club, "1 of 2");
  await assertAccessible(club);
});
