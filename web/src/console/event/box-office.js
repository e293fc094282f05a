// Selling at the box office: choose seats, hold them, take the money, print the tickets.

import { checkAddress } from "../../shared/address.js";
import { ApiError } from "../../shared/api.js";
import { countdown, dateLabel, includedTexts, money } from "../../shared/format.js";
import { session, useNow } from "../../shared/shop.js";
import { tabStore } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { DOUBLE_TAP_MS, Failure } from "../../shared/ui.js";
import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";
import { endNotice } from "../../shared/sale/checkout.js";
import { CodeEntry, useCode } from "../../shared/sale/code-entry.js";
import { Stepper, tierLeftText } from "../../shared/sale/parts.js";
import { lentIn } from "../bundles/lent.js";
import { hasStopped, LentPlaces } from "../bundles/loans.js";
import { OldSeats } from "../bundles/old-seats.js";
import { read, useRead, write } from "../data.js";
import { Action, Choices, Fields, hintOf, Input } from "../parts.js";
import { Answers } from "./answers.js";
import { Difference, ExchangeNotice, useExchange } from "./exchange.js";
import { Owed } from "./order.js";
import { Chosen, Picker, useStaffSale } from "./picker.js";
import { placeOf, placesOf, PrintTickets, receiptOf } from "./print.js";
import { Collect, nameOf, Reservations, Reserve, useReservations } from "./reservations.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {{order: Schema<"Order">, email?: string, isMove?: boolean}} Sold */

/** The most tickets of one hold. */
const TICKETS_MAX = 200;
const QUIET = { isQuiet: true };

/** The release of the hold that the seller last left behind. */
let leaving = Promise.resolve();

/**
 * Null if an error says that a hold has ended.
 * @param {unknown} error
 */
const unlessGone = (error) =>
  error instanceof ApiError && [404, 410].includes(error.status) ? null : Promise.reject(error);

/**
 * A heading that takes the focus, because the button that led here is gone.
 * @param {{children?: unknown}} props
 */
function Step({ children }) {
  const node = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => node.current?.focus(), []);
  return html`<h2 ref=${node} tabindex="-1">${children}</h2>`;
}

/**
 * The hold that the seller is taking money for. The tab remembers it until it knows how it ended,
 * so a reload shows the hold again, or its sale if the response to that was lost.
 * @param {string} event
 * @param {(sold: Sold) => void} setSold
 */
function useHold(event, setSold) {
  const key = `boxoffice.console.${session.user?.id}.hold.${event}`;
  const [state, setState] = useState(
    /** @type {{hold?: Schema<"Hold"> | null, error?: unknown}} */ ({}),
  );
  const own = useRef({ hold: state.hold, hasLeft: false }).current;
  const setHold = (/** @type {Schema<"Hold"> | null} */ hold) => {
    if (own.hasLeft) return;
    if (hold) tabStore.setItem(key, hold.id);
    else tabStore.removeItem(key);
    setState({ hold: (own.hold = hold) });
  };
  const look = async () => {
    await leaving;
    const id = tabStore.getItem(key);
    /** @type {Schema<"Hold"> | null} */
    const hold = id && (await read(`/event/${event}/hold/${id}`).catch(unlessGone));
    if (hold?.state === "converted") {
      const order = await read(`/order/${hold.order}`);
      setSold({ order, email: order.buyer.email });
    }
    setHold(hold?.state === "active" ? hold : null);
  };
  const resume = () =>
    tabStore.getItem(key) ? void look().catch((error) => setState({ error })) : setHold(null);
  const send = () => write("DELETE", `/event/${event}/hold/${own.hold?.id}`);
  // A hold that cannot be released may have ended in another way.
  const release = () =>
    send().then(look, (error) => look().then(() => own.hold && Promise.reject(error)));
  useLayoutEffect(() => {
    resume();
    // Seats that were not paid go back on sale, or to their reservation, when the seller leaves.
    return () => {
      own.hasLeft = true;
      if (own.hold) leaving = send().catch(() => {});
    };
  }, []);
  return { ...state, setHold, resume, release };
}

/** @param {import("../event.js").TabProps} props */
export function BoxOffice({ event, item }) {
  const exchange = useExchange(event);
  const code = useCode(event.id, { isInPerson: true });
  const { sale, error, load } = useStaffSale(event, exchange.movable, code);
  const [sold, setSold] = useState(/** @type {Sold | null} */ (null));
  const { hold, setHold, error: holdError, resume, release } = useHold(event.id, setSold);
  const [shownId, show] = useState(item);
  const { list, touched, current } = useReservations(
    event.id,
    sale?.selection.chosen,
    hold?.id ?? shownId,
  );
  // The reservation that is being sold. After a reload, it is read again.
  const [selling, setSelling] = useState(/** @type {typeof current} */ (undefined));
  const [said, setSaid] = useState("");
  if (exchange.loading) return html`<${Failure} ...${exchange.loading} />`;
  if (!sale) return html`<${Failure} error=${error} retry=${load} />`;
  if (hold === undefined) return html`<${Failure} error=${holdError} retry=${resume} />`;
  // A hold from before the stop can still be paid.
  if (hasStopped(event) && !hold && !sold)
    return html`<p class="lead">${t("c-bundle-stopped")} ${t("c-bundle-sell-dates")}</p>`;
  const paid = (/** @type {Sold} */ result) => (
    setHold(null),
    show(""),
    setSold(result),
    code.enter(""),
    sale.selection.clear()
  );
  const cancel = async () => (await release(), code.read());
  const held = (/** @type {Schema<"Hold">} */ next) => (
    setHold(next),
    setSold(null),
    setSaid(""),
    show(""),
    setSelling(shown)
  );
  const moved = (/** @type {Schema<"Order">} */ order) => (
    exchange.end(),
    setSold({ order, isMove: true })
  );
  const next = () => (setSold(null), sale.selection.clear(), exchange.said && exchange.end());
  const reserved = (/** @type {string} */ name) => (
    setHold(null),
    sale.selection.clear(),
    code.enter(""),
    setSaid(t("c-reserved-for", { name }))
  );
  const shown = hold ? undefined : current;
  const link = (/** @type {Schema<"Reservation">} */ one) => html`
    <p>
      <button type="button" class="link" onClick=${() => show(one.id)}>
        ${t("c-reserved-for", { name: nameOf(one) })}
      </button>
    </p>
  `;
  let side = html`
    ${said && sale.selection.chosen.size === 0 && html`
      <${Step}><span class="good">${said}</span><//>
    `}
    ${touched.map(link)}
    <${Choice} sale=${sale} held=${held} moved=${moved} exchange=${exchange} />
  `;
  const caller = selling ?? current;
  if (hold)
    side = html`
      <${Payment} ...${{ event, hold, setHold, paid, cancel, reserved, caller, exchange }} />
    `;
  else if (sold) side = html`<${Receipt} event=${event} sold=${sold} next=${next} />`;
  return html`
    <${Failure} error=${list.error} retry=${list.reload} />
    ${!hold && html`
      <${Reservations}
        event=${event}
        list=${list}
        show=${(/** @type {string} */ id) => (list.reload(), show(id))}
      />
    `}
    ${!hold && !sold && html`<${LentPlaces} event=${event} />`}
    ${shown && html`
      <${Collect}
        key=${placesOf(shown).length}
        event=${event}
        reservation=${shown}
        held=${held}
        close=${() => show("")}
      />
    `}
    <div class="with-side">
      ${sale.model.count > 0 && html`
        <div inert=${Boolean(hold || sold)}><${Picker} sale=${sale} /></div>
      `}
      <div class="stack side-panel">
        <${ExchangeNotice} ...${exchange} movable=${hold ? undefined : exchange.movable} />
        ${side}
      </div>
    </div>
  `;
}

/**
 * @param {{
 *   sale: import("./picker.js").StaffSale,
 *   held: (hold: Schema<"Hold">) => void,
 *   moved: (order: Schema<"Order">) => void,
 *   exchange: import("./exchange.js").Exchange,
 * }} props
 */
function Choice({ sale, held, moved, exchange }) {
  const { model, selection, event, prices, code } = sale;
  const [best, setBest] = useState(0);
  const [blocks, setBlocks] = useState(false);
  const subscribed = exchange.begun?.order.bundle;
  const isImported = exchange.begun?.order.in_person === "imported";
  const areas = [...selection.areas].map(([area, quantity]) => ({ area, quantity }));
  const picked = areas.reduce((sum, { quantity }) => sum + quantity, selection.chosen.size);
  const old = sale.exchange;
  const isMove = picked === old?.ids.length && old.keepsLevels(selection);
  const move = async () => {
    const block = blocks || undefined;
    const body = { tickets: old?.ids, seats: [...selection.chosen], areas, block };
    moved(await write("POST", `/order/${old?.order}/seats`, body, QUIET));
  };
  const suggest = () => {
    const wish = { quantity: old?.ids.length ?? 0, maxPrice: Infinity, accessible: false };
    const offer = old?.offers(sale.seats.states, sale.amounts(), wish)[0];
    if (!offer) throw new Error(t("move-no-offers"));
    selection.add(offer.seats);
  };
  const hold = async () => {
    if (picked + best === 0) throw new Error(t("c-choose-first"));
    if (subscribed) throw new Error(t("c-move-subscriber"));
    if (isImported) throw new Error(t("c-no-exchange-imported"));
    if (exchange.begun && !exchange.refund) throw new Error(t("c-exchange-impossible"));
    if (exchange.begun?.holders?.[1]) throw new Error(t("c-exchange-holders"));
    if (old?.keepsSeat(selection)) throw new Error(t("exchange-keeps-seat"));
    const choice =
      picked > 0
        ? { seats: [...selection.chosen], areas }
        : { best: { quantity: best, split: true } };
    if (code.isUnresolved) throw code.error ?? new Error(t("code-checking"));
    const body = { ...choice, promo: code.opens?.code, in_person: true };
    held(await write("POST", `/event/${event.id}/hold`, body, QUIET));
  };
  const line = (
    /** @type {string} */ label,
    /** @type {string} */ note,
    /** @type {object} */ stepper,
  ) => html`
    <div class="quantity">
      <p><b>${label}</b><br /><span class="soft">${note}</span></p>
      <${Stepper} label=${label} ...${stepper} />
    </div>
  `;
  const offerText = (/** @type {number} */ level, /** @type {number} */ area) =>
    t("c-area-offer", {
      price: tierLeftText(prices, level, sale.freeIn(area)) || money(prices.of(level)),
      count: sale.freeIn(area),
      lent: lentIn(sale.lent, area),
    });
  const moveText = selection.chosen.size > 0 ? "move-confirm" : "move-area";
  const choose = model.count > 0 ? "c-exchange-go" : "choose-tickets";
  return html`
    ${selection.chosen.size > 0
      ? html`<${Chosen} sale=${sale} />`
      : html`<h2>${t(old ? choose : "c-sell-tickets")}</h2>`}
    ${model.count > 0 && picked === 0 && old && html`
      <div><${Action} look="link" run=${suggest}>${t("c-move-best")}<//></div>
    `}
    ${model.count > 0 &&
      !old &&
      picked === 0 &&
      line(t("c-best-seats"), t("c-or-on-map"), { value: best, max: TICKETS_MAX, set: setBest })}
    ${model.areas.map(({ name, level }, area) =>
      line(name, offerText(level, area), {
        value: selection.areas.get(area) ?? 0,
        max: Math.min(TICKETS_MAX, sale.freeIn(area)),
        set: (/** @type {number} */ quantity) => selection.setArea(area, quantity),
      }),
    )}
    ${subscribed && old && old.ownSeats.size > 0 && html`
      <${OldSeats} count=${old.ownSeats.size} ...${{ blocks, setBlocks }} />
    `}
    <${Action} look="button" run=${isMove ? move : hold}>
      ${t(isMove ? moveText : "c-continue", { count: picked || best })}
    <//>
    ${!isMove && !subscribed && !isImported && html`
      <${CodeEntry} code=${code} event=${event} />
    `}
    ${picked > 0 && html`
      <p>
        <button type="button" class="link" onClick=${() => selection.clear()}>
          ${t("c-clear")}
        </button>
      </p>
    `}
  `;
}

/**
 * @param {{
 *   event: FullEvent,
 *   hold: Schema<"Hold">,
 *   setHold: (hold: Schema<"Hold">) => void,
 *   paid: (sold: Sold) => void,
 *   cancel: () => Promise<void>,
 *   reserved: (name: string) => void,
 *   caller?: Schema<"Reservation">,
 *   exchange: import("./exchange.js").Exchange,
 * }} props `caller` reserved the held seats
 */
function Payment({ event, hold, setHold, paid, cancel, reserved, caller, exchange }) {
  const path = `/event/${event.id}/hold/${hold.id}`;
  const types = hold.discount?.amount ? [] : (event.ticket_types ?? []);
  const places = placesOf(hold);
  const [tender, setTender] = useState("cash");
  const typesOf = (/** @type {Schema<"Hold">} */ { tickets }) =>
    places.map((_, at) => tickets?.[at].ticket_type ?? "");
  const [names, setNames] = useState(() => typesOf(hold));
  const [typing, setTyping] = useState(/** @type {{isBusy?: boolean, error?: unknown}} */ ({}));
  const changes = useRef({ last: Promise.resolve(), count: 0 }).current;
  const choose = (/** @type {string[]} */ next) => {
    const turn = ++changes.count;
    setNames(next);
    setTyping({ isBusy: true });
    const send = async () =>
      setHold(
        await write("PATCH", path, { ticket_types: next.map((name) => name || null) }, QUIET),
      );
    const settle = (/** @type {unknown} */ error) =>
      void (turn === changes.count && setTyping({ error }));
    changes.last = changes.last.then(send).then(() => settle(undefined), settle);
  };
  const pay = async (/** @type {Record<string, string>} */ { name, email }) => {
    // The seller must have seen the total that is recorded.
    if (typing.isBusy || typing.error) throw new Error(t("c-check-types"));
    const body = {
      in_person: tender,
      expect_total: hold.total,
      name: name || undefined,
      email: email || undefined,
    };
    const sell = () => write("POST", `${path}/pay`, body).catch(explain);
    paid({ order: await exchange.around(hold.id, sell), email });
  };
  /** Shows what has happened to the hold meanwhile, if that is why the sale was refused. */
  const explain = async (/** @type {unknown} */ error) => {
    const code = error instanceof ApiError ? error.code : "";
    if (!["price_changed", "hold_ended"].includes(code)) throw error;
    /** @type {Schema<"Hold">} */
    const now = await read(path);
    if (now.state === "converted") throw new Error(t("c-sold-elsewhere"));
    if (now.state !== "active") throw new Error(t(endNotice(now).id));
    setHold(now);
    setNames(typesOf(now));
    // The form stays busy, so that the second half of a double click does not accept the total.
    await new Promise((resolve) => setTimeout(resolve, DOUBLE_TAP_MS));
    throw new Error(t("c-total-raised", { total: money(now.total, { exact: true }) }));
  };
  const options = [
    ["", t("c-full-price")],
    ...types.filter(({ active }) => active).map(({ name }) => [name]),
  ];
  const ticket = (/** @type {object} */ place, /** @type {number} */ at) =>
    options.length === 1
      ? html`<p>${placeOf(place)}</p>`
      : html`
          <${Input}
            name="type"
            label=${`${at + 1}. ${placeOf(place)}`}
            unit=${money(hold.tickets?.[at].price)}
            options=${options}
            value=${names[at]}
            onChange=${(/** @type {any} */ change) => choose(names.with(at, change.target.value))}
          />
        `;
  const fields = [
    {
      name: "name",
      label: t("field-name"),
      unit: t("c-optional"),
      maxlength: 120,
      defaultValue: caller?.name ?? exchange.holder?.name,
      wide: true,
    },
    {
      name: "email",
      type: "email",
      ref: checkAddress,
      label: t("field-email"),
      unit: t("c-optional"),
      hint: t(caller?.buyer ? "c-renewal-account" : "c-email-text"),
      defaultValue: caller?.email ?? exchange.holder?.email,
      wide: true,
    },
  ];
  const total = money(hold.total, { exact: true });
  return html`
    <${Step}>
      ${t("c-to-pay", {
        total: tender === "free" ? money({ ...hold.total, amount: 0 }, { exact: true }) : total,
      })}
    <//>
    ${tender !== "free" && html`<${Included} sale=${hold} />`}
    <p class="hint">
      ${t("c-held-for", { time: countdown(Date.parse(hold.expires_at), useNow()).text })}
    </p>
    <${Difference} ...${{ exchange, tender }} total=${hold.total} count=${places.length} />
    ${tender !== "free" && html`<${CancelledDates} event=${event} />`}
    ${places.map(ticket)}
    <${Failure} error=${typing.error} retry=${() => choose(names)} />
    <${Fields}
      look="button wide"
      submit=${t(exchange.begun ? "c-exchange" : `c-take-${tender}`, { total })}
      fields=${fields}
      send=${pay}
    >
      <${Choices}
        label=${t("c-by-payment")}
        value=${tender}
        set=${setTender}
        options=${["cash", "terminal", "free"].map((name) => [name, t(`c-payment-${name}`)])}
      />
    <//>
    ${!caller &&
    !exchange.begun &&
    (hold.promo
      ? html`<p class="hint">${t("c-reserve-no-code")}</p>`
      : html`<${Reserve} path=${path} zone=${event.time_zone} done=${reserved} />`)}
    <p>
      <${Action} look="link" run=${cancel}>${t(caller ? "c-keep-reserved" : "c-release-hold")}<//>
    </p>
  `;
}

/**
 * The fee and the tax of a total that has a fee.
 * @param {{sale: Schema<"Hold"> | Schema<"Order">}} props
 */
const Included = ({ sale }) =>
  sale.booking_fee && html`<p class="hint">${hintOf(...includedTexts(sale))}</p>`;

/**
 * A bundle is sold at its full price. The share of a cancelled date is then owed to the buyer.
 * @param {{event: FullEvent}} props
 */
function CancelledDates({ event }) {
  const all = event.bundle?.dates ?? [];
  const dates = all.filter(({ state }) => state === "cancelled").map((one) => dateLabel(one, all));
  const args = { count: dates.length, dates: dates.join("; ") };
  return dates.length > 0 && html`<p class="notice">${t("c-sell-cancelled", args)}</p>`;
}

/**
 * What the buyer of a bundle gets back at once. The node works that out a moment after the sale.
 * @param {{event: FullEvent, id: string}} props
 */
function Payout({ event, id }) {
  /** @type {import("../data.js").Read<Schema<"Order">>} */
  const { data: order, error, reload } = useRead(`/order/${id}`, 1000);
  if (order?.owed) return html`<${Owed} order=${order} owed=${order.owed} isAtSale />`;
  if (order?.refunded.amount) {
    const amount = money(order.refunded, { exact: true });
    return html`<p class="notice good">${t("c-payout-done", { amount })}</p>`;
  }
  return html`
    ${!order?.refunds && html`<${CancelledDates} event=${event} />`}
    <${Failure} error=${error} retry=${reload} />
  `;
}

/** @param {{event: FullEvent, sold: Sold, next: () => void}} props */
function Receipt({ event, sold: { order, email, isMove }, next }) {
  const total = money(order.total, { exact: true });
  return html`
    <${Step}>
      <span class="good">${isMove ? t("c-moved") : t("c-sold-for", { total })}</span>
    <//>
    ${!isMove && html`<${Included} sale=${order} />`}
    ${event.bundle && order.total.amount > 0 && html`<${Payout} event=${event} id=${order.id} />`}
    ${isMove && html`<p>${t("c-moved-text")}</p>`}
    <p>
      <a class="link" href="/console/e/${event.id}/orders/${order.id}">
        ${t("c-order", { receipt: receiptOf(order) })}
      </a>
      ${email && html`<br />${t("c-mailed-to", { email })}`}
    </p>
    ${event.questions && html`<${Answers} event=${event} order=${order} isBrief />`}
    <${PrintTickets} look="button" event=${event} order=${order} />
    <button type="button" class="button outline" onClick=${next}>${t("c-next-sale")}</button>
  `;
}
