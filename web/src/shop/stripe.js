// Stripe's Payment Element: loads Stripe.js, shows the form for cards and wallets, and turns it
// into a confirmation token. Card numbers stay in Stripe's frame. The server creates the payment
// intent, with the same options as here.

/**
 * The release of Stripe.js that the pinned `@stripe/stripe-js` describes. The next one, `endive`,
 * has no `paymentMethodTypes`, which must match the `payment_method_types` that the server sends.
 */
const SCRIPT = "https://js.stripe.com/dahlia/stripe.js";
/** How long the script and the form may take to load, in milliseconds. */
const LOAD_MS = 20_000;

/**
 * @typedef {import("@stripe/stripe-js").StripeConstructor} StripeConstructor
 * @typedef {{amount: number, currency: string}} Total
 * @typedef {{token: string} | {error: import("@stripe/stripe-js").StripeError}} Result
 */

/**
 * An amount in Stripe's unit, which is not that of ISO 4217 for three currencies. See
 * `node/src/payments/stripe/amounts.rs`.
 * @param {Total} total
 */
const stripeAmount = ({ amount, currency }) =>
  currency === "MGA" ? amount / 100 : ["ISK", "UGX"].includes(currency) ? amount * 100 : amount;

/** @returns {Promise<StripeConstructor>} */
function loadScript() {
  return new Promise((loaded, failed) => {
    if (window.Stripe) return loaded(window.Stripe);
    const script = Object.assign(document.createElement("script"), { src: SCRIPT });
    script.onload = script.onerror = () => {
      if (window.Stripe) return loaded(window.Stripe);
      script.remove();
      failed(new Error("Stripe.js did not load"));
    };
    document.head.append(script);
  });
}

/**
 * The page's colours and shapes, for Stripe's frame.
 * @param {HTMLElement} node
 * @returns {import("@stripe/stripe-js").Appearance}
 */
function appearance(node) {
  const color = (/** @type {string} */ name) =>
    getComputedStyle(node).getPropertyValue(name).trim();
  return {
    variables: {
      colorPrimary: color("--text"),
      colorText: color("--text"),
      colorTextSecondary: color("--soft"),
      colorTextPlaceholder: color("--soft"),
      colorBackground: color("--paper"),
      colorDanger: color("--signal"),
      borderRadius: "0px",
      fontFamily: "system-ui, sans-serif",
    },
    rules: {
      ".Input": { border: `1px solid ${color("--border")}`, boxShadow: "none" },
      ".Label": { fontWeight: "600" },
    },
  };
}

export class CardForm {
  /**
   * Shows the form in an element, and waits until it is ready.
   * @param {HTMLElement} node
   * @param {{key: string, total: Total, methods: string[], locale: "en" | "de"}} options `key` is
   *   the publishable key
   * @returns {Promise<CardForm>} fails if Stripe cannot be loaded; calling again tries again
   */
  static async mount(node, { key, total, methods, locale }) {
    /** @type {Promise<never>} */
    const late = new Promise((_, failed) =>
      setTimeout(() => failed(new Error("Stripe did not respond")), LOAD_MS),
    );
    const stripe = (await Promise.race([loadScript(), late]))(key, { locale });
    const elements = stripe.elements({
      mode: "payment",
      amount: stripeAmount(total),
      currency: total.currency.toLowerCase(),
      captureMethod: "manual",
      paymentMethodTypes: methods,
      appearance: appearance(node),
    });
    const element = elements.create("payment", {
      layout: "tabs",
      wallets: { applePay: "auto", googlePay: "auto", link: "never" },
    });
    const form = new CardForm(stripe, elements, element, methods);
    element.on("change", () => (form.last = ""));
    const ready = new Promise((done, failed) =>
      element.on("ready", done).on("loaderror", ({ error }) => failed(error)),
    );
    element.mount(node);
    return Promise.race([ready, late]).then(
      () => form,
      (error) => {
        element.destroy();
        // Stripe refuses the whole form if one of its methods is not active for the account.
        if (error.type !== "invalid_request_error" || methods.length === 1) throw error;
        return CardForm.mount(node, { key, total, methods: ["card"], locale });
      },
    );
  }

  /**
   * @param {import("@stripe/stripe-js").Stripe} stripe
   * @param {import("@stripe/stripe-js").StripeElements} elements
   * @param {import("@stripe/stripe-js").StripePaymentElement} element
   * @param {string[]} methods its tokens fit only a payment with the same list
   */
  constructor(stripe, elements, element, methods) {
    this.stripe = stripe;
    this.elements = elements;
    this.element = element;
    this.methods = methods;
    /** The last token, until the input changes. */
    this.last = "";
  }

  /**
   * Changes the amount that wallets show.
   * @param {Total} total
   */
  setTotal(total) {
    this.elements.update({ amount: stripeAmount(total) });
  }

  /**
   * Validates the form and returns a token. Call it directly from the click, or browsers
   * do not open a wallet.
   * @param {boolean} isRetry whether the outcome of the last payment is unknown; it is then
   *   repeated with the same token
   * @param {string} [email] the buyer's address, for Stripe's fraud checks
   * @returns {Promise<Result>}
   */
  async token(isRetry, email) {
    if (isRetry && this.last) return { token: this.last };
    const { error: invalid } = await this.elements.submit();
    if (invalid) return { error: invalid };
    const params = { payment_method_data: { billing_details: { email } } };
    const { error, confirmationToken } = await this.stripe.createConfirmationToken({
      elements: this.elements,
      params,
    });
    if (error) return { error };
    this.last = confirmationToken.id;
    return { token: this.last };
  }
}
