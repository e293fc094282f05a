// What a gate admits: its date, which the steward of a series can choose, and its sections.

import { shortDate } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { Dialog } from "../shared/ui.js";
import { html } from "../vendor/preact.js";
import { sectionsOf } from "./rules.js";
import { datesToChoose } from "./schedule.js";

/** @import { Scanner } from "./scanner.js" */

/** More sections are folded, so that the camera keeps its space. */
const SECTIONS_SHOWN_MAX = 4;

/** @param {{scanner: Scanner, choose: () => void}} props */
export function Scope({ scanner, choose }) {
  const { terms, event } = scanner.date;
  const date = scanner.scheduled(event) ?? terms;
  const sections = terms && sectionsOf(terms, scanner.access?.gate ?? "");
  return html`
    <div class="gate-scope">
      <p class="soft">${date?.name}</p>
      <p class="gate-date">
        ${date?.starts_at && html`<b>${shortDate(date.starts_at, date.time_zone)}</b>`}
        ${(scanner.schedule?.dates.length ?? 0) > 1 && html`
          <button type="button" class="link" onClick=${choose}>${t("gate-change-date")}</button>
        `}
      </p>
      ${sections && html`<${Sections} names=${sections} />`}
    </div>
  `;
}

/** @param {{names: string[]}} props */
function Sections({ names }) {
  const sections = names.join(", ");
  if (names.length <= SECTIONS_SHOWN_MAX) return html`<p>${t("gate-only", { sections })}</p>`;
  return html`
    <details>
      <summary>${t("gate-only-many", { count: names.length })}</summary>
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
    <${Dialog} title=${t("gate-change-date")} close=${close}>
      <p class="hint">${t("gate-choice-text")}</p>
      <ul class="gate-list gate-dates">
        ${item(undefined, t("gate-automatic"), t("gate-automatic-text"))}
        ${datesToChoose(scanner.schedule?.dates ?? [], scanner.api.now()).map((date) =>
          item(date.event, shortDate(date.starts_at, date.time_zone), date.name),
        )}
      </ul>
    <//>
  `;
}
