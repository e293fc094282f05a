// The seating plan of a new event: standing places, a table of rows and areas, a
// stored plan, or a file.

import { ApiError } from "../../shared/api.js";
import { count } from "../../shared/format.js";
import { inkOn, lookOf } from "../../shared/map/colors.js";
import { MapInput } from "../../shared/map/input.js";
import { SeatModel } from "../../shared/map/model.js";
import { SeatMap } from "../../shared/map/render.js";
import { SeatStates } from "../../shared/map/state.js";
import { View } from "../../shared/map/view.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure, useAction } from "../../shared/ui.js";
import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";
import { read, useRead, write } from "../data.js";
import { Choices, Drop, Problems } from "../parts.js";
import { Parser } from "../values.js";
import { levelPrices, levelsIn, planSource, storedPlan } from "./form.js";
import { tableOf } from "./reopen.js";
import { AREA, layoutOf, nextLine, OPTIONS, PITCH, ROW_PITCH, SEAT, seatKey } from "./rows.js";

/** @import { Layout } from "../../shared/map/model.js" */
/** @typedef {import("./binding.js").Binding<import("./form.js").EventForm>} Binding */

const COLUMNS = ["section", "side", "numbering", "row", "first", "last", "gaps", "level"];
const STANDING_COLUMNS = ["section", "side", "numbering", "places", "level"];
/** The kind that a click gives a seat, by its kind so far. */
const NEXT_KIND = /** @type {Record<string, string>} */ ({
  "": "accessible",
  accessible: "companion",
  companion: "",
});

/**
 * The colours that buyers will see. Until all prices are typed, the first level is the dearest.
 * @param {Binding["form"]} form
 */
export function lookOfForm(form) {
  const amounts = levelPrices(form, new Parser(form.currency));
  const ranks = amounts.includes(null) ? amounts.map((_, at) => -at) : amounts.map(Number);
  return lookOf(ranks, storedPlan(form.plan)?.colors ?? []);
}

/**
 * Uploads the plan that the form describes, unless that is done. A plan can never be deleted.
 * @param {Binding} binding
 */
export async function finishPlan({ newest, set }) {
  const { plan } = newest();
  const parse = new Parser();
  const source = parse.done(planSource(plan, parse));
  if (!source || storedPlan(plan)) return;
  const { id, warnings } = await api.post("/layout", source);
  set("plan/stored", { ...(await readPlan(id)), warnings, source: JSON.stringify(source) });
}

/**
 * Stores the seats of an event on its venue, if that has no plan or the organiser wants to replace
 * it. New and imported events then get them.
 * @param {Binding["form"]["plan"]} plan
 * @param {string} venue
 */
export async function storeOnVenue(plan, venue) {
  const id = storedPlan(plan)?.id;
  const { layout: own } = await read(`/venue/${venue}`);
  if (!id || id === own || plan.kind === "standing" || (own && !plan.replacesVenuePlan)) return;
  const layout = await read(`/layout/${id}`);
  if (layout.sections.length > 0 || layout.areas.length > 1)
    await write("POST", `/venue/${venue}/plan`, layout, { isQuiet: true });
}

/** @param {string} id */
async function readPlan(id) {
  /** @type {Layout} */
  const layout = await api.get(`/layout/${id}/compact`);
  return { id, ...levelsIn(layout) };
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
  const first = [form.plan.stored?.source === "kept" && "kept", venuePlan && "venue"].filter(
    Boolean,
  );
  const kinds = [...first, "standing", "rows", "file"].map((name) => [name, t(`c-plan-${name}`)]);
  const needsButton = !stored && kind === "rows";
  return html`
    <div class="fields" data-lasting>
      <${Choices} label=${t("c-plan")} options=${kinds} value=${kind} set=${choose} />
      ${kind === "standing" &&
        field("plan/capacity", "c-capacity", { inputmode: "numeric", hint: t("c-capacity-text") })}
      ${kind === "rows" && html`<${Rows} binding=${binding} />`}
      ${kind === "file" && html`<${PlanFile} binding=${binding} />`}
      ${needsButton && html`
        <p class="is-wide">
          <button type="button" class="button outline" aria-disabled=${isBusy} onClick=${finish}>
            ${t("c-use-plan")}
          </button>
        </p>
      `}
      ${error && html`<div class="is-wide"><${Failure} error=${error} /></div>`}
      ${stored && kind !== "standing" && kind !== "rows" && html`
        <${StoredPlan} key=${stored.id} id=${stored.id} binding=${binding} />
      `}
      ${venuePlan && kind !== "standing" && kind !== "venue" && stored?.id !== venuePlan &&
        field("plan/replacesVenuePlan", "c-plan-for-venue", { type: "checkbox" })}
      <${Problems} items=${stored?.warnings ?? []} />
    </div>
  `;
}

/**
 * @param {Binding} binding
 * @param {string} id
 */
export async function takeVenuePlan({ set }, id) {
  set("plan/stored", { ...(await readPlan(id)), source: "venue" });
}

/** @param {{binding: Binding}} props */
function PlanFile({ binding: { set } }) {
  const { isBusy, error, run } = useAction();
  const last = useRef(new Blob());
  const upload = (/** @type {Blob} */ file, query = "") =>
    run(async () => {
      last.current = new Blob([file], { type: "application/json" });
      const { id, warnings } = await api.post(`/layout${query}`, last.current).catch((error) => {
        throw error.code === "malformed_request" ? new Error(t("c-plan-not-json")) : error;
      });
      set("plan/stored", { ...(await readPlan(id)), warnings, source: "file" });
    });
  const { errors, fix } =
    error instanceof ApiError ? error.problem : /** @type {ApiError["problem"]} */ ({});
  return html`
    <${Drop}
      label=${t("c-drop-plan")}
      accept=".json,application/json"
      take=${upload}
      isBusy=${isBusy}
    />
    ${error && html`
      <div class="stack is-wide">
        <${Failure} error=${errors ? t("c-plan-refused") : error} />
        <${Problems} items=${errors ?? []} isError />
        ${fix && html`
          <p>
            <button type="button" class="button outline" onClick=${() => upload(last.current, fix)}>
              ${t("c-renumber")}
            </button>
          </p>
        `}
      </div>
    `}
  `;
}

/** @param {{id: string, binding: Binding}} props */
function StoredPlan({ id, binding: { form, newest, set, root } }) {
  const opening = useAction();
  const edit = async () => {
    const table = tableOf(await api.get(`/layout/${id}`));
    if (!table) throw new Error(t("c-plan-not-editable"));
    set("plan", { ...newest().plan, ...table, kind: "rows" });
    requestAnimationFrame(() =>
      root.current?.querySelector(".lines")?.querySelector("input")?.focus(),
    );
  };
  /** @type {import("../data.js").Read<Layout>} */
  const { data: layout, error, reload } = useRead(`/layout/${id}/compact`);
  const canvas = useRef(/** @type {HTMLCanvasElement | null} */ (null));
  const [places, setPlaces] = useState(0);
  const drawn = useRef(/** @type {SeatMap | null} */ (null));
  const look = lookOfForm(form);
  useLayoutEffect(() => drawn.current?.restyle(look), [look.colors.join()]);
  useLayoutEffect(() => {
    if (!layout || !canvas.current) return;
    const model = new SeatModel(layout);
    const seats = new SeatStates(model.section, model.sections.length);
    seats.replace(new Uint8Array(model.count), 0);
    const label = (/** @type {number} */ level) => ({
      level,
      text: model.levels[level]?.name ?? "",
    });
    const map = new SeatMap(canvas.current, model, seats, new View(model.box, model.pitch), look, {
      font: "Archivo, system-ui, sans-serif",
      focal: t("stage"),
      section: (section) => label(model.level[model.sections[section].first]),
      area: (area) => label(model.areas[area].level),
    });
    drawn.current = map;
    new MapInput(map, { click() {}, hover() {} });
    setPlaces(model.areas.reduce((sum, { capacity }) => sum + capacity, model.count));
    const observer = new ResizeObserver(() => map.resize());
    observer.observe(canvas.current);
    return () => observer.disconnect();
  }, [Boolean(layout)]);
  return html`
    <div class="is-wide">
      <div class="map-box">
        <canvas class="map" ref=${canvas} role="img" aria-label=${t("c-plan")} />
      </div>
      <p class="hint" role="status">
        ${places > 0 && t("c-plan-places", { places: count(places) })}
      </p>
      <button
        type="button"
        class="link"
        aria-disabled=${opening.isBusy}
        onClick=${() => opening.run(edit)}
      >
        ${t("c-edit-plan")}
      </button>
      <p class="hint">${t("c-edit-plan-text")}</p>
      <${Failure} error=${error ?? opening.error} retry=${error && reload} />
    </div>
  `;
}

/** @param {{binding: Binding}} props */
function Rows({ binding }) {
  const { form, set, props, errors } = binding;
  const { lines } = form.plan;
  const cell = (/** @type {number} */ at, /** @type {string} */ column) => {
    const path = `plan/lines/${at}/${column}`;
    const label = t("c-cell", { column: t(`c-column-${column}`), line: at + 1 });
    const input = {
      ...props(path),
      "aria-label": label,
      "aria-invalid": errors[path] && "true",
      "aria-describedby": errors[path] && path,
    };
    if (column === "places")
      return html`
        <td colspan="4">
          <input ...${input} inputmode="numeric" placeholder=${t("c-column-places")} />
        </td>
      `;
    const options = OPTIONS[column]?.map(
      (name) => html`<option value=${name}>${t(`c-${column}-${name}`)}</option>`,
    );
    return html`
      <td>
        ${options
          ? html`<select ...${input}>${options}</select>`
          : html`<input ...${input} autocomplete="off" />`}
      </td>
    `;
  };
  const add = (/** @type {number} */ at) =>
    set("plan/lines", lines.toSpliced(at + 1, 0, nextLine(lines[at])));
  const drawn = lines.map(({ numbering }, at) => {
    const columns = numbering === "standing" ? STANDING_COLUMNS : COLUMNS;
    const wrong = columns
      .map((column) => `plan/lines/${at}/${column}`)
      .filter((path) => errors[path]);
    return html`
      <tr>
        ${columns.map((column) => cell(at, column))}
        <td>
          <button
            type="button"
            aria-label=${t("c-insert-line", { line: at + 1 })}
            onClick=${() => add(at)}
          >
            +
          </button>
        </td>
        <td>
          <button
            type="button"
            aria-label=${t("c-remove-line", { line: at + 1 })}
            hidden=${lines.length === 1}
            onClick=${() => set("plan/lines", lines.toSpliced(at, 1))}
          >
            ×
          </button>
        </td>
      </tr>
      ${wrong.map((path) => html`
        <tr><td colspan="10"><p class="hint signal" id=${path}>${errors[path]}</p></td></tr>
      `)}
    `;
  });
  return html`
    <div class="stack is-wide">
      <p class="hint">${t("c-rows-text")}</p>
      <div class="table">
        <table class="lines">
          <thead>
            <tr>
              ${COLUMNS.map((column) => html`<th scope="col">${t(`c-column-${column}`)}</th>`)}
              <td />
              <td />
            </tr>
          </thead>
          <tbody>${drawn}</tbody>
        </table>
      </div>
      <p class="hint">${t("c-numbering-text")}<br />${t("c-side-text")}</p>
      <p>
        <button type="button" class="link" onClick=${() => add(lines.length - 1)}>
          ${t("c-add-line")}
        </button>
      </p>
      <${Drawing} binding=${binding} />
    </div>
  `;
}

/**
 * The rows as they are typed. One seat is a tab stop, and the arrow keys move between seats.
 * @param {{binding: Binding}} props
 */
function Drawing({ binding: { form, set } }) {
  const { lines, marks } = form.plan;
  const [active, setActive] = useState(0);
  const { sections, areas } = layoutOf(lines, marks).layout;
  const rows = sections.flatMap((section) =>
    section.rows.map((row) => ({ ...row, section: section.name })),
  );
  const seats = rows.flatMap((row) =>
    row.seats.map(([name, level, x, y, kind = ""]) => ({ row, name, level, x, y, kind })),
  );
  if (seats.length + areas.length === 0) return null;
  const { colors } = lookOfForm(form);
  const corners = [
    ...seats,
    ...areas.map(({ x, y }) => ({ x: Math.abs(x) + AREA.width / 2, y: y + AREA.depth / 2 })),
  ];
  const half = corners.reduce((most, { x }) => Math.max(most, Math.abs(x)), 8 * PITCH) + 2 * PITCH;
  const ink = (/** @type {number} */ level) => colors[level] && { fill: inkOn(colors[level]) };
  const mark = (/** @type {number} */ at) => {
    const { row, name, kind } = seats[at];
    set("plan/marks", { ...marks, [seatKey(row.section, row.name, name)]: NEXT_KIND[kind] });
    setActive(at);
  };
  const onKeyDown = (/** @type {KeyboardEvent & {currentTarget: Element}} */ event) => {
    const width = seats[active]?.row.seats.length ?? 1;
    const step = {
      ArrowLeft: -1,
      ArrowRight: 1,
      ArrowUp: -width,
      ArrowDown: width,
      " ": 0,
      Enter: 0,
    }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    if (step === 0) mark(active);
    else
      /** @type {SVGElement | undefined} */ (
        event.currentTarget.querySelectorAll("[role=button]")[active + step]
      )?.focus();
  };
  const drawn = seats.map(({ row, name, level, x, y, kind }, at) => {
    const label = [
      row.section,
      t("row", { row: row.name }),
      t("seat", { seat: name }),
      kind && t(`kind-${kind}`),
    ]
      .filter(Boolean)
      .join(", ");
    return html`
      <g
        role="button"
        tabindex=${at === Math.min(active, seats.length - 1) ? 0 : -1}
        aria-label=${label}
        class=${kind}
        style=${{ color: colors[level] }}
        onClick=${() => mark(at)}
        onFocus=${() => setActive(at)}
      >
        <rect x=${x - 19} y=${y - 19} width="38" height="38" rx=${kind ? 0 : 19} />
        <text x=${x} y=${y} style=${kind === "companion" ? undefined : ink(level)}>${name}</text>
      </g>
    `;
  });
  const standing = areas.map(
    ({ name, level, x, y }) => html`
      <rect
        x=${x - AREA.width / 2}
        y=${y - AREA.depth}
        width=${AREA.width}
        height=${2 * AREA.depth}
        fill=${colors[level]}
      />
      <text x=${x} y=${y} style=${ink(level)}>${name}</text>
    `,
  );
  const titles = sections.map(
    ({ name, rows: [{ seats: own }] }) => html`
      <text
        x=${(own[0][SEAT.x] + own[own.length - 1][SEAT.x]) / 2}
        y=${own[0][SEAT.y] - PITCH}
      >${name}</text>
    `,
  );
  return html`
    <svg
      class="drawing"
      role="group"
      aria-label=${t("c-plan")}
      onKeyDown=${onKeyDown}
      viewBox="${-half} 0 ${2 * half} ${corners.reduce((most, { y }) => Math.max(most, y), 0) +
        ROW_PITCH}"
    >
      <path d="M-220 20h440l-24 70h-392z" />
      <text x="0" y="55">${t("stage")}</text>
      ${titles} ${standing}
      ${rows.map(({ name, seats: [[, , x, y]] }) => html`
        <text x=${x - PITCH} y=${y}>${name}</text>
      `)}${" "}
      ${drawn}
    </svg>
    <p class="hint">
      ${t("c-drawing-text", {
        places: count(areas.reduce((sum, { capacity }) => sum + capacity, seats.length)),
      })}
    </p>
  `;
}
