// A fan stays who she is, whichever links and forms she uses on one device.

import assert from "node:assert/strict";
import { after } from "node:test";

import { startDevWithAdmin } from "../dev.mjs";

after((await startDevWithAdmin()).stop);
const { CARDS, CONTINUE, PAY, typeCard, typeGuest, useStripe } = await import("../buying.mjs");
const {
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
  mailsTo,
  newEmail,
  PASSWORD,
} = await import("../cluster.mjs");
const { logIn } = await import("../devices.mjs");
const { assertAccessible, DESKTOP, heading, PHONE, press, scenario } =
  await import("../harness.mjs");
const { fill, see } = await import("./steps.mjs");

const userOf = (page) => page.evaluate(() => JSON.parse(localStorage.getItem("boxoffice.user")));

async function guestAt(email, name = "Ada Lovelace") {
  const { access_token: token } = await call("POST", "/user/guest", { body: { email, name } });
  return { email, token };
}

/** Chooses seats, and goes to the checkout. `email` is that of a new guest. */
async function hold(page, event, email) {
  await page.goto(`/e/${event.id}/seats`);
  await page.locator(".offers .offer").first().click();
  await page.click(CONTINUE);
  if (email) {
    await typeGuest(page, email);
    await page.click("dialog .button");
  }
  await page.locator(PAY).waitFor();
}

/** Returns the ids of the new tickets. */
async function pay(page) {
  const name = page.locator(".checkout input[name=name]");
  if (await name.count()) await name.fill("Quinn");
  await page.click(PAY);
  await page.waitForURL(/\/tickets\?order=/);
  await page.locator(".going").waitFor();
  return (await asStaff("GET", `/order/${new URL(page.url()).searchParams.get("order")}`)).tickets;
}

/** An event whose queue lets everybody in. */
async function queuedEvent() {
  const event = await createEvent();
  const closes_at = new Date(Date.now() + 3_600_000).toISOString();
  const path = `/event/${event.id}/queue`;
  await asStaff("POST", path, { closes_at, active_max: 9, rate_max: 9, identities: ["mail"] });
  await asStaff("POST", `${path}/drain`, { reason: "A test." });
  await eventually("the drained queue", async () => (await call("GET", path)).state === "drained");
  return event;
}

/** Joins with a mailed code, and taps once to enter. */
async function enterQueue(page, event, email) {
  await call("POST", `/event/${event.id}/queue/pass`, { body: { email } });
  const [, code] = await mailed(email, /[#&;]code=([\w-]+)/);
  await page.goto(`/event/${event.id}/wait#${new URLSearchParams({ email, code })}`);
  await page.click("#go");
  await heading(page, "It is your turn");
  await page.click("#go");
}

async function logOut(page) {
  const user = await userOf(page);
  if (user && user.role !== "guest") {
    await page.goto("/account");
    await page.locator(".account-head button").click();
  } else {
    await press(page, "Log out and remove the tickets from this device");
    await press(page, "Log out and remove them");
  }
  await eventually("the log-out", () => page.evaluate(() => localStorage.length === 0));
}

/** A list in which each order of the items occurs as a run: 153 long for five of them. */
function everyOrder(items) {
  const orders = (some) =>
    some.length === 1
      ? [some]
      : orders(some.slice(1)).flatMap((order) =>
          [...order, some[0]].map((_, at, all) => [...all.slice(at), ...all.slice(0, at)]),
        );
  return orders(items).reduce((walk, order) => {
    const overlaps = (size) => order.slice(0, size).join() === walk.slice(-size).join();
    return [...walk, ...order.slice([4, 3, 2, 1].find(overlaps) ?? 0)];
  });
}

scenario("after any order of steps, a device shows only its user's tickets", async (device) => {
  const event = await createEvent({ plan: hall(10, 20), per_user_limit: 0 });
  const ada = await createPerson();
  await confirmEmail(ada);
  const linkTo = async (guest, seat) => {
    const { tickets } = await buy(guest, event, [seat]);
    return { tickets, link: await mailedLink(guest.email, "guest") };
  };
  const own = await linkTo(await guestAt(ada.email), 199);
  const others = await linkTo(await guestAt(newEmail("gus"), "Gus Grissom"), 197);
  const account = { tickets: [...own.tickets, ...(await buy(ada, event, [198])).tickets] };

  const page = await device(PHONE);
  let who = null;
  /** What the device has of guests, because it may be their only copy. */
  const kept = new Set();
  let turn = 0;
  const steps = {
    async buy() {
      await hold(page, event, who ? undefined : newEmail("new"));
      const tickets = await pay(page);
      (who ??= { tickets: [] }).tickets.push(...tickets);
      if (who === own) account.tickets.push(...tickets);
    },
    async logIn() {
      if (who !== account) await logIn(page, ada);
      who = account;
      for (const ticket of own.tickets) kept.delete(ticket);
    },
    async openEmail() {
      const opened = turn++ % 2 ? own : others;
      await page.goto(opened.link);
      if (who === account && opened === own) return page.waitForURL("/tickets");
      if (who === account && turn % 4 === 1) return press(page, "Stay logged in");
      await press(page, who === account ? "Log out, and show these tickets" : "Show my tickets");
      await page.waitForURL("/tickets");
      who = opened;
    },
    async enterQueue() {
      const queued = await queuedEvent();
      await enterQueue(page, queued, newEmail("quinn"));
      if (who === account) {
        await see(page, "does not belong to your account");
        assert.equal((await userOf(page)).email, ada.email);
        await press(page, "Log out and enter");
      }
      await page.waitForURL(`/e/${queued.id}/seats`);
      who = { tickets: [] };
    },
    async logOut() {
      if (who) await logOut(page);
      who = null;
      kept.clear();
    },
  };

  const walk = everyOrder(Object.keys(steps));
  assert.equal(
    new Set(
      walk
        .map((_, at) => walk.slice(at, at + 5))
        .filter((run) => new Set(run).size === 5)
        .map(String),
    ).size,
    120,
  );
  for (const [at, step] of walk.entries()) {
    await steps[step]();
    if (who && who !== account) for (const ticket of who.tickets) kept.add(ticket);
    const expected = [...new Set([...kept, ...(who?.tickets ?? [])])].toSorted().join();
    const shown = () =>
      page
        .locator(".stub li a")
        .evaluateAll((links) => links.map((link) => link.href.split("/").pop()));
    const what = `the tickets after ${walk.slice(Math.max(0, at - 4), at + 1).join(", ")}`;
    await page.goto("/tickets");
    await page
      .locator(expected ? ".saved, .my-tickets-head .notice" : "main h1")
      .first()
      .waitFor();
    await eventually(what, async () => (await shown()).toSorted().join() === expected);
    assert.equal(
      (await userOf(page))?.role ?? null,
      who && (who === account ? "customer" : "guest"),
    );
  }
});

for (const [name, options] of Object.entries({ phone: PHONE, desktop: DESKTOP })) {
  scenario(
    `${name}: a link opens what the account has, and asks before another`,
    async (device) => {
      const event = await createEvent();
      const [ada, gus] = [await createPerson(), await createPerson({ isGuest: true })];
      await confirmEmail(ada);
      const { tickets } = await buy(await guestAt(ada.email), event, [0]);
      const link = await mailedLink(ada.email, "guest");
      await buy(gus, event, [1]);
      await eventually(
        "the joined ticket",
        async () => (await call("GET", "/user/ticket", ada)).data[0],
      );
      // The account's first change ends the link.
      await call("POST", `/user/ticket/${tickets[0]}/reissue`, ada);

      const page = await device(options);
      await logIn(page, ada);
      await page.goto(link);
      await page.waitForURL("/tickets");
      await page.goto(await mailedLink(gus.email, "guest"));
      await see(page, `This logs you out of your account ${ada.email}`);
      await see(page, `This link is for the tickets of ${gus.email}`);
      await assertAccessible(page);
      await enterQueue(page, await queuedEvent(), newEmail());
      await see(page, "does not belong to your account");
      await assertAccessible(page);
      assert.equal((await userOf(page)).email, ada.email);
    },
  );

  scenario(
    `${name}: a checkout names other holds, and asks about earlier tickets`,
    async (device) => {
      const [first, second] = [await createEvent({ name: "Salome" }), await createEvent()];
      const page = await device(options);
      await hold(page, first, newEmail());
      await hold(page, second);
      await see(page, "2 seats for Salome are held for you");
      await page.getByText("You can pay for that after this order").scrollIntoViewIfNeeded();
      await assertAccessible(page);
      await pay(page);
      await assertAccessible(page);
      await page.locator(".running a", { hasText: "Salome" }).click();

      await press(page, "Use another address");
      await page.fill("dialog [name=email]", newEmail("ben"));
      await page.getByLabel("Remove them from this browser").check();
      await assertAccessible(page);
      await page.click("dialog .button");
      await page.locator(".mail-to").getByText("ben-").waitFor();
      await pay(page);
      assert.deepEqual(await page.locator(".stub h2").allTextContents(), ["Salome"]);
    },
  );

  scenario(`${name}: a code that was replaced elsewhere is not shown as valid`, async (device) => {
    const ada = await createPerson();
    await confirmEmail(ada);
    const page = await device(options);
    await hold(page, await createEvent(), ada.email);
    const tickets = await pay(page);
    await eventually(
      "the joined tickets",
      async () => (await call("GET", "/user/ticket", ada)).data[1],
    );
    await call("POST", `/user/ticket/${tickets[0]}/reissue`, ada);
    await page.goto("/tickets");
    await see(page, "This code no longer admits");
    await see(page, "Only on this device");
    await assertAccessible(page);
    await page.goto(`/tickets/${tickets[0]}`);
    await see(page, "was changed, passed on or returned");
    assert.equal(await page.locator(".pass:not([aria-hidden=true]) .code svg").count(), 0);
    await assertAccessible(page);
  });

  scenario(`${name}: an address that is taken back has no stranger's name`, async (device) => {
    const { email } = await createPerson({ name: "Mallory" });
    await call("POST", "/user/password/reset", { body: { email } });
    const page = await device(options);
    await page.goto(await mailedLink(email, "reset"));
    await see(page, "ends your open offers");
    await fill(page, { password: PASSWORD });
    await press(page, "Set password");
    await see(page, "Your password is set");
    await logIn(page, { email });
    await see(page, "What is your name?");
    await assertAccessible(page);
    await fill(page, { name: "Ada" });
    await press(page, "Save my name");
    await eventually("her name", async () => (await userOf(page)).name === "Ada");
  });
}

scenario("a log-in says that it releases a guest's hold, and does", async (device) => {
  const event = await createEvent({ name: "Salome" });
  const page = await device(PHONE);
  await hold(page, event, newEmail());
  await page.goto("/login");
  await see(page, "2 seats for Salome are held for you. Pay first");
  await assertAccessible(page);
  await fill(page, { email: (await createPerson()).email, password: PASSWORD });
  await page.keyboard.press("Enter");
  await eventually(
    "the release",
    async () => (await asStaff("GET", `/event/${event.id}/sale`)).held === 0,
  );
});

scenario("a log-out after a payment leaves the order's page", async (device) => {
  const page = await device(PHONE);
  await hold(page, await createEvent(), newEmail());
  await pay(page);
  await logOut(page);
  await page.waitForURL("/tickets");
});

scenario("after a log-out, the next buyer gets an empty form", async (device) => {
  const [event, ada] = [await createEvent(), await createPerson()];
  const page = await device(PHONE);
  // Another document, such as the checkout, would empty the memory.
  const go = (path) =>
    page.evaluate((next) => {
      history.pushState(null, "", next);
      dispatchEvent(new Event("navigated"));
    }, path);
  const openForm = async () => {
    await page.locator(".offers .offer").first().click();
    await page.click(CONTINUE);
  };
  await page.goto(`/e/${event.id}/seats`);
  await openForm();
  await typeGuest(page, ada.email);
  await go("/login");
  await page.fill("main [name=password]", PASSWORD);
  await page.fill("main [name=email]", ada.email);
  await page.keyboard.press("Enter");
  await page.waitForURL("/tickets");
  await go("/account");
  await page.locator(".account-head button").click();
  await eventually("the log-out", async () => !(await userOf(page)));
  await go(`/e/${event.id}/seats`);
  await openForm();
  assert.deepEqual(
    [await page.inputValue("dialog [name=email]"), await page.inputValue("dialog [name=name]")],
    ["", ""],
  );
});

scenario("a transfer continues from the e-mail of a guest with a newer order", async (device) => {
  const email = newEmail();
  const page = await device(PHONE);
  await hold(page, await createEvent(), email);
  await pay(page);
  await buy(await guestAt(email), await createEvent({ name: "Salome" }), [0]);
  await mailed(email, /Salome/);
  await page.locator(".going .button").click();
  await press(page, "Transfer");
  await page.fill("input[name=to]", newEmail("ben"));
  await press(page, "Send ticket");
  await mailed(email, /You requested the link/);
  const text = (await mailsTo(email)).find((one) => one.includes("You requested the link"));
  const [own, other] = text
    .match(/\/#\/guest\/[\w.~-]+/g)
    .filter((one, at, all) => all.indexOf(one) === at);
  assert.ok(text.indexOf("Salome") < text.indexOf(other), "the other link has its event");
  for (const link of [other, own]) {
    await page.goto(link);
    await press(page, "Show my tickets");
    await page.waitForURL(/\/tickets/);
  }
  await press(page, "Send ticket");
  await see(page, "Offered to ben-");
});

scenario("a payment at the bank uses up the place in a queue", async (device) => {
  const event = await queuedEvent();
  const page = await device(PHONE);
  await useStripe(page);
  await enterQueue(page, event, newEmail());
  await page.waitForURL(`/e/${event.id}/seats`);
  await hold(page, event);
  await fill(page, { name: "Ada" });
  await typeCard(page, CARDS.asksBank);
  await page.click(PAY);
  await page.getByRole("button", { name: /accept/i }).click();
  await page.locator(".going").waitFor();
  await page.goto(`/e/${event.id}`);
  await see(page, "Join the queue");
});

scenario("an offer of the waiting list shows while other seats are on sale", async (device) => {
  const event = await createEvent({ plan: hall(2, 2) });
  const order = await buy(await createPerson(), event, [0, 1, 2, 3]);
  const ada = await createPerson();
  await confirmEmail(ada);
  await call("POST", `/event/${event.id}/waitlist`, { ...ada, body: { quantity: 1 } });
  await asStaff("POST", `/order/${order.id}/refund`, {});
  await eventually("the offer", async () => {
    const { sale } = await call("GET", `/event/${event.id}?expand=venue,performers`);
    return sale.held === 1 && sale.available === 3;
  });
  const page = await device(PHONE);
  await logIn(page, ada, `/e/${event.id}`);
  for (const path of ["", "/seats"]) {
    await page.goto(`/e/${event.id}${path}`);
    await page.locator("a", { hasText: "Pay now" }).filter({ visible: true }).first().waitFor();
    await assertAccessible(page);
  }
});
