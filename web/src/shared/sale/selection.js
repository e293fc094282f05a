// The seats and places that a buyer has selected, until they are held. Survives a reload and a
// login. Does not use the DOM.

import { selectionPlace, stored } from "../storage.js";
import { ACCESSIBLE, FREE } from "../map/state.js";
import { isOrdinary, orphans, withoutCompanion } from "./offers.js";

/**
 * What the buyer should know about the selection. `seats` are the seats in question.
 * @typedef {{kind: "taken", seats: number[], instead: number[]}} Taken `instead` is a complete
 *   other selection, or empty
 * @typedef {Taken | {kind: "wheelchair" | "alone" | "companion" | "held", seats: number[]}} Advice
 */
/** @import { Schema } from "../../types.js" */

/** The most seats and places in one hold. */
export const HOLD_MAX = 50;

export class Selection {
  /**
   * @param {import("./checkout.js").Checkout} checkout
   * @param {import("../map/model.js").SeatModel} model
   * @param {import("../map/state.js").SeatStates} seats
   * @param {Pick<Schema<"Event">, "id" | "layout" | "per_user_limit" | "orphan_rule">} event
   * @param {import("../storage.js").Store} store
   * @param {import("./exchange.js").Exchange} [exchange]
   */
  constructor(checkout, model, seats, event, store, exchange) {
    this.checkout = checkout;
    this.model = model;
    this.seats = seats;
    this.event = event;
    this.store = store;
    this.exchange = exchange;
    /** The tickets that the selection replaces. */
    this.replaces = exchange?.ids;
    this.place = selectionPlace(event, this.replaces);
    this.limit = this.replaces?.length ?? Math.min(event.per_user_limit || HOLD_MAX, HOLD_MAX);
    const saved = stored(store, this.place);
    /** @type {Set<number>} */
    this.chosen = new Set(saved.seats);
    /**
     * Number of selected places in areas, by area index.
     * @type {Map<number, number>}
     */
    this.areas = new Map(saved.areas);
    /** The text of the sale's code. */
    this.promo = "";
    /** @type {Advice | null} */
    this.advice = null;
    checkout.intent ??= saved.intent ?? null;
  }

  /** Number of selected seats and places. */
  quantity() {
    return this.chosen.size + [...this.areas.values()].reduce((sum, quantity) => sum + quantity, 0);
  }

  /** Whether the selection can change now. If a hold is in the way, says so. */
  checkEditable() {
    const { hold, phase } = this.checkout;
    if (hold) this.advise({ kind: "held", seats: hold.seats.map(({ index }) => index) });
    return phase === "choosing";
  }

  /** Whether one more ticket is allowed. If not, says so. */
  checkLimit() {
    if (this.quantity() < this.limit) return true;
    this.advice = null;
    this.checkout.tell({
      id: this.replaces ? "exchange-limit" : "limit",
      args: { limit: this.limit },
    });
    return false;
  }

  /**
   * Selects or deselects a seat. Asks before the first wheelchair space.
   * @param {number} seat
   * @param {boolean} [isConfirmed]
   */
  toggle(seat, isConfirmed = false) {
    if (!this.checkEditable()) return;
    if (!this.chosen.delete(seat)) {
      if (this.seats.states[seat] !== FREE || !this.checkLimit()) return;
      const isSpace = (/** @type {number} */ one) => this.model.kind[one] === ACCESSIBLE;
      if (isSpace(seat) && !isConfirmed && ![...this.chosen].some(isSpace))
        return this.advise({ kind: "wheelchair", seats: [seat] });
      this.chosen.add(seat);
    }
    this.review();
  }

  /**
   * @param {number} area
   * @param {number} quantity
   */
  setArea(area, quantity) {
    if (!this.checkEditable() || (quantity > (this.areas.get(area) ?? 0) && !this.checkLimit()))
      return;
    if (quantity > 0) this.areas.set(area, quantity);
    else this.areas.delete(area);
    this.review();
  }

  /**
   * Replaces the selection.
   * @param {number[]} seats
   * @param {Map<number, number>} [areas]
   */
  take(seats, areas = new Map()) {
    if (!this.checkEditable()) return;
    this.chosen = new Set(seats.filter((seat) => this.seats.states[seat] === FREE));
    this.areas = areas;
    this.review();
  }

  /**
   * The seat rule that the selection breaks.
   * @returns {Advice | null}
   */
  brokenRule() {
    const spaces = withoutCompanion(this.model, this.seats.states, this.chosen);
    if (spaces.length > 0) return { kind: "companion", seats: spaces };
    const alone = this.event.orphan_rule ? orphans(this.model, this.seats.states, this.chosen) : [];
    return alone.length > 0 ? { kind: "alone", seats: alone } : null;
  }

  /**
   * Deselects the seats that another buyer took. While the outcome of a hold is unknown, they
   * may be the user's own.
   */
  sawChanges() {
    if (this.checkout.phase !== "choosing" || this.checkout.intent) return;
    const lost = [...this.chosen].filter((seat) => this.seats.states[seat] !== FREE);
    if (lost.length > 0) this.lose(lost, []);
  }

  /**
   * @param {number[]} lost
   * @param {number[]} proposed the server's alternative
   */
  lose(lost, proposed) {
    const size = this.chosen.size;
    const [first] = lost;
    // Two seats that are taken one after the other are one piece of news.
    const earlier = this.advice?.kind === "taken" ? this.advice.seats : [];
    for (const seat of lost) this.chosen.delete(seat);
    const instead =
      proposed.length > 0 ? proposed : this.nearestBlock(first, size + earlier.length);
    this.advise({ kind: "taken", seats: [...earlier, ...lost].sort((a, b) => a - b), instead });
  }

  /**
   * The nearest free block at the same price that breaks no rule, or none.
   * @param {number} near
   * @param {number} size
   */
  nearestBlock(near, size) {
    const { model, seats } = this;
    const blockAt = (/** @type {number} */ first) =>
      Array.from({ length: size }, (_, at) => first + at);
    const first = model.nextBest(near, (start) => {
      const block = blockAt(start);
      const fits = block.every(
        (seat) =>
          (seat === start || model.joined[seat]) &&
          seats.states[seat] === FREE &&
          isOrdinary(model, seat),
      );
      return (
        fits &&
        !this.exchange?.obstacle({ chosen: new Set(block), areas: this.areas }) &&
        !(this.event.orphan_rule && orphans(model, seats.states, new Set(block)).length > 0)
      );
    });
    return first < 0 ? [] : blockAt(first);
  }

  /**
   * Holds the selection.
   * @param {Schema<"Money">} expected the total that was shown
   */
  holdChosen(expected) {
    return this.hold({ ...this.body(), expect_total: expected });
  }

  /** The seats and places, as requests name them. */
  body() {
    return {
      ...(this.chosen.size > 0 && { seats: [...this.chosen].sort((a, b) => a - b) }),
      ...(this.areas.size > 0 && {
        areas: [...this.areas].map(([area, quantity]) => ({ area, quantity })),
      }),
    };
  }

  /** Returns the refusal, if the server refused. Rejects if the outcome is unknown. */
  async changeSeats() {
    const { order = "", ids: tickets = [] } = this.exchange ?? {};
    const refusal = await this.checkout.changeSeats(order, { tickets, ...this.body() });
    if (refusal) this.refused(refusal);
    else this.take([]);
    return refusal;
  }

  /**
   * Lets the server choose: it can split a party.
   * @param {Schema<"BestBody">} best
   */
  holdBest(best) {
    return this.hold({ best });
  }

  /** @param {Schema<"HoldBody">} body */
  async hold(body) {
    const { promo, replaces } = this;
    this.advice = null;
    const sent = this.checkout.holdWith({
      ...body,
      ...(promo && { promo }),
      ...(replaces && { replaces }),
    });
    this.save();
    const refusal = await sent;
    if (this.checkout.hold) {
      this.chosen = new Set();
      this.areas = new Map();
    }
    this.save();
    if (refusal) this.refused(refusal);
    return refusal;
  }

  /**
   * Turns a refusal about certain seats into advice.
   * @param {import("../api.js").ApiError} refusal
   */
  refused({ code, problem }) {
    const indexes = (/** @type {{index: number}[]} */ list = []) => list.map(({ index }) => index);
    if (code === "limit_reached" && this.exchange?.isSameEvent)
      this.checkout.tell({ id: "exchange-over-limit", args: { limit: problem.limit } });
    if (code === "orphan_seats") {
      const seats = indexes(problem.seats);
      this.advise({
        kind: seats.every((seat) => isOrdinary(this.model, seat)) ? "alone" : "companion",
        seats,
      });
    }
    if (code !== "seat_unavailable") return;
    const {
      conflicts,
      alternatives,
      areas = [],
    } = /** @type {Schema<"problem.seat_unavailable">} */ (problem);
    for (const { index, available } of areas) {
      if (available > 0) this.areas.set(index, available);
      else this.areas.delete(index);
      this.save();
      this.checkout.tell({
        id: "area-short",
        args: { area: this.model.areas[index].name, available },
      });
    }
    // A seat that is free for others is not among those of the promo code.
    const taken = conflicts.filter(({ state }) => state !== "available");
    for (const { index } of taken) this.exchange?.allocated.delete(index);
    this.seats.apply(taken.map(({ index, state }) => [index, state]));
    // Within one event, the server may propose the old seats, or another level.
    const proposed = this.exchange?.isSameEvent ? [] : indexes(alternatives[0]?.seats);
    if (taken.length > 0) this.lose(indexes(taken), proposed);
  }

  /** @param {Advice | null} advice */
  advise(advice) {
    this.advice = advice;
    this.save();
    this.checkout.tell(null);
  }

  /** Says what is wrong with the selection, after the buyer has changed it. */
  review() {
    this.advise(this.brokenRule());
    const obstacle = this.exchange?.obstacle(this);
    if (obstacle) this.checkout.tell({ error: obstacle });
  }

  save() {
    const intent = this.checkout.hold ? null : this.checkout.intent;
    this.store.setItem(
      this.place,
      JSON.stringify({ seats: [...this.chosen], areas: [...this.areas], intent }),
    );
  }
}
