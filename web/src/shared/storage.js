// The only module that uses Web Storage and cookies. Browsers block storage, run out of it, and
// delete it. No page may fail because of that.

/** The user of the last visit, so that pages are drawn without waiting for the server. */
export const USER = "boxoffice.user";

/** The start of the place of each user's tickets in `deviceStore`. */
export const TICKETS = "boxoffice.tickets";

export const ticketsPlace = (/** @type {string} */ user) => `${TICKETS}.${user}`;

/** The token of the personal link with which this tab buys. */
export const MEMBER = "boxoffice.member";

/** The place in a store of an event's hold, as `{hold, intent, name, answers}`. */
export const holdPlace = (/** @type {string} */ event) => `boxoffice.hold.${event}`;

/**
 * The holds that the checkout has stored.
 * @param {Store} store
 * @returns {{event: string, hold: import("../types.js").Schema<"Hold">, name: string}[]}
 */
export function storedHolds(store) {
  const start = holdPlace("");
  const keys = store.keys().filter((key) => key.startsWith(start));
  return keys
    .map((key) => ({ name: "", ...stored(store, key), event: key.slice(start.length) }))
    .filter(({ hold }) => hold);
}

/** The place in `tabStore` of the link of a reservation. */
export const reservationPlace = (/** @type {string} */ event) =>
  `boxoffice.link.reservation.${event}`;

/** Where the waiting page keeps a person's `pass`, `place` and `session`. */
export const queuePlace = (/** @type {string} */ event) => `boxoffice.queue.${event}`;

/**
 * The place in a store of an event's selection, as `{seats, areas, intent}`.
 * @param {{id: string, layout: string}} event
 * @param {string[]} [replaces] the tickets of an exchange, which has its own selection
 */
export const selectionPlace = ({ id, layout }, replaces = []) =>
  ["boxoffice.selection", id, layout, ...replaces].join(".");
/** The next document needs these, and cannot ask the server. They fall back to a cookie. */
const NEEDED_LATER = /^boxoffice\.(language$|queue\.)/;

/** The server sets it beside the refresh cookie, which scripts cannot see. */
const LOGIN_COOKIES = ["boxoffice_logged_in", "__Secure-boxoffice_logged_in"];

/**
 * @template T
 * @param {() => T} action
 */
function attempt(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** @param {string} name */
const getCookie = (name) =>
  attempt(() => {
    const pair = document.cookie.split("; ").find((one) => one.startsWith(`${name}=`));
    return pair && decodeURIComponent(pair.slice(name.length + 1));
  });

/**
 * @param {string} name
 * @param {string} value is kept for a day; empty removes the cookie
 */
const setCookie = (name, value) =>
  attempt(() => {
    const secure = location.protocol === "https:" || name.startsWith("__") ? "; Secure" : "";
    const rules = `Path=/; Max-Age=${value ? 86_400 : 0}; SameSite=Lax${secure}`;
    document.cookie = `${name}=${encodeURIComponent(value)}; ${rules}`;
  });

export const hasLoginCookie = () => LOGIN_COOKIES.some(getCookie);
export const removeLoginCookie = () =>
  LOGIN_COOKIES.filter(getCookie).forEach((name) => setCookie(name, ""));

/** Like `Storage`, but it never throws. What the browser refuses stays in memory. */
export class Store {
  /** @param {() => Storage} open */
  constructor(open) {
    this.open = open;
    /** @type {Map<string, string>} */
    this.refused = new Map();
  }

  keys() {
    const kept = attempt(() => Object.keys(this.open())) ?? [];
    const cookies = attempt(() => document.cookie.split("; ").map((pair) => pair.split("=")[0]));
    const needed = cookies?.filter((name) => name.startsWith(queuePlace(""))) ?? [];
    return [...new Set([...kept, ...needed, ...this.refused.keys()])];
  }

  /** @param {string} key */
  getItem(key) {
    const cookie = NEEDED_LATER.test(key) ? getCookie(key) || null : null;
    return this.refused.get(key) ?? cookie ?? attempt(() => this.open().getItem(key)) ?? null;
  }

  /**
   * @param {string} key
   * @param {string} value
   * @returns {boolean} whether the browser has stored it
   */
  setItem(key, value) {
    try {
      this.open().setItem(key, value);
      this.refused.delete(key);
    } catch {
      this.refused.set(key, value);
    }
    if (NEEDED_LATER.test(key)) setCookie(key, this.refused.get(key) ?? "");
    return !this.refused.has(key);
  }

  /** @param {string} key */
  removeItem(key) {
    this.refused.delete(key);
    if (NEEDED_LATER.test(key)) setCookie(key, "");
    attempt(() => this.open().removeItem(key));
  }
}

export const deviceStore = new Store(() => localStorage);
export const tabStore = new Store(() => sessionStorage);

/**
 * A stored object, or `otherwise` if it is missing or damaged.
 * @param {Store} store
 * @param {string} key
 * @param {object | null} otherwise
 */
export const stored = (store, key, otherwise = {}) =>
  attempt(() => JSON.parse(store.getItem(key) ?? "null")) ?? otherwise;

/**
 * Forgets parts of what the waiting page has stored for an event, if it has the first of them.
 * @param {Store} store
 * @param {string} event
 * @param {string[]} parts
 */
export function forgetInQueue(store, event, parts) {
  const own = stored(store, queuePlace(event));
  if (!own[parts[0]]) return;
  for (const part of parts) delete own[part];
  store.setItem(queuePlace(event), JSON.stringify(own));
}
