// The seats of an event: block and allocate them, change the capacity of standing areas, and
// see the waiting list.

import { count, shortDeadline } from "../../shared/format.js";
import { BLOCKED, FREE } from "../../shared/map/state.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { lentIn } from "../bundles/lent.js";
import { Loans } from "../bundles/loans.js";
import { usePages, useRead, write } from "../data.js";
import { Ask, ListEnd, reasonField, Section, Table } from "../parts.js";
import { Parser } from "../values.js";
import { Chosen, Picker, useStaffSale } from "./picker.js";
import { nameOf, useReservations } from "./reservations.js";

/** @import { Schema } from "../../types.js" */
/** @import { StaffSale } from "./picker.js" */
/** @typedef {Record<string, string>} Values */

const allocationField = () => ({
  name: "name",
  label: t("c-allocation-name"),
  hint: t("c-allocation-text"),
  required: true,
  wide: true,
});

/** @param {import("../event.js").TabProps} props */
export function Seats({ event, status }) {
  const { sale, error, load } = useStaffSale(event);
  if (!sale) return html`<${Failure} error=${error} retry=${load} />`;
  sale.selection.takesLent = true;
  return html`
    ${sale.model.count > 0 && html`
      <div class="with-side">
        <${Picker} sale=${sale} tool="rectangle" />
        <${Selected} sale=${sale} />
      </div>
    `}
    ${sale.model.areas.length > 0 && html`<${Areas} sale=${sale} />`}
    <${Loans} event=${event} />
    <${Waiting} event=${event} waiting=${status.waiting} />
  `;
}

/** @param {{sale: StaffSale}} props */
function Selected({ sale }) {
  const { selection, seats, event } = sale;
  /** @type {import("../data.js").Read<Schema<"ListOfAllocation">>} */
  const allocations = useRead(`/event/${event.id}/allocation`);
  const allocated = (allocations.data?.data ?? []).map(({ name, seats: own }) => ({
    name,
    seats: own.map(({ index }) => index).filter((seat) => selection.chosen.has(seat)),
  }));
  const reserved = useReservations(event.id, selection.chosen).touched;
  const isKept = new Set([
    ...allocated.flatMap((one) => one.seats),
    ...reserved.flatMap((one) => one.seats.map(({ index }) => index)),
  ]);
  const inState = (/** @type {number} */ state) =>
    [...selection.chosen].filter((seat) => seats.states[seat] === state && !isKept.has(seat));
  const free = inState(FREE);
  const blocked = inState(BLOCKED).filter((seat) => !selection.isLent(seat));
  const open = [...free, ...inState(BLOCKED).filter((seat) => selection.isLent(seat))];
  const send = (/** @type {string} */ route, /** @type {object} */ body) =>
    write("POST", `/event/${event.id}/${route}`, body).then(() => selection.clear());
  /**
   * @param {string} label
   * @param {string} route
   * @param {{seats: number[]} & Record<string, unknown>} body
   * @param {object[]} fields
   */
  const command = (label, route, body, fields) =>
    body.seats.length > 0 &&
    html`
      <${Ask}
        key=${body.action + route + body.name}
        label=${label}
        fields=${fields}
        send=${(/** @type {Values} */ values) => send(route, { ...body, ...values })}
      />
    `;
  return html`
    <div class="stack side-panel">
      <${Chosen} sale=${sale} />
      ${selection.chosen.size === 0 && html`<p class="soft">${t("c-select-text")}</p>`}
      ${reserved.map((one) => html`
        <a class="link" href="/console/e/${event.id}/sell/${one.id}">
          ${t("c-reserved-for", { name: nameOf(one) })}
        </a>
      `)}
      ${command(t("c-block", { count: open.length }), "block", { action: "block", seats: open }, [
        reasonField(),
      ])}
      ${command(
        t("c-allocate", { count: free.length }),
        "allocation",
        { action: "add", seats: free },
        [allocationField()],
      )}
      ${command(
        t("c-unblock", { count: blocked.length }),
        "block",
        { action: "unblock", seats: blocked },
        [reasonField()],
      )}
      ${allocated.map((one) =>
        command(
          t("c-release", { count: one.seats.length, name: one.name }),
          "allocation",
          { action: "remove", ...one },
          [],
        ),
      )}
      ${selection.chosen.size > 0 && html`
        <p>
          <button type="button" class="link" onClick=${() => selection.clear()}>
            ${t("c-clear")}
          </button>
        </p>
      `}
    </div>
  `;
}

/** @param {{sale: StaffSale}} props */
function Areas({ sale: { event, model, lent } }) {
  const hasLent = lent.some(({ areas }) => areas.length > 0);
  /** @type {import("../data.js").Read<Schema<"SeatMap">>} */
  const { data, error, reload } = useRead(`/event/${event.id}/seat`, 10_000);
  const rows = model.areas.map(({ name }, area) => {
    const {
      capacity = 0,
      sold = 0,
      available = 0,
    } = data?.counts.findLast(({ section }) => section === name) ?? {};
    const resize = (/** @type {Values} */ values) => {
      const parse = new Parser();
      return write(
        "PATCH",
        `/event/${event.id}/capacity`,
        parse.done({ area, capacity: parse.whole("capacity", values.capacity, true) }),
      );
    };
    const allocate = (/** @type {Values} */ values) => {
      const parse = new Parser();
      const areas = [{ area, quantity: parse.whole("quantity", values.quantity, true) }];
      return write(
        "POST",
        `/event/${event.id}/allocation`,
        parse.done({ name: values.name, action: "add", areas }),
      );
    };
    const number = { inputmode: "numeric", required: true, wide: true };
    const size = {
      ...number,
      name: "capacity",
      label: t("c-capacity"),
      hint: t(event.bundle ? "c-resize-bundle-text" : "c-resize-text"),
      defaultValue: String(capacity),
    };
    const buttons = html`
      <div class="actions">
        <${Ask}
          look="link"
          label=${t("c-resize")}
          submit=${t("c-save")}
          fields=${[size]}
          send=${resize}
        />
        <${Ask}
          look="link"
          label=${t("c-set-aside")}
          send=${allocate}
          fields=${[{ ...number, name: "quantity", label: t("c-places") }, allocationField()]}
        />
      </div>
    `;
    const figures = [capacity, sold, ...(hasLent ? [lentIn(lent, area)] : []), available];
    return [html`<b>${name}</b>`, ...figures.map(count), buttons];
  });
  const lentHead = hasLent ? [t("c-loan-lent")] : [];
  const head = [t("c-area"), t("c-places"), t("c-sold"), ...lentHead, t("c-available"), ""];
  const right = [1, 2, 3, 4, 5];
  return html`
    <${Section} title=${t("c-areas")} text=${t("c-areas-text")}>
      ${data && html`
        <${Table} label=${t("c-areas")} main=${0} head=${head} right=${right} rows=${rows} />
      `}
      <${Failure} error=${error} retry=${reload} />
    <//>
  `;
}

/** @param {{event: import("../../types.js").FullEvent, waiting: number}} props */
function Waiting({ event, waiting }) {
  /** @type {ReturnType<typeof usePages<Schema<"WaitingBuyer">>>} */
  const list = usePages(`/event/${event.id}/waitlist/entry`, 5000);
  const rows = (list.data?.data ?? []).map(
    ({ buyer, quantity, position, offered_until: until }) => [
      buyer.name,
      buyer.email,
      quantity,
      until
        ? html`
            <span class="good">${t("c-offered", { date: shortDeadline(until, event.time_zone) })}</span>
          `
        : t("c-position", { position: position ?? 0 }),
      html`
        <${Ask}
          key=${buyer.id}
          look="link"
          label=${t("c-remove")}
          title=${t("c-remove-waiting")}
          send=${() => write("DELETE", `/event/${event.id}/waitlist/entry/${buyer.id}`)}
        >
          <p>${t("c-remove-waiting-text", { name: buyer.email || t("c-no-name") })}</p>
        <//>
      `,
    ],
  );
  const head = [t("field-name"), t("field-email"), t("nav-tickets"), t("c-state"), ""];
  return html`
    <${Section} title=${t("c-waiting")} text=${t("c-waiting-text", { waiting })}>
      ${rows.length > 0 && html`
        <${Table} label=${t("c-waiting")} main=${0} head=${head} right=${[4]} rows=${rows} />
      `}
      <${ListEnd} list=${list} empty=${t("c-nobody-waits")} />
    <//>
  `;
}
