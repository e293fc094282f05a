// The colours of the seat map. Prices differ in lightness, which colour-blind people see too.

/** The map's colours. Prices lie on `scale`, from cheap and light to expensive and dark. */
export const INKS = {
  light: {
    paper: "#ffffff",
    wash: "#f3f1ec",
    taken: "#bdb8ad",
    text: "#15130f",
    soft: "#6b665c",
    scale: ["#66bcd6", "#3a76bd", "#33226e"],
  },
  dark: {
    paper: "#12110f",
    wash: "#1d1b18",
    taken: "#4a463f",
    text: "#f5f2ea",
    soft: "#a8a296",
    scale: ["#98e2f7", "#5c9ce0", "#5f4cbd"],
  },
};

/**
 * @typedef {typeof INKS.light} Ink
 * @typedef {{
 *   ink: Ink,
 *   colors: string[],
 *   dimmed: boolean[],
 *   marksBlocked?: boolean,
 *   isLent?: (seat: number) => boolean,
 * }} Look `colors` and `dimmed` are by price level; the last two are for staff
 */

/** What the server stores for levels without a colour: `PALETTE` in import/src/draft.rs. */
const DEFAULTS = ["#2e7d32", "#1565c0", "#c62828", "#6a1b9a", "#ef6c00", "#00838f"];

export const darkMode = () => matchMedia("(prefers-color-scheme: dark)");

/**
 * The colours that the author of a plan chose, by level; empty for a level without one.
 * @param {{color?: string}[]} levels
 */
export function ownColors(levels) {
  // Generated plans use the defaults in any order, and imported ones by position.
  const hasOwn = levels.some(({ color }) => color && !DEFAULTS.includes(color));
  return levels.map(({ color = "" }, at) =>
    hasOwn && color !== DEFAULTS[at % DEFAULTS.length] ? color : "",
  );
}

/**
 * Colours each level by the rank of its price, unless it has a colour of its own.
 * @param {number[]} amounts by level
 * @param {string[]} own from `ownColors`
 * @returns {Look}
 */
export function lookOf(amounts, own, ink = darkMode().matches ? INKS.dark : INKS.light) {
  const ranked = [...new Set(amounts)].sort((a, b) => a - b);
  // One or two prices stay near the middle of the scale.
  const step = 1 / Math.max(1.5, ranked.length - 1);
  const share = (/** @type {number} */ amount) =>
    0.5 + (ranked.indexOf(amount) - (ranked.length - 1) / 2) * step;
  const colors = amounts.map((amount, at) => own[at] || colorAt(ink.scale, share(amount)));
  return { ink, colors, dimmed: amounts.map(() => false) };
}

/**
 * @param {string[]} scale its start, middle and end
 * @param {number} share from 0 to 1
 */
function colorAt([start, middle, end], share) {
  const weight = Math.abs(2 * share - 1);
  const outer = channels(share < 0.5 ? start : end);
  const mixed = channels(middle).map((value, at) => value + (outer[at] - value) * weight);
  return `#${mixed.map((value) => Math.round(value).toString(16).padStart(2, "0")).join("")}`;
}

/** @param {string} color `#rrggbb` */
const channels = (color) => [1, 3, 5].map((at) => Number.parseInt(color.slice(at, at + 2), 16));

/**
 * A text colour that is readable on a background.
 * @param {string} color `#rrggbb`
 */
export function inkOn(color) {
  const [red, green, blue] = channels(color).map((value) => ((value / 255 + 0.055) / 1.055) ** 2.4);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue > 0.18 ? "#000000" : "#ffffff";
}
