// The sums that a cancellation would refund, each with the id of its text. Pure.

import { DAY } from "../values.js";

/** @import { Schema } from "../../types.js" */
/** @typedef {{text: string, amount: number}} Line */

export const SHARE_KINDS = /** @type {const} */ (["online", "in_person", "by_hand"]);

/**
 * PayPal refunds for 179 days, as in ledger/src/model/orders.rs. A report has only the day at the
 * venue, so this is one less.
 */
const PAYPAL_DAYS = 178;

/**
 * For an event that is no bundle.
 * @param {Schema<"SalesReport">} report
 * @param {number} now
 * @returns {Line[]}
 */
export function eventRefunds(report, now) {
  const { by_payment: payments, by_day: days, total } = report;
  const hasOld = days.some(({ key }) => Date.parse(key ?? "") + PAYPAL_DAYS * DAY <= now);
  const lines = payments.map(({ key, takings }) => ({
    text: key === "paypal" && hasOld ? "c-back-paypal-old" : `c-back-${key}`,
    amount: takings.net - takings.disputed,
  }));
  return [
    ...lines,
    { text: "c-back-imported", amount: importedKept(report) },
    { text: "c-back-disputed", amount: total.disputed },
  ];
}

/**
 * What the old system has taken for imported orders, and not paid back. No total includes it.
 * @param {Schema<"SalesReport">} report
 */
export const importedKept = ({ imported }) =>
  imported ? Math.max(0, imported.paid.amount - imported.refunded.amount) : 0;

/**
 * For a bundle. Each date is quoted alone, so after goodwill the sums can be too high. They never
 * exceed what the bundle has kept.
 * @param {Schema<"ShareLine">[]} shares one for each coming date
 * @param {Schema<"SalesReport">} report
 * @returns {Line[]}
 */
export function bundleRefunds(shares, { by_payment: payments }) {
  const kept = (/** @type {boolean} */ isInPerson) =>
    payments
      .filter(({ key }) => (key === "cash" || key === "terminal") === isInPerson)
      .reduce((sum, { takings }) => sum + takings.net, 0);
  return SHARE_KINDS.map((kind) => ({
    text: `c-back-bundle-${kind}`,
    amount: Math.min(
      shares.reduce((sum, line) => sum + line[kind].amount, 0),
      kept(kind === "in_person"),
    ),
  }));
}
