// The API client: safe retries, the server's clock, and readable error messages.

import { backoff } from "./backoff.js";
import { hasText, language, t } from "./texts.js";

/** @import { Schema } from "../types.js" */

/**
 * A problem document (RFC 9457). Its other members depend on the code.
 * @typedef {{code?: string, detail?: string} & Record<string, any>} Problem
 */
/**
 * @typedef {object} Options
 * @property {unknown} [body] a Blob is sent as it is, anything else as JSON
 * @property {string} [accept] the media type of a file, which is returned as a Blob
 * @property {number} [version] of the object that is changed
 * @property {string} [key] the idempotency key
 * @property {string} [pass] from a queue: proves an admission, or a person
 * @property {() => void} [onRetry]
 * @property {(cancel: () => void) => void} [onWait] makes the request wait for a rate limit, for up
 *   to `LIMIT_PATIENCE`, and is called before each pause
 * @property {boolean} [isAnonymous] sends neither the access token nor cookies
 * @property {number} [attempts] fewer than usual, for a caller that has something else to show
 */

/** A failed request. Its message tells the user what to do next. */
export class ApiError extends Error {
  /**
   * @param {string} message for the user
   * @param {{
   *   status?: number,
   *   code?: string,
   *   problem?: Problem,
   *   unknown?: boolean,
   *   isTemporary?: boolean,
   * }} [facts]
   */
  constructor(message, facts = {}) {
    super(message);
    this.status = facts.status ?? 0;
    this.code = facts.code ?? "network";
    this.problem = facts.problem ?? {};
    /** Whether the request may have taken effect. If so, retry with the same key. */
    this.unknown = facts.unknown ?? false;
    /** Whether the same request, with the same key, may succeed later. */
    this.isTemporary = facts.isTemporary ?? false;
    /** What the console was doing, such as `patch-capacity`. */
    this.action = "";
  }
}

/**
 * The message for the user about a problem document: the text `error-{code}-{reason}` or
 * `error-{code}`, or else a general one.
 * @param {number} status
 * @param {Problem} problem
 */
export function explain(status, problem) {
  const { code = "", errors = [], limit, current: have = 0 } = problem;
  if (code === "validation_failed" && errors.length > 0)
    return errors.map((/** @type {object} */ error) => explainField(error)).join(" ");
  if (code === "limit_reached" && limit)
    return t(have > 0 ? "error-limit" : "error-limit-first", { limit, have });
  const known = [`error-${code}-${problem.reason ?? problem.decline_code}`, `error-${code}`].find(
    hasText,
  );
  if (known) return t(known);
  const usual = { 401: "unauthenticated", 404: "not_found", 429: "rate_limited" }[status];
  return t(`error-${usual ?? (code && status < 500 ? "other" : "unavailable")}`);
}

/**
 * The message about one invalid field: the first text that exists of `invalid-{field}-{code}`,
 * `invalid-{field}`, `invalid-any-{code}` and `invalid-any`. The field is its whole path, or else
 * the last part. The server's own words are for programmers, so only their limits are taken.
 * @param {Partial<Schema<"FieldError">>} error
 * @param {boolean} [isForStaff] prefers the texts that begin with `c-field`
 */
export function explainField({ pointer = "", detail = "", code }, isForStaff = false) {
  const parts = pointer.startsWith("?") ? ["query"] : (pointer.match(/[a-z_]+/gi) ?? []);
  const fields = [parts.join("-"), parts.at(-1)];
  const endings = [...fields.flatMap((field) => [`${field}-${code}`, field]), `any-${code}`];
  const ids = endings.flatMap((end) => [isForStaff ? `c-field-${end}` : "", `invalid-${end}`]);
  const [, least, most] = /(?:from (\d+) to|at most) (\d+)/.exec(detail) ?? [];
  const id = ids.find(hasText) ?? "invalid-any";
  const hasLimits = id.endsWith("any-out_of_range") ? least : most;
  // A maximum in the billions is only that of a data type.
  const limits = hasLimits ? (most.length > 9 ? "least" : "known") : "unknown";
  return t(id, { least: least ?? "", most: most ?? "", limits });
}

/**
 * The message about a refusal that passes with time; empty for others, and for a short wait.
 * @param {Problem} problem
 * @param {string | null} [retryAfter] the header, in seconds
 */
function explainWait({ code = "", reason }, retryAfter) {
  // A neighbour can keep such a limit used up, however short the wait is.
  const isShared = reason === "shared_address";
  const seconds = Math.max(Number(retryAfter) || 0, 2);
  const isBusy = ["overloaded", "rate_limited"].includes(code) && (seconds >= 5 || isShared);
  if (!isBusy && code !== "too_many_declines") return "";
  const minutes = Math.ceil(seconds / 60);
  let when = t("error-wait-seconds", { seconds });
  if (seconds >= 120) when = t("error-wait-minutes", { minutes });
  if (minutes >= 120) when = t("error-wait-hours", { hours: Math.ceil(minutes / 60) });
  const advice = isShared ? ` ${t("error-wait-network")}` : "";
  return `${t(isBusy ? "error-wait" : "error-too_many_declines")} ${when}${advice}`;
}

/** A new idempotency key. Also works outside secure contexts. */
export function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** The reads that are the same for all customers. With a token, they would bypass caches. */
const PUBLIC_READS = [
  /^\/event(\/[^/]+|\/search\/[^/]+)?$/,
  /^\/event\/[^/]+\/(seat|lent|price|price\/history|queue|queue\/draw)$/,
  /^\/(layout|venue|performer|payment\/provider|\.well-known)(\/|$)/,
];

/** @param {string} target a path with its query */
export const isPublicRead = (target) =>
  PUBLIC_READS.some((path) => path.test(target.replace(/\?.*/, "")));

/**
 * Parses a body. An error response need not be JSON, because a proxy may have sent it.
 * @param {string} text
 * @param {boolean} mustParse
 */
function parse(text, mustParse) {
  try {
    return text ? JSON.parse(text) : {};
  } catch {
    if (mustParse) throw new ApiError(t("error-unreadable"), { code: "unreadable", unknown: true });
    return {};
  }
}

/**
 * No attempt starts later than this after the first, in milliseconds. By then, the user deserves
 * to know what is wrong.
 */
const PATIENCE = 12_000;

/** The same for a request that tells the user that it waits for a rate limit. */
const LIMIT_PATIENCE = 20 * 60_000;

/** With these codes, a 401 is about what the user typed, not about the access token. */
const WRONG_INPUT = ["bad_credentials", "second_factor_required", "wrong_code"];

const isOffline = () => globalThis.navigator?.onLine === false;

/**
 * How long a request may take, in milliseconds. `fetch` does not report the progress of an upload,
 * so this allows for a line with 4 kB/s. The node ends an upload that stalls.
 * @param {Blob | string} [body]
 */
export function timeFor(body = "") {
  const [workMs, size] = body instanceof Blob ? [300_000, body.size] : [15_000, body.length];
  return workMs + Math.floor(size / 4);
}

const sleep = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));

/** The client of one server, with one session. */
export class Api {
  /**
   * @param {{
   *   fetch?: typeof fetch,
   *   sleep?: (ms: number) => Promise<any>,
   *   clock?: () => number,
   *   attempts?: number,
   * }} [seams] for tests
   */
  constructor(seams = {}) {
    this.fetch =
      seams.fetch ?? ((/** @type {any} */ url, /** @type {any} */ init) => fetch(url, init));
    this.sleep = seams.sleep ?? sleep;
    this.clock = seams.clock ?? (() => performance.now());
    this.attempts = seams.attempts ?? 8;
    /** @type {string | null} */
    this.token = null;
    /** The token of a personal link; empty without one. */
    this.member = "";
    /** Whether the token is that of a customer or guest. Staff see more, such as drafts. */
    this.isCustomer = false;
    /** How far the server's clock is ahead of ours, in milliseconds. */
    this.clockAhead = 0;
    /**
     * Called when the access token is missing or no longer valid. Returns whether to retry.
     * @type {(() => Promise<boolean>) | null}
     */
    this.renew = null;
    /**
     * Called when a request needs a recent second factor. Returns whether to retry.
     * @type {(() => Promise<boolean>) | null}
     */
    this.stepUp = null;
  }

  /** The approximate current time by the server's clock. */
  now() {
    return Date.now() + this.clockAhead;
  }

  /**
   * Downloads a file, such as a ticket's PDF.
   * @param {string} path
   * @returns {Promise<Blob>}
   */
  async file(path, accept = "*/*", timeoutMs = 15_000) {
    for (let renewed = false; ; renewed = true) {
      /** @type {Record<string, string>} */
      const headers = {
        Accept: accept,
        ...(this.token && { Authorization: `Bearer ${this.token}` }),
      };
      const response = await this.fetch(path, {
        headers,
        credentials: "same-origin",
        signal: AbortSignal.timeout(timeoutMs),
      }).catch(() => null);
      if (!response) throw new ApiError(t("error-network"));
      if (response.ok) return response.blob();
      if (response.status === 401 && !renewed && this.renew && (await this.renew())) continue;
      const problem = await response.json().catch(() => ({}));
      const wait = explainWait(problem, response.headers.get("retry-after"));
      throw new ApiError(wait || explain(response.status, problem), {
        status: response.status,
        code: problem.code,
        problem,
      });
    }
  }

  /**
   * @param {string} path
   * @param {Options} [options]
   */
  get(path, options) {
    return this.request("GET", path, options);
  }

  /**
   * @param {string} path
   * @param {unknown} body
   * @param {Options} [options]
   */
  post(path, body, options) {
    return this.request("POST", path, { body, ...options, key: options?.key ?? newKey() });
  }

  /**
   * Sends a request until its outcome is known, at most `attempts` times and for about `PATIENCE`.
   * All attempts have the same key, so the request takes effect at most once.
   * @param {string} method
   * @param {string} path
   * @param {Options} [options]
   * @returns {Promise<any>} the parsed body; its HTTP status is in `$status`, its
   *   revision in `$revision`
   */
  async request(method, path, options = {}) {
    let deadline = this.clock() + PATIENCE;
    const waitForLimit = options.onWait && this.waiter(options.onWait);
    const wasOffline = isOffline();
    let renewed = false;
    let wasUnknown = false;
    for (let attempt = 0; ; attempt++) {
      const { response, problem } = await this.once(method, path, options);
      if (response?.ok) return problem;
      const status = response?.status ?? 0;
      const stale =
        status === 401 && !WRONG_INPUT.includes(problem?.code) && path !== "/session/refresh";
      if (stale && !renewed && this.renew && (renewed = await this.renew())) continue;
      const code = problem?.code ?? (status === 0 ? "network" : String(status));
      const needsCode = code === "step_up_required";
      if (needsCode && (await this.stepUp?.())) {
        deadline = this.clock() + PATIENCE;
        continue;
      }
      const again = status === 0 || [429, 502, 503, 504].includes(status);
      const hasNoNetwork = status === 0 && isOffline();
      const isUnknown = method !== "GET" && (status === 0 || (status >= 500 && status !== 503));
      const isTemporary = again && code !== "payments_unavailable";
      const retryAfter = response?.headers.get("retry-after");
      const pause = backoff(attempt, [200, 3000], retryAfter);
      const isLimited = waitForLimit && code === "rate_limited";
      if (isLimited && (await waitForLimit(retryAfter))) {
        deadline = this.clock() + PATIENCE;
        attempt--;
        continue;
      }
      const mayRetry =
        isTemporary &&
        !isLimited &&
        !hasNoNetwork &&
        !["too_many_declines", "upgrading"].includes(code);
      if (
        mayRetry &&
        attempt + 1 < (options.attempts ?? this.attempts) &&
        this.clock() + pause < deadline
      ) {
        wasUnknown ||= isUnknown;
        options.onRetry?.();
        await this.sleep(pause);
        continue;
      }
      // These refusals are only about this attempt. An earlier one may still take effect.
      const isHidden = wasUnknown && isTemporary && !isUnknown;
      const isRead = method === "GET" || path === "/session/refresh";
      const wait = explainWait(problem ?? {}, retryAfter);
      let message;
      if (status === 0)
        message = t(isUnknown && !wasOffline ? "error-interrupted" : "error-network");
      else if (isHidden) message = t("error-outcome_unknown");
      else if (wait) message = wait;
      // The text for a refused write speaks of bookings, which a read does not make.
      else if (isRead && ["no_quorum", "overloaded"].includes(code))
        message = t("error-unavailable");
      else message = explain(status, problem);
      throw new ApiError(message, {
        status,
        code,
        problem,
        unknown: isUnknown || isHidden || (wasUnknown && (stale || needsCode)),
        isTemporary,
      });
    }
  }

  /**
   * A function that pauses for a `Retry-After`, and returns whether to send the request again.
   * @param {NonNullable<Options["onWait"]>} onWait
   */
  waiter(onWait) {
    const deadline = this.clock() + LIMIT_PATIENCE;
    let cancel = () => {};
    const cancelled = new Promise((done) => (cancel = () => done(false)));
    return async (/** @type {string | null | undefined} */ retryAfter) => {
      const pause = backoff(0, [5000, 5000], retryAfter);
      if (this.clock() + pause > deadline) return false;
      onWait(cancel);
      return Promise.race([cancelled, this.sleep(pause).then(() => true)]);
    };
  }

  /**
   * One attempt.
   * @param {string} method
   * @param {string} path
   * @param {Options} options
   * @returns {Promise<{response: Response | null, problem: any}>}
   */
  async once(method, path, options) {
    /** @type {Record<string, string>} */
    const headers = { Accept: options.accept ?? "application/json" };
    const file = options.body instanceof Blob ? options.body : null;
    if (options.body !== undefined) headers["Content-Type"] = file?.type || "application/json";
    if (options.version) headers["If-Match"] = `"${options.version}"`;
    if (options.key) headers["Idempotency-Key"] = options.key;
    if (options.pass) headers["Boxoffice-Pass"] = options.pass;
    if (method === "POST") headers["Boxoffice-Language"] = language;
    if (this.member) headers["Boxoffice-Member"] = this.member;
    const isPublic = this.isCustomer && method === "GET" && isPublicRead(path);
    if (this.token && !isPublic && !options.isAnonymous)
      headers.Authorization = `Bearer ${this.token}`;
    const content = options.body === undefined ? undefined : (file ?? JSON.stringify(options.body));
    const sent = Date.now();
    try {
      const response = await this.fetch(path, {
        method,
        headers,
        body: content,
        credentials: options.isAnonymous ? "omit" : "same-origin",
        signal: AbortSignal.timeout(timeFor(content)),
      });
      // A response from a cache has the date of its first delivery.
      if (method !== "GET" || response.headers.get("cache-control")?.includes("no-store"))
        this.readClock(response.headers.get("date"), sent);
      if (response.ok && options.accept) return { response, problem: await response.blob() };
      const text = await response.text();
      const body = parse(text, response.ok);
      if (response.ok && typeof body === "object") {
        Object.defineProperty(body, "$status", { value: response.status });
        Object.defineProperty(body, "$revision", {
          value: response.headers.get("boxoffice-revision"),
        });
      }
      return { response, problem: body };
    } catch (error) {
      if (error instanceof ApiError) throw error;
      return { response: null, problem: null };
    }
  }

  /**
   * Measures how far the server's clock is ahead. The Date header has whole seconds, so a small
   * difference is ignored.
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
