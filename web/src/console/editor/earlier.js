// The organiser's published events, from which a new one takes its defaults.

import { useList, useRead } from "../data.js";

/** @import { FullEvent } from "../../types.js" */

/** The coming events and the last 100. The last start comes first. Bundles are left out. */
export function useEarlierEvents() {
  /** @type {FullEvent[] | undefined} */
  const upcoming = useList("/user/event?when=upcoming").data;
  /** @type {FullEvent[] | undefined} */
  const past = useRead("/user/event?when=past&limit=100").data?.data;
  const events = [...(upcoming ?? []), ...(past ?? [])]
    .filter(({ state, bundle }) => state !== "draft" && !bundle)
    .toSorted((a, b) => Date.parse(b.starts_at) - Date.parse(a.starts_at));
  return { events, isLoaded: Boolean(upcoming && past) };
}
