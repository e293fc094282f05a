// Staff pages say what happened, and keep what a colleague has set. The API sets each scene.

import assert from "node:assert/strict";

import { check, counter, createBundle, createPlays, inDays, office, read } from "./scenes.mjs";

const { asStaff, buy, createEvent, createPerson, eventually } = await import("../cluster.mjs");
const { gateLink } = await import("../gates.mjs");
const { heading, PHONE, press, scenario } = await import("../harness.mjs");
const { closed, fill, inMinutes, see, tab } = await import("./steps.mjs");

/** What a colleague saves. */
const change = async ({ id }, fields) =>
  asStaff("PATCH", `/event/${id}`, fields, (await read(`/event/${id}`)).version);

async function sellForCash(event, seats) {
  const holds = `/event/${event.id}/hold`;
  const hold = await asStaff("POST", holds, { seats, in_person: true });
  return asStaff("POST", `${holds}/${hold.id}/pay`, { in_person: "cash" });
}

async function holdBestSeat(page, event) {
  await page.goto(`/console/e/${event.id}/sell`);
  await page.getByRole("group", { name: "Best seats" }).getByRole("button").last().click();
  await press(page, "Continue with 1 ticket");
}

const child = (amount) => ({ name: "Child", amount });
const row = (page, text) => page.locator("tbody tr", { hasText: text });

scenario("two people have the settings open, and neither undoes the other", async (device) => {
  const page = await office(device);
  const event = await createEvent({ ticket_types: [child(1000)] });
  const types = async () =>
    (await read(`/event/${event.id}`)).ticket_types.map(({ name, amount }) => [name, amount]);
  await page.goto(`/console/e/${event.id}/settings`);
  await page.locator("summary", { hasText: "Ticket types" }).click();
  await press(page, "Add a disabled visitor’s companion, free");
  await change(event, { ticket_types: [child(1200)] });
  await press(page, "Save changes");
  await see(page, "Saved.");
  assert.deepEqual((await types())[0], ["Child", 1200]);
  assert.equal((await types()).length, 2);

  await fill(page, { "types/0/value": "9", name: "Noon Radio" });
  await change(event, { ticket_types: [child(1100)] });
  await press(page, "Save changes");
  await see(page, "A colleague has changed this");
  assert.match(await page.inputValue('[name="types/0/value"]'), /^11/);
  await check(page);
  await press(page, "Save changes");
  await see(page, "Saved.");
  assert.deepEqual((await types())[0], ["Child", 1100]);
  assert.equal((await read(`/event/${event.id}`)).name, "Noon Radio");

  await press(page, "Write an announcement");
  await fill(page, { announcement: "Doors open late." });
  await change(event, { announcement: "The singer is ill." });
  await page.locator("dialog form .button").click();
  await see(page, "in the meantime, to “The singer is ill.”");
  await page.locator("dialog form .button").click();
  await closed(page);
  assert.equal((await read(`/event/${event.id}`)).announcement, "Doors open late.");

  await row(page, "Front").getByRole("button").click();
  await fill(page, { price: "80", reason: "Too dear" });
  await asStaff("PATCH", `/event/${event.id}/price`, { level: 0, price: 7000, reason: "Cheaper" });
  await press(page, "Correct the price");
  await see(page, "A colleague has changed this");
  assert.match(await page.inputValue("[name=price]"), /^70/);
});

scenario("a change of a code or a gate keeps that of a colleague", async (device) => {
  const page = await office(device);
  const event = await createEvent();
  const path = `/event/${event.id}/promo`;
  await asStaff("POST", path, { code: "LEAKED", percent_bps: 1000 });
  await page.goto(`/console/e/${event.id}/codes`);
  await press(page, "Change");
  await fill(page, { uses_max: "5" });
  await asStaff("PATCH", `${path}/LEAKED`, { active: false, tickets_max: 7 });
  await press(page, "Save");
  await closed(page);
  const { active, uses_max: uses, tickets_max: tickets } = await read(`${path}/LEAKED`);
  assert.deepEqual([active, uses, tickets], [false, 5, 7]);

  const match = await createEvent({ series: "league" });
  await asStaff("POST", `/event/${match.id}/gate`, { name: "North", users: [] });
  await page.goto(`/console/e/${match.id}/door`);
  await press(page, "Change");
  await asStaff("POST", `/event/${match.id}/gate`, { name: "North", sections: ["Stalls"] });
  await press(page, "Save");
  await closed(page);
  assert.deepEqual((await read(`/event/${match.id}/scan`)).gates[0].sections, ["Stalls"]);
});

scenario("codes show their state, and forms refuse in their own words", async (device) => {
  const page = await office(device);
  const event = await createEvent();
  const create = (code, terms) =>
    asStaff("POST", `/event/${event.id}/promo`, { code, percent_bps: 1000, ...terms });
  await create("SPRING", { from: inDays(9) });
  await create("ONCE", { uses_max: 1 });
  await create("ALWAYS", {});
  await buy(await createPerson(), event, { seats: [0], promo: "ONCE" });
  await page.goto(`/console/e/${event.id}/codes`);
  for (const [code, state] of Object.entries({ SPRING: "From", ONCE: "Used up", ALWAYS: "Active" }))
    await row(page, code).getByText(state).waitFor();
  await check(page);

  const german = await office(device, { locale: "de-DE" });
  await german.goto(`/console/e/${event.id}/codes`);
  await press(german, "Code erstellen");
  for (const [values, text] of [
    [{ code: "BEIDES", percent_bps: "10", amount: "5" }, "entweder einen Prozentsatz oder"],
    [{ code: "ONCE", amount: "" }, "hat diesen Code schon"],
    [{ code: "NEU", uses_max: "0" }, "Gib mindestens 1 ein"],
  ]) {
    await fill(german, values);
    await press(german, "Code erstellen");
    await see(german, text);
  }
  await check(german);

  const [last, next] = await Promise.all(
    ["Last", "Next"].map(async (name) => createBundle(name, await createPlays(name))),
  );
  await buy(await createPerson(), last, [0]);
  await page.goto(`/console/e/${next.id}/sell`);
  await page.click(".reservations summary");
  await press(page, "Reserve last season’s seats");
  await fill(page, { from: last.id });
  await fill(page, { expires_at: inMinutes(25 * 24 * 60) });
  await page.locator("dialog form .button").click();
  await see(page, "after the bundle stops selling");
});

scenario("a cash sale whose response is lost shows its receipt", async (device) => {
  const admin = await office(device);
  const event = await createEvent();
  const page = await counter(device);
  const leaveAndReturn = async () => (await tab(page, "Orders"), tab(page, "Box office"));
  const ways = [() => page.reload(), leaveAndReturn, () => press(page, "Release the tickets")];
  for (const [at, goOn] of ways.entries()) {
    await holdBestSeat(page, event);
    await page.route("**/pay", async (route) => (await route.fetch(), route.abort()));
    await page.getByRole("button", { name: /in cash/ }).click();
    await eventually("the sale", async () => (await read(`/event/${event.id}/sale`)).sold > at);
    await goOn();
    await heading(page, "Sold for");
    await see(page, new RegExp(`Order \\w+-${at + 1}$`));
    await page.unrouteAll({ behavior: "ignoreErrors" });
  }

  const receipt = /\w+-3/.exec(await page.locator(".side-panel").innerText())[0];
  await admin.goto("/console/orders");
  await fill(admin, { q: receipt.toLowerCase() });
  await press(admin, "Search");
  await row(admin, receipt).waitFor();
  await check(admin);
});

scenario("a cancelled date of a bundle shows what is owed, wherever staff look", async (device) => {
  const page = await office(device);
  const dates = await createPlays("owed");
  const bundle = await createBundle("Season", dates);
  const orders = [await sellForCash(bundle, [0]), await sellForCash(bundle, [4, 5])];
  const ofDate = (date, { id }) =>
    eventually("the date's order", async () => {
      const { data } = await asStaff("GET", `/event/${date.id}/order?q=${id}`);
      return data[0] && `/console/e/${date.id}/orders/${data[0].id}`;
    });
  await page.goto(await ofDate(dates[0], orders[0]));
  await press(page, "Refund this date");
  await see(page, "€30.00");
  await fill(page, { amount: "25.99" });
  await press(page, "Refund €25.99");
  await see(page, "Refunds in the bundle’s order");
  await row(page, "−€25.99").waitFor();
  await check(page);

  await ofDate(dates[1], orders[1]);
  await asStaff("POST", `/event/${dates[1].id}/cancel`, {});
  await page.goto(`/console/e/${dates[1].id}/overview`);
  await see(page, "0 of 2 orders are settled. 0 are under way, and 2 must be paid by your staff.");
  await see(page, "Your staff owe €90.00");
  await check(page);
  await row(page, "€60.00").getByText(orders[1].receipt).click();
  await press(page, "I have handed back €60.00");
  await see(page, "Handed back at the box office");
  await page.goto(`/console/e/${dates[1].id}/overview`);
  await see(page, "Your staff owe €30.00");

  const seller = await counter(device);
  await holdBestSeat(seller, bundle);
  await see(seller, "One date is cancelled");
  await check(seller);
  await press(seller, "Take €90.00 in cash");
  await see(seller, "Hand back €30.00 now");
  await check(seller);
  await press(seller, "I have handed back €30.00");
  await see(seller, "€30.00 handed back.");
});

scenario("the door's figures agree, and a postponement asks about them", async (device) => {
  const page = await office(device);
  const event = await createEvent({ starts_at: new Date(Date.now() + 1_800_000).toISOString() });
  const ada = await createPerson();
  const { tickets } = await buy(ada, event, [0, 1, 2, 3, 4, 5]);
  const refunded = await sellForCash(event, [9]);
  await asStaff("POST", `/order/${refunded.id}/refund`, {});
  const unnamed = await sellForCash(event, [11]);
  const phone = await device(PHONE);
  await phone.goto(await gateLink(event, "North"));
  for (const ticket of tickets)
    await asStaff("POST", "/scan", { ticket, event: event.id, gate: "North", nonce: ticket });
  for (const ticket of tickets.slice(3))
    await asStaff("POST", `/event/${event.id}/scan/undo`, { ticket });
  await page.goto(`/console/e/${event.id}/door`);
  await see(page, "3 of 7");
  await row(page, "3 entries taken back").getByRole("cell", { name: "3", exact: true }).waitFor();
  await check(page);

  await phone.getByRole("button", { name: "Find by name" }).click();
  await phone.getByRole("searchbox").fill(unnamed.id);
  await see(phone, `Receipt ${unnamed.receipt}`);
  await check(phone);

  await tab(page, "Settings");
  await press(page, "Postpone");
  await see(page, "This affects 2 orders with 7 tickets");
  await fill(page, { starts_at: inMinutes(7 * 24 * 60) });
  await press(page, "Postpone");
  await heading(page, "People have already entered");
  await check(page);
  await press(page, "Used tickets stay used");
  await eventually("the new date", async () => (await read(`/event/${event.id}`)).previous_start);
  assert.equal((await read(`/event/${event.id}/scan`)).admitted, 3);
});
