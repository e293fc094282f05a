// Choosing without the map, for keyboards and screen readers: a section, then a row, then seats.

import { money } from "../../shared/format.js";
import { FREE } from "../../shared/map/state.js";
import { t } from "../../shared/texts.js";
import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";
import { ownSeats, seatText } from "../../shared/sale/map.js";
import { noneFreeText, sectionText } from "../../shared/sale/parts.js";

/** @import { Sale } from "../../shared/sale/sale.js" */

/** @param {{first: number, count: number}} range */
const seatsIn = ({ first, count }) => Array.from({ length: count }, (_, at) => first + at);

/** @param {{sale: Sale, look: import("../../shared/map/colors.js").Look}} props */
export function SeatList({ sale, look }) {
  const { model, seats, prices, selection } = sale;
  const [{ section, row }, go] = useState({ section: -1, row: -1 });
  const heading = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => heading.current?.focus(), [section, row]);

  const noneText = (/** @type {string} */ until) =>
    sale.event.bundle ? t("map-unavailable") : noneFreeText(sale, until);
  const line = (
    /** @type {string} */ name,
    /** @type {number} */ level,
    /** @type {number} */ count,
    /** @type {string} */ keptUntil,
    /** @type {() => void} */ open,
  ) => html`
    <li>
      <button
        type="button"
        class="offer"
        aria-disabled=${level < 0}
        onClick=${() => level < 0 || open()}
      >
        <i class=${level < 0 ? "dot sold" : "dot"} style=${{ color: look.colors[level] }} />
        <b>${name}</b>
        <span class="soft figures">
          ${level < 0
            ? noneText(keptUntil)
            : t("free-from", {
                count,
                amount: prices.of(level).amount,
                price: money(prices.of(level)),
              })}
        </span>
      </button>
    </li>
  `;
  const sectionLine = (/** @type {{name: string}} */ { name }, /** @type {number} */ index) =>
    line(
      sectionText(name),
      sale.cheapestInSection(index),
      seats.free[index],
      sale.keptInSection(index),
      () => go({ section: index, row: -1 }),
    );
  const areaLine = (
    /** @type {{name: string, level: number}} */ { name, level },
    /** @type {number} */ area,
  ) =>
    line(name, sale.freeIn(area) > 0 ? level : -1, sale.freeIn(area), sale.keptInArea(area), () =>
      selection.setArea(area, (selection.areas.get(area) ?? 0) + 1),
    );
  const rowLine = (/** @type {number} */ index) => {
    const one = model.rows[index];
    const free = seatsIn(one).filter((seat) => seats.states[seat] === FREE).length;
    return line(t("row", { row: one.name }), sale.cheapestIn(one), free, sale.keptIn(one), () =>
      go({ section, row: index }),
    );
  };
  const own = ownSeats(sale);
  const seatButton = (/** @type {number} */ seat) => {
    const label = `${t("seat", { seat: model.names[seat] })}, ${seatText(sale, seat)}`;
    const note = sale.exchange?.ownSeats.has(seat)
      ? t("move-current")
      : money(prices.of(model.level[seat]));
    const isOff = seats.states[seat] !== FREE && !own.includes(seat);
    return html`
      <li>
        <button
          type="button"
          aria-label=${label}
          title=${label}
          aria-pressed=${own.includes(seat)}
          aria-disabled=${isOff}
          style=${{ "--level": look.colors[model.level[seat]] }}
          onClick=${() => selection.toggle(seat)}
        >
          ${model.names[seat]}${" "}
          ${!isOff && html`<small>${note}</small>`}
        </button>
      </li>
    `;
  };

  const title = [section < 0 ? t("sections") : sectionText(model.sections[section].name)];
  if (row >= 0) title.push(t("row", { row: model.rows[row].name }));
  const back = () => go({ section: row >= 0 ? section : -1, row: -1 });
  return html`
    <section class="seat-list">
      <div class="panel-head">
        <h2 ref=${heading} tabindex="-1">${title.join(", ")}</h2>
        ${section >= 0 && html`
          <button type="button" class="plain" onClick=${back}>
            ${t(row >= 0 ? "all-rows" : "all-sections")}
          </button>
        `}
      </div>
      <ul key=${`${section} ${row}`} class=${row >= 0 ? "seat-grid" : ""}>
        ${section < 0 && [model.sections.map(sectionLine), model.areas.map(areaLine)]}
        ${section >= 0 &&
          (row >= 0
            ? seatsIn(model.rows[row]).map(seatButton)
            : model.sections[section].rows.map(rowLine))}
      </ul>
    </section>
  `;
}
