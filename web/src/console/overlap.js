// Asks before an event takes a time at which its venue has another one. The catalog finds those.

import { ApiError } from "../shared/api.js";
import { longDate } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { Dialog } from "../shared/ui.js";
import { html, useLayoutEffect, useState } from "../vendor/preact.js";
import { write } from "./data.js";

/** @typedef {{text: string, answer: (insists: boolean) => void}} Question */

/** @type {((question: Question) => void) | null} */
let show = null;
/** The requests on which the user has insisted, until their outcome is known. */
const insisted = new Set();

/**
 * Like `write`, for requests that publish an event or change its times or venue.
 * @param {string} method
 * @param {string} path
 * @param {object} body
 * @param {Parameters<typeof write>[3]} [options]
 */
export async function schedule(method, path, body, options) {
  const request = JSON.stringify([path, body]);
  if (!insisted.delete(request)) {
    try {
      return await write(method, path, body, options);
    } catch (error) {
      if (!(error instanceof ApiError && error.code === "venue_occupied")) throw error;
      const { name, starts_at: start, time_zone: zone } = error.problem;
      const text = t("c-overlap", { name, date: longDate(start, zone) });
      const insists = await new Promise((answer) =>
        show ? show({ text, answer }) : answer(false),
      );
      if (!insists) throw new Error(text);
    }
  }
  return write(method, path, { ...body, allow_overlap: true }, options).catch((error) => {
    if (error instanceof ApiError && error.unknown) insisted.add(request);
    throw error;
  });
}

/** The place for the question of `schedule`. */
export function OverlapQuestion() {
  const [question, setQuestion] = useState(/** @type {Question | null} */ (null));
  useLayoutEffect(() => {
    show = setQuestion;
    return () => void (show = null);
  }, []);
  if (!question) return null;
  const answer = (/** @type {boolean} */ insists) => () => {
    setQuestion(null);
    question.answer(insists);
  };
  return html`
    <${Dialog} title=${t("c-overlap-title")} close=${answer(false)}>
      <p><b>${question.text}</b></p>
      <p>${t("c-overlap-text")}</p>
      <p class="actions">
        <button type="button" class="button" onClick=${answer(false)}>${t("c-overlap-no")}</button>
        <button type="button" class="button outline" onClick=${answer(true)}>
          ${t("c-overlap-yes")}
        </button>
      </p>
    <//>
  `;
}
