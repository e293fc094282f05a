// Writing to the audience of an event: its announcement, which also explains a
// postponement or a cancellation.

import { Announcement } from "../../shared/prose.js";
import { t } from "../../shared/texts.js";
import { announce, Failure } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { read, useRead, write } from "../data.js";
import { useOwnChanges } from "../editor/own-changes.js";
import { Action, Fields, Opens, Section } from "../parts.js";
import { Unreachable } from "./unreachable.js";

/** @import { FullEvent, Schema } from "../../types.js" */

/**
 * @param {FullEvent} event
 * @param {string | null} announcement
 */
const save = ({ id, version }, announcement) =>
  write("PATCH", `/event/${id}`, { announcement }, { version });

/**
 * A field for an announcement, and its preview.
 * @param {string} name
 * @param {string} label
 * @param {string} [first]
 */
export function useMessage(name, label, first = "") {
  const [value, setValue] = useState(first);
  const onInput = (/** @type {{currentTarget: HTMLTextAreaElement}} */ { currentTarget }) =>
    setValue(currentTarget.value);
  const text = value.trim();
  const preview =
    text &&
    html`
      <div class="stack">
        <p class="soft">${t("c-message-preview")}</p>
        <${Announcement} text=${text} />
      </div>
    `;
  return {
    text,
    preview,
    clear: () => setValue(""),
    field: { name, label, hint: t("c-message-hint"), rows: 3, wide: true, value, onInput },
  };
}

/** @param {{event: FullEvent}} props */
export function Announce({ event }) {
  const draw = (/** @type {() => void} */ close) => html`
    <${Compose} event=${event} close=${close} />
  `;
  return html`
    <${Section} id="announcement" title=${t("c-announcement")} text=${t("c-announcement-text")}>
      <${Announcement} text=${event.announcement} />
      <div class="actions">
        <${Opens}
          label=${t(event.announcement ? "c-announcement-change" : "c-announcement-write")}
          draw=${draw}
        />
        ${event.announcement && html`
          <${Action} look="link" run=${() => save(event, null)}>${t("c-announcement-remove")}<//>
        `}
      </div>
    <//>
  `;
}

/**
 * Nothing can be sent until the number of recipients is on the screen.
 * @param {{event: FullEvent, close: () => void}} props
 */
function Compose({ event, close }) {
  const { text, field, preview } = useMessage(
    "announcement",
    t("c-announcement"),
    event.announcement,
  );
  const { changed } = useOwnChanges({ announcement: event.announcement ?? "" });
  /** @type {import("../data.js").Read<Schema<"Recipients">>} */
  const { data, error, reload, isFresh } = useRead(`/event/${event.id}/recipients`, 15_000);
  if (!data || !isFresh) return html`<${Failure} error=${error} retry=${reload} />`;
  const count = text === event.announcement ? 0 : data.count;
  const send = async () => {
    const newest = await read(`/event/${event.id}`);
    if (changed({ announcement: text }, { announcement: newest.announcement ?? "" }).length > 0)
      await save(newest, text);
    close();
    announce(t("command-done"));
  };
  return html`
    <${Fields}
      look="button"
      fields=${[{ ...field, required: true }]}
      send=${send}
      submit=${t(count > 0 ? "c-save-and-mail" : "c-save-changes")}
      after=${html`
        ${preview}
        <p role="status">${t("c-recipients", { count })}</p>
        <${Unreachable} id=${event.id} />
      `}
    />
  `;
}
