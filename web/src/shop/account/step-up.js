// The dialog that asks for a code before a sensitive request. It is drawn apart from the view, so
// that the form behind it keeps its input.

import { session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Dialog, Form } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";
import { CodeField } from "./fields.js";

export const assets = ["account.ftl"];

/**
 * The open dialog, shared by all requests that wait for it.
 * @type {Promise<boolean> | null}
 */
let asking = null;

/** @typedef {(dialog: import("../../vendor/preact.js").ComponentChildren) => void} Draw */

/**
 * Resolves to true once a code is accepted, and to false if the user gives up.
 * @param {Draw} draw
 */
export const askForCode = (draw) => (asking ??= ask(draw).finally(() => (asking = null)));

/**
 * @param {Draw} draw
 * @returns {Promise<boolean>}
 */
function ask(draw) {
  return new Promise((resolve) => {
    const end = (/** @type {boolean} */ isAccepted) => {
      removeEventListener("popstate", close);
      draw(null);
      resolve(isAccepted);
    };
    const close = () => end(false);
    const send = ({ code = "" }) => session.stepUp(code).then(() => end(true));
    addEventListener("popstate", close);
    draw(html`
      <${Dialog} title=${t("step-up")} close=${close}>
        <${Form} submit=${t("step-up-submit")} send=${send}><${CodeField} /><//>
      <//>
    `);
  });
}
