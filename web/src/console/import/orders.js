// The import of tickets that another system has sold: the file, its dry run, and the e-mails.

import { ApiError } from "../../shared/api.js";
import { count, money } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { refresh, useRead, write } from "../data.js";
import { Ask, Fields, Figures, Input, Section } from "../parts.js";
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
} from "./file.js";
import { isFor, parametersOf, Questions } from "./questions.js";

/** @import { FullEvent, OrderFile, Schema } from "../../types.js" */
/** @import { Read } from "../data.js" */
/** @import { Changed, Columns, ListFile } from "./file.js" */
/** @import { Answer, SetAnswer } from "./questions.js" */
/** @typedef {Schema<"OrderImport">} Result */
/** @typedef {Record<string, string | number | undefined>} Query */

const FIELDS = [
  ["order", "position", "status", "price", "currency", "quantity", "code", "old_code_hash"],
  ["email", "buyer", "name", "first_name", "holder", "language", "product", "variation"],
  ["ticket_type", "section", "row", "seat", "add_on", "blocked"],
].flat();

const importPath = (/** @type {FullEvent} */ { id }) => `/event/${id}/order/import`;

/**
 * The columns that a dry run has read by an earlier import's answers.
 * @param {Result | null | undefined} result
 * @param {OrderFile} list
 * @returns {Columns}
 */
function rememberedColumns(result, { headings }) {
  const numberOf = (/** @type {string} */ key) =>
    headings.findIndex(({ heading }) => heading.trim() === key) + 1;
  const answered = (result?.questions ?? [])
    .filter(({ parameter, remembered }) => parameter === "headings" && remembered)
    .map(({ key, answer }) => [answer, numberOf(key)]);
  const assigned = (result?.remembered_columns ?? []).map(({ field, column }) => [field, column]);
  return Object.fromEntries([...answered.toReversed(), ...assigned]);
}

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
 * How the node reads the file: its columns, and what staff have answered.
 * @param {{event: FullEvent, file: ListFile, finish: (result: Result) => void}} props
 */
function Reading({ event, file, finish }) {
  const [columns, setColumns] = useState(/** @type {Columns} */ ({}));
  const [eventColumn, setEventColumn] = useState("");
  const [answers, setAnswers] = useState(/** @type {Answer[]} */ ([]));
  const answered = parametersOf(answers);
  const assigned = { columns: columnsParameter(columns), event_column: eventColumn || undefined };
  const path = withQuery("/order-list", { ...assigned, headings: answered.headings });
  /** @type {Read<OrderFile>} */
  const { data: list, error, isFresh, reload } = useReading(file, path);
  const query = list && isFresh && !error ? { ...assigned, ...answered } : null;
  /** @type {Read<Result>} */
  const dryRun = useReading(file, query && withQuery(importPath(event), query));
  const failure = html`<${Refused} error=${error} retry=${reload} />`;
  if (!list)
    return error ? failure : html`<p class="soft" role="status">${t("c-list-reading")}</p>`;

  // With other columns, the file's events have other names.
  const withoutEvent = answers.filter(({ parameter }) => parameter !== "event_value");
  /** @type {SetAnswer} */
  const setAnswer = (question, value) => {
    const { parameter, key, answer } = question;
    const isAboutEvents = parameter === "headings" && [answer, value].includes("event");
    const others = (isAboutEvents ? withoutEvent : answers).filter((one) => !isFor(question)(one));
    setAnswers(value === undefined ? others : [...others, { parameter, key, value }]);
  };
  const chooseEventColumn = (/** @type {Changed} */ { currentTarget: { value } }) => {
    setEventColumn(value);
    setAnswers(withoutEvent);
  };
  const headings = headingOptions(list.headings);
  const ofEvents = [
    ["", t("c-takeover-find-event")],
    ["0", t("c-takeover-one-event")],
  ];
  return html`
    ${failure}
    <${AssignColumns}
      fields=${FIELDS}
      options=${[["0", t("c-list-no-column")], ...headings]}
      columns=${{ ...list.columns, ...rememberedColumns(dryRun.data, list), ...columns }}
      unset="0"
      isNeeded=${false}
      set=${(/** @type {string} */ field, /** @type {string} */ value) =>
        setColumns({ ...columns, [field]: Number(value) })}
    >
      <${Input}
        name="event_column"
        label=${t("c-event")}
        options=${[...ofEvents, ...headings]}
        value=${eventColumn}
        onChange=${chooseEventColumn}
      />
    <//>
    <${DryRun}
      event=${event}
      file=${file}
      query=${query}
      read=${dryRun}
      answers=${answers}
      setAnswer=${setAnswer}
      finish=${finish}
    />
  `;
}

/**
 * @param {{
 *   event: FullEvent,
 *   file: ListFile,
 *   query: Query | null,
 *   read: Read<Result>,
 *   answers: Answer[],
 *   setAnswer: SetAnswer,
 *   finish: (result: Result) => void,
 * }} props `query` is null while the columns are not known
 */
function DryRun({ event, file, query, read, answers, setAnswer, finish }) {
  const [hasChanged, setChanged] = useState(false);
  const [isImporting, setImporting] = useState(false);
  const pathWith = (/** @type {Query} */ more) =>
    withQuery(importPath(event), { ...query, ...more });
  const { data, error, isFresh, reload } = read;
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
  const open = data?.open_questions ?? 0;
  const state = open > 0 ? t("c-takeover-open", { count: open }) : t("c-takeover-dry-run");
  const inFile = [data?.file_event, data?.file_start].filter(Boolean).join(", ");
  const assigned = (data?.remembered_columns ?? []).map(
    ({ field, heading }) => `${t(`c-list-field-${field}`)}: ${heading || t("c-list-no-column")}`,
  );
  const isRemembered = assigned.length > 0 || data?.questions.some((one) => one.remembered);
  return html`
    ${isRemembered && html`<p class="hint">${t("c-takeover-remembered")}</p>`}
    ${assigned.length > 0 && html`<p>${assigned.join(", ")}</p>`}
    ${inFile && html`<p>${t("c-takeover-in-file", { event: inFile })}</p>`}
    <${Questions} questions=${data?.questions ?? []} answers=${answers} set=${setAnswer} />
    <${Refused} error=${error} retry=${reload} />
    <p class="soft" role="status">
      ${isFresh ? !error && !isImporting && state : query && t("c-list-reading")}
    </p>
    ${data && isFresh && !error && open === 0 && html`
      <${Outcome} result=${data} />
      <${Missing} result=${data} />
      <${Failure} error=${hasChanged && t("c-takeover-changed-meanwhile")} />
      <${Fields} look="button" submit=${t("c-takeover-send")} fields=${[voiding]} send=${send} />
      <p class="soft" role="status">${isImporting && t("c-takeover-importing")}</p>
    `}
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
    ${result.unpaid.amount > 0 && html`
      <p class="notice">
        ${t("c-takeover-unpaid", { amount: money(result.unpaid, { exact: true }) })}
      </p>
    `}
    <${RowMessages}
      title=${t("c-takeover-changes", { count: result.change_count })}
      entries=${result.changes}
      total=${result.change_count}
    />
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
