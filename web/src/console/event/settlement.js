// What an event has earned for its artist: the net without the booking fee and debts, and the
// shares that subscribers paid for this date.

import { count, money } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { useRead } from "../data.js";
import { Figures, sum, Table } from "../parts.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {Schema<"SalesReport">} Report */

const REFRESH_MS = 30_000;

/**
 * Whether an event charges a fee, or has earned one on any day.
 * @param {FullEvent} event
 * @param {Report} report
 */
export const hasBookingFee = (event, report) =>
  Boolean(event.booking_fee) || report.by_day.some(({ takings }) => takings.booking_fee);

/**
 * Nothing for an event without a fee, subscribers or debts.
 * @param {{event: FullEvent, report: Report}} props
 */
export function Settlement({ event, report }) {
  const hasSubscribers = report.by_payment.some(({ key }) => key === "bundle");
  /** @type {import("../data.js").Read<Schema<"Shares">>} */
  const shares = useRead(hasSubscribers ? `/event/${event.id}/shares` : null, REFRESH_MS);
  const hasFee = hasBookingFee(event, report);
  const { currency, settlement } = report;
  const { owed, written_off: writtenOff } = settlement;
  const hasDebts = owed + writtenOff > 0;
  if (!hasFee && !hasSubscribers && !hasDebts) return null;

  const figure = (
    /** @type {string} */ label,
    /** @type {number} */ amount,
    /** @type {number} */ tax,
  ) => [label, sum(amount, currency), tax !== 0 && t("c-with-tax", { amount: sum(tax, currency) })];
  const { booking_fee: fee, booking_fee_tax: feeTax } = settlement;
  const { artist_share: rest, artist_share_tax: restTax } = settlement;
  const bundles = shares.error ? [] : (shares.data?.bundles ?? []);
  const lines = bundles.filter(({ tickets, earned }) => tickets || earned?.amount);
  const earned = lines.reduce((total, line) => total + (line.earned?.amount ?? 0), 0);
  const earnedTax = lines.reduce((total, line) => total + (line.earned_tax?.amount ?? 0), 0);
  const figures = [
    hasFee && figure(t("c-fold-fee"), fee, feeTax),
    (hasFee || hasDebts) && figure(t("c-artist-share"), rest, restTax),
    owed > 0 && figure(t("c-settlement-owed"), owed, 0),
    writtenOff > 0 && figure(t("c-settlement-written-off"), writtenOff, 0),
    lines.length > 0 && figure(t("c-subscriber-shares"), earned, earnedTax),
    lines.length > 0 && figure(t("c-with-subscribers"), rest + earned, restTax + earnedTax),
  ].filter((one) => one !== false);
  if (figures.length === 0 && !shares.error) return null;

  const texts = [
    hasFee && t("c-settlement-fee"),
    hasDebts && t("c-settlement-debts"),
    hasDebts && hasFee && t("c-settlement-debts-fee"),
    hasSubscribers && t("c-settlement-shares"),
  ];
  return html`
    <section class="stack">
      <div>
        <h2>${t("c-settlement")}</h2>
        <p class="soft">${texts.filter(Boolean).join(" ")}</p>
      </div>
      ${figures.length > 0 && html`<${Figures} items=${figures} />`}
      ${lines.length > 0 && html`<${Bundles} lines=${lines} />`}
      <${Failure} error=${shares.error && t("c-shares-failed")} retry=${shares.reload} />
    </section>
  `;
}

/** @param {{lines: Schema<"ShareLine">[]}} props */
function Bundles({ lines }) {
  const head = [t("c-bundle"), t("nav-tickets"), t("c-subscriber-shares"), t("c-tax")];
  const rows = lines.map(({ event, name, tickets = 0, earned, earned_tax: tax }) => [
    html`<a class="row-link" href="/console/e/${event}">${name}</a>`,
    count(tickets),
    money(earned, { exact: true }),
    money(tax, { exact: true }),
  ]);
  const label = t("c-subscriber-shares");
  return html`<${Table} label=${label} main=${0} head=${head} right=${[1, 2, 3]} rows=${rows} />`;
}
