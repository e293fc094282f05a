// Renewals: reserves seats for those who bought an earlier bundle, or for the subscribers in a
// list, and mails them a link.

import { longDeadline, money, startText } from "../../shared/format.js";
import { api } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { readAll, refresh, useLoad, useRead, write } from "../data.js";
import {
  AssignColumns,
  ChooseList,
  columnsParameter,
  headingOptions,
  Refused,
  RowMessages,
  sendFile,
  useReading,
  withQuery,
} from "../import/file.js";
import { itemOf, messagesIn } from "../import/messages.js";
import { Choices, fieldErrors, Fields, Input, Opens, Problems, reasonOf, Table } from "../parts.js";
import { localOf, Parser } from "../values.js";

/** @import { FullEvent, OrderFile, Schema } from "../../types.js" */
/** @import { Read } from "../data.js" */
/** @import { Columns, ListFile } from "../import/file.js" */
/** @typedef {Schema<"Renewals"> | Schema<"ListedRenewals">} Counts */

const LIST_FIELDS = ["name", "email", "section", "row", "seat", "quantity", "language"];

/** @param {{event: FullEvent}} props */
export const Renewals = ({ event }) => html`
  <div class="actions">
    <${Opens} label=${t("c-renew")} draw=${() => html`<${Renew} event=${event} />`} />
  </div>
`;

/** @param {{event: FullEvent}} props */
function Renew({ event }) {
  const { data, error, reload } = useLoad(`bundles before ${event.id}`, async () => {
    /** @type {FullEvent[]} */
    const all = await readAll("/user/event");
    return all
      .filter(({ id, bundle, state }) => bundle && id !== event.id && state !== "draft")
      .sort((a, b) => Date.parse(b.starts_at) - Date.parse(a.starts_at));
  });
  const [source, setSource] = useState("bundle");
  if (error && !data) return html`<${Failure} error=${error} retry=${reload} />`;
  if (!data) return html`<p role="status">${t("c-searching")}</p>`;

  const sources = [
    ["bundle", t("c-renew-from")],
    ["list", t("c-renew-list")],
  ];
  return html`
    <div class="stack renewals">
      ${data.length > 0 && html`
        <${Choices}
          label=${t("c-renew-source")}
          options=${sources}
          value=${source}
          set=${setSource}
        />
      `}
      ${data.length > 0 && source === "bundle"
        ? html`<${FromBundle} event=${event} bundles=${data} />`
        : html`<${FromList} event=${event} />`}
    </div>
  `;
}

/** @param {{event: FullEvent, bundles: FullEvent[]}} props */
function FromBundle({ event, bundles }) {
  const [from, setFrom] = useState("");
  // Nothing is chosen at first, because a wrong choice sends many e-mails.
  const options = [["", ""], ...bundles.map((one) => [one.id, `${one.name}, ${startText(one)}`])];
  return html`
    <p>${t("c-renew-text")}</p>
    <${Input}
      name="from"
      label=${t("c-renew-from")}
      options=${options}
      value=${from}
      onChange=${(/** @type {any} */ input) => setFrom(input.target.value)}
    />
    ${from && html`<${Preview} key=${from} event=${event} from=${from} />`}
  `;
}

/** @param {{event: FullEvent, from: string}} props */
function Preview({ event, from }) {
  const path = `/event/${event.id}/renewals`;
  const [done, setDone] = useState(/** @type {Schema<"Renewals"> | null} */ (null));
  /** @type {Read<Schema<"Renewals">>} */
  const { data, error, reload, isFresh } = useRead(done ? null : `${path}?from=${from}`);
  if (done) return html`<${Renewed} ...${done} /><${LeftOut} from=${from} renewals=${done} />`;
  if (fieldErrors(error).pricing) return html`<${Failure} error=${t("c-renew-pricing")} />`;
  if (!isFresh) return html`<p class="soft" role="status">${t("c-searching")}</p>`;
  if (!data) return html`<${Failure} error=${reasonOf(error)} retry=${reload} />`;

  const reserve = async (/** @type {string} */ end) =>
    setDone(await write("POST", path, { from, expires_at: end }));
  return html`
    <${Confirm} event=${event} counts=${data} reserve=${reserve} />
    <${LeftOut} from=${from} renewals=${data} />
  `;
}

/** @param {{event: FullEvent}} props */
function FromList({ event }) {
  const [file, setFile] = useState(/** @type {ListFile | undefined} */ (undefined));
  return html`
    <p>${t("c-renew-list-text")}</p>
    <${ChooseList} file=${file} take=${setFile} />
    ${file && html`<${ListPreview} key=${file.number} event=${event} file=${file} />`}
  `;
}

/** @param {{event: FullEvent, file: ListFile}} props */
function ListPreview({ event, file }) {
  const [columns, setColumns] = useState(/** @type {Columns} */ ({}));
  const [done, setDone] = useState(/** @type {Schema<"ListedRenewals"> | null} */ (null));
  const pathWith = (more = {}) =>
    withQuery(`/event/${event.id}/renewals/import`, {
      columns: columnsParameter(columns),
      ...more,
    });
  /** @type {Read<Schema<"ListedRenewals">>} */
  const { data, error, reload, isFresh } = useReading(file, pathWith());
  /**
   * This route names the headings of any list.
   * @type {Read<OrderFile>}
   */
  const { data: list } = useReading(file, "/order-list");
  if (done) return html`<${Renewed} ...${done} /><${LeftOutOfList} ...${done} />`;
  if (fieldErrors(error).pricing) return html`<${Failure} error=${t("c-renew-pricing")} />`;

  const reserve = async (/** @type {string} */ end) =>
    setDone(await sendFile(file, pathWith({ dry_run: "false", expires_at: end })).finally(refresh));
  const assign = (/** @type {string} */ field, /** @type {string} */ value) => {
    const { [field]: _, ...others } = columns;
    setColumns(value ? { ...others, [field]: Number(value) } : others);
  };
  const general = [
    ["", t("c-list-by-heading")],
    ["0", t("c-list-no-column")],
  ];
  return html`
    ${list && html`
      <${AssignColumns}
        fields=${LIST_FIELDS}
        options=${[...general, ...headingOptions(list.headings)]}
        columns=${columns}
        unset=""
        isNeeded=${messagesIn(error).some(({ reason }) => reason === "missing_columns")}
        set=${assign}
      />
    `}
    <${Refused} error=${error} retry=${reload} />
    ${!isFresh && html`<p class="soft" role="status">${t("c-list-reading")}</p>`}
    ${data && isFresh && !error && html`
      <${Confirm} event=${event} counts=${data} reserve=${reserve} />
      <${LeftOutOfList} ...${data} />
    `}
  `;
}

/** @param {Counts} props */
const Renewed = ({ reserved, recipients }) => html`
  <p class="notice good" role="status">${t("c-renewed", { count: reserved, recipients })}</p>
`;

/**
 * Shows what would be reserved, and asks for the deadline.
 * @param {{event: FullEvent, counts: Counts, reserve: (end: string) => Promise<void>}} props
 */
function Confirm({ event, counts, reserve }) {
  const { reserved, recipients, lowest_price: lowest, highest_price: highest } = counts;
  const { time_zone: zone, on_sale_at: opening = "" } = event;
  const send = async (/** @type {Record<string, string>} */ values) => {
    const parse = new Parser("", zone);
    const end = parse.done(parse.time("expires_at", values.expires_at, true));
    await reserve(end ?? "");
  };
  const deadline = {
    name: "expires_at",
    type: "datetime-local",
    label: t("c-renew-until"),
    hint: t("c-renew-until-text", { date: longDeadline(event.bundle?.until ?? "", zone) }),
    defaultValue: Date.parse(opening) > api.now() ? localOf(opening, zone) : "",
    required: true,
    wide: true,
  };
  const prices = t(lowest?.amount === highest?.amount ? "c-renew-price" : "c-renew-prices", {
    lowest: money(lowest, { exact: true }),
    highest: money(highest, { exact: true }),
  });
  return html`
    <${Fields}
      look="button"
      submit=${t("c-renew-send", { count: recipients })}
      fields=${[deadline]}
      send=${send}
    >
      <div class="notice" role="status">
        <p>${t("c-renew-places", { count: reserved })}</p>
        <p>${t("c-recipients", { count: recipients })}</p>
        ${lowest && html`<p>${prices}</p>`}
      </div>
    <//>
  `;
}

/** @param {Schema<"ListedRenewals">} props */
function LeftOutOfList({ skipped, skipped_count: total, without_address: unreachable, warnings }) {
  const person = (/** @type {(typeof unreachable)[0]} */ { name, line }) => html`
    <li>${name || t("c-no-name")} <code>${t("c-file-line", { line: `${line}` })}</code></li>
  `;
  return html`
    <${Problems} items=${warnings.map(itemOf)} />
    ${unreachable.length > 0 && html`
      <h3>${t("c-renew-no-address", { count: unreachable.length })}</h3>
      <p class="hint">${t("c-renew-no-address-text")}</p>
      <ul class="problems notice" tabindex="0">${unreachable.map(person)}</ul>
    `}
    <${RowMessages}
      title=${t("c-renew-skipped", { count: total })}
      entries=${skipped}
      total=${total}
    />
  `;
}

/**
 * The buyers who get no e-mail, and the places that are not reserved.
 * @param {{from: string, renewals: Schema<"Renewals">}} props
 */
function LeftOut({ from, renewals: { skipped, without_address: unreachable } }) {
  // A new tab keeps the dialog.
  const link = (/** @type {(typeof unreachable)[0]} */ { order, receipt, buyer }) => html`
    <a class="link" target="_blank" href="/console/e/${from}/orders/${order}">
      ${buyer.name || buyer.email || t("c-order", { receipt })}
    </a>
  `;
  const why = (/** @type {(typeof skipped)[0]} */ { reason, instead: place }) =>
    [t(`c-renew-${reason}`), place && t("c-renew-instead", { place })].filter(Boolean).join(". ");
  const rows = skipped.map((one) => [link(one), one.place, why(one)]);
  const head = [t("field-name"), t("c-places"), t("c-reason")];
  const title = t("c-renew-skipped", { count: rows.length });
  return html`
    ${unreachable.length > 0 && html`
      <h3>${t("c-renew-no-address", { count: unreachable.length })}</h3>
      <p class="hint">${t("c-renew-no-address-text")}</p>
      <ul class="actions">${unreachable.map((one) => html`<li>${link(one)}</li>`)}</ul>
    `}
    ${rows.length > 0 && html`
      <h3>${title}</h3>
      <${Table} label=${title} main=${0} head=${head} rows=${rows} />
    `}
  `;
}
