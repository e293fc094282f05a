// What the link of a reservation shows on its event's page: the places, their prices and the
// deadline. Whoever has the link holds some or all of them, and continues to the checkout.

import { checkAddress } from "../../shared/address.js";
import { ApiError } from "../../shared/api.js";
import { areaText, longDeadline, money } from "../../shared/format.js";
import { loginUrl, navigate, reservationLink } from "../../shared/router.js";
import { Checkout } from "../../shared/sale/checkout.js";
import { placesText, sectionText, Stepper, useRedraw } from "../../shared/sale/parts.js";
import { api, session, useUser } from "../../shared/shop.js";
import { deviceStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Failure, Field, Form } from "../../shared/ui.js";
import { html, useEffect, useMemo, useState } from "../../vendor/preact.js";
import { holdBodyOf, linesOf, totalOf } from "./reserved.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { Line } from "./reserved.js" */

export const assets = ["shared/sale/buy.css", "buy.ftl"];

/**
 * Why the link can hold nothing, as a part of a text's id; empty for other failures.
 * @param {unknown} error
 */
function obstacleOf(error) {
  if (!(error instanceof ApiError)) return "";
  const { reason, state } = error.problem;
  if (error.status === 404) return "gone";
  if (reason === "reservation_expired") return "expired";
  if (error.code !== "sale_not_open") return "";
  return ["paused", "cancelled"].includes(state) ? state : "closed";
}

/**
 * Reads the places, again whenever the state of the sale changes.
 * @param {FullEvent} event
 * @param {string} token
 */
function usePlaces({ id, sale }, token) {
  const [state, setState] = useState(
    /** @type {{places?: Schema<"ReservedPlaces">, levels?: Schema<"LevelPrice">[], error?: unknown}} */ ({}),
  );
  const read = () =>
    api
      .request("POST", `/event/${id}/reservation/lookup`, { body: { token }, isAnonymous: true })
      .then(async (places) => ({ places, levels: (await api.get(`/event/${id}/price`)).levels }))
      .then(setState, (error) => setState({ error }));
  useEffect(() => void (token && read()), [sale?.state]);
  return { ...state, read };
}

/** @param {{event: FullEvent}} props */
export function Reservation({ event }) {
  const { token = "" } = reservationLink(event.id);
  const { places, levels, error, read } = usePlaces(event, token);
  const obstacle = token ? obstacleOf(error) : "no-link";
  if (obstacle)
    return html`
      <div class="reservation">
        <h2>${t(`reserved-${obstacle}`)}</h2>
        <p role="alert">${t(`reserved-${obstacle}-text`)}</p>
        ${obstacle === "gone" && html`
          <a class="button wide" href="/tickets">${t("show-tickets")}</a>
        `}
        <p><a class="link" href="/e/${event.id}">${t("reserved-to-event")}</a></p>
      </div>
    `;
  if (!places) return html`<${Failure} error=${error} retry=${read} />`;
  return html`
    <${Places} event=${event} token=${token} places=${places} levels=${levels} read=${read} />
  `;
}

/**
 * @param {{
 *   event: FullEvent,
 *   token: string,
 *   places: Schema<"ReservedPlaces">,
 *   levels: Schema<"LevelPrice">[],
 *   read: () => Promise<void>,
 * }} props
 */
function Places({ event, token, places, levels, read }) {
  const user = useUser();
  const redraw = useRedraw();
  const checkout = useMemo(
    () => Object.assign(new Checkout(api, event, deviceStore), { reservation: token }),
    [],
  );
  const { wanted } = reservationLink(event.id);
  const lines = linesOf(places, wanted, levels);
  const sum = (/** @type {"count" | "max"} */ field) =>
    lines.reduce((all, line) => all + line[field], 0);
  const set = (/** @type {Line} */ { key }, /** @type {number} */ count) => {
    reservationLink(event.id, { wanted: { ...wanted, [key]: count } });
    redraw();
  };
  const send = async (/** @type {Record<string, string>} */ { email, name }) => {
    if (sum("count") === 0) throw new Error(t("reserved-choose"));
    // A new guest would replace the session that has the earlier tickets.
    if (session.isUnknown) await session.renew();
    if (!session.user) await session.asGuest(email.trim(), name.trim());
    // The new hold ends the link's earlier one.
    checkout.expect("");
    const refusal = await checkout.holdWith(holdBodyOf(lines));
    const { hold, notice } = checkout;
    if (hold) {
      reservationLink(event.id, { hold: hold.id, wanted: {} });
      return navigate(`/checkout/${event.id}/${hold.id}`);
    }
    if (refusal && !refusal.isTemporary) await read();
    if (refusal?.problem.reason === "payment_started") throw new Error(t("reserved-being-paid"));
    if (notice && "error" in notice) throw notice.error;
  };

  const { expires_at: expires, prices_until: pricesEnd, is_renewal: isRenewal } = places;
  return html`
    <div class="reservation">
      <h2>${t(isRenewal ? "reserved-renewal" : "reserved-title")}</h2>
      ${expires && html`
        <p><b>${t("reserved-until", { date: longDeadline(expires, event.time_zone) })}</b></p>
      `}
      ${pricesEnd && html`
        <p>${t("reserved-prices-until", { date: longDeadline(pricesEnd, event.time_zone) })}</p>
      `}
      <${Form} submit=${t("to-payment")} send=${send}>
        <ul>
          ${lines.map((line) => html`<${Place} key=${line.key} line=${line} set=${set} />`)}
          <li class="line figures" aria-live="polite">
            <b>${t("count-tickets", { count: sum("count") })}</b>${" "}
            <b>${money(totalOf(lines), { exact: true })}</b>
          </li>
        </ul>
        ${sum("count") < sum("max") && html`<p class="hint">${t("reserved-rest")}</p>`}
        ${user
          ? html`
              <p class="mail-to"><span class="soft">${t("pay-mail")}</span> <b>${user.email}</b></p>
            `
          : html`<${GuestFields} />`}
      <//>
    </div>
  `;
}

const GuestFields = () => html`
  <p>${t("reserved-account")} <a class="link" href=${loginUrl()}>${t("log-in")}</a></p>
  <${Field}
    label=${t("details-email")}
    name="email"
    type="email"
 ref=${checkAddress}
    autocomplete="email"
    maxlength="254"
  />
  <${Field} label=${t("field-name")} name="name" autocomplete="name" maxlength="120" />
`;

/** @param {{line: Line, set: (line: Line, count: number) => void}} props */
function Place({ line, set }) {
  const { seat, area, price, count, max } = line;
  if (seat)
    return html`
      <li>
        <label class="line">
          <span>
            <b>${placesText([{ ...seat, seat: seat.name }])}</b>${" "}
            <small class="figures">${sectionText(seat.section ?? "")} · ${money(price)}</small>
          </span>
          <input type="checkbox" checked=${count > 0} onChange=${() => set(line, 1 - count)} />
        </label>
      </li>
    `;
  const name = areaText(area?.area);
  const priceText =
    line.total === price.amount * count ? money(price) : t("price-from", { price: money(price) });
  return html`
    <li class="line">
      <span><b>${name}</b> <small class="figures">${priceText}</small></span>
      <${Stepper}
        label=${name}
        value=${count}
        max=${max}
        set=${(/** @type {number} */ to) => set(line, to)}
      />
    </li>
  `;
}
