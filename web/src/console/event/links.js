// The links that carry a code: one for a shared code, and one for each member of a personal code.

import { t } from "../../shared/texts.js";
import { download } from "../../shared/ui.js";
import { html, useMemo, useState } from "../../vendor/preact.js";
import { write } from "../data.js";
import { usesSemicolons } from "../export.js";
import { Copy, Drop, Fields, Input } from "../parts.js";
import { csvOf, decodeText, guessColumn, isHeading, membersOf, parseSheet } from "./members.js";

/** @typedef {{currentTarget: HTMLInputElement}} Typed */

/** The most members in one request. */
const BATCH = 5000;

/** @param {{event: string, code: string}} props */
export function SharedLink({ event, code }) {
  const value = `${location.origin}/e/${event}#${new URLSearchParams({ code })}`;
  const field = { name: "link", label: t("c-code-link"), hint: t("c-code-link-text") };
  return html`
    <${Copy} field=${field} value=${value} submit=${t("c-link-copy")} done=${t("c-link-copied")} />
  `;
}

/** @param {{event: string, code: string}} props */
export function MemberLinks({ event, code }) {
  const [form, setForm] = useState(
    /** @type {{text: string, hasHeading?: boolean, column?: number}} */ ({ text: "" }),
  );
  const sheet = useMemo(() => parseSheet(form.text), [form.text]);
  const [first = []] = sheet.rows;
  const hasHeading = form.hasHeading ?? isHeading(first);
  const rows = sheet.rows.slice(hasHeading ? 1 : 0);
  const column = form.column ?? guessColumn(rows);
  const members = membersOf(rows, column);
  const distinct = [...new Set(members.filter(Boolean))];

  const save = async () => {
    if (distinct.length === 0) throw new Error(t("c-members-none"));
    const path = `/event/${event}/promo/${encodeURIComponent(code)}/links`;
    const links = new Map();
    for (let from = 0; from < distinct.length; from += BATCH) {
      const batch = distinct.slice(from, from + BATCH);
      const { data } = await write("POST", path, { members: batch }, { isQuiet: true });
      batch.forEach((member, at) => links.set(member, new URL(data[at].link, location.href).href));
    }
    const heading = hasHeading ? first : first.map((_, at) => (at ? `member_${at + 1}` : "member"));
    const lines = rows.map((row, at) => [...row, links.get(members[at]) ?? ""]);
    const separator = sheet.separator?.trim() || (usesSemicolons() ? ";" : ",");
    const csv = csvOf([[...heading, "link"], ...lines], separator);
    download(new Blob([csv], { type: "text/csv" }), `${code}-links.csv`);
    return t("c-members-saved", { count: distinct.length });
  };
  const onInput = (/** @type {Typed} */ { currentTarget }) =>
    setForm({ text: currentTarget.value });
  const take = async (/** @type {File} */ file) =>
    setForm({ text: decodeText(new Uint8Array(await file.arrayBuffer())) });
  const fields = [
    first.length > 0 && {
      name: "heading",
      type: "checkbox",
      label: t("c-members-heading"),
      checked: hasHeading,
      onChange: () => setForm({ ...form, hasHeading: !hasHeading }),
    },
    first.length > 1 && {
      name: "column",
      label: t("c-members-column"),
      hint: t("c-members-column-text"),
      options: [t("c-members-row"), ...first].map((name, at) => [`${at - 1}`, name || `${at}`]),
      value: `${column}`,
      onChange: (/** @type {Typed} */ { currentTarget }) =>
        setForm({ ...form, column: Number(currentTarget.value) }),
      wide: true,
    },
  ];
  const count = rows.length - distinct.length;
  const note = count > 0 && html`<p class="notice">${t("c-members-repeated", { count })}</p>`;
  return html`
    <${Fields}
      look="button"
      submit=${t("c-members-save")}
      fields=${fields}
      send=${save}
      after=${note}
    >
      <${Input}
        name="members"
        label=${t("c-members")}
        hint=${t("c-members-text")}
        rows="5"
        value=${form.text}
        onInput=${onInput}
      />
      <${Drop} label=${t("c-drop-csv")} accept=".csv,.txt" take=${take} />
    <//>
  `;
}
