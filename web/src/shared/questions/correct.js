// The dialog in which holders or staff enter and correct the names and answers of an order.

import { html, useState } from "../../vendor/preact.js";
import { ApiError, newKey } from "../api.js";
import { api, useGet } from "../shop.js";
import { t } from "../texts.js";
import { announce, Dialog, Failure, Form } from "../ui.js";
import { answersBody, fieldsOf, valuesOf } from "./answers.js";
import { AnswerFields } from "./form.js";

/** @import { Schema } from "../../types.js" */
/** @import { Problem, Values } from "./answers.js" */
/**
 * @typedef {object} Props
 * @property {string} order
 * @property {(ticket: string) => string} placeOf the seat or area, by a ticket's id
 * @property {(saved: Schema<"Answers">) => void} done
 * @property {unknown} [children] more fields. The value of `dates` is the query of the request
 */

/** @param {Schema<"Answers">} answers */
export const fieldsIn = (answers) => fieldsOf(answers.questions, answers.tickets.length, answers);

/**
 * The button that opens the dialog; nothing if there is nothing to change.
 * @param {Props & {answers: Schema<"Answers">, look: string, title?: string, opens?: boolean}} props
 *   `opens` shows the dialog at once
 */
export function CorrectAnswers({ answers, look, title, opens = false, done, ...props }) {
  const [isOpen, setOpen] = useState(opens);
  const open = fieldsIn(answers).filter(({ isFrozen }) => !isFrozen);
  if (!answers.may_change || open.length === 0) return null;
  const names = open.filter(({ kind }) => kind === "name").length;
  const subject = names === 0 ? "answers" : names === open.length ? "names" : "both";
  const text = title ?? t(`answers-edit-${subject}`);
  const saved = (/** @type {Schema<"Answers">} */ answers) => {
    setOpen(false);
    announce(t("answers-saved"));
    done(answers);
  };
  return html`
    <button type="button" class=${look} onClick=${() => setOpen(true)}>${text}</button>
    ${isOpen && html`
      <${Dialog} title=${text} close=${() => setOpen(false)}>
        <${Correction} ...${props} done=${saved} />
      <//>
    `}
  `;
}

/**
 * Saving replaces all answers. So it reads them again, and changes only what was typed: meanwhile,
 * a ticket may have got another holder, with answers of their own.
 * @param {Props} props
 */
function Correction({ order, placeOf, done, children }) {
  const path = `/order/${order}/answers`;
  /** @type {ReturnType<typeof useGet<Schema<"Answers">>>} */
  const { data: answers, error, reload } = useGet(path);
  const [typed, setTyped] = useState({});
  const [problems, setProblems] = useState(/** @type {Problem[]} */ ([]));
  if (!answers) return html`<${Failure} error=${error} retry=${reload} />`;
  if (!answers.may_change) return html`<p role="alert">${t("answers-closed")}</p>`;

  const { ticket_ids: tickets = [], locked_tickets: locked } = answers;
  const isNumbered = tickets.length - locked.length > 1;
  const places = tickets.map((id, at) => (isNumbered ? `${at + 1}. ` : "") + placeOf(id));
  const fields = fieldsIn(answers);
  const values = { ...valuesOf(answers), ...typed };
  const send = async (/** @type {{dates?: string}} */ { dates = "" }) => {
    try {
      /** @type {Schema<"Answers">} */
      const newest = await api.get(`${path}?consistency=linearizable`);
      const body = answersBody(fieldsIn(newest), { ...valuesOf(newest), ...typed }, places.length);
      done(await api.request("PUT", path + dates, { body, key: newKey() }));
    } catch (error) {
      reload();
      if (!(error instanceof ApiError && error.code === "validation_failed")) throw error;
      setProblems(error.problem.errors);
      throw new Error(t("answers-check"));
    }
  };
  const set = (/** @type {Values} */ changed) => setTyped((last) => ({ ...last, ...changed }));
  return html`
    <${Form} submit=${t("answers-save")} send=${send}>
      <${AnswerFields} ...${{ fields, places, values, problems, set }} />
      ${children}
      ${fields.some(({ kind, isFrozen }) => kind === "name" && !isFrozen) && html`
        <p class="hint">${t("answers-codes-stay")}</p>
      `}
    <//>
  `;
}
