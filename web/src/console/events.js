// The events, and what needs a person.

import { count, money, startText, venueText } from "../shared/format.js";
import { colorsOf } from "../shared/poster.js";
import { session } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { html, useState } from "../vendor/preact.js";
import { usePages } from "./data.js";
import { Import } from "./import/events.js";
import { Choices, Head, ListEnd, Opens, State, stateOf, Table } from "./parts.js";
import { dayOf, MissingEnd, shiftText } from "./times.js";

/** @import { FullEvent, Schema } from "../types.js" */
/**
 * @typedef {FullEvent & Pick<
 *   Schema<"ManagedEvent">,
 *   "revenue" | "failed_refunds" | "open_disputes"
 * >} Managed
 */

export function Events() {
  const [when, setWhen] = useState("upcoming");
  /** @type {Record<string, ReturnType<typeof usePages<Managed>>>} */
  const lists = {
    upcoming: usePages("/user/event?when=upcoming", 15_000),
    past: usePages("/user/event?when=past"),
  };
  const all = Object.values(lists).flatMap((list) => list.data?.data ?? []);
  const mayManage = session.hasRole("coordinator");
  const isFirst = mayManage && all.length === 0 && Object.values(lists).every((list) => list.data);
  const events = lists[when].data?.data ?? [];
  const head = [
    t("c-date"),
    t("c-event"),
    t("c-venue"),
    t("c-state"),
    t("c-sold"),
    ...(mayManage ? [t("c-revenue")] : []),
  ];
  return html`
    <${Head} title=${t(isFirst ? "c-first-event" : "c-nav-events")}>
      ${mayManage && html`<${Opens} label=${t("c-import")} draw=${() => html`<${Import} />`} />`}
      ${mayManage && (lists.upcoming.data?.data.length ?? 0) > 1 && html`
        <a class="button outline" href="/console/bundle">${t("c-bundle-create")}</a>
      `}
      ${mayManage && !isFirst && html`
        <a class="button" href="/console/new">${t("c-new-event")}</a>
      `}
    <//>
    ${isFirst
      ? html`
          <div class="stack">
            <p class="lead">${t("c-first-event-text")}</p>
            <p><a class="button" href="/console/new">${t("c-new-event")}</a></p>
          </div>
        `
      : html`
          <div class="stack">
            ${mayManage && html`<${Attention} events=${all} /><${MissingEnd} events=${all} />`}
            <${Choices}
              label=${t("c-nav-events")}
              options=${Object.keys(lists).map((name) => [name, t(`c-when-${name}`)])}
              value=${when}
              set=${setWhen}
            />
            ${events.length > 0 && html`<${EventTable} events=${events} head=${head} />`}
            <${ListEnd}
              list=${lists[when]}
              empty=${t(mayManage || when === "past" ? `c-none-${when}` : "c-none-published")}
            />
          </div>
        `}
  `;
}

/**
 * Shows the dates of the first day of each series, and the others on request.
 * @param {{events: Managed[], head: string[]}} props
 */
function EventTable({ events, head }) {
  const [open, setOpen] = useState(location.hash.slice(1));
  const groups = /** @type {Map<string, Managed[]>} */ (new Map());
  const keyOf = (/** @type {Managed} */ event) => event.series ?? `/${event.id}`;
  for (const event of events)
    groups.set(keyOf(event), [...(groups.get(keyOf(event)) ?? []), event]);
  const rows = [...groups].flatMap(([key, dates]) => {
    const shown = dates.filter((date) => dayOf(date) === dayOf(dates[0]));
    const others = dates.filter((date) => !shown.includes(date));
    const more = html`
      <button
        type="button"
        class="link"
        aria-expanded=${key === open}
        onClick=${() => setOpen(key === open ? "" : key)}
      >
        ${t("c-more-dates", { count: others.length })}
      </button>
    `;
    return [
      ...shown.map((date) => cellsOf(date, date === shown.at(-1) && others.length > 0 && more)),
      ...(key === open ? others.map((date) => cellsOf(date)) : []),
    ];
  });
  return html`
    <${Table}
      label=${t("c-nav-events")}
      main=${1}
      head=${head}
      right=${[4, 5]}
      rows=${rows.map((row) => row.slice(0, head.length))}
    />
  `;
}

/**
 * @param {Managed} event
 * @param {unknown} [more] follows the date
 */
function cellsOf(event, more) {
  const { sale } = event;
  const share =
    sale &&
    html`
      <i class="meter">
        <i style=${{ inlineSize: `${(100 * sale.sold) / (sale.capacity || 1)}%` }} />
      </i>
    `;
  return [
    [
      event.date_unknown ? t("c-no-date") : startText(event),
      more,
      event.bundle && html`<div class="soft">${t("c-bundle")}</div>`,
    ],
    html`
      <a class="row-link" href="/console/e/${event.id}">
        <i class="swatch" style=${colorsOf(event)} />
        ${event.name}
      </a>
    `,
    html`<span class="soft">${venueText(event.venue)}</span>`,
    html`<${State} event=${event} />`,
    sale && html`${t("c-of", { part: count(sale.sold), whole: count(sale.capacity) })}${share}`,
    sale && money(event.revenue, { exact: true }),
  ];
}

/** @param {{events: Managed[]}} props */
function Attention({ events }) {
  const line = (/** @type {Managed} */ event, /** @type {string} */ text) => html`
    <li>
      <a class="link" href="/console/e/${event.id}">${event.name}</a>
      ${event.series && `, ${startText(event)}`}: ${text}
    </li>
  `;
  const lines = events.flatMap((event) => [
    ...(event.planned_local && stateOf(event) !== "over" ? [line(event, shiftText(event))] : []),
    ...(event.failed_refunds > 0
      ? [line(event, t("c-incident-refund_failed", { count: event.failed_refunds }))]
      : []),
    ...(event.open_disputes > 0
      ? [line(event, t("c-incident-disputed", { count: event.open_disputes }))]
      : []),
  ]);
  return (
    lines.length > 0 &&
    html`<section class="notice error"><h2>${t("c-attention")}</h2><ul>${lines}</ul></section>`
  );
}
