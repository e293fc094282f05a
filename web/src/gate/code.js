// Reads a ticket's code, and checks its signature. node/src/tickets/pass.rs describes the format.
// Does not use the DOM.

/**
 * @typedef {{
 *   event: string,
 *   ticket: string,
 *   epoch: number,
 *   place: number,
 *   key: string,
 *   signed: Uint8Array,
 *   signature: Uint8Array,
 * }} Pass
 */
/** @typedef {{kid: string, x: string}} PublicKey */

const BASE45 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";
const BASE32 = "0123456789abcdefghjkmnpqrstvwxyz";
const DOMAIN = new TextEncoder().encode("boxoffice ticket code\0");
const VERSION = 1;
const BODY_BYTES = 53;
const CODE_CHARS = 176;

/**
 * Our code in a scanner's input, which may have a prefix, and is in lower case
 * while caps lock is on.
 * @param {string} text
 */
export const codeIn = (text) => text.trimEnd().slice(-CODE_CHARS).toUpperCase();

/**
 * The content of a code; null if it is not one. Does not check the signature.
 * @param {string} code
 * @returns {Pass | null}
 */
export function readCode(code) {
  const bytes = code.length === CODE_CHARS ? decodeBase45(code) : null;
  if (bytes?.[0] !== VERSION) return null;
  const view = new DataView(bytes.buffer);
  const id = (/** @type {number} */ at) => {
    const value = (view.getBigUint64(at) << 64n) | view.getBigUint64(at + 8);
    return Array.from(
      value.toString(32).padStart(26, "0"),
      (digit) => BASE32[parseInt(digit, 32)],
    ).join("");
  };
  return {
    key: view.getUint32(1).toString(16).padStart(8, "0"),
    event: `evt_${id(5)}`,
    ticket: `tkt_${id(21)}`,
    epoch: view.getUint32(37),
    place: view.getUint32(41),
    signed: Uint8Array.of(...DOMAIN, ...bytes.subarray(0, BODY_BYTES)),
    signature: bytes.subarray(BODY_BYTES),
  };
}

/**
 * When the order of a ticket began, in milliseconds since the Unix epoch: the
 * first 48 bits of its id.
 * @param {string} ticket
 */
export const orderedAt = (ticket) =>
  [...ticket.slice(4, 14)].reduce((sum, digit) => sum * 32 + BASE32.indexOf(digit), 0);

/**
 * RFC 9285.
 * @param {string} text
 */
function decodeBase45(text) {
  const bytes = [];
  for (let at = 0; at < text.length; at += 3) {
    const digits = Array.from(text.slice(at, at + 3), (letter) => BASE45.indexOf(letter));
    const value = digits.reduceRight((sum, digit) => sum * 45 + digit, 0);
    if (digits.includes(-1) || value >= 256 ** (digits.length - 1)) return null;
    bytes.push(...(digits.length === 3 ? [value >> 8, value & 255] : [value]));
  }
  return Uint8Array.from(bytes);
}

/** @param {PublicKey} key */
const importKey = async ({ x }) =>
  crypto.subtle.importKey("jwk", { kty: "OKP", crv: "Ed25519", x }, "Ed25519", false, ["verify"]);

/**
 * Old browsers lack Ed25519, and all lack it without HTTPS.
 * @param {PublicKey[]} keys
 */
export const mayVerify = (keys) =>
  Promise.all(keys.map(importKey)).then(
    () => true,
    () => false,
  );

/**
 * Whether one of the keys signed a code. Fails unless `mayVerify`.
 * @param {Pass} pass
 * @param {PublicKey[]} keys
 */
export async function isSigned(pass, keys) {
  const key = keys.find(({ kid }) => kid === pass.key);
  return key
    ? crypto.subtle.verify(
        "Ed25519",
        await importKey(key),
        pass.signature.slice(),
        pass.signed.slice(),
      )
    : false;
}

/**
 * The code among the readings of a scanner's input. If several look like one,
 * the signature decides.
 * @param {string[]} readings
 * @param {PublicKey[]} keys
 */
export async function findCode(readings, keys) {
  const codes = [...new Set(readings.map(codeIn))].filter(readCode);
  for (const code of codes.slice(1)) {
    if (await isSigned(/** @type {Pass} */ (readCode(code)), keys).catch(() => false)) return code;
  }
  return codes[0] ?? "";
}

/**
 * A code that the camera has not seen for this many milliseconds has left the picture. A shorter
 * gap is a shaky hand.
 */
const GONE_AFTER = 700;

/**
 * Reports a code once each time it comes into the camera's picture. Call the result for every
 * picture, with "" if it has no code.
 * @param {(text: string) => boolean} found returns false if the gate is busy, and
 *   needs the code again
 */
export function oncePerShowing(found) {
  /** @type {Map<string, number>} */
  const seenAt = new Map();
  return (/** @type {string} */ text, /** @type {number} */ now) => {
    if (text && (seenAt.has(text) || found(text))) seenAt.set(text, now);
    for (const [code, at] of seenAt) if (now - at >= GONE_AFTER) seenAt.delete(code);
  };
}
