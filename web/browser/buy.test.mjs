// From an event to a paid order, and what can go wrong on the way.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

import {
  CARDS,
  CONTINUE,
  continueAsGuest,
  PAY,
  reportExpired,
  reportQueued,
  typeCard,
  typeGuest,
  useStripe,
} from "./buying.mjs";
import {
  asStaff,
  buy,
  call,
  confirmEmail,
  createEvent,
  createPerson,
  eventually,
  hall,
  mailedLink,
  newEmail,
  PASSWORD,
  STAFF_EMAIL,
  STAFF_PASSWORD,
} from "./cluster.mjs";
import { blockStorage, logIn } from "./devices.mjs";
import { assertAccessible, DESKTOP, PHONE, press, scenario } from "./harness.mjs";
import { fill, payByCard } from "./stories/steps.mjs";

const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const button = (page, name) => page.getByRole("button", { name });

/** Presses Tab until an element has the focus, and then Enter. */
async function enter(page, target) {
  await target.waitFor();
  for (
    let presses = 0;
    !(await target.evaluate((node) => node === document.activeElement));
    presses++
  ) {
    assert.ok(presses < 40, `Tab does not reach ${target}`);
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("Enter");
}

for (const [name, screen] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
  scenario(
    `${name}: a guest finds an event, and pays in five taps and through the bank's page`,
    async (device) => {
      const word = `Nocturne${randomUUID().slice(0, 6)}`;
      const event = await createEvent({ name: word });
      await eventually(
        "the event in the search",
        async () => (await call("GET", `/event/search?q=${word}`)).data.length > 0,
      );
      const page = await device({ ...screen, colorScheme: name === "phone" ? "dark" : "light" });
      const tap = (target) => (screen.hasTouch ? target.tap() : target.click());
      await useStripe(page);
      await page.goto(`/search?q=${word}`);
      await tap(page.locator(`main a[href="/e/${event.id}"]`).first());

      await tap(page.getByRole("link", { name: "Choose seats" }));
      await tap(page.locator(".offers .offer").first());
      await sees(page, "€170.00");
      await assertAccessible(page);
      await tap(page.locator(CONTINUE));
      await typeGuest(page);
      await tap(button(page, "Continue to payment"));
      await typeCard(page, CARDS.asksBank);
      await assertAccessible(page);
      await tap(button(page, "Pay €170.00"));

      await button(page, /accept/i).click();
      await sees(page, /You.re going!/);
      await eventually(
        "two sold seats",
        async () => (await call("GET", `/event/${event.id}/seat`)).counts[0].sold === 2,
      );
    },
  );
}

scenario(
  "a buyer whose payment waits for the provider is told so, and then goes to the bank",
  async (device) => {
    const page = await device(PHONE);
    await useStripe(page);
    await page.goto(`/e/${(await createEvent()).id}/seats`);
    await page.locator(".offers .offer").first().click();
    await continueAsGuest(page);
    await typeCard(page, CARDS.asksBank);
    const endQueue = await reportQueued(page);
    await page.click(PAY);
    await sees(page, "Your tickets stay held");
    await assertAccessible(page);
    endQueue();
    await button(page, /accept/i).click();
    await sees(page, /You.re going!/);
  },
);

scenario(
  "on a phone, a tap zooms in, two more select and deselect one seat, and the map never moves",
  async (device) => {
    const event = await createEvent({ plan: hall(15, 21), orphan_rule: true });
    const page = await device(PHONE);
    await page.goto(`/e/${event.id}/seats`);
    await sees(page, "No seats yet");
    const box = await page.locator("canvas").boundingBox();
    assert.ok(box.height >= 0.6 * PHONE.viewport.height, `the map is ${box.height} px high`);
    for (const text of ["No seats yet", /^1 seat, row/, "No seats yet"]) {
      await page.touchscreen.tap(box.width / 2, box.y + box.height / 2);
      await sees(page, text);
      assert.deepEqual(await page.locator("canvas").boundingBox(), box);
    }
  },
);

scenario(
  "two people race for one seat: the keyboard user wins, " +
    "and the other keeps a seat and gets an alternative",
  async (device) => {
    const event = await createEvent({ orphan_rule: true });
    const fast = await device(DESKTOP);
    const slow = await device(PHONE);
    await slow.routeWebSocket(/seat\/live/, () => {});
    for (const page of [fast, slow]) {
      await page.goto(`/e/${event.id}/seats`);
      for (const name of ["Seat list", /^Stalls/, /^Row 2 12 free/, /^Seat 2,/])
        await enter(page, button(page, name));
      await sees(page, "This leaves seat 1 alone. Take it too?");
    }
    await assertAccessible(slow);
    for (const name of [/^Seat 3,/, /^Seat 4,/, /^Seat 2,/]) await button(slow, name).click();
    await button(fast, /^Seat 3,/).press("Enter");
    for (const name of ["Take it", "Continue"]) await enter(fast, button(fast, name));
    await typeGuest(fast);
    await fast.keyboard.press("Enter");
    await sees(fast, "Row 2, seats 1–3");

    await continueAsGuest(slow);
    await sees(slow, "Row 2, seat 3 was just taken.");
    await sees(slow, "1 seat, row 2");
    await button(slow, "Take them").click();
    await slow.click(CONTINUE);
    await sees(slow, "Pay €170.00");
  },
);

scenario(
  "a guest whose seats are taken while they type gets no others unasked, " +
    "and can use another address",
  async (device) => {
    const event = await createEvent();
    const page = await device(PHONE);
    await page.goto(`/e/${event.id}/seats`);
    await page.click(".offers .offer");
    await page.click(CONTINUE);
    await typeGuest(page);
    const seats = await page.evaluate(
      () =>
        JSON.parse(Object.entries(sessionStorage).find(([key]) => key.includes("selection"))[1])
          .seats,
    );
    await buy(await createPerson(), event, seats);
    await page.getByText("were just taken").first().waitFor({ state: "attached" });
    await page.click("dialog .button");
    await page.locator("dialog").waitFor({ state: "detached" });
    await button(page, "Take them").click();
    await page.click(CONTINUE);
    await button(page, "Use another address").click();
    const email = newEmail();
    await page.fill("dialog [name=email]", email);
    await page.keyboard.press("Enter");
    await page.locator(".mail-to").getByText(email).waitFor();
    await button(page, "Pay €").click();
    await sees(page, `on their way to ${email}`);
  },
);

scenario("no failure of a payment loses the hold or the card's details", async (device) => {
  const event = await createEvent();
  const page = await device(PHONE);
  await useStripe(page);
  await page.route("https://js.stripe.com/*/stripe.js", (route) => route.abort(), { times: 1 });
  await page.goto(`/e/${event.id}/seats`);
  await page.click(".offers .offer");
  await continueAsGuest(page);
  await sees(page, "The payment form did not load.");
  await button(page, "Try again").click();
  const fails = async (text) => {
    await page.click(PAY);
    await sees(page, text);
  };
  await typeCard(page, "4242");
  await fails("Check your payment details");
  await typeCard(page, CARDS.declined);
  await fails("Your payment was declined.");
  await typeCard(page, CARDS.pays);

  await page.route("**/pay", (route) =>
    route.fulfill({ status: 503, headers: { "Retry-After": "0" }, json: { code: "no_quorum" } }),
  );
  await fails("Part of our system is down. Try again");
  await page.unroute("**/pay");
  // The payment arrives, and the network fails before its response does.
  const sent = [];
  page.on(
    "request",
    (request) =>
      request.url().endsWith("/pay") &&
      sent.push(request.headers()["idempotency-key"] + request.postData()),
  );
  await page.route("**/pay", async (route) => {
    await route.fetch();
    await page.context().setOffline(true);
    await route.abort();
  });
  await fails("this may or may not have gone through");
  await page.unroute("**/pay");
  await page.context().setOffline(false);
  await page.click(PAY);
  await sees(page, /You.re going!/);
  assert.equal(new Set(sent).size, 1, "the retry has the same key and token");
});

scenario("when the time is up, the same seats can be held again", async (device) => {
  const event = await createEvent();
  const page = await device({ ...DESKTOP, locale: "de-DE" });
  await useStripe(page);
  await page.goto(`/e/${event.id}/seats`);
  await page.click(".offers .offer");
  const asked = page.waitForRequest(/\/hold\/\w+$/);
  await continueAsGuest(page);
  await typeCard(page, CARDS.pays);
  const request = await asked;
  await request.response();
  await call("DELETE", new URL(request.url()).pathname, {
    token: request.headers().authorization.replace("Bearer ", ""),
  });
  await reportExpired(page);
  await page.clock.setSystemTime(Date.now() + 3_600_000);
  await sees(page, /Deine Zeit ist um. Reihe 1, Plätze \d+ und \d+ sind noch frei/);
  const before = page.url();
  await button(page, "Wieder reservieren").click();
  await page.waitForURL((url) => url.href !== before);
  await button(page, /170,00.€ bezahlen/).click();
  await page.waitForURL(/\/tickets/);
});

scenario(
  "an event without seats has steppers, and a code makes its tickets free",
  async (device) => {
    const floor = {
      label: "Floor",
      capacity: 50,
      categoryKey: 1,
      points: [
        { x: 0, y: 0 },
        { x: 200, y: 100 },
      ],
    };
    const plan = {
      name: "Club",
      categories: { list: [{ key: 1, label: "Floor" }] },
      subChart: { generalAdmissionAreas: [floor] },
    };
    const event = await createEvent({ plan, prices: { Floor: 2800 } });
    const areas = [{ area: 0, quantity: floor.capacity }];
    await asStaff("POST", `/event/${event.id}/allocation`, { name: "List", action: "add", areas });
    const terms = { percent_bps: 10_000, allocation: "List", uses_max: 1 };
    await asStaff("POST", `/event/${event.id}/promo`, { code: "GUESTLIST", ...terms });
    const page = await device(PHONE);
    await page.goto(`/e/${event.id}`);
    await page.locator(".areas").getByText("Sold out").waitFor();
    await button(page, "Add a code").click();
    await page.fill("[name=promo]", "WRONG");
    await button(page, "Use this code").click();
    await sees(page, "This code is unknown");
    await assertAccessible(page);
    const limit = { status: 429, headers: { "Retry-After": "1" }, json: { code: "rate_limited" } };
    await page.route("**/code/*", (route) => route.fulfill(limit));
    await page.fill("[name=promo]", "guestlist");
    await button(page, "Use this code").click();
    await button(page, "Stop waiting").waitFor();
    await assertAccessible(page);
    await page.unroute("**/code/*");
    await button(page, "More").click();
    await assertAccessible(page);
    await continueAsGuest(page);
    await button(page, "Get free tickets").click();
    await sees(page, /You.re going!/);
    await page.goto(`/e/${event.id}?code=GUESTLIST`);
    await sees(page, "This code is used up");
  },
);

scenario(
  "when the last seats go, the waiting list takes the place of the offers",
  async (device) => {
    const [event, fan, other] = await Promise.all([
      createEvent({ plan: hall(3, 2) }),
      createPerson(),
      createPerson({ isGuest: true }),
    ]);
    const page = await device(DESKTOP);
    await logIn(page, fan, `/e/${event.id}/seats`);
    await page.click(".offers .offer");
    const order = await buy(other, event, [0, 1, 2, 3, 4, 5]);
    await sees(page, "Row 1, seats 1 and 2 were just taken.");
    await button(page, "Join the waiting list").click();
    await page.fill("dialog [name=password]", PASSWORD);
    await assertAccessible(page);
    await button(page, "Send link").click();
    await sees(page, "You are not on the list yet.");
    await page.goto(await mailedLink(fan.email, "email"));
    await button(page, "Confirm").click();
    await page.getByRole("link", { name: "Continue to the waiting list" }).click();
    await button(page, "Join the waiting list").click();
    await sees(page, "You are number 1 in line, for 2 tickets.");
    await page.locator(".waitlist .stepper button").first().click();
    await sees(page, "you go to the end of the list");
    await assertAccessible(page);

    // Offers are long only while most seats are sold.
    await asStaff("POST", `/order/${order.id}/refund`, { tickets: order.tickets.slice(0, 2) });
    const { offer } = await eventually("the offer", async () => {
      const entry = await call("GET", `/event/${event.id}/waitlist`, fan);
      return entry.offer && entry;
    });
    await page.goto(`/checkout/${event.id}/${offer.id}`);
    await sees(page, /^2[34] h \d+ min left$/);
  },
);

scenario(
  "a parent chooses a child's ticket, after the organiser has corrected the price",
  async (device) => {
    const ticket_types = [
      { name: "Child", percent_bps: 5000, accompanied: true },
      { name: "Guest", amount: 0 },
    ];
    const event = await createEvent({
      prices: { Front: 850_000, Back: 5500 },
      ticket_types,
      tax_ppm: 190_000,
    });
    const page = await device(PHONE);
    await useStripe(page);
    await page.goto(`/e/${event.id}`);
    await sees(page, "Reduced prices: Child (50% off) and Guest (Free).");
    await sees(page, "€8,500");
    await asStaff("PATCH", `/event/${event.id}/price`, {
      level: "Front",
      price: 8500,
      reason: "A typing error.",
    });
    await sees(page, "corrected the price from €8,500 to €85");
    assert.equal(await page.getByText("Moves between").count(), 0);
    await page.getByRole("link", { name: "Choose seats" }).click();
    await page.click(".offers .offer");
    await continueAsGuest(page);
    await typeCard(page, CARDS.declined);
    const choose = (at, type) => page.selectOption(`#type-${at}`, type);
    for (const at of [0, 1]) await choose(at, "Guest");
    await sees(page, "Get free tickets");
    await choose(0, "");
    await choose(1, "Child");
    await sees(page, "Pay €127.50");
    await choose(0, "Child");
    await sees(page, "“Child” is only sold together with a regular ticket.");
    await sees(page, "Includes €20.36 tax (19%)");
    await assertAccessible(page);
    await button(page, "Pay €127.50").click();
    await sees(page, "Your payment was declined.");
    assert.ok(await page.isDisabled("#type-1"));
    await typeCard(page, CARDS.pays);
    await button(page, "Pay €127.50").click();
    await sees(page, "Paid €127.50");
    await page.locator(".stub li", { hasText: "Child" }).getByText("€42.50").waitFor();

    await asStaff("POST", `/event/${event.id}/postpone`, {});
    await eventually(
      "the postponement",
      async () => (await call("GET", `/event/${event.id}`)).date_unknown,
    );
    for (const path of [
      await page.locator(".stub li a").last().getAttribute("href"),
      `/e/${event.id}`,
    ]) {
      await page.goto(path);
      await sees(page, "New date to be announced");
      assert.doesNotMatch(
        await page.locator("main").innerText(),
        /\b(9000|8999)\b|doors|calendar/i,
      );
    }
  },
);

const NAME = { label: "Name", kind: "name", required: true };
const MEAL = { label: "Meal / diet", kind: "choice", per: "ticket", choices: ["Fish", "Vegan"] };
const nameOn = (page, ticket) => page.locator(`[name="/tickets/${ticket}/0"]`);
const logInAsStaff = (page, path) =>
  logIn(page, { email: STAFF_EMAIL, password: STAFF_PASSWORD }, path);

/** Opens the checkout for two seats. */
async function checkOut(page, event) {
  await useStripe(page);
  await page.goto(`/e/${event.id}/seats`);
  await page.locator(".offers .offer").first().click();
  await continueAsGuest(page);
  await page.locator(PAY).waitFor();
}

scenario("answers survive a reload, a decline and the bank, and are corrected", async (device) => {
  const event = await createEvent({ questions: [NAME, MEAL] });
  const page = await device(PHONE);
  await checkOut(page, event);
  await typeCard(page, CARDS.pays);
  await page.click(PAY);
  await nameOn(page, 1).and(page.locator("[aria-invalid]:focus")).waitFor();
  await assertAccessible(page);
  await nameOn(page, 1).fill("Charles Babage");
  await page.getByLabel(MEAL.label).last().selectOption("Vegan");
  await page.reload();
  await typeCard(page, CARDS.declined);
  await page.click(PAY);
  await sees(page, "Your payment was declined");
  await typeCard(page, CARDS.asksBank);
  await page.click(PAY);
  await button(page, "Decline").click();
  assert.equal(await nameOn(page, 1).inputValue(), "Charles Babage");
  await page.locator(".pay-action .notice").waitFor();
  // Without storage, the answers come from the server.
  await page.addInitScript(blockStorage);
  await page.reload();
  await eventually("the saved name", () => nameOn(page, 1).inputValue());
  await payByCard(page);

  await press(page, "Edit names and answers");
  await nameOn(page, 1).fill(" ");
  await press(page, "Save");
  await sees(page, "Enter the name of the person");
  await assertAccessible(page);
  await nameOn(page, 1).fill("Charles Babbage");
  await press(page, "Save");
  await sees(page, "Charles Babbage");
  await assertAccessible(page);

  const staff = await device();
  await logInAsStaff(staff, `/console/e/${event.id}/orders`);
  await press(staff, "Ada Lovelace");
  await press(staff, "Edit names and answers");
  await nameOn(staff, 1).fill("Mary Somerville");
  await assertAccessible(staff);
  // An open form undoes nothing that others change meanwhile.
  const [order] = (await asStaff("GET", `/event/${event.id}/order`)).data;
  const answers = `/order/${order.id}/answers`;
  const before = await asStaff("GET", answers);
  before.tickets[0][0] = "Augusta King";
  await asStaff("PUT", answers, { order: before.order, tickets: before.tickets });
  await press(staff, "Save");
  await sees(staff, "Mary Somerville");
  assert.equal((await asStaff("GET", answers)).tickets[0][0], "Augusta King");
  await staff.getByRole("row", { name: /^2\..*Meal \/ diet Vegan/ }).waitFor();
  await assertAccessible(staff);
});

scenario("a checkout loads no questions until the organiser adds one", async (device) => {
  const event = await createEvent();
  const page = await device(PHONE);
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await checkOut(page, event);
  await typeCard(page, CARDS.declined);
  await page.click(PAY);
  await sees(page, "Your payment was declined");
  assert.doesNotMatch(requests.join("\n"), /answers|questions|linearizable/);

  const staff = await device();
  await logInAsStaff(staff, `/console/e/${event.id}/settings`);
  await staff.getByText("Names and questions").click();
  await press(staff, "Add a question");
  await fill(
    staff,
    { label: "I accept https://example.org/rules.", kind: "checkbox" },
    "questions/0/",
  );
  await staff.getByLabel("Required").check();
  await press(staff, "Save changes");
  await sees(staff, "Saved.");
  await assertAccessible(staff);

  await typeCard(page, CARDS.pays);
  await page.click(PAY);
  await sees(page, "Tick this box to continue.");
  await assertAccessible(page);
  const rules = page.getByRole("link", { name: "https://example.org/rules", exact: true });
  assert.equal(await rules.getAttribute("target"), "_blank");
  await page.getByLabel("I accept").check();
  await payByCard(page);

  // A corrected and moved question keeps its answer.
  await fill(staff, { label: "I accept the rules" }, "questions/0/");
  await sees(staff, "Earlier answers stay with this question.");
  await press(staff, "Add a question");
  await fill(staff, { label: "Phone" }, "questions/1/");
  await press(staff, "Move up");
  await assertAccessible(staff);
  await press(staff, "Save changes");
  await eventually("the new questions", async () => {
    const { questions } = await call("GET", `/event/${event.id}`);
    return questions.map(({ id, label }) => id + label).join() === "1Phone,0I accept the rules";
  });
});

/** Buys the first seat for Grace, who eats fish. */
async function buyNamed({ token }, event) {
  const { id } = await call("POST", `/event/${event.id}/hold`, { body: { seats: [0] }, token });
  const hold = `/event/${event.id}/hold/${id}`;
  await call("PUT", `${hold}/answers`, { body: { tickets: [{ 0: "Grace", 1: "Fish" }] }, token });
  return call("POST", `${hold}/pay`, { body: { payment_method: "pm_test_ok" }, token });
}

scenario("a friend is asked for the meal after a transfer, and reminded", async (device) => {
  const event = await createEvent({ questions: [NAME, { ...MEAL, required: true }] });
  const ada = await createPerson();
  const ben = await createPerson({ name: "Ben Okri" });
  const { id: order, tickets } = await buyNamed(ada, event);
  const offer = { body: { to: ben.email }, token: ada.token };
  await call("POST", `/user/ticket/${tickets[0]}/transfer`, offer);

  const page = await device(PHONE);
  await logIn(page, ben);
  await page.goto(await mailedLink(ben.email, "tickets"));
  await press(page, "Accept ticket");
  assert.equal(await nameOn(page, 0).inputValue(), "Ben Okri");
  assert.equal(await page.getByLabel(MEAL.label).inputValue(), "");
  await assertAccessible(page);
  await page.keyboard.press("Escape");

  await page.goto(`/tickets/${tickets[0]}`);
  await sees(page, "has questions for you");
  await assertAccessible(page);
  await press(page, "Answer the questions");
  await page.getByLabel(MEAL.label).selectOption("Vegan");
  await press(page, "Save");
  await button(page, "Edit names and answers").waitFor();
  const saved = await asStaff("GET", `/order/${order}/answers`);
  assert.deepEqual(saved.tickets, [{ 0: "Ben Okri", 1: "Vegan" }]);
});

scenario("an exchange at the counter keeps the holder and their answers", async (device) => {
  const series = `run-${Date.now()}`;
  const event = await createEvent({ series, questions: [NAME, MEAL] });
  const later = await createEvent({ series, questions: [MEAL, { ...NAME, label: "Guest" }] });
  const ada = await createPerson();
  const ben = await createPerson({ name: "Ben Okri" });
  await confirmEmail(ben);
  const { id: order, tickets } = await buyNamed(ada, event);
  const offer = { body: { to: ben.email }, token: ada.token };
  await call("POST", `/user/ticket/${tickets[0]}/transfer`, offer);
  await call("POST", `/user/transfer/${tickets[0]}/accept`, { body: {}, token: ben.token });
  await asStaff("PUT", `/order/${order}/answers`, { tickets: [{ 0: "Ben Jr", 1: "Vegan" }] });

  const staff = await device();
  await logInAsStaff(staff, `/console/e/${event.id}/orders/${order}`);
  await press(staff, "Exchange");
  await staff.selectOption("[name=date]", later.id);
  await press(staff, "Choose seats");
  await staff.locator(".stepper button").last().click();
  await staff.getByRole("button", { name: /^Continue/ }).click();
  assert.equal(await staff.inputValue("[name=email]"), ben.email);
  await sees(staff, "The refund goes to the buyer");
  await assertAccessible(staff);
  await press(staff, "Exchange");
  await sees(staff, "is refunded");
  await sees(staff, "Ben Jr");
  await assertAccessible(staff);
  const [sold] = (await asStaff("GET", `/event/${later.id}/order`)).data;
  const saved = await asStaff("GET", `/order/${sold.id}/answers`);
  assert.deepEqual(saved.tickets, [{ 0: "Vegan", 1: "Ben Jr" }]);
});

scenario("an exchange shows the old answers, and keeps a fixed name", async (device) => {
  const terms = { exchange: {}, entry: { transfer: false }, questions: [NAME, MEAL] };
  const event = await createEvent(terms);
  const ada = await createPerson();
  const { tickets } = await buyNamed(ada, event);
  const exchange = { body: { seats: [4], replaces: tickets }, token: ada.token };
  const hold = await call("POST", `/event/${event.id}/hold`, exchange);

  const page = await device(PHONE);
  await useStripe(page);
  await logIn(page, ada, `/checkout/${event.id}/${hold.id}`);
  await sees(page, "Only the organiser can change this name.");
  assert.equal(await nameOn(page, 0).inputValue(), "Grace");
  assert.equal(await page.getByLabel(MEAL.label).inputValue(), "Fish");
  await assertAccessible(page);
  await payByCard(page);
  await sees(page, "Grace");
});
