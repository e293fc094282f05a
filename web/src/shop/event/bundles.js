// Bundles on the pages of events: a date offers its bundles, and a bundle lists its dates.

import { money, movedText, shortDeadline, startText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { html } from "../../vendor/preact.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/** @param {{event: FullEvent}} props */
export function BundleOffers({ event: { bundles = [], time_zone: zone } }) {
  return html`
    <section class="bundle-offers">
      <h2>${t("bundle-offers")}</h2>
      ${bundles.map((offer) => html`
        <a key=${offer.id} href="/e/${offer.id}">
          <b>${offer.name}</b>${" "}
          <span>${t("count-dates", { count: offer.date_count })} · ${offerText(offer, zone)}</span>
        </a>
      `)}
    </section>
  `;
}

/**
 * The price, or why the bundle cannot be bought now.
 * @param {Schema<"BundleOffer">} offer
 * @param {string} zone
 */
function offerText({ sale, sold_out: isSoldOut, on_sale_at: opens, from_price: price }, zone) {
  if (sale === "scheduled" && opens) return t("sale-opens", { date: shortDeadline(opens, zone) });
  if (sale !== "on_sale") return t(sale === "paused" ? "sale-paused" : "sale-later");
  if (isSoldOut || !price) return t("sale-sold-out");
  return t("price-from", { price: money(price, { exact: price.amount === 0 }) });
}

/** @param {{event: FullEvent}} props */
export function IncludedDates({ event }) {
  const line = (/** @type {Schema<"IncludedDate">} */ date) => html`
    <li key=${date.id}>
      <span class="figures">
        ${date.state === "cancelled"
          ? html`<s>${startText(date)}</s> <b class="signal">${t("sale-cancelled")}</b>`
          : startText(date) + movedText(date)}
      </span>${" "}
      <a href="/e/${date.id}">
        <b>${date.name}</b>${date.venue !== event.venue.id && `, ${date.venue_name}`}
      </a>
    </li>
  `;
  return html`
    <section class="included-dates">
      <h2>${t("bundle-included")}</h2>
      <ol>${event.bundle?.dates.map(line)}</ol>
    </section>
  `;
}
