// The service worker: keeps the shop's files on the device, so that tickets and gates open without
// a network. It never stores a response of the API. The node puts a line in front of this file
// that sets `self.BUILD`.

/** @typedef {{version: string, files: string[]}} Build both also cover the logo and the colour */
const worker = /** @type {ServiceWorkerGlobalScope & {BUILD: Build}} */ (
  /** @type {unknown} */ (self)
);
const { version, files } = worker.BUILD;
const CACHE = `boxoffice-${version}`;

/** This page has no data of an event, so it can stand in for every other. */
const SHELL = "/tickets";
const PAGES = /^\/($|search$|e\/|checkout\/|tickets($|\/)|login$|account$)/;

/** Only a device that has opened this page stores it, and its files. */
const GATE = "/gate";
const GATE_FILES = /\/gate[./]|\/(qr-reader|sha256)\./;
/** These need a network anyway. */
const NEVER_STORED = /\/(docs|wait)\/|console|uplot|(mail|pages|wait)\.ftl/i;
/** Tickets and gates open without these. */
const OPTIONAL =
  /\/(fonts|map|sale)\/|\/shop\/(?!tickets)|\/(account|buy|event)\.ftl|\/(icon\.svg|cards\.js)/;

/** How long a ticket or a gate waits for a slow network, in milliseconds. */
const PATIENCE = 1500;
/** How long the optional files may delay the news that a page is stored. */
const OPTIONAL_PATIENCE = 10_000;

worker.addEventListener("install", (event) => event.waitUntil(install()));
worker.addEventListener("activate", (event) => event.waitUntil(activate()));
// A page sends its path, and learns whether it opens without a network.
worker.addEventListener("message", (event) => {
  const answer = (/** @type {boolean} */ isStored) => () => event.ports[0]?.postMessage(isStored);
  event.waitUntil(storePage(event.data === GATE ? GATE : SHELL).then(answer(true), answer(false)));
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
      caches
        .match(pathname, { ignoreVary: true })
        .catch(() => null)
        .then((stored) => stored ?? fetch(request)),
    );
});

/** After a failure, the previous worker stays. The next attempt loads only what is missing. */
async function install() {
  await storePage(SHELL);
  if (await caches.match(GATE, { ignoreVary: true })) await storePage(GATE);
  await worker.skipWaiting();
}

/**
 * Stores a page after its files. Fails if it lacks one that it needs.
 * @param {string} url
 */
async function storePage(url) {
  const cache = await caches.open(CACHE);
  const store = (/** @type {string} */ path) =>
    storeFile(cache, path).catch(() => storeFile(cache, path));
  const paths = files.filter(
    (path) => !NEVER_STORED.test(path) && (url === GATE || !GATE_FILES.test(path)),
  );
  await Promise.all(paths.filter((path) => !OPTIONAL.test(path)).map(store));
  await store(url);
  await Promise.race([
    Promise.allSettled(paths.filter((path) => OPTIONAL.test(path)).map(store)),
    new Promise((done) => setTimeout(done, OPTIONAL_PATIENCE)),
  ]);
}

/**
 * @param {Cache} cache
 * @param {string} path
 */
async function storeFile(cache, path) {
  if (await cache.match(path, { ignoreVary: true })) return;
  const isPage = !files.includes(path);
  const response = await fetch(path, { cache: isPage ? "no-cache" : "default" });
  // Another node may respond with another build or brand.
  const isOwn = isPage
    ? (await response.clone().text()).includes(`"version":"${version}"`)
    : !response.headers.get("cache-control")?.includes("no-store");
  if (!response.ok || !isOwn) throw new Error(`${path} is not of this build`);
  await cache.put(path, response);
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
  const stored = await caches
    .match(shell, { cacheName: CACHE, ignoreVary: true })
    .catch(() => null);
  if (!stored) return fetch(request);
  const fresh = fetch(request).then(
    (response) => (response.status >= 500 || response.status === 429 ? stored : response),
    () => stored,
  );
  /** @type {Promise<Response>} */
  const late = new Promise((give) => isUrgent && setTimeout(give, PATIENCE, stored));
  return Promise.race([fresh, late]);
}
