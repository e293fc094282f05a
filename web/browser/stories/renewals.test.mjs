// A new season: the organiser reserves last season's seats, and the counter sells one of them.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { asStaff, buy, call, createEvent, createPerson, eventually, hall } =
  await import("../cluster.mjs");
const { assertAccessible, heading, PHONE, press, scenario } = await import("../harness.mjs");
const { logIn } = await import("../devices.mjs");
const { becomeAdmin, fill, inMinutes, see } = await import("./steps.mjs");

/** The length of a page of reservations. */
const PAGE = 100;

/** A bundle of two dates, with so many of the first seats. */
async function createSeason(name, count, more = {}) {
  const first = await createEvent({ plan: hall(10, 12), name: "Hamlet" });
  const starts_at = new Date(Date.parse(first.starts_at) + 7 * 86_400_000).toISOString();
  const second = await asStaff("POST", "/event", { copy_of: first.id, name: "Faust", starts_at });
  const until = new Date(Date.now() + 20 * 86_400_000).toISOString();
  const bundle = { dates: [first.id, second.id], seats: [...Array(count).keys()], until };
  const event = await asStaff("POST", "/event", { name, prices: 10_000, bundle, ...more });
  const phase = async () => (await asStaff("GET", `/event/${event.id}/bundle`)).phase;
  await eventually("the loans", async () => (await phase()) === "selling");
  return event;
}

async function sellForCash(event, seat, name) {
  const path = `/event/${event.id}/hold`;
  const hold = await asStaff("POST", path, { seats: [seat], in_person: true });
  await asStaff("POST", `${path}/${hold.id}/pay`, { in_person: "cash", name });
}

scenario(
  "a subscriber renews at the counter, and gets the tickets of all dates",
  async (device) => {
    const office = await device();
    await becomeAdmin(office, dev);
    const old = await createSeason("Last season", PAGE + 3);
    for (let first = 0; first < PAGE; first += 10) {
      const seats = Array.from({ length: 10 }, (_, at) => first + at);
      await Promise.all(seats.map((seat) => sellForCash(old, seat, `Member ${seat}`)));
    }
    const ada = await createPerson();
    await buy(ada, old, [PAGE, PAGE + 1]);
    await sellForCash(old, PAGE + 2, "Emmy Noether");
    const next = await createSeason("Next season", PAGE + 2, { open_sale: false });

    const counter = await device(PHONE);
    await logIn(counter, ADMIN, "/console");
    // The second time changes nothing.
    for (const page of [office, counter]) {
      await page.goto(`/console/e/${next.id}/sell`);
      await page.click(".reservations summary");
      await press(page, "Reserve last season’s seats");
      await fill(page, { from: old.id });
      await fill(page, { expires_at: inMinutes(24 * 60) });
      await page.locator("dialog form .button").click();
      await see(page.locator("dialog .notice.good"), "102 places");
      await see(page, "Emmy Noether");
      await assertAccessible(page);
      await page.keyboard.press("Escape");
      await see(page, "More than 100");
      await assertAccessible(page);
    }

    await counter.getByLabel("Find a reservation").fill("lovelace");
    await press(counter, "Ada Lovelace");
    await press(counter, "Sell 2 tickets");
    await heading(counter, "€200.00");
    await counter.reload();
    await see(counter, "The tickets go to the subscriber’s account");
    assert.equal(await counter.inputValue("[name=email]"), ada.email);
    await assertAccessible(counter);
    await press(counter, "Take €200.00 in cash");
    await counter.evaluate(() =>
      Object.defineProperty(navigator, "pdfViewerEnabled", { value: false }),
    );
    const saved = counter.waitForEvent("download");
    await press(counter, "Print the tickets of all dates");
    const pdf = await readFile(await (await saved).path(), "latin1");
    assert.equal(pdf.match(/\/MediaBox/g).length, 4);
    await assertAccessible(counter);
    const order = await eventually("the order in the account", async () =>
      (await call("GET", "/user/order", ada)).data.find(({ event }) => event === next.id),
    );

    // She cannot come to one date.
    for (const page of [counter, office]) {
      await page.goto(`/console/e/${next.id}/orders/${order.id}`);
      await see(page, "Tickets by date");
      await assertAccessible(page);
    }
    await office.getByRole("button", { name: "Faust" }).click();
    await press(office, "Refund this date");
    assert.equal(await office.getByText(/^Exchange$/).count(), 0);
    assert.equal(await office.locator("[name=block]").count(), 0);
    await assertAccessible(office);
    await press(office, "Refund €100.00");
    const faust = `/event/${next.bundle.dates[1].id}/loan`;
    await eventually("no ticket", async () => (await asStaff("GET", faust)).data[0].issued === 0);
  },
);
