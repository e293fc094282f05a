// The event of the tour: its queue, prices and seats, from the public API.
import { SeatModel } from "/static/dev/shared/map/model.js";
import { html, useMemo } from "/static/dev/vendor/preact.js";
import { usePolled } from "./data.js";

/** @typedef {import("./data.js").Schemas} Schemas */

/** By their number in a seat map. */
const STATES = ["free", "held", "sold"];

/** @param {import("./data.js").Story} story */
export function Sale({ event: id, invitation, is_rushing }) {
  const [event] = usePolled(id && `/event/${id}`);
  const [map] = usePolled(id && `/event/${id}/seat`, 500);
  const [queue] = usePolled(invitation && `/event/${id}/queue`, 1000);
  const [layout] = usePolled(map && `/layout/${map.layout}/compact`);
  let phase = "Start a rush, and 300 buyers will queue for a new event.";
  if (is_rushing) phase = queue ? describe(queue) : "Creating the event…";
  else if (invitation) phase = "The rush is over. You can still join the queue and buy tickets.";
  if (map && map.sale !== "on_sale") phase = `This sale is ${map.sale.replace("_", " ")}.`;
  return html`<section>
    <h2>${event ? html`<a href="/e/${id}">${event.name}</a>` : "The sale"}</h2>
    <p class="figures">${phase}</p>
    ${layout && html`<${Seats} layout=${layout} map=${map} /><${Prices} levels=${map.prices} />`}
  </section>`;
}

/** @param {{state: string, count: number, closes_at: string}} queue */
function describe({ state, count, closes_at }) {
  // The list is closed ten seconds after early joining ends.
  const seconds = Math.ceil((Date.parse(closes_at) - Date.now()) / 1000) + 10;
  if (state === "open") return `${count} people joined. The draw decided who goes first.`;
  if (!["joining", "drawing", "ready"].includes(state)) return `The queue is ${state}.`;
  return `${count} people have joined. The draw is ${seconds > 0 ? `in ${seconds} s` : "about to start"}.`;
}

/** @param {{layout: import("/static/dev/shared/map/model.js").Layout, map: Schemas["SeatMap"]}} props */
function Seats({ layout, map }) {
  const model = useMemo(() => new SeatModel(layout), [layout]);
  const dots = useMemo(() => {
    const packed = atob(map.states);
    const dots = STATES.map(() => /** @type {string[]} */ ([]));
    for (let seat = 0; seat < model.count; seat++) {
      const state = (packed.charCodeAt(seat >> 2) >> ((seat % 4) * 2)) & 3;
      dots[state]?.push(`M${model.x[seat]} ${model.y[seat]}h0`);
    }
    return dots;
  }, [model, map.states]);
  const [[x, width], [y, height]] = [model.x, model.y].map((places) => {
    const least = Math.min(...places) - model.pitch;
    return [least, Math.max(...places) + model.pitch - least];
  });
  return html`<figure class="seats">
    <svg viewBox="${x} ${y} ${width} ${height}" role="img" aria-label="Seat map">
      ${STATES.map((state, at) => html`<path class=${state} d=${dots[at].join("")} stroke-width=${model.pitch * 0.8} />`)}
    </svg>
    <figcaption class="figures">
      ${STATES.map((state, at) => html`<span class="key ${state}">${dots[at].length} ${state}</span>`)}
    </figcaption>
  </figure>`;
}

/** @param {{levels: Schemas["Level"][]}} props */
function Prices({ levels }) {
  /** @param {Schemas["Money"]} money */
  const format = ({ amount, currency, decimals }) =>
    (amount / 10 ** decimals).toLocaleString("en", { style: "currency", currency });
  return html`<dl class="prices figures">
    ${levels.map(({ name, price }) => html`<div><dt class="hint">${name}</dt><dd class="headline">${format(price)}</dd></div>`)}
  </dl>`;
}
