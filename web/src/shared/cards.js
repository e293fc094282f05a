// Events as posters: a card, a row of cards with a title, and the line of filters above them.

import {
  isoDay,
  isOnToday,
  listingNote,
  money,
  movedText,
  startText,
  timeOf,
  venueText,
} from "./format.js";
import { Poster } from "./poster.js";
import { navigate } from "./router.js";
import { api, rememberEvent, useGet } from "./shop.js";
import { hasText, t } from "./texts.js";
import { html } from "../vendor/preact.js";

/** @import { FullEvent, List, Schema } from "../types.js" */

const DAY = 86_400_000;

/**
 * The first and last day of `tonight` or `weekend` (Friday to Sunday).
 * @param {string | null} when
 * @returns {[string, string] | null}
 */
function daysOf(when) {
  const today = Date.parse(isoDay(api.now()));
  const day = (/** @type {number} */ offset) => isoDay(today + offset * DAY, "UTC");
  const toSunday = (7 - new Date(today).getUTCDay()) % 7;
  if (when === "tonight") return [day(0), day(0)];
  return when === "weekend" ? [day(Math.max(0, toSunday - 2)), day(toSunday)] : null;
}

/**
 * The API's path for the filters in the query of `/search`.
 * @param {URLSearchParams} filters
 * @param {number} limit
 */
export function eventsPath(filters, limit) {
  const [from, last] = daysOf(filters.get("when")) ?? [filters.get("from"), filters.get("to")];
  const q = filters.get("q");
  const show = filters.get("show");
  // Our last day is included, the API's is not.
  const to = last && Date.parse(last) ? isoDay(Date.parse(last) + DAY, "UTC") : null;
  const lists = q
    ? { q }
    : {
        sort: show === "popular" ? "popular" : "start",
        sale_soon: show === "soon",
        on_sale: show === "popular",
      };
  const all = Object.entries({
    ...lists,
    from,
    to,
    category: filters.get("category"),
    city: filters.get("city"),
    limit,
    collapse: "series",
  });
  const query = new URLSearchParams(
    all.filter(([, value]) => value).map(([name, value]) => [name, String(value)]),
  );
  return `${q ? "/event/search" : "/event"}?${query}&expand=venue,performers`;
}

/**
 * Organisers can invent categories, so not each has a text.
 * @param {string} category
 */
export const categoryName = (category) =>
  hasText(`category-${category}`)
    ? t(`category-${category}`)
    : category.replace(/^./, (first) => first.toUpperCase());

/**
 * `from €55`, or `€28` if there is one price.
 * @param {FullEvent} event
 */
export function priceText({ sale, prices }) {
  const lowest = sale?.from_price ?? [...prices].sort((a, b) => a.amount - b.amount)[0];
  return prices.some(({ amount }) => amount > lowest.amount)
    ? t("price-from", { price: money(lowest, { exact: lowest.amount === 0 }) })
    : money(lowest);
}

/** @param {{event: FullEvent, heading: "h2" | "h3"}} props */
function Card({ event, heading }) {
  const note = listingNote(event, api.now());
  const { starts_at: start, time_zone: zone } = event;
  const isToday = isOnToday(event, api.now());
  const text =
    isToday && !event.last_day && !event.bundle
      ? t("today-at", { time: timeOf(start, zone) })
      : startText(event);
  const date = isToday ? html`<b>${text}</b>` : text;
  const open = (/** @type {Event & {currentTarget: HTMLElement}} */ { currentTarget }) => {
    rememberEvent(event);
    document.querySelector(".is-opening")?.classList.remove("is-opening");
    currentTarget.classList.add("is-opening");
  };
  return html`
    <li>
      <a class="card" href="/e/${event.id}" onClick=${open}>
        <${Poster} event=${event} />
        <${heading}>${event.name}<//>
        <p>${date}${movedText(event)}</p>
        ${event.more_dates && html`<p>${t("more-dates", { count: event.more_dates })}</p>`}
        <p class="soft">${venueText(event.venue)}</p>
        <p class="card-price">
          <span>${priceText(event)}</span>${" "}
          ${note && html`<span class=${note.isUrgent ? "signal" : "soft"}>${note.text}</span>`}
        </p>
      </a>
    </li>
  `;
}

/**
 * Without `events`, it reserves their space.
 * @param {{events?: FullEvent[], isRow?: boolean}} props a row scrolls sideways on phones
 */
export function Cards({ events, isRow = false }) {
  const name = isRow ? "cards is-row" : "cards";
  if (!events)
    return html`
      <div class="${name} is-waiting">
        ${[1, 2, 3, 4].map(() => html`<div><div class="poster"></div></div>`)}
      </div>
    `;
  return html`
    <ul class=${name}>
      ${events.map((event) => html`
        <${Card} key=${event.id} event=${event} heading=${isRow ? "h3" : "h2"} />
      `)}
    </ul>
  `;
}

/** The rows, as queries of `/search`. */
const ROWS = { popular: "show=popular", weekend: "when=weekend", soon: "show=soon" };

/** The most cards in a row. */
export const ROW_SIZE = 4;

/**
 * One more than a row shows, because the lead event may be among them.
 * @param {keyof typeof ROWS} name
 */
export const rowPath = (name) => eventsPath(new URLSearchParams(ROWS[name]), ROW_SIZE + 1);

/**
 * A row of events; nothing if there are none.
 * @param {{row: keyof typeof ROWS, events: FullEvent[] | undefined}} props
 */
export function Row({ row, events }) {
  if (events?.length === 0) return null;
  const title = t(`row-${row}`);
  return html`
    <section class="row">
      <div class="row-head page">
        <h2>${title}</h2>
        <a class="plain" href="/search?${ROWS[row]}">
          ${t("see-all")}
          <span class="hidden">: ${title}</span>
        </a>
      </div>
      <${Cards} events=${events?.slice(0, ROW_SIZE)} isRow />
    </section>
  `;
}

/**
 * The events of a row: `undefined` while they load, and none if that fails.
 * @param {keyof typeof ROWS} row
 */
export function useRow(row) {
  /** @type {{data?: List<FullEvent>, error?: Error}} */
  const { data, error } = useGet(rowPath(row));
  return data?.data ?? (error && []);
}

/**
 * A row that gets its own events.
 * @param {{row: keyof typeof ROWS}} props
 */
export const LoadedRow = ({ row }) => html`<${Row} row=${row} events=${useRow(row)} />`;

/**
 * The URL of `/search` with some filters changed; an empty value removes one.
 * @param {URLSearchParams} query
 * @param {Record<string, string>} changes
 */
export function searchUrl(query, changes) {
  const filters = Object.entries({ ...Object.fromEntries(query), ...changes }).filter(
    ([, value]) => value,
  );
  return `/search?${new URLSearchParams(filters.length > 0 ? filters : { show: "all" })}`;
}

/** @param {{query: URLSearchParams}} props */
export function Filters({ query }) {
  /** @type {{data?: Schema<"Search">}} */
  const { data } = useGet("/event/search?facets=category,city&limit=1");
  const valuesOf = (/** @type {string} */ name) => {
    const values =
      data?.facets?.find(({ facet }) => facet === name)?.values.map(({ value }) => value) ?? [];
    return [...new Set([...values, query.get(name) ?? ""])].filter(Boolean);
  };
  const toggle = (
    /** @type {string} */ name,
    /** @type {string} */ value,
    /** @type {string} */ label,
  ) => {
    const isOn = query.get(name) === value;
    const changes = { ...(name === "when" && { from: "", to: "" }), [name]: isOn ? "" : value };
    return html`
      <a
        key=${value}
        class=${name}
        href=${searchUrl(query, changes)}
        aria-current=${isOn ? "true" : undefined}
      >
        ${label}
      </a>
    `;
  };
  const onCity = (/** @type {Event & {currentTarget: HTMLSelectElement}} */ event) =>
    navigate(searchUrl(query, { city: event.currentTarget.value }));
  return html`
    <nav class="filters page" aria-label=${t("filters")}>
      ${["tonight", "weekend", "dates"].map((when) => toggle("when", when, t(`when-${when}`)))}
      ${valuesOf("category").map((category) =>
        toggle("category", category, categoryName(category)),
      )}
      <select
        aria-label=${t("suggestion-city")}
        value=${query.get("city") ?? ""}
        onChange=${onCity}
      >
        <option value="">${t("all-cities")}</option>
        ${valuesOf("city")
          .sort((a, b) => a.localeCompare(b))
          .map((city) => html`<option key=${city} value=${city}>${city}</option>`)}
      </select>
    </nav>
  `;
}
