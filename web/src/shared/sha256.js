// SHA-256, and what the waiting page builds on it. Pure.

const primes = /** @type {number[]} */ ([]);
for (let one = 2; primes.length < 64; one++)
  if (primes.every((prime) => one % prime)) primes.push(one);
const fraction = (/** @type {number} */ root) => ((root % 1) * 2 ** 32) | 0;
const ROUNDS = Int32Array.from(primes, (prime) => fraction(Math.cbrt(prime)));
const START = Int32Array.from(primes.slice(0, 8), (prime) => fraction(Math.sqrt(prime)));
const words = new Int32Array(64);
const turned = (/** @type {number} */ word, /** @type {number} */ by) =>
  (word >>> by) | (word << (32 - by));

/**
 * SHA-256, as eight words. The browser's own is missing without HTTPS, and too slow for a
 * million short texts.
 * @param {ArrayLike<number>} message
 */
function digest(message) {
  const padded = new Uint8Array(((message.length + 8) >> 6) * 64 + 64);
  padded.set(message);
  padded[message.length] = 128;
  const view = new DataView(padded.buffer);
  view.setUint32(padded.length - 4, message.length * 8);
  const state = new Int32Array(START);
  for (let block = 0; block < padded.length; block += 64) {
    for (let at = 0; at < 16; at++) words[at] = view.getInt32(block + at * 4);
    for (let at = 16; at < 64; at++) {
      const x = words[at - 15];
      const y = words[at - 2];
      const low = turned(x, 7) ^ turned(x, 18) ^ (x >>> 3);
      words[at] =
        words[at - 16] + words[at - 7] + low + (turned(y, 17) ^ turned(y, 19) ^ (y >>> 10));
    }
    mix(state);
  }
  return state;
}

/** @param {Int32Array} state */
function mix(state) {
  // prettier-ignore
  let a = state[0];
  let b = state[1];
  let c = state[2];
  let d = state[3];
  let e = state[4];
  let f = state[5];
  let g = state[6];
  let h = state[7];
  for (let at = 0; at < 64; at++) {
    const one =
      (h +
        (turned(e, 6) ^ turned(e, 11) ^ turned(e, 25)) +
        ((e & f) ^ (~e & g)) +
        ROUNDS[at] +
        words[at]) |
      0;
    const two = (turned(a, 2) ^ turned(a, 13) ^ turned(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    h = g;
    g = f;
    f = e;
    e = (d + one) | 0;
    d = c;
    c = b;
    b = a;
    a = (one + two) | 0;
  }
  state[0] += a;
  state[1] += b;
  state[2] += c;
  state[3] += d;
  state[4] += e;
  state[5] += f;
  state[6] += g;
  state[7] += h;
}

/** @param {number[]} message */
export const sha256 = (message) =>
  Array.from(digest(message)).flatMap((word) => [24, 16, 8, 0].map((by) => (word >>> by) & 255));

/**
 * HMAC-SHA-256, for keys of 32 bytes.
 * @param {number[]} key
 * @param {number[]} message
 */
export function hmac(key, message) {
  const pad = (/** @type {number} */ byte) => Array.from({ length: 64 }, (_, at) => key[at] ^ byte);
  return sha256([...pad(0x5c), ...sha256([...pad(0x36), ...message])]);
}

const encoder = new TextEncoder();

/** Whether the hash of a text begins with 20 zero bits. */
export const isSolved = (/** @type {string} */ text) =>
  digest(encoder.encode(text))[0] >>> 12 === 0;
