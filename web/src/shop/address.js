// The dialog in which a guest corrects their e-mail address, before or after paying.

import { session } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { Dialog, Field, Form } from "../shared/ui.js";
import { html } from "../vendor/preact.js";

/** @param {{close: () => void}} props */
export function AddressDialog({ close }) {
  const send = async (/** @type {Record<string, string>} */ { email }) => (await session.correctEmail(email), close());
  return html`<${Dialog} title=${t("wrong-address")} close=${close}>
    <${Form} submit=${t("send-tickets-here")} send=${send}>
      <${Field} label=${t("field-email")} name="email" type="email" maxlength="254" autocomplete="email" defaultValue=${session.user?.email} />
    <//>
  <//>`;
}
