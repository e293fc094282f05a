// The table of a stored seating plan: the reverse of rows.js. Pure.

import {
  AREA,
  blankLine,
  centreOf,
  inPlanOrder,
  layoutOf,
  PITCH,
  ROW_SEATS_MAX,
  rowNames,
  ROWS_MAX,
  SEAT,
  seatKey,
} from "./rows.js";

/** @import { Line, Plan, RowSeat, Seat } from "./rows.js" */

/**
 * The side of a section or area.
 * @param {number} left
 * @param {number} right the x of its two ends
 */
function sideOf(left, right) {
  if (right < 0) return right === -PITCH ? "left-half" : "left";
  return left <= 0 ? "centre" : left === PITCH ? "right-half" : "right";
}

/**
 * Cuts seats into lines, each with one level and one step between numbers.
 * @param {RowSeat[]} seats
 * @param {number[]} steps allowed
 */
function cut(seats, steps) {
  const runs = [[seats[0]]];
  for (const [before, seat] of seats.slice(1).entries()) {
    const run = runs[runs.length - 1];
    const step = seat.number - seats[before].number;
    const isInStep = run.length > 1 ? step === run[1].number - run[0].number : steps.includes(step);
    if (isInStep && seat.level === run[0].level && run.length < ROW_SEATS_MAX) run.push(seat);
    else runs.push([seat]);
  }
  return runs.map((run) => ({
    numbering:
      Math.abs(run[1]?.number - run[0].number) === 2 ? ["even", "odd"][run[0].number % 2] : "all",
    first: String(run[0].number),
    last: String(run[run.length - 1].number),
    gaps: run.flatMap(({ number, hasAisle }) => (hasAisle ? [number] : [])).join(", "),
    level: run[0].level,
  }));
}

/**
 * A row's lines: from the left, or from the centre if that takes fewer.
 * @param {Seat[]} stored
 * @param {Plan["levels"]} levels
 */
function rowLines(stored, levels) {
  const hasAisle = (/** @type {number} */ at) =>
    stored[at + 1]?.[SEAT.x] > stored[at][SEAT.x] + PITCH;
  const seats = stored.map(([name, level], at) => ({
    number: Number(name),
    level: levels[level].name,
    hasAisle: hasAisle(at),
  }));
  const numbering = seats[0].number % 2 ? "odd-left" : "odd-right";
  const ascending = seats.toSorted((a, b) => a.number - b.number);
  const across = cut(seats, [1, -1, 2, -2]);
  const outwards = cut(ascending, [1]);
  return centreOf(seats) && outwards.length < across.length
    ? outwards.map((line) => ({ ...line, numbering }))
    : across;
}

/**
 * Equal rows with consecutive names share their lines.
 * @param {Plan["sections"][0]} section
 * @param {Plan["levels"]} levels
 */
function sectionLines({ name: section, rows }, levels) {
  /** @type {{row: string, names: string[], lines: Partial<Line>[]}[]} */
  const groups = [];
  for (const { name, seats } of rows) {
    const lines = rowLines(seats, levels);
    const last = groups.at(-1);
    const row = `${last?.names[0]}-${name}`;
    const names = [...(last?.names ?? []), name];
    if (last && names.length <= ROWS_MAX && isSame([last.lines, names], [lines, rowNames(row)]))
      Object.assign(last, { row, names });
    else groups.push({ row: name, names: [name], lines });
  }
  const [{ seats }] = rows;
  const side = sideOf(seats[0][SEAT.x], seats[seats.length - 1][SEAT.x]);
  return groups.flatMap(({ row, lines }) =>
    lines.map((line) => ({ ...line, section, side, row, y: seats[0][SEAT.y] })),
  );
}

/**
 * @param {unknown} one
 * @param {unknown} other
 */
const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);

/**
 * All seats and areas of a plan, with their levels by name.
 * @param {Plan} plan
 */
const contentOf = ({ focal, levels, sections, areas }) => [
  [focal, levels.length],
  sections.map(({ name, rows }) => [
    name,
    rows.map((row) => [
      row.name,
      row.seats.map((seat) => seat.with(SEAT.level, levels[seat[SEAT.level]]?.name)),
    ]),
  ]),
  areas.map(({ name, capacity, level, x, y }) => [name, capacity, levels[level]?.name, x, y]),
];

/**
 * The table that makes exactly this plan again, or null if there is none.
 * @param {Plan} plan as `GET /layout/{hash}` returns it
 */
export function tableOf(plan) {
  const { levels, sections, areas } = plan;
  const seats = sections.flatMap(({ name, rows }) =>
    rows.flatMap((row) => row.seats.map((seat) => ({ name, row: row.name, seat }))),
  );
  // This saves the work for most other plans, which can be large.
  if (seats.some(({ seat }) => seat[SEAT.x] % (PITCH / 2) !== 0)) return null;
  const standing = areas.map(({ name: section, capacity, level, x, y }) => {
    const side = sideOf(x - AREA.width / 2, x + AREA.width / 2);
    return {
      section,
      side,
      numbering: "standing",
      places: String(capacity),
      level: levels[level].name,
      y,
    };
  });
  const found = [...sections.flatMap((section) => sectionLines(section, levels)), ...standing];
  const lines = found.sort(inPlanOrder).map(({ y: _, ...line }) => ({ ...blankLine(), ...line }));
  const marks = Object.fromEntries(
    seats.flatMap(({ name, row, seat: { [SEAT.name]: seatName, [SEAT.kind]: kind } }) =>
      kind ? [[seatKey(name, row, seatName), kind]] : [],
    ),
  );
  const { layout, errors } = layoutOf(lines, marks);
  return Object.keys(errors).length === 0 && isSame(contentOf(layout), contentOf(plan))
    ? { lines, marks }
    : null;
}
