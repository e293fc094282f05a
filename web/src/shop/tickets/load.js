// Keeps the tickets on the screen and on the device up to date.

import { api, session, useInterval } from "../../shared/shop.js";
import { deviceStore, ticketsPlace } from "../../shared/storage.js";
import { useOfflinePage } from "../../shared/offline.js";
import { useEffect, useRef, useState } from "../../vendor/preact.js";
import {
  checkKeptCodes,
  fetchTickets,
  keptTickets,
  PATIENCE,
  storedTickets,
  storeTickets,
  updateKeptEvents,
  withBundles,
} from "./stored.js";

/** @import { Ticket } from "./stored.js" */
/** @typedef {ReturnType<typeof useTickets>} MyTickets */

/** The pause between reads, in milliseconds, while something is about to change. */
const SOON = 1200;
/** The pause at other times. */
const LATER = 15_000;
/** The pause between checks of the tickets that only this device has. */
const KEPT = 60_000;

/**
 * The stored tickets at once, and the server's as soon as it responds.
 * @param {string} user empty without a session, when there are only kept tickets
 */
export function useTickets(user) {
  /**
   * @type {{
   *   tickets: Ticket[] | undefined,
   *   isComplete: boolean,
   *   isStored: boolean,
   *   isFresh?: boolean,
   *   isStale?: boolean,
   *   error?: unknown,
   * }}
   */
  const first = {
    tickets: storedTickets(deviceStore, user),
    isComplete: true,
    isStored: !deviceStore.refused.has(ticketsPlace(user)),
  };
  const [state, setState] = useState(first);
  const [awaited, setAwaited] = useState(
    /** @type {{isDone: (tickets: Ticket[]) => boolean, until: number} | null} */ (null),
  );
  const isLoading = useRef(false);
  const reload = async () => {
    if (isLoading.current || !user) return;
    isLoading.current = true;
    try {
      await session.ready;
      const read = await fetchTickets(api, storedTickets(deviceStore, user) ?? []);
      if (session.user?.id === user)
        setState({
          ...read,
          isStored: storeTickets(deviceStore, user, read.tickets),
          isFresh: true,
        });
    } catch (error) {
      setState((last) => ({ ...last, error }));
    }
    isLoading.current = false;
  };
  const updateKept = async () => {
    await checkKeptCodes(api, deviceStore, user);
    await updateKeptEvents(api, deviceStore, user);
    setState((last) => ({ ...last }));
  };
  useEffect(() => {
    const refresh = () => (reload(), updateKept());
    refresh();
    addEventListener("online", refresh);
    return () => removeEventListener("online", refresh);
  }, []);
  const own = state.tickets ?? [];
  const kept = keptTickets(deviceStore, user, own);
  const tickets = [...own.filter(({ id }) => !kept.some((one) => one.id === id)), ...kept];
  const groups = withBundles(tickets, api.now());
  const isChanging =
    !state.isComplete ||
    own.some(({ pending }) => pending) ||
    groups.some((one) => !one.tickets[0].isKept && one.dates?.some(({ isPending }) => isPending)) ||
    (awaited && awaited.until > Date.now() && !awaited.isDone(tickets));
  useInterval(
    () => void (document.hidden || reload()),
    isChanging && !state.error && !state.isStale ? SOON : LATER,
  );
  useInterval(() => void (document.hidden || updateKept()), kept.length > 0 ? KEPT : null);

  /**
   * A change reaches the list a moment after it was made.
   * @param {(tickets: Ticket[]) => boolean} isDone
   */
  const expect = (isDone) => {
    setAwaited({ isDone, until: Date.now() + PATIENCE });
    reload();
  };
  const files = useOfflinePage(tickets.length > 0 ? "/tickets" : null);
  const offline = state.isStored ? files : "unsaved";
  const all = kept.length > 0 ? tickets : state.tickets;
  return { ...state, tickets: all, groups, offline, reload, expect };
}
