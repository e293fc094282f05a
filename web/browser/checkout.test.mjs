// What the checkout and the tickets say is true, also after a change elsewhere.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

import { CONTINUE, continueAsGuest, PAY, typeGuest } from "./buying.mjs";
import {
  asStaff,
  buy,
  call,
  confirmEmail,
  createEvent,
  createPerson,
  eventually,
  hall,
  mailed,
  mailedLink,
  PASSWORD,
  STAFF_EMAIL,
  STAFF_PASSWORD,
} from "./cluster.mjs";
import { logIn } from "./devices.mjs";
import { assertAccessible, DESKTOP, PHONE, press, scenario } from "./harness.mjs";
import { fill } from "./stories/steps.mjs";

const NARROW = { ...PHONE, viewport: { width: 320, height: 568 }, locale: "de-DE" };
const TABLET = { ...PHONE, viewport: { width: 768, height: 1024 } };
const CHILD = { ticket_types: [{ name: "Child", percent_bps: 5000 }] };
const inHours = (hours) => new Date(Date.now() + hours * 3_600_000).toISOString();

async function sees(page, text) {
  await page.getByText(text).filter({ visible: true }).first().waitFor();
  await assertAccessible(page);
}

/** Holds seats for a new account, and opens their checkout. */
async function checkOut(page, event, body = {}) {
  const fan = await createPerson();
  const holds = `/event/${event.id}/hold`;
  const { id } = await call("POST", holds, { body: { seats: [0, 1], ...body }, ...fan });
  await logIn(page, fan, `/checkout/${event.id}/${id}`);
  await page.locator(`${PAY}[aria-disabled=false]`).waitFor();
  return { fan, path: `${holds}/${id}` };
}

async function confirmedPerson() {
  const person = await createPerson();
  await confirmEmail(person);
  return person;
}

const offer = (from, ticket, { email: to }) =>
  call("POST", `/user/ticket/${ticket}/transfer`, { body: { to }, ...from });

scenario("a total that another window has raised is shown, and not charged", async (device) => {
  const page = await device(PHONE);
  const { fan, path } = await checkOut(page, await createEvent({ prices: 2990, ...CHILD }));
  await page.selectOption("#type-1", "Child");
  await sees(page, "Pay €44.85");
  await call("PATCH", path, { body: { ticket_types: [null, null] }, ...fan });
  // The second tap of a double tap lands as the button gets the new total, or a moment later.
  await page.locator(PAY).evaluate((button) => {
    const second = new MutationObserver(() => {
      if (!button.textContent.includes("59.80")) return;
      second.disconnect();
      const tap = () =>
        button.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true }));
      tap();
      setTimeout(() => (tap(), (button.dataset.tapped = "")), 400);
    });
    second.observe(button, { characterData: true, childList: true, subtree: true });
  });
  await page.tap(PAY);
  await page.locator(`${PAY}[data-tapped][aria-disabled=false]`).waitFor();
  await page.getByText("The total is now €59.80").waitFor();
  await sees(page, "Pay €59.80");
  assert.equal((await call("GET", path, fan)).order, undefined);
  await page.tap(PAY);
  await sees(page, "Paid €59.80");
});

scenario("the counter records no total above the one that it shows", async (device) => {
  const event = await createEvent({ prices: 2990, ...CHILD });
  const page = await device(DESKTOP);
  await logIn(page, { email: STAFF_EMAIL, password: STAFF_PASSWORD }, "/console");
  await page.goto(`/console/e/${event.id}/sell`);
  await page.locator(".stepper button").last().click();
  await page.getByRole("button", { name: /^Continue/ }).click();
  const typed = page.waitForRequest((request) => request.method() === "PATCH");
  await page.selectOption("[name=type]", "Child");
  const path = new URL((await typed).url()).pathname;
  const take = page.locator(".side-panel form .button.wide");
  await take.getByText("€14.95").waitFor();
  await asStaff("PATCH", path, { ticket_types: [null] });
  await take.click();
  await sees(page, "Nothing was sold. The total is now €29.90");
  await page.fill("[name=email]", "kay@gmail.con");
  await take.click();
  await press(page, "Yes, correct it");
  await asStaff("POST", `/event/${event.id}/cancel`, {});
  await take.click();
  await sees(page, "This event is cancelled.");
});

scenario("the checkout says why its hold has ended", async (device) => {
  const page = await device(PHONE);
  const event = await createEvent();
  const events = `/event/${event.id}`;
  const paying = async (text) => {
    await page.tap(PAY);
    await sees(page, text);
    await page.context().clearCookies();
    await page.evaluate(() => localStorage.clear());
  };
  const { fan, path } = await checkOut(page, event);
  await call("DELETE", path, fan);
  await paying(/These tickets were released.* are still free/);

  await checkOut(page, event);
  await asStaff("POST", `${events}/block`, { action: "block", seats: [0], reason: "Camera" });
  await paying("The organiser has taken at least one of these seats off sale.");

  const seats = [4, 5];
  const { id } = await asStaff("POST", `${events}/hold`, { seats, in_person: true });
  await asStaff("POST", `${events}/hold/${id}/reserve`, { name: "Ada" });
  const [{ link }] = (await asStaff("GET", `${events}/reservation`)).data;
  await checkOut(page, event, { seats, reservation_link: link.split("=")[1] });
  await asStaff("POST", `${events}/hold`, { seats, reservation: id });
  await paying("The box office has taken over this reservation.");

  await checkOut(page, event, { seats: [8, 9] });
  await asStaff("POST", `${events}/cancel`, {});
  await paying("This event is cancelled. Nothing was charged.");
  assert.doesNotMatch(await page.innerText("main"), /still free|again/);
});

scenario("no notice moves the button to pay", async (device) => {
  const event = await createEvent(CHILD);
  for (const [at, screen] of [DESKTOP, PHONE, TABLET].entries()) {
    const page = await device(screen);
    await checkOut(page, event, { seats: [at * 12] });
    await page.check("[value=pm_test_declined]");
    await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
    const before = await page.locator(PAY).boundingBox();
    await page.click(PAY);
    await sees(page, "Your payment was declined.");
    const after = await page.locator(PAY).boundingBox();
    assert.ok(Math.abs(after.y - before.y) < 1, `from ${before.y} to ${after.y}`);
  }
});

scenario("at 320 px, the start and the price of a type are whole", async (device) => {
  const name = "Ermäßigt für Schüler und Azubis";
  const event = await createEvent({ ticket_types: [{ name, percent_bps: 5000 }] });
  const page = await device(NARROW);
  await page.goto(`/e/${event.id}/seats`);
  await page.locator(".offers .offer").first().tap();
  await assertAccessible(page);
  const overflow = await page.locator(".buy-top p").evaluate((line) => {
    const start = new Range();
    start.setStart(line.firstChild, 0);
    start.setEnd(line.firstChild, line.textContent.indexOf(", Arena"));
    return start.getBoundingClientRect().right - line.getBoundingClientRect().right;
  });
  assert.ok(overflow < -16, "the start leaves no room for the ellipsis");
  await continueAsGuest(page);
  await page.selectOption("#type-1", name);
  await page.locator(".types b", { hasText: "42,50" }).waitFor();
  await assertAccessible(page);
});

scenario("the first tap selects a seat that shows its number", async (device) => {
  const event = await createEvent({ plan: hall(5, 11) });
  const page = await device(PHONE);
  await page.goto(`/e/${event.id}/seats`);
  await sees(page, "No seats yet");
  const box = await page.locator("canvas").boundingBox();
  await page.touchscreen.tap(box.width / 2, box.y + box.height / 2 + 30);
  await sees(page, /^1 seat, row/);
});

scenario("a guest is asked about a mistyped address, and can keep it", async (device) => {
  const event = await createEvent();
  const page = await device(NARROW);
  await page.goto(`/e/${event.id}/seats`);
  await page.locator(".offers .offer").first().tap();
  await page.tap(CONTINUE);
  await typeGuest(page, "kay@gmailcom");
  await page.tap("dialog .button");
  await sees(page, "Meinst du kay@gmail.com?");
  await press(page, "Ja, korrigieren");
  await page.tap("dialog .button");
  await page.locator(".mail-to", { hasText: "kay@gmail.com" }).waitFor();

  await page.tap(".mail-to .link");
  await typeGuest(page, "kay@office");
  await page.tap("dialog .button");
  await press(page, "kay@office behalten");
  await page.tap("dialog .button");
  await page.locator(".mail-to", { hasText: "kay@office" }).waitFor();
});

scenario("the registration and a queue ask about a mistyped address too", async (device) => {
  const event = await createEvent();
  const queue = { closes_at: inHours(1), active_max: 9, rate_max: 9, identities: ["mail"] };
  await asStaff("POST", `/event/${event.id}/queue`, queue);
  const page = await device(PHONE);
  await page.goto("/login#register");
  await fill(page, { name: "Kay", email: "kay@hotmial.com", password: PASSWORD });
  await page.keyboard.press("Enter");
  await sees(page, "Did you mean kay@hotmail.com?");

  await page.goto(`/event/${event.id}/wait`);
  await page.locator("#email").waitFor();
  await page.evaluate(`import(new URL("../shared/address.js", document.scripts[0].src))`);
  await page.fill("#email", "kay@example.con");
  await page.tap("#go");
  await sees(page, "Did you mean kay@example.com?");
  assert.match(await page.innerText("#draw"), /CES?T$/);
});

scenario("the map of an exchange shows the total of its checkout", async (device) => {
  const series = `run-${randomUUID().slice(0, 8)}`;
  const old = await createEvent({ series, prices: 4000, exchange: {}, ...CHILD });
  const event = await createEvent({ series, prices: 5500, starts_at: inHours(100), ...CHILD });
  const fan = await createPerson();
  const { tickets } = await buy(fan, old, [0, 1], [null, "Child"]);
  await eventually("the tickets", async () => (await call("GET", "/user/ticket", fan)).data[1]);
  const page = await device(PHONE);
  await logIn(page, fan, `/e/${event.id}/seats?exchange=${tickets}`);
  await page.locator(".offers .offer").first().tap();
  await page.locator(".bar", { hasText: "€82.50" }).waitFor();
  await assertAccessible(page);
  await page.tap(CONTINUE);
  await sees(page, "Pay €82.50");
});

scenario("a purchase opens at its first ticket", async (device) => {
  const page = await device(PHONE);
  await checkOut(page, await createEvent());
  await page.tap(PAY);
  await page.locator(".band-action .button", { hasText: "Show 2 tickets" }).waitFor();
  // The list has the newest ticket first, once the account's group has them.
  await page.locator(".stub .good").nth(1).waitFor();
  await page.tap(".band-action .button");
  assert.equal(await page.innerText(".pager b"), "1 of 2");
});

scenario("an offer from the waiting list names its zone, as its e-mail does", async (device) => {
  const event = await createEvent({ plan: hall(2, 1) });
  const order = await buy(await createPerson(), event, [0, 1]);
  const fan = await confirmedPerson();
  await call("POST", `/event/${event.id}/waitlist`, { body: { quantity: 1 }, ...fan });
  await asStaff("POST", `/order/${order.id}/refund`, { tickets: [order.tickets[0]] });
  const page = await device({ ...PHONE, timezoneId: "Europe/London" });
  const [, time] = await mailed(fan.email, /Buy until .*?(\d\d:\d\d)/);
  await logIn(page, fan);
  await sees(page, new RegExp(`held for you until .*${time} CES?T`));
  await page.goto(`/e/${event.id}/seats`);
  await page.getByText(new RegExp(`until .*${time} CES?T`)).waitFor({ state: "attached" });
});

scenario("a friend learns that the buyer gets the money of a cancelled date", async (device) => {
  const event = await createEvent();
  const [buyer, friend] = [await confirmedPerson(), await confirmedPerson()];
  const [ticket] = (await buy(buyer, event, [0, 1])).tickets;
  await offer(buyer, ticket, friend);
  await call("POST", `/user/transfer/${ticket}/accept`, { body: {}, ...friend });
  await asStaff("POST", `/event/${event.id}/cancel`, {});
  for (const { person, text } of [
    {
      person: friend,
      text: "Cancelled. For a ticket that was sent to you, its buyer gets the money back.",
    },
    { person: buyer, text: "Cancelled. You get your money back." },
  ]) {
    const page = await device(PHONE);
    await logIn(page, person);
    await sees(page, text);
  }
});

scenario("an offer in the wrong account says so", async (device) => {
  const [buyer, friend, other] = await Promise.all([1, 2, 3].map(confirmedPerson));
  await offer(buyer, (await buy(buyer, await createEvent(), [0])).tickets[0], friend);
  const page = await device(PHONE);
  await logIn(page, other);
  await page.goto(await mailedLink(friend.email, "tickets"));
  await sees(page, `This ticket was sent to another address than ${other.email}.`);
  await page.tap(".notice .link");
  await fill(page, { email: friend.email, password: PASSWORD });
  await page.keyboard.press("Enter");
  await sees(page, "Accept ticket");
});

scenario("an offer that was taken back says so", async (device) => {
  const [buyer, friend] = await Promise.all([1, 2].map(confirmedPerson));
  const [ticket] = (await buy(buyer, await createEvent(), [0])).tickets;
  await offer(buyer, ticket, friend);
  const link = await mailedLink(friend.email, "tickets");
  const page = await device(DESKTOP);
  await logIn(page, friend);
  await sees(page, "Accept ticket");
  await call("DELETE", `/user/ticket/${ticket}/transfer`, buyer);
  await press(page, "Accept ticket");
  await sees(page, "The sender has taken this offer back");
  await page.goto(link);
  await sees(page, "The sender has taken this offer back");
});
