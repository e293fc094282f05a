// The choice among the sheets of a workbook. The node names them, in a refusal or a warning.

import { t } from "../../shared/texts.js";
import { html } from "../../vendor/preact.js";
import { Input } from "../parts.js";
import { messagesIn } from "./messages.js";

/** @import { Schema } from "../../types.js" */
/** @typedef {{names: string[], used: string}} Sheets `used` is empty if the node took none */

/** The files that a picker of lists offers. */
export const LIST_ENDINGS = ".xlsx,.csv,.tsv,.txt";

/**
 * Passes a response on, and reports the sheets that it names.
 * @template T
 * @param {Promise<T>} request
 * @param {((sheets: Sheets) => void) | undefined} report
 * @returns {Promise<T>}
 */
export function notingSheets(request, report) {
  const note = (/** @type {Schema<"FileMessage">[]} */ messages) => {
    const found = messages.find(({ reason }) => ["several_sheets", "sheet_used"].includes(reason));
    if (found) report?.({ names: found.other.split(" / "), used: found.value });
  };
  request.then(
    (data) => note(warningsIn(data)),
    (error) => note(messagesIn(error)),
  );
  return request;
}

/**
 * @param {any} data the response of any route that reads a list
 * @returns {Schema<"FileMessage">[]}
 */
const warningsIn = (data) =>
  (data?.warning_messages ?? data?.warnings ?? []).map(
    (/** @type {any} */ warning) => warning.message ?? warning,
  );

/** @param {{sheets?: Sheets, chosen?: string, choose: (name: string) => void}} props */
export function ChooseSheet({ sheets, chosen, choose }) {
  if (!sheets) return null;
  const value = chosen ?? sheets.used;
  const names = value ? sheets.names : ["", ...sheets.names];
  return html`
    <${Input}
      name="sheet"
      label=${t("c-list-sheet")}
      options=${names.map((name) => [name, name])}
      value=${value}
      onChange=${(/** @type {{currentTarget: HTMLSelectElement}} */ { currentTarget }) =>
        choose(currentTarget.value)}
    />
  `;
}
