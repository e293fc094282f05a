// What a gate admits: its dates, to which the steward of a series can add one, and its sections.

import { shortDate } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { Dialog } from "../shared/ui.js";
import { html } from "../vendor/preact.js";
import { whenText } from "./answer.js";
import { sectionsOf } from "./rules.js";
import { datesToChoose } from "./schedule.js";

/** @import { Scanner } from "./scanner.js" */

/** More sections are folded, so that the camera keeps its space. */
const SECTIONS_SHOWN_MAX = 4;

/** @param {{scanner: Scanner, choose: () => void}} props */
export function Scope({ scanner, choose }) {
  const { current, schedule, access, api } = scanner;
  const dates = current.flatMap(({ event, terms }) => scanner.scheduled(event) ?? terms ?? []);
  const startOf = (/** @type {(typeof dates)[number]} */ { starts_at: at, time_zone: zone }) =>
    at && (dates.length > 1 ? whenText(scanner, at) : shortDate(at, zone));
  const lists = current.flatMap(({ terms }) =>
    terms ? [{ start: startOf(terms), names: sectionsOf(terms, access?.gate ?? "") }] : [],
  );
  // A date can have its own list of sections.
  const isSame = lists.every(({ names }) => String(names) === String(lists[0].names));
  const shown = isSame ? [{ start: "", names: lists[0]?.names }] : lists;
  return html`
    <div class="gate-scope">
      <p class="soft">${distinct(dates.map(({ name }) => name))}</p>
      <p class="gate-date">
        ${dates.some(startOf) && html`<b>${distinct(dates.map(startOf))}</b>`}
        ${datesToChoose(schedule?.dates ?? [], api.now()).length > 0 && html`
          <button type="button" class="link" onClick=${choose}>${t("gate-latecomers")}</button>
        `}
      </p>
      ${shown.map((list) => list.names && html`<${Sections} ...${list} />`)}
    </div>
  `;
}

const distinct = (/** @type {(string | undefined)[]} */ texts) => [...new Set(texts)].join(" · ");

/** @param {{start?: string, names: string[]}} props `start` names the date, if that is needed */
function Sections({ start, names }) {
  const sections = names.join(", ");
  const prefix = start && `${start}: `;
  if (names.length <= SECTIONS_SHOWN_MAX)
    return html`<p>${prefix}${t("gate-only", { sections })}</p>`;
  return html`
    <details>
      <summary>${prefix}${t("gate-only-many", { count: names.length })}</summary>
      <p>${sections}</p>
    </details>
  `;
}

/** @param {{scanner: Scanner, close: () => void}} props */
export function Dates({ scanner, close }) {
  const chosen = scanner.chosen()?.event;
  /**
   * @param {string | undefined} event
   * @param {string} title
   * @param {string} text
   */
  const item = (event, title, text) => html`
    <li key=${event}>
      <button
        type="button"
        aria-pressed=${event === chosen}
        onClick=${() => scanner.choose(event).then(close)}
      >
        <b>${title}</b> <span>${text}</span>
      </button>
    </li>
  `;
  return html`
    <${Dialog} title=${t("gate-latecomers")} close=${close}>
      <p class="hint">${t("gate-choice-text")}</p>
      <ul class="gate-list gate-dates">
        ${item(undefined, t("gate-automatic"), t("gate-automatic-text"))}
        ${datesToChoose(scanner.schedule?.dates ?? [], scanner.api.now()).reverse().map((date) =>
          item(date.event, shortDate(date.starts_at, date.time_zone), date.name),
        )}
      </ul>
    <//>
  `;
}
