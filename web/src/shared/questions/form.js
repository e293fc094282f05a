// The inputs for an event's questions: at the checkout, and when a holder or staff correct answers.

import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";
import { Input } from "../input.js";
import { Linked } from "../prose.js";
import { hasText, t } from "../texts.js";
import { Failure } from "../ui.js";

/** @import { Field, Problem, Values } from "./answers.js" */

export const QUESTION_ASSETS = ["shared/questions/questions.css", "questions.ftl"];

const ANSWER_LENGTH_MAX = 200;

/**
 * @param {string} code
 * @param {Field} field
 */
const errorText = (code, { kind }) =>
  t([`answer-${code}-${kind}`, `answer-${code}`].find(hasText) ?? "answer-invalid");

/**
 * A new list of `problems` moves the focus to the first one. Each is shown until its field changes.
 * @param {{
 *   fields: Field[],
 *   places: string[],
 *   values: Values,
 *   set: (changed: Values) => void,
 *   problems: Problem[],
 *   isOff?: boolean,
 * }} props `places` has a title for each ticket
 */
export function AnswerFields({ fields, places, values, set, problems, isOff = false }) {
  const root = useRef(/** @type {HTMLElement | null} */ (null));
  const [corrected] = useState(() => new WeakSet());
  useLayoutEffect(() => {
    const first = root.current?.querySelector("[aria-invalid]");
    if (!(first instanceof HTMLElement)) return;
    first.focus({ preventScroll: true });
    first.scrollIntoView({ block: "center" });
  }, [problems]);

  const input = (/** @type {Field} */ field) => {
    const { pointer, kind, required, isFrozen, choices = [] } = field;
    const value = values[pointer] ?? "";
    const problem = problems.find((one) => one.pointer === pointer);
    const onInput = (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget: node }) => {
      if (problem) corrected.add(problem);
      set({ [pointer]: kind === "checkbox" ? node.checked : node.value });
    };
    // An earlier answer may no longer be among the choices.
    const options = [...new Set(["", ...choices, value])].map((one) => [
      one,
      one || t("answer-choose"),
    ]);
    /** @type {Record<string, object>} */
    const controls = {
      checkbox: { type: "checkbox", checked: Boolean(value) },
      choice: { value, options },
    };
    // A link opens in another tab, so that the form stays as it is.
    const label = html`<${Linked} text=${field.label} target="_blank" />`;
    return html`
      <${Input}
        key=${pointer}
        name=${pointer}
        label=${label}
        unit=${!required && t("answer-optional")}
        hint=${isFrozen && t("answer-frozen")}
        error=${problem && !corrected.has(problem) && errorText(problem.code, field)}
        aria-required=${required}
        autocapitalize=${kind === "name" ? "words" : undefined}
        onInput=${onInput}
        ...${controls[kind] ?? { value, maxlength: ANSWER_LENGTH_MAX, readonly: isFrozen }}
      />
    `;
  };
  const group = (/** @type {number | undefined} */ position) => html`
    <fieldset key=${position ?? "order"} disabled=${isOff}>
      <legend>${position === undefined ? t("answers-of-order") : places[position]}</legend>
      ${fields.filter(({ ticket }) => ticket === position).map(input)}
    </fieldset>
  `;
  const isTooMuch = problems.some(({ pointer }) => pointer === "/tickets");
  return html`
    <div class="answers" ref=${root}>
      ${[...new Set(fields.map(({ ticket }) => ticket))].map(group)}
      <${Failure} error=${isTooMuch && t("answers-too-long")} />
    </div>
  `;
}
