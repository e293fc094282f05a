// The ticket types that the hold of an exchange takes over from the old tickets. The ledger decides
// that (`inherit_types`); this predicts it, so that the map shows the total of the checkout. Pure.

/** @import { Schema } from "../../types.js" */
/** @typedef {{full: number, type?: Schema<"TicketType">}} Typed */

/** @param {{full: number, type?: {amount?: number, percent_bps?: number}}} ticket */
export const priceOf = ({ full, type }) =>
  Math.min(full, type?.amount ?? Math.floor((full * (type?.percent_bps ?? 10_000)) / 10_000));

/**
 * Whether tickets meet the conditions of their types.
 * @param {Typed[]} tickets
 */
function areAllowed(tickets) {
  const company = tickets.filter(
    (one) => !one.type?.accompanied && (priceOf(one) > 0 || one.full === 0),
  );
  return tickets.every(({ full, type }) => {
    const count = tickets.filter((other) => other.type === type).length;
    const reduction = full - priceOf({ full, type });
    const hasCompany = !type?.accompanied || company.some((other) => other.full >= reduction);
    return hasCompany && count <= (type?.per_order_max ?? Infinity);
  });
}

/**
 * The price of new tickets, in minor units. Each gets the type of the old ticket at its position,
 * if the buyer could choose that.
 * @param {number[]} fullPrices in the order of a hold's tickets
 * @param {(string | undefined)[]} names the types of the old tickets
 * @param {Schema<"TicketType">[]} types those of the new event
 * @param {boolean[]} [areCompanionSeats] in the same order as the prices
 */
export function totalWithTypes(fullPrices, names, types, areCompanionSeats = []) {
  /** @type {Typed[]} */
  let tickets = fullPrices.map((full) => ({ full }));
  for (const [at, full] of fullPrices.entries()) {
    const type = types.find(({ name, active }) => active && name === names[at]);
    const typed = tickets.with(at, { full, type });
    const fits = !type?.companion_seats_only || areCompanionSeats[at];
    if (fits && areAllowed(typed)) tickets = typed;
  }
  return tickets.reduce((sum, ticket) => sum + priceOf(ticket), 0);
}
