// A list that the node reads: sends it after each choice, and lets staff assign its columns.

import { api } from "../../shared/shop.js";
import { hasText, t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { Drop, Input, Problems, reasonOf } from "../parts.js";
import { itemOf, messagesIn } from "./messages.js";
import { ChooseSheet, LIST_ENDINGS, notingSheets } from "./sheets.js";

/** @import { OrderFile, Schema } from "../../types.js" */
/** @import { Sheets } from "./sheets.js" */
/**
 * @typedef {{
 *   name: string,
 *   body: Blob,
 *   number: number,
 *   sheet?: string,
 *   report?: (sheets: Sheets) => void,
 * }} ListFile `number` counts the choices of files and sheets
 */
/** @typedef {Record<string, number>} Columns by their fields, from 1; 0 is no column */
/** @typedef {{currentTarget: HTMLInputElement}} Changed */

/** Arrow keys change a select at each step. The file is sent after a pause, in milliseconds. */
const CHOOSING_PAUSE = 200;

/**
 * @param {string} path
 * @param {Record<string, string | number | undefined>} parameters
 */
export function withQuery(path, parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
  const query = String(new URLSearchParams(given.map(([name, value]) => [name, `${value}`])));
  return query ? `${path}?${query}` : path;
}

/** @param {Columns} columns */
export const columnsParameter = (columns) =>
  Object.entries(columns)
    .map((pair) => pair.join(":"))
    .join() || undefined;

/**
 * @param {ListFile} file
 * @param {string} path
 */
export function sendFile({ body, sheet, report }, path) {
  const ofSheet = sheet ? `${path.includes("?") ? "&" : "?"}${new URLSearchParams({ sheet })}` : "";
  return notingSheets(api.request("POST", path + ofSheet, { body }), report);
}

/**
 * The response to a request that stores nothing. The last one stays while the next is under way,
 * so that its controls keep the focus.
 * @template T
 * @param {ListFile} file
 * @param {string | null} path null sends nothing
 * @returns {import("../data.js").Read<T>} `isFresh` if `data` or `error` is about `path`
 */
export function useReading(file, path) {
  const [turn, setTurn] = useState(0);
  const key = `${turn} ${path}`;
  const [result, setResult] = useState(
    /** @type {{key?: string, data?: T, error?: unknown}} */ ({}),
  );
  useEffect(() => {
    if (path === null) return;
    let isCurrent = true;
    const send = () =>
      sendFile(file, path).then(
        (data) => isCurrent && setResult({ key, data }),
        (error) => isCurrent && setResult(({ data }) => ({ key, data, error })),
      );
    const timer = setTimeout(send, result.key ? CHOOSING_PAUSE : 0);
    return () => ((isCurrent = false), clearTimeout(timer));
  }, [key]);
  const isFresh = result.key === key;
  const reload = () => setTurn((last) => last + 1);
  return { data: result.data, error: isFresh ? result.error : undefined, isFresh, reload };
}

/**
 * Keeps a copy of the chosen file, so that the import gets the bytes that were checked.
 * @param {{file?: ListFile, take: (file: ListFile) => void}} props
 */
export function ChooseList({ file, take }) {
  const [hasFailed, setFailed] = useState(false);
  // A late response about the previous file names other sheets.
  const [found, setFound] = useState(/** @type {{body?: Blob, sheets?: Sheets}} */ ({}));
  const number = (file?.number ?? 0) + 1;
  const copy = async (/** @type {File} */ chosen) => {
    const bytes = await chosen.arrayBuffer().catch(() => null);
    setFailed(!bytes);
    if (!bytes) return;
    const body = new Blob([bytes], { type: "text/csv" });
    take({ name: chosen.name, body, number, report: (sheets) => setFound({ body, sheets }) });
  };
  return html`
    <${Drop} label=${file?.name ?? t("c-drop-csv")} accept=${LIST_ENDINGS} take=${copy} />
    ${file && found.body === file.body && html`
      <${ChooseSheet}
        sheets=${found.sheets}
        chosen=${file.sheet}
        choose=${(/** @type {string} */ sheet) => take({ ...file, sheet, number })}
      />
    `}
    <${Failure} error=${hasFailed && t("c-list-unreadable")} />
  `;
}

/** @param {string[]} fields */
export const lackText = (fields) =>
  t("c-list-lacks", {
    fields: fields
      .map((one) => (hasText(`c-list-field-${one}`) ? t(`c-list-field-${one}`) : one))
      .join(", "),
  });

/**
 * Why a list was refused as a whole.
 * @param {{error: unknown, retry: () => void}} props
 */
export function Refused({ error, retry }) {
  const items = messagesIn(error).map((message) =>
    message.reason === "missing_columns"
      ? { detail: lackText(message.other.split(", ")) }
      : itemOf(message),
  );
  if (items.length > 0) return html`<div role="alert"><${Problems} items=${items} isError /></div>`;
  const isTooLarge = /** @type {{status?: number} | undefined} */ (error)?.status === 413;
  if (isTooLarge) return html`<${Failure} error=${t("c-file-too_large")} />`;
  return html`<${Failure} error=${error && reasonOf(error)} retry=${retry} />`;
}

/** The most characters of an example. A code can be long. */
const EXAMPLE_CHARS_MAX = 24;

/** @param {OrderFile["headings"]} headings */
export const headingOptions = (headings) =>
  headings.map(({ heading, example }, at) => {
    const name = heading || t("c-list-column", { number: at + 1 });
    const letters = [...example];
    const short = letters.slice(0, EXAMPLE_CHARS_MAX).join("");
    const shown = letters.length > EXAMPLE_CHARS_MAX ? `${short}…` : short;
    return [`${at + 1}`, shown ? `${name} (${shown})` : name];
  });

/**
 * A select for each field. It opens when it is needed, and then stays open.
 * @param {{
 *   fields: string[],
 *   options: string[][],
 *   columns: Columns,
 *   unset: string,
 *   isNeeded: boolean,
 *   set: (field: string, value: string) => void,
 *   children?: unknown,
 * }} props `unset` is the value of a field that `columns` lacks
 */
export function AssignColumns({ fields, options, columns, unset, isNeeded, set, children }) {
  const [wasNeeded, setNeeded] = useState(isNeeded);
  useEffect(() => void (isNeeded && setNeeded(true)), [isNeeded]);
  const select = (/** @type {string} */ field) => html`
    <${Input}
      key=${field}
      name="columns/${field}"
      label=${t(`c-list-field-${field}`)}
      options=${options}
      value=${`${columns[field] ?? unset}`}
      onChange=${(/** @type {Changed} */ { currentTarget }) => set(field, currentTarget.value)}
    />
  `;
  return html`
    <details class="fold" open=${wasNeeded}>
      <summary><b>${t("c-list-assign")}</b></summary>
      <div class="fields assigned">${fields.map(select)}${children}</div>
    </details>
  `;
}

/**
 * Messages about rows. The rarest reasons come first, so that hundreds of cancelled rows do not
 * hide them.
 * @param {{
 *   title: string,
 *   entries: {message: Schema<"FileMessage">, order?: string}[],
 *   total: number,
 * }} props `total` also counts those that the node left out
 */
export function RowMessages({ title, entries, total }) {
  if (total === 0) return null;
  /** @type {Map<string, typeof entries>} */
  const groups = new Map();
  for (const entry of entries) {
    const { reason } = entry.message;
    groups.set(reason, [...(groups.get(reason) ?? []), entry]);
  }
  const sorted = [...groups.values()].toSorted((a, b) => a.length - b.length).flat();
  const items = sorted.map(({ message, order }) => {
    const { pointer, detail } = itemOf(message);
    const parts = [order && t("c-list-order", { order }), pointer];
    return { detail, pointer: parts.filter(Boolean).join(", ") };
  });
  return html`
    <h3>${title}</h3>
    <${Problems} items=${items} />
    ${total > items.length && html`
      <p class="hint">${t("c-list-first", { count: items.length })}</p>
    `}
  `;
}
