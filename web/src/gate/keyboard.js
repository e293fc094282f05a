// What a hand scanner has typed. It sends positions of keys, which become other characters if the
// device has another keyboard layout, or if its caps lock is on.

/**
 * @typedef {Pick<KeyboardEvent, "key" | "code" | "shiftKey"> &
 *   Partial<Pick<KeyboardEvent, "ctrlKey" | "altKey" | "metaKey" | "getModifierState">>} Key
 */

/** @param {string} prefix */
const named = (prefix, names = "") => Array.from(names, (name) => prefix + name);

/** The keys that type a character, row by row. */
const POSITIONS = [
  ["Backquote", ...named("Digit", "1234567890"), "Minus", "Equal"],
  [...named("Key", "QWERTYUIOP"), "BracketLeft", "BracketRight"],
  [...named("Key", "ASDFGHJKL"), "Semicolon", "Quote", "Backslash"],
  ["IntlBackslash", ...named("Key", "ZXCVBNM"), "Comma", "Period", "Slash"],
].flat();

/**
 * The layouts to which scanners are set: US, German and French. Each has the characters of
 * `POSITIONS` without Shift, and then with it.
 */
const LAYOUTS = [
  [
    "`1234567890-= qwertyuiop[] asdfghjkl;'\\ \\zxcvbnm,./",
    '~!@#$%^&*()_+ QWERTYUIOP{} ASDFGHJKL:"| |ZXCVBNM<>?',
  ],
  [
    "^1234567890ß´ qwertzuiopü+ asdfghjklöä# <yxcvbnm,.-",
    "°!\"§$%&/()=?` QWERTZUIOPÜ* ASDFGHJKLÖÄ' >YXCVBNM;:_",
  ],
  [
    "²&é\"'(-è_çà)= azertyuiop^$ qsdfghjklmù* <wxcvbn,;:!",
    "²1234567890°+ AZERTYUIOP¨£ QSDFGHJKLM%µ >WXCVBN?./§",
  ],
].map((levels) => levels.map((rows) => rows.replaceAll(" ", "")));

/**
 * Windows reports AltGr as Ctrl and Alt.
 * @param {Key} key
 */
const hasAltGr = (key) => key.getModifierState?.("AltGraph") || (key.ctrlKey && key.altKey);

/**
 * @param {string[]} layout
 * @param {Key} key
 * @returns {string | undefined}
 */
function characterOf([plain, shifted], key) {
  if (key.code === "Space") return " ";
  return hasAltGr(key) ? undefined : (key.shiftKey ? shifted : plain)[POSITIONS.indexOf(key.code)];
}

/**
 * Whether a key types a character in some layout. In the device's own, it may be a dead key.
 * @param {Key} key
 */
export const isCharacter = (key) =>
  (key.key?.length === 1 || characterOf(LAYOUTS[0], key) !== undefined) &&
  !key.metaKey &&
  Boolean(!key.ctrlKey || hasAltGr(key));

/**
 * The text in the device's own layout, and then in each layout of a scanner.
 * @param {Key[]} keys
 */
export const readings = (keys) => [
  keys.map(({ key }) => key).join(""),
  ...LAYOUTS.map((layout) => keys.map((key) => characterOf(layout, key) ?? key.key).join("")),
];
