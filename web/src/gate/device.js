// What a gate needs of the phone besides its camera: tones, vibration, a hand scanner, a screen
// that stays on, and stored files.

import { useOfflinePage } from "../shared/offline.js";
import { useEffect, useRef } from "../vendor/preact.js";
import { isCharacter, readings } from "./keyboard.js";

/**
 * Each note is a frequency in hertz and a duration in seconds. The vibration is in
 * milliseconds, on and off in turn.
 */
const SIGNALS = {
  yes: {
    wave: "sine",
    notes: [
      [880, 0.08],
      [1320, 0.14],
    ],
    vibration: [60],
  },
  check: {
    wave: "sine",
    notes: [
      [880, 0.08],
      [1320, 0.14],
      [880, 0.08],
      [1320, 0.14],
    ],
    vibration: [60, 80, 60],
  },
  no: {
    wave: "square",
    notes: [
      [196, 0.22],
      [147, 0.4],
    ],
    vibration: [250, 100, 250],
  },
};

/** A hand scanner types at least this many characters. An old code can be a short number. */
const TYPED_MIN = 3;
/** Its pauses are shorter than this many milliseconds. */
const TYPING_PAUSE = 1000;
/** No person types this many characters into the search. */
const TYPED_IN_FIELD_MIN = 100;
/** Nor does a person type so many keys with, on average, so few milliseconds between them. */
const BURST = { keys: 6, pause: 30 };

/** @type {AudioContext | undefined} */
let audio;

/** @param {keyof typeof SIGNALS} name */
export function signal(name) {
  if (!audio) return;
  const { wave, notes, vibration } = SIGNALS[name];
  navigator.vibrate?.(vibration);
  const tone = new OscillatorNode(audio, { type: /** @type {OscillatorType} */ (wave) });
  let at = audio.currentTime;
  for (const [frequency, seconds] of notes) {
    tone.frequency.setValueAtTime(frequency, at);
    at += seconds;
  }
  tone.connect(new GainNode(audio, { gain: 0.4 })).connect(audio.destination);
  tone.start();
  tone.stop(at);
}

/**
 * Calls the newest `listener`.
 * @template {Event} E
 * @param {EventTarget | undefined} target
 * @param {string} name
 * @param {(event: E) => unknown} listener
 */
export function useListener(target, name, listener) {
  const newest = useRef(listener);
  newest.current = listener;
  useEffect(() => {
    const call = (/** @type {Event} */ event) => void newest.current(/** @type {E} */ (event));
    target?.addEventListener(name, call);
    return () => target?.removeEventListener(name, call);
  }, []);
}

/** Allows tones, and keeps the screen on. Browsers grant both only after a tap or a key. */
export function useWakefulness() {
  const lock = useRef(/** @type {Promise<unknown> | undefined} */ (undefined));
  const wake = () => {
    // An iPhone that is on silent mutes tones, unless they count as playback.
    const { audioSession } = /** @type {{ audioSession?: { type: string } }} */ (navigator);
    if (audioSession) audioSession.type = "playback";
    if ((audio ??= new AudioContext()).state !== "running") audio.resume().catch(() => {});
    const forget = () => (lock.current = undefined);
    lock.current ??= navigator.wakeLock
      ?.request("screen")
      .then((held) => (held.onrelease = forget), forget);
  };
  useListener(window, "click", wake);
  useListener(window, "keydown", wake);
  useListener(document, "visibilitychange", () => audio && !document.hidden && wake());
}

/**
 * A hand scanner is a keyboard that types the code, and then Enter or Tab.
 * @param {(readings: string[]) => void} found
 */
export function useHandScanner(found) {
  const typed = useRef(/** @type {KeyboardEvent[]} */ ([]));
  useListener(window, "keydown", (/** @type {KeyboardEvent} */ event) => {
    const isInField = event.target instanceof HTMLInputElement && event.target.type === "search";
    const keys =
      event.timeStamp - (typed.current.at(-1)?.timeStamp ?? 0) < TYPING_PAUSE ? typed.current : [];
    if (event.key === "Enter" || event.key === "Tab" || event.code === "Enter") {
      typed.current = [];
      if (keys.length < (isInField && !isBurst(keys) ? TYPED_IN_FIELD_MIN : TYPED_MIN)) return;
      event.preventDefault();
      found(readings(keys));
    } else if (isCharacter(event)) {
      typed.current = [...keys, event];
      // A space in a code must not press the button that has the focus.
      if (!isInField && typed.current.some(({ key }) => key !== " ")) event.preventDefault();
    }
  });
}

/** @param {KeyboardEvent[]} keys */
const isBurst = (keys) =>
  keys.length >= BURST.keys &&
  !keys.some(({ repeat }) => repeat) &&
  keys[keys.length - 1].timeStamp - keys[0].timeStamp < (keys.length - 1) * BURST.pause;

/** Asks the service worker to store the gate's files. Returns whether it has them. */
export function useOfflineFiles() {
  // Otherwise, a phone that runs out of space may delete scans.
  useEffect(() => void navigator.storage?.persist?.().catch(() => {}), []);
  return useOfflinePage("/gate") === "saved";
}
