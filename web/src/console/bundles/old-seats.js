// What happens to the seats that a subscriber leaves for one date.

import { longDeadline } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { read, readAll, useLoad } from "../data.js";
import { Input } from "../parts.js";
import { hasStopped } from "./loans.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/**
 * Offers to block them, or says when they go on sale.
 * @param {{
 *   of: Schema<"OrderBundle">,
 *   seats: number[],
 *   blocks: boolean,
 *   setBlocks: (blocks: boolean) => void,
 * }} props
 */
export function OldSeats({ of, seats, blocks, setBlocks }) {
  const { data, error, reload } = useLoad(`seats of ${of.order}`, async () => ({
    bundle: /** @type {FullEvent} */ (await read(`/event/${of.event}`)),
    /** @type {Schema<"Ticket">[]} */
    tickets: await readAll(`/event/${of.event}/ticket?q=${of.order}`),
  }));
  if (!data) return html`<${Failure} error=${error} retry=${reload} />`;

  const { bundle, tickets } = data;
  const count = seats.length;
  // A subscriber who has moved before is no longer on a lent seat.
  const isOfBundle = tickets.some(({ seat }) => seat && seats.includes(seat.index));
  if (isOfBundle && bundle.bundle && !hasStopped(bundle)) {
    const date = longDeadline(bundle.bundle.until, bundle.time_zone);
    return html`<p class="hint">${t("c-old-seats-lent", { count, date })}</p>`;
  }
  return html`
    <${Input}
      type="checkbox"
      name="block"
      label=${t("c-old-seats-block", { count })}
      hint=${t("c-old-seats-block-text", { count })}
      checked=${blocks}
      onChange=${() => setBlocks(!blocks)}
    />
  `;
}
