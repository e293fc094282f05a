// The offer of an account to a guest.

import { session } from "../../shared/shop.js";
import { t } from "../../shared/texts.js";
import { Form } from "../../shared/ui.js";
import { html } from "../../vendor/preact.js";

/**
 * A guest has not proved that the address is theirs, so the account is created
 * through a mailed link.
 */
export function AccountOffer() {
  const email = session.user?.email ?? "";
  const send = async () => (await session.askReset(email), t("account-link-sent", { email }));
  return html`<p>${t("why-account")}</p><${Form} submit=${t("send-account-link")} send=${send} />`;
}
