// The people whom e-mails about an event do not reach, so that staff can tell them.

import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { useRead } from "../data.js";

/** @import { Schema } from "../../types.js" */
/** @import { Read } from "../data.js" */

/** @param {{id: string}} props of the event */
export function Unreachable({ id }) {
  /** @type {Read<Schema<"Recipients">>} */
  const recipients = useRead(`/event/${id}/recipients`);
  /** @type {Read<Schema<"ListOfReservation">>} */
  const reservations = useRead(`/event/${id}/reservation`);
  // A new tab keeps the dialog and what was typed into it.
  const line = (/** @type {string} */ path, name = "", note = "") => html`
    <li>
      <a class="link" target="_blank" href="/console/e/${id}/${path}">${name || t("c-no-name")}</a>
      ${" "}<span class="soft">${note}</span>
    </li>
  `;
  const list = (/** @type {string} */ text, /** @type {unknown[]} */ lines = []) =>
    lines.length > 0 &&
    html`
      <details class="notice">
        <summary>${t(text, { count: lines.length })}</summary>
        <ul>${lines}</ul>
      </details>
    `;
  const callers = reservations.data?.data.map((one) => line(`sell/${one.id}`, one.name, one.note));
  const buyers = recipients.data?.unreachable.map((one) =>
    line(`orders/${one.order}`, one.name, one.receipt),
  );
  const failed = [recipients, reservations].find(({ error }) => error);
  return html`
    ${list("c-unreachable-reservations", callers)}${list("c-unreachable-orders", buyers)}
    <${Failure} error=${failed?.error} retry=${failed?.reload} />
  `;
}
