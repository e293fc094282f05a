// The seats that dates have lent to bundles, as each side sees them.

import { count, dateLabel, longDeadline } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useLayoutEffect, useState } from "../../vendor/preact.js";
import { refresh, useRead } from "../data.js";
import { Table } from "../parts.js";
import { GiveBack } from "./give-back.js";
import { countOf, useLent } from "./lent.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { Read } from "../data.js" */

const REFRESH_MS = 10_000;
const BORROWING_REFRESH_MS = 1000;
const FIGURES = /** @type {const} */ (["lent", "issued", "unsold"]);

const figureHeads = () => FIGURES.map((name) => t(`c-loan-${name}`));

/** @param {Schema<"Loan"> | undefined} loan */
const figuresOf = (loan) => FIGURES.map((name) => (loan ? count(loan[name]) : "–"));

/** @param {{event: FullEvent}} props */
export const Loans = ({ event }) => html`<${event.bundle ? OfBundle : OfDate} event=${event} />`;

/**
 * @param {Schema<"DateOverview">} date
 * @param {number} requested
 */
function progressText({ cancelled, pending, returned, offered, loan }, requested) {
  if (cancelled) return t("c-loan-cancelled");
  if (pending > 0) return t("c-loan-pending", { count: pending });
  if (returned) return t("c-loan-returned");
  if (offered === undefined || !loan) return t("c-loan-waiting");
  return offered < requested ? t("c-loan-short", { count: offered }) : t("c-loan-open");
}

/** @param {{event: FullEvent}} props */
function OfBundle({ event }) {
  const [wasBorrowing, setBorrowing] = useState(false);
  /** @type {Read<Schema<"BundleOverview">>} */
  const { data, error, reload } = useRead(
    `/event/${event.id}/bundle`,
    wasBorrowing ? BORROWING_REFRESH_MS : REFRESH_MS,
  );
  useLayoutEffect(() => {
    // The capacity in the page's other figures is final only now.
    if (wasBorrowing) refresh();
    setBorrowing(data?.phase === "borrowing");
  }, [data?.phase]);
  if (!data) return html`<${Failure} error=${error} retry=${reload} />`;

  const { phase, requested, capacity } = data;
  const until = event.bundle?.until ?? event.starts_at;
  const dates = event.bundle?.dates ?? [];
  const rows = data.dates.map((date) => [
    html`
      <a class="row-link" href="/console/e/${date.event}">
        ${dateLabel(dates.find(({ id }) => id === date.event) ?? event, dates)}
      </a>
    `,
    progressText(date, requested),
    ...figuresOf(date.loan),
  ]);
  const head = [t("c-date"), t("c-state"), ...figureHeads()];
  return html`
    <section class="stack loans">
      <h2>${t("c-loans-of-bundle")}</h2>
      <p>${t(`c-bundle-phase-${phase}`, { date: longDeadline(until, event.time_zone) })}</p>
      ${phase === "selling" && capacity < requested && html`
        <p class="notice">${t("c-bundle-short", { capacity, requested })}</p>
      `}
      <${Table}
        label=${t("c-loans-of-bundle")}
        main=${0}
        head=${head}
        right=${[2, 3, 4]}
        rows=${rows}
      />
      ${phase === "selling" && !hasStopped(event) && html`
        <div class="actions"><${GiveBack} bundle=${event.id} /></div>
      `}
    </section>
  `;
}

/**
 * What a date keeps for each bundle, and the button that gives it back.
 * @param {{event: FullEvent}} props
 */
export const LentPlaces = ({ event }) =>
  useLent(event)?.map((lent) => {
    const date = longDeadline(lent.until, event.time_zone);
    const isOver = Date.parse(lent.until) <= api.now();
    const args = { count: countOf(lent), name: lent.name, date };
    return html`
      <div class="notice actions lent" key=${lent.bundle}>
        <p>${t(isOver ? "c-lent-returning" : "c-lent-until", args)}</p>
        ${!isOver && html`<${GiveBack} bundle=${lent.bundle} />`}
      </div>
    `;
  });

/** @param {{event: FullEvent}} props */
function OfDate({ event }) {
  /** @type {Read<Schema<"ListOfLoan">>} */
  const { data, error, reload } = useRead(`/event/${event.id}/loan`, REFRESH_MS);
  if (!data?.data.length) return html`<${Failure} error=${error} retry=${reload} />`;

  const rows = data.data.map((loan) => [
    html`<a class="row-link" href="/console/e/${loan.bundle}">${loan.name}</a>`,
    t(loan.ended ? "c-loan-returned" : "c-loan-open"),
    ...figuresOf(loan),
  ]);
  const head = [t("c-bundle"), t("c-state"), ...figureHeads()];
  return html`
    <section class="stack loans">
      <h2>${t("c-loans-of-date")}</h2>
      <p>${t("c-loans-of-date-text")}</p>
      <${LentPlaces} event=${event} />
      <${Table}
        label=${t("c-loans-of-date")}
        main=${0}
        head=${head}
        right=${[2, 3, 4]}
        rows=${rows}
      />
    </section>
  `;
}

/**
 * Whether the event is a bundle that never sells again.
 * @param {FullEvent} event
 */
export const hasStopped = ({ bundle }) =>
  bundle !== undefined && Date.parse(bundle.until) <= api.now();
