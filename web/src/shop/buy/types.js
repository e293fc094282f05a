// The choice of a type, such as "Child", for each ticket of a hold.

import { ApiError } from "../../shared/api.js";
import { areaText, money } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { Checkout, Hold } from "../../shared/sale/checkout.js" */

/**
 * Explains why a choice was refused.
 * @param {unknown} error
 * @param {Schema<"TicketType">[]} types
 */
function refusalOf(error, types) {
  if (!(error instanceof ApiError)) return error;
  const type = types.find(({ name }) => name === error.problem.ticket_type);
  if (type)
    return t(`types-${error.problem.reason}`, { name: type.name, most: type.per_order_max ?? 0 });
  return error.code === "validation_failed" ? t("error-wrong_state-type_not_on_sale") : error;
}

/**
 * In the order of the hold's tickets.
 * @param {Hold} hold
 */
export const labelsOf = ({ seats, areas = [] }) => [
  ...seats.map(({ row = "", name = "" }) => t("row-seats", { row, seats: name, count: 1 })),
  ...areas.flatMap(({ area, quantity = 1 }) =>
    Array.from({ length: quantity }, (_, at) =>
      t("types-place", { area: areaText(area), number: at + 1 }),
    ),
  ),
];

/** @param {{event: FullEvent, hold: Hold, checkout: Checkout, isPaying: boolean}} props */
export function TicketTypes({ event: { ticket_types: types = [] }, hold, checkout, isPaying }) {
  const [last, setLast] = useState(0);
  const names = checkout.wanted ?? checkout.typesOf(hold);
  const fits = (/** @type {Schema<"TicketType">} */ type, /** @type {number} */ at) =>
    type.active && (!type.companion_seats_only || hold.seats[at]?.kind === "companion");
  const hasChoice = hold.tickets?.some((_, at) => types.some((type) => fits(type, at)));
  if (!hold.tickets || !(hasChoice || names.some(Boolean))) return null;
  if (hold.discount?.amount) return html`<p class="hint">${t("types-no-code")}</p>`;
  const isFixed = checkout.isFixed();
  const labels = labelsOf(hold);
  const { typesError } = checkout;
  const error = !isFixed && refusalOf(typesError, types);
  const retry = checkout.wanted ? () => checkout.setTypes() : undefined;
  const field = (
    /** @type {NonNullable<Hold["tickets"]>[number]} */ ticket,
    /** @type {number} */ at,
  ) => {
    const onChange = (
      /** @type {Event & {currentTarget: HTMLSelectElement}} */ { currentTarget },
    ) => {
      setLast(at);
      checkout.setTypes(names.with(at, currentTarget.value || null));
    };
    const option = (/** @type {Schema<"TicketType">} */ type, /** @type {number} */ index) => {
      const price = type.name === ticket.ticket_type ? ticket.price : ticket.type_prices[index];
      return (
        price &&
        (fits(type, at) || type.name === names[at]) &&
        html`<option value=${type.name}>${type.name} · ${money(price)}</option>`
      );
    };
    return html`
      <div class="field">
        <label for="type-${at}">${labels[at]}</label>
        <b class="figures">${money(ticket.price)}</b>
        <select
          id="type-${at}"
          value=${names[at] ?? ""}
          disabled=${isFixed || isPaying}
          onChange=${onChange}
        >
          <option value="">${t("types-full")} · ${money(ticket.full_price)}</option>
          ${types.map(option)}
        </select>
        ${at === last && html`<${Failure} error=${error} retry=${retry} />`}
      </div>
    `;
  };
  return html`
    <fieldset class="types">
      <legend>${t("types-title")}</legend>
      ${hold.tickets.map(field)}
      ${isFixed && checkout.mayAct() && html`<p class="hint">${t("types-fixed")}</p>`}
    </fieldset>
  `;
}
