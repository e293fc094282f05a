// Choosing seats: the map fills the screen, with offers next to it and one bar to continue. Nothing
// on this page changes the map's size.

import { exchangedTickets, withExchange } from "../shared/exchange.js";
import { startText, venueText } from "../shared/format.js";
import { darkMode, lookOf, ownColors } from "../shared/map/colors.js";
import { useEvent, useHasOffer, useTitle } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure, Lazy } from "../shared/ui.js";
import { html, useLayoutEffect, useRef, useState } from "../vendor/preact.js";
import { Bar, loadExchange, useSale } from "./buy/bar.js";
import { CodeEntry, useCode } from "../shared/sale/code-entry.js";
import { MapCanvas, MapFoot } from "../shared/sale/map.js";
import { Advice, adviceOf, areasFor, Filters, Offers, Picked, useOffers } from "./buy/panel.js";
import { Kept, useRedraw } from "../shared/sale/parts.js";

/** @import { OldTickets } from "../shared/sale/exchange.js" */
/** @import { Sale } from "../shared/sale/sale.js" */
/** @import { Wish } from "../shared/sale/offers.js" */

export const assets = ["shared/sale/buy.css", "buy.ftl"];
export const isBare = () => true;

const DARK = darkMode();

/** @param {import("../types.js").ViewProps} props */
export default function Seats({ params }) {
  const code = useCode(params.id);
  const found = useEvent(params.id);
  const page = (/** @type {object} */ props) => html`
    <${Page} id=${params.id} found=${found} code=${code} ...${props} />
  `;
  if (!found.data || exchangedTickets().length === 0) return page({});
  return html`
    <${Lazy}
      load=${loadExchange}
      name="WithOldTickets"
      event=${found.data}
      draw=${(/** @type {OldTickets} */ old) => page({ old, key: "exchange" })}
      frame=${(/** @type {unknown} */ instead) => page({ instead })}
    />
  `;
}

/**
 * @param {{
 *   id: string,
 *   found: ReturnType<typeof useEvent>,
 *   code: Sale["code"],
 *   old?: OldTickets,
 *   instead?: unknown,
 * }} props `instead` takes the place of the sale
 */
function Page({ id, found: { data: event, error, reload }, code, old, instead }) {
  const { sale, error: saleError, load } = useSale(instead ? undefined : event, code, old);
  const [isList, setIsList] = useState(false);
  const title = t(event?.sale?.seats ? "seats-title" : "choose-tickets");
  useTitle(event && `${title}: ${event.name}`);
  const hasMap = sale !== undefined && sale.model.count > 0 && event?.sale?.seats !== 0;
  return html`
    <div class="picker">
      <header class="buy-top">
        <h1>${event?.name ?? title}</h1>
        <p class="soft">${event && `${startText(event)}, ${venueText(event.venue)}`}</p>
        ${hasMap && html`
          <button type="button" class="plain" onClick=${() => setIsList(!isList)}>
            ${t(isList ? "show-map" : "show-list")}
          </button>
        `}
        <a class="plain" href=${withExchange(`/e/${id}`)}>${t("close")}</a>
      </header>
      <main
        id="main"
        tabindex="-1"
        class=${hasMap ? "" : "without-map"}
        aria-busy=${!sale && !error && !saleError && !instead}
      >
        ${instead}
        ${hasMap && html`<${Picker} sale=${sale} isList=${isList} />`}
        ${sale && !hasMap && html`
          <${Lazy}
            load=${() => import("./buy/areas.js")}
            name="Areas"
            event=${event}
            code=${code}
            old=${old}
          />
          <${CodeEntry} code=${code} event=${event} />
        `}
        ${!sale && html`
          <${Failure} error=${event ? saleError : error} retry=${event ? load : reload} />
        `}
      </main>
    </div>
  `;
}

/**
 * The map's colours, which follow the prices, the wish and the device's dark mode.
 * @param {Sale} sale
 * @param {Wish} wish
 */
function useLook(sale, { maxPrice }) {
  const redraw = useRedraw();
  useLayoutEffect(() => {
    DARK.addEventListener("change", redraw);
    return () => DARK.removeEventListener("change", redraw);
  }, []);
  const amounts = sale.amounts();
  return {
    ...lookOf(amounts, ownColors(sale.model.levels)),
    dimmed: amounts.map((amount) => amount > maxPrice),
  };
}

/** @param {{sale: Sale, isList: boolean}} props */
function Picker({ sale, isList }) {
  const { selection, event } = sale;
  const [wish, setWish] = useState(() => ({
    quantity: selection.replaces?.length ?? (selection.quantity() || Math.min(2, selection.limit)),
    maxPrice: Infinity,
    accessible: false,
    seed: event.sale?.queue ? Math.random() : 0,
  }));
  const [isOpen, setIsOpen] = useState(false);
  const control = useRef(/** @type {import("../shared/map/input.js").MapInput | null} */ (null));
  const look = useLook(sale, wish);
  const offers = useOffers(sale, wish);
  const take = (
    /** @type {number[]} */ seats,
    /** @type {Map<number, number> | undefined} */ areas,
  ) => {
    selection.take(seats, areas);
    setIsOpen(false);
    if (!isList) control.current?.showSeats([...selection.chosen]);
  };
  const hasOffer = useHasOffer(event) && !sale.checkout.hold;
  // A phone shows the offer only in the open panel.
  useLayoutEffect(() => void (hasOffer && setIsOpen(true)), [hasOffer]);
  const advice = adviceOf(sale, take);
  const isSoldOut = sale.isSoldOut() && !wish.accessible && !sale.checkout.hold && !sale.allocated;
  const { quantity, accessible, maxPrice } = wish;
  const isKept = Boolean(sale.keptUntil());
  const none = t(isKept ? "sale-none-now" : "sale-sold-out");
  const split =
    !isSoldOut && !accessible && quantity > 1 && offers.length + areasFor(sale, wish).length === 0;
  // The server compares full prices.
  const affordable = sale
    .amounts(quantity)
    .map((amount, level) => (amount <= maxPrice ? sale.prices.highest(level, quantity) : 0));
  const best = {
    quantity,
    accessible,
    split,
    max_price: maxPrice < Infinity ? Math.max(maxPrice, ...affordable) : undefined,
  };
  const onKeyDown = (/** @type {KeyboardEvent} */ { key }) => key === "Escape" && setIsOpen(false);
  // The open panel lies over the map and the list.
  const onFocusOut = (/** @type {{relatedTarget: Element | null}} */ { relatedTarget }) =>
    relatedTarget?.closest(".plan, .seat-list, .buy-top") && setIsOpen(false);
  return html`
    <div class="plan" hidden=${isList}>
      <div class="map-box" onPointerDown=${() => setIsOpen(false)}>
        <${MapCanvas} sale=${sale} look=${look} control=${control} />
      </div>
      <${MapFoot} sale=${sale} look=${look} control=${control} />
    </div>
    ${isList && html`
      <${Lazy} load=${() => import("./buy/list.js")} name="SeatList" sale=${sale} look=${look} />
    `}
    <div class="side" onFocusOut=${onFocusOut}>
      <section class=${isOpen ? "panel is-open" : "panel"} onKeyDown=${onKeyDown}>
        <div class="panel-head">
          <h2>${isSoldOut ? none : t("together", { count: quantity })}</h2>
          <button
            type="button"
            class="link"
            aria-expanded=${isOpen}
            onClick=${() => setIsOpen(!isOpen)}
          >
            ${t(isOpen ? "done" : isSoldOut ? "wait-title" : "change")}
          </button>
        </div>
        ${isSoldOut && isKept && html`<${Kept} event=${event} />`}
        ${(isSoldOut || hasOffer) && html`
          <${Lazy} load=${() => import("./buy/waitlist.js")} name="Waitlist" event=${event} />
        `}
        <${Filters} sale=${sale} wish=${wish} setWish=${setWish} isSoldOut=${isSoldOut} />
        ${!isSoldOut && html`
          <${Offers} sale=${sale} look=${look} wish=${wish} offers=${offers} take=${take} />
        `}
        <${Picked} sale=${sale} />
      </section>
      ${advice && html`<${Advice} sale=${sale} advice=${advice} />`}
      <${Bar} sale=${sale} best=${best} />
    </div>
  `;
}
