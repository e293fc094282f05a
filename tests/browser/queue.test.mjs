// The queue of an event in a real browser: the waiting page, and the page with which its organiser creates and controls it.
//
// BASE_URL        a node
// EVENT           the id of the event
// EMAIL           the address of the person or the organiser
// CODE            the code that is mailed to the person
// PASSWORD        the organiser's password
// STEP            `create`: the organiser creates the queue; `join`: a person joins, on several devices and without JavaScript; `drain`: the
//                 organiser lets somebody bypass the queue, and then everyone enter; `enter`: the person enters, and buys seats
// SCREENSHOT_DIR  where to save screenshots (default: none are saved)
// TIMEOUT_MS     how long to wait for anything on the page (default: 15000)
// CHROMIUM        the browser (default: /usr/bin/chromium)

import assert from "node:assert/strict";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";

import { chromium } from "playwright-core";

import { TELEPHONE } from "./steps.mjs";

const { BASE_URL: base, EVENT: event, EMAIL: email, CODE: code, PASSWORD: password, STEP: step, SCREENSHOT_DIR: shots } = process.env;
const address = `${base}/event/${event}/wait`;
if (shots) await mkdir(shots, { recursive: true });
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: ["--no-sandbox", "--disable-gpu"] });
/** Errors on the pages and in their consoles, such as a style or script that the policy refuses. */
const complaints = [];

/** A new device. */
async function device(options = {}) {
  const context = await browser.newContext({ viewport: { width: 1360, height: 850 }, ...options });
  context.setDefaultTimeout(Number(process.env.TIMEOUT_MS ?? 15_000));
  const page = await context.newPage();
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => message.type() === "error" && !/Failed to load resource/.test(message.text()) && complaints.push(message.text()));
  return page;
}

const shoot = async (page, name) => shots && page.screenshot({ path: join(shots, `wait-${name}.png`), fullPage: true });
const says = (page, text) => page.locator("h2", { hasText: text }).waitFor();
const place = (page) => page.evaluate((id) => JSON.parse(localStorage.getItem(`boxoffice.queue.${id}`)).place.number, event);

/** The organiser logs in at the event, and opens its queue. */
async function organiser() {
  const page = await device();
  await page.goto(`${base}/#/event/${event}`);
  await page.click("#account >> text=Log in");
  await page.fill('dialog input[name="email"]', email);
  await page.fill('dialog input[name="password"]', password);
  await page.click('dialog button[type="submit"]');
  await page.click('a[href^="#/queue/"]');
  return page;
}

async function creates() {
  const page = await organiser();
  await says(page, "Create a queue");
  const later = Date.now() + 3_600_000 - new Date().getTimezoneOffset() * 60_000;
  await page.fill('input[name="closes_at"]', new Date(later).toISOString().slice(0, 16));
  await page.fill('input[name="active_max"]', "50");
  await page.fill('input[name="rate_max"]', "50");
  await page.uncheck('input[name="beacon"]');
  await shoot(page, "create");
  await page.click(".queue button");
  await says(page, "People can join");
}

async function drains() {
  const page = await organiser();
  await says(page, "People can join");
  await page.waitForFunction(() => Number(document.querySelector(".figures dd")?.textContent) > 0);
  await page.fill('#bypass input[name="email"]', `friend-of-${email}`);
  await page.fill('#bypass input[name="reason"]', "Needs an assistant.");
  await page.click("#bypass button");
  await page.waitForSelector(".toast >> text=Done");
  await shoot(page, "manage");
  // With the keyboard alone.
  await page.focus("#drain input");
  for (const key of ["Space", "Tab", "x", "Tab", "Enter"]) await page.keyboard.press(key);
  await says(page, "Everyone can enter");
  assert.equal(await page.evaluate(() => document.activeElement?.tagName), "H2", "the focus is on the new state");
}

async function joins() {
  const laptop = await device();
  await laptop.goto(address);
  await says(laptop, "Join the queue");
  await shoot(laptop, "start");
  await laptop.fill("#email", email);
  await laptop.click("#go");
  await laptop.fill("#code", code);
  await laptop.click("#go");
  await says(laptop, "You are in the queue");
  await shoot(laptop, "joined");
  const number = await place(laptop);
  await laptop.reload();
  await says(laptop, "You are in the queue");
  assert.equal(await place(laptop), number, "the place survives a reload");

  const phone = await device(TELEPHONE);
  await phone.goto(`${address}#${new URLSearchParams({ email, code })}`);
  await phone.click("#go");
  await says(phone, "You are in the queue");
  assert.equal(await place(phone), number, "another device finds the same place");
  assert.equal(new URL(phone.url()).hash, "", "the code does not stay in the address");
  assert.ok(await phone.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "a phone need not scroll sideways");
  await shoot(phone, "phone");

  const plain = await device({ javaScriptEnabled: false });
  await plain.goto(address);
  await plain.waitForURL(`${address}/plain`);
  await plain.fill("input[name=email]", email);
  await plain.click("button");
  await plain.fill("input[name=code]", code);
  await plain.click("button");
  await says(plain, "You are in the queue");
  await shoot(plain, "plain");
  await plain.goto(`${address}/plain`);
  await says(plain, "You are in the queue");
}

async function enters() {
  const page = await device();
  await page.goto(`${base}/#/event/${event}`);
  await page.click("#queue");
  await says(page, "Join and enter");
  await page.goto("about:blank");
  await page.goto(`${address}#${new URLSearchParams({ email, code })}`);
  await page.click("#go");
  await says(page, "It is your turn");
  await shoot(page, "turn");
  await page.click("#go");
  await page.click("#best");
  await page.waitForSelector(".clock");
  await page.click("#pay");
  await page.waitForSelector('.tray[data-phase="done"]');
  await page.click("text=Buy more tickets");
  await page.waitForSelector("#queue");
}

try {
  await { create: creates, join: joins, drain: drains, enter: enters }[step]();
  assert.deepEqual(complaints, []);
  console.log(`ok  ${step}`);
} finally {
  await browser.close();
}
