// The tray next to the map: the selection, the hold, the payment and the order.

import { announce, fill, h, icon } from "../dom.js";
import { announcement, countdown, dateParts, money, placeText, plural, refundText, saleText, untilOpen } from "../format.js";
import { paymentMethods } from "../payment.js";

/** Maximum number of seats for "best available". */
const BEST_MAX = 8;

export class Tray {
  /** @param {any} owner the event's view */
  constructor(owner) {
    this.owner = owner;
    this.quantity = 2;
    /** The name of the payment provider, once it is known. @type {string | null} */
    this.provider = null;
    this.asking = false;
    /** The chosen payment method. */
    this.method = "";
    /** The highest price of a seat from the waiting list, in minor units; empty = any. */
    this.maxPrice = "";
    this.isSoldOut = false;
    this.left = Infinity;
    this.phase = "";
    this.node = h("aside", { class: "tray", "aria-label": "Your seats" });
  }

  draw() {
    const { checkout } = this.owner;
    this.isSoldOut = this.owner.isSoldOut();
    const focus = document.activeElement?.id;
    const parts = {
      choosing: () => this.choosing(false),
      holding: () => this.choosing(true),
      held: () => this.held(false),
      paying: () => this.held(true),
      pending: () => this.held(true),
      done: () => this.done(),
    };
    fill(this.node, parts[/** @type {keyof typeof parts} */ (checkout.phase)]());
    this.node.dataset.phase = checkout.phase;
    this.node.dataset.empty = String(checkout.phase === "choosing" && checkout.quantity() === 0);
    if (focus && this.node.querySelector(`#${CSS.escape(focus)}`)) document.getElementById(focus)?.focus();
    if (this.phase !== checkout.phase) this.entered(checkout.phase);
    this.phase = checkout.phase;
    this.tick();
  }

  /** @param {string} phase */
  entered(phase) {
    if (phase === "held" && this.phase !== "paying" && this.phase !== "pending") {
      this.left = Infinity;
      announce(`Your seats are held. You have ${this.clock().spoken} to check out.`);
    }
    if (phase === "done") announce("Payment complete. Your order is confirmed.");
    if (["held", "done"].includes(phase) && this.phase) /** @type {HTMLElement | null} */ (this.node.querySelector("h2"))?.focus();
  }

  /** The current error or status message, if there is one. */
  notice() {
    const { notice, phase } = this.owner.checkout;
    if (!notice) return null;
    const calm = ["holding", "paying", "pending"].includes(phase);
    return h("p", { class: calm ? "notice" : "notice error", role: calm ? "status" : "alert" }, notice);
  }

  /** @param {boolean} busy */
  choosing(busy) {
    const { owner } = this;
    const { checkout, model } = owner;
    if (!checkout.isOpen()) return this.closed();
    if (owner.event.sale?.queue && !checkout.pass()) return [h("h2", { tabindex: "-1" }, "This event has a queue"), this.notice(), this.waitlist(), this.queue()];
    const quantity = checkout.quantity();
    const total = owner.prices.total(model, checkout.chosen, checkout.areas);
    const hold = h(
      "button",
      { type: "button", id: "hold", class: "button primary wide", disabled: busy, onclick: () => owner.asUser(() => checkout.holdChosen(total)) },
      busy ? "Holding your seats ..." : `Hold ${plural(quantity, "ticket")} · ${money(total)}`,
    );
    return [
      h("h2", { tabindex: "-1" }, "Your seats"),
      this.notice(),
      quantity > 0
        ? [h("ul", { class: "picked" }, [...checkout.chosen].map((seat) => this.pickedSeat(seat, busy)), [...checkout.areas].map(([area, places]) => this.pickedArea(area, places))), hold]
        : !this.isSoldOut && h("p", { class: "hint" }, "Select seats on the map, or let us find the best available."),
      quantity > 0 && h("button", { type: "button", class: "link", disabled: busy, onclick: () => checkout.clear() }, "Clear selection"),
      quantity === 0 && this.waitlist(),
      quantity === 0 && this.best(busy),
      quantity === 0 && this.areas(),
      this.promo(busy),
      quantity > 0 && h("p", { class: "hint" }, "Your time to check out starts when you hold the seats."),
    ];
  }

  /** The message while the event is not on sale. */
  closed() {
    const { event } = this.owner;
    const state = this.owner.state();
    const queue = event.sale?.queue && !["closed", "cancelled"].includes(state) && this.queue();
    if (state !== "scheduled") return [h("h2", { tabindex: "-1" }, saleText({ ...event.sale, state }).text), this.notice(), queue];
    const when = dateParts(event.on_sale_at, Intl.DateTimeFormat().resolvedOptions().timeZone);
    return [
      h("h2", { tabindex: "-1" }, "Tickets go on sale ", h("span", { class: "opens" }, this.opens())),
      h("p", { class: "hint" }, `${when.long}, your local time. This page updates automatically.`),
      queue,
    ];
  }

  /** The way to the waiting page. */
  queue() {
    return [
      h("p", { class: "hint" }, "Join the queue now, and choose your seats when it is your turn. Your place is kept if you close the page."),
      h("a", { id: "queue", class: "button primary wide", href: `/event/${this.owner.event.id}/wait` }, "Go to the queue"),
    ];
  }

  /** The waiting list, if no ordinary seats are left. */
  waitlist() {
    const { owner } = this;
    const { waiting } = owner.checkout;
    if (!this.isSoldOut) return null;
    const amounts = [...new Set(owner.prices.list.map((/** @type {any} */ line) => line.price.amount))].sort((a, b) => b - a);
    const option = (/** @type {any} */ value, /** @type {string} */ text) => h("option", { value, selected: String(value) === this.maxPrice }, text);
    const price = h(
      "select",
      { id: "wait-price", onchange: (/** @type {any} */ event) => (this.maxPrice = event.target.value) },
      option("", "Any price"),
      amounts.slice(1).map((amount) => option(amount, `Up to ${money({ amount, ...owner.prices.unit })}`)),
    );
    return h(
      "div",
      { class: "best", role: "group", "aria-label": "Waiting list" },
      h("h3", null, "Waiting list"),
      stepper("wait", this.quantity, "tickets", (by) => this.count(by)),
      amounts.length > 1 && h("label", { class: "field" }, h("span", null, "Price of a ticket"), price),
      h("button", { type: "button", id: "wait", class: "button primary wide", onclick: () => this.wait() }, waiting ? "Change what I wait for" : "Join the waiting list"),
      waiting?.position
        ? h("p", { class: "notice", role: "status" }, `You are on the waiting list for ${plural(waiting.quantity, "ticket")}. Your position: ${waiting.position}.`)
        : h("p", { class: "hint" }, "When tickets come back, we hold them for the first person on the list, and send an e-mail. You then have 30 minutes to buy."),
    );
  }

  /** Joins the waiting list, which needs an account. */
  async wait() {
    const { app, checkout } = this.owner;
    if (!(await app.logIn())) return;
    if (app.session.user?.role === "guest") return checkout.tell("Guests cannot join the waiting list. Log out, then create an account.");
    await checkout.joinWaitlist({ quantity: this.quantity, ...(this.maxPrice ? { max_price: Number(this.maxPrice) } : {}) });
  }

  /** Changes the number of tickets to look for. @param {number} by */
  count(by) {
    this.quantity = Math.min(this.owner.event.per_user_limit || BEST_MAX, BEST_MAX, Math.max(1, this.quantity + by));
    this.draw();
  }

  opens() {
    return untilOpen(this.owner.event.on_sale_at, this.owner.app.api.now());
  }

  /** The input for a promo code. @param {boolean} busy */
  promo(busy) {
    const { checkout } = this.owner;
    const write = (/** @type {Event} */ event) => (checkout.promo = /** @type {HTMLInputElement} */ (event.target).value);
    const input = h("input", { id: "promo", name: "promo", type: "text", maxlength: 40, autocomplete: "off", disabled: busy, value: checkout.promo, oninput: write });
    return h("label", { class: "field" }, h("span", null, "Promo code (optional)"), input);
  }

  /** @param {boolean} busy */
  best(busy) {
    const { owner } = this;
    if (owner.model.count === 0) return null;
    return h(
      "div",
      { class: "best", role: "group", "aria-label": "Best available" },
      h("h3", null, "Best available"),
      stepper("best", this.quantity, "seats", (by) => this.count(by)),
      h(
        "button",
        { type: "button", id: "best", class: "button primary wide", disabled: busy, onclick: () => owner.asUser(() => owner.checkout.holdBest(this.quantity)) },
        busy ? "Finding seats ..." : `Hold the best ${plural(this.quantity, "seat")}`,
      ),
      h("p", { class: "hint" }, "Seats together, as close to the stage or pitch as possible."),
    );
  }

  areas() {
    const { model, areaFree, prices, checkout } = this.owner;
    if (model.areas.length === 0) return null;
    return h(
      "div",
      { class: "best" },
      h("h3", null, "General admission"),
      model.areas.map((/** @type {any} */ area, /** @type {number} */ index) => {
        const free = areaFree.get(area.name) ?? area.capacity;
        return h(
          "button",
          { type: "button", class: "line", disabled: free === 0, onclick: () => checkout.setArea(index, 1) },
          h("i", { style: { background: model.levels[area.level]?.color }, "aria-hidden": "true" }),
          h("span", { class: "linename" }, area.name),
          h("span", { class: "linefree" }, free === 0 ? "sold out" : `${free} left`),
          h("span", { class: "lineprice" }, money(prices.of(area.level))),
          icon("plus"),
        );
      }),
    );
  }

  /** @param {number} seat @param {boolean} busy */
  pickedSeat(seat, busy) {
    const { model, prices, checkout } = this.owner;
    const level = model.level[seat];
    return h(
      "li",
      null,
      h("i", { style: { background: model.levels[level]?.color }, "aria-hidden": "true" }),
      h("span", { class: "pickedname" }, placeText(model.place(seat)), h("small", null, model.levels[level]?.name ?? "")),
      h("b", null, money(prices.of(level))),
      h("button", { type: "button", class: "plain", disabled: busy, "aria-label": `Remove ${model.label(seat)}`, onclick: () => checkout.toggle(seat) }, icon("close")),
    );
  }

  /** @param {number} index @param {number} places */
  pickedArea(index, places) {
    const { model, prices, checkout } = this.owner;
    const area = model.areas[index];
    const price = prices.of(area.level);
    return h(
      "li",
      null,
      h("i", { style: { background: model.levels[area.level]?.color }, "aria-hidden": "true" }),
      h("span", { class: "pickedname" }, area.name, h("small", null, money(price))),
      stepper(`area${index}`, places, `tickets for ${area.name}`, (by) => checkout.setArea(index, places + by)),
    );
  }

  /** @param {boolean} busy */
  held(busy) {
    const { owner } = this;
    const { checkout } = owner;
    const { hold } = checkout;
    const words = { held: `Buy now · ${money(hold.total)}`, paying: "Processing ...", pending: "Waiting for your bank ..." };
    const pending = checkout.phase === "pending";
    const atBank = checkout.bankPage() !== null;
    const free = hold.total?.amount === 0;
    if (!free) this.findProvider();
    const { methods, hint } = paymentMethods(this.provider);
    if (!methods.some(({ token }) => token === this.method)) this.method = methods[0]?.token ?? "";
    const blocked = (busy && !atBank) || (!free && methods.length === 0);
    return [
      h("h2", { tabindex: "-1" }, "Your seats are held"),
      !pending && h("p", { class: "clock", role: "timer" }, h("b", null, this.clock().text), h("span", null, " left to check out")),
      this.notice(),
      checkout.bankPage() && h("a", { id: "bank", class: "button primary wide", href: checkout.bankPage(), target: "_blank", rel: "noopener noreferrer" }, "Confirm with your bank"),
      h("ul", { class: "picked" }, this.places(hold)),
      hold.discount?.amount > 0 && h("p", { class: "total" }, h("span", null, `Promo code ${hold.promo}`), h("b", null, `−${money(hold.discount)}`)),
      h("p", { class: "total" }, h("span", null, "Total"), h("b", null, money(hold.total))),
      !free && owner.event.refunds && h("p", { class: "hint" }, refundText(owner.event.refunds, owner.event.time_zone, owner.app.api.now())),
      h("form", { class: "pay", onsubmit: (/** @type {Event} */ event) => (event.preventDefault(), checkout.pay(this.method)) }, !free && this.methods(busy && !atBank, methods, hint), h("button", { type: "submit", id: "pay", class: atBank ? "button wide" : "button primary wide", disabled: blocked }, atBank ? "Pay with this card instead" : words[/** @type {keyof typeof words} */ (checkout.phase)])),
      h("button", { type: "button", class: "link", disabled: busy && !atBank, onclick: () => checkout.release() }, "Release seats"),
    ];
  }

  /** Asks the server for its payment provider, unless it is known. After a failure, the next redraw asks again. */
  async findProvider() {
    if (this.provider !== null || this.asking) return;
    this.asking = true;
    try {
      this.provider = (await this.owner.app.api.get("/payment/provider")).name;
      this.draw();
    } catch {
      // The hint still says that the methods are loading.
    } finally {
      this.asking = false;
    }
  }

  /** @param {boolean} busy @param {import("../payment.js").Method[]} methods @param {string} hint */
  methods(busy, methods, hint) {
    return h(
      "fieldset",
      { disabled: busy },
      h("legend", null, "Pay with"),
      methods.map(({ token, name, note }) =>
        h(
          "label",
          { class: "method" },
          h("input", { type: "radio", name: "method", id: token, value: token, checked: this.method === token, onchange: () => (this.method = token) }),
          h("span", null, name, h("small", null, note)),
        ),
      ),
      h("p", { class: "hint" }, hint),
    );
  }

  /** The places of a hold or an order. @param {any} hold */
  places(hold) {
    const { model } = this.owner;
    const seats = (hold.seats ?? []).map((/** @type {any} */ one) => {
      const seat = model.find(typeof one === "object" ? (one.index ?? one.seat) : one);
      if (seat < 0) return null;
      return h("li", null, h("i", { style: { background: model.levels[model.level[seat]]?.color }, "aria-hidden": "true" }), h("span", { class: "pickedname" }, placeText(model.place(seat)), h("small", null, model.levels[model.level[seat]]?.name ?? "")));
    });
    const areas = (hold.areas ?? []).map((/** @type {any} */ one) =>
      h("li", null, h("span", { class: "pickedname" }, one.area ?? one.name), h("b", null, `× ${one.quantity}`)),
    );
    return [...seats, ...areas];
  }

  done() {
    const { checkout } = this.owner;
    const { order } = checkout;
    return [
      h("div", { class: "success", "aria-hidden": "true" }, icon("check")),
      h("h2", { tabindex: "-1", class: "centre" }, "You're going!"),
      h("p", { class: "hint centre" }, order.receipt ? `Total: ${money(order.total)}. Receipt number: ${order.receipt}.` : `Total: ${money(order.total)}.`),
      h("ul", { class: "picked" }, this.places(order)),
      this.mailedTo(),
      h("a", { class: "button primary wide", href: "#/tickets" }, "View my tickets"),
      h("button", { type: "button", class: "link", onclick: () => checkout.again() }, "Buy more tickets"),
    ];
  }

  /** Shows the address that a guest's tickets are sent to, and lets the guest correct it. */
  mailedTo() {
    const { session } = this.owner.app;
    if (session.user?.role !== "guest") return null;
    const said = h("p", { class: "hint", role: "status" }, `We are sending your tickets to ${session.user.email}.`);
    const input = h("input", { id: "correct-email", name: "email", type: "email", autocomplete: "email", required: true });
    const correct = async (/** @type {Event} */ event) => {
      event.preventDefault();
      try {
        await session.correctEmail(input.value);
        said.textContent = `We are sending your tickets to ${input.value}.`;
        form.hidden = true;
      } catch (error) {
        said.textContent = error instanceof Error ? error.message : String(error);
      }
    };
    const form = h(
      "form",
      { class: "correct", hidden: true, onsubmit: correct },
      h("label", { class: "field" }, h("span", null, "Correct e-mail address"), input),
      h("button", { type: "submit", class: "button" }, "Send tickets"),
    );
    const open = () => {
      form.hidden = !form.hidden;
      if (!form.hidden) input.focus();
    };
    return [said, h("button", { type: "button", class: "link", id: "wrong-address", onclick: open }, "Wrong address?"), form];
  }

  clock() {
    const { checkout, app } = this.owner;
    return countdown(Date.parse(checkout.hold?.expires_at ?? ""), app.api.now());
  }

  /** Updates the countdowns. Called every 250 ms. */
  tick() {
    const { checkout } = this.owner;
    const opens = this.node.querySelector(".opens");
    if (opens) opens.textContent = this.opens();
    const clock = this.node.querySelector(".clock");
    if (!clock || !checkout.hold) return;
    const now = this.clock();
    if (Number.isNaN(now.seconds)) return;
    clock.querySelector("b").textContent = now.text;
    clock.classList.toggle("late", now.seconds <= 60);
    if (announcement(this.left, now.seconds) !== null) announce(`${now.spoken} left to check out.`);
    this.left = now.seconds;
    if (now.over && checkout.phase === "held") checkout.expired();
  }
}

/** @param {string} id @param {number} value @param {string} what @param {(by: number) => void} step */
function stepper(id, value, what, step) {
  return h(
    "div",
    { class: "stepper" },
    h("button", { type: "button", id: `${id}-less`, "aria-label": `Fewer ${what}`, onclick: () => step(-1) }, icon("minus")),
    h("output", { "aria-live": "polite" }, value),
    h("button", { type: "button", id: `${id}-more`, "aria-label": `More ${what}`, onclick: () => step(1) }, icon("plus")),
  );
}
