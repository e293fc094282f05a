// The import of tickets that another system has sold: the file, its dry run, and the e-mails.

import { ApiError } from "../../shared/api.js";
import { count, money } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { refresh, useRead, write } from "../data.js";
import { Ask, Fields, Figures, Input, Problems, Section } from "../parts.js";
import {
  AssignColumns,
  ChooseList,
  columnsParameter,
  headingOptions,
  lackText,
  Refused,
  RowMessages,
  sendFile,
  useReading,
  withQuery,
} from "./file.js";
import { itemOf } from "./messages.js";

/** @import { FullEvent, OrderFile, Schema } from "../../types.js" */
/** @import { Read } from "../data.js" */
/** @import { Changed, Columns, ListFile } from "./file.js" */
/** @typedef {Schema<"OrderImport">} Result */
/** @typedef {Record<string, string | number | undefined>} Query */

const FIELDS = [
  ["order", "position", "status", "price", "currency", "quantity", "code", "old_code_hash"],
  ["email", "buyer", "name", "holder", "language", "product", "variation", "ticket_type"],
  ["section", "row", "seat", "add_on", "blocked"],
].flat();
const REQUIRED = ["order", "price"];
/** The value of a product that admits nobody. The others are the indexes of areas. */
const NOBODY = "nobody";

/** @param {{event: FullEvent}} props */
export function ImportOrders({ event }) {
  const [file, setFile] = useState(/** @type {ListFile | undefined} */ (undefined));
  const [done, setDone] = useState(/** @type {Result | null} */ (null));
  const take = (/** @type {ListFile} */ chosen) => (setDone(null), setFile(chosen));
  const finish = (/** @type {Result} */ result) => (
    setDone(result),
    announce(t("c-takeover-done"))
  );
  return html`
    <${Section} title=${t("c-takeover-import")} text=${t("c-takeover-import-text")}>
      <${ChooseList} file=${file} take=${take} />
      ${done && html`
        <p class="notice good">${t("c-takeover-done")}</p>
        <${Outcome} result=${done} />
      `}
      ${file && !done && html`
        <${Reading} key=${file.number} event=${event} file=${file} finish=${finish} />
      `}
    <//>
    <${MailEverybody} event=${event.id} />
  `;
}

/**
 * How the node reads the file: its columns, and the rows of this event.
 * @param {{event: FullEvent, file: ListFile, finish: (result: Result) => void}} props
 */
function Reading({ event, file, finish }) {
  const [columns, setColumns] = useState(/** @type {Columns} */ ({}));
  const [eventColumn, setEventColumn] = useState(/** @type {string | undefined} */ (undefined));
  const [chosen, setChosen] = useState(/** @type {string | undefined} */ (undefined));
  const query = { columns: columnsParameter(columns), event_column: eventColumn };
  /** @type {Read<OrderFile>} */
  const { data: list, error, isFresh, reload } = useReading(file, withQuery("/order-list", query));
  const failure = html`<${Refused} error=${error} retry=${reload} />`;
  if (!list)
    return error ? failure : html`<p class="soft" role="status">${t("c-list-reading")}</p>`;

  const { events } = list;
  const lacking = REQUIRED.filter((field) => !list.columns[field]);
  const at = events.length === 1 ? 0 : events.findIndex(({ value }) => value === chosen);
  const isComplete = lacking.length === 0 && (events.length === 0 || at >= 0);
  const rowsOfEvent = { event_column: list.event_column ?? 0, event_value: events[at]?.value };
  const headings = headingOptions(list.headings);
  const eventOptions = events.map(({ value, rows }, index) => [
    `${index}`,
    t("c-takeover-rows", { name: value || t("c-no-name"), count: rows }),
  ]);
  const chooseEvent = (/** @type {Changed} */ { currentTarget: { value } }) =>
    setChosen(value ? events[Number(value)].value : undefined);
  const chooseEventColumn = (/** @type {Changed} */ { currentTarget: { value } }) => (
    setEventColumn(value),
    setChosen(undefined)
  );
  return html`
    ${failure}
    ${lacking.length > 0 && html`<${Failure} error=${lackText(lacking)} />`}
    <${AssignColumns}
      fields=${FIELDS}
      options=${[["0", t("c-list-no-column")], ...headings]}
      columns=${{ ...list.columns, ...columns }}
      unset="0"
      isNeeded=${lacking.length > 0}
      set=${(/** @type {string} */ field, /** @type {string} */ value) =>
        setColumns({ ...columns, [field]: Number(value) })}
    >
      <${Input}
        name="event_column"
        label=${t("c-event")}
        options=${[["0", t("c-takeover-one-event")], ...headings]}
        value=${eventColumn ?? `${list.event_column ?? 0}`}
        onChange=${chooseEventColumn}
      />
    <//>
    ${events.length > 0 && html`
      <${Input}
        name="event_value"
        label=${t("c-takeover-event")}
        hint=${at < 0 && t("c-takeover-event-text")}
        options=${events.length > 1 ? [["", ""], ...eventOptions] : eventOptions}
        value=${at < 0 ? "" : `${at}`}
        onChange=${chooseEvent}
      />
    `}
    ${isComplete
      ? html`
          <${DryRun}
            event=${event}
            file=${file}
            query=${isFresh && !error ? { ...query, ...rowsOfEvent } : null}
            finish=${finish}
          />
        `
      : html`<${Problems} items=${list.warnings.map(itemOf)} />`}
  `;
}

/**
 * @param {{
 *   event: FullEvent,
 *   file: ListFile,
 *   query: Query | null,
 *   finish: (result: Result) => void,
 * }} props `query` is null while the columns are not known
 */
function DryRun({ event, file, query, finish }) {
  const [areas, setAreas] = useState(/** @type {Map<string, string | null>} */ (new Map()));
  const [hasChanged, setChanged] = useState(false);
  const [isImporting, setImporting] = useState(false);
  const products = areas.size > 0 ? JSON.stringify(Object.fromEntries(areas)) : undefined;
  const pathWith = (/** @type {Query} */ more) =>
    withQuery(`/event/${event.id}/order/import`, { ...query, products, ...more });
  /** @type {Read<Result>} */
  const { data, error, isFresh, reload } = useReading(file, query && pathWith({}));
  const send = async (/** @type {Record<string, string>} */ values) => {
    const missing = values.void_missing ? data?.missing_count : undefined;
    setImporting(true);
    try {
      finish(await sendFile(file, pathWith({ dry_run: "false", void_missing: missing })));
    } catch (failure) {
      const isConflict = failure instanceof ApiError && failure.code === "wrong_state";
      if (!missing || !isConflict) throw failure;
      setChanged(true);
      reload();
    } finally {
      setImporting(false);
      refresh();
    }
  };
  const voiding = !!data?.missing_count && {
    name: "void_missing",
    type: "checkbox",
    label: t("c-takeover-void", { count: data.missing_count }),
    hint: t("c-takeover-void-text"),
  };
  return html`
    ${data && data.products.length > 0 && html`
      <${Products} event=${event} products=${data.products} areas=${areas} set=${setAreas} />
    `}
    <${Refused} error=${error} retry=${reload} />
    <p class="soft" role="status">
      ${isFresh ? !error && !isImporting && t("c-takeover-dry-run") : query && t("c-list-reading")}
    </p>
    ${data && isFresh && !error && html`
      <${Outcome} result=${data} />
      <${Missing} result=${data} />
      <${Failure} error=${hasChanged && t("c-takeover-changed-meanwhile")} />
      <${Fields} look="button" submit=${t("c-takeover-send")} fields=${[voiding]} send=${send} />
      <p class="soft" role="status">${isImporting && t("c-takeover-importing")}</p>
    `}
  `;
}

/**
 * Asks where the tickets without a seat admit.
 * @param {{
 *   event: FullEvent,
 *   products: Result["products"],
 *   areas: Map<string, string | null>,
 *   set: (areas: Map<string, string | null>) => void,
 * }} props `areas` has the choices of staff, with null for a product that admits nobody
 */
function Products({ event, products, areas, set }) {
  /** @type {Read<Schema<"CompactLayout">>} */
  const { data: layout, error, reload } = useRead(`/layout/${event.layout}/compact`);
  if (!layout) return html`<${Failure} error=${error} retry=${reload} />`;
  const names = (layout.areas ?? []).map(({ name }) => name);
  const options = [...names.map((name, at) => [`${at}`, name]), [NOBODY, t("c-takeover-nobody")]];
  const select = (/** @type {Result["products"][0]} */ { name, rows, ...read }) => {
    const area = areas.has(name) ? areas.get(name) : read.admits_nobody ? null : read.area;
    const isOpen = area === undefined;
    const onChange = (/** @type {Changed} */ { currentTarget: { value } }) =>
      value && set(new Map(areas).set(name, value === NOBODY ? null : names[Number(value)]));
    return html`
      <${Input}
        key=${name}
        label=${t("c-takeover-rows", { name: name || t("c-takeover-no-product"), count: rows })}
        error=${isOpen && t("c-takeover-choose-area")}
        options=${isOpen ? [["", ""], ...options] : options}
        value=${isOpen ? "" : area === null ? NOBODY : `${names.indexOf(area)}`}
        onChange=${onChange}
      />
    `;
  };
  return html`
    <h3>${t("c-takeover-products")}</h3>
    <div class="fields assigned">${products.map(select)}</div>
  `;
}

/**
 * What an import has done, or would do.
 * @param {{result: Result}} props
 */
function Outcome({ result }) {
  const { added, orders, reserved, released, skipped_count: skipped } = result;
  const paid = money(result.paid, { exact: true });
  const figures = [
    [
      t("c-takeover-added"),
      count(added),
      added > 0 && t("c-takeover-added-note", { orders, paid }),
    ],
    [
      t("c-takeover-changed"),
      count(result.changed),
      t("c-takeover-unchanged", { count: result.unchanged }),
    ],
    [t("c-takeover-voided"), count(result.voided)],
    [
      t("c-takeover-reserved"),
      count(reserved),
      released > 0
        ? t("c-takeover-released", { count: released })
        : reserved > 0 && t("c-takeover-pending"),
    ],
  ];
  return html`
    <${Figures} items=${figures} />
    <${RowMessages}
      title=${t("c-takeover-skipped", { count: skipped })}
      entries=${result.skipped}
      total=${skipped}
    />
    <${RowMessages}
      title=${t("c-takeover-warnings", { count: result.warning_count })}
      entries=${result.warnings}
      total=${result.warning_count}
    />
  `;
}

const missingItem = (/** @type {Result["missing"][0]} */ { order, position, place }) => html`
  <li>
    ${position === undefined
      ? t("c-takeover-missing-pending", { order, place })
      : t("c-takeover-missing-ticket", { order, position: `${position}`, place })}
  </li>
`;

/** @param {{result: Result}} props */
function Missing({ result: { missing, missing_count: total } }) {
  if (total === 0) return null;
  return html`
    <h3>${t("c-takeover-missing", { count: total })}</h3>
    <p>${t("c-takeover-missing-text")}</p>
    <ul class="problems notice" tabindex="0">${missing.map(missingItem)}</ul>
    ${total > missing.length && html`
      <p class="hint">${t("c-list-first", { count: missing.length })}</p>
    `}
  `;
}

/** @param {{event: string}} props */
function MailEverybody({ event }) {
  const path = `/event/${event}/order/import/mail`;
  /** @type {Read<Schema<"ImportMail">>} */
  const { data, error, reload } = useRead(path);
  const [sent, setSent] = useState(/** @type {Schema<"ImportMail"> | null} */ (null));
  const { recipients = 0, without_address: unreachable = 0 } = data ?? {};
  if (recipients + unreachable === 0 && !error) return null;
  const send = async () => setSent(await write("POST", path));
  return html`
    <${Section} title=${t("c-takeover-mail-title")} text=${t("c-takeover-mail-text")}>
      <${Failure} error=${error} retry=${reload} />
      ${sent && html`
        <p class="notice good">${t("c-takeover-mailed", { count: sent.recipients })}</p>
      `}
      ${unreachable > 0 && html`<p>${t("c-takeover-unreachable", { count: unreachable })}</p>`}
      ${recipients > 0 && html`
        <div class="actions">
          <${Ask}
            label=${t("c-takeover-mail")}
            submit=${t("c-takeover-mail-send", { count: recipients })}
            send=${send}
          >
            <p>${t("c-takeover-mail-confirm", { count: recipients })}</p>
          <//>
        </div>
      `}
    <//>
  `;
}
