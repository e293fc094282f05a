// The warnings about saved events: deadlines and presale codes that leave buyers no time, and price
// policies that may cost the house money.

import { startText } from "../shared/format.js";
import { hasText, t } from "../shared/texts.js";
import { html, useLayoutEffect, useState } from "../vendor/preact.js";

/** @typedef {import("../types.js").FullEvent & {warnings: {code: string}[]}} Saved */

/** @type {((event: Saved) => void) | null} */
let show = null;

/**
 * Takes the response to any write. An event's warnings replace its earlier ones.
 * @param {any} response
 */
export function noteWarnings(response) {
  if (response?.object === "event" && response.warnings) show?.(response);
}

export function WarningsBanner() {
  const [events, setEvents] = useState(/** @type {Record<string, Saved>} */ ({}));
  useLayoutEffect(() => {
    show = (event) => setEvents((last) => ({ ...last, [event.id]: event }));
    return () => void (show = null);
  }, []);
  const lines = Object.values(events).flatMap((event) =>
    [...new Set(event.warnings.map(({ code }) => `c-warning-${code}`))]
      .filter(hasText)
      .map((id) => html`<p><b>${event.name}, ${startText(event)}:</b> ${t(id)}</p>`),
  );
  if (lines.length === 0) return null;
  return html`
    <section class="warnings" aria-label=${t("c-warnings")}>
      <div class="notice" role="alert">${lines}</div>
      <button type="button" class="link" onClick=${() => setEvents({})}>
        ${t("c-warnings-dismiss")}
      </button>
    </section>
  `;
}
