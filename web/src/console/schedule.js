// Asks what a node needs to know before an event takes a new time: whether it may overlap another
// one, and what becomes of its entries.

import { ApiError } from "../shared/api.js";
import { longDate } from "../shared/format.js";
import { t } from "../shared/texts.js";
import { Dialog } from "../shared/ui.js";
import { html, useLayoutEffect, useState } from "../vendor/preact.js";
import { write } from "./data.js";

/**
 * @typedef {object} Question
 * @property {"overlap" | "entries"} name begins the ids of its texts
 * @property {string} fact is also the error if the user goes back
 * @property {Record<string, object>} answers the fields that each adds to the request
 */
/** @typedef {Question & {answer: (fields?: object) => void}} Asked */

/** @type {((question: Asked) => void) | null} */
let show = null;
/**
 * The user's answers by request, until its outcome is known.
 * @type {Map<string, object>}
 */
const answered = new Map();

/**
 * @param {ApiError} refusal
 * @returns {Question | undefined}
 */
function questionIn({ code, problem }) {
  if (code === "venue_occupied") {
    const date = longDate(problem.starts_at, problem.time_zone);
    const fact = t("c-overlap", { name: problem.name, date });
    return { name: "overlap", fact, answers: { yes: { allow_overlap: true } } };
  }
  if (problem.errors?.[0].code === "has_entries") {
    const answers = { keep: { entries: "keep" }, undo: { entries: "undo" } };
    return { name: "entries", fact: t("c-entries"), answers };
  }
}

/**
 * Like `write`, for requests that publish an event or change its times or venue.
 * @param {string} method
 * @param {string} path
 * @param {object} body
 * @param {Parameters<typeof write>[3]} [options]
 */
export async function schedule(method, path, body, options) {
  const request = JSON.stringify([path, body]);
  let answers = answered.get(request) ?? {};
  answered.delete(request);
  for (;;) {
    try {
      return await write(method, path, { ...body, ...answers }, options);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.unknown) answered.set(request, answers);
      const question = questionIn(error);
      if (!question) throw error;
      const fields = await new Promise((answer) =>
        show ? show({ ...question, answer }) : answer(undefined),
      );
      if (!fields) throw new Error(question.fact, { cause: error });
      answers = { ...answers, ...fields };
    }
  }
}

/** The place for the questions of `schedule`. */
export function ScheduleQuestion() {
  const [question, setQuestion] = useState(/** @type {Asked | null} */ (null));
  useLayoutEffect(() => {
    show = setQuestion;
    return () => void (show = null);
  }, []);
  if (!question) return null;
  const { name, fact, answers } = question;
  const answer = (/** @type {object | undefined} */ fields) => () => {
    setQuestion(null);
    question.answer(fields);
  };
  const back = answer(undefined);
  return html`
    <${Dialog} title=${t(`c-${name}-title`)} close=${back}>
      <p><b>${fact}</b></p>
      <p>${t(`c-${name}-text`)}</p>
      <p class="actions">
        <button type="button" class="button" onClick=${back}>${t("c-go-back")}</button>
        ${Object.entries(answers).map(([id, fields]) => html`
          <button type="button" class="button outline" onClick=${answer(fields)}>
            ${t(`c-${name}-${id}`)}
          </button>
        `)}
      </p>
    <//>
  `;
}
