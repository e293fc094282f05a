// An action of the console covers what it names, and only those who may use it see it.

import assert from "node:assert/strict";
import { after } from "node:test";

import { startDevWithAdmin } from "../dev.mjs";

after((await startDevWithAdmin()).stop);
const { PAY } = await import("../buying.mjs");
const {
  asStaff,
  BASE_URL,
  buy,
  call,
  createEvent,
  createPerson,
  eventually,
  hall,
  mailed,
  mailedLink,
  mailsTo,
  newEmail,
  STAFF_EMAIL,
  STAFF_PASSWORD,
} = await import("../cluster.mjs");
const { logIn } = await import("../devices.mjs");
const { assertAccessible, DESKTOP, PHONE, press, scenario } = await import("../harness.mjs");
const { closed, fill, see } = await import("./steps.mjs");

const STAFF = { email: STAFF_EMAIL, password: STAFF_PASSWORD };
const firstSeats = (count) => Array.from({ length: count }, (_, seat) => seat);

const holdAtCounter = (event, seats) =>
  asStaff("POST", `/event/${event.id}/hold`, { seats, in_person: true });

async function sell(event, seats, email) {
  const { id } = await holdAtCounter(event, seats);
  return asStaff("POST", `/event/${event.id}/hold/${id}/pay`, { in_person: "cash", email });
}

scenario("all 150 tickets of an order get new codes, and are refunded", async (device) => {
  const event = await createEvent({ plan: hall(10, 15) });
  const email = newEmail();
  const order = await sell(event, firstSeats(150), email);
  const page = await device(DESKTOP);
  await logIn(page, STAFF, `/console/e/${event.id}/orders/${order.id}`);
  await press(page, "Replace the codes");
  await press(page, "Replace");
  await see(page, "The old codes no longer work");
  await press(page, "Close");
  const last = `/ticket/${order.tickets[149]}`;
  assert.equal((await asStaff("GET", last)).epoch, 2);
  await mailed(email, /new QR codes/);

  await page.getByRole("checkbox", { name: /^120\./ }).check();
  await press(page, "Replace the code");
  await press(page, "Replace");
  await see(page, "The old codes no longer work");
  await assertAccessible(page);
  const printed = page.waitForRequest(/\/print/);
  await press(page, "Print tickets");
  assert.equal(new URL((await printed).url()).search, "?positions=120");
  await press(page, "Close");
  await page.getByRole("checkbox", { name: /^120\./ }).uncheck();

  await press(page, "Refund all tickets");
  await page.locator("dialog .button").click();
  await closed(page);
  assert.equal((await asStaff("GET", `/order/${order.id}`)).state, "refunded");
  const mails = await mailsTo(email);
  assert.equal(mails.filter((text) => text.includes("new QR codes")).length, 1);
});

scenario("a link with 60 seats pays them all", async (device) => {
  const event = await createEvent();
  const { id } = await holdAtCounter(event, firstSeats(60));
  await asStaff("POST", `/event/${event.id}/hold/${id}/reserve`, { name: "Class 7b" });
  const { link } = (await asStaff("GET", `/event/${event.id}/reservation`)).data[0];
  const page = await device(PHONE);
  await page.goto(new URL(link).pathname + new URL(link).hash);
  await see(page, "60 tickets");
  await fill(page, { email: newEmail(), name: "Ada Lovelace" });
  await press(page, "Continue to payment");
  await page.click(PAY);
  await see(page, "Show 60 tickets");
});

for (const [name, options] of Object.entries({ phone: PHONE, desktop: DESKTOP })) {
  scenario(`${name}: the counter names what it cannot select or reserve`, async (device) => {
    const event = await createEvent();
    await buy(await createPerson(), event, [1]);
    await asStaff("POST", `/event/${event.id}/promo`, { code: "CLUB", percent_bps: 1000 });
    const page = await device(options);
    await logIn(page, STAFF, `/console/e/${event.id}/sell`);
    await page.getByText("Select by row and number").click();
    await fill(page, { seats: "1-3, 13-14" });
    await press(page, "Select");
    await see(
      page,
      "No such seat: 13 and 14. Already taken: Row 1, seat 2. The others are selected.",
    );
    await assertAccessible(page);

    await press(page, "Add a code");
    await page.locator(".code-entry input").fill("CLUB");
    await page.keyboard.press("Enter");
    await see(page, "Code CLUB is applied");
    await press(page, "Continue with 2 tickets");
    await page.getByText("Tickets with a code cannot be reserved").scrollIntoViewIfNeeded();
    await assertAccessible(page);
  });

  scenario(`${name}: what a cancellation owes is not the artist's`, async (device) => {
    const event = await createEvent({ prices: 4000, booking_fee: { fixed: 400 } });
    const [first] = [await sell(event, [0]), await sell(event, [1])];
    await asStaff("POST", `/event/${event.id}/cancel`, {});
    await eventually("the debt", async () => (await asStaff("GET", `/order/${first.id}`)).owed);
    await asStaff("POST", `/order/${first.id}/refund`, { write_off: true, reason: "Not claimed." });
    const page = await device(options);
    await logIn(page, STAFF, `/console/e/${event.id}`);
    const figure = (label, text) =>
      page.locator(".key-figures div", { hasText: label }).getByText(text).first().waitFor();
    await figure("Artist’s share", "€0.00");
    await figure("Owed to buyers", "€40.00");
    await figure("Written off", "€40.00");
    await page.getByText("Written off").scrollIntoViewIfNeeded();
    await assertAccessible(page);
  });

  scenario(`${name}: the proposed type for companions needs a companion seat`, async (device) => {
    const kinds = [["accessible"], ["companion"], [], []];
    const seats = kinds.map((kind, at) => [String(at + 1), 0, at * 50, 0, ...kind]);
    const sections = [{ name: "Stalls", rows: [{ name: "A", seats }] }];
    const plan = { name: "Studio", levels: [{ name: "All" }], sections };
    const event = await createEvent({ plan, prices: 4400 });
    const page = await device(options);
    await logIn(page, STAFF, `/console/e/${event.id}/settings`);
    await page.getByText("Ticket types").first().click();
    await press(page, "Add a disabled visitor’s companion, free");
    await page
      .getByRole("checkbox", { name: "Only for companion seats", checked: true })
      .scrollIntoViewIfNeeded();
    await assertAccessible(page);
    await press(page, "Save changes");
    await eventually(
      "the type",
      async () =>
        (await call("GET", `/event/${event.id}?expand=venue,performers`)).ticket_types?.[0]
          .companion_seats_only,
    );

    const ada = await createPerson();
    const body = { seats: [0, 1] };
    const hold = await call("POST", `/event/${event.id}/hold`, { ...ada, body });
    const fan = await device(options);
    await logIn(fan, ada, `/checkout/${event.id}/${hold.id}`);
    await fan.selectOption("#type-1", { index: 1 });
    await see(fan, "Pay €44.00");
    assert.deepEqual(await fan.locator("#type-0 option").allTextContents(), ["Full price · €44"]);
    await assertAccessible(fan);
  });
}

scenario("an imported ticket offers no exchange, and has no day of purchase", async (device) => {
  const event = await createEvent({ exchange: { keep_fixed: 0 } });
  const email = newEmail();
  const { access_token: token } = await call("POST", "/session", { body: STAFF });
  await fetch(`${BASE_URL}/event/${event.id}/order/import?dry_run=false`, {
    method: "POST",
    headers: { Authorization: `Bearer ${token}`, "Content-Type": "text/csv" },
    body: `order,email,row,seat,price\nA,${email},1,1,20`,
  });
  const [order] = (await asStaff("GET", `/event/${event.id}/order`)).data;
  await asStaff("POST", `/order/${order.id}/resend`);
  const link = await mailedLink(email, "guest");
  await call("POST", "/user/password/reset", { body: { email, purpose: "tickets" } });
  await mailed(email, /You requested the link/);
  assert.doesNotMatch((await mailsTo(email)).join(), /Date of purchase/);

  const page = await device(PHONE);
  await page.goto(link);
  await press(page, "Show my tickets");
  await page.waitForURL("/tickets");
  await page.goto(`/tickets/${order.tickets[0]}`);
  await see(page, /^Change seats?$/);
  assert.equal(await page.getByRole("button", { name: "Exchange" }).count(), 0);
});
