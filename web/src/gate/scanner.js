// One phone at a gate: asks a node about each ticket, decides alone if none answers, and keeps its
// data fresh. Does not use the DOM.

import { Api, newKey } from "../shared/api.js";
import { claimsOf, hasOldCodes, offlineRefusalOfUnlisted, refusalOfUnlisted } from "./claims.js";
import { isSigned, mayVerify, readCode } from "./code.js";
import { StoredDate } from "./date.js";
import { isRefusal, isSamePost, Log, shownIn } from "./log.js";
import { decide, isForOldDate, listedUse, undone, wrongGate } from "./rules.js";
import { chosenDate, currentDates, datesToKeep, datesToPrepare } from "./schedule.js";

/** @import { Schema } from "../types.js" */
/** @import { Claim } from "./claims.js" */
/** @import { Pass } from "./code.js" */
/** @import { Line, Post } from "./log.js" */
/** @import { Entry, Refusal } from "./rules.js" */
/** @import { Choice, GateDate } from "./schedule.js" */
/**
 * @typedef {Post & {
 *   token?: string,
 *   user?: string,
 *   ended?: "expired" | "closed" | "logged_out",
 * }} Access by a token, or by a user's session
 * @typedef {{
 *   event?: string,
 *   name?: string,
 *   lacks_name?: boolean,
 *   place?: Line["place"],
 *   type?: string,
 *   note?: string,
 *   isOffline?: boolean,
 * }} Details `event` is the ticket's date, if the gate has checked it for that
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
/** The dates that a gate does not admit now are read this many times less often. */
const OTHER_DATES_SLOWER = 10;
/** A node's list may lack a scan that another node confirmed this recently. */
const LAG = 10_000;

export class Scanner {
  /**
   * The links that this phone has opened, the current one last. Earlier ones are
   * kept for their uploads.
   * @type {Access[]}
   */
  links = [];
  /**
   * The dates of the link's series.
   * @type {{series: string, dates: GateDate[], clockAhead: number} | undefined}
   */
  schedule;
  /** @type {Choice | undefined} */
  choice;
  /** @type {Map<string, StoredDate>} */
  dates = new Map();
  /** When a node last answered a read of the terms, by the phone's clock. */
  askedAt = 0;
  /**
   * Lines whose upload a node has refused.
   * @type {Line[]}
   */
  stuck = [];
  isOffline = false;
  mayVerify = true;
  /** @type {Promise<void> | null} */
  syncing = null;
  isPreparing = false;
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
    /** The dates that the gate admits now, in the order of their doors. There is at least one. */
    this.current = [new StoredDate(store, "")];
  }

  /** The current date whose doors opened last. It refuses the tickets of all other events. */
  get date() {
    return this.current[this.current.length - 1];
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
    const names = ["links", "schedule", "choice"];
    const [[stored = [], schedule, choice], dates] = await Promise.all([
      Promise.all(names.map((name) => this.store.get(name))),
      StoredDate.loadAll(this.store),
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
    this.api = this.client(this.access);
    this.stuck = [];
    this.schedule = schedule?.series === this.access?.series ? schedule : undefined;
    this.choice = choice;
    for (const [event, date] of dates) date.partial = this.dates.get(event)?.partial ?? null;
    this.dates = dates;
    this.api.clockAhead = (this.schedule ?? dates.get(this.access?.event ?? ""))?.clockAhead ?? 0;
    this.followClock();
    // Until the dates of a series are known, any stored date may be one of them.
    if (this.schedule || !this.access?.series) await this.keepOnly((event) => this.covers(event));
    await this.followLogOut();
    await this.forgetNames();
    this.mayVerify = await mayVerify([...dates.values()].flatMap(({ terms }) => terms?.keys ?? []));
    this.changed();
  }

  /**
   * A date of the link's series.
   * @param {string | undefined} event
   */
  scheduled(event) {
    return this.schedule?.dates.find((date) => date.event === event);
  }

  /**
   * Whether the current link works for an event.
   * @param {string} event
   */
  covers(event) {
    return event === this.access?.event || Boolean(this.scheduled(event));
  }

  /** The date whose latecomers the steward admits, while that choice lasts. */
  chosen() {
    return chosenDate(this.schedule?.dates ?? [], this.choice, this.api.now());
  }

  /** @param {string | undefined} event without one, the gate follows the doors again */
  async choose(event) {
    this.choice = event ? { event, at: this.api.now() } : undefined;
    this.sync();
    await this.store.set("choice", this.choice).catch(() => {});
  }

  /** Moves on to the dates that the gate admits now. */
  followClock() {
    const dates = this.schedule?.dates ?? [];
    const due = [...currentDates(dates, this.api.now()), this.chosen()];
    const events = dates.filter((date) => due.includes(date)).map(({ event }) => event);
    if (events.length === 0) events.push(this.access?.event ?? "");
    const current = events.map((event) => this.dateOf(event));
    const isSame = current.every((date, at) => date === this.current[at]);
    if (isSame && current.length === this.current.length) return;
    this.current = current;
    this.askedAt = Math.min(...current.map(({ readAt }) => readAt.terms));
    this.changed();
  }

  /** @param {string} event */
  dateOf(event) {
    const date = this.dates.get(event) ?? new StoredDate(this.store, event);
    this.dates.set(event, date);
    return date;
  }

  /** The dates that must work offline, the current ones first. */
  wantedDates() {
    const others = datesToPrepare(this.schedule?.dates ?? [], this.api.now());
    return [...new Set([...this.current, ...others.map(({ event }) => this.dateOf(event))])];
  }

  /**
   * Deletes other dates, but none of their scans that must still be uploaded.
   * @param {(event: string) => boolean} isKept
   */
  async keepOnly(isKept) {
    const old = [...this.dates.values()].filter(
      (date) => !this.current.includes(date) && !isKept(date.event),
    );
    for (const { event } of old) this.dates.delete(event);
    await Promise.all([
      this.log.prune(({ event }) => !isKept(event)),
      ...old.map((date) => date.drop()),
    ]);
  }

  /**
   * Scans a code, or a ticket of the door list. Call it for one at a time.
   * @param {{code: string} | {ticket: string}} shown
   * @param {"in" | "out"} direction
   * @returns {Promise<Answer>}
   */
  async scan(shown, direction) {
    this.followClock();
    const { access } = this;
    if (!access || access.ended) return { reason: access?.ended ?? "expired" };
    if (!this.date.event) return { reason: this.schedule ? "no_date" : "no_data" };
    const claims =
      "code" in shown
        ? claimsOf(this, shown.code, direction)
        : [{ ...shown, date: this.dateToScan(shown.ticket, null, direction) }];
    /** @type {Answer} */
    let answer = { reason: "bad_code" };
    // A node may know that another gate has used the earliest ticket of a season card.
    for (const claim of claims) {
      answer = await this.check(claim, {
        kind: direction,
        event: claim.date.event,
        series: access.series,
        gate: access.gate,
        ticket: claim.ticket,
        ...shown,
        nonce: newKey(),
        at: this.api.now(),
      });
      if ("line" in answer || answer.isOffline || access.ended) break;
    }
    return answer;
  }

  /**
   * @param {Claim} claim
   * @param {Line} line
   * @returns {Promise<Answer>}
   */
  async check(claim, line) {
    const { ticket, date, pass } = claim;
    // No node knows what this phone has not uploaded.
    const isSame = (/** @type {Line} */ other) =>
      other.ticket === ticket ||
      (!!line.code && other.code === line.code && other.event === line.event);
    const isAlone =
      this.isOffline ||
      this.log.unsent().some((other) => isSame(other) && other.kind !== "refused");
    const asked = isAlone ? null : this.ask(line);
    const reply = asked && (await within(PATIENCE, asked));
    if (asked && !reply) this.isOffline = true;
    const answer = await (reply ? this.follow(line, reply) : this.decideAlone(line, claim));
    // The node may still admit someone who was sent away. Their ticket must stay unused.
    if (!reply && "reason" in answer)
      asked?.then((late) => this.takeBack(line, late)).catch(() => {});
    if (!reply) this.sync();
    if (!ticket)
      return {
        event: "line" in answer ? answer.line.event : undefined,
        ...answer,
        isOffline: !reply,
      };
    const isGenuine = !("reason" in answer && ["bad_code", "unverified"].includes(answer.reason));
    const details = isGenuine && this.detailsOf(ticket, date);
    const event = isGenuine && (!pass || pass.event === date.event) ? date.event : undefined;
    return { event, ...details, ...answer, isOffline: !reply };
  }

  /**
   * The ticket's own date, if the gate admits it. People of any date of the series can leave.
   * @param {string} ticket
   * @param {Pass | null} pass
   * @param {"in" | "out"} direction
   */
  dateToScan(ticket, pass, direction) {
    if (pass && direction === "out" && this.covers(pass.event)) return this.dateOf(pass.event);
    const isOwn = (/** @type {StoredDate} */ date) =>
      pass ? date.event === pass.event : date.tickets.has(ticket);
    return this.current.find(isOwn) ?? this.date;
  }

  /**
   * @param {Line} line
   * @returns {Promise<Reply | null>}
   */
  ask(line) {
    // The node finds the date of an unlisted code. It knows neither the steward's choice, nor at
    // which event a user stands.
    const isOpen =
      !line.ticket &&
      hasOldCodes(this) &&
      this.current.length > 1 &&
      this.access?.token &&
      !this.chosen();
    const body = {
      ...shownIn(line),
      event: isOpen ? undefined : line.event,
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
    const date = this.dateOf(line.event);
    if ("scan" in reply) {
      const { seat, area, entries, name, ticket_type: type, gate_note: note } = reply.scan;
      const place = {
        section: seat?.section ?? area?.area ?? "",
        row: seat?.row ?? "",
        seat: seat?.name ?? "",
      };
      const after = { isInside: line.kind === "in", entries, at: line.at, gate: line.gate };
      const { event = line.event, ticket = line.ticket } = reply.scan;
      const sent = { ...line, event, ticket, code: undefined, place, after, sentAt: Date.now() };
      await this.log.add(sent);
      return { line: sent, place, type, note, ...(name && { name, lacks_name: false }) };
    }
    const { code, problem } = reply.error;
    if (code === "event_archived") return { reason: "outside_doors" };
    if (code !== "ticket_refused") {
      // Only the series tells whether the link has ended, or just this date is gone.
      await (line.series ? within(PATIENCE, this.sync(true)) : this.end(reply.error));
      return { reason: this.access?.ended ?? "failed" };
    }
    if (!problem.used_at) return this.refusalOf(line, problem);
    const isInside = problem.reason === "already_used";
    const entries = Math.max(
      this.useOf(line.ticket, date)?.entries ?? 1,
      (isInside && date.terms?.entry.times) || 1,
    );
    const used = { isInside, entries, at: Date.parse(problem.used_at), gate: problem.used_gate };
    const seen = { ...line, code: undefined, after: used, sentAt: Date.now() };
    if (line.ticket) await this.log.add({ ...seen, kind: "seen" });
    return { reason: problem.reason, used };
  }

  /**
   * A node's refusal of an unused ticket, with where the ticket belongs. The phone adds what the
   * node could not read in time.
   * @param {Line} line
   * @param {import("../shared/api.js").ApiError["problem"]} problem
   * @returns {Refusal}
   */
  refusalOf({ event, gate, ticket, code = "" }, { reason, section, gates, ticket_starts_at }) {
    const { terms, tickets } = this.dateOf(event);
    const pass = readCode(code);
    if (reason === "bad_code") return refusalOfUnlisted(this, code);
    if (reason === "wrong_event") {
      const named = ticket_starts_at && { starts_at: ticket_starts_at };
      return { reason, date: this.scheduled(pass?.event) ?? named };
    }
    if (reason === "wrong_gate" && !gates && terms)
      return wrongGate(terms, tickets.get(ticket), { gate, place: pass?.place }) ?? { reason };
    return { reason, section, gates };
  }

  /**
   * @param {Line} line
   * @param {Claim} claim
   * @returns {Promise<Answer>}
   */
  async decideAlone(line, { pass, oldPass, epoch }) {
    const date = this.dateOf(line.event);
    const { terms, tickets, readAt } = date;
    const { ticket, at, gate } = line;
    if (!terms) return { reason: "no_data" };
    if (!ticket) return offlineRefusalOfUnlisted(this, line.code ?? "");
    if ((pass || oldPass) && !this.mayVerify) return { reason: "unverified" };
    if (oldPass && !(await isSigned(oldPass, terms.old_keys ?? []))) return { reason: "bad_code" };
    if (pass && !(await isSigned(pass, terms.keys))) return { reason: "bad_code" };
    if (pass && pass.event !== line.event)
      return { reason: "wrong_event", date: this.scheduled(pass.event) };
    const direction = line.kind === "out" ? "out" : "in";
    const listedAt = readAt.list && readAt.list + this.api.clockAhead;
    const after = decide(terms, tickets.get(ticket), this.useOf(ticket, date), {
      ticket,
      epoch,
      place: pass?.place,
      direction,
      at,
      gate,
      listedAt,
    });
    if ("reason" in after) {
      // A node would have counted this refusal too.
      await this.log.add({ ...line, kind: "refused" }).catch(() => {});
      return after;
    }
    const made = { ...line, after, place: this.detailsOf(ticket, date).place };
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
    const { ticket: admitted = line.ticket } = late.scan;
    const isRepeated = this.log.lines.some(
      ({ kind, ticket, at }) => kind !== "refused" && ticket === admitted && at > line.at,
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
    const { event, series, gate, ticket, nonce: undoes } = scan;
    await this.log.add({
      kind: "undo",
      event,
      series,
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
  useOf(ticket, { terms, tickets, readAt } = this.date) {
    const own = this.log.last(ticket);
    const used =
      own && (own.sentAt ?? Infinity) > readAt.list - LAG
        ? own.after
        : listedUse(tickets.get(ticket));
    return used && isForOldDate(terms, used, this.api.now()) ? undefined : used;
  }

  /**
   * @param {string} ticket
   * @param {StoredDate} date
   * @returns {Details}
   */
  detailsOf(ticket, { terms, tickets }) {
    const listed = tickets.get(ticket);
    if (!listed) return {};
    const { section, row, seat, ticket_type: type } = listed;
    return {
      name: listed.name,
      lacks_name: listed.lacks_name,
      place: { section, row, seat },
      type,
      note: terms?.ticket_types.find(({ name }) => name === type)?.gate_note || listed.gate_note,
    };
  }

  /** How many tickets of the current dates have admitted, at all gates. */
  admitted() {
    return this.current.reduce((sum, date) => sum + this.admittedOn(date), 0);
  }

  /** How many tickets the current dates have. */
  issued() {
    return this.current.reduce((sum, { terms }) => sum + (terms?.issued ?? 0), 0);
  }

  /** @param {StoredDate} date */
  admittedOn({ terms, readAt }) {
    const isNew = (/** @type {Line} */ line) =>
      line.event === terms?.event && !line.conflict && (line.sentAt ?? Infinity) > readAt.terms;
    const step = (/** @type {Line} */ { kind, after }) =>
      Number(kind === "in" && after?.entries === 1) - Number(kind === "undo" && !after);
    return Math.max(
      0,
      this.log.lines.filter(isNew).reduce((sum, line) => sum + step(line), terms?.admitted ?? 0),
    );
  }

  hasClosed() {
    return this.date.hasClosed(this.api.now());
  }

  /**
   * Uploads, and reads what is due. Call it every few seconds. Never fails.
   * @param {boolean} [isUrgent] reads the terms in any case
   */
  sync(isUrgent = false) {
    this.followClock();
    const run = async () => {
      await this.followLogOut();
      await this.forgetNames();
      const hadUploads = await this.upload();
      if (
        isUrgent ||
        hadUploads ||
        this.isOffline ||
        Date.now() - this.askedAt > TERMS_EVERY * this.spread
      )
        await this.readTerms();
      this.isOffline = false;
      this.prepare();
    };
    const failed = () => void (this.isOffline = true);
    return (this.syncing ??= run()
      .catch(failed)
      .finally(() => ((this.syncing = null), this.changed())));
  }

  /** Returns whether it has sent anything. */
  async upload() {
    const before = this.log.unsent();
    /** @type {Set<Line>} */
    const stuck = new Set();
    for (const link of this.links) {
      // A link for a series can replace an expired one for a date, and the other way round.
      const isInherited = (/** @type {Line} */ line) =>
        link === this.access && line.gate === link.gate && this.covers(line.event);
      const isOwn = (/** @type {Line} */ line) => isSamePost(line, link) || isInherited(line);
      for (const line of await this.log.upload(this.client(link), isOwn)) stuck.add(line);
    }
    this.stuck = [...stuck].filter(({ sentAt }) => !sentAt);
    return before.some(({ sentAt }) => sentAt);
  }

  /** Reads the terms of the current dates, and learns whether the link still works. */
  async readTerms() {
    const { access, api } = this;
    if (!access) return;
    let { current } = this;
    try {
      if (access.series) await this.readSchedule(access.series);
      if (api !== this.api) return;
      current = this.current;
      const read = (/** @type {StoredDate} */ date) =>
        this.readDate(date).catch((error) => {
          if (!access.series || !isRefusal(error)) throw error;
        });
      await Promise.all(current.map(read));
      if (api !== this.api) return;
      // Staff can read the terms also while their gate is closed.
      if (access.token || (access.ended === "logged_out" && this.sessionOf(access)))
        await this.setEnded(undefined);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      if (api === this.api) await this.end(error);
    }
    if (current === this.current) this.askedAt = Date.now();
  }

  /** @param {string} series */
  async readSchedule(series) {
    const { api } = this;
    /** @type {Schema<"SeriesGate">} */
    const { dates } = await api.get(`/series/${encodeURIComponent(series)}/gate`);
    if (api !== this.api) return;
    this.schedule = { series, dates, clockAhead: api.clockAhead };
    this.followClock();
    const kept = [...this.wantedDates(), ...datesToKeep(dates, api.now())];
    await Promise.allSettled([
      this.store.set("schedule", this.schedule),
      this.keepOnly((event) => kept.some((date) => date.event === event)),
    ]);
  }

  /** @param {StoredDate} date */
  async readDate(date) {
    const { api } = this;
    if (!date.event) return;
    await date.readTerms(api);
    this.mayVerify = await mayVerify(date.terms?.keys ?? []);
    await this.log
      .prune((line) => line.event === date.event && isForOldDate(date.terms, line, api.now()))
      .catch(() => {});
  }

  /** Reads the door lists, and the terms of the other dates, if they are due. Never fails. */
  async prepare() {
    if (this.isPreparing) return;
    this.isPreparing = true;
    const { access, api, current } = this;
    for (const date of this.wantedDates()) {
      const isCurrent = current.includes(date);
      const slower = this.spread * (isCurrent ? 1 : OTHER_DATES_SLOWER);
      const isDue = (/** @type {number} */ at, /** @type {number} */ every) =>
        Date.now() - at >= every * slower;
      const isWanted = () => api === this.api && current === this.current && !access?.ended;
      const needsList = () => isWanted() && Boolean(date.terms) && !date.hasClosed(api.now());
      const listEvery = Math.max(LIST_EVERY, (date.tickets.size / 1000) * LIST_EVERY_PER_PAGE);
      try {
        if (!isCurrent && isWanted() && isDue(date.readAt.terms, TERMS_EVERY))
          await this.readDate(date);
        if (needsList() && isDue(date.readAt.list, listEvery)) await date.readList(api, needsList);
      } catch {
        // The list from before stays, and the page shows its age.
      }
      this.changed();
    }
    this.isPreparing = false;
  }

  /** Whether the phone has all that it needs without a network, also for the next date. */
  isPrepared() {
    return this.mayVerify && this.wantedDates().every(({ readAt }) => readAt.list > 0);
  }

  /** Deletes the door lists that the steward no longer needs. */
  async forgetNames() {
    for (const date of this.dates.values())
      if (date.hasClosed(this.api.now()) || this.access?.ended) await date.dropList();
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
