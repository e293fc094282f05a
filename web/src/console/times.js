// Times that need the organiser: a missing end before the day's next date, and a start that new
// rules of a time zone have shifted.

import { isoDay, shortDate, startText, timeOf } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { html } from "../vendor/preact.js";
import { refresh, useList } from "./data.js";
import { schedule } from "./schedule.js";
import { Action, Fields, stateOf } from "./parts.js";
import { byStart } from "./series/dates.js";
import { DAY, Parser } from "./values.js";

/** @import { FullEvent } from "../types.js" */

/** @param {FullEvent} event */
export const dayOf = (event) => isoDay(event.starts_at, event.time_zone);

/**
 * Each date that would stay open during the next one of its room and day, with that next one.
 * @param {FullEvent[]} events
 */
function openEnded(events) {
  const dates = events
    .filter((event) => !event.bundle)
    .filter((event) => !event.date_unknown && !["cancelled", "over"].includes(stateOf(event)))
    .sort(byStart);
  return dates.flatMap((first) => {
    if (first.ends_at || first.entry.doors_after_s !== undefined) return [];
    const next = dates.find((one) => one.venue.id === first.venue.id && byStart(first, one) < 0);
    return next && dayOf(next) === dayOf(first) ? [{ first, next }] : [];
  });
}

/**
 * Asks for one end at a time. The answer can also serve the other such dates of its series.
 * @param {{events: FullEvent[]}} props
 */
export function MissingEnd({ events }) {
  const [pair, ...later] = openEnded(events);
  if (!pair) return null;
  const { first, next } = pair;
  const alike = later
    .map((other) => other.first)
    .filter(({ series }) => series && series === first.series);
  const send = async (/** @type {Record<string, string>} */ values) => {
    const parse = new Parser("", first.time_zone);
    const end = parse.done(parse.time("ends_at", `${dayOf(first)}T${values.ends_at}`));
    const length = Date.parse(end ?? "") - Date.parse(first.starts_at);
    try {
      for (const { id, version, starts_at } of values.alike ? [first, ...alike] : [first]) {
        const ends_at = new Date(Date.parse(starts_at) + length).toISOString();
        await schedule("PATCH", `/event/${id}`, { ends_at }, { version, isQuiet: true });
      }
    } finally {
      refresh();
    }
  };
  const label = t("c-end-of", { time: timeOf(first.starts_at, first.time_zone) });
  const fields = [
    { name: "ends_at", type: "time", label, required: true },
    alike.length > 0 && {
      name: "alike",
      type: "checkbox",
      label: t("c-end-alike", { count: alike.length }),
    },
  ];
  const line = (/** @type {FullEvent} */ date) => html`
    <li><b>${startText(date)}</b>: ${date.name}</li>
  `;
  return html`
    <section class="notice" key=${first.id}>
      <${Fields} fields=${fields} submit=${t("c-end-save")} send=${send}>
        <h2>${t("c-end-missing", { venue: first.venue.name })}</h2>
        <ul>${[first, next].map(line)}</ul>
        <p>${t("c-end-missing-text")}</p>
      <//>
    </section>
  `;
}

/** @param {FullEvent} event */
export const shiftText = (event) =>
  t("c-shifted", { planned: shortDate(`${event.planned_local}Z`, "UTC"), shown: startText(event) });

/**
 * Both questions, for the page of a published event.
 * @param {{event: FullEvent}} props
 */
export function TimeQuestions({ event }) {
  const { id, version, planned_local: planned, starts_at } = event;
  const [from, to] = [-DAY, DAY].map((ms) => new Date(Date.parse(starts_at) + ms).toISOString());
  /** @type {ReturnType<typeof useList<FullEvent>>} */
  const near = useList(`/event?venue=${event.venue.id}&from=${from}&to=${to}&expand=venue`);
  const others = (near.data ?? []).filter(
    (other) => other.id !== id && dayOf(other) === dayOf(event),
  );
  const set = (/** @type {object} */ start) => () =>
    schedule("PATCH", `/event/${id}`, start, { version });
  return html`
    <div class="stack time-questions">
      ${planned && stateOf(event) !== "over" && html`
        <div class="notice error stack">
          <p>${shiftText(event)}</p>
          <div class="actions">
            <${Action} run=${set({ starts_local: planned })}>
              ${t("c-shifted-restore", { time: timeOf(`${planned}Z`, "UTC") })}
            <//>
            <${Action} look="link" run=${set({ starts_at })}>
              ${t("c-shifted-keep", { time: timeOf(starts_at, event.time_zone) })}
            <//>
          </div>
        </div>
      `}
      <${MissingEnd} events=${[event, ...others]} />
    </div>
  `;
}
