// The fields that an event's questions need, and how their values become a request. Pure.

/** @import { Schema } from "../../types.js" */
/**
 * @typedef {Record<string, string | boolean>} Values by the JSON pointer with which the API names
 *   an answer, such as `/tickets/1/Name`
 * @typedef {{pointer: string, code: string}} Problem
 * @typedef {Schema<"Question"> & {pointer: string, ticket?: number, isFrozen: boolean}} Field
 *   `ticket` is a position in the order, and absent if the question is about the whole order
 */

/**
 * @param {string} label
 * @param {number} [ticket]
 */
const pointerOf = (label, ticket) =>
  (ticket === undefined ? "/order/" : `/tickets/${ticket}/`) +
  label.replaceAll("~", "~0").replaceAll("/", "~1");

/**
 * The fields of each ticket, with its name first, and then those of the order.
 * @param {Schema<"Question">[]} questions
 * @param {number} count of tickets
 * @param {Partial<Schema<"Answers">>} [rights] what the user may change; by default, everything
 * @returns {Field[]}
 */
export function fieldsOf(questions, count, rights = {}) {
  const { locked_tickets: locked = [], may_change_names: mayRename = true } = rights;
  const asked = questions
    .filter(({ active }) => active)
    .sort((a, b) => Number(b.kind === "name") - Number(a.kind === "name"));
  const open = [...Array(count).keys()].filter((ticket) => !locked.includes(ticket));
  return [...open, undefined].flatMap((ticket) =>
    asked
      .filter(({ per }) => per === (ticket === undefined ? "order" : "ticket"))
      .map((question) => ({
        ...question,
        ticket,
        pointer: pointerOf(question.label, ticket),
        isFrozen: question.kind === "name" && !mayRename,
      })),
  );
}

/**
 * @param {Schema<"Answers">} answers
 * @returns {Values}
 */
export function valuesOf({ order, tickets }) {
  const entries = (/** @type {object} */ answers, /** @type {number | undefined} */ ticket) =>
    Object.entries(answers).map(([label, value]) => [pointerOf(label, ticket), value]);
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
        .map(({ label, pointer }) => [label, trimmed(values[pointer])])
        .filter(([, value]) => value),
    );
  return { order: answersOf(undefined), tickets: [...Array(count).keys()].map(answersOf) };
}
