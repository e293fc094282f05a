// The checkout: what is held and for how long, the way to pay, and one button. The card's form
// stays in place whatever happens to the hold.

import { checkAddress } from "../shared/address.js";
import { ApiError } from "../shared/api.js";
import { Checkout, surplusOf } from "../shared/sale/checkout.js";
import { withExchange } from "../shared/exchange.js";
import {
  areaText,
  announcement,
  bundleRefundText,
  bundleText,
  cancelledDatesText,
  exchangeText,
  holdCountdown,
  includedTexts,
  money,
  refundText,
  startText,
  venueText,
} from "../shared/format.js";
import { decodeStates, FREE } from "../shared/map/state.js";
import { colorsOf, Poster } from "../shared/poster.js";
import { loginUrl, navigate, reservationLink } from "../shared/router.js";
import { EndingHolds, heldText, runningHolds } from "../shared/shell.js";
import {
  api,
  sellerText,
  session,
  site,
  useEvent,
  useGet,
  useInterval,
  useNow,
  useTitle,
  useUser,
} from "../shared/shop.js";
import { deviceStore, selectionPlace, stored, tabStore, ticketsPlace } from "../shared/storage.js";
import { t } from "../shared/texts.js";
import {
  DOUBLE_TAP_MS,
  announce,
  bottomBar,
  Dialog,
  Failure,
  Field,
  Form,
  Lazy,
  useAction,
} from "../shared/ui.js";
import { html, useEffect, useLayoutEffect, useMemo, useRef, useState } from "../vendor/preact.js";
import { StripeCard, TestCards } from "./buy/methods.js";
import { Message, placesText, rowsOf, useRedraw } from "../shared/sale/parts.js";
import { TicketTypes } from "./buy/types.js";

/** @import { FullEvent, Schema, ViewProps } from "../types.js" */
/** @import { Hold } from "../shared/sale/checkout.js" */

export const assets = ["shared/sale/buy.css", "buy.ftl"];
export const isBare = () => true;

/**
 * After the return from the bank, its answer may take this long to arrive, in milliseconds. Until
 * then, its page is not offered again.
 */
const BANK_ANSWER_MS = 6000;

/** The ends of a hold after which its places cannot simply be held again. */
const FINAL_ENDS = [
  "hold-blocked",
  "hold-place-voided",
  "hold-link-reused",
  "hold-reservation-taken",
  "hold-reservation-released",
];

/** @param {Hold} hold */
const placesOf = (hold) =>
  hold.seats.map(({ section, row, name }) => ({ section, row, seat: name }));

/**
 * Empty if there is none, or if it is not known.
 * @param {Hold} hold
 */
function surplusText(hold) {
  const amount = surplusOf(hold);
  return amount ? money({ ...hold.total, amount }, { exact: true }) : "";
}

/**
 * A link that continues the exchange of a hold. Without a hold, it continues that of the URL.
 * @param {string} path
 * @param {Hold | null} hold
 */
const linkFor = (path, hold) =>
  hold ? withExchange(path, hold.replaces?.tickets ?? []) : withExchange(path);

/**
 * The page from which the buyer came.
 * @param {Checkout} checkout
 * @param {Hold | null} hold
 */
const eventUrl = ({ event, reservation }, hold) =>
  reservation ? `/e/${event.id}#reservation` : linkFor(`/e/${event.id}`, hold);

/** @param {{checkout: Checkout}} props */
const ToReservation = ({ checkout }) => html`
  <a class="button wide" href=${eventUrl(checkout, null)}>${t("reserved-back")}</a>
`;

/**
 * The checkout of a hold, and the error while its state is not known.
 * @param {string} event
 * @param {string} id
 */
function useCheckout(event, id) {
  const redraw = useRedraw();
  const checkout = useMemo(
    () => Object.assign(new Checkout(api, { id: event }, deviceStore), { changed: redraw }),
    [],
  );
  const [error, setError] = useState(/** @type {unknown} */ (null));
  const look = (hold = checkout.hold?.id ?? id) => checkout.look(hold).then(setError);
  useMemo(() => {
    checkout.expect(id);
    const { token = "", hold } = reservationLink(event);
    if (hold === id) checkout.reservation = token;
  }, []);
  useLayoutEffect(() => {
    session.ready.then(() => look(id));
    // Another tab may have paid or released the hold.
    const again = () => document.hidden || checkout.phase !== "held" || checkout.look();
    document.addEventListener("visibilitychange", again);
    return () => document.removeEventListener("visibilitychange", again);
  }, []);
  const { phase, hold, order } = checkout;
  useLayoutEffect(() => {
    if (hold && checkout.reservation) reservationLink(event, { hold: hold.id });
    if (phase === "done")
      navigate(order ? `/tickets?order=${order}&event=${event}` : "/tickets", { replace: true });
    else if (hold)
      history.replaceState(history.state, "", linkFor(`/checkout/${event}/${hold.id}`, hold));
  }, [phase, hold?.id]);
  return { checkout, error, look: () => look() };
}

/** @param {ViewProps} props */
export default function Pay({ params }) {
  const { data: event, error: eventError, reload } = useEvent(params.event);
  /** @type {ReturnType<typeof useGet<Schema<"Provider">>>} */
  const provider = useGet("/payment/provider");
  const { checkout, error, look } = useCheckout(params.event, params.hold);
  const user = useUser();
  useTitle(t("pay-title"));
  useLayoutEffect(() => {
    if (event) checkout.event = event;
    if (checkout.hold) checkout.keep(checkout.hold);
  }, [event]);
  // The last hold stays on the screen while the next page loads.
  const last = useRef(/** @type {Hold | null} */ (null));
  const hold = (last.current = checkout.hold ?? checkout.ended ?? last.current);
  const seats = linkFor(`/e/${params.event}/seats`, hold);

  let content = html`<${Failure} error=${eventError ?? error} retry=${() => (reload(), look())} />`;
  if (!user && error instanceof ApiError && error.status === 401) {
    content = html`
      <p>${t("pay-log-in")}</p>
      <a class="button" href=${loginUrl()}>${t("log-in")}</a>
    `;
  } else if (event && hold) {
    content = html`
      <${Summary} event=${event} hold=${hold} />
      <${Payment} event=${event} hold=${hold} checkout=${checkout} provider=${provider} />
    `;
  } else if (!hold && checkout.notice && checkout.reservation) {
    content = html`<p role="alert">${t("hold-ended")}</p><${ToReservation} checkout=${checkout} />`;
  } else if (!hold && checkout.notice) {
    content = html`
      <p role="alert">${t("hold-unknown")}</p>
      <a class="button" href=${seats}>${t(event?.sale?.seats ? "seats-title" : "choose-tickets")}</a>
    `;
  }
  return html`
    <div class="checkout" style=${event && colorsOf(event)}>
      <header class="buy-top">
        <h1>${t("pay-title")}</h1>
        <${Clock} checkout=${checkout} />
        <a class="plain" href=${eventUrl(checkout, hold)}>${t("close")}</a>
      </header>
      <main id="main" tabindex="-1" class=${event && hold && user ? "" : "is-empty"}>
        ${content}
      </main>
    </div>
  `;
}

/** @param {{checkout: Checkout}} props */
function Clock({ checkout }) {
  const now = useNow(500);
  // The seats stay held while a payment runs.
  const left =
    checkout.hold && checkout.phase === "held" ? holdCountdown(checkout.hold, now) : null;
  const before = useRef(left?.seconds ?? 0);
  useEffect(() => {
    if (!left) return;
    if (announcement(before.current, left.seconds)) announce(t("time-left", { time: left.text }));
    before.current = left.seconds;
  });
  useInterval(() => checkout.expired(), left?.over ? 500 : null);
  if (!left) return null;
  return html`
    <b role="timer" class=${left.seconds <= 60 ? "figures signal" : "figures"}>
      ${t("time-left", { time: left.text })}
    </b>
  `;
}

/** @param {{event: FullEvent, hold: Hold}} props */
function Summary({ event, hold }) {
  const saved = hold.discount?.amount ? money(hold.discount, { exact: true }) : null;
  const surplus = surplusText(hold);
  const carried = { surplus, count: hold.replaces?.tickets.length ?? 0 };
  return html`
    <section class="summary">
      <${Poster} event=${event} />
      <div>
        <h2>${event.name}</h2>
        <p>${startText(event)}<span class="venue">, ${venueText(event.venue)}</span></p>
        <ul>
          ${rowsOf(placesOf(hold)).map(({ section, text }) => html`<li>${text}, ${section}</li>`)}
          ${hold.areas?.map(({ area, quantity }) => html`
            <li>${quantity} × ${areaText(area)}</li>
          `)}
        </ul>
        ${saved && html`<p>${t("discount", { code: hold.promo ?? "", amount: saved })}</p>`}
        <p class="total figures"><b>${money(hold.total, { exact: hold.total.amount > 0 })}</b></p>
        ${surplus && html`<p>${t("exchange-surplus", carried)}</p>`}
        ${includedTexts(hold).map((text) => html`<p>${text}</p>`)}
      </div>
    </section>
  `;
}

/**
 * Opens the bank's page when a payment that was made here asks for it.
 * @param {Checkout} checkout
 * @returns {{expect: () => void, link: string | null}} `link` is the bank's page, for a buyer who
 *   came back without confirming
 */
function useBank(checkout) {
  const isExpected = useRef(false);
  const [isOverdue, setIsOverdue] = useState(false);
  useInterval(() => setIsOverdue(true), isOverdue ? null : BANK_ANSWER_MS);
  const page = checkout.bankPage();
  useLayoutEffect(() => {
    if (!page || !isExpected.current) return;
    isExpected.current = false;
    location.assign(page);
  }, [page]);
  return { expect: () => (isExpected.current = true), link: isOverdue ? page : null };
}

/**
 * Whether the button has just begun to offer another hold, or a total that the buyer did not
 * choose. The second half of a double tap must not accept that.
 * @param {Checkout} checkout
 * @param {Hold} hold
 */
function useIsNewOffer(checkout, hold) {
  // Each rise has its own notice, also one back to a total that the button had before.
  const rise = useRef(/** @type {unknown} */ (null));
  if (checkout.isRaised()) rise.current = checkout.notice;
  const offer = { hold: hold.id, rise: rise.current };
  const [seen, setSeen] = useState(offer);
  const isNew = seen.hold !== offer.hold || seen.rise !== offer.rise;
  useInterval(() => setSeen(offer), isNew ? DOUBLE_TAP_MS : null);
  return isNew;
}

/**
 * The fields for the event's questions, if it has any, and their `form` once they are loaded.
 * @param {FullEvent} event
 * @param {Hold} hold
 * @param {Checkout} checkout
 */
function useQuestions(event, hold, checkout) {
  const [form, onReady] = useState(
    /** @type {import("./buy/questions.js").QuestionForm | null} */ (null),
  );
  const questions = checkout.questions ?? event.questions;
  if (!questions?.some(({ active }) => active)) return { isReady: true };
  const load = () => import("./buy/questions.js");
  const props = { load, questions, hold, checkout, onReady };
  return { isReady: Boolean(form), form, fields: html`<${Lazy} name="Questions" ...${props} />` };
}

/**
 * @param {{
 *   event: FullEvent,
 *   hold: Hold,
 *   checkout: Checkout,
 *   provider: ReturnType<typeof useGet<Schema<"Provider">>>,
 * }} props
 */
function Payment({ event, hold, checkout, provider }) {
  const [method, setMethod] = useState(
    /** @type {{getToken: import("./buy/methods.js").GetToken} | null} */ (null),
  );
  const { isBusy, error, run } = useAction();
  const [asksAddress, setAsksAddress] = useState(false);
  const [typedName, setTypedName] = useState("");
  const bank = useBank(checkout);
  const questions = useQuestions(event, hold, checkout);
  const isNewOffer = useIsNewOffer(checkout, hold);
  const user = useUser();
  // A queue asks only for an address. The gate finds people by their names.
  const needsName = user && !user.name;
  const isFree = hold.total.amount === 0;
  // The card's form keeps its input while the total is zero.
  const payable = useRef(hold.total);
  if (!isFree) payable.current = hold.total;
  const isOff =
    isBusy ||
    isNewOffer ||
    !questions.isReady ||
    Boolean(checkout.wanted) ||
    !(checkout.phase === "held" || bank.link) ||
    (!isFree && !method);
  const pay = async () => {
    const answers = questions.form?.read();
    if (answers === null) return;
    // Apple Pay and Google Pay open only directly after the click, so no request comes first.
    const token = isFree ? undefined : await method?.getToken(checkout.intent !== null);
    if (token === "") return checkout.tell({ id: "card-incomplete" });
    if (needsName) await session.rename(typedName.trim());
    if (answers && !(await checkout.saveAnswers(answers))) return;
    bank.expect();
    await checkout.pay(token, hold.total);
  };
  const onSubmit = (/** @type {Event} */ submit) => (submit.preventDefault(), isOff || run(pay));
  const release = async () => {
    await checkout.release();
    if (checkout.phase === "choosing") navigate(eventUrl(checkout, hold), { replace: true });
  };
  const { name, publishable_key: key } = provider.data ?? {};
  const methods = checkout.isCardOnly ? ["card"] : hold.payment_methods;
  const offer = isFree
    ? t("pay-free")
    : t(bank.link ? "pay-instead" : "pay-total", { total: money(hold.total, { exact: true }) });
  const releaseText = hold.seats.length > 0 ? "release" : "release-tickets";
  const pending = checkout.isQueued() ? "pay-queued" : "pay-waiting";
  const waiting = { paying: "paying", done: "paying", pending: bank.link ? "" : pending }[
    String(checkout.phase)
  ];
  return html`
    <form class="payment" onSubmit=${onSubmit}>
      <p class="mail-to">
        <span class="soft">${t("pay-mail")}</span> <b>${user?.email}</b>${" "}
        ${user?.role === "guest" && !hold.replaces && html`
          <button type="button" class="link" onClick=${() => setAsksAddress(true)}>
            ${t("other-address")}
          </button>
        `}
      </p>
      ${needsName && html`
        <${Field}
          label=${t("field-name")}
          hint=${t("why-name")}
          name="name"
          maxlength="120"
          autocomplete="name"
          value=${typedName}
          onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) =>
            setTypedName(currentTarget.value)}
        />
      `}
      ${!checkout.ended && html`
        <${TicketTypes} event=${event} hold=${hold} checkout=${checkout} isPaying=${isBusy} />
      `}
      ${questions.fields}
      <div hidden=${isFree}>
        ${payable.current.amount > 0 && name === "stripe" && html`
          <${StripeCard}
            publishableKey=${key}
            total=${payable.current}
            methods=${methods}
            isCardOnly=${checkout.isCardOnly}
            onReady=${setMethod}
          />
        `}
        ${name === "sandbox" && html`<${TestCards} methods=${methods} onReady=${setMethod} />`}
        ${name === "none" && html`<${Failure} error=${t("pay-impossible")} />`}
        ${!name && html`<${Failure} error=${provider.error} retry=${provider.reload} />`}
      </div>
      <${OtherHolds} event=${event.id} />
      <${Terms} event=${event} hold=${hold} />
      ${(checkout.mayAct() || checkout.isQueued()) && html`
        <button type="button" class="link release" onClick=${() => run(release)}>
          ${t(checkout.reservation ? "reserved-back" : releaseText)}
        </button>
      `}
      <div class="pay-action" ref=${bottomBar}>
        ${checkout.ended
          ? html`<${Ended} event=${event} checkout=${checkout} hold=${checkout.ended} />`
          : html`
              ${error
                ? html`<${Failure} error=${error} />`
                : html`<${Message} notice=${checkout.notice} />`}
              ${checkout.isQueued() && html`
                <p class="notice" role="status">${t("pay-queued-text")}</p>
              `}
              ${bank.link && html`
                <p role="alert">${t("bank-asks")}</p>
                <a class="button wide" href=${bank.link}>${t("bank-open")}</a>
              `}
              <${Exchange} hold=${hold} />
              <${Acceptance} />
              <button
                class=${bank.link ? "button outline wide" : "button wide"}
                aria-disabled=${isOff}
                aria-live="polite"
              >
                ${waiting ? t(waiting) : offer}
              </button>
            `}
      </div>
    </form>
    ${asksAddress && html`
      <${OtherAddress} checkout=${checkout} close=${() => setAsksAddress(false)} />
    `}
  `;
}

const Acceptance = () =>
  site.terms_url &&
  html`
    <p class="hint">
      ${t("pay-accept")}${" "}
      <a class="link" href=${site.terms_url} target="_blank" rel="noopener">${t("pay-terms")}</a>.
    </p>
  `;

/**
 * Both amounts of an exchange.
 * @param {{hold: Hold}} props
 */
function Exchange({ hold }) {
  const { replaces, total } = hold;
  if (!replaces) return null;
  const [paid, refund, amount] = [total, replaces.refund, replaces.fee].map((one) =>
    money(one, { exact: true }),
  );
  const count = replaces.tickets.length;
  const surplus = surplusText(hold);
  const warning = surplus && t("exchange-cheaper", { surplus });
  const amounts = html`
    <p class="notice">
      <b>${t("exchange-amounts", { paid, refund })}</b>${" "}
      ${replaces.fee.amount > 0 && t("exchange-deducted", { amount })}${" "}
      ${t("exchange-void", { count })}
    </p>
  `;
  return html`
    ${warning && html`<p class="notice error" role="status">${warning}</p>`}
    ${replaces.refund.amount > 0
      ? amounts
      : html`<p class="notice error">${t("exchange-nothing", { count })}</p>`}
  `;
}

/**
 * A guest's address never changes, so another address means another guest.
 * @param {{checkout: Checkout, close: () => void}} props
 */
function OtherAddress({ checkout, close }) {
  const [{ id = "", email = "", name = "" } = {}] = useState(session.user ?? undefined);
  const hasEarlier = stored(deviceStore, ticketsPlace(id)).tickets?.length > 0;
  const dialog = (/** @type {unknown} */ content) => html`
    <${Dialog} title=${t("other-address")} close=${close}>${content}<//>
  `;
  // Another guest could not hold the seats with this pass.
  if (checkout.pass())
    return dialog(html`
      <p>${t("other-address-queue", { email })}</p>
      <p>${t("wrong-address-text")}</p>
    `);
  const send = async (/** @type {Record<string, string>} */ typed) => {
    if (typed.email.toLowerCase() !== email.toLowerCase())
      await checkout.holdAs(async () => {
        await session.asGuest(typed.email, typed.name.trim());
        if (typed.earlier === "remove") deviceStore.removeItem(ticketsPlace(id));
      });
    close();
  };
  return dialog(html`
    <${Form} submit=${t("send-tickets-here")} send=${send}>
      <${Field}
        label=${t("details-email")}
        name="email"
        type="email"
 ref=${checkAddress}
        maxlength="254"
        autocomplete="email"
        defaultValue=${email}
      />
      <${Field}
        label=${t("field-name")}
        name="name"
        maxlength="120"
        autocomplete="name"
        defaultValue=${name}
      />
      ${hasEarlier && html`
        <fieldset>
          <legend>${t("earlier-tickets", { email })}</legend>
          ${["keep", "remove"].map((value) => html`
            <label class="choice">
              <input type="radio" name="earlier" value=${value} required />
              <span>${t(`earlier-${value}`)} <small>${t(`earlier-${value}-text`)}</small></span>
            </label>
          `)}
        </fieldset>
      `}
      <${EndingHolds} except=${checkout.event.id} />
      <p class="hint">${t("other-address-text")}</p>
    <//>
  `);
}

/** @param {{event: string}} props */
function OtherHolds({ event }) {
  const now = useNow();
  const line = (/** @type {{hold: Hold, name: string}} */ { hold, name }) => html`
    <p class="notice" key=${hold.id}>
      ${t("other-hold", { held: heldText(hold, name), time: holdCountdown(hold, now).text })}
    </p>
  `;
  return runningHolds(now, event).map(line);
}

/** @param {{event: FullEvent, hold: Hold}} props */
function Terms({ event, hold }) {
  const { time_zone, min_age, organiser } = event;
  const refunds = { ...event.refunds };
  if (refunds.who === "buyer" && hold.replaces?.refundable === false) refunds.who = "staff";
  const link = (/** @type {string | undefined} */ href, /** @type {string} */ text) =>
    href && html` <a class="link" href=${href} target="_blank" rel="noopener">${text}</a>`;
  return html`
    <p class="hint terms">
      ${bundleText(event)} ${cancelledDatesText(event)}${" "}
      ${hold.total.amount > 0 &&
        (bundleRefundText(event) || refundText(refunds, time_zone, api.now()))}${" "}
      ${hold.replaces && refunds.who === "buyer" && t("exchange-no-better")}${" "}
      ${exchangeText(event, api.now())}${" "}
      ${min_age ? t("pay-age", { age: min_age }) : ""}
      ${organiser && link(`mailto:${organiser.email}`, t("pay-contact", { name: organiser.name }))}
      ${link(site.privacy_url, t("site-privacy"))}
      ${link(site.legal_notice_url, t("site-legal-notice"))}
    </p>
    ${sellerText() && html`<p class="hint">${sellerText()}</p>`}
  `;
}

/**
 * After a hold has ended: whether its seats are free, and the button to hold them again.
 * @param {{event: FullEvent, checkout: Checkout, hold: Hold}} props
 */
function Ended({ event, checkout, hold }) {
  const { id } = event;
  /** @type {ReturnType<typeof useGet<Schema<"SeatMap">>>} */
  const { data: map, reload } = useGet(`/event/${id}/seat`);
  useInterval(reload, 5000);
  const states = useMemo(() => map && decodeStates(map.states, map.seats), [map]);
  const areFree =
    hold.seats.length > 0 && hold.seats.every(({ index }) => states?.[index] === FREE);
  const { notice, phase } = checkout;
  const code =
    notice && "error" in notice && notice.error instanceof ApiError ? notice.error.code : "";
  const end = notice && "id" in notice && notice.id !== "retrying" ? notice.id : "";
  const why = end && t(end);
  const final = FINAL_ENDS.includes(end) && `${why} ${t("hold-not-charged")}`;
  const isLost =
    final ||
    ["seat_unavailable", "orphan_seats", "promo_refused", "admission_required"].includes(code);
  const free = areFree
    ? t("still-free", { places: placesText(placesOf(hold)), count: hold.seats.length })
    : t("maybe-free");
  // The event may also have been cancelled after the hold had ended in another way.
  const cancelled = "error-wrong_state-event_cancelled";
  const isCancelled = end === cancelled || map?.sale === "cancelled";
  if (isCancelled || (map?.sale === "closed" && !final && !checkout.reservation))
    return html`
      <p class="notice error" role="alert">
        ${isCancelled ? t(cancelled) : `${why} ${t("sale-closed")}.`} ${t("hold-not-charged")}
      </p>
      <a class="button wide" href="/">${t("all-events")}</a>
    `;
  const isRefused = ["not_found", "wrong_state", "sale_not_open"].includes(code);
  if (checkout.reservation && (final || isRefused))
    return html`
      <p class="notice error" role="alert">${final || t("reserved-not-held")}</p>
      <${ToReservation} checkout=${checkout} />
    `;
  if (isLost) {
    // The seat page keeps what is still free, and offers other seats for the rest.
    const seats = hold.seats.map(({ index }) => index);
    const areas = hold.areas?.map(({ index, quantity }) => [index, quantity]);
    const keep = () =>
      tabStore.setItem(
        selectionPlace(event, hold.replaces?.tickets),
        JSON.stringify({ seats, areas }),
      );
    return html`
      <p class="notice error" role="alert">${final || t("hold-lost")}</p>
      <a class="button wide" href=${linkFor(`/e/${id}/seats`, hold)} onClick=${keep}>
        ${t("choose-again")}
      </a>
    `;
  }
  return html`
    ${why
      ? html`<p class="notice error" role="alert">${why} ${free}</p>`
      : html`<${Message} notice=${notice} />`}
    <button
      type="button"
      class="button wide"
      aria-disabled=${phase === "holding"}
      onClick=${() => checkout.holdAgain()}
    >
      ${t("hold-again", { count: hold.areas?.length ? 2 : hold.seats.length })}
    </button>
  `;
}
