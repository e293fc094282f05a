// What cancelling an event would refund, and who must pay it.

import { listOf } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { isComing } from "../bundles/parts.js";
import { read, useLoad, useRead } from "../data.js";
import { sum } from "../parts.js";
import { bundleRefunds, eventRefunds, SHARE_KINDS } from "./cancel-sums.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {{event: FullEvent, report: Schema<"SalesReport">}} Props */

/** @param {Props} props */
export const CancelRefunds = (props) =>
  html`<${props.event.bundle ? OfBundle : OfDate} ...${props} />`;

/**
 * @param {import("./cancel-sums.js").Line[]} lines
 * @param {string} currency
 */
const notices = (lines, currency, name = "") =>
  lines
    .filter(({ amount }) => amount > 0)
    .map(
      ({ text, amount }) =>
        html`<p class="notice">${t(text, { name, amount: sum(amount, currency) })}</p>`,
    );

/** @param {Schema<"SalesReport">} report */
const hasOnline = ({ by_payment: payments }) =>
  payments.some(({ key, takings }) => (key === "online" || key === "paypal") && takings.net > 0);

/** Online refunds are paid from the house's balance at the provider. */
function Balance() {
  /** @type {import("../data.js").Read<Schema<"Balance">>} */
  const { data, isFresh } = useRead("/payment/balance");
  const funds = (isFresh && data?.available) || [];
  const amount = listOf(funds.map((line) => sum(line.amount, line.currency)));
  return html`
    <p class="notice">
      ${funds.length > 0 && t("c-balance", { amount })}${" "}${t("c-balance-text")}
    </p>
  `;
}

/** @param {Props} props */
function OfDate({ event, report }) {
  /** @type {import("../data.js").Read<Schema<"Shares">>} */
  const { data, error, reload, isFresh } = useRead(`/event/${event.id}/shares`);
  const ofBundle = (/** @type {Schema<"ShareLine">} */ line) =>
    notices(
      SHARE_KINDS.map((kind) => ({ text: `c-shares-${kind}`, amount: line[kind].amount })),
      report.currency,
      line.name,
    );
  return html`
    ${notices(eventRefunds(report, api.now()), report.currency)}
    ${isFresh && data?.bundles.map(ofBundle)}
    ${(hasOnline(report) || data?.bundles.some((line) => line.online.amount > 0)) && html`
      <${Balance} />
    `}
    <${Failure} error=${error} retry=${reload} />
    <p>${t("c-cancel-text")}</p>
  `;
}

/** @param {Props} props */
function OfBundle({ event, report }) {
  const dates = event.bundle?.dates ?? [];
  const coming = dates.filter((date) => isComing(date, api.now()));
  const { data, error, reload, isFresh } = useLoad(`shares of ${event.id}`, async (isWanted) => {
    const lines = /** @type {Schema<"ShareLine">[]} */ ([]);
    for (const { id } of coming)
      if (isWanted()) lines.push(...(await read(`/event/${id}/shares`)).bundles);
    return lines.filter((line) => line.event === event.id);
  });
  const count = coming.filter(({ state }) => state !== "cancelled").length;
  return html`
    <p>${t("c-cancel-bundle-dates", { count, played: dates.length - coming.length })}</p>
    ${isFresh && data && notices(bundleRefunds(data, report), report.currency)}
    ${hasOnline(report) && html`<${Balance} />`}
    ${!isFresh && html`<p class="soft" role="status">${t("c-takings-loading")}</p>`}
    <${Failure} error=${error} retry=${reload} />
    <p>${t("c-cancel-bundle-text")}</p>
  `;
}
