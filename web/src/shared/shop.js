// What all views share: the API client, the session, the server's first data, and
// hooks that read them.

import { Api } from "./api.js";
import { Session } from "./session.js";
import { deviceStore, MEMBER, tabStore } from "./storage.js";
import { t } from "./texts.js";
import { useEffect, useLayoutEffect, useReducer, useState } from "../vendor/preact.js";

/** @import { FullEvent } from "../types.js" */

/**
 * @typedef {"seller_name" | "seller_address" | "tax_id" | "tax_note" | "contact_email"
 *   | `${"legal_notice" | "terms" | "privacy"}_url`} Setting
 */
/**
 * @type {{
 *   site: {name: string} & Partial<Record<Setting, string>>,
 *   logo?: {light: string, dark: string},
 *   event?: FullEvent,
 * }}
 */
const first = JSON.parse(document.getElementById("data")?.textContent ?? "");

export const { site, logo } = first;
export const api = new Api();
api.member = tabStore.getItem(MEMBER) ?? "";
export const session = new Session(api, deviceStore);

/**
 * The last response of each public path, so that a page that the user returns to is drawn at once.
 * @type {Map<string, unknown>}
 */
const seen = new Map();

/** @param {string} id */
const eventPath = (id) => `/event/${id}?expand=venue,performers`;

/**
 * Lets the page of an event be drawn before its own request is answered.
 * @param {FullEvent} event
 */
export const rememberEvent = (event) => void seen.set(eventPath(event.id), event);
if (first.event) rememberEvent(first.event);

/**
 * Gets a path, again whenever it changes. While a reload runs, and if it fails,
 * `data` stays what it was.
 * @template T
 * @param {string | null} path null gets nothing
 * @returns {{data: T | undefined, error: Error | undefined, reload: () => void}}
 */
export function useGet(path) {
  const [result, setResult] = useState(
    /** @type {{path?: string, data?: T, error?: Error}} */ ({}),
  );
  const [turn, setTurn] = useState(0);
  const reload = () => setTurn((last) => last + 1);
  useLayoutEffect(() => {
    if (path === null) return;
    let isCurrent = true;
    api.get(path).then(
      (data) => {
        if (path.startsWith("/event") && !path.includes("/hold/")) seen.set(path, data);
        if (isCurrent) setResult({ path, data });
      },
      (error) =>
        isCurrent &&
        setResult((last) => ({ path, data: last.path === path ? last.data : undefined, error })),
    );
    addEventListener("online", reload);
    return () => {
      isCurrent = false;
      removeEventListener("online", reload);
    };
  }, [path, turn]);
  const own = result.path === path ? result : {};
  return {
    data: own.data ?? /** @type {T | undefined} */ (seen.get(path ?? "")),
    error: own.error,
    reload,
  };
}

/**
 * An event with its venue and performers.
 * @param {string} id
 * @returns {ReturnType<typeof useGet<FullEvent>>}
 */
export const useEvent = (id) => useGet(eventPath(id));

/**
 * The user, or null. After a reload it is the user of the last visit, until the
 * server says otherwise.
 */
export function useUser() {
  const [, redraw] = useReducer((/** @type {number} */ turn) => turn + 1, 0);
  useLayoutEffect(() => {
    const changed = () => redraw(undefined);
    session.listeners.add(changed);
    return () => void session.listeners.delete(changed);
  }, []);
  return session.user;
}

/**
 * Calls the newest `action` at an interval.
 * @param {() => void} action
 * @param {number | null} ms null pauses
 */
export function useInterval(action, ms) {
  const [newest] = useState({ action });
  newest.action = action;
  useEffect(() => {
    if (ms === null) return;
    const timer = setInterval(() => newest.action(), ms);
    return () => clearInterval(timer);
  }, [ms]);
}

/**
 * The server's time in milliseconds. Redraws the component at an interval.
 * @param {number} [ms]
 */
export function useNow(ms = 1000) {
  const [, setTick] = useState(0);
  useInterval(() => setTick((tick) => tick + 1), ms);
  return api.now();
}

/**
 * Whether the waiting list holds tickets for the user, which it also does while others are on sale.
 * @param {{id: string, sale?: {held?: number}}} event
 */
export function useHasOffer({ id, sale }) {
  const role = useUser()?.role ?? "guest";
  /** @type {{data?: import("../types.js").List<import("../types.js").Schema<"WaitlistEntry">>}} */
  const { data } = useGet(role !== "guest" && sale?.held ? "/user/waitlist" : null);
  return Boolean(data?.data.some(({ event, offer }) => event === id && offer));
}

/**
 * Sets the title of the browser's tab.
 * @param {string | undefined} title without the site's name
 */
export function useTitle(title) {
  useLayoutEffect(
    () => void (document.title = title ? `${title} – ${site.name}` : site.name),
    [title],
  );
}

/**
 * Who sells the tickets, and who organises their event.
 * @param {{name: string, email: string}} [organiser]
 */
export function sellerText(organiser) {
  const seller = [site.seller_name, site.seller_address].filter(Boolean).join(", ");
  const facts = [
    organiser && t("site-organiser", organiser),
    seller && t("site-seller", { seller }),
  ];
  return [
    ...facts,
    site.tax_id && t("site-tax-id", { id: site.tax_id }),
    site.tax_note,
    site.contact_email,
  ]
    .filter(Boolean)
    .join(" · ");
}
