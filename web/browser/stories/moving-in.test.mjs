// A house with a hall and a club leaves pretix in mid-season, as in the guide "Move to boxoffice".

import assert from "node:assert/strict";
import { createHash } from "node:crypto";

import { check, createBundle, createPlays, office, read } from "./scenes.mjs";

const { asStaff, createEvent, eventually, hall, mailed, mailedLink, mailsTo, TIMEOUT } =
  await import("../cluster.mjs");
const { setOffline } = await import("../devices.mjs");
const { gateLink, present } = await import("../gates.mjs");
const { assertAccessible, PHONE, press, scenario } = await import("../harness.mjs");
const { cancelEvent, closed, fill, inMinutes, see, tab } = await import("./steps.mjs");

const CLUB_TICKETS = 9000;
const EAN_8 = "40170725";
const HEADINGS = {
  event: "Event name",
  order: "Order code",
  position: "Position ID",
  status: "Status",
  email: "Email",
  product: "Product",
  price: "Price",
  name: "Attendee name",
  code: "Ticket secret",
  section: "Seat zone",
  row: "Seat row",
  seat: "Seat number",
};

/** Has capitals, small letters, digits and signs. */
const codeOf = (order, position) =>
  `aZ_${createHash("sha256").update(`${order} ${position}`).digest("base64url").slice(0, 21)}`;

const ticket = (order, position, more) => ({
  order,
  position,
  status: "paid",
  email: `${order.toLowerCase()}@example.com`,
  name: `Guest ${order}`,
  code: codeOf(order, position),
  ...more,
});
const inHall = (order, position, seat, more = {}) => {
  const place = { section: "Stalls", row: 1, seat };
  return ticket(order, position, {
    event: "Hamlet",
    product: "Seat",
    price: "39.00",
    ...place,
    ...more,
  });
};
const inClub = (order, position, more = {}) =>
  ticket(order, position, { event: "Low End", product: "Entry", price: "20.00", ...more });

/** Orders of six tickets each, from C0000 on. */
const CLUB = Array.from({ length: CLUB_TICKETS }, (_, at) =>
  inClub(`C${String(Math.floor(at / 6)).padStart(4, "0")}`, (at % 6) + 1),
);

const HALL = [
  inHall("ADA01", 1, 1, { name: "Ada <b>Lovelace</b>" }),
  inHall("ADA01", 2, 2),
  inHall("MOVED", 1, 3),
  inHall("MOVED", 2, 7),
  inHall("GONE1", 1, 4),
  inHall("LEFT1", 1, 5),
  inHall("WAITS", 1, 6, { status: "pending" }),
  inHall("WRONG", 1, 99),
];

/** One ticket has moved, two are cancelled, one is left out, one is now paid, and one is new. */
const HALL_LATER = [
  ...HALL.slice(0, 2),
  inHall("MOVED", 1, 10),
  inHall("MOVED", 2, 7, { status: "canceled" }),
  inHall("GONE1", 1, 4, { status: "canceled" }),
  inHall("WAITS", 1, 6),
  inHall("LATE1", 1, 4),
];

const upload = (page, name, lines) =>
  page
    .locator("input[type=file]")
    .setInputFiles({ name, mimeType: "text/csv", buffer: Buffer.from(lines.join("\r\n")) });

/** Chooses a file in the event's tab "Orders", and then the rows of the event. */
async function chooseExport(page, event, rows) {
  await page.goto(`/console/e/${event.id}/orders`);
  await press(page, "Import sold tickets");
  const line = (row) =>
    Object.keys(HEADINGS)
      .map((field) => `"${row[field] ?? ""}"`)
      .join();
  await upload(page, "positions.csv", [HEADINGS, ...rows].map(line));
  const count = rows.filter((row) => row.event === event.name).length.toLocaleString("en");
  await fill(page, { event_value: { label: `${event.name} (${count} rows)` } });
}

/** Waits until the figure with a label has a value. */
const figure = (page, label, value) =>
  page
    .locator(".key-figures > div")
    .filter({ has: page.getByText(label, { exact: true }) })
    .locator(".headline")
    .getByText(value, { exact: true })
    .first()
    .waitFor();

async function confirmImport(page) {
  await press(page, "Import");
  await see(page.locator(".notice.good"), "The file is imported.");
}

async function importHall(page, event) {
  await chooseExport(page, event, [...HALL, CLUB[0]]);
  await figure(page, "New tickets", "6");
  await figure(page, "Reserved", "1");
  await see(page, "order WRONG");
  await check(page);
  await page.getByText("Assign columns", { exact: true }).click();
  await fill(page, { "columns/price": "0" });
  await see(page, "No column has the prices");
  await check(page);
  await fill(page, { "columns/price": { label: "Price (39.00)" } });
  await figure(page, "New tickets", "6");
  assert.equal((await read(`/event/${event.id}/sale`)).sold, 0, "a dry run imports nothing");
  await confirmImport(page);
}

async function importClub(page, event) {
  // A debug build on a busy machine needs long for such a file.
  page.setDefaultTimeout(4 * TIMEOUT);
  const poster = inClub("C0000", 7, { product: "Poster", price: "5.00" });
  await chooseExport(page, event, [...HALL, ...CLUB, poster]);
  await page.getByLabel("Entry (9,000 rows)").selectOption({ index: 1 });
  await page.getByLabel("Poster (1 row)").selectOption({ label: "Admits nobody" });
  await see(page, "“Poster” admits nobody");
  await figure(page, "New tickets", "9,000");
  await check(page);
  await confirmImport(page);

  await chooseExport(page, event, [...HALL_LATER, ...CLUB, inClub("LATE2", 1, { code: EAN_8 })]);
  await figure(page, "New tickets", "1");
  await see(page, "9,000 unchanged");
  await confirmImport(page);
  page.setDefaultTimeout(TIMEOUT);
}

async function importHallAgain(page, event) {
  await chooseExport(page, event, [...HALL_LATER, CLUB[0]]);
  await figure(page, "New tickets", "2");
  await figure(page, "Changed", "1");
  await figure(page, "Voided", "2");
  await see(page, "Order LEFT1, position 1");
  const voiding = page.getByLabel("Void what the file lacks (1)");
  assert.equal(await voiding.isChecked(), false);
  await voiding.check();
  await check(page);
  await confirmImport(page);
  await figure(page, "Voided", "3");

  assert.deepEqual(await mailsTo("ada01@example.com"), [], "an import sends no e-mail");
  await press(page, "Mail everybody their tickets");
  await see(page, "4 buyers get their imported tickets");
  await check(page);
  await press(page, "Mail 4 buyers");
  await see(page, "on their way to 4 buyers");
  await check(page);
}

/** A buyer opens the mailed tickets, and staff move and refund another order. */
async function serveBuyers(page, phone, event) {
  await phone.goto(await mailedLink("ada01@example.com", "guest"));
  await press(phone, "Show my tickets");
  const [order] = (await asStaff("GET", `/event/${event.id}/order?q=ADA01`)).data;
  await see(phone, "Hamlet");
  await phone.goto(`/tickets?order=${order.id}`);
  await see(phone, "Paid €78.00 in our earlier ticket shop");
  assert.doesNotMatch(await phone.innerText("main"), /tax|box office/i);
  await assertAccessible(phone);
  await phone.goto(`/tickets/${order.tickets[0]}`);
  await see(phone, "Bought in our earlier ticket shop");
  await assertAccessible(phone);

  await tab(page, "Orders");
  await fill(page, { q: "LATE1" });
  await page.locator("tbody tr", { hasText: "ADA01" }).waitFor({ state: "detached" });
  await page.locator("tbody tr", { hasText: "LATE1" }).getByRole("link").click();
  await see(page, "Old order LATE1");
  await see(page, "Change seats");
  assert.doesNotMatch(await page.innerText("main"), /tax|Exchange/);
  await check(page);
  const orderPage = page.url();
  await press(page, "Change seats");
  await see(page, "Refund them, and sell new ones.");
  await press(page, "Choose seats");
  await press(page, "Select the best seats");
  await press(page, "Change seat");
  await see(page, "Tickets changed");
  await page.goto(orderPage);
  await press(page, "Refund all tickets");
  await see(page, "pay it in the old system");
  await press(page, "Refund €39.00");
  await see(page, "Refunded in the old system");
  await see(page, "No longer valid");

  await tab(page, "Orders");
  await see(page, "Import sold tickets");
  await page.locator("tbody tr", { hasText: "MOVED" }).waitFor();
  await check(page);
  await page.locator("tbody tr", { hasText: "MOVED" }).getByRole("link").click();
  await see(page, "Voided by an import");
  await check(page);
}

async function admitOffline(phone, event) {
  phone.setDefaultTimeout(4 * TIMEOUT);
  await phone.goto(await gateLink(event, "Door"));
  await see(phone, "0 of 9,001");
  await press(phone, "Find by name");
  await see(phone, "9,001 tickets, as of");
  await press(phone, "Close");
  await assertAccessible(phone);
  await present(phone, codeOf("C0001", 1), "Come in");

  await setOffline(phone, true);
  const code = CLUB[CLUB.length - 1].code;
  await present(phone, code.toUpperCase(), "Not a valid code");
  await present(phone, code, "Come in");
  await present(phone, codeOf("C0001", 1), "Already in since");
  await present(phone, EAN_8, "Come in");
  await present(phone, code, "Already in since");
  await press(phone, "Next");
  await press(phone, "Find by name");
  await phone.fill("dialog input", "late2");
  await see(phone, "Old order LATE2");
  await assertAccessible(phone);
  await press(phone, "Close");

  await setOffline(phone, false);
  await phone.getByText("to upload").waitFor({ state: "detached" });
  const { admitted, conflict_count: conflicts } = await read(`/event/${event.id}/scan`);
  assert.deepEqual([admitted, conflicts], [3, 0]);
}

async function cancelAndPay(page, event) {
  await page.goto(`/console/e/${event.id}`);
  await figure(page, "Paid there", "€195.00");
  await figure(page, "Net", "€0.00");
  await check(page);
  await tab(page, "Settings");
  await press(page, "Cancel the event");
  await see(page, "€156.00 was paid in the old system");
  await check(page);
  await press(page, "Close");
  await cancelEvent(page, event.name);
  const owed = async () => (await read(`/event/${event.id}/report`)).imported.owed.amount;
  await eventually("the debts", async () => (await owed()) === 15_600);
  await tab(page, "Overview");
  await see(page, "You owe €156.00");
  await check(page);
  await press(page, "Record all imported debts as paid");
  await press(page, "Record as paid");
  await closed(page);
  await figure(page, "Refunded there", "€195.00");
  await figure(page, "Owed", "€0.00");
}

/** A list with none of our headings, which has two dates, a refund, a cap and a group. */
async function importForeignList(page, phone) {
  const starts_at = new Date(Date.now() + 3_600_000).toISOString();
  const plan = { standing: { capacity: 50 } };
  const event = await createEvent({ name: "Trio", plan, prices: 2500, starts_at });
  await page.goto(`/console/e/${event.id}/orders`);
  await press(page, "Import sold tickets");
  await upload(page, "ventes.csv", [
    "Commande;Séance;Article;Nombre;Billet;État",
    "C-301;4 avril 2020 20h00;Entrée;3;77120045;Valide",
    "C-302;4 avril 2020 20h00;Entrée;1;77120046;Annulé",
    "C-303;4 avril 2020 20h00;Casquette;1;77120047;Valide",
    "C-304;5 avril 2020 20h00;Entrée;1;77120048;Valide",
  ]);
  const choose = (name, label) => page.locator(`[name="${name}"]`).selectOption({ label });
  await choose("event_value", "4 avril 2020 20h00 (3 rows)");
  await see(page, "6 questions are open");
  await check(page);
  await page.getByLabel("These tickets are for this event").check();
  await choose("headings/Commande", "Order number");
  await choose("headings/Article", "Product");
  await choose("headings/Nombre", "Quantity");
  await choose("headings/Billet", "Ticket code");
  await choose("headings/État", "Status");
  await choose("statuses/État: Valide", "Paid: admits");
  await choose("statuses/État: Annulé", "Cancelled or refunded");
  await page.getByLabel("Entrée (1 row)").selectOption({ index: 1 });
  await choose("products/Casquette", "Admits nobody");
  await page.getByLabel("Price of each ticket").fill("12,50");
  await see(page, "1 order, €37.50 paid");
  await check(page);
  await confirmImport(page);

  await phone.goto(await gateLink(event, "Door"));
  await see(phone, "0 of 3");
  for (const verdict of ["Come in", "Come in", "Come in", "Already in since"])
    await present(phone, "77120045", verdict);
}

async function renewFromList(page) {
  const bundle = await createBundle("Next season", await createPlays(), { open_sale: false });
  await page.goto(`/console/e/${bundle.id}/sell`);
  await page.click(".reservations summary");
  await press(page, "Reserve last season’s seats");
  await upload(page, "subscribers.csv", [
    "Member;E-mail;Section;Row;Chair",
    "Emmy Noether;emmy@example.com;Stalls;1;1",
    "Emmy Noether;emmy@example.com;Stalls;1;2",
    "Jörg Müller;;Stalls;1;3",
    "Alan Turing;alan@example.com;Stalls;4;1",
  ]);
  await page.getByText("Assign columns", { exact: true }).click();
  await fill(page, { "columns/name": "1", "columns/seat": "5" });
  await see(page, "is not sold in this bundle");
  await see(page, "Jörg Müller");
  await page.getByText("Assign columns", { exact: true }).click();
  await fill(page, { expires_at: inMinutes(24 * 60) });
  await check(page);
  await press(page, "Reserve, and send 1 e-mail");
  await see(page.locator("dialog .notice.good"), "3 places");
  await press(page, "Close");
  await see(page, "Renewal from a list");
  await check(page);
  await mailed("emmy@example.com", /Next season/);
}

scenario("a house moves in with its sold tickets and its subscribers", async (device) => {
  const page = await office(device);
  const starts_at = new Date(Date.now() + 3_600_000).toISOString();
  const standing = { capacity: 9500 };
  const club = await createEvent({ name: "Low End", plan: { standing }, prices: 2500, starts_at });
  const play = await createEvent({
    name: "Hamlet",
    plan: hall(4, 12),
    prices: 4400,
    tax_ppm: 70_000,
    refunds: { who: "buyer" },
  });

  await importHall(page, play);
  await importClub(page, club);
  await importHallAgain(page, play);
  await serveBuyers(page, await device(PHONE), play);
  await admitOffline(await device(PHONE), club);
  await cancelAndPay(page, play);
  await renewFromList(page);
});

scenario("staff answer the questions about another system's list", async (device) => {
  await importForeignList(await office(device), await device(PHONE));
});
