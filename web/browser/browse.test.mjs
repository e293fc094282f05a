// Finding an event, and reading about it.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

import { CONTINUE, continueAsGuest, PAY, typeGuest } from "./buying.mjs";
import { asStaff, buy, call, createEvent, createPerson, eventually, hall } from "./cluster.mjs";
import { assertAccessible, heading, PHONE, press, scenario } from "./harness.mjs";

/** A word that no other event has. */
const newWord = () =>
  `Z${randomUUID()
    .replace(/[^a-f]/g, "")
    .padEnd(6, "k")
    .slice(0, 8)}`;

scenario("a fan finds an event with the keyboard, and sees its price move", async (device) => {
  const name = `${newWord()} Quartet`;
  const tiers = [
    { name: "Early bird", places: 4, price: 8500 },
    { name: "Regular", price: 9900 },
  ];
  const pricing = [{ type: "tiers", tiers }];
  const event = await createEvent({ name, description: "Four strings.", pricing });
  await createEvent();
  await eventually(
    "the suggestion",
    async () => (await call("GET", `/event/suggest?q=${name.slice(0, 6)}`)).data.length > 0,
  );
  const page = await device();
  await page.goto("/");
  await page.locator(".band h1").waitFor();
  await page.getByRole("heading", { name: "On sale now" }).waitFor();
  await assertAccessible(page);

  for (const key of ["Tab", "Tab", "Tab"]) await page.keyboard.press(key);
  await page.keyboard.type(name.slice(0, 6));
  await page.getByRole("option", { name }).waitFor();
  await page.keyboard.press("ArrowDown");
  await assertAccessible(page);
  await page.keyboard.press("Enter");
  await page.locator(".results-head").waitFor();
  await page.locator(".card", { hasText: name }).press("Enter");
  await page.getByText("It stays between €85 and €99").waitFor();
  assert.equal(await page.title(), `${name} – boxoffice`);
  assert.equal(await page.evaluate(() => document.activeElement.id), "main");

  const current = page.locator(".tiers [aria-current]");
  await current.getByText("Early bird Ends after 4 tickets").waitFor();
  await buy(await createPerson({ isGuest: true }), event, [0, 1, 2, 3]);
  await current.getByText("Regular").waitFor();
  assert.equal(await page.locator(".event-buy .levels b").first().innerText(), "€99");
  assert.equal(await page.locator(".chart").count(), 0);
  await assertAccessible(page);
  await page.goBack();
  await heading(page, `“${name}”`);
});

scenario("a party that is larger than its tier sees its total before it holds", async (device) => {
  const tiers = [{ places: 3, price: 2000 }, { price: 3000 }];
  const pricing = [{ type: "tiers", tiers }];
  const seated = await createEvent({ prices: { Front: 2000, Back: 1000 }, pricing });
  await buy(await createPerson({ isGuest: true }), seated, [0, 1]);
  const page = await device();
  await page.goto(`/e/${seated.id}`);
  await page.getByText("Current price, 1 left").waitFor();
  await assertAccessible(page);
  await page.getByText("Choose seats").click();
  await page.locator(".offer", { hasText: "up to €30" }).first().click();
  await page.locator(".bar").getByText("€50.00").waitFor();
  await assertAccessible(page);

  const plan = { standing: { capacity: 100 } };
  const club = await createEvent({ plan, prices: [2000], pricing });
  const phone = await device(PHONE);
  await phone.goto(`/e/${club.id}`);
  await phone.getByText("3 left at €20, then €30").waitFor();
  for (let count = 0; count < 3; count++) await phone.locator(".stepper button").last().click();
  await phone.locator(".bar").getByText("€60.00").waitFor();
  await buy(await createPerson({ isGuest: true }), club, { areas: [{ area: 0, quantity: 2 }] });
  await phone.getByText("1 left at €20, then €30").waitFor();
  await phone.getByText("The new total is €80.00.").waitFor();
  await assertAccessible(phone);
  await continueAsGuest(phone);
  await phone.locator(PAY, { hasText: "€80.00" }).waitFor();
});

scenario("the public sees the price that it will pay at the opening", async (device) => {
  const until = new Date(Date.now() + 7 * 86_400_000).toISOString();
  const tiers = [{ name: "Subscribers", until, price: 8500 }, { price: 10_000 }];
  const event = await createEvent({ on_sale_at: until, pricing: [{ type: "tiers", tiers }] });
  const page = await device(PHONE);
  await page.goto(`/e/${event.id}`);
  await page.locator(".levels b", { hasText: "€100" }).waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /€85/);
  await assertAccessible(page);
});

scenario("a price rises while a guest types, who then accepts the new total", async (device) => {
  const event = await createEvent({ pricing: [{ type: "scarcity", ceiling: 8600, unit: 1 }] });
  const page = await device();
  await page.goto(`/e/${event.id}`);
  await page.getByText("It can rise and fall between €85 and €86").waitFor();
  await page.getByText("Choose seats").click();
  await page.locator(".offer", { hasText: "€85" }).first().click();
  await page.click(CONTINUE);
  await typeGuest(page);

  await buy(await createPerson({ isGuest: true }), event, [0, 1]);
  await page.locator(".bar").getByText("€172.00").waitFor();
  await page.click("dialog .button");
  await page.locator("dialog").waitFor({ state: "detached" });
  await page.getByText("The new total is €172.00.").waitFor();
  await assertAccessible(page);
  await page.click(CONTINUE);
  await page.locator(PAY, { hasText: "€172.00" }).waitFor();

  await page.goto(`/e/${event.id}`);
  await page.getByText("It was €85, and changed on").waitFor();
  await page.locator(".plot b", { hasText: "€86" }).waitFor();
  await assertAccessible(page);
});

scenario("filters live in the URL, in German and in the dark", async (device) => {
  const city = newWord();
  await createEvent({ name: "Der Kirschgarten", category: "theatre", city });
  const page = await device({ ...PHONE, locale: "de-DE", colorScheme: "dark" });
  await page.goto(`/search?city=${city}&category=theatre&when=tonight`);
  await heading(page, "Nichts im Programm.");
  await page.getByRole("link", { name: "Heute Abend" }).click();
  await heading(page, `Theater, ${city}`);
  await page.getByText("ab 55 €").waitFor();
  await assertAccessible(page);

  await page.locator(".card").click();
  await page.getByText("Plätze wählen").waitFor();
  await assertAccessible(page);
  await page.getByRole("button", { name: "English" }).click();
  await page.getByText("Choose seats").waitFor();
  assert.equal(await page.getAttribute("html", "lang"), "en");
});

scenario("the dates of a long series open at the current one, with their names", async (device) => {
  const series = newWord();
  const dates = [await createEvent({ name: "Match 0", series })];
  for (let day = 1; day < 36; day++) {
    const starts_at = new Date(Date.parse(dates[0].starts_at) + day * 86_400_000).toISOString();
    const body = { copy_of: dates[0].id, name: `Match ${day}`, starts_at, draft: false };
    dates.push(await asStaff("POST", "/event", body));
  }
  await eventually("the dates", async () => {
    return (await call("GET", `/event?series=${series}&limit=50`)).data.length === dates.length;
  });
  const page = await device(PHONE);
  await page.goto(`/e/${dates[25].id}`);
  const link = (day) => page.locator(`.event-dates a[href*="${dates[day].id}"]`);
  await link(24).waitFor();
  const { x, width } = await link(25).boundingBox();
  assert.ok(x >= 0 && x + width <= page.viewportSize().width, "the current date is in view");
  await assertAccessible(page);

  await page.getByRole("button", { name: "Earlier dates" }).click();
  await link(0).waitFor();
  await page.getByRole("button", { name: "Later dates" }).click();
  await link(35).waitFor();
  assert.deepEqual(
    await page.locator(".event-dates a span:first-of-type").allTextContents(),
    dates.map(({ name }) => name),
  );
});

scenario("lent seats lead to their bundle, which explains a cancelled date", async (device) => {
  const first = await createEvent({ plan: hall(2, 4) });
  const dates = [first.id];
  for (const days of [37, 44]) {
    const starts_at = new Date(Date.now() + days * 86_400_000).toISOString();
    dates.push((await asStaff("POST", "/event", { copy_of: first.id, starts_at })).id);
  }
  const until = new Date(Date.now() + 20 * 86_400_000).toISOString();
  const bundle = { dates, seats: [...Array(8).keys()], until };
  const { id } = await asStaff("POST", "/event", { name: "Residency", prices: 15_000, bundle });
  await eventually(
    "the loans",
    async () => (await asStaff("GET", `/event/${id}/bundle`)).phase === "selling",
  );
  await asStaff("POST", `/event/${dates[1]}/cancel`, {});

  const page = await device(PHONE);
  await page.goto(`/e/${first.id}/seats`);
  await heading(page, "None on sale right now");
  await assertAccessible(page);
  await page.getByRole("button", { name: "Seat list" }).click();
  await page.getByRole("button", { name: /Stalls.*Places kept until/ }).waitFor();
  await assertAccessible(page);

  await page.goto(`/e/${first.id}`);
  await heading(page, "Places kept until");
  await page.getByText("2 dates · from €150").waitFor();
  assert.doesNotMatch(await page.innerText("main"), /sold out/i);
  await assertAccessible(page);
  await press(page, "Buy Residency");
  await heading(page, "Included dates");
  assert.match(await page.innerText(".event-buy .notice"), /You pay the full price/);
  assert.match(await page.innerText(".included-dates li:nth-child(2)"), /Cancelled/);
  assert.doesNotMatch(await page.innerText(".facts"), /Doors|Starts|cannot be transferred/);
  await assertAccessible(page);

  await press(page, "Choose seats");
  await page.click(".offer");
  await continueAsGuest(page);
  assert.match(await page.innerText(".terms"), /same seat.*1 of the 3 dates is cancelled/);
  await assertAccessible(page);
});
