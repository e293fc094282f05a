// A night at a music club, from an empty cluster with default settings to the door. People use only
// the pages and their e-mails.

import assert from "node:assert/strict";
import { after } from "node:test";

import { startDev } from "../dev.mjs";

const dev = await startDev();
after(dev.stop);
const { CONTINUE, PAY, useStripe } = await import("../buying.mjs");
const { mailed } = await import("../cluster.mjs");
const { typeCode } = await import("../gates.mjs");
const { assertAccessible, heading, PHONE, press, scan, scenario } = await import("../harness.mjs");
const { becomeAdmin, closed, fill, inMinutes, newEvent, payByCard, see, startSelling, tab } =
  await import("./steps.mjs");

/** Seven places, of which the first two cost €12. The doors are already open. */
async function announceConcert(page) {
  await newEvent(page, { name: "Low End", start: inMinutes(50), venue: "Cellar" });
  await fill(page, { "plan/capacity": "7", "prices/0": "12" });
  await page.getByText("Dynamic prices", { exact: true }).click();
  await page.getByLabel("In tiers").check();
  await fill(page, { "0/places": "2", "1/price": "18" }, "pricing/0/tiers/");
  await page.getByText("Names and questions").click();
  await page.getByLabel("Put a name on each ticket").check();
  await assertAccessible(page);
  await startSelling(page);
}

/** Sets two free places aside, and returns their link. */
async function inviteGuests(page) {
  await tab(page, "Places");
  await press(page, "Set aside");
  await fill(page, { quantity: "2", name: "Guest list" });
  await page.keyboard.press("Enter");
  await closed(page);
  await tab(page, "Codes");
  await press(page, "Create a code");
  await fill(page, {
    code: "WITH-THE-BAND",
    percent_bps: "100",
    allocation: "Guest list",
    tickets_max: "2",
  });
  await press(page, "Create a code");
  await press(page, "Link");
  const link = await page.inputValue("[name=link]");
  await press(page, "Close");
  return link;
}

/** Uses the list of all events. The home page shows a sold-out one only if it is this weekend. */
async function findConcert(page) {
  await useStripe(page);
  await page.goto("/");
  await page.tap("main .more a");
  await page.tap(".cards:not(.is-row) .card");
  await page.locator(".areas").waitFor();
}

/** Goes from the event's page to a filled checkout, with a ticket for the buyer and each friend. */
async function chooseTickets(page, email, [name, ...friends]) {
  for (let count = 0; count <= friends.length; count++)
    await page.locator(".areas .stepper button").last().tap();
  await assertAccessible(page);
  await page.tap(CONTINUE);
  await fill(page.locator("dialog"), { email, name });
  await page.tap("dialog .button");
  const names = page.locator(".answers input");
  assert.equal(await names.first().inputValue(), name, "the first ticket is the buyer's");
  for (const [at, friend] of friends.entries()) await names.nth(at + 1).fill(friend);
  const field = await names.last().boundingBox();
  const bar = await page.locator(".pay-action").boundingBox();
  assert.ok(field.y + field.height <= bar.y, "the button to pay covers the field with the focus");
  await assertAccessible(page);
}

scenario(
  "a club sells named early-bird tickets, sells out, lets the band's guests in by their link, " +
    "and finds one of them by name at the door",
  async (device) => {
    const owner = await device();
    await becomeAdmin(owner, dev);
    await announceConcert(owner);
    const guestLink = await inviteGuests(owner);

    const ada = await device(PHONE);
    await findConcert(ada);
    await see(ada, "Early bird");
    await chooseTickets(ada, "ada@example.com", ["Ada Lovelace", "Charles Babbage"]);
    await see(ada, "Pay €24.00");
    await payByCard(ada);
    await mailed("ada@example.com", /Receipt/);
    await mailed("ada@example.com", /Charles Babbage/);

    const emmy = await device({ ...PHONE, locale: "de-DE" });
    await findConcert(emmy);
    await chooseTickets(emmy, "emmy@example.com", ["Emmy Noether", "Lise Meitner", "Max Born"]);
    await see(emmy, /54,00\s€/);
    await payByCard(emmy);
    await mailed("emmy@example.com", /Belegnummer/);

    const guest = await device(PHONE);
    await findConcert(guest);
    await heading(guest, "Sold out");
    await assertAccessible(guest);
    await guest.goto(guestLink);
    await chooseTickets(guest, "kim@example.com", ["Kim Gordon", "Jörg Müller"]);
    await guest.tap(PAY);
    await see(guest, /You.re going!/);

    await tab(owner, "Door");
    await fill(owner, { name: "Front door" });
    await press(owner, "Add gate");
    const steward = await device(PHONE);
    await steward.goto(await owner.inputValue("[name=link]"));
    await press(owner, "Close");

    // Jörg comes without Kim, who has his ticket.
    await press(steward, "Find by name");
    await steward.fill("dialog input", "mueller");
    await see(steward, "Jörg Müller");
    assert.equal(await steward.locator(".gate-list li").count(), 1);
    await assertAccessible(steward);
    await press(steward, "Admit");
    await see(steward.locator(".is-yes"), "Jörg Müller");

    await ada.getByRole("link", { name: "Charles Babbage" }).tap();
    await see(ada.locator(".pass[aria-hidden=false]"), "Charles Babbage");
    await assertAccessible(ada);
    await typeCode(steward, await scan(ada));
    await see(steward.locator(".is-yes"), "Charles Babbage");

    await tab(owner, "Orders");
    await fill(owner, { q: "müller" });
    await see(owner, "1 order");
    await press(owner, "Kim Gordon");
    await owner.getByRole("row", { name: /Jörg Müller.*Front door/ }).waitFor();
    await assertAccessible(owner);
    await tab(owner, "Overview");
    await see(owner, "€78.00");
  },
);
