// The home page: one lead event, the filters, and rows of posters.

import { Cards, Filters, priceText, Row, ROW_SIZE, rowPath, useRow } from "../shared/cards.js";
import { longDate, startText, venueText } from "../shared/format.js";
import { Band } from "../shared/poster.js";
import { rememberEvent, useGet, useTitle } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure } from "../shared/ui.js";
import { html } from "../vendor/preact.js";

/** @import { FullEvent, List, ViewProps } from "../types.js" */

/** @param {ViewProps} props */
export default function Home({ query }) {
  useTitle(undefined);
  /** @type {ReturnType<typeof useGet<List<FullEvent>>>} */
  const { data, error, reload } = useGet(rowPath("popular"));
  const weekend = useRow("weekend");
  const soon = useRow("soon");
  if (!data && error) return html`<${Unreachable} error=${error} retry=${reload} />`;
  if (!data)
    return html`
      <div class="band"></div>
      <div class="filters"></div>
      <div class="row"><div class="row-head"></div><${Cards} isRow /></div>
    `;
  const popular = data.data.filter(({ sale }) => sale && sale.available > 0);
  const lead = popular[0];
  // A series has one poster on the page, in the first row that lists it.
  const shown = new Set([lead?.series]);
  const rows = Object.entries({
    popular: data.data.filter((event) => event !== lead),
    weekend,
    soon,
  }).map(([row, listed]) => {
    const events = listed?.filter(({ series }) => !series || !shown.has(series)).slice(0, ROW_SIZE);
    events?.forEach(({ series }) => shown.add(series));
    return html`<${Row} key=${row} row=${row} events=${events} />`;
  });
  return html`
    ${lead
      ? html`<${Lead} event=${lead} />`
      : html`
          <div class="page empty"><h1>${t("nothing-on-sale")}</h1><p>${t("come-back")}</p></div>
        `}
    <${Filters} query=${query} />
    ${rows}
    <p class="page more">
      <a class="button outline" href="/search?show=all">${t("all-events")}</a>
    </p>
  `;
}

/** @param {{event: FullEvent}} props */
function Lead({ event }) {
  const more = event.more_dates && t("more-dates", { count: event.more_dates });
  return html`
    <${Band} event=${event}>
      <p class="band-facts">
        <b>${startText(event, longDate)} ${more}</b> ${venueText(event.venue)}
      </p>
      <p class="band-action">
        <a class="button" href="/e/${event.id}" onClick=${() => rememberEvent(event)}>
          ${t("get-tickets")}
        </a>
        <b>${priceText(event)}</b>
      </p>
    <//>
  `;
}

/** @param {{error: Error, retry: () => void}} props */
function Unreachable({ error, retry }) {
  return html`
    <div class="page empty">
      <h1>${t(navigator.onLine ? "unavailable" : "offline")}</h1>
      <${Failure} error=${error} retry=${retry} />
      <p><a class="button" href="/tickets">${t("show-tickets")}</a></p>
    </div>
  `;
}
