// Reservations at the box office: find one by its name in any date of a series, then sell
// or release its seats, or extend it.

import { ApiError } from "../../shared/api.js";
import { dateLabel, isOver, shortDeadline } from "../../shared/format.js";
import { rowsOf } from "../../shared/sale/parts.js";
import { api, session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { announce, Dialog, Failure } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { hasStopped } from "../bundles/loans.js";
import { read, useLoad, usePages, useRead, write } from "../data.js";
import { Action, Ask, Copy, Fields, Input, ListEnd, State, Table } from "../parts.js";
import { datesOf, FailedDates, forEachDate } from "../series/dates.js";
import { localOf, Parser } from "../values.js";
import { placeOf, placesOf } from "./print.js";
import { Renewals } from "./renewals.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @typedef {Schema<"Reservation">} Reservation */

const TYPING_PAUSE = 250;
const REFRESH = 10_000;
/** A longer list of seats would not fit into a URL. */
const QUERY_SEATS_MAX = 200;

/** @param {Reservation} reservation */
export const nameOf = ({ name, email }) => name || email || t("c-no-name");

/**
 * An event's reservations. Renewals make thousands, so `list` has only the first ones.
 * @param {string} event
 * @param {Set<number>} [chosen] `touched` are those with one of these seats
 * @param {string} [id] `current` is the one with this id, or the one that this hold sells
 */
export function useReservations(event, chosen = new Set(), id = "") {
  const path = `/event/${event}/reservation`;
  /** @type {ReturnType<typeof usePages<Reservation>>} */
  const list = usePages(path, REFRESH);
  /** @returns {Reservation[]} */
  const useNarrowed = (/** @type {string | false} */ url) => {
    const narrowed = useRead((list.data?.has_more && url) || null, REFRESH);
    return (narrowed.data ?? list.data)?.data ?? [];
  };
  const bySeats = chosen.size > QUERY_SEATS_MAX ? path : `${path}?seats=${[...chosen]}`;
  const touched = useNarrowed(chosen.size > 0 && bySeats).filter((one) =>
    one.seats.some(({ index }) => chosen.has(index)),
  );
  const current = useNarrowed(id && `${path}?hold=${encodeURIComponent(id)}`).find((one) =>
    [one.id, one.hold].includes(id),
  );
  return { list, touched, current };
}

/**
 * Gives the refusals with these codes a text of their own.
 * @param {string} text
 * @param {string[]} codes
 */
const explain = (text, codes) => (/** @type {unknown} */ error) =>
  Promise.reject(
    error instanceof ApiError && codes.includes(error.code) ? new Error(t(text)) : error,
  );

/** @param {Reservation} reservation */
const noteOf = ({ buyer, note }) =>
  buyer ? t(note ? "c-renewal-of" : "c-renewal-listed", { receipt: note }) : note;

/**
 * @param {Reservation} reservation
 * @param {string} zone
 */
const stateText = ({ expires_at: end, is_held_online: isOnline }, zone) =>
  [end && t("c-until", { date: shortDeadline(end, zone) }), isOnline && t("c-held-online")]
    .filter(Boolean)
    .join(" · ");

/** @param {Reservation} reservation */
const seatsText = ({ seats, areas }) =>
  rowsOf(seats.map((seat) => ({ ...seat, seat: seat.name })))
    .map(({ section, text }) => `${section}, ${text}`)
    .concat(areas.map(({ area, quantity }) => `${quantity} × ${area}`))
    .join("; ");

/**
 * @param {FullEvent} date
 * @param {FullEvent} event the one whose page is open
 */
const dateText = (date, event = date) => html`
  ${dateLabel(date, [event])} ${date.state === "cancelled" && html`<${State} event=${date} />`}
`;

/**
 * Turns a hold into a reservation.
 * @param {{path: string, zone: string, done: (name: string) => void}} props `path` is that of
 *   the hold
 */
export function Reserve({ path, zone, done }) {
  const fields = [
    { name: "name", label: t("field-name"), required: true, maxlength: 120, wide: true },
    {
      name: "note",
      label: t("c-reservation-note"),
      unit: t("c-optional"),
      maxlength: 255,
      wide: true,
    },
    {
      name: "expires_at",
      type: "datetime-local",
      label: t("c-reserved-until"),
      unit: t("c-optional"),
      hint: t("c-reserved-until-text"),
      wide: true,
    },
  ];
  const send = async (/** @type {Record<string, string>} */ values) => {
    const parse = new Parser("", zone);
    const end = parse.done(parse.time("expires_at", values.expires_at)) ?? undefined;
    await write("POST", `${path}/reserve`, { ...values, expires_at: end });
    done(values.name);
  };
  return html`
    <${Ask} label=${t("c-reserve-for")} submit=${t("c-reserve")} fields=${fields} send=${send}>
      <p>${t("c-reserve-text")}</p>
    <//>
  `;
}

/**
 * The matches in this date, and then in the coming dates of its series.
 * @param {FullEvent} event
 * @param {string} typed
 */
function useSearch(event, typed) {
  const [text, setText] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setText(typed), TYPING_PAUSE);
    return () => clearTimeout(timer);
  }, [typed]);
  return useLoad(text ? `reservations ${event.id} ${text}` : null, async (isWanted) => {
    const found = /** @type {{date: FullEvent, one: Reservation}[]} */ ([]);
    const search = async (/** @type {FullEvent} */ date) => {
      const path = `/event/${date.id}/reservation?q=${encodeURIComponent(text)}`;
      for (const one of (await read(path)).data) found.push({ date, one });
    };
    const others = (await datesOf(event.series)).filter(
      (date) => date.sale && date.id !== event.id && !isOver(date, api.now()),
    );
    return { found, failed: await forEachDate([event, ...others], search, isWanted) };
  });
}

/**
 * The list and its search.
 * @param {{
 *   event: FullEvent,
 *   list: ReturnType<typeof usePages<Reservation>>,
 *   show: (id: string) => void,
 * }} props `list` is of this date
 */
export function Reservations({ event, list, show }) {
  const own = list.data?.data ?? [];
  const [typed, setTyped] = useState("");
  const { data, error, reload } = useSearch(event, typed.trim());
  /** @type {{date: FullEvent, one: Reservation}[] | undefined} */
  const found = typed.trim()
    ? data?.found
    : own.toSorted((a, b) => a.name.localeCompare(b.name)).map((one) => ({ date: event, one }));
  const rows = (found ?? []).map(({ date, one }) => [
    date.id === event.id
      ? html`
          <button type="button" class="link" onClick=${() => show(one.id)}>
            ${nameOf(one)}
          </button>
        `
      : html`<a class="link" href="/console/e/${date.id}/sell/${one.id}">${one.name}</a>`,
    event.bundle ? one.email : dateText(date, event),
    seatsText(one),
    noteOf(one),
    stateText(one, date.time_zone),
  ]);
  const head = [
    t("field-name"),
    t(event.bundle ? "field-email" : "c-date"),
    t("c-places"),
    t("c-reservation-note"),
    t("c-state"),
  ];
  const mustCall = event.state === "cancelled" && own.length > 0;
  const isOpenBundle = Boolean(event.bundle) && event.state !== "cancelled" && !hasStopped(event);
  const counted = event.bundle ? "c-reservations-of-bundle" : "c-reservations-count";
  const count = t(list.data?.has_more ? "c-reservations-more" : counted, { count: own.length });
  return html`
    <details class="fold reservations" open=${mustCall}>
      <summary>
        <b>${t("c-reservations")}</b>
        <span class="soft">${count}</span>
      </summary>
      <div class="stack">
        ${mustCall && html`<p class="notice">${t("c-reservations-cancelled")}</p>`}
        ${isOpenBundle && session.hasRole("coordinator") && html`<${Renewals} event=${event} />`}
        <${Input}
          type="search"
          name="caller"
          label=${t("c-find-reservation")}
          placeholder=${t("c-find-reservation-text")}
          maxlength="120"
          value=${typed}
          onInput=${(/** @type {any} */ input) => setTyped(input.target.value)}
        />
        <${Failure} error=${error} retry=${reload} />
        <${FailedDates} text=${t("c-search-failed")} failed=${data?.failed} retry=${reload} />
        ${rows.length > 0 && html`
          <${Table} label=${t("c-reservations")} main=${0} head=${head} rows=${rows} />
        `}
        ${!typed.trim() && !list.error && html`<${ListEnd} list=${list} />`}
        ${rows.length === 0 && !error && html`
          <p class="soft" role="status">${t(found ? "c-no-reservation" : "c-searching")}</p>
        `}
      </div>
    </details>
  `;
}

/**
 * Moves the deadline of a reservation.
 * @param {{path: string, end: string, zone: string, close: () => void}} props `path` is that of
 *   the reservation
 */
function Extend({ path, end, zone, close }) {
  const deadline = {
    name: "expires_at",
    type: "datetime-local",
    label: t("c-reserved-until"),
    hint: t("c-extend-reservation-text"),
    defaultValue: localOf(end, zone),
    required: true,
    wide: true,
  };
  const send = async (/** @type {Record<string, string>} */ values) => {
    const parse = new Parser("", zone);
    const later = parse.done(parse.time("expires_at", values.expires_at, true)) ?? "";
    if (Date.parse(later) <= Date.parse(end)) throw new Error(t("c-extend-reservation-later"));
    await write("POST", `${path}/extend`, { expires_at: later });
    close();
    announce(t("command-done"));
  };
  return html`<${Fields} submit=${t("c-extend-reservation")} fields=${[deadline]} send=${send} />`;
}

/**
 * The dialog that sells or releases the ticked seats of a reservation.
 * @param {{
 *   event: FullEvent,
 *   reservation: Reservation,
 *   held: (hold: Schema<"Hold">) => void,
 *   close: () => void,
 * }} props
 */
export function Collect({ event, reservation, held, close }) {
  const { id, hold, link, is_held_online: isOnline } = reservation;
  const path = `/event/${event.id}`;
  const places = placesOf(reservation);
  const [ticks, setTicks] = useState(places.map(() => true));
  const chosen = places.filter((_, at) => ticks[at]);
  const send = (/** @type {string} */ route, more = {}) => {
    if (chosen.length === 0) throw new Error(t("c-choose-first"));
    const areas = reservation.areas.map((own) => ({
      area: own.index,
      quantity: chosen.filter(({ area }) => area === own).length,
    }));
    const body = {
      seats: chosen.flatMap(({ seat }) => seat?.index ?? []),
      areas: areas.filter(({ quantity }) => quantity),
      ...more,
    };
    return write("POST", `${path}/${route}`, body).catch(
      explain("c-error-wrong_state-reservation_changed", ["not_found"]),
    );
  };
  const sell = async () => held(await send("hold", { reservation: id }));
  const release = async () => (
    await send(`reservation/${id}/release`),
    close(),
    announce(t("command-done"))
  );
  const resume = async () =>
    held(await read(`${path}/hold/${hold}`).catch(explain("c-colleague-sells", ["not_found"])));
  const tick = (/** @type {object} */ place, /** @type {number} */ at) => html`
    <${Input}
      type="checkbox"
      label=${placeOf(place)}
      checked=${ticks[at]}
      onChange=${() => setTicks(ticks.with(at, !ticks[at]))}
    />
  `;
  const choice = html`
    ${places.map(tick)}
    ${event.state !== "cancelled" && html`
      <${Action} look="button" run=${sell}>${t("c-sell-reserved", { count: chosen.length })}<//>
    `}
    <${Action} run=${release}>${t("c-release-reserved", { count: chosen.length })}<//>
  `;
  return html`
    <${Dialog} title=${nameOf(reservation)} close=${close}>
      <div class="stack">
        <div class="soft">
          <p>${dateText(event)}</p>
          <p>${noteOf(reservation)}</p>
          <p>${stateText(reservation, event.time_zone)}</p>
        </div>
        ${isOnline && html`<p class="notice">${t("c-held-online-text")}</p>`}
        ${hold && !isOnline
          ? html`<p>${t("c-being-sold")}</p><${Action} run=${resume}>${t("c-resume-sale")}<//>`
          : choice}
        ${reservation.expires_at && event.state !== "cancelled" && html`
          <${Extend}
            path="${path}/reservation/${id}"
            end=${reservation.expires_at}
            zone=${event.time_zone}
            close=${close}
          />
        `}
        ${link && event.state !== "cancelled" && html`
          <${Copy}
            look="button outline"
            field=${{ name: "link", label: t("c-pay-link"), hint: t("c-pay-link-text") }}
            value=${link}
            submit=${t("c-link-copy")}
            done=${t("c-link-copied")}
          />
        `}
      </div>
    <//>
  `;
}
