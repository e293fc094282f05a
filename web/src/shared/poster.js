// The picture of an event: its photo, or a drawing in its colours. Each category has its
// own family of drawings.

import { datePart } from "./format.js";
import { html, useLayoutEffect, useRef, useState } from "../vendor/preact.js";

/** @import { Schema } from "../types.js" */
/**
 * @typedef {Pick<
 *   Schema<"Event">,
 *   "name" | "category" | "colors" | "images" | "starts_at" | "time_zone" | "date_unknown"
 *   | "bundle"
 * >} Pictured
 * @typedef {{event: Pictured, width: number, random: () => number, isBanner: boolean}} Canvas
 */

/** The height of every drawing. Its width follows the shape of the element. */
const HEIGHT = 500;
const FONT = '800 100px "Archivo Headline"';
/** The height of a capital letter, as a share of the font size. */
const CAPITAL = 0.69;
/** The height of an accent above it, in the same unit. */
const ACCENT = 0.16;

/**
 * The CSS variables of an event's colours, for `style`. The class `tinted` paints
 * an element with them.
 * @param {Pick<Pictured, "colors">} event
 */
export const colorsOf = ({ colors }) => ({
  "--ground": colors.background,
  "--shape": colors.shape,
  "--ink": colors.text,
});

/**
 * Fills its element, which is 4:5 unless a style says otherwise. An upright or square picture may
 * be a flyer, so it is not cropped.
 * @param {{event: Pictured, width?: 320 | 640 | 1280, isBanner?: boolean}} props `width` of the
 *   photo in pixels; `isBanner` if it stands beside text on the same ground
 */
export function Poster({ event, width = 640, isBanner = false }) {
  const node = useRef(/** @type {HTMLElement | null} */ (null));
  const [shape, setShape] = useState(0.8);
  const [, setHasFont] = useState(false);
  const [brokenUrl, setBrokenUrl] = useState("");
  const [isFlyer, setFlyer] = useState(false);
  const onLoad = (/** @type {{target: HTMLImageElement}} */ { target }) =>
    setFlyer(target.naturalHeight >= target.naturalWidth);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(
      ([{ contentRect: box }]) =>
        box.height > 0 && setShape(Math.round((box.width / box.height) * 100) / 100),
    );
    if (node.current) observer.observe(node.current);
    if (!document.fonts.check(FONT))
      document.fonts.load(FONT).then(
        () => setHasFont(true),
        () => {},
      );
    return () => observer.disconnect();
  }, []);
  const url = event.images[0]?.url;
  const canvas = { event, width: HEIGHT * shape, random: randomOf(event.name), isBanner };
  return html`
    <div
      class=${url && isFlyer ? "poster is-flyer" : "poster"}
      ref=${node}
      style=${colorsOf(event)}
    >
      ${url && url !== brokenUrl
        ? html`
            <img
              src="${url}?width=${width}"
              alt=""
              loading=${isBanner ? "eager" : "lazy"}
              onLoad=${onLoad}
              onError=${() => setBrokenUrl(url)}
            />
          `
        : html`
            <svg
              viewBox="0 0 ${canvas.width} ${HEIGHT}"
              preserveAspectRatio="xMidYMid slice"
              aria-hidden="true"
            >
              ${(FAMILIES.get(event.category.toLowerCase()) ?? seats)(canvas)}
            </svg>
          `}
    </div>
  `;
}

/**
 * An event's title and `children` on its ground, beside its picture.
 * @param {{event: Pictured, children: import("../vendor/preact.js").ComponentChildren}} props
 */
export function Band({ event, children }) {
  const { name } = event;
  // The size at which the longest word fits the column, and the whole name about three lines, in
  // percent of the column's width.
  const longest = Math.max(...name.split(/[\s-]/).map((word) => word.length));
  const fit = Math.min(200 / longest, 92 / Math.sqrt(name.length));
  const isLatin = !/[^\p{Script=Latin}\P{L}]/u.test(name);
  return html`
    <div class="band tinted" style=${colorsOf(event)}>
      <div class="band-text">
        <h1 class=${isLatin ? "" : "other-script"} style=${{ "--fit": isLatin ? fit : fit / 1.6 }}>
          ${name}
        </h1>
        ${children}
      </div>
      <${Poster} event=${event} width=${1280} isBanner />
    </div>
  `;
}

/**
 * Numbers from 0 to 1 that depend only on the text.
 * @param {string} text
 */
function randomOf(text) {
  let state = [...text].reduce(
    (hash, letter) => Math.imul(hash ^ (letter.codePointAt(0) ?? 0), 16777619),
    2166136261,
  );
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    return (state >>> 8) / 2 ** 24;
  };
}

/**
 * Arcs of seats around a stage at the bottom edge.
 * @param {Canvas} canvas
 */
function seats({ width, random, isBanner }) {
  const gap = isBanner ? 21 : (19 + random() * 9) * Math.max(1, width / HEIGHT);
  const [centreX, centreY] = isBanner
    ? [width * 0.84, HEIGHT + 10]
    : [width * [0.5, 0.5, 0.15, 0.85][Math.floor(random() * 4)], HEIGHT + 20];
  // A banner has no edge beside its text, so its arcs end before that side.
  const reach = isBanner ? centreX - gap / 2 : Math.hypot(width, HEIGHT);
  const aisle = 0.25 + random() * 0.25;
  const paths = ["", ""];
  for (let radius = 130; radius < reach; radius += gap * 1.15) {
    const last = Math.floor((Math.PI / 2) * (radius / gap));
    for (let seat = -last; seat <= last; seat++) {
      const angle = (seat * gap) / radius;
      const x = centreX + radius * Math.sin(angle);
      const y = centreY - radius * Math.cos(angle);
      if (
        x < -gap ||
        x > width + gap ||
        y < -gap ||
        Math.abs(Math.abs(angle) - aisle) * radius < gap / 2
      )
        continue;
      paths[random() < 0.24 ? 1 : 0] += `M${x.toFixed(1)} ${y.toFixed(1)}h0`;
    }
  }
  return html`
    <g stroke-width=${gap * 0.64} stroke-linecap="round">
      <path d=${paths[0]} stroke="var(--ink)" />
      <path d=${paths[1]} stroke="var(--shape)" />
    </g>
  `;
}

/**
 * A curtain that opens over a lit stage.
 * @param {Canvas} canvas
 */
function curtain({ width, random }) {
  const folds = 2 * Math.round(width / (64 + random() * 24)) + 1;
  const step = width / (folds - 0.5);
  const opening = 130 + random() * 130;
  const curve = 0.6 + random() * 1.2;
  const stripes = Array.from({ length: folds }, (_, fold) => {
    const fromCentre = Math.abs(fold / (folds - 1) - 0.5) * 2;
    return (
      `M${fold * step} 0h${step / 2}` +
      `v${430 - opening * (1 - fromCentre ** curve)}h${-step / 2}z`
    );
  });
  return html`
    <path d=${stripes.join("")} fill="var(--shape)" />
    <ellipse cx=${width / 2} cy="460" rx=${width * 0.35} ry="22" fill="var(--ink)" />
  `;
}

/**
 * A sound wave.
 * @param {Canvas} canvas
 */
function wave({ width, random }) {
  const bars = Math.round(width / 19);
  const step = width / bars;
  const phase = random() * Math.PI;
  const speed = 0.1 + random() * 0.16;
  const paths = ["", ""];
  for (let bar = 0; bar < bars; bar++) {
    const half = 14 + 190 * Math.abs(Math.cos(phase + bar * speed)) * (0.6 + random() * 0.4);
    paths[bar % 5 === 0 ? 1 : 0] += `M${(bar + 0.5) * step} ${HEIGHT / 2 - half}v${2 * half}`;
  }
  return html`
    <g stroke-width=${step * 0.6} stroke-linecap="round">
      <path d=${paths[0]} stroke="var(--shape)" />
      <path d=${paths[1]} stroke="var(--ink)" />
    </g>
  `;
}

/** @type {CanvasRenderingContext2D | null | undefined} */
let ruler;

/**
 * The font size at which a text has a width.
 * @param {string} text
 * @param {number} width
 */
function sizeFor(text, width) {
  ruler ??= document.createElement("canvas").getContext("2d");
  if (ruler) ruler.font = FONT;
  return (100 * width) / (ruler?.measureText(text).width || text.length * 55);
}

/**
 * Lines of capitals, each as wide as the poster, or as wide as its height allows.
 * @param {string[]} lines
 * @param {Canvas} canvas
 */
function stack(lines, { width, isBanner }) {
  const margin = isBanner ? 44 : 26;
  const gap = 20;
  const sizes = lines.map((line) =>
    Math.min(sizeFor(line, width - 2 * margin), isBanner ? Infinity : 420),
  );
  const heights = lines.map(
    (line, index) => sizes[index] * (CAPITAL + (/\p{M}/u.test(line.normalize("NFD")) ? ACCENT : 0)),
  );
  const room = HEIGHT - 2 * margin - gap * (lines.length - 1);
  const needed = heights.reduce((sum, height) => sum + height, 0);
  const scale = Math.min(1, room / needed);
  const left = isBanner ? margin + ((width - 2 * margin) * (1 - scale)) / 2 : margin;
  let baseline = margin - gap + (isBanner ? (room - needed * scale) / 2 : 0);
  const texts = lines.map((line, index) => {
    baseline += heights[index] * scale + gap;
    return html`
      <text
        x=${left}
        y=${baseline}
        font-size=${sizes[index] * scale}
        fill=${index % 2 ? "var(--ink)" : "var(--shape)"}
      >
        ${line}
      </text>
    `;
  });
  // Staves fill what short names leave empty.
  const staves =
    isBanner || HEIGHT - margin - baseline < 100
      ? []
      : [0, 1, 2, 3, 4].map((line) => HEIGHT - margin - line * 18);
  return html`
    ${texts}
    <path
      d=${staves.map((y) => `M${margin} ${y}H${width - margin}`).join("")}
      stroke="var(--ink)"
      stroke-width="3"
    />
  `;
}

/**
 * The three longest words of the name that are not in lower case, which are usually its composers.
 * @param {Canvas} canvas
 */
function names(canvas) {
  const words = [...new Set(canvas.event.name.replace(/['’]s\b/g, "").match(/\p{L}{2,}/gu))]
    .filter((word) => !/^\p{Ll}+$/u.test(word))
    .map((word) => word.toUpperCase());
  const longest = [...words].sort((a, b) => b.length - a.length).slice(0, 3);
  return longest.length > 0
    ? stack(
        words.filter((word) => longest.includes(word)),
        canvas,
      )
    : seats(canvas);
}

/**
 * Day and month.
 * @param {Canvas} canvas
 */
function date(canvas) {
  if (canvas.event.date_unknown || canvas.event.bundle) return seats(canvas);
  const part = (/** @type {Intl.DateTimeFormatOptions} */ options) =>
    datePart(canvas.event.starts_at, canvas.event.time_zone, options);
  return stack(
    [part({ day: "2-digit" }).slice(0, 2), part({ month: "short" }).slice(0, 3).toUpperCase()],
    canvas,
  );
}

/**
 * The two halves of a pitch, with the teams' codes if the name has two sides.
 * @param {Canvas} canvas
 */
function pitch({ event, width }) {
  const sides = (event.name.split(/[:,]/).find((part) => VERSUS.test(part)) ?? "").split(VERSUS);
  const codes = sides.length === 2 ? sides.map(teamCode) : [];
  const size = Math.min(220, ...codes.map((code) => sizeFor(code, width - 56)));
  const middle = width / 2;
  const box = Math.min(width * 0.56, 260);
  const lines = (/** @type {number} */ edge, /** @type {number} */ inward) =>
    `M${middle - box / 2} ${edge}v${inward * 62}h${box}v${-inward * 62}` +
    `M${middle - 72} 250a72 72 0 0 ${inward > 0 ? 1 : 0} 144 0`;
  const half = (/** @type {number} */ index, /** @type {string} */ color) => html`
    <path
      d=${index ? lines(HEIGHT, -1) : lines(0, 1)}
      fill="none"
      stroke=${color}
      stroke-width="4"
      opacity=${codes.length ? 0.35 : 1}
    />
    <text
      x=${middle}
      y=${125 + 250 * index + (size * CAPITAL) / 2}
      font-size=${size}
      text-anchor="middle"
      fill=${color}
    >
      ${codes[index]}
    </text>
  `;
  return html`
    <rect y="250" width=${width} height="250" fill="var(--shape)" />
    ${half(0, "var(--ink)")}${half(1, "var(--ground)")}
  `;
}

const VERSUS = /\s(?:vs?\.?|gegen|[–—-])\s/i;

/**
 * `South Korea` is `KOR`, `FC Porto` is `POR`.
 * @param {string} team
 */
function teamCode(team) {
  const words = team.toUpperCase().match(/\p{L}+/gu) ?? [];
  const own = words.find(
    (word) => word.length > 2 && !["NORTH", "SOUTH", "NEW", "REAL", "SAN", "LOS"].includes(word),
  );
  return [...(own ?? words.join(""))].slice(0, 3).join("");
}

const FAMILIES = new Map(
  Object.entries({
    theatre: curtain,
    club: wave,
    classical: names,
    conference: date,
    sport: pitch,
  }),
);
