// What the dry run of an import of sold tickets asks about its file.

import { t } from "../../shared/texts.js";
import { html } from "../../vendor/preact.js";
import { Input } from "../parts.js";
import { itemOf } from "./messages.js";

/** @import { Schema } from "../../types.js" */
/** @import { Changed } from "./file.js" */
/** @typedef {Schema<"OrderImport">["questions"][0]} Question */
/** @typedef {Question["parameter"]} Parameter */
/** @typedef {{parameter: Parameter, key: string, value: string}} Answer */
/** @typedef {(question: Question, value: string | undefined) => void} SetAnswer */

/** The parameters that have an answer for each key. Their questions stand under a heading. */
const KEYED = ["headings", "statuses", "products"];

/**
 * @param {Question} question
 * @returns {(answer: Answer) => boolean}
 */
export const isFor = (question) => (answer) =>
  answer.parameter === question.parameter && answer.key === question.key;

/**
 * The answers as the parameters of a request.
 * @param {Answer[]} answers
 * @returns {Record<string, string>}
 */
export function parametersOf(answers) {
  const parameters = new Set(answers.map(({ parameter }) => parameter));
  const entry = (/** @type {Parameter} */ name) => {
    const own = answers.filter(({ parameter }) => parameter === name);
    const byKey = Object.fromEntries(own.map(({ key, value }) => [key, value]));
    return [name, KEYED.includes(name) ? JSON.stringify(byKey) : own[0].value];
  };
  return Object.fromEntries([...parameters].map(entry));
}

/**
 * @param {{questions: Question[], answers: Answer[], set: SetAnswer}} props `answers` are those of
 *   staff, which may be newer than the questions
 */
export function Questions({ questions, answers, set }) {
  const control = (/** @type {Question} */ question) => html`
    <${Control}
      key=${`${question.parameter} ${question.key}`}
      question=${question}
      answer=${answers.find(isFor(question))?.value ?? question.answer}
      set=${set}
    />
  `;
  const group = (/** @type {Parameter} */ name) => html`
    <${Group} key=${name} parameter=${name}>
      ${questions.filter(({ parameter }) => parameter === name).map(control)}
    <//>
  `;
  return [...new Set(questions.map(({ parameter }) => parameter))].map(group);
}

/** @param {{parameter: Parameter, children: unknown}} props */
function Group({ parameter, children }) {
  if (!KEYED.includes(parameter)) return children;
  return html`
    <h3>${t(`c-takeover-ask-${parameter}`)}</h3>
    <div class="fields assigned">${children}</div>
  `;
}

/** @param {{question: Question, answer?: string, set: SetAnswer}} props */
function Control({ question, answer, set }) {
  const { parameter, key, choices, message } = question;
  const isOpen = answer === undefined;
  const own = { name: key ? `${parameter}/${key}` : parameter, label: labelOf(question) };
  const { detail } = itemOf(message);
  if (parameter === "confirm_start") {
    const [{ value }] = choices;
    const onChange = (/** @type {Changed} */ { currentTarget: { checked } }) =>
      set(question, checked ? value : undefined);
    return html`
      <p class="notice">${detail}</p>
      <${Input} ...${own} type="checkbox" checked=${answer === value} onChange=${onChange} />
    `;
  }
  if (parameter === "price") {
    const onInput = (/** @type {Changed} */ { currentTarget: { value } }) =>
      set(question, value || undefined);
    return html`
      <${Input} ...${own} inputmode="decimal" hint=${detail} value=${answer} onInput=${onInput} />
    `;
  }

  const at = choices.findIndex(({ value }) => value === answer);
  const options = choices.map((choice, index) => [`${index}`, textOf(parameter, choice)]);
  const onChange = (/** @type {Changed} */ { currentTarget: { value } }) =>
    value && set(question, choices[Number(value)].value);
  const examples = parameter === "headings" && message.other;
  return html`
    <${Input}
      ...${own}
      hint=${examples || (isOpen && !KEYED.includes(parameter) && detail)}
      error=${isOpen && t("c-takeover-choose")}
      options=${at < 0 ? [["", ""], ...options] : options}
      value=${at < 0 ? "" : `${at}`}
      onChange=${onChange}
    />
  `;
}

/** @param {Question} question */
function labelOf({ parameter, key, rows: count, message: { heading } }) {
  if (parameter === "headings") return key;
  if (parameter === "products")
    return t("c-takeover-rows", { name: key || t("c-takeover-no-product"), count });
  if (parameter !== "statuses") return t(`c-takeover-ask-${parameter}`);
  if (key.endsWith(": *")) key = t("c-takeover-any-value", { heading });
  else if (key.endsWith(":")) key = t("c-takeover-no-value", { heading });
  return t("c-takeover-rows", { name: key, count });
}

/**
 * @param {Parameter} parameter
 * @param {Question["choices"][0]} choice
 */
function textOf(parameter, { value, rows = 0 }) {
  if (parameter === "event_value") return t("c-takeover-rows", { name: value, count: rows });
  if (parameter === "products") return value || t("c-takeover-nobody");
  if (parameter !== "headings") return t(`c-takeover-${parameter}-${value}`);
  if (value === "event") return t("c-event");
  return t(value === "ignore" ? "c-takeover-ignore" : `c-list-field-${value}`);
}
