// The dialog in which a buyer picks the tickets to exchange.

import { beginExchange } from "../../shared/exchange.js";
import { exchangeText, startText } from "../../shared/format.js";
import { navigate } from "../../shared/router.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Form } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { placeOf } from "../tickets.js";

/** @param {{ticket: import("./wallet.js").Ticket, wallet: import("./load.js").Wallet}} props */
export function Exchange({ ticket: { order, event }, wallet }) {
  const own = wallet.tickets?.filter((one) => one.order === order && one.state === "issued") ?? [];
  const send = async (/** @type {Record<string, string>} */ ticked) => {
    const tickets = Object.keys(ticked);
    if (tickets.length === 0) throw new Error(t("exchange-which"));
    const { exchangeable } = await api.get(`/order/${order}/options?tickets=${tickets}`);
    if (!exchangeable) throw new Error(t("exchange-not-these"));
    beginExchange({ event: event.id, series: event.series, date: startText(event), tickets });
    navigate(`/e/${event.id}`);
  };
  return html`
    <p>${t("about-exchange")} ${exchangeText(event, api.now())}</p>
    <${Form} submit=${t(event.series ? "exchange-date" : "exchange-seats")} send=${send}>
      <fieldset>
        <legend>${t("exchange-which")}</legend>
        ${own.map((one) => html`
          <label key=${one.id} class="choice">
            <input type="checkbox" name=${one.id} defaultChecked />
            <span>${placeOf(one)}</span>
          </label>
        `)}
      </fieldset>
    <//>
  `;
}
