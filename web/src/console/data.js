// How the console reads and writes. Reads contain every acknowledged write, also a colleague's, and
// are repeated after each own write.

import { ApiError, newKey } from "../shared/api.js";
import { api, session, useInterval } from "../shared/shop.js";
import { useLayoutEffect, useState } from "../vendor/preact.js";
import { noteWarnings } from "./warnings.js";

/** @import { List } from "../types.js" */

/**
 * The reads on the screen.
 * @type {Set<() => void>}
 */
const readers = new Set();
/**
 * The last result of each read, so that a tab is drawn at once.
 * @type {Map<string, unknown>}
 */
const seen = new Map();
/**
 * The idempotency keys of writes whose outcome is unknown.
 * @type {Map<string, string>}
 */
const keys = new Map();
session.forgetters.add(() => (seen.clear(), keys.clear()));

/**
 * @param {string} path
 * @param {string} parameter
 */
const withParameter = (path, parameter) => `${path}${path.includes("?") ? "&" : "?"}${parameter}`;

/** @param {string} path */
const get = (path) =>
  api.get(path.startsWith("/layout/") ? path : withParameter(path, "consistency=linearizable"));

/**
 * A list comes whole, unless the path has a `limit`.
 * @param {string} path
 */
export async function read(path) {
  const first = await get(path);
  const isPart = first?.object === "list" && first.has_more && !/[?&]limit=/.test(path);
  return isPart ? readPages(path, Infinity) : first;
}

/**
 * All items of a list. One that moves to another page meanwhile counts once.
 * @param {string} path
 * @returns {Promise<any[]>}
 */
export const readAll = async (path) => [
  ...new Map((await readPages(path, Infinity)).data.map((one) => [one.id ?? one, one])).values(),
];

/**
 * @param {string} path
 * @param {number} pages
 * @returns {Promise<List<any>>}
 */
async function readPages(path, pages) {
  const start = withParameter(path, "limit=100");
  let list = await get(start);
  for (let page = 1; page < pages && list.next_cursor; page++) {
    const next = await get(`${start}&cursor=${encodeURIComponent(list.next_cursor)}`);
    list = { ...next, data: [...list.data, ...next.data] };
  }
  return list;
}

/** Repeats all reads on the screen. */
export const refresh = () => readers.forEach((reload) => reload());

/**
 * Sends a write. Until its outcome is known, the same request has the same key, however often
 * the user tries again.
 * @param {string} method
 * @param {string} path
 * @param {unknown} [body]
 * @param {{version?: number, isQuiet?: boolean, key?: string}} [options] `isQuiet` does not repeat
 *   the reads; `key` is for a write that is repeated after a reload
 */
export async function write(method, path, body, { version, isQuiet = false, key } = {}) {
  const request = JSON.stringify([method, path, body instanceof Blob ? body.size : body, version]);
  key ??= keys.get(request) ?? newKey();
  keys.set(request, key);
  try {
    const answer = await api.request(method, path, { body, key, version });
    keys.delete(request);
    noteWarnings(answer);
    return answer;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (!error.unknown && !error.isTemporary) keys.delete(request);
    const [, resource, , part = resource] = path.split(/[/?]/);
    error.action = `${method.toLowerCase()}-${part}`;
    throw error;
  } finally {
    if (!isQuiet) refresh();
  }
}

/**
 * @template T
 * @typedef {{data: T | undefined, error: unknown, isFresh: boolean, reload: () => void}} Read
 *   `isFresh` unless it is of an earlier visit
 */

/**
 * Runs `load` when `name` changes, unless it is null, and after each write. `isWanted` tells a long
 * load whether to go on.
 * @template T
 * @param {string | null} name
 * @param {(isWanted: () => boolean) => Promise<T>} load
 * @param {number | null} [everyMs]
 * @returns {Read<T>}
 */
export function useLoad(name, load, everyMs = null, pages = 1) {
  const key = `${session.user?.id} ${name}`;
  const [result, setResult] = useState(
    /** @type {{key?: string, data?: T, error?: unknown, turn?: number}} */ ({}),
  );
  const [turn, setTurn] = useState(0);
  const reload = () => setTurn((last) => last + 1);
  useLayoutEffect(() => {
    if (name === null) return;
    let isCurrent = true;
    // Without the token, a draft would be "not found".
    const loaded = session.ready.then(() => load(() => isCurrent));
    loaded.then(
      (data) => isCurrent && (seen.set(key, data), setResult({ key, data, turn })),
      (error) =>
        isCurrent &&
        setResult((last) => ({ key, data: last.key === key ? last.data : undefined, error, turn })),
    );
    readers.add(reload);
    return () => ((isCurrent = false), void readers.delete(reload));
  }, [key, turn, pages]);
  useInterval(() => void (document.hidden || result.turn !== turn || reload()), everyMs);
  if (result.key === key) return { data: result.data, error: result.error, isFresh: true, reload };
  return {
    data: /** @type {T | undefined} */ (seen.get(key)),
    error: undefined,
    isFresh: false,
    reload,
  };
}

/**
 * @template T
 * @param {string | null} path null reads nothing
 * @param {number | null} [everyMs]
 * @returns {Read<T>}
 */
export const useRead = (path, everyMs = null) => useLoad(path, () => read(path ?? ""), everyMs);

/**
 * All items of a list.
 * @template T
 * @param {string | null} path
 * @param {number | null} [everyMs]
 * @returns {Read<T[]>}
 */
export const useList = (path, everyMs = null) =>
  useLoad(path && `all ${path}`, () => readAll(path ?? ""), everyMs);

/**
 * The pages of a long list that the user has asked for, as one. Only for a table that ends with a
 * `ListEnd`: what counts or acts on the items needs `useList`.
 * @template T
 * @param {string | null} path
 * @param {number | null} [everyMs]
 * @returns {Read<List<T>> & {more: () => void}}
 */
export function usePages(path, everyMs = null) {
  const [pages, setPages] = useState(1);
  const load = () => readPages(path ?? "", pages);
  return {
    ...useLoad(path && `pages ${path}`, load, everyMs, pages),
    more: () => setPages(pages + 1),
  };
}
