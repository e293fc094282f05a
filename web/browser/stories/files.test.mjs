// The files that staff bring and take away: a season, a list of members, and an export. The first
// test creates the admin.

import assert from "node:assert/strict";
import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { asStaff, buy, createEvent, createPerson, hall } = await import("../cluster.mjs");
const { logIn } = await import("../devices.mjs");
const { assertAccessible, DESKTOP, PHONE, press, scenario } = await import("../harness.mjs");
const { becomeAdmin, closed, fill, inMinutes, newEvent, see, startSelling, typeRows } =
  await import("./steps.mjs");
const { downloadWorkbook, uploadWorkbook } = await import("./workbook.mjs");

const YEAR = new Date().getFullYear() + 1;

const drop = (page, text) =>
  page.setInputFiles("dialog [type=file]", {
    name: "list.csv",
    mimeType: "text/csv",
    buffer: Buffer.from(text, "latin1"),
  });

scenario(
  "a theatre imports its season with its seats, its tax and a correction",
  async (device) => {
    const page = await device();
    await becomeAdmin(page, dev);
    await newEvent(page, { name: "Premiere", start: inMinutes(5000), venue: "Mill Theatre" });
    await typeRows(page, [{ row: "1-7" }]);
    await fill(page, { "prices/0": "20" });
    const premiere = await asStaff("GET", `/event/${await startSelling(page)}`);
    assert.equal((await asStaff("GET", `/venue/${premiere.venue}`)).layout, premiere.layout);

    await page.goto("/console");
    await press(page, "Import a list");
    const dates = [1, 2].map((day) => `Die Räuber;${day}.5.${YEAR};7:30;20 EUR`);
    await drop(page, ["Our season;;;", "", "Title;Date;Time;Price", ...dates].join("\r\n"));
    await see(page, "The file lacks these columns: Venue, City, Time zone.");
    await page.selectOption("dialog [name=known_venue]", premiere.venue);
    await press(page, "Import again");
    await see(page, "“7:30” can be before or after noon");
    await page.selectOption("dialog [name=half_of_day]", "pm");
    await assertAccessible(page);
    await press(page, "Import again");
    await see(page, "2 drafts created.");

    const season = async () =>
      (await asStaff("GET", "/user/event?when=upcoming")).data.filter(
        ({ name }) => name === "Die Räuber",
      );
    const [draft] = await season();
    await asStaff("PATCH", `/event/${draft.id}`, { prices: 2400 }, draft.version);
    await page.fill("dialog [name=tax]", "7");
    await press(page, "Put these events on sale");
    await see(page, "The events are published");
    const events = await Promise.all(
      (await season()).map(({ id }) => asStaff("GET", `/event/${id}`)),
    );
    assert.ok(events[0].series);
    for (const [at, event] of events.entries()) {
      assert.notEqual(event.state, "draft");
      assert.equal(Date.parse(event.starts_at), Date.UTC(YEAR, 4, at + 1, 17, 30));
      assert.deepEqual(
        [event.layout, event.tax_ppm, event.series, event.prices[0].amount],
        [premiere.layout, 70_000, events[0].series, [2400, 2000][at]],
      );
    }
  },
);

scenario("a season gets the last fee, and a corrected day moves its date", async (device) => {
  const last = await createEvent({ booking_fee: { fixed: 150 } });
  const page = await device(PHONE);
  const importDays = async (days) => {
    await page.goto("/console");
    await press(page, "Import a list");
    await see(page, "Each ticket includes a fee of €1.50.");
    const rows = days.map((day) => `Nora;${day}.6.${YEAR} 19:30;Loft;Ulm;Europe/Berlin;50;20 EUR`);
    await drop(page, ["Title;Start;Venue;City;Time zone;Capacity;Price", ...rows].join("\n"));
  };
  const dates = async () =>
    (await asStaff("GET", "/user/event?when=upcoming")).data.filter(({ name }) => name === "Nora");
  await logIn(page, ADMIN, "/console");
  await importDays([1, 2]);
  await press(page, "Put these events on sale");
  await see(page, "The events are published");
  const [, wrong] = await dates();
  assert.equal(wrong.booking_fee.fixed.amount, 150);

  await importDays([1, 3]);
  await see(page, "New: 1");
  await see(page, "Imported earlier, but not in this file: 1");
  await assertAccessible(page);
  await press(page, "Move it to a new date");
  await press(page, "Move it to a new date");
  await page.getByText("Imported earlier").waitFor({ state: "detached" });
  const [, moved, ...others] = await dates();
  assert.deepEqual([moved.id, new Date(moved.starts_at).getUTCDate(), others], [wrong.id, 3, []]);

  await page.goto(`/console/e/${last.id}`);
  await press(page, "Choose series");
  await page.selectOption("dialog [name=series]", moved.series);
  await assertAccessible(page);
  await press(page, "Save changes");
  await closed(page);
  assert.equal((await asStaff("GET", `/event/${last.id}`)).series, moved.series);
});

scenario("the German import explains every bad line in German", async (device) => {
  const page = await device({ ...PHONE, locale: "de-DE" });
  await logIn(page, ADMIN, "/console");
  await press(page, "Liste importieren");
  await drop(page, "PK\x03\x04");
  await see(page, "Speichere sie als .xlsx");
  await drop(
    page,
    [
      "Titel;Beginn;Spielstätte;Stadt;Zeitzone;Plätze;Preis;Währung;Notiz",
      `Trio;31.02.${YEAR} 19:30;Scheune;Ulm;Europe/Berlin;90;viel;EUR`,
      `Quartett;01.07.${YEAR} 19:30;Barn;London;GMT;90;25;GBP`,
      "Duo;01.07.2020 19:30;Scheune;Ulm;Europe/Berlin;90;25;EUR",
    ].join("\n"),
  );
  await see(page, "Zeile 4");
  assert.deepEqual(await page.locator(".problems.error li").allInnerTexts(), [
    `„31.02.${YEAR} 19:30“ ist kein Tag im Kalender. Zeile 2, Spalte Beginn`,
    "„viel“ ist kein Preis wie 25,00. Zeile 2, Spalte Preis",
    "Diese Zeitzone kennt keine Sommerzeit. Nimm die der Stadt, etwa Europe/London. Zeile 3",
    "Der Beginn liegt in der Vergangenheit. Zeile 4",
  ]);
  await see(page, "Diese Spalten sind unbekannt, und wurden ausgelassen: Notiz.");
  await assertAccessible(page);
});

scenario("two numbered lists give each member a link of their own", async (device) => {
  const event = await createEvent();
  await asStaff("POST", `/event/${event.id}/promo`, { code: "PATRONS", personal: true });
  const page = await device(DESKTOP);
  await logIn(page, ADMIN, `/console/e/${event.id}/codes`);
  await press(page, "Create links");
  const rows = [];
  for (const names of [
    ["jörg", "ann"],
    ["ivy", "max"],
  ]) {
    const lines = names.map((name, at) => `00${at + 1};${name};${name}@example.org`);
    await drop(page, ["Patrons, spring;;", ";;", "No.;Name;E-mail", ...lines].join("\r\n"));
    await page
      .locator("option:checked", { hasText: `${names[0]}@` })
      .waitFor({ state: "attached" });
    rows.push(...(await downloadWorkbook(page, "Download as a spreadsheet")).rows);
  }
  assert.deepEqual([rows[0]["No."], rows[0].Name], ["001", "jörg"]);
  assert.deepEqual([rows.length, new Set(rows.map(({ link }) => link)).size], [4, 4]);

  await page.fill("[name=members]", "Name;Card\nAnn;17\nMax;18");
  await page.locator("option:checked", { hasText: "Choose" }).waitFor({ state: "attached" });
  await press(page, "Download links as CSV");
  await see(page, "Choose the column");
  await page.fill("[name=members]", "Name;E-mail\nAnn;ann@example.org\nMax;max@example");
  await see(page, "No link for line 3.");
  await assertAccessible(page);
});

scenario("an export keeps the zeros of a seat, and names its date", async (device) => {
  const plan = hall(1, 2);
  plan.zones[0].rows[0].seats[0].seat_number = "001";
  const event = await createEvent({ plan, name: "Zeros", starts_at: `${YEAR}-05-01T16:00:00Z` });
  await buy(await createPerson({ name: "=Ada" }), event, [0]);
  const page = await device();
  await logIn(page, ADMIN, `/console/e/${event.id}/orders`);
  const { name, rows } = await downloadWorkbook(page, "Tickets as a spreadsheet");
  assert.equal(name, `Zeros ${YEAR}-05-01 18.00 Tickets.xlsx`);
  const days = (Date.UTC(YEAR, 4, 1, 18) - Date.UTC(1899, 11, 30)) / 86_400_000;
  const [row] = rows;
  assert.deepEqual(
    [row.event, row.start, row.seat, row.name, typeof row.price],
    ["Zeros", days, "001", "=Ada", "number"],
  );
});

const month = (name, start) => [
  ["Name", "Start", "Venue", "City", "Time zone", "Capacity", "Price"],
  [name, `${YEAR}-${start} 19:30`, "Barn", "Bonn", "Europe/Berlin", 80, "12 EUR"],
];

scenario("every picker of lists takes a workbook, and asks for its sheet", async (device) => {
  const event = await createEvent({ plan: hall(1, 4) });
  await asStaff("POST", `/event/${event.id}/promo`, { code: "FRIENDS", personal: true });
  const page = await device(PHONE);
  const choose = async (sheet) => {
    await see(page, "Several sheets of this workbook may have the list.");
    await assertAccessible(page);
    await page.selectOption("[name=sheet]", sheet);
  };

  await logIn(page, ADMIN, `/console/e/${event.id}/codes`);
  await press(page, "Create links");
  await uploadWorkbook(page, {
    Spring: [["E-mail"], ["ann@example.org"]],
    Autumn: [["E-mail"], ["max@example.org"]],
  });
  await choose("Autumn");
  await page.locator("[name=heading]").waitFor();
  const { rows } = await downloadWorkbook(page, "Download as a spreadsheet");
  assert.deepEqual([rows.length, rows[0]["E-mail"]], [1, "max@example.org"]);

  await page.goto(`/console/e/${event.id}/orders`);
  await press(page, "Import sold tickets");
  const header = ["Order", "Row", "Seat", "Price", "Barcode"];
  await uploadWorkbook(page, {
    Friday: [header, [7000, 1, 1, 20, "1"]],
    Saturday: [header, [7001, 1, 2, 20.5, "004417290031"]],
  });
  await choose("Saturday");
  await press(page, "Import");
  await see(page.locator(".notice.good"), "The file is imported.");
  const { data } = await asStaff("GET", `/event/${event.id}/order`);
  assert.deepEqual([data.length, data[0].old_order, data[0].total.amount], [1, "7001", 2050]);

  await page.goto("/console");
  await press(page, "Import a list");
  await uploadWorkbook(page, { May: month("Folk", "05-09"), June: month("Swing", "06-09") });
  await choose("June");
  await press(page, "Import again");
  await see(page, "1 draft created.");
  const { data: drafts } = await asStaff("GET", "/user/event?when=upcoming");
  const names = drafts.map(({ name }) => name).filter((name) => ["Folk", "Swing"].includes(name));
  assert.deepEqual(names, ["Swing"]);
});
