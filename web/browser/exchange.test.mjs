// Presales, PayPal and exchanges, in the shop and at the counter.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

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
    await press(page, "Buy in the presale");
    await page.locator(".offers .offer").first().tap();
    await continueAsGuest(page);
    await sees(page, "This code is unknown");
    await page.fill("dialog [name=promo]", "fans");
    await page.tap("dialog .button");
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

    await page.tap(".band-action .button");
    const oldCode = await scan(page);
    await press(page, "Exchange");
    await page.locator("dialog [type=checkbox]").nth(1).uncheck();
    await sees(page, "That costs €2");
    await press(page, "Choose a date and seats");
    await page.tap(`.event-dates a[href="/e/${second.id}"]`);
    await sees(page, "You are exchanging your ticket");
    await press(page, "Choose seats");
    await sees(page, "Exchange: choose 1");
    await page.locator(".offers .offer").first().tap();
    await page.tap(CONTINUE);
    await typeCard(page, CARDS.pays);
    await sees(page, "You pay €55.00 now, and get €38.00 back");
    await page.tap(PAY);
    await sees(page, "Your old ticket is now void.");

    const { version } = await call("GET", `/event/${first.id}`);
    await asStaff(
      "PATCH",
      `/event/${first.id}`,
      { entry: { doors_before_s: 101 * 3600 } },
      version,
    );
    await other.goto(await gateLink(first, "North"));
    await other.locator(".gate-state.good").waitFor();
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

    await begin(await buy(fan, first, [0]), second);
    await sees(page, "Take the full price.");
    // The refund arrives, but its response does not.
    const refunded = new Promise((done) =>
      page.route("**/refund", (route) => route.fetch().then(done)),
    );
    await press(page, "Exchange");
    await refunded;
    await page.reload();
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await press(page, "Refund");
    await sees(page, "€40.00 is refunded");

    const [inCash] = (await asStaff("GET", `/event/${second.id}/order`)).data;
    await begin(inCash, first);
    await sees(page, "Hand back the difference: €15.00");
    await asStaff("POST", `/order/${inCash.id}/refund`, {});
    await press(page, "Exchange");
    await sees(page, "Nothing was sold");
    assert.equal((await asStaff("GET", `/event/${first.id}/sale`)).sold, 0);
  },
);
