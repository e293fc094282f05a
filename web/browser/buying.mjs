// A buyer's steps from the seat page to the payment, in any language, and the stand-in for Stripe.

import { fileURLToPath } from "node:url";

import { newEmail, SANDBOX_URL } from "./cluster.mjs";

/** Stripe's test cards, which the sandbox provider knows. */
export const CARDS = {
  pays: "4242424242424242",
  declined: "4000000000000002",
  asksBank: "4000002760003184",
};

/** Answers with the node's response, with some fields changed. */
const amend = async (route, fields) =>
  route.fulfill({ json: { ...(await (await route.fetch()).json()), ...fields } });

/**
 * Makes a page believe that the cluster pays through Stripe. The stand-in's tokens come from the
 * sandbox, so the payment is real.
 */
export async function useStripe(page) {
  const file = (name) => (route) =>
    route.fulfill({ path: fileURLToPath(new URL(`stripe/${name}`, import.meta.url)) });
  await page.route("https://js.stripe.com/*/stripe.js", file("stripe.js"));
  await page.route("https://js.stripe.com/frame.html?*", file("stripe.html"));
  await page.route("https://js.stripe.com/frame.js", file("stripe-frame.mjs"));
  await page.route("https://api.stripe.com/**", async (route) => {
    await route.fulfill({
      response: await route.fetch({
        url: new URL(new URL(route.request().url()).pathname, SANDBOX_URL).href,
      }),
    });
  });
  await page.route("**/payment/provider", (route) => amend(route, { name: "stripe" }));
}

/**
 * The shortest hold takes two minutes. This makes the page's next look at a hold that has ended say
 * that it has expired.
 */
export const reportExpired = (page) =>
  page.route(/\/hold\/\w+$/, (route) => amend(route, { state: "expired", end_reason: "expired" }), {
    times: 1,
  });

/**
 * Other tests share the provider, so it cannot be slowed down. This shows a payment as queued,
 * until the result is called.
 */
export async function reportQueued(page) {
  let isQueued = true;
  await page.route(/\/hold\/\w+(\/pay)?$/, async (route) => {
    const response = await route.fetch();
    await route.fulfill({
      response,
      json: {
        ...(await response.json()),
        ...(isQueued && { payment: "queued", next_action: undefined }),
      },
    });
  });
  return () => (isQueued = false);
}

const cardField = (page, name) => page.frameLocator(".card-form iframe").locator(`[name=${name}]`);

export async function typeCard(page, number) {
  for (const [name, value] of Object.entries({ number, expiry: "04 / 39", cvc: "123" }))
    await cardField(page, name).fill(value);
}

export const choosePaypal = (page) => cardField(page, "paypal").check();

export const CONTINUE = ".bar > .button";
export const PAY = ".pay-action button.button";

/** Fills the dialog that opens before a guest's first hold. */
export async function typeGuest(page, email = newEmail()) {
  await page.fill("dialog [name=email]", email);
  await page.fill("dialog [name=name]", "Ada Lovelace");
}

/** Goes from a selection to the checkout, or to the reason why not. */
export async function continueAsGuest(page) {
  await page.click(CONTINUE);
  await typeGuest(page);
  await page.click("dialog .button");
}
