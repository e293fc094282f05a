// A house with a long name, and later a wide logo, in German on the narrowest phone. No page
// scrolls sideways, and no bar covers the control that has the focus.

import assert from "node:assert/strict";
import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const HOUSE = "Landestheaterbetriebsgesellschaft Mecklenburg-Vorpommern";
const dev = await startDev(ADMIN, { environment: { BOXOFFICE_SITE__NAME: HOUSE } });
after(dev.stop);
const { CONTINUE, continueAsGuest, PAY } = await import("../buying.mjs");
const { asStaff, buy, createEvent, createPerson, hall, mailed } = await import("../cluster.mjs");
const { logIn } = await import("../devices.mjs");
const { gateLink } = await import("../gates.mjs");
const { assertAccessible, DESKTOP, PHONE, press, scenario } = await import("../harness.mjs");
const { becomeAdmin, fill, inMinutes, see } = await import("./steps.mjs");

const NARROW = { ...PHONE, viewport: { width: 320, height: 568 }, locale: "de-DE" };
const PLAY = "Der kaukasische Kreidekreis (Wiederaufnahme)";
const LOGO = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 240 40">
  <text y="32" font-size="36" textLength="240" fill="#a01030">Landestheater</text></svg>`;

const inDays = (days) => new Date(Date.now() + days * 86_400_000).toISOString();

let claimed;

/** A page on which the admin is logged in. */
async function office(device, options = NARROW) {
  await (claimed ??= becomeAdmin(await device(), dev));
  const page = await device(options);
  await logIn(page, ADMIN, "/console");
  return page;
}

/** Waits for a part of the page, and checks that neither it nor its dialog scrolls sideways. */
async function assertFits(page, selector) {
  await page.locator(selector).first().waitFor();
  await assertAccessible(page);
  const isWide = (nodes) => nodes.some((node) => node.scrollWidth > node.clientWidth);
  assert.ok(!(await page.locator("dialog").evaluateAll(isWide)), "the dialog scrolls sideways");
}

async function visit(page, path, selector) {
  await page.goto(path);
  await assertFits(page, selector);
}

/** Runs in the page. Names the focused control and what covers it, if anything does. */
async function findCovered() {
  await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  const control = document.activeElement;
  const own = control.getBoundingClientRect();
  if (own.height > innerHeight / 3) return null;
  const cover = [...document.querySelectorAll("#app *, .docs > *")].find((node) => {
    const isFloating =
      /sticky|fixed/.test(getComputedStyle(node).position) || node.matches(".advice, .is-open");
    if (!isFloating || node.contains(control)) return false;
    const { top, bottom, left, right } = node.getBoundingClientRect();
    return top < own.bottom - 1 && bottom > own.top + 1 && left < own.right && right > own.left;
  });
  if (!cover || control.matches(".skip")) return null;
  return `.${cover.className} covers ${control.outerHTML.slice(0, 120)}`;
}

/** Tabs through the page in both directions. */
async function assertFocusShows(page, most = 60) {
  const count = await page.locator("a, button, input, select, summary").count();
  for (const key of ["Tab", "Shift+Tab"])
    for (let step = 0; step < Math.min(count, most); step++) {
      await page.keyboard.press(key);
      assert.equal(await page.evaluate(findCovered), null);
    }
}

async function checkHeaders(device) {
  const staff = await office(device);
  const event = await createEvent({ name: PLAY });
  const fan = await createPerson();
  const { tickets } = await buy(fan, event, [0]);
  const page = await device(NARROW);
  await visit(page, "/", ".band h1");
  await visit(page, "/search", ".card");
  await visit(page, `/e/${event.id}`, ".levels li");
  await visit(page, "/login", "[name=email]");
  await logIn(page, fan);
  await assertFits(page, ".stub");
  await visit(page, `/tickets/${tickets[0]}`, ".code svg");
  await visit(staff, "/account", "main form");
  await visit(staff, "/console", "tbody tr");
  await visit(staff, "/console/brand", "[name=color]");
  await visit(page, await gateLink(event, "Nord"), ".gate-state.good");
  await page.setViewportSize({ width: 760, height: 568 });
  await visit(page, "/", ".band h1");
  assert.ok((await page.locator(".top").boundingBox()).height < 150);
}

scenario("a long name fits", checkHeaders);

scenario("a wide logo fits", async (device) => {
  const page = await office(device);
  await page.goto("/console/brand");
  const file = { name: "logo.svg", mimeType: "image/svg+xml", buffer: Buffer.from(LOGO) };
  await page.setInputFiles("[type=file]", file);
  await page.locator(".logo-previews").waitFor();
  await checkHeaders(device);
});

scenario("the counter begins on the first screen", async (device) => {
  const page = await office(device);
  const event = await createEvent({ name: PLAY, series: "kreidekreis" });
  await visit(page, `/console/e/${event.id}/sell`, ".stepper");
  const { y } = await page.locator(".map-box").boundingBox();
  assert.ok(y < NARROW.viewport.height - 100, `the map begins at ${y}`);
  for (const tab of ["overview", "seats", "orders", "codes", "queue", "door", "settings"])
    await visit(page, `/console/e/${event.id}/${tab}`, ".tabs ~ :not(:empty)");
});

for (const [name, options] of Object.entries({ phone: NARROW, desktop: DESKTOP }))
  scenario(`${name}: the console's bars leave the focus visible`, async (device) => {
    const page = await office(device, /** @type {any} */ (options));
    await visit(page, "/console/new", ".save-bar");
    await page.getByLabel(/^(Rows|Reihen)$/).check();
    for (const fold of await page.locator(".fold > summary").all()) await fold.click();
    await assertFits(page, ".lines");
    await page.focus("[name=name]");
    await assertFocusShows(page, 90);

    // The first change brings up the bar, just where the field is.
    const event = await createEvent();
    await visit(page, `/console/e/${event.id}/settings`, "[name=name]");
    await page.focus("[name=name]");
    await page.locator("[name=name]").evaluate((node) => {
      scrollBy(0, node.getBoundingClientRect().bottom - innerHeight);
    });
    await page.keyboard.type("!");
    await page.locator(".save-bar").waitFor();
    assert.equal(await page.evaluate(findCovered), null);
    await assertFocusShows(page);
  });

scenario("the shop's bars leave the focus visible", async (device) => {
  await office(device);
  const ticket_types = [{ name: "Ermäßigt", amount: 2000 }];
  const event = await createEvent({ name: PLAY, ticket_types });
  const page = await device(NARROW);
  await visit(page, `/e/${event.id}/seats`, ".offers .offer");
  await page.locator(".offers .offer").first().tap();
  await continueAsGuest(page);
  await assertFits(page, ".test-cards input");
  await assertFocusShows(page);
  await visit(page, `/e/${event.id}`, ".running");
  await assertFocusShows(page);
});

scenario("the seat page's panel and advice leave the focus visible", async (device) => {
  await office(device);
  const event = await createEvent({ plan: hall(2, 30), orphan_rule: true, per_user_limit: 1 });
  const page = await device(NARROW);
  await visit(page, `/e/${event.id}/seats`, ".offers .offer");
  await page.click(".panel-head button");
  await page.keyboard.press("Shift+Tab");
  assert.equal(await page.evaluate(findCovered), null);

  await page.click(".buy-top button");
  await page.click(".seat-list .offer");
  await page.locator(".seat-list .offer", { hasText: "Reihe 1" }).click();
  await page.locator(".seat-grid button").nth(1).click();
  await assertFits(page, ".advice");
  await assertFocusShows(page, 28);
});

scenario("the API's documentation leaves the focus visible", async (device) => {
  const page = await device(NARROW);
  await visit(page, "/docs", ".operation");
  await assertFocusShows(page, 30);
});

/** Three dates in one room. */
async function createDates(series) {
  const first = await createEvent({ name: PLAY, plan: hall(4, 6), prices: 4000, series });
  const dates = [first];
  for (const days of [37, 44]) {
    const copy = { copy_of: first.id, starts_at: inDays(days), draft: false };
    dates.push(await asStaff("POST", "/event", copy));
  }
  return dates;
}

/** Makes a bundle of three new dates in the console. Returns its id and the dates. */
async function createBundle(page, name, series) {
  const dates = await createDates(series);
  await page.goto(`/console/bundle/${dates[0].id}`);
  await fill(page, { name });
  await page.getByRole("checkbox", { name: "Stalls" }).check();
  await see(page, "Als Einzeltickets");
  await page.getByText("Anteile der Termine").click();
  await assertFits(page, ".new-bundle");
  await page.click(".save-bar .button");
  await see(page, "Freie Plätze gehen am");
  await assertFits(page, ".loans tbody");
  return { id: /evt_\w+/.exec(page.url())[0], dates };
}

scenario("a subscription is made, bought and renewed", async (device) => {
  const staff = await office(device);
  const old = await createBundle(staff, "Premierenabonnement Schauspiel", "alt");
  await visit(staff, `/console/e/${old.id}/settings`, ".fold");
  await visit(staff, `/console/e/${old.dates[0].id}/sell`, ".lent");
  await press(staff, "Plätze zurückgeben");
  await assertFits(staff, "dialog .button");

  const fan = await createPerson();
  const page = await device(NARROW);
  await logIn(page, fan, `/e/${old.dates[0].id}`);
  await assertFits(page, ".kept");
  await visit(page, `/e/${old.id}`, ".included-dates li");
  await visit(page, `/e/${old.id}/seats`, ".offers .offer");
  await page.locator(".offers .offer").first().tap();
  await page.tap(CONTINUE);
  await assertFits(page, ".test-cards input");
  await page.tap(PAY);
  await assertFits(page, ".my-dates li a");
  const { data } = await asStaff("GET", `/event/${old.id}/order`);
  await visit(staff, `/console/e/${old.id}/orders/${data[0].id}`, "text=Termine erstatten");
  await press(staff, "Termine erstatten");
  await assertFits(staff, "dialog [name=amount]");

  const next = await createBundle(staff, "Premierenabonnement der neuen Spielzeit", "neu");
  await staff.goto(`/console/e/${next.id}/sell`);
  await staff.click(".reservations summary");
  await staff.locator(".reservations .actions button").first().click();
  await fill(staff, { from: old.id, expires_at: inMinutes(24 * 60) });
  await assertFits(staff, "dialog form");
  await staff.click("dialog form .button");
  await assertFits(staff, "dialog .notice.good");
  await staff.keyboard.press("Escape");
  await assertFits(staff, ".reservations tbody tr");

  await page.goto((await mailed(fan.email, /\/e\/evt_\w+#reservation=[\w.~-]+/))[0]);
  await assertFits(page, "main [type=checkbox]");

  // A warning stays on top of every page.
  await staff.goto(`/console/e/${next.dates[1].id}/settings`);
  await staff.locator("summary", { hasText: "Steuer" }).click();
  await fill(staff, { tax: "10" });
  await staff.click(".save-bar .button");
  await press(staff, "Nur dieser Termin");
  await assertFits(staff, ".warnings li");
  await assertFocusShows(staff);
});
