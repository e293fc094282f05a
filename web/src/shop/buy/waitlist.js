// The waiting list of a sold-out event: joining it, and the user's position.

import { ApiError } from "../../shared/api.js";
import { Checkout } from "../../shared/sale/checkout.js";
import { exchangedTickets } from "../../shared/exchange.js";
import { money, shortDeadline } from "../../shared/format.js";
import { AFTER_CONFIRMING, loginUrl } from "../../shared/router.js";
import { api, useGet, useUser } from "../../shared/shop.js";
import { deviceStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Dialog, Field, Form, useAction } from "../../shared/ui.js";
import { html, useId, useMemo, useState } from "../../vendor/preact.js";
import { Message, Stepper, useRedraw } from "../../shared/sale/parts.js";

/** @import { List, Schema } from "../../types.js" */

export const assets = ["shared/sale/buy.css", "buy.ftl"];

const QUANTITY_MAX = 8;

/** @param {{event: Schema<"Event">}} props */
export function Waitlist({ event }) {
  const user = useUser();
  const hasAccount = user !== null && user.role !== "guest";
  const redraw = useRedraw();
  const checkout = useMemo(
    () => Object.assign(new Checkout(api, event, deviceStore), { changed: redraw }),
    [event.id],
  );
  /** @type {{data?: List<Schema<"WaitlistEntry">>}} */
  const { data: entries } = useGet(hasAccount ? "/user/waitlist" : null);
  const entry = checkout.waiting ?? entries?.data.find((one) => one.event === event.id);
  const [changes, setChanges] = useState(/** @type {Partial<Schema<"WaitlistBody">>} */ ({}));
  const { isBusy, run } = useAction();
  const [confirming, setConfirming] = useState(/** @type {"" | "asking" | "sent"} */ (""));
  const id = useId();

  if (exchangedTickets().length > 0)
    return html`<div class="waitlist"><p>${t("exchange-waitlist")}</p></div>`;
  if (entry?.offer) {
    return html`
      <div class="waitlist">
        <p>
          ${t("waitlist-offer", {
            count: entry.quantity,
            until: shortDeadline(entry.offer.expires_at, event.time_zone),
          })}
        </p>
        <a class="button wide" href="/checkout/${event.id}/${entry.offer.id}">${t("pay-now")}</a>
      </div>
    `;
  }
  if (!hasAccount) {
    return html`
      <div class="waitlist">
        <p>${t("wait-how")}</p>
        <a class="button wide" href=${user ? `${loginUrl()}#register` : loginUrl()}>
          ${t(user ? "wait-account" : "waitlist-log-in")}
        </a>
      </div>
    `;
  }
  const max = Math.min(event.per_user_limit || QUANTITY_MAX, QUANTITY_MAX);
  const wanted = {
    quantity: entry?.quantity ?? Math.min(2, max),
    max_price: entry?.max_price,
    ...changes,
  };
  const prices = [...new Map(event.prices.map((price) => [price.amount, price])).values()]
    .sort((a, b) => b.amount - a.amount)
    .slice(1);
  const onPrice = (
    /** @type {{currentTarget: HTMLSelectElement}} */ { currentTarget: { value } },
  ) => setChanges({ ...changes, max_price: value ? Number(value) : undefined });
  const onCount = (/** @type {number} */ quantity) => setChanges({ ...changes, quantity });
  const join = async () => {
    await checkout.joinWaitlist(wanted);
    const mustConfirm = isUnconfirmed(checkout.notice);
    if (mustConfirm) checkout.tell(null);
    setConfirming(mustConfirm ? "asking" : "");
  };
  return html`
    <div class="waitlist">
      <p role="status">
        ${entry?.position
          ? t("waitlist-position", { count: entry.quantity, position: entry.position })
          : t("wait-how")}
      </p>
      <div class="line">
        <b>${t("people")}</b>
        <${Stepper}
          label=${t("people")}
          value=${wanted.quantity}
          min=${1}
          max=${max}
          set=${onCount}
        />
      </div>
      ${prices.length > 0 && html`
        <div class="line">
          <label for=${id}>${t("max-price")}</label>
          <select id=${id} value=${wanted.max_price ?? ""} onChange=${onPrice}>
            <option value="">${t("max-price-any")}</option>
            ${prices.map((price) => html`<option value=${price.amount}>${money(price)}</option>`)}
          </select>
        </div>
      `}
      <${Message} notice=${checkout.notice} />
      ${entry && takesMore(wanted, entry) && html`
        <p class="notice" role="alert">
          ${t(event.sale?.queue ? "wait-to-end-queue" : "wait-to-end")}
        </p>
      `}
      ${confirming === "sent" && html`
        <p class="notice" role="alert">${t("wait-confirm-sent", { email: user.email })}</p>
      `}
      <button
        type="button"
        class=${entry ? "button outline wide" : "button wide"}
        aria-disabled=${isBusy}
        onClick=${() => run(join)}
      >
        ${t(entry ? "wait-change" : "waitlist-join")}
      </button>
      ${confirming === "asking" && html`<${Confirm} email=${user.email} done=${setConfirming} />`}
    </div>
  `;
}

/** @param {import("../../shared/sale/checkout.js").Notice | null} notice */
const isUnconfirmed = (notice) =>
  notice &&
  "error" in notice &&
  notice.error instanceof ApiError &&
  notice.error.code === "email_unconfirmed";

/**
 * Whether seats can fit the new terms that do not fit the old ones.
 * @param {Schema<"WaitlistBody">} next
 * @param {Schema<"WaitlistBody">} old
 */
const takesMore = (next, old) =>
  next.quantity < old.quantity || (next.max_price ?? Infinity) > (old.max_price ?? Infinity);

/**
 * Mails the link that confirms the account's address.
 * @param {{email: string, done: (state: "" | "sent") => void}} props
 */
function Confirm({ email, done }) {
  const send = async (/** @type {Record<string, string>} */ { password }) => {
    await api.post("/user/email", { email, password });
    deviceStore.setItem(AFTER_CONFIRMING, location.pathname);
    done("sent");
  };
  return html`
    <${Dialog} title=${t("wait-confirm")} close=${() => done("")}>
      <p>${t("wait-confirm-text", { email })}</p>
      <${Form} submit=${t("wait-confirm-send")} send=${send}>
        <${Field}
          label=${t("field-password")}
          name="password"
          type="password"
          autocomplete="current-password"
          maxlength="128"
        />
      <//>
    <//>
  `;
}
