// Collects the warnings about saved events, such as deadlines that leave buyers no time, and price
// policies that may cost the house money.

import { useLayoutEffect, useState } from "../vendor/preact.js";

/** @typedef {import("../types.js").FullEvent & {warnings: {code: string}[]}} Saved */

/** @type {((event: Saved) => void) | null} */
let show = null;

/**
 * Takes the response to any write. An event's warnings replace its earlier ones.
 * @param {any} response
 */
export function noteWarnings(response) {
  if (response?.object === "event" && response.warnings) show?.(response);
}

/** The saved events, until they are dismissed. Only the banner uses this. */
export function useWarnings() {
  const [events, setEvents] = useState(/** @type {Record<string, Saved>} */ ({}));
  useLayoutEffect(() => {
    show = (event) => setEvents((last) => ({ ...last, [event.id]: event }));
    return () => void (show = null);
  }, []);
  return { events: Object.values(events), dismiss: () => setEvents({}) };
}
