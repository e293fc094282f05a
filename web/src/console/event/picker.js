// The shop's live map for staff, who can select any seat: by a click, with a rectangle, or
// by its row and number.

import { lookOf, ownColors } from "../../shared/map/colors.js";
import { BLOCKED, FREE } from "../../shared/map/state.js";
import { Sale } from "../../shared/sale/sale.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";
import { MapCanvas, MapFoot } from "../../shared/sale/map.js";
import { numbersText, placesText, rowsOf, useRedraw } from "../../shared/sale/parts.js";
import { useLent } from "../bundles/lent.js";
import { Choices, Fields, Input } from "../parts.js";
import { Invalid, numbersIn } from "../values.js";

/** @import { MapInput } from "../../shared/map/input.js" */

/** The most seats that a message lists. */
const NAMED_SEATS_MAX = 60;

/** Stands in for a buyer's selection, without its limits and rules. */
class StaffSelection {
  /** @param {Sale} sale */
  constructor(sale) {
    this.sale = sale;
    /** @type {Set<number>} */
    this.chosen = new Set();
    /** @type {Map<number, number>} */
    this.areas = new Map();
    /**
     * The seats that bundles keep.
     * @type {Set<number>}
     */
    this.lent = new Set();
    /** Lent seats can be chosen to block them, but not to sell them. */
    this.takesLent = false;
  }

  /** @param {number} seat */
  isLent(seat) {
    return this.lent.has(seat) && this.sale.seats.states[seat] === BLOCKED;
  }

  /** @param {Sale["lent"]} lent */
  setLent(lent) {
    const before = this.lent;
    this.lent = new Set(lent.flatMap(({ seats }) => seats));
    this.sale.lent = lent;
    this.sale.kept.clear();
    const changed = [...before, ...this.lent].filter(
      (seat) => before.has(seat) !== this.lent.has(seat),
    );
    this.sale.notify(changed);
  }

  /** @param {number} seat */
  toggle(seat) {
    if (this.chosen.delete(seat)) this.sale.notify([]);
    else this.add([seat]);
  }

  /**
   * Seats that are held or sold are left out.
   * @param {number[]} seats
   */
  add(seats) {
    for (const seat of seats)
      if (
        this.isLent(seat) ? this.takesLent : [FREE, BLOCKED].includes(this.sale.seats.states[seat])
      )
        this.chosen.add(seat);
    this.sale.notify([]);
  }

  /**
   * @param {number} area
   * @param {number} quantity
   */
  setArea(area, quantity) {
    if (quantity > 0) this.areas.set(area, quantity);
    else this.areas.delete(area);
    this.sale.notify([]);
  }

  clear() {
    this.chosen.clear();
    this.areas.clear();
    this.sale.notify([]);
  }

  sawChanges() {}
}

/** @typedef {Sale & {selection: StaffSelection}} StaffSale */

/**
 * An event's seats, kept up to date.
 * @param {import("../../types.js").FullEvent} event
 * @param {import("../../shared/sale/exchange.js").OldTickets} [old] tickets that can move
 * @param {Sale["code"]} [code]
 */
export function useStaffSale(event, old, code) {
  const key = [event.id, old?.tickets.map(({ id, epoch }) => [id, epoch])].join();
  const [state, setState] = useState(/** @type {{sale?: StaffSale, error?: unknown}} */ ({}));
  const turn = useRef(0);
  const redraw = useRedraw();
  const load = () => {
    const mine = ++turn.current;
    setState({});
    Sale.load(api, event, old, code)
      .then((sale) => {
        sale.prices.isAtCounter = true;
        return { sale: Object.assign(sale, { selection: new StaffSelection(sale) }) };
      })
      .catch((error) => ({ error }))
      .then((result) => mine === turn.current && setState(result));
  };
  useLayoutEffect(load, [key, code]);
  useLayoutEffect(() => (state.sale?.listeners.add(redraw), state.sale?.watch()), [state.sale]);
  const lent = useLent(event);
  useLayoutEffect(() => lent && state.sale?.selection.setLent(lent), [state.sale, lent]);
  return { ...state, load };
}

/**
 * The seats in words, if they are few.
 * @param {{sale: StaffSale}} props
 */
export function Chosen({ sale: { model, selection } }) {
  const rows =
    selection.chosen.size <= 200
      ? rowsOf([...selection.chosen].map((seat) => model.place(seat)))
      : [];
  return html`
    <div role="status">
      <h2>${t("c-selected", { count: selection.chosen.size })}</h2>
      ${rows.length <= 6 && rows.map(({ section, text }) => html`<p>${section}, ${text}</p>`)}
    </div>
  `;
}

/** @param {{sale: StaffSale, tool?: string}} props `tool` is what dragging a mouse does at first */
export function Picker({ sale, tool: first = "move" }) {
  const control = useRef(/** @type {MapInput | null} */ (null));
  const [tool, setTool] = useState(matchMedia("(pointer: coarse)").matches ? "move" : first);
  const look = {
    ...lookOf(sale.amounts(), ownColors(sale.model.levels)),
    marksBlocked: true,
    isLent: (/** @type {number} */ seat) => sale.selection.isLent(seat),
  };
  const tools = ["move", "rectangle"].map((name) => [name, t(`c-tool-${name}`)]);
  return html`
    <div class="staff-map">
      <${Choices} label=${t("c-tool")} options=${tools} value=${tool} set=${setTool} />
      <div class="map-box">
        <${MapCanvas} sale=${sale} look=${look} control=${control} />
        ${tool === "rectangle" && html`<${Rectangle} sale=${sale} control=${control} />`}
      </div>
      <${MapFoot} sale=${sale} look=${look} control=${control} />
      <details class="fold">
        <summary><b>${t("c-by-number")}</b></summary>
        <${ByNumber} sale=${sale} control=${control} />
      </details>
    </div>
  `;
}

/**
 * Lies on the map, and selects the seats that a drag encloses.
 * @param {{sale: StaffSale, control: {current: MapInput | null}}} props
 */
function Rectangle({ sale: { model, selection }, control }) {
  const [drag, setDrag] = useState(/** @type {number[] | null} */ (null));
  const onPointerDown = (/** @type {PointerEvent & {currentTarget: Element}} */ event) => {
    event.currentTarget.setPointerCapture(event.pointerId);
    setDrag([event.offsetX, event.offsetY, event.offsetX, event.offsetY]);
  };
  const onPointerMove = (/** @type {PointerEvent} */ { offsetX, offsetY }) =>
    drag && setDrag([drag[0], drag[1], offsetX, offsetY]);
  const onPointerUp = (/** @type {PointerEvent} */ { offsetX, offsetY }) => {
    const view = control.current?.view;
    setDrag(null);
    if (!drag || !view) return;
    const [x0, y0] = view.toPlan(drag[0], drag[1]);
    const [x1, y1] = view.toPlan(offsetX, offsetY);
    if (Math.hypot(offsetX - drag[0], offsetY - drag[1]) < 6) {
      const seat = model.seatAt(x1, y1, model.pitch * 0.55);
      return seat >= 0 && selection.toggle(seat);
    }
    const isInside = (/** @type {number} */ seat) =>
      (model.x[seat] - x0) * (model.x[seat] - x1) <= 0 &&
      (model.y[seat] - y0) * (model.y[seat] - y1) <= 0;
    selection.add([...model.names.keys()].filter(isInside));
  };
  const [left, top, right, bottom] = drag
    ? [Math.min, Math.max].flatMap((pick) => [pick(drag[0], drag[2]), pick(drag[1], drag[3])])
    : [];
  return html`
    <div
      class="rectangle"
      onPointerDown=${onPointerDown}
      onPointerMove=${onPointerMove}
      onPointerUp=${onPointerUp}
      onPointerCancel=${() => setDrag(null)}
      onWheel=${(/** @type {WheelEvent} */ event) => control.current?.wheel(event)}
    >
      ${drag && html`
        <i
          style=${{
            left: `${left}px`,
            top: `${top}px`,
            width: `${right - left}px`,
            height: `${bottom - top}px`,
          }}
        />
      `}
    </div>
  `;
}

/** @param {{sale: StaffSale, control: {current: MapInput | null}}} props */
function ByNumber({ sale: { model, selection }, control }) {
  const [section, setSection] = useState(0);
  const rows = model.sections[section].rows.map((row) => [String(row), model.rows[row].name]);
  const select = async (/** @type {Record<string, string>} */ values) => {
    const { first, count } = values.row ? model.rows[Number(values.row)] : model.sections[section];
    const names = numbersIn(values.seats)?.map(String) ?? values.seats.split(/[,\s]+/);
    const seats = Array.from({ length: count }, (_, at) => first + at).filter(
      (seat) => !values.seats || names.includes(model.names[seat]),
    );
    selection.add(seats);
    const taken = seats.filter((seat) => !selection.chosen.has(seat));
    const found = new Set(seats.map((seat) => model.names[seat]));
    const unknown = values.seats ? names.filter((name) => name && !found.has(name)) : [];
    if (taken.length < seats.length) control.current?.showSeats(seats);
    const places = taken.map((seat) => model.place(seat));
    const left = [
      unknown.length > 0 && t("c-seats-unknown", { seats: numbersText(unknown) }),
      taken.length > NAMED_SEATS_MAX && t("c-seats-taken-many", { count: taken.length }),
      taken.length > 0 &&
        taken.length <= NAMED_SEATS_MAX &&
        t("c-seats-taken", { seats: placesText(places) }),
    ].filter(Boolean);
    const rest = taken.length < seats.length ? [t("c-seats-rest-selected")] : [];
    if (left.length > 0) throw new Invalid("seats", [...left, ...rest].join(" "));
  };
  const fields = [
    { name: "row", label: t("c-column-row"), options: [...rows, ["", t("c-all-rows")]] },
    { name: "seats", label: t("c-tab-seats"), hint: t("c-seats-example") },
  ];
  return html`
    <${Fields} submit=${t("c-select")} fields=${fields} send=${select}>
      <${Input}
        name="section"
        label=${t("c-column-section")}
        options=${model.sections.map(({ name }, at) => [String(at), name])}
        value=${String(section)}
        onChange=${(/** @type {any} */ event) => setSection(Number(event.target.value))}
      />
    <//>
  `;
}
