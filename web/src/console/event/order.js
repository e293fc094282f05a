// One order: its tickets, scans, payments and refunds, and what staff can do about it.

import { ApiError } from "../../shared/api.js";
import { dateLabel, includedTexts, money, shortDate, startText } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { returnedOn } from "../bundles/parts.js";
import { ReturnDates } from "../bundles/returns.js";
import { read, useList, useRead, write } from "../data.js";
import { Action, Ask, Figures, reasonField, State, Table } from "../parts.js";
import { Invalid, Parser } from "../values.js";
import { Answers } from "./answers.js";
import { BeginExchange, RefundWarning } from "./exchange.js";
import { placeOf, PrintTickets, receiptOf } from "./print.js";
import { ReplaceCodes } from "./reissue.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {Schema<"Ticket">} Ticket */

const REFRESH_MS = 5000;
const CANCELLED_THERE = "cancelled in the earlier ticket system";
/**
 * The texts for the reasons that the ledger gives its own refunds.
 * @type {Map<string | undefined, string>}
 */
const RETURN_REASONS = new Map([
  ["a date is cancelled", "c-reason-date-cancelled"],
  ["the bundle is cancelled", "c-reason-bundle-cancelled"],
  ["a dispute is lost", "c-dispute-lost"],
  ["a failed refund is repeated", "c-reason-repeated"],
  [CANCELLED_THERE, "c-reason-cancelled-there"],
  ["paid in the earlier ticket system", "c-imported-refunded"],
]);

const exact = (/** @type {Schema<"Money"> | undefined} */ amount) => money(amount, { exact: true });
/**
 * Staff hand such money back. The API records their refunds as done at once.
 * @param {Schema<"Order">} order
 */
const isPaidToStaff = (order) => order.in_person === "cash" || order.in_person === "terminal";
/** @param {Schema<"Order">} order */
const isImported = (order) => order.in_person === "imported";
/**
 * Sellers give money back only for sales of the counter.
 * @param {Schema<"Order">} order
 */
const mayPayBack = (order) =>
  session.hasRole("coordinator") || Boolean(order.in_person && !isImported(order));
/**
 * What the buyer got back from the house, in any way.
 * @param {Schema<"Order">} order
 */
const returned = ({ refunded, refunds = [] }) =>
  refunds.reduce((sum, one) => sum + (one.paid_elsewhere?.amount ?? 0), refunded.amount);

/** @param {Schema<"Order">} order */
export const paymentOf = (order) =>
  t(`c-payment-${order.bundle ? "bundle" : (order.in_person ?? order.payment_method ?? "online")}`);

/** @param {Schema<"Order">} order */
export function stateOf({ state, owed, withheld, refunds = [] }) {
  if (withheld && !owed) return t("c-order-withheld");
  const waits = state === "refunded" && refunds.some((one) => one.waits_for_funds);
  return t(waits ? "c-order-waiting" : `c-order-${state}`);
}

/** @param {{event: FullEvent, id: string}} props */
export function Order({ event, id }) {
  /** @type {import("../data.js").Read<Schema<"Order">>} */
  const { data: order, error, reload } = useRead(`/order/${id}`, REFRESH_MS);
  /** @type {ReturnType<typeof useList<Ticket>>} */
  const tickets = useList(`/event/${event.id}/ticket?q=${id}`, REFRESH_MS);
  const [said, setSaid] = useState("");
  const failure = html`
    <${Failure} error=${error ?? tickets.error} retry=${() => (reload(), tickets.reload())} />
  `;
  if (!order || !tickets.data) return failure;
  const { buyer, confirmed_at: at } = order;
  const isValid = tickets.data.some(({ state }) => state !== "void");
  const resend = async () => {
    await write("POST", `/order/${id}/resend`, undefined, { isQuiet: true });
    setSaid(t("c-mailed-to", { email: buyer.email ?? "" }));
    announce(t("command-done"));
  };
  const promo = order.discount ? `${order.promo}: −${exact(order.discount)}` : order.promo;
  const figures = [
    [t("c-total"), exact(order.total), ...includedTexts(order)],
    [t("c-refunded"), exact({ ...order.total, amount: returned(order) })],
    [t("c-state"), stateOf(order)],
    [
      t("c-by-payment"),
      paymentOf(order),
      order.old_order ? t("c-old-order", { number: order.old_order }) : promo,
    ],
  ];
  return html`
    <div class="stack roomy">
      <div class="toolbar">
        <div>
          <h2>
            ${[order.receipt && t("c-order", { receipt: String(order.receipt) }), buyer.name]
              .filter(Boolean)
              .join(", ") || receiptOf(order) || id}
          </h2>
          <p class="soft">
            ${[buyer.email, at && shortDate(at, event.time_zone)].filter(Boolean).join(", ")}
          </p>
        </div>
        <div class="actions">
          ${isValid && buyer.email && html`<${Action} run=${resend}>${t("c-resend")}<//>`}
          ${isValid && html`<${PrintTickets} event=${event} order=${order} />`}
          ${session.hasRole("admin") && (buyer.name || buyer.email) && html`
            <${EraseGuest} id=${buyer.id} />
          `}
        </div>
      </div>
      ${said && html`<p class="notice good">${said}</p>`} ${failure}
      ${order.owed && mayPayBack(order) && html`
        <${Owed} order=${order} owed=${order.owed} />
      `}
      ${order.owed && !mayPayBack(order) && html`
        <p class="hint">${t(isImported(order) ? "c-refund-imported-role" : "c-refund-online")}</p>
      `}
      ${order.withheld && html`
        <p class="notice">${t("c-withheld", { amount: exact(order.withheld) })}</p>
      `}
      ${order.refunds?.some((one) => one.waits_for_funds) && html`
        <p class="notice">${t("c-waits-for-funds")}</p>
      `}
      ${order.replaces && html`<${Replaced} ...${order.replaces} />`}
      ${order.bundle
        ? html`<${FromBundle} ...${tickets.data[0]?.bundle} ...${order.bundle} />`
        : html`<${Figures} items=${figures} />`}
      <${Tickets} event=${event} order=${order} tickets=${tickets.data} />
      ${mayPayBack(order) && html`<${RefundAmount} order=${order} />`}
      ${(order.bundle ? tickets.data[0]?.bundle?.has_questions : event.questions) && html`
        <${Answers} event=${event} order=${order} />
      `}
      ${event.bundle && at && html`<${Dates} order=${order} dates=${event.bundle.dates} />`}
      ${order.bundle
        ? html`<${BundleRefunds} event=${event} id=${order.bundle.order} />`
        : html`<${Movements} order=${order} dates=${event.bundle?.dates} zone=${event.time_zone} />`}
    </div>
  `;
}

/** @param {Schema<"OrderBundle"> & {name?: string}} props */
const FromBundle = ({ event, order, receipt, name = "" }) => html`
  <p class="notice">
    ${t("c-order-from-bundle", { name })}${" "}
    <a class="link" href="/console/e/${event}/orders/${order}">${t("c-order", { receipt })}</a>
  </p>
`;

/**
 * Leads from a bundle's order to that of each date, which has the holders and the scans.
 * @param {{order: Schema<"Order">, dates: Schema<"IncludedDate">[]}} props
 */
function Dates({ order: { id, tickets, refunds }, dates }) {
  const open = async (/** @type {string} */ date) => {
    const [order] = (await read(`/event/${date}/order?q=${id}`)).data;
    if (!order) throw new Error(t("c-date-not-issued"));
    navigate(`/console/e/${date}/orders/${order.id}`);
  };
  const line = (/** @type {Schema<"IncludedDate">} */ date) => {
    const count = returnedOn(refunds, date.id).length;
    return html`
      <div class="actions">
        <${Action} look="link" run=${() => open(date.id)}>${startText(date)} · ${date.name}<//>
        ${date.state === "cancelled" && html`<${State} event=${date} />`}
        ${count > 0 && html`
          <span class="soft">${t("c-returned-tickets", { count, all: tickets.length })}</span>
        `}
      </div>
    `;
  };
  return html`
    <div class="stack">
      <h3>${t("c-tickets-by-date")}</h3>
      <p class="hint">${t("c-tickets-by-date-text")}</p>
      ${dates.map(line)}
    </div>
  `;
}

/** @param {Schema<"Exchange">} props */
const Replaced = ({ event, order, state, refund }) => html`
  <p class=${state === "refused" ? "notice error" : "notice"}>
    ${t(`c-replaces-${state}`, { refund: exact(refund) })}${" "}
    <a class="link" href="/console/e/${event}/orders/${order}">${t("c-exchange-order")}</a>
  </p>
`;

/** @param {{order: Schema<"Order">, owed: Schema<"Money">, isAtSale?: boolean}} props */
export function Owed({ order: { id, state, in_person: tender }, owed, isAtSale }) {
  const text = state === "charged_back" ? "c-owed-after-dispute" : "c-owed";
  const refund = (/** @type {object} */ body) => write("POST", `/order/${id}/refund`, body);
  const writeOff =
    !isAtSale &&
    session.hasRole("coordinator") &&
    html`
    <${Ask}
      label=${t("c-write-off")}
      fields=${[reasonField()]}
      send=${(/** @type {object} */ values) => refund({ ...values, write_off: true })}
    >
      <p>${t("c-write-off-text", { amount: exact(owed) })}</p>
    <//>
  `;
  if (tender) {
    return html`
      <div class="stack">
        <p class="notice error" role="status">
          ${t(isAtSale ? "c-payout" : `c-hand-back-${tender}`, { amount: exact(owed) })}
        </p>
        <div class="actions">
          <${Action} run=${() => refund({ amount: owed.amount })}>
            ${t(tender === "imported" ? "c-paid-there" : "c-handed-back", { amount: exact(owed) })}
          <//>
          ${writeOff}
        </div>
      </div>
    `;
  }
  return html`
    <div class="stack">
      <p class="notice error">${t(text, { amount: exact(owed) })}</p>
      <div class="actions">
        <${Action} run=${() => refund({ amount: owed.amount })}>${t("c-refund-again")}<//>
        <${Ask}
          label=${t("c-paid-elsewhere")}
          submit=${t("c-save")}
          fields=${[reasonField()]}
          send=${(/** @type {object} */ values) => refund({ ...values, paid_elsewhere: true })}
        />
        ${writeOff}
      </div>
    </div>
  `;
}

/** @param {{event: FullEvent, order: Schema<"Order">, tickets: Ticket[]}} props */
function Tickets({ event, order, tickets }) {
  const [ticked, setTicked] = useState(/** @type {string[]} */ ([]));
  const mayManage = session.hasRole("coordinator");
  // For a date's order, the API asks how the bundle was paid.
  const mayRefund = mayPayBack(order) || Boolean(order.bundle);
  const valid = tickets.filter(({ state }) => state !== "void");
  // A ticked ticket stays chosen when it turns out to be refunded. Otherwise, a retry would
  // refund all the others.
  const chosen = tickets.filter(({ id }) => ticked.includes(id));
  const affected = chosen.length > 0 ? chosen : valid;
  const query = affected.map(({ id }) => id).join();
  /** @type {import("../data.js").Read<Schema<"OrderOptions">>} */
  const options = useRead(query ? `/order/${order.id}/options?tickets=${query}` : null);
  const { refund: worth, refund_refusal: reason } = (mayRefund && options.data) || {};
  // Without a coming date, staff can still choose a played one.
  const isRefundable = Boolean(worth || (event.bundle && reason === "nothing_to_return"));
  const Refund = event.bundle || order.bundle ? ReturnDates : RefundTickets;
  const isExchangeable = worth && !order.bundle && !isImported(order);
  const isMovable = !event.bundle && (options.data?.seats_changeable || isExchangeable);
  const immovable = options.data?.seat_change_refusal;
  const subject = { order, tickets: affected.map(({ id }) => id), options: options.data };
  const untick = () => setTicked([]);
  const hasNames = tickets.some(({ name }) => name);
  const rows = tickets.map((ticket, at) => {
    const { id, state, last_scan: scan } = ticket;
    const toggle = () =>
      setTicked(ticked.includes(id) ? ticked.filter((other) => other !== id) : [...ticked, id]);
    return [
      html`
        <label class="check">
          <input
            type="checkbox"
            disabled=${state === "void" && !ticked.includes(id)}
            checked=${chosen.includes(ticket)}
            onChange=${toggle}
          />
          ${at + 1}. ${placeOf(ticket)}
        </label>
      `,
      ticket.ticket_type ?? t("c-full-price"),
      ...(hasNames ? [ticket.name] : []),
      ticket.holder?.name,
      t(`c-ticket-${state}`),
      scan &&
        html`
          <div class="actions">
            ${t(scan.manual ? "c-scanned-by-hand" : "c-scanned", {
              date: shortDate(scan.at, event.time_zone),
              gate: scan.gate,
            })}
            ${mayManage && state.startsWith("checked") && html`
              <${Action}
                look="link"
                run=${() => write("POST", `/event/${event.id}/scan/undo`, { ticket: id })}
              >
                ${t("c-undo-scan")}
              <//>
            `}
          </div>
        `,
      exact(ticket.price),
    ];
  });
  const head = [
    t("c-ticket"),
    t("c-type"),
    ...(hasNames ? [t("c-ticket-name")] : []),
    t("c-holder"),
    t("c-state"),
    t("c-last-scan"),
    t("c-price"),
  ];
  return html`
    <div class="stack">
      ${rows.length > 0 && html`
        <${Table}
          label=${t("nav-tickets")}
          main=${0}
          head=${head}
          right=${[head.length - 1]}
          rows=${rows}
        />
      `}
      ${reason && !["void", "nothing_to_return"].includes(reason) && html`
        <p class="hint">${t(reason === "disputed" ? "c-refund-disputed" : "c-refund-own")}</p>
      `}
      <${Failure} error=${options.error} retry=${options.reload} />
      ${valid.length > 0 && !mayManage && options.data && !isRefundable && !reason && html`
        <p class="hint">${t(isImported(order) ? "c-refund-imported-role" : "c-refund-online")}</p>
      `}
      ${(immovable === "used" || immovable === "offered") && html`
        <p class="hint">${t(`c-move-${immovable}`)}</p>
      `}
      ${valid.length > 0 && html`
        <div class="actions">
          ${isRefundable && html`
            <${Refund} ...${subject} event=${event} count=${chosen.length} done=${untick} />
          `}
          ${isMovable && html`<${BeginExchange} ...${subject} event=${event} />`}
          <${ReplaceCodes} event=${event} order=${order} tickets=${affected} />
          ${valid.length > 1 && chosen.length === 0 && html`
            <p class="hint">${t("c-tick-text")}</p>
          `}
        </div>
      `}
    </div>
  `;
}

/**
 * @param {{
 *   order: Schema<"Order">,
 *   tickets: string[],
 *   options: Schema<"OrderOptions">,
 *   count: number,
 *   done: () => void,
 * }} props `count` is the number of ticked tickets
 */
function RefundTickets({ order, tickets, options, count, done }) {
  const amount = exact(options.refund);
  const refund = async (/** @type {Record<string, string>} */ { reason, block }) => {
    await write("POST", `/order/${order.id}/refund`, { tickets, reason, block: Boolean(block) });
    done();
  };
  const reason = { ...reasonField(), required: false };
  const mayBlock = session.hasRole("coordinator");
  const fields = [
    reason,
    mayBlock && { name: "block", type: "checkbox", label: t("c-keep-off-sale") },
  ];
  const online = options.refund_warning ? "c-refund-voids" : "c-refund-text";
  const byStaff = isImported(order) ? "c-refund-imported" : "c-refund-by-hand";
  const text = order.in_person ? byStaff : online;
  return html`
    <${Ask}
      label=${count > 0 ? t("c-refund-some", { count }) : t("c-refund-all")}
      submit=${t("c-refund-amount", { amount })}
      fields=${fields}
      send=${refund}
    >
      <p>${t(text, { amount, count: tickets.length })}</p>
      <${RefundWarning} options=${options} />
    <//>
  `;
}

/** @param {{order: Schema<"Order">}} props */
function RefundAmount({ order }) {
  const options = useRead(order.in_person ? null : `/order/${order.id}/options`);
  const { id, state, total, in_person: tender, disputes = [] } = order;
  const gone = (order.charged_back?.amount ?? 0) + (order.voided_by_import?.amount ?? 0);
  const left = { ...total, amount: total.amount - returned(order) - gone };
  const isPaid = order.receipt && state !== "capture_failed";
  if (!isPaid || left.amount <= 0 || disputes.some((one) => one.state === "open")) return null;
  const refund = (/** @type {Record<string, string>} */ values) => {
    const parser = new Parser(total.currency);
    const amount = parser.done(parser.amount("amount", values.amount, true));
    if (!amount || amount > left.amount)
      throw new Invalid("amount", t("c-refund-range", { amount: exact(left) }));
    return write("POST", `/order/${id}/refund`, { amount, reason: values.reason });
  };
  const fields = [
    {
      name: "amount",
      label: t("c-amount"),
      unit: total.currency,
      inputmode: "decimal",
      required: true,
    },
    reasonField(),
  ];
  const byStaff = isImported(order) ? "c-refund-part-imported" : "c-refund-part-by-hand";
  return html`
    <div class="actions">
      <${Ask} label=${t("c-refund-part")} submit=${t("c-refund-now")} fields=${fields} send=${refund}>
        <p>${t(tender ? byStaff : "c-refund-part-text", { amount: exact(left) })}</p>
        <${RefundWarning} options=${options.data} />
      <//>
    </div>
  `;
}

/**
 * A date's order has no money. This shows the refunds for the date in the order of its bundle.
 * @param {{event: FullEvent, id: string}} props
 */
function BundleRefunds({ event, id }) {
  /** @type {import("../data.js").Read<Schema<"Order">>} */
  const { data: order, error, reload } = useRead(`/order/${id}`, REFRESH_MS);
  const refunds = order?.refunds?.filter((one) => returnedOn([one], event.id).length > 0) ?? [];
  /** @type {import("../data.js").Read<FullEvent>} */
  const { data: bundle } = useRead(order && refunds.length > 0 ? `/event/${order.event}` : null);
  const own = { ...order, refunds, attempts: [], disputes: [] };
  return html`
    <${Failure} error=${error} retry=${reload} />
    ${refunds.length > 0 && html`
      <div class="stack">
        <h3>${t("c-in-bundle-order")}</h3>
        ${order?.owed && html`
          <p class="notice error">${t("c-owed-in-bundle", { amount: exact(order.owed) })}</p>
        `}
        <${Movements} order=${own} dates=${bundle?.bundle?.dates} zone=${event.time_zone} isPart />
      </div>
    `}
  `;
}

/**
 * @param {{
 *   order: Schema<"Order">,
 *   dates?: Schema<"IncludedDate">[],
 *   zone: string,
 *   isPart?: boolean,
 * }} props `dates` are those of its bundle. `isPart` if the order lacks the later payouts of staff
 */
function Movements({ order, dates = [], zone, isPart }) {
  const { attempts = [], refunds = [], disputes = [] } = order;
  // What waits at the box office has not moved yet.
  const paid = refunds.filter((one) => isPart || one.failure_code !== "in_person");
  const labelOf = (/** @type {Schema<"Refund">} */ refund) => {
    if (isImported(order) && !refund.written_off)
      return refund.reason === CANCELLED_THERE ? "c-voided-by-import" : "c-refund-in-old-system";
    if (refund.failure_code === "in_person") return "c-refund-at-box-office";
    if (refund.written_off) return "c-order-refund_written_off";
    if (refund.paid_elsewhere) return "c-refund-elsewhere";
    if (refund.waits_for_funds) return "c-refund-waiting";
    if (refund.parts && refund.amount.amount === 0) return "c-returned-for-nothing";
    return isPaidToStaff(order) ? "c-refund-by-staff" : `c-refund-${refund.state}`;
  };
  const reasonOf = (/** @type {Schema<"Refund">} */ refund) => {
    const { failure_code: code } = refund;
    if (code?.endsWith("_disputed")) return t("c-reason-disputed");
    if (code === "payment_too_old") return t("c-reason-too-old");
    if (code && code !== "in_person") return html`<code>${code}</code>`;
    const text = refund.replaced_by ? "c-exchange-reason" : RETURN_REASONS.get(refund.reason);
    return text ? t(text) : refund.reason;
  };
  const amountOf = (/** @type {Schema<"Refund">} */ refund) => {
    const back = refund.paid_elsewhere ?? refund.amount;
    if (refund.written_off) return exact(refund.written_off);
    return back.amount > 0 ? `−${exact(back)}` : exact(back);
  };
  const datesOf = (/** @type {Schema<"Refund">} */ refund) =>
    dates
      .filter(({ id }) => returnedOn([refund], id).length > 0)
      .map((date) => html`<div class="soft">${dateLabel(date, dates)}</div>`);
  /** @type {any[][]} each begins with its time */
  const lines = [
    ...attempts.map((one) => [
      one.started_at,
      t(`c-attempt-${one.state}`),
      one.decline_code ?? one.error_code,
      one.provider_id,
      exact(order.total),
    ]),
    ...paid.map((one) => [
      one.requested_at,
      [t(labelOf(one)), datesOf(one)],
      reasonOf(one),
      one.provider_id,
      amountOf(one),
    ]),
    ...disputes.map((one) => [
      one.opened_at,
      t(`c-dispute-${one.state}`),
      "",
      one.id,
      exact(one.amount),
    ]),
  ];
  const rows = lines
    .sort(([a = ""], [b = ""]) => Date.parse(a) - Date.parse(b))
    .map(([at = "", ...rest]) => [shortDate(at, zone), ...rest]);
  const head = [t("c-date"), t("c-movements"), t("c-reason"), t("c-provider-id"), t("c-amount")];
  return (
    rows.length > 0 &&
    html`<${Table} label=${t("c-movements")} main=${1} head=${head} right=${[4]} rows=${rows} />`
  );
}

/** @param {{id: string}} props */
function EraseGuest({ id }) {
  const erase = () =>
    write("POST", `/user/${id}/erase`).catch((error) => {
      // The usual texts of these refusals speak to the buyer.
      const isRefused =
        error instanceof ApiError && ["erasure_refused", "wrong_state"].includes(error.code);
      throw isRefused ? new Error(t(`c-erase-guest-${error.code}`)) : error;
    });
  return html`
    <${Ask} look="link" label=${t("c-erase-guest")} send=${erase}>
      <p>${t("c-erase-guest-text")}</p>
    <//>
  `;
}
