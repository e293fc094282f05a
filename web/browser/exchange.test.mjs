// Presales, PayPal, changes of seats and exchanges, in the shop and at the counter.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";

import {
  CARDS,
  choosePaypal,
  CONTINUE,
  continueAsGuest,
  PAY,
  typeCard,
  useStripe,
} from "./buying.mjs";
import {
  asStaff,
  buy,
  call,
  createEvent,
  createPerson,
  eventually,
  mailed,
  newEmail,
  STAFF_EMAIL,
  STAFF_PASSWORD,
} from "./cluster.mjs";
import { logIn } from "./devices.mjs";
import { gateLink, typeCode } from "./gates.mjs";
import { assertAccessible, DESKTOP, PHONE, press, scan, scenario } from "./harness.mjs";

const STAFF = { email: STAFF_EMAIL, password: STAFF_PASSWORD };
const inHours = (hours) => new Date(Date.now() + hours * 3_600_000).toISOString();

async function sees(page, text) {
  await page.getByText(text).filter({ visible: true }).first().waitFor();
  await assertAccessible(page);
}

/** A date for 40 euros with these fields, and a later one for 55. */
async function dates(fields) {
  const series = `run-${randomUUID().slice(0, 8)}`;
  return [
    await createEvent({ series, prices: 4000, starts_at: inHours(100), ...fields }),
    await createEvent({ series, prices: 5500 }),
  ];
}

const TERMS = { exchange: { keep_fixed: 200 } };

/** Opens the doors of an event that starts within 100 hours, and a gate. */
async function openGate(page, event) {
  const { version } = await call("GET", `/event/${event.id}`);
  await asStaff("PATCH", `/event/${event.id}`, { entry: { doors_before_s: 101 * 3600 } }, version);
  await page.goto(await gateLink(event, "North"));
  await page.locator(".gate-state.good").waitFor();
}

/** Selects or deselects seats in the list, and returns to the map. */
async function pick(page, row, ...seats) {
  await page.click(".buy-top button");
  await page.click(".seat-list .offer");
  await page.locator(".seat-list .offer", { hasText: `Row ${row}` }).click();
  for (const seat of seats)
    await page
      .locator(".seat-grid button")
      .nth(seat - 1)
      .click();
  await page.click(".buy-top button");
}

/** Waits until the buyer's list has the order, and returns the query that exchanges it. */
async function queryFor({ token }, { tickets }) {
  await eventually(
    "the tickets",
    async () => (await call("GET", "/user/ticket", { token })).data.length === tickets.length,
  );
  return `?exchange=${tickets}`;
}

scenario(
  "phone: a guest buys in a presale with PayPal, and exchanges for another date",
  async (device) => {
    const [first, second] = await dates({ on_sale_at: inHours(60) });
    const staff = await device(DESKTOP);
    await logIn(staff, STAFF, `/console/e/${first.id}/settings`);
    await staff.locator("summary", { hasText: "Exchange" }).click();
    await staff.check('[name="exchange/on"]');
    await staff.fill('[name="exchange/fixed"]', "2");
    await assertAccessible(staff);
    await staff.getByRole("button", { name: /^Save/ }).first().click();
    await press(staff, "Change 1 later date");
    await eventually("the terms", async () => (await call("GET", `/event/${second.id}`)).exchange);
    await press(staff, "Done");
    await staff.goto(`/console/e/${first.id}/codes`);
    await press(staff, "Create a code");
    await staff.fill("[name=code]", "FANS");
    await staff.check("[name=presale]");
    await staff.fill("[name=from]", inHours(-24).slice(0, 16));
    await assertAccessible(staff);
    await staff.click("dialog .button");
    await eventually(
      "the code",
      async () => (await call("GET", `/event/${first.id}`)).sale.presale,
    );

    const page = await device(PHONE);
    await useStripe(page);
    await page.goto(`/e/${first.id}`);
    await page.fill("[name=promo]", "wrong");
    await sees(page, "The presale is open.");
    await press(page, "Use this code");
    await sees(page, "This code is unknown");
    await page.fill("[name=promo]", "fans");
    await press(page, "Use this code");
    await press(page, "Buy in the presale");
    await page.locator(".offers .offer").first().tap();
    await continueAsGuest(page);
    await choosePaypal(page);
    await page.tap(PAY);
    await page.getByText("with PayPal?").waitFor();
    await press(page, "Accept");
    await sees(page, "Paid €80.00 with PayPal");

    // PayPal's app may return to a browser without the session.
    const other = await device(PHONE);
    await other.goto(page.url());
    await sees(other, "Your tickets come by e-mail");
    assert.doesNotMatch(await other.innerText("main"), /Log in|€/);

    // She changes seats before the sale opens, without her code.
    await page.tap(".band-action .button");
    await press(page, "Change seats");
    await page.locator(".offers .offer", { hasText: "No charge" }).first().tap();
    await page.tap(CONTINUE);
    await press(page, "Change seats");
    await sees(page, "Your tickets have changed.");

    await page.tap(".stub .button");
    const oldCode = await scan(page);
    await press(page, "Exchange");
    await page.locator("dialog [type=checkbox]").nth(1).uncheck();
    await sees(page, "has a deduction of €2");
    await press(page, "Choose a date");
    await page.tap(`.event-dates a[href*="${second.id}"]`);
    await sees(page, "You are exchanging your ticket");
    await press(page, "Choose seats");
    await sees(page, "Exchange: choose 1");
    await page.locator(".offers .offer").first().tap();
    await page.tap(CONTINUE);
    await typeCard(page, CARDS.pays);
    await sees(page, "You pay €55.00 now, and get €38.00 back");
    await page.tap(PAY);
    await sees(page, "Your old ticket is now void.");

    await openGate(other, first);
    await typeCode(other, oldCode);
    await other.locator(".is-no", { hasText: /refunded/i }).waitFor();
  },
);

scenario(
  "the counter checks the refund, sells, refunds and shows the difference",
  async (device) => {
    const [first, second] = await dates();
    const fan = await createPerson({ isGuest: true });
    const page = await device(DESKTOP);
    await logIn(page, STAFF, "/console");
    const begin = async (order, date) => {
      await page.goto(`/console/e/${order.event}/orders/${order.id}`);
      await press(page, "Exchange");
      await page.selectOption("[name=date]", date.id);
      await assertAccessible(page);
      await press(page, "Choose seats");
      await page.locator(".stepper button").last().click();
      await page.getByRole("button", { name: /^Continue/ }).click();
    };

    const online = await buy(fan, first, [0]);
    await asStaff("POST", `/order/${online.id}/refund`, { amount: 1000, reason: "Goodwill" });
    await begin(online, second);
    await sees(page, "Take the full price.");
    await sees(page, "Tickets: 1 returned, 1 new");
    // The refund arrives, but its response does not.
    const refunded = new Promise((done) =>
      page.route("**/refund", (route) => route.fetch().then(done)),
    );
    await press(page, "Exchange");
    await refunded;
    await page.reload();
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await press(page, "Refund");
    await sees(page, "€30.00 is refunded");

    const [inCash] = (await asStaff("GET", `/event/${second.id}/order`)).data;
    await begin(inCash, first);
    await sees(page, "Hand back the difference: €15.00");
    await asStaff("POST", `/order/${inCash.id}/refund`, {});
    await press(page, "Exchange");
    await sees(page, "Nothing was sold");
    assert.equal((await asStaff("GET", `/event/${first.id}/sale`)).sold, 0);
  },
);

scenario("phone: a change of seats takes four taps from the ticket", async (device) => {
  const [event] = await dates({ ...TERMS, prices: { Front: 8500, Back: 5500 } });
  const fan = await createPerson();
  // Two sit together in the front, and one in the back.
  const order = await buy(fan, event, [3, 4, 60]);
  await queryFor(fan, order);
  const seats = async () => {
    const { data } = await call("GET", "/user/ticket?consistency=linearizable", fan);
    return order.tickets.map((id) => data.find((ticket) => ticket.id === id).seat.index);
  };
  const page = await device(PHONE);
  await logIn(page, fan, "/tickets");
  for (const [at, label, moved] of /** @type {const} */ ([
    [0, "Change seats", [true, true, false]],
    [2, "Change seat", [false, false, true]],
  ])) {
    const before = await seats();
    await page.goto(`/tickets/${order.tickets[at]}`);
    await page.evaluate(() => {
      let taps = 0;
      addEventListener("pointerdown", () => (document.body.dataset.taps = `${++taps}`), true);
    });
    await sees(page, label);
    await press(page, label);
    await sees(page, /Choose (a seat|2 seats)/);
    await page.locator(".offers .offer", { hasText: "No charge" }).first().tap();
    await page.tap(CONTINUE);
    await press(page, label);
    await sees(page, /Your tickets? ha(s|ve) changed/);
    assert.equal(await page.getAttribute("body", "data-taps"), "4");
    assert.deepEqual(
      (await seats()).map((seat, index) => seat !== before[index]),
      moved,
    );
  }
});

scenario("a ticket offers no change of seats where none is possible", async (device) => {
  const page = await device(PHONE);
  for (const [fields, places] of [
    [{}, [0]],
    [{ ...TERMS, starts_at: inHours(1.5), entry: { doors_before_s: 3600 } }, [0]],
    [{ ...TERMS, plan: { standing: { capacity: 9 } }, prices: 2000 }, { best: { quantity: 1 } }],
  ]) {
    const fan = await createPerson();
    const order = await buy(fan, await createEvent(fields), places);
    await queryFor(fan, order);
    await logIn(page, fan, `/tickets/${order.tickets[0]}`);
    // The same response decides about both buttons.
    await page.getByRole("button", { name: "Transfer" }).waitFor();
    assert.equal(await page.getByRole("link", { name: /^Change seat/ }).count(), 0);
  }
});

scenario("phone: a fan at her limit changes seats, and the old code is refused", async (device) => {
  const event = await createEvent({ ...TERMS, per_user_limit: 2, starts_at: inHours(100) });
  const fan = await createPerson();
  const order = await buy(fan, event, [3, 4]);
  await queryFor(fan, order);
  const page = await device(PHONE);
  const requests = [];
  page.on("request", (request) => requests.push(new URL(request.url()).pathname));
  await logIn(page, fan, `/tickets/${order.tickets[0]}`);
  const oldCode = await scan(page);
  await press(page, "Exchange");
  await press(page, "Choose other seats");
  await sees(page, "Current seat");
  await pick(page, 6, 1, 2);
  await sees(page, "For another price category, ask the box office.");
  await pick(page, 6, 1, 2);

  await pick(page, 2, 1, 2);
  await page.tap(CONTINUE);
  await sees(page, "You pay nothing.");
  await buy(await createPerson({ isGuest: true }), event, [12, 13]);
  await sees(page, "Still free:");

  await pick(page, 1, 5, 6);
  await sees(page, "2 seats, row 1");
  await page.tap(CONTINUE);
  await press(page, "Change seats");
  await sees(page, "Stalls, row 1, seat 6");
  await page.tap(`a[href="/tickets/${order.tickets[0]}"]`);
  const newCode = await scan(page);
  const stored = await page.evaluate(() => Object.values(localStorage).join());
  assert.ok(stored.includes(newCode) && !stored.includes(oldCode));
  assert.deepEqual(
    requests.filter((path) => /^\/checkout|\/hold/.test(path)),
    [],
  );

  const gate = await device(PHONE);
  await openGate(gate, event);
  await typeCode(gate, oldCode);
  await gate.locator(".is-no").waitFor();
  await typeCode(gate, newCode);
  await gate.locator(".is-yes").waitFor();
});

scenario(
  "an exchange for a cheaper seat survives a login, a new tab and the bank",
  async (device) => {
    const [first, second] = await dates({ ...TERMS, prices: 10_000 });
    const fan = await createPerson();
    const query = await queryFor(fan, await buy(fan, first, [0]));
    const start = `/e/${first.id}${query}`;
    const page = await device(DESKTOP);
    await page.goto(start);
    await sees(page, "Log in to continue your exchange.");
    await logIn(page, await createPerson(), start);
    await sees(page, "are not in the account of");
    await press(page, "Log in");
    await logIn(page, fan, new URL(page.url()).searchParams.get("next"));
    await sees(page, "You are exchanging your ticket");

    const tab = await page.context().newPage();
    await useStripe(tab);
    await tab.goto(await page.getAttribute(`.event-dates a[href*="${second.id}"]`, "href"));
    await press(tab, "Choose seats");
    await tab.locator(".offers .offer").first().click();
    await tab.reload();
    await sees(tab, "€100.00, as before");
    await tab.click(CONTINUE);
    await tab.waitForURL(/checkout/);

    const hold = new URL(tab.url()).pathname.split("/").pop();
    await call("DELETE", `/event/${second.id}/hold/${hold}`, { token: fan.token });
    await tab.reload();
    await tab.getByRole("button", { name: /^Hold/ }).click();
    await sees(tab, "is €45.00 cheaper. We do not return that difference.");
    await tab.getByText("Includes €45.00 carried over").waitFor();
    await tab.getByText("You pay €100.00 now, and get €98.00 back").waitFor();
    await typeCard(tab, CARDS.asksBank);
    await tab.click(PAY);
    await tab.getByRole("button", { name: /accept/i }).click();
    await sees(tab, "Your old ticket is now void.");

    await page.goto(`/e/${second.id}/seats${query}`);
    await sees(page, "has already been exchanged");
  },
);

scenario("an exchange passes a queue and its mailed link, and keeps the type", async (device) => {
  const shared = {
    series: `run-${randomUUID().slice(0, 8)}`,
    prices: 4000,
    ticket_types: [{ name: "Child", amount: 2000 }],
    ...TERMS,
  };
  const first = await createEvent(shared);
  const second = await createEvent(shared);
  const fan = await createPerson();
  const query = await queryFor(fan, await buy(fan, first, [0, 1], [null, "Child"]));
  const queue = `/event/${second.id}/queue`;
  await asStaff("POST", queue, {
    closes_at: inHours(1),
    active_max: 50,
    rate_max: 50,
    identities: ["mail"],
  });
  await asStaff("POST", `${queue}/drain`, { reason: "Few people came." });
  await eventually("the queue", async () => (await call("GET", queue)).state === "drained");

  const page = await device(PHONE);
  await logIn(page, fan, `/e/${second.id}${query}`);
  await press(page, "Join the queue");
  await page.fill("#email", fan.email);
  await page.click("#go");
  const [, code] = await mailed(fan.email, /[#&;]code=([\w-]+)/);
  await page.goto(`/event/${second.id}/wait#${new URLSearchParams({ email: fan.email, code })}`);
  await page.click("#go");
  await sees(page, "It is your turn");
  await page.click("#go");
  await page.locator(".offers .offer").first().tap();
  await page.tap(CONTINUE);
  await sees(page, "You pay €60.00 now, and get €56.00 back");
  assert.equal(await page.inputValue("#type-1"), "Child");
});

scenario("the counter moves a ticket within its allocation, and prints it", async (device) => {
  const event = await createEvent();
  await asStaff("POST", `/event/${event.id}/allocation`, {
    name: "Fans",
    action: "add",
    seats: [24, 25],
  });
  await asStaff("POST", `/event/${event.id}/promo`, { code: "FANS", allocation: "Fans" });
  const order = await buy(await createPerson({ isGuest: true }), event, {
    seats: [24],
    promo: "FANS",
  });
  const page = await device(DESKTOP);
  const orderPage = `/console/e/${event.id}/orders/${order.id}`;
  await logIn(page, STAFF, orderPage);
  await press(page, "Exchange");
  await press(page, "Choose seats");
  await page.reload();
  await press(page, "Select the best seats");
  await sees(page, "Row 3, seat 2");
  await press(page, "Change seat");
  await sees(page, "Tickets changed");
  const printed = page.waitForResponse("**/print");
  await press(page, "Print tickets");
  assert.ok((await printed).ok());

  // A test cannot wait until the payment is too old.
  await page.route("**/options?*", async (route) => {
    const options = await (await route.fetch()).json();
    await route.fulfill({ json: { ...options, refund_warning: "payment_too_old" } });
  });
  await page.goto(orderPage);
  await page.getByText("Row 3, seat 2").waitFor();
  await press(page, "Refund all tickets");
  await sees(page, "too old for the provider");
});

/** An event with a queue, whose third row is free of charge in a presale with the code FANS. */
async function presale(terms) {
  const event = await createEvent({ on_sale_at: inHours(60) });
  const post = (path, body) => asStaff("POST", `/event/${event.id}/${path}`, body);
  const seats = Array.from({ length: 12 }, (_, at) => 24 + at);
  await post("allocation", { name: "Fans", action: "add", seats });
  await post("queue", { closes_at: inHours(59), active_max: 9, rate_max: 9 });
  const gives = { allocation: "Fans", percent_bps: 10_000, presale: true, from: inHours(-1) };
  await post("promo", { code: "FANS", ...gives, ...terms });
  return event;
}

async function buyInRow3(page, question) {
  await page.locator(".offers li:first-child .offer", { hasText: "Row 3" }).click();
  await assertAccessible(page);
  await page.click(CONTINUE);
  await sees(page, question);
  if (!(await page.inputValue("dialog [name=email]")))
    await page.fill("dialog [name=email]", newEmail());
  await page.fill("dialog [name=name]", "Ada");
  await page.click("dialog .button");
  await press(page, "Get free tickets");
  await page
    .getByText(/You.re going!/)
    .first()
    .waitFor();
}

scenario("a parent buys with two personal links, and the counter without one", async (device) => {
  const event = await presale({ personal: true, per_user_max: 1 });
  const staff = await device(DESKTOP);
  await logIn(staff, STAFF, `/console/e/${event.id}/codes`);
  await press(staff, "Create links");
  await staff.fill("[name=members]", "Name;Number\nAnn;17\nBo;18");
  await staff.selectOption("[name=column]", { label: "Number (17)" });
  const saved = staff.waitForEvent("download");
  await press(staff, "Download links as CSV");
  const links = readFileSync(await (await saved).path(), "utf8").match(/\/e(vent)?\/\S+/g);

  const page = await device(PHONE);
  for (const [at, question] of [/Who.s going/, /another member.s link/].entries()) {
    await page.goto(links[at]);
    await sees(page, "Code FANS is applied");
    assert.equal(new URL(page.url()).hash, "");
    await page.reload();
    await press(page, "Buy in the presale");
    await buyInRow3(page, question);
  }

  await staff.goto(`/console/e/${event.id}/sell`);
  await press(staff, "Add a code");
  await staff.fill("[name=promo]", "fans");
  await press(staff, "Use this code");
  await sees(staff, "Code FANS is applied");
  await staff.getByRole("group", { name: "Best seats" }).getByRole("button").last().click();
  await press(staff, "Continue with 1 ticket");
  await sees(staff, /Row 3, seat/);
});

scenario("with a queue, a shared presale code asks who the buyer is", async (device) => {
  const event = await presale();
  const staff = await device(DESKTOP);
  await logIn(staff, STAFF, `/console/e/${event.id}/codes`);
  await sees(staff, "create a personal code instead");
  await press(staff, "Link");
  await sees(staff, "Copy link");

  const [page, email] = [await device(PHONE), newEmail()];
  // Asks for a snapshot of the live map, which calls a scheduled sale `on_sale`.
  await page.addInitScript(() => {
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function () {
      send.call(this, JSON.stringify({ type: "subscribe" }));
    };
  });
  await page.goto(await staff.inputValue("[name=link]"));
  await press(page, "Buy in the presale");
  await sees(page, "Join the presale");
  await page.fill("#email", email);
  await page.click("#go");
  await page.fill("#code", (await mailed(email, /[#&;]code=([\w-]+)/))[1]);
  await page.click("#go");
  await buyInRow3(page, /Who.s going/);
});
