// The draw of a queue: computes a position, and checks that it is fair. Pure.

import { hmac, sha256 } from "../shared/sha256.js";
import { t } from "../shared/texts.js";

/** @import { Schema } from "../types.js" */

const bytes = (/** @type {string} */ hex) =>
  (hex.match(/../g) ?? []).map((pair) => parseInt(pair, 16));
const hexOf = (/** @type {number[]} */ list) =>
  list.map((byte) => byte.toString(16).padStart(2, "0")).join("");
const textOf = (/** @type {number | bigint} */ number) => number.toString(16).padStart(16, "0");
const HALF = 2n ** 63n;

/**
 * The position of a place as 16 hexadecimal digits, like the queue's threshold.
 * Undefined until the draw.
 * @param {Schema<"QueuePlace">} place
 * @param {Schema<"QueueDraw">} terms
 */
export function positionOf({ position, number, person }, { closing, draw }) {
  if (position || !closing) return position;
  if (number >= closing.early) return textOf(HALF + BigInt(number - closing.early));
  return (
    draw?.seed &&
    textOf(BigInt(`0x${hexOf(hmac(bytes(draw.seed), bytes(person)).slice(0, 8))}`) >> 1n)
  );
}

/**
 * About how many people have a lower position, if this many take part in the draw.
 * @param {string} position
 * @param {number} drawn
 */
export function before(position, drawn) {
  const at = BigInt(`0x${position}`);
  return at < HALF ? Number((at * BigInt(drawn)) >> 63n) : drawn + Number(at - HALF);
}

/**
 * Recomputes the draw for one person who joined early. `proof` leads from their place in the list
 * to its root, as in RFC 9162. `promised` is the hash of the secret that this browser saw before
 * the draw. Returns what is wrong, or an empty text.
 * @param {Schema<"QueuePlace">} place
 * @param {Required<Schema<"QueueDraw">>} terms
 * @param {Schema<"QueueProof">} proof
 * @param {string} promised
 */
export function fault({ number, person }, { closing, draw }, proof, promised) {
  const secret = bytes(draw.secret);
  if (promised && hexOf(sha256(secret)) !== promised) return t("wait-check-secret");
  let hash = sha256([0, ...bytes(person)]);
  let at = number;
  let last = closing.early - 1;
  for (const other of proof.path.map(bytes)) {
    if (at % 2 || at === last) {
      hash = sha256([1, ...other, ...hash]);
      for (; at && at % 2 === 0; at /= 2) last = Math.floor(last / 2);
    } else hash = sha256([1, ...hash, ...other]);
    at = Math.floor(at / 2);
    last = Math.floor(last / 2);
  }
  if (last || hexOf(hash) !== closing.root) return t("wait-check-list");
  const beacon = new TextEncoder().encode(draw.beacon_value ?? "");
  const seed = sha256([...secret, ...hash, ...bytes(textOf(closing.early)), ...beacon]);
  return hexOf(seed) === draw.seed ? "" : t("wait-check-seed");
}
