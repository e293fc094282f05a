// Carries names and answers over to the new tickets of an exchange at the counter.

import { read, write } from "../data.js";
import { keyOf } from "../series/questions.js";

/** @import { Schema } from "../../types.js" */
/** @typedef {Schema<"Answers">["order"]} Given by the id of a question */

/**
 * Gives the first new ticket the answers of the first old one, and so on. It replaces no answer,
 * so it can be repeated.
 * @param {{order: string, tickets: string[], hasOrderAnswers: boolean}} old `hasOrderAnswers` if
 *   the answers for the whole order are those of the tickets' holder
 * @param {string} sold the new order
 */
export async function carryAnswers({ order, tickets, hasOrderAnswers }, sold) {
  /** @type {Schema<"Answers">[]} */
  const [old, now] = await Promise.all([order, sold].map((id) => read(`/order/${id}/answers`)));
  const carried = (/** @type {Given} */ given = {}) =>
    Object.fromEntries(
      now.questions.flatMap((asked) => {
        const same = old.questions.find((one) => keyOf(one) === keyOf(asked) && one.id in given);
        const value = same && given[same.id];
        const isOffered = asked.kind !== "choice" || asked.choices?.includes(String(value));
        return asked.active && value && isOffered ? [[asked.id, value]] : [];
      }),
    );
  const replaced = old.tickets.filter((_, at) => tickets.includes(old.ticket_ids?.[at] ?? ""));
  const body = {
    order: { ...carried(hasOrderAnswers ? old.order : {}), ...now.order },
    tickets: now.tickets.map((own, at) => ({ ...carried(replaced[at]), ...own })),
  };
  await write("PUT", `/order/${sold}/answers`, body);
}
