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

/** The server sends a delta at least every 20 s. A socket that is silent for this long is dead. */
const SILENCE_MAX = 45_000;

/** Both reach the window: `visibilitychange` bubbles up from the document. */
const WAKE_EVENTS = ["online", "visibilitychange"];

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
   *   page?: EventTarget,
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
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    this.silence = undefined;
    // A phone that has slept or changed its network loses its socket without a close.
    this.wake = () => void (globalThis.document?.hidden || this.connect());
    this.page = seams.page ?? globalThis.window;
    WAKE_EVENTS.forEach((name) => this.page?.addEventListener(name, this.wake));
    this.connect();
  }

  /** Opens a socket, in place of the present one. */
  connect() {
    if (this.closed) return;
    this.drop();
    const socket = this.open(this.url);
    this.socket = socket;
    socket.onopen = () => this.subscribe(this.handlers.rev());
    socket.onmessage = (event) => this.receive(JSON.parse(event.data));
    socket.onclose = (event) => this.retry(event.code);
    this.expectMessage();
  }

  expectMessage() {
    clearTimeout(this.silence);
    this.silence = setTimeout(() => this.retry(0), SILENCE_MAX);
  }

  /** A dead socket reports its close only after minutes, so this does not wait for it. */
  drop() {
    clearTimeout(this.silence);
    if (!this.socket) return;
    this.socket.onopen = this.socket.onmessage = this.socket.onclose = null;
    this.socket.close();
    this.socket = undefined;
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
    this.expectMessage();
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
    if (FINAL_CODES.includes(code)) return this.close();
    this.drop();
    const [low, high] = this.asked ?? [0, 0];
    const wait = this.asked ? low + Math.random() * (high - low) : reconnectDelay(this.attempt++);
    this.asked = null;
    this.later(() => this.socket ?? this.connect(), wait);
  }

  close() {
    this.closed = true;
    this.drop();
    WAKE_EVENTS.forEach((name) => this.page?.removeEventListener(name, this.wake));
  }
}
