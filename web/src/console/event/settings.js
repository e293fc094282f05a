// The settings of a published event: the state of its sale, corrections, postponing and cancelling.

import { ApiError } from "../../shared/api.js";
import { longDate, startText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { announce, bottomBar, Dialog, Failure, useAction } from "../../shared/ui.js";
import { html, useLayoutEffect, useState } from "../../vendor/preact.js";
import { hasStopped } from "../bundles/loans.js";
import { read, useList, useRead, write } from "../data.js";
import { showRefusal, VenueFields } from "../editor.js";
import { useBinding } from "../editor/binding.js";
import { bodyOf, changesOf, formOf, requestOf } from "../editor/form.js";
import { merged } from "../editor/merge.js";
import { About, Fold, Terms } from "../editor/sections.js";
import { schedule } from "../schedule.js";
import { netTickets } from "../month.js";
import { Action, Ask, Section, sum } from "../parts.js";
import { sharedChanges } from "../series/changes.js";
import { offerToLaterDates } from "../series/later.js";
import { Invalid, Parser } from "../values.js";
import { Announce, useMessage } from "./announcement.js";
import { CancelRefunds } from "./cancel-refunds.js";
import { importedKept } from "./cancel-sums.js";
import { Prices } from "./prices.js";
import { Unreachable } from "./unreachable.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { EventForm } from "../editor/form.js" */

/**
 * What staff can do with a sale, by its state.
 * @type {Record<string, string[]>}
 */
const MOVES = {
  published: ["open"],
  scheduled: ["open"],
  on_sale: ["pause", "close"],
  paused: ["resume", "close"],
  closed: ["reopen"],
  cancelled: [],
};

/** Ticket holders get an e-mail if one of these fields changes. */
const MAILED = ["name", "starts_at", "ends_at", "venue", "performers", "min_age", "entry"];

/**
 * Corrections that are typed but not saved, by event. They survive a visit to another tab.
 * @type {Map<string, {form: EventForm, base: EventForm}>}
 */
const unsaved = new Map();

/** @param {import("../event.js").TabProps} props */
export function Settings({ event, status: { state }, isFresh }) {
  /** @type {import("../data.js").Read<Schema<"CompactLayout">>} */
  const layout = useRead(`/layout/${event.layout}/compact`);
  if (state === "cancelled")
    return html`<p class="lead">${t("c-sale-cancelled")}</p><${Announce} event=${event} />`;
  const moves = hasStopped(event) ? [] : MOVES[state];
  const move = (/** @type {string} */ verb) => async () => {
    await write("POST", `/event/${event.id}/${verb === "reopen" ? "open" : verb}`);
    announce(t("command-done"));
  };
  return html`
    <${Section}
      title=${t("c-fold-sale")}
      text=${t(hasStopped(event) ? "c-bundle-stopped" : `c-sale-${state}`)}
    >
      <div class="actions">
        ${moves.map((verb) => html`<${Action} run=${move(verb)}>${t(`c-move-${verb}`)}<//>`)}
      </div>
      ${event.bundle && moves.length > 0 && html`<p class="hint">${t("c-bundle-keeps")}</p>`}
    <//>
    <${Announce} event=${event} />
    <${Prices} event=${event} />
    <${Section} title=${t("c-details")} text=${t("c-details-text")}>
      <${Failure} error=${layout.error} retry=${layout.reload} />
      ${isFresh && layout.data && html`
        <${Details}
          event=${event}
          layout=${layout.data}
          hasOpened=${!["published", "scheduled"].includes(state)}
        />
      `}
    <//>
    <${CallOff} event=${event} />
  `;
}

/** @param {EventForm} form */
function correctable(form) {
  const { prices, pricing, currency, ...body } = requestOf(form);
  return { ...body, venue: form.venue.id };
}

/**
 * The body of the request that turns the form `base` of an event into `form`.
 * @param {EventForm} form
 * @param {EventForm} base
 * @param {FullEvent} event
 * @param {boolean} hasOpened
 */
function changesIn(form, base, event, hasOpened) {
  const changes = changesOf(correctable(form), correctable(base));
  // At a venue in another time zone, the typed times stay and become other moments. Those that
  // cannot be typed stay as they are.
  if (hasOpened) delete changes.on_sale_at;
  if (event.date_unknown) delete changes.starts_at;
  else if (form.start !== base.start) changes.starts_at = correctable(form).starts_at;
  return changes;
}

/** @param {{event: FullEvent, layout: Schema<"CompactLayout">, hasOpened: boolean}} props */
function Details({ event, layout, hasOpened }) {
  const [base, setBase] = useState(() => unsaved.get(event.id)?.base ?? formOf(event, layout));
  const binding = useBinding(() => unsaved.get(event.id)?.form ?? base);
  const { form, field } = binding;
  /** @type {ReturnType<typeof useList<Schema<"Venue">>>} */
  const venues = useList("/venue");
  const { isBusy, run } = useAction();
  const [isSaved, setSaved] = useState(false);
  const [isAsking, setAsking] = useState(false);
  const typed = changesIn(form, base, event, hasOpened);
  const isChanged = Object.keys(typed).length > 0;
  const reset = (/** @type {FullEvent} */ from) => {
    const next = formOf(from, layout);
    setBase(next);
    binding.set("", next);
  };
  useLayoutEffect(
    () => void (isChanged ? unsaved.set(event.id, { form, base }) : unsaved.delete(event.id)),
  );
  // A conflict can leave nothing to save, and its notice must stay.
  const isKept = isChanged || Object.keys(binding.errors).length > 0;
  useLayoutEffect(() => void (isKept || reset(event)), [event.version]);
  /**
   * Saves on top of the newest version, so that what a colleague has saved stays.
   * @param {boolean} isConfirmed
   * @returns {Promise<void>}
   */
  const save = async (isConfirmed) => {
    const { errors } = bodyOf(form);
    binding.refuse(errors);
    if (Object.keys(errors).length > 0) return;
    const path = `/event/${event.id}`;
    const readEvent = () => read(`${path}?expand=venue,performers`);
    const newest = await readEvent();
    const theirs = formOf(newest, layout);
    const { form: both, conflicts } = merged(base, form, theirs);
    const changes = changesIn(both, theirs, newest, hasOpened);
    // The paths of errors are those of the joined form.
    const showBoth = () => (setBase(theirs), binding.set("", both));
    if (conflicts.length > 0) {
      showBoth();
      setSaved(false);
      const marks = Object.fromEntries(conflicts.map((at) => [at, t("c-colleague-value")]));
      return binding.refuse({ request: t("c-colleague-won"), ...marks });
    }
    const isMailed = !event.bundle && MAILED.some((name) => name in changes);
    if (!isConfirmed && isMailed && (await read(`${path}/sale`)).sold > 0) return setAsking(true);
    try {
      if (Object.keys(changes).length > 0)
        await schedule("PATCH", path, changes, { version: newest.version });
    } catch (error) {
      if (error instanceof ApiError && error.code === "version_mismatch") return save(isConfirmed);
      if (error instanceof ApiError && error.status === 422) showBoth();
      throw error;
    }
    offerToLaterDates(event, { changes: sharedChanges(base, form) });
    reset(await readEvent());
    setSaved(true);
  };
  const submit = (isConfirmed = false) => (
    setAsking(false),
    run(() => save(isConfirmed).catch((error) => showRefusal(binding, error)))
  );
  const time = { type: "datetime-local", disabled: event.date_unknown };
  return html`
    <div class="stack" ref=${binding.root}>
      <div class="fields">
        ${field("name", "c-event-name", { wide: true, maxlength: 200 })}
        ${!event.bundle && html`
          ${field("start", "c-start", {
            ...time,
            hint: t("c-start-text", { zone: form.venue.time_zone }),
          })}${" "}
          ${field("end", "c-end", time)}
        `}
      </div>
      ${!event.bundle && html`
        <${VenueFields} binding=${binding} venues=${venues.data ?? []} mustExist />
      `}
      <div>
        <${Fold}
          name="about"
          text=${t(form.images.length > 0 ? "c-about-picture" : "c-about-text")}
        >
          <${About} binding=${binding} />
        <//>
        <${Terms}
          binding=${binding}
          published=${base}
          hasOpened=${hasOpened}
          hasStopped=${hasStopped(event)}
        />
      </div>
      <div class=${isChanged ? "save-bar" : "actions"} ref=${isChanged ? bottomBar : null}>
        <${Failure} error=${binding.unplaced.join(" ")} />
        <button
          type="button"
          class="button"
          aria-disabled=${isBusy || !isChanged}
          onClick=${() => isChanged && submit()}
        >
          ${t("c-save-changes")}
        </button>
        ${isChanged && html`
          <button type="button" class="link" onClick=${() => reset(event)}>
            ${t("c-discard")}
          </button>
        `}
        <p class="good" role="status">${isSaved && !isChanged && t("c-saved")}</p>
      </div>
      ${isAsking && html`
        <${Confirm}
          event=${event}
          isMoved=${"starts_at" in typed}
          close=${() => setAsking(false)}
          save=${submit}
        />
      `}
    </div>
  `;
}

/**
 * @param {{
 *   event: FullEvent,
 *   isMoved: boolean,
 *   close: () => void,
 *   save: (isConfirmed: boolean) => void,
 * }} props
 */
const Confirm = ({ event, isMoved, close, save }) => html`
  <${Dialog} title=${t("c-save-changes")} close=${close}>
    <${Affected} event=${event} />
    ${isMoved && html`<${Scanned} id=${event.id} />`}
    <p>
      <button type="button" class="button" onClick=${() => save(true)}>
        ${t("c-save-and-mail")}
      </button>
    </p>
  <//>
`;

/** @param {{event: FullEvent}} props */
function CallOff({ event }) {
  const message = useMessage("reason", t("c-explanation"));
  const { text, field, preview, clear } = message;
  const reason = text || undefined;
  const postpone = (/** @type {Record<string, string>} */ values) => {
    const parse = new Parser("", event.time_zone);
    const body = parse.done({
      starts_at: parse.time("starts_at", values.starts_at) ?? undefined,
      reason,
    });
    return schedule("POST", `/event/${event.id}/postpone`, body).then(clear);
  };
  const hint = t("c-new-start-text", { zone: event.time_zone });
  return html`
    <${Section}
      title=${t("c-call-off")}
      text=${t(event.bundle ? "c-bundle-call-off" : "c-call-off-text")}
    >
      <div class="actions">
        ${!event.bundle && html`
          <${Ask}
            label=${t(event.date_unknown ? "c-set-date" : "c-postpone")}
            send=${postpone}
            fields=${[
              {
                name: "starts_at",
                type: "datetime-local",
                label: t("c-new-start"),
                hint,
                wide: true,
              },
              field,
            ]}
            after=${preview ||
              (event.announcement && html`
                <p class="notice">${t("c-announcement-stays", { text: event.announcement })}</p>
              `)}
          >
            <${Affected} event=${event} />
            <${Scanned} id=${event.id} />
          <//>
        `}
        <${CancelEvent} event=${event} message=${message} />
      </div>
    <//>
  `;
}

/** @param {{event: FullEvent, message: ReturnType<typeof useMessage>}} props */
export function CancelEvent({ event, message: { text, field, preview } }) {
  const label = t("c-type-name", { name: event.name });
  const cancel = (/** @type {Record<string, string>} */ { name }) => {
    if (name.toLowerCase() !== event.name.toLowerCase()) throw new Invalid("name", label);
    return write("POST", `/event/${event.id}/cancel`, { reason: text || undefined });
  };
  return html`
    <${Ask}
      look="button outline signal"
      label=${t("c-cancel-event")}
      send=${cancel}
      fields=${[{ name: "name", label, required: true, wide: true }, field]}
      after=${preview}
    >
      <${Affected} event=${event} isCancelled />
    <//>
  `;
}

/**
 * What a new start means for tickets that are scanned.
 * @param {{id: string}} props
 */
function Scanned({ id }) {
  /** @type {import("../data.js").Read<Schema<"ScanReport">>} */
  const { data: report, error, reload, isFresh } = useRead(`/event/${id}/scan?limit=1`);
  if (!report || !isFresh) return html`<${Failure} error=${error} retry=${reload} />`;
  return (
    report.admitted > 0 &&
    html`<p class="notice">${t("c-already-scanned", { count: report.admitted })}</p>`
  );
}

/** @param {{event: FullEvent, isCancelled?: boolean}} props */
export function Affected({ event, isCancelled }) {
  /** @type {import("../data.js").Read<Schema<"SalesReport">>} */
  const { data: report, error, reload, isFresh } = useRead(`/event/${event.id}/report`);
  if (!report || !isFresh) return html`<${Failure} error=${error} retry=${reload} />`;
  const { valid_orders: orders, total, currency } = report;
  const tickets = netTickets(total);
  const amount = sum(total.net + importedKept(report), currency);
  return html`
    <p><b>${event.name}<br />${startText({ ...event, date_unknown: false }, longDate)}</b></p>
    ${!event.bundle && html`
      <p>${t("c-affected", { orders, tickets, amount })}</p>
    `}
    ${isCancelled
      ? html`<${CancelRefunds} event=${event} report=${report} />`
      : html`<p>${t("c-postpone-text")}</p>`}
    <${Unreachable} id=${event.id} />
  `;
}
