// A promoter lives on the booking fee, and settles the rest with the artist.

import assert from "node:assert/strict";

import { check, createBundle, createPlays, office, read, subscribe } from "./scenes.mjs";

const { continueAsGuest, useStripe } = await import("../buying.mjs");
const { createPerson, eventually } = await import("../cluster.mjs");
const { heading, PHONE, press, scenario } = await import("../harness.mjs");
const { closed, fill, inMinutes, newEvent, payByCard, see, startSelling, tab } =
  await import("./steps.mjs");
const { downloadWorkbook } = await import("./workbook.mjs");

const open = (page, fold) => page.locator("summary").getByText(fold, { exact: true }).click();

/** Waits for a key figure with all of these texts. */
async function seeFigure(page, label, ...texts) {
  const figure = page.locator(".key-figures > div", {
    has: page.getByText(label, { exact: true }),
  });
  for (const text of texts) await see(figure, text);
}

async function seeIncluded(page) {
  await see(page, "Includes a fee of €8.00");
  await see(page, "Includes €5.23 tax (7%) and €1.28 tax (19%)");
  await check(page);
}

/** Tickets for €44 with a fee of €4. Their tax is 7%, and that of the fee 19%. */
async function announceConcert(page) {
  await newEvent(page, { name: "Low End", start: inMinutes(3 * 24 * 60), venue: "Cellar" });
  await fill(page, { "plan/capacity": "100", "prices/0": "44" });
  await open(page, "Tax");
  await open(page, "Booking fee");
  await fill(page, { tax: "7", "fee/fixed": "4", "fee/tax": "19" });
  await see(page, "€40.00 + €4.00 fee");
  await check(page);
  await open(page, "Ticket types");
  await press(page, "Add Child, 50%");
  await see(page, "€18.00 + €4.00 fee");
  return startSelling(page);
}

/** Returns the id of the order. */
async function buyTwo(page, event) {
  await useStripe(page);
  await page.goto(`/e/${event}`);
  for (const _ of [1, 2]) await page.locator(".areas .stepper button").last().click();
  await continueAsGuest(page);
  await see(page, "Pay €88.00");
  await seeIncluded(page);
  await payByCard(page);
  await seeIncluded(page);
  return new URL(page.url()).searchParams.get("order");
}

/**
 * The fee in the takings, and the lines of the journal. There are two months only if one has ended
 * during the test.
 */
async function readBooks(page) {
  await page.goto("/console/takings");
  const loaded = () => page.locator("tbody").or(page.getByText("Nothing was sold")).waitFor();
  await loaded();
  const books = { fee: 0, journal: [] };
  for (let index = 0; index < (await page.locator("[name=month] option").count()); index++) {
    await page.selectOption("[name=month]", { index });
    await loaded();
    const cells = page.locator("tr", { hasText: "Low End" }).locator("[data-label='Of which fee']");
    for (const text of await cells.allTextContents()) books.fee += Number(text.replace("€", ""));
    const { name, rows } = await downloadWorkbook(page, "Journal as a spreadsheet");
    assert.equal(name, `Journal ${await page.inputValue("[name=month]")}.xlsx`);
    books.journal.unshift(...rows);
  }
  await check(page);
  return books;
}

scenario("a promoter sets a fee, sells, refunds, and reads the books", async (device) => {
  const page = await office(device);
  const event = await announceConcert(page);
  const order = await buyTwo(await device(PHONE), event);
  await eventually(
    "the capture",
    async () => (await read(`/order/${order}`)).payment === "captured",
  );

  await page.goto(`/console/e/${event}/orders/${order}`);
  await seeIncluded(page);
  await page.locator("tbody [type=checkbox]").first().check();
  await press(page, "Refund 1 ticket");
  await press(page, "Refund €44.00");
  await closed(page);

  await tab(page, "Overview");
  await seeFigure(page, "Booking fee", "€4.00", "includes €0.64 tax");
  await seeFigure(page, "Artist’s share", "€40.00", "includes €2.62 tax");
  const rates = page.getByRole("group", { name: "Tax rate" });
  await see(rates.locator("tr", { hasText: "7%" }), "€2.62");
  await see(rates.locator("tr", { hasText: "19%" }), "€0.64");
  await check(page);

  const { fee, journal } = await readBooks(page);
  assert.equal(fee, 4);
  assert.deepEqual(
    journal.map((line) => [line.kind, line.amount, line.booking_fee]),
    [
      ["sale", 88, 8],
      ["refund", -44, -4],
    ],
  );

  await page.goto(`/console/e/${event}/sell`);
  for (const _ of [1, 2]) await page.locator(".stepper button").last().click();
  await press(page, "Continue with 2 tickets");
  await seeIncluded(page);
  await press(page, "Take €88.00 in cash");
  await heading(page, "Sold for");
  await seeIncluded(page);

  await page.goto("/console/new");
  await see(page, "Each ticket includes a fee of €4.00.");

  await page.goto(`/console/e/${event}/settings`);
  await see(page, "€40.00 + €4.00 fee");
  await check(page);
  await open(page, "Booking fee");
  const save = async (typed) => {
    await fill(page, typed);
    await press(page, "Save changes");
    await page.locator(".good[role=status]:not(:empty)").waitFor();
    return (await read(`/event/${event}`)).booking_fee;
  };
  const { fixed, ...rest } = await save({ "fee/percent": "5", "fee/tax": "" });
  assert.deepEqual([fixed.amount, rest], [400, { share_bps: 500 }]);
  assert.equal(await save({ "fee/fixed": "", "fee/percent": "" }), undefined);
  await tab(page, "Overview");
  await seeFigure(page, "Booking fee", "€12.00");
});

scenario("a date shows its subscribers' shares, and its report without them", async (device) => {
  const page = await office(device);
  const dates = await createPlays("plays");
  const bundle = await createBundle("Three plays", dates, { booking_fee: { fixed: 900 } });
  await subscribe(await createPerson(), bundle, [0, 1]);

  await page.route("**/shares?*", (route) => route.fulfill({ status: 500, json: {} }));
  await page.goto(`/console/e/${dates[0].id}`);
  await see(page, "The subscribers’ shares could not be loaded.");
  await see(page.getByRole("group", { name: "Payment" }), "Bundle");
  await page.unroute("**/shares?*");
  await page.reload();
  await seeFigure(page, "Subscribers’ shares", "€54.00");
  await check(page);
});
