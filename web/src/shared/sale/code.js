// The promo code that a buyer has entered, and what it opens. Does not use the DOM.

import { ApiError } from "../api.js";
import { MEMBER, stored } from "../storage.js";

/** @import { Schema } from "../../types.js" */
/** @typedef {{code?: string, member?: string, isLink?: boolean}} Entered */

/** A refresh waits for one to two times this long, in milliseconds. */
const REFRESH_MS = 15_000;

/**
 * The code and the member's token in a link's query or fragment; null if it has no code.
 * @param {string} link
 * @returns {Entered | null}
 */
export function parseLink(link) {
  const params = new URLSearchParams(link.split(/[?#]/).slice(1).reverse().join("&"));
  const code = params.get("code")?.trim();
  const member = params.get("member")?.match(/[\w-]+/)?.[0];
  return code ? { code, member, isLink: true } : null;
}

/**
 * A price after a code's percentage. The discount is rounded down, as in a hold.
 * @template {{amount: number}} Price
 * @param {Price} price
 * @param {Schema<"Code"> | null} opens
 * @returns {Price}
 */
export const discounted = (price, opens) => ({
  ...price,
  amount: price.amount - Math.floor((price.amount * (opens?.percent_bps ?? 0)) / 10_000),
});

export class Code {
  /**
   * @param {import("../api.js").Api} api
   * @param {string} event
   * @param {{
   *   store?: import("../storage.js").Store,
   *   replaces?: string[],
   *   isInPerson?: boolean,
   * }} [options] an exchange, which `replaces` tickets, has its own code
   */
  constructor(api, event, { store, replaces = [], isInPerson = false } = {}) {
    this.api = api;
    this.event = event;
    this.store = store;
    this.isInPerson = isInPerson;
    this.place = ["boxoffice.code", event, ...replaces].join(".");
    /** @type {Entered} */
    this.entered = store ? stored(store, this.place) : {};
    /** @type {Schema<"Code"> | null} */
    this.opens = null;
    /** @type {ApiError | null} */
    this.error = null;
    /**
     * Set while the read waits for a rate limit.
     * @type {(() => void) | null}
     */
    this.cancel = null;
    /** Counts the reads, so that a late response is ignored. */
    this.turn = 0;
    this.isRefreshDue = false;
    /** @type {Set<() => void>} */
    this.listeners = new Set();
  }

  /** Empty without a code. */
  get text() {
    return this.entered.code ?? "";
  }

  /** Whether the code is still being checked, or was refused. */
  get isUnresolved() {
    return this.text !== "" && !this.opens;
  }

  /** The free seats and places of the code's allocation; undefined if it has none. */
  get available() {
    const own = this.opens?.allocation;
    return own?.areas.reduce((sum, { available }) => sum + available, own.seats.length);
  }

  /** @param {string} typed a code or a link; empty removes the code */
  enter(typed) {
    this.entered = parseLink(typed) ?? { code: typed.trim() };
    this.opens = null;
    this.store?.setItem(this.place, JSON.stringify(this.entered));
    return this.read();
  }

  /** Asks what the code opens now. If the server cannot say, the last answer stays. */
  async read() {
    this.stop();
    const { turn } = this;
    this.sendAs(this.entered.member);
    this.error = null;
    if (!this.opens) this.notify();
    if (!this.text) return;

    const onWait = (/** @type {() => void} */ cancel) => {
      if (turn !== this.turn) return cancel();
      this.cancel = cancel;
      this.notify();
    };
    const path = `/event/${this.event}/code/${encodeURIComponent(this.text)}`;
    const answer = await this.api
      .get(this.isInPerson ? `${path}?in_person=true` : path, {
        // The session may be that of another member, such as a sibling.
        isAnonymous: Boolean(this.entered.member) && !this.isInPerson,
        ...(this.opens ? { attempts: 1 } : { onWait }),
      })
      .catch((error) => error);
    if (turn !== this.turn) return;
    this.cancel = null;
    if (!(answer instanceof ApiError)) this.opens = answer;
    else if (this.opens && answer.isTemporary) void this.refreshSoon();
    else this.refuse(answer);
    this.notify();
  }

  /** Reads again after a random pause, once for all calls until then. */
  async refreshSoon() {
    if (this.isRefreshDue) return;
    this.isRefreshDue = true;
    await this.api.sleep(REFRESH_MS * (1 + Math.random()));
    this.isRefreshDue = false;
    if (this.opens && this.listeners.size > 0) await this.read();
  }

  /** Abandons the running read. */
  stop() {
    this.turn++;
    this.cancel?.();
    this.cancel = null;
  }

  /** @param {ApiError} error */
  refuse(error) {
    const { reason } = error.problem;
    this.opens = null;
    this.error = error;
    if (reason === "link_invalid") this.sendAs();
    // A typo would count as a guess on every page. A link's code may just not be valid yet.
    if (reason === "link_invalid" || (reason === "unknown" && !this.entered.isLink))
      this.store?.removeItem(this.place);
  }

  /** Sets the member's token for this tab's requests, also on its next pages. */
  sendAs(member = "") {
    this.api.member = member;
    this.store?.setItem(MEMBER, member);
  }

  notify() {
    for (const listener of this.listeners) listener();
  }
}
