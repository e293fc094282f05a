// The states from the seat page to the payment, for the screenshot sheet.

import { CARDS, CONTINUE, PAY, reportExpired, typeCard, typeGuest, useStripe } from "./buying.mjs";
import { buy, createPerson } from "./cluster.mjs";

/**
 * Walks through the states on an event with free seats, and calls `shoot(name)` in
 * each. Leaves no hold.
 */
export async function buyStates(page, shoot, event) {
  const show = async (selector, name) => {
    await page.locator(selector).first().waitFor();
    await shoot(name);
  };
  await useStripe(page);
  await page.goto(`/e/${event.id}/seats`);
  await show(".offers .offer", "seats");
  const sheet = page.locator(".panel-head [aria-expanded]");
  if (await sheet.isVisible()) {
    await sheet.click();
    await shoot("seats-filters");
  }
  await page.click(".offers .offer");
  await shoot("seats-chosen");

  const { seats } = JSON.parse(
    await page.evaluate(
      (key) => sessionStorage[key],
      `boxoffice.selection.${event.id}.${event.layout}`,
    ),
  );
  await buy(await createPerson({ isGuest: true }), event, seats);
  await show(".advice .link", "seats-taken");
  await page.click(".advice .link");
  await page.click(".buy-top button");
  for (const _ of ["section", "row"]) await page.click(".seat-list .offer[aria-disabled=false]");
  await show(".seat-grid", "seat-list");
  await page.click(".buy-top button");

  const isGuest = await page.evaluate(() => !localStorage.getItem("boxoffice.user"));
  await page.click(CONTINUE);
  if (isGuest) {
    await typeGuest(page);
    await shoot("guest-details");
    await page.click("dialog .button");
  }
  await typeCard(page, CARDS.declined);
  await shoot("checkout");
  await page.click(PAY);
  await show(".pay-action .error", "checkout-declined");

  const checkout = page.url();
  await page.goto("/");
  await page.locator(".card").first().waitFor();
  await show(".running", "running-hold");
  await page.click(".running a");
  await page.click(".release");
  await page.waitForURL(`**/e/${event.id}`);
  await reportExpired(page);
  await page.goto(checkout);
  await page.locator(".card-form:not(.is-waiting)").waitFor();
  await show(".pay-action .error", "checkout-time-up");
}
