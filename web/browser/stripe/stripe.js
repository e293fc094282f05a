// A stand-in for Stripe.js, served in its place. It has the calls that the shop makes, typed by
// `@stripe/stripe-js`, and refuses what Stripe's documentation forbids. The card's fields are in a
// frame of another origin, as they are at Stripe.

/**
 * @typedef {import("@stripe/stripe-js").Stripe} RealStripe
 * @typedef {import("@stripe/stripe-js").StripeElements} RealElements
 * @typedef {import("@stripe/stripe-js").StripeElementsOptionsMode} Options
 * @typedef {import("@stripe/stripe-js").StripePaymentElement} RealElement
 */

(() => {
  const ORIGIN = "https://js.stripe.com";
  const misuse = (/** @type {string} */ message) =>
    Object.assign(new Error(message), { name: "IntegrationError" });

  /** @param {number | undefined} amount */
  function checkAmount(amount) {
    if (!Number.isInteger(amount) || Number(amount) <= 0)
      throw misuse("Invalid value for elements(): `amount` must be greater than 0.");
  }

  class PaymentElement {
    /** @param {Record<string, string>} settings for the frame */
    constructor(settings) {
      this.frame = Object.assign(document.createElement("iframe"), {
        title: "Secure payment input frame",
      });
      this.frame.src = `${ORIGIN}/frame.html?${new URLSearchParams(settings)}`;
      Object.assign(this.frame.style, {
        border: "0",
        display: "block",
        width: "100%",
        height: "0",
        colorScheme: "light",
      });
      /** @type {[string, (event: object) => void][]} */
      this.handlers = [];
      this.isReady = false;
      this.isSubmitted = false;
      addEventListener(
        "message",
        ({ source, data }) => source === this.frame.contentWindow && this.receive(data),
      );
    }

    /** @param {{event: string, height: number}} message */
    receive({ event, height, ...rest }) {
      this.frame.style.height = `${height}px`;
      if (event === "ready") this.isReady = true;
      if (event === "change") this.isSubmitted = false;
      for (const [name, handler] of this.handlers)
        if (name === event) handler({ elementType: "payment", ...rest });
    }

    /** @param {"submit" | "token"} request */
    ask(request) {
      // A frame that was removed or moved has lost its input.
      if (!this.isReady || !this.frame.isConnected)
        throw misuse("We could not retrieve data from the specified Element. Is it mounted?");
      const { port1, port2 } = new MessageChannel();
      this.frame.contentWindow?.postMessage(request, ORIGIN, [port2]);
      return new Promise((done) => (port1.onmessage = ({ data }) => done(data)));
    }

    /**
     * @param {string} name
     * @param {(event: object) => void} handler
     */
    on(name, handler) {
      this.handlers.push([name, handler]);
      return this;
    }

    /** @type {RealElement["mount"]} */
    mount = (where) => {
      const node = typeof where === "string" ? document.querySelector(where) : where;
      if (!node?.isConnected)
        throw misuse(
          "Invalid DOM element. Make sure to call mount() with a valid DOM element or selector.",
        );
      if (this.frame.isConnected) throw misuse("This Element is already mounted.");
      node.replaceChildren(this.frame);
    };

    /** @type {RealElement["destroy"]} */
    destroy = () => this.frame.remove();
  }

  class Elements {
    /**
     * @param {Options} options
     * @param {string} key
     */
    constructor(options, key) {
      if (options.mode !== "payment") throw misuse("The stand-in only has the mode `payment`.");
      checkAmount(options.amount);
      if (!/^[a-z]{3}$/.test(options.currency))
        throw misuse("Invalid value for elements(): currency should be a lowercase ISO code.");
      // Stripe refuses the confirmation if these differ from the intent's. The token carries the
      // methods to the sandbox, which compares them.
      const methods = `${options.paymentMethodTypes}`;
      const active = "isPaypalInactive" in window ? "card" : "card,paypal";
      const isLikeIntent =
        options.captureMethod === "manual" && ["card", "card,paypal"].includes(methods);
      if (!isLikeIntent) throw misuse("The options differ from those of the payment intent.");
      const colors = Object.entries(options.appearance?.variables ?? {}).filter(([name]) =>
        name.startsWith("color"),
      );
      for (const [name, value] of colors)
        if (!/^(#|rgb|hsl)/.test(`${value}`)) throw misuse(`Invalid value for ${name}: ${value}`);
      this.settings = { key, methods, active, ...Object.fromEntries(colors) };
      /** @type {PaymentElement | null} */
      this.element = null;
    }

    /** @param {string} type */
    create(type) {
      if (type !== "payment" || this.element)
        throw misuse("Can only create one Element of type payment.");
      return (this.element = new PaymentElement(this.settings));
    }

    /** @type {RealElements["update"]} */
    update = async ({ amount }) => checkAmount(amount);

    /** @type {RealElements["submit"]} */
    submit = async () => {
      if (!this.element) throw misuse("elements.submit() needs a mounted Payment Element.");
      if (!navigator.userActivation.isActive)
        throw misuse(
          "elements.submit() must be called from a user gesture, or wallets do not open.",
        );
      const result = await this.element.ask("submit");
      this.element.isSubmitted = !result.error;
      return result;
    };
  }

  /** @type {RealStripe["createConfirmationToken"]} */
  const createConfirmationToken = async ({ elements, params }) => {
    // Stripe accepts this, but then checks for fraud without the address.
    if (!params?.payment_method_data?.billing_details?.email?.includes("@"))
      throw misuse("The buyer's e-mail address is missing.");
    const element = elements instanceof Elements ? elements.element : null;
    if (!element?.isSubmitted)
      throw misuse("elements.submit() must be called before stripe.createConfirmationToken().");
    element.isSubmitted = false;
    return element.ask("token");
  };

  /** @param {Parameters<import("@stripe/stripe-js").StripeConstructor>} parameters */
  function Stripe(...[key]) {
    if (!key?.startsWith("pk_")) throw misuse("Please call Stripe() with your publishable key.");
    return {
      elements: (/** @type {Options} */ options) => new Elements(options, key),
      createConfirmationToken,
    };
  }

  Object.assign(window, { Stripe });
})();
