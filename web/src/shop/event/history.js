// The chart of a dynamic price or the list of its tiers, and the corrections of prices.

import { isUndated, money, shortDate, shortDeadline } from "../../shared/format.js";
import { api, useInterval } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { changesUpTo, tiersOf } from "./levels.js";

/** @import { FullEvent, List, Schema } from "../../types.js" */

/** How often a history that is older than the price is read again, in milliseconds. */
const RETRY_MS = 3000;

/**
 * @param {{event: FullEvent, levels: Schema<"LevelPrice">[]}} props the levels whose price can move
 */
export function PriceHistory({ event, levels }) {
  const [chosen, choose] = useState(
    () => [...levels].sort((a, b) => b.version - a.version)[0].level,
  );
  const level = levels.find((one) => one.level === chosen) ?? levels[0];
  const hasTiers = level.policy.type === "tiers";
  const bounds = { floor: money(level.floor), ceiling: money(level.ceiling) };
  const tab = (/** @type {Schema<"LevelPrice">} */ one) => html`
    <button
      type="button"
      class="plain"
      aria-pressed=${one === level}
      onClick=${() => choose(one.level)}
    >
      ${one.name}
    </button>
  `;
  return html`
    <section class="history">
      <h2>${t(hasTiers ? "price-moves-tiers" : "price-moves")}</h2>
      <p>${t(hasTiers ? "price-promise-tiers" : "price-promise", bounds)}</p>
      ${levels.length > 1 && html`<div class="history-levels">${levels.map(tab)}</div>`}
      <${hasTiers ? Tiers : Chart} key=${level.level} event=${event} level=${level} />
    </section>
  `;
}

/** @param {{event: FullEvent, level: Schema<"LevelPrice">}} props */
function Tiers({ event, level }) {
  const lines = tiersOf(level).map(({ name, places, until, price: amount }, index) => {
    // A tier's time moves with the event, so it is unknown while the event has no date.
    const date =
      until && (isUndated(event) ? t("tier-no-date") : shortDeadline(until, event.time_zone));
    const withDate = places ? "tier-places-until" : "tier-until";
    const withoutDate = places ? "tier-places" : "tier-last";
    const end = t(date ? withDate : withoutDate, { count: places ?? 0, date: date ?? "" });
    const isCurrent = index === level.tier;
    const count = level.remaining_tiers?.[0].places;
    const current = count ? t("tier-current-left", { count }) : t("tier-current");
    const isPast = index < (level.tier ?? 0);
    return html`
      <li class=${isPast ? "soft" : ""} aria-current=${isCurrent ? "step" : undefined}>
        <span>
          ${name ?? t("tier-number", { number: index + 1 })}${" "}
          <small class="soft">${end}</small>
        </span>${" "}
        <span class="figures">
          ${money({ ...level.price, amount })}${" "}
          <small>${isCurrent ? current : isPast && t("tier-past")}</small>
        </span>
      </li>
    `;
  });
  return html`
    <ul class="levels tiers">${lines}</ul>
    <${LastCorrection} event=${event.id} level=${level} />
  `;
}

/** @param {{event: string, levels: Schema<"LevelPrice">[]}} props fixed prices that have changed */
export const Corrections = ({ event, levels }) =>
  levels.map(
    (level) => html`<${LastCorrection} key=${level.level} event=${event} level=${level} />`,
  );

/** @param {{event: string, level: Schema<"LevelPrice">}} props */
const LastCorrection = ({ event, level }) => html`
  <${Correction} level=${level} change=${useChanges(event, level).changes.findLast(isCorrection)} />
`;

/** @param {Schema<"PriceChange">} change */
const isCorrection = (change) => change.corrected_price !== undefined;

/** @param {{level: Schema<"LevelPrice">, change?: Schema<"PriceChange">}} props */
function Correction({ level: { name, price }, change }) {
  if (!change) return null;
  const [from, to] = [change.from, change.to].map((amount) => money({ ...price, amount }));
  return html`
    <p class="hint">
      ${t("price-corrected", { level: name, from, to, date: shortDate(change.at) })}${" "}
      ${change.reason && t("price-reason", { reason: change.reason })}
    </p>
  `;
}

/**
 * The changes up to a level's price, oldest first. Only the last page is read again.
 * @param {string} event
 * @param {Schema<"LevelPrice">} level
 */
function useChanges(event, level) {
  const [read, setRead] = useState({
    full: /** @type {Schema<"PriceChange">[]} */ ([]),
    last: /** @type {Schema<"PriceChange">[]} */ ([]),
    cursor: "",
  });
  const { error, run } = useAction();
  const load = () =>
    run(async () => {
      for (let { full, cursor } = read; ;) {
        /** @type {List<Schema<"PriceChange">>} */
        const page = await api.get(
          `/event/${event}/price/history?level=${level.level}&limit=100` +
            (cursor && `&cursor=${encodeURIComponent(cursor)}`),
        );
        if (!page.next_cursor) return setRead({ full, last: page.data, cursor });
        full = [...full, ...page.data];
        cursor = page.next_cursor;
      }
    });
  useEffect(() => void load(), [level.version]);
  const history = [...read.full, ...read.last];
  const isBehind = (history.at(-1) ?? level.history_from).version < level.version;
  useInterval(() => void (document.hidden || load()), isBehind ? RETRY_MS : null);
  return { ...changesUpTo(level, history), error, load };
}

/** @param {{event: FullEvent, level: Schema<"LevelPrice">}} props */
function Chart({ event, level }) {
  const { changes: all, isComplete, error, load } = useChanges(event.id, level);
  // The line starts after the last correction, because a mistyped price would flatten it.
  const corrected = all.findLastIndex(isCorrection);
  const changes = all.slice(corrected + 1);
  const { price, floor, ceiling } = level;
  const first = changes[0]?.from ?? price.amount;
  // The organiser may have moved the bounds since.
  const amounts = [
    floor.amount,
    ceiling.amount,
    price.amount,
    first,
    ...changes.map(({ to }) => to),
  ];
  const low = Math.min(...amounts);
  const high = Math.max(...amounts);
  const now = api.now();
  const since = changes[0] ? Date.parse(changes[0].at) : now;
  const x = (/** @type {string} */ at) =>
    5 + Math.min(1, (Date.parse(at) - since) / Math.max(1, now - since)) * 95;
  const y = (/** @type {number} */ amount) => 100 - ((amount - low) / (high - low)) * 100;
  const line =
    `M0 ${y(first)}` +
    changes.map(({ at, to }) => `H${x(at)}V${y(to)}`).join("") +
    `H100V${y(price.amount)}`;
  const summary = changes[0]
    ? t("price-since", {
        count: changes.length,
        date: shortDate(since),
        first: money({ ...price, amount: first }),
      })
    : t("price-unmoved");
  return html`
    <figure class="chart">
      <p class="hint">${t("price-ceiling", { price: money(ceiling) })}</p>
      <div class="plot">
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <path class="bounds" d="M0 ${y(ceiling.amount)}H100M0 ${y(floor.amount)}H100" />
          <path d=${line} />
        </svg>
        <b class="headline" style=${{ top: `${y(price.amount)}%` }}>
          <span class="hidden">${t("price-now")}</span> ${money(price)}
        </b>
      </div>
      <p class="hint">${t("price-floor", { price: money(floor) })}</p>
      <${Correction} level=${level} change=${all[corrected]} />
      <figcaption>
        ${error ? html`<${Failure} error=${error} retry=${load} />` : isComplete && summary}
      </figcaption>
    </figure>
  `;
}
