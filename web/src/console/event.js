// One event: its heading and its tabs. A draft is shown in the editor instead.

import { ApiError } from "../shared/api.js";
import { startText, venueText } from "../shared/format.js";
import { Poster } from "../shared/poster.js";
import { session, useTitle } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure } from "../shared/ui.js";
import { html, useLayoutEffect, useRef } from "../vendor/preact.js";
import { Differences } from "./bundles/differences.js";
import { useRead } from "./data.js";
import { Duplicate } from "./duplicate.js";
import { Editor } from "./editor.js";
import { BoxOffice } from "./event/box-office.js";
import { Codes } from "./event/codes.js";
import { Door, SellerDoor } from "./event/door.js";
import { Orders } from "./event/orders.js";
import { Overview } from "./event/overview.js";
import { Queue } from "./event/queue.js";
import { Seats } from "./event/seats.js";
import { Settings } from "./event/settings.js";
import { Head, State } from "./parts.js";
import { ChooseSeries } from "./series/choose.js";
import { AllDates } from "./series/dates.js";
import { LaterDates } from "./series/later.js";
import { TimeQuestions } from "./times.js";

/** @import { FullEvent, Schema } from "../types.js" */
/** @import { Read } from "./data.js" */
/**
 * @typedef {{
 *   event: FullEvent,
 *   status: Schema<"SaleStatus">,
 *   item?: string,
 *   isFresh: boolean,
 * }} TabProps `item` is the rest of the path
 */

/** @type {Record<string, unknown>} */
const TABS = {
  overview: Overview,
  seats: Seats,
  orders: Orders,
  sell: BoxOffice,
  codes: Codes,
  queue: Queue,
  door: Door,
  settings: Settings,
};
/**
 * These need no `status`.
 * @type {Record<string, unknown>}
 */
const SELLER_TABS = { sell: BoxOffice, orders: Orders, door: SellerDoor };
const REFRESH_MS = 10_000;

/** @param {{id: string, tab?: string, item?: string}} props */
export function OneEvent({ id, tab = "", item }) {
  /** @type {Read<FullEvent>} */
  const found = useRead(`/event/${id}?expand=venue,performers`, REFRESH_MS);
  const { data: event, isFresh } = found;
  const isDraft = event?.state === "draft";
  const mayManage = session.hasRole("coordinator");
  /**
   * Everyone can read a published event, but only coordinators can read its sale.
   * @type {Read<Schema<"SaleStatus">>}
   */
  const status = useRead(event && !isDraft && mayManage ? `/event/${id}/sale` : null, REFRESH_MS);
  /** @type {Read<Schema<"CompactLayout">>} */
  const layout = useRead(isDraft && isFresh ? `/layout/${event.layout}/compact` : null);
  // The editor has its own state, which must survive the reads that follow its writes.
  const editor = useRef(/** @type {unknown} */ (null));
  if (isDraft && layout.data)
    editor.current ??= html`<${Editor} event=${event} layout=${layout.data} />`;
  if (isDraft && editor.current) return editor.current;

  const error = found.error ?? status.error ?? layout.error;
  if (error instanceof ApiError && error.status === 404 && !status.data) {
    return html`<${Head} title=${t("c-no-event")} /><p class="lead">${t("c-no-event-text")}</p>`;
  }
  const failure = html`
    <${Failure} error=${error} retry=${() => (found.reload(), status.reload(), layout.reload())} />
  `;
  if (!event || (mayManage && !status.data)) return failure;
  const tabs = mayManage ? TABS : SELLER_TABS;
  const names = Object.keys(tabs).filter((name) => name !== "door" || !event.bundle);
  const current = names.includes(tab) ? tab : names[0];
  return html`
    <${EventHead} event=${event} names=${names} current=${current} />
    ${failure}
    ${["overview", "settings"].includes(current) && html`<${TimeQuestions} event=${event} />`}
    ${current === "queue" && html`<${Differences} event=${event} field="queue" />`}
    <${LaterDates} event=${event} />
    <${tabs[current]} event=${event} status=${status.data} item=${item} isFresh=${isFresh} />
  `;
}

/** @param {{event: FullEvent, names: string[], current: string}} props */
function EventHead({ event, names, current }) {
  const label = (/** @type {string} */ name) =>
    t(name === "seats" && event.sale?.seats === 0 ? "c-places" : `c-tab-${name}`);
  useTitle(`${label(current)}: ${event.name}`);
  const tabs = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(
    () =>
      tabs.current
        ?.querySelector("[aria-current]")
        ?.scrollIntoView({ block: "nearest", inline: "center" }),
    [],
  );
  const link = (/** @type {string} */ name) => html`
    <a href="/console/e/${event.id}/${name}" aria-current=${name === current ? "page" : undefined}>
      ${label(name)}
    </a>
  `;
  const date = event.date_unknown ? t("c-no-date") : startText(event);
  return html`
    <div class="head of-event">
      <${Poster} event=${event} width=${320} />
      <div>
        <h1>${event.name}</h1>
        <p>
          <${State} event=${event} /> <span class="soft">${date}, ${venueText(event.venue)}</span>
        </p>
      </div>
      <div class="actions">
        <a class="link" href="/e/${event.id}">${t("c-in-shop")}</a>
        <${AllDates} event=${event} tab=${current} />
        ${session.hasRole("coordinator") && !event.bundle && html`
          <${Duplicate} id=${event.id} />
          <${ChooseSeries} event=${event} />
        `}
        ${session.hasRole("coordinator") && event.series && html`
          <a class="button outline" href="/console/bundle/${event.id}">${t("c-bundle-create")}</a>
        `}
      </div>
    </div>
    <nav class="tabs" ref=${tabs} aria-label=${t("c-event")}>${names.map(link)}</nav>
  `;
}
