// The door of an event: access for stewards' phones, the counts of each gate, and conflicts
// between offline scans.

import { count, shortDate } from "../../shared/format.js";
import { QrCode } from "../../shared/qr.js";
import { t } from "../../shared/texts.js";
import { Dialog, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { read, useRead, write } from "../data.js";
import { navigate } from "../../shared/router.js";
import { Action, Ask, Fields, Figures, Input, Section, Table } from "../parts.js";

/** @import { Schema } from "../../types.js" */

/** @param {import("../event.js").TabProps} props */
export function Door({ event }) {
  const { id, time_zone: zone, entry } = event;
  /** @type {import("../data.js").Read<Schema<"ScanReport">>} */
  const { data: report, error, reload } = useRead(`/event/${id}/scan?limit=100`, 3000);
  const [access, setAccess] = useState(/** @type {Schema<"GateToken"> | null} */ (null));
  const failure = html`<${Failure} error=${error} retry=${reload} />`;
  if (!report) return failure;
  const path = (/** @type {string} */ gate) => `/event/${id}/gate/${encodeURIComponent(gate)}`;
  const connect = async (/** @type {string} */ gate) =>
    setAccess(await write("POST", `${path(gate)}/token`));
  const rows = report.gates.map(({ gate, is_closed: isClosed, ...counts }) => [
    html`<b>${gate}</b> ${isClosed && html`<span class="soft">${t("c-gate-closed")}</span>`}`,
    ...[counts.in, counts.out, counts.refused].map(count),
    html`
      <div class="actions" key=${gate}>
        <${Action} look="link" run=${() => connect(gate)}>
          ${t(isClosed ? "c-reopen-gate" : "c-connect")}
        <//>
        ${!isClosed && html`
          <${Ask} look="link" label=${t("c-close-gate")} send=${() => write("DELETE", path(gate))}>
            <p>${t("c-close-gate-text", { gate })}</p>
          <//>
        `}
      </div>
    `,
  ]);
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
  const fields = [
    {
      name: "name",
      label: t("c-gate-name"),
      placeholder: t("c-gate-example"),
      required: true,
      maxlength: 40,
    },
  ];
  return html`
    <${Figures} items=${figures} />
    ${failure}
    <${Section} title=${t("c-gates")} text=${`${t("c-gates-text")} ${doors}`}>
      ${rows.length > 0 && html`
        <${Table}
          label=${t("c-gates")}
          main=${0}
          head=${[t("c-gate"), t("c-in"), t("c-out"), t("c-refused"), ""]}
          right=${[1, 2, 3, 4]}
          rows=${rows}
        />
      `}
      <${Fields}
        look="button"
        submit=${t("c-add-gate")}
        fields=${fields}
        send=${(/** @type {any} */ { name }) => connect(name)}
        clears
      />
    <//>
    ${report.conflict_count > 0 && html`<${Conflicts} event=${event} report=${report} />`}
    ${access && html`<${Access} access=${access} close=${() => setAccess(null)} />`}
  `;
}

/**
 * A seller cannot create links, and scans with their own session.
 * @param {import("../event.js").TabProps} props
 */
export function SellerDoor({ event }) {
  const fields = [
    {
      name: "gate",
      label: t("c-gate"),
      defaultValue: t("c-tab-sell"),
      required: true,
      maxlength: 40,
    },
  ];
  const open = async (/** @type {Record<string, string>} */ { gate }) =>
    navigate(`/gate#${new URLSearchParams({ event: event.id, gate })}`);
  return html`
    <${Section} title=${t("c-scan-here")} text=${t("c-scan-here-text")}>
      <${Fields} look="button" submit=${t("c-open-scanner")} fields=${fields} send=${open} />
    <//>
  `;
}

/** @param {{access: Schema<"GateToken">, close: () => void}} props */
function Access({ access, close }) {
  const url = new URL(access.page, location.origin).href;
  return html`
    <${Dialog} title=${access.gate} close=${close}>
      <p>${t("c-access-text")}</p>
      <${QrCode} text=${url} label=${t("c-access-code")} />
      <${Input}
        name="link"
        label=${t("c-access-link")}
        value=${url}
        readonly
        onFocus=${(/** @type {any} */ event) => event.target.select()}
      />
      ${location.protocol !== "https:" && html`<p class="notice">${t("c-needs-https")}</p>`}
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
