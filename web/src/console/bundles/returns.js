// Refunds dates of a bundle, from its own order or from that of a date.

import { dateLabel } from "../../shared/format.js";
import { api, session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { useRead, write } from "../data.js";
import { RefundWarning } from "../event/exchange.js";
import { Fields, Input, Opens, reasonField, sum } from "../parts.js";
import { decimalsOf, Invalid, Parser, scaled, unscaled } from "../values.js";
import { hasStopped } from "./loans.js";
import { isComing, returnedOn } from "./parts.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { Read } from "../data.js" */
/**
 * @typedef {object} Props
 * @property {FullEvent} event a bundle, or one of its dates
 * @property {Schema<"Order">} order
 * @property {string[]} tickets
 * @property {Schema<"OrderOptions">} options for the coming dates
 * @property {() => void} done
 */

/** @param {Props & {count: number}} props `count` is the number of ticked tickets */
export function ReturnDates({ count, done, ...props }) {
  const draw = (/** @type {() => void} */ close) => html`
    <${Form} ...${props} done=${() => (close(), done(), announce(t("command-done")))} />
  `;
  const label = t(props.event.bundle ? "c-return-dates" : "c-return-date", { count });
  return html`<${Opens} label=${label} draw=${draw} />`;
}

/** @param {Props} props */
function Form({ event, order, tickets, options, done }) {
  const all = event.bundle?.dates;
  // A date's order needs no choice: it returns that date.
  const [dates, setDates] = useState(all && (options.returned_dates ?? []));
  const [typed, setTyped] = useState(/** @type {string | undefined} */ (undefined));
  const path = `/order/${order.id}/options?tickets=${tickets}${dates ? `&dates=${dates}` : ""}`;
  /** @type {Read<Schema<"OrderOptions">>} */
  const quote = useRead(dates?.length === 0 ? null : path);
  /** @type {Read<Schema<"Order">>} */
  const paid = useRead(`/order/${order.bundle?.order ?? order.id}`);
  const worth = quote.isFresh && paid.data ? quote.data?.refund : undefined;
  const { currency } = order.total;
  const decimals = decimalsOf(currency);
  const text = typed ?? unscaled(worth?.amount, decimals);
  const shown = worth && scaled(text, decimals);

  const send = async (/** @type {Record<string, string>} */ { reason, block }) => {
    if (!worth) throw new Error(t("c-return-choose"));
    const parse = new Parser(currency);
    const amount = parse.done(parse.amount("amount", text, true)) ?? 0;
    if (amount > worth.amount)
      throw new Invalid("amount", t("c-return-most", { amount: sum(worth.amount, currency) }));
    await write("POST", `/order/${order.id}/refund`, {
      tickets,
      dates,
      amount: amount < worth.amount ? amount : undefined,
      reason,
      block: block ? true : undefined,
    });
    done();
  };
  const isReturned = (/** @type {string} */ date) =>
    tickets.every((ticket) => returnedOn(order.refunds, date).includes(ticket));
  const tick = (/** @type {Schema<"IncludedDate">} */ date) => {
    const isTicked = dates?.includes(date.id);
    const toggle = () => {
      setDates(isTicked ? dates?.filter((id) => id !== date.id) : dates?.concat(date.id));
      setTyped(undefined);
    };
    const played = !isComing(date, api.now()) && t("c-return-played");
    return html`
      <${Input}
        type="checkbox"
        name="dates/${date.id}"
        label=${dateLabel(date, all ?? [])}
        hint=${isReturned(date.id) ? t("c-return-done") : played}
        checked=${isTicked}
        disabled=${isReturned(date.id) && !isTicked}
        onChange=${toggle}
      />
    `;
  };
  const endsTickets = all?.every(({ id }) => dates?.includes(id) || isReturned(id));
  const mayBlock = endsTickets && session.hasRole("coordinator") && !hasStopped(event);
  const fields = [
    {
      name: "amount",
      label: t("c-amount"),
      unit: currency,
      inputmode: "decimal",
      hint: worth && t("c-return-worth", { amount: sum(worth.amount, currency) }),
      value: text,
      onInput: (/** @type {any} */ input) => setTyped(input.target.value),
      wide: true,
    },
    { ...reasonField(), required: false },
    Boolean(mayBlock) && { name: "block", type: "checkbox", label: t("c-keep-off-sale") },
  ];
  const amount = shown ? sum(shown, currency) : "";
  const way = t(paid.data?.in_person ? "c-return-by-hand" : "c-return-online", { amount });
  const after = html`
    ${amount && (quote.data?.refund_warning
      ? html`<${RefundWarning} options=${quote.data} />`
      : html`<p>${way}</p>`)}
    <${Failure} error=${quote.error ?? paid.error} retry=${() => (quote.reload(), paid.reload())} />
  `;
  const other = shown === 0 ? "c-return-for-nothing" : "c-refund-now";
  return html`
    <${Fields}
      look="button"
      submit=${t(amount ? "c-refund-amount" : other, { amount })}
      fields=${fields}
      send=${send}
      after=${after}
    >
      <p>${t(all ? "c-return-dates-text" : "c-return-date-text", { count: tickets.length })}</p>
      ${all && html`
        <div class="checks" role="group" aria-label=${t("c-bundle-dates")}>${all.map(tick)}</div>
      `}
    <//>
  `;
}
