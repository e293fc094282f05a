// Offers to apply a saved change to the later dates of a series. The offer stays on the device
// until it is done or declined.

import { ApiError } from "../../shared/api.js";
import { dateLabel, startText } from "../../shared/format.js";
import { session } from "../../shared/shop.js";
import { deviceStore, stored } from "../../shared/storage.js";
import { t } from "../../shared/texts.js";
import { Dialog, Failure, useAction } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { read, refresh, useLoad, write } from "../data.js";
import { formOf } from "../editor/form.js";
import { levelForm } from "../editor/policy.js";
import { schedule } from "../schedule.js";
import { stateOf } from "../parts.js";
import { applied, isMailed } from "./changes.js";
import { byStart, datesOf, FailedDates, forEachDate } from "./dates.js";

/** @import { FullEvent } from "../../types.js" */
/**
 * @typedef {{changes: import("./changes.js").Change[], reason?: string}} Offer `reason`
 *   is that of a new price
 */

const QUIET = { isQuiet: true };
const storageKey = (/** @type {string} */ id) =>
  `boxoffice.console.${session.user?.id}.later.${id}`;

/**
 * Makes `LaterDates` ask.
 * @param {FullEvent} event
 * @param {Offer} offer
 */
export function offerToLaterDates(event, offer) {
  if (!event.series || offer.changes.length === 0) return;
  deviceStore.setItem(
    storageKey(event.id),
    JSON.stringify({ ...offer, starts_at: event.starts_at }),
  );
  refresh();
}

/**
 * The dialog about the event's last change, if there is one to offer.
 * @param {{event: FullEvent}} props
 */
export function LaterDates({ event }) {
  const key = storageKey(event.id);
  const { data, error, isFresh, reload } = useLoad(key, async () => {
    const offer = stored(deviceStore, key, null);
    if (!offer) return null;
    const isLater = (/** @type {FullEvent} */ date) =>
      date.id !== event.id && byStart(date, offer) >= 0;
    const dates = (await datesOf(event.series)).filter(
      (date) => isLater(date) && !["cancelled", "over"].includes(stateOf(date)),
    );
    return dates.length > 0 ? { offer, dates } : deviceStore.removeItem(key);
  });
  const action = useAction();
  const forget = () => deviceStore.removeItem(key);
  if (!isFresh || !(data || error)) return null;
  const close = () => (forget(), reload());
  return html`
    <${Dialog} title=${t("c-later-dates")} close=${() => action.isBusy || close()}>
      ${data && html`<${Apply} ...${data} ...${action} forget=${forget} close=${close} />`}
      <${Failure} error=${error} retry=${reload} />
    <//>
  `;
}

/**
 * @param {{
 *   offer: Offer,
 *   dates: FullEvent[],
 *   forget: () => void,
 *   close: () => void,
 * } & ReturnType<typeof useAction>} props
 */
function Apply({ offer, dates, forget, close, isBusy, run }) {
  const [failed, setFailed] = useState(
    /** @type {import("./dates.js").FailedDate[] | undefined} */ (undefined),
  );
  const [hasOwn, setHasOwn] = useState(/** @type {Record<string, boolean>} */ ({}));
  const apply = async (/** @type {FullEvent[]} */ chosen, mustReplace = false) => {
    const change = (/** @type {FullEvent} */ { id }) =>
      changeDate(id, offer, mustReplace).then((result) =>
        setHasOwn((last) => ({ ...last, [id]: result })),
      );
    const left = await forEachDate(chosen, change);
    setFailed(left);
    if (left.length === 0) forget();
  };
  const button = (
    /** @type {string} */ text,
    /** @type {() => unknown} */ action,
    look = "button",
  ) => html`
    <button type="button" class=${look} aria-disabled=${isBusy} onClick=${() => run(action)}>
      ${text}
    </button>
  `;
  const [own, done] = [true, false].map((value) => dates.filter(({ id }) => hasOwn[id] === value));
  const tickets = dates.reduce((sum, { sale }) => sum + (sale?.sold ?? 0), 0);
  const isDone = failed?.length === 0;
  const next = failed ? t("try-again") : t("c-later-apply", { count: dates.length });
  return html`
    <div class="stack">
      ${!failed && html`<p>${t("c-later-text", { date: startText(dates[0]) })}</p>`}
      ${!failed && offer.changes.some(isMailed) && tickets > 0 && html`
        <p class="notice">${t("c-later-mailed", { tickets })}</p>
      `}
      ${!failed && offer.changes.some(({ path }) => path[0] === "prices") && html`
        <p>${t("c-later-pause")}</p>
      `}
      <p class="strong" role="status">
        ${(isBusy || failed) && t("c-later-done", { done: done.length, count: dates.length })}
      </p>
      <${FailedDates} text=${t("c-dates-failed")} failed=${failed} />
      ${own.length > 0 && html`
        <div class="notice">
          ${t("c-later-own")}
          <ul>${own.map((date) => html`<li><b>${dateLabel(date, dates)}</b></li>`)}</ul>
        </div>
      `}
      <p class="actions">
        ${isDone
          ? button(t("c-later-close"), close)
          : button(next, () => apply(failed?.map(({ date }) => date) ?? dates))}
        ${!failed && button(t("c-later-decline"), close, "link")}
        ${isDone && own.length > 0 && button(t("c-later-replace"), () => apply(own, true), "link")}
      </p>
    </div>
  `;
}

/**
 * Sends only what the date still lacks, so it can be repeated. Returns whether the date
 * kept a value of its own.
 * @param {string} id
 * @param {Offer} offer
 * @param {boolean} mustReplace
 */
async function changeDate(id, { changes, reason = t("c-later-reason") }, mustReplace) {
  const path = `/event/${id}`;
  /** @type {FullEvent} */
  const event = await read(`${path}?expand=venue,performers`);
  const own = formOf(event, await read(`/layout/${event.layout}/compact`));
  const isDraft = event.state === "draft";
  for (const level of isDraft ? [] : (await read(`${path}/price`)).levels) {
    const { price, policy } = levelForm(level, event.time_zone);
    own.prices[level.level] = price;
    own.pricing[level.level] = policy;
  }
  const { body, levels, hasOwn, problem } = applied(own, changes, mustReplace);
  if (problem) throw new Error(problem);
  const { prices, pricing, ...details } = body;
  const fields = isDraft ? body : details;
  if (Object.keys(fields).length > 0)
    await schedule("PATCH", path, fields, { ...QUIET, version: event.version });
  // The pause is noted on the device, so that another attempt resumes the sale,
  // also after a reload.
  const paused = `${storageKey(id)}.paused`;
  try {
    for (const level of isDraft ? [] : levels) {
      const price = pricing[level].type === "tiers" ? undefined : prices[level];
      const send = () =>
        write("PATCH", `${path}/price`, { level, price, policy: pricing[level], reason }, QUIET);
      await send().catch((error) => {
        if (!(error instanceof ApiError && error.code === "field_frozen")) throw error;
        deviceStore.setItem(paused, JSON.stringify(changes));
        return write("POST", `${path}/pause`, undefined, QUIET).then(send);
      });
    }
  } finally {
    if (deviceStore.getItem(paused) === JSON.stringify(changes)) {
      await read(`${path}/sale`)
        .then(
          ({ state }) => state === "paused" && write("POST", `${path}/resume`, undefined, QUIET),
        )
        .catch(() => Promise.reject(new Error(t("c-later-paused"))));
    }
    deviceStore.removeItem(paused);
  }
  return hasOwn;
}
