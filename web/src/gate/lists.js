// The two lists of a gate: the door list, to admit someone without a code, and
// this phone's last scans.

import { t } from "../shared/texts.js";
import { Dialog, Field } from "../shared/ui.js";
import { html, useMemo, useState } from "../vendor/preact.js";
import { dateText, listedName, placeText, refusalTexts, whenText } from "./answer.js";
import { search } from "./names.js";
import { decide } from "./rules.js";

/** @import { Line } from "./log.js" */
/** @import { Listed } from "./rules.js" */
/** @import { Scanner } from "./scanner.js" */

const SHOWN_MAX = 30;

/**
 * @param {{
 *   scanner: Scanner,
 *   direction: "in" | "out",
 *   admit: (ticket: string) => void,
 *   close: () => void,
 * }} props
 */
export function DoorList({ scanner, direction, admit, close }) {
  const [query, setQuery] = useState("");
  const { current } = scanner;
  const lists = current.map(({ tickets }) => tickets);
  // A phone that lacks one date's list can still search the others.
  const readAt = current.map((date) => date.readAt.list).filter(Boolean);
  const found = useMemo(
    () =>
      search(
        lists.flatMap((list) => [...list.values()]),
        query,
        t("gate-search-labels"),
      ),
    [current, readAt.join(), query],
  );
  const onInput = (/** @type {Event & {currentTarget: HTMLInputElement}} */ event) =>
    setQuery(event.currentTarget.value);
  // The list may be outdated, so every ticket can be tried.
  const item = (/** @type {Listed} */ listed) => {
    const { id, ticket_type: type, receipt, old_order: old } = listed;
    const date = scanner.dateToScan(id, null, direction);
    const { event, terms } = date;
    const when = dateText(scanner, event);
    const result =
      terms &&
      decide(terms, listed, scanner.useOf(id, date), {
        ticket: id,
        direction,
        at: scanner.api.now(),
        gate: scanner.access?.gate ?? "",
      });
    const refusal =
      result && "reason" in result ? refusalTexts(scanner, { ...result, event })[0] : null;
    return html`
      <li key=${id}>
        <div id="about-${id}">
          <b>${listedName(listed) || t("gate-no-name")}</b>
          <p>${[placeText(listed), type].filter(Boolean).join(" · ")}</p>
          ${when && html`<p>${when}</p>`}
          <p class="soft">${t("gate-receipt", { number: receipt })}</p>
          ${old && html`<p class="soft">${t("gate-old-order", { number: old })}</p>`}
          ${refusal && html`<p class="signal">${refusal}</p>`}
        </div>
        <button
          type="button"
          class=${refusal ? "link" : "button outline"}
          aria-describedby="about-${id}"
          onClick=${() => admit(id)}
        >
          ${t(refusal ? "gate-check-again" : `gate-let-${direction}`)}
        </button>
      </li>
    `;
  };
  const statusText = () => {
    if (query.trim() && (found.length > 0 || readAt.length === current.length))
      return t(found.length > SHOWN_MAX ? "gate-found-many" : "gate-found", {
        count: found.length,
      });
    if (scanner.hasClosed()) return t("gate-list-deleted");
    if (readAt.length < current.length)
      return t(scanner.isOffline ? "gate-list-missing" : "gate-list-loading");
    return t("gate-list-age", {
      count: lists.reduce((sum, { size }) => sum + size, 0),
      time: whenText(scanner, Math.min(...readAt) + scanner.api.clockAhead),
    });
  };
  return html`
    <${Dialog} title=${t("gate-find")} close=${close}>
      <${Field}
        label=${t("gate-search")}
        type="search"
        required=${false}
        autocomplete="off"
        spellcheck=${false}
        value=${query}
        onInput=${onInput}
      />
      <p class="hint" role="status">${statusText()}</p>
      <ul class="gate-list">${found.slice(0, SHOWN_MAX).map(item)}</ul>
    <//>
  `;
}

/**
 * @param {Scanner} scanner
 * @param {Line} line
 */
function stateOf({ log }, line) {
  const undo = log.undoOf(line);
  if (line.conflict) return html`<p class="signal">${t("gate-conflict")}</p>`;
  if (undo?.conflict) return html`<p class="signal">${t("gate-undo-refused")}</p>`;
  const states = [
    undo && t("gate-undone"),
    !(undo ?? line).sentAt && t("gate-not-uploaded"),
  ].filter(Boolean);
  return states.length > 0 && html`<p class="soft">${states.join(" · ")}</p>`;
}

/** @param {{scanner: Scanner, undo: (line: Line) => void, close: () => void}} props */
export function Recent({ scanner, undo, close }) {
  const { log, access } = scanner;
  const lines = log.lines.filter(
    (line) =>
      scanner.current.some(({ event }) => event === line.event) &&
      line.gate === access?.gate &&
      ["in", "out"].includes(line.kind),
  );
  const nameOf = (/** @type {Line} */ { event, ticket }) =>
    listedName(scanner.dateOf(event).tickets.get(ticket));
  const item = (/** @type {Line} */ line) => html`
    <li key=${line.nonce}>
      <div id="about-${line.nonce}">
        <b>${nameOf(line) || placeText(line.place)}</b>
        ${nameOf(line) && html`<p>${placeText(line.place)}</p>`}
        ${dateText(scanner, line.event) && html`<p>${dateText(scanner, line.event)}</p>`}
        <p class="soft">${t(`gate-went-${line.kind}`, { time: whenText(scanner, line.at) })}</p>
        ${stateOf(scanner, line)}
      </div>
      ${log.mayUndo(line) && html`
        <button
          type="button"
          class="button outline"
          aria-describedby="about-${line.nonce}"
          onClick=${() => undo(line)}
        >
          ${t("gate-undo")}
        </button>
      `}
    </li>
  `;
  return html`
    <${Dialog} title=${t("gate-recent")} close=${close}>
      ${lines.length === 0 && html`<p class="soft">${t("gate-no-scans")}</p>`}
      <ul class="gate-list" tabindex="0" aria-label=${t("gate-recent")}>
        ${lines.slice(-SHOWN_MAX).reverse().map(item)}
      </ul>
    <//>
  `;
}
