// The answer to a scan, on the whole screen.

import { isoDay, shortDate, timeOf } from "../shared/format.js";
import { hasText, t } from "../shared/texts.js";
import { html } from "../vendor/preact.js";

/** @import { Line } from "./log.js" */
/** @import { Refusal } from "./rules.js" */
/** @import { Answer, Scanner } from "./scanner.js" */

const TICK = "M10 54 38 82 90 20";
const CROSS = "M18 18 82 82M82 18 18 82";
/** A second scan within this many milliseconds may be a slip of the steward. */
const JUST_NOW = 10_000;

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
  place?.seat ? t("gate-seat", place) : place?.section || t("gate-valid");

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
export function whenText({ terms, api }, at) {
  const zone = terms?.time_zone;
  return isoDay(at, zone) === isoDay(api.now(), zone) ? timeOf(at, zone) : shortDate(at, zone);
}

/**
 * Why the doors are not open; null if they are.
 * @param {Scanner} scanner
 */
export function doorsText(scanner) {
  if (scanner.terms?.isCancelled) return t("gate-cancelled");
  const opens = scanner.terms?.entry.doors_open_at;
  if (scanner.terms && !opens) return t("gate-doors-undated");
  if (opens && Date.parse(opens) > scanner.api.now())
    return t("gate-doors-open", { time: whenText(scanner, opens) });
  return scanner.hasClosed() ? t("gate-doors-closed") : null;
}

/**
 * What is wrong, and what the steward can do.
 * @param {Scanner} scanner
 * @param {Refusal} refusal
 * @returns {string[]}
 */
export function refusalTexts(scanner, { reason, used }) {
  const times = scanner.terms?.entry.times;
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

/**
 * @param {{scanner: Scanner, answer: Answer, close: () => void, undo: (line: Line) => void}} props
 */
export function Verdict({ scanner, answer, close, undo }) {
  const { ticket = "", place, type, note } = answer;
  const line = "line" in answer ? answer.line : null;
  const [title, advice] =
    "reason" in answer
      ? refusalTexts(scanner, answer)
      : [seatText(place), place?.seat && place.section];
  const facts = [
    scanner.tickets.get(ticket)?.name,
    !line && place && placeText(place),
    !line && type,
  ];
  return html`
    <section class="gate-answer ${line ? "is-yes" : "is-no"}">
      <div role="alert">
        <svg viewBox="0 0 100 100" aria-hidden="true"><path d=${line ? TICK : CROSS} /></svg>
        <p class="gate-word">
          ${t(!line ? "gate-refused" : line.kind === "in" ? "gate-admitted" : "gate-left")}
        </p>
        <h2>${title}${line && type && html`<br />${type}`}</h2>
        ${advice && html`<p class="gate-advice">${advice}</p>`}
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
