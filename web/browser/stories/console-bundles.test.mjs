// What staff do with bundles in the console and at the counter. The API sets each scene.

import assert from "node:assert/strict";

import {
  check,
  counter,
  createBundle,
  createPlays,
  DAY,
  dev,
  inDays,
  office,
  read,
  subscribe,
} from "./scenes.mjs";

const { asStaff, buy, call, createPerson, eventually, mailed } = await import("../cluster.mjs");
const { heading, press, scenario } = await import("../harness.mjs");
const { closed, fill, inMinutes, see, tab } = await import("./steps.mjs");

const openDate = (page, name) =>
  page.getByRole("button", { name: new RegExp(`· ${name}`) }).click();

scenario("a festival weighs its days, sees what differs, and gives places back", async (device) => {
  const page = await office(device);
  const venue = await asStaff("POST", "/venue", {
    name: "Meadow",
    city: "Bonn",
    time_zone: "Europe/Berlin",
  });
  const day = { series: "fest", venue: venue.id, currency: "EUR", tax_ppm: 70_000 };
  const plan = { standing: { capacity: 10 } };
  const create = (fields) => asStaff("POST", "/event", { ...day, plan, ...fields });
  const tiers = [{ price: 1000, until: inDays(5) }, { price: 3000 }];
  const friday = await create({
    name: "Friday",
    starts_at: inDays(30),
    prices: 1000,
    pricing: [{ type: "tiers", tiers }],
    refunds: { who: "buyer" },
    exchange: {},
    entry: { reentry: "daily" },
  });
  const saturday = await create({
    name: "Saturday",
    starts_at: inDays(31),
    prices: 12_000,
    tax_ppm: 190_000,
  });

  await page.goto(`/console/bundle/${friday.id}`);
  await see(page, "As single tickets: €150.00");
  await page.getByText("Shares of the dates").click();
  await see(page, "20% of the price");
  await fill(page, { name: "Weekend", [`weights/${friday.id}`]: "1" });
  await press(page, "Publish and start selling");
  await page.locator(`[name="weights/${saturday.id}"][aria-invalid]`).waitFor();
  await page.locator("[name=tax][aria-invalid]").waitFor();
  await fill(page, { [`weights/${saturday.id}`]: "3", tax: "7" });
  await see(page, "75% of the price");
  await check(page);
  await press(page, "Publish and start selling");
  await page.locator(".differences li", { hasText: /Saturday.*tax rate/ }).waitFor();
  await page.getByRole("button", { name: "Give places back" }).waitFor();
  await check(page);
  const pass = await read(`/event/${/evt_\w+/.exec(page.url())}`);
  assert.deepEqual(
    pass.bundle.dates.map(({ weight }) => weight),
    [1, 3],
  );
  assert.equal(Math.round((Date.parse(friday.starts_at) - Date.parse(pass.bundle.until)) / DAY), 1);

  await page.goto(`/console/e/${friday.id}/settings`);
  await page.locator("summary", { hasText: "Tax" }).click();
  await fill(page, { tax: "10" });
  await press(page, "Save changes");
  await press(page, "Only this date");
  await page.locator(".warnings li", { hasText: /Weekend.*tax rate/ }).waitFor();
  await check(page);

  await page.goto(`/console/e/${saturday.id}/queue`);
  await fill(page, { active_max: "50", rate_max: "50" });
  await press(page, "Create queue");
  await page.locator(".differences li", { hasText: /Weekend.*queue/ }).waitFor();
  await check(page);

  await buy(await createPerson(), friday, { areas: [{ area: 0, quantity: 5 }] });
  await page.goto(`/console/e/${friday.id}/seats`);
  await see(page, "Only lent places left");
  await page.getByRole("columnheader", { name: "Lent" }).nth(1).waitFor();
  await check(page);
  await tab(page, "Overview");
  await see(page, "of 10, 5 lent");
  await check(page);
  await tab(page, "Box office");
  await see(page, "0 free, 5 lent");
  await check(page);
  await press(page, "Give places back");
  await fill(page, { "areas/0": "6" });
  await press(page, "Give 6 places back");
  await see(page, "Enter at most 5.");
  await fill(page, { "areas/0": "3" });
  await check(page);
  await press(page, "Give 3 places back");
  await see(page, "3 free, 2 lent");

  await tab(page, "Settings");
  await press(page, "Postpone");
  await fill(page, { starts_at: inMinutes(30.5 * 24 * 60) });
  await press(page, "Postpone");
  await see(page, "“Weekend” stops selling on");
  await check(page);
  await press(page, "Move this time");
  await check(page);
  await press(page, "Save");
  await closed(page);
  assert.ok((await read(`/event/${pass.id}`)).bundle.until > pass.bundle.until);
});

scenario("a subscriber is moved, gets new codes, and returns dates", async (device) => {
  const page = await office(device);
  const dates = await createPlays("hamlet");
  const [hamlet, medea, faust] = dates;
  const bundle = await createBundle("Three plays", dates);
  const order = await subscribe(await createPerson(), bundle, [0, 1]);
  const orderPage = `/console/e/${bundle.id}/orders/${order.id}`;
  const epochs = async ({ id }) => (await read(`/event/${id}/ticket`)).data.map((one) => one.epoch);

  const seller = await counter(device);
  await seller.goto(orderPage);
  const before = await epochs(faust);
  await seller.getByRole("checkbox", { name: /^2\./ }).check();
  await press(seller, "Replace the code");
  await check(seller);
  await press(seller, "Replace");
  await see(seller, "The old codes no longer work.");
  await check(seller);
  assert.deepEqual(await epochs(faust), [before[0], before[1] + 1]);
  await press(seller, "Close");

  await openDate(seller, "Medea");
  await see(seller, "These tickets are part of Three plays");
  await seller.getByRole("checkbox", { name: /^1\./ }).check();
  await see(seller, "Only a coordinator can refund");
  await check(seller);
  await press(seller, "Change seats");
  await press(seller, "Choose seats");
  await see(seller, "as soon as the bundle no longer needs it");
  await see(seller, "lent to a bundle");
  await see(seller, "ask a coordinator to give them back");
  await press(seller, "Select the best seats");
  await check(seller);
  await press(seller, "Change seat");
  await heading(seller, "Tickets changed");
  await see(seller, /^Order \w+-1$/);

  // The second move leaves a seat that is not lent.
  await seller.locator(".side-panel a").click();
  await seller.getByRole("checkbox", { name: /^1\./ }).check();
  await press(seller, "Change seats");
  await press(seller, "Choose seats");
  await seller.getByLabel("Block the old seat").check();
  await press(seller, "Select the best seats");
  await press(seller, "Change seat");
  await heading(seller, "Tickets changed");
  assert.equal((await read(`/event/${medea.id}/sale`)).available, 24 - 6 - 2);

  await page.goto(orderPage);
  await openDate(page, "Medea");
  await see(page, "These tickets are part of");
  await page.getByRole("checkbox", { name: /^2\./ }).check();
  await press(page, "Refund this date for 1 ticket");
  await see(page, "Worth €30.00");
  await fill(page, { amount: "31" });
  await press(page, "Refund €31.00");
  await see(page, "Enter at most €30.00.");
  await fill(page, { amount: "0" });
  await check(page);
  await press(page, "Take back without a refund");
  await see(page, "No longer valid");

  await page.goto(`/console/e/${faust.id}/sell`);
  await press(page, "Give places back");
  await press(page, "Select all free places");
  await check(page);
  await press(page, "Give 4 places back");
  await page.locator(".lent").waitFor({ state: "detached" });
  await tab(page, "Settings");
  await press(page, "Cancel the event");
  await see(page, "automatically: €60.00 in addition");
  await check(page);

  // The first evening begins, which also stops the bundle.
  const { version } = await read(`/event/${hamlet.id}`);
  const start = Date.now() + 5000;
  await asStaff("PATCH", `/event/${hamlet.id}`, { starts_at: new Date(start) }, version);
  await eventually("the start", () => Date.now() > start + 1000);
  await page.goto(`/console/e/${bundle.id}/sell`);
  await see(page, "has stopped selling for good");
  assert.equal(await page.locator("canvas, .side-panel").count(), 0);
  await check(page);
  await tab(page, "Settings");
  await press(page, "Cancel the event");
  await see(page, "the shares of the 2 coming dates");
  await see(page, "Up to €90.00 is refunded online");
  await check(page);

  await page.goto(orderPage);
  await see(page, "Refunded: 1 of 2");
  await press(page, "Refund dates");
  await see(page, "Worth €90.00");
  await see(page, "Has taken place");
  await check(page);
  await page.uncheck(`[name="dates/${medea.id}"]`);
  await press(page, "Refund €60.00");
  await page.locator("tr", { hasText: /Faust.*−€60.00/ }).waitFor();
  await check(page);
  await asStaff("POST", `/event/${medea.id}/cancel`, {});
  await page.locator("tr", { hasText: /Medea.*Date cancelled.*−€30.00/ }).scrollIntoViewIfNeeded();
  await check(page);
  await eventually("the refunds", async () => (await dev.providerSums()).refunded === 9000);

  await page.goto("/console/takings");
  await page.selectOption("[name=series]", "hamlet");
  await page.locator("tr", { hasText: /Three plays.*Bundle/s }).waitFor();
  await check(page);
});

scenario("renewals are previewed and mailed, and a reservation has a link", async (device) => {
  const page = await office(device);
  const old = await createBundle("Last season", await createPlays());
  const ada = await createPerson();
  await subscribe(ada, old, [0, 1]);
  const path = `/event/${old.id}/hold`;
  const hold = await asStaff("POST", path, { seats: [2], in_person: true });
  await asStaff("POST", `${path}/${hold.id}/pay`, { in_person: "cash", name: "Emmy Noether" });
  const dates = await createPlays();
  await buy(await createPerson(), dates[1], [1]);
  const opening = new Date(inDays(10).slice(0, 16) + "Z").toISOString();
  const next = await createBundle("Next season", dates, { on_sale_at: opening });

  await page.goto(`/console/e/${next.id}/sell`);
  await page.click(".reservations summary");
  await press(page, "Reserve last season’s seats");
  await page.selectOption("[name=from]", old.id);
  for (const text of ["€90.00 today", "Without an e-mail address: 1", "Not reserved: 1"])
    await see(page, text);
  assert.deepEqual((await read(`/event/${next.id}/reservation`)).data, []);
  await check(page);
  await press(page, "Reserve, and send 1 e-mail");
  await see(page, "2 places reserved. 1 e-mail is on its way.");
  await check(page);
  await press(page, "Close");
  await mailed(ada.email, /#reservation=/);
  const { data } = await read(`/event/${next.id}/reservation`);
  const renewal = data.find(({ email }) => email === ada.email);
  assert.equal(Date.parse(renewal.expires_at), Date.parse(opening));

  await tab(page, "Settings");
  await page.getByRole("button", { name: "Correct" }).first().click();
  await page.getByLabel("By scarcity").check();
  await fill(page, { "policy/ceiling": "120", reason: "Demand" });
  await press(page, "Correct the price");
  await see(page, "Renewals are still open");
  await tab(page, "Box office");
  await page.click(".reservations summary");
  await press(page, "Reserve last season’s seats");
  await page.selectOption("[name=from]", old.id);
  await see(page, "Sales move this bundle’s price");
  await check(page);

  await page.goto(`/console/e/${dates[0].id}/sell`);
  await page.getByRole("group", { name: "Best seats" }).getByRole("button").last().click();
  await press(page, "Continue with 1 ticket");
  await press(page, "Reserve under a name");
  await fill(page, { name: "Jörg Müller", expires_at: inMinutes(24 * 60) });
  await check(page);
  await press(page, "Reserve");
  await page.click(".reservations summary");
  await press(page, "Jörg Müller");
  await see(page, /^Until /);
  const [, token] = (await page.inputValue("[name=link]")).split("#reservation=");
  const [{ seats }] = (await read(`/event/${dates[0].id}/reservation`)).data;
  await call("POST", `/event/${dates[0].id}/hold`, {
    body: { reservation_link: token, seats: [seats[0].index] },
    token: ada.token,
  });
  await page.reload();
  await page.click(".reservations summary");
  await see(page, "In the online checkout");
  await check(page);
  await press(page, "Jörg Müller");
  await see(page, "their checkout ends");
  await check(page);
  await press(page, "Sell 1 ticket");
  await press(page, "Take €40.00 in cash");
  await heading(page, "Sold for");
});

scenario("all codes are replaced once, whoever has the seats", async (device) => {
  const page = await office(device);
  const dates = await createPlays("macbeth");
  const bundle = await createBundle("Shared plays", dates);
  const ada = await createPerson();
  const order = await subscribe(ada, bundle, [0, 1, 2]);
  const body = { to: "friend@example.com" };
  await call("POST", `/user/ticket/${order.tickets[1]}/transfer?all_dates=true`, { ...ada, body });
  const epochs = async () =>
    (await read(`/event/${dates[0].id}/ticket`)).data.map((one) => one.epoch);
  const [first, offered, last] = await epochs();

  await page.goto(`/console/e/${bundle.id}/orders/${order.id}`);
  await press(page, "Replace the codes");
  const loseReply = async (route) => {
    await route.fetch();
    await route.fulfill({ status: 400, json: { code: "invalid" } });
  };
  await page.route("**/reissue", loseReply, { times: 1 });
  await press(page, "Replace");
  await page.locator("dialog [role=alert]").filter({ hasText: /./ }).waitFor();
  await press(page, "Replace");
  await see(page, "seat 2: The ticket is offered to someone.");
  await check(page);
  assert.deepEqual(await epochs(), [first + 1, offered, last + 1]);
});

scenario("staff block a lent seat at its date, and extend a reservation", async (device) => {
  const page = await office(device);
  const dates = await createPlays("lear");
  const all = { dates: dates.map(({ id }) => id), seats: [...Array(24).keys()], until: inDays(23) };
  const bundle = await createBundle("Every seat", dates, { bundle: all });
  const path = `/event/${bundle.id}`;
  const hold = await asStaff("POST", `${path}/hold`, { seats: [23], in_person: true });
  await asStaff("POST", `${path}/hold/${hold.id}/reserve`, { name: "Ida", expires_at: inDays(2) });

  await page.goto(`/console/e/${dates[0].id}/seats`);
  await see(page, "lent to a bundle");
  await page.getByText("Select by row and number").click();
  await fill(page, { seats: "1" });
  await press(page, "Select");
  await check(page);
  await press(page, "Block 1 seat");
  await fill(page, { reason: "Broken" });
  await page.keyboard.press("Enter");
  await eventually("the block", async () => (await read(`${path}/sale`)).available === 22);

  await page.goto(`/console/e/${bundle.id}/sell/${hold.id}`);
  await fill(page, { expires_at: inMinutes(60) });
  await press(page, "Extend the deadline");
  await see(page, "Choose a later time");
  await check(page);
  await fill(page, { expires_at: inMinutes(5 * 24 * 60) });
  await press(page, "Extend the deadline");
  await closed(page);
  assert.ok((await read(`${path}/reservation`)).data[0].expires_at > inDays(4));
});
