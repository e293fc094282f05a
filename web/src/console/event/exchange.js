// An exchange at the counter: check the refund, sell the new tickets, and then refund the old ones.

import { ApiError, newKey } from "../../shared/api.js";
import { money, startText } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { session } from "../../shared/shop.js";
import { stored, tabStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useLayoutEffect, useState } from "../../vendor/preact.js";
import { read, useList, useRead, write } from "../data.js";
import { Action, Ask, reasonOf } from "../parts.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/**
 * @typedef {{order: Schema<"Order">, tickets: string[], hold?: string, key?: string}} Begun `hold`
 *   has the new tickets, once their payment may have been sent; `key` is that of the refund
 * @typedef {ReturnType<typeof useExchange>} Exchange
 */

const place = (/** @type {string} */ event) =>
  `boxoffice.console.${session.user?.id}.exchange.${event}`;
const exact = (/** @type {Schema<"Money">} */ amount) => money(amount, { exact: true });

/** @param {{event: FullEvent} & Begun} props */
export function BeginExchange({ event, order, tickets }) {
  /** @type {ReturnType<typeof useList<FullEvent>>} */
  const list = useList(event.series ? `/event?series=${event.series}&sort=start` : null, {
    pages: 5,
  });
  const others = (list.data?.data ?? []).filter(
    ({ id, state, prices }) =>
      id !== event.id && state !== "cancelled" && prices[0].currency === order.total.currency,
  );
  const options = [event, ...others].map((date) => [date.id, startText(date)]);
  const send = async (/** @type {Record<string, string>} */ { date }) => {
    tabStore.setItem(place(date), JSON.stringify({ order, tickets }));
    navigate(`/console/e/${date}/sell`);
  };
  const fields = [{ name: "date", label: t("c-exchange-date"), options, wide: true }];
  return html`
    <${Ask} label=${t("c-exchange")} submit=${t("c-exchange-go")} fields=${fields} send=${send}>
      <p>${t("c-exchange-text", { count: tickets.length })}</p>
      <${Failure} error=${list.error} retry=${list.reload} />
    <//>
  `;
}

/**
 * The exchange that the next sale for an event completes. It survives a reload.
 * @param {string} event
 */
export function useExchange(event) {
  const key = place(event);
  const [begun, setBegun] = useState(/** @type {Begun | null} */ (stored(tabStore, key, null)));
  const [result, setResult] = useState(/** @type {{said?: string, error?: unknown}} */ ({}));
  const keep = (/** @type {Begun | null} */ next) => {
    if (next) tabStore.setItem(key, JSON.stringify(next));
    else tabStore.removeItem(key);
    setBegun(next);
  };
  // The sale to a later customer must not refund these tickets.
  useLayoutEffect(() => () => void (stored(tabStore, key).hold || tabStore.removeItem(key)), []);
  const quote = begun && `/order/${begun.order.id}/options?tickets=${begun.tickets}`;
  /** @type {import("../data.js").Read<Schema<"OrderOptions">>} */
  const options = useRead(quote);
  /** @type {import("../data.js").Read<Schema<"Hold">>} */
  const sent = useRead(begun?.hold ? `/event/${event}/hold/${begun.hold}` : null);
  const refund = options.data?.refund;

  const finish = async () => {
    if (!begun) return;
    const sending = { key: newKey(), ...stored(tabStore, key) };
    keep(sending);
    const body = { tickets: begun.tickets, reason: t("c-exchange-reason") };
    try {
      const { amount } = await write("POST", `/order/${begun.order.id}/refund`, body, {
        key: sending.key,
      });
      keep(null);
      setResult({ said: t("c-exchanged", { refund: exact(amount) }) });
    } catch (error) {
      if (error instanceof ApiError && !error.unknown && !error.isTemporary)
        keep({ ...sending, key: undefined });
      setResult({ error });
    }
  };
  return {
    ...result,
    begun,
    refund,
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
export function ExchangeNotice({ begun, said, error, isSold, finish, end }) {
  if (!begun) return said && html`<p class="notice good" role="status">${said}</p>`;
  const { order, tickets } = begun;
  const isOpen = Boolean(isSold || error);
  const args = { count: tickets.length, receipt: String(order.receipt) };
  return html`
    <div class=${isOpen ? "notice error stack" : "notice stack"}>
      <p>${t(isOpen ? "c-exchange-unfinished" : "c-exchanging", args)} ${error && reasonOf(error)}</p>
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
 * Both amounts, and what changes hands if the buyer pays as before.
 * @param {{exchange: Exchange, total: Schema<"Money">, tender: string}} props
 */
export function Difference({ exchange: { begun, refund }, total, tender }) {
  if (!begun || !refund) return null;
  const { in_person: before, payment_method: method = "online" } = begun.order;
  const difference = (tender === "free" ? 0 : total.amount) - refund.amount;
  const amount = exact({ ...total, amount: Math.abs(difference) });
  const way = before !== tender ? "apart" : difference < 0 ? "give" : "take";
  return html`
    <p class="notice">
      ${t("c-exchange-refund", { refund: exact(refund), by: t(`c-payment-${before ?? method}`) })}
      <br />
      <b>${t(`c-difference-${way}`, { amount })}</b>
    </p>
  `;
}
