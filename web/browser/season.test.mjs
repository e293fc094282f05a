// A theatre's season, from an empty cluster to the month's takings. People use only the pages. The
// house's language is German, and its buyers use the shop in English.

import assert from "node:assert/strict";
import { after } from "node:test";

import { ADMIN, startDev } from "./dev.mjs";

const SELLER = { email: "sam@example.com", password: ADMIN.password };
process.env.BOXOFFICE_SITE__LANGUAGE = "de";
const dev = await startDev(ADMIN);
after(dev.stop);
const { CONTINUE, typeGuest, useStripe } = await import("./buying.mjs");
const { eventually, mailed, mailedLink } = await import("./cluster.mjs");
const { logIn } = await import("./devices.mjs");
const { assertAccessible, heading, PHONE, press, scenario } = await import("./harness.mjs");
const { becomeAdmin, fill, newEvent, payByCard, see, startSelling, tab, typeRows } =
  await import("./stories/steps.mjs");
const { downloadWorkbook } = await import("./stories/workbook.mjs");

/** The lines of the plan's table: 348 seats and 40 standing places. */
const ROOM = [
  { numbering: "odd-left", row: "A-D", last: "24", gaps: "1", level: "Front" },
  { row: "E-N", level: "Back" },
  {
    section: "Box left",
    side: "left",
    numbering: "all",
    row: "1-2",
    last: "3",
    gaps: "",
    level: "Front",
  },
  { section: "Box right", side: "right", row: "1-2" },
  { section: "Gallery", side: "centre", numbering: "standing", places: "40", level: "Standing" },
];

const evening = (day) =>
  `${new Date(Date.now() + (30 + day) * 86_400_000).toISOString().slice(0, 10)}T19:30`;

/** Opens a tab of the run's date with this index, from the list of events. */
async function openDate(page, index, name) {
  await page.goto("/console");
  await page.locator(".row-link").first().click();
  await press(page, "All dates");
  const link = page.locator("dialog tbody tr").nth(index).getByRole("link");
  const [id] = /evt_\w+/.exec(await link.getAttribute("href"));
  await link.click();
  await page.locator(`nav a[href*="${id}"]`, { hasText: name }).click();
}

async function createRun(page) {
  await newEvent(page, { name: "Hamlte", start: evening(0), venue: "Stadttheater" });
  await typeRows(page, ROOM);
  await fill(page, ["40", "25", "8"], "prices/");
  await see(page, "388 places");
  await assertAccessible(page);
  await startSelling(page);

  await press(page, "Add dates");
  await fill(page, { "dates/0": evening(1) });
  await press(page, "Add a date");
  await fill(page, { "dates/1": evening(2) });
  for (let week = 0; week < 3; week++) await press(page, "Repeat the last week");
  await page.check("[name=publish]");
  await assertAccessible(page);
  await press(page, "Create 11 dates");
  await see(page, "11 more dates");
}

async function correctTitle(page) {
  await page.locator(".row-link").first().click();
  await tab(page, "Settings");
  const first = /evt_\w+/.exec(page.url())[0];
  let failing;
  await page.route(/\/event\/evt_\w+$/, (route, request) => {
    if (request.method() !== "PATCH" || request.url().endsWith(first)) return route.fallback();
    return (failing ??= request.url()) === request.url()
      ? route.fulfill({ status: 500, json: { code: "internal" } })
      : route.fallback();
  });
  await fill(page, { name: "Hamlet" });
  await press(page, "Save changes");
  await press(page, "Change 11 later dates");
  await see(page, "This failed");
  await assertAccessible(page);
  await page.unrouteAll();
  await press(page, "Try again");
  await see(page, "11 of 11");
  await press(page, "Done");
}

/** Buys the two best seats of the date with this index, for €80. */
async function buy(page, index, email) {
  await useStripe(page);
  await page.goto("/");
  await see(page, "and 11 more dates");
  assert.equal(
    await page.locator(".card").count(),
    0,
    "the run leads the page, and has no second poster",
  );
  await assertAccessible(page);
  await page.goto("/search?q=hamlet");
  await page.locator(".card").first().waitFor();
  assert.equal(await page.locator(".card").count(), 1);
  await assertAccessible(page);
  await page.tap(".card");
  const date = page.locator(".event-dates a").nth(index);
  const path = await date.getAttribute("href");
  await date.tap();
  await page.locator(`a[href="${path}/seats"]`).first().waitFor();
  await heading(page, "Hamlet");
  await assertAccessible(page);
  await page.getByRole("link", { name: "Choose seats" }).tap();
  await page.locator(".offers .offer", { hasText: "€40" }).first().tap();
  await assertAccessible(page);
  await page.tap(CONTINUE);
  await typeGuest(page, email);
  await page.tap("dialog .button");
  await payByCard(page);
  await see(page, /You.re going!/);
  await mailed(email, /Receipt number/);
  return path;
}

async function hireSeller(admin, page) {
  await page.goto("/login#register");
  await fill(page, { name: "Sam Seller", ...SELLER });
  await page.keyboard.press("Enter");
  await page.waitForURL((url) => url.pathname !== "/login");
  await page.goto("/account");
  await fill(page.locator("#setting-email"), { email: SELLER.email, current: SELLER.password });
  await page.keyboard.press("Enter");
  await page.goto(await mailedLink(SELLER.email, "email"));
  await press(page, "Confirm");
  await see(page, /is confirmed/);
  await admin.goto("/console/team");
  await fill(admin, { role: "seller", email: SELLER.email });
  await press(admin, "Give access");
  await admin.getByRole("cell", { name: SELLER.email }).waitFor();
  await logIn(page, SELLER, "/console");
}

async function reserveAndCollect(page) {
  await openDate(page, 2, "Box office");
  await page
    .getByRole("group", { name: "Best seats" })
    .getByRole("button")
    .last()
    .click({ clickCount: 3 });
  await press(page, "Continue with 3 tickets");
  await press(page, "Reserve under a name");
  await fill(page, { name: "Jörg Müller", note: "030 123456" });
  await assertAccessible(page);
  await press(page, "Reserve");
  await heading(page, "Reserved for Jörg Müller");

  // Neither caller remembers the date.
  await openDate(page, 1, "Orders");
  await fill(page, { q: "third@example.com" });
  await see(page, "Ada Lovelace");
  await assertAccessible(page);
  await tab(page, "Box office");
  await page.click(".reservations summary");
  await page.getByLabel("Find a reservation").fill("mueller");
  await press(page, "Jörg Müller");
  await page.locator("dialog [type=checkbox]").last().uncheck();
  await assertAccessible(page);
  await press(page, "Sell 2 tickets");
  await press(page, "Take €80.00 in cash");
  await heading(page, "Sold for");
}

async function announceAndCancel(page) {
  await openDate(page, 2, "Settings");
  await press(page, "Write an announcement");
  await fill(page, { announcement: "Beginn eine Stunde nach Plan." });
  await see(page, "1 person gets an e-mail.");
  await see(page, "1 reservation gets no e-mail.");
  await see(page, "1 order has no address");
  await assertAccessible(page);
  await press(page, "Save and send the e-mails");
  await mailed("third@example.com", /From the organiser:\s+Beginn eine Stunde nach Plan/);
  // The announcement must not hold back the notice of another change.
  await fill(page, { name: "Hamlet (Gala)" });
  await press(page, "Save changes");
  await press(page, "Save and send the e-mails");
  await press(page, "Only this date");

  await openDate(page, 4, "Settings");
  await press(page, "Cancel the event");
  await page.fill("dialog input", "Hamlet");
  await fill(page, { reason: "Ophelia ist krank." });
  await assertAccessible(page);
  await press(page, "Cancel the event");
  await mailed("fifth@example.com", /is cancelled[^]*Ophelia ist krank/);
  await mailed("third@example.com", /has changed Hamlet \(Gala\)/);
}

/**
 * The lines of every month's export, as objects. There are two months only if one has
 * ended during the test.
 */
async function exportTakings(page) {
  await page.goto("/console/takings");
  await page.locator("tbody").or(page.getByText("Nothing was sold")).waitFor();
  const lines = [];
  for (let index = 0; index < (await page.locator("[name=month] option").count()); index++) {
    await page.selectOption("[name=month]", { index });
    await page.locator("tbody").or(page.getByText("Nothing was sold")).waitFor();
    await assertAccessible(page);
    if (!(await page.locator("tbody").isVisible())) continue;
    lines.push(...(await downloadWorkbook(page, "Month as a spreadsheet")).rows);
  }
  return lines;
}

scenario(
  "a theatre runs twelve performances, and its takings match the provider's",
  async (device) => {
    const admin = await device();
    const seller = await device();
    const fan = await device(PHONE);
    await becomeAdmin(admin, dev);
    await createRun(admin);
    await correctTitle(admin);
    await hireSeller(admin, seller);
    const third = await buy(fan, 2, "third@example.com");
    await buy(await device(PHONE), 4, "fifth@example.com");
    await reserveAndCollect(seller);
    await eventually("both payments", async () => (await dev.providerSums()).captured === 16_000);
    await announceAndCancel(admin);
    for (const path of [third, "/tickets"]) {
      await fan.goto(path);
      await see(fan, "Beginn eine Stunde nach Plan.");
      await assertAccessible(fan);
    }

    const expected = { captured: 16_000, refunded: 8000 };
    const sum = (lines, payment, column) =>
      lines
        .filter((line) => line.payment === payment)
        .reduce((total, line) => total + line[column] * 100, 0);
    const lines = await eventually("the refund in the takings", async () => {
      const lines = await exportTakings(admin);
      return sum(lines, "online", "refunded") === expected.refunded && lines;
    });
    assert.deepEqual(
      [sum(lines, "online", "gross"), sum(lines, "online", "net"), sum(lines, "cash", "net")],
      [16_000, 8000, 8000],
    );
    await eventually(
      "the refund at the provider",
      async () => (await dev.providerSums()).refunded > 0,
    );
    assert.deepEqual(await dev.providerSums(), expected);
  },
);
