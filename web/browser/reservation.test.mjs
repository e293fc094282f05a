// Paying a reservation with its link.

import assert from "node:assert/strict";

import { reportExpired, useStripe } from "./buying.mjs";
import {
  asStaff,
  buy,
  call,
  createEvent,
  createPerson,
  hall,
  newEmail,
  PASSWORD,
} from "./cluster.mjs";
import { assertAccessible, heading, PHONE, press, scenario } from "./harness.mjs";
import { fill, payByCard, see } from "./stories/steps.mjs";

const inHours = (hours) => new Date(Date.now() + hours * 3_600_000).toISOString();

/** Reserves the first two seats, and returns the path of the link. */
async function reserve(event) {
  const path = `/event/${event.id}`;
  const hold = await asStaff("POST", `${path}/hold`, { seats: [0, 1], in_person: true });
  const terms = { name: "Jörg Müller", expires_at: inHours(48) };
  await asStaff("POST", `${path}/hold/${hold.id}/reserve`, terms);
  const { pathname, hash } = new URL((await asStaff("GET", `${path}/reservation`)).data[0].link);
  return pathname + hash;
}

scenario("phone: two people pay a reservation of a sold-out event with a queue", async (device) => {
  const ticket_types = [{ name: "Student", amount: 2000 }];
  const event = await createEvent({ plan: hall(2, 2), ticket_types });
  const link = await reserve(event);
  await buy(await createPerson(), event, [2, 3]);
  const queue = { closes_at: inHours(1), active_max: 9, rate_max: 9 };
  await asStaff("POST", `/event/${event.id}/queue`, queue);

  const guest = await device(PHONE);
  await useStripe(guest);
  await guest.goto(link);
  await see(guest, "€170.00");
  assert.equal(new URL(guest.url()).hash, "#reservation");
  assert.doesNotMatch(await guest.innerText("main"), /Müller|Sold out|queue/);
  await guest.getByLabel("seat 2").uncheck();
  await guest.reload();
  await see(guest, "stay reserved");
  await fill(guest, { email: newEmail(), name: "Ada Lovelace" });
  await assertAccessible(guest);
  await press(guest, "Continue to payment");
  await guest.locator(".types select").selectOption({ index: 1 });
  await see(guest, "Pay €20.00");
  await assertAccessible(guest);
  await payByCard(guest);

  const friend = await createPerson();
  const page = await device();
  await useStripe(page);
  await page.goto(link);
  await press(page, "Log in");
  await heading(page, "Log in");
  await fill(page, { email: friend.email, password: PASSWORD });
  await page.keyboard.press("Enter");
  await see(page, "Row 1, seat 2");
  await see(page, friend.email);
  await assertAccessible(page);
  await press(page, "Continue to payment");
  await press(page, "Back to the reservation");
  await reportExpired(page);
  await press(page, "Continue to payment");
  await press(page, "Hold it again");
  await see(page, "Pay €85.00");
  await payByCard(page);

  await guest.goto(link);
  await heading(guest, "This reservation is no longer open");
  await assertAccessible(guest);
});

scenario("the link of a reservation says why it cannot be paid", async (device) => {
  const event = await createEvent();
  const link = await reserve(event);
  const page = await device({ ...PHONE, locale: "de-DE" });
  await asStaff("POST", `/event/${event.id}/pause`, {});
  await page.goto(link);
  await heading(page, "Der Verkauf pausiert");
  await assertAccessible(page);
  await asStaff("POST", `/event/${event.id}/resume`, {});
  await heading(page, "Deine Reservierung");

  const { token } = await createPerson();
  const body = { seats: [0], reservation_link: link.split("=")[1] };
  const hold = await call("POST", `/event/${event.id}/hold`, { body, token });
  await fetch(new URL(`/event/${event.id}/hold/${hold.id}/pay`, page.url()), {
    method: "POST",
    headers: {
      Authorization: `Bearer ${token}`,
      "Content-Type": "application/json",
      "Idempotency-Key": hold.id,
    },
    body: JSON.stringify({ payment_method: "pm_test_3ds" }),
  });
  await fill(page, { email: newEmail(), name: "Emmy Noether" });
  await page.keyboard.press("Enter");
  await see(page, "läuft gerade eine Zahlung");
  await assertAccessible(page);

  // An expired reservation is released at once, unless it has a hold.
  const json = { code: "wrong_state", reason: "reservation_expired" };
  await page.route("**/reservation/lookup", (route) => route.fulfill({ status: 409, json }));
  await page.reload();
  await heading(page, "Diese Reservierung ist abgelaufen");
});

scenario(
  "a link is paid after the sale is closed, and says when its price ends",
  async (device) => {
    const event = await createEvent();
    const tiers = [{ price: 7000, until: inHours(24) }, { price: 12_000 }];
    const change = { level: 0, policy: { type: "tiers", tiers }, reason: "Early birds" };
    await asStaff("PATCH", `/event/${event.id}/price`, change);
    const link = await reserve(event);
    await asStaff("POST", `/event/${event.id}/close`, {});

    const page = await device(PHONE);
    await useStripe(page);
    await page.goto(link);
    await see(page, "These prices apply until");
    await fill(page, { email: newEmail(), name: "Ada Lovelace" });
    await assertAccessible(page);
    await reportExpired(page);
    await press(page, "Continue to payment");
    await press(page, "Hold them again");
    await see(page, "Pay €140.00");
    await assertAccessible(page);
    await payByCard(page);
  },
);
