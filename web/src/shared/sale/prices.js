// The prices of an event by level, updated by the messages of the live map. Pure.

import { discounted } from "./code.js";

/**
 * A price change in a delta.
 * @typedef {{level: number, amount: number, from: number, version: number, cause: string}} Repriced
 */

export class Prices {
  /** @param {{level: number, name?: string, price: import("../format.js").Money}[]} list */
  constructor(list) {
    this.list = list;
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
   */
  of(level) {
    return discounted(this.fullOf(level), this.code);
  }

  /**
   * @param {number} level
   * @returns {import("../format.js").Money}
   */
  fullOf(level) {
    return this.list[level]?.price ?? { amount: 0, ...this.unit };
  }

  /**
   * @param {import("../map/model.js").SeatModel} model
   * @param {Iterable<number>} seats
   * @param {Map<number, number>} areas
   */
  total(model, seats, areas) {
    let amount = 0;
    for (const seat of seats) amount += this.fullOf(model.level[seat]).amount;
    for (const [area, quantity] of areas)
      amount += this.fullOf(model.areas[area].level).amount * quantity;
    amount = Math.max(0, amount - (this.code?.amount?.amount ?? 0));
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
