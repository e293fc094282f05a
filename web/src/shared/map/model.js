// A layout as flat arrays with everything the map needs: outlines, spacing, labels and a grid
// for hit tests. Pure.

import {
  boxAround,
  boxOf,
  buildGrid,
  closer,
  clusters,
  convexHull,
  grow,
  inside,
  measurePitch,
  stageShape,
  union,
} from "./geometry.js";
import { KINDS, STANDARD } from "./state.js";

/**
 * @typedef {{name: string, section: number, first: number, count: number}} Row
 * @typedef {{
 *   name: string,
 *   first: number,
 *   count: number,
 *   rows: number[],
 *   hulls: [number, number][][],
 *   box: import("./geometry.js").Box,
 *   cx: number,
 *   cy: number,
 * }} Section
 * @typedef {{
 *   name: string,
 *   capacity: number,
 *   level: number,
 *   x: number,
 *   y: number,
 *   width: number,
 *   height: number,
 * }} Area
 * @typedef {[name: string, level: number, dx: number, dy: number, kind?: string | number]} Seat
 *   placed relative to the previous seat
 * @typedef {object} Layout
 * @property {{name: string, color?: string}[]} levels
 * @property {{name: string, rows: {name: string, seats: Seat[], aisles?: number[]}[]}[]} sections
 * @property {Omit<Area, "width" | "height">[]} areas
 * @property {[number, number]} [focal]
 */

/** A seating plan, prepared for drawing and hit tests. Seats are numbered in layout order. */
export class SeatModel {
  /** @param {Layout} layout as `GET /layout/{hash}/compact` returns it */
  constructor(layout) {
    const total = layout.sections
      .flatMap((section) => section.rows)
      .reduce((sum, row) => sum + row.seats.length, 0);
    /** Number of seats. */
    this.count = total;
    this.x = new Float32Array(total);
    this.y = new Float32Array(total);
    this.level = new Uint16Array(total);
    this.kind = new Uint8Array(total);
    this.section = new Uint16Array(total);
    this.row = new Uint32Array(total);
    /**
     * 1 for a seat that is next to the previous one: in the same row, and with
     * no aisle between them.
     */
    this.joined = new Uint8Array(total);
    /** @type {string[]} */
    this.names = new Array(total);
    /** @type {Row[]} */
    this.rows = [];
    /** @type {Section[]} */
    this.sections = [];
    this.levels = layout.levels;
    /**
     * The focal point: the stage or pitch.
     * @type {{x: number, y: number} | null}
     */
    this.focal = layout.focal ? { x: layout.focal[0], y: layout.focal[1] } : null;
    this.fillSeats(layout);
    this.pitch = measurePitch(this.x, this.y, this.rows);
    const areas = layout.areas.map((area) => ({ ...area }));
    this.drawCloser(areas);
    for (const section of this.sections) this.outline(section);
    /** @type {Area[]} */
    this.areas = areas.map((area) => this.placeArea(area, areas));
    /** @type {import("./geometry.js").Box} */
    this.box = union([
      ...this.sections.map((section) => section.box),
      ...this.areas.map(boxAround),
    ]);
    /** The rectangle of the stage or pitch. */
    this.stage = stageShape(this);
    if (this.stage) this.box = union([this.box, boxAround(this.stage)]);
    this.grid = buildGrid(this.x, this.y, this.box, this.pitch);
  }

  /**
   * Reduces large gaps in the plan. For example, grandstands around a race track can be
   * a hundred rows apart.
   * @param {{x: number, y: number}[]} areas
   */
  drawCloser(areas) {
    const others = this.focal ? [...areas, this.focal] : areas;
    for (const axis of /** @type {const} */ (["x", "y"])) {
      const drawn = closer(
        Float32Array.from([...this[axis], ...others.map((one) => one[axis])]),
        this.pitch,
      );
      for (let seat = 0; seat < this.count; seat++) this[axis][seat] = drawn(this[axis][seat]);
      for (const one of others) one[axis] = drawn(one[axis]);
    }
  }

  /** @param {Layout} layout */
  fillSeats(layout) {
    let seat = 0;
    for (const [number, section] of layout.sections.entries()) {
      const first = seat;
      /** @type {number[]} */
      const rows = [];
      for (const row of section.rows) {
        rows.push(this.rows.length);
        const rowFirst = seat;
        for (const one of row.seats) this.putSeat(seat++, one, number);
        this.joined.fill(1, rowFirst + 1, seat);
        for (const place of row.aisles ?? []) this.joined[rowFirst + place] = 0;
        this.rows.push({
          name: row.name,
          section: number,
          first: rowFirst,
          count: seat - rowFirst,
        });
      }
      const box = { x0: 0, y0: 0, x1: 0, y1: 0 };
      this.sections.push({
        name: section.name,
        first,
        count: seat - first,
        rows,
        hulls: [],
        box,
        cx: 0,
        cy: 0,
      });
    }
  }

  /**
   * @param {number} seat
   * @param {Seat} one
   * @param {number} section
   */
  putSeat(seat, one, section) {
    const [name, level, dx, dy, kind] = one;
    this.names[seat] = String(name);
    this.level[seat] = level;
    this.x[seat] = (this.x[seat - 1] ?? 0) + dx;
    this.y[seat] = (this.y[seat - 1] ?? 0) + dy;
    this.kind[seat] =
      typeof kind === "number" ? kind : Math.max(STANDARD, KINDS.indexOf(kind ?? "standard"));
    this.section[seat] = section;
    this.row[seat] = this.rows.length;
  }

  /**
   * Outlines a section: one hull for each cluster of its seats, with the label in the largest.
   * @param {Section} section
   */
  outline(section) {
    /** @type {[number, number][]} */
    const points = [];
    for (let seat = section.first; seat < section.first + section.count; seat++) {
      points.push([this.x[seat], this.y[seat]]);
    }
    const parts = clusters(points, this.pitch * 2).sort((a, b) => b.length - a.length);
    section.hulls = parts.map((part) => grow(convexHull(part), this.pitch * 0.75));
    section.box = union(section.hulls.map(boxOf));
    const [largest = []] = parts;
    section.cx = largest.reduce((sum, [x]) => sum + x, 0) / Math.max(1, largest.length);
    section.cy = largest.reduce((sum, [, y]) => sum + y, 0) / Math.max(1, largest.length);
  }

  /**
   * Computes the size of an area: large enough for its capacity and its name, but never covering a
   * seat or another area.
   * @param {Layout["areas"][number]} area
   * @param {Layout["areas"]} all
   * @returns {Area}
   */
  placeArea(area, all) {
    const side = Math.max(
      Math.sqrt(Math.max(1, area.capacity)) * this.pitch * 0.55,
      this.pitch * 7,
    );
    const half = side * 0.8;
    const tall = side * 0.4;
    let share = 1;
    for (let seat = 0; seat < this.count; seat++) {
      const dx = Math.abs(this.x[seat] - area.x);
      const dy = Math.abs(this.y[seat] - area.y);
      share = Math.min(share, Math.max((dx - this.pitch) / half, (dy - this.pitch) / tall));
    }
    for (const { x, y } of all)
      share = Math.min(
        share,
        0.47 * Math.max(Math.abs(x - area.x) / half, Math.abs(y - area.y) / tall) || 1,
      );
    share = Math.max(share, (this.pitch * 0.5) / tall);
    return {
      name: area.name,
      capacity: area.capacity,
      level: area.level,
      x: area.x,
      y: area.y,
      width: half * 2 * share,
      height: tall * 2 * share,
    };
  }

  /**
   * The nearest seat within `reach` of a point.
   * @param {number} x
   * @param {number} y
   * @param {number} reach
   * @returns {number} -1 when there is none
   */
  seatAt(x, y, reach) {
    const { grid } = this;
    const column = (/** @type {number} */ at) => Math.floor((at - grid.x0) / grid.cell);
    const line = (/** @type {number} */ at) => Math.floor((at - grid.y0) / grid.cell);
    let best = -1;
    let nearest = reach * reach;
    for (
      let gy = Math.max(0, line(y - reach));
      gy <= Math.min(grid.lines - 1, line(y + reach));
      gy++
    ) {
      for (
        let gx = Math.max(0, column(x - reach));
        gx <= Math.min(grid.columns - 1, column(x + reach));
        gx++
      ) {
        const cell = gy * grid.columns + gx;
        for (let at = grid.start[cell]; at < grid.start[cell + 1]; at++) {
          const seat = grid.items[at];
          const distance = (this.x[seat] - x) ** 2 + (this.y[seat] - y) ** 2;
          if (distance <= nearest) {
            best = seat;
            nearest = distance;
          }
        }
      }
    }
    return best;
  }

  /**
   * Whether a box can hold the label of a section: it covers no seat, and no
   * other section is nearer.
   * @param {number} section
   * @param {import("./geometry.js").Box} box
   */
  isClearFor(section, { x0, x1, y0, y1 }) {
    const y = (y0 + y1) / 2;
    const reach = (y1 - y0) / 2 + this.pitch * 0.5;
    for (let x = x0; x < x1 + reach / 2; x += reach / 2)
      if (this.seatAt(Math.min(x, x1), y, reach) >= 0) return false;
    const nearest = this.seatAt((x0 + x1) / 2, y, x1 - x0 + this.pitch * 2);
    return nearest >= 0 && this.section[nearest] === section;
  }

  /**
   * The section whose outline contains a point; the smallest one where outlines overlap.
   * @param {number} x
   * @param {number} y
   * @returns {number} -1 when there is none
   */
  sectionAt(x, y) {
    let best = -1;
    for (const [index, section] of this.sections.entries()) {
      const { box } = section;
      if (
        x < box.x0 ||
        x > box.x1 ||
        y < box.y0 ||
        y > box.y1 ||
        !section.hulls.some((hull) => inside(hull, x, y))
      )
        continue;
      if (best < 0 || section.count < this.sections[best].count) best = index;
    }
    return best;
  }

  /**
   * The area that contains a point, or -1.
   * @param {number} x
   * @param {number} y
   */
  areaAt(x, y) {
    return this.areas.findIndex(
      (area) => Math.abs(x - area.x) <= area.width / 2 && Math.abs(y - area.y) <= area.height / 2,
    );
  }

  /**
   * The price level of each seat and place, in the order of a hold's tickets.
   * @param {Iterable<number>} seats
   * @param {Map<number, number>} [areas] the number of places, by area
   * @returns {number[]}
   */
  levelsOf(seats, areas = new Map()) {
    return [
      ...[...seats].sort((a, b) => a - b).map((seat) => this.level[seat]),
      ...[...areas]
        .sort(([a], [b]) => a - b)
        .flatMap(([area, count]) => Array(count).fill(this.areas[area].level)),
    ];
  }

  /**
   * The names of a seat and of its section and row.
   * @param {number} seat
   */
  place(seat) {
    return {
      section: this.sections[this.section[seat]].name,
      row: this.rows[this.row[seat]].name,
      seat: this.names[seat],
    };
  }

  /** @param {string[]} labels as the API writes them: `SECTION-ROW-SEAT` */
  seatsByLabel(labels) {
    const wanted = new Set(labels);
    return [...this.names.keys()].filter((index) => {
      const { section, row, seat } = this.place(index);
      return wanted.has(`${section}-${row}-${seat}`);
    });
  }

  /**
   * The nearest free seat of the same price level: in the same row first, then in the same section.
   * @param {number} seat
   * @param {(seat: number) => boolean} free
   * @returns {number} -1 when there is none
   */
  nextBest(seat, free) {
    const row = this.rows[this.row[seat]];
    const section = this.sections[this.section[seat]];
    for (const range of [row, section]) {
      let best = -1;
      let nearest = Infinity;
      for (let other = range.first; other < range.first + range.count; other++) {
        if (other === seat || this.level[other] !== this.level[seat] || !free(other)) continue;
        const distance = (this.x[other] - this.x[seat]) ** 2 + (this.y[other] - this.y[seat]) ** 2;
        if (distance < nearest) {
          best = other;
          nearest = distance;
        }
      }
      if (best >= 0) return best;
    }
    return -1;
  }
}
