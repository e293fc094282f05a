// The API client: safe retries, the server's clock, and readable error messages.

/** A failed request. Its message tells the user what to do next. */
export class ApiError extends Error {
  /**
   * @param {string} message for the user
   * @param {{status?: number, code?: string, problem?: any, unknown?: boolean}} [facts]
   */
  constructor(message, facts = {}) {
    super(message);
    this.status = facts.status ?? 0;
    this.code = facts.code ?? "network";
    this.problem = facts.problem ?? {};
    /** Whether the request may have taken effect. If so, retry with the same key. */
    this.unknown = facts.unknown ?? false;
  }
}

const ADVICE = /** @type {Record<string, string>} */ ({
  seat_unavailable: "One or more of these seats were just taken. Your other seats are still selected.",
  nothing_fits: "There are not that many seats left together. Try fewer seats, or select them on the map.",
  hold_expired: "Time ran out and your seats were released. Select seats again.",
  hold_ended: "Your seats are no longer held. Select seats again.",
  payment_declined: "Your card was declined. Your seats are still held. Try another card.",
  payments_unavailable: "We cannot take payments right now. Your card was not charged, and your seats are still held. Try again in a moment.",
  price_changed: "The price has changed. Check the new total and try again.",
  orphan_seats: "Your selection leaves a single seat empty. Move over by one seat, or select that seat, too.",
  sold_out: "Nothing is left at the moment. Seats that come back go on sale a few seconds later.",
  sale_not_on: "Tickets for this event are not on sale right now.",
  admission_required: "You can hold seats once you enter from the queue. If you entered before, your time is over.",
  no_quorum: "Booking is temporarily unavailable. Nothing was booked. Try again in a moment.",
  overloaded: "Many people are booking right now. Nothing was booked. Try again in a moment.",
  outcome_unknown: "We could not confirm your request. Try again. You will not be charged twice.",
  payment_in_progress: "Your payment is being processed. This can take a moment.",
  rate_limited: "Too many requests. Wait a few seconds and try again.",
  too_soon: "Too many requests. Wait a few seconds and try again.",
  bad_credentials: "Wrong e-mail or password.",
  email_taken: "An account with this e-mail already exists. Log in instead.",
  unauthenticated: "Log in to continue.",
  not_found: "Not found. It may have been removed, or it belongs to another account.",
  link_over: "This link has expired or was already used. Request a new one.",
  internal: "Something went wrong on our side. Check My tickets before you try again.",
});

/**
 * The message for the user about a problem document.
 * @param {number} status
 * @param {any} problem
 */
export function explain(status, problem) {
  const code = problem?.code ?? "";
  if (code === "validation_failed" && problem.errors?.length) {
    return problem.errors.map(explainField).join(" ");
  }
  if (code === "limit_reached" && problem.limit) {
    return `The limit for this event is ${problem.limit} tickets per person. You already have ${problem.have ?? 0}.`;
  }
  if (ADVICE[code]) return ADVICE[code];
  if (problem?.detail) return problem.detail;
  if (problem?.title) return problem.title;
  if (status === 401) return ADVICE.unauthenticated;
  if (status === 404) return ADVICE.not_found;
  if (status === 429) return ADVICE.rate_limited;
  if (status >= 500) return "The server is unavailable. Try again in a moment.";
  return `The request failed (${status}).`;
}

/**
 * The message about one invalid field: "Sale ends: must be in the future."
 * @param {{ pointer?: string, detail?: string, code?: string }} error
 */
function explainField({ pointer = "", detail, code }) {
  const field = pointer.split("/").filter((part) => /\D/.test(part)).pop()?.replaceAll("_", " ");
  const text = `${detail ?? code}`.replace(/[^.!?]$/, "$&.");
  return field ? `${field[0]?.toUpperCase()}${field.slice(1)}: ${text}` : text;
}

/** A new idempotency key. Also works outside secure contexts. */
export function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/**
 * The delay before the next attempt: the server's Retry-After, or exponential backoff with jitter.
 * @param {number} attempt from 0
 * @param {string | null} retryAfter header, in seconds
 * @param {() => number} random
 */
export function backoff(attempt, retryAfter, random = Math.random) {
  const asked = Number(retryAfter);
  if (retryAfter && Number.isFinite(asked)) return Math.min(asked * 1000, 5000) + random() * 250;
  return Math.min(200 * 2 ** attempt, 3000) * (0.5 + random() / 2);
}

/**
 * Parses a body. An error response need not be JSON, because a proxy may have sent it.
 * @param {string} text
 * @param {boolean} mustParse
 */
function parse(text, mustParse) {
  try {
    return text ? JSON.parse(text) : {};
  } catch {
    if (mustParse) throw new ApiError("The server sent an invalid response. Reload the page.", { code: "unreadable", unknown: true });
    return {};
  }
}

const sleep = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));

/** The client of one server, with one session. */
export class Api {
  /**
   * @param {{fetch?: typeof fetch, sleep?: (ms: number) => Promise<any>, attempts?: number}} [seams] for tests
   */
  constructor(seams = {}) {
    this.fetch = seams.fetch ?? ((/** @type {any} */ url, /** @type {any} */ init) => fetch(url, init));
    this.sleep = seams.sleep ?? sleep;
    this.attempts = seams.attempts ?? 8;
    /** @type {string | null} */
    this.token = null;
    /** How far the server's clock is ahead of ours, in milliseconds. */
    this.clockAhead = 0;
    /** Called when the access token is no longer valid. Returns whether to retry. @type {(() => Promise<boolean>) | null} */
    this.renew = null;
  }

  /** The approximate current time by the server's clock. */
  now() {
    return Date.now() + this.clockAhead;
  }

  /** Downloads a file, such as a ticket's PDF. @param {string} path @returns {Promise<Blob>} */
  async file(path) {
    for (let renewed = false; ; renewed = true) {
      /** @type {Record<string, string>} */
      const headers = this.token ? { Authorization: `Bearer ${this.token}` } : {};
      const response = await this.fetch(path, { headers, credentials: "same-origin", signal: AbortSignal.timeout(15_000) });
      if (response.ok) return response.blob();
      if (response.status === 401 && !renewed && this.renew && (await this.renew())) continue;
      const problem = await response.json().catch(() => ({}));
      throw new ApiError(explain(response.status, problem), { status: response.status, code: problem.code, problem });
    }
  }

  /** @param {string} path */
  get(path) {
    return this.request("GET", path);
  }

  /**
   * @param {string} path
   * @param {any} body
   * @param {{key?: string, pass?: string, onRetry?: (reason: string) => void}} [options] `pass` proves that the user entered from a queue
   */
  post(path, body, options) {
    return this.request("POST", path, { body, ...options, key: options?.key ?? newKey() });
  }

  /**
   * Sends a request until its outcome is known, at most `attempts` times. All attempts have the same key, so the request takes effect at
   * most once.
   * @param {string} method
   * @param {string} path
   * @param {{body?: any, key?: string, pass?: string, onRetry?: (reason: string) => void}} [options]
   * @returns {Promise<any>} the parsed body; its HTTP status is in `$status`, its revision in `$revision`
   */
  async request(method, path, options = {}) {
    let renewed = false;
    for (let attempt = 0; ; attempt++) {
      const { response, problem } = await this.once(method, path, options);
      if (response?.ok) return problem;
      const status = response?.status ?? 0;
      const stale = status === 401 && problem?.code !== "bad_credentials" && !path.startsWith("/session");
      if (stale && !renewed && this.renew && (renewed = await this.renew())) continue;
      const code = problem?.code ?? (status === 0 ? "network" : String(status));
      const again = status === 0 || [429, 502, 503, 504].includes(status) || code === "idempotency_in_flight";
      if (again && code !== "payments_unavailable" && attempt + 1 < this.attempts) {
        options.onRetry?.(status === 0 ? "No connection. Trying again ..." : "The server is busy. Trying again ...");
        await this.sleep(backoff(attempt, response?.headers.get("retry-after") ?? null));
        continue;
      }
      const unknown = method !== "GET" && (status === 0 || (status >= 500 && status !== 503));
      const message = status === 0 ? "No connection to the server. Check your network and try again." : explain(status, problem);
      throw new ApiError(message, { status, code, problem, unknown });
    }
  }

  /**
   * One attempt.
   * @param {string} method
   * @param {string} path
   * @param {{body?: any, key?: string, pass?: string}} options
   * @returns {Promise<{response: Response | null, problem: any}>}
   */
  async once(method, path, options) {
    /** @type {Record<string, string>} */
    const headers = { Accept: "application/json" };
    if (options.body !== undefined) headers["Content-Type"] = "application/json";
    if (options.key) headers["Idempotency-Key"] = options.key;
    if (options.pass) headers["Boxoffice-Pass"] = options.pass;
    if (this.token) headers.Authorization = `Bearer ${this.token}`;
    const sent = Date.now();
    try {
      const response = await this.fetch(path, {
        method,
        headers,
        body: options.body === undefined ? undefined : JSON.stringify(options.body),
        credentials: "same-origin",
        signal: AbortSignal.timeout(15_000),
      });
      this.readClock(response.headers.get("date"), sent);
      const text = await response.text();
      const body = parse(text, response.ok);
      if (response.ok && typeof body === "object") {
        Object.defineProperty(body, "$status", { value: response.status });
        Object.defineProperty(body, "$revision", { value: response.headers.get("boxoffice-revision") });
      }
      return { response, problem: body };
    } catch (error) {
      if (error instanceof ApiError) throw error;
      return { response: null, problem: null };
    }
  }

  /**
   * Measures how far the server's clock is ahead. The Date header has whole seconds, so a small difference is ignored.
   * @param {string | null} header
   * @param {number} sent
   */
  readClock(header, sent) {
    const server = header ? Date.parse(header) : NaN;
    if (Number.isNaN(server)) return;
    const ahead = server + 500 - (sent + Date.now()) / 2;
    this.clockAhead = Math.abs(ahead) > 1500 ? ahead : 0;
  }
}
