// A list of members, as a spreadsheet saves it, and the same list with their links. Pure.

/** @typedef {{rows: string[][], separator?: string}} Sheet all rows have the same length */

const HEADING = /\b(e?mail|(sur|vor|nach)?name|members?|mitglied\w*|number|nummer|nr|id)\b/i;

/**
 * Excel saves UTF-8, UTF-16 or Windows-1252.
 * @param {Uint8Array} bytes
 */
export function decodeText(bytes) {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/**
 * Reads lines, or CSV with the separator of its first line. Skips empty rows.
 * @param {string} input
 * @returns {Sheet}
 */
export function parseSheet(input) {
  const text = input.replace(/\r\n?/g, "\n").replace(/^\ufeff?(sep=.\n)?\n*/, "");
  const [first] = text.replace(/"[^"]*"/g, "").split("\n", 1);
  const separator = ["\t", ";", ","].find((one) => first.includes(one));
  const ends = `${separator ?? ""}\n`;
  const cells = new RegExp(`(?:"((?:[^"]|"")*)"|([^${ends}]*))([${ends}])`, "g");
  /** @type {string[][]} */
  const all = [[]];
  for (const [, quoted, plain, end] of `${text}\n`.matchAll(cells)) {
    all[all.length - 1].push((quoted?.replaceAll('""', '"') ?? plain).trim());
    if (end === "\n") all.push([]);
  }
  const rows = all.filter((row) => row.some(Boolean));
  const length = rows.reduce((most, row) => Math.max(most, row.length), 0);
  return { separator, rows: rows.map((row) => Array.from({ length }, (_, at) => row[at] ?? "")) };
}

/** @param {string[]} [row] */
export const isHeading = (row = []) =>
  row.some((cell) => HEADING.test(cell) && !/\d/.test(cell)) && !row.join().includes("@");

/**
 * The text that identifies each row's member; empty if the row has none.
 * @param {string[][]} rows
 * @param {number} column -1 for the whole row
 */
export const membersOf = (rows, column) =>
  rows.map((row) => (row[column] ?? row.join(" ")).replace(/\s+/g, " ").trim().toLowerCase());

/**
 * The first column of e-mail addresses or numbers that tells different rows apart; else -1.
 * @param {string[][]} rows
 */
export function guessColumn(rows) {
  const { size } = new Set(membersOf(rows, -1));
  return (rows[0] ?? []).findIndex(
    (_, at) => new Set(membersOf(rows, at).filter((one) => /[@\d]/.test(one))).size === size,
  );
}

/**
 * A CSV file for Excel. An apostrophe keeps a cell from being run as a formula.
 * @param {string[][]} rows
 * @param {string} separator
 */
export function csvOf(rows, separator) {
  const cell = (/** @type {string} */ text) =>
    `"${text.replace(/^\s*[=+\-@]/, "'$&").replaceAll('"', '""')}"`;
  return `\ufeff${rows.map((row) => `${row.map(cell).join(separator)}\r\n`).join("")}`;
}
