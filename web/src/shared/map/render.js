// Draws the map: sections with their prices when zoomed out, seats when zoomed in, and always
// the user's selection.

import { boxAround, boxOf, inside } from "./geometry.js";
import { inkOn } from "./colors.js";
import { paintChosen, paintCurrent, paintSeat } from "./paint.js";
import { FREE } from "./state.js";
import { Tiles, zoomStep } from "./tiles.js";
import { SEAT_TOUCH, SEATS_SHOWN } from "./view.js";

/**
 * From this many pixels between seats, each frame draws the seats themselves
 * instead of cached pictures.
 */
const DIRECT = 15;
/** The radius of a free seat, as a share of the distance between seats. */
const RADIUS = 0.4;
/** The height of a label that stays in view, in pixels. */
const TAG = 18;

/**
 * @typedef {import("./geometry.js").Box} Box
 * @typedef {object} Labels The texts on the map, in the user's language.
 * @property {string} font a CSS font family
 * @property {string} focal the name of the stage or pitch
 * @property {(section: number) => {text: string, level: number}} section its lowest price, and that
 *   level; -1 if it is sold out
 * @property {(area: number) => {text: string, level: number}} area
 */

/** The canvas and everything on it. */
export class SeatMap {
  /**
   * @param {HTMLCanvasElement} canvas
   * @param {import("./model.js").SeatModel} model
   * @param {import("./state.js").SeatStates} seats
   * @param {import("./view.js").View} view
   * @param {import("./colors.js").Look} look
   * @param {Labels} labels
   */
  constructor(canvas, model, seats, view, look, labels) {
    this.canvas = canvas;
    this.ctx = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    this.model = model;
    this.seats = seats;
    this.view = view;
    this.tiles = new Tiles(model, seats.states, RADIUS);
    this.look = look;
    this.labels = labels;
    /**
     * The seats that the user has selected or holds.
     * @type {Iterable<number>}
     */
    this.chosen = [];
    /**
     * The seats of the tickets that the user is exchanging.
     * @type {Iterable<number>}
     */
    this.current = [];
    this.hover = { seat: -1, section: -1 };
    this.frame = 0;
    this.ratio = 1;
  }

  /** Schedules a redraw with the next frame. */
  refresh() {
    this.frame ||= requestAnimationFrame(() => {
      this.frame = 0;
      this.draw();
    });
  }

  /**
   * Redraws changed seats.
   * @param {number[]} changed
   */
  changed(changed) {
    this.tiles.patch(changed, this.look);
    this.refresh();
  }

  /**
   * Changes the colours.
   * @param {import("./colors.js").Look} look
   */
  restyle(look) {
    if (JSON.stringify(look) !== JSON.stringify(this.look)) this.tiles.clear();
    this.look = look;
    this.refresh();
  }

  /** Adapts the resolution of the canvas to its size on the page. */
  resize() {
    const { width, height } = this.canvas.getBoundingClientRect();
    if (width === 0 || height === 0) return;
    this.ratio = Math.min(2.5, devicePixelRatio || 1);
    this.canvas.width = Math.round(width * this.ratio);
    this.canvas.height = Math.round(height * this.ratio);
    this.view.resize(width, height);
    this.draw();
  }

  draw() {
    const { ctx, view, ratio } = this;
    ctx.setTransform(ratio, 0, 0, ratio, 0, 0);
    ctx.clearRect(0, 0, view.width, view.height);
    this.drawFocal();
    if (view.seatPixels < SEATS_SHOWN) this.drawSections();
    else if (view.seatPixels < DIRECT) this.drawTiles(ratio);
    else this.drawSeats();
    this.drawAreas();
    if (view.seatPixels >= DIRECT) this.drawRowNames();
    if (view.seatPixels >= SEATS_SHOWN) this.drawTitles();
    this.drawChoice();
  }

  drawFocal() {
    const { ctx, view, model } = this;
    if (!model.stage) return;
    const [x, y] = view.toScreen(model.stage.x, model.stage.y);
    const half = (model.stage.width * view.scale) / 2;
    const tall = (model.stage.height * view.scale) / 2;
    // A stage is narrower on the side of the audience.
    const inset = model.stage.surrounded ? 0 : Math.min(tall * 0.6, half * 0.2);
    const front = model.stage.y < (model.box.y0 + model.box.y1) / 2 ? tall : -tall;
    ctx.strokeStyle = this.look.ink.text;
    ctx.lineWidth = 1.25;
    ctx.beginPath();
    for (const [dx, dy] of [
      [-half, -front],
      [half, -front],
      [half - inset, front],
      [inset - half, front],
    ])
      ctx.lineTo(x + dx, y + dy);
    ctx.closePath();
    ctx.stroke();
    const size = Math.min(15, tall * 1.3, half * 0.4);
    if (size > 6) this.text(this.labels.focal, x, y, size, this.look.ink.text, 600);
  }

  /** Sections as shapes in the colour of their lowest price. */
  drawSections() {
    const { ctx, view, model, look } = this;
    const seen = [...model.sections.entries()].filter(([, section]) => this.sees(section.box));
    for (const [index, section] of seen) {
      ctx.beginPath();
      for (const hull of section.hulls) {
        for (const [at, [x, y]] of hull.entries())
          ctx[at === 0 ? "moveTo" : "lineTo"](...view.toScreen(x, y));
        ctx.closePath();
      }
      ctx.fillStyle = this.ground(this.labels.section(index).level).fill;
      ctx.fill();
      ctx.strokeStyle = this.hover.section === index ? look.ink.text : look.ink.paper;
      ctx.lineWidth = 1.5;
      ctx.stroke();
    }
    const half = 0.5 / view.scale;
    for (const [index, { name, cx, cy, hulls }] of seen) {
      const fits = (/** @type {number} */ width, /** @type {number} */ height) =>
        [-half, half].every((sx) =>
          [-half, half].every((sy) => inside(hulls[0], cx + sx * width, cy + sy * height)),
        );
      if (hulls.length > 0)
        this.caption(name, this.labels.section(index), ...view.toScreen(cx, cy), fits);
    }
  }

  /**
   * The colours of a section or area, and of the text on it.
   * @param {number} level -1 if it is sold out
   */
  ground(level) {
    const { ink, colors, dimmed } = this.look;
    return level < 0 || dimmed[level]
      ? { fill: ink.wash, text: ink.soft }
      : { fill: colors[level], text: inkOn(colors[level]) };
  }

  /**
   * Writes a price on a shape, and the name above it if there is room.
   * @param {string} name
   * @param {{text: string, level: number}} price
   * @param {number} x
   * @param {number} y
   * @param {(width: number, height: number) => boolean} fits whether the shape has room
   *   for a text, in pixels
   */
  caption(name, { text, level }, x, y, fits) {
    const color = this.ground(level).text;
    const width = this.measure(text, 1);
    const both = [13, 11, 9].find((size) =>
      fits(Math.max(width, this.measure(name, 0.9)) * size + 2, size * 2.1),
    );
    const size = both ?? [12, 10, 9].find((size) => fits(width * size + 2, size));
    if (both) this.text(name, x, y - both * 0.58, both, color, 400);
    if (size) this.text(text, x, both ? y + size * 0.58 : y, size, color, 600);
  }

  /** @param {number} ratio */
  drawTiles(ratio) {
    const { ctx, view, model } = this;
    const step = zoomStep(view.scale * ratio);
    const started = performance.now();
    let late = false;
    for (const [index, section] of model.sections.entries()) {
      if (!this.sees(section.box)) continue;
      const inTime = performance.now() - started < 12;
      const tile = this.tiles.get(index, step, this.look, inTime);
      if (!tile || tile.step !== step) late = true;
      if (!tile) continue;
      const [x, y] = view.toScreen(section.box.x0, section.box.y0);
      const shrink = view.scale / tile.step;
      ctx.drawImage(tile.canvas, x, y, tile.canvas.width * shrink, tile.canvas.height * shrink);
    }
    if (late) this.refresh();
  }

  drawSeats() {
    const { ctx, view, model, seats, look } = this;
    const box = view.visible();
    const r = view.seatPixels * RADIUS;
    for (const section of model.sections) {
      if (!this.sees(section.box)) continue;
      for (let seat = section.first; seat < section.first + section.count; seat++) {
        const x = model.x[seat];
        const y = model.y[seat];
        if (
          x < box.x0 - model.pitch ||
          x > box.x1 + model.pitch ||
          y < box.y0 - model.pitch ||
          y > box.y1 + model.pitch
        )
          continue;
        const [sx, sy] = view.toScreen(x, y);
        const state = seats.states[seat];
        const level = model.level[seat];
        paintSeat(ctx, sx, sy, r, { seat, state, level, kind: model.kind[seat] }, look);
        if (view.seatPixels < SEAT_TOUCH || state !== FREE || look.dimmed[level]) continue;
        this.text(
          model.names[seat],
          sx,
          sy,
          model.names[seat].length > 2 ? Math.min(11, r * 0.95) : 12,
          inkOn(look.colors[level]),
          600,
        );
      }
    }
  }

  drawAreas() {
    const { ctx, view, model } = this;
    for (const [index, area] of model.areas.entries()) {
      const [x, y] = view.toScreen(area.x, area.y);
      const width = area.width * view.scale;
      const height = area.height * view.scale;
      const label = this.labels.area(index);
      ctx.fillStyle = this.ground(label.level).fill;
      ctx.fillRect(x - width / 2, y - height / 2, width, height);
      this.caption(area.name, label, x, y, (wide, high) => wide < width && high < height);
    }
  }

  /**
   * Writes each section's name and price where they cover nothing. Zoomed in, a section without
   * such a place gets a tag.
   */
  drawTitles() {
    const { view, model } = this;
    const taken = [...model.areas, ...(model.stage ? [model.stage] : [])].map(boxAround);
    const meets = (/** @type {Box} */ a, /** @type {Box} */ b) =>
      a.x0 < b.x1 && b.x0 < a.x1 && a.y0 < b.y1 && b.y0 < a.y1;
    const screen = view.visible();
    const rowNames = view.seatPixels >= DIRECT ? model.pitch * 0.6 : 0;
    for (const [index, { name, box, cx, cy }] of model.sections.entries()) {
      if (!this.sees(box)) continue;
      const text = `${name} · ${this.labels.section(index).text}`;
      const width = (this.measure(text, 12) + 8) / view.scale;
      const height = 16 / view.scale;
      const spots = [
        [cx, box.y1 + height / 2],
        [cx, box.y0 - height / 2],
        [box.x0 - width / 2 - rowNames, cy],
        [box.x1 + width / 2 + rowNames, cy],
      ];
      const spot = spots
        .map(([x, y]) => boxAround({ x, y, width, height }))
        .filter(
          (one) =>
            one.x0 >= screen.x0 &&
            one.x1 <= screen.x1 &&
            one.y0 >= screen.y0 &&
            one.y1 <= screen.y1,
        )
        .filter((one) => !taken.some((other) => meets(one, other)))
        .find((one) => model.isClearFor(index, one));
      if (!spot && view.seatPixels >= DIRECT && view.scale > view.fitScale) {
        const { x0, x1, y0 } = boxOf(
          this.seatsInView(model.sections[index]).map((seat) =>
            view.toScreen(model.x[seat], model.y[seat]),
          ),
        );
        if (x0 <= x1)
          this.tag(name, (x0 + x1) / 2, y0 - view.seatPixels / 2 - TAG / 2, this.look.ink.text);
      }
      if (!spot) continue;
      taken.push(spot);
      this.text(
        text,
        ...view.toScreen(spot.x0 + width / 2, spot.y0 + height / 2),
        12,
        this.look.ink.soft,
        500,
      );
    }
  }

  /**
   * Writes each row's name before its first seat, unless another seat is there, or at the edge
   * where the row enters the view.
   */
  drawRowNames() {
    const { view, model } = this;
    for (const section of model.sections) {
      if (!this.sees(section.box)) continue;
      for (const index of section.rows) {
        const { first, count, name } = model.rows[index];
        const [seen] = this.seatsInView(model.rows[index]);
        const [dx, dy] =
          count > 1
            ? [model.x[first] - model.x[first + 1], model.y[first] - model.y[first + 1]]
            : [-1, 0];
        const reach = (model.pitch * 0.9) / (Math.hypot(dx, dy) || 1);
        const x = model.x[first] + dx * reach;
        const y = model.y[first] + dy * reach;
        if (seen > first) this.tag(name, ...view.toScreen(model.x[seen - 1], model.y[seen - 1]));
        else if (seen === first && model.seatAt(x, y, model.pitch * 0.7) < 0)
          this.tag(name, ...view.toScreen(x, y));
      }
    }
  }

  /**
   * The seats of a row or section that are on the canvas.
   * @param {{first: number, count: number}} range
   */
  seatsInView({ first, count }) {
    const { x, y } = this.model;
    const { x0, x1, y0, y1 } = this.view.visible();
    return Array.from({ length: count }, (_, at) => first + at).filter(
      (at) => x[at] > x0 && x[at] < x1 && y[at] > y0 && y[at] < y1,
    );
  }

  /**
   * Writes a label on a background, as near to a point as the canvas allows.
   * @param {string} text
   * @param {number} x
   * @param {number} y
   */
  tag(text, x, y, fill = this.look.ink.wash) {
    const { ctx, view } = this;
    const height = Math.min(TAG, view.seatPixels);
    const width = Math.max(height, this.measure(text, height * 0.7) + height / 3);
    const left = Math.max(0, Math.min(x - width / 2, view.width - width));
    const top = Math.max(0, Math.min(y - height / 2, view.height - height));
    ctx.fillStyle = fill;
    ctx.fillRect(left, top, width, height);
    this.text(text, left + width / 2, top + height / 2 + 1, height * 0.7, inkOn(fill), 600);
  }

  drawChoice() {
    const { ctx, view, model } = this;
    const r = Math.max(6, view.seatPixels * 0.49);
    for (const seat of this.current)
      paintCurrent(ctx, ...view.toScreen(model.x[seat], model.y[seat]), r, this.look.ink);
    for (const seat of this.chosen)
      paintChosen(ctx, ...view.toScreen(model.x[seat], model.y[seat]), r, this.look.ink);
    if (this.hover.seat < 0) return;
    ctx.strokeStyle = this.look.ink.text;
    ctx.lineWidth = 2;
    ctx.beginPath();
    ctx.arc(
      ...view.toScreen(model.x[this.hover.seat], model.y[this.hover.seat]),
      view.seatPixels * RADIUS + 2.5,
      0,
      Math.PI * 2,
    );
    ctx.stroke();
  }

  /** @param {Box} box */
  sees(box) {
    const { view } = this;
    const [x0, y0] = view.toScreen(box.x0, box.y0);
    const [x1, y1] = view.toScreen(box.x1, box.y1);
    return x1 >= 0 && y1 >= 0 && x0 <= view.width && y0 <= view.height;
  }

  /**
   * The width of a text, in pixels.
   * @param {string} text
   * @param {number} size
   */
  measure(text, size) {
    this.ctx.font = `600 10px ${this.labels.font}`;
    return (this.ctx.measureText(text).width * size) / 10;
  }

  /**
   * @param {string} text
   * @param {number} x
   * @param {number} y
   * @param {number} size
   * @param {string} color
   * @param {number} weight
   */
  text(text, x, y, size, color, weight) {
    const { ctx } = this;
    ctx.font = `${weight} ${Math.round(size)}px ${this.labels.font}`;
    ctx.textAlign = "center";
    ctx.textBaseline = "middle";
    ctx.fillStyle = color;
    ctx.fillText(text, x, y);
  }
}
