// Chromium, and the devices that it plays.

import { existsSync } from "node:fs";

import { chromium } from "playwright-core";

import { BASE_URL, PASSWORD, TIMEOUT } from "./cluster.mjs";

export const DESKTOP = { viewport: { width: 1280, height: 800 } };
export const PHONE = { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true };

/** The headless shell draws no windows, and needs half the time. */
const executablePath =
  process.env.CHROMIUM ??
  ["/usr/bin/chromium-headless-shell", "/usr/bin/chromium"].find(existsSync);

/** A test file may add to these before its first test. */
export const browserArgs = ["--no-sandbox", "--disable-gpu"];

export const launch = () => chromium.launch({ executablePath, args: browserArgs });

/**
 * A page in a new profile. `options` are those of Playwright's contexts. Paths are
 * relative to the node.
 */
export async function openPage(browser, options = DESKTOP) {
  // A service worker downloads all files, and its requests cannot be intercepted.
  const usual = {
    baseURL: BASE_URL,
    locale: "en-GB",
    timezoneId: "Europe/Berlin",
    reducedMotion: "reduce",
    serviceWorkers: "block",
  };
  const context = await browser.newContext({ ...usual, ...options });
  context.setDefaultTimeout(TIMEOUT);
  return context.newPage();
}

/** Logs in with the form, and waits for the page `next`. */
export async function logIn(page, { email, password = PASSWORD }, next = "/tickets") {
  await page.goto(`/login?next=${encodeURIComponent(next)}`);
  await page.fill("input[name=email]", email);
  await page.fill("input[name=password]", password);
  await page.keyboard.press("Enter");
  await page.waitForURL((url) => url.pathname !== "/login");
}
