// The overview of an event: what needs a person, and the report.

import { count, datePart, isoDay, money } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useEffect } from "../../vendor/preact.js";
import { Differences } from "../bundles/differences.js";
import { Loans } from "../bundles/loans.js";
import { Chart } from "../chart.js";
import { useRead, write } from "../data.js";
import { netTickets } from "../month.js";
import { Action, Ask, Figures, sum, Table } from "../parts.js";
import { DAY, moneyOf } from "../values.js";
import { hasBookingFee, Settlement } from "./settlement.js";

/** @import { Schema } from "../../types.js" */
/** @typedef {Schema<"SalesReport">} Report */

/** The chart shows at least this many days. */
const DAYS_MIN = 14;

/** @param {string} day such as `2031-05-01` */
const dayText = (day) => datePart(day, "UTC", { weekday: "short", day: "numeric", month: "short" });

/** @param {import("../event.js").TabProps} props */
export function Overview({ event, status }) {
  /** @type {import("../data.js").Read<Report>} */
  const { data: report, error, reload } = useRead(`/event/${event.id}/report`, 30_000);
  const { currency, takings, refunds } = status;
  const { gross, refunded, charged_back: lost, disputed, discounts, net, tax } = takings;
  // A cancellation adds its debts one by one, and the settlement must agree with the figures.
  useEffect(() => void (report && reload()), [refunds?.failed, refunded]);
  const back = [
    lost > 0 && t("c-charged-back", { amount: sum(lost, currency) }),
    disputed > 0 && t("c-disputed", { amount: sum(disputed, currency) }),
  ];
  const figures = [
    [
      t("c-sold"),
      count(status.sold),
      t("c-sold-note", {
        capacity: count(status.capacity),
        held: status.held,
        lent: event.sale?.lent?.count ?? 0,
        waiting: status.waiting,
      }),
    ],
    [
      t("c-gross"),
      sum(gross, currency),
      discounts > 0 && t("c-after-discounts", { amount: sum(discounts, currency) }),
    ],
    [t("c-refunded"), sum(refunded, currency), back.filter(Boolean).join(", ")],
    [t("c-net"), sum(net, currency), tax !== 0 && t("c-with-tax", { amount: sum(tax, currency) })],
  ];
  const url = `${location.origin}/e/${event.id}`;
  return html`
    <div class="stack roomy">
      <${Incidents} event=${event.id} incidents=${status.incidents} />
      <${Debts} status=${status} report=${report} />
      ${report?.imported && html`<${ImportedDebts} id=${event.id} owed=${report.imported.owed} />`}
      ${refunds && html`<${Refunds} id=${event.id} refunds=${refunds} report=${report} />`}
      <${Differences} event=${event} />
      <${Figures} items=${figures} />
      ${report && report.orders > 0 && html`
        <${Settlement} event=${event} report=${report} />
      `}
      ${report?.imported && html`<${Imported} ...${report.imported} />`}
      <${Loans} event=${event} />
      <${Failure} error=${error} retry=${reload} />
      ${report?.orders === 0 && html`
        <p class="lead">${t("c-no-sales")} <a class="link" href=${url}>${url}</a></p>
      `}
      ${report && report.orders > 0 && html`
        ${(gross > 0 || !report.imported) && html`
          <${DailyChart} report=${report} zone=${event.time_zone} />
        `}
        <${Breakdowns} report=${report} hasFee=${hasBookingFee(event, report)} />
      `}
    </div>
  `;
}

/**
 * The refunds of a cancelled event. Those for tickets from bundles are in the bundles' orders.
 * @param {{id: string, refunds: Schema<"RefundCounts">, report?: Report}} props
 */
function Refunds({ id, refunds, report }) {
  /** @type {import("../data.js").Read<Schema<"Shares">>} */
  const { data, error, reload } = useRead(`/event/${id}/shares`, 5000);
  if (!data) return html`<${Failure} error=${error} retry=${reload} />`;
  const counts = { ...refunds };
  for (const { refunds: { pending = 0, failed = 0 } = {} } of data.bundles) {
    counts.pending += pending;
    counts.failed += failed;
    counts.done = Math.max(0, counts.done - pending - failed);
  }
  const byStaff = ["cash", "terminal"].filter((key) => report?.owed[key]);
  return html`
    <div class="notice">
      <p>${t("c-refund-progress", counts)}</p>
      ${report &&
        byStaff.map((key) => html`
          <p>${t(`c-hand-back-${key}`, { amount: sum(report.owed[key], report.currency) })}</p>
        `)}
    </div>
    <${Failure} error=${error} retry=${reload} />
    ${data.bundles.map((line) => html`<${BundleDebts} ...${line} />`)}
  `;
}

/**
 * The orders of a bundle whose share of a cancelled date staff must pay.
 * @param {Schema<"ShareLine">} props
 */
function BundleDebts({ event, name, refunds }) {
  if (!refunds?.failed) return null;
  const { failed, owed, debts } = refunds;
  const exact = (/** @type {Schema<"Money">} */ amount) => money(amount, { exact: true });
  const rows = debts.map(({ order, receipt, amount }) => [
    html`<a class="row-link" href="/console/e/${event}/orders/${order}">${receipt}</a>`,
    exact(amount),
  ]);
  const head = [t("c-number"), t("c-order-refund_owed")];
  return html`
    <div class="stack">
      <p class="notice error">${t("c-bundle-debts", { name, count: failed, amount: exact(owed) })}</p>
      <${Table} label=${name} main=${0} head=${head} right=${[1]} rows=${rows} />
      ${failed > rows.length && html`
        <p class="hint">${t("c-of", { part: count(rows.length), whole: count(failed) })}</p>
      `}
    </div>
  `;
}

/**
 * What the payment provider has yet to pay back.
 * @param {{status: Schema<"SaleStatus">, report?: Report}} props
 */
function Debts({ status: { event, currency, incidents, refunds_waiting: waiting }, report }) {
  const isOnline = Boolean(report?.owed.online || report?.owed.paypal);
  const hasFailed = incidents.refund_failed.count > 0 && isOnline;
  if (!waiting && !hasFailed) return null;
  const args = { count: incidents.refund_waiting.count, amount: sum(waiting, currency) };
  return html`
    <div class="stack">
      ${waiting > 0 && html`<p class="notice error">${t("c-refunds-waiting", args)}</p>`}
      <div class="actions">
        <${Action} run=${() => write("POST", `/event/${event}/refund/repeat`)}>
          ${t("c-repeat-refunds")}
        <//>
      </div>
    </div>
  `;
}

/** @param {{id: string, owed: Schema<"Money">}} props */
function ImportedDebts({ id, owed }) {
  if (owed.amount === 0) return null;
  const amount = money(owed, { exact: true });
  return html`
    <div class="stack">
      <p class="notice error">${t("c-hand-back-imported", { amount })}</p>
      <div class="actions">
        <${Ask}
          label=${t("c-imported-settle")}
          submit=${t("c-imported-settle-send")}
          send=${() => write("POST", `/event/${id}/order/import/paid`)}
        >
          <p>${t("c-imported-settle-text", { amount })}</p>
        <//>
      </div>
    </div>
  `;
}

/** @param {NonNullable<Report["imported"]>} props */
function Imported({ tickets, paid, refunded, owed }) {
  const figures = [
    [t("nav-tickets"), count(tickets)],
    [t("c-imported-paid"), money(paid, { exact: true })],
    [t("c-imported-refunded"), money(refunded, { exact: true })],
    [t("c-imported-owed"), money(owed, { exact: true })],
  ];
  return html`
    <section class="stack">
      <div><h2>${t("c-imported-title")}</h2><p class="soft">${t("c-imported-text")}</p></div>
      <${Figures} items=${figures} />
    </section>
  `;
}

/** @param {{event: string, incidents: Schema<"Incidents">}} props */
function Incidents({ event, incidents }) {
  const kinds = /** @type {const} */ (["refund_failed", "disputed", "exchange_refused"]).filter(
    (kind) => incidents[kind]?.count > 0,
  );
  const link = (/** @type {string} */ order, /** @type {number} */ at) => html`
    <a class="link" href="/console/e/${event}/orders/${order}">
      ${t("c-open-order", { number: at + 1 })}
    </a>
  `;
  return kinds.map(
    (kind) => html`
      <p class="notice error actions">
        ${t(`c-incident-${kind}`, { count: incidents[kind].count })}${" "}
        ${incidents[kind].orders.slice(0, 10).map(link)}
      </p>
    `,
  );
}

/** @param {{report: Report, zone: string}} props */
function DailyChart({ report: { by_day: lines, currency }, zone }) {
  const nets = new Map(lines.map(({ key, takings }) => [Date.parse(key ?? ""), takings.net]));
  const last = Math.min(
    Date.parse(isoDay(api.now(), zone)),
    Math.max(...nets.keys()) + DAYS_MIN * DAY,
  );
  const first = Math.min(...nets.keys(), last - (DAYS_MIN - 1) * DAY);
  const times = Array.from({ length: (last - first) / DAY + 1 }, (_, at) => first + at * DAY);
  const format = (/** @type {number} */ amount) =>
    money(moneyOf(Math.round(amount), currency), { exact: amount === 0 });
  const series = [{ label: t("c-net"), values: times.map((day) => nets.get(day) ?? 0) }];
  return html`
    <section>
      <h2>${t("c-daily")}</h2>
      <${Chart}
        label=${t("c-daily")}
        times=${times}
        series=${series}
        format=${format}
        zone="UTC"
        isBars
      />
    </section>
  `;
}

/** @param {{report: Report, hasFee: boolean}} props */
function Breakdowns({ report, hasFee }) {
  const columns = /** @type {("gross" | "refunded" | "net" | "tax" | "booking_fee")[]} */ ([
    "gross",
    "refunded",
    "net",
    ...(report.by_day.some(({ takings }) => takings.tax) ? ["tax"] : []),
    ...(hasFee ? ["booking_fee"] : []),
  ]);
  /**
   * @param {string} name
   * @param {[string, Schema<"Takings">][]} lines
   */
  const table = (name, lines) =>
    lines.length > 0 &&
    html`
      <${Table}
        label=${t(`c-by-${name}`)}
        main=${0}
        right=${[1, 2, 3, 4, 5, 6]}
        head=${[t(`c-by-${name}`), t("nav-tickets"), ...columns.map((column) => t(`c-${column}`))]}
        rows=${lines.map(([label, takings]) => [
          label,
          count(netTickets(takings)),
          ...columns.map((column) => sum(takings[column] ?? 0, report.currency)),
        ])}
      />
    `;
  const tills = report.by_seller.toReversed();
  return html`
    <div class=${hasFee ? "breakdowns has-fee" : "breakdowns"}>
      ${table(
        "level",
        report.by_level.map(({ key, takings }) => [key ?? "", takings]),
      )}
      ${table(
        "type",
        report.by_ticket_type.map(({ key, takings }) => [key ?? t("c-full-price"), takings]),
      )}
      ${table(
        "payment",
        report.by_payment.map(({ key, takings }) => [t(`c-payment-${key}`), takings]),
      )}
      ${report.by_tax_rate.length > 1 && table(
        "rate",
        report.by_tax_rate.map(({ key, takings }) => [t("c-rate", { percent: Number(key) / 10_000 }), takings]),
      )}
      ${table(
        "seller",
        tills.map(({ day, seller, payment, takings }) => [
          `${seller.name || seller.id}, ${dayText(day)}, ${t(`c-payment-${payment}`)}`,
          takings,
        ]),
      )}
      ${table(
        "day",
        report.by_day.toReversed().map(({ key, takings }) => [dayText(key ?? ""), takings]),
      )}
    </div>
  `;
}
