// The ways from tickets that were bought as a guest to an account.

import { loginUrl } from "../../shared/router.js";
import { session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Field, Form } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";

/**
 * Asks for the e-mail that proves the user's address.
 * @param {{outline?: boolean}} props
 */
function AskForProof({ outline }) {
  const email = session.user?.email ?? "";
  const send = async () => (
    await session.askLink(email, "account"),
    t("account-link-sent", { email })
  );
  return html`<${Form} outline=${outline} submit=${t("send-account-link")} send=${send} />`;
}

/**
 * A guest has not proved that the address is theirs, so the account is created
 * through a mailed link.
 */
export const AccountOffer = () => html`<p>${t("why-account")}</p><${AskForProof} />`;

/** An account forgets a name that somebody has typed before its owner proved the address. */
export const AskForName = () => html`
  <div class="other-tickets">
    <${Form}
      outline
      submit=${t("save-name")}
      send=${(/** @type {Record<string, string>} */ { name }) => session.rename(name.trim())}
    >
      <p>${t("ask-name")}</p>
      <${Field} label=${t("field-name")} name="name" autocomplete="name" maxlength="120" />
    <//>
  </div>
`;

/**
 * Says how tickets come into the account: those that only this device has, or any others.
 * @param {{hasKept: boolean}} props
 */
export function OtherTickets({ hasKept }) {
  const { email = "", role, email_proved: isProved } = session.user ?? {};
  const text = t(hasKept ? "kept-unproved" : "join-guests", { email });
  if (isProved === false)
    return html`<div class="other-tickets"><p>${text}</p><${AskForProof} outline /></div>`;
  return html`
    <div class="other-tickets">
      <p>${t(!role ? "kept-logged-out" : role === "guest" ? "kept-by-guest" : "kept-elsewhere")}</p>
      ${role === "guest"
        ? html`<${AskForProof} outline />`
        : !role && html`<p><a class="button outline" href=${loginUrl()}>${t("log-in")}</a></p>`}
    </div>
  `;
}
