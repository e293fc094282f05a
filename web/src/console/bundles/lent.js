// The free places that a date keeps for bundles.

import { useRead } from "../data.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {Schema<"LentPlaces">} Lent */

const REFRESH_MS = 3000;
const NONE = /** @type {Lent[]} */ ([]);

/**
 * One entry for each bundle; undefined until they are known.
 * @param {FullEvent} event
 * @returns {Lent[] | undefined}
 */
export function useLent(event) {
  const path = event.sale?.lent ? `/event/${event.id}/lent` : null;
  /** @type {import("../data.js").Read<{data: Lent[]}>} */
  const { data } = useRead(path, path ? REFRESH_MS : null);
  return path ? data?.data : NONE;
}

/** @param {Lent} lent */
export const countOf = ({ seats, areas }) =>
  areas.reduce((sum, { quantity }) => sum + quantity, seats.length);

/**
 * The number of lent places in an area.
 * @param {Lent[]} lent
 * @param {number} index
 */
export const lentIn = (lent, index) =>
  lent
    .flatMap(({ areas }) => areas)
    .reduce((sum, { area, quantity }) => sum + (area === index ? quantity : 0), 0);
