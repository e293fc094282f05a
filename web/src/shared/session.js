// The user's session. The access token is only kept in memory. When it has expired, and after a
// reload, the HttpOnly refresh cookie gets a new one.

import { ApiError, newKey } from "./api.js";
import {
  hasLoginCookie,
  removeLoginCookie,
  stored,
  storedHolds,
  tabStore,
  TICKETS,
  ticketsPlace,
  USER,
} from "./storage.js";
import { t } from "./texts.js";

/** @import { Schema } from "../types.js" */

/** All that a log-out leaves on the device: the language, and the house's unsaved events. */
const STAYS = /^boxoffice\.(language$|console\.)/;

/** What only works in the session that stored it. */
const OF_SESSION = /^boxoffice\.(user$|renewed$|hold\.)/;

/** When the session was last renewed, in milliseconds since the epoch. */
const RENEWED = "boxoffice.renewed";

/** A session that is not renewed for this long expires. */
const SESSION_TTL = 30 * 86_400_000;

/** A log-out sets and removes it, so that the other tabs get a `storage` event. */
export const LOGGED_OUT = "boxoffice.logged-out";

/** The transfer that a guest continues from their mailed link, as `{user, ticket, to, dates}`. */
export const TRANSFER = "boxoffice.transfer";

/** Each role has the rights of those before it. */
const ROLES = /** @type {const} */ ([
  "guest",
  "customer",
  "gate",
  "seller",
  "coordinator",
  "operator",
  "admin",
]);

export class Session {
  /**
   * @param {import("./api.js").Api} api
   * @param {import("./storage.js").Store} store survives a reload
   */
  constructor(api, store) {
    this.api = api;
    this.store = store;
    /** @type {Schema<"Account"> | null} */
    this.user = stored(store, USER, null);
    /**
     * The last registration, until its outcome is known. A retry uses the same key.
     * @type {{body: string, key: string} | null}
     */
    this.registration = null;
    /** @type {Set<() => void>} */
    this.listeners = new Set();
    /**
     * They clear what a module remembers of the user, at a log-out in any tab.
     * @type {Set<() => void>}
     */
    this.forgetters = new Set();
    /**
     * The running refresh, shared by all callers.
     * @type {Promise<boolean> | null}
     */
    this.refreshing = null;
    /**
     * Resolves when `restore` has ended, with or without success.
     * @type {Promise<unknown>}
     */
    this.ready = Promise.resolve();
    api.renew = () => this.renew();
  }

  /** Whether somebody is logged in whom the device has forgotten. `restore` finds out who. */
  get isUnknown() {
    return !this.user && hasLoginCookie();
  }

  /** Whether the user can open the console. */
  get isStaff() {
    return this.hasRole("seller");
  }

  /**
   * Whether the user has this role or a higher one.
   * @param {(typeof ROLES)[number]} role
   */
  hasRole(role) {
    return ROLES.findIndex((one) => one === this.user?.role) >= ROLES.indexOf(role);
  }

  /**
   * Restores the session of an earlier visit. If the server is unreachable, the next request that
   * needs a token tries again.
   */
  restore() {
    return (this.ready = this.renew().catch(() => false));
  }

  /**
   * Gets a new access token. Logs out if the session has ended.
   * @returns {Promise<boolean>} whether there is a new token
   * @throws {ApiError} if the server cannot say; the user stays logged in
   */
  renew() {
    // A refresh token works once, and all tabs share it. Locks are blocked together with storage.
    const alone = () =>
      globalThis.navigator?.locks
        ?.request("boxoffice.refresh", () => this.refresh())
        .catch((error) =>
          error instanceof DOMException ? this.refresh() : Promise.reject(error),
        ) ?? this.refresh();
    return (this.refreshing ??= Promise.resolve(alone()).finally(() => (this.refreshing = null)));
  }

  async refresh() {
    const { user } = this;
    if (!user && !hasLoginCookie()) return false;
    // The server would refuse an expired token here, too. The cookie is enough.
    this.api.token = null;
    try {
      const answer = await this.api.request("POST", "/session/refresh");
      // The user may have logged out, or in, in the meantime.
      if (this.user === user) this.enter(answer);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // The request that waits for the token has not been sent, whatever became of this one.
      if (error.status !== 401) throw Object.assign(error, { unknown: false });
      if (this.user === user) this.end();
    }
    return this.user !== null;
  }

  /** @param {Schema<"Session">} answer */
  enter(answer) {
    if (answer.user.id !== this.user?.id) void this.releaseHolds();
    this.api.token = answer.access_token;
    this.set(answer.user);
    this.store.setItem(RENEWED, String(Date.now()));
  }

  /** Frees the seats of a guest who leaves the device. A hold that this fails to end expires. */
  releaseHolds() {
    const active = storedHolds(this.store).filter(({ hold }) => hold.state === "active");
    const releases = (this.user?.role === "guest" && this.api.token ? active : []).map(
      ({ event, hold }) =>
        this.api.once("DELETE", `/event/${event}/hold/${hold.id}`, { key: newKey() }),
    );
    return Promise.all(releases);
  }

  /**
   * The server has ended the session. If that is an account's and has not expired, its owner has
   * logged this device out from another one. The tickets of other users stay.
   */
  end() {
    const { user } = this;
    const age = Date.now() - Number(this.store.getItem(RENEWED) ?? Date.now());
    const isOthers = (/** @type {string} */ key) =>
      key.startsWith(TICKETS) && stored(this.store, key).user !== user?.id;
    if (user && user.role !== "guest" && age < SESSION_TTL) {
      this.remove((key) => !STAYS.test(key) && !isOthers(key));
      for (const forget of this.forgetters) forget();
    }
    this.set(null);
  }

  /** @param {(key: string) => boolean} fits */
  remove(fits) {
    for (const key of this.store.keys().filter(fits)) this.store.removeItem(key);
  }

  /**
   * @param {string} email
   * @param {string} password
   * @param {string} [code] of the second factor
   */
  async logIn(email, password, code) {
    this.enter(
      await this.api.post("/session", { email, password, code: code?.replace(/\s/g, "") }),
    );
  }

  /**
   * Turns the second factor on, which logs out all other devices.
   * @param {string} code
   */
  async confirmSecondFactor(code) {
    this.enter(await this.api.post("/user/totp/confirm", { code: code.replace(/\s/g, "") }));
  }

  /**
   * Gets an access token that may do sensitive things for five minutes.
   * @param {string} code of the second factor
   */
  async stepUp(code) {
    this.enter(await this.api.post("/session/step-up", { code: code.replace(/\s/g, "") }));
  }

  /**
   * Starts a guest session. Each attempt counts towards the few e-mails that an address may get.
   * @param {string} email
   * @param {string} [name]
   */
  async asGuest(email, name) {
    this.enter(await this.api.post("/user/guest", { email, name }, { attempts: 2 }));
  }

  /**
   * Opens a guest's session.
   * @param {string} token from the link in an e-mail
   */
  async openGuest(token) {
    this.enter(await this.api.post("/user/guest/open", { token }));
  }

  /**
   * Changes the password, which logs out all other devices.
   * @param {string} old_password
   * @param {string} password
   */
  async changePassword(old_password, password) {
    this.enter(await this.api.post("/user/password", { old_password, password }));
  }

  /** @param {string} name */
  async rename(name) {
    this.set(await this.api.request("PATCH", "/user", { body: { name }, key: newKey() }));
  }

  /**
   * Erases the account, and what this device has of it.
   * @param {string} password
   */
  async erase(password) {
    await this.api.request("DELETE", "/user", { body: { password } });
    this.leave();
  }

  /**
   * Asks for an e-mail with a link.
   * @param {string} email
   * @param {"password" | "tickets" | "account"} purpose
   */
  async askLink(email, purpose) {
    const guest = this.user?.role === "guest" ? this.user.id : undefined;
    await this.api.post("/user/password/reset", { email, purpose, guest });
  }

  /**
   * Creates an account and logs in. A retry with the same input uses the same key, so it succeeds
   * even if the first attempt did.
   * @param {string} name
   * @param {string} email
   * @param {string} password
   */
  async register(name, email, password) {
    const body = JSON.stringify([name, email, password]);
    if (this.registration?.body !== body) this.registration = { body, key: newKey() };
    await this.api.post("/user", { name, email, password }, { key: this.registration.key });
    this.registration = null;
    await this.logIn(email, password);
  }

  /**
   * Logs out on this device. Only the server can end the session's cookies, so the user stays
   * logged in if this fails.
   */
  async logOut() {
    await this.releaseHolds();
    await this.api.request("DELETE", "/session", { attempts: 2 }).catch((cause) => {
      // Without a user, a refresh has found that the session is over.
      if (this.user) throw new Error(t("log-out-failed"), { cause });
    });
    this.leave();
  }

  /** Ends all sessions of the account, including this one. */
  async logOutEverywhere() {
    await this.api.request("DELETE", "/session?all=true", { key: newKey() }).catch((cause) => {
      throw new Error(t(this.user ? "log-out-failed" : "log-out-others-failed"), { cause });
    });
    this.leave();
  }

  /** Deletes all that is personal, so that the next person at the device finds nothing. */
  leave() {
    this.store.setItem(LOGGED_OUT, "1");
    this.remove((key) => !STAYS.test(key));
    this.leaveTab();
    this.set(null);
  }

  /** Forgets what only this tab has, such as the mailed links that it has opened. */
  leaveTab() {
    for (const key of tabStore.keys()) tabStore.removeItem(key);
    this.api.member = "";
    this.registration = null;
    for (const forget of this.forgetters) forget();
    for (const listener of this.listeners) listener();
  }

  /** Follows a login, a logout or a change of the account in another tab. */
  follow() {
    const user = stored(this.store, USER, null);
    if (JSON.stringify(user) === JSON.stringify(this.user)) return;
    // A running refresh takes another object for another login.
    if (this.user && user?.id === this.user.id) Object.assign(this.user, user);
    else {
      this.api.token = null;
      this.user = user;
    }
    for (const listener of this.listeners) listener();
  }

  /** @param {Schema<"Account"> | null} user */
  set(user) {
    const last = this.user;
    if (user?.id !== last?.id) this.remove((key) => OF_SESSION.test(key));
    // An account's tickets open with its password, so the next user of the device needs no copy.
    if (user && last && user.id !== last.id && last.role !== "guest")
      this.store.removeItem(ticketsPlace(last.id));
    if (user) this.store.setItem(USER, JSON.stringify(user));
    else {
      this.api.token = null;
      removeLoginCookie();
    }
    this.api.isCustomer = user?.role === "guest" || user?.role === "customer";
    this.user = user;
    for (const listener of this.listeners) listener();
  }
}
