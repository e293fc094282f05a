// The prices of an event by level, updated by the messages of the live map. Pure.

/**
 * A price change in a delta.
 * @typedef {{level: number, amount: number, from: number, version: number, cause: string}} Repriced
 */

export class Prices {
  /** @param {{level: number, name?: string, price: import("../format.js").Money}[]} list */
  constructor(list) {
    this.list = list;
    /** Currency and decimals of all prices. */
    this.unit = {
      currency: list[0]?.price.currency ?? "EUR",
      decimals: list[0]?.price.decimals ?? 2,
    };
  }

  /**
   * @param {number} level
   * @returns {import("../format.js").Money}
   */
  of(level) {
    return this.list[level]?.price ?? { amount: 0, ...this.unit };
  }

  /**
   * @param {import("../map/model.js").SeatModel} model
   * @param {Iterable<number>} seats
   * @param {Map<number, number>} areas
   */
  total(model, seats, areas) {
    let amount = 0;
    for (const seat of seats) amount += this.of(model.level[seat]).amount;
    for (const [area, quantity] of areas)
      amount += this.of(model.areas[area].level).amount * quantity;
    return { amount, ...this.unit };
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
