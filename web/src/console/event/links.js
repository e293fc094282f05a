// The links that carry a code: one for a shared code, and one for each member of a personal code.

import { api } from "../../shared/shop.js";
import { language, t } from "../../shared/texts.js";
import { download } from "../../shared/ui.js";
import { html, useEffect, useState } from "../../vendor/preact.js";
import { XLSX } from "../export.js";
import { itemOf, messagesIn } from "../import/messages.js";
import { ChooseSheet, LIST_ENDINGS, notingSheets } from "../import/sheets.js";
import { Action, Copy, Drop, Fields, Input, Problems } from "../parts.js";
import { Invalid } from "../values.js";

/** @import { Schema } from "../../types.js" */
/** @typedef {{currentTarget: HTMLInputElement}} Typed */
/**
 * @typedef {{text: string, file?: File, sheet?: string, first_row?: string, column?: string}} Form
 *   a file replaces the text
 */
/** @import { Sheets } from "../import/sheets.js" */

/** How long typing must pause before the node reads the list, in milliseconds. */
const TYPING_PAUSE = 300;

/** @param {{event: string, code: string}} props */
export function SharedLink({ event, code }) {
  const value = `${location.origin}/e/${event}#${new URLSearchParams({ code })}`;
  const field = { name: "link", label: t("c-code-link"), hint: t("c-code-link-text") };
  return html`
    <${Copy} field=${field} value=${value} submit=${t("c-link-copy")} done=${t("c-link-copied")} />
  `;
}

/**
 * Sends the list to the node, which reads it.
 * @param {string} path
 * @param {Form} form
 * @param {Record<string, string>} [query]
 * @param {string} [accept]
 */
function sendList(path, { text, file, sheet, first_row }, query, accept) {
  const chosen = { ...(sheet && { sheet }), ...(first_row && { first_row }) };
  const parameters = new URLSearchParams({ ...query, ...chosen });
  const body = new Blob([file ?? text], { type: "text/csv" });
  return api.request("POST", `${path}?${parameters}`, { body, accept });
}

/**
 * How the node reads the list.
 * @param {Form} form
 */
function usePreview(form) {
  const [result, setResult] = useState(
    /** @type {{list?: Schema<"MemberList">, error?: unknown}} */ ({}),
  );
  const [sheets, setSheets] = useState(/** @type {Sheets | undefined} */ (undefined));
  useEffect(() => setSheets(undefined), [form.file]);
  useEffect(() => {
    if (!form.file && !form.text.trim()) return setResult({});
    let isCurrent = true;
    const read = () =>
      notingSheets(sendList("/member-list", form), (found) => isCurrent && setSheets(found)).then(
        (list) => isCurrent && setResult({ list }),
        (error) => isCurrent && setResult({ error }),
      );
    const timer = setTimeout(read, form.file ? 0 : TYPING_PAUSE);
    return () => ((isCurrent = false), clearTimeout(timer));
  }, [form.text, form.file, form.sheet, form.first_row]);
  return { ...result, sheets };
}

/**
 * @param {Schema<"MemberList">} list
 * @returns {string[][]}
 */
const columnOptions = ({ columns }) => [
  ["", t("c-members-choose")],
  ...columns.map(({ heading, example }, at) => {
    const name = at === 0 ? t("c-members-row") : heading || `${at}`;
    return [`${at}`, example ? `${name} (${example})` : name];
  }),
];

/** @param {{event: string, code: string}} props */
export function MemberLinks({ event, code }) {
  const [form, setForm] = useState(/** @type {Form} */ ({ text: "" }));
  const { list, error, sheets } = usePreview(form);
  const column = form.column || `${list?.column ?? ""}`;

  const save = async (/** @type {string} */ ending) => {
    if (!form.file && !form.text.trim()) throw new Error(t("c-members-none"));
    // The preview on the screen may be that of an earlier text.
    /** @type {Schema<"MemberList">} */
    const read = await sendList("/member-list", form).catch((failure) => {
      const [message] = messagesIn(failure);
      throw message ? new Error(itemOf(message).detail) : failure;
    });
    const chosen = form.column || `${read.column ?? ""}`;
    if (!chosen && read.rows > 0) throw new Invalid("column", t("c-members-no-column"));
    const count = read.columns[Number(chosen)].members;
    if (count === 0) throw new Error(t("c-members-none"));
    // Spreadsheets expect semicolons in languages with a decimal comma.
    const separator = (0.5).toLocaleString(language).includes(",") ? "semicolon" : "comma";
    const path = `/event/${event}/promo/${encodeURIComponent(code)}/links`;
    const accept = ending === "csv" ? "text/csv" : XLSX;
    const file = await sendList(path, form, { column: chosen, separator }, accept);
    download(file, `${code}-links.${ending}`);
    return t("c-members-saved", { count });
  };
  const fields = list
    ? [
        {
          name: "heading",
          type: "checkbox",
          label: t("c-members-heading"),
          checked: form.first_row ? form.first_row === "header" : list.has_header,
          onChange: (/** @type {Typed} */ { currentTarget }) =>
            setForm({ ...form, first_row: currentTarget.checked ? "header" : "member" }),
        },
        list.columns.length > 2 && {
          name: "column",
          label: t("c-members-column"),
          hint: t("c-members-column-text"),
          options: columnOptions(list),
          value: column,
          onChange: (/** @type {Typed} */ { currentTarget }) =>
            setForm({ ...form, column: currentTarget.value }),
          wide: true,
        },
      ]
    : [];
  const count = list && column ? list.rows - (list.columns[Number(column)]?.members ?? 0) : 0;
  const lines = (column && list?.columns[Number(column)]?.lines_without.join(", ")) || "";
  const after = html`
    ${count > 0 && html`<p class="notice">${t("c-members-repeated", { count })}</p>`}
    ${lines && html`<p class="notice">${t("c-members-missing", { lines })}</p>`}
    <${Problems} items=${(list?.warnings ?? []).map(itemOf)} />
    <${Problems} items=${messagesIn(error).map(itemOf)} isError />
  `;
  return html`
    <${Fields}
      look="button"
      submit=${t("c-members-save")}
      fields=${fields}
      send=${() => save("csv")}
      after=${after}
    >
      <${Input}
        name="members"
        label=${t("c-members")}
        hint=${t("c-members-text")}
        rows="5"
        value=${form.text}
        onInput=${(/** @type {Typed} */ { currentTarget }) =>
          setForm({ text: currentTarget.value })}
      />
      <${Drop}
        label=${form.file?.name ?? t("c-drop-csv")}
        accept=${LIST_ENDINGS}
        take=${(/** @type {File} */ file) => setForm({ text: "", file })}
      />
      <${ChooseSheet}
        sheets=${sheets}
        chosen=${form.sheet}
        choose=${(/** @type {string} */ sheet) => setForm({ text: "", file: form.file, sheet })}
      />
    <//>
    <div><${Action} run=${() => save("xlsx")}>${t("c-members-save-workbook")}<//></div>
  `;
}
