// The phone's copy of one event: its terms and its door list. The scanner says when to read them.

/** @import { Api } from "../shared/api.js" */
/** @import { List } from "../types.js" */
/** @import { Listed, Terms } from "./rules.js" */
/** @import { Store } from "./store.js" */

export class StoredDate {
  /** @type {Terms | undefined} */
  terms;
  /**
   * The door list.
   * @type {Map<string, Listed>}
   */
  tickets = new Map();
  /**
   * Its tickets by the hashes of their old codes. Several can share one.
   * @type {Map<string, Listed[]>}
   */
  oldCodes = new Map();
  /** When the reads began, by the phone's clock; 0 if there is none. */
  readAt = { terms: 0, list: 0 };
  /** How far the server's clock was ahead when the terms were stored, in milliseconds. */
  clockAhead = 0;
  /**
   * The door list while it is read.
   * @type {{event: string, at: number, tickets: Listed[], cursor: string} | null}
   */
  partial = null;

  /**
   * @param {Store} store
   * @param {string} event empty while a gate has no date
   */
  constructor(store, event) {
    this.store = store;
    this.event = event;
  }

  /**
   * All dates on the phone, by their event.
   * @param {Store} store
   */
  static async loadAll(store) {
    await renameOldValues(store);
    /** @type {Map<string, StoredDate>} */
    const dates = new Map();
    for (const name of await store.names()) {
      const event = /^(?:terms|list) (.+)/.exec(name)?.[1];
      if (event) dates.set(event, new StoredDate(store, event));
    }
    await Promise.all([...dates.values()].map((date) => date.load()));
    return dates;
  }

  async load() {
    const stored = await this.store.get(`terms ${this.event}`);
    const list = await this.store.get(`list ${this.event}`);
    this.terms = stored?.terms;
    this.readAt.terms = stored?.at ?? 0;
    this.clockAhead = stored?.clockAhead ?? 0;
    this.takeList(list?.tickets ?? [], list?.at ?? 0);
  }

  /** @param {number} now by the server's clock */
  hasClosed(now) {
    return Date.parse(this.terms?.entry.doors_close_at ?? "") <= now;
  }

  /** @param {Api} api */
  async readTerms(api) {
    const { event } = this;
    const at = Date.now();
    /** @type {Terms} */
    const terms = await api.get(`/event/${event}/gate`);
    // Cancelling leaves no unused ticket. Only the event says that this was the reason.
    if (terms.issued === terms.admitted)
      terms.isCancelled =
        (await api.get(`/event/${event}`).catch(() => null))?.state === "cancelled";
    this.terms = terms;
    this.readAt.terms = at;
    await this.store
      .set(`terms ${event}`, { event, terms, at, clockAhead: api.clockAhead })
      .catch(() => {});
  }

  /**
   * After a failure, the list from before stays, and the next call continues with the same page.
   * @param {Api} api
   * @param {() => boolean} isWanted false ends the read
   */
  async readList(api, isWanted) {
    const { event } = this;
    const list = (this.partial ??= { event, at: Date.now(), tickets: [], cursor: "" });
    do {
      /** @type {List<Listed>} */
      const page = await api.get(
        `/event/${event}/gate/ticket` +
          (list.cursor && `?cursor=${encodeURIComponent(list.cursor)}`),
      );
      if (!isWanted() || list !== this.partial) return;
      list.tickets.push(...page.data);
      list.cursor = page.next_cursor ?? "";
    } while (list.cursor);
    this.partial = null;
    this.takeList(list.tickets, list.at);
    await this.store.set(`list ${event}`, list);
  }

  /**
   * @param {Listed[]} tickets
   * @param {number} at
   */
  takeList(tickets, at) {
    this.tickets = new Map(tickets.map((ticket) => [ticket.id, ticket]));
    this.oldCodes = new Map();
    for (const ticket of tickets) {
      for (const hash of ticket.old_codes ?? []) {
        const sharers = this.oldCodes.get(hash);
        if (sharers) sharers.push(ticket);
        else this.oldCodes.set(hash, [ticket]);
      }
    }
    this.readAt.list = at;
  }

  async dropList() {
    if (!this.readAt.list && !this.partial) return;
    this.partial = null;
    this.takeList([], 0);
    await this.store.delete(`list ${this.event}`);
  }

  async drop() {
    await this.dropList();
    await this.store.delete(`terms ${this.event}`);
  }
}

/**
 * Version 0.1.0 stored one event, under names without its id.
 * @param {Store} store
 */
async function renameOldValues(store) {
  for (const name of ["terms", "list"]) {
    const value = await store.get(name);
    if (!value) continue;
    await store.set(`${name} ${value.event}`, value);
    await store.delete(name);
  }
}
