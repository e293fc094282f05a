// The fields that an event's questions need, and how their values become a request. Pure.

/** @import { Schema } from "../../types.js" */
/**
 * @typedef {Record<string, string | boolean>} Values by the JSON pointer with which the API names
 *   an answer, such as `/tickets/1/0`
 * @typedef {{pointer: string, code: string}} Problem
 * @typedef {Schema<"Question"> & {pointer: string, ticket?: number, isFrozen: boolean}} Field
 *   `ticket` is a position in the order, and absent if the question is about the whole order
 */

/**
 * @param {number | string} question its id
 * @param {number} [ticket]
 */
const pointerOf = (question, ticket) =>
  ticket === undefined ? `/order/${question}` : `/tickets/${ticket}/${question}`;

/**
 * The fields of each ticket, and then those of the order.
 * @param {Schema<"Question">[]} questions
 * @param {number} count of tickets
 * @param {Partial<Schema<"Answers">>} [rights] what the user may change; by default, everything
 * @returns {Field[]}
 */
export function fieldsOf(questions, count, rights = {}) {
  const { locked_tickets: locked = [], locked_names: lockedNames = [] } = rights;
  const asked = questions.filter(({ active }) => active);
  const open = [...Array(count).keys()].filter((ticket) => !locked.includes(ticket));
  return [...open, undefined].flatMap((ticket) =>
    asked
      .filter(({ per }) => per === (ticket === undefined ? "order" : "ticket"))
      .map((question) => ({
        ...question,
        ticket,
        pointer: pointerOf(question.id, ticket),
        isFrozen: question.kind === "name" && lockedNames.some((at) => at === ticket),
      })),
  );
}

/**
 * @param {Schema<"Answers">} answers
 * @returns {Values}
 */
export function valuesOf({ order, tickets }) {
  const entries = (/** @type {object} */ answers, /** @type {number | undefined} */ ticket) =>
    Object.entries(answers).map(([id, value]) => [pointerOf(id, ticket), value]);
  return Object.fromEntries([...entries(order, undefined), ...tickets.flatMap(entries)]);
}

const trimmed = (/** @type {string | boolean} */ value) =>
  typeof value === "string" ? value.trim() : value;

/**
 * @param {Field[]} fields
 * @param {Values} values
 * @returns {Problem[]}
 */
export const missingIn = (fields, values) =>
  fields
    .filter(({ required, isFrozen, pointer }) => required && !isFrozen && !trimmed(values[pointer]))
    .map(({ pointer }) => ({ pointer, code: "missing" }));

/**
 * The body of `PUT .../answers`.
 * @param {Field[]} fields
 * @param {Values} values
 * @param {number} count of tickets
 */
export function answersBody(fields, values, count) {
  const answersOf = (/** @type {number | undefined} */ position) =>
    Object.fromEntries(
      fields
        .filter(({ ticket, isFrozen }) => ticket === position && !isFrozen)
        .map(({ id, pointer }) => [id, trimmed(values[pointer])])
        .filter(([, value]) => value),
    );
  return { order: answersOf(undefined), tickets: [...Array(count).keys()].map(answersOf) };
}
