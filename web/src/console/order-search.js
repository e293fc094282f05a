// The search for a buyer's orders in all events.

import { ApiError } from "../shared/api.js";
import { money, shortDate, startText } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { html, useState } from "../vendor/preact.js";
import { usePages } from "./data.js";
import { receiptOf } from "./event/print.js";
import { Head, Input, ListEnd, reasonOf, Table } from "./parts.js";

/** @import { Schema } from "../types.js" */

const HEAD = [
  "c-event",
  "c-performance",
  "field-name",
  "c-number",
  "c-state",
  "c-ordered",
  "nav-tickets",
  "c-total",
];

export function OrderSearch() {
  // The search is in the history, not the URL: it survives going back, and keeps addresses out of
  // bookmarks.
  const [asked, setAsked] = useState(/** @type {string} */ (history.state?.buyer ?? ""));
  /** @type {ReturnType<typeof usePages<Schema<"OrderMatch">>>} */
  const list = usePages(asked ? `/order?q=${encodeURIComponent(asked)}` : null);
  const onSubmit = (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
    event.preventDefault();
    const typed = String(new FormData(event.currentTarget).get("q")).replace(/\s+/g, " ").trim();
    history.replaceState({ ...history.state, buyer: typed }, "");
    setAsked(typed);
    list.reload();
  };
  const isInvalid = list.error instanceof ApiError && list.error.status === 422;
  const error = list.error && !isInvalid && reasonOf(list.error);
  const rows = list.data?.data.map(cellsOf) ?? [];
  const status = () => {
    if (!asked || list.error) return "";
    if (!list.isFresh) return t("c-searching");
    if (list.data?.has_more) return t("c-newest-orders", { count: rows.length });
    if (rows.length > 0) return t("c-orders-found", { count: rows.length });
    return t(asked.includes("@") ? "c-no-order-at" : "c-no-order-with");
  };
  const head = HEAD.map((id) => t(id));
  return html`
    <${Head} title=${t("c-nav-orders")} />
    <div class="stack">
      <p>${t("c-order-search-text")}</p>
      <form class="toolbar" role="search" onSubmit=${onSubmit}>
        <${Input}
          name="q"
          type="search"
          inputmode="email"
          autocapitalize="none"
          spellcheck=${false}
          maxlength="300"
          label=${t("c-order-search-field")}
          defaultValue=${asked}
          aria-invalid=${isInvalid || undefined}
        />
        <button class="button">${t("c-order-search")}</button>
      </form>
      ${isInvalid && html`<p class="signal" role="alert">${t("c-order-search-invalid")}</p>`}
      <p class="soft" role="status">${status()}</p>
      ${rows.length > 0 && html`
        <${Table}
          label=${t("c-tab-orders")}
          main=${0}
          head=${head}
          right=${[5, 6, 7]}
          rows=${rows}
        />
      `}
      <${ListEnd} list=${{ ...list, error }} />
    </div>
  `;
}

/** @param {Schema<"OrderMatch">} match */
const cellsOf = ({ event, order }) => [
  html`<a class="row-link" href="/console/e/${event.id}/orders/${order.id}">${event.name}</a>`,
  event.state === "cancelled"
    ? html`${startText(event)} <span class="signal">${t("c-state-cancelled")}</span>`
    : startText(event),
  order.buyer.name || html`<span class="soft">${t("c-no-name")}</span>`,
  receiptOf(order),
  t(`c-order-${order.state}`),
  order.confirmed_at && shortDate(order.confirmed_at, event.time_zone),
  order.tickets.length,
  order.bundle ? t("c-payment-bundle") : money(order.total, { exact: true }),
];
