// The tickets of one event on the whole screen, side by side, for the door.

import { areaText, reentryText, startText, timeOf, venueText } from "../../shared/format.js";
import { colorsOf, Poster } from "../../shared/poster.js";
import { Announcement } from "../../shared/prose.js";
import { Logo } from "../../shared/shell.js";
import { logo, sellerText, useTitle } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../../vendor/preact.js";
import { encodeQR } from "../../vendor/qr.js";
import { placeOf, priceOf, stateOf } from "../tickets.js";
import { Actions } from "./actions.js";
import { isOwned } from "./stored.js";

/** @import { MyTickets } from "./load.js" */
/** @import { Group, Ticket } from "./stored.js" */

/** The white margin that scanners need around a code, in modules. */
const QUIET_ZONE = 4;

/**
 * @param {{group: Group, first: string, mine: MyTickets}} props `first` is the id of the
 *   ticket to start with
 */
export function Passes({ group, first, mine }) {
  const { event } = group;
  // A ticket that is returned or transferred while it is shown keeps its place.
  const [ids] = useState(() =>
    group.tickets.filter((ticket) => isOwned(ticket) || ticket.id === first).map(({ id }) => id),
  );
  const tickets = ids.flatMap((id) => group.tickets.filter((ticket) => ticket.id === id));
  const [shown, setShown] = useState(ids.indexOf(first));
  const at = Math.min(shown, tickets.length - 1);
  const strip = useRef(/** @type {HTMLElement | null} */ (null));
  const turnTo = (/** @type {number} */ index) =>
    strip.current?.scrollTo({ left: index * strip.current.clientWidth });
  const onScroll = () =>
    strip.current && setShown(Math.round(strip.current.scrollLeft / strip.current.clientWidth));
  useLayoutEffect(() => {
    turnTo(at);
    document.getElementById("main")?.focus({ preventScroll: true });
  }, []);
  useLayoutEffect(
    () => history.replaceState(history.state, "", `/tickets/${tickets[at].id}`),
    [at],
  );
  useTitle(event.name);

  return html`
    <main id="main" tabindex="-1" class="passes tinted" style=${colorsOf(event)}>
      <div class="passes-house">${logo && html`<${Logo} />`}</div>
      <div class="passes-front">
        <div class="passes-head">
          <h1>${event.name}</h1>
          <a class="plain" href="/tickets">${t("close")}</a>
        </div>
        <div
          class="strip"
          ref=${strip}
          onScroll=${onScroll}
          tabindex="0"
          role="group"
          aria-label=${t("your-tickets")}
        >
          ${tickets.map((ticket, index) => html`
            <${Pass} key=${ticket.id} ticket=${ticket} isShown=${index === at} />
          `)}
        </div>
        ${tickets.length > 1 && html`
          <div class="pager">
            <button
              type="button"
              class="plain"
              onClick=${() => turnTo((at + tickets.length - 1) % tickets.length)}
            >
              ${t("ticket-previous")}
            </button>
            <b role="status">${t("ticket-number", { number: at + 1, count: tickets.length })}</b>
            <button type="button" class="plain" onClick=${() => turnTo((at + 1) % tickets.length)}>
              ${t("ticket-next")}
            </button>
          </div>
        `}
      </div>
      <${Poster} event=${event} width=${1280} />
      ${tickets[at].isKept
        ? html`<div class="pass-actions"><p>${t(tickets[at].isOutdated ? "kept-outdated" : "kept-ticket")}</p></div>`
        : html`<${Actions} key=${tickets[at].id} ticket=${tickets[at]} mine=${mine} />`}
    </main>
  `;
}

/** @param {{ticket: Ticket, isShown: boolean}} props */
function Pass({ ticket, isShown }) {
  const { event, event_summary: summary, seat, area, code } = ticket;
  const place = seat
    ? { section: seat.section, row: seat.row, seat: seat.name }
    : { area: areaText(area?.area) || t("general-admission") };
  const date = startText(event);
  const letters = Object.values(place).join("").length;
  const admits = code && isOwned(ticket) && ticket.state !== "offered" && !ticket.isOutdated;
  return html`
    <div class="pass" aria-hidden=${!isShown} inert=${!isShown}>
      <p class="printed"><b><${Logo} /></b></p>
      <p class="headline printed">${event.name}</p>
      <div class="code">
        ${admits
          ? html`<${Code} text=${code} label=${t("code-of", { place: placeOf(ticket) })} />`
          : html`<p class="headline">${stateOf(ticket)}</p>`}
      </div>
      <dl class=${letters > 12 ? "is-long" : ""}>
        ${Object.entries(place).map(([name, value]) => html`
          <div><dt>${t(`place-label-${name}`)}</dt><dd class="headline">${value}</dd></div>
        `)}
      </dl>
      ${admits && ticket.gates && html`
        <dl class="pass-gates">
          <div>
            <dt>${t("place-label-gates", { count: ticket.gates.length })}</dt>
            <dd class="headline">${ticket.gates.join(", ")}</dd>
          </div>
        </dl>
      `}
      ${ticket.name && html`<p class="headline pass-name">${ticket.name}</p>`}
      ${ticket.ticket_type && html`<p class="headline pass-type">${ticket.ticket_type}</p>`}
      <p>
        ${admits && ticket.state !== "issued" && html`<b>${stateOf(ticket)}</b>`}
        <b>
          ${!event.entry.doors_open_at
            ? date
            : t("date-and-doors", {
                date,
                doors: timeOf(event.entry.doors_open_at, event.time_zone),
              })}
        </b>
        ${summary && venueText({ name: summary.venue, city: summary.address ?? summary.city })}
      </p>
      ${ticket.bundle && html`<p>${priceOf(ticket)}</p>`}
      ${admits && reentryText(event.entry) && html`<p>${reentryText(event.entry)}</p>`}
      <${Announcement} text=${event.announcement} />
      <p class="printed">${ticket.id}<br />${sellerText(event.organiser)}</p>
    </div>
  `;
}

/** @param {{text: string, label: string}} props */
function Code({ text, label }) {
  const rows = useMemo(() => encodeQR(text, "raw", { ecc: "medium", border: QUIET_ZONE }), [text]);
  const path = rows
    .map((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")).join(""))
    .join("");
  return html`
    <svg
      viewBox="0 0 ${rows.length} ${rows.length}"
      role="img"
      aria-label=${label}
      shape-rendering="crispEdges"
    >
      <rect width="100%" height="100%" fill="#fff" />
      <path d=${path} fill="#000" />
    </svg>
  `;
}
