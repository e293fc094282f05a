// The organiser's published events, from which a new one takes its defaults.

import { useList } from "../data.js";

/** @import { FullEvent } from "../../types.js" */

/** The last start comes first. Bundles are left out. */
export function useEarlierEvents() {
  /** @type {ReturnType<typeof useList<FullEvent>>[]} */
  const lists = [useList("/user/event?when=upcoming"), useList("/user/event?when=past")];
  const events = lists
    .flatMap((list) => list.data?.data ?? [])
    .filter(({ state, bundle }) => state !== "draft" && !bundle)
    .toSorted((a, b) => Date.parse(b.starts_at) - Date.parse(a.starts_at));
  return { events, isLoaded: lists.every((list) => list.data) };
}
