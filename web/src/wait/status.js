// What the waiting page tells a person, and when it polls again. Pure.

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

export const count = (/** @type {number} */ value) => value.toLocaleString("en");
const minutes = (/** @type {number} */ seconds) => Math.max(1, Math.round(seconds / 60));
export const duration = (/** @type {number} */ seconds) => {
  const [value, unit] =
    seconds < 5400 ? [minutes(seconds), "minute"] : [Math.round(seconds / 3600), "hour"];
  return `${value} ${unit}${value === 1 ? "" : "s"}`;
};
/** @param {string} at */
export const time = (at) =>
  new Date(at).toLocaleString("en-GB", {
    day: "numeric",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
  });

/**
 * The prices, as text. `places` is the currency's number of decimals.
 * @param {Schema<"Queue">["price"]} range
 * @param {number} places
 */
export function prices({ min, max, currency }, places) {
  const money = (/** @type {number} */ amount) => {
    const digits = amount % 10 ** places ? places : 0;
    /** @type {Intl.NumberFormatOptions} */
    const style = {
      style: "currency",
      currency,
      minimumFractionDigits: digits,
      maximumFractionDigits: digits,
    };
    return amount ? (amount / 10 ** places).toLocaleString("en", style) : "Free";
  };
  return min === max ? money(min) : `${money(min)} to ${money(max)}`;
}

/** `free` counts only ordinary seats. */
const NONE_FREE =
  "Nothing is left at the moment, except perhaps accessible seats. " +
  "Once all other seats are sold, those that come back go to the waiting list first.";
const PAUSED =
  "It is your turn when it continues. " +
  "If you have already entered on another device, you can enter here now.";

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
  if (sale === "cancelled") return { title: "This event is cancelled", text: "", isOver: true };
  if (sale === "closed") return { title: "Sales have ended", text: "", isOver: true };
  if (own.session && Date.parse(own.session.until) > now) {
    return {
      title: "You can choose seats",
      text: `You have until ${time(own.session.until)} to hold them.`,
      can: "choose",
    };
  }
  const drawn = queue.distinct || queue.early;
  const all = drawn + queue.count - queue.early;
  const below = Math.min(before(queue.threshold, drawn), all);
  // Usually, three seats are enough for two people whose turn comes: many buy two, and
  // some leave without any.
  const last = about(below + free / Math.min(1.5, event.per_user_limit || 2));
  const chances = (/** @type {number} */ number) => {
    if (!free) return NONE_FREE;
    const seats = `${count(free)} ${free === 1 ? "seat is" : "seats are"} left.`;
    return (
      `${seats} ` +
      (number > last
        ? `Numbers above ${count(last)} rarely get one.`
        : `Numbers up to about ${count(last)} usually get one.`)
    );
  };
  const draw =
    `At ${time(queue.closes_at)}, ` +
    "a draw decides the order of everyone who has joined by then.";
  if (!own.place) {
    if (state === "joining")
      return {
        title: "Join the queue",
        text: `${draw} It does not matter when you join.`,
        can: "join",
      };
    if (state === "drained")
      return {
        title: "Join and enter",
        text: "Everyone can enter now, without waiting.",
        can: "join",
      };
    return {
      title: "Join the queue",
      text: `You are number ${count(all + 1)} if you join now. ${chances(all + 1)}`,
      can: "join",
    };
  }
  const position = positionOf(own.place, terms);
  // A drained queue has the highest threshold, also while it is paused.
  if (
    isOn &&
    (queue.threshold === "ffffffffffffffff" || (position && position < queue.threshold))
  ) {
    // A pause does not stop people who have already entered. Only the nodes know who has.
    if (state === "paused")
      return {
        title: "The queue is paused",
        text: free ? PAUSED : `${NONE_FREE} ${PAUSED}`,
        can: "enter",
        wait: 0,
      };
    const text =
      `You have ${duration(terms.session_s)} to hold seats once you enter. ` +
      "Your turn does not expire, but seats can run out.";
    return { title: "It is your turn", text: free ? text : `${NONE_FREE} ${text}`, can: "enter" };
  }
  if (!position) {
    const number = `a public random number (${terms.beacon})`;
    const beacon = !terms.beacon
      ? "It takes place in a moment."
      : queue.beacon_late
        ? `It waits for ${number}, which is late.`
        : `It uses ${number} that nobody knows yet.`;
    return {
      title: "You are in the queue",
      text:
        state === "joining"
          ? `${draw} It does not matter when you joined.`
          : `Now comes the draw. ${beacon}`,
    };
  }
  const number = before(position, drawn) + 1;
  const ahead = Math.max(0, number - 1 - below);
  // A queue that has just opened has no rate yet. One that stands still is
  // assumed to continue slowly.
  const wait =
    (ahead * 60) / (queue.per_minute || terms.rate_max * (free && state !== "paused" ? 60 : 1));
  let stage = `${count(ahead)} ${ahead === 1 ? "person is" : "people are"} before you`;
  if (number <= last && queue.per_minute) stage += `, which takes about ${duration(wait)}`;
  if (state === "paused") stage = "The queue is paused. Nobody loses their place";
  else if (sale === "paused") stage = "Sales are paused. Nobody loses their place";
  else if (!isOn)
    stage = event.on_sale_at
      ? `Seats go on sale at ${time(event.on_sale_at)}`
      : "Seats are not on sale yet";
  return {
    title: `You are number ${count(number)}`,
    text: `${chances(number)} ${stage}.`,
    share: below / number,
    wait: isOn ? wait : Infinity,
  };
}
