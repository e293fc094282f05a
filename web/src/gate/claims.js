// Which tickets a code may stand for. One of ours names its ticket. An old code, which another
// ticket system has issued, is found by its hash in the door lists. Does not use the DOM.

import { sha256 } from "../shared/sha256.js";
import { codeIn, findCode, readCode } from "./code.js";
import { decide } from "./rules.js";

/** @import { Pass } from "./code.js" */
/** @import { StoredDate } from "./date.js" */
/** @import { Refusal } from "./rules.js" */
/** @import { Scanner } from "./scanner.js" */
/**
 * @typedef {{date: StoredDate, ticket: string, epoch?: number, pass?: Pass, oldPass?: Pass}} Claim
 *   `ticket` is empty for a code that only a node can know. `pass` is set for one of our codes, and
 *   `oldPass` for one that needs the signature of another boxoffice
 */

/** A node takes no longer code. */
const CODE_CHARS_MAX = 1024;
/** Some scanners send the type of the symbol first, such as `]Q3`. */
const SYMBOL_TYPE = /^\][A-Za-z]\w/;

const encoder = new TextEncoder();

/**
 * The hash of an old code, as in ledger/src/model/orders/import.rs. Rust's white space is not that
 * of `trim`.
 * @param {string} code
 */
export const hashOf = (code) => hexHash(code.replace(/^\p{White_Space}+|\p{White_Space}+$/gu, ""));

/**
 * The hash that all codes of one ticket of another boxoffice share, as `of_signed` there.
 * @param {string} code
 */
const signedHashOf = (code) => hexHash(` ${code.slice(9, 63)}`);

/** @param {string} text */
const hexHash = (text) =>
  sha256([...encoder.encode(text)])
    .map((byte) => byte.toString(16).padStart(2, "0"))
    .join("");

/**
 * The tickets that have an old code, in the order of the dates.
 * @param {Iterable<StoredDate>} dates
 * @param {string} code
 * @returns {Claim[]}
 */
function listedWith(dates, code) {
  const lists = [...dates].filter(({ oldCodes }) => oldCodes.size > 0);
  if (lists.length === 0) return [];
  const hash = hashOf(code);
  const pass = readCode(code) ?? undefined;
  return lists.flatMap((date) => {
    const exact = date.oldCodes.get(hash);
    const listed = exact ?? (pass && date.oldCodes.get(signedHashOf(code)));
    const oldPass = exact ? undefined : pass;
    return (listed ?? []).map(({ id, old_code_epoch: epoch = 0 }) => ({
      date,
      ticket: id,
      epoch,
      oldPass,
    }));
  });
}

/** @param {Scanner} scanner */
const keysOf = ({ current }) => current.flatMap(({ terms }) => terms?.keys ?? []);

/**
 * Whether any current date has tickets with old codes.
 * @param {Scanner} scanner
 */
export const hasOldCodes = ({ current }) => current.some(({ terms }) => terms?.has_old_codes);

/**
 * The code among the readings of an input: a listed old code, or else a signed one, or else the
 * first reading. An old code has our format if it is from another boxoffice.
 * @param {Scanner} scanner
 * @param {string[]} readings
 */
export async function codeAmong(scanner, readings) {
  const bare = readings.map((text) => text.replace(SYMBOL_TYPE, ""));
  const texts = new Set([...readings, ...bare, ...readings.map(codeIn).filter(readCode)]);
  const dates = [...scanner.dates.values()];
  const old = [...texts].find((text) => listedWith(dates, text).some(({ oldPass }) => !oldPass));
  const keys = [...keysOf(scanner), ...dates.flatMap(({ terms }) => terms?.old_keys ?? [])];
  return old ?? ((await findCode(readings, keys)) || bare[0]);
}

/**
 * The tickets to try for a code, in order. None if it cannot be a code.
 * @param {Scanner} scanner
 * @param {string} code
 * @param {"in" | "out"} direction
 * @returns {Claim[]}
 */
export function claimsOf(scanner, code, direction) {
  if (!code.trim() || [...code].length > CODE_CHARS_MAX) return [];
  const pass = readCode(code);
  const isCurrent = scanner.current.some(({ event }) => event === pass?.event);
  // People of any date of the series can leave.
  const dates = direction === "out" ? scanner.dates.values() : scanner.current;
  const old = isCurrent ? [] : listedWith(dates, code);
  if (old.length > 0) return inOrderOfUse(scanner, old, direction);

  const hasOurKey = keysOf(scanner).some(({ kid }) => kid === pass?.key);
  if (!pass || !(hasOurKey || scanner.covers(pass.event)))
    return [{ date: scanner.date, ticket: "" }];
  const { ticket, epoch } = pass;
  return [{ date: scanner.dateToScan(ticket, pass, direction), ticket, epoch, pass }];
}

/**
 * A season card has one code on all of its dates, and a group may have one for all its tickets.
 * These are the tickets that would pass: the unused ones first, each group from the earliest date.
 * A node chooses among those of a date itself, so each date has one. If none would pass, it is the
 * one whose refusal tells the steward most.
 * @param {Scanner} scanner
 * @param {Claim[]} claims
 * @param {"in" | "out"} direction
 */
function inOrderOfUse(scanner, claims, direction) {
  const attempt = { direction, at: scanner.api.now(), gate: scanner.access?.gate ?? "" };
  const tried = claims.map((claim) => {
    const { date, ticket, epoch } = claim;
    const used = scanner.useOf(ticket, date);
    const result =
      date.terms &&
      decide(date.terms, date.tickets.get(ticket), used, { ...attempt, ticket, epoch });
    return { claim, used, reason: result && "reason" in result ? result.reason : "" };
  });
  const passing = tried.filter(({ reason }) => !reason);
  if (passing.length > 0) {
    const sorted = passing.toSorted((a, b) => Number(!b.used) - Number(!a.used));
    const all = sorted.map(({ claim }) => claim);
    return all.filter((claim) => claim === all.find(({ date }) => date === claim.date));
  }
  const telling =
    tried.find(({ reason }) => reason === "wrong_gate") ?? tried.findLast(({ used }) => used);
  return [(telling ?? tried[0]).claim];
}

/**
 * Why a code that no current date has is refused. It may be listed for another date.
 * @param {Scanner} scanner
 * @param {string} code
 * @returns {Refusal}
 */
export function refusalOfUnlisted(scanner, code) {
  const others = [...scanner.dates.values()].filter((date) => !scanner.current.includes(date));
  const date = scanner.scheduled(listedWith(others, code)[0]?.date.event);
  return date ? { reason: "wrong_event", date } : { reason: "bad_code" };
}

/**
 * The same without a node. Only a door list tells whether an old code is valid.
 * @param {Scanner} scanner
 * @param {string} code
 * @returns {Refusal}
 */
export function offlineRefusalOfUnlisted(scanner, code) {
  const lacking = scanner.current.find(({ terms, readAt }) => terms?.has_old_codes && !readAt.list);
  if (!lacking) return refusalOfUnlisted(scanner, code);
  return { reason: lacking.hasClosed(scanner.api.now()) ? "outside_doors" : "no_data" };
}
