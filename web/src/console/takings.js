// The takings of a month. They cover the whole house, as the payment provider's statement
// does, or one series.

import { count, datePart, isoDay, startText } from "../shared/format.js";
import { api } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { download, Failure } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";
import { read, readAll, useLoad } from "./data.js";
import { csvOf, FIGURES, linesOf, totalsOf } from "./month.js";
import { Action, Head, Input, State, sum, Table } from "./parts.js";
import { byStart, FailedDates, forEachDate } from "./series/dates.js";

/** @import { FullEvent, Schema } from "../types.js" */

export function Takings() {
  const thisMonth = isoDay(api.now()).slice(0, 7);
  const [month, setMonth] = useState(thisMonth);
  const [series, setSeries] = useState("");
  const [events, setEvents] = useState(/** @type {FullEvent[]} */ ([]));
  // A refund or a dispute can come long after an event, so none is too old to ask.
  const { data, error, isFresh, reload } = useLoad(`takings of ${series}`, async (isWanted) => {
    const all = (await readAll("/user/event")).filter(({ sale }) => sale).sort(byStart);
    setEvents(all);
    const reports = /** @type {[FullEvent, Schema<"SalesReport">][]} */ ([]);
    const chosen = all.filter((date) => !series || date.series === series);
    const failed = await forEachDate(
      chosen,
      async (date) => reports.push([date, await read(`/event/${date.id}/report`)]),
      isWanted,
    );
    return { reports, failed };
  });
  /** @type {[FullEvent, Schema<"SalesReport">][] | null} */
  const reports = isFresh && !error && data?.failed.length === 0 ? data.reports : null;
  const lines = reports?.flatMap(([date, report]) => linesOf(date, report, month)) ?? [];
  const active =
    reports?.flatMap(([, report]) => report.by_day.map(({ key }) => String(key).slice(0, 7))) ?? [];
  const months = [...new Set([thisMonth, month, ...active])].sort().reverse();
  const label = (/** @type {FullEvent} */ first) =>
    t("c-series-from", { name: first.name, date: startText(first) });
  const names = new Map(
    events.toReversed().flatMap((date) => (date.series ? [[date.series, label(date)]] : [])),
  );
  const save = () =>
    download(
      new Blob([csvOf(lines, month)], { type: "text/csv" }),
      `${t("c-nav-takings")} ${month}.csv`,
    );
  const head = [
    t("c-event"),
    t("c-performance"),
    t("c-by-payment"),
    ...FIGURES.map((name) => t(`c-${name}`)),
  ];
  return html`
    <${Head} title=${t("c-nav-takings")} />
    <div class="stack">
      <div class="toolbar">
        <${Input}
          name="series"
          label=${t("c-nav-events")}
          options=${[["", t("c-all-events")], ...names]}
          value=${series}
          onChange=${(/** @type {any} */ input) => setSeries(input.target.value)}
        />
        <${Input}
          name="month"
          label=${t("c-month")}
          value=${month}
          onChange=${(/** @type {any} */ input) => setMonth(input.target.value)}
          options=${months.map((one) => [
            one,
            datePart(`${one}-01`, "UTC", { month: "long", year: "numeric" }),
          ])}
        />
        ${lines.length > 0 && html`<${Action} run=${save}>${t("c-export-month")}<//>`}
      </div>
      <p class="soft">${t("c-takings-text")}</p>
      <${Failure} error=${error} retry=${reload} />
      ${isFresh && html`
        <${FailedDates} text=${t("c-takings-failed")} failed=${data?.failed} retry=${reload} />
      `}
      <p role="status">
        ${isFresh ? reports && lines.length === 0 && t("c-no-takings") : t("c-takings-loading")}
      </p>
      ${lines.length > 0 && html`
        <${Table}
          label=${t("c-nav-takings")}
          main=${0}
          head=${head}
          right=${[3, 4, 5, 6, 7, 8]}
          rows=${[...totalsOf(lines), ...lines].map(cellsOf)}
        />
      `}
    </div>
  `;
}

/** @param {import("./month.js").Line} line */
function cellsOf({ date, currency, payment, figures: [tickets, ...amounts] }) {
  const cells = [
    t(`c-payment-${payment}`),
    count(tickets),
    ...amounts.map((amount) => sum(amount, currency)),
  ];
  if (!date)
    return [`${t("c-total")} ${currency}`, "", ...cells].map(
      (cell) => cell && html`<b>${cell}</b>`,
    );
  const start = html`
    ${startText(date)} ${date.status === "cancelled" && html`<${State} event=${date} />`}
  `;
  return [html`<a class="row-link" href="/console/e/${date.id}">${date.name}</a>`, start, ...cells];
}
