// The takings of a month. Pure.

/** @import { Schema } from "../types.js" */
/**
 * @typedef {object} Line
 * @property {Schema<"MonthEvent">} [date] a total has none
 * @property {string} currency
 * @property {string} payment
 * @property {number} [rate] of the tax, in parts per million; a total of all rates has none
 * @property {number[]} figures the `FIGURES`
 */

/**
 * Tickets sold less those taken back. Negative for a period in which more came back.
 * @param {Schema<"Takings">} takings
 */
export const netTickets = (takings) => takings.tickets - takings.refunded_tickets;

/** The `netTickets`, and then amounts in minor units. */
export const FIGURES = /** @type {const} */ ([
  "tickets",
  "gross",
  "refunded",
  "charged_back",
  "net",
  "tax",
  "booking_fee",
]);
const PAYMENTS = ["online", "paypal", "cash", "terminal", "free"];

/**
 * The `FIGURES` to show. The fee is the last, and only a month that has one shows it.
 * @param {Line[]} lines
 */
export const shownFigures = (lines) =>
  lines.some(({ figures }) => figures.at(-1)) ? FIGURES : FIGURES.slice(0, -1);

/** @param {{figures: number[]}[]} lines */
const added = (lines) =>
  FIGURES.map((_, at) => lines.reduce((sum, { figures }) => sum + figures[at], 0));

/**
 * One line for each event, kind of payment and tax rate that moved.
 * @param {Schema<"MonthTakings">} takings
 */
export const linesOf = ({ lines }) =>
  lines
    .map(({ event: date, currency, payment, tax_ppm: rate, takings }) => ({
      date,
      currency,
      payment,
      rate,
      figures: FIGURES.map((name) =>
        name === "tickets" ? netTickets(takings) : (takings[name] ?? 0),
      ),
    }))
    .filter(({ figures }) => figures.some(Boolean));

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
 * For each currency, the total of each kind of payment, of each tax rate if there are
 * several, and of `all`.
 * @param {Line[]} lines
 * @returns {Line[]}
 */
export const totalsOf = (lines) =>
  [...new Set(lines.map(({ currency }) => currency))].flatMap((currency) => {
    const own = lines.filter((line) => line.currency === currency);
    const rates = [...new Set(own.map(({ rate = 0 }) => rate))].sort((a, b) => a - b);
    const groups = [
      ...PAYMENTS.map((payment) => ({ payment, of: own.filter((one) => one.payment === payment) })),
      ...(rates.length > 1 ? rates : []).map((rate) => ({
        payment: "all",
        rate,
        of: own.filter((one) => one.rate === rate),
      })),
      { payment: "all", of: own },
    ];
    return groups
      .filter(({ of }) => of.length > 0)
      .map(({ of, ...keys }) => ({ currency, ...keys, figures: added(of) }));
  });
