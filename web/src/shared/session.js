// The user's session. The access token is only kept in memory. When it has expired, and after a
// reload, the HttpOnly refresh cookie gets a new one.

import { ApiError, newKey } from "./api.js";
import { hasLoginCookie, removeLoginCookie, stored, tabStore, USER } from "./storage.js";
import { t } from "./texts.js";

/** @import { Schema } from "../types.js" */

/**
 * What the device stores for one user. It is deleted when they log out, or another user logs in.
 */
const PERSONAL = /^boxoffice\.(user$|tickets$|transfer$|hold\.)/;

/** The transfer that a guest continues from their mailed link, as `{ticket, to, dates}`. */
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
      if (this.user === user) this.set(null);
    }
    return this.user !== null;
  }

  /** @param {Schema<"Session">} answer */
  enter(answer) {
    this.api.token = answer.access_token;
    this.set(answer.user);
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

  /** @param {string} email */
  async askReset(email) {
    await this.api.post("/user/password/reset", { email });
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

  /**
   * Forgets the user, and the mailed links that this tab has opened: they would let the next person
   * at the device back in.
   */
  leave() {
    for (const key of tabStore.keys())
      if (key.startsWith("boxoffice.link.")) tabStore.removeItem(key);
    this.set(null);
  }

  /** Follows a login or logout in another tab. */
  follow() {
    const user = stored(this.store, USER, null);
    if (user?.id === this.user?.id) return;
    this.api.token = null;
    this.user = user;
    for (const listener of this.listeners) listener();
  }

  /** @param {Schema<"Account"> | null} user */
  set(user) {
    if (user?.id !== this.user?.id) {
      for (const key of this.store.keys()) if (PERSONAL.test(key)) this.store.removeItem(key);
    }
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
