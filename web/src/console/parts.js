// What the pages of the console are made of: headings, tables, figures, fields and forms.

import { ApiError, explainField } from "../shared/api.js";
import { isOver, money, saleState } from "../shared/format.js";
import { Input } from "../shared/input.js";
import { api, useTitle } from "../shared/shop.js";
import { hasText, t } from "../shared/texts.js";
import { announce, Dialog, Failure, messageOf, useAction } from "../shared/ui.js";
import { html, useId, useLayoutEffect, useRef, useState } from "../vendor/preact.js";
import { Invalid, moneyOf } from "./values.js";
import { timeZones } from "./standards.js";

/** @import { Schema } from "../types.js" */
/** @import { ComponentChildren } from "../vendor/preact.js" */
/** @typedef {import("../shared/input.js").FieldSpec} FieldSpec */
/** @typedef {Record<string, string>} Values */

export { Input };

/**
 * An amount with all its decimals.
 * @param {number} amount
 * @param {string} currency
 */
export const sum = (amount, currency) => money(moneyOf(amount, currency), { exact: true });

/**
 * The hint of a field, with each text on a line of its own; false if all are empty.
 * @param {unknown[]} texts
 */
export function hintOf(...texts) {
  const lines = texts.filter(Boolean);
  return lines.length > 0 && lines.map((text, at) => [at > 0 && html`<br />`, text]);
}

/** @param {{title: string, children?: ComponentChildren}} props */
export function Head({ title, children }) {
  useTitle(title);
  return html`<div class="head"><h1>${title}</h1><div class="actions">${children}</div></div>`;
}

/**
 * An explanation on the left, and its controls on the right.
 * @param {{title: string, text?: string, id?: string, children?: unknown}} props
 */
export const Section = ({ title, text, id, children }) => html`
  <section class="split" id=${id}>
    <div><h2>${title}</h2>${text && html`<p class="soft">${text}</p>`}</div>
    <div class="stack">${children}</div>
  </section>
`;

/**
 * `right` lists the columns with numbers. On phones, a table with a `main` column becomes a list,
 * so that nothing is out of sight.
 * @param {{
 *   label: string,
 *   head: string[],
 *   rows: unknown[][],
 *   right?: number[],
 *   main?: number,
 * }} props
 */
export function Table({ label, head, rows, right = [], main }) {
  const align = (/** @type {number} */ column) => (right.includes(column) ? "number" : undefined);
  const title = (/** @type {string} */ text) =>
    text || html`<span class="hidden">${t("c-actions")}</span>`;
  const cell = (/** @type {unknown} */ content, /** @type {number} */ column) => html`
    <td
      class=${column === main ? "main" : align(column)}
      data-label=${align(column) && head[column]}
    >
      ${content}
    </td>
  `;
  return html`
    <div
      class=${main === undefined ? "table" : "table is-list"}
      role="group"
      tabindex="0"
      aria-label=${label}
    >
      <table>
        <thead>
          <tr>
            ${head.map((text, column) => html`
              <th scope="col" class=${align(column)}>${title(text)}</th>
            `)}
          </tr>
        </thead>
        <tbody>${rows.map((cells) => html`<tr>${cells.map(cell)}</tr>`)}</tbody>
      </table>
    </div>
  `;
}

/**
 * What follows a list: its error, a text if it is empty, or a button for more.
 * @param {{list: any, empty?: string}} props `list` is from `useList`, `usePages` or `useRead`
 */
export const ListEnd = ({ list, empty }) => html`
  <${Failure} error=${list.error} retry=${list.reload} />
  ${empty && (list.data?.data ?? list.data)?.length === 0 && html`<p class="soft">${empty}</p>`}
  ${list.data?.has_more && html`
    <p><button type="button" class="link" onClick=${list.more}>${t("show-more")}</button></p>
  `}
`;

/**
 * @param {{items: (string | false | undefined)[][]}} props each has a label, a value,
 *   and any notes
 */
export const Figures = ({ items }) => html`
  <dl class="key-figures">
    ${items.map(([label, value, ...notes]) => html`
      <div>
        <dt>${label}</dt>
        <dd class="headline">${value}</dd>
        ${notes.map((note) => note && html`<dd>${note}</dd>`)}
      </div>
    `)}
  </dl>
`;

/**
 * The state of an event in one word.
 * @param {Omit<Schema<"Event">, "venue" | "performers">} event
 */
export function stateOf(event) {
  if (event.state === "draft" || event.state === "cancelled") return event.state;
  if (isOver(event, api.now())) return "over";
  const state = saleState(event, api.now()) ?? "published";
  if (state !== "on_sale" || event.sale?.available !== 0 || event.sale.held > 0) return state;
  return event.sale.lent ? "lent" : "sold_out";
}

/** @param {{event: Schema<"Event">}} props */
export const State = ({ event }) => html`
  <span class="state is-${stateOf(event)}">${t(`c-state-${stateOf(event)}`)}</span>
`;

/**
 * One of a few choices, side by side.
 * @param {{label: string, options: string[][], value: string, set: (value: string) => void}} props
 */
export function Choices({ label, options, value, set }) {
  const name = useId();
  return html`
    <div class="choices is-wide" role="radiogroup" aria-label=${label}>
      ${options.map(([own, text]) => html`
        <label>
          <input type="radio" name=${name} checked=${own === value} onChange=${() => set(own)} />
          <span>${text}</span>
        </label>
      `)}
    </div>
  `;
}

/**
 * A place to drop or choose a file.
 * @param {{label: string, accept: string, take: (file: File) => void, isBusy?: boolean}} props
 */
export function Drop({ label, accept, take, isBusy }) {
  const [isOver, setOver] = useState(false);
  const onChange = (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget: input }) => {
    if (input.files?.[0]) take(input.files[0]);
    input.value = "";
  };
  const onDrop = (/** @type {DragEvent} */ event) => {
    event.preventDefault();
    setOver(false);
    if (event.dataTransfer?.files[0]) take(event.dataTransfer.files[0]);
  };
  const onDragOver = (/** @type {Event} */ event) => (event.preventDefault(), setOver(true));
  return html`
    <label
      class="drop is-wide ${isOver ? "is-over" : ""}"
      onDrop=${onDrop}
      onDragOver=${onDragOver}
      onDragLeave=${() => setOver(false)}
    >
      <input class="hidden" type="file" accept=${accept} onChange=${onChange} />
      <span>
        ${isBusy
          ? t("c-uploading")
          : html`${label} <span class="link">${t("c-choose-file")}</span>`}
      </span>
    </label>
  `;
}

/**
 * The problems of a file, each with its place.
 * @param {{items: {pointer?: string, detail?: string}[], isError?: boolean}} props
 */
export const Problems = ({ items, isError }) =>
  items.length > 0 &&
  html`
    <ul class="problems notice is-wide ${isError ? "error" : ""}" tabindex="0">
      ${items.map(({ pointer, detail }) => html`
        <li>${sentence(detail)} ${pointer && html`<code>${pointer}</code>`}</li>
      `)}
    </ul>
  `;

const sentence = (text = "") =>
  text.replace(/^./, (first) => first.toUpperCase()).replace(/[^.!?]$/, "$&.");

/**
 * The message of a failed request, for staff. Where they have no text of their own, it is the one
 * for fans.
 * @param {unknown} error
 */
export function reasonOf(error) {
  if (!(error instanceof ApiError)) return messageOf(error);
  const { code, problem, action } = error;
  const ofFields = [...new Set(Object.values(fieldErrors(error)))].join(" ");
  if (ofFields) return ofFields;
  // Only the request tells what a conflict without a reason is about.
  const ids = [`c-error-${code}-${problem.reason ?? action}`, `error-${code}-${problem.reason}`];
  const known = [...ids, `c-error-${code}`].find(hasText);
  return known ? t(known) : error.message;
}

/**
 * The messages of an error by the path of their field, such as `refunds/who`.
 * @param {unknown} error
 * @returns {Values}
 */
export function fieldErrors(error) {
  if (error instanceof Invalid) return { [error.field]: error.message };
  if (!(error instanceof ApiError)) return {};
  /** @type {Schema<"FieldError">[]} */
  const listed = error.problem.errors ?? (error.problem.pointer ? [error.problem] : []);
  const text = (/** @type {Schema<"FieldError">} */ one) =>
    hasText(`c-invalid-${one.code}`) ? t(`c-invalid-${one.code}`) : explainField(one, true);
  return Object.fromEntries(listed.map((one) => [one.pointer.slice(1), text(one)]));
}

/**
 * A button that runs one request at a time, and shows why it failed.
 * @param {{run: () => unknown, look?: string, children?: unknown}} props
 */
export function Action({ run, look = "button outline", children }) {
  const action = useAction();
  return html`
    <button
      type="button"
      class=${look}
      aria-disabled=${action.isBusy}
      onClick=${() => action.run(run)}
    >
      ${children}
    </button>
    <${Failure} error=${action.error && reasonOf(action.error)} />
  `;
}

/**
 * A form whose errors appear at their fields. If `send` returns a text, the form shows it.
 * @param {{
 *   fields?: (FieldSpec | false)[],
 *   submit: string,
 *   send: (values: Values, data: FormData) => Promise<unknown>,
 *   look?: string,
 *   clears?: boolean,
 *   children?: ComponentChildren,
 *   after?: unknown,
 * }} props `clears` empties it after a success; `after` follows the fields
 */
export function Fields({
  fields = [],
  submit,
  send,
  look = "button outline",
  clears,
  children,
  after,
}) {
  const { isBusy, error, run } = useAction();
  const [said, setSaid] = useState("");
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  useLayoutEffect(
    () =>
      /** @type {HTMLElement | null | undefined} */ (
        form.current?.querySelector("[aria-invalid]")
      )?.focus(),
    [error],
  );
  const onSubmit = (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget);
    run(async () => {
      setSaid("");
      const text = await send(
        Object.fromEntries([...data].map(([name, value]) => [name, String(value).trim()])),
        data,
      );
      if (clears) form.current?.reset();
      if (typeof text === "string") (setSaid(text), announce(text));
    });
  };
  const shown = fields.filter((field) => field !== false);
  const errors = fieldErrors(error);
  const isAtField =
    Object.keys(errors).length > 0 &&
    Object.keys(errors).every((name) => shown.some((field) => field.name === name));
  return html`
    <form class="form" ref=${form} onSubmit=${onSubmit}>
      ${children}
      ${shown.length > 0 && html`
        <div class="fields">
          ${shown.map((field) => html`
            <${Input} key=${field.name} error=${errors[field.name]} ...${field} />
          `)}
        </div>
      `}
      ${after}
      <${Failure} error=${error && !isAtField && reasonOf(error)} />
      <div class="actions">
        <button class=${look} aria-disabled=${isBusy}>${submit}</button>
        ${said && html`<p class="good">${said}</p>`}
      </div>
    </form>
  `;
}

/**
 * A button that opens a dialog. `draw` gets the function that closes it.
 * @param {{
 *   label: string,
 *   title?: string,
 *   look?: string,
 *   draw: (close: () => void) => unknown,
 * }} props
 */
export function Opens({ label, title = label, look = "button outline", draw }) {
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  return html`
    <button type="button" class=${look} onClick=${() => setOpen(true)}>${label}</button>
    ${isOpen && html`<${Dialog} title=${title} close=${close}>${draw(close)}<//>`}
  `;
}

/**
 * A button that opens a form in a dialog, which closes after a success.
 * @param {Omit<Parameters<typeof Fields>[0], "submit"> & {
 *   label: string,
 *   title?: string,
 *   submit?: string,
 * }} props
 */
export function Ask({ label, title, look, submit = label, send, ...form }) {
  const draw = (/** @type {() => void} */ close) => {
    const sendAndClose = async (/** @type {Values} */ values, /** @type {FormData} */ data) => {
      await send(values, data);
      close();
      announce(t("command-done"));
    };
    return html`<${Fields} look="button" submit=${submit} send=${sendAndClose} ...${form} />`;
  };
  return html`<${Opens} label=${label} title=${title} look=${look} draw=${draw} />`;
}

/**
 * The field for the reason of a change.
 * @returns {FieldSpec}
 */
export const reasonField = () => ({
  name: "reason",
  label: t("input-reason"),
  required: true,
  maxlength: 255,
  wide: true,
});

/** @param {string} current */
export const zoneOptions = (current) =>
  [...new Set([current, ...timeZones()])].sort().map((zone) => [zone]);

export const ownZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/**
 * A read-only field with a button that copies it.
 * @param {{field: object, value: string, submit: string, done: string, look?: string}} props
 */
export function Copy({ field, value, submit, done, look = "button" }) {
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(value);
    } catch {
      throw new Error(t("c-link-not-copied"));
    }
    return done;
  };
  const onFocus = (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) =>
    currentTarget.select();
  const fields = [{ ...field, value, onFocus, readonly: true, wide: true }];
  return html`<${Fields} look=${look} submit=${submit} fields=${fields} send=${copy} />`;
}
