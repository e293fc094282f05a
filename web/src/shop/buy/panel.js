// Next to the map: what the party wants, offers that fit, the selection, and advice about it.

import { ApiError } from "../../shared/api.js";
import { money } from "../../shared/format.js";
import { ACCESSIBLE, FREE, RESTRICTED } from "../../shared/map/state.js";
import { discounted } from "../../shared/sale/code.js";
import { findOffers, keepPositions, orphans } from "../../shared/sale/offers.js";
import { t } from "../../shared/texts.js";
import { html, useId, useLayoutEffect, useMemo, useRef } from "../../vendor/preact.js";
import { usePriceList } from "../../shared/sale/map.js";
import {
  noticeText,
  numbersText,
  placesText,
  sectionText,
  Stepper,
  tierLeftText,
} from "../../shared/sale/parts.js";

/** @import { Offer, Wish } from "../../shared/sale/offers.js" */
/** @import { Sale } from "../../shared/sale/sale.js" */
/** @import { Look } from "../../shared/map/colors.js" */

/**
 * The offers for a wish. While seats are sold, those that are still good stay where they are.
 * @param {Sale} sale
 * @param {Wish} wish
 */
export function useOffers(sale, wish) {
  const shown = useMemo(
    () => ({ offers: /** @type {Offer[]} */ ([]) }),
    [wish, sale.code.opens?.code],
  );
  return useMemo(() => {
    const {
      model,
      seats: { states },
    } = sale;
    const amounts = sale.amounts(wish.quantity);
    const isGood = (/** @type {Offer} */ { seats, level }) =>
      amounts[level] <= wish.maxPrice &&
      seats.every((seat) => states[seat] === FREE) &&
      !orphans(model, states, new Set(seats)).length;
    return (shown.offers = keepPositions(
      shown.offers,
      () =>
        sale.exchange?.offers(states, amounts, wish) ?? findOffers(model, states, amounts, wish),
      isGood,
    ));
  }, [wish, sale.version]);
}

/** @param {{sale: Sale, wish: Wish, setWish: (wish: Wish) => void, isSoldOut: boolean}} props */
export function Filters({ sale, wish, setWish, isSoldOut }) {
  const id = useId();
  const prices = usePriceList(sale)
    .map(({ price }) => price)
    .slice(0, -1);
  const hasSpaces = useMemo(() => sale.model.kind.includes(ACCESSIBLE), [sale]);
  // A dynamic price may have moved away from the limit that the user chose.
  const isListed =
    wish.maxPrice === Infinity || prices.some(({ amount }) => amount === wish.maxPrice);
  if (!isListed) prices.push({ ...sale.prices.unit, amount: wish.maxPrice });
  const onCount = (/** @type {number} */ quantity) => setWish({ ...wish, quantity });
  const onPrice = (/** @type {{currentTarget: HTMLSelectElement}} */ event) =>
    setWish({ ...wish, maxPrice: Number(event.currentTarget.value) });
  return html`
    <div class="wish">
      <div class="line" hidden=${isSoldOut}>
        <span>${t("people")}</span>
        <${Stepper}
          label=${t("people")}
          value=${wish.quantity}
          min=${sale.selection.replaces?.length ?? 1}
          max=${sale.selection.limit}
          set=${onCount}
        />
      </div>
      ${prices.length > 0 && html`
        <div class="line" hidden=${isSoldOut}>
          <label for=${id}>${t("max-price")}</label>
          <select id=${id} value=${wish.maxPrice} onChange=${onPrice}>
            <option value="Infinity">${t("max-price-any")}</option>
            ${prices.map((price) => html`<option value=${price.amount}>${money(price)}</option>`)}
          </select>
        </div>
      `}
      ${hasSpaces && html`
        <label class="line">
          ${t("want-accessible")}
          <input
            type="checkbox"
            checked=${wish.accessible}
            onChange=${() => setWish({ ...wish, accessible: !wish.accessible })}
          />
        </label>
      `}
    </div>
  `;
}

/**
 * The areas that have room for a party.
 * @param {Sale} sale
 * @param {Wish} wish
 */
export const areasFor = (sale, { quantity, maxPrice, accessible }) =>
  [...sale.model.areas.entries()].filter(
    ([area, { level }]) =>
      !accessible &&
      sale.freeIn(area) >= quantity &&
      sale.amounts(quantity)[level] <= maxPrice &&
      !sale.exchange?.obstacle({ areas: new Map([[area, quantity]]) }),
  );

/**
 * @param {{
 *   sale: Sale,
 *   look: Look,
 *   wish: Wish,
 *   offers: Offer[],
 *   take: (seats: number[], areas?: Map<number, number>) => void,
 * }} props
 */
export function Offers({ sale, look, wish, offers, take }) {
  const { model, prices, selection } = sale;
  const priceText = (/** @type {number[]} */ levels) => {
    const full = prices.ofPlaces(levels);
    const price = money(discounted({ ...prices.unit, amount: Math.max(...full) }, prices.code));
    return new Set(full).size > 1 ? t("price-up-to", { price }) : price;
  };
  const isWhole = selection.quantity() === wish.quantity;
  /**
   * @param {{
   *   key: string,
   *   level: number,
   *   title: string,
   *   note: string,
   *   isOn: boolean,
   *   levels: number[],
   *   isMove?: boolean,
   *   onClick: () => void,
   * }} offer
   */
  const line = ({ key, level, title, note, isOn, levels, isMove, onClick }) => html`
    <li key=${key}>
      <button type="button" class="offer" aria-pressed=${isOn && isWhole} onClick=${onClick}>
        <i class="dot" style=${{ color: look.colors[level] }} />
        <b>${title}</b>
        <small>${note}</small>
        <span class="figures">
          <b>
            ${isMove ? t("move-free") : priceText(levels)}
          </b>
          ${!isMove && wish.quantity > 1 && prices.of(level).amount > 0 && html`
            ${" "}<small>${t("each")}</small>
          `}
        </span>
      </button>
    </li>
  `;
  const seatLines = offers.map(({ seats, level }) => {
    const places = seats.map((seat) => model.place(seat));
    const isRestricted = seats.some((seat) => model.kind[seat] === RESTRICTED);
    const note = [sectionText(places[0].section), isRestricted && t("kind-restricted")]
      .filter(Boolean)
      .join(", ");
    const isOn = seats.every((seat) => selection.chosen.has(seat));
    return line({
      key: `${seats}`,
      level,
      title: placesText(places),
      note,
      isOn,
      levels: model.levelsOf(seats),
      isMove: sale.exchange?.keepsLevels({ chosen: new Set(seats) }),
      onClick: () => take(seats),
    });
  });
  const areaLines = areasFor(sale, wish).map(([area, { name, level }]) => {
    const onClick = () => take([], new Map([[area, wish.quantity]]));
    return line({
      key: name,
      level,
      title: name,
      note: t("unreserved"),
      levels: Array(wish.quantity).fill(level),
      isMove: sale.exchange?.keepsLevels({ areas: new Map([[area, wish.quantity]]) }),
      isOn: selection.areas.get(area) === wish.quantity,
      onClick,
    });
  });
  const none = sale.exchange?.isSameEvent ? "move-no-offers" : "no-offers";
  if (seatLines.length + areaLines.length === 0)
    return html`<p class="no-offers soft">${t(none, { count: wish.quantity })}</p>`;
  return html`<ul class="offers" aria-label=${t("offers")}>${seatLines}${areaLines}</ul>`;
}

/**
 * The selected seats and places.
 * @param {{sale: Sale}} props
 */
export function Picked({ sale }) {
  const { model, prices, selection } = sale;
  if (selection.quantity() === 0) return null;
  const levels = model.levelsOf(selection.chosen, selection.areas);
  const full = prices.ofPlaces(levels);
  const isMove = sale.exchange?.keepsLevels(selection);
  const priceText = (/** @type {number} */ amount) =>
    isMove ? t("move-free") : money(discounted({ ...prices.unit, amount }, prices.code));
  const seatLine = (/** @type {number} */ seat, /** @type {number} */ at) => {
    const place = model.place(seat);
    const remove = () => (selection.toggle(seat), document.getElementById("main")?.focus());
    return html`
      <li class="line" key=${seat}>
        <span>
          <b>${placesText([place])}</b>
          <small>${sectionText(place.section)} · ${priceText(full[at])}</small>
        </span>
        <button
          type="button"
          class="plain"
          aria-label="${t("remove")}: ${placesText([place])}"
          onClick=${remove}
        >
          ${t("remove")}
        </button>
      </li>
    `;
  };
  const areaLine = (/** @type {[number, number]} */ [area, value]) => {
    const { name, level } = model.areas[area];
    const price =
      (!isMove && tierLeftText(prices, level, Math.min(sale.freeIn(area), selection.limit))) ||
      priceText(prices.fullOf(level).amount);
    return html`
      <li class="line" key=${name}>
        <span><b>${name}</b><small>${price}</small></span>
        <${Stepper}
          label=${name}
          value=${value}
          max=${sale.freeIn(area)}
          set=${(/** @type {number} */ to) => selection.setArea(area, to)}
        />
      </li>
    `;
  };
  return html`
    <div class="picked">
      <h3>${t("picked")}</h3>
      <ul>
        ${[...selection.chosen].sort((a, b) => a - b).map(seatLine)}
        ${[...selection.areas].map(areaLine)}
      </ul>
    </div>
  `;
}

/**
 * What to tell the buyer, and what they can do about it.
 * @param {Sale} sale
 * @param {(seats: number[], areas?: Map<number, number>) => void} take
 * @returns {{text: string, isUrgent?: boolean, action?: [string, () => void]} | null}
 */
export function adviceOf(sale, take) {
  const { model, selection, checkout } = sale;
  const { advice } = selection;
  if (
    checkout.ended &&
    !sale.exchange?.isOtherHold(checkout.ended) &&
    checkout.notice &&
    "id" in checkout.notice &&
    checkout.notice.id.startsWith("hold-")
  ) {
    return {
      text: `${t(checkout.notice.id)} ${t("maybe-free")}`,
      action: [t("hold-again", { count: 2 }), () => checkout.holdAgain()],
    };
  }
  const error = checkout.notice && "error" in checkout.notice && checkout.notice.error;
  if (checkout.accepted && error instanceof ApiError && error.code === "price_changed") {
    return {
      text: t("repriced-total", { total: money(checkout.accepted, { exact: true }) }),
      isUrgent: true,
      action: [t("continue"), () => checkout.holdAgain()],
    };
  }
  if (checkout.notice && "id" in checkout.notice && checkout.notice.cancel)
    return { text: noticeText(checkout.notice), action: [t("code-stop"), checkout.notice.cancel] };
  if (checkout.notice)
    return { text: noticeText(checkout.notice), isUrgent: checkout.phase !== "holding" };
  if (!advice) return null;
  const text = (/** @type {number[]} */ list) => placesText(list.map((seat) => model.place(seat)));
  const names = advice.seats.map((seat) => model.names[seat]);
  const args = {
    count: advice.seats.length,
    places: text(advice.seats),
    seats: numbersText(names),
  };
  const said = t(`advice-${advice.kind}`, args);
  const add = () =>
    advice.seats
      .filter((seat) => !selection.chosen.has(seat))
      .forEach((seat) => selection.toggle(seat, true));
  if (advice.kind === "held")
    return {
      text: said,
      action: [t("release"), () => (selection.advise(null), checkout.release())],
    };
  if (advice.kind === "wheelchair" || advice.kind === "companion")
    return { text: said, action: [t("advice-need"), add] };
  if (advice.kind !== "taken") {
    if (selection.quantity() + args.count > selection.limit)
      return { text: `${said} ${t("advice-move")}` };
    return { text: `${said} ${t("advice-take-too", args)}`, action: [t("advice-take", args), add] };
  }
  const { instead } = advice;
  if (instead.length === 0 || instead.some((seat) => sale.seats.states[seat] !== FREE)) {
    return { text: `${said} ${t("advice-choose", args)}`, isUrgent: true };
  }
  const offer = {
    count: instead.length,
    places: text(instead),
    price: money(sale.prices.total(model, instead, new Map())),
  };
  const swap = () => take(instead, selection.areas);
  return {
    text: `${said} ${t(sale.exchange ? "move-instead" : "advice-instead", offer)}`,
    isUrgent: true,
    action: [t("advice-take", offer), swap],
  };
}

/** @param {{sale: Sale, advice: NonNullable<ReturnType<typeof adviceOf>>}} props */
export function Advice({ sale, advice: { text, isUrgent, action } }) {
  const node = useRef(/** @type {HTMLElement | null} */ (null));
  const isQuestion = sale.selection.advice?.kind === "wheelchair";
  const isWaiting = action?.[1] === sale.checkout.stopWaiting;
  // A question gets the focus. The focus goes back when the advice is closed.
  useLayoutEffect(() => {
    const before = document.activeElement;
    const own = node.current;
    if (isQuestion) own?.querySelector("button")?.focus();
    return () => {
      const isLost =
        own?.contains(document.activeElement) || document.activeElement === document.body;
      if (isLost && before instanceof HTMLElement) queueMicrotask(() => before.focus());
    };
  }, [isQuestion]);
  return html`
    <div class="advice" ref=${node}>
      <p role="alert" class=${isUrgent ? "signal" : ""}>${text}</p>
      <div>
        ${action && html`
          <button type="button" class="link" onClick=${action[1]}>${action[0]}</button>
        `}
        ${!isWaiting && html`
          <button type="button" class="plain" onClick=${() => sale.selection.advise(null)}>
            ${t(action ? "dismiss" : "got-it")}
          </button>
        `}
      </div>
    </div>
  `;
}
