// The dialog in which a buyer or staff correct the names and answers of an order.

import { html, useState } from "../../vendor/preact.js";
import { ApiError, newKey } from "../api.js";
import { api, useGet } from "../shop.js";
import { t } from "../texts.js";
import { announce, Dialog, Failure, Form } from "../ui.js";
import { answersBody, fieldsOf, valuesOf } from "./answers.js";
import { AnswerFields } from "./form.js";

/** @import { Schema } from "../../types.js" */
/** @import { Problem } from "./answers.js" */
/**
 * @typedef {object} Props
 * @property {Schema<"Order">} order
 * @property {(ticket: string) => string} placeOf the seat or area, by a ticket's id
 * @property {(saved: Schema<"Answers">) => void} done
 */

/**
 * The button that opens the dialog; nothing if there are no questions to answer.
 * @param {Props & {questions: Schema<"Question">[], look: string}} props
 */
export function CorrectAnswers({ questions, look, done, ...props }) {
  const [isOpen, setOpen] = useState(false);
  const asked = questions.filter(({ active }) => active);
  if (asked.length === 0) return null;
  const hasNames = asked.some(({ kind }) => kind === "name");
  const subject = !hasNames ? "answers" : asked.length === 1 ? "names" : "both";
  const title = t(`answers-edit-${subject}`);
  const saved = (/** @type {Schema<"Answers">} */ answers) => {
    setOpen(false);
    announce(t("answers-saved"));
    done(answers);
  };
  return html`
    <button type="button" class=${look} onClick=${() => setOpen(true)}>${title}</button>
    ${isOpen && html`
      <${Dialog} title=${title} close=${() => setOpen(false)}>
        <${Correction} ...${props} done=${saved} />
      <//>
    `}
  `;
}

/**
 * Saving replaces all answers, so this reads the newest questions and answers first.
 * @param {Props} props
 */
function Correction({ order, placeOf, done }) {
  const path = `/order/${order.id}/answers`;
  /** @type {ReturnType<typeof useGet<Schema<"Answers">>>} */
  const answers = useGet(path);
  /** @type {ReturnType<typeof useGet<Schema<"Event">>>} */
  const event = useGet(`/event/${order.event}?consistency=linearizable`);
  const [typed, setTyped] = useState({});
  const [problems, setProblems] = useState(/** @type {Problem[]} */ ([]));
  const reload = () => (answers.reload(), event.reload());
  if (!answers.data || !event.data)
    return html`<${Failure} error=${answers.error ?? event.error} retry=${reload} />`;
  if (!answers.data.may_change) return html`<p role="alert">${t("answers-closed")}</p>`;

  const places = order.tickets.map((id, at) => `${at + 1}. ${placeOf(id)}`);
  const fields = fieldsOf(event.data.questions ?? [], places.length, answers.data);
  const values = { ...valuesOf(answers.data), ...typed };
  const send = async () => {
    const body = answersBody(fields, values, places.length);
    try {
      done(await api.request("PUT", path, { body, key: newKey() }));
    } catch (error) {
      reload();
      if (!(error instanceof ApiError && error.code === "validation_failed")) throw error;
      setProblems(error.problem.errors);
      throw new Error(t("answers-check"));
    }
  };
  return html`
    <${Form} submit=${t("answers-save")} send=${send}>
      <${AnswerFields} ...${{ fields, places, values, problems }} set=${setTyped} />
      ${fields.some(({ kind, isFrozen }) => kind === "name" && !isFrozen) && html`
        <p class="hint">${t("answers-codes-stay")}</p>
      `}
    <//>
  `;
}
