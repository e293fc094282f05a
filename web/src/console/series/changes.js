// Carries a change from one date of a series to another. Pure.

import { bodyOf, changesOf, usedLevels } from "../editor/form.js";
import { blankPolicy, movedTiers } from "../editor/policy.js";
import { distance, shifted } from "../values.js";
import { changeOfOwnQuestion, newOrder, questionsFrom, sharedQuestions } from "./questions.js";

/** @import { EventForm } from "../editor/form.js" */
/** @import { PolicyForm } from "../editor/policy.js" */
/**
 * @typedef {{path: string[], from: any, to: any}} Change of one value of `sharedOf`, such as
 *   `["entry", "before"]`
 */

/** The tiers of different dates are compared as if all dates had this start. */
const COMMON_START = "2000-01-01T00:00";

/**
 * Ticket holders get an e-mail about these changes.
 * @param {Change} change
 */
export const isMailed = ({ path }) =>
  /^(about,(name|venue|performers|age)|times,end|entry,\w+)$/.test(path.join());

/**
 * @param {string} price
 * @param {PolicyForm | null | undefined} policy
 * @param {string} start of the date, as in a date input
 */
export function priceOf(price, policy, start) {
  const { type, tiers, mayFall, floor, ceiling } = policy ?? blankPolicy();
  return {
    price,
    type,
    ...(type === "tiers" && { tiers: movedTiers(tiers, start, COMMON_START) }),
    ...(type === "scarcity" && { mayFall, floor: mayFall ? floor : "", ceiling }),
  };
}

/**
 * What dates can share, in groups. Times are milliseconds after the start on the wall clock, and
 * prices are by currency and level.
 * @param {EventForm} form
 * @returns {Record<string, Record<string, any>>}
 */
function sharedOf(form) {
  const {
    name,
    description,
    category,
    performers,
    palette,
    age,
    images,
    organiser,
    tax,
    fee,
    refunds,
    exchange,
    entry,
  } = form;
  const { ends, ...sale } = form.sale;
  const offset = (/** @type {string} */ local) => (local ? distance(form.start, local) : null);
  const prices = usedLevels(form.plan).map(({ name, at }) => [
    `${form.currency} ${name}`,
    priceOf(form.prices[at], form.pricing[at], form.start),
  ]);
  return structuredClone({
    about: {
      name,
      description,
      category,
      performers,
      palette,
      age,
      images,
      organiser,
      tax,
      fee,
      venue: form.venue.id,
    },
    times: { end: offset(form.end), ends: offset(ends) },
    types: Object.fromEntries(form.types.map((type) => [type.name.trim(), type])),
    questions: sharedQuestions(form.questions),
    order: { questions: null },
    prices: Object.fromEntries(prices),
    ...{ sale, refunds, exchange, entry },
  });
}

/**
 * Whether two typed values mean the same, such as `25` and `25,00`.
 * @param {unknown} a
 * @param {unknown} b
 */
export function isSame(a, b) {
  const plain = (/** @type {string} */ text) =>
    /^\d+([.,]\d*)?$/.test(text) ? Number(text.replace(",", ".")) : text;
  const [first, second] = [a, b].map((one) =>
    JSON.stringify(one, (_, part) => (typeof part === "string" ? plain(part.trim()) : part)),
  );
  return first === second;
}

/**
 * What an edit of one date means for the others.
 * @param {EventForm} before
 * @param {EventForm} after
 * @returns {Change[]}
 */
export function sharedChanges(before, after) {
  const from = sharedOf(before);
  const to = sharedOf(after);
  to.questions = sharedQuestions(after.questions, before.questions);
  to.order.questions = newOrder(before.questions, after.questions);
  // A new start alone also changes the distance to these times.
  if (before.end === after.end) to.times.end = from.times.end;
  if (before.sale.ends === after.sale.ends) to.times.ends = from.times.ends;
  if (isSame(before.pricing, after.pricing))
    to.prices = sharedOf({ ...after, start: before.start }).prices;
  const inGroup = (/** @type {string} */ group) =>
    Object.keys({ ...from[group], ...to[group] }).map((name) => ({
      path: [group, name],
      from: from[group][name],
      to: to[group][name],
    }));
  const all = Object.keys(to).flatMap(inGroup);
  return all.filter(
    ({ path, from, to }) => !isSame(from, to) && (path[0] !== "prices" || (from && to)),
  );
}

/**
 * Applies changes to another date. Where it differed before, it keeps its value and `hasOwn` is
 * set, unless `mustReplace`. `body` is for `PATCH /event/{id}`, and empty if nothing is left to do.
 * `levels` are the indexes of the prices that change.
 * @param {EventForm} own
 * @param {Change[]} changes
 */
export function applied(own, changes, mustReplace = false) {
  const shared = sharedOf(own);
  const valueAt = (/** @type {string[]} */ [group, name]) => shared[group][name];
  const open = changes
    .map((change) => changeOfOwnQuestion(change, shared.questions))
    .filter(({ path, to }) => !isSame(valueAt(path), to));
  const mayReplace = (/** @type {Change} */ { path }) => path[0] !== "prices" || valueAt(path);
  const taken = open.filter((change) =>
    mustReplace ? mayReplace(change) : isSame(valueAt(change.path), change.from),
  );
  for (const { path, to } of taken) shared[path[0]][path[1]] = to;
  const { about, times, types, prices, sale, refunds, exchange, entry } = shared;
  const [end, ends] = [times.end, times.ends].map((ms) =>
    ms === null ? "" : shifted(own.start, ms),
  );
  const form = Object.assign(structuredClone(own), about, {
    end,
    refunds,
    exchange,
    entry,
    venue: own.venue,
    sale: { ...sale, ends },
  });
  form.types = Object.values(types).filter(Boolean);
  form.questions = questionsFrom(shared.questions, own.questions, shared.order.questions);
  const levels = usedLevels(own.plan).filter(({ name }) =>
    taken.some(({ path }) => path.join() === `prices,${own.currency} ${name}`),
  );
  for (const { name, at } of levels) {
    const { price, ...policy } = prices[`${own.currency} ${name}`];
    if (policy.tiers) policy.tiers = movedTiers(policy.tiers, COMMON_START, own.start);
    form.prices[at] = price;
    form.pricing[at] = { ...(own.pricing[at] ?? blankPolicy()), ...policy };
  }
  const next = bodyOf(form);
  const last = bodyOf(own);
  const body = changesOf(
    { ...next.body, venue: about.venue },
    { ...last.body, venue: own.venue.id },
  );
  if (levels.length > 0)
    Object.assign(body, { prices: next.body.prices, pricing: next.body.pricing });
  const problem = Object.entries(next.errors).find(([field]) => !last.errors[field])?.[1];
  return { body, levels: levels.map(({ at }) => at), hasOwn: taken.length < open.length, problem };
}
