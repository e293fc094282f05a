// The dates of a series, each with its availability. The list opens at the date of the page.

import { withExchange } from "../../shared/exchange.js";
import { isUndated, ownName, saleNote, startText, venueText } from "../../shared/format.js";
import { api, rememberEvent, useGet, useInterval } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";

/** @import { FullEvent, List } from "../../types.js" */
/**
 * @typedef {object} Side the dates in one direction
 * @property {FullEvent} event that of the page
 * @property {FullEvent[]} usual the first dates, which show what the series is usually called
 * @property {"earlier" | "later"} direction
 * @property {string} query
 * @property {(date: FullEvent) => boolean} [fits]
 */

const PAGE_SIZE = 24;
/** How many dates are shown at first before a date that is not on the first page, and from it. */
const AROUND = { earlier: 5, later: 9 };
/** How often the dates are read again, in milliseconds. */
const REFRESH = 30_000;

/**
 * Scrolls the list sideways, but not the page.
 * @param {HTMLElement | null | undefined} item
 */
const centre = (item) =>
  item?.parentElement?.scrollTo(item.offsetLeft - (innerWidth - item.offsetWidth) / 2, 0);

/** @param {FullEvent} date */
const startOf = (date) => Date.parse(date.starts_at);

/**
 * @param {FullEvent} event
 * @param {string} query
 */
function usePage({ series }, query) {
  /** @type {ReturnType<typeof useGet<List<FullEvent>>>} */
  const page = useGet(`/event?series=${series}&${query}&expand=venue,performers`);
  useInterval(() => void (document.hidden || page.reload()), REFRESH);
  return page;
}

/**
 * The style sheet hides it if there is no other date.
 * @param {{event: FullEvent}} props
 */
export function Dates({ event }) {
  const first = usePage(event, `sort=start&limit=${PAGE_SIZE}`);
  const usual = first.data?.data ?? [];
  const isBeyond =
    first.data?.has_more &&
    usual.length > 0 &&
    usual.every((date) => date.id !== event.id && startOf(date) <= startOf(event));
  const side = { event, usual, direction: "later", query: "sort=start" };
  return html`
    <nav class="event-dates" aria-labelledby="event-dates">
      <h2 id="event-dates">${t("choose-date")}</h2>
      <ul>
        ${isBeyond
          ? html`<${Around} key=${event.id} event=${event} usual=${usual} />`
          : html`<${Items} side=${side} page=${first} />`}
      </ul>
    </nav>
  `;
}

/** @param {{event: FullEvent, usual: FullEvent[]}} props */
function Around({ event, usual }) {
  const earlier = {
    direction: "earlier",
    query: `sort=start_desc&from=${usual[0].starts_at}&to=${event.starts_at}`,
  };
  const later = {
    direction: "later",
    query: `sort=start&from=${event.starts_at}`,
    // An earlier date that still runs is in both responses.
    fits: (/** @type {FullEvent} */ date) => isUndated(date) || startOf(date) >= startOf(event),
  };
  return [earlier, later].map((side) => html`<${Page} side=${{ event, usual, ...side }} />`);
}

/**
 * @param {{side: Side, cursor?: string}} props
 * @returns {unknown}
 */
function Page({ side, cursor }) {
  const part = cursor
    ? `limit=${PAGE_SIZE}&cursor=${encodeURIComponent(cursor)}`
    : `limit=${AROUND[side.direction]}`;
  const page = usePage(side.event, `${side.query}&${part}`);
  return html`<${Items} side=${side} page=${page} isRequested=${Boolean(cursor)} />`;
}

/**
 * One page of dates, and the next ones on request.
 * @param {{side: Side, page: ReturnType<typeof usePage>, isRequested?: boolean}} props
 */
function Items({ side, page: { data, error, reload }, isRequested }) {
  const { event, direction, fits = () => true } = side;
  const [wantsMore, setWantsMore] = useState(false);
  const nearest = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    // The nearest new date takes the place of the button.
    if (isRequested) nearest.current?.querySelector("a")?.focus({ preventScroll: true });
    const current = /** @type {HTMLElement | null} */ (
      document.querySelector(".event-dates .is-current")
    );
    centre(isRequested ? nearest.current : current);
  }, [Boolean(data), isRequested || event.id]);
  if (!data) return html`<li><${Failure} error=${error} retry=${reload} /></li>`;

  const items = data.data.filter(fits).map(
    (date, index) => html`
    <li
      key=${date.id}
      class=${date.id === event.id ? "is-current" : ""}
      ref=${index === 0 ? nearest : null}
    >
      <${DateLink} date=${date} side=${side} />
    </li>
  `,
  );
  const more = wantsMore
    ? html`<${Page} key="more" side=${side} cursor=${data.next_cursor} />`
    : html`
        <li key="button">
          <button type="button" class="link" onClick=${() => setWantsMore(true)}>
            ${t(`dates-${direction}`)}
          </button>
        </li>
      `;
  if (data.next_cursor) items.push(more);
  return direction === "earlier" ? items.reverse() : items;
}

/** @param {{date: FullEvent, side: Side}} props */
function DateLink({ date, side: { event, usual } }) {
  const isCurrent = date.id === event.id;
  const note = saleNote(isCurrent ? event : date, api.now());
  const name = ownName(date, usual.length > 1 ? usual : [event]);
  return html`
    <a
      href=${withExchange(`/e/${date.id}`)}
      aria-current=${isCurrent ? "page" : undefined}
      onClick=${() => rememberEvent(date)}
    >
      <b>${startText(date)}</b>${" "}
      ${name && html`<span>${name}</span>`}
      ${date.venue.id !== event.venue.id && html`<span>${venueText(date.venue)}</span>`}
      <span class=${note?.isUrgent ? "signal" : note && "soft"}>
        ${note?.text ?? t("date-available")}
      </span>
    </a>
  `;
}
