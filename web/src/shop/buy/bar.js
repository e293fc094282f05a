// From a selection to the checkout: the bar with the total, and the dialogs for a guest's
// details and a promo code.

import { checkAddress } from "../../shared/address.js";
import { withExchange } from "../../shared/exchange.js";
import { holdCountdown, isPresale, money, saleNote, saleState } from "../../shared/format.js";
import { loginUrl, navigate } from "../../shared/router.js";
import { CodeEntry, proofUrl } from "../../shared/sale/code-entry.js";
import { Sale } from "../../shared/sale/sale.js";
import { api, session, useInterval, useNow, useUser } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Dialog, Field, Form, Lazy } from "../../shared/ui.js";
import {
  html,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from "../../vendor/preact.js";
import { useRedraw } from "../../shared/sale/parts.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/** How often the places that are kept for bundles are read again, in milliseconds. */
const LENT_REFRESH = 30_000;

export const loadExchange = () => import("./exchange.js");

/**
 * Loads an event's sale, keeps it up to date, and redraws the component after each change.
 * @param {FullEvent | undefined} event
 * @param {Sale["code"]} code
 * @param {import("../../shared/sale/exchange.js").OldTickets} [old]
 */
export function useSale(event, code, old) {
  const [state, setState] = useState(/** @type {{sale?: Sale, error?: unknown}} */ ({}));
  const redraw = useRedraw();
  const load = () => {
    if (event)
      Sale.load(api, event, old, code).then(
        (sale) => setState({ sale }),
        (error) => setState({ error }),
      );
  };
  useLayoutEffect(load, [event?.id, code]);
  const { sale } = state;
  useLayoutEffect(() => {
    if (!sale) return;
    sale.listeners.add(redraw);
    if (sale.checkout.hold) session.ready.then(() => sale.checkout.look());
    // The browser may keep this page while the checkout changes the hold.
    const onShow = (/** @type {PageTransitionEvent} */ { persisted }) =>
      persisted && location.reload();
    addEventListener("pageshow", onShow);
    const stop = sale.watch();
    return () => {
      stop();
      sale.checkout.isWatched = false;
      sale.checkout.stopWaiting();
      removeEventListener("pageshow", onShow);
    };
  }, [sale]);
  const lent = event?.sale?.lent;
  useInterval(() => void (document.hidden || sale?.readLent()), lent ? LENT_REFRESH : null);
  useEffect(() => void sale?.readLent(), [lent?.count, lent?.until]);
  if (sale && event) sale.event = { ...event, layout: sale.event.layout };
  return { ...state, load };
}

/**
 * Why no seats can be held now; null if they can.
 * @param {Sale} sale
 * @param {number} now
 */
function closedText({ event, state }, now) {
  const live = { ...event, sale: event.sale && { ...event.sale, state } };
  return saleState(live, now) === "on_sale" ? null : (saleNote(live, now)?.text ?? null);
}

/**
 * `2 seats, row 6`.
 * @param {Sale} sale
 */
function summary({ selection, model }) {
  const count = selection.quantity();
  const rows = new Set([...selection.chosen].map((seat) => model.row[seat]));
  if (selection.areas.size > 0) return t("count-tickets", { count });
  return rows.size === 1
    ? t("count-in-row", { count, row: model.rows[[...rows][0]].name })
    : t("count-seats", { count });
}

/**
 * The selection's total and the button to continue, or the running hold. Its height never changes.
 * @param {{sale: Sale, best?: Schema<"BestBody">}} props `best` is what to ask the server for
 *   if nothing is selected
 */
export function Bar({ sale, best = { quantity: sale.selection.replaces?.length ?? 1 } }) {
  const { checkout, selection, event, exchange, code } = sale;
  const now = useNow();
  const user = useUser();
  const [dialog, setDialog] = useState(/** @type {"" | "details" | "code" | "move"} */ (""));
  const close = () => setDialog("");
  // A refusal may have opened the code's dialog meanwhile.
  const closeDetails = () => setDialog((open) => (open === "details" ? "" : open));
  const { hold } = checkout;
  // Why the buyer must continue as a new guest; empty if they need not.
  const [conflict, setConflict] = useState("");
  // Without a map, the page itself has room for the code.
  const needsLook = sale.model.count > 0 && !hold && Boolean(code.error || code.cancel);
  useEffect(() => void (needsLook && setDialog("code")), [needsLook]);
  const left = hold && holdCountdown(hold, now);
  useEffect(() => void (left?.over && checkout.expired()));

  // A dialog covers the total, so the buyer has not seen what changes meanwhile.
  const seen = useRef(0);
  if (!dialog) seen.current = sale.total().amount;

  /** @returns {Promise<string>} why another guest must buy, or empty */
  const send = async () => {
    // A code may have come with a selection that needs no hold, or cannot have one.
    if (exchange?.keepsLevels(selection) || exchange?.obstacle(selection)) return "";
    const refusal = await sale.hold(seen.current, selection.quantity() > 0 ? undefined : best);
    if (checkout.hold) navigate(withExchange(`/checkout/${event.id}/${checkout.hold.id}`));
    if (refusal?.code === "unauthenticated") {
      // A guest who was forgotten cannot log in, and continues as a new one.
      if (user?.role === "guest") checkout.tell(null);
      setDialog("details");
    }
    const why = resolveConflict(checkout, refusal?.problem);
    setConflict(why);
    if (why) (checkout.tell(null), setDialog("details"));
    return why;
  };
  const draw = (
    /** @type {unknown} */ title,
    /** @type {unknown} */ line,
    /** @type {unknown} */ action,
  ) => html`
    <div class="bar">
      <div><b aria-live="polite">${title}</b><p class="soft figures">${line}</p></div>
      ${action}
      ${dialog === "move" && html`
        <${Lazy} load=${loadExchange} name="ConfirmMove" sale=${sale} close=${close} />
      `}
      ${dialog === "code" && html`
        <${Dialog} title=${t(code.opens ? "code-change" : "code-add")} close=${close}>
          ${isPresale(event, now) && !code.opens?.presale && html`
            <p>${t("presale-needs-code")}</p>
          `}
          <${CodeEntry} code=${code} event=${event} isOpen done=${close} />
        <//>
      `}
      ${dialog === "details" && html`
        <${Details} sale=${sale} conflict=${conflict} send=${send} close=${closeDetails} />
      `}
    </div>
  `;

  if (hold && exchange?.isOtherHold(hold))
    return draw(t("exchange-other-hold"), null, html`<${Release} checkout=${checkout} />`);
  if (hold && left) {
    const href = withExchange(`/checkout/${event.id}/${hold.id}`);
    const pay = html`<a class="button" href=${href}>${t("pay-now")}</a>`;
    return draw(t("held-label"), t("time-left", { time: left.text }), pay);
  }
  const isMove = exchange?.mayMove && exchange.keepsLevels(selection);
  const isEarly =
    sale.state === "scheduled" && (isMove || code.opens?.presale || isPresale(event, now));
  const closed = !isEarly && closedText(sale, now);
  if (
    !isEarly &&
    event.sale?.queue &&
    !checkout.pass() &&
    !["closed", "cancelled"].includes(sale.state)
  ) {
    const href = withExchange(`/event/${event.id}/wait`);
    return draw(
      t("queue-first"),
      closed,
      html`<a class="button" href=${href}>${t("queue-go")}</a>`,
    );
  }
  if (closed) return draw(closed, selection.quantity() > 0 && summary(sale), null);
  if (isEarly && !isMove && code.opens?.identities && !checkout.person().pass)
    return draw(
      t("code-prove"),
      null,
      html`<a class="button" href=${proofUrl(code)}>${t("continue")}</a>`,
    );

  const isEmpty = selection.quantity() === 0;
  const count = selection.replaces?.length;
  const isShort = Boolean(count) && selection.quantity() !== count;
  // Within one event, the choice decides whether there is a hold, so the server cannot make it.
  const mayFind = best.split && !exchange?.isSameEvent;
  const obstacle = exchange?.obstacle(selection);
  const isOff =
    checkout.phase !== "choosing" || Boolean(obstacle) || (isEmpty ? !mayFind : isShort);
  const onClick = () => {
    if (isOff) return obstacle && selection.review();
    if (isMove) return setDialog("move");
    const lacksCode = code.isUnresolved || (isEarly && !code.opens?.presale);
    // A hold with an unknown outcome may have used the code up itself.
    if (lacksCode && !checkout.intent) return setDialog("code");
    return user ? send() : setDialog("details");
  };
  const line = html`<${Total} sale=${sale} askCode=${() => setDialog("code")} />`;
  const find = sale.model.count > 0 ? "find-seats" : "find-tickets";
  const label = t(checkout.phase === "holding" ? "holding" : isEmpty && !isOff ? find : "continue");
  const title = isEmpty ? t(sale.model.count > 0 ? "none-seats" : "none-tickets") : summary(sale);
  const button = html`
    <button type="button" class="button" aria-disabled=${isOff} onClick=${onClick}>${label}</button>
  `;
  const choose = isMove && exchange.ownSeats.size > 0 ? "move-choose" : "exchange-choose";
  return draw(
    count && isShort ? t(choose, { count }) : title,
    line,
    isEmpty && isOff && !best.accessible && sale.isSoldOut() ? null : button,
  );
}

/** @param {Pick<Sale, "checkout">} props */
const Release = ({ checkout }) => html`
  <button type="button" class="button" onClick=${() => checkout.release()}>
    ${t("exchange-release")}
  </button>
`;

/** @param {{sale: Sale, askCode: () => void}} props */
function Total({ sale, askCode }) {
  const { selection, exchange } = sale;
  const count = selection.quantity();
  if (exchange?.keepsLevels(selection)) return count > 0 && t("move-free");
  const hasTotal = exchange ? count === exchange.ids.length : count > 0;
  const total = money(sale.total(), { exact: true });
  const isCarried =
    hasTotal &&
    sale.total().amount === exchange?.worth &&
    exchange.worth > sale.typedPrice().amount;
  if (isCarried && !selection.promo && !exchange?.allocation)
    return t("exchange-old-price", { total });
  return html`
    ${hasTotal && html`<span>${total}</span>`}
    ${sale.model.count > 0 && html`
      <button type="button" class="link" onClick=${askCode}>
        ${selection.promo ? t("code-change") : t("code-add")}
      </button>
    `}
  `;
}

/**
 * Explains a refusal that a new guest would not get; empty for others. Drops a proof that no guest
 * can use, such as that of an account, so that the page asks for another.
 * @param {Sale["checkout"]} checkout
 * @param {import("../../shared/api.js").Problem} [problem]
 */
function resolveConflict(checkout, problem) {
  if (problem?.reason === "other_member") return t("code-other-member");
  if (problem?.errors?.[0]?.code !== "other_person") return "";
  const { email } = checkout.person();
  if (email && email.toLowerCase() !== session.user?.email.toLowerCase())
    return t("code-other-person", { email });
  checkout.leaveQueue("pass", "place");
  checkout.tell({ id: "error-promo_refused-pass_required" });
  return "";
}

/** What was typed into the dialog, in case it is closed and opened again. */
const typed = { email: "", name: "" };
const forgetTyped = () => void Object.assign(typed, { email: "", name: "" });
session.forgetters.add(forgetTyped);

/** @param {{sale: Sale, conflict: string, send: () => Promise<string>, close: () => void}} props */
function Details({ sale: { selection, checkout, code }, conflict, send, close }) {
  const user = useUser();
  const [chosen] = useState(selection.quantity());
  useMemo(() => {
    typed.email =
      (code.opens?.identities && checkout.person().email) || typed.email || user?.email || "";
    typed.name ||= user?.name ?? "";
  }, [conflict]);
  // The page says that the hold waits, and can cancel it.
  const isWaiting = checkout.notice && "cancel" in checkout.notice;
  useEffect(() => void (isWaiting && close()), [isWaiting]);
  const submit = async () => {
    // A new guest would replace the session that has the earlier tickets.
    if (session.isUnknown) await session.renew();
    const address = typed.email.trim();
    const isOther = conflict || address.toLowerCase() !== session.user?.email.toLowerCase();
    if (!session.user || isOther) await session.asGuest(address, typed.name.trim());
    // Seats were taken while the dialog covered the page, which says so and offers others.
    if (selection.quantity() < chosen) return close();
    const refused = await send();
    if (checkout.hold) forgetTyped();
    else if (!refused && session.user) close();
  };
  const bind = (/** @type {string} */ value, /** @type {(value: string) => void} */ set) => ({
    value,
    onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) =>
      set(currentTarget.value),
  });
  const email = bind(typed.email, (value) => (typed.email = value));
  const name = bind(typed.name, (value) => (typed.name = value));
  return html`
    <${Dialog} title=${t("details-title")} close=${close}>
      <${Form} submit=${t("to-payment")} send=${submit}>
        ${conflict && html`<p class="notice" role="alert">${conflict}</p>`}
        ${conflict && user && user.role !== "guest" && html`
          <p class="notice">${t("replaces-account", { email: user.email })}</p>
        `}
        <${Field}
          label=${t("details-email")}
          name="email"
          type="email"
 ref=${checkAddress}
          autocomplete="email"
          maxlength="254"
          ...${email}
        />
        <${Field}
          label=${t("field-name")}
          name="name"
          autocomplete="name"
          maxlength="120"
          ...${name}
        />
      <//>
      ${!conflict && html`
        <p class="details-links"><a class="link" href=${loginUrl()}>${t("log-in")}</a></p>
      `}
    <//>
  `;
}
