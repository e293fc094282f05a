// The price of a level on an event's page. Prices, their history and the live map are read apart,
// and each can be the oldest. So the page has one price, and its chart or list follows that. Pure.

/** @import { Schema } from "../../types.js" */

/** @param {Schema<"LevelPrice">} level */
export const isMoving = ({ policy, floor, ceiling }) =>
  policy.type !== "fixed" && floor.amount < ceiling.amount;

/**
 * Empty for other policies.
 * @param {Schema<"LevelPrice">} level
 */
export const tiersOf = ({ policy }) => ("tiers" in policy && policy.tiers) || [];

/**
 * The level at the price for which the page sells it. Its tier is the next with that price, else
 * an earlier one, else none.
 * @param {Schema<"LevelPrice">} level
 * @param {number} [amount] from the live map, in minor units
 * @returns {Schema<"LevelPrice">}
 */
export function atPrice(level, amount = level.price.amount) {
  if (amount === level.price.amount) return level;
  const prices = tiersOf(level).map(({ price }) => price);
  const tier = [prices.indexOf(amount, level.tier), prices.lastIndexOf(amount)].find(
    (index) => index >= 0,
  );
  return { ...level, price: { ...level.price, amount }, tier, remaining_tiers: undefined };
}

/**
 * The level without the tiers that end by the opening of the sale, which the public never gets.
 * @param {Schema<"LevelPrice">} level
 * @param {string} [opening]
 * @returns {Schema<"LevelPrice">}
 */
export function atOpening(level, opening = "") {
  if (level.opening_price === undefined) return level;
  const all = tiersOf(level);
  const tiers = all.slice(
    all.findLastIndex(({ until = "" }) => Date.parse(until) <= Date.parse(opening)) + 1,
  );
  const prices = tiers.map(({ price }) => price);
  const priced = (/** @type {number} */ amount) => ({ ...level.price, amount });
  return {
    ...level,
    policy: { ...level.policy, tiers },
    price: priced(level.opening_price),
    floor: priced(Math.min(...prices)),
    ceiling: priced(Math.max(...prices)),
    tier: prices.indexOf(level.opening_price),
    remaining_tiers: undefined,
  };
}

/**
 * The changes that moved a level to its price. `isComplete` is false while the last are missing.
 * @param {Schema<"LevelPrice">} level
 * @param {Schema<"PriceChange">[]} history oldest first
 */
export function changesUpTo({ version, price, history_from: start }, history) {
  const known = history.filter((change) => change.version <= version);
  const last = known.at(-1) ?? { version: start.version, to: start.price };
  return {
    changes: known.filter(({ from, to }) => from !== to),
    isComplete: last.version === version && last.to === price.amount,
  };
}
