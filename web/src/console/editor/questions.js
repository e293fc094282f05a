// Names on tickets and the questions at the checkout, in an event's form.

import { t } from "../../shared/texts.js";
import { html } from "../../vendor/preact.js";
import { Input } from "../parts.js";
import { questionForm } from "./form.js";

/** @import { EventForm, QuestionForm } from "./form.js" */

const QUESTIONS_MAX = 10;
const LABEL_LENGTH_MAX = 500;
/** The field of a label grows by a row for this many characters. */
const ROW_CHARS = 50;

/** @param {QuestionForm[]} questions */
export function questionsText(questions) {
  const asked = questions.filter(({ active }) => active);
  const count = asked.filter(({ kind }) => kind !== "name").length;
  const names = t(asked.length > count ? "c-names-on-text" : "c-names-off-text");
  return `${names} ${t("c-questions-count", { count })}`;
}

/**
 * @param {{binding: import("./binding.js").Binding<EventForm>, published: QuestionForm[]}} props
 *   published questions can have answers, so they stay, and keep their kind
 */
export function Questions({ binding: { form, field, set }, published }) {
  const { questions } = form;
  const isFull = questions.length >= QUESTIONS_MAX;
  const publishedAt = (/** @type {number} */ at) =>
    published.find(({ id }) => id === questions[at].id);
  const add = () => set("questions", [...questions, questionForm({})]);
  const remove = (/** @type {number} */ at) => set("questions", questions.toSpliced(at, 1));

  const nameAt = questions.findIndex(({ kind }) => kind === "name");
  const hasNames = questions[nameAt]?.active ?? false;
  const switchNames = () => {
    const name = questionForm({ label: t("field-name"), kind: "name", per: "ticket" });
    if (nameAt < 0) set("questions", [{ ...name, required: true }, ...questions]);
    else if (!publishedAt(nameAt) && hasNames) remove(nameAt);
    else set(`questions/${nameAt}/active`, !hasNames);
  };

  const listed = [...questions.keys()].filter((at) => at !== nameAt);
  const swap = (/** @type {number} */ from, /** @type {number} */ to) => {
    const swapped = [...questions];
    swapped[from] = questions[to];
    swapped[to] = questions[from];
    set("questions", swapped);
    document.getElementsByName(`questions/${to}/label`)[0]?.focus();
  };
  const link = (/** @type {string} */ text, /** @type {() => void} */ onClick) => html`
    <button type="button" class="link" onClick=${onClick}>${t(text)}</button>
  `;

  const one = (/** @type {QuestionForm} */ { label, kind, active }, /** @type {number} */ at) => {
    const old = publishedAt(at);
    const isFixed = Boolean(old);
    const above = listed[listed.indexOf(at) - 1];
    const below = listed[listed.indexOf(at) + 1];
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
          rows: Math.floor(label.length / ROW_CHARS) + 1,
          maxlength: LABEL_LENGTH_MAX,
          hint: old && old.label !== label ? t("c-question-reworded") : undefined,
        })}
        ${select("kind", ["text", "choice", "checkbox"])} ${select("per", ["order", "ticket"])}
        ${kind === "choice" && own("choices", { rows: 3, wide: true })}
        ${own("required", { type: "checkbox" })}
        ${(isFixed || !active) && own("active", { type: "checkbox" })}
        <p class="actions is-wide">
          ${above !== undefined && link("c-question-up", () => swap(at, above))}
          ${below !== undefined && link("c-question-down", () => swap(at, below))}
          ${!isFixed && link("c-remove", () => remove(at))}
        </p>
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
    ${listed.map((at) => one(questions[at], at))}
    ${!isFull && html`
      <p class="actions">
        <button type="button" class="button outline" onClick=${add}>
          ${t("c-add-question")}
        </button>
      </p>
    `}
    <p class="hint">${t("c-questions-text", { most: QUESTIONS_MAX })}</p>
  `;
}
