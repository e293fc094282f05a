// The orders of an event: search, export and import.

import { dateLabel, money, shortDate } from "../../shared/format.js";
import { session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useEffect, useRef, useState } from "../../vendor/preact.js";
import { read, useLoad, usePages } from "../data.js";
import { fileName, saveWorkbook } from "../export.js";
import { ImportOrders } from "../import/orders.js";
import { Action, Input, ListEnd, Table } from "../parts.js";
import { datesOf, FailedDates, forEachDate } from "../series/dates.js";
import { Order, paymentOf, stateOf } from "./order.js";
import { receiptOf } from "./print.js";

/** @import { FullEvent, Schema } from "../../types.js" */

const STATES = [
  "confirmed",
  "partially_refunded",
  "refunded",
  "refund_owed",
  "refund_written_off",
  "capture_failed",
  "charged_back",
  "awaiting_payment",
  "failed",
];
const HEAD = [
  "c-number",
  "field-name",
  "field-email",
  "c-ordered",
  "c-state",
  "c-by-payment",
  "nav-tickets",
  "c-total",
];
const TYPING_PAUSE = 250;

/** @param {import("../event.js").TabProps} props */
export function Orders({ event, item }) {
  if (item === "import" && takesImport(event)) return html`<${ImportOrders} event=${event} />`;
  if (item && item !== "import") return html`<${Order} event=${event} id=${item} />`;
  return html`<${Search} event=${event} />`;
}

/** @param {FullEvent} event */
const takesImport = ({ bundle, state }) =>
  session.hasRole("coordinator") && !bundle && state !== "cancelled";

/** @param {{event: FullEvent}} props */
function Search({ event }) {
  // The search is in the history, not the URL: it survives going back, and keeps names out
  // of logs and bookmarks.
  const [typed, setTyped] = useState(
    /** @type {{q: string, state: string}} */ (history.state?.search ?? { q: "", state: "" }),
  );
  const [asked, setAsked] = useState(typed);
  useEffect(() => {
    history.replaceState({ ...history.state, search: typed }, "");
    const timer = setTimeout(() => setAsked(typed), TYPING_PAUSE);
    return () => clearTimeout(timer);
  }, [typed]);
  const query = String(
    new URLSearchParams(Object.entries(asked).filter(([, value]) => value.trim())),
  );
  /** @type {ReturnType<typeof usePages<Schema<"Order">>>} */
  const list = usePages(`/event/${event.id}/order${query && `?${query}`}`);
  const last = useRef(/** @type {Schema<"Order">[]} */ ([]));
  last.current = list.data?.data ?? last.current;
  const rows = last.current.map((order) => cellsOf(event, order));
  const head = HEAD.map((id) => t(id));
  const isWide = event.series && asked.q.trim();
  const save = (/** @type {string} */ kind) => () =>
    saveWorkbook(fileName(event, t(`c-export-${kind}s-name`)), `/event/${event.id}/${kind}`);
  const bind = (/** @type {"q" | "state"} */ name) => ({
    name,
    value: typed[name],
    onInput: (/** @type {any} */ input) => setTyped({ ...typed, [name]: input.target.value }),
  });
  const states = [
    ["", t("c-all-orders")],
    ...STATES.map((state) => [state, t(`c-order-${state}`)]),
  ];
  return html`
    <div class="stack">
      <div class="toolbar">
        <${Input}
          type="search"
          label=${t("c-find-order")}
          placeholder=${t("c-find-order-text")}
          maxlength="254"
          ...${bind("q")}
        />
        <${Input} label=${t("c-state")} options=${states} ...${bind("state")} />
        ${session.hasRole("coordinator") && html`
          <div class="actions">
            <${Action} run=${save("order")}>${t("c-export-orders")}<//>
            <${Action} run=${save("ticket")}>${t("c-export-tickets")}<//>
            ${takesImport(event) && html`
              <a class="button outline" href="/console/e/${event.id}/orders/import">
                ${t("c-takeover-import")}
              </a>
            `}
          </div>
        `}
      </div>
      <p class="hidden" role="status">
        ${list.data &&
        t(list.data.has_more ? "c-newest-orders" : "c-orders-found", { count: rows.length })}
      </p>
      ${rows.length > 0 && html`
        <${Table} label=${t("c-tab-orders")} main=${1} head=${head} right=${[6, 7]} rows=${rows} />
      `}
      <${ListEnd}
        list=${list}
        empty=${t(isWide ? "c-no-match-here" : query ? "c-no-match" : "c-no-orders")}
      />
      ${isWide && html`<${OtherDates} event=${event} query=${query} />`}
    </div>
  `;
}

/**
 * The matches in the other dates of the series.
 * @param {{event: FullEvent, query: string}} props
 */
function OtherDates({ event, query }) {
  const { data, error, reload } = useLoad(
    `other dates of ${event.id} ${query}`,
    async (isWanted) => {
      const found = { rows: /** @type {unknown[][]} */ ([]), hasMore: false };
      const search = async (/** @type {FullEvent} */ date) => {
        const list = await read(`/event/${date.id}/order?${query}&limit=20`);
        for (const order of list.data)
          found.rows.push([html`<b>${dateLabel(date, [event])}</b>`, ...cellsOf(date, order)]);
        found.hasMore ||= list.has_more;
      };
      const dates = (await datesOf(event.series)).filter(({ id, sale }) => sale && id !== event.id);
      return { failed: await forEachDate(dates, search, isWanted), ...found };
    },
  );
  const rows = data?.rows ?? [];
  const head = ["c-performance", ...HEAD].map((id) => t(id));
  const status = data
    ? t(data.hasMore ? "c-more-matches" : "c-orders-found", { count: rows.length })
    : t("c-searching");
  return html`
    <h2>${t("c-other-dates")}</h2>
    <${Failure} error=${error} retry=${reload} />
    <${FailedDates} text=${t("c-search-failed")} failed=${data?.failed} retry=${reload} />
    <p class="soft" role="status">${!error && status}</p>
    ${rows.length > 0 && html`
      <${Table} label=${t("c-other-dates")} main=${2} head=${head} right=${[7, 8]} rows=${rows} />
    `}
  `;
}

/**
 * @param {FullEvent} event
 * @param {Schema<"Order">} order
 */
const cellsOf = (event, order) => [
  order.old_order
    ? html`${receiptOf(order)} <span class="soft">${order.old_order}</span>`
    : receiptOf(order),
  html`
    <a class="row-link" href="/console/e/${event.id}/orders/${order.id}">
      ${order.buyer.name || t("c-no-name")}
    </a>
  `,
  html`<span class="soft">${order.buyer.email}</span>`,
  order.confirmed_at && shortDate(order.confirmed_at, event.time_zone),
  stateOf(order),
  paymentOf(order),
  order.tickets.length,
  money(order.total, { exact: true }),
];
