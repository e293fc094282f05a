// The parts of a bundle's order: one for each ticket and date. Pure.

import { isUndated } from "../../shared/format.js";

/** @import { Schema } from "../../types.js" */

/**
 * Whether a date is not played. A cancelled one never is.
 * @param {Schema<"IncludedDate">} date
 * @param {number} now
 */
export const isComing = (date, now) =>
  date.state === "cancelled" || isUndated(date) || Date.parse(date.starts_at) > now;

/**
 * The tickets whose part for a date one of these refunds has returned.
 * @param {Schema<"Refund">[] | undefined} refunds
 * @param {string} date
 */
export const returnedOn = (refunds = [], date) =>
  refunds
    .flatMap(({ parts = [] }) => parts)
    .filter(({ dates }) => dates.includes(date))
    .map(({ ticket }) => ticket);
