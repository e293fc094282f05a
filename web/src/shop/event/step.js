// The one next step on an event's page: choose seats, pick a number of tickets, wait for the sale,
// queue, or join the waiting list.

import { withExchange } from "../../shared/exchange.js";
import {
  countdown,
  isOver,
  isPresale,
  longDeadline,
  saleNote,
  saleState,
} from "../../shared/format.js";
import { CodeEntry, proofUrl } from "../../shared/sale/code-entry.js";
import { Kept } from "../../shared/sale/parts.js";
import { useHasOffer, useNow } from "../../shared/shop.js";
import { deviceStore, queuePlace, stored } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Lazy } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";

/** @import { OldTickets } from "../../shared/sale/exchange.js" */
/** @import { FullEvent } from "../../types.js" */
/** @import { ComponentChildren } from "../../vendor/preact.js" */

const DAY = 86_400;

/**
 * Whether the waiting page has let this device in, and its time is not over.
 * @param {string} event
 * @param {number} now
 */
const hasEntered = (event, now) =>
  Date.parse(stored(deviceStore, queuePlace(event)).session?.until) > now;

/**
 * @param {{
 *   event: FullEvent,
 *   code: import("../../shared/sale/code.js").Code,
 *   old?: OldTickets,
 *   onPrices: (amounts: number[]) => void,
 *   children: ComponentChildren,
 * }} props `children` is the list of prices
 */
export function NextStep({ event, code, old, onPrices, children: prices }) {
  const now = useNow();
  const hasOffer = useHasOffer(event);
  const { id, sale } = event;
  const state = event.state === "cancelled" ? "cancelled" : (saleState(event, now) ?? "published");
  const mustQueue = sale?.queue && !hasEntered(id, now);
  const queue = html`
    <a class="button wide" href=${withExchange(`/event/${id}/wait`)}>${t("join-queue")}</a>
    <p class="hint">${t("about-queue")}</p>
  `;
  const choose = html`
    <a class="button wide" href=${withExchange(`/e/${id}/seats`)}>
      ${t(event.sale?.seats === 0 ? "choose-tickets" : "choose-seats")}
    </a>
  `;
  const note = saleNote(event, now);
  const entry = html`
    <${CodeEntry} key="code" code=${code} event=${event} isOpen=${isPresale(event, now)} />
  `;

  // Seats can also change before the opening, or within an allocation of a sold-out event.
  if (old?.event.id === id && old.options.seats_changeable) return html`${choose} ${prices}`;
  const waitlist = html`
    <${Lazy}
      key="waitlist"
      load=${() => import("../buy/waitlist.js")}
      name="Waitlist"
      event=${event}
    />
  `;
  if (hasOffer && !old) return html`${waitlist} ${prices}`;
  if (state === "cancelled" || state === "closed") {
    const next = state === "closed" && isOver(event, now) ? "over" : state;
    const singles = next === "closed" && event.bundle && t("next-single-dates");
    return html`
      <h2>${note?.text}</h2>
      ${next === "cancelled" && event.bundle && html`<p>${t("bundle-cancelled")}</p>`}
      <p>${t(`next-${next}`)} ${singles}</p>
      <a class="button wide" href="/">${t("all-events")}</a>
    `;
  }
  if (state === "scheduled" && code.opens?.presale) {
    const mustProve = code.opens.identities && !stored(deviceStore, queuePlace(id)).pass;
    const href = mustProve ? proofUrl(code) : withExchange(`/e/${id}/seats`);
    return html`
      <h2>${t("sale-presale")}</h2>
      ${code.available === 0
        ? mustQueue && queue
        : html`<a class="button wide" href=${href}>${t("presale-buy")}</a>`}
      ${entry} ${prices}
    `;
  }
  if (state === "scheduled" && event.on_sale_at) {
    const { seconds, text } = countdown(Date.parse(event.on_sale_at), now);
    return html`
      <h2 class="figures">
        ${seconds > 2 * DAY
          ? t("opens-in-days", { days: Math.round(seconds / DAY) })
          : t("opens-in", { time: text })}
      </h2>
      <p>${t("opens-at", { date: longDeadline(event.on_sale_at, event.time_zone) })}</p>
      ${!code.error?.problem.from && html`
        <${Presale} event=${event} now=${now} hasCode=${Boolean(code.opens)} />
      `}
      ${(isPresale(event, now) || mustQueue || code.text) && entry}
      ${mustQueue && queue} ${prices}
    `;
  }
  if (state !== "on_sale")
    return html`
      <h2>${note?.text}</h2>
      <p>${t(`next-${state}`)}</p>
      ${mustQueue && queue} ${code.text && entry} ${prices}
    `;
  if (sale?.seats === 0 && !mustQueue)
    return html`
      <${Lazy}
        key="areas"
        load=${() => import("../buy/areas.js")}
        name="Areas"
        event=${event}
        old=${old}
        code=${code}
        onPrices=${onPrices}
      />
      ${entry}
    `;
  if (sale?.available === 0 && !code.available) {
    return html`
      <h2>${note?.text}</h2>
      <${Kept} event=${event} />
      ${waitlist} ${entry} ${prices}
    `;
  }
  // The page lists the other dates of a run, which may have plenty of seats.
  const warning =
    !code.available && note && (event.series ? t("date-note", { note: note.text }) : note.text);
  return html`
    ${mustQueue ? queue : choose}
    ${warning && html`<p class="signal"><b>${warning}</b></p>`} ${entry} ${prices}
  `;
}

/** @param {{event: FullEvent, now: number, hasCode: boolean}} props */
function Presale({ event, now, hasCode }) {
  const from = event.sale?.presale?.from ?? "";
  if (Date.parse(from) > now)
    return html`<p>${t("presale-from", { date: longDeadline(from, event.time_zone) })}</p>`;
  if (!isPresale(event, now)) return null;
  return html`<p>${t(hasCode ? "presale-needs-code" : "presale-now")}</p>`;
}
