// Tickets after the purchase, and the accounts that own them.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, request } from "node:http";

import { CONTINUE, continueAsGuest, PAY, typeGuest } from "./buying.mjs";
import {
  asStaff,
  BASE_URL,
  buy,
  call,
  confirmEmail,
  createEvent,
  createPerson,
  eventually,
  mailed,
  mailedLink,
  newEmail,
  PASSWORD,
} from "./cluster.mjs";
import { blockStorage, clearCache, logIn, setOffline } from "./devices.mjs";
import { assertAccessible, DESKTOP, heading, PHONE, press, scan, scenario } from "./harness.mjs";

const codeOf = async (person, id) => (await call("GET", `/user/ticket/${id}`, person)).code;

for (const [name, options] of Object.entries({
  phone: PHONE,
  desktop: { ...DESKTOP, colorScheme: "dark" },
})) {
  scenario(`a guest's codes scan offline after a reload, on a ${name}`, async (device) => {
    const event = await createEvent();
    const guest = await createPerson({ isGuest: true });
    const { tickets } = await buy(guest, event, [0, 1]);
    const page = await device({ ...options, serviceWorkers: "allow" });
    await page.goto(await mailedLink(guest.email, "guest"));
    await heading(page, "Your tickets");
    assert.equal(new URL(page.url()).hash, "#guest", "the token does not stay in the address");
    await press(page, "Show my tickets");
    await page.getByText("Saved on this device").waitFor();
    await page.getByText("Valid").nth(1).waitFor();
    await assertAccessible(page);

    await setOffline(page, true);
    await page.reload();
    await page.getByText("You’re offline. Your tickets still work.").waitFor();
    await press(page, "Show 2 tickets");
    assert.equal(await scan(page), await codeOf(guest, tickets[0]));
    await press(page, "Next");
    await page.waitForURL(`/tickets/${tickets[1]}`);
    await page.reload();
    assert.equal(await scan(page), await codeOf(guest, tickets[1]));
    await assertAccessible(page);
    await press(page, "PDF");
    await page.getByText("No connection. Check your network").waitFor();

    await page.goto("/");
    await heading(page, "You’re offline");
    await press(page, "Show my tickets");
    await press(page, "Log out and remove the tickets from this device");
    await press(page, "Log out and remove them");
    await page.getByText("You are still logged in").waitFor();
    await page.reload();
    await heading(page, "Midnight Radio");
    await setOffline(page, false);
    await press(page, "Log out and remove the tickets from this device");
    await assertAccessible(page);
    await press(page, "Log out and remove them");
    await page.getByText("Log in to see them").waitFor();
    assert.equal(
      await page.evaluate(async () => (await fetch("/session/refresh", { method: "POST" })).status),
      401,
    );
    assert.deepEqual(await page.evaluate(() => Object.keys(localStorage)), []);
  });
}

scenario(
  "a guest's language follows the shop, and a wallet file opens as a page",
  async (device) => {
    const guest = await createPerson({ isGuest: true });
    const { tickets } = await buy(guest, await createEvent(), [0]);
    const page = await device({ ...PHONE, locale: "de-DE" });
    await page.goto(await mailedLink(guest.email, "guest"));
    await press(page, "Meine Tickets anzeigen");
    await page.waitForURL("/tickets");
    assert.equal((await call("GET", "/user", guest)).language, "de");
    await page.goto(`/tickets/${tickets[0]}`);
    await page.getByRole("button", { name: "PDF" }).waitFor();
    assert.equal(await page.getByText("Zum Wallet").count(), 0, "this cluster has no certificate");

    await page.route(/\/user\/ticket\?/, async (route) => {
      const json = await (await route.fetch()).json();
      for (const ticket of json.data) ticket.has_wallet_file = true;
      await route.fulfill({ json });
    });
    const file = { contentType: "application/vnd.apple.pkpass", body: "PK" };
    await page.route(/\.pkpass$/, (route) => route.fulfill(file));
    await page.reload();
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      press(page, "Zum Wallet hinzufügen"),
    ]);
    assert.equal(download.url(), `${BASE_URL}/user/ticket/${tickets[0]}.pkpass`);
    await assertAccessible(page);
  },
);

scenario("the cookie brings back tickets that the browser has deleted", async (device) => {
  const fan = await createPerson();
  await buy(fan, await createEvent(), [0]);
  const page = await device(PHONE);
  await logIn(page, fan);
  await page.getByText("Valid").waitFor();
  await page.addInitScript(() => localStorage.clear());
  await page.reload();
  await page.getByText("Valid").waitFor();
});

scenario(
  "a guest buys without storage and dialogs, and is told what is not saved",
  async (device) => {
    const page = await device({ ...PHONE, serviceWorkers: "allow" });
    await page.addInitScript(blockStorage);
    await page.addInitScript(() => delete HTMLDialogElement.prototype.showModal);
    await page.goto(`/e/${(await createEvent()).id}/seats`);
    await page.locator(".offers .offer").first().click();
    await continueAsGuest(page);
    await page.click(PAY);
    await press(page, "Show 2 tickets");
    await page.locator(".passes").getByText("Not saved for offline use").waitFor();
    await assertAccessible(page);
  },
);

scenario("tickets are saved as soon as the files that they need have loaded", async (device) => {
  const fan = await createPerson();
  const { tickets } = await buy(fan, await createEvent(), [0]);
  let broken = /\/qr\.js/;
  const page = await device({
    ...PHONE,
    serviceWorkers: "allow",
    baseURL: await proxy((path) => broken.test(path)),
  });
  await logIn(page, fan);
  await page.getByText("Not saved for offline use").waitFor();
  await page.getByText("Valid").waitFor();

  broken = /\/(fonts|map|sale)\/|\/shop\/(?!tickets)|(account|buy|event)\.ftl|cards\.js/;
  await clearCache(page);
  await page.evaluate(() => dispatchEvent(new Event("online")));
  await page.getByText("Saved on this device").waitFor();
  broken = /./;
  await setOffline(page, true);
  await page.goto(`/tickets/${tickets[0]}`);
  assert.equal(await scan(page), await codeOf(fan, tickets[0]));
  await page.getByText("Saved on this device").waitFor();
});

/** The URL of a proxy that fails some paths. Playwright cannot do that to a service worker. */
async function proxy(isBroken) {
  const server = createServer((from, to) => {
    const { url, method, headers } = from;
    if (isBroken(url)) return void to.writeHead(502).end();
    const relay = (answer) => answer.pipe(to.writeHead(answer.statusCode, answer.headers));
    from.pipe(request(BASE_URL + url, { method, headers }, relay).on("error", () => to.destroy()));
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${Object(server.address()).port}`;
}

scenario("a fan replaces a code, transfers one ticket and returns another", async (device) => {
  const event = await createEvent({ refunds: { who: "buyer", keep_bps: 1000 } });
  const ada = await createPerson();
  const friend = newEmail("ben");
  const { tickets } = await buy(ada, event, [0, 1]);
  const page = await device();
  await logIn(page, ada);
  await page.getByText("Valid").nth(1).waitFor();
  await press(page, "Show 2 tickets");
  const first = await scan(page);
  await press(page, "New code");
  await press(page, "Replace the code");
  await page.locator(".notice", { hasText: "The old code no longer works" }).waitFor();
  const second = await codeOf(ada, tickets[0]);
  assert.notEqual(second, first);
  await eventually("the new code", async () => (await scan(page)) === second);

  await press(page, "Transfer");
  await page.fill("input[name=to]", ada.email);
  await press(page, "Send ticket");
  await page.getByText("That is your own address").waitFor();
  await assertAccessible(page);
  await page.fill("input[name=to]", friend);
  await press(page, "Send ticket");
  await page.getByText(`Offered to ${friend}`).waitFor();

  await press(page, "Next");
  await press(page, "Return ticket");
  await press(page, "Refund €76.50");
  await page.locator(".notice", { hasText: "€76.50 is on its way" }).waitFor();
  await page.getByText("No longer valid").waitFor();

  const phone = await device(PHONE);
  await phone.goto(await mailedLink(friend, "tickets"));
  const offered = await phone.locator(".offered:has(.poster)").innerText();
  assert.match(offered, /Midnight Radio[^]*\d:\d\d[^]*Arena North/i);
  await assertAccessible(phone);
  await press(phone, "Log in");
  await press(phone, "Create an account");
  for (const [name, value] of Object.entries({ name: "Ben", email: friend, password: PASSWORD }))
    await phone.fill(`input[name=${name}]`, value);
  await assertAccessible(phone);
  await press(phone, "Create an account");
  await press(phone, "Accept ticket");
  await press(phone, "Show ticket");
  assert.ok(![undefined, first, second].includes(await scan(phone)));
  await phone.getByText("not bought with your account").waitFor();
  assert.equal(await phone.getByRole("button", { name: "Return ticket" }).count(), 0);
});

scenario(
  "a guest without a name is asked for it, and transfers a ticket without a password",
  async (device) => {
    const event = await createEvent();
    const email = newEmail();
    const friend = newEmail("ben");
    const page = await device(PHONE);
    await page.goto("/");
    // As the waiting page of a queue does it.
    const { user, access_token: token } = await (
      await page.request.post("/user/guest", { data: { email } })
    ).json();
    await page.evaluate(
      (user) => localStorage.setItem("boxoffice.user", JSON.stringify(user)),
      user,
    );
    const hold = await call("POST", `/event/${event.id}/hold`, { token, body: { seats: [0] } });
    await page.goto(`/checkout/${event.id}/${hold.id}`);
    await page.fill("input[name=name]", "Gus Grissom");
    await page.click(PAY);
    await page.locator(".going .button").click();
    await press(page, "Transfer");
    await page.fill("input[name=to]", friend);
    await press(page, "Send ticket");
    await page.locator("dialog .notice", { hasText: "One more step" }).waitFor();
    await page.goto(await mailedLink(email, "guest"));
    await press(page, "Show my tickets");
    await press(page, "Send ticket");
    await mailed(friend, /Gus Grissom \(\S+\) wants to transfer/);

    await page.goto(await mailedLink(email, "guest"));
    await press(page, "Delete my data");
    await press(page, "Delete it for good");
    await page.getByText("You have tickets for a coming event").waitFor();
  },
);

scenario("a guest creates an account, and later resets its password", async (device) => {
  const guest = await createPerson({ isGuest: true });
  await buy(guest, await createEvent(), [0]);
  const page = await device();
  await page.goto(await mailedLink(guest.email, "guest"));
  await press(page, "Create an account");
  await page.fill("input[name=password]", "password1");
  await press(page, "Create account");
  await page.getByText("too easy to guess").waitFor();
  await page.fill("input[name=password]", "a forgotten phrase");
  await press(page, "Create account");
  await press(page, "Show my tickets");
  await heading(page, "Midnight Radio");
  await page.goto("/login");
  await press(page, "Lost your password?");
  await heading(page, "Lost your password");
  await page.fill("input[name=email]", guest.email);
  await press(page, "Send link");
  await page.locator("main").getByText("Check your e-mail").waitFor();

  await page.goto(await mailedLink(guest.email, "reset"));
  await page.fill("input[name=password]", PASSWORD);
  await press(page, "Set password");
  await page.locator("main").getByText("Your password is set").waitFor();
  await logIn(page, guest);
  await heading(page, "Midnight Radio");
  await page.getByRole("link", { name: "Account" }).click();
  await page.getByText("This device").waitFor();
  await assertAccessible(page);
  await press(page, "Log out everywhere");
  await page.waitForURL("/");
  assert.deepEqual(await page.evaluate(() => Object.keys(localStorage)), []);
});

scenario(
  "a fan changes their name, downloads their data, " +
    "and deletes their account once they have no tickets",
  async (device) => {
    const event = await createEvent({ refunds: { who: "buyer" } });
    const ada = await createPerson();
    const { tickets } = await buy(ada, event, [0]);
    await eventually("the ticket in the account", async () =>
      (await call("GET", "/user/ticket", ada)).data.some(({ pending }) => !pending),
    );
    const page = await device({ ...PHONE, locale: "de-DE" });
    await logIn(page, ada, "/account");
    await page.fill("input[name=name]", "Ada King");
    await press(page, "Namen ändern");
    await heading(page, "Ada King");
    const [file] = await Promise.all([
      page.waitForEvent("download"),
      press(page, "Meine Daten herunterladen"),
    ]);
    assert.equal(JSON.parse(await readFile(await file.path(), "utf8")).user.name, "Ada King");

    await press(page, "Mein Konto löschen");
    await page.fill("dialog input", PASSWORD);
    await press(page, "Endgültig löschen");
    await page.getByText("Du hast Tickets für eine kommende Veranstaltung").waitFor();
    await assertAccessible(page);
    await call("POST", `/user/ticket/${tickets[0]}/refund`, { ...ada, body: {} });
    await eventually(
      "the refund",
      async () => (await call("GET", "/user/order", ada)).data[0].state === "refunded",
    );
    // The account is needed until the provider has confirmed the refund.
    await eventually("the erasure", async () => {
      await page.locator("dialog .button[aria-disabled=false]").waitFor();
      const [response] = await Promise.all([
        page.waitForResponse("/user"),
        press(page, "Endgültig löschen"),
      ]);
      return response.status() !== 409;
    });
    await heading(page, "Dein Konto ist gelöscht.");
    assert.deepEqual(await page.evaluate(() => Object.keys(localStorage)), []);
  },
);

/** Buys two seats of a new event on the page, as a guest. */
async function buyAsGuest(page, email, name = "Midnight Radio") {
  const event = await createEvent({ name });
  await page.goto(`/e/${event.id}/seats`);
  await page.locator(".offers .offer").first().click();
  await page.click(CONTINUE);
  await typeGuest(page, email);
  await page.click("dialog .button");
  await page.click(PAY);
  await page.locator(".stub", { hasText: name }).getByText("Valid").nth(1).waitFor();
  return event;
}

async function buyElsewhere(email, name) {
  const { access_token: token } = await call("POST", "/user/guest", { body: { email } });
  await buy({ token }, await createEvent({ name }), [0]);
}

const isValid = (page, name) =>
  page.locator(".stub", { hasText: name }).getByText("Valid").first().waitFor();

async function setPassword(page, submit) {
  await page.fill("input[name=password]", PASSWORD);
  await assertAccessible(page);
  await press(page, submit);
}

async function proveAddress(page, email) {
  await press(page, "E-mail me a link");
  await page.locator("main").getByText(`Open the link that we sent to ${email}`).waitFor();
  await page.goto(await mailedLink(email, "confirm"));
  await heading(page, "Confirm your e-mail");
  await assertAccessible(page);
  await press(page, "Confirm");
  await press(page, "Show my tickets");
}

for (const [name, options] of Object.entries({ phone: PHONE, desktop: DESKTOP })) {
  scenario(`${name}: a guest registers, keeps her tickets, and brings them in`, async (device) => {
    const email = newEmail();
    const page = await device(options);
    await buyAsGuest(page, email);
    await page.goto("/login");
    await press(page, "Create an account");
    for (const [name, value] of Object.entries({ name: "Kay", email, password: PASSWORD }))
      await page.fill(`input[name=${name}]`, value);
    assert.doesNotMatch(await page.locator("main").innerText(), /delete/);
    await press(page, "Create an account");
    await page.getByText("Some tickets are only on this device").waitFor();
    await assertAccessible(page);
    await press(page, "Show 2 tickets");
    const code = await scan(page);
    await assertAccessible(page);
    await press(page, "Close");

    await proveAddress(page, email);
    await isValid(page, "Midnight Radio");
    assert.equal(await page.getByText("only on this device").count(), 0);
    await press(page, "Show 2 tickets");
    assert.equal(await scan(page), code);
    await press(page, "Transfer");
    await page.fill("input[name=to]", newEmail("ben"));
    await press(page, "Send ticket");
    await page.getByText("Offered to ben-").waitFor();
  });
}

scenario("an account from a mailed link has the orders of both devices", async (device) => {
  const email = newEmail();
  await buyElsewhere(email, "Salome");
  const page = await device(PHONE);
  await buyAsGuest(page, email);
  await press(page, "Create an account");
  await press(page, "E-mail me a link");
  await page.goto(await mailedLink(email, "create"));
  await setPassword(page, "Create account");
  await press(page, "Show my tickets");
  await isValid(page, "Midnight Radio");
  await isValid(page, "Salome");
});

scenario("an account from an order's link gets the other order after a proof", async (device) => {
  const email = newEmail();
  await buyElsewhere(email, "Salome");
  const link = await mailedLink(email, "guest");
  await buyElsewhere(email, "Tosca");
  const page = await device(PHONE);
  await page.goto(link);
  await press(page, "Create an account");
  await setPassword(page, "Create account");
  await press(page, "Show my tickets");
  await page.getByText("Bought as a guest, too?").waitFor();
  await assertAccessible(page);
  assert.equal(await page.getByText("Tosca").count(), 0);
  await proveAddress(page, email);
  await isValid(page, "Tosca");
});

scenario("a fan buys while logged out, logs in, and has the ticket", async (device) => {
  const fan = await createPerson();
  await confirmEmail(fan);
  const page = await device(PHONE);
  await buyAsGuest(page, fan.email);
  await logIn(page, fan);
  await isValid(page, "Midnight Radio");
  assert.equal(await page.getByText("only on this device").count(), 0);
});

scenario("a ticket that is only on the device follows its event", async (device) => {
  const page = await device(PHONE);
  const event = await buyAsGuest(page, newEmail());
  await logIn(page, await createPerson());
  await page.getByText("Some tickets are only on this device").waitFor();
  const later = new Date(Date.parse(event.starts_at) + 40 * 86_400_000);
  await asStaff("POST", `/event/${event.id}/postpone`, { starts_at: later });
  // The browser caches an event for a few seconds.
  const shows = (text) =>
    eventually(text, async () => {
      await page.reload();
      const found = page.locator(".stub").getByText(text).first().waitFor({ timeout: 2000 });
      return found.then(() => true).catch(() => false);
    });
  await shows("rescheduled");
  await asStaff("POST", `/event/${event.id}/cancel`, {});
  await shows("Cancelled");
});

scenario("a fan who asks for her tickets gets them, and no new password", async (device) => {
  const fan = await createPerson();
  await buyElsewhere(fan.email, "Salome");
  await mailedLink(fan.email, "guest");
  const page = await device(PHONE);
  await page.goto("/tickets");
  await press(page, "We’ll send your link again.");
  await page.fill("input[name=email]", fan.email);
  await press(page, "Send link");
  const { input } = await mailed(fan.email, /Subject: (Your tickets|Reset your password)\r\n/);
  assert.match(input, /Subject: Your tickets\r\n[^]*\/#\/guest\//);
  assert.doesNotMatch(input, /\/#\/reset\//);
});

scenario("a fan takes over the account that a stranger has registered", async (device) => {
  const email = newEmail();
  await call("POST", "/user", { body: { email, name: "Eve", password: "an unknown phrase" } });
  const page = await device(PHONE);
  await buyAsGuest(page, email);
  await press(page, "Create an account");
  await press(page, "E-mail me a link");
  await page.goto(await mailedLink(email, "confirm"));
  await page.getByText("did not create the account yourself?").waitFor();
  await assertAccessible(page);
  await press(page, "Set a new password");
  await setPassword(page, "Set password");
  await page.locator("main").getByText("Your password is set").waitFor();
  await logIn(page, { email });
  await isValid(page, "Midnight Radio");
});

scenario("the next person at the device finds nothing of a fan in a queue", async (device) => {
  const event = await createEvent();
  const closes_at = new Date(Date.now() + 3_600_000).toISOString();
  const terms = { closes_at, active_max: 50, rate_max: 50, identities: ["account", "mail"] };
  await asStaff("POST", `/event/${event.id}/queue`, terms);
  const fan = await createPerson();
  await confirmEmail(fan);
  const page = await device(PHONE);
  await logIn(page, fan);
  const waiting = await page.context().newPage();
  await waiting.goto(`/event/${event.id}/wait`);
  await waiting.click("#go");
  await heading(waiting, "You are in the queue");

  await page.goto("/account");
  await page.evaluate(() => sessionStorage.setItem("boxoffice.member", "hers"));
  await page.locator(".account-head button").click();
  await page.waitForURL("/");
  const keys = () => [localStorage, sessionStorage].flatMap((store) => Object.keys(store));
  assert.deepEqual(await page.evaluate(keys), []);
  await waiting.locator("#email").waitFor();
  assert.ok(!(await waiting.locator("body").innerText()).includes(fan.email));
});
