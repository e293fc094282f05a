// An exchange at the counter: check the refund, sell the new tickets, and then refund the old ones.
// Within one date and price level, the tickets only move to other seats.

import { ApiError, newKey } from "../../shared/api.js";
import { exchangedTickets, withExchange } from "../../shared/exchange.js";
import { dateLabel, money } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { session } from "../../shared/shop.js";
import { stored, tabStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { read, readAll, useList, useLoad, useRead, write } from "../data.js";
import { Action, Ask, reasonOf } from "../parts.js";
import { carryAnswers } from "./exchanged-answers.js";
import { placeOf, receiptOf } from "./print.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/**
 * @typedef {object} Begun
 * @property {Schema<"Order">} order
 * @property {string[]} tickets
 * @property {Schema<"Person">[]} [holders] of these tickets, each once
 * @property {string} [hold] has the new tickets, once their payment may have been sent
 * @property {string} [key] of the refund
 * @typedef {ReturnType<typeof useExchange>} Exchange
 */

const place = (/** @type {string} */ event) =>
  `boxoffice.console.${session.user?.id}.exchange.${event}`;
const exact = (/** @type {Schema<"Money">} */ amount) => money(amount, { exact: true });

/**
 * A subscriber's ticket, or one from another system, changes its seat but is not exchanged.
 * @param {Schema<"Order">} order
 */
const mayOnlyMove = (order) => Boolean(order.bundle) || order.in_person === "imported";

/** @param {{options?: Schema<"OrderOptions">}} props */
export const RefundWarning = ({ options }) =>
  options?.refund_warning && html`<p class="notice error">${t("c-refund-too-old")}</p>`;

/** @param {{event: FullEvent, options: Schema<"OrderOptions">} & Begun} props */
export function BeginExchange({ event, order, tickets, options }) {
  const isMovable = options.seats_changeable;
  const refund = mayOnlyMove(order) ? undefined : options.refund;
  /** @type {ReturnType<typeof useList<FullEvent>>} */
  const list = useList(event.series && refund ? `/event?series=${event.series}&sort=start` : null);
  const others = (list.data ?? []).filter(
    ({ id, state, prices }) =>
      id !== event.id && state !== "cancelled" && prices[0].currency === order.total.currency,
  );
  const dates = [event, ...others].map((date, _, all) => [date.id, dateLabel(date, all)]);
  const send = async (/** @type {Record<string, string>} */ { date = event.id }) =>
    navigate(`${withExchange(`/console/e/${date}/sell`, tickets)}&order=${order.id}`);
  const fields = [
    dates.length > 1 && { name: "date", label: t("c-exchange-date"), options: dates, wide: true },
  ];
  const refusal =
    order.in_person === "imported" ? "c-no-exchange-imported" : "c-exchange-impossible";
  const terms = refund
    ? t("c-exchange-text", { count: tickets.length, refund: exact(refund) })
    : t(order.bundle ? "c-move-subscriber" : refusal);
  const hasSeats = event.sale?.seats !== 0;
  const submit = t(hasSeats ? "c-exchange-go" : "choose-tickets");
  const label = t(mayOnlyMove(order) ? "c-move-seats" : "c-exchange");
  return html`
    <${Ask} label=${label} submit=${submit} fields=${fields} send=${send}>
      ${isMovable && hasSeats && html`<p>${t("c-move-text")}</p>`}
      <p>${terms}</p>
      ${refund && html`<${RefundWarning} options=${options} />`}
      <${Failure} error=${list.error} retry=${list.reload} />
    <//>
  `;
}

/** The order and the tickets that the URL names. */
function useNamed() {
  const ids = exchangedTickets();
  const id = encodeURIComponent(new URLSearchParams(location.search).get("order") ?? "");
  const isNamed = ids.length > 0;
  const { data, isFresh, error, reload } = useLoad(
    isNamed ? `exchange ${id} ${ids}` : null,
    async () => {
      /** @type {Schema<"Order">} */
      const order = await read(`/order/${id}`);
      /** @type {Schema<"Ticket">[]} */
      const all = await readAll(`/event/${order.event}/ticket?q=${id}`);
      const tickets = all.filter((ticket) => ids.includes(ticket.id));
      const byId = new Map(tickets.flatMap(({ holder }) => (holder ? [[holder.id, holder]] : [])));
      return { order, tickets, holders: [...byId.values()] };
    },
  );
  return { ids, isNamed, data: isFresh ? data : undefined, error, reload };
}

/**
 * The exchange that the next sale for an event completes. The URL names it. Once the sale may have
 * been sent, the tab also remembers it until its refund is made.
 * @param {FullEvent} event
 */
export function useExchange(event) {
  const key = place(event.id);
  const named = useNamed();
  const [unfinished, setUnfinished] = useState(
    /** @type {Begun | null} */ (stored(tabStore, key, null)),
  );
  /** @type {Begun | undefined} */
  const begun = unfinished ?? (named.data && { ...named.data, tickets: named.ids });
  const [result, setResult] = useState(
    /** @type {{said?: string, lacksAnswers?: boolean, error?: unknown}} */ ({}),
  );
  const keep = (/** @type {Begun | null} */ next) => {
    if (next) tabStore.setItem(key, JSON.stringify(next));
    else tabStore.removeItem(key);
    // The sale to a later customer must not refund these tickets.
    if (!next) navigate(location.pathname, { replace: true });
    setUnfinished(next);
  };
  const quote = begun && `/order/${begun.order.id}/options?tickets=${begun.tickets}`;
  /** @type {import("../data.js").Read<Schema<"OrderOptions">>} */
  const options = useRead(quote ?? null);
  /** @type {import("../data.js").Read<Schema<"Hold">>} */
  const sent = useRead(begun?.hold ? `/event/${event.id}/hold/${begun.hold}` : null);
  const refund = begun && mayOnlyMove(begun.order) ? undefined : options.data?.refund;
  const isHere = named.data?.order.event === event.id && `${begun?.tickets}` === `${named.ids}`;
  const movable =
    isHere && named.data && options.data?.seats_changeable
      ? { event, tickets: named.data.tickets, options: options.data }
      : undefined;

  const holder = begun?.holders?.[0] ?? begun?.order.buyer;
  const isOfBuyer = holder?.id === begun?.order.buyer.id;

  /** Whether the new tickets have the old answers. The refund must not depend on that. */
  const keepAnswers = async (/** @type {Begun} */ { order, tickets, hold }) => {
    if (!event.questions?.length) return true;
    try {
      const sold = await read(`/event/${event.id}/hold/${hold}`);
      await carryAnswers({ order: order.id, tickets, hasOrderAnswers: isOfBuyer }, sold.order);
      return true;
    } catch {
      return false;
    }
  };
  const finish = async () => {
    if (!begun) return;
    const sending = { key: newKey(), ...stored(tabStore, key) };
    keep(sending);
    const lacksAnswers = !(await keepAnswers(sending));
    const body = { tickets: begun.tickets, reason: t("c-exchange-reason") };
    try {
      const { amount } = await write("POST", `/order/${begun.order.id}/refund`, body, {
        key: sending.key,
      });
      keep(null);
      const text = options.data?.refund_warning ? "c-exchanged-owed" : "c-exchanged";
      setResult({ said: t(text, { refund: exact(amount) }), lacksAnswers });
    } catch (error) {
      if (error instanceof ApiError && !error.unknown && !error.isTemporary)
        keep({ ...sending, key: undefined });
      setResult({ error });
    }
  };
  return {
    ...result,
    begun,
    /** Who has the old tickets, and gets the new ones. */
    holder,
    isOfBuyer,
    refund,
    movable,
    options: options.data,
    /** Set until the exchange of the URL is known. Nothing may be sold meanwhile. */
    loading: named.isNamed &&
      !unfinished &&
      !(options.data && options.isFresh) && {
        error: named.error ?? options.error,
        retry: () => (named.reload(), options.reload()),
      },
    finish,
    isSold: sent.data?.state === "converted",
    end: () => (keep(null), setResult({})),
    /**
     * Runs a sale, unless its refund would fail or differ from the one that is shown.
     * @param {string} hold
     * @param {() => Promise<Schema<"Order">>} sell
     */
    async around(hold, sell) {
      setResult({});
      if (begun && quote) {
        if (sent.data?.state === "converted" && begun.hold !== hold)
          throw new Error(t("c-exchange-unfinished"));
        const now = (await read(quote)).refund;
        options.reload();
        if (!now || now.amount !== refund?.amount) throw new Error(t("c-exchange-changed"));
        keep({ ...begun, hold });
      }
      const order = await sell();
      await finish();
      return order;
    },
  };
}

/** @param {Exchange} props */
export function ExchangeNotice(props) {
  const { begun, said, lacksAnswers, error, isSold, finish, end, movable, refund } = props;
  if (!begun)
    return html`
      ${said && html`<p class="notice good" role="status">${said}</p>`}
      ${lacksAnswers && html`
        <p class="notice error" role="alert">${t("c-exchange-answers-lost")}</p>
      `}
    `;
  const { order, tickets } = begun;
  const isOpen = Boolean(isSold || error);
  const args = { count: tickets.length, receipt: receiptOf(order) };
  const isSeated = movable?.tickets.some(({ seat }) => seat);
  const usual = isSeated
    ? "c-moving"
    : movable || refund
      ? "c-exchanging"
      : "c-exchange-impossible";
  return html`
    <div class=${isOpen ? "notice error stack" : "notice stack"}>
      <p>${t(isOpen ? "c-exchange-unfinished" : usual, args)} ${error && reasonOf(error)}</p>
      ${movable && html`
        <p class="soft">${t("move-from")}: ${movable.tickets.map(placeOf).join("; ")}</p>
      `}
      <div class="actions">
        ${isOpen && html`<${Action} run=${finish}>${t("c-refund-now")}<//>`}
        <a class="link" href="/console/e/${order.event}/orders/${order.id}">
          ${t("c-exchange-order")}
        </a>
        <button type="button" class="link" onClick=${end}>${t("c-exchange-stop")}</button>
      </div>
    </div>
  `;
}

/**
 * Both amounts and numbers of tickets, and what changes hands if the buyer pays as before.
 * @param {{exchange: Exchange, total: Schema<"Money">, count: number, tender: string}} props
 */
export function Difference({ exchange, total, count, tender }) {
  const { begun, refund, options, isOfBuyer } = exchange;
  if (!begun || !refund) return null;
  const { in_person: before, payment_method: method = "online" } = begun.order;
  const difference = (tender === "free" ? 0 : total.amount) - refund.amount;
  const amount = exact({ ...total, amount: Math.abs(difference) });
  const way = before !== tender || !isOfBuyer ? "apart" : difference < 0 ? "give" : "take";
  return html`
    <p class="notice">
      <span class=${count === begun.tickets.length ? "" : "signal"}>
        ${t("c-exchange-counts", { old: begun.tickets.length, sold: count })}
      </span>
      <br />
      ${t("c-exchange-refund", { refund: exact(refund), by: t(`c-payment-${before ?? method}`) })}
      <br />
      <b>${t(`c-difference-${way}`, { amount })}</b>
      ${!isOfBuyer && html`<br />${t("c-exchange-transferred")}`}
    </p>
    <${RefundWarning} options=${options} />
  `;
}
