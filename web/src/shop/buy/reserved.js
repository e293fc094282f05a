// The places of a reservation as lines that a buyer can take or leave. Pure.

import { placePrice } from "../../shared/sale/prices.js";

/** @import { Schema } from "../../types.js" */
/**
 * One seat, or the places in one area. `price` is that of its first place, and `total` that of all
 * that are taken, in minor units.
 * @typedef {{
 *   key: string,
 *   price: Schema<"Money">,
 *   max: number,
 *   count: number,
 *   total: number,
 *   seat?: Schema<"ReservedPlaces">["seats"][number],
 *   area?: Schema<"ReservedPlaces">["areas"][number],
 * }} Line
 */

/** Each seat of a reservation has one. */
const priceOf = (/** @type {Schema<"Seat">} */ seat) => /** @type {Schema<"Money">} */ (seat.price);

/**
 * @param {Schema<"ReservedPlaces">} places
 * @param {Record<string, number>} [wanted] by the key of a line; all of a line by default
 * @param {Schema<"LevelPrice">[]} [levels] with their tiers
 * @returns {Line[]}
 */
export function linesOf({ seats, areas }, wanted = {}, levels = []) {
  const lines = [
    ...seats.map((seat) => ({
      key: `seat-${seat.index}`,
      price: priceOf(seat),
      level: seat.level ?? 0,
      max: 1,
      seat,
    })),
    ...areas.map((area) => ({
      key: `area-${area.index}`,
      price: area.price,
      level: area.level,
      max: area.quantity ?? 0,
      area,
    })),
  ];
  /** @type {number[]} */
  const taken = [];
  return lines.map(({ level, ...line }) => {
    const count = Math.min(wanted[line.key] ?? line.max, line.max);
    const before = taken[level] ?? 0;
    taken[level] = before + count;
    const amountAt = (/** @type {number} */ at) =>
      placePrice(levels[level], line.price.amount, before + at);
    const total = Array.from({ length: count }, (_, at) => amountAt(at)).reduce((a, b) => a + b, 0);
    return { ...line, count, total, price: { ...line.price, amount: amountAt(0) } };
  });
}

/** @param {Line[]} lines at least one */
export const totalOf = (lines) => ({
  ...lines[0].price,
  amount: lines.reduce((sum, { total }) => sum + total, 0),
});

/**
 * The request for a hold of what the buyer takes, at the prices that they saw.
 * @param {Line[]} lines
 * @returns {Schema<"HoldBody">}
 */
export function holdBodyOf(lines) {
  const taken = lines.filter(({ count }) => count > 0);
  return {
    seats: taken.flatMap(({ seat }) => (seat ? [seat.index] : [])),
    areas: taken.flatMap(({ area, count }) =>
      area ? [{ area: area.index, quantity: count }] : [],
    ),
    expect_total: totalOf(lines),
  };
}
