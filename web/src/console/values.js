// Amounts, numbers and times, between what organisers type and what the API takes. Pure, and
// without floating point for money.

import { isoDay, timeOf } from "../shared/format.js";
import { language, t } from "../shared/texts.js";

/** As in ISO 4217. Browsers follow custom instead. */
const WITHOUT_DECIMALS = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF".split(
  " ",
);
const WITH_THREE_DECIMALS = "BHD IQD JOD KWD LYD OMR TND".split(" ");

/** Currencies by the beginning of a time zone, or by its city. The first match counts. */
const CURRENCIES = Object.entries({
  GBP: /London/,
  CHF: /Zurich|Vaduz/,
  NOK: /Oslo/,
  SEK: /Stockholm/,
  DKK: /Copenhagen/,
  PLN: /Warsaw/,
  CZK: /Prague/,
  HUF: /Budapest/,
  RON: /Bucharest/,
  TRY: /Istanbul/,
  UAH: /Kiev|Kyiv/,
  ISK: /Reykjavik/,
  EUR: /^Europe|^Atlantic|UTC/,
  JPY: /Tokyo/,
  KRW: /Seoul/,
  INR: /Calcutta|Kolkata/,
  SGD: /Singapore/,
  HKD: /Hong_Kong/,
  AED: /Dubai/,
  AUD: /^Australia/,
  NZD: /Auckland/,
  ZAR: /Johannesburg/,
  CAD: /Toronto|Vancouver|Edmonton|Winnipeg|Halifax/,
  MXN: /Mexico_City/,
  BRL: /Sao_Paulo/,
});

export const MINUTE = 60_000;
export const DAY = 86_400_000;

/** An input that cannot be used. Forms show its message at the field. */
export class Invalid extends Error {
  /**
   * @param {string} field
   * @param {string} message
   */
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}

/** @param {string} currency */
export const decimalsOf = (currency) =>
  WITHOUT_DECIMALS.includes(currency) ? 0 : WITH_THREE_DECIMALS.includes(currency) ? 3 : 2;

/**
 * The likely currency in a time zone.
 * @param {string} zone
 */
export const currencyIn = (zone) =>
  CURRENCIES.find(([, pattern]) => pattern.test(zone))?.[0] ?? "USD";

/**
 * @param {number} amount in minor units
 * @param {string} currency
 */
export const moneyOf = (amount, currency) => ({ amount, currency, decimals: decimalsOf(currency) });

/**
 * `25,5` with 2 decimals is 2550. Null for anything else, also for `2,500`, which
 * may mean two things.
 * @param {string} text
 */
export function scaled(text, decimals = 0) {
  const [, whole, part = ""] = /^(\d{1,12})(?:[.,](\d*))?$/.exec(text.replace(/\s/g, "")) ?? [];
  return whole === undefined || part.length > decimals
    ? null
    : Number(whole + part.padEnd(decimals, "0"));
}

/**
 * The reverse of `scaled`: `25`, or `25.50`.
 * @param {number | null | undefined} value
 */
export function unscaled(value, decimals = 0) {
  if (value === undefined || value === null) return "";
  const digits = String(value).padStart(decimals + 1, "0");
  const whole = digits.slice(0, digits.length - decimals);
  const part = digits.slice(digits.length - decimals);
  return /^0*$/.test(part) ? whole : `${whole}${language === "en" ? "." : ","}${part}`;
}

/**
 * A tax rate as it is typed: `7`, or `8.875`.
 * @param {number | null | undefined} ppm
 */
export const rateText = (ppm) => unscaled(ppm, 4).replace(/([.,]\d+?)0+$/, "$1");

/**
 * A time as a date input shows it, in a time zone.
 * @param {string | number | undefined} at
 * @param {string} zone
 */
export const localOf = (at, zone) =>
  at === undefined ? "" : `${isoDay(at, zone)}T${timeOf(at, zone)}`;

/**
 * The reverse of `localOf`, in RFC 3339. Null if the clocks skip that time. If they repeat it,
 * it is the first one.
 * @param {string} local
 * @param {string} zone
 */
export function instantOf(local, zone) {
  const wall = Date.parse(`${local}Z`);
  if (Number.isNaN(wall)) return null;
  const candidates = [wall - DAY, wall + DAY].map(
    (near) => wall - (Date.parse(`${localOf(near, zone)}Z`) - near),
  );
  const found = candidates.find((at) => Number.isFinite(at) && localOf(at, zone) === local);
  return found === undefined ? null : new Date(found).toISOString();
}

/**
 * A time of a date input, some milliseconds later on the wall clock; empty if it is invalid.
 * @param {string} local
 * @param {number} ms
 */
export const shifted = (local, ms) =>
  new Date(Date.parse(`${local}Z`) + ms).toJSON()?.slice(0, 16) ?? "";

/**
 * The milliseconds between two times of date inputs, on the wall clock.
 * @param {string} from
 * @param {string} to
 */
export const distance = (from, to) => Date.parse(`${to}Z`) - Date.parse(`${from}Z`);

/**
 * The times of the last seven days among sorted times of date inputs, a week later.
 * @param {string[]} times
 */
export const nextWeek = (times) =>
  [...new Set(times)]
    .map((time) => shifted(time, 7 * DAY))
    .filter((time) => time.slice(0, 10) > times[times.length - 1].slice(0, 10));

/**
 * `1-3, 7` is 1, 2, 3 and 7. Null for anything else.
 * @param {string} text
 */
export function numbersIn(text) {
  const ranges = text
    .replace(/\s*[-–]\s*/g, "-")
    .split(/[,;\s]+/)
    .filter(Boolean)
    .map((part) => /^(\d{1,4})(?:-(\d{1,4}))?$/.exec(part));
  if (ranges.includes(null)) return null;
  return ranges.flatMap((range) => {
    const [from, to] = [Number(range?.[1]), Number(range?.[2] ?? range?.[1])].sort((a, b) => a - b);
    return Array.from({ length: to - from + 1 }, (_, at) => from + at);
  });
}

/**
 * Reads typed values, and collects a message for each field that is wrong. An empty
 * optional field is null.
 */
export class Parser {
  /**
   * @param {string} [currency]
   * @param {string} [zone]
   */
  constructor(currency = "EUR", zone = "UTC") {
    this.currency = currency;
    this.zone = zone;
    /** @type {Record<string, string>} */
    this.errors = {};
  }

  /**
   * @template T
   * @param {string} field
   * @param {string} text
   * @param {T | null} value
   * @param {string} message
   * @param {boolean} isNeeded
   */
  checked(field, text, value, message, isNeeded) {
    if (value === null && (isNeeded || text.trim())) this.errors[field] = message;
    return value;
  }

  /**
   * @param {string} field
   * @param {string} text
   */
  text(field, text) {
    return this.checked(field, text, text.trim() || null, t("c-invalid-missing"), true);
  }

  /** @param {string} field */
  amount(field, text = "", isNeeded = false) {
    const decimals = decimalsOf(this.currency);
    const message = t("c-invalid-amount", { example: unscaled(2550, decimals) });
    return this.checked(field, text, scaled(text, decimals), message, isNeeded);
  }

  /** @param {string} field */
  whole(field, text = "", isNeeded = false) {
    return this.checked(field, text, scaled(text), t("c-invalid-whole"), isNeeded);
  }

  /**
   * In basis points; with four decimals, in parts per million.
   * @param {string} field
   */
  percent(field, text = "", isNeeded = false, decimals = 2) {
    const value = scaled(text.replace("%", ""), decimals);
    return this.checked(
      field,
      text,
      value !== null && value <= 100 * 10 ** decimals ? value : null,
      t("c-invalid-percent", { decimals }),
      isNeeded,
    );
  }

  /** @param {string} field */
  time(field, text = "", isNeeded = false) {
    return this.checked(
      field,
      text,
      instantOf(text, this.zone),
      t(text ? "c-invalid-skipped" : "c-invalid-time"),
      isNeeded,
    );
  }

  /**
   * Returns `value`.
   * @template T
   * @param {T} value
   * @throws {Invalid} for the first wrong field
   */
  done(value) {
    const [first] = Object.entries(this.errors);
    if (first) throw new Invalid(...first);
    return value;
  }
}
