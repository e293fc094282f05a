// The currencies and time zones that the browser knows. Before iOS 15.4, it cannot list them.

import { ZONES } from "../shared/zones.js";

function findCurrencies() {
  const names = new Intl.DisplayNames("en", { type: "currency", fallback: "none" });
  const extend = (/** @type {string} */ start) =>
    [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"].map((letter) => start + letter);
  return extend("")
    .flatMap(extend)
    .flatMap(extend)
    .filter((code) => names.of(code));
}

/** @param {string} timeZone in lower case */
function spellings(timeZone) {
  try {
    return [new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone];
  } catch {
    return [];
  }
}

let /** @type {string[] | undefined} */ codes;
let /** @type {string[] | undefined} */ zones;

export const currencies = () =>
  (codes ??= Intl.supportedValuesOf?.("currency") ?? findCurrencies());

export const timeZones = () =>
  (zones ??=
    Intl.supportedValuesOf?.("timeZone") ?? ZONES.flatMap(([, names]) => names.flatMap(spellings)));
