// A new cluster, and the staff, dates and bundles with which a test of the console begins. Import it
// before all files that read the node's address.

import { after } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

export const dev = await startDev(ADMIN);
after(dev.stop);
const { asStaff, buy, confirmEmail, createEvent, createPerson, eventually, hall } =
  await import("../cluster.mjs");
const { logIn } = await import("../devices.mjs");
const { assertAccessible, DESKTOP, PHONE } = await import("../harness.mjs");
const { becomeAdmin } = await import("./steps.mjs");

export const DAY = 86_400_000;
export const inDays = (days) => new Date(Date.now() + days * DAY).toISOString();
export const read = (path) => asStaff("GET", `${path}?consistency=linearizable`);

let claimed;

/** A page on which the admin is logged in. */
export async function office(device, options) {
  const page = await device(options);
  await (claimed ? logIn(page, ADMIN, "/console") : (claimed = becomeAdmin(page, dev)));
  return page;
}

/** A page on which a new seller is logged in. */
export async function counter(device) {
  const seller = await createPerson({ name: "Sam Seller" });
  await confirmEmail(seller);
  await asStaff("POST", "/staff", { email: seller.email, role: "seller" });
  const page = await device();
  await logIn(page, seller, "/console");
  return page;
}

/** Checks the page at the size of a phone and of a desktop. */
export async function check(page) {
  for (const { viewport } of [PHONE, DESKTOP]) {
    await page.setViewportSize(viewport);
    await assertAccessible(page);
  }
}

/** Dates in one room, a week apart. The first of `fields` also describes the room. */
export async function createDates(first, ...others) {
  const dates = [await createEvent(first)];
  for (const [at, fields] of others.entries()) {
    const copy = { copy_of: dates[0].id, starts_at: inDays(37 + 7 * at), draft: false };
    dates.push(await asStaff("POST", "/event", { ...copy, ...fields }));
  }
  return dates;
}

export const createPlays = (series) =>
  createDates(
    { name: "Hamlet", plan: hall(4, 6), prices: 4000, series },
    { name: "Medea", series: null },
    { name: "Faust", series: null },
  );

/** A bundle for €90 with the first row. */
export async function createBundle(name, dates, more = {}) {
  const bundle = { dates: dates.map(({ id }) => id), seats: [0, 1, 2, 3, 4, 5], until: inDays(23) };
  const event = await asStaff("POST", "/event", { name, prices: 9000, bundle, ...more });
  const phase = async () => (await asStaff("GET", `/event/${event.id}/bundle`)).phase;
  await eventually("the loans", async () => (await phase()) === "selling");
  return event;
}

/** Buys seats of a bundle, and waits until its dates have issued them. */
export async function subscribe(person, bundle, seats) {
  const order = await buy(person, bundle, seats);
  await eventually("the dates' tickets", async () => {
    const { dates } = await asStaff("GET", `/event/${bundle.id}/bundle`);
    return dates.every(({ loan, pending }) => pending === 0 && loan?.issued >= seats.length);
  });
  return order;
}
