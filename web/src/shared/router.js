// Navigation without page loads, and the loading of a view with its styles and texts.

import { reservationPlace, stored, tabStore } from "./storage.js";
import { loadTexts } from "./texts.js";

/**
 * The shop's pages. Each is the default export of `shop/{name}.js`. The console and the gate
 * have their own folders.
 */
const ROUTES = Object.entries({
  home: /^\/$/,
  search: /^\/search$/,
  event: /^\/e\/(?<id>\w+)$/,
  seats: /^\/e\/(?<id>\w+)\/seats$/,
  console: /^\/console(?:\/(?<path>.*))?$/,
  checkout: /^\/checkout\/(?<event>\w+)\/(?<hold>\w+)$/,
  tickets: /^\/tickets(?:\/(?<id>\w+))?$/,
  gate: /^\/gate$/,
  login: /^\/login$/,
  account: /^\/account$/,
});

/**
 * The page at a path, or null if the path is not a page of the shop.
 * @param {string} path
 */
export function match(path) {
  for (const [name, pattern] of ROUTES) {
    const found = pattern.exec(path);
    if (found) return { name, params: { ...found.groups } };
  }
  return null;
}

/**
 * The page that a mailed link such as `/#/reset/{token}` opens, or null. The token stays in the
 * fragment, which no server sees.
 * @param {string} hash
 */
export function mailedLink(hash) {
  const [, kind, token] = /^#\/(\w+)\/?(.*)$/.exec(hash) ?? [];
  if (!kind) return null;
  if (kind === "event") return `/e/${token}`;
  if (kind === "tickets") {
    const [offer, event] = token.split("/");
    return `/tickets${event ? `?event=${event}` : ""}${offer && `#offer/${offer}`}`;
  }
  return token ? `/account#${kind}/${token}` : "/account";
}

/**
 * The token of the last mailed link of a kind. It gives access, so it moves from the URL and the
 * history to the tab's storage, where it survives a login.
 * @param {string} kind
 */
export function mailedToken(kind) {
  const [name, token] = location.hash.slice(1).split("/");
  if (name === kind && token) {
    tabStore.setItem(`boxoffice.link.${kind}`, token);
    history.replaceState(history.state, "", `#${kind}`);
  }
  return tabStore.getItem(`boxoffice.link.${kind}`) ?? "";
}

/**
 * @typedef {object} ReservationLink
 * @property {string} [token]
 * @property {string} [hold] the last one that this tab made with it
 * @property {Record<string, number>} [wanted] how many to buy of each line; all by default
 */

/**
 * What this tab knows of the link of a reservation, `/e/{event}#reservation={token}`. The token
 * moves like that of a mailed link.
 * @param {string} event
 * @param {ReservationLink} [change] is stored
 * @returns {ReservationLink}
 */
export function reservationLink(event, change) {
  const token = /^#reservation=([\w.~-]*)/.exec(location.hash)?.[1];
  if (token !== undefined) history.replaceState(history.state, "", "#reservation");
  const known = stored(tabStore, reservationPlace(event));
  const isNew = token !== undefined && token !== known.token;
  const link = { ...(isNew ? { token } : known), ...change };
  if (isNew || change) tabStore.setItem(reservationPlace(event), JSON.stringify(link));
  return link;
}

/**
 * The place in `deviceStore` of the page with the waiting list for which the user confirms
 * their e-mail address.
 */
export const AFTER_CONFIRMING = "boxoffice.after-confirming";

/** The URL of the login, which then returns to this page. */
export const loginUrl = () =>
  "/login?next=" +
  encodeURIComponent(location.pathname + location.search + location.hash.split("/")[0]);

/**
 * `target` if it is a page of this shop, so that a link to the login cannot send people elsewhere.
 * @param {string | null} target
 */
export const ownPage = (target) => (target && match(target.split(/[?#]/)[0]) ? target : null);

/**
 * Goes to a URL. The checkout has its own content security policy, so entering or leaving it
 * loads a new document.
 * @param {string} target
 * @param {{replace?: boolean}} [options] `replace` leaves no entry in the history
 */
export function navigate(target, { replace = false } = {}) {
  const url = new URL(target, location.href);
  const from = match(location.pathname);
  const to = url.origin === location.origin ? match(url.pathname) : null;
  if (!to || to.name === "checkout" || from?.name === "checkout")
    return replace ? location.replace(url) : location.assign(url);
  if (replace) history.replaceState(history.state, "", url);
  else {
    history.replaceState({ ...history.state, scroll: scrollY }, "");
    history.pushState({}, "", url);
  }
  dispatchEvent(new Event("navigated"));
}

/**
 * Handles a click on a link to a page of the shop.
 * @param {MouseEvent} event
 */
export function followLink(event) {
  const link = event.target instanceof Element ? event.target.closest("a[href]") : null;
  if (
    !(link instanceof HTMLAnchorElement) ||
    link.target ||
    link.download ||
    link.origin !== location.origin ||
    !match(link.pathname)
  )
    return;
  if (
    event.defaultPrevented ||
    event.button !== 0 ||
    event.metaKey ||
    event.ctrlKey ||
    event.shiftKey ||
    event.altKey
  )
    return;
  event.preventDefault();
  navigate(link.href, { replace: link.href === location.href });
}

/** @type {Map<string, Promise<void>>} */
const loading = new Map();

/**
 * Loads a style sheet (`gate/gate.css`) or texts (`gate.ftl`), once. A load that
 * failed can be repeated.
 * @param {string} name
 */
export function loadAsset(name) {
  const known = loading.get(name) ?? (name.endsWith(".css") ? loadStyle(name) : loadTexts(name));
  loading.set(name, known);
  known.catch(() => loading.delete(name));
  return known;
}

/**
 * Waits for a module, and loads the files that it lists in `export const assets`.
 * @template {object} M
 * @param {Promise<M>} imported
 */
export async function withAssets(imported) {
  const module = await imported;
  await Promise.all(/** @type {{assets?: string[]}} */ (module).assets?.map(loadAsset) ?? []);
  return module;
}

/**
 * @param {string} name
 * @returns {Promise<void>}
 */
function loadStyle(name) {
  return new Promise((loaded, failed) => {
    const link = Object.assign(document.createElement("link"), {
      rel: "stylesheet",
      href: new URL(`../${name}`, import.meta.url).href,
    });
    link.onload = () => loaded();
    link.onerror = () => (link.remove(), failed(new Error(`cannot load ${name}`)));
    document.head.append(link);
  });
}
