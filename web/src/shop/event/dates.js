// The dates of a series, each with its availability.

import { withExchange } from "../../shared/exchange.js";
import { saleNote, startText, venueText } from "../../shared/format.js";
import { api, rememberEvent, useGet, useInterval } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";

/** @import { FullEvent, List } from "../../types.js" */

const PAGE_SIZE = 24;
/** How often the dates are read again, in milliseconds. */
const REFRESH = 30_000;

/**
 * Scrolls the list sideways, but not the page.
 * @param {HTMLElement | null} item
 */
const centre = (item) =>
  item?.parentElement?.scrollTo(item.offsetLeft - (innerWidth - item.offsetWidth) / 2, 0);

/**
 * The style sheet hides it if there is no other date.
 * @param {{event: FullEvent}} props
 */
export const Dates = ({ event }) => html`
  <nav class="event-dates" aria-labelledby="event-dates">
    <h2 id="event-dates">${t("choose-date")}</h2>
    <ul><${Page} event=${event} /></ul>
  </nav>
`;

/**
 * One page of dates, and the next ones on request.
 * @param {{event: FullEvent, cursor?: string}} props
 * @returns {unknown}
 */
function Page({ event, cursor }) {
  const after = cursor ? `&cursor=${encodeURIComponent(cursor)}` : "";
  /** @type {ReturnType<typeof useGet<List<FullEvent>>>} */
  const { data, error, reload } = useGet(
    `/event?series=${event.series}&sort=start&limit=${PAGE_SIZE}&expand=venue,performers${after}`,
  );
  const [wantsMore, setWantsMore] = useState(false);
  useInterval(() => void (document.hidden || reload()), REFRESH);
  if (!data) return html`<li><${Failure} error=${error} retry=${reload} /></li>`;
  const items = data.data.map((date) => {
    const isCurrent = date.id === event.id;
    const note = saleNote(isCurrent ? event : date, api.now());
    return html`
      <li key=${date.id} class=${isCurrent ? "is-current" : ""} ref=${isCurrent ? centre : null}>
        <a
          href=${withExchange(`/e/${date.id}`)}
          aria-current=${isCurrent ? "page" : undefined}
          onClick=${() => rememberEvent(date)}
        >
          <b>${startText(date)}</b>${" "}
          ${date.venue.id !== event.venue.id && html`<span>${venueText(date.venue)}</span>`}
          <span class=${note?.isUrgent ? "signal" : note && "soft"}>
            ${note?.text ?? t("date-available")}
          </span>
        </a>
      </li>
    `;
  });
  const more = wantsMore
    ? html`<${Page} event=${event} cursor=${data.next_cursor} />`
    : html`
        <li>
          <button type="button" class="link" onClick=${() => setWantsMore(true)}>
            ${t("show-more")}
          </button>
        </li>
      `;
  return html`${items}${data.next_cursor && more}`;
}
