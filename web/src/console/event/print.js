// Tickets on paper: the same PDF that buyers get by e-mail.

import { placesText, sectionText } from "../../shared/sale/parts.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { download } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { Action } from "../parts.js";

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
 * The receipt number that the buyer has: that of the order, or of its bundle's.
 * @param {Schema<"Order">} order
 */
export const receiptOf = (order) => order.receipt ?? order.bundle?.receipt ?? "";

/**
 * @param {{event: FullEvent, order: Schema<"Order">, positions?: number[], look?: string}} props
 *   `positions` are those of some of its tickets, from 1
 */
export const PrintTickets = ({ event, order, positions, look }) => html`
  <${Action} look=${look} run=${() => printTickets(order, positions)}>
    ${t(event.bundle ? "c-print-dates" : "c-print")}
  <//>
`;

/**
 * Prints the valid tickets of an order, or else downloads them.
 * @param {Schema<"Order">} order
 * @param {number[]} [positions]
 */
async function printTickets(order, positions) {
  const query = positions ? `?positions=${positions}` : "";
  const pdf = await api
    .post(`/order/${order.id}/print${query}`, undefined, { accept: "application/pdf" })
    .catch((error) => {
      throw error.status === 404 ? new Error(t("c-nothing-to-print")) : error;
    });
  const save = () => download(pdf, `${receiptOf(order)}.pdf`);
  // Safari does not print all pages of a PDF in a frame.
  if (!navigator.pdfViewerEnabled || navigator.vendor.startsWith("Apple")) save();
  else printInFrame(pdf).catch(save);
}

/**
 * Nothing tells when the print dialog is closed, so the frame stays until the next print.
 * @type {HTMLIFrameElement | undefined}
 */
let lastFrame;

/** @param {Blob} pdf */
async function printInFrame(pdf) {
  if (lastFrame) URL.revokeObjectURL(lastFrame.src);
  lastFrame?.remove();
  const frame = (lastFrame = document.createElement("iframe"));
  await new Promise((onload) =>
    document.body.append(
      Object.assign(frame, { hidden: true, src: URL.createObjectURL(pdf), onload }),
    ),
  );
  frame.contentWindow?.print();
}
