// Faults of the house's account at the payment provider, as buyers and staff see them. They affect
// every event, so these tests have their own cluster.

import { after } from "node:test";

import { ADMIN, startDev } from "./dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { CARDS, continueAsGuest, PAY, typeCard, useStripe } = await import("./buying.mjs");
const { asStaff, buy, createEvent, createPerson, eventually } = await import("./cluster.mjs");
const { logIn } = await import("./devices.mjs");
const { assertAccessible, DESKTOP, PHONE, press, scenario } = await import("./harness.mjs");
const { becomeAdmin, payByCard, see, tab } = await import("./stories/steps.mjs");

/** Sells a seat for 85.00. Returns the order and the provider's id of its captured payment. */
async function sell(event, seat) {
  const { id } = await buy(await createPerson({ isGuest: true }), event, [seat]);
  const { attempts } = await eventually("the capture", async () => {
    const order = await asStaff("GET", `/order/${id}`);
    return order.payment === "captured" && order;
  });
  return { id, payment: attempts[0].provider_id };
}

scenario("refunds wait for the balance, and a disputed one for the bank", async (device) => {
  const page = await device(DESKTOP);
  await becomeAdmin(page, dev);
  const event = await createEvent();
  const [waiting, disputed] = [await sell(event, 0), await sell(event, 1)];
  await dev.control("balance", { currency: "eur", amount: 1000 });
  const phone = await device(PHONE);
  const show = async (path, text, act = async (_page) => {}) => {
    for (const one of [phone, page]) {
      await one.goto(`/console/e/${event.id}${path}`);
      await act(one);
      await see(one, text);
      await assertAccessible(one);
    }
  };
  await logIn(phone, ADMIN, `/console/e/${event.id}`);

  await show("/settings", "Your balance at the payment provider is €10.00.", (one) =>
    press(one, "Cancel the event"),
  );
  await page.fill("dialog input", event.name);
  await press(page, "Cancel the event");
  await page.locator(".state.is-cancelled").waitFor();
  await show("", "Refunds of €170.00 for 2 orders wait for your balance");
  await show(`/orders/${waiting.id}`, "Refund waits for your balance");

  await dev.control("dispute", { payment_intent: disputed.payment, status: "needs_response" });
  await show(`/orders/${disputed.id}`, "may get €85.00 from their bank. Do not pay it.");
  await dev.control("dispute", { payment_intent: disputed.payment, status: "won" });
  await dev.control("balance", { currency: "eur", amount: 17_000 });
  await see(page, "the buyer is still owed €85.00");
  await tab(page, "Overview");
  await press(page, "Send all open refunds again");
  await see(page, "2 of 2 orders are settled.");
});

scenario("open checkouts rebuild their forms when PayPal is refused", async (device) => {
  const event = await createEvent();
  const checkOut = async (size, isPaypalInactive = false) => {
    const page = await device(size);
    await useStripe(page);
    if (isPaypalInactive)
      await page.addInitScript(() => Object.assign(window, { isPaypalInactive: true }));
    await page.goto(`/e/${event.id}/seats`);
    await page.click(".offers .offer");
    await continueAsGuest(page);
    await typeCard(page, CARDS.pays);
    return page;
  };
  const open = [await checkOut(PHONE), await checkOut(DESKTOP)];
  await dev.control("faults", { paypal_inactive: true });
  // Stripe.js knows it before any node does.
  await payByCard(await checkOut(PHONE, true));

  for (const page of open) {
    await page.click(PAY);
    await see(page, "PayPal is not available right now");
    await page.locator(".card-form:not(.is-waiting) iframe[src*='methods=card&']").waitFor();
    await assertAccessible(page);
    await payByCard(page);
  }
});
