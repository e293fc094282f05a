// The service worker: keeps the shop's files on the device, so that tickets and gates open without
// a network. It never stores a response of the API. The node puts a line in front of this file
// that sets `self.BUILD`.

const worker = /** @type {ServiceWorkerGlobalScope & {BUILD: {id: string, files: string[]}}} */ (
  /** @type {unknown} */ (self)
);
const { id, files } = worker.BUILD;
const CACHE = `boxoffice-${id}`;

/** This page has no data of an event, so it can stand in for every other. */
const SHELL = "/tickets";
const PAGES = /^\/($|search$|e\/|checkout\/|tickets($|\/)|login$|account$)/;

/** Only a device that has opened this page stores it, and its files. */
const GATE = "/gate";
const GATE_FILES = /\/gate[./]|\/qr-reader\./;
/** These need a network anyway. */
const NEVER_STORED = /\/docs\/|console|uplot|mail\.ftl/i;

/** How long a ticket or a gate waits for a slow network, in milliseconds. */
const PATIENCE = 1500;

worker.addEventListener("install", (event) => event.waitUntil(install()));
worker.addEventListener("activate", (event) => event.waitUntil(activate()));
worker.addEventListener("message", (event) => {
  if (event.data === "gate")
    event.waitUntil(
      storeGate().then(
        () => event.source?.postMessage("gate"),
        () => {},
      ),
    );
});
worker.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (origin !== location.origin || request.method !== "GET") return;
  const isPage = request.mode === "navigate";
  if (isPage && pathname === GATE) event.respondWith(page(request, GATE, true));
  else if (isPage && PAGES.test(pathname))
    event.respondWith(page(request, SHELL, pathname.startsWith(SHELL)));
  else if (pathname.startsWith("/static/"))
    event.respondWith(
      caches.match(pathname, { ignoreVary: true }).then((stored) => stored ?? fetch(request)),
    );
});

/**
 * Stores all files or fails. After a failure, the previous worker stays, and the browser tries
 * again at the next visit.
 */
async function install() {
  await storePage(
    SHELL,
    files.filter((path) => !NEVER_STORED.test(path) && !GATE_FILES.test(path)),
  );
  if (await caches.match(GATE, { ignoreVary: true })) await storeGate();
  await worker.skipWaiting();
}

async function storeGate() {
  if (await caches.match(GATE, { cacheName: CACHE, ignoreVary: true })) return;
  await storePage(
    GATE,
    files.filter((path) => !NEVER_STORED.test(path) && GATE_FILES.test(path)),
  );
}

/**
 * Stores a page after all its files.
 * @param {string} url
 * @param {string[]} paths
 */
async function storePage(url, paths) {
  const shell = await fetch(url, { cache: "no-cache" });
  // During an upgrade, another node may respond with another build.
  if (!shell.ok || !(await shell.clone().text()).includes(`/static/${id}/`))
    throw new Error("the page is not of this build");
  const cache = await caches.open(CACHE);
  const store = async (/** @type {string} */ path) => {
    const response = await fetch(path);
    if (!response.ok || response.headers.get("cache-control")?.includes("no-store"))
      throw new Error(`${path} is not of this build`);
    await cache.put(path, response);
  };
  await Promise.all(paths.map(store));
  await cache.put(url, shell);
}

async function activate() {
  for (const name of await caches.keys()) if (name !== CACHE) await caches.delete(name);
  await worker.clients.claim();
}

/**
 * The node's page, or the stored one if no node responds.
 * @param {Request} request
 * @param {string} shell
 * @param {boolean} isUrgent
 */
async function page(request, shell, isUrgent) {
  const stored = await caches.match(shell, { cacheName: CACHE, ignoreVary: true });
  if (!stored) return fetch(request);
  const fresh = fetch(request).then(
    (response) => (response.status >= 500 || response.status === 429 ? stored : response),
    () => stored,
  );
  /** @type {Promise<Response>} */
  const late = new Promise((give) => isUrgent && setTimeout(give, PATIENCE, stored));
  return Promise.race([fresh, late]);
}
