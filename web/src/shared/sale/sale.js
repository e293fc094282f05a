// An event's sale while it is on the screen: its plan, seats and prices, kept up to date, and the
// buyer's selection. Does not use the DOM.

import { money } from "../format.js";
import { deviceStore, tabStore } from "../storage.js";
import { Checkout } from "./checkout.js";
import { Code, discounted } from "./code.js";
import { Exchange } from "./exchange.js";
import { LiveSeats } from "./live.js";
import { SeatModel } from "../map/model.js";
import { BLOCKED, COMPANION, decodeStates, FREE, SeatStates } from "../map/state.js";
import { Prices } from "./prices.js";
import { Selection } from "./selection.js";
import { totalWithTypes } from "./types.js";

/** @import { OldTickets } from "./exchange.js" */
/** @import { Schema } from "../../types.js" */

/**
 * The log index in a revision (`group:index` or `group:index:incarnation`); 0 if there is none.
 * @param {string | null} revision
 */
const indexOf = (revision) => Number(revision?.split(":")[1]) || 0;

export class Sale {
  /**
   * @param {import("../api.js").Api} api
   * @param {Schema<"Event">} event
   * @param {OldTickets} [old]
   * @param {Code} [code]
   */
  static async load(api, event, old, code) {
    const plan = (/** @type {string} */ hash) => api.get(`/layout/${hash}/compact`);
    const [map, layout, lent] = await Promise.all([
      api.get(`/event/${event.id}/seat`),
      plan(event.layout),
      event.sale?.lent && api.get(`/event/${event.id}/lent`),
    ]);
    // A cached event may name the plan from before a correction.
    const sale = new Sale(
      api,
      { ...event, layout: map.layout },
      map,
      map.layout === event.layout ? layout : await plan(map.layout),
      old,
      code,
    );
    sale.lent = lent?.data ?? [];
    return sale;
  }

  /**
   * @param {import("../api.js").Api} api
   * @param {Schema<"Event">} event
   * @param {Schema<"SeatMap"> & {$revision: string | null}} map
   * @param {import("../map/model.js").Layout} layout
   * @param {OldTickets} [old]
   */
  constructor(api, event, map, layout, old, code = new Code(api, event.id)) {
    this.code = code;
    /**
     * The seats that are known to be in the code's allocation; null if it has none.
     * @type {Set<number> | null}
     */
    this.allocated = null;
    this.api = api;
    this.event = event;
    this.model = new SeatModel(layout);
    this.exchange = old && new Exchange(old, event, this.model);
    this.seats = new SeatStates(this.model.section, this.model.sections.length, (seat, state) =>
      this.stateOf(seat, state),
    );
    this.seats.replace(decodeStates(map.states, this.model.count), indexOf(map.$revision));
    this.prices = new Prices(map.prices);
    /**
     * The total that a refusal named for a selection. It counts until the prices catch up.
     * @type {{choice: string, amount: number} | null}
     */
    this.quote = null;
    /** The state of the sale, as the server last named it. */
    this.state = map.sale;
    /** The names of sections and areas without places, such as those outside a bundle. */
    this.unused = new Set(map.counts.filter((one) => one.capacity === 0).map((one) => one.section));
    /** Free places by the name of a section or area. */
    this.available = new Map(map.counts.map(({ section, available }) => [section, available]));
    /**
     * The cheapest level with a free seat, by section.
     * @type {Map<number, number>}
     */
    this.cheapest = new Map();
    /**
     * The free places that are kept for bundles.
     * @type {Schema<"LentPlaces">[]}
     */
    this.lent = [];
    /**
     * The results of `keptInSection`.
     * @type {Map<number, string>}
     */
    this.kept = new Map();
    this.checkout = new Checkout(api, event, deviceStore);
    this.checkout.round = map.sale_round ?? "";
    this.selection = new Selection(
      this.checkout,
      this.model,
      this.seats,
      event,
      tabStore,
      this.exchange,
    );
    /** Increases when seats or prices change. */
    this.version = 0;
    /**
     * Called after each change, with the seats whose state changed.
     * @type {Set<(seats: number[]) => void>}
     */
    this.listeners = new Set();
    let hadHold = Boolean(this.checkout.hold);
    this.checkout.changed = () => {
      const hasEnded = hadHold && !this.checkout.hold;
      hadHold = Boolean(this.checkout.hold);
      // The hold had a use of the code, and some of its seats.
      if (hasEnded && code.text) code.read();
      // A stored hold may turn out to be paid. The buyer is here for more tickets.
      if (this.checkout.phase === "done") this.checkout.enter("choosing");
      else this.notify([]);
    };
    this.applyCode();
  }

  /**
   * The state of a seat for this buyer. For the public, a free seat of an allocation is blocked.
   * @param {number} seat
   * @param {number} state for the public
   * @returns {number}
   */
  stateOf(seat, state) {
    if (!this.isAllocated(this.model.level[seat]))
      return this.exchange?.stateOf(seat, state) ?? state;
    if (state === BLOCKED && this.allocated?.has(seat)) return FREE;
    return state === FREE ? BLOCKED : state;
  }

  /**
   * Whether the code's allocation decides what is free in a level. A change of seats takes no code.
   * @param {number} level
   */
  isAllocated(level) {
    const { allocated, exchange } = this;
    return (
      allocated !== null && !(exchange?.mayMove && exchange.own.some((one) => one.level === level))
    );
  }

  /** Shows the seats and prices of the code, and deselects what it cannot buy. */
  applyCode() {
    const { code, seats, selection, checkout } = this;
    const isOther = code.opens?.code !== this.prices.code?.code;
    this.prices.code = code.opens;
    this.allocated = code.opens?.allocation ? new Set(code.opens.allocation.seats) : null;
    selection.promo = code.text;
    const changed = seats.replace(seats.public, seats.rev);
    if (isOther && !code.isUnresolved && !checkout.intent) {
      for (const seat of selection.chosen)
        if (seats.states[seat] === BLOCKED) selection.chosen.delete(seat);
      for (const [area, quantity] of selection.areas)
        if (quantity > this.freeIn(area)) selection.areas.delete(area);
      checkout.notice = null;
    }
    this.cheapest.clear();
    this.after(changed, {});
  }

  /**
   * Applies a live update. It does not say to which allocation a seat returns, nor whose places
   * were taken, so the code is then read again.
   * @param {number[]} changed
   * @param {Parameters<Sale["after"]>[1]} message
   */
  update(changed, message) {
    const isUnclear =
      changed.some((seat) => this.seats.public[seat] === BLOCKED && !this.allocated?.has(seat)) ||
      this.model.areas.some(({ name }) => message.agg?.[name]);
    if (this.allocated && isUnclear) this.code.refreshSoon();
    this.after(changed, message);
  }

  /**
   * Starts the live updates.
   * @returns {() => void} stops them
   */
  watch() {
    const live = new LiveSeats(this.event.id, {
      rev: () => this.seats.rev,
      snapshot: (message) => {
        if (message.layout && message.layout !== this.event.layout) return location.reload();
        this.update(
          this.seats.replace(decodeStates(message.state, this.model.count), message.rev),
          { tiers: {}, ...message },
        );
      },
      delta: (message) => this.update(this.seats.apply(message.set ?? [], message.rev), message),
    });
    const applyCode = () => this.applyCode();
    this.code.listeners.add(applyCode);
    applyCode();
    return () => (this.code.listeners.delete(applyCode), live.close());
  }

  /**
   * @param {number[]} changed seats
   * @param {{
   *   agg?: Record<string, number[]>,
   *   sale?: Schema<"SeatMap">["sale"],
   *   prices?: Parameters<Prices["take"]>[0],
   *   tiers?: Prices["tiers"],
   * }} message counts (available, held, sold) by section or area, the state of the sale, and prices
   */
  after(changed, { agg = {}, sale, prices, tiers }) {
    const before = this.total().amount;
    const listed = this.listPrice().amount;
    // The live map has no state `scheduled`: it says `on_sale` before the opening, too.
    const opens = sale === "on_sale" && this.state !== "on_sale" && this.event.on_sale_at;
    this.state = opens && Date.parse(opens) > this.api.now() ? "scheduled" : (sale ?? this.state);
    for (const [name, [available]] of Object.entries(agg)) this.available.set(name, available);
    this.prices.tiers = tiers ?? this.prices.tiers;
    if (this.prices.take(prices).length > 0 || tiers) this.cheapest.clear();
    if (this.listPrice().amount !== listed) this.quote = null;
    for (const seat of changed) this.cheapest.delete(this.model.section[seat]);
    if (changed.length > 0) this.kept.clear();
    if (this.total().amount !== before && this.checkout.phase === "choosing")
      this.checkout.notice = this.repriced();
    this.version++;
    if (!this.code.isUnresolved) this.selection.sawChanges();
    this.notify(changed);
  }

  /** @param {number[]} seats */
  notify(seats) {
    for (const listener of this.listeners) listener(seats);
  }

  /**
   * Holds the selection, or the best seats. If the total has risen, asks the buyer instead.
   * @param {number} seen the total that the buyer agreed to, in minor units
   * @param {Schema<"BestBody">} [best]
   */
  async hold(seen, best) {
    if (this.total().amount > seen) {
      this.checkout.tell(this.repriced());
      return null;
    }
    const refusal = await (best
      ? this.selection.holdBest(best)
      : this.selection.holdChosen(this.total()));
    if (this.code.opens && refusal && !refusal.isTemporary) this.code.read();
    return this.catchUp(refusal);
  }

  /**
   * Asks the buyer to accept the new total.
   * @returns {import("./checkout.js").Notice}
   */
  repriced() {
    return { id: "repriced-total", args: { total: money(this.total(), { exact: true }) } };
  }

  /** What a quote depends on, as text to compare. */
  choice() {
    return JSON.stringify([this.selection.body(), this.selection.promo]);
  }

  /** Moves the old tickets to the selection. Rejects if the outcome is unknown. */
  async changeSeats() {
    return this.catchUp(await this.selection.changeSeats());
  }

  /**
   * Shows what a refusal says that the live updates have missed, and returns it.
   * @param {import("../api.js").ApiError | null} refusal
   */
  async catchUp(refusal) {
    /** @type {Schema<"SeatConflict">[] | undefined} */
    const conflicts = refusal?.problem.conflicts;
    if (conflicts)
      this.after(
        conflicts.map(({ index }) => index),
        {},
      );
    if (refusal?.code === "price_changed") {
      this.quote = { choice: this.choice(), amount: refusal.problem.total.amount };
      this.checkout.tell(this.repriced());
      /** @type {(Schema<"SeatMap"> & {$revision: string | null}) | null} */
      const map = await this.api.get(`/event/${this.event.id}/seat`).catch(() => null);
      // A cached map can be older than the live updates.
      if (map && indexOf(map.$revision) > this.seats.rev)
        this.after([], {
          prices: Object.fromEntries(map.prices.map(({ level, price }) => [level, price.amount])),
          tiers: { ...map.prices },
        });
    }
    return refusal;
  }

  /** Today's price of the selection, after the code's discount and before types. */
  listPrice() {
    return this.prices.total(this.model, this.selection.chosen, this.selection.areas);
  }

  /** The same with the types of an exchange's old tickets. A discount excludes those. */
  typedPrice() {
    const { exchange, prices, selection, event } = this;
    const price = this.listPrice();
    if (!exchange) return price;
    const full = prices.ofPlaces(exchange.levelsOf(selection));
    if (price.amount < full.reduce((sum, amount) => sum + amount, 0)) return price;
    const seats = [...selection.chosen].sort((a, b) => a - b);
    const kinds = seats.map((seat) => this.model.kind[seat] === COMPANION);
    const amount = totalWithTypes(full, exchange.types, event.ticket_types ?? [], kinds);
    return { ...price, amount };
  }

  /** The same, but nothing for a change of seats, and at least a quote or an exchange's worth. */
  total() {
    const price = this.typedPrice();
    if (this.exchange?.keepsLevels(this.selection)) return { ...price, amount: 0 };
    const quoted = this.quote && this.quote.choice === this.choice() ? this.quote.amount : 0;
    return { ...price, amount: Math.max(price.amount, quoted, this.exchange?.worth ?? 0) };
  }

  /** By level, the highest price among so many places, in minor units. */
  amounts(quantity = 1) {
    const { model, prices } = this;
    return model.levels.map(
      (_, level) => discounted({ amount: prices.highest(level, quantity) }, prices.code).amount,
    );
  }

  /** The price levels in use. A bundle has only a part of the plan. */
  levels() {
    const { model, event, seats, unused } = this;
    const ofSeats = model.level.filter(
      (_, seat) => !event.bundle || seats.states[seat] !== BLOCKED,
    );
    const ofAreas = model.areas.filter(({ name }) => !unused.has(name)).map(({ level }) => level);
    return [...new Set([...ofSeats, ...ofAreas])];
  }

  /**
   * The number of free places of an area.
   * @param {number} area
   */
  freeIn(area) {
    if (this.isAllocated(this.model.areas[area].level))
      return this.code.opens?.allocation?.areas.find(({ index }) => index === area)?.available ?? 0;
    const onSale = this.available.get(this.model.areas[area].name) ?? 0;
    return this.exchange?.freeIn(area, onSale) ?? onSale;
  }

  /**
   * The cheapest level with a free seat in a range of seats; -1 if none is free.
   * @param {{first: number, count: number}} range
   */
  cheapestIn({ first, count }) {
    let best = -1;
    for (let seat = first; seat < first + count; seat++) {
      const level = this.model.level[seat];
      if (level === best || this.seats.states[seat] !== FREE) continue;
      if (best < 0 || this.prices.of(level).amount < this.prices.of(best).amount) best = level;
    }
    return best;
  }

  /**
   * The same for a section, cached.
   * @param {number} section
   */
  cheapestInSection(section) {
    const level = this.cheapest.get(section) ?? this.cheapestIn(this.model.sections[section]);
    this.cheapest.set(section, level);
    return level;
  }

  /** Reads again which places are kept for bundles. The live updates do not say that. */
  async readLent() {
    const list = await this.api.get(`/event/${this.event.id}/lent`).catch(() => null);
    if (!list) return;
    this.lent = list.data;
    this.kept.clear();
    this.notify([]);
  }

  /**
   * The first time until which a bundle keeps places that fit; empty if none does.
   * @param {(lent: Schema<"LentPlaces">) => boolean} [fits] by default, any
   */
  keptUntil(fits = () => true) {
    const times = this.lent.filter(fits).map(({ until }) => until);
    return times.sort((a, b) => Date.parse(a) - Date.parse(b))[0] ?? "";
  }

  /**
   * The same for a range of seats.
   * @param {{first: number, count: number}} range
   */
  keptIn({ first, count }) {
    const isKept = (/** @type {number} */ seat) =>
      seat >= first && seat < first + count && this.seats.public[seat] === BLOCKED;
    return this.keptUntil(({ seats }) => seats.some(isKept));
  }

  /**
   * The same for a section, cached.
   * @param {number} section
   */
  keptInSection(section) {
    const until = this.kept.get(section) ?? this.keptIn(this.model.sections[section]);
    this.kept.set(section, until);
    return until;
  }

  /** @param {number} area */
  keptInArea(area) {
    return this.keptUntil(({ areas }) => areas.some((one) => one.area === area));
  }

  /** Whether nothing is left but accessible seats, which the waiting list does not offer. */
  isSoldOut() {
    return (
      this.model.areas.every((_, area) => this.freeIn(area) === 0) &&
      !this.seats.hasOrdinary(this.model.kind)
    );
  }
}
