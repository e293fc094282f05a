// The event's questions at the checkout. Only an event with questions loads this module.

import { answersBody, fieldsOf, missingIn, valuesOf } from "../../shared/questions/answers.js";
import { AnswerFields, QUESTION_ASSETS } from "../../shared/questions/form.js";
import { session, useGet } from "../../shared/shop.js";
import { Failure } from "../../shared/ui.js";
import { html, useLayoutEffect } from "../../vendor/preact.js";
import { labelsOf } from "./types.js";

/** @import { Schema } from "../../types.js" */
/** @import { Values } from "../../shared/questions/answers.js" */
/** @import { Checkout, Hold } from "../../shared/sale/checkout.js" */
/**
 * `read` returns the answers to save, or null if the form now shows what is missing.
 * @typedef {{read: () => Schema<"AnswersBody"> | null}} QuestionForm
 */

export const assets = QUESTION_ASSETS;

/**
 * @param {{
 *   questions: Schema<"Question">[],
 *   hold: Hold,
 *   checkout: Checkout,
 *   onReady: (form: QuestionForm) => void,
 * }} props
 */
export function Questions({ questions, hold, checkout, onReady }) {
  // The buyer may have answered on another device, or in a browser that stores nothing. An exchange
  // starts with the old tickets' answers, and may have to keep their names.
  const path = `/event/${checkout.event.id}/hold/${hold.id}/answers`;
  /** @type {ReturnType<typeof useGet<Schema<"Answers">>>} */
  const { data: saved, error, reload } = useGet(checkout.answers && !hold.replaces ? null : path);
  const isLoading = Boolean(hold.replaces) && !saved;
  const types = checkout.typesOf(hold);
  const places = labelsOf(hold).map((place, at) => (types[at] ? `${place} (${types[at]})` : place));
  const fields = fieldsOf(questions, places.length, saved);
  const first = fields.find(({ kind }) => kind === "name");
  /** @returns {Values} */
  const values = () => ({
    ...(first && { [first.pointer]: session.user?.name ?? "" }),
    ...(checkout.answers ?? (saved && valuesOf(saved))),
  });
  const read = () => {
    const missing = missingIn(fields, values());
    checkout.markAnswers(missing);
    return missing.length > 0 ? null : answersBody(fields, values(), places.length);
  };
  useLayoutEffect(() => void (isLoading || onReady({ read })), [questions, saved]);
  if (isLoading) return html`<${Failure} error=${error} retry=${reload} />`;
  return html`
    <${AnswerFields}
      fields=${fields}
      places=${places}
      values=${values()}
      set=${(/** @type {Values} */ changed) => checkout.typeAnswers({ ...values(), ...changed })}
      problems=${checkout.wrongAnswers}
      isOff=${!checkout.mayAct() && !checkout.ended}
    />
  `;
}
