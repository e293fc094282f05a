// The search in the door list. Names are compared by the rules of search/src/names.rs, and
// search/src/tests/names.txt tests both.

import { hashOf } from "./claims.js";

/** @import { Listed } from "./rules.js" */

/** @param {string} pairs each is a letter, followed by what replaces it */
function replacer(pairs) {
  const table = Object.fromEntries(pairs.split(" ").map((pair) => [pair[0], pair.slice(1)]));
  const pattern = new RegExp(`[${Object.keys(table).join("")}]`, "g");
  return (/** @type {string} */ text) => text.replace(pattern, (letter) => table[letter]);
}

const spellOut = replacer("äae öoe øoe üue åaa");
/**
 * For letters that Unicode does not split into a base and an accent. The last five
 * are Arabic and Persian.
 */
const toUsualForms = replacer(
  "ßss æae œoe þth øo łl đd ðd ħh ıi ςσ ʻ' ʼ' " +
    "\u0671\u0627 \u0649\u064a \u06cc\u064a \u06a9\u0643 \u0629\u0647",
);
/**
 * Accents, and characters that only affect the layout. In Japanese and in South and Southeast Asia,
 * marks belong to the spelling.
 */
const OPTIONAL = /(?![\u0900-\u1aaf\u3099\u309a])\p{M}|[\u00ad\u0640\u200c-\u200f\u2060]/gu;
const SEPARATORS = /[^\p{Alphabetic}\p{N}]+/gu;

/** @param {string} text */
const plain = (text) =>
  toUsualForms(
    text.replace(/[™℠№]/g, " ").normalize("NFKD").toLowerCase().replace(OPTIONAL, ""),
  ).normalize("NFC");

/** @param {string} text */
const letters = (text) => plain(text).replace(SEPARATORS, "");

/**
 * The letters of each spelling of a text: "muller" and "mueller".
 * @param {string} text
 */
function spellings(text) {
  const lower = text.toLowerCase().normalize("NFC");
  return [...new Set([lower, spellOut(lower)])].map(letters);
}

/**
 * Words with a space before and after each. `A10` is two words.
 * @param {string} text
 */
const fold = (text) =>
  ` ${plain(text).replace(/['’]/g, "").replace(/\d+/g, " $& ")} `.replace(SEPARATORS, " ");

/** The digits of ids and receipt numbers. They lack the letters that look like others. */
const BASE32 = "0123456789abcdefghjkmnpqrstvwxyz";
/** So many digits of an id are enough to search for. */
const ID_PART_MIN = 8;

/** @param {string} text */
const digits = (text) => text.replaceAll("o", "0").replace(/[il]/g, "1");

/**
 * The digits of the id of a ticket's order: its own without the last 16 bits.
 * @param {string} id
 */
const orderOf = (id) => `${id.slice(4, -4)}${BASE32[BASE32.indexOf(id.slice(-4, -3)) & ~1]}000`;

/**
 * A test whether a query has a number that is printed on a ticket or on its receipt.
 * @param {string} query
 * @returns {(ticket: Listed) => boolean}
 */
function byNumber(query) {
  const [, kind, rest = letters(query)] = /(tkt|ord)(?=0)(.*)/.exec(letters(query)) ?? [];
  const typed = digits(rest);
  const mayBeId = typed.length >= ID_PART_MIN && /\d/.test(query);
  const isId = (/** @type {string} */ id) => id.includes(typed) || typed.includes(id);
  return ({ id, receipt, bundle_order: bundle }) =>
    (receipt !== "" && typed.endsWith(receipt.replace("-", "").toLowerCase())) ||
    (mayBeId &&
      (isId(id.slice(4)) ||
        (kind !== "tkt" && isId(orderOf(id))) ||
        (bundle !== undefined && isId(bundle.slice(4)))));
}

/**
 * A test whether a query is the number of an order in another system. Tickets often have their
 * position after it, as in `ABC12-1`.
 * @param {string} query
 */
function byOldNumber(query) {
  const typed = [query, query.replace(/-\d+\s*$/, "")].map(letters);
  return (/** @type {string} */ number) => number !== "" && typed.includes(number);
}

/**
 * A test whether a query is a code that another system has issued. The line under a barcode often
 * has gaps or hyphens that the code lacks. A code that a transfer or a new code has ended finds
 * nothing, because the steward could admit its bearer.
 * @param {string} query
 * @returns {(ticket: Listed) => boolean}
 */
function byOldCode(query) {
  const joined = query.replace(/\s/g, "");
  const forms = [query, joined, joined.replaceAll("-", "")];
  const cases = new Set(forms.flatMap((form) => [form, form.toUpperCase(), form.toLowerCase()]));
  const hashes = new Set([...cases].map(hashOf));
  return ({ old_codes: codes = [], old_code_epoch: codeEpoch, epoch, state }) =>
    (codeEpoch === epoch || state === "void") && codes.some((hash) => hashes.has(hash));
}

/** @type {WeakMap<Listed, ReturnType<typeof prepare>>} */
const prepared = new WeakMap();

/**
 * Only the number at the end of a receipt tells the orders of an event apart.
 * @param {Listed} ticket
 */
function prepare({ name, section, row, seat, receipt, old_order: old }) {
  const names = spellings(name).join(" ");
  return {
    names,
    oldNumber: old ? letters(old) : "",
    text: fold(`${receipt.split("-").at(-1)} ${name} ${section} ${row} ${seat}`) + names,
  };
}

/**
 * The tickets that match all words of a query, those with the words in this order first. Except in
 * names, numbers and single letters must be whole words.
 * @param {Iterable<Listed>} tickets
 * @param {string} query
 * @param {string} labels words that only say what a number means, such as "row"
 */
export function search(tickets, query, labels) {
  const all = fold(query).split(" ").filter(Boolean);
  const words = all.filter(
    (word, at) => at === all.length - 1 || !fold(labels).includes(` ${word} `),
  );
  const parts = words.map((word) => (/^(\d+|[a-z])$/.test(word) ? ` ${word} ` : word));
  const asName = query.split(/\s+/).map(spellings);
  const hasNumber = byNumber(query);
  const isOldNumber = byOldNumber(query);
  const hasOldCode = byOldCode(query);
  /** @type {Listed[]} */
  const best = [];
  /** @type {Listed[]} */
  const others = [];
  for (const ticket of words.length > 0 ? tickets : []) {
    const facts = prepared.get(ticket) ?? prepare(ticket);
    prepared.set(ticket, facts);
    const { names, text, oldNumber } = facts;
    const isOld = isOldNumber(oldNumber) || hasOldCode(ticket);
    const isFound =
      isOld ||
      asName.every((word) => word.some((spelling) => names.includes(spelling))) ||
      parts.every((part) => text.includes(part)) ||
      hasNumber(ticket);
    if (isFound) (isOld || text.includes(` ${words.join(" ")}`) ? best : others).push(ticket);
  }
  return [...best, ...others];
}
