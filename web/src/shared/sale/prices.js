// The prices of an event by level, updated by the messages of the live map. Pure.

import { discounted } from "./code.js";

/**
 * A price change in a delta.
 * @typedef {{level: number, amount: number, from: number, version: number, cause: string}} Repriced
 */
/**
 * @typedef {Pick<import("../../types.js").Schema<"LevelPrice">, "remaining_tiers" | "opening_price">
 * } Outlook
 */

/**
 * The price of a level's place, in minor units.
 * @param {Outlook | undefined} outlook
 * @param {number} current the level's price
 * @param {number} before the number of places of that level that the same hold has before it
 */
export function placePrice(outlook, current, before) {
  let skipped = 0;
  for (const { places = Infinity, price } of outlook?.remaining_tiers ?? [])
    if (before < (skipped += places)) return price;
  return current;
}

export class Prices {
  /** @param {(Outlook & {level: number, price: import("../format.js").Money})[]} list */
  constructor(list) {
    this.list = list;
    /** @type {Record<number, Outlook | undefined>} */
    this.tiers = { ...list };
    /** Whether the box office sells, which it can do before the opening. */
    this.isAtCounter = false;
    /** @type {import("../../types.js").Schema<"Code"> | null} */
    this.code = null;
    /** Currency and decimals of all prices. */
    this.unit = {
      currency: list[0]?.price.currency ?? "EUR",
      decimals: list[0]?.price.decimals ?? 2,
    };
  }

  /**
   * The price of one ticket, after the code's percentage.
   * @param {number} level
   * @param {number} [before] the number of places of that level before it
   */
  of(level, before) {
    return discounted(this.fullOf(level, before), this.code);
  }

  /**
   * @param {number} level
   * @param {number} [before]
   * @returns {import("../format.js").Money}
   */
  fullOf(level, before = 0) {
    const current = this.list[level]?.price.amount ?? 0;
    const amount = this.openingPrice(level) ?? placePrice(this.tiers[level], current, before);
    return { ...(this.list[level]?.price ?? this.unit), amount };
  }

  /**
   * Set if the current tier ends before this buyer can buy.
   * @param {number} level
   */
  openingPrice(level) {
    return this.isAtCounter || this.code?.presale ? undefined : this.tiers[level]?.opening_price;
  }

  /**
   * The highest full price among a level's next places, in minor units.
   * @param {number} level
   * @param {number} quantity
   */
  highest(level, quantity) {
    return Math.max(0, ...this.ofPlaces(Array(quantity).fill(level)));
  }

  /**
   * The full price of each place of a hold, in minor units.
   * @param {number[]} levels in the order of the hold's tickets
   */
  ofPlaces(levels) {
    /** @type {number[]} */
    const counts = [];
    return levels.map((level) => {
      counts[level] ??= 0;
      return this.fullOf(level, counts[level]++).amount;
    });
  }

  /**
   * How many places a level has left at its price, and the next price; null without such a limit.
   * @param {number} level
   */
  tierLeft(level) {
    const count = this.tiers[level]?.remaining_tiers?.[0].places;
    if (!count || this.openingPrice(level) !== undefined) return null;
    return { count, next: this.of(level, count) };
  }

  /**
   * @param {import("../map/model.js").SeatModel} model
   * @param {Iterable<number>} seats
   * @param {Map<number, number>} areas
   */
  total(model, seats, areas) {
    const full = this.ofPlaces(model.levelsOf(seats, areas)).reduce((sum, one) => sum + one, 0);
    const amount = Math.max(0, full - (this.code?.amount?.amount ?? 0));
    return discounted({ amount, ...this.unit }, this.code);
  }

  /**
   * Applies the prices of a message. A snapshot has all prices by level, a delta the changes since
   * the last message, oldest first.
   * @param {Repriced[] | Record<string, number> | undefined} news
   * @returns {{level: number, from: number, amount: number}[]} levels whose price changed
   */
  take(news) {
    const before = this.list.map((line) => line.price.amount);
    const now = Array.isArray(news)
      ? news.map((one) => [one.level, one.amount])
      : Object.entries(news ?? {});
    for (const [level, amount] of now) {
      const line = this.list[Number(level)];
      if (line) line.price = { ...line.price, amount: Number(amount) };
    }
    const changed = this.list.map((line, level) => ({
      level,
      from: before[level],
      amount: line.price.amount,
    }));
    return changed.filter(({ from, amount }) => from !== amount);
  }
}
