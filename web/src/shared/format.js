// Amounts, dates and the state of a sale, in the user's language. Pure functions.

import { DATE_LOCALE, hasText, language, t } from "./texts.js";
import { SINCE, ZONES } from "./zones.js";

/** @import { Schema } from "../types.js" */
/** @typedef {Schema<"Money">} Money */

/**
 * An amount: `€125`, `€12.50`, `Free`.
 * @param {Money | null | undefined} value
 * @param {{exact?: boolean}} [options] `exact` always writes a number with all
 *   decimals, as on a receipt
 */
export function money(value, { exact = false } = {}) {
  if (!value) return "";
  if (value.amount === 0 && !exact) return t("free");
  // Not the browser's number of decimals: it follows custom, and the server ISO 4217.
  const { currency, decimals } = value;
  const major = value.amount / 10 ** decimals;
  const minimumFractionDigits = Number.isInteger(major) && !exact ? 0 : decimals;
  return new Intl.NumberFormat(language, {
    style: "currency",
    currency,
    minimumFractionDigits,
    maximumFractionDigits: decimals,
  }).format(major);
}

/**
 * A number with thousands separators.
 * @param {number} value
 */
export const count = (value) => new Intl.NumberFormat(language).format(value);

/**
 * `14, 15 and 16`.
 * @param {string[]} items
 */
export const listOf = (items) => new Intl.ListFormat(DATE_LOCALE).format(items);

/**
 * Creating a format takes far longer than using it.
 * @type {Map<string, Intl.DateTimeFormat>}
 */
const formats = new Map();

/**
 * What clocks show in a zone by the node's rules, as if that were UTC. Null if it sent none.
 * @param {number} at
 * @param {string} zone
 */
function wallTime(at, zone) {
  const name = zone.toLowerCase();
  let end = SINCE;
  const period = ZONES.find(([, names]) => names.includes(name))?.[0].find(
    ([length]) => at < (end += length * 60_000),
  );
  return period && at >= SINCE ? at + period[1] * 60_000 : null;
}

/**
 * Parts of a date, in a time zone. The browser's rules apply only where the node sent none.
 * @param {string | number} at RFC 3339, or milliseconds since the epoch
 * @param {string | undefined} zone IANA name, or the device's zone; one that the browser does not
 *   know falls back to UTC
 * @param {Intl.DateTimeFormatOptions} options
 * @returns {string}
 */
export function datePart(at, zone, options, locale = DATE_LOCALE) {
  const wall = zone ? wallTime(new Date(at).getTime(), zone) : null;
  if (wall !== null) {
    at = wall;
    zone = "UTC";
  }
  const key = JSON.stringify([locale, zone, options]);
  try {
    if (!formats.has(key))
      formats.set(key, new Intl.DateTimeFormat(locale, { timeZone: zone, ...options }));
  } catch {
    return datePart(at, "UTC", options, locale);
  }
  return formats.get(key)?.format(new Date(at)) ?? "";
}

/** @type {Intl.DateTimeFormatOptions} */
const TIME = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };

/**
 * `20:00`.
 * @param {string | number} at
 * @param {string} [zone]
 */
export const timeOf = (at, zone) => datePart(at, zone, TIME);

/**
 * `2031-03-14`.
 * @param {string | number} at
 * @param {string} [zone]
 */
export const isoDay = (at, zone) => datePart(at, zone, { dateStyle: "short" }, "sv");

/**
 * @param {"short" | "long"} width
 * @param {string | number} at
 * @param {string | undefined} zone
 * @param {number} now
 */
function dayParts(width, at, zone, now) {
  // Without a year, a date is taken to be recent or within the next ten months.
  const days = (new Date(at).getTime() - now) / 86_400_000;
  const year = days > 300 || days < -60 ? "numeric" : undefined;
  return {
    weekday: datePart(at, zone, { weekday: width }),
    day: datePart(at, zone, { day: "numeric", month: width, year }),
  };
}

/**
 * @param {"short" | "long"} width
 * @returns {(at: string | number, zone?: string, now?: number) => string}
 */
const dateAndTime =
  (width) =>
  (at, zone, now = Date.now()) =>
    t("date-time", { ...dayParts(width, at, zone, now), time: timeOf(at, zone) });

/** `Sat 14 Mar, 20:00`. */
export const shortDate = dateAndTime("short");

/** `Saturday 14 March, 20:00`. */
export const longDate = dateAndTime("long");

/**
 * `CET`, or `UTC+5:30` if the browser does not know the node's rule for the zone.
 * @param {string | number} at
 * @param {string} [zone]
 */
function zoneName(at, zone) {
  const date = new Date(at);
  const wall = zone ? wallTime(date.getTime(), zone) : null;
  try {
    const time = date.toLocaleTimeString(DATE_LOCALE, { ...TIME, timeZone: zone });
    const named = new Intl.DateTimeFormat(DATE_LOCALE, { timeZone: zone, timeZoneName: "short" });
    const name = named.formatToParts(date).find(({ type }) => type === "timeZoneName");
    if (name && time === timeOf(at, zone)) return name.value;
  } catch {
    // The browser does not know the zone.
  }
  const minutes = wall === null ? 0 : (wall - date.getTime()) / 60_000;
  const offset = timeOf(Math.abs(minutes) * 60_000, "UTC").replace(/^0|:00$/g, "");
  return minutes ? `UTC${minutes < 0 ? "-" : "+"}${offset}` : "UTC";
}

/**
 * A time by or from which somebody must act names its zone, because they may be in another.
 * @param {typeof shortDate} format
 * @returns {typeof shortDate}
 */
const withZone = (format) => (at, zone, now) => `${format(at, zone, now)} ${zoneName(at, zone)}`;

/** `Sat 14 Mar, 20:00 CET`. */
export const shortDeadline = withZone(shortDate);

/** `Saturday 14 March, 20:00 CET`. */
export const longDeadline = withZone(longDate);

/**
 * Whether an event waits for a new date. Its `starts_at` is then the old one.
 * @param {{date_unknown?: boolean, state?: string}} event
 */
export const isUndated = ({ date_unknown, state }) =>
  Boolean(date_unknown) && state !== "cancelled";

/**
 * @typedef {Pick<
 *   Schema<"Event">,
 *   "starts_at" | "last_day" | "time_zone" | "date_unknown" | "state" | "bundle"
 * >} Dated
 */

/**
 * The start of an event, and its last day if it has several: `Fri 14 Mar, 14:00 – Sun 16 Mar`.
 * A bundle has no single time: `3 dates, Fri 14 Mar – Sun 16 Mar`.
 * @param {Dated} event
 */
export function startText(event, format = shortDate) {
  if (isUndated(event)) return t("date-unknown");
  const width = format === longDate ? "long" : "short";
  const count = event.bundle?.dates.filter(({ state }) => state !== "cancelled").length;
  const first = () => t("date-day", dayParts(width, event.starts_at, event.time_zone, Date.now()));
  const start = count
    ? `${t("count-dates", { count })}, ${first()}`
    : format(event.starts_at, event.time_zone);
  if (!event.last_day) return start;
  const last = t("date-day", dayParts(width, event.last_day, "UTC", Date.now()));
  // A line breaks between the two days, and not within the last one.
  return `${start} – ${last.replaceAll(" ", "\u00a0")}`;
}

/**
 * Whether today is one of an event's days at its venue.
 * @param {Dated} event
 * @param {number} now
 * @returns {boolean}
 */
export function isOnToday(event, now) {
  if (event.bundle)
    return event.bundle.dates.some((date) => date.state !== "cancelled" && isOnToday(date, now));
  const [first, today] = [event.starts_at, now].map((at) => isoDay(at, event.time_zone));
  return !isUndated(event) && first <= today && today <= (event.last_day ?? first);
}

/**
 * The name of a date, such as that of a match; empty if most dates of its series have that name.
 * @param {{name: string}} date
 * @param {{name: string}[]} dates
 */
export const ownName = ({ name }, dates) =>
  dates.filter((other) => other.name === name).length > dates.length / 2 ? "" : name;

/**
 * A date in a list of the dates of its series: `Sat 14 Mar, 15:30 · City v United`.
 * @param {Dated & {name: string}} date
 * @param {{name: string}[]} dates
 */
export const dateLabel = (date, dates) =>
  [startText(date), ownName(date, dates)].filter(Boolean).join(" · ");

/**
 * `, rescheduled`, to follow the start of an event that has a new one.
 * @param {Pick<Schema<"Event">, "date_unknown" | "state">} event
 */
export const movedText = (event) =>
  event.state === "postponed" && !isUndated(event) ? `, ${t("rescheduled")}` : "";

/**
 * The time left until a deadline: `7:12`, or `1:07:12`.
 * @param {number} deadline milliseconds since the epoch, by the server's clock
 * @param {number} now milliseconds since the epoch, by the server's clock
 */
export function countdown(deadline, now) {
  const seconds = Math.max(0, Math.ceil((deadline - now) / 1000));
  const hours = Math.floor(seconds / 3600);
  const minutes = Math.floor(seconds / 60) % 60;
  const padded = (/** @type {number} */ value) => String(value).padStart(2, "0");
  return {
    seconds,
    over: seconds === 0,
    text: `${hours > 0 ? `${hours}:${padded(minutes)}` : minutes}:${padded(seconds % 60)}`,
  };
}

/**
 * The countdown of a hold. An offer from the waiting list can last for days, and then has no
 * ticking seconds: `5 h 12 min`, `2 days 3 h`.
 * @param {{expires_at: string}} hold
 * @param {number} now milliseconds since the epoch, by the server's clock
 */
export function holdCountdown(hold, now) {
  const left = countdown(Date.parse(hold.expires_at), now);
  const hours = Math.floor(left.seconds / 3600);
  const minutes = Math.floor(left.seconds / 60) % 60;
  if (hours >= 48)
    return { ...left, text: t("days-hours", { days: Math.floor(hours / 24), hours: hours % 24 }) };
  return hours > 0 ? { ...left, text: t("hours-minutes", { hours, minutes }) } : left;
}

/** When a countdown is announced to screen readers, in seconds before its end. */
const ANNOUNCED = [300, 60, 15];

/**
 * The announcement that is due between two ticks of a countdown, or null.
 * @param {number} before seconds left at the previous tick
 * @param {number} after seconds left now
 */
export const announcement = (before, after) =>
  ANNOUNCED.find((mark) => before > mark && after <= mark) ?? null;

/**
 * The state of an event's sale at a given time, based on the server's last response.
 * @param {{sale?: {state?: string}, on_sale_at?: string, sales_end_at?: string}} event
 * @param {number} now milliseconds since the epoch, by the server's clock
 */
export function saleState(event, now) {
  const state = event.sale?.state;
  if (state !== "on_sale" && state !== "scheduled") return state;
  if (event.sales_end_at && Date.parse(event.sales_end_at) <= now) return "closed";
  return state === "scheduled" && event.on_sale_at && Date.parse(event.on_sale_at) > now
    ? "scheduled"
    : "on_sale";
}

/**
 * Whether an event has ended, and its doors have closed.
 * @param {Pick<Schema<"Event">, "entry" | "starts_at" | "ends_at" | "bundle">} event
 * @param {number} now
 */
export const isOver = (event, now) =>
  Date.parse(event.ends_at ?? event.starts_at) < now &&
  (event.bundle
    ? !event.bundle.dates.some(isUndated)
    : Date.parse(event.entry.doors_close_at ?? "") < now);

/**
 * Says until when a date's free places are kept for a bundle. They return a moment after that.
 * @param {string} until
 * @param {string} zone
 * @param {number} now milliseconds since the epoch, by the server's clock
 */
export const keptText = (until, zone, now) =>
  Date.parse(until) > now
    ? t("sale-kept", { date: shortDeadline(until, zone, now) })
    : t("sale-kept-over");

/**
 * What a fan should know about a sale, in a few words; null if there are simply tickets.
 * @param {Pick<
 *   Schema<"Event">,
 *   | "sale" | "on_sale_at" | "sales_end_at" | "time_zone"
 *   | "state" | "entry" | "starts_at" | "ends_at"
 * >} event
 * @param {number} now milliseconds since the epoch, by the server's clock
 * @returns {{text: string, isUrgent?: boolean} | null}
 */
export function saleNote(event, now) {
  const { sale, on_sale_at: opens } = event;
  const state = event.state === "cancelled" ? "cancelled" : saleState(event, now);
  if (isPresale(event, now)) return { text: t("sale-presale") };
  if (state === "scheduled" && opens)
    return { text: t("sale-opens", { date: shortDeadline(opens, event.time_zone, now) }) };
  if (state === "closed" && isOver(event, now)) return { text: t("sale-over") };
  if (state === "cancelled" || state === "paused" || state === "closed")
    return { text: t(`sale-${state}`) };
  if (state !== "on_sale" || !sale) return { text: t("sale-later") };
  if (sale.available === 0 && sale.lent)
    return { text: keptText(sale.lent.until, event.time_zone, now) };
  // Held tickets are free again if nobody pays for them.
  if (sale.available === 0)
    return sale.held > 0 ? { text: t("sale-held"), isUrgent: true } : { text: t("sale-sold-out") };
  return sale.available / sale.capacity < 0.1
    ? { text: t("sale-few", { count: sale.available }), isUrgent: true }
    : null;
}

/**
 * The note of an entry in a list. An entry with more dates stands for a whole run, but has the sale
 * of one date. So it never urges, and says that any other note is about this date.
 * @param {Parameters<typeof saleNote>[0] & {more_dates?: number}} event
 * @param {number} now
 * @returns {ReturnType<typeof saleNote>}
 */
export function listingNote(event, now) {
  const note = saleNote(event, now);
  if (!note || !event.more_dates) return note;
  if (note.isUrgent) return null;
  const isSoldOut = note.text === t("sale-sold-out");
  return { text: isSoldOut ? t("date-sold-out") : t("date-note", { note: note.text }) };
}

/**
 * The refund terms of an event, for buyers.
 * @param {Schema<"RefundPolicy">} refunds
 * @param {string} zone IANA name of the venue's time zone
 * @param {number} now milliseconds since the epoch, by the server's clock
 */
export function refundText(
  { who, until, until_hours_before: hours, keep_bps: share, keep_fixed: fixed },
  zone,
  now,
) {
  if (who !== "buyer") return t(`refunds-${who}`);
  if (until && Date.parse(until) <= now) return t("refunds-over");
  const deductions = [
    share > 0 && t("refunds-share", { percent: share / 100 }),
    fixed.amount > 0 && t("refunds-fixed", { amount: money(fixed) }),
  ];
  const kept = listOf(deductions.filter((one) => one !== false));
  const relative = t("refunds-before", { hours: hours ?? 0 });
  return t(kept ? "refunds-part" : "refunds-full", {
    until: until ? shortDeadline(until, zone, now) : relative,
    kept,
  });
}

/**
 * What the buyer of a bundle gets; empty for other events.
 * @param {Pick<Schema<"Event">, "bundle" | "sale">} event
 */
export const bundleText = ({ bundle, sale }) =>
  bundle ? t(sale?.seats === 0 ? "bundle-same-area" : "bundle-same-seat") : "";

/**
 * Warns the buyer of a bundle that its price includes cancelled dates; empty if it has none.
 * @param {Pick<Schema<"Event">, "bundle" | "prices">} event
 */
export function cancelledDatesText({ bundle, prices }) {
  const all = bundle?.dates ?? [];
  const count = all.filter(({ state }) => state === "cancelled").length;
  const isPaid = prices.some(({ amount }) => amount > 0);
  return count > 0 && isPaid ? t("bundle-share-due", { count, all: all.length }) : "";
}

/**
 * The refund terms of a bundle; empty for other events.
 * @param {Pick<Schema<"Event">, "bundle" | "refunds">} event
 */
export function bundleRefundText({ bundle, refunds }) {
  if (!bundle) return "";
  const other = t(refunds.who === "staff" ? "bundle-refunds-staff" : "bundle-refunds-nobody");
  return `${t("bundle-share")} ${other}`;
}

/**
 * What a total includes: `Includes a fee of €4.00` if it has a fee, and
 * `Includes €3.99 tax (19%)` if it has a tax.
 * @param {Pick<Schema<"Hold">, "booking_fee" | "tax" | "tax_ppm" | "taxes">} holdOrOrder
 */
export function includedTexts({ booking_fee: fee, tax, tax_ppm = 0, taxes }) {
  const rates = (taxes ?? [{ tax, tax_ppm }]).flatMap(({ tax, tax_ppm: ppm }) =>
    tax?.amount
      ? t("tax-at-rate", { amount: money(tax, { exact: true }), percent: ppm / 10_000 })
      : [],
  );
  return [
    fee ? t("fee-included", { amount: money(fee, { exact: true }) }) : "",
    rates.length > 0 ? t("tax-included", { taxes: listOf(rates) }) : "",
  ].filter(Boolean);
}

/**
 * How often a ticket admits; empty if only once.
 * @param {Schema<"Event">["entry"]} entry
 */
export const reentryText = ({ reentry, times = 1 }) =>
  reentry === "none" ? "" : t(`reentry-${reentry}`, { times });

/**
 * `Arena North, Berlin`.
 * @param {{name: string, city: string}} venue
 */
export const venueText = ({ name, city }) => [name, city].filter(Boolean).join(", ");

/**
 * Whether only people with a code can buy now.
 * @param {Parameters<typeof saleState>[0] & {sale?: {presale?: Record<string, string>}}} event
 * @param {number} now
 */
export function isPresale(event, now) {
  const { from = "", until = "" } = event.sale?.presale ?? {};
  return (
    saleState(event, now) === "scheduled" && Date.parse(from) <= now && now < Date.parse(until)
  );
}

/**
 * Why a buyer cannot exchange tickets, or change their seats.
 * @param {string} [reason] from the options of their order
 */
export const exchangeRefusalText = (reason) =>
  t(
    [`exchange-refused-${reason}`, `error-wrong_state-${reason}`].find(hasText) ??
      "exchange-refused",
  );

/**
 * The terms of exchange; empty if there is none, or no longer.
 * @param {Pick<Schema<"Event">, "exchange" | "sale" | "time_zone">} event
 * @param {number} now
 */
export function exchangeText({ exchange, sale, time_zone: zone }, now) {
  if (!exchange || Date.parse(exchange.until ?? "") <= now) return "";
  const { until, keep_fixed: kept } = exchange;
  const text = sale?.seats === 0 ? "exchange-standing" : "exchange";
  const when = until
    ? t(`${text}-until`, { date: shortDeadline(until, zone, now) })
    : t(`${text}-open`);
  return kept.amount > 0 ? `${when} ${t("exchange-deduction", { amount: money(kept) })}` : when;
}

/**
 * The name of a standing area. Only that of a plan with nothing but a capacity is translated: the
 * organiser chose all others.
 * @param {string} [name]
 */
export const areaText = (name = "") => (name === "Standing" ? t("standing") : name);
