// The checkout of one event: hold, pay, release. Needs neither the DOM nor the seating plan. Calls
// `changed` after each change.

import { ApiError, newKey } from "../api.js";
import { money } from "../format.js";
import { forgetInQueue, holdPlace, queuePlace, stored } from "../storage.js";
import { hasText } from "../texts.js";

/** @import { Schema } from "../../types.js" */
/** @import { Problem, Values } from "../questions/answers.js" */
/**
 * @typedef {Schema<"Hold">} Hold
 * @typedef {"choosing" | "holding" | "held" | "paying" | "pending" | "done"} Phase
 * @typedef {{id: string, args?: Record<string, string | number>, cancel?: () => void}} Text
 * @typedef {Text | {error: unknown}} Notice a text, or a failed request
 * @typedef {(string | null)[]} Types the name of a type for each ticket; null is the full price
 */

/** States in which a hold can still be paid. */
const ALIVE = ["active", "paying"];

const CHECK_ANSWERS = { id: "answers-check" };

/** The code of a payment whose form lists PayPal, which is no longer offered. */
const METHODS_CHANGED = "payment_methods_changed";
const PAYPAL_GONE = { id: "pay-paypal-gone" };

/**
 * The text about each reason for the end of a hold. Without a reason, its state is the key.
 * @type {Record<string, string>}
 */
const ENDS = {
  expired: "hold-over",
  released: "hold-released",
  payments_failed: "pay-declined-last",
  link_reused: "hold-link-reused",
  event_cancelled: "error-wrong_state-event_cancelled",
  seats_blocked: "hold-blocked",
  reservation_taken: "hold-reservation-taken",
  reservation_released: "hold-reservation-released",
  queue_place_voided: "hold-place-voided",
  revoked: "hold-revoked",
};

/**
 * Why a hold has ended.
 * @param {Record<string, any>} hold or the problem of a request about it
 */
export const endNotice = ({ state = "", end_reason: reason = "" }) => ({
  id: ENDS[reason] ?? ENDS[state] ?? "hold-ended",
});

/** @param {Hold["total"]} total */
const raisedNotice = (total) => ({
  id: "pay-raised",
  args: { total: money(total, { exact: true }) },
});

/**
 * What an exchange carries over beyond today's prices, in minor units.
 * @param {Hold} hold
 */
export function surplusOf({ replaces, total, tickets, discount }) {
  if (!replaces || !tickets) return 0;
  const today = tickets.reduce((sum, { price }) => sum + price.amount, 0) - (discount?.amount ?? 0);
  return Math.max(0, total.amount - today);
}

export class Checkout {
  /**
   * @param {import("../api.js").Api} api
   * @param {{id: string, name?: string, ticket_types?: Schema<"TicketType">[]}} event
   * @param {import("../storage.js").Store} store survives a reload
   */
  constructor(api, event, store) {
    this.api = api;
    /** Its name is stored with the hold, for the other pages. */
    this.event = event;
    this.store = store;
    this.place = holdPlace(event.id);
    /**
     * What the waiting page stores: the person's `pass`, `place` and `session`
     * in the event's queue.
     */
    this.queue = queuePlace(event.id);
    const { hold = null, intent = null, answers } = stored(store, this.place);
    /** @type {Hold | null} */
    this.hold = hold;
    /**
     * The last request, until its outcome is known. A retry uses the same key.
     * @type {{body: string, key: string} | null}
     */
    this.intent = intent;
    /** @type {Phase} */
    this.phase = hold ? "held" : "choosing";
    /**
     * The hold that ended without a payment, so that its seats can be held again.
     * @type {Hold | null}
     */
    this.ended = null;
    /**
     * The total that the next hold of the same seats accepts, after their price has changed.
     * @type {Hold["total"] | null}
     */
    this.accepted = null;
    /**
     * The ticket types that the buyer has chosen, until the hold has them.
     * @type {Types | null}
     */
    this.wanted = null;
    /**
     * The request for types whose outcome is not known. Nothing can be paid meanwhile.
     * @type {{types: Types, key: string} | null}
     */
    this.retyping = null;
    this.isRetyping = false;
    /**
     * Why the last choice of types failed.
     * @type {unknown}
     */
    this.typesError = null;
    /**
     * What the buyer has typed for the event's questions. It is stored with the hold.
     * @type {Values | undefined}
     */
    this.answers = answers;
    /** @type {Problem[]} */
    this.wrongAnswers = [];
    /**
     * The event's questions, if they were read again because the server refused the answers.
     * @type {Schema<"Question">[] | undefined}
     */
    this.questions = undefined;
    /** The id of a hold with a declined payment. Its total is fixed. */
    this.declined = "";
    /** Whether the form must list only cards. Every node accepts that, whatever the hold says. */
    this.isCardOnly = false;
    /** The sale round of the seat map; empty if it has none. */
    this.round = "";
    /** The token of the reservation that is being paid; empty for other purchases. */
    this.reservation = "";
    /** The id of the paid order; empty if it is not known. */
    this.order = "";
    /**
     * The user's entry in the waiting list, once they have joined it.
     * @type {Schema<"WaitlistEntry"> | null}
     */
    this.waiting = null;
    /** @type {Notice | null} */
    this.notice = null;
    /** Whether a page shows this checkout. Polling ends without one. */
    this.isWatched = true;
    /** Ends the wait of a hold for the limit on codes. */
    this.stopWaiting = () => {};
    this.isPolling = false;
    this.isExpiring = false;
    /** @type {() => void} */
    this.changed = () => {};
  }

  /**
   * The pass of the time in which the buyer can hold seats, if they entered from the event's queue.
   * @returns {string | undefined}
   */
  pass() {
    return this.reservation ? undefined : stored(this.store, this.queue).session?.pass;
  }

  /**
   * The proof of a person from the waiting page, which a shared presale code needs with a queue.
   * @returns {{pass?: string, email?: string}}
   */
  person() {
    return stored(this.store, this.queue);
  }

  /** @param {...string} parts */
  leaveQueue(...parts) {
    forgetInQueue(this.store, this.event.id, parts);
  }

  /**
   * Holds seats.
   * @param {Schema<"HoldBody">} body
   * @returns {Promise<ApiError | null>} the refusal, if the server refused
   */
  async holdWith(body) {
    if (this.phase !== "choosing") return null;
    this.enter("holding");
    try {
      const hold = await this.sendHold(body);
      this.intent = null;
      this.ended = null;
      this.accepted = null;
      this.keep(hold);
      this.enter("held");
      return null;
    } catch (error) {
      const refusal = this.settle(error);
      this.enter("choosing", { error });
      return refusal;
    }
  }

  /**
   * Moves tickets to other seats, without a hold. Rejects if the outcome is unknown.
   * @param {string} order
   * @param {{tickets: string[]} & Pick<Schema<"HoldBody">, "seats" | "areas">} body
   * @returns {Promise<ApiError | null>} the refusal, if the server refused
   */
  async changeSeats(order, body) {
    this.enter("holding");
    try {
      await this.send(`/order/${order}/seats`, body, this.pass());
      this.intent = null;
      this.enter("choosing");
      return null;
    } catch (error) {
      const refusal = this.settle(error);
      this.enter("choosing", refusal && { error });
      if (!refusal) throw error;
      return refusal;
    }
  }

  /**
   * Sends a hold in the sale round that the page knows. If seats are on sale in a newer one, sends
   * another hold for that.
   * @param {Schema<"HoldBody">} body
   * @returns {Promise<Hold>}
   */
  async sendHold(body) {
    const named = {
      ...body,
      ...(this.round && { sale_round: this.round }),
      ...(this.reservation && { reservation_link: this.reservation }),
    };
    // A hold with an unknown outcome may have raised the price itself. Its retry keeps the total,
    // and so the key.
    const [, sent] = JSON.parse(this.intent?.body ?? "[]");
    const retry = { ...named, expect_total: sent?.expect_total };
    const isRetry = JSON.stringify(retry) === JSON.stringify(sent);
    const pass = this.pass() ?? (body.promo && !this.api.member ? this.person().pass : undefined);
    try {
      return await this.send("hold", isRetry ? sent : named, pass);
    } catch (error) {
      const next =
        error instanceof ApiError && error.code === "sale_round_changed"
          ? error.problem.sale_round
          : this.round;
      if (next === this.round) throw error;
      this.round = next;
      return this.sendHold(body);
    }
  }

  /**
   * Holds the seats of the hold that ended, with its types. If they cost more now, the next call
   * accepts the new total.
   */
  async holdAgain() {
    const { ended } = this;
    if (!ended) return null;
    // A new hold costs at most the full prices.
    const reduction = (ended.tickets ?? []).reduce(
      (sum, { price, full_price: full }) => sum + full.amount - price.amount,
      0,
    );
    const refusal = await this.holdWith({
      seats: ended.seats.map(({ index }) => index),
      areas: (ended.areas ?? []).map(({ index, quantity = 1 }) => ({ area: index, quantity })),
      promo: ended.promo,
      ...(ended.replaces && { replaces: ended.replaces.tickets }),
      expect_total: this.accepted ?? { ...ended.total, amount: ended.total.amount + reduction },
    });
    if (refusal?.code === "price_changed") {
      this.ended = { ...ended, total: refusal.problem.total };
      this.accepted = refusal.problem.total;
      this.changed();
    }
    // The hold of an exchange starts with the types of the old tickets.
    const types = this.typesOf(ended);
    const given = this.hold && this.typesOf(this.hold);
    if (given && types.some((name, at) => name !== (given[at] ?? null))) await this.setTypes(types);
    return refusal;
  }

  /**
   * @param {Hold} hold
   * @returns {Types}
   */
  typesOf({ tickets = [] }) {
    return tickets.map((ticket) => ticket.ticket_type ?? null);
  }

  /** Whether the notice is about a total that rose without a choice on this page. */
  isRaised() {
    return Boolean(this.notice && "id" in this.notice && this.notice.id === "pay-raised");
  }

  /** Whether a payment has been started, which fixes the total. */
  isFixed() {
    return (
      this.phase !== "held" ||
      Boolean(this.hold?.order || this.intent) ||
      this.declined === this.hold?.id
    );
  }

  /**
   * Chooses the ticket types. One request runs at a time, so the last choice wins.
   * @param {Types | null} [types] none tries again
   */
  async setTypes(types = this.wanted) {
    if (this.isFixed()) return;
    this.wanted = types;
    this.typesError = null;
    this.changed();
    if (this.isRetyping) return;
    this.isRetyping = true;
    while (this.hold && this.wanted && !this.typesError)
      await this.sendTypes(this.hold, this.wanted);
    this.isRetyping = false;
    this.changed();
  }

  /**
   * @param {Hold} hold
   * @param {Types} wanted
   */
  async sendTypes({ id }, wanted) {
    const { types, key } = (this.retyping ??= { types: wanted, key: newKey() });
    try {
      const hold = await this.api.request("PATCH", `/event/${this.event.id}/hold/${id}`, {
        body: { ticket_types: types },
        key,
      });
      if (this.hold?.id === id) this.keep(hold);
      if (this.wanted === types) this.wanted = null;
      this.retyping = null;
    } catch (error) {
      this.typesError = error;
      if (!(error instanceof ApiError) || error.unknown || error.isTemporary) return;
      this.wanted = null;
      this.retyping = null;
      await this.look();
    }
  }

  /** @param {Values} values */
  typeAnswers(values) {
    this.answers = values;
    if (this.hold) this.keep(this.hold);
    this.tell(this.notice === CHECK_ANSWERS ? null : this.notice);
  }

  /** @param {Problem[]} problems */
  markAnswers(problems) {
    this.wrongAnswers = problems;
    this.tell(problems.length > 0 ? CHECK_ANSWERS : null);
  }

  /**
   * Stores the answers for the hold. If that fails, the notice says why.
   * @param {Schema<"AnswersBody">} body
   * @returns {Promise<boolean>} whether the payment can follow
   */
  async saveAnswers(body) {
    if (!this.hold) return false;
    const path = `/event/${this.event.id}/hold/${this.hold.id}/answers`;
    const onRetry = () => this.tell({ id: "retrying" });
    try {
      await this.api.request("PUT", path, { body, key: newKey(), onRetry });
      return true;
    } catch (error) {
      const notice = await this.noticeOf(error);
      // The hold has ended, perhaps with a payment whose response was lost.
      if (error instanceof ApiError && [404, 409, 410].includes(error.status)) await this.look();
      if (this.mayAct()) this.tell(notice);
      return false;
    }
  }

  /**
   * What to say about a failure. If it is about answers, this marks them, and reads the questions
   * again: the organiser may have changed them meanwhile.
   * @param {unknown} error
   * @returns {Promise<Notice>}
   */
  async noticeOf(error) {
    /** @type {Problem[]} */
    const problems = (error instanceof ApiError && error.problem.errors) || [];
    if (problems.some(({ code }) => code === METHODS_CHANGED)) {
      this.isCardOnly = true;
      return PAYPAL_GONE;
    }
    if (problems.some(({ pointer }) => pointer === "/payment_method"))
      return { id: "pay-other-method" };
    if (!problems.some(({ pointer }) => /^\/(order|tickets)\b/.test(pointer))) return { error };
    try {
      const event = await this.api.get(`/event/${this.event.id}?consistency=linearizable`);
      this.questions = event.questions;
      this.wrongAnswers = problems;
      return CHECK_ANSWERS;
    } catch (failure) {
      return { error: failure };
    }
  }

  /**
   * Joins the event's waiting list, with the user's place in the queue if there was one.
   * @param {Schema<"WaitlistBody">} wanted
   * @param {string} [pass]
   * @returns {Promise<void>}
   */
  async joinWaitlist(wanted, pass = stored(this.store, this.queue).pass) {
    try {
      this.waiting = await this.send("waitlist", wanted, pass);
      this.intent = null;
      this.tell(null);
    } catch (error) {
      const refusal = this.settle(error);
      // The place in the queue belongs to another account.
      if (refusal?.problem.errors?.[0]?.code === "other_person" && pass)
        return this.joinWaitlist(wanted, "");
      this.tell({ error });
    }
  }

  /**
   * Whether the hold can be paid or released now. A payment that waits for confirmation at the
   * bank is then cancelled.
   */
  mayAct() {
    return this.phase === "held" || this.bankPage() !== null;
  }

  /**
   * Whether the payment waits for its turn, because more people pay than the provider accepts. The
   * hold can still be released.
   */
  isQueued() {
    return this.phase === "pending" && this.hold?.payment === "queued";
  }

  async release() {
    if (!this.hold || !(this.mayAct() || this.isQueued())) return;
    try {
      await this.api.request("DELETE", `/event/${this.event.id}/hold/${this.hold.id}`, {
        key: newKey(),
      });
    } catch (error) {
      if (!isGone(error)) return this.tell({ error });
      if (error.problem.state === "converted") return this.look();
    }
    this.drop(null);
  }

  /**
   * Releases the hold, and holds its seats again for another user. If `changeUser` fails, the buyer
   * can still hold them again.
   * @param {() => Promise<void>} changeUser not called if the hold cannot be released, or
   *   turns out to be paid
   */
  async holdAs(changeUser) {
    const hold = this.hold ?? this.ended;
    await this.release();
    if (this.phase !== "choosing") return;
    this.ended = hold;
    this.changed();
    await changeUser();
    await this.holdAgain();
  }

  /**
   * Pays the hold.
   * @param {string} [method] a token of the payment provider; a free hold needs none
   * @param {Hold["total"]} [shown] the total that the buyer agreed to; a higher one is refused
   */
  async pay(method, shown = this.hold?.total) {
    const { hold } = this;
    if (!hold || !this.mayAct() || this.wanted) return;
    this.enter("paying");
    try {
      const body = { payment_method: method, expect_total: shown };
      const answer = await this.send(`hold/${hold.id}/pay`, body);
      this.intent = null;
      if (answer.$status !== 202) return this.finish(answer.id);
      this.keep({
        ...hold,
        next_action: undefined,
        ...answer,
        seats: hold.seats,
        areas: hold.areas,
      });
      this.wait();
    } catch (error) {
      const refusal = this.settle(error);
      // An earlier attempt is still running, or has succeeded.
      if (refusal?.code === "payment_in_progress" || refusal?.problem.state === "converted")
        return void this.wait();
      if (isGone(error)) {
        const path = `/event/${this.event.id}/hold/${hold.id}`;
        return this.drop(endNotice(await this.api.get(path).catch(() => error.problem)));
      }
      if (refusal?.code === "price_changed") {
        const { total } = refusal.problem;
        this.keep({ ...hold, total });
        this.enter("held", raisedNotice(total));
        return void (await this.look());
      }
      const after = refusal?.problem.hold;
      if (after && !ALIVE.includes(after.state)) return this.drop(endNotice(after));
      if (after) this.declined = hold.id;
      // The hold may have more time now.
      this.keep({ ...hold, expires_at: after?.expires_at ?? hold.expires_at });
      this.enter("held", await this.noticeOf(error));
    }
  }

  /** Polls the hold until the payment has succeeded or failed. */
  async wait() {
    this.enter("pending");
    if (this.isPolling) return;
    this.isPolling = true;
    while (this.phase === "pending" && this.isWatched) {
      await this.api.sleep(1000);
      if (this.phase === "pending") await this.look();
    }
    this.isPolling = false;
  }

  /** The bank's page to confirm the payment (3-D Secure); null if there is none. */
  bankPage() {
    const url = this.phase === "pending" ? this.hold?.next_action?.url : null;
    return typeof url === "string" && /^https?:\/\//.test(url) ? url : null;
  }

  /**
   * Ignores the stored hold if it is not this one.
   * @param {string} id
   */
  expect(id) {
    if (this.hold && this.hold.id !== id) {
      this.hold = null;
      this.intent = null;
      this.answers = undefined;
      this.phase = "choosing";
    }
  }

  /**
   * Reads a hold from the server, and updates the phase. Needs a session.
   * @param {string} [id] by default, the stored hold
   * @returns {Promise<unknown>} the error, if the state of the hold is still not known
   */
  async look(id = this.hold?.id) {
    if (!id) return null;
    this.expect(id);
    const before = this.hold;
    // A response is outdated if the user has paid or released in the meantime.
    const isOutdated = () => this.hold !== before || this.phase === "paying";
    try {
      const hold = await this.api.get(`/event/${this.event.id}/hold/${id}`);
      if (!isOutdated()) this.saw(hold);
    } catch (error) {
      if (!isGone(error)) return error;
      if (isOutdated()) return null;
      if (error.problem.state === "converted") this.finish("");
      else this.drop(endNotice(error.problem), id);
    }
    return null;
  }

  /** @param {Hold} hold */
  saw(hold) {
    if (hold.state === "converted") return this.finish(hold.order ?? "", hold.id);
    if (!ALIVE.includes(hold.state)) {
      this.hold = hold;
      return this.drop(endNotice(hold));
    }
    const isRaised = this.hold && hold.total.amount > this.hold.total.amount;
    this.keep(hold);
    if (isRaised) this.notice = raisedNotice(hold.total);
    if (hold.state === "paying") return void this.wait();
    const isFormOutdated = hold.error_code === METHODS_CHANGED;
    // Below feature level 4, a hold reports that as an error of the provider.
    if (isFormOutdated || (hold.error_code && !hold.payment_methods?.includes("paypal")))
      this.isCardOnly = true;
    if (isFormOutdated) return this.enter("held", PAYPAL_GONE);
    const failed = this.phase === "pending" || hold.decline_code || hold.error_code;
    const reason =
      [`error-payment_declined-${hold.decline_code}`, `error-${hold.decline_code}`].find(hasText) ??
      "pay-failed";
    this.enter("held", failed ? { id: hold.error_code ? "pay-unavailable" : reason } : this.notice);
  }

  /**
   * Called while the countdown is at zero. Asks the server first, because a payment with a lost
   * response may have succeeded.
   */
  async expired() {
    if (this.phase !== "held" || this.isExpiring) return;
    this.isExpiring = true;
    const failure = await this.look();
    this.isExpiring = false;
    if (this.phase !== "held" || !this.hold || Date.parse(this.hold.expires_at) > this.api.now())
      return;
    if (!failure || !this.intent) this.drop({ id: "hold-over" });
  }

  /**
   * @param {string} order its id
   * @param {string} [hold] its id
   */
  finish(order, hold = this.hold?.id) {
    this.order = order;
    this.forget(hold);
    // A purchase ends the time to hold seats, and uses up the place.
    if (!this.reservation) this.leaveQueue("session", "place");
    this.enter("done");
  }

  /**
   * Ends the hold without a payment.
   * @param {Notice | null} why null if the user released it
   * @param {string} [hold] its id
   */
  drop(why, hold = this.hold?.id) {
    this.ended = why && this.hold;
    this.forget(hold);
    this.enter("choosing", why);
  }

  /**
   * Forgets a hold. The store may have a newer one, from another tab.
   * @param {string | undefined} id
   */
  forget(id) {
    if (stored(this.store, this.place).hold?.id === id) this.store.removeItem(this.place);
    this.hold = null;
    this.intent = null;
    this.wanted = null;
    this.retyping = null;
    this.typesError = null;
  }

  /** @param {Hold} hold */
  keep(hold) {
    if (this.isRaised() && hold.total.amount !== this.hold?.total.amount) this.notice = null;
    this.hold = hold;
    const { name = stored(this.store, this.place).name } = this.event;
    const { intent, answers } = this;
    this.store.setItem(this.place, JSON.stringify({ hold, intent, name, answers }));
  }

  /**
   * Sends a request about the event. After an unknown outcome, the same request gets the
   * same idempotency key.
   * @param {string} path absolute, or below the event
   * @param {object} body
   * @param {string} [pass]
   */
  send(path, body, pass) {
    const text = JSON.stringify([path, body]);
    if (this.intent?.body !== text) this.intent = { body: text, key: newKey() };
    if (this.hold) this.keep(this.hold);
    const onRetry = () => this.tell({ id: "retrying" });
    const onWait = (/** @type {() => void} */ cancel) => {
      this.stopWaiting = cancel;
      if (this.isWatched) this.tell({ id: "code-waiting", cancel });
      else cancel();
    };
    return this.api.post(path.startsWith("/") ? path : `/event/${this.event.id}/${path}`, body, {
      key: this.intent.key,
      pass,
      onRetry,
      onWait: "promo" in body && body.promo ? onWait : undefined,
    });
  }

  /**
   * Forgets the key of a failed request if its outcome is known, and then returns the refusal.
   * @param {unknown} error
   */
  settle(error) {
    if (!(error instanceof ApiError) || error.unknown) return null;
    if (error.code === "admission_required") this.leaveQueue("session");
    if (error.problem.reason === "pass_required") this.leaveQueue("pass", "place");
    // A server that is busy now says nothing about an earlier request with this key.
    if (!error.isTemporary) this.intent = null;
    return error;
  }

  /**
   * @param {Phase} phase
   * @param {Notice | null} [notice]
   */
  enter(phase, notice = null) {
    this.phase = phase;
    this.tell(notice);
  }

  /** @param {Notice | null} notice */
  tell(notice) {
    this.notice = notice;
    this.changed();
  }
}

/**
 * Whether an error says that a hold has ended, or is not the user's.
 * @param {unknown} error
 * @returns {error is ApiError}
 */
const isGone = (error) =>
  error instanceof ApiError && ["hold_expired", "hold_ended", "not_found"].includes(error.code);
