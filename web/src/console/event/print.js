// Tickets on paper, through the browser's print view.

import { longDate, money, timeOf, venueText } from "../../shared/format.js";
import { QrCode } from "../../shared/qr.js";
import { sellerText } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { html, render } from "../../vendor/preact.js";
import { placesText, sectionText } from "../../shared/sale/parts.js";
import { write } from "../data.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/**
 * `Stalls, Row 6, seat 14`, or the name of an area.
 * @param {{seat?: Schema<"Seat">, area?: Schema<"Area">}} ticket
 */
export const placeOf = ({ seat, area }) =>
  seat
    ? `${sectionText(seat.section ?? "")}, ` +
      placesText([{ ...seat, seat: seat.name ?? seat.seat }])
    : (area?.area ?? "");

/**
 * One entry for each ticket.
 * @param {{seats: Schema<"Seat">[], areas?: Schema<"Area">[]}} held
 */
export const placesOf = ({ seats, areas = [] }) => [
  ...seats.map((seat) => ({ seat })),
  ...areas.flatMap((area) => Array(area.quantity).fill({ area })),
];

/**
 * Opens the print view with the valid tickets of an order.
 * @param {FullEvent} event
 * @param {{id: string, receipt?: string}} order
 */
export async function printTickets(event, order) {
  /** @type {import("../../types.js").List<Schema<"Ticket">>} */
  const { data } = await write("POST", `/order/${order.id}/print`, undefined, { isQuiet: true });
  if (data.length === 0) throw new Error(t("c-nothing-to-print"));
  const { time_zone: zone } = event;
  const when = !event.entry.doors_open_at
    ? t("c-no-date")
    : `${longDate(event.starts_at, zone)}. ` +
      `${t("c-doors")} ${timeOf(event.entry.doors_open_at, zone)}`;
  const tickets = data.map(
    (ticket) => html`
      <article>
        <div>
          <h2>${event.name}</h2>
          <p>${when}<br />${venueText(event.venue)}<br />${event.venue.address}</p>
          <h3>${placeOf(ticket)}</h3>
          <p>
            ${ticket.ticket_type ?? t("c-full-price")}, ${money(ticket.price)}${". "}
            ${t("c-order", { receipt: String(order.receipt) })}
          </p>
          <small>${sellerText(event.organiser)}</small>
        </div>
        <${QrCode} text=${ticket.code ?? ""} label=${t("c-ticket")} />
      </article>
    `,
  );
  document.querySelector(".printout")?.remove();
  const sheet = document.body.appendChild(
    Object.assign(document.createElement("div"), { className: "printout" }),
  );
  render(tickets, sheet);
  // Phones return from `print` before they have drawn the pages, so the tickets stay
  // until the next page.
  for (const name of ["navigated", "popstate"])
    addEventListener(name, () => sheet.remove(), { once: true });
  print();
}
