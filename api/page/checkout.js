// The checkout of one event: select, hold, pay. Does not use the DOM. Calls `changed` after each change.

import { ApiError, explain, newKey } from "./api.js";
import { FREE } from "./map/state.js";

/**
 * @typedef {"choosing" | "holding" | "held" | "paying" | "pending" | "done"} Phase
 * @typedef {{seat: number, state: number}} Conflict
 * @typedef {{seats: number[], total: any}} Alternative
 * @typedef {{getItem(key: string): string | null, setItem(key: string, value: string): void, removeItem(key: string): void}} Store
 */

/** States in which a hold can still be paid. */
const ALIVE = ["active", "expiring", "paying"];

/** The place in a store of an event's hold, as `{hold, intent}`. @param {string} event */
export const holdPlace = (event) => `boxoffice.hold.${event}`;

export class Checkout {
  /**
   * @param {import("./api.js").Api} api
   * @param {string} event id
   * @param {import("./map/model.js").SeatModel} model
   * @param {import("./map/state.js").SeatStates} seats
   * @param {Store} store survives a reload
   * @param {number} limit maximum number of tickets per person; 0 = no limit
   */
  constructor(api, event, model, seats, store, limit = 0) {
    this.api = api;
    this.event = event;
    this.model = model;
    this.seats = seats;
    this.store = store;
    this.limit = limit;
    this.place = holdPlace(event);
    /** What the waiting page stores: the person's `pass`, `place` and `session` in the event's queue. */
    this.queue = `boxoffice.queue.${event}`;
    /** @type {Phase} */
    this.phase = "choosing";
    /** @type {Set<number>} */
    this.chosen = new Set();
    /** Number of selected places in areas, by area index. @type {Map<number, number>} */
    this.areas = new Map();
    /** The promo code, as typed. */
    this.promo = "";
    /** The sale round of the seat map; empty if it has none. */
    this.round = "";
    /** @type {any} */
    this.hold = null;
    /** @type {any} */
    this.order = null;
    /** The user's entry in the waiting list, once they have joined it. @type {any} */
    this.waiting = null;
    /** The message for the user, or empty. @type {string} */
    this.notice = "";
    /** The last request, until its outcome is known. A retry uses the same key. @type {{body: string, key: string} | null} */
    this.intent = null;
    /** Whether the last hold was refused because of a price change. */
    this.repriced = false;
    /** Whether seats can be held now. @type {() => boolean} */
    this.isOpen = () => true;
    /** @type {() => void} */
    this.changed = () => {};
    /** @type {(conflicts: Conflict[], alternative: Alternative | null) => void} */
    this.conflicted = () => {};
  }

  /** The pass of the time in which the buyer can hold seats, if they entered from the event's queue. @returns {string | undefined} */
  pass() {
    return JSON.parse(this.store.getItem(this.queue) ?? "{}").session?.pass;
  }

  /** Forgets what the waiting page stored. @param {...string} parts */
  leaveQueue(...parts) {
    const own = JSON.parse(this.store.getItem(this.queue) ?? "{}");
    if (!own.session) return;
    for (const part of parts) delete own[part];
    this.store.setItem(this.queue, JSON.stringify(own));
  }

  /** Indexes of the held seats. @returns {number[]} */
  heldSeats() {
    return (this.hold?.seats ?? []).map((/** @type {any} */ one) => this.model.find(seatKey(one))).filter((/** @type {number} */ seat) => seat >= 0);
  }

  /** Number of selected seats and places. */
  quantity() {
    return this.chosen.size + [...this.areas.values()].reduce((sum, quantity) => sum + quantity, 0);
  }

  /** Selects or deselects a seat. @param {number} seat @returns {boolean} whether anything changed */
  toggle(seat) {
    if (this.phase !== "choosing" || !this.isOpen()) return false;
    if (!this.chosen.delete(seat)) {
      if (this.seats.states[seat] !== FREE || this.full()) return false;
      this.chosen.add(seat);
    }
    this.notice = "";
    this.changed();
    return true;
  }

  /** Whether the ticket limit is reached. If so, shows a message. */
  full() {
    if (this.limit === 0 || this.quantity() < this.limit) return false;
    this.tell(`The limit for this event is ${this.limit} tickets per person.`);
    return true;
  }

  /** @param {number} area @param {number} quantity */
  setArea(area, quantity) {
    if (quantity > (this.areas.get(area) ?? 0) && this.full()) return;
    if (quantity > 0) this.areas.set(area, quantity);
    else this.areas.delete(area);
    this.notice = "";
    this.changed();
  }

  clear() {
    this.chosen.clear();
    this.areas.clear();
    this.notice = "";
    this.changed();
  }

  /**
   * Removes seats from the selection that another buyer took.
   * @param {number[]} changed
   */
  sawChanges(changed) {
    if (this.phase !== "choosing") return;
    const lost = changed.filter((seat) => this.chosen.has(seat) && this.seats.states[seat] !== FREE);
    if (lost.length > 0) this.lose(lost.map((seat) => ({ seat, state: this.seats.states[seat] })), null);
  }

  /** @param {Conflict[]} conflicts @param {Alternative | null} alternative */
  lose(conflicts, alternative) {
    for (const { seat } of conflicts) this.chosen.delete(seat);
    if (!alternative && conflicts.length === 1) {
      const { seat } = conflicts[0];
      const other = this.model.nextBest(seat, (at) => this.seats.states[at] === FREE && !this.chosen.has(at));
      if (other >= 0) alternative = { seats: [...this.chosen, other], total: null };
    }
    this.conflicted(conflicts, alternative);
    this.changed();
  }

  /** Selects a proposed alternative. @param {Alternative} alternative */
  take(alternative) {
    if (this.phase !== "choosing") return;
    this.chosen = new Set(alternative.seats.filter((seat) => this.seats.states[seat] === FREE));
    this.notice = "";
    this.changed();
  }

  /**
   * Holds the selection.
   * @param {import("./format.js").Money} [expected] the total that was shown
   */
  holdChosen(expected) {
    const body = {};
    if (this.chosen.size > 0) Object.assign(body, { seats: [...this.chosen].sort((a, b) => a - b) });
    const areas = [...this.areas].map(([area, quantity]) => ({ area, quantity }));
    if (areas.length > 0) Object.assign(body, { areas });
    if (expected) Object.assign(body, { expect_total: expected });
    return this.holdWith(body);
  }

  /** Holds the best available seats. @param {number} quantity @param {{section?: string}} [filter] */
  holdBest(quantity, filter = {}) {
    return this.holdWith({ best: { quantity, ...filter } });
  }

  /** @param {any} body */
  async holdWith(body) {
    if (this.phase !== "choosing") return;
    const promo = this.promo.trim();
    if (promo) body = { ...body, promo };
    this.repriced = false;
    this.enter("holding");
    try {
      const hold = await this.sendHold(body);
      this.intent = null;
      this.chosen.clear();
      this.areas.clear();
      this.promo = "";
      this.keep(hold);
      this.enter("held");
    } catch (error) {
      this.refused(error);
      this.enter("choosing", error instanceof Error ? error.message : String(error));
    }
  }

  /**
   * Sends a hold in the sale round that the page knows. If seats are on sale in a newer one, sends another hold for that.
   * @param {any} body
   * @returns {Promise<any>}
   */
  async sendHold(body) {
    const named = this.round ? { ...body, sale_round: this.round } : body;
    const options = { key: this.keyFor(named), pass: this.pass(), onRetry: (/** @type {string} */ text) => this.tell(text) };
    try {
      return await this.api.post(`/event/${this.event}/hold`, named, options);
    } catch (error) {
      const next = error instanceof ApiError && error.code === "sale_round_changed" ? error.problem.sale_round : this.round;
      if (next === this.round) throw error;
      this.round = next;
      return this.sendHold(body);
    }
  }

  /**
   * Joins the event's waiting list, with the user's place in the queue if there was one.
   * @param {{quantity: number, max_price?: number}} wanted
   * @param {string} [pass]
   * @returns {Promise<any>}
   */
  async joinWaitlist(wanted, pass = JSON.parse(this.store.getItem(this.queue) ?? "{}").pass) {
    try {
      const options = { key: this.keyFor(wanted), pass, onRetry: (/** @type {string} */ text) => this.tell(text) };
      this.waiting = await this.api.post(`/event/${this.event}/waitlist`, wanted, options);
      this.intent = null;
      this.tell("");
    } catch (error) {
      if (error instanceof ApiError && !error.unknown) this.intent = null;
      // The place in the queue belongs to another account.
      if (pass && error instanceof ApiError && error.problem.errors?.[0]?.code === "other_person") return this.joinWaitlist(wanted, "");
      this.tell(error instanceof Error ? error.message : String(error));
    }
  }

  /** Handles a refused hold. Removes the conflicting seats from the selection. @param {unknown} error */
  refused(error) {
    if (!(error instanceof ApiError) || error.unknown) return;
    this.intent = null;
    this.repriced = error.code === "price_changed";
    if (error.code === "admission_required") this.leaveQueue("session");
    if (error.code !== "seat_unavailable") return;
    const conflicts = (error.problem.conflicts ?? [])
      .map((/** @type {any} */ one) => ({ seat: this.model.find(seatKey(one)), state: one.state }))
      .filter((/** @type {Conflict} */ one) => one.seat >= 0);
    const first = (error.problem.alternatives ?? [])[0];
    const alternative = first && { seats: first.seats.map((/** @type {any} */ one) => this.model.find(seatKey(one))), total: first.total ?? null };
    this.lose(conflicts, alternative ?? null);
  }

  /** Releases the hold. Also cancels a payment that waits for confirmation at the bank. */
  async release() {
    if (!this.hold || (this.phase !== "held" && !this.bankPage())) return;
    const { id } = this.hold;
    try {
      await this.api.request("DELETE", `/event/${this.event}/hold/${id}`, { key: newKey() });
      this.drop("");
    } catch (error) {
      if (error instanceof ApiError && [404, 410].includes(error.status)) this.drop("");
      else this.tell(error instanceof Error ? error.message : String(error));
    }
  }

  /** Pays the hold. Replaces a payment that waits for confirmation at the bank. @param {string} method a token of the payment provider */
  async pay(method) {
    if (!this.hold || (this.phase !== "held" && !this.bankPage())) return;
    const body = { payment_method: method };
    this.enter("paying");
    try {
      const path = `/event/${this.event}/hold/${this.hold.id}/pay`;
      const key = this.keyFor({ pay: this.hold.id, method });
      const answer = await this.api.post(path, body, { key, onRetry: (text) => this.tell(text) });
      this.intent = null;
      if (answer.$status === 202) {
        this.keep({ ...this.hold, ...answer });
        this.wait();
      } else this.finish(answer);
    } catch (error) {
      if (error instanceof ApiError && error.code === "payment_in_progress") return this.wait();
      if (error instanceof ApiError && !error.unknown) this.intent = null;
      const message = error instanceof Error ? error.message : String(error);
      if (error instanceof ApiError && (error.status === 410 || error.status === 404)) return this.drop(message);
      const hold = error instanceof ApiError ? error.problem.hold : null;
      if (hold && !ALIVE.includes(hold.state)) return this.drop("Your card was declined and your seats were released. Select seats again.");
      // The hold may have more time now.
      if (hold) this.keep(hold);
      this.enter("held", message);
    }
  }

  /** Polls the hold until the payment has succeeded or failed. */
  async wait() {
    this.phase = "pending";
    this.enter("pending", this.waitingFor());
    while (this.phase === "pending" && this.hold) {
      await this.api.sleep(1000);
      await this.look();
    }
  }

  /** The message while a payment is pending. */
  waitingFor() {
    return this.bankPage() ? "Your bank asks you to confirm this payment." : "Waiting for your bank. Your seats stay held until it responds.";
  }

  /** The bank's page to confirm the payment (3-D Secure); null if there is none. @returns {string | null} */
  bankPage() {
    const url = this.phase === "pending" ? this.hold?.next_action?.url : null;
    return typeof url === "string" && /^https?:\/\//.test(url) ? url : null;
  }

  /** Reads the state of the hold and updates the phase. */
  async look() {
    if (!this.hold) return;
    try {
      const hold = await this.api.get(`/event/${this.event}/hold/${this.hold.id}`);
      if (hold.state === "converted") return this.finish({ ...hold, id: hold.order ?? null });
      if (!ALIVE.includes(hold.state)) return this.drop("Time ran out and your seats were released. Select seats again.");
      this.keep(hold);
      if (this.phase === "pending" && this.notice !== this.waitingFor()) this.tell(this.waitingFor());
      const failed = hold.error_code ? explain(503, { code: "payments_unavailable" }) : "The payment did not go through. Your seats are still held.";
      if (hold.state !== "paying" && this.phase === "pending") this.enter("held", failed);
      if (hold.state === "paying" && this.phase === "held") this.wait();
    } catch (error) {
      if (error instanceof ApiError && [404, 410].includes(error.status)) this.drop("");
    }
  }

  /** Restores the hold from before a reload. Needs a session. */
  async restore() {
    const saved = this.store.getItem(this.place);
    if (!saved || this.hold) return;
    try {
      const { hold, intent } = JSON.parse(saved);
      this.hold = hold;
      this.intent = intent ?? null;
      this.enter("held");
    } catch {
      this.store.removeItem(this.place);
      return;
    }
    await this.look();
  }

  /** Called when the countdown reaches zero. */
  expired() {
    if (this.phase === "held") this.drop("Time ran out and your seats were released. Select seats again.");
  }

  /** @param {any} answer an order */
  finish(answer) {
    this.order = { ...answer, seats: this.hold?.seats ?? [], areas: this.hold?.areas ?? [], total: answer.total ?? this.hold?.total };
    this.hold = null;
    this.store.removeItem(this.place);
    // A purchase ends the time to hold seats, and uses up the place.
    this.leaveQueue("session", "place");
    this.enter("done");
  }

  /** Forgets the hold. @param {string} why the message for the user */
  drop(why) {
    this.hold = null;
    this.intent = null;
    this.store.removeItem(this.place);
    this.enter("choosing", why);
  }

  /** Starts the next purchase. */
  again() {
    this.order = null;
    this.enter("choosing");
  }

  /** @param {any} hold */
  keep(hold) {
    this.hold = hold;
    this.save();
  }

  save() {
    if (this.hold) this.store.setItem(this.place, JSON.stringify({ hold: this.hold, intent: this.intent }));
  }

  /** The idempotency key of a request. A retry after an unknown outcome gets the same key. @param {any} body */
  keyFor(body) {
    const text = JSON.stringify(body);
    if (this.intent?.body !== text) this.intent = { body: text, key: newKey() };
    this.save();
    return this.intent.key;
  }

  /** @param {Phase} phase @param {string} [notice] */
  enter(phase, notice = "") {
    this.phase = phase;
    this.notice = notice;
    this.changed();
  }

  /** @param {string} text */
  tell(text) {
    this.notice = text;
    this.changed();
  }
}

/** The index or label of a seat in a response. @param {any} one @returns {number | string} */
const seatKey = (one) => (typeof one === "object" && one !== null ? (one.index ?? one.seat) : one);
