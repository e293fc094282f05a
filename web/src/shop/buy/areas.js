// Tickets for an event without seats: a stepper for each area.

import { areaText, money } from "../../shared/format.js";
import { useHasOffer } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, Lazy } from "../../shared/ui.js";
import { html, useLayoutEffect } from "../../vendor/preact.js";
import { Bar, useSale } from "./bar.js";
import { Kept, Message, noneFreeText, Stepper, tierLeftText } from "../../shared/sale/parts.js";

/** @import { OldTickets } from "../../shared/sale/exchange.js" */

export const assets = ["shared/sale/buy.css", "buy.ftl"];

/** With this many places or fewer, an area says how many are left. */
const FEW = 20;

/**
 * @param {{
 *   event: import("../../types.js").FullEvent,
 *   code: import("../../shared/sale/code.js").Code,
 *   old?: OldTickets,
 *   onPrices?: (amounts: number[]) => void,
 * }} props `onPrices` gets the live prices by level, in minor units, and none once they end
 */
export function Areas({ event, code, old, onPrices }) {
  const { sale, error, load } = useSale(event, code, old);
  const hasOffer = useHasOffer(event);
  const amounts = sale?.prices.list.map(({ price }) => price.amount) ?? [];
  useLayoutEffect(() => {
    onPrices?.(amounts);
    return () => onPrices?.([]);
  }, [amounts.join()]);
  if (!sale) return html`<div class="areas"><${Failure} error=${error} retry=${load} /></div>`;
  const { model, selection, checkout, prices } = sale;
  const waitlist = html`
    <${Lazy} load=${() => import("./waitlist.js")} name="Waitlist" event=${event} />
  `;
  if (sale.isSoldOut() && !sale.allocated && !checkout.hold && selection.quantity() === 0) {
    const until = sale.keptUntil();
    return html`
      <div class="areas">
        <h2>${noneFreeText(sale, until)}</h2>
        ${until && html`<${Kept} event=${event} />`} ${waitlist}
      </div>
    `;
  }
  const line = (
    /** @type {import("../../shared/map/model.js").Area} */ { name, level },
    /** @type {number} */ area,
  ) => {
    const free = sale.freeIn(area);
    if (free === 0 && sale.unused.has(name)) return null;
    const value = selection.areas.get(area) ?? 0;
    const set = (/** @type {number} */ quantity) => selection.setArea(area, quantity);
    const note =
      free === 0
        ? noneFreeText(sale, sale.keptInArea(area))
        : free <= FEW && html`<span class="signal">${t("sale-few", { count: free })}</span>`;
    const price =
      tierLeftText(prices, level, Math.min(free, selection.limit)) || money(prices.of(level));
    return html`
      <li class="line">
        <span>
          <b>${areaText(name)}</b>
          <small class="figures">${price}${note && html`, ${note}`}</small>
        </span>
        <${Stepper}
          label=${areaText(name)}
          value=${value}
          max=${checkout.hold ? 0 : free}
          set=${set}
        />
      </li>
    `;
  };
  return html`
    <div class="areas">
      ${hasOffer && !old && !checkout.hold && waitlist}
      <ul>${model.areas.map(line)}</ul>
      <${Message} notice=${checkout.notice} />
      <${Bar} sale=${sale} />
    </div>
  `;
}
