// What an organiser has typed about the booking fee, how it becomes a request, and how it splits a
// price. Pure.

import { money } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { decimalsOf, moneyOf, rateText, scaled, unscaled } from "../values.js";

/** @import { FullEvent } from "../../types.js" */
/** @import { Parser } from "../values.js" */
/** @typedef {{fixed?: number, share_bps?: number, tax_ppm?: number | null}} Fee as in a request */
/** @typedef {{fixed: string, percent: string, tax: string}} FeeForm */

/** The fields of the form, by those of the API. */
export const FEE_FIELDS = /** @type {Record<string, string>} */ ({
  booking_fee: "fee/fixed",
  "booking_fee/fixed": "fee/fixed",
  "booking_fee/share_bps": "fee/percent",
  "booking_fee/tax_ppm": "fee/tax",
});

/**
 * @param {FullEvent} [event]
 * @returns {Fee | null}
 */
export const storedFee = (event) =>
  event?.booking_fee ? { ...event.booking_fee, fixed: event.booking_fee.fixed.amount } : null;

/**
 * @param {Fee | null} fee
 * @param {string} currency
 * @returns {FeeForm}
 */
export const feeForm = (fee, currency) => ({
  fixed: unscaled(fee?.fixed || null, decimalsOf(currency)),
  percent: unscaled(fee?.share_bps || null, 2),
  tax: rateText(fee?.tax_ppm),
});

/**
 * The fee of the event that was created last. A fixed amount in another currency is left out.
 * @param {FullEvent[]} events
 * @param {string} currency
 */
export function lastFee(events, currency) {
  // An id begins with the time of its creation.
  const [last] = events.toSorted((a, b) => (a.id < b.id ? 1 : -1));
  const form = feeForm(storedFee(last), currency);
  return last?.prices[0]?.currency === currency ? form : { ...form, fixed: "" };
}

/**
 * Null without a fee. Adds its errors to `parse`, below `fee`.
 * @param {FeeForm} form
 * @param {Parser} parse
 * @returns {Fee | null}
 */
export function feeBody(form, parse) {
  const fixed = parse.amount("fee/fixed", form.fixed) ?? 0;
  const share = parse.percent("fee/percent", form.percent) ?? 0;
  const rate = parse.percent("fee/tax", form.tax, false, 4) ?? null;
  return fixed > 0 || share > 0 ? { fixed, share_bps: share, tax_ppm: rate } : null;
}

/**
 * The part of a price that is the fee, as in the ledger's `BookingFee::of_price`.
 * @param {Fee} fee
 * @param {number} price in minor units
 */
export const feeOf = ({ fixed = 0, share_bps: share = 0 }, price) =>
  Math.min(price, fixed + Math.floor((price * share) / 10_000));

/**
 * `€40.00 + €4.00 fee`; empty without a fee, and for a price that is free or not valid.
 * @param {Fee | null | undefined} fee
 * @param {number | string | null | undefined} price in minor units, or as it is typed
 * @param {string} currency
 */
export function splitText(fee, price, currency) {
  const amount = typeof price === "string" ? scaled(price, decimalsOf(currency)) : price;
  if (!fee || !amount) return "";
  const exact = (/** @type {number} */ part) => money(moneyOf(part, currency), { exact: true });
  const part = feeOf(fee, amount);
  return t("c-fee-split", { rest: exact(amount - part), fee: exact(part) });
}
