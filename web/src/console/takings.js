// The takings of a month. They cover the whole house, as the payment provider's statement
// does, or one series.

import { count, datePart, isoDay, startText } from "../shared/format.js";
import { api } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Failure } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";
import { useList, useRead } from "./data.js";
import { saveWorkbook } from "./export.js";
import { linesOf, monthsAcross, shownFigures, totalsOf } from "./month.js";
import { Action, Head, Input, sum, Table } from "./parts.js";

/** @import { Schema } from "../types.js" */

export function Takings() {
  const thisMonth = isoDay(api.now()).slice(0, 7);
  const [month, setMonth] = useState(thisMonth);
  const [series, setSeries] = useState("");
  const query = { month, ...(series && { series }) };
  /** @type {import("./data.js").Read<Schema<"MonthTakings">>} */
  const { data, error, isFresh, reload } = useRead(`/takings?${new URLSearchParams(query)}`);
  /**
   * A series that has sold only through bundles has no line of its own.
   * @type {ReturnType<typeof useList<Schema<"MonthEvent">>>}
   */
  const upcoming = useList("/user/event?when=upcoming");
  const takings = isFresh && !error ? data : undefined;
  const lines = takings ? linesOf(takings) : [];
  // The choices of earlier responses stay, so that the menus do not change while a month loads.
  const [known] = useState(() => ({
    months: new Set([thisMonth]),
    /** @type {Map<string, Schema<"MonthEvent">>} the earliest date of each series */
    series: new Map(),
  }));
  if (data?.first_month) known.months.add(data.first_month);
  const published = (upcoming.data ?? []).filter(({ state }) => state !== "draft");
  for (const event of [...(data?.lines ?? []).map((line) => line.event), ...published]) {
    const first = known.series.get(event.series ?? "");
    if (event.series && (!first || event.starts_at < first.starts_at))
      known.series.set(event.series, event);
  }
  const months = monthsAcross([...known.months]);
  const names = [...known.series].map(([key, first]) => [
    key,
    t("c-series-from", { name: first.name, date: startText(first) }),
  ]);
  const save = () => saveWorkbook(`${t("c-nav-takings")} ${month}`, "/takings", query);
  const saveJournal = () => saveWorkbook(`${t("c-journal")} ${month}`, "/journal", query);
  const head = [
    t("c-event"),
    t("c-performance"),
    t("c-by-payment"),
    t("c-by-rate"),
    ...shownFigures(lines).map((name) => t(`c-${name}`)),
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
        ${takings && html`<${Action} run=${saveJournal}>${t("c-export-journal")}<//>`}
      </div>
      <p class="soft">${t("c-takings-text")}</p>
      ${series && lines.some(({ date }) => date?.is_bundle) && html`
        <p class="notice">${t("c-takings-bundles")}</p>
      `}
      <${Failure} error=${error} retry=${reload} />
      <p role="status">
        ${isFresh ? takings && lines.length === 0 && t("c-no-takings") : t("c-takings-loading")}
      </p>
      ${lines.length > 0 && html`
        <${Table}
          label=${t("c-nav-takings")}
          main=${0}
          head=${head}
          right=${[3, 4, 5, 6, 7, 8, 9, 10]}
          rows=${[...totalsOf(lines), ...lines].map((line) => cellsOf(line).slice(0, head.length))}
        />
      `}
    </div>
  `;
}

/** @param {import("./month.js").Line} line */
function cellsOf({ date, currency, payment, rate, figures: [tickets, ...amounts] }) {
  const cells = [
    t(`c-payment-${payment}`),
    rate === undefined ? "" : t("c-rate", { percent: rate / 10_000 }),
    count(tickets),
    ...amounts.map((amount) => sum(amount, currency)),
  ];
  if (!date)
    return [`${t("c-total")} ${currency}`, "", ...cells].map(
      (cell) => cell && html`<b>${cell}</b>`,
    );
  const cancelled = html`<span class="state is-cancelled">${t("c-state-cancelled")}</span>`;
  const start = html`
    ${date.is_bundle ? t("c-bundle") : startText(date)} ${date.state === "cancelled" && cancelled}
  `;
  return [html`<a class="row-link" href="/console/e/${date.id}">${date.name}</a>`, start, ...cells];
}
