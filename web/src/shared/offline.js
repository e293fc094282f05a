// Asks the service worker to store a page, so that it opens without a network.

import { useInterval } from "./shop.js";
import { useEffect, useState } from "../vendor/preact.js";

const RETRY_MS = 15_000;

/**
 * Fails without service workers. They need HTTPS or localhost, and storage that is not blocked.
 * @param {string} page
 * @param {() => void} onUpgrade called when the worker of another build takes over
 * @returns {Promise<boolean>}
 */
async function save(page, onUpgrade) {
  const { serviceWorker } = navigator;
  serviceWorker.oncontrollerchange = onUpgrade;
  const found = await serviceWorker.register("/sw.js").catch(() => serviceWorker.getRegistration());
  const worker = found?.active ?? found?.waiting ?? found?.installing;
  while (worker?.state !== "activated") {
    if (!worker || worker.state === "redundant") return false;
    await new Promise((changed) => worker.addEventListener("statechange", changed, { once: true }));
  }
  const { port1, port2 } = new MessageChannel();
  worker.postMessage(page, [port2]);
  return new Promise((answered) => (port1.onmessage = ({ data }) => answered(data)));
}

/**
 * Tries until the page is stored.
 * @param {"/tickets" | "/gate" | null} page null stores nothing
 */
export function useOfflinePage(page) {
  const [state, setState] = useState(/** @type {"saving" | "saved" | "unsaved"} */ ("saving"));
  const ask = async () => {
    if (page) setState((await save(page, ask).catch(() => false)) ? "saved" : "unsaved");
  };
  useEffect(() => {
    ask();
    addEventListener("online", ask);
    return () => removeEventListener("online", ask);
  }, [page]);
  useInterval(ask, state === "saved" ? null : RETRY_MS);
  return state;
}
