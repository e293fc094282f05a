// The e-mails that were given up, and the button that sends them again, on top of every page.

import { api, useInterval } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { html, useEffect, useState } from "../vendor/preact.js";
import { write } from "./data.js";
import { Action } from "./parts.js";

const REFRESH_MS = 30_000;

export function LostEmailsBanner() {
  const [lost, setLost] = useState(0);
  const [repeated, setRepeated] = useState(/** @type {number | null} */ (null));
  // The page below reports a node that does not respond.
  const ask = async () => {
    const counts = await api.get("/email/given-up", { attempts: 1 }).catch(() => null);
    if (counts) setLost(counts.lost);
  };
  useEffect(() => void ask(), []);
  useInterval(ask, REFRESH_MS);
  const repeat = async () => {
    const { count } = await write("POST", "/email/repeat", undefined, { isQuiet: true });
    setRepeated(count);
    setLost(0);
  };

  if (lost > 0)
    return html`
      <div class="lost-emails stack">
        <p class="notice error" role="alert">${t("c-emails-lost", { count: lost })}</p>
        <div class="actions"><${Action} run=${repeat}>${t("c-emails-repeat")}<//></div>
      </div>
    `;
  if (repeated === null) return null;
  return html`
    <p class="lost-emails notice" role="status">${t("c-emails-repeated", { count: repeated })}</p>
  `;
}
