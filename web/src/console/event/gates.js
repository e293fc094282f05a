// The gates of an event and of its series: what each admits, its counts, and its link for phones.

import { count, shortDeadline } from "../../shared/format.js";
import { QrCode } from "../../shared/qr.js";
import { t } from "../../shared/texts.js";
import { Dialog, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { read, useRead, write } from "../data.js";
import { useOwnChanges } from "../editor/own-changes.js";
import { Action, Ask, Input, Opens, Table } from "../parts.js";
import { Invalid } from "../values.js";
import { GateForm } from "./gate-form.js";

/** @import { FullEvent, Schema } from "../../types.js" */
/** @import { Scope } from "./gate-form.js" */
/** @typedef {Schema<"ScanReport">["gates"][number]} Gate */

const NAMES_SHOWN_MAX = 4;

/** @param {string[]} names */
const namesText = (names) =>
  t("c-sections-list", {
    names: names.slice(0, NAMES_SHOWN_MAX).join(", "),
    more: Math.max(0, names.length - NAMES_SHOWN_MAX),
  });

const isSameList = (/** @type {string[]} */ a = [], /** @type {string[]} */ b = []) =>
  a.length === b.length && a.every((name) => b.includes(name));

/** A date can keep a gate open that its series has closed. */
const isOfSeries = (/** @type {Gate} */ gate) =>
  Boolean(gate.series && (gate.is_closed || !gate.series.is_closed));

/** Whether a gate of the series admits other sections on this date. */
const isException = (/** @type {Gate} */ gate) =>
  isOfSeries(gate) && !isSameList(gate.sections, gate.series?.sections);

/**
 * @param {FullEvent} event
 * @param {boolean} isSeries
 * @param {string} [name] without it, the path of all gates
 */
const pathOf = ({ id, series }, isSeries, name) =>
  `${isSeries ? `/series/${series}` : `/event/${id}`}/gate` +
  (name ? `/${encodeURIComponent(name)}` : "");

/** @param {{event: FullEvent, gates: Gate[]}} props */
export function Gates({ event, gates }) {
  /** @type {import("../data.js").Read<Schema<"Gate">>} */
  const terms = useRead(`/event/${event.id}/gate`);
  const [access, setAccess] = useState(/** @type {Schema<"GateToken"> | null} */ (null));
  const [added, setAdded] = useState(0);
  const names = [...new Set(terms.data?.sections?.map(({ name }) => name))];
  const connect = async (/** @type {string} */ name, /** @type {boolean} */ isSeries) =>
    setAccess(await write("POST", `${pathOf(event, isSeries, name)}/token`));
  const add = async (/** @type {Scope} */ { isSeries, sections }, /** @type {string} */ name) => {
    if (gates.some(({ gate }) => gate === name)) throw new Invalid("name", t("c-gate-exists"));
    if (sections) await write("POST", pathOf(event, isSeries), { name, sections });
    await connect(name, isSeries);
    setAdded(added + 1);
  };
  // The order of the report changes with the first scans.
  const sorted = [...gates].sort((a, b) => a.gate.localeCompare(b.gate, [], { numeric: true }));
  const rows = sorted.map((gate) => [
    html`<${About} event=${event} gate=${gate} />`,
    ...[gate.in - gate.undone, gate.out, gate.refused].map(count),
    html`<${Actions} key=${gate.gate} ...${{ event, gate, names, connect }} />`,
  ]);
  const open = gates.filter((gate) => !gate.is_closed);
  const missed = names.filter((name) =>
    open.every((one) => one.sections?.includes(name) === false),
  );
  return html`
    ${rows.length > 0 && html`
      <${Table}
        label=${t("c-gates")}
        main=${0}
        head=${[t("c-gate"), t("c-in"), t("c-out"), t("c-refused"), ""]}
        right=${[1, 2, 3, 4]}
        rows=${rows}
      />
    `}
    ${open.length > 0 && missed.length > 0 && html`
      <p class="notice">${t("c-sections-without-gate", { sections: namesText(missed) })}</p>
    `}
    <${Failure} error=${terms.error} retry=${terms.reload} />
    <${GateForm} key=${added} hasSeries=${Boolean(event.series)} names=${names} send=${add} />
    ${access && html`
      <${Access} access=${access} zone=${event.time_zone} close=${() => setAccess(null)} />
    `}
  `;
}

/** @param {{event: FullEvent, gate: Gate}} props */
function About({ event, gate }) {
  const sections = gate.sections ? namesText(gate.sections) : t("c-gate-all-tickets");
  const facts = [
    event.series && t(isOfSeries(gate) ? "c-gate-every-date" : "c-gate-this-date"),
    isException(gate) ? t("c-gate-exception", { sections }) : sections,
    gate.undone > 0 && t("c-gate-undone", { count: gate.undone }),
  ];
  return html`
    <div class="gate-about">
      <b>${gate.gate}</b> ${gate.is_closed && html`<span class="soft">${t("c-gate-closed")}</span>`}
      <p class="hint">${facts.filter(Boolean).join(" · ")}</p>
    </div>
  `;
}

/**
 * @param {{
 *   event: FullEvent,
 *   gate: Gate,
 *   names: string[],
 *   connect: (name: string, isSeries: boolean) => Promise<void>,
 * }} props
 */
function Actions({ event, gate, names, connect }) {
  const isSeries = isOfSeries(gate);
  const draw = (/** @type {() => void} */ close) =>
    html`<${Change} ...${{ event, gate, names, connect, close }} />`;
  return html`
    <div class="actions">
      <${Action} look="link" run=${() => connect(gate.gate, isSeries)}>
        ${t(gate.is_closed ? "c-reopen-gate" : "c-connect")}
      <//>
      ${!gate.is_closed && html`
        ${(names.length > 1 || event.series) && html`
          <${Opens} look="link" label=${t("c-change")} title=${gate.gate} draw=${draw} />
        `}
        <${Ask} look="link" label=${t("c-close-gate")} send=${() => closeGate(event, gate)}>
          ${isSeries && html`<p><b>${t("c-close-gate-series")}</b></p>`}
          <p>${t("c-close-gate-text", { gate: gate.gate })}</p>
        <//>
      `}
    </div>
  `;
}

/** @param {Parameters<typeof Actions>[0] & {close: () => void}} props */
function Change({ event, gate, names, connect, close }) {
  const isSeries = isOfSeries(gate);
  const valuesOf = (/** @type {{sections?: string[]} | undefined} */ scope) => ({
    sections: scope?.sections?.toSorted().join(", ") ?? t("c-gate-all-tickets"),
  });
  const { changed } = useOwnChanges(valuesOf(gate));
  const send = async (/** @type {Scope} */ scope) => {
    /** @type {Schema<"ScanReport">} */
    const { gates } = await read(`/event/${event.id}/scan?limit=1`);
    const newest = gates.find((one) => one.gate === gate.gate) ?? gate;
    const { sections } = changed(valuesOf(scope), valuesOf(newest)).length > 0 ? scope : newest;
    await changeGate(event, newest, { ...scope, sections }, names);
    // The links of one date do not work on the others.
    if (scope.isSeries && !isSeries) await connect(gate.gate, true);
    close();
  };
  const scope = { isSeries: isSeries && !isException(gate), sections: gate.sections };
  return html`<${GateForm} hasSeries=${Boolean(event.series)} ...${{ names, scope, send }} />`;
}

/**
 * @param {FullEvent} event
 * @param {Gate} gate
 * @param {Scope} scope
 * @param {string[]} names all sections and areas of the event
 */
async function changeGate(event, { gate: name, series, sections: before }, scope, names) {
  const set = (/** @type {boolean} */ isSeries, /** @type {string[] | undefined} */ sections) =>
    write(
      "POST",
      pathOf(event, isSeries),
      sections ? { name, sections } : { name, clear_sections: true },
    );
  // Without a list of its own, the date would follow that of the series.
  if (!scope.isSeries) return set(false, scope.sections ?? (series?.sections && names));

  await set(true, scope.sections);
  /** @type {Schema<"ScanReport">} */
  const { gates } = await read(`/event/${event.id}/scan?limit=1`);
  const hasOwnList =
    !isSameList(before, series?.sections) ||
    gates.some((gate) => gate.gate === name && isException(gate));
  if (hasOwnList) await set(false, undefined);
}

/**
 * A gate of a series may also have links for this date alone.
 * @param {FullEvent} event
 * @param {Gate} gate
 */
async function closeGate(event, gate) {
  const isSeries = isOfSeries(gate);
  await write("DELETE", pathOf(event, false, gate.gate)).catch((error) => {
    if (!isSeries || error.status !== 404) throw error;
  });
  if (isSeries) await write("DELETE", pathOf(event, true, gate.gate));
}

/** @param {{access: Schema<"GateToken">, zone: string, close: () => void}} props */
function Access({ access, zone, close }) {
  const url = new URL(access.page, location.origin).href;
  return html`
    <${Dialog} title=${access.gate} close=${close}>
      <p>${t("c-access-text")}</p>
      <${QrCode} text=${url} label=${t("c-access-code")} />
      <${Input}
        name="link"
        label=${t("c-access-link")}
        hint=${t("c-access-expires", { date: shortDeadline(access.expires_at, zone) })}
        value=${url}
        readonly
        onFocus=${(/** @type {any} */ event) => event.target.select()}
      />
      ${location.protocol !== "https:" && html`<p class="notice">${t("c-needs-https")}</p>`}
    <//>
  `;
}
