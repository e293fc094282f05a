// The page of one event: what it is, what it costs, and the one next step.

import { ApiError } from "../api.js";
import { isOver, longDate, money, refundText, shortDate, timeOf, venueText } from "../format.js";
import { Band } from "../poster.js";
import { api, session, useEvent, useGet, useInterval, useTitle, useUser } from "../shop.js";
import { t } from "../texts.js";
import { Failure, Lazy } from "../ui.js";
import { html } from "../vendor/preact.js";
import { NextStep } from "./event/step.js";

/** @import { FullEvent, Schema, ViewProps } from "../types.js" */

export const assets = ["views/event/event.css", "event.ftl"];

/** How often prices and the state of the sale are read again, in milliseconds. */
const REFRESH = 5000;

/** @param {ViewProps} props */
export default function Event({ params }) {
  const { data: event, error, reload } = useEvent(params.id);
  // An ended sale shows no prices, and an archived event has none.
  const hasPrices = event?.sale && !["closed", "cancelled"].includes(event.sale.state);
  /** @type {ReturnType<typeof useGet<Schema<"Prices">>>} */
  const prices = useGet(hasPrices ? `/event/${params.id}/price` : null);
  useInterval(() => void (document.hidden || (reload(), event?.moving_prices && prices.reload())), event ? REFRESH : null);
  useTitle(event?.name);
  useUser();
  if (!event) return error ? html`<${Missing} error=${error} retry=${reload} />` : html`<div class="band"></div>`;
  const levels = prices.data?.levels ?? [];
  const moving = levels.filter(({ floor, ceiling }) => floor.amount < ceiling.amount);
  return html`<article class="event">
    <${Band} event=${event}>
      <p class="band-facts"><b>${longDate(event.starts_at, event.time_zone)}</b> ${venueText(event.venue)}</p>
    <//>
    <div class="page event-body">
      <section class="event-buy" aria-label=${t("nav-tickets")}>
        ${event.status === "postponed" && event.previous_start && !isOver(event, api.now()) &&
        html`<p class="notice">${t("moved-from", { date: longDate(event.previous_start, event.time_zone) })}</p>`}
        <${NextStep} event=${event}><${Levels} levels=${levels} /><//>
        ${session.isStaff && html`<p><a class="link" href="/console/e/${event.id}">${t("manage-event")}</a></p>`}
      </section>
      <div class="event-about">
        ${event.description && html`<div class="description">${event.description.split(/\n\s*\n/).map((text) => html`<p>${text}</p>`)}</div>`}
        ${moving.length > 0 && html`<${Lazy} load=${() => import("./event/history.js")} name="PriceHistory" event=${event.id} levels=${moving} />`}
        <${Facts} event=${event} />
        ${event.images.length > 1 &&
        html`<div class="gallery">${event.images.slice(1).map(({ url }) => html`<img src="${url}?width=640" alt="" loading="lazy" />`)}</div>`}
      </div>
    </div>
  </article>`;
}

/** @param {{error: Error, retry: () => void}} props */
function Missing({ error, retry }) {
  const isGone = error instanceof ApiError && error.status === 404;
  return html`<div class="page empty">
    <h1>${t(isGone ? "no-such-event" : navigator.onLine ? "unavailable" : "offline")}</h1>
    ${!isGone && html`<${Failure} error=${error} retry=${retry} />`}
    <p><a class="button" href=${isGone ? "/" : "/tickets"}>${t(isGone ? "all-events" : "show-tickets")}</a></p>
  </div>`;
}

/** @param {{levels: Schema<"LevelPrice">[]}} props */
function Levels({ levels }) {
  const lines = [...levels].sort((a, b) => b.price.amount - a.price.amount).map(({ level, name, price, floor, ceiling, free, taken }) => {
    const range = floor.amount < ceiling.amount && t("price-range", { floor: money(floor), ceiling: money(ceiling) });
    const note = free === 0 && taken > 0 ? t("sale-sold-out") : range;
    return html`<li key=${level}><span>${name}${note && html`<small class="soft">${note}</small>`}</span> <b class="figures">${money(price)}</b></li>`;
  });
  return html`<ul class="levels">${lines}</ul>`;
}

/** @param {{event: FullEvent}} props */
function Facts({ event }) {
  const { entry, venue, organiser, time_zone: zone } = event;
  const sameDay = (/** @type {string} */ at) => Math.abs(Date.parse(at) - Date.parse(event.starts_at)) < 12 * 3_600_000;
  const time = (/** @type {string} */ at) => (sameDay(at) ? timeOf(at, zone) : shortDate(at, zone));
  const transfers = entry.transfer_until ? t("transfer-until", { date: shortDate(entry.transfer_until, zone) }) : t("transfer-free");
  const isComing = event.status !== "cancelled" && !isOver(event, api.now());
  const calendar = isComing && html`<a class="link" href="/event/${event.id}.ics">${t("add-to-calendar")}</a>`;
  const facts = {
    performers: event.performers.length > 0 && event.performers.map(({ name }) => html`<a class="performer" href="/search?q=${encodeURIComponent(name)}">${name}</a>`),
    doors: time(entry.doors_open_at),
    starts: html`${shortDate(event.starts_at, zone)} ${calendar}`,
    ends: event.ends_at && t("about-time", { time: time(event.ends_at) }),
    venue: html`${venue.name}<br />${venue.address ?? venue.city}`,
    age: event.min_age && t("min-age", { age: event.min_age }),
    limit: isComing && event.per_user_limit > 0 && t("per-person", { count: event.per_user_limit }),
    refunds: isComing && event.prices.some(({ amount }) => amount > 0) && refundText(event.refunds, zone, api.now()),
    transfer: isComing && (entry.transfer ? transfers : t("transfer-never")),
    organiser: organiser && html`${organiser.name}<br /><a class="link" href="mailto:${organiser.email}">${organiser.email}</a>`,
  };
  return html`<section>
    <h2>${t("good-to-know")}</h2>
    <dl class="facts">${Object.entries(facts).map(([name, value]) => (value ? html`<dt>${t(`fact-${name}`)}</dt><dd>${value}</dd>` : null))}</dl>
  </section>`;
}
