// The places of a reservation as lines that a buyer can take or leave. Pure.

/** @import { Schema } from "../../types.js" */
/**
 * One seat, or the places in one area.
 * @typedef {{
 *   key: string,
 *   price: Schema<"Money">,
 *   max: number,
 *   count: number,
 *   seat?: Schema<"ReservedPlaces">["seats"][number],
 *   area?: Schema<"ReservedPlaces">["areas"][number],
 * }} Line
 */

/** Each seat of a reservation has one. */
const priceOf = (/** @type {Schema<"Seat">} */ seat) => /** @type {Schema<"Money">} */ (seat.price);

/**
 * @param {Schema<"ReservedPlaces">} places
 * @param {Record<string, number>} [wanted] by the key of a line; all of a line by default
 * @returns {Line[]}
 */
export function linesOf({ seats, areas }, wanted = {}) {
  const lines = [
    ...seats.map((seat) => ({ key: `seat-${seat.index}`, price: priceOf(seat), max: 1, seat })),
    ...areas.map((area) => ({
      key: `area-${area.index}`,
      price: area.price,
      max: area.quantity ?? 0,
      area,
    })),
  ];
  return lines.map((line) => ({
    ...line,
    count: Math.min(wanted[line.key] ?? line.max, line.max),
  }));
}

/** @param {Line[]} lines at least one */
export const totalOf = (lines) => ({
  ...lines[0].price,
  amount: lines.reduce((sum, { price, count }) => sum + price.amount * count, 0),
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
