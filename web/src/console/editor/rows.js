// A seating plan from a table of rows and standing areas. Left and right are as the
// audience sees them. Pure.

import { t } from "../../shared/texts.js";
import { numbersIn, scaled } from "../values.js";

/** @typedef {ReturnType<typeof blankLine>} Line */
/** @typedef {ReturnType<typeof layoutOf>["layout"]} Plan */
/** @typedef {[name: string, level: number, x: number, y: number, kind?: string]} Seat */
/**
 * @typedef {{number: number, level: string, hasAisle: boolean}} RowSeat the aisle is on its right
 */
/**
 * @typedef {{
 *   name: string,
 *   side: string,
 *   rows: Map<string, RowSeat[]>,
 *   area?: {capacity: number, level: string},
 * }} Part of a room
 */
/** @typedef {(column: string, message: string) => void} Refuse */

/**
 * The distance between seats, and between rows. Stored plans can only be reopened with the
 * distances that made them.
 */
export const PITCH = 50;
export const ROW_PITCH = 60;
/** The room for a standing area. */
export const AREA = { width: 6 * PITCH, depth: ROW_PITCH };
/** The positions of the fields of a `Seat`. */
export const SEAT = /** @type {const} */ ({ name: 0, level: 1, x: 2, y: 3, kind: 4 });
export const ROW_SEATS_MAX = 200;
export const ROWS_MAX = 100;
export const STANDING_MAX = 10_000_000;
/**
 * The values of the columns that are chosen from a list.
 * @type {Record<string, string[]>}
 */
export const OPTIONS = {
  side: ["centre", "left", "right", "left-half", "right-half"],
  numbering: ["all", "odd-left", "odd-right", "odd", "even", "standing"],
};

const USUAL = {
  side: "centre",
  numbering: "all",
  row: "1",
  first: "1",
  last: "12",
  gaps: "",
  places: "",
};
/**
 * The first line of a new table. A standing area has `places` instead of `row`,
 * `first`, `last` and `gaps`.
 */
export const blankLine = () => ({ ...USUAL, section: t("c-stalls"), level: t("c-standard") });

/**
 * The rows of a list such as `C-A, 1-3, Box 1`, in that order. Empty if a part looks like a range
 * or a list that cannot be read.
 * @param {string} text
 */
export function rowNames(text) {
  const parts = text.split(/[,;]/).map((part) => part.trim());
  const rows = parts.filter(Boolean).map(rowRange);
  return rows.some((names) => names.length === 0) ? [] : rows.flat();
}

/**
 * One name, or a range: `9-11`, `01-12`, `A-K` or `AA-DD`, in either direction.
 * @param {string} text
 */
function rowRange(text) {
  const ends = text.toUpperCase().split(/\s*(?:[-‐-―−…]|\.{2,})\s*|\s+(?:TO|BIS)\s+/);
  if (ends.length === 1) return /^\w\d?([\s/+&]+\w\d?)+$/.test(text) ? [] : [text];
  const [from, to] = ends;
  const range = ends.join("-");
  if (/^\d{1,4}-\d{1,4}$/.test(range)) {
    const width = Math.min(from.length, to.length);
    return count(Number(from), Number(to)).map((number) => String(number).padStart(width, "0"));
  }
  if (!/^([A-Z])\1*-([A-Z])\2*$/.test(range) || from.length !== to.length) return [];
  const codes = count(from.charCodeAt(0), to.charCodeAt(0));
  return codes.map((code) => String.fromCharCode(code).repeat(from.length));
}

/**
 * @param {number} from
 * @param {number} to included, and may be the smaller one
 */
const count = (from, to) =>
  Array.from({ length: Math.abs(to - from) + 1 }, (_, at) => from + at * Math.sign(to - from));

/**
 * The line that probably follows another.
 * @param {Line} line
 */
export function nextLine(line) {
  if (line.numbering === "standing") return { ...line, section: "" };
  const last = rowNames(line.row).at(-1) ?? "";
  const letter = /^[A-Y]$/i.test(last) ? String.fromCharCode(last.charCodeAt(0) + 1) : "";
  return { ...line, row: /^\d+$/.test(last) ? String(Number(last) + 1) : letter };
}

/**
 * @param {string} section
 * @param {string} row
 * @param {string} seat
 */
export const seatKey = (section, row, seat) => JSON.stringify([section, row, seat]);

/**
 * The seats of one line, from its first to its last.
 * @param {Line} line
 * @param {Refuse} refuse
 * @returns {RowSeat[]}
 */
function seatsOf({ numbering, ...line }, refuse) {
  const parity = ["even", "odd"].indexOf(numbering);
  const gaps = numbersIn(line.gaps);
  const [first, last] = /** @type {const} */ (["first", "last"]).map((column) => {
    const number = scaled(line[column]);
    if (number !== null && (parity < 0 || number % 2 === parity)) return number;
    return (refuse(column, t(parity < 0 ? "c-invalid-whole" : `c-invalid-${numbering}`)), null);
  });
  if (first === null || last === null) return [];
  if (numbering.startsWith("odd-") && last < first)
    return (refuse("first", t("c-invalid-outwards")), []);
  const step = (parity < 0 ? 1 : 2) * (last < first ? -1 : 1);
  const length = (last - first) / step + 1;
  if (length > ROW_SEATS_MAX)
    return (refuse("last", t("c-invalid-long-row", { most: ROW_SEATS_MAX })), []);
  const numbers = Array.from({ length }, (_, at) => first + at * step);
  if (!gaps?.every((gap) => numbers.includes(gap))) refuse("gaps", t("c-invalid-numbers"));
  return numbers.map((number) => ({
    number,
    level: line.level.trim(),
    hasAisle: Boolean(gaps?.includes(number)),
  }));
}

/**
 * Adds a line to its section. It continues its rows on the right, or at both ends if it
 * counts from the centre.
 * @param {Map<string, Part>} parts by name
 * @param {Line} line
 * @param {Refuse} refuse
 */
function addLine(parts, line, refuse) {
  for (const column of /** @type {const} */ (["section", "level"]))
    if (!line[column].trim()) refuse(column, t("c-invalid-missing"));
  const name = line.section.trim();
  const names = rowNames(line.row);
  const isStanding = line.numbering === "standing";
  /** @type {Part} */
  const part = parts.get(name) ?? { name, side: line.side, rows: new Map() };
  if (parts.has(name) && (isStanding || part.area))
    return refuse("section", t("c-invalid-same-area"));
  if (part.side !== line.side) return refuse("section", t("c-invalid-two-sides"));
  if (isStanding) {
    const capacity = scaled(line.places) ?? 0;
    if (capacity < 1 || capacity > STANDING_MAX)
      refuse("places", t("c-invalid-standing", { most: STANDING_MAX }));
    return void parts.set(name, { ...part, area: { capacity, level: line.level.trim() } });
  }
  const seats = seatsOf(line, refuse);
  if (names.length === 0)
    return refuse("row", t(line.row.trim() ? "c-invalid-rows" : "c-invalid-missing"));
  if (names.length > ROWS_MAX) return refuse("row", t("c-invalid-many-rows", { most: ROWS_MAX }));
  if (seats.length === 0) return;
  const isLeft = (/** @type {RowSeat} */ { number }) =>
    line.numbering === (number % 2 ? "odd-left" : "odd-right");
  for (const row of names) {
    const before = part.rows.get(row) ?? [];
    if (seats.some((seat) => before.some(({ number }) => number === seat.number)))
      refuse("row", t("c-invalid-same-seat", { row }));
    part.rows.set(row, [
      ...seats.filter(isLeft).reverse(),
      ...before,
      ...seats.filter((seat) => !isLeft(seat)),
    ]);
  }
  parts.set(name, part);
}

/**
 * The index at which odd and even numbers meet, in a row that counts from the centre.
 * 0 for any other row.
 * @param {RowSeat[]} seats
 */
export function centreOf(seats) {
  const steps = seats.map(({ number }, at) => number - seats[at - 1]?.number);
  const centre = steps.findIndex((step) => step % 2);
  return centre > 0 &&
    steps.every((step, at) => at === 0 || at === centre || step === (at < centre ? -2 : 2))
    ? centre
    : 0;
}

/** @param {string} side */
const isAtWall = (side) => side === "left" || side === "right";

/**
 * Front to back, and the walls last.
 * @param {{side: string, y: number}} a
 * @param {{side: string, y: number}} b
 */
export const inPlanOrder = (a, b) =>
  Number(isAtWall(a.side)) - Number(isAtWall(b.side)) || a.y - b.y;

/**
 * Puts each part behind the earlier ones on its side. `y` is that of its first row. The
 * centre takes both halves.
 * @param {Part[]} parts
 */
function stacked(parts) {
  /** @type {Record<string, number>} */
  const ends = {};
  return parts.map((part) => {
    const sides = part.side === "centre" ? ["left-half", "right-half"] : [part.side];
    const front = Math.max(...sides.map((side) => ends[side] ?? 0)) + 3 * ROW_PITCH;
    for (const side of sides)
      ends[side] = front + (part.area ? AREA.depth : (part.rows.size - 1) * ROW_PITCH);
    return { ...part, y: part.area ? front + AREA.depth / 2 : front };
  });
}

/**
 * The body of `POST /layout` for a table, and a message for each wrong cell, by
 * its path in the form.
 * @param {Line[]} lines
 * @param {Record<string, string>} marks the kinds of seats, by `seatKey`
 */
export function layoutOf(lines, marks) {
  const levels = [...new Set(lines.map(({ level }) => level.trim()).filter(Boolean))];
  const parts = new Map();
  const errors = /** @type {Record<string, string>} */ ({});
  for (const [at, line] of lines.entries())
    addLine(parts, line, (column, message) => (errors[`plan/lines/${at}/${column}`] ??= message));
  let reach = 0;
  /**
   * The x of the left end of a row or area.
   * @param {string} side
   * @param {number} width
   * @param {number} middle from the left end
   */
  const place = (side, width, middle = width / 2) => {
    const inner = isAtWall(side) ? reach + 3 * PITCH : PITCH;
    const left = side === "centre" ? -middle : side.startsWith("left") ? -inner - width : inner;
    if (!isAtWall(side)) reach = Math.max(reach, -left, left + width);
    return left;
  };
  const sections = [];
  const areas = [];
  for (const { name, side, rows, area, y } of stacked([...parts.values()]).sort(inPlanOrder)) {
    const placed = [...rows].map(([row, own], depth) => {
      let x = -PITCH;
      const xs = own.map((_, at) => (x += own[at - 1]?.hasAisle ? 2 * PITCH : PITCH));
      const centre = centreOf(own);
      const left = place(side, x, centre ? (xs[centre - 1] + xs[centre]) / 2 : x / 2);
      const seats = own.map(({ number, level }, at) => {
        const kind = marks[seatKey(name, row, String(number))];
        return /** @type {Seat} */ ([
          String(number),
          levels.indexOf(level),
          left + xs[at],
          y + depth * ROW_PITCH,
          ...(kind ? [kind] : []),
        ]);
      });
      return { name: row, seats };
    });
    if (area)
      areas.push({
        name,
        ...area,
        level: levels.indexOf(area.level),
        x: place(side, AREA.width) + AREA.width / 2,
        y,
      });
    else sections.push({ name, rows: placed });
  }
  return {
    layout: { levels: levels.map((name) => ({ name })), focal: [0, 0], sections, areas },
    errors,
  };
}
