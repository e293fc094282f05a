// Which dates of a series a gate admits, and for which dates a phone prepares. Pure functions.
// Dates are in the order in which their doors open, and times in milliseconds by the server's
// clock. ledger/src/catalog/series.rs decides until when a date is admitted, and
// ledger/tests/tables/series_dates.txt tests both.

/**
 * @typedef {import("../types.js").Schema<"GateDate">} GateDate
 * @typedef {{event: string, at: number}} Choice the date whose latecomers a steward admits, and
 *   since when
 */

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
/** A phone prepares for at most this many dates whose doors have not opened yet. */
const LATER_DATES_MAX = 3;

const opens = (/** @type {GateDate} */ date) => Date.parse(date.doors_open_at);
const starts = (/** @type {GateDate} */ date) => Date.parse(date.starts_at);
const dropsOut = (/** @type {GateDate} */ date) => Date.parse(date.admits_until);
const closes = (/** @type {GateDate} */ date) => Date.parse(date.doors_close_at);

/**
 * The dates that the gate admits now. If there is none, the next one, or else the last.
 * @param {GateDate[]} dates
 * @param {number} now
 */
export function currentDates(dates, now) {
  const admitted = dates.filter((date) => opens(date) <= now && now < dropsOut(date));
  if (admitted.length > 0) return admitted;
  const next = dates.find((date) => now < opens(date));
  return next ? [next] : [...dates].sort((a, b) => starts(a) - starts(b)).slice(-1);
}

/**
 * The steward's date, until its doors close or those of any date open. So a choice that nobody
 * takes back does not admit a matinee's tickets in the evening.
 * @param {GateDate[]} dates
 * @param {Choice | undefined} choice
 * @param {number} now
 */
export function chosenDate(dates, choice, now) {
  const chosen = dates.find(({ event }) => event === choice?.event);
  if (!choice || !chosen) return undefined;
  const ends = [closes(chosen), ...dates.map(opens)];
  return ends.some((end) => choice.at < end && end <= now) ? undefined : chosen;
}

/**
 * The dates that have given way to a later one, although their doors are still open.
 * @param {GateDate[]} dates
 * @param {number} now
 */
export const datesToChoose = (dates, now) =>
  dates.filter((date) => dropsOut(date) <= now && now < closes(date));

/**
 * The later dates that must work offline: the next one, and others within a day.
 * @param {GateDate[]} dates
 * @param {number} now
 */
export const datesToPrepare = (dates, now) =>
  dates
    .filter((date) => now < opens(date))
    .filter((date, at) => at === 0 || opens(date) < now + DAY)
    .slice(0, LATER_DATES_MAX);

/**
 * The dates that a phone keeps once it has them, because people may come late or be leaving.
 * @param {GateDate[]} dates
 * @param {number} now
 */
export const datesToKeep = (dates, now) =>
  dates.filter((date) => opens(date) <= now && now < closes(date) + HOUR);
