// The answer to a scan, on the whole screen.

import { areaText, isoDay, shortDate, timeOf } from "../shared/format.js";
import { hasText, t } from "../shared/texts.js";
import { html } from "../vendor/preact.js";

/** @import { Line } from "./log.js" */
/** @import { Refusal } from "./rules.js" */
/** @import { Answer, Scanner } from "./scanner.js" */

const TICK = "M10 54 38 82 90 20";
const CROSS = "M18 18 82 82M82 18 18 82";
/** A second scan within this many milliseconds may be a slip of the steward. */
const JUST_NOW = 10_000;
const GATES_NAMED_MAX = 4;

/**
 * The name in the door list. It says so if that is only the name of an account.
 * @param {{name?: string, lacks_name?: boolean}} [listed]
 */
export const listedName = ({ name = "", lacks_name: lacksName } = {}) =>
  name && lacksName ? t("gate-account-name", { name }) : name;

/**
 * A name without the word that the texts put before it, so that none says "gate Gate 2".
 * @param {string} name
 */
export const gateName = (name) => name.replace(/^(gate|eingang)\s+/i, "");

/**
 * `Row 7, seat 12`, or the area.
 * @param {Line["place"]} place
 */
export const seatText = (place) =>
  place?.seat ? t("gate-seat", place) : areaText(place?.section) || t("gate-valid");

/**
 * `Row 7, seat 12, Stalls`.
 * @param {Line["place"]} place
 */
export const placeText = (place) =>
  place?.seat ? `${seatText(place)}, ${place.section}` : seatText(place);

/**
 * The time at the venue, with the date unless it is today.
 * @param {Scanner} scanner
 * @param {string | number} at
 */
export function whenText({ date, api }, at) {
  const zone = date.terms?.time_zone;
  return isoDay(at, zone) === isoDay(api.now(), zone) ? timeOf(at, zone) : shortDate(at, zone);
}

/**
 * `14:00 · Hamlet`, if the gate admits several dates, so that a steward can tell them apart.
 * @param {Scanner} scanner
 * @param {string | undefined} event
 */
export function dateText(scanner, event) {
  const date = scanner.current.length > 1 && scanner.scheduled(event);
  return date ? `${whenText(scanner, date.starts_at)} · ${date.name}` : "";
}

/**
 * Why the doors are not open; null if they are.
 * @param {Scanner} scanner
 */
export function doorsText(scanner) {
  if (scanner.schedule?.dates.length === 0) return t("gate-do-no_date");
  if (scanner.date.terms?.isCancelled) return t("gate-cancelled");
  const opens = scanner.date.terms?.entry.doors_open_at;
  if (scanner.date.terms && !opens) return t("gate-doors-undated");
  if (opens && Date.parse(opens) > scanner.api.now())
    return t("gate-doors-open", { time: whenText(scanner, opens) });
  return scanner.hasClosed() ? t("gate-doors-closed") : null;
}

/**
 * What is wrong, and what the steward can do.
 * @param {Scanner} scanner
 * @param {Refusal & {event?: string}} refusal
 * @returns {string[]}
 */
export function refusalTexts(scanner, { reason, used, gates = [], date, event = "" }) {
  if (gates.length > 0) {
    const [gate, ...others] = gates.slice(0, GATES_NAMED_MAX).map(gateName);
    const also = others.length > 0 ? t("gate-also", { gates: others.join(", ") }) : "";
    return [t("gate-go-to", { gate }), `${t("gate-stays-valid")} ${also}`];
  }
  if (date) {
    const zone = date.time_zone ?? scanner.date.terms?.time_zone;
    return [t("gate-for-date", { date: shortDate(date.starts_at, zone) }), date.name ?? ""];
  }
  const times = scanner.dates.get(event)?.terms?.entry.times;
  const last = used && { time: whenText(scanner, used.at), gate: gateName(used.gate) };
  if (reason === "already_used" && last) {
    const isJustNow = used.gate === scanner.access?.gate && scanner.api.now() - used.at < JUST_NOW;
    const advice = t(isJustNow ? "gate-just-admitted" : "gate-do-already_used");
    return times
      ? [t("gate-used-up", { times }), t("gate-last-scan", last)]
      : [t("gate-in-since", last), advice];
  }
  const known = hasText(`gate-no-${reason}`) ? reason : "failed";
  if (known === "outside_doors")
    return [t("gate-no-outside_doors"), doorsText(scanner) ?? t("gate-do-outside_doors")];
  return [t(`gate-no-${known}`), last ? t("gate-last-scan", last) : t(`gate-do-${known}`)];
}

/** @param {Answer} answer */
function wordOf(answer) {
  if ("line" in answer) return t(answer.line.kind === "in" ? "gate-admitted" : "gate-left");
  if (answer.gates?.length) return t("gate-no-wrong_gate");
  return t(answer.date ? "gate-wrong-date" : "gate-refused");
}

/**
 * @param {{scanner: Scanner, answer: Answer, close: () => void, undo: (line: Line) => void}} props
 */
export function Verdict({ scanner, answer, close, undo }) {
  const { place, type, note } = answer;
  const name = listedName(answer);
  const line = "line" in answer ? answer.line : null;
  const refusal = "reason" in answer ? answer : null;
  const [title, advice] = refusal
    ? refusalTexts(scanner, refusal)
    : [seatText(place), place?.seat && place.section];
  const facts = refusal ? [name, place ? placeText(place) : refusal.section, type] : [];
  const date = dateText(scanner, answer.event);
  const look = refusal?.reason === "wrong_gate" ? "is-elsewhere" : line ? "is-yes" : "is-no";
  return html`
    <section class="gate-answer ${look}">
      <div role="alert">
        <svg viewBox="0 0 100 100" aria-hidden="true"><path d=${line ? TICK : CROSS} /></svg>
        <p class="gate-word">${wordOf(answer)}</p>
        <h2>${title}${line && type && html`<br />${type}`}</h2>
        ${advice && html`<p class="gate-advice">${advice}</p>`}
        ${date && html`<p class="gate-advice">${date}</p>`}
        ${line && name && html`<p class="gate-holder">${name}</p>`}
        ${line?.kind === "in" && note && html`<p class="gate-note">${note}</p>`}
        <p>${facts.filter(Boolean).join(" · ")}</p>
        ${answer.isOffline && html`
          <p>${t(line && !place ? "gate-not-listed" : "gate-decided-here")}</p>
        `}
      </div>
      <div class="gate-buttons">
        ${line && scanner.log.mayUndo(line) && html`
          <button type="button" class="button outline" onClick=${() => undo(line)}>
            ${t("gate-undo")}
          </button>
        `}
        <button type="button" class="button" onClick=${close}>${t("gate-next")}</button>
      </div>
    </section>
  `;
}
