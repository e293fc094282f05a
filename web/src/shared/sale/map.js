// The seat map on the page: its canvas, the card next to the mouse, the legend
// and the zoom buttons.

import { datePart, money } from "../format.js";
import { MapInput } from "../map/input.js";
import { SeatMap } from "../map/render.js";
import { ACCESSIBLE, FREE, KINDS, STANDARD } from "../map/state.js";
import { SEAT_CLICK, View } from "../map/view.js";
import { t } from "../texts.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../../vendor/preact.js";
import { noneFreeText, placesText, sectionText } from "./parts.js";

/** @import { Sale } from "./sale.js" */
/** @import { Hit } from "../map/input.js" */
/** @import { Look } from "../map/colors.js" */

const STATES = ["free", "held", "sold", "blocked"];

/**
 * The seats that the user has selected or holds.
 * @param {Sale} sale
 */
export const ownSeats = ({ selection, checkout }) => [
  ...selection.chosen,
  ...(checkout.hold?.seats ?? []).map(({ index }) => index),
];

/**
 * A seat's price or state, and its kind: `€85, wheelchair space`.
 * @param {Sale} sale
 * @param {number} seat
 */
export function seatText(sale, seat) {
  const { model, seats, prices } = sale;
  if (sale.exchange?.ownSeats.has(seat)) return t("move-current");
  const isPriced = seats.states[seat] === FREE || ownSeats(sale).includes(seat);
  const first = isPriced
    ? money(prices.of(model.level[seat]))
    : t(`seat-${STATES[seats.states[seat]]}`);
  return model.kind[seat] > STANDARD ? `${first}, ${t(`kind-${KINDS[model.kind[seat]]}`)}` : first;
}

/**
 * @param {Sale} sale
 * @returns {import("../map/render.js").Labels}
 */
export function labelsOf(sale) {
  const { model, prices, event } = sale;
  // Formatting is too slow for each section in each frame.
  const texts = new Map();
  const levels = model.sections.map(({ first, count }) => [
    ...new Set(model.level.slice(first, first + count)),
  ]);
  const none = (/** @type {string} */ until) => {
    // Outside a bundle or the allocation of a code, seats may well be free.
    const isPart = sale.allocated || event.bundle;
    const day = until && datePart(until, event.time_zone, { day: "numeric", month: "short" });
    const text = day ? t("map-kept", { day }) : t("map-sold-out");
    return { level: -1, text: isPart ? t("map-unavailable") : text };
  };
  const label = (/** @type {number} */ level, /** @type {number[]} */ others = []) => {
    const price = prices.of(level);
    const hasHigher = others.some((other) => prices.of(other).amount > price.amount);
    const key = `${price.amount} ${hasHigher}`;
    if (!texts.has(key))
      texts.set(
        key,
        hasHigher
          ? t("price-from", { price: money(price, { exact: price.amount === 0 }) })
          : money(price),
      );
    return { level, text: texts.get(key) };
  };
  return {
    font: "Archivo, system-ui, sans-serif",
    focal: t(model.stage?.surrounded && event.category === "sport" ? "pitch" : "stage"),
    section: (section) =>
      sale.cheapestInSection(section) < 0
        ? none(sale.keptInSection(section))
        : label(sale.cheapestInSection(section), levels[section]),
    area: (area) =>
      sale.freeIn(area) > 0 ? label(model.areas[area].level) : none(sale.keptInArea(area)),
  };
}

/**
 * @param {{sale: Sale, look: Look, control: {current: MapInput | null}}} props `control` gets the
 *   object that moves the map
 */
export function MapCanvas({ sale, look, control }) {
  const canvas = useRef(/** @type {HTMLCanvasElement | null} */ (null));
  const [hover, setHover] = useState(
    /** @type {{hit: Hit, x: number, y: number}} */ ({ hit: { kind: "none" }, x: 0, y: 0 }),
  );
  const { model, seats, selection } = sale;
  useLayoutEffect(() => {
    if (!canvas.current) return;
    const map = new SeatMap(
      canvas.current,
      model,
      seats,
      new View(model.box, model.pitch),
      look,
      labelsOf(sale),
    );
    map.current = sale.exchange?.ownSeats ?? [];
    control.current = new MapInput(map, {
      click(hit) {
        if (hit.kind === "seat") selection.toggle(hit.seat);
        if (hit.kind !== "area") return;
        selection.setArea(
          hit.area,
          Math.min(sale.freeIn(hit.area), (selection.areas.get(hit.area) ?? 0) + 1),
        );
      },
      hover: (hit, x, y) =>
        setHover({
          hit: hit.kind === "section" && map.view.seatPixels >= SEAT_CLICK ? { kind: "none" } : hit,
          x,
          y,
        }),
    });
    const changed = (/** @type {number[]} */ list) => map.changed(list);
    sale.listeners.add(changed);
    const observer = new ResizeObserver(() => map.resize());
    observer.observe(canvas.current);
    document.fonts.ready.then(() => map.refresh());
    return () => (observer.disconnect(), void sale.listeners.delete(changed));
  }, [sale]);
  const { hit } = hover;
  useLayoutEffect(() => {
    const map = control.current?.map;
    if (!map) return;
    map.chosen = ownSeats(sale);
    map.hover = {
      seat: hit.kind === "seat" ? hit.seat : -1,
      section: hit.kind === "section" ? hit.section : -1,
    };
    map.restyle(look);
  });
  const isActive = hit.kind === "seat" ? seats.states[hit.seat] === FREE : hit.kind !== "none";
  return html`
    <canvas
      ref=${canvas}
      class=${isActive ? "map is-active" : "map"}
      tabindex="0"
      role="img"
      aria-label=${t("map-label")}
    />
    <${HoverCard} ...${{ sale, look, ...hover }} width=${control.current?.view.width ?? 0} />
  `;
}

/** @param {{sale: Sale, look: Look, hit: Hit, x: number, y: number, width: number}} props */
function HoverCard({ sale, look, hit, x, y, width }) {
  const { model, prices } = sale;
  let lines;
  if (hit.kind === "seat") {
    const section = sectionText(model.place(hit.seat).section);
    const state = look.isLent?.(hit.seat) ? t("seat-lent") : seatText(sale, hit.seat);
    lines = [placesText([model.place(hit.seat)]), `${section} · ${state}`];
  } else if (hit.kind === "section") {
    const level = sale.cheapestInSection(hit.section);
    const count = sale.seats.free[hit.section];
    const none = sale.event.bundle
      ? t("map-unavailable")
      : noneFreeText(sale, sale.keptInSection(hit.section));
    const price =
      level < 0
        ? none
        : t("free-from", {
            count,
            amount: prices.of(level).amount,
            price: money(prices.of(level)),
          });
    lines = [sectionText(model.sections[hit.section].name), price];
  } else return null;
  const style = {
    left: `${x}px`,
    top: `${y}px`,
    translate: `${-100 * (x / width)}% ${y < 90 ? "28px" : "calc(-100% - 24px)"}`,
  };
  return html`
    <p class="hover-card" style=${style} aria-hidden="true"><b>${lines[0]}</b>${lines[1]}</p>
  `;
}

/**
 * The prices of the levels that the event uses, cheapest first, each once.
 * @param {Sale} sale
 * @param {string[]} [colors] by level. With them, a price is listed once for each of its colours.
 */
export function usePriceList(sale, colors) {
  const levels = useMemo(() => sale.levels(), [sale]);
  const byAmount = new Map(
    levels.map((level) => {
      const price = sale.prices.of(level);
      return [`${price.amount} ${colors?.[level]}`, { level, price }];
    }),
  );
  return [...byAmount.values()].sort((a, b) => a.price.amount - b.price.amount);
}

/** @param {{sale: Sale, look: Look, control: {current: MapInput | null}}} props */
export function MapFoot({ sale, look, control }) {
  const hasSpaces = useMemo(() => sale.model.kind.includes(ACCESSIBLE), [sale]);
  const hasUnsold = sale.allocated || (sale.keptUntil() && !look.isLent);
  const hasLent = look.isLent && sale.lent.some(({ seats }) => seats.length > 0);
  const zoom = (
    /** @type {string} */ label,
    /** @type {string} */ sign,
    /** @type {number} */ factor,
  ) => html`
    <button type="button" aria-label=${label} onClick=${() => control.current?.zoomBy(factor)}>
      ${sign}
    </button>
  `;
  return html`
    <div class="map-foot">
      <ul class="legend figures" tabindex="0" aria-label=${t("legend")}>
        ${Boolean(sale.exchange?.ownSeats.size) && html`
          <li><i class="dot current" />${t("move-current")}</li>
        `}
        ${usePriceList(sale, look.colors).map(({ level, price }) => html`
          <li><i class="dot" style=${{ color: look.colors[level] }} />${money(price)}</li>
        `)}
        <li><i class="dot held" />${t("seat-held")}</li>
        <li><i class="dot sold" />${t(hasUnsold ? "map-unavailable" : "seat-sold")}</li>
        ${look.marksBlocked && html`<li><i class="dot blocked" />${t("seat-blocked")}</li>`}
        ${hasLent && html`<li><i class="dot hollow" />${t("seat-lent")}</li>`}
        ${hasSpaces && html`<li><i class="dot square" />${t("accessible")}</li>`}
      </ul>
      ${zoom(t("zoom-out"), "−", 1 / 2.2)}${zoom(t("zoom-in"), "+", 2.2)}
    </div>
  `;
}
