// The warnings about saved events, on top of every page.

import { startText } from "../shared/format.js";
import { hasText, t } from "../shared/texts.js";
import { topBar } from "../shared/ui.js";
import { html } from "../vendor/preact.js";
import { Differences } from "./bundles/differences.js";
import { MoveUntil } from "./bundles/until.js";
import { useWarnings } from "./warnings.js";

export function WarningsBanner() {
  const { events, dismiss } = useWarnings();
  const lines = events.flatMap((event) =>
    [...new Set(event.warnings.map(({ code }) => code))]
      .filter((code) => hasText(`c-warning-${code}`) && !isOnPage(event, code))
      .map(
        (code) => html`
          <div key=${`${event.id} ${event.version} ${code}`}>
            <p><b>${event.name}, ${startText(event)}:</b> ${t(`c-warning-${code}`)}</p>
            ${code === "differs_from_date" && html`<${Differences} event=${event} isBare />`}
            ${code === "bundle_ends_early" && html`<${MoveUntil} event=${event} />`}
          </div>
        `,
      ),
  );
  if (lines.length === 0) return null;
  return html`
    <section class="warnings" ref=${topBar} aria-label=${t("c-warnings")}>
      <div class="notice" role="alert">${lines}</div>
      <button type="button" class="link" onClick=${dismiss}>${t("c-warnings-dismiss")}</button>
    </section>
  `;
}

/**
 * An overview lists the differences itself.
 * @param {{id: string}} event
 * @param {string} code
 */
const isOnPage = ({ id }, code) =>
  code === "differs_from_date" && location.pathname === `/console/e/${id}/overview`;
