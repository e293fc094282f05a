// The page of one event: what it is, what it costs, and the one next step.

import { ApiError } from "../shared/api.js";
import { exchangedTickets } from "../shared/exchange.js";
import {
  bundleRefundText,
  bundleText,
  cancelledDatesText,
  exchangeText,
  isOver,
  isUndated,
  listOf,
  longDate,
  longDeadline,
  money,
  reentryText,
  refundText,
  shortDate,
  shortDeadline,
  startText,
  timeOf,
  venueText,
} from "../shared/format.js";
import { Band } from "../shared/poster.js";
import { Announcement, Paragraphs } from "../shared/prose.js";
import { reservationLink } from "../shared/router.js";
import { discounted } from "../shared/sale/code.js";
import { useCode } from "../shared/sale/code-entry.js";
import { Kept } from "../shared/sale/parts.js";
import { api, session, useEvent, useGet, useInterval, useTitle, useUser } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure, Lazy } from "../shared/ui.js";
import { html, useEffect, useState } from "../vendor/preact.js";
import { Dates } from "./event/dates.js";
import { atOpening, atPrice, isMoving } from "./event/levels.js";
import { NextStep } from "./event/step.js";

/** @import { Code } from "../shared/sale/code.js" */
/** @import { OldTickets } from "../shared/sale/exchange.js" */
/** @import { FullEvent, Schema, ViewProps } from "../types.js" */

export const assets = ["shop/event/event.css", "event.ftl"];

/** How often prices and the state of the sale are read again, in milliseconds. */
const REFRESH = 5000;

const loadBundles = () => import("./event/bundles.js");

/** @param {ViewProps} props */
export default function Event({ params, fragment }) {
  const link = /^reservation(=|$)/.test(fragment) && reservationLink(params.id);
  const { data: event, error, reload } = useEvent(params.id);
  const code = useCode(params.id);
  // An ended sale shows no prices, and an archived event has none.
  const hasPrices = event?.sale && !["closed", "cancelled"].includes(event.sale.state);
  /** @type {ReturnType<typeof useGet<Schema<"Prices">>>} */
  const prices = useGet(hasPrices ? `/event/${params.id}/price` : null);
  useInterval(
    () => void (document.hidden || (reload(), event?.dynamic_pricing && prices.reload())),
    event ? REFRESH : null,
  );
  // The organiser can correct a fixed price, too.
  const isOutdated = prices.data?.levels.some(
    (one) => (one.opening_price ?? one.price.amount) !== event?.prices[one.level]?.amount,
  );
  useEffect(() => void (isOutdated && prices.reload()), [event]);
  // An event without seats is sold on this page, at the prices of the live map.
  const [live, setLive] = useState(/** @type {number[]} */ ([]));
  useTitle(event?.name);
  useUser();
  if (!event)
    return error
      ? html`<${Missing} error=${error} retry=${reload} />`
      : html`<div class="band"></div>`;
  const isEarly = code.opens?.presale || link;
  // A plan may have levels that no seat uses.
  const listed = (prices.data?.levels ?? []).map((one) =>
    atPrice(isEarly ? one : atOpening(one, event.on_sale_at), live[one.level]),
  );
  const used = listed.filter(({ free, taken }) => free + taken > 0);
  const levels = used.length > 0 && !code.opens?.allocation ? used : listed;
  const moving = levels.filter(isMoving);
  const corrected = levels.filter((level) => !isMoving(level) && level.version > 0);
  const offersBundles =
    event.bundles && event.state !== "cancelled" && !link && exchangedTickets().length === 0;
  return html`
    <article class=${link ? "event is-reserved" : "event"}>
      <${Band} event=${event}>
        <p class="band-facts"><b>${startText(event, longDate)}</b> ${venueText(event.venue)}</p>
      <//>
      <div class="page event-body">
        ${event.series && !link && html`<${Dates} key=${event.series} event=${event} />`}
        <section class="event-buy" aria-label=${t("nav-tickets")}>
          ${isUndated(event) && html`
            <p class="notice">
              ${t("moved-open", { date: longDate(event.starts_at, event.time_zone) })}
            </p>
          `}
          ${event.state === "postponed" &&
            !isUndated(event) &&
            event.previous_start &&
            !isOver(event, api.now()) && html`
              <p class="notice">
                ${t("moved-from", { date: longDate(event.previous_start, event.time_zone) })}
              </p>
            `}
          <${Announcement} text=${event.announcement} />
          ${hasPrices && cancelledDatesText(event) && html`
            <p class="notice">${cancelledDatesText(event)}</p>
          `}
          ${link
            ? html`
                <${Lazy}
                  key="reservation ${link.token}"
                  load=${() => import("./buy/reservation.js")}
                  name="Reservation"
                  event=${event}
                />
              `
            : html`<${Step} event=${event} code=${code} levels=${levels} onPrices=${setLive} />`}
          ${hasPrices && event.bundle && html`<p>${bundleText(event)}</p>`}
          ${hasPrices && html`<${Types} event=${event} />`}
          ${offersBundles && html`
            <${Lazy} key="offers" load=${loadBundles} name="BundleOffers" event=${event} />
          `}
          ${corrected.length > 0 && html`
            <${Lazy}
              load=${() => import("./event/history.js")}
              name="Corrections"
              event=${event.id}
              levels=${corrected}
            />
          `}
          ${session.isStaff && html`
            <p><a class="link" href="/console/e/${event.id}">${t("manage-event")}</a></p>
          `}
        </section>
        <div class="event-about">
          ${event.description && html`
            <div class="description"><${Paragraphs} text=${event.description} /></div>
          `}
          ${event.bundle && html`
            <${Lazy} key="dates" load=${loadBundles} name="IncludedDates" event=${event} />
          `}
          ${moving.length > 0 && html`
            <${Lazy}
              load=${() => import("./event/history.js")}
              name="PriceHistory"
              event=${event}
              levels=${moving}
            />
          `}
          <${Facts} event=${event} />
          ${event.images.length > 1 && html`
            <div class="gallery">
              ${event.images
                .slice(1)
                .map(({ url }) => html`<img src="${url}?width=640" alt="" loading="lazy" />`)}
            </div>
          `}
        </div>
      </div>
    </article>
  `;
}

/**
 * @param {{
 *   event: FullEvent,
 *   code: Code,
 *   levels: Schema<"LevelPrice">[],
 *   onPrices: (amounts: number[]) => void,
 * }} props
 */
function Step({ event, code, levels, onPrices }) {
  const draw = (/** @type {OldTickets | undefined} */ old) => html`
    ${old && html`
      <p class="notice">
        ${t("exchanging", { count: old.tickets.length, date: startText(old.event) })}${" "}
        <a class="link" href="/tickets">${t("exchange-stop")}</a>
      </p>
    `}
    <${NextStep} event=${event} code=${code} old=${old} onPrices=${onPrices}>
      <${Levels} event=${event} levels=${levels} code=${code} />
    <//>
  `;
  if (exchangedTickets().length === 0) return draw(undefined);
  const load = () => import("./buy/exchange.js");
  return html`<${Lazy} load=${load} name="WithOldTickets" event=${event} draw=${draw} />`;
}

/** @param {{error: Error, retry: () => void}} props */
function Missing({ error, retry }) {
  const isGone = error instanceof ApiError && error.status === 404;
  return html`
    <div class="page empty">
      <h1>${t(isGone ? "no-such-event" : navigator.onLine ? "unavailable" : "offline")}</h1>
      ${!isGone && html`<${Failure} error=${error} retry=${retry} />`}
      <p>
        <a class="button" href=${isGone ? "/" : "/tickets"}>
          ${t(isGone ? "all-events" : "show-tickets")}
        </a>
      </p>
    </div>
  `;
}

/** @param {{event: FullEvent, levels: Schema<"LevelPrice">[], code: Code}} props */
function Levels({ event, code: { opens }, levels }) {
  const isGone = (/** @type {Schema<"LevelPrice">} */ { free, taken }) =>
    free === 0 && taken > 0 && !opens?.allocation;
  // This page does not know in which levels the places of a bundle are.
  const gone = t(event.sale?.lent ? "sale-none-now" : "sale-sold-out");
  const lines = [...levels]
    .sort((a, b) => b.price.amount - a.price.amount)
    .map((one) => {
      const { level, name } = one;
      const [price, floor, ceiling] = [one.price, one.floor, one.ceiling].map((full) =>
        discounted(full, opens),
      );
      const text = one.policy.type === "tiers" ? "price-range-tiers" : "price-range";
      const range = isMoving(one) && t(text, { floor: money(floor), ceiling: money(ceiling) });
      const note = isGone(one) ? gone : range;
      return html`
        <li key=${level}>
          <span>${name}${note && html`<small class="soft">${note}</small>`}</span>${" "}
          <b class="figures">${money(price)}</b>
        </li>
      `;
    });
  return html`
    <ul class="levels">${lines}</ul>
    ${Boolean(event.sale?.available) && html`<${Kept} event=${event} />`}
  `;
}

/**
 * The reductions, as the organiser has stated them. A hold has the price of each ticket.
 * @param {{event: FullEvent}} props
 */
function Types({ event: { ticket_types: types = [], prices } }) {
  const text = (/** @type {Schema<"TicketType">} */ { name, percent_bps: share, amount = 0 }) => {
    if (share) return `${name} (${t("type-off", { percent: (10_000 - share) / 100 })})`;
    const price = money({ ...prices[0], amount });
    return (
      `${name} (` +
      (prices.some((full) => full.amount < amount) ? t("price-up-to", { price }) : price) +
      ")"
    );
  };
  const reduced = types.filter(
    ({ active, percent_bps: share, amount = 0 }) =>
      active && share !== 10_000 && prices.some((full) => full.amount > amount),
  );
  return reduced.length > 0
    ? html`<p class="hint">${t("types-offered", { types: listOf(reduced.map(text)) })}</p>`
    : null;
}

/** @param {{event: FullEvent}} props */
function Facts({ event }) {
  const { bundle, entry, venue, organiser, time_zone: zone } = event;
  const sameDay = (/** @type {string} */ at) =>
    Math.abs(Date.parse(at) - Date.parse(event.starts_at)) < 12 * 3_600_000;
  const time = (/** @type {string} */ at) => (sameDay(at) ? timeOf(at, zone) : shortDate(at, zone));
  const until = entry.transfer_until;
  const hasDate = !isUndated(event);
  const transfers = until
    ? t("transfer-until", { date: shortDeadline(until, zone) })
    : t("transfer-free");
  const isComing = event.state !== "cancelled" && !isOver(event, api.now());
  const calendar =
    isComing &&
    hasDate &&
    html`<a class="link" href="/event/${event.id}.ics">${t("add-to-calendar")}</a>`;
  const isPaid = event.prices.some(({ amount }) => amount > 0);
  const salesEnd = event.sale?.state !== "closed" && event.sales_end_at;
  const facts = {
    performers:
      event.performers.length > 0 &&
      event.performers.map(
        ({ name }) => html`
          <a class="performer" href="/search?q=${encodeURIComponent(name)}">${name}</a>
        `,
      ),
    doors: entry.doors_open_at && time(entry.doors_open_at),
    dates: bundle && html`${startText(event)} ${calendar}`,
    sale: bundle && isComing && salesEnd && t("sale-until", { date: longDeadline(salesEnd, zone) }),
    starts: !bundle && html`${startText({ ...event, last_day: undefined })} ${calendar}`,
    ends: !bundle && hasDate && event.ends_at && t("about-time", { time: time(event.ends_at) }),
    reentry: isComing && reentryText(entry),
    venue: html`${venue.name}<br />${venue.address ?? venue.city}`,
    age: event.min_age && t("min-age", { age: event.min_age }),
    limit: isComing && event.per_user_limit > 0 && t("per-person", { count: event.per_user_limit }),
    refunds:
      isComing && isPaid && (bundleRefundText(event) || refundText(event.refunds, zone, api.now())),
    exchange: isComing && exchangeText(event, api.now()),
    transfer:
      isComing && (entry.transfer ? transfers : t(bundle ? "transfer-dates" : "transfer-never")),
    organiser:
      organiser &&
      html`
        ${organiser.name}
        <br />
        <a class="link" href="mailto:${organiser.email}">${organiser.email}</a>
      `,
  };
  return html`
    <section>
      <h2>${t("good-to-know")}</h2>
      <dl class="facts">
        ${Object.entries(facts).map(([name, value]) =>
          value ? html`<dt>${t(`fact-${name}`)}</dt><dd>${value}</dd>` : null,
        )}
      </dl>
    </section>
  `;
}
