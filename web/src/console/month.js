// The takings of a month. Pure.

import { decimalsOf, localOf } from "./values.js";

/** @import { Schema } from "../types.js" */
/**
 * @typedef {{date?: Schema<"MonthEvent">, currency: string, payment: string, figures: number[]}}
 *   Line with `FIGURES`; a total has no date
 */

/** The number of sold tickets, and then amounts in minor units. */
export const FIGURES = /** @type {const} */ ([
  "tickets",
  "gross",
  "refunded",
  "charged_back",
  "net",
  "tax",
]);
const PAYMENTS = ["online", "cash", "terminal", "free"];

/** @param {{figures: number[]}[]} lines */
const added = (lines) =>
  FIGURES.map((_, at) => lines.reduce((sum, { figures }) => sum + figures[at], 0));

/**
 * One line for each event and kind of payment that moved.
 * @param {Schema<"MonthTakings">} takings
 * @param {string} series empty for all events
 */
export const linesOf = ({ lines }, series) =>
  lines
    .map(({ event: date, currency, payment, takings }) => ({
      date,
      currency,
      payment,
      figures: FIGURES.map((name) => takings[name]),
    }))
    .filter(({ date, figures }) => (!series || date.series === series) && figures.some(Boolean));

/**
 * The months from the earliest to the latest of these, newest first.
 * @param {string[]} months such as `2031-05`
 */
export function monthsAcross(months) {
  const numbers = months.map((one) => Number(one.slice(0, 4)) * 12 + Number(one.slice(5)) - 1);
  const last = Math.max(...numbers);
  return Array.from({ length: last - Math.min(...numbers) + 1 }, (_, back) =>
    new Date(Date.UTC(1970, last - back - 1970 * 12)).toISOString().slice(0, 7),
  );
}

/**
 * For each currency, the total of each kind of payment, and then of `all`.
 * @param {Line[]} lines
 * @returns {Line[]}
 */
export const totalsOf = (lines) =>
  [...new Set(lines.map(({ currency }) => currency))].flatMap((currency) =>
    [...PAYMENTS, "all"].flatMap((payment) => {
      const own = lines.filter(
        (line) => line.currency === currency && [line.payment, "all"].includes(payment),
      );
      return own.length > 0 ? [{ currency, payment, figures: added(own) }] : [];
    }),
  );

/**
 * Has no totals, so that the columns can be added up.
 * @param {Required<Line>[]} lines
 * @param {string} month
 */
export function csvOf(lines, month) {
  // An apostrophe keeps a text from running as a formula. Some spreadsheets also split
  // cells at semicolons.
  const text = (/** @type {string} */ cell) =>
    `"${cell.replace(/(^|;)(?=[ "]*[=+\-@\t\r＝＋－＠])/g, "$1'").replaceAll('"', '""')}"`;
  const rows = lines.map(({ date, currency, payment, figures: [tickets, ...amounts] }) => {
    const start = localOf(date.starts_at, date.time_zone).replace("T", " ");
    const decimals = decimalsOf(currency);
    const sums = amounts.map((amount) => (amount / 10 ** decimals).toFixed(decimals));
    return [
      month,
      date.id,
      text(date.name),
      start,
      date.state,
      payment,
      currency,
      tickets,
      ...sums,
    ];
  });
  const head = ["month", "event", "name", "start", "state", "payment", "currency", ...FIGURES];
  return `\ufeff${[head, ...rows].join("\r\n")}\r\n`;
}
