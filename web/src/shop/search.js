// The events that match a search text and the filters in the URL.

import { Cards, categoryName, eventsPath, Filters, LoadedRow, searchUrl } from "../shared/cards.js";
import { navigate } from "../shared/router.js";
import { api, useGet, useTitle } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure, Field, useAction } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";

/** @import { FullEvent, List, ViewProps } from "../types.js" */

const PAGE_SIZE = 24;

/** @param {ViewProps} props */
export default function Search({ query }) {
  const path = eventsPath(query, PAGE_SIZE);
  /** @type {ReturnType<typeof useGet<List<FullEvent> & {partial?: boolean}>>} */
  const { data, error, reload } = useGet(path);
  const text = query.get("q");
  const isEmpty = data?.data.length === 0;
  const title = isEmpty ? (text ? t("nothing-for", { text }) : t("nothing-found")) : titleOf(query);
  const isFiltered = ["when", "from", "to", "category", "city"].some((name) => query.has(name));
  const unfiltered = text ? `/search?q=${encodeURIComponent(text)}` : "/search?show=all";
  useTitle(title);
  return html`
    <div class="page results-head">
      <h1>${title}</h1>
      <p role="status">
        ${data?.partial && !isEmpty && t("partial-match")}
        ${isEmpty &&
          (isFiltered
            ? html`<a class="link" href=${unfiltered}>${t("remove-filters")}</a>`
            : text && t("check-spelling"))}
        ${data && !isEmpty && html`
          <span class="hidden">${t("events-shown", { count: data.data.length })}</span>
        `}
      </p>
      <${Failure} error=${error} retry=${reload} />
    </div>
    <${Filters} query=${query} />
    ${query.get("when") === "dates" && html`<${Dates} query=${query} />`}
    ${isEmpty
      ? html`<${LoadedRow} row="popular" />`
      : (data || !error) && html`<${Results} key=${path} path=${path} first=${data} />`}
  `;
}

/** @param {URLSearchParams} query */
function titleOf(query) {
  const [text, when, show, category, city] = ["q", "when", "show", "category", "city"].map((name) =>
    query.get(name),
  );
  if (text) return t("quoted", { text });
  const list = (show === "popular" || show === "soon") && t(`row-${show}`);
  const days = (when === "tonight" || when === "weekend") && t(`when-${when}`);
  return (
    [list, category && categoryName(category), days, city].filter(Boolean).join(", ") ||
    t("row-upcoming")
  );
}

/** @param {{query: URLSearchParams}} props */
function Dates({ query }) {
  const onChange = (
    /** @type {Event & {currentTarget: HTMLInputElement}} */ {
      currentTarget: { name, value, validity },
    },
  ) => validity.valid && navigate(searchUrl(query, { [name]: value }), { replace: true });
  // While a year is typed, it is 2, then 20, then 203.
  const field = (/** @type {string} */ name) => html`
    <${Field}
      label=${t(`dates-${name}`)}
      type="date"
      name=${name}
      required=${false}
      min="2000-01-01"
      max="9999-12-30"
      defaultValue=${query.get(name)}
      onChange=${onChange}
    />
  `;
  return html`<div class="page dates">${field("from")}${field("to")}</div>`;
}

/** @param {{path: string, first: List<FullEvent> | undefined}} props */
function Results({ path, first }) {
  const [further, setFurther] = useState(/** @type {List<FullEvent>[]} */ ([]));
  const { isBusy, error, run } = useAction();
  const cursor = (further.at(-1) ?? first)?.next_cursor;
  // A series moves to a later page if its next date sells out in between.
  const events = [first, ...further].flatMap((page) => page?.data ?? []);
  const cards = new Map(
    events.map((event) => [event.series ? `series ${event.series}` : event.id, event]),
  );
  const more = () =>
    run(async () =>
      setFurther([...further, await api.get(`${path}&cursor=${encodeURIComponent(cursor ?? "")}`)]),
    );
  return html`
    <${Cards} events=${first && [...cards.values()]} />
    ${cursor && html`
      <div class="page more">
        <${Failure} error=${error} />
        <button type="button" class="button outline" aria-disabled=${isBusy} onClick=${more}>
          ${t("show-more")}
        </button>
      </div>
    `}
  `;
}
