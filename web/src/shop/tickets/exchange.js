// The link to a change of seats, and the dialog in which a buyer picks the tickets to exchange.

import { withExchange } from "../../shared/exchange.js";
import { exchangeRefusalText, exchangeText } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { api, useGet } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Form } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { placeOf } from "../tickets.js";

/** @import { MyTickets } from "./load.js" */
/** @import { Ticket } from "./stored.js" */

/**
 * The user's tickets of an order that are neither used nor offered.
 * @param {string} order
 * @param {MyTickets} mine
 */
const unusedOf = (order, { tickets = [] }) =>
  tickets.filter((one) => one.order === order && one.state === "issued");

/**
 * Opens the map for the order's seats at this ticket's price level, so that a party stays together.
 * @param {{ticket: Ticket, mine: MyTickets}} props
 */
export function ChangeSeats({ ticket: { order, event, level }, mine }) {
  const party = unusedOf(order, mine).filter((one) => one.seat && one.level === level);
  const href = withExchange(
    `/e/${event.id}/seats`,
    party.map(({ id }) => id),
  );
  return html`<a class="link" href=${href}>${t("action-move", { count: party.length })}</a>`;
}

/** @param {{ticket: Ticket, mine: MyTickets}} props */
export function Exchange({ ticket: { order, event }, mine }) {
  const own = unusedOf(order, mine);
  own.sort((a, b) => (a.seat?.index ?? 0) - (b.seat?.index ?? 0) || a.id.localeCompare(b.id));
  const [unticked, setUnticked] = useState(/** @type {string[]} */ ([]));
  const toggle = (/** @type {string} */ id) =>
    setUnticked(
      unticked.includes(id) ? unticked.filter((other) => other !== id) : [...unticked, id],
    );
  const tickets = own.map(({ id }) => id).filter((id) => !unticked.includes(id));
  const path = `/order/${order}/options?tickets=${tickets}`;
  /** @type {ReturnType<typeof useGet<import("../../types.js").Schema<"OrderOptions">>>} */
  const { data } = useGet(tickets.length > 0 ? path : null);
  const { exchangeable = true, seats_changeable: isMovable = true } = data ?? {};
  const send = async () => {
    if (tickets.length === 0) throw new Error(t("exchange-which"));
    const now = data ?? (await api.get(path));
    if (!now.exchangeable && !now.seats_changeable)
      throw new Error(exchangeRefusalText(now.exchange_refusal));
    const hasDates = event.series && now.exchangeable;
    navigate(withExchange(`/e/${event.id}${hasDates ? "" : "/seats"}`, tickets));
  };
  const hasSeats = own.some(({ seat }) => seat);
  const choose = hasSeats ? "exchange-seats" : "choose-tickets";
  const submit = t(event.series && exchangeable ? "exchange-date" : choose);
  return html`
    ${isMovable && hasSeats && html`<p><b>${t("about-move")}</b></p>`}
    <p>${exchangeable ? t("about-exchange") : exchangeRefusalText(data?.exchange_refusal)}</p>
    <p class="hint">${exchangeText(event, api.now())}</p>
    <${Form} submit=${submit} send=${send}>
      <fieldset>
        <legend>${t("exchange-which")}</legend>
        ${own.map((one) => html`
          <label key=${one.id} class="choice">
            <input type="checkbox" defaultChecked onChange=${() => toggle(one.id)} />
            <span>${placeOf(one)}</span>
          </label>
        `)}
      </fieldset>
    <//>
  `;
}
