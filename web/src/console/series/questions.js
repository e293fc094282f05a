// Matches the questions of different dates. Ids belong to one event, so this compares kinds, and
// labels as they were at first or are now. Pure.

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
  const originOf = (/** @type {QuestionForm} */ one) =>
    keyOf({ ...one, label: one.origin ?? one.label });
  return questions.map((question, at) => {
    const twins = questions.filter((other) => originOf(other) === originOf(question));
    const isMain = question === (twins.find(({ active }) => active) ?? twins[0]);
    return isMain ? originOf(question) : `${originOf(question)} ${at}`;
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
 * A date that has the old or the new wording from another origin must not get the question twice.
 * @param {Change} change
 * @param {Record<string, QuestionForm>} own
 * @returns {Change}
 */
export function changeOfOwnQuestion(change, own) {
  const { path, from, to } = change;
  if (path[0] !== "questions" || own[path[1]]) return change;
  const wordings = [from, to].filter(Boolean).map(keyOf);
  const key = Object.keys(own).find((key) => wordings.includes(keyOf(own[key])));
  return key ? { ...change, path: ["questions", key] } : change;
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
