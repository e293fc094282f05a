// A seating plan from a table of rows. Pure.

import { t } from "../../shared/texts.js";
import { numbersIn, scaled } from "../values.js";

/** @typedef {{section: string, row: string, first: string, last: string, gaps: string, level: string}} Line */
/** @typedef {[name: string, level: number, x: number, y: number, kind?: string]} Seat */

/** The distance between seats, and between rows. */
export const [PITCH, ROW_PITCH] = [50, 60];
const [ROW_SEATS_MAX, ROWS_MAX] = [200, 100];

/** `A-C` is A, B and C, and `1-3` is 1, 2 and 3. Any other text is the name of one row. @param {string} text */
export function rowNames(text) {
  const [, from, to] = /^([a-z])\s*[-–]\s*([a-z])$/i.exec(text.trim()) ?? [];
  const letters = from && numbersIn(`${from.toUpperCase().charCodeAt(0)}-${to.toUpperCase().charCodeAt(0)}`);
  if (letters) return letters.map((code) => String.fromCharCode(code));
  return (/^\d+\s*[-–]\s*\d+$/.test(text.trim()) && numbersIn(text)?.map(String)) || [text.trim()].filter(Boolean);
}

/** The line that probably follows another. @param {Line} line */
export function nextLine(line) {
  const last = rowNames(line.row).at(-1) ?? "";
  const letter = /^[A-Y]$/i.test(last) ? String.fromCharCode(last.charCodeAt(0) + 1) : "";
  return { ...line, row: /^\d+$/.test(last) ? String(Number(last) + 1) : letter };
}

/** @param {string} section @param {string} row @param {string} seat */
export const seatKey = (section, row, seat) => JSON.stringify([section, row, seat]);

/** The seats of one line, each with its place in the row. @param {Line} line @param {(column: string, message: string) => void} refuse */
function placesOf(line, refuse) {
  const [first, last, gaps] = [scaled(line.first), scaled(line.last), numbersIn(line.gaps)];
  for (const column of /** @type {const} */ (["section", "row", "level"])) if (!line[column].trim()) refuse(column, t("c-invalid-missing"));
  if (first === null) refuse("first", t("c-invalid-whole"));
  if (last === null) refuse("last", t("c-invalid-whole"));
  if (gaps === null) refuse("gaps", t("c-invalid-numbers"));
  if (first === null || last === null) return [];
  const length = Math.abs(last - first) + 1;
  if (length > ROW_SEATS_MAX) return (refuse("last", t("c-invalid-long-row", { most: ROW_SEATS_MAX })), []);
  let place = 0;
  return Array.from({ length }, (_, at) => {
    const number = first + at * Math.sign(last - first);
    const own = place;
    place += gaps?.includes(number) ? 2 : 1;
    return { name: String(number), place: own };
  });
}

/**
 * The layout of a table. Sections lie behind each other, and rows are centred. Lines with the same row continue it.
 * @param {Line[]} lines
 * @param {Record<string, string>} marks the kinds of seats, by `seatKey`
 */
export function layoutOf(lines, marks) {
  const levels = [...new Set(lines.map(({ level }) => level.trim()).filter(Boolean))];
  /** @type {Record<string, string>} */
  const errors = {};
  /** @type {Map<string, Map<string, {seats: Seat[], width: number}>>} */
  const found = new Map();
  for (const [at, line] of lines.entries()) {
    const refuse = (/** @type {string} */ column, /** @type {string} */ message) => void (errors[`plan/lines/${at}/${column}`] = message);
    const [section, places] = [line.section.trim(), placesOf(line, refuse)];
    if (places.length === 0) continue;
    const rows = found.get(section) ?? new Map();
    found.set(section, rows);
    if (rowNames(line.row).length > ROWS_MAX) refuse("row", t("c-invalid-many-rows", { most: ROWS_MAX }));
    for (const name of rowNames(line.row).slice(0, ROWS_MAX)) {
      /** @type {{seats: Seat[], width: number}} */
      const row = rows.get(name) ?? { seats: [], width: 0 };
      rows.set(name, row);
      if (places.some((one) => row.seats.some(([taken]) => taken === one.name))) refuse("row", t("c-invalid-same-seat", { row: name }));
      for (const one of places) {
        /** @type {Seat} */
        const seat = [one.name, levels.indexOf(line.level.trim()), (row.width + one.place) * PITCH, 0];
        const kind = marks[seatKey(section, name, one.name)];
        if (kind) seat.push(kind);
        row.seats.push(seat);
      }
      row.width += places[places.length - 1].place + (numbersIn(line.gaps)?.includes(Number(line.last)) ? 2 : 1);
    }
  }
  let y = ROW_PITCH;
  const sections = [...found].map(([name, rows]) => {
    y += ROW_PITCH;
    const placed = [...rows].map(([row, { seats }]) => {
      const middle = seats[seats.length - 1][2] / 2;
      y += ROW_PITCH;
      for (const seat of seats) [seat[2], seat[3]] = [seat[2] - middle, y];
      return { name: row, seats };
    });
    return { name, rows: placed };
  });
  return { layout: { levels: levels.map((name) => ({ name })), focal: [0, 0], sections }, errors };
}
