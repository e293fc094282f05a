// Logging in, and at /login#register creating an account. Both then go to the page in `?next=`.

import { ApiError } from "../shared/api.js";
import { navigate, ownPage } from "../shared/router.js";
import { EndingHolds } from "../shared/shell.js";
import { session, useTitle } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { announce, Field, Form } from "../shared/ui.js";
import { html, useState } from "../vendor/preact.js";
import { CodeField, EmailField, FormPage, NameField, NewPasswordField } from "./account/fields.js";

/** @import { ViewProps } from "../types.js" */

export const assets = ["shop/account/account.css", "account.ftl"];

/** @param {ViewProps} props */
export default function Login({ query, fragment }) {
  const isNew = fragment === "register";
  const title = t(isNew ? "create-account" : "log-in");
  const [needsCode, setNeedsCode] = useState(false);
  useTitle(title);
  const send = async (/** @type {Record<string, string>} */ { name, email, password, code }) => {
    try {
      await (isNew
        ? session.register(name.trim(), email, password)
        : session.logIn(email, password, code));
    } catch (error) {
      if (isNew || !(error instanceof ApiError && error.code === "second_factor_required"))
        throw error;
      return setNeedsCode(true);
    }
    announce(t("logged-in-as", { email }));
    navigate(ownPage(query.get("next")) ?? (session.isStaff ? "/console" : "/tickets"), {
      replace: true,
    });
  };
  const other = `/login${location.search}${isNew ? "" : "#register"}`;
  return html`
    <${FormPage} title=${title} lead=${t("why-log-in")}>
      <${Form} submit=${title} send=${send}>
        <${EndingHolds} />
        ${isNew && html`<${NameField} />`}
        <${EmailField} isLogin=${!isNew} onInput=${() => setNeedsCode(false)} />
        ${isNew
          ? html`<${NewPasswordField} label=${t("field-password")} />`
          : html`
              <${Field}
                label=${t("field-password")}
                name="password"
                type="password"
                autocomplete="current-password"
                maxlength="128"
              />
            `}
        ${needsCode && !isNew && html`<${CodeField} />`}
      <//>
      ${needsCode && !isNew && html`<p>${t("factor-lost")}</p>`}
      <p>
        ${t(isNew ? "have-account" : "new-here")}${" "}
        <a class="link" href=${other}>${t(isNew ? "log-in" : "create-account")}</a>
      </p>
      <p><a class="link" href="/account#forgot">${t("forgot-title")}</a></p>
      ${!isNew && html`<p><a class="link" href="/account#lost">${t("lost-title")}</a></p>`}
    <//>
  `;
}
