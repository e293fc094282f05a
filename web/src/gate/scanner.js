// One phone at a gate: asks a node about each ticket, decides alone if none answers, and keeps its
// data fresh. Does not use the DOM.

import { Api, newKey } from "../shared/api.js";
import { isSigned, mayVerify, readCode } from "./code.js";
import { isRefusal, isSamePost, Log, shownIn } from "./log.js";
import { decide, isForOldDate, listedUse, undone } from "./rules.js";

/** @import { List, Schema } from "../types.js" */
/** @import { Pass } from "./code.js" */
/** @import { Line, Post } from "./log.js" */
/** @import { Entry, Listed, Refusal, Terms } from "./rules.js" */
/**
 * @typedef {Post & {
 *   token?: string,
 *   user?: string,
 *   ended?: "expired" | "closed" | "logged_out",
 * }} Access by a token, or by a user's session
 * @typedef {{
 *   ticket?: string,
 *   place?: Line["place"],
 *   type?: string,
 *   note?: string,
 *   isOffline?: boolean,
 * }} Details
 * @typedef {{scan: Schema<"Scan">} | {error: import("../shared/api.js").ApiError}} Reply
 * @typedef {Details & ({line: Line} | Refusal)} Answer
 */

/** All times are in milliseconds. How long a person waits for a node. */
const PATIENCE = 1500;
/** How often the terms, the revoked codes and the counter are read. */
const TERMS_EVERY = 30_000;
/** The door list is read every minute. */
const LIST_EVERY = 60_000;
/** A long list gets this much time for each 1,000 tickets: 20 minutes in a stadium. */
const LIST_EVERY_PER_PAGE = 15_000;
/** A node's list may lack a scan that another node confirmed this recently. */
const LAG = 10_000;

export class Scanner {
  /**
   * The links that this phone has opened, the current one last. Earlier ones are
   * kept for their uploads.
   * @type {Access[]}
   */
  links = [];
  /** @type {Terms | undefined} */
  terms;
  /**
   * The door list.
   * @type {Map<string, Listed>}
   */
  tickets = new Map();
  /** When the reads began, by the phone's clock; 0 if there is none. */
  readAt = { terms: 0, list: 0 };
  /**
   * The door list while it is read.
   * @type {{event: string, at: number, tickets: Listed[], cursor: string} | null}
   */
  partial = null;
  /**
   * Gates whose uploads a node has refused.
   * @type {Post[]}
   */
  stuck = [];
  isOffline = false;
  mayVerify = true;
  /** @type {Promise<void> | null} */
  syncing = null;
  isListing = false;
  /** Keeps the phones of a venue from reading at the same moment. */
  spread = 1 + Math.random() / 4;
  /**
   * For staff who scan without a token.
   * @type {import("../shared/session.js").Session | undefined}
   */
  session;
  changed = () => {};

  /**
   * @param {import("./store.js").Store} store
   * @param {typeof fetch} [send] for tests
   */
  constructor(store, send = (url, init) => fetch(url, { ...init, credentials: "omit" })) {
    this.store = store;
    this.send = send;
    this.log = new Log(store);
    this.api = this.client();
  }

  /** @returns {Access | undefined} */
  get access() {
    return this.links.at(-1);
  }

  /** @param {Access} [access] */
  client(access) {
    const api = new Api({ fetch: this.send, attempts: 1 });
    const token = () => access?.token ?? this.sessionOf(access)?.api.token ?? null;
    api.token = token();
    api.renew = async () =>
      Boolean((await this.sessionOf(access)?.renew()) && (api.token = token()));
    return api;
  }

  /**
   * The session that an access uses, as long as its user is logged in.
   * @param {Access} [access]
   */
  sessionOf(access) {
    return access?.user && access.user === this.session?.user?.id ? this.session : undefined;
  }

  /**
   * Reads what the phone has stored.
   * @param {Access} [link] one that was just opened
   */
  async load(link) {
    const names = ["links", "terms", "list"];
    const [[stored = [], terms, list]] = await Promise.all([
      Promise.all(names.map((name) => this.store.get(name))),
      this.log.load(),
    ]);
    const isNeeded = (/** @type {Access} */ old) =>
      this.log.unsent().some((line) => isSamePost(line, old));
    this.links = link
      ? [
          ...stored.filter((/** @type {Access} */ old) => !isSamePost(old, link) && isNeeded(old)),
          link,
        ]
      : stored;
    if (link) await this.store.set("links", this.links);
    const event = this.access?.event;
    this.api = this.client(this.access);
    this.stuck = [];
    const own = event && terms?.event === event ? terms : { at: 0, clockAhead: 0 };
    this.terms = own.terms;
    this.readAt.terms = own.at;
    this.api.clockAhead = own.clockAhead;
    if (list && list.event !== event) await this.dropList();
    else this.takeList(list?.tickets ?? [], list?.at ?? 0);
    await this.log.prune((line) => line.event !== event);
    await this.followLogOut();
    await this.forgetNames();
    this.mayVerify = await mayVerify(this.terms?.keys ?? []);
    this.changed();
  }

  /**
   * Scans a code, or a ticket of the door list. Call it for one at a time.
   * @param {{code: string} | {ticket: string}} shown
   * @param {"in" | "out"} direction
   * @returns {Promise<Answer>}
   */
  async scan(shown, direction) {
    const { access } = this;
    if (!access || access.ended) return { reason: access?.ended ?? "expired" };
    const pass = "code" in shown ? readCode(shown.code) : null;
    const ticket = "code" in shown ? pass?.ticket : shown.ticket;
    if (!ticket) return { reason: "bad_code" };
    /** @type {Line} */
    const line = {
      kind: direction,
      event: access.event,
      gate: access.gate,
      ticket,
      ...shown,
      nonce: newKey(),
      at: this.api.now(),
    };
    // No node knows what this phone has not uploaded.
    const isAlone =
      this.isOffline ||
      this.log.unsent().some((other) => other.ticket === ticket && other.kind !== "refused");
    const asked = isAlone ? null : this.ask(line);
    const reply = asked && (await within(PATIENCE, asked));
    if (asked && !reply) this.isOffline = true;
    const answer = await (reply ? this.follow(line, reply) : this.decideAlone(line, pass));
    // The node may still admit someone who was sent away. Their ticket must stay unused.
    if (!reply && "reason" in answer)
      asked?.then((late) => this.takeBack(line, late)).catch(() => {});
    if (!reply) this.sync();
    const isGenuine = !("reason" in answer && ["bad_code", "unverified"].includes(answer.reason));
    return { ...(isGenuine && this.detailsOf(ticket)), ...answer, isOffline: !reply };
  }

  /**
   * @param {Line} line
   * @returns {Promise<Reply | null>}
   */
  ask(line) {
    const body = {
      ...shownIn(line),
      event: line.event,
      gate: line.gate,
      nonce: line.nonce,
      direction: line.kind,
    };
    return this.api.request("POST", "/scan", { body }).then(
      (scan) => ({ scan }),
      (error) => (isRefusal(error) ? { error } : null),
    );
  }

  /**
   * @param {Line} line
   * @param {Reply} reply
   * @returns {Promise<Answer>}
   */
  async follow(line, reply) {
    if ("scan" in reply) {
      const { seat, area, entries, ticket_type: type, gate_note: note } = reply.scan;
      const place = {
        section: seat?.section ?? area?.area ?? "",
        row: seat?.row ?? "",
        seat: seat?.name ?? "",
      };
      const after = { isInside: line.kind === "in", entries, at: line.at, gate: line.gate };
      const sent = { ...line, code: undefined, place, after, sentAt: Date.now() };
      await this.log.add(sent);
      return { line: sent, place, type, note };
    }
    const { code, problem } = reply.error;
    if (code === "event_archived") return { reason: "outside_doors" };
    if (code !== "ticket_refused") return { reason: (await this.end(reply.error)) ?? "failed" };
    if (!problem.used_at) return { reason: problem.reason };
    const isInside = problem.reason === "already_used";
    const entries = Math.max(
      this.useOf(line.ticket)?.entries ?? 1,
      (isInside && this.terms?.entry.times) || 1,
    );
    const used = { isInside, entries, at: Date.parse(problem.used_at), gate: problem.used_gate };
    await this.log.add({ ...line, kind: "seen", code: undefined, after: used, sentAt: Date.now() });
    return { reason: problem.reason, used };
  }

  /**
   * @param {Line} line
   * @param {Pass | null} pass
   * @returns {Promise<Answer>}
   */
  async decideAlone(line, pass) {
    const { terms } = this;
    const { ticket, at, gate } = line;
    if (!terms) return { reason: "no_data" };
    if (pass && !this.mayVerify) return { reason: "unverified" };
    if (pass && !(await isSigned(pass, terms.keys))) return { reason: "bad_code" };
    if (pass && pass.event !== line.event) return { reason: "wrong_event" };
    const direction = line.kind === "out" ? "out" : "in";
    const listedAt = this.readAt.list && this.readAt.list + this.api.clockAhead;
    const after = decide(terms, this.tickets.get(ticket), this.useOf(ticket), {
      ticket,
      epoch: pass?.epoch,
      direction,
      at,
      gate,
      listedAt,
    });
    if ("reason" in after) {
      if (after.used && direction === "in")
        await this.log.add({ ...line, kind: "refused" }).catch(() => {});
      return after;
    }
    const made = { ...line, after, place: this.detailsOf(ticket).place };
    return this.log.add(made).then(
      () => ({ line: made }),
      () => ({ reason: "not_stored" }),
    );
  }

  /**
   * @param {Line} line
   * @param {Reply | null} late
   */
  async takeBack(line, late) {
    if (!late || !("scan" in late)) return;
    const isRepeated = this.log.lines.some(
      ({ kind, ticket, at }) => kind !== "refused" && ticket === line.ticket && at > line.at,
    );
    const answer = await this.follow(line, late);
    if ("line" in answer && !isRepeated) await this.undo(answer.line);
  }

  /**
   * Takes back an entry. It is sent after its scan, which a node may or may not have. Fails if
   * it cannot be stored.
   * @param {Line} scan
   */
  async undo(scan) {
    if (!this.log.mayUndo(scan)) return;
    const { event, gate, ticket, nonce: undoes } = scan;
    await this.log.add({
      kind: "undo",
      event,
      gate,
      ticket,
      undoes,
      nonce: newKey(),
      at: this.api.now(),
      after: undone(scan.after),
    });
    this.changed();
    this.sync();
  }

  /**
   * The use of a ticket: by this phone's log, until the door list is newer.
   * @param {string} ticket
   * @returns {Entry | undefined}
   */
  useOf(ticket) {
    const own = this.log.last(ticket);
    const used =
      own && (own.sentAt ?? Infinity) > this.readAt.list - LAG
        ? own.after
        : listedUse(this.tickets.get(ticket));
    return used && isForOldDate(this.terms, used, this.api.now()) ? undefined : used;
  }

  /**
   * @param {string} ticket
   * @returns {Details}
   */
  detailsOf(ticket) {
    const listed = this.tickets.get(ticket);
    if (!listed) return {};
    const { section, row, seat, ticket_type: type } = listed;
    return {
      ticket,
      place: { section, row, seat },
      type,
      note: this.terms?.ticket_types.find(({ name }) => name === type)?.gate_note,
    };
  }

  /** How many tickets have admitted, at all gates. */
  admitted() {
    const isNew = (/** @type {Line} */ line) =>
      line.event === this.terms?.event &&
      !line.conflict &&
      (line.sentAt ?? Infinity) > this.readAt.terms;
    const step = (/** @type {Line} */ { kind, after }) =>
      Number(kind === "in" && after?.entries === 1) - Number(kind === "undo" && !after);
    return Math.max(
      0,
      this.log.lines
        .filter(isNew)
        .reduce((sum, line) => sum + step(line), this.terms?.admitted ?? 0),
    );
  }

  hasClosed() {
    return Date.parse(this.terms?.entry.doors_close_at ?? "") <= this.api.now();
  }

  /**
   * Uploads, and reads what is due. Call it every few seconds. Never fails.
   * @param {boolean} [isUrgent] reads the terms in any case
   */
  sync(isUrgent = false) {
    const run = async () => {
      await this.followLogOut();
      await this.forgetNames();
      const hadUploads = await this.upload();
      if (
        isUrgent ||
        hadUploads ||
        this.isOffline ||
        Date.now() - this.readAt.terms > TERMS_EVERY * this.spread
      )
        await this.readTerms();
      this.isOffline = false;
      this.readList();
    };
    const failed = () => void (this.isOffline = true);
    return (this.syncing ??= run()
      .catch(failed)
      .finally(() => ((this.syncing = null), this.changed())));
  }

  /** Returns whether it has sent anything. */
  async upload() {
    const before = this.log.unsent();
    /** @type {Post[]} */
    const stuck = [];
    for (const link of this.links) {
      await this.log
        .upload(this.client(link), link)
        .catch((error) => (isRefusal(error) ? stuck.push(link) : Promise.reject(error)));
    }
    this.stuck = stuck;
    return before.some(({ sentAt }) => sentAt);
  }

  async readTerms() {
    const { access, api } = this;
    const at = Date.now();
    if (!access) return;
    try {
      /** @type {Terms} */
      const terms = await api.get(`/event/${access.event}/gate`);
      // Cancelling leaves no unused ticket. Only the event says that this was the reason.
      if (terms.issued === terms.admitted)
        terms.isCancelled =
          (await api.get(`/event/${access.event}`).catch(() => null))?.state === "cancelled";
      if (api !== this.api) return;
      this.terms = terms;
      this.readAt.terms = at;
      this.mayVerify = await mayVerify(terms.keys);
      await this.store
        .set("terms", { event: access.event, terms, at, clockAhead: api.clockAhead })
        .catch(() => {});
      await this.log.prune((line) => isForOldDate(terms, line, api.now())).catch(() => {});
      // Staff can read the terms also while their gate is closed.
      if (access.token || (access.ended === "logged_out" && this.sessionOf(access)))
        await this.setEnded(undefined);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      if (api !== this.api) return;
      this.readAt.terms = at;
      await this.end(error);
    }
  }

  /**
   * Reads the door list if it is due. After a failure, the next call continues with the same page.
   */
  async readList() {
    const { access, api } = this;
    const every =
      Math.max(LIST_EVERY, (this.tickets.size / 1000) * LIST_EVERY_PER_PAGE) * this.spread;
    const isWanted = () => api === this.api && this.terms && !access?.ended && !this.hasClosed();
    if (!access || this.isListing || !isWanted() || Date.now() - this.readAt.list < every) return;
    const { event } = access;
    const list = (this.partial =
      this.partial?.event === event
        ? this.partial
        : { event, at: Date.now(), tickets: [], cursor: "" });
    this.isListing = true;
    try {
      do {
        /** @type {List<Listed>} */
        const page = await api.get(
          `/event/${event}/gate/ticket` +
            (list.cursor && `?cursor=${encodeURIComponent(list.cursor)}`),
        );
        if (!isWanted()) return;
        list.tickets.push(...page.data);
        list.cursor = page.next_cursor ?? "";
      } while (list.cursor);
      this.partial = null;
      this.takeList(list.tickets, list.at);
      await this.store.set("list", list);
    } catch {
      // The list from before stays, and the page shows its age.
    } finally {
      this.isListing = false;
      this.changed();
    }
  }

  /**
   * @param {Listed[]} tickets
   * @param {number} at
   */
  takeList(tickets, at) {
    this.tickets = new Map(tickets.map((ticket) => [ticket.id, ticket]));
    this.readAt.list = at;
  }

  async dropList() {
    this.partial = null;
    this.takeList([], 0);
    await this.store.set("list", undefined);
  }

  /** Deletes the door list once the steward no longer needs it. */
  async forgetNames() {
    if ((this.readAt.list || this.partial) && (this.hasClosed() || this.access?.ended))
      await this.dropList();
  }

  /** Stops admitting, also offline, if the user who scans has logged out. */
  async followLogOut() {
    if (this.access?.user && !this.sessionOf(this.access)) await this.setEnded("logged_out");
  }

  /**
   * Stops admitting, also offline, if a refusal says that the link no longer works.
   * @param {import("../shared/api.js").ApiError} error
   */
  async end({ status, code }) {
    const unauthenticated = this.access?.user ? "logged_out" : "expired";
    const ended =
      status === 401
        ? unauthenticated
        : ["not_found", "forbidden"].includes(code)
          ? "closed"
          : undefined;
    if (ended) await this.setEnded(ended);
    return ended;
  }

  /** @param {Access["ended"]} ended */
  async setEnded(ended) {
    const { access } = this;
    if (!access || access.ended === ended) return;
    access.ended = ended;
    // Another tab may have added a link.
    const mark = (/** @type {Access[]} */ links) =>
      links.map((link) =>
        isSamePost(link, access) && link.token === access.token ? access : link,
      );
    await this.store
      .get("links")
      .then((links) => this.store.set("links", mark(links)))
      .then(() => this.forgetNames())
      .catch(() => {});
  }
}

/**
 * The result of a promise, or null if it takes too long.
 * @template T
 * @param {number} ms
 * @param {Promise<T>} promise
 * @returns {Promise<T | null>}
 */
function within(ms, promise) {
  return new Promise((done) => {
    const timer = setTimeout(done, ms, null);
    promise.then(done).finally(() => clearTimeout(timer));
  });
}
