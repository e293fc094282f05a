// Matches the questions of different dates. Ids belong to one event, so this compares labels and
// kinds. Pure.

import { questionForm, questionsBody } from "../editor/form.js";

/** @import { QuestionForm } from "../editor/form.js" */
/** @import { Change } from "./changes.js" */

/**
 * Equal for the questions of two events that ask the same.
 * @param {{kind: string, per: string, label: string}} question
 */
export const keyOf = ({ kind, per, label }) =>
  kind === "name" ? "name" : `${kind} ${per} ${label.trim()}`;

/**
 * A different key for each question. Of two that ask the same, the active one has the plain key.
 * @param {QuestionForm[]} questions
 */
function keysOf(questions) {
  return questions.map((question, at) => {
    const twins = questions.filter((other) => keyOf(other) === keyOf(question));
    const isMain = question === (twins.find(({ active }) => active) ?? twins[0]);
    return isMain ? keyOf(question) : `${keyOf(question)} ${at}`;
  });
}

/**
 * The questions without their ids, by key.
 * @param {QuestionForm[]} questions
 * @param {QuestionForm[]} [before] the same event's, before an edit. A reworded question keeps the
 *   key that it had there
 * @returns {Record<string, QuestionForm>}
 */
export function sharedQuestions(questions, before = []) {
  const oldKeys = keysOf(before);
  const kept = questions.map(
    ({ id }) => oldKeys[before.findIndex((old) => id !== undefined && old.id === id)],
  );
  const keys = keysOf(questions).map(
    (key, at) => kept[at] ?? (kept.includes(key) ? `${key} new` : key),
  );
  const plain = questionsBody(questions).map((one) => questionForm({ ...one, id: undefined }));
  return Object.fromEntries(keys.map((key, at) => [key, plain[at]]));
}

/**
 * The keys of the questions in their new order; null unless an edit has moved one.
 * @param {QuestionForm[]} before
 * @param {QuestionForm[]} after
 */
export function newOrder(before, after) {
  const oldKeys = keysOf(before);
  const keys = Object.keys(sharedQuestions(after, before));
  const unmoved = [...new Set([...oldKeys.filter((key) => keys.includes(key)), ...keys])];
  return keys.every((key, at) => key === unmoved[at]) ? null : after.map(keyOf);
}

/**
 * A date that has the new wording already must not get the question twice.
 * @param {Change} change
 * @param {Record<string, QuestionForm>} own
 * @returns {Change}
 */
export function changeOfOwnQuestion(change, own) {
  const { path, to } = change;
  const isReworded = path[0] === "questions" && change.from && to && !own[path[1]];
  return isReworded && own[keyOf(to)] ? { ...change, path: ["questions", keyOf(to)] } : change;
}

/**
 * A date's questions after changes, with the ids that they have on that date.
 * @param {Record<string, QuestionForm | undefined>} shared
 * @param {QuestionForm[]} own before the changes
 * @param {string[] | null} order from `newOrder`. Questions that it lacks come last
 */
export function questionsFrom(shared, own, order) {
  const ownKeys = keysOf(own);
  const all = Object.entries(shared).flatMap(([key, question]) =>
    question ? { ...question, id: own[ownKeys.indexOf(key)]?.id } : [],
  );
  const place = (/** @type {QuestionForm} */ question) =>
    order?.includes(keyOf(question)) ? order.indexOf(keyOf(question)) : all.length;
  return all.sort((a, b) => place(a) - place(b));
}
