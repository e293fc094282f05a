// The layout and the fields that the forms about accounts share.

import { checkAddress } from "../../shared/address.js";
import { t } from "../../shared/texts.js";
import { Field } from "../../shared/ui.js";
import { html, useLayoutEffect } from "../../vendor/preact.js";

/**
 * @param {{
 *   title: string,
 *   lead: string,
 *   children: import("../../vendor/preact.js").ComponentChildren,
 * }} props
 */
export const FormPage = ({ title, lead, children }) => html`
  <div class="page form-page"><div><h1>${title}</h1><p>${lead}</p></div><div>${children}</div></div>
`;

/** @param {{defaultValue?: string}} props */
export const NameField = (props) => html`
  <${Field} label=${t("field-name")} name="name" autocomplete="name" maxlength="120" ...${props} />
`;

/**
 * @param {{label?: string, isLogin?: boolean, onInput?: () => void}} props a log-in fails at a
 *   typing error, so it asks about none
 */
export const EmailField = ({ label = t("field-email"), isLogin, onInput }) => html`
  <${Field}
    label=${label}
    name="email"
    type="email"
    ref=${isLogin ? undefined : checkAddress}
    autocomplete="email"
    maxlength="254"
    onInput=${onInput}
  />
`;

/** @param {{label?: string}} props */
export const NewPasswordField = ({ label = t("new-password") }) => html`
  <${Field}
    label=${label}
    hint=${t("password-hint")}
    name="password"
    type="password"
    autocomplete="new-password"
    minlength="8"
    maxlength="128"
  />
`;

export const CurrentPasswordField = () => html`
  <${Field}
    label=${t("current-password")}
    name="current"
    type="password"
    autocomplete="current-password"
    maxlength="128"
  />
`;

/** The code of the second factor. It appears in a second step, so it takes the focus. */
export function CodeField() {
  useLayoutEffect(() => document.getElementsByName("code")[0]?.focus({ preventScroll: true }), []);
  return html`
    <${Field}
      label=${t("factor-code")}
      hint=${t("factor-code-hint")}
      name="code"
      inputmode="numeric"
      autocomplete="one-time-code"
      pattern=" *([0-9] *){6}"
    />
  `;
}
