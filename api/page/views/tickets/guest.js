// What only guests are offered: an account, and a correction of their address.

import { session } from "../../shop.js";
import { t } from "../../texts.js";
import { Field, Form } from "../../ui.js";
import { html } from "../../vendor/preact.js";

/** A guest has not proved that the address is theirs, so the account is created through a mailed link. @param {{why: string}} props */
export function AccountOffer({ why }) {
  const email = session.user?.email ?? "";
  const send = async () => (await session.askReset(email), t("account-link-sent", { email }));
  return html`<p>${why}</p><${Form} submit=${t("send-account-link")} send=${send} />`;
}

/** @param {{done: () => void}} props */
export function AddressForm({ done }) {
  const send = async (/** @type {Record<string, string>} */ { email }) => (await session.correctEmail(email), done());
  return html`<${Form} submit=${t("send-tickets-here")} send=${send}>
    <${Field} label=${t("field-email")} name="email" type="email" maxlength="254" autocomplete="email" defaultValue=${session.user?.email} />
  <//>`;
}
