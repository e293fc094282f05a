// The choice of a type, such as "Child", for each ticket of a hold.

import { ApiError } from "../../shared/api.js";
import { money, typePrice } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { Checkout, Hold, Types } from "../../shared/sale/checkout.js" */

/**
 * The ledger checks the same, but explains it only in English.
 * @param {Schema<"TicketType">[]} types @param {Types} names @param {Hold} hold
 */
function brokenCondition(types, names, { tickets = [] }) {
  const chosen = names.map((name) => types.find((type) => type.name === name));
  const tooMany = types.find((type) => chosen.filter((one) => one === type).length > (type.per_order_max ?? Infinity));
  if (tooMany) return t("types-too-many", { name: tooMany.name, most: tooMany.per_order_max ?? 0 });
  const priced = tickets.map(({ full_price: full }, at) => {
    const type = chosen[at];
    return { type, full: full.amount, price: (type ? typePrice(type, full) : full).amount };
  });
  // A ticket that is free by its type is no company.
  const company = priced.filter(({ type, full, price }) => !type?.accompanied && (price > 0 || full === 0));
  const best = Math.max(...company.map(({ full }) => full));
  const alone = priced.find(({ type, full, price }) => type?.accompanied && full - price > best)?.type;
  return alone ? t(company.length > 0 ? "types-cheap-company" : "types-alone", { name: alone.name }) : "";
}

/** In the order of the hold's tickets. @param {Hold} hold */
const labelsOf = ({ seats, areas = [] }) => [
  ...seats.map(({ row = "", name = "" }) => t("row-seats", { row, seats: name, count: 1 })),
  ...areas.flatMap(({ area = "", quantity = 1 }) =>
    Array.from({ length: quantity }, (_, at) => t("types-place", { area, number: at + 1 })),
  ),
];

/** @param {{event: FullEvent, hold: Hold, checkout: Checkout, isPaying: boolean}} props */
export function TicketTypes({ event: { ticket_types: types = [] }, hold, checkout, isPaying }) {
  const [last, setLast] = useState({ at: 0, broken: "" });
  const names = checkout.wanted ?? checkout.typesOf(hold);
  if (!hold.tickets || !(types.some(({ active }) => active) || names.some(Boolean))) return null;
  if (hold.discount?.amount) return html`<p class="hint">${t("types-no-code")}</p>`;
  const [isFixed, labels, { typesError }] = [checkout.isFixed(), labelsOf(hold), checkout];
  const isRefused = typesError instanceof ApiError && ["wrong_state", "validation_failed"].includes(typesError.code);
  const error = !isFixed && (last.broken || (isRefused ? t("types-refused") : typesError));
  const retry = checkout.wanted && !last.broken ? () => checkout.setTypes() : undefined;
  const field = (/** @type {NonNullable<Hold["tickets"]>[number]} */ ticket, /** @type {number} */ at) => {
    const onChange = (/** @type {Event & {currentTarget: HTMLSelectElement}} */ { currentTarget }) => {
      const next = names.with(at, currentTarget.value || null);
      const broken = brokenCondition(types, next, hold);
      setLast({ at, broken });
      if (!broken) checkout.setTypes(next);
    };
    const option = (/** @type {Schema<"TicketType">} */ type, /** @type {number} */ index) => {
      const price = index === ticket.ticket_type ? ticket.price : typePrice(type, ticket.full_price);
      return (type.active || type.name === names[at]) && html`<option value=${type.name}>${type.name}, ${money(price)}</option>`;
    };
    return html`<div class="field">
      <label for="type-${at}">${labels[at]}</label>
      <select id="type-${at}" value=${names[at] ?? ""} disabled=${isFixed || isPaying} onChange=${onChange}>
        <option value="">${t("types-full")}, ${money(ticket.full_price)}</option>
        ${types.map(option)}
      </select>
      ${at === last.at && html`<${Failure} error=${error} retry=${retry} />`}
    </div>`;
  };
  return html`<fieldset class="types">
    <legend>${t("types-title")}</legend>
    ${hold.tickets.map(field)}
    ${isFixed && checkout.mayAct() && html`<p class="hint">${t("types-fixed")}</p>`}
  </fieldset>`;
}
