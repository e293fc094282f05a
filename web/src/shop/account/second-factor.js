// Setting up a second factor: the password, then the key for an authenticator app,
// then its first code. Replacing one also takes a code from the old phone.

import { QrCode } from "../../shared/qr.js";
import { api, session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { announce, Form } from "../../shared/ui.js";
import { html, useState } from "../../vendor/preact.js";
import { CodeField, CurrentPasswordField } from "./fields.js";

/** @typedef {Record<string, string>} Values */

export const assets = ["shop/account/account.css", "account.ftl"];

/** @param {{done?: () => void}} props */
export function Enrolment({ done }) {
  const replaces = session.user?.second_factor === "enabled";
  const [key, setKey] = useState(/** @type {{secret: string, uri: string} | null} */ (null));
  const begin = async (/** @type {Values} */ { current, code }) =>
    setKey(await api.post("/user/totp", { password: current, code }));
  const confirm = async (/** @type {Values} */ { code }) => {
    await session.confirmSecondFactor(code);
    announce(t("factor-on"));
    done?.();
    document.getElementById("main")?.focus({ preventScroll: true });
  };
  if (!key)
    return html`
      <${Form} outline submit=${t(replaces ? "factor-next" : "factor-begin")} send=${begin}>
        ${replaces && html`<p>${t("factor-old")}</p><${CodeField} />`}
        <${CurrentPasswordField} />
      <//>
    `;
  return html`
    <${Form} key="confirm" submit=${t(replaces ? "factor-switch" : "factor-confirm")} send=${confirm}>
      <div class="factor-key">
        <p>${t(replaces ? "factor-scan-new" : "factor-scan")}</p>
        <${QrCode} text=${key.uri} label=${t("factor-qr")} />
        <code translate="no">${key.secret.replace(/.{4}(?!$)/g, "$& ")}</code>
        <p><a class="link" href=${key.uri}>${t("factor-open")}</a></p>
      </div>
      <${CodeField} />
      <p class="hint">${t("factor-effects")}</p>
    <//>
  `;
}
