// What the waiting page tells a person, and when it polls again. Pure.

import { DATE_LOCALE, language, t } from "../shared/texts.js";
import { before, positionOf } from "./draw.js";

/** @import { FullEvent, Schema } from "../types.js" */
/** @typedef {Schema<"QueuePlace"> & {life: number, promised: string}} Place */
/**
 * @typedef {{pass?: string, email?: string, place?: Place, session?: Schema<"QueueSession">}} Own
 */
/**
 * @typedef {{
 *   title: string,
 *   text: string,
 *   can?: "join" | "enter" | "choose",
 *   share?: number,
 *   wait?: number,
 *   isOver?: boolean,
 * }} Status
 */

/**
 * Rounds an estimate down: 62,667 to 60,000.
 * @param {number} value
 */
export function about(value) {
  const step = Math.max(1, 10 ** (String(Math.floor(value)).length - 1) / 2);
  return Math.floor(value / step) * step;
}

/**
 * Seconds until the next look at the queue: a twelfth of the time to wait, from 5 to 120, partly at
 * random. `moments` are the next opening and the next draw, in seconds from now: everyone looks
 * once within `spread` seconds after them. If that look came too early, because of a cache or a
 * wrong clock, the page keeps looking at this rate for two minutes.
 * @param {number} wait
 * @param {number[]} moments
 * @param {number} spread
 */
export function pause(wait, moments, spread, random = Math.random()) {
  const isOverdue = moments.some((moment) => moment <= 0 && moment > -120);
  const usual =
    Math.min(96, Math.max(5, Math.min(wait / 12, isOverdue ? spread : Infinity))) *
    (1 + random / 4);
  const next = Math.min(...moments.filter((moment) => moment > 0));
  return next < usual ? next + spread * random : usual;
}

export const count = (/** @type {number} */ value) => value.toLocaleString(language);
const minutes = (/** @type {number} */ seconds) => Math.max(1, Math.round(seconds / 60));
export const duration = (/** @type {number} */ seconds) =>
  seconds < 5400
    ? t("wait-minutes", { count: minutes(seconds) })
    : t("wait-hours", { count: Math.round(seconds / 3600) });
/** @param {string} at */
export const time = (at) =>
  new Date(at).toLocaleString(DATE_LOCALE, {
    day: "numeric",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
    timeZoneName: "short",
  });

/**
 * The prices, as text. `places` is the currency's number of decimals.
 * @param {Schema<"Queue">["price"]} range
 * @param {number} places
 */
export function prices({ min, max, currency }, places) {
  const [low, high] = [min, max].map((amount) =>
    amount ? money(amount, currency, places) : t("wait-price-free"),
  );
  return min === max ? low : t("wait-price-range", { min: low, max: high });
}

/**
 * Empty if the prices are fixed.
 * @param {Schema<"Queue">["price"]} range
 */
export function priceNote({ bounds, currency, decimals }) {
  if (!bounds) return "";
  const [floor, ceiling] = [bounds.min, bounds.max].map((amount) =>
    money(amount, currency, decimals),
  );
  return t(bounds.tiers ? "wait-price-tiers" : "wait-price-moves", { floor, ceiling });
}

/**
 * @param {number} amount
 * @param {string} currency
 * @param {number} places
 */
function money(amount, currency, places) {
  const digits = amount % 10 ** places ? places : 0;
  return (amount / 10 ** places).toLocaleString(language, {
    style: "currency",
    currency,
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  });
}

/**
 * What to tell a person: a title, a text, what they can do (`join`, `enter` or `choose`), how far
 * the queue has come to them (from 0 to 1), and the seconds that they have to wait. `own` is what
 * this browser keeps: a pass, a place and a session. `now` is in milliseconds.
 * @param {{
 *   queue: Schema<"Queue">,
 *   terms: Schema<"QueueDraw">,
 *   event: FullEvent,
 *   own: Own,
 *   now: number,
 * }} facts
 * @returns {Status}
 */
export function tell({ queue, terms, event, own, now }) {
  const { sale, state, free } = queue;
  const isOn = sale === "on_sale";
  if (sale === "cancelled") return { title: t("wait-cancelled"), text: "", isOver: true };
  if (sale === "closed") return { title: t("wait-closed"), text: "", isOver: true };
  if (own.session && Date.parse(own.session.until) > now) {
    return {
      title: t("wait-entered"),
      text: t("wait-entered-text", { time: time(own.session.until) }),
      can: "choose",
    };
  }
  const drawn = queue.distinct || queue.early;
  const all = drawn + queue.count - queue.early;
  const below = Math.min(before(queue.threshold, drawn), all);
  // Usually, three seats are enough for two people whose turn comes: many buy two, and
  // some leave without any.
  const last = about(below + free / Math.min(1.5, event.per_user_limit || 2));
  const noneFree = event.sale?.lent
    ? t("wait-kept", { time: time(event.sale.lent.until) })
    : t("wait-none-free");
  const chances = (/** @type {number} */ number) => {
    if (!free) return noneFree;
    const chance = t(number > last ? "wait-unlikely" : "wait-likely", { last });
    return `${t("wait-seats", { free })} ${chance}`;
  };
  const draw = t("wait-draw-at", { time: time(queue.closes_at) });
  if (!own.place) {
    if (state === "joining")
      return { title: t("wait-join"), text: `${draw} ${t("wait-join-early")}`, can: "join" };
    if (state === "drained")
      return { title: t("wait-drained"), text: t("wait-drained-text"), can: "join" };
    return {
      title: t("wait-join"),
      text: `${t("wait-join-late", { number: all + 1 })} ${chances(all + 1)}`,
      can: "join",
    };
  }
  const position = positionOf(own.place, terms);
  // A drained queue has the highest threshold, also while it is paused.
  if (
    isOn &&
    (queue.threshold === "ffffffffffffffff" || (position && position < queue.threshold))
  ) {
    // `free` counts only ordinary seats.
    const warning = free ? "" : `${noneFree} `;
    // A pause does not stop people who have already entered. Only the nodes know who has.
    if (state === "paused")
      return {
        title: t("wait-paused"),
        text: warning + t("wait-paused-turn"),
        can: "enter",
        wait: 0,
      };
    const text = warning + t("wait-turn-text", { duration: duration(terms.session_s) });
    return { title: t("wait-turn"), text, can: "enter" };
  }
  if (!position) {
    const { beacon } = terms;
    const drawing = beacon
      ? t(queue.beacon_late ? "wait-draw-late" : "wait-draw-beacon", { beacon })
      : t("wait-draw-now");
    return {
      title: t("wait-joined"),
      text: state === "joining" ? `${draw} ${t("wait-joined-early")}` : drawing,
    };
  }
  const number = before(position, drawn) + 1;
  const ahead = Math.max(0, number - 1 - below);
  // A queue that has just opened has no rate yet. One that stands still is
  // assumed to continue slowly.
  const wait =
    (ahead * 60) / (queue.per_minute || terms.rate_max * (free && state !== "paused" ? 60 : 1));
  let stage = t("wait-ahead", { ahead });
  if (state === "paused") stage = t("wait-error-paused");
  else if (sale === "paused") stage = t("wait-sales-paused");
  else if (!isOn)
    stage = event.on_sale_at
      ? t("wait-opens", { time: time(event.on_sale_at) })
      : t("wait-not-open");
  else if (number <= last && queue.per_minute)
    stage = t("wait-ahead-for", { ahead, duration: duration(wait) });
  return {
    title: t("wait-number", { number }),
    text: `${chances(number)} ${stage}`,
    share: below / number,
    wait: isOn ? wait : Infinity,
  };
}
