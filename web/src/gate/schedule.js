// Which date of a series a gate admits, and for which dates a phone prepares. Pure functions. Dates
// are in the order in which their doors open, and times in milliseconds by the server's clock.

/**
 * @typedef {import("../types.js").Schema<"GateDate">} GateDate
 * @typedef {{event: string, at: number}} Choice the date that a steward chose, and when
 */

const DAY = 86_400_000;
/** A phone prepares for at most this many open dates, and as many later ones. */
const PREPARED_MAX = 3;

const opens = (/** @type {GateDate} */ date) => Date.parse(date.doors_open_at);
const closes = (/** @type {GateDate} */ date) => Date.parse(date.doors_close_at);

/**
 * The date whose doors opened last. Once they have closed, the next one, if there is any.
 * @param {GateDate[]} dates
 * @param {number} now
 */
export function currentDate(dates, now) {
  const last = dates.findLast((date) => opens(date) <= now);
  return last && now < closes(last) ? last : (dates.find((date) => opens(date) > now) ?? last);
}

/**
 * The steward's date, until its doors close or those of any date open. So a choice that nobody
 * takes back does not send the next audience away.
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
 * The dates whose doors have not closed, and the last one before them, which people may be leaving.
 * @param {GateDate[]} dates
 * @param {number} now
 */
export function datesToChoose(dates, now) {
  const past = dates.findLast((date) => closes(date) <= now);
  return dates.filter((date) => date === past || now < closes(date));
}

/**
 * The dates that must work offline: those with open doors, the next one, and others within a day.
 * @param {GateDate[]} dates
 * @param {number} now
 */
export function datesToPrepare(dates, now) {
  const open = dates.filter((date) => opens(date) <= now && now < closes(date));
  const later = dates
    .filter((date) => now < opens(date))
    .filter((date, at) => at === 0 || opens(date) < now + DAY);
  return [...open.slice(-PREPARED_MAX), ...later.slice(0, PREPARED_MAX)];
}
