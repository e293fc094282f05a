// Names on tickets and the questions at the checkout, in an event's form.

import { t } from "../../shared/texts.js";
import { html } from "../../vendor/preact.js";
import { Input } from "../parts.js";
import { questionForm } from "./form.js";

/** @import { EventForm, QuestionForm } from "./form.js" */

const QUESTIONS_MAX = 10;

/** @param {QuestionForm[]} questions */
export function questionsText(questions) {
  const asked = questions.filter(({ active }) => active);
  const count = asked.filter(({ kind }) => kind !== "name").length;
  const names = t(asked.length > count ? "c-names-on-text" : "c-names-off-text");
  return `${names} ${t("c-questions-count", { count })}`;
}

/**
 * @param {{binding: import("./binding.js").Binding<EventForm>, fixed: number}} props the first
 *   `fixed` questions are published, so they keep their label and kind
 */
export function Questions({ binding: { form, field, set }, fixed }) {
  const { questions } = form;
  const isFull = questions.length >= QUESTIONS_MAX;
  const add = (/** @type {QuestionForm} */ question) => set("questions", [...questions, question]);
  const remove = (/** @type {number} */ at) => set("questions", questions.toSpliced(at, 1));

  const nameAt = questions.findIndex(({ kind }) => kind === "name");
  const hasNames = questions[nameAt]?.active ?? false;
  const switchNames = () => {
    if (nameAt < 0)
      add(questionForm({ label: t("field-name"), kind: "name", per: "ticket", required: true }));
    else if (nameAt >= fixed && hasNames) remove(nameAt);
    else set(`questions/${nameAt}/active`, !hasNames);
  };

  const one = (/** @type {QuestionForm} */ { label, kind, active }, /** @type {number} */ at) => {
    const isFixed = at < fixed;
    const own = (/** @type {string} */ name, /** @type {Record<string, unknown>} */ input) =>
      field(`questions/${at}/${name}`, `c-question-${name}`, input);
    const select = (/** @type {string} */ name, /** @type {string[]} */ values) =>
      own(name, {
        options: values.map((value) => [value, t(`c-question-${name}-${value}`)]),
        disabled: isFixed,
      });
    return html`
      <div class="fields question" role="group" aria-label=${label || t("c-question")}>
        ${field(`questions/${at}/label`, "c-question", {
          wide: true,
          maxlength: 120,
          readonly: isFixed,
        })}
        ${select("kind", ["text", "choice", "checkbox"])} ${select("per", ["order", "ticket"])}
        ${kind === "choice" && own("choices", { rows: 3, wide: true })}
        ${own("required", { type: "checkbox" })}
        ${(isFixed || !active) && own("active", { type: "checkbox" })}
        ${!isFixed && html`
          <p>
            <button type="button" class="link" onClick=${() => remove(at)}>${t("c-remove")}</button>
          </p>
        `}
      </div>
    `;
  };
  return html`
    <${Input}
      type="checkbox"
      name="names"
      label=${t("c-names-on")}
      hint=${t("c-names-hint")}
      checked=${hasNames}
      disabled=${isFull && nameAt < 0}
      onChange=${switchNames}
    />
    ${questions.map((question, at) => at !== nameAt && one(question, at))}
    ${!isFull && html`
      <p class="actions">
        <button type="button" class="button outline" onClick=${() => add(questionForm({}))}>
          ${t("c-add-question")}
        </button>
      </p>
    `}
    <p class="hint">${t("c-questions-text", { most: QUESTIONS_MAX })}</p>
  `;
}
