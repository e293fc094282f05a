// A form control with its label, hint and error.

import { html, useId } from "../vendor/preact.js";

/**
 * @typedef {{
 *   name: string,
 *   label: string,
 *   hint?: string,
 *   options?: string[][],
 *   wide?: boolean,
 * } & Record<string, unknown>} FieldSpec
 */

/**
 * A labelled input, text area, select or checkbox, with its error. Other
 * properties go to the control.
 * @param {FieldSpec} props
 */
export function Input({ label, hint, error, options, wide, unit, ...input }) {
  const id = useId();
  const described =
    [error && `${id}-error`, hint && `${id}-hint`].filter(Boolean).join(" ") || undefined;
  const own = {
    id,
    "aria-invalid": error ? "true" : undefined,
    "aria-describedby": described,
    autocomplete: "off",
    ...input,
  };
  const notes = html`
    ${error && html`<p class="hint signal" id="${id}-error">${error}</p>`}
    ${hint && html`<p class="hint" id="${id}-hint">${hint}</p>`}
  `;
  if (input.type === "checkbox") {
    return html`
      <div class="check is-wide">
        <input ...${own} />
        <div><label for=${id}>${label}</label>${notes}</div>
      </div>
    `;
  }
  const option = (/** @type {string[]} */ [value, text]) => html`
    <option value=${value} selected=${value === (input.value ?? input.defaultValue)}>
      ${text ?? value}
    </option>
  `;
  let control = input.rows ? html`<textarea ...${own} />` : html`<input ...${own} />`;
  if (options) control = html`<select ...${own}>${options.map(option)}</select>`;
  return html`
    <div class=${wide ? "field is-wide" : "field"}>
      <label for=${id}>${label}${unit && html` <span class="soft">${unit}</span>`}</label>
      ${control}${notes}
    </div>
  `;
}
