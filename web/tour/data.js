// What the tour reads. cli/src/dev/tour.rs describes the fields.
import { useEffect, useState } from "/static/dev/vendor/preact.js";

/**
 * @typedef {import("openapi").components["schemas"]} Schemas
 * @typedef {{id: number, pid: number | null, groups: Schemas["Group"][] | null}} Node
 * @typedef {{
 *   killed: number[], has_quorum: boolean, at_ms: number, pause_ms: number | null,
 *   error: string | null, searches: number, failed_searches: number, slowest_search_ms: number,
 * }} Outage
 * @typedef {{
 *   event: string | null, is_rushing: boolean, invitation: string | null,
 *   rush_error: string | null, outages: Outage[],
 * }} Story
 * @typedef {{
 *   now_ms: number, nodes: Node[], group: number, story: Story, sales_at_ms: number[],
 * }} State
 */

/**
 * Throws the `detail` of a problem.
 * @param {string} path
 */
export async function request(path, method = "GET") {
  const response = await fetch(path, { method, cache: "no-store", credentials: "omit" });
  const body = await response.json();
  if (!response.ok) throw new Error(body.detail);
  return body;
}

/**
 * Reads a path again and again while the page is visible. Returns its last response, and whether
 * the last request failed.
 * @param {string | null | undefined} path
 * @param {number} [pause] in milliseconds; without it, the first response is kept
 * @returns {[any, boolean]}
 */
export function usePolled(path, pause) {
  const [last, setLast] = useState({ path, body: undefined });
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    let isWanted = true;
    const poll = async () => {
      if (!path || !isWanted) return;
      if (!document.hidden) {
        const body = await request(path).catch(() => {});
        if (body && isWanted) setLast({ path, body });
        setFailed(!body);
        if (body && !pause) return;
      }
      setTimeout(poll, pause ?? 1000);
    };
    poll();
    return () => void (isWanted = false);
  }, [path]);
  return [last.path === path ? last.body : undefined, hasFailed];
}
