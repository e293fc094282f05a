// What a hand scanner has typed. It sends positions of keys, which become other characters if the
// device has another keyboard layout.

/** @typedef {Pick<KeyboardEvent, "key" | "code" | "shiftKey">} Key */

/**
 * The layouts to which scanners are set: US, German and French. Each lists the keys that do not
 * type their own name. ⇧ is Shift.
 */
const LAYOUTS = [
  "⇧Digit4=$ ⇧Digit5=% ⇧Digit8=* ⇧Equal=+ Minus=- Period=. Slash=/ ⇧Semicolon=:",
  "⇧Digit4=$ ⇧Digit5=% ⇧BracketRight=* BracketRight=+ Slash=- Period=. " +
    "⇧Digit7=/ ⇧Period=: KeyY=Z KeyZ=Y",
  "BracketRight=$ ⇧Quote=% Backslash=* ⇧Equal=+ Digit6=- ⇧Digit6=6 ⇧Comma=. " +
    "⇧Period=/ Period=: KeyQ=A KeyA=Q KeyW=Z KeyZ=W Semicolon=M",
].map((keys) => Object.fromEntries(keys.split(" ").map((key) => key.split("="))));

/**
 * @param {Record<string, string>} layout
 * @param {Key} key
 * @returns {string | undefined}
 */
const characterOf = (layout, { code, shiftKey }) =>
  (shiftKey && layout[`⇧${code}`]) ||
  layout[code] ||
  (code === "Space" ? " " : /^(?:Key|Digit)(.)$/.exec(code)?.[1]);

/**
 * Whether a key types a character in some layout. In the device's own, it may be a dead key.
 * @param {Key} key
 */
export const isCharacter = (key) =>
  key.key?.length === 1 || LAYOUTS.some((layout) => characterOf(layout, key));

/**
 * The text in the device's own layout, and then in each layout of a scanner.
 * @param {Key[]} keys
 */
export const readings = (keys) => [
  keys.map(({ key }) => key).join(""),
  ...LAYOUTS.map((layout) => keys.map((key) => characterOf(layout, key) ?? key.key).join("")),
];
