// The door of an event: access for stewards' phones, the counts of each gate, and conflicts
// between offline scans.

import { count, shortDate } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { read, useRead } from "../data.js";
import { navigate } from "../../shared/router.js";
import { Action, Fields, Figures, Section, Table } from "../parts.js";
import { Gates } from "./gates.js";

/** @import { Schema } from "../../types.js" */

/** @param {import("../event.js").TabProps} props */
export function Door({ event }) {
  const { id, time_zone: zone, entry } = event;
  /** @type {import("../data.js").Read<Schema<"ScanReport">>} */
  const { data: report, error, reload } = useRead(`/event/${id}/scan?limit=100`, 3000);
  const failure = html`<${Failure} error=${error} retry=${reload} />`;
  if (!report) return failure;
  const doors =
    !entry.doors_open_at || !entry.doors_close_at
      ? ""
      : t("c-doors-times", {
          open: shortDate(entry.doors_open_at, zone),
          close: shortDate(entry.doors_close_at, zone),
        });
  const figures = [
    [t("c-admitted"), t("c-of", { part: count(report.admitted), whole: count(report.issued) })],
    [t("c-inside"), count(report.inside)],
    [t("c-conflicts"), count(report.conflict_count)],
  ];
  return html`
    <${Figures} items=${figures} />
    ${failure}
    <${Section} title=${t("c-gates")} text=${`${t("c-gates-text")} ${doors}`}>
      <${Gates} key=${id} event=${event} gates=${report.gates} />
    <//>
    ${report.conflict_count > 0 && html`<${Conflicts} event=${event} report=${report} />`}
  `;
}

/**
 * A seller cannot create links, and scans with their own session.
 * @param {import("../event.js").TabProps} props
 */
export function SellerDoor({ event }) {
  /** @type {import("../data.js").Read<Schema<"Gate">>} */
  const { data, error } = useRead(`/event/${event.id}/gate`);
  if (!data && !error) return null;
  // A new name creates a gate for all tickets, so a typo would lift the limits of the real one.
  const input = data?.gates?.some(({ sections }) => sections)
    ? { options: data.gates.map(({ name }) => [name, name]) }
    : { defaultValue: t("c-tab-sell"), maxlength: 40 };
  const fields = [{ name: "gate", label: t("c-gate"), required: true, ...input }];
  const open = async (/** @type {Record<string, string>} */ { gate }) =>
    navigate(`/gate#${new URLSearchParams({ event: event.id, gate })}`);
  return html`
    <${Section} title=${t("c-scan-here")} text=${t("c-scan-here-text")}>
      <${Fields} look="button" submit=${t("c-open-scanner")} fields=${fields} send=${open} />
    <//>
  `;
}

/** @param {{event: import("../../types.js").FullEvent, report: Schema<"ScanReport">}} props */
function Conflicts({ event, report }) {
  const open = async (/** @type {string} */ ticket) => {
    const { data } = await read(`/event/${event.id}/ticket?q=${ticket}`);
    if (!data[0]) throw new Error(t("c-conflict-unknown_ticket"));
    navigate(`/console/e/${event.id}/orders/${data[0].order}`);
  };
  const rows = report.conflicts.data.map(({ at, gate, reason, ticket }) => [
    shortDate(at, event.time_zone),
    gate,
    t(`c-conflict-${reason}`),
    ticket && html`<${Action} look="link" run=${() => open(ticket)}>${t("c-show-order")}<//>`,
  ]);
  return html`
    <${Section} title=${t("c-conflicts")} text=${t("c-conflicts-text")}>
      <${Table}
        label=${t("c-conflicts")}
        main=${2}
        head=${[t("c-date"), t("c-gate"), t("c-reason"), ""]}
        right=${[3]}
        rows=${rows}
      />
      ${report.conflicts.has_more && html`
        <p class="hint">
          ${t("c-of", { part: count(rows.length), whole: count(report.conflict_count) })}
        </p>
      `}
    <//>
  `;
}
