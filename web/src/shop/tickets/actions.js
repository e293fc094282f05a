// What the user can do with a ticket: transfer it, return it, save it, or replace its code.

import { checkAddress } from "../../shared/address.js";
import { ApiError, newKey } from "../../shared/api.js";
import {
  exchangeRefusalText,
  exchangeText,
  isOver,
  isUndated,
  money,
  refundText,
} from "../../shared/format.js";
import { TRANSFER } from "../../shared/session.js";
import { api, session, useGet, useInterval } from "../../shared/shop.js";
import { deviceStore, stored } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { announce, Dialog, download, Failure, Field, Form, useAction } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { EditAnswers, placeOf, Saved } from "../tickets.js";
import { Skipped, WhichDates } from "./all-dates.js";
import { ChangeSeats, Exchange } from "./exchange.js";
import { comingOfSeat, isOwned } from "./stored.js";

/** @import { Schema } from "../../types.js" */
/** @import { AllDates } from "./all-dates.js" */
/** @import { MyTickets } from "./load.js" */
/** @import { Ticket } from "./stored.js" */

/** The reasons against a return that the ticket's page explains. */
const EXPLAINED = [
  "policy",
  "not_buyer",
  "accompanies",
  "disputed",
  "in_person",
  "imported",
  "payment_too_old",
];

/**
 * What the API allows for a ticket now, and what to say about refunds and exchanges.
 * @param {Ticket} ticket
 * @param {MyTickets} mine
 */
function useOptions({ id, order, event, state, price, seat }, mine) {
  const isOpen = state === "issued" && !isOver(event, api.now());
  /** @type {ReturnType<typeof useGet<Schema<"OrderOptions">>>} */
  const { data, error, reload } = useGet(isOpen ? `/order/${order}/options?tickets=${id}` : null);
  useInterval(reload, error || data?.refund_refusal === "exchange_pending" ? 5000 : null);
  // The result also depends on the order's other tickets.
  useEffect(() => data && reload(), [mine.tickets?.filter(isOwned).length]);
  const { refund, refund_refusal: reason = "policy", transferable = false } = data ?? {};
  const hasTerms =
    data && event.refunds.who === "buyer" && price.amount > 0 && EXPLAINED.includes(reason);
  const terms =
    hasTerms &&
    (reason === "policy" && (refund || Date.parse(event.refunds.until ?? "") <= api.now())
      ? refundText(event.refunds, event.time_zone, api.now())
      : t(`error-wrong_state-${reason}`));
  // A ticket that another one needs can be exchanged together with it.
  // An order that was not paid here is never exchanged, and `isMovable` has its change of seats.
  const isMovable = Boolean(seat && data?.seats_changeable);
  const refusal = data?.exchange_refusal ?? "";
  const exchangeable =
    data?.exchangeable ||
    refusal === "accompanies" ||
    (isMovable && !["imported", "in_person"].includes(refusal));
  const isRefused = data && !exchangeable && exchangeText(event, api.now());
  const sentences = new Set([terms, isRefused && exchangeRefusalText(data.exchange_refusal)]);
  const said = [...sentences].filter(Boolean).join(" ");
  return { refund, transferable, isMovable, exchangeable, terms: said };
}

/**
 * The number of dates for which a ticket's seat can be handled in one step; 0 without other dates.
 * @param {Ticket} ticket
 * @param {MyTickets} mine
 */
function countDates(ticket, { tickets = [] }) {
  const coming = comingOfSeat(ticket, tickets, api.now());
  const alike = coming.filter(({ state }) => ticket.state !== "offered" || state === "offered");
  return alike.some(({ id }) => id !== ticket.id) ? alike.length : 0;
}

/** @param {{ticket: Ticket, mine: MyTickets}} props */
export function Actions({ ticket, mine }) {
  // A dialog keeps its key, so that a second attempt after a lost response has no second effect.
  const [open, setOpen] = useState(
    /** @type {{name: string, key: string, refund?: Schema<"Money">, count: number} | null} */ (
      null
    ),
  );
  const [said, setSaid] = useState(/** @type {{text: string, dates?: AllDates} | null} */ (null));
  const { error, run } = useAction();
  const { id, state, code, event } = ticket;
  const path = `/user/ticket/${id}`;
  const close = () => setOpen(null);
  const { refund, transferable, isMovable, exchangeable, terms } = useOptions(ticket, mine);

  const show = (/** @type {string} */ name) =>
    setOpen({ name, key: newKey(), refund, count: countDates(ticket, mine) });
  const [friend, setFriend] = useState({ to: "", dates: "" });
  useEffect(() => {
    const begun = stored(deviceStore, TRANSFER, null);
    if (begun?.ticket !== id) return;
    deviceStore.removeItem(TRANSFER);
    setFriend(begun);
    show("transfer");
  }, []);

  /**
   * @param {string} text
   * @param {AllDates} [dates]
   */
  const changed = (text, dates) => {
    close();
    setSaid({ text, dates });
    announce(text);
    const ids = dates?.changed.map((one) => one.ticket) ?? [id];
    const before = mine.tickets?.filter((one) => ids.includes(one.id)) ?? [];
    const isOld = (/** @type {Ticket} */ one) =>
      before.some((old) => old.id === one.id && old.state === one.state && old.code === one.code);
    mine.expect((tickets) => !tickets.some(isOld));
  };
  /** Sends a request for this ticket, or with the query `dates` for all, and says what changed. */
  const act = async (
    /** @type {"offered" | "withdrawn" | "reissued"} */ outcome,
    /** @type {string} */ key,
    { dates = "", to = "" } = {},
  ) => {
    const method = outcome === "withdrawn" ? "DELETE" : "POST";
    const action = outcome === "reissued" ? "reissue" : "transfer";
    const { all_dates: all } = await api.request(method, `${path}/${action}${dates}`, {
      body: to ? { to } : undefined,
      key: key + (dates && "-all") + encodeURIComponent(to).slice(0, 200),
    });
    changed(t(outcome, { to, count: all?.changed.length ?? 1 }), all);
  };
  const button = (/** @type {string} */ label, /** @type {() => unknown} */ action) => html`
    <button type="button" class="link" onClick=${() => (setSaid(null), run(action))}>
      ${label}
    </button>
  `;
  const opener = (/** @type {string} */ name) => button(t(`action-${name}`), () => show(name));
  const withdraw = () => (countDates(ticket, mine) ? show("withdraw") : act("withdrawn", newKey()));
  const whichDates = (chosen = "") => html`
    <${WhichDates} ticket=${ticket} count=${open?.count} chosen=${chosen} />
  `;
  const savePdf = async () => download(await api.file(`${path}.pdf`), `${id}.pdf`);
  // iPhones need a navigation, not a blob. The request before it renews the session's cookie, and
  // shows a refusal on this page.
  const addToWallet = async () => {
    await api.file(`${path}.pkpass`);
    location.assign(`${path}.pkpass`);
  };

  /** @type {Record<string, (key: string) => unknown>} */
  const dialogs = {
    transfer: (key) => {
      const send = async (/** @type {Record<string, string>} */ { to, dates }) => {
        try {
          await act("offered", key, { to, dates });
        } catch (error) {
          if (!(error instanceof ApiError && error.code === "email_unconfirmed")) throw error;
          const email = session.user?.email ?? "";
          const begun = { user: session.user?.id, ticket: id, to, dates };
          deviceStore.setItem(TRANSFER, JSON.stringify(begun));
          // The e-mail about the order has the same link, if the address may get no more e-mails.
          await session.askLink(email, "tickets").catch(() => {});
          return t("transfer-needs-link", { email });
        }
      };
      return html`
        <p>${t("about-transfer", { place: placeOf(ticket) })}</p>
        <${Form} submit=${t("send-ticket")} send=${send}>
          ${whichDates(friend.dates)}
          <${Field}
            label=${t("friend-email")}
            name="to"
            type="email"
 ref=${checkAddress}
            maxlength="254"
            autocomplete="off"
            defaultValue=${friend.to}
          />
        <//>
      `;
    },
    refund: (key) => {
      // If only the response was lost, the ticket no longer names an amount.
      const refund = open?.refund;
      const send = async () => {
        /** @type {Schema<"Refund">} */
        const { amount } = await api.post(`${path}/refund`, {}, { key });
        changed(
          amount.amount > 0
            ? t("refunded", { amount: money(amount, { exact: true }) })
            : t("returned"),
        );
      };
      const amounts = {
        place: placeOf(ticket),
        paid: money(ticket.price, { exact: true }),
        amount: money(refund, { exact: true }),
      };
      return html`
        <p>${t(ticket.price.amount > 0 ? "about-refund" : "about-return", amounts)}</p>
        <${Form}
          submit=${refund?.amount ? t("refund-amount", amounts) : t("action-refund")}
          send=${send}
        />
      `;
    },
    exchange: () => html`<${Exchange} ticket=${ticket} mine=${mine} />`,
    withdraw: (key) => html`
      <${Form}
        submit=${t("action-withdraw")}
        send=${(/** @type {{dates?: string}} */ values) => act("withdrawn", key, values)}
      >
        ${whichDates()}
      <//>
    `,
    reissue: (key) => html`
      <p>${t("about-reissue")}</p>
      <${Form}
        submit=${t("replace-code")}
        send=${(/** @type {{dates?: string}} */ values) => act("reissued", key, values)}
      >
        ${whichDates()}
      <//>
    `,
  };
  const isComing = isOwned(ticket) && !isOver(event, api.now()) && !isUndated(event);
  const admits = isOwned(ticket) && state !== "offered" && code;
  return html`
    <div class="pass-actions">
      ${admits && ticket.has_wallet_file && html`
        <button type="button" class="button" onClick=${() => run(addToWallet)}>
          ${t("action-wallet")}
        </button>
      `}
      ${admits && html`<${Saved} mine=${mine} />`}
      ${said && html`<p class="notice">${said.text}</p>`}
      <${Skipped} result=${said?.dates} tickets=${mine.tickets} />
      <${Failure} error=${error} />
      <div>
        ${transferable && opener("transfer")}${" "}
        ${state === "offered" && button(t("action-withdraw"), withdraw)}
        ${isMovable && html`<${ChangeSeats} ticket=${ticket} mine=${mine} />`}
        ${exchangeable && opener("exchange")}${" "}
        ${refund && opener("refund")}${" "}
        ${isComing && html`
          <a class="link" href="/event/${event.id}.ics">${t("add-to-calendar")}</a>
        `}
        ${admits && button(t("action-pdf"), savePdf)}${" "}
        ${admits && state === "issued" && opener("reissue")}
        ${admits && html`<${EditAnswers} ticket=${ticket} mine=${mine} />`}
      </div>
      ${terms && html`<p>${terms}</p>`}
      ${open && html`
        <${Dialog} title=${t(`action-${open.name}`)} close=${close}>
          ${dialogs[open.name](open.key)}
        <//>
      `}
    </div>
  `;
}
