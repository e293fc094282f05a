// The exchange that a buyer has begun in this tab. It lasts until they pay or give it up.

import { deviceStore, stored, tabStore, USER } from "./storage.js";

/**
 * @typedef {{event: string, series?: string, date: string, tickets: string[]}} Exchange `date` is
 *   the start of the old event, in words
 */

const place = () => `boxoffice.exchange.${stored(deviceStore, USER).id}`;

export const beginExchange = (/** @type {Exchange} */ exchange) =>
  tabStore.setItem(place(), JSON.stringify(exchange));

export const endExchange = () => tabStore.removeItem(place());

/**
 * The exchange that a purchase for this event would complete.
 * @param {{id: string, series?: string}} event
 * @returns {Exchange | null}
 */
export function exchangeFor({ id, series }) {
  const begun = stored(tabStore, place());
  return begun.event === id || (series && begun.series === series) ? begun : null;
}
