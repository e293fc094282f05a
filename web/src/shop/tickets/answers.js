// Lets a ticket's holder enter and correct names and answers. Only an event with questions loads
// this.

import { missingIn, valuesOf } from "../../shared/questions/answers.js";
import { CorrectAnswers, fieldsIn } from "../../shared/questions/correct.js";
import { QUESTION_ASSETS } from "../../shared/questions/form.js";
import { api, useGet } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { html, useState } from "../../vendor/preact.js";
import { placeOf } from "../tickets.js";
import { ALL_DATES, WhichDates } from "./all-dates.js";
import { comingOfSeat } from "./stored.js";

/** @import { Schema } from "../../types.js" */
/**
 * @typedef {object} Props
 * @property {import("./stored.js").Ticket} ticket
 * @property {import("./load.js").MyTickets} mine
 * @property {boolean} [isNew] whether the ticket was accepted just now, so that it asks at once
 */

export const assets = QUESTION_ASSETS;

/**
 * A link, or a reminder while a required answer is missing. Nothing without a network, or once the
 * doors are open.
 * @param {Props} props
 */
export function OwnAnswers({ ticket, mine, isNew = false }) {
  /** @type {ReturnType<typeof useGet<Schema<"Answers">>>} */
  const { data: read } = useGet(`/order/${ticket.order}/answers`);
  const [saved, setSaved] = useState(/** @type {Schema<"Answers"> | null} */ (null));
  const answers = saved ?? read;
  if (!answers?.may_change) return null;

  const fields = fieldsIn(answers);
  const isMissing = missingIn(fields, valuesOf(answers)).length > 0;
  const isAsking = isMissing || (isNew && !saved);
  if (isNew && !isMissing && fields.every(({ kind }) => kind === "name")) return null;

  const done = (/** @type {Schema<"Answers">} */ now) => {
    const question = now.questions.find(({ kind }) => kind === "name")?.id ?? "";
    const savedName = (/** @type {string} */ id) =>
      now.tickets[now.ticket_ids?.indexOf(id) ?? -1]?.[question];
    mine.expect((all) => all.every(({ id, name }) => name === (savedName(id) ?? name)));
    setSaved(now);
  };
  const place = (/** @type {string} */ id) =>
    placeOf(mine.tickets?.find((one) => one.id === id) ?? {});
  const dates = comingOfSeat(ticket, mine.tickets ?? [], api.now()).length;
  // Later, each date may have answers of its own, which a correction must not replace unasked.
  const usualDates = isAsking ? ALL_DATES : "";
  return html`
    <div class=${isAsking ? "notice answers-asked" : undefined}>
      ${isAsking && html`<p>${t("answers-asked", { event: ticket.event.name })}</p>`}
      <${CorrectAnswers}
        look=${isAsking ? "button outline" : "link"}
        title=${isAsking ? t("answers-give") : undefined}
        opens=${isNew}
        order=${ticket.order}
        answers=${answers}
        placeOf=${place}
        done=${done}
      >
        <${WhichDates} ticket=${ticket} count=${dates > 1 ? dates : 0} chosen=${usualDates} />
      <//>
      ${saved && ` ${t("answers-saved")}`}
    </div>
  `;
}
