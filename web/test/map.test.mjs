// The seating plan in the map: numbering, names, hit tests, neighbours, the viewport.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { clusters, convexHull, grow, inside } from "../src/shared/map/geometry.js";
import { hitTest } from "../src/shared/map/input.js";
import { INKS, lookOf, ownColors } from "../src/shared/map/colors.js";
import { SEAT_CLICK, SEAT_TOUCH, View } from "../src/shared/map/view.js";
import { modelOf } from "./support/plans.mjs";

const row = (name, y, count, level = 0, from = 0) => ({
  name,
  seats: Array.from({ length: count }, (_, seat) => [String(seat + 1), level, from + seat * 20, y]),
});

const layout = () => ({
  levels: [
    { name: "I", color: "#aa0000" },
    { name: "II", color: "#0000aa" },
  ],
  sections: [
    { name: "A", rows: [row("1", 100, 10), row("2", 120, 10)] },
    { name: "B", rows: [row("1", 200, 5, 1, 400)] },
    { name: "C-1", rows: [{ name: "1", seats: [["7", 1, 600, 0, "accessible"]] }] },
  ],
  areas: [{ name: "Floor", capacity: 100, level: 1, x: 100, y: 400 }],
  focal: [100, 0],
});

test("seats are numbered in layout order, and placed relative to each other", () => {
  const model = modelOf(layout());
  assert.equal(model.count, 26);
  assert.deepEqual(model.place(10), { section: "A", row: "2", seat: "1" });
  assert.deepEqual([model.x[25], model.y[25]], [600, 0]);
  assert.deepEqual([model.kind[25], model.kind[0], model.level[20], model.pitch], [1, 0, 1, 20]);
});

test("a hit test finds the nearest seat within reach", () => {
  const model = modelOf(layout());
  for (let seat = 0; seat < model.count; seat++)
    assert.equal(model.seatAt(model.x[seat] + 4, model.y[seat] - 3, 8), seat);
  assert.equal(model.seatAt(90, 110, 5), -1);
  assert.equal(model.seatAt(-5000, 9000, 8), -1);
});

test("outlines contain the seats of their section and no others", () => {
  const model = modelOf(layout());
  for (let seat = 0; seat < model.count; seat++)
    assert.equal(model.sectionAt(model.x[seat], model.y[seat]), model.section[seat]);
  assert.equal(model.sectionAt(300, 300), -1);
  assert.equal(model.areaAt(110, 410), 0);
});

test("a click hits the section when zoomed out, and the seat when zoomed in", () => {
  const model = modelOf(layout());
  const view = new View(model.box, model.pitch);
  view.resize(120, 90);
  assert.ok(view.seatPixels < SEAT_CLICK);
  const [x, y] = view.toScreen(model.x[4], model.y[4]);
  assert.deepEqual(hitTest(model, view, x, y, false), { kind: "section", section: 0 });
  view.zoom(40 / view.seatPixels, x, y);
  const near = view.toScreen(model.x[4], model.y[4]);
  assert.deepEqual(hitTest(model, view, near[0], near[1], false), { kind: "seat", seat: 4 });
});

test("a finger hits a seat only when seats are far apart", () => {
  const model = modelOf(layout());
  const view = new View(model.box, model.pitch);
  view.resize(390, 420);
  const kindAt = (pixels) => {
    view.zoom(pixels / view.seatPixels, 195, 210);
    return hitTest(model, view, ...view.toScreen(model.x[4], model.y[4]), true).kind;
  };
  assert.deepEqual([kindAt(SEAT_TOUCH - 1), kindAt(SEAT_TOUCH + 1)], ["section", "seat"]);
});

test("a label covers no seat, and is nearest to its own section", () => {
  const model = modelOf(layout());
  const at = (y) => ({ x0: 50, x1: 130, y0: y - 8, y1: y + 8 });
  assert.deepEqual(
    [model.isClearFor(0, at(145)), model.isClearFor(0, at(125)), model.isClearFor(1, at(145))],
    [true, false, false],
  );
});

test("colours follow the order of prices, not of levels", () => {
  const [light, middle, dark] = INKS.light.scale;
  assert.deepEqual(lookOf([90, 20, 90, 40], [], INKS.light).colors, [dark, light, dark, middle]);
});

test("a plan's own colours win, but the server's defaults do not", () => {
  const source = readFileSync(new URL("../../import/src/draft.rs", import.meta.url), "utf8");
  const [palette] = source.toLowerCase().match(/const palette[^=]*=[^;]*/);
  const defaults = palette.match(/(?<=0x)\w+/g).map((digits) => `#${digits}`);
  const own = (colors) => ownColors(colors.map((color) => ({ color })));
  assert.equal(own(defaults.toReversed()).join(""), "");
  const { colors } = lookOf([1, 2, 3], own(["#ffcc00", defaults[1], defaults[0]]), INKS.light);
  assert.deepEqual(colors, ["#ffcc00", INKS.light.scale[1], defaults[0]]);
});

/** Matrices for linear RGB, from Machado, Oliveira and Fernandes (2009), at full severity. */
const VISIONS = {
  typical: [1, 0, 0, 0, 1, 0, 0, 0, 1],
  protanopia: [0.152, 1.053, -0.205, 0.115, 0.786, 0.099, -0.004, -0.048, 1.052],
  deuteranopia: [0.367, 0.861, -0.228, 0.28, 0.673, 0.047, -0.012, 0.043, 0.969],
  tritanopia: [1.256, -0.077, -0.179, -0.078, 0.931, 0.148, 0.005, 0.691, 0.304],
};
/** From linear RGB to XYZ, relative to white. */
const XYZ = [0.434, 0.376, 0.19, 0.213, 0.715, 0.072, 0.018, 0.109, 0.873];

/** A colour in CIELAB, where people just notice a distance of 2.3. */
function seenAs(color, vision) {
  const times = (matrix, [a, b, c]) =>
    [0, 3, 6].map((at) => Math.max(0, matrix[at] * a + matrix[at + 1] * b + matrix[at + 2] * c));
  const linear = (pair) => ((parseInt(pair, 16) / 255 + 0.055) / 1.055) ** 2.4;
  const [x, y, z] = times(XYZ, times(vision, color.match(/\w\w/g).map(linear))).map(Math.cbrt);
  return [116 * y - 16, 500 * (x - y), 200 * (y - z)];
}

for (const [name, vision] of Object.entries(VISIONS))
  test(`prices differ from each other and from seats that are not free: ${name}`, () => {
    const seen = (color) => seenAs(color, vision);
    const distance = (a, b) => Math.hypot(...seen(a).map((value, at) => value - seen(b)[at]));
    for (const ink of Object.values(INKS))
      for (let count = 1; count <= 16; count++) {
        const { colors } = lookOf([...Array(count).keys()], [], ink);
        const least = count <= 4 ? 12 : count <= 8 ? 5 : 2.3;
        for (const [at, color] of colors.entries()) {
          // A sold seat, the inside of a held one, a selected one, and a sold-out section.
          for (const other of [ink.taken, ink.paper, ink.text, ink.wash])
            assert.ok(distance(color, other) > 15, `${color} and ${other}`);
          if (at === 0) continue;
          assert.ok(seen(color)[0] < seen(colors[at - 1])[0], `${color} is darker`);
          assert.ok(distance(color, colors[at - 1]) > least, `${color} among ${count}`);
        }
      }
  });

test("zooming keeps the point under the pointer", () => {
  const model = modelOf(layout());
  const view = new View(model.box, model.pitch);
  view.resize(800, 600);
  const before = view.toPlan(400, 300);
  view.zoom(1.5, 400, 300);
  const after = view.toPlan(400, 300);
  assert.ok(Math.hypot(after[0] - before[0], after[1] - before[1]) < 1e-6);
  view.zoom(1e9, 400, 300);
  assert.ok(view.seatPixels <= 44.001);
  view.pan(1e9, 1e9);
  const { x0, x1, y0, y1 } = view.visible();
  assert.ok(x1 > model.box.x0 && x0 < model.box.x1 && y1 > model.box.y0 && y0 < model.box.y1);
});

test("the next best seat is in the same row first, at the same price", () => {
  const model = modelOf(layout());
  assert.ok([3, 5].includes(model.nextBest(4, () => true)));
  assert.equal(
    model.nextBest(4, (seat) => seat >= 9 && seat < 20),
    9,
  );
  assert.equal(
    model.nextBest(4, (seat) => seat >= 10 && seat < 20),
    14,
  );
  assert.equal(
    model.nextBest(4, (seat) => seat >= 20),
    -1,
  );
});

test("a section in two places has two outlines, and nothing between them", () => {
  const plan = layout();
  plan.sections[1].rows.push(row("2", 200, 5, 1, 1000));
  const model = modelOf(plan);
  assert.equal(model.sections[1].hulls.length, 2);
  assert.equal(model.sectionAt(700, 200), -1);
  assert.equal(model.sectionAt(model.x[26], 200), 1);
  assert.deepEqual(
    clusters(
      [
        [0, 0],
        [1, 0],
        [50, 0],
      ],
      5,
    ).map((part) => part.length),
    [2, 1],
  );
});

test("an area never covers a seat", () => {
  const plan = layout();
  plan.areas.push({ name: "Front", capacity: 90_000, level: 0, x: 100, y: 160 });
  const model = modelOf(plan);
  for (let seat = 0; seat < model.count; seat++)
    assert.equal(model.areaAt(model.x[seat], model.y[seat]), -1);
});

test("outlines: hull, growth, containment", () => {
  const square = convexHull([
    [0, 0],
    [10, 0],
    [10, 10],
    [0, 10],
    [5, 5],
    [5, 0],
  ]);
  assert.equal(square.length, 4);
  assert.ok(inside(square, 5, 5) && !inside(square, 11, 5));
  const grown = grow([[0, 0]], 2);
  assert.ok(inside(grown, 1, 1) && !inside(grown, 2.1, 2.1));
});

test("large gaps between parts are reduced, and distances within the parts stay", () => {
  const stand = (name, x, y) => ({
    name,
    rows: [row("1", y, 30, 0, x), row("2", y + 20, 30, 0, x)],
  });
  const model = modelOf({
    ...layout(),
    sections: [stand("Start", 0, 0), stand("Finish", 40_000, 3_000)],
    areas: [],
    focal: [0, -100],
  });
  assert.ok(model.box.x1 - model.box.x0 < 2_000, `${model.box.x1 - model.box.x0}`);
  assert.equal(model.x[61] - model.x[60], 20);
  assert.ok(model.x[60] > model.x[29] + 200 && model.y[60] > model.y[30] + 200);
  const near = modelOf(layout());
  assert.deepEqual([near.x[20], near.y[20], near.areas[0].y], [400, 200, 400]);
});
