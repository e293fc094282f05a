// What a gate decides without a node, by the rules of ledger/src/seats/tickets/scan.rs.
// ledger/tests/tables/scan_rules.txt tests both. Pure functions.

import { isoDay, timeOf } from "../shared/format.js";
import { orderedAt } from "./code.js";

/** @import { Schema } from "../types.js" */
/**
 * @typedef {Schema<"Gate"> & {isCancelled?: boolean}} Terms
 * @typedef {Schema<"DoorListEntry">} Listed
 * @typedef {{isInside: boolean, entries: number, at: number, gate: string}} Entry the use of a
 *   ticket, with its last scan
 * @typedef {{
 *   ticket: string,
 *   epoch?: number,
 *   place?: number,
 *   direction: "in" | "out",
 *   at: number,
 *   gate: string,
 *   listedAt?: number,
 * }} Attempt `epoch` and `place` are from a code. `listedAt` is when the door list was read
 * @typedef {{
 *   reason: string,
 *   used?: Entry,
 *   section?: string,
 *   gates?: string[],
 *   date?: {starts_at: string, name?: string, time_zone?: string},
 * }} Refusal `gates` admit the ticket's `section`. `date` is the ticket's, in the same series
 */

/** When a new day of an event begins at its venue. Concerts end after midnight. */
const DAY_BEGINS = "05:00";
const DAY = 86_400_000;

/**
 * The use of a ticket after a scan, or the first reason to refuse it. The signature
 * must have been checked.
 * @param {Terms} terms
 * @param {Listed | undefined} listed
 * @param {Entry | undefined} used
 * @param {Attempt} attempt
 * @returns {Entry | Refusal}
 */
export function decide(terms, listed, used, attempt) {
  const { direction, at, gate } = attempt;
  const invalid = whyInvalid(terms, listed, attempt);
  const { doors_open_at: opens, doors_close_at: closes = "" } = terms.entry;
  const hasClosed = at >= Date.parse(closes);
  // The door list is deleted when the doors close, so anybody may be inside then.
  const { isInside = hasClosed, entries = 0 } = used ?? {};
  if (direction === "out" && isInside && (!invalid || invalid === "void"))
    return { isInside: false, entries, at, gate };
  if (invalid) return { reason: invalid };
  if (direction === "out") return { reason: "not_inside", used };
  if (!opens || at < Date.parse(opens) || hasClosed) return { reason: "outside_doors" };
  const reason = used && whyUsedUp(terms, used, at);
  if (reason) return { reason, used };
  return wrongGate(terms, listed, attempt) ?? { isInside: true, entries: entries + 1, at, gate };
}

/**
 * The sections and areas that a gate admits; undefined if it admits all.
 * @param {Terms} terms
 * @param {string} gate
 */
export const sectionsOf = ({ gates }, gate) => gates?.find(({ name }) => name === gate)?.sections;

/**
 * Null at the right gate. A code tells the section, also if it is newer than the door list.
 * @param {Terms} terms
 * @param {Listed | undefined} listed
 * @param {Pick<Attempt, "gate" | "place">} attempt
 * @returns {Refusal | null}
 */
export function wrongGate(terms, listed, { gate, place = -1 }) {
  const { gates = [], sections = [] } = terms;
  const coded = sections.find(
    ({ first_place: first, places }) => first <= place && place < first + places,
  );
  const section = coded?.name ?? listed?.section ?? "";
  if (sectionsOf(terms, gate)?.includes(section) ?? true) return null;
  const listing = gates.filter((one) => one.sections?.includes(section));
  const right = listing.length > 0 ? listing : gates.filter((one) => !one.sections);
  return { reason: "wrong_gate", section, gates: right.map(({ name }) => name) };
}

/**
 * A signed code that is newer than the door list is valid: its ticket was bought or transferred
 * since. But a restore loses tickets whose codes still have a valid signature.
 * @param {Terms} terms
 * @param {Listed | undefined} listed
 * @param {Attempt} attempt
 */
function whyInvalid(
  { revoked, restored_at },
  listed,
  { ticket, epoch = listed?.epoch, listedAt = 0 },
) {
  const restoredAt = Date.parse(restored_at ?? "");
  const isLost = !listed && listedAt > restoredAt && orderedAt(ticket) < restoredAt;
  if (epoch === undefined || isLost) return "unknown_ticket";
  const validFrom = revoked.find(([id]) => id === ticket)?.[1];
  if (validFrom === null || listed?.state === "void") return "void";
  const isOffered = listed?.state === "offered" && epoch === listed.epoch;
  return isOffered || epoch < Math.max(listed?.epoch ?? 0, Number(validFrom ?? 0))
    ? "transferred"
    : null;
}

/**
 * @param {Terms} terms
 * @param {Entry} used
 * @param {number} at
 */
function whyUsedUp({ entry: { reentry, times = 1 }, time_zone: zone }, used, at) {
  if (reentry === "times") return used.entries < times ? null : "already_used";
  if (reentry === "daily" && eventDay(used.at, zone) < eventDay(at, zone)) return null;
  if (used.isInside) return "already_used";
  return reentry === "none" && used.entries > 0 ? "no_reentry" : null;
}

/**
 * @param {number} at
 * @param {string} zone
 */
const eventDay = (at, zone) =>
  Date.parse(isoDay(at, zone)) / DAY - Number(timeOf(at, zone) < DAY_BEGINS);

/**
 * The use of a ticket as the door list has it.
 * @param {Listed | undefined} listed
 * @returns {Entry | undefined}
 */
export function listedUse(listed) {
  if (!listed?.last_scan) return undefined;
  const {
    state,
    entries,
    last_scan: { at, gate },
  } = listed;
  // The list does not say whether the holder of a void ticket has left.
  return { isInside: state !== "checked_out", entries, at: Date.parse(at), gate };
}

/**
 * The use of a ticket after its last entry was taken back.
 * @param {Entry | undefined} used
 */
export const undone = (used) =>
  used && used.entries > 1 ? { ...used, isInside: false, entries: used.entries - 1 } : undefined;

/**
 * Whether a scan is from before a postponement, and so no longer counts.
 * @param {Terms | undefined} terms
 * @param {{at: number}} scan
 * @param {number} now
 */
export function isForOldDate(terms, { at }, now) {
  const from = Date.parse(terms?.scans_from ?? "");
  return at < from && from <= now;
}
