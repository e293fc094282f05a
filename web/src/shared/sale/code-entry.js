// The one field for a promo code, and what the code gives or why it is refused.

import { exchangedTickets, withExchange } from "../exchange.js";
import { longDeadline, money } from "../format.js";
import { api } from "../shop.js";
import { deviceStore, holdPlace, stored, tabStore } from "../storage.js";
import { t } from "../texts.js";
import { Failure, Field, Form } from "../ui.js";
import {
  html,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from "../../vendor/preact.js";
import { Code, parseLink } from "./code.js";
import { useRedraw } from "./parts.js";

/** @import { FullEvent } from "../../types.js" */

/** A longer timeout would fire at once. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/**
 * A page's code. One in the URL moves to the tab's storage. The counter stores none.
 * @param {string} event
 */
export function useCode(event, { isInPerson = false } = {}) {
  const redraw = useRedraw();
  const replaces = exchangedTickets();
  const code = useMemo(
    () => new Code(api, event, isInPerson ? { isInPerson } : { store: tabStore, replaces }),
    [event, replaces.join()],
  );
  useLayoutEffect(() => {
    code.listeners.add(redraw);
    if (!parseLink(location.href)) code.read();
    return () => (code.listeners.delete(redraw), code.stop());
  }, [code]);
  // A second link to the same page loads no new document.
  useLayoutEffect(() => {
    if (!parseLink(location.href)) return;
    const url = new URL(location.href);
    code.enter(url.href);
    for (const name of ["code", "member"]) url.searchParams.delete(name);
    history.replaceState(history.state, "", url.pathname + url.search);
  });
  return code;
}

/**
 * The waiting page, which then only asks for the proof of a person, and continues to the seats.
 * @param {Code} code
 */
export const proofUrl = ({ event, text }) =>
  `${withExchange(`/event/${event}/wait`)}#presale=${encodeURIComponent(text)}`;

/** @param {Code} code */
function benefitText({ opens, available }) {
  if (!opens) return "";
  const { code, percent_bps: share, amount } = opens;
  return [
    t("code-applied", { code }),
    share && t("code-percent", { percent: share / 100 }),
    amount && t("code-amount", { amount: money(amount) }),
    available === 0 && t("code-none-free"),
    available && t("code-allocation"),
  ]
    .filter(Boolean)
    .join(" ");
}

/**
 * Checks a link that was opened too early again when its presale begins.
 * @param {Code} code
 * @param {FullEvent} event
 */
function useStart(code, { sale }) {
  const from =
    code.error && code.entered.isLink && (code.error.problem.from ?? sale?.presale?.from);
  useEffect(() => {
    const left = Date.parse(from) - api.now();
    if (!(left > 0 || code.error?.problem.from)) return;
    const pause = Math.max(left, 0) + 2000 + Math.random() * 3000;
    const timer = setTimeout(() => code.read(), Math.min(pause, TIMEOUT_MS_MAX));
    return () => clearTimeout(timer);
  }, [from, code.error]);
}

/**
 * @param {{code: Code, event: FullEvent, isOpen?: boolean, done?: () => void}} props `isOpen` shows
 *   the field without a click; `done` is called when a code is accepted or removed
 */
export function CodeEntry({ code, event, isOpen, done }) {
  const [isAsked, setAsked] = useState(false);
  const node = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => void (isAsked && node.current?.querySelector("input")?.focus()), [isAsked]);
  useStart(code, event);
  const { text, opens, error, cancel } = code;
  // A link opens the page at its top, where the poster fills the screen.
  const needsLook = Boolean(error || cancel);
  useEffect(() => {
    if (needsLook) node.current?.scrollIntoView({ block: "nearest" });
  }, [needsLook]);
  if (!text && !isOpen && !isAsked)
    return html`
      <p>
        <button type="button" class="link" onClick=${() => setAsked(true)}>${t("code-add")}</button>
      </p>
    `;

  const enter = async (/** @type {string} */ typed) => {
    // The control that has the focus is about to go.
    node.current?.focus();
    setAsked(true);
    await code.enter(typed);
    if (!code.isUnresolved) done?.();
  };
  const { reason, from } = error?.problem ?? {};
  const isInOwnHold =
    ["used_up", "already_used"].includes(reason) &&
    stored(deviceStore, holdPlace(event.id)).hold?.promo === text.toUpperCase();
  let status = benefitText(code);
  if (text && !opens && !error) status = t(cancel ? "code-waiting" : "code-checking");
  if (from) status = t("code-from", { date: longDeadline(from, event.time_zone) });
  if (isInOwnHold) status = t("code-held");
  return html`
    <div class="code-entry" tabindex="-1" ref=${node}>
      ${status
        ? html`<p class=${opens ? "notice good" : "notice"} role="status">${status}</p>`
        : html`
            <${Form}
              outline
              submit=${t("code-use")}
              send=${(/** @type {Record<string, string>} */ { promo }) =>
                promo === text && code.entered.member ? code.read() : enter(promo)}
            >
              <${Field}
                key=${text}
                label=${t("code")}
                name="promo"
                autocomplete="off"
                spellcheck=${false}
                defaultValue=${text}
              />
              <${Failure} error=${error} />
            <//>
          `}
      ${text && html`
        <p>
          <button type="button" class="link" onClick=${cancel ?? (() => enter(""))}>
            ${t(cancel ? "code-stop" : "code-remove")}
          </button>
        </p>
      `}
    </div>
  `;
}
