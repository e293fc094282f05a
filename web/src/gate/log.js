// What this phone did at its gates, in order, and the upload of what no node knows yet. Only lines
// that a node has are ever deleted.

import { ApiError } from "../shared/api.js";

/** @import { Schema } from "../types.js" */
/** @import { Entry } from "./rules.js" */
/** @typedef {{event?: string, series?: string, gate: string}} Post a gate of an event or series */
/**
 * A line has no name, because it may stay longer than the door list.
 * @typedef {object} Line
 * @property {number} [number] set by the store
 * @property {"in" | "out" | "undo" | "seen" | "refused"} kind `seen` is an earlier use that a node
 *   named in a refusal. `refused` is a ticket of this date that was refused offline
 * @property {string} event
 * @property {string} [series] set if the gate's link is for a series
 * @property {string} gate
 * @property {string} ticket
 * @property {string} nonce of a scan; the idempotency key of an undo
 * @property {number} at by the server's clock
 * @property {Entry} [after] the use of the ticket from then on
 * @property {string} [code] absent if the ticket was admitted by hand
 * @property {{section: string, row: string, seat: string}} [place]
 * @property {string} [undoes] the nonce of a scan
 * @property {number} [sentAt] when a node confirmed it, by the phone's clock
 * @property {string} [conflict] why the node did not count it
 * @property {string} [countedFor] the node's choice among the tickets that share the code
 */

/**
 * Scans per upload. The node takes 500, but a weak network must get them through before
 * the request times out.
 */
const BATCH = 100;

/**
 * @param {Post} a
 * @param {Post} b
 */
export const isSamePost = (a, b) =>
  a.gate === b.gate && a.series === b.series && (Boolean(a.series) || a.event === b.event);

/**
 * Whether a node has answered, and will give the same answer again.
 * @param {unknown} error
 * @returns {error is ApiError}
 */
export const isRefusal = (error) =>
  error instanceof ApiError &&
  error.status >= 400 &&
  error.status < 500 &&
  ![408, 429].includes(error.status);

/** @param {Pick<Line, "code" | "ticket">} line */
export const shownIn = ({ code, ticket }) => (code ? { code } : { ticket });

export class Log {
  /** @type {Line[]} */
  lines = [];

  /** @param {import("./store.js").Store} store */
  constructor(store) {
    this.store = store;
  }

  /** Also takes what other tabs have added. */
  async load() {
    const stored = await this.store.lines();
    const known = new Set(this.lines.map(({ nonce }) => nonce));
    this.lines.push(...stored.filter(({ nonce }) => !known.has(nonce)));
  }

  /**
   * Fails if a line that is not sent cannot be stored.
   * @param {Line} line
   */
  async add(line) {
    try {
      line.number = await this.store.put([line]);
    } catch (error) {
      if (!line.sentAt) throw error;
    }
    this.lines = [...this.lines.filter(({ nonce }) => nonce !== line.nonce), line];
  }

  unsent() {
    return this.lines.filter(({ sentAt }) => !sentAt);
  }

  /**
   * The newest line that tells the use of a ticket.
   * @param {string} ticket
   */
  last(ticket) {
    return this.lines.findLast(
      (line) =>
        line.ticket === ticket &&
        line.kind !== "refused" &&
        !(line.kind === "undo" && line.conflict),
    );
  }

  /** @param {Line} scan */
  undoOf(scan) {
    return this.lines.findLast(({ undoes }) => undoes === scan.nonce);
  }

  /**
   * A node takes back the last entry of a ticket, so no earlier one can be undone.
   * @param {Line} scan
   */
  mayUndo(scan) {
    const last = this.lines.findLast(({ ticket, kind }) => ticket === scan.ticket && kind === "in");
    return last === scan && !scan.conflict && !this.undoOf(scan);
  }

  /**
   * Deletes lines that a node has. An undo that is not sent needs its scan.
   * @param {(line: Line) => boolean} isOld
   */
  async prune(isOld) {
    const needed = new Set(this.unsent().map(({ undoes }) => undoes));
    const old = new Set(
      this.lines.filter((line) => line.sentAt && !needed.has(line.nonce) && isOld(line)),
    );
    this.lines = this.lines.filter((line) => !old.has(line));
    if (old.size > 0) await this.store.remove([...old]);
  }

  /**
   * Sends lines of one gate, each to its own date. A date that a node refuses does not hold back
   * the others. Fails at the first line that must be sent again.
   * @param {import("../shared/api.js").Api} api
   * @param {(line: Line) => boolean} isOwn
   * @returns {Promise<Line[]>} the refused lines
   */
  async upload(api, isOwn) {
    const refused = [];
    const own = () => this.unsent().filter(isOwn);
    for (const event of new Set(own().map((line) => line.event))) {
      const unsent = () => own().filter((line) => line.event === event);
      try {
        await this.sendInOrder(api, unsent);
      } catch (error) {
        if (!isRefusal(error)) throw error;
        refused.push(...unsent());
      }
    }
    return refused;
  }

  /**
   * @param {import("../shared/api.js").Api} api
   * @param {() => Line[]} unsent of one gate and one date
   */
  async sendInOrder(api, unsent) {
    for (;;) {
      const lines = unsent().slice(0, BATCH);
      if (lines.length === 0) return;
      const undo = lines.findIndex(({ kind }) => kind === "undo");
      const batch = undo < 0 ? lines : lines.slice(0, Math.max(1, undo));
      const results =
        undo === 0
          ? [{ conflict: await this.sendUndo(api, batch[0]) }]
          : await sendScans(api, batch);
      for (const [index, line] of batch.entries())
        Object.assign(line, { sentAt: Date.now() }, results[index]);
      // If this fails, the lines are sent again after a reload, and count once.
      await this.store.put(batch).catch(() => {});
    }
  }

  /**
   * @param {import("../shared/api.js").Api} api
   * @param {Line} undo
   * @returns {Promise<string | undefined>} why it had no effect
   */
  async sendUndo(api, { event, gate, ticket, nonce, undoes }) {
    // A conflict is no entry. The undo would take back the entry of someone else.
    const { conflict, countedFor = ticket } =
      this.lines.find((line) => line.nonce === undoes) ?? {};
    if (conflict) return conflict;
    try {
      await api.post(`/event/${event}/scan/undo`, { ticket: countedFor, gate }, { key: nonce });
    } catch (error) {
      if (!isRefusal(error) || error.status === 401) throw error;
      return error.code;
    }
  }
}

/**
 * @param {import("../shared/api.js").Api} api
 * @param {Line[]} lines of one gate and one date
 */
async function sendScans(api, lines) {
  const [{ event, gate }] = lines;
  const scans = lines.map((line) => ({
    ...shownIn(line),
    nonce: line.nonce,
    ...(line.kind === "refused" ? { refused: true } : { direction: line.kind }),
    at: new Date(line.at).toISOString(),
  }));
  /** @type {Schema<"ScanUpload">} */
  const uploaded = await api.request("POST", `/event/${event}/scan/offline`, {
    body: { gate, scans },
  });
  return lines.map((_, index) => {
    const { conflict, ticket } = uploaded.scans[index];
    return { conflict: conflict ?? undefined, countedFor: ticket ?? undefined };
  });
}
