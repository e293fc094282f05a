// Buys tickets in a real browser: list, search, map, account, hold, declined card, payment, tickets. A second buyer sees the seats become
// unavailable, and gets an alternative.
//
// BASE_URL        where the page is (default: starts mock.mjs)
// EVENT           words to search for the event to buy (default: the first event that is on sale)
// SCREENSHOT_DIR  where to save screenshots (default: none are saved)
// TIMEOUT_MS     how long to wait for anything on the page (default: 15000)
// CHROMIUM        the browser (default: /usr/bin/chromium)

import assert from "node:assert/strict";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";

import { chromium } from "playwright-core";

import { startMock } from "./start.mjs";
import * as steps from "./steps.mjs";

const ARGS = ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"];
const shots = process.env.SCREENSHOT_DIR;
if (shots) await mkdir(shots, { recursive: true });

const mock = process.env.BASE_URL ? null : await startMock();
const base = process.env.BASE_URL ?? mock.url;
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: ARGS });
/** Errors on the pages and in their consoles. */
const complaints = [];

/** A new page in a separate browser context. */
async function person(options = {}) {
  const context = await browser.newContext({ viewport: { width: 1360, height: 850 }, ...options });
  context.setDefaultTimeout(Number(process.env.TIMEOUT_MS ?? 15_000));
  const page = await context.newPage();
  page.on("pageerror", (error) => complaints.push(`page error: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error" && !/Failed to load resource|WebSocket connection/.test(message.text())) complaints.push(message.text());
  });
  return page;
}

let number = 0;
const shoot = async (page, name) => shots && page.screenshot({ path: join(shots, `${String(++number).padStart(2, "0")}-${name}.png`) });

async function step(name, run) {
  const began = Date.now();
  const result = await run();
  console.log(`ok  ${name}  (${Date.now() - began} ms)`);
  return result;
}

async function walk() {
  const buyer = await person();
  const words = await step("the list shows upcoming events", async () => {
    await buyer.goto(base);
    await buyer.waitForSelector(".card");
    await buyer.waitForFunction(() => document.querySelector(".card .thumb")?.naturalWidth > 0); // An image or a poster is shown.
    await shoot(buyer, "list");
    return process.env.EVENT ?? (await steps.firstOnSale(buyer));
  });
  await step("search finds the event, and reports when there are no results", async () => {
    await steps.search(buyer, "zzzqqqxxx");
    await buyer.waitForSelector(".empty");
    await steps.search(buyer, words);
    await buyer.waitForSelector(".card");
    assert.match(await buyer.innerText(".intro"), /event/i);
    await shoot(buyer, "search");
  });
  await step("the event opens with its live map", async () => {
    await buyer.click(".card >> nth=0");
    await buyer.waitForSelector(".live.live");
    await steps.settle(buyer);
    await shoot(buyer, "map");
  });
  await step("two seats are selected on the map", async () => {
    await steps.pickOnMap(buyer, 2);
    await shoot(buyer, "picked");
  });
  const seats = await steps.pickedSeats(buyer);
  /** The selected seats in the same row as the first. */
  const row = seats.filter((seat) => seat.section === seats[0].section && seat.row === seats[0].row);
  const other = await person();
  await step("another buyer sees these seats as free in the seat list", async () => {
    await other.goto(buyer.url());
    await other.waitForSelector(".live.live");
    await steps.openRow(other, seats[0]);
    for (const seat of row) assert.match(await steps.seatClass(other, seat), /free/);
    await steps.clickSeat(other, seats[0]);
    await steps.picked(other, 1);
    await shoot(other, "list-of-seats");
  });
  await step("holding seats opens the login dialog first", async () => {
    await buyer.click("#hold");
    await buyer.waitForSelector("dialog[open]");
    await shoot(buyer, "register");
    await steps.register(buyer);
    await buyer.waitForSelector(".clock");
    assert.match(await buyer.innerText(".clock"), /\d+:\d\d/);
    assert.match(await buyer.innerText(".tray"), /get your money back/, "the refund terms are shown before the payment");
    await steps.settle(buyer);
    await shoot(buyer, "held");
  });
  await step("the other buyer sees them taken live, and selects the alternative", async () => {
    await other.waitForSelector(".toast .take");
    for (const seat of row) await steps.waitForSeat(other, seat, "taken");
    await shoot(other, "just-taken");
    await other.click(".toast .take");
    const now = await steps.picked(other, 1);
    assert.notDeepEqual(now[0], seats[0]);
  });
  await step("the hold survives a reload", async () => {
    await buyer.reload();
    await buyer.waitForSelector(".clock");
    assert.deepEqual(steps.sorted(await steps.picked(buyer, seats.length)), steps.sorted(seats));
  });
  await step("a declined card keeps the hold", async () => {
    await buyer.check("#pm_test_declined");
    await buyer.click("#pay");
    await buyer.waitForSelector(".notice.error");
    assert.match(await buyer.innerText(".notice.error"), /declined/i);
    assert.ok(await buyer.isVisible(".clock"));
    assert.deepEqual(steps.sorted(await steps.pickedSeats(buyer)), steps.sorted(seats));
    await shoot(buyer, "declined");
  });
  await step("the next card pays", async () => {
    await buyer.check("#pm_test_ok");
    await buyer.click("#pay");
    await buyer.waitForSelector('.tray[data-phase="done"]');
    await steps.settle(buyer);
    await shoot(buyer, "paid");
  });
  await step("the tickets are delivered", async () => {
    await buyer.click('.tray a[href="#/tickets"]');
    await buyer.waitForSelector(".stub");
    await shoot(buyer, "tickets-first");
    await buyer.waitForFunction((count) => document.querySelectorAll(".stub.valid").length >= count, seats.length);
    const text = await buyer.innerText(".tickets");
    for (const seat of seats) assert.ok(text.includes(`row ${seat.row}`) && text.includes(`seat ${seat.seat}`), `${JSON.stringify(seat)} in ${text}`);
    await shoot(buyer, "tickets");
  });
  await step("a ticket shows its QR code", async () => {
    await buyer.click(".stub.valid >> nth=0 >> text=Show QR code");
    await buyer.waitForFunction(() => (document.querySelector(".papers .code img")?.naturalWidth ?? 0) > 0);
    await shoot(buyer, "code");
  });
  await step("a ticket gets a new code", async () => {
    const old = await buyer.getAttribute(".papers .code img", "src");
    buyer.once("dialog", (dialog) => dialog.accept());
    await buyer.click(".stub.valid >> nth=0 >> text=New code");
    await buyer.waitForFunction((old) => (document.querySelector(".papers .code img")?.getAttribute("src") ?? old) !== old, old);
  });
  await step("the account page lists the sessions", async () => {
    await buyer.click('a[href="#/account"]');
    await buyer.waitForSelector(".sessions li.current");
    await shoot(buyer, "sessions");
  });
  await step("best available seats are held and released on a phone", async () => steps.onTelephone(await person(steps.TELEPHONE), base, words, shoot));
  await step("with a stale map, a refused hold offers an alternative", async () => steps.staleMap(await person(), await person(), base, words, shoot));
  await step("seats can be selected with the keyboard alone", async () => steps.keyboardOnly(await person(), base, words));
  await step("logging out everywhere hides the tickets", async () => {
    await buyer.click("#everywhere");
    await buyer.waitForSelector('#account >> text=Log in');
    await buyer.click("text=My tickets");
    await buyer.waitForSelector("text=Log in to see your tickets");
  });
  assert.deepEqual(complaints, [], "the console has no errors");
}

let failed = false;
try {
  await walk();
  console.log("passed");
} catch (error) {
  failed = true;
  console.error(error);
  for (const [at, context] of browser.contexts().entries()) {
    if (shots) await context.pages()[0]?.screenshot({ path: join(shots, `failed-${at}.png`) }).catch(() => {});
  }
  if (complaints.length > 0) console.error("errors on the pages:", complaints);
} finally {
  await browser.close();
  mock?.stop();
}
process.exit(failed ? 1 : 0);
