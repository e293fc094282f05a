// Whether the waiting list holds tickets of an event for the user.

import { useGet, useUser } from "../../shared/shop.js";

/** @import { List, Schema } from "../../types.js" */

/**
 * Such an offer stands also while other seats are on sale.
 * @param {{id: string, sale?: {held?: number}}} event
 */
export function useHasOffer({ id, sale }) {
  const role = useUser()?.role ?? "guest";
  /** @type {{data?: List<Schema<"WaitlistEntry">>}} */
  const { data } = useGet(role !== "guest" && sale?.held ? "/user/waitlist" : null);
  return Boolean(data?.data.some(({ event, offer }) => event === id && offer));
}
