// What an organiser has typed about the price policy of a level, and how it becomes a request.
// Pure.

import { t } from "../../shared/texts.js";
import { distance, localOf, shifted, unscaled } from "../values.js";

/** @import { Schema } from "../../types.js" */
/** @import { Parser } from "../values.js" */
/**
 * @typedef {object} TierForm
 * @property {string} name
 * @property {string} price empty in the first tier, which has the level's price
 * @property {string} places the tier's own number of tickets
 * @property {string} until in the venue's time zone
 */
/**
 * @typedef {object} PolicyForm
 * @property {string} type
 * @property {TierForm[]} tiers
 * @property {boolean} mayFall whether a price by scarcity uses `floor`
 * @property {string} floor
 * @property {string} ceiling
 * @property {Schema<"PricePolicy">} [stored] supplies what the form does not show
 */
/**
 * @typedef {{name?: string, price: number | null, places?: number, until?: string}} TierBody
 */

export const POLICY_TYPES = ["fixed", "tiers", "scarcity"];

const NO_END = { places: "", until: "" };
const blankTier = (name = "") => ({ name, price: "", ...NO_END });

/** @returns {PolicyForm} */
export const blankPolicy = () => ({
  type: "fixed",
  tiers: [blankTier(t("c-tier-early")), blankTier(t("c-tier-regular"))],
  mayFall: false,
  floor: "",
  ceiling: "",
});

/**
 * @param {Schema<"PricePolicy">} policy
 * @param {number} decimals
 * @param {string} zone
 * @returns {PolicyForm}
 */
export function policyForm(policy, decimals, zone) {
  const tiers = policy.tiers?.map(({ name, price, places, until }, at) => ({
    name: name ?? "",
    price: at === 0 ? "" : unscaled(price, decimals),
    places: unscaled(places),
    until: localOf(until, zone),
  }));
  return {
    type: policy.type,
    tiers: tiers ?? blankPolicy().tiers,
    mayFall: policy.floor !== undefined,
    floor: unscaled(policy.floor, decimals),
    ceiling: unscaled(policy.ceiling, decimals),
    stored: policy,
  };
}

/**
 * The price that a form shows, in minor units. Saving a price that has risen would compound rises.
 * @param {Schema<"PricePolicy"> | undefined} policy
 * @param {number} entered the level's entered price
 */
export const startingPrice = (policy, entered) =>
  policy?.tiers?.[0].price ?? policy?.base ?? entered;

/**
 * The price and the policy of a level in a published event.
 * @param {Schema<"LevelPrice">} level
 * @param {string} zone
 */
export function levelForm({ price, entered_price: entered, policy }, zone) {
  const { amount, decimals } = policy.type === "fixed" ? price : entered;
  return {
    price: unscaled(startingPrice(policy, amount), decimals),
    policy: policyForm(policy, decimals, zone),
  };
}

/** @param {TierForm[]} tiers */
export const hasDoorTier = (tiers) => tiers.length > 1 && tiers.at(-1)?.name === t("c-tier-door");

/**
 * Adds an empty tier at the end, but before the door price.
 * @param {TierForm[]} tiers
 */
export function withTier(tiers) {
  const at = tiers.length - (hasDoorTier(tiers) ? 2 : 1);
  const last = tiers[at];
  return tiers.toSpliced(at, 1, { ...last, ...NO_END }, { ...last, name: "", price: "" });
}

/**
 * @param {TierForm[]} tiers
 * @param {string} doors when the new last tier begins, in the venue's time zone
 */
export const withDoorTier = (tiers, doors) => [
  ...tiers.slice(0, -1),
  { ...tiers[tiers.length - 1], until: doors },
  blankTier(t("c-tier-door")),
];

/**
 * @param {TierForm[]} tiers
 * @param {number} index
 */
export const withoutTier = (tiers, index) =>
  tiers
    .toSpliced(index, 1)
    .map((tier, at, left) => ({
      ...tier,
      ...(at === 0 && { price: "" }),
      ...(at === left.length - 1 && NO_END),
    }));

/**
 * Keeps the tiers' times at their distance from the start, on the wall clock.
 * @param {TierForm[]} tiers
 * @param {string} from the old start, as in a date input
 * @param {string} to the new start
 */
export const movedTiers = (tiers, from, to) =>
  tiers.map((tier) => ({ ...tier, until: shifted(tier.until, distance(from, to)) }));

/**
 * @param {PolicyForm} form
 * @param {number | null} price
 * @param {Parser} parse
 * @param {string} path
 * @returns {TierBody[]}
 */
function tiersBody({ tiers, stored }, price, parse, path) {
  let latest = -Infinity;
  return tiers.map((tier, at) => {
    const own = `${path}/tiers/${at}`;
    const body = {
      name: tier.name.trim() || undefined,
      price: at === 0 ? price : parse.amount(`${own}/price`, tier.price, true),
    };
    if (at === tiers.length - 1) return body;

    const places = parse.whole(`${own}/places`, tier.places) ?? undefined;
    if (places === 0 || !(tier.places.trim() || tier.until))
      parse.errors[`${own}/places`] = t("c-invalid-tier-end");
    // A date input has no seconds, and cannot name the second of two repeated hours.
    const exact = stored?.tiers?.[at]?.until;
    const isUnchanged = localOf(exact, parse.zone) === tier.until;
    const until = isUnchanged ? exact : (parse.time(`${own}/until`, tier.until) ?? undefined);
    if (until) {
      if (Date.parse(until) <= latest) parse.errors[`${own}/until`] = t("c-invalid-tier-order");
      latest = Date.parse(until);
    }
    return { ...body, places, until };
  });
}

/**
 * The curve and the unit that were set with the API. A response also has the unit if it is
 * `Scarcity::default_unit`. That one is left out, so that it follows new bounds.
 * @param {Schema<"PricePolicy">} policy
 */
function tuningOf({ base = 0, floor = base, ceiling = 0, unit, curve }) {
  const room = Math.min(ceiling - floor, ceiling / 10);
  const usual = [100, 50, 10].find((one) => one <= room) ?? 1;
  return { unit: unit === usual ? undefined : unit, curve };
}

/**
 * Adds its errors to `parse`, below `path`.
 * @param {PolicyForm | null | undefined} form
 * @param {number | null} price in minor units
 * @param {Parser} parse
 * @param {string} path
 * @returns {{type: string, tiers?: TierBody[], floor?: number, ceiling?: number | null}}
 */
export function policyBody(form, price, parse, path) {
  if (!form || form.type === "fixed") return { type: "fixed" };
  const { type, stored } = form;
  if (type === "tiers") return { type, tiers: tiersBody(form, price, parse, path) };

  const floor = form.mayFall ? parse.amount(`${path}/floor`, form.floor, true) : null;
  const ceiling = parse.amount(`${path}/ceiling`, form.ceiling, true);
  if (price !== null && floor !== null && (floor > price || floor === 0))
    parse.errors[`${path}/floor`] = t("c-invalid-floor");
  if (price !== null && ceiling !== null && ceiling < price)
    parse.errors[`${path}/ceiling`] = t("c-invalid-ceiling");
  if (price === 0) parse.errors[`${path}/ceiling`] = t("c-invalid-free");
  const kept = stored?.type === type ? tuningOf(stored) : {};
  return { ...kept, type, floor: floor ?? undefined, ceiling };
}
