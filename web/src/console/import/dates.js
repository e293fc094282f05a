// What an import of events has added, and the dates of earlier imports that its file lacks.

import { startText } from "../../shared/format.js";
import { t } from "../../shared/texts.js";
import { Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { readAll, useLoad, write } from "../data.js";
import { useMessage } from "../event/announcement.js";
import { Affected, CancelEvent } from "../event/settings.js";
import { Ask, State } from "../parts.js";
import { schedule } from "../schedule.js";

/** @import { FullEvent } from "../../types.js" */

const titleOf = (/** @type {FullEvent} */ event) => `${event.name}, ${startText(event)}`;

/**
 * @param {{created: string[], missing: string[], isRepeat: boolean}} props ids of events. The new
 *   ones are listed only beside others, which `isRepeat` says the file has
 */
export function ImportedDates({ created, missing, isRepeat }) {
  const { data, error, reload } = useLoad("imported dates", loadUpcoming);
  const among = (/** @type {string[]} */ ids) =>
    (data ?? []).filter(({ id, state }) => ids.includes(id) && state !== "cancelled");
  const added = among(created);
  const [moved, setMoved] = useState(/** @type {string[]} */ ([]));
  const gone = among(missing).filter(({ id }) => !moved.includes(id));
  const item = (/** @type {FullEvent} */ event) => html`
    <${Gone}
      key=${event.id}
      event=${event}
      added=${added}
      onMoved=${() => setMoved([...moved, event.id])}
    />
  `;
  return html`
    <${Failure} error=${error} retry=${reload} />
    ${added.length > 0 && (isRepeat || gone.length > 0) && html`
      <h3>${t("c-import-new", { count: added.length })}</h3>
      <ul class="problems notice" tabindex="0">
        ${added.map((event) => html`<li key=${event.id}>${titleOf(event)}</li>`)}
      </ul>
    `}
    ${gone.length > 0 && html`
      <h3>${t("c-import-gone", { count: gone.length })}</h3>
      <p>${t("c-import-gone-text")}</p>
      ${gone.map(item)}
    `}
  `;
}

/** @returns {Promise<FullEvent[]>} */
const loadUpcoming = () => readAll("/user/event?when=upcoming");

/** @param {{event: FullEvent, added: FullEvent[], onMoved: () => void}} props */
function Gone({ event, added, onMoved }) {
  const message = useMessage("reason", t("c-explanation"));
  const drafts = added.filter(
    ({ name, venue, state }) =>
      state === "draft" && name === event.name && venue.id === event.venue.id,
  );
  const move = async (/** @type {Record<string, string>} */ { draft: id }) => {
    const { starts_at } = drafts.find((draft) => draft.id === id) ?? drafts[0];
    await schedule("POST", `/event/${event.id}/postpone`, { starts_at }, { isQuiet: true });
    await write("DELETE", `/event/${id}`);
    onMoved();
  };
  const options = drafts.map((draft) => [draft.id, startText(draft)]);
  return html`
    <p><b>${titleOf(event)}</b> <${State} event=${event} /></p>
    <div class="actions">
      ${event.state === "draft"
        ? html`
            <${Ask} label=${t("c-delete-draft")} send=${() => write("DELETE", `/event/${event.id}`)}>
              <p>${t("c-delete-draft-text", { name: titleOf(event) })}</p>
            <//>
          `
        : html`
            ${drafts.length > 0 && html`
              <${Ask}
                label=${t("c-import-move")}
                send=${move}
                fields=${[{ name: "draft", label: t("c-new-start"), options, wide: true }]}
              >
                <${Affected} event=${event} />
              <//>
            `}
            <${CancelEvent} event=${event} message=${message} />
          `}
    </div>
  `;
}
