// What surrounds every view: the header with the search field, the running hold, and the footer.

import { holdCountdown } from "./format.js";
import { loginUrl, navigate } from "./router.js";
import { logo, sellerText, session, site, useGet, useNow, useUser } from "./shop.js";
import { deviceStore, storedHolds } from "./storage.js";
import { chooseLanguage, language, LANGUAGES, t } from "./texts.js";
import { topBar } from "./ui.js";
import {
  html,
  useEffect,
  useErrorBoundary,
  useLayoutEffect,
  useRef,
  useState,
} from "../vendor/preact.js";

/** @import { List, Schema } from "../types.js" */
/** @import { ComponentChildren } from "../vendor/preact.js" */

/** How long typing must pause before suggestions are fetched, in milliseconds. */
const TYPING_PAUSE = 150;

/**
 * A bare view fills the screen, and draws its own header and `<main id="main">`.
 * @param {{
 *   name: string,
 *   query: URLSearchParams,
 *   isBare: boolean,
 *   children: ComponentChildren,
 * }} props
 */
export function Shell({ name, query, isBare, children }) {
  const [error, recover] = useErrorBoundary((caught) => console.error(caught));
  useEffect(() => void (error && recover()), [location.href]);
  const content = error ? html`<${Unavailable} />` : children;
  const skip = (/** @type {Event} */ event) => (
    event.preventDefault(),
    document.getElementById("main")?.focus()
  );
  const framed = () => html`
    <a class="skip" href="#main" onClick=${skip}>${t("skip")}</a>
    <${Header} name=${name} text=${(name === "search" && query.get("q")) || ""} />
    <${RunningHolds} paid=${query.has("order") ? query.get("event") : ""} />
    <main id="main" tabindex="-1">${content}</main>
    <${Footer} />
  `;
  return html`
    ${isBare ? content : framed()}
    <div id="announcer" class="hidden" aria-live="polite"></div>
  `;
}

/** Stands in for a view that could not be loaded or drawn. */
export function Unavailable() {
  return html`
    <div class="page empty">
      <h1>${t(navigator.onLine ? "unavailable" : "offline")}</h1>
      <p>
        <button type="button" class="button" onClick=${() => location.reload()}>
          ${t("try-again")}
        </button>
      </p>
      <p><a class="link" href="/tickets">${t("show-tickets")}</a></p>
    </div>
  `;
}

/** The logo of the house, or else its name. It belongs on the page's own background. */
export const Logo = () =>
  logo
    ? html`
        <picture class="logo">
          <source srcset=${logo.dark} media="screen and (prefers-color-scheme: dark)" />
          <img src=${logo.light} alt=${site.name} />
        </picture>
      `
    : site.name;

/** @param {{name: string, text: string}} props */
function Header({ name, text }) {
  const user = useUser();
  const current = (/** @type {string} */ page) => (page === name ? "page" : undefined);
  const login = ["login", "account", "home"].includes(name) ? "/login" : loginUrl();
  return html`
    <header class="top ${name === "search" ? "is-searching" : ""}">
      <a class="brand" href="/"><${Logo} /></a>
      <${SearchField} text=${text} isWanted=${name === "search" && !location.search} />
      <nav aria-label=${t("nav-main")}>
        <a class="to-search" href="/search">${t("nav-search")}</a>
        ${session.isStaff && html`<a href="/console">${t("nav-console")}</a>`}
        <a href="/tickets" aria-current=${current("tickets")}>${t("nav-tickets")}</a>
        ${user && user.role !== "guest"
          ? html`<a href="/account" aria-current=${current("account")}>${t("nav-account")}</a>`
          : html`<a href=${login} aria-current=${current("login")}>${t("log-in")}</a>`}
      </nav>
    </header>
  `;
}

/**
 * A combobox with suggestions.
 * @param {{text: string, isWanted: boolean}} props `isWanted` moves the focus here
 */
function SearchField({ text, isWanted }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [typed, setTyped] = useState(text);
  const [asked, setAsked] = useState("");
  const [isOpen, setOpen] = useState(false);
  const [active, setActive] = useState(-1);
  useLayoutEffect(() => setTyped(text), [text]);
  useLayoutEffect(() => void (isWanted && input.current?.focus()), [isWanted]);
  useEffect(() => {
    const timer = setTimeout(() => setAsked(typed.trim()), TYPING_PAUSE);
    return () => clearTimeout(timer);
  }, [typed]);
  /** @type {{data?: List<Schema<"Suggestion">>}} */
  const { data } = useGet(
    isOpen && asked ? `/event/suggest?limit=6&q=${encodeURIComponent(asked)}` : null,
  );
  // The last suggestions stay until the next ones arrive.
  const last = useRef(/** @type {Schema<"Suggestion">[]} */ ([]));
  last.current = isOpen && typed.trim() ? (data?.data ?? last.current) : [];
  const options = last.current;

  const search = (/** @type {string} */ words) => {
    setOpen(false);
    setActive(-1);
    setTyped(words);
    navigate(words ? `/search?q=${encodeURIComponent(words)}` : "/search");
  };
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (options.length === 0 || (!step && event.key !== "Escape")) return;
    event.preventDefault();
    setActive(step ? ((active + 1 + step + options.length + 1) % (options.length + 1)) - 1 : -1);
    setOpen(Boolean(step));
  };
  const onInput = () => (setTyped(input.current?.value ?? ""), setOpen(true), setActive(-1));
  const onSubmit = (/** @type {Event} */ event) => (
    event.preventDefault(),
    search(options[active]?.text ?? input.current?.value.trim() ?? "")
  );
  const keepFocus = (/** @type {Event} */ event) => event.preventDefault();
  return html`
    <form class="find" role="search" onSubmit=${onSubmit}>
      <input
        ref=${input}
        type="search"
        role="combobox"
        value=${typed}
        maxlength="200"
        autocomplete="off"
        enterkeyhint="search"
        aria-label=${t("search-label")}
        placeholder=${t("search-placeholder")}
        aria-autocomplete="list"
        aria-controls="suggestions"
        aria-expanded=${options.length > 0}
        aria-activedescendant=${options[active] && `suggestion-${active}`}
        onInput=${onInput}
        onKeyDown=${onKeyDown}
        onBlur=${() => setOpen(false)}
      />
      <ul
        id="suggestions"
        role="listbox"
        aria-label=${t("suggestions")}
        hidden=${options.length === 0}
        onMouseDown=${keepFocus}
      >
        ${options.map((option, index) => html`
          <li
            id="suggestion-${index}"
            role="option"
            aria-selected=${index === active}
            onClick=${() => search(option.text)}
          >
            ${option.text} <span class="soft">${t(`suggestion-${option.kind}`)}</span>
          </li>
        `)}
      </ul>
    </form>
  `;
}

/**
 * @param {number} now
 * @param {string | null} except an event
 */
export const runningHolds = (now, except) =>
  storedHolds(deviceStore).filter(
    ({ event, hold }) => event !== except && Date.parse(hold.expires_at) > now,
  );

/**
 * @param {Schema<"Hold">} hold
 * @param {string} event its name
 */
export function heldText({ seats, areas = [] }, event) {
  const places = areas.reduce((sum, area) => sum + (area.quantity ?? 0), 0);
  return t(places > 0 ? "held-tickets" : "held-seats", { count: seats.length + places, event });
}

/**
 * Names the holds that are released when the device's guest leaves it.
 * @param {{except?: string}} props an event
 */
export function EndingHolds({ except }) {
  const line = (/** @type {{hold: Schema<"Hold">, name: string}} */ { hold, name }) => html`
    <p class="notice" key=${hold.id}>
      ${t("hold-would-end", { held: heldText(hold, name) })}
    </p>
  `;
  const holds = runningHolds(useNow(), except ?? null);
  return session.user?.role === "guest" && holds.map(line);
}

/** @param {{paid: string | null}} props the event whose order the page shows */
function RunningHolds({ paid }) {
  const now = useNow();
  const running = runningHolds(now, paid);
  if (!useUser() || running.length === 0) return null;
  const lines = running.map(
    ({ event, hold, name }) => html`
      <a key=${hold.id} href="/checkout/${event}/${hold.id}">
        <span>${heldText(hold, name)}</span>
        <span class="figures" role="timer">${holdCountdown(hold, now).text}</span>
        <span class="link">${t("pay-now")}</span>
      </a>
    `,
  );
  return html`<aside class="running" ref=${topBar} aria-label=${t("held-label")}>${lines}</aside>`;
}

function Footer() {
  const others = Object.entries(LANGUAGES).filter(([tag]) => tag !== language);
  return html`
    <footer class="bottom">
      <span class="brand">${site.name}</span>
      <a href="/account#lost">${t("lost-tickets")}</a>
      ${site.terms_url && html`<a href=${site.terms_url}>${t("site-terms")}</a>`}
      ${site.privacy_url && html`<a href=${site.privacy_url}>${t("site-privacy")}</a>`}
      ${site.legal_notice_url && html`
        <a href=${site.legal_notice_url}>${t("site-legal-notice")}</a>
      `}
      ${others.map(([tag, name]) => html`
        <button type="button" lang=${tag} onClick=${() => chooseLanguage(tag)}>${name}</button>
      `)}
      ${sellerText() && html`<p class="hint">${sellerText()}</p>`}
    </footer>
  `;
}
