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

/** Waits for a heading that contains a text. */
export const heading = (page, name) => page.locator("h1, h2", { hasText: name }).first().waitFor();

/** Clicks the button or link with exactly this text. */
export const press = (page, name) =>
  page
    .locator("main, dialog")
    .getByText(name, { exact: true })
    .and(page.locator("a, button"))
    .last()
    .click();

/** A script for `addInitScript`, which removes the functions that iOS 15 lacks. */
export function removeNewFunctions() {
  const ofArrays = "at findLast findLastIndex toReversed toSorted toSpliced with";
  for (const [owner, names] of [
    [Array.prototype, ofArrays],
    [Object.getPrototypeOf(Uint8Array.prototype), ofArrays],
    [String.prototype, "at isWellFormed toWellFormed"],
    [Object, "hasOwn groupBy"],
    [Promise, "withResolvers try"],
    [AbortSignal, "timeout any"],
    [Intl, "supportedValuesOf DurationFormat"],
    [URL, "canParse"],
    [URLSearchParams.prototype, "size"],
    [Crypto.prototype, "randomUUID"],
    [HTMLFormElement.prototype, "requestSubmit"],
    [CanvasRenderingContext2D.prototype, "roundRect reset"],
    [window, "structuredClone requestIdleCallback OffscreenCanvas BroadcastChannel"],
  ])
    for (const name of names.split(" ")) delete owner[name];
}

/** Empties the HTTP cache, as browsers do at will. */
export async function clearCache(page) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Network.clearBrowserCache");
  // While a second session is attached, a reload resets `navigator.onLine` to true.
  await devtools.detach();
}

/** Also for the service worker, and without the HTTP cache. */
export async function setOffline(page, isOffline) {
  const context = page.context();
  await clearCache(page);
  await (isOffline
    ? context.route("**", (route) => route.abort("internetdisconnected"))
    : context.unroute("**"));
  await context.setOffline(isOffline);
}

/** A script for `addInitScript`, which blocks storage as a browser's settings do. */
export function blockStorage() {
  const refuse = () => {
    throw new DOMException("The operation is insecure.", "SecurityError");
  };
  for (const name of ["localStorage", "sessionStorage", "indexedDB"])
    Object.defineProperty(window, name, { get: refuse });
  if (navigator.locks) navigator.locks.request = async () => refuse();
}
