// The WebSocket of the live seat map: decides which messages can be applied, and reconnects.

import { backoff } from "../backoff.js";

/**
 * What to do with a message, given the last revision that was applied. A delta has states, not
 * differences, so it can be applied if it starts before our revision and ends after it. If it
 * starts after our revision, there is a gap. Pure.
 * @param {number} rev
 * @param {any} message
 * @returns {"snapshot" | "apply" | "skip" | "ask" | "resync" | "bye" | "other"}
 */
export function judge(rev, message) {
  switch (message?.type) {
    case "snapshot":
      return message.rev < rev ? "skip" : "snapshot";
    case "delta":
      if (message.rev <= rev) return "skip";
      return message.prev <= rev ? "apply" : "ask";
    case "resync":
    case "bye":
      return message.type;
    default:
      return "other";
  }
}

/**
 * The delay before the next connection attempt. It doubles up to 10 s; half of it is random.
 * @param {number} attempt from 0
 * @param {() => number} random
 */
export const reconnectDelay = (attempt, random = Math.random) =>
  backoff(attempt, [500, 10_000], null, random);

/** Close codes after which the client does not reconnect. */
const FINAL_CODES = [4403, 4404];

/**
 * @typedef {object} Handlers
 * @property {() => number} rev the last applied revision
 * @property {(message: any) => void} snapshot
 * @property {(message: any) => void} delta
 */

/** The live connection of one event. Reconnects automatically until it is closed. */
export class LiveSeats {
  /**
   * @param {string} event id
   * @param {Handlers} handlers
   * @param {{
   *   open?: (url: string) => WebSocket,
   *   later?: (run: () => void, ms: number) => any,
   * }} [seams] for tests
   */
  constructor(event, handlers, seams = {}) {
    this.handlers = handlers;
    this.url =
      `${globalThis.location?.protocol === "https:" ? "wss" : "ws"}://` +
      `${globalThis.location?.host}/event/${event}/seat/live`;
    this.open = seams.open ?? ((url) => new WebSocket(url, "boxoffice.seat.v1"));
    this.later = seams.later ?? ((run, ms) => setTimeout(run, ms));
    this.attempt = 0;
    this.closed = false;
    /**
     * Gaps since the last applied message. After the first one, the client requests a delta, after
     * further ones a snapshot.
     */
    this.gaps = 0;
    /**
     * Whether to apply the next snapshot regardless of its revision: after a `resync`, or when the
     * client has requested one.
     */
    this.needsSnapshot = false;
    /**
     * The reconnect delay that a draining node requested: minimum and maximum, in milliseconds.
     * @type {[number, number] | null}
     */
    this.asked = null;
    this.connect();
  }

  connect() {
    if (this.closed) return;
    const socket = this.open(this.url);
    this.socket = socket;
    socket.onopen = () => this.subscribe(this.handlers.rev());
    socket.onmessage = (event) => this.receive(JSON.parse(event.data));
    socket.onclose = (event) => this.retry(event.code);
  }

  /** @param {number} since 0 requests a snapshot */
  subscribe(since) {
    this.needsSnapshot = since === 0;
    this.socket?.send(
      JSON.stringify(since > 0 ? { type: "subscribe", since } : { type: "subscribe" }),
    );
  }

  /** @param {any} message */
  receive(message) {
    const rev = this.handlers.rev();
    const verdict =
      this.needsSnapshot && message.type === "delta"
        ? "skip"
        : judge(this.needsSnapshot ? 0 : rev, message);
    this.attempt = 0;
    if (verdict === "snapshot") this.needsSnapshot = false;
    if (verdict === "resync") this.needsSnapshot = true;
    if (verdict === "snapshot") this.handlers.snapshot(message);
    if (verdict === "apply") this.handlers.delta(message);
    if (verdict === "ask") this.subscribe(this.gaps++ === 0 ? rev : 0);
    if (verdict === "snapshot" || verdict === "apply") this.gaps = 0;
    if (verdict === "bye")
      this.asked = Array.isArray(message.reconnect_ms) ? message.reconnect_ms : null;
  }

  /** @param {number} code */
  retry(code) {
    if (this.closed || FINAL_CODES.includes(code)) return;
    const [low, high] = this.asked ?? [0, 0];
    const wait = this.asked ? low + Math.random() * (high - low) : reconnectDelay(this.attempt++);
    this.asked = null;
    this.later(() => this.connect(), wait);
  }

  close() {
    this.closed = true;
    this.socket?.close();
  }
}
