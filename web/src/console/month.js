// The takings of a month, from the reports of events. Pure.

import { decimalsOf, localOf } from "./values.js";

/** @import { FullEvent, Schema } from "../types.js" */
/**
 * @typedef {{date?: FullEvent, currency: string, payment: string, figures: number[]}} Line with
 *   `FIGURES`; a total has no date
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
 * One line for each kind of payment that moved.
 * @param {FullEvent} date
 * @param {Schema<"SalesReport">} report
 * @param {string} month
 */
export function linesOf(date, { by_day, by_seller, currency }, month) {
  /**
   * @param {string | null | undefined} day
   * @param {string} payment
   * @param {Schema<"Takings">} takings
   */
  const part = (day, payment, takings, sign = 1) => ({
    day,
    payment,
    figures: FIGURES.map((name) => sign * takings[name]),
  });
  // What no seller took or handed back on a day was paid online.
  const parts = [
    ...by_day.map(({ key, takings }) => part(key, "online", takings)),
    ...by_seller.flatMap(({ day, payment, takings }) => [
      part(day, payment, takings),
      part(day, "online", takings, -1),
    ]),
  ].filter(({ day }) => day?.startsWith(month));
  const lines = PAYMENTS.map((payment) => ({
    date,
    currency,
    payment,
    figures: added(parts.filter((one) => one.payment === payment)),
  }));
  return lines.filter(({ figures }) => figures.some(Boolean));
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
      date.status,
      payment,
      currency,
      tickets,
      ...sums,
    ];
  });
  const head = ["month", "event", "name", "start", "status", "payment", "currency", ...FIGURES];
  return `\ufeff${[head, ...rows].join("\r\n")}\r\n`;
}
