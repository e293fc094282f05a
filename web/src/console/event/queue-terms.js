// What organisers choose for the queue of an event, and what they read about it. Pure functions.

import { shortDeadline } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { instantOf, localOf, MINUTE } from "../values.js";

/** @import { Schema } from "../../types.js" */

/** The public random number that the nodes can fetch by themselves. */
const BEACON = "drand quicknet";

/** How people can prove that they are one person, and whether the form proposes it. */
export const PROOFS = { account: true, mail: true, work: false, partner: false };

/**
 * A proposal for the end of early joining: ten minutes before the sale opens, or in ten
 * minutes if that is over.
 * @param {{on_sale_at?: string, time_zone: string}} event
 * @param {number} now milliseconds since the epoch, by the server's clock
 * @returns {string} in the format of date inputs, in the venue's time zone
 */
export function proposedEnd({ on_sale_at, time_zone: zone }, now) {
  const before = Date.parse(on_sale_at ?? "") - 10 * MINUTE;
  const end = before > now ? before : now + 10 * MINUTE;
  return localOf(end, zone);
}

/**
 * The body of the request that creates a queue.
 * @param {FormData} form
 * @param {string} zone
 */
export const termsOf = (form, zone) => ({
  closes_at: instantOf(String(form.get("closes_at")), zone),
  identities: form.getAll("identities"),
  active_max: Number(form.get("active_max")),
  rate_max: Number(form.get("rate_max")),
  beacon: form.has("beacon") ? BEACON : undefined,
});

/**
 * What happens in a queue now: a title and a text.
 * @param {{state: string, closes_at: string, beacon_late?: boolean}} queue
 * @param {{beacon?: string}} terms
 * @param {string} [zone]
 */
export function stage({ state, closes_at: end, beacon_late: isLate }, { beacon = "" }, zone) {
  const name = state === "drawing" && beacon ? (isLate ? "late" : "beacon") : state;
  return [t(`stage-${name}`), t(`stage-${name}-text`, { end: shortDeadline(end, zone), beacon })];
}

/**
 * The people inside by network, in the order of the list. Those who share no network with others
 * are one group, with an empty name.
 * @param {Schema<"QueueVisitor">[]} inside
 */
export function byNetwork(inside) {
  const nameOf = (/** @type {Schema<"QueueVisitor">} */ { network = "", in_network: count }) =>
    count > 1 ? network : "";
  return [...new Set(inside.map(nameOf))].map((network) => ({
    network,
    people: inside.filter((one) => nameOf(one) === network),
  }));
}
