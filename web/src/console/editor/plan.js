// The seating plan of a new event: standing places, a table of rows, a generated hall or stadium, or a file.

import { ApiError } from "../../shared/api.js";
import { count } from "../../shared/format.js";
import { MapInput } from "../../shared/map/input.js";
import { SeatModel } from "../../shared/map/model.js";
import { INKS, levelColors } from "../../shared/map/paint.js";
import { SeatMap } from "../../shared/map/render.js";
import { SeatStates } from "../../shared/map/state.js";
import { View } from "../../shared/map/view.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";
import { useRead } from "../data.js";
import { Choices, Drop, Problems } from "../parts.js";
import { Parser } from "../values.js";
import { placesIn, planSource, storedPlan } from "./form.js";
import { layoutOf, nextLine, PITCH, ROW_PITCH, seatKey } from "./rows.js";

/** @import { Layout } from "../../shared/map/model.js" */
/** @typedef {import("./binding.js").Binding<import("./form.js").EventForm>} Binding */

const COLUMNS = ["section", "row", "first", "last", "gaps", "level"];
/** The kind that a click gives a seat, by its kind so far. */
const NEXT_KIND = /** @type {Record<string, string>} */ ({ "": "accessible", accessible: "companion", companion: "" });

/** The colours of the map, for prices by level. @param {number[]} amounts */
export function lookOf(amounts) {
  const ink = matchMedia("(prefers-color-scheme: dark)").matches ? INKS.dark : INKS.light;
  return { ink, colors: levelColors(amounts, ink.ramp), dimmed: amounts.map(() => false), marksBlocked: true };
}

/** Uploads the plan that the form describes, unless that is done. A plan can never be deleted. @param {Binding} binding */
export async function finishPlan({ newest, set }) {
  const { plan } = newest();
  const parse = new Parser();
  const source = parse.done(planSource(plan, parse));
  if (!source || storedPlan(plan)) return;
  const { id, warnings } = await api.post("/layout", source);
  set("plan/stored", { ...(await readPlan(id)), warnings, source: JSON.stringify(source) });
}

/** @param {string} id */
async function readPlan(id) {
  /** @type {Layout} */
  const layout = await api.get(`/layout/${id}/compact`);
  return { id, levels: layout.levels.map(({ name }) => name), places: placesIn(layout) };
}

/** @param {{binding: Binding, venuePlan?: string}} props */
export function PlanFields({ binding, venuePlan }) {
  const { form, set, field, refuse } = binding;
  const { kind } = form.plan;
  const stored = storedPlan(form.plan);
  const { isBusy, error, run } = useAction();
  const finish = () => {
    const parse = new Parser();
    planSource(form.plan, parse);
    refuse(parse.errors);
    if (Object.keys(parse.errors).length === 0) run(() => finishPlan(binding));
  };
  const choose = (/** @type {string} */ chosen) => {
    set("plan/kind", chosen);
    if (chosen === "venue" && venuePlan) run(() => takeVenuePlan(binding, venuePlan));
  };
  const first = [form.plan.stored?.source === "kept" && "kept", venuePlan && "venue"].filter(Boolean);
  const kinds = [...first, "standing", "rows", "hall", "bowl", "file"].map((name) => [name, t(`c-plan-${name}`)]);
  const needsButton = !stored && ["rows", "hall", "bowl"].includes(kind);
  return html`<div class="fields" data-lasting>
    <${Choices} label=${t("c-plan")} options=${kinds} value=${kind} set=${choose} />
    ${
      ["standing", "hall", "bowl"].includes(kind) &&
      field("plan/capacity", "c-capacity", { inputmode: "numeric", hint: t(kind === "standing" ? "c-capacity-text" : "c-generated-text") })
    }
    ${kind === "rows" && html`<${Rows} binding=${binding} />`}
    ${kind === "file" && html`<${PlanFile} binding=${binding} />`}
    ${
      needsButton &&
      html`<p class="is-wide"><button type="button" class="button outline" aria-disabled=${isBusy} onClick=${finish}>
      ${t(kind === "rows" ? "c-use-plan" : "c-generate")}
    </button></p>`
    }
    ${error && html`<div class="is-wide"><${Failure} error=${error} /></div>`}
    ${stored && kind !== "standing" && kind !== "rows" && html`<${StoredPlan} key=${stored.id} id=${stored.id} />`}
    <${Problems} items=${stored?.warnings ?? []} />
  </div>`;
}

/** @param {Binding} binding @param {string} id */
export async function takeVenuePlan({ set }, id) {
  set("plan/stored", { ...(await readPlan(id)), source: "venue" });
}

/** @param {{binding: Binding}} props */
function PlanFile({ binding: { set } }) {
  const { isBusy, error, run } = useAction();
  const last = useRef(new Blob());
  const upload = (/** @type {Blob} */ file, query = "") =>
    run(async () => {
      await new Response(file).json().catch(() => Promise.reject(new Error(t("c-plan-not-json"))));
      last.current = new Blob([file], { type: "application/json" });
      const { id, warnings } = await api.post(`/layout${query}`, last.current);
      set("plan/stored", { ...(await readPlan(id)), warnings, source: "file" });
    });
  const { errors, fix } = error instanceof ApiError ? error.problem : /** @type {ApiError["problem"]} */ ({});
  return html`<${Drop} label=${t("c-drop-plan")} accept=".json,application/json" take=${upload} isBusy=${isBusy} />
    ${
      error &&
      html`<div class="stack is-wide">
      <${Failure} error=${errors ? t("c-plan-refused") : error} /><${Problems} items=${errors ?? []} isError />
      ${
        fix &&
        html`<p><button type="button" class="button outline"
        onClick=${() => upload(last.current, fix)}>${t("c-renumber")}</button></p>`
      }
    </div>`
    }`;
}

/** @param {{id: string}} props */
function StoredPlan({ id }) {
  /** @type {import("../data.js").Read<Layout>} */
  const { data: layout, error, reload } = useRead(`/layout/${id}/compact`);
  const canvas = useRef(/** @type {HTMLCanvasElement | null} */ (null));
  const [places, setPlaces] = useState(0);
  useLayoutEffect(() => {
    if (!layout || !canvas.current) return;
    const model = new SeatModel(layout);
    const seats = new SeatStates(model.section, model.sections.length);
    seats.replace(new Uint8Array(model.count), 0);
    const label = (/** @type {number} */ level) => ({ level, text: model.levels[level]?.name ?? "" });
    const map = new SeatMap(canvas.current, model, seats, new View(model.box, model.pitch), lookOf(model.levels.map((_, at) => -at)), {
      font: "Archivo, system-ui, sans-serif",
      focal: t("stage"),
      section: (section) => label(model.level[model.sections[section].first]),
      area: (area) => label(model.areas[area].level),
    });
    new MapInput(map, { click() {}, hover() {} });
    setPlaces(model.areas.reduce((sum, { capacity }) => sum + capacity, model.count));
    const observer = new ResizeObserver(() => map.resize());
    observer.observe(canvas.current);
    return () => observer.disconnect();
  }, [Boolean(layout)]);
  return html`<div class="is-wide">
    <div class="map-box"><canvas class="map" ref=${canvas} role="img" aria-label=${t("c-plan")} /></div>
    <p class="hint" role="status">${places > 0 && t("c-plan-places", { places: count(places) })}</p>
    <${Failure} error=${error} retry=${reload} />
  </div>`;
}

/** @param {{binding: Binding}} props */
function Rows({ binding }) {
  const { form, set, props, errors } = binding;
  const { lines } = form.plan;
  const cell = (/** @type {number} */ at, /** @type {string} */ column) => {
    const path = `plan/lines/${at}/${column}`;
    return html`<td>
      <input ...${props(path)} autocomplete="off" aria-label=${t("c-cell", { column: t(`c-column-${column}`), line: at + 1 })}
        aria-invalid=${errors[path] && "true"} aria-describedby=${errors[path] && path} />
      ${errors[path] && html`<p class="hint signal" id=${path}>${errors[path]}</p>`}
    </td>`;
  };
  const remove = (/** @type {number} */ at) =>
    html`<button type="button" aria-label=${t("c-remove-line", { line: at + 1 })}
      onClick=${() => set("plan/lines", lines.toSpliced(at, 1))}>×</button>`;
  return html`<div class="stack is-wide">
    <p class="hint">${t("c-rows-text")}</p>
    <div class="table">
      <table class="lines">
        <thead><tr>${COLUMNS.map((column) => html`<th scope="col">${t(`c-column-${column}`)}</th>`)}<td /></tr></thead>
        <tbody>
          ${lines.map((_, at) => html`<tr>${COLUMNS.map((column) => cell(at, column))}<td>${lines.length > 1 && remove(at)}</td></tr>`)}
        </tbody>
      </table>
    </div>
    <p><button type="button" class="link" onClick=${() => set("plan/lines", [...lines, nextLine(lines[lines.length - 1])])}>
      ${t("c-add-line")}
    </button></p>
    <${Drawing} binding=${binding} />
  </div>`;
}

/** The rows as they are typed. One seat is a tab stop, and the arrow keys move between seats. @param {{binding: Binding}} props */
function Drawing({ binding: { form, set } }) {
  const { lines, marks } = form.plan;
  const [active, setActive] = useState(0);
  const { sections, levels } = layoutOf(lines, marks).layout;
  const rows = sections.flatMap((section) => section.rows.map((row) => ({ ...row, section: section.name })));
  const seats = rows.flatMap((row) => row.seats.map(([name, level, x, y, kind = ""]) => ({ row, name, level, x, y, kind })));
  if (seats.length === 0) return null;
  const { colors } = lookOf(levels.map((_, at) => -at));
  const half = seats.reduce((most, { x }) => Math.max(most, x), 8 * PITCH) + 2 * PITCH;
  const mark = (/** @type {number} */ at) => {
    const { row, name, kind } = seats[at];
    set("plan/marks", { ...marks, [seatKey(row.section, row.name, name)]: NEXT_KIND[kind] });
    setActive(at);
  };
  const onKeyDown = (/** @type {KeyboardEvent & {currentTarget: Element}} */ event) => {
    const width = seats[active]?.row.seats.length ?? 1;
    const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -width, ArrowDown: width, " ": 0, Enter: 0 }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    if (step === 0) mark(active);
    else /** @type {SVGElement | undefined} */ (event.currentTarget.querySelectorAll("[role=button]")[active + step])?.focus();
  };
  const drawn = seats.map(({ row, name, level, x, y, kind }, at) => {
    const label = [row.section, t("row", { row: row.name }), t("seat", { seat: name }), kind && t(`kind-${kind}`)]
      .filter(Boolean)
      .join(", ");
    return html`<g role="button" tabindex=${at === Math.min(active, seats.length - 1) ? 0 : -1} aria-label=${label} class=${kind}
      style=${{ color: colors[level] }} onClick=${() => mark(at)} onFocus=${() => setActive(at)}>
      <rect x=${x - 19} y=${y - 19} width="38" height="38" rx=${kind ? 0 : 19} />
    </g>`;
  });
  return html`<svg class="drawing" role="group" aria-label=${t("c-plan")} onKeyDown=${onKeyDown}
      viewBox="${-half} 0 ${2 * half} ${seats[seats.length - 1].y + ROW_PITCH}">
      <path d="M-220 20h440l-24 70h-392z" /><text x="0" y="55">${t("stage")}</text>
      ${sections.map(({ name, rows: [row] }) => row && html`<text x="0" y=${row.seats[0][3] - ROW_PITCH + 8}>${name}</text>`)}
      ${rows.map(({ name, seats: [[, , x, y]] }) => html`<text x=${x - PITCH} y=${y}>${name}</text>`)} ${drawn}
    </svg>
    <p class="hint">${t("c-drawing-text", { places: count(seats.length) })}</p>`;
}
