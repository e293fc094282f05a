// The names and answers of an order, for staff.

import { CorrectAnswers } from "../../shared/questions/correct.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { refresh, useList, useRead } from "../data.js";
import { Table } from "../parts.js";
import { placeOf } from "./print.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/**
 * All answers, also to questions that are switched off, and the button that corrects them.
 * @param {{event: FullEvent, order: Schema<"Order">, isBrief?: boolean}} props `isBrief` shows
 *   only the names and the button
 */
export function Answers({ event: { id }, order, isBrief }) {
  /** @type {import("../data.js").Read<Schema<"Answers">>} */
  const { data, error, reload } = useRead(`/order/${order.id}/answers`);
  /** @type {ReturnType<typeof useList<Schema<"Ticket">>>} */
  const list = useList(`/event/${id}/ticket?q=${order.id}`);
  if (!data) return html`<${Failure} error=${error} retry=${reload} />`;

  const tickets = list.data ?? [];
  const place = (/** @type {string} */ ticket) =>
    placeOf(tickets.find((one) => one.id === ticket) ?? {});
  const button = html`
    <${CorrectAnswers}
      look="button outline"
      order=${order.id}
      answers=${data}
      placeOf=${place}
      done=${refresh}
    />
  `;
  const names = tickets.flatMap(({ name }) => name ?? []).join(", ");
  if (isBrief) return html`${names && html`<p>${names}</p>`} ${button}`;

  // The table of tickets has the names.
  const rowsOf = (/** @type {string} */ subject, /** @type {Record<string, unknown>} */ answers) =>
    data.questions
      .filter(({ id, kind }) => kind !== "name" && id in answers)
      .map(({ id, kind, label }) => [
        subject,
        label,
        html`<b>${kind === "checkbox" ? t("c-answer-yes") : answers[id]}</b>`,
      ]);
  const rows = [
    ...data.tickets.flatMap((one, at) => rowsOf(`${at + 1}. ${place(order.tickets[at])}`, one)),
    ...rowsOf(t("answers-of-order"), data.order),
  ];
  const head = [t("c-ticket"), t("c-question"), t("c-answer")];
  return html`
    <div class="stack given-answers">
      ${rows.length > 0 && html`
        <${Table} label=${t("c-fold-questions")} main=${0} head=${head} rows=${rows} />
      `}
      <div class="actions">${button}</div>
    </div>
  `;
}
