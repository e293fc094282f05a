// What an organiser has typed about a new bundle, its defaults, and how it becomes a request. Pure.

import { t } from "../../shared/texts.js";
import { FEE_FIELDS, feeBody, feeForm, storedFee } from "../editor/fee.js";
import { DAY, decimalsOf, localOf, Parser, scaled, unscaled } from "../values.js";

/** @import { FullEvent } from "../../types.js" */
/** @typedef {ReturnType<typeof blankBundle>} BundleForm */
/**
 * @typedef {object} Choice
 * @property {FullEvent[]} dates those that a bundle can have, by start
 * @property {number[]} seats the selected ones
 * @property {{level: ArrayLike<number>, areas: {level: number}[]}} model
 * @property {Record<string, number[] | undefined>} regular the regular prices of a date, by level;
 *   absent while they load
 * @property {number} now
 */

/**
 * @typedef {object} Offer the events from which one bundle can be made, each list by start
 * @property {FullEvent[]} dates the published ones with the same plan and currency
 * @property {FullEvent[]} ticked those of them that are chosen at first
 * @property {FullEvent[]} listed `dates`, and the others of their series, which have an obstacle
 */

/** The suggested price is this much below that of single tickets. */
export const DISCOUNT_PERCENT = 20;
/** As in ledger/src/limits.rs. */
const DATES_MAX = 40;

/**
 * Why a coming date cannot be in a bundle with `event`; null if it can.
 * @param {FullEvent} date
 * @param {FullEvent} event
 */
export function obstacleOf(date, event) {
  if (date.state === "draft") return "draft";
  if (date.layout !== event.layout) return "plan";
  return date.prices[0].currency === event.prices[0].currency ? null : "currency";
}

/**
 * One offer for each plan and currency with at least two dates. A series only decides what is
 * ticked at first: that of the date to begin with, or the only one that there is.
 * @param {FullEvent[]} coming by start
 * @param {string} [id] of the date to begin with, whose offer is then the only one
 * @returns {Offer[]}
 */
export function offersOf(coming, id) {
  const published = coming.filter(({ state }) => state !== "draft");
  const origin = coming.find((event) => event.id === id);
  const offerOf = (/** @type {FullEvent} */ event) => {
    const dates = published.filter((date) => !obstacleOf(date, event));
    const series = new Set(dates.map((date) => date.series));
    const tickedSeries = origin || series.size === 1 ? event.series : undefined;
    return {
      dates,
      ticked: dates.filter((date) => tickedSeries && date.series === tickedSeries),
      listed: coming.filter((date) => dates.includes(date) || series.has(date.series ?? "")),
    };
  };
  const isFirstOfPlan = (/** @type {FullEvent} */ event) =>
    published.find((date) => !obstacleOf(date, event)) === event;
  const origins = origin ? [origin] : published.filter(isFirstOfPlan);
  return origins.map(offerOf).filter(({ dates }) => dates.length > 1);
}

/**
 * A ground without seats lends half of its places, so that both day tickets and bundles sell.
 * @param {FullEvent[]} dates the ticked ones
 * @param {number[]} free the places of each area
 * @param {boolean} hasSeats
 */
export const blankBundle = (dates, free, hasSeats) => ({
  name: "",
  dates: Object.fromEntries(dates.map(({ id }, at) => [id, at < DATES_MAX])),
  areas: free.map((places) => (hasSeats ? "" : String(Math.floor(places / 2)))),
  /** By level. Until one is typed, it follows the suggestion. So do the `types`. */
  prices: /** @type {(string | undefined)[]} */ ([]),
  types: /** @type {(string | undefined)[]} */ ([]),
  /** Follows the proposal until it is typed. */
  until: /** @type {string | undefined} */ (undefined),
  /** By date. If all are empty, the API takes the prices of the dates. */
  weights: /** @type {Record<string, string | undefined>} */ ({}),
  /** Asked for only if the dates have different rates. */
  tax: "",
  /** Each part follows the first date's until it is typed. */
  fee: /** @type {Partial<import("../editor/fee.js").FeeForm>} */ ({}),
  opening: "now",
  opens: "",
});

/**
 * When unsold places should return, so that the first date has time to sell them.
 * @param {number} start of the first date
 * @param {boolean} hasSeats
 * @param {number} now
 */
export function proposedUntil(start, hasSeats, now) {
  const usual = start - (hasSeats ? 7 : 1) * DAY;
  return usual > now ? usual : Math.round((now + start) / 2);
}

/**
 * The first date that has a start, and the time at which unsold places return, as typed or
 * proposed.
 * @param {BundleForm} form
 * @param {Choice} choice
 */
export function untilOf(form, { dates, seats, now }) {
  const first = dates.find((date) => form.dates[date.id] && !date.date_unknown);
  const isStanding = seats.length === 0 && form.areas.some((text) => Number(text) > 0);
  const proposed =
    first && localOf(proposedUntil(Date.parse(first.starts_at), !isStanding, now), first.time_zone);
  return { first, text: form.until ?? proposed ?? "" };
}

/**
 * The number of chosen places, by price level.
 * @param {BundleForm} form
 * @param {Choice} choice
 */
function placesByLevel(form, { seats, model }) {
  const places = /** @type {Map<number, number>} */ (new Map());
  const add = (/** @type {number} */ level, /** @type {number} */ count) =>
    count > 0 && places.set(level, (places.get(level) ?? 0) + count);
  for (const seat of seats) add(model.level[seat], 1);
  model.areas.forEach(({ level }, at) => add(level, Number(form.areas[at])));
  return places;
}

/**
 * Each ticked date's share of the price, from 0 to 1: by the typed weights, or else by what the
 * chosen places cost on that date.
 * @param {BundleForm} form
 * @param {Choice} choice
 */
export function sharesOf(form, choice) {
  const dates = choice.dates.filter(({ id }) => form.dates[id]);
  const places = [...placesByLevel(form, choice)];
  const cost = (/** @type {string} */ id) =>
    places.reduce((sum, [level, count]) => sum + count * (choice.regular[id]?.[level] ?? 0), 0);
  const isTyped = hasWeights(form, dates);
  const weights = dates.map(({ id }) => (isTyped ? Number(form.weights[id]) || 0 : cost(id)));
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  return dates.map((date, at) => ({ date, share: total ? weights[at] / total : 1 / dates.length }));
}

/**
 * @param {BundleForm} form
 * @param {FullEvent[]} dates the ticked ones
 */
export const hasWeights = (form, dates) => dates.some(({ id }) => form.weights[id]?.trim());

/**
 * The tax rates of dates, each once, in parts per million.
 * @param {FullEvent[]} dates
 */
export const taxRatesOf = (dates) =>
  [...new Set(dates.map(({ tax_ppm: rate = 0 }) => rate))].sort((a, b) => a - b);

/**
 * The amounts to ask for: one for each level that has a chosen place, and one for each ticket type
 * with a fixed amount. `single` is what the dates cost one by one, in minor units. Nothing is
 * suggested for a level until the prices of all dates are known.
 * @param {BundleForm} form
 * @param {Choice} choice
 */
export function pricesOf(form, choice) {
  const { dates: all, regular } = choice;
  const dates = all.filter(({ id }) => form.dates[id]);
  const first = dates[0] ?? all[0];
  const decimals = decimalsOf(first.prices[0].currency);
  const suggested = (/** @type {number} */ single, most = Infinity) => {
    const amount = Math.floor(Math.min((single * (100 - DISCOUNT_PERCENT)) / 100, most));
    return unscaled(amount - (amount % 10 ** decimals) || amount, decimals);
  };
  const isKnown = dates.every(({ id }) => regular[id]);
  const levels = [...placesByLevel(form, choice).keys()]
    .sort((a, b) => a - b)
    .map((at) => {
      const single = dates.reduce((sum, { id }) => sum + (regular[id]?.[at] ?? 0), 0);
      return { at, single, text: form.prices[at] ?? (isKnown ? suggested(single) : "") };
    });
  // A type can only reduce a price. It keeps at least the reduction that it has on the dates.
  const [dearest] = levels
    .map(({ single, text }) => ({ single, price: scaled(text, decimals) ?? -1 }))
    .filter(({ price }) => price >= 0)
    .sort((a, b) => b.price - a.price);
  const most = (/** @type {number} */ single) =>
    dearest && (dearest.price * Math.min(single, dearest.single || 1)) / (dearest.single || 1);
  const types = activeTypes(first).flatMap(({ name, amount }, at) => {
    const single = (amount ?? 0) * dates.length;
    const text = form.types[at] ?? suggested(single, most(single));
    return amount ? [{ at, name, single, text }] : [];
  });
  return { dates, first, levels, types, isKnown };
}

/**
 * The booking fee as the form shows it.
 * @param {BundleForm} form
 * @param {FullEvent} first the first date
 */
export const bundleFee = (form, first) => ({
  ...feeForm(storedFee(first), first.prices[0].currency),
  ...form.fee,
});

/** @param {FullEvent} date */
const activeTypes = (date) => (date.ticket_types ?? []).filter(({ active }) => active);

/**
 * The body of `POST /event`, and what is wrong with the form. The bundle is a copy of its first
 * date, so it has that date's picture, description and questions.
 * @param {BundleForm} form
 * @param {Choice} choice
 */
export function bundleBody(form, choice) {
  const { dates, first, levels, types } = pricesOf(form, choice);
  const parse = new Parser(first.prices[0].currency, first.time_zone);
  const amounts = (/** @type {string} */ path, /** @type {typeof levels} */ lines) =>
    new Map(lines.map(({ at, text }) => [at, parse.amount(`${path}/${at}`, text, true) ?? 0]));
  const prices = amounts("prices", levels);
  const fixed = amounts("types", types);
  const areas = form.areas
    .map((text, area) => ({ area, quantity: parse.whole(`areas/${area}`, text) }))
    .filter(({ quantity }) => quantity);
  if (dates.length < 2 || dates.length > DATES_MAX)
    parse.errors.dates = t("c-bundle-invalid-dates", { most: DATES_MAX });
  if (levels.length === 0) parse.errors.areas = t("c-bundle-invalid-places");
  const weighted = (/** @type {FullEvent} */ { id }) => ({
    id,
    weight: parse.whole(`weights/${id}`, form.weights[id], true),
  });

  const body = {
    copy_of: first.id,
    name: parse.text("name", form.name),
    draft: false,
    bundle: {
      dates: hasWeights(form, dates) ? dates.map(weighted) : dates.map(({ id }) => id),
      seats: choice.seats.length > 0 ? choice.seats : undefined,
      areas: areas.length > 0 ? areas : undefined,
      until: parse.time("until", untilOf(form, choice).text, true),
    },
    tax_ppm: taxRatesOf(dates).length > 1 ? parse.percent("tax", form.tax, true, 4) : undefined,
    booking_fee: feeBody(bundleFee(form, first), parse),
    // A level without places needs a price too. The highest leaves the range of prices as it is.
    prices: first.prices.map((_, at) => prices.get(at) ?? Math.max(...prices.values())),
    ticket_types: activeTypes(first).map((type, at) => ({
      ...type,
      amount: fixed.get(at) ?? type.amount,
    })),
    open_sale: form.opening !== "hand",
    on_sale_at: form.opening === "at" ? parse.time("opens", form.opens, true) : null,
  };
  return { body, errors: parse.errors };
}

/**
 * The field of the form for a field of the API.
 * @param {string} path
 */
export const bundleFieldFor = (path) =>
  FEE_FIELDS[path] ??
  path
    .replace(/^bundle\//, "")
    .replace("on_sale_at", "opens")
    .replace("tax_ppm", "tax")
    .replace(/^ticket_(types\/\d+).*/, "$1");
