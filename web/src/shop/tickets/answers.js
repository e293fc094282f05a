// Lets a buyer correct the names and answers of an order. Only an event with questions loads this.

import { CorrectAnswers } from "../../shared/questions/correct.js";
import { QUESTION_ASSETS } from "../../shared/questions/form.js";
import { useGet } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { html, useState } from "../../vendor/preact.js";
import { placeOf } from "../tickets.js";

/** @import { Schema } from "../../types.js" */

export const assets = QUESTION_ASSETS;

/**
 * Nothing for a ticket from a friend, without a network, or once the doors are open.
 * @param {{ticket: import("./stored.js").Ticket, mine: import("./load.js").MyTickets}} props
 */
export function OwnAnswers({ ticket, mine }) {
  const { questions = [] } = ticket.event;
  /** @type {ReturnType<typeof useGet<Schema<"Answers">>>} */
  const { data: answers } = useGet(`/order/${ticket.order}/answers`);
  /** @type {ReturnType<typeof useGet<Schema<"Order">>>} */
  const { data: order } = useGet(answers?.may_change ? `/order/${ticket.order}` : null);
  const [isSaved, setSaved] = useState(false);
  if (!order) return null;

  const label = questions.find(({ kind }) => kind === "name")?.label ?? "";
  const done = (/** @type {Schema<"Answers">} */ { tickets }) => {
    const savedName = (/** @type {string} */ id) => tickets[order.tickets.indexOf(id)]?.[label];
    mine.expect((all) => all.every(({ id, name }) => name === (savedName(id) ?? name)));
    setSaved(true);
  };
  const place = (/** @type {string} */ id) =>
    placeOf(mine.tickets?.find((one) => one.id === id) ?? {});
  return html`
    <div>
      <${CorrectAnswers}
        look="link"
        order=${order}
        questions=${questions.filter(({ kind }) => kind !== "name" || answers?.may_change_names)}
        placeOf=${place}
        done=${done}
      />
      ${isSaved && ` ${t("answers-saved")}`}
    </div>
  `;
}
