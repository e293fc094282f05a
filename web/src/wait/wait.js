// The waiting page of a queue: joins, polls and enters.
// Millions load it at once, so it imports only the smallest modules of the shop.

import "../shared/polyfills.js";
import { backoff } from "../shared/backoff.js";
import { exchangedTickets, withExchange } from "../shared/exchange.js";
import { isSolved } from "../shared/sha256.js";
import {
  deviceStore,
  hasLoginCookie,
  queuePlace,
  stored,
  ticketsPlace,
  USER,
} from "../shared/storage.js";
import { DATE_LOCALE, hasText, language, loadTexts, t } from "../shared/texts.js";
import { fault } from "./draw.js";
import { count, duration, pause, priceNote, prices, tell, time } from "./status.js";

/** @import { FullEvent, Schema } from "../types.js" */
/** @import { Own, Place, Status } from "./status.js" */
/** @typedef {Error & {status?: number, reason?: string}} Refusal */
/** @typedef {[body: string, email?: string]} Proof */
/**
 * @typedef {{
 *   label?: string,
 *   hint?: string,
 *   fields?: Field[],
 *   prove: () => Proof | Promise<Proof>,
 * }} Way
 */
/** @typedef {"email" | "password" | "code"} Field */
/**
 * @typedef {Record<Field, HTMLInputElement> & {
 *   go: HTMLButtonElement,
 *   share: HTMLProgressElement,
 *   waitlist: HTMLAnchorElement,
 * }} Controls
 */

const sleep = (/** @type {number} */ seconds) =>
  new Promise((done) => setTimeout(done, seconds * 1000));
/**
 * @template {string} Id
 * @param {Id} id
 */
const $ = (id) =>
  /** @type {Id extends keyof Controls ? Controls[Id] : HTMLElement} */ (
    document.getElementById(id)
  );

/** Without a queue, people buy on the event's page. */
const leave = () => location.replace(withExchange(`/e/${location.pathname.split("/")[2]}`));

/**
 * This page without a proof. A mailed link does not name the exchange for which the person asked
 * for it, so the device remembers that.
 * @param {string} event
 * @param {boolean} isFromLink
 */
function ownUrl(event, isFromLink) {
  const place = `${queuePlace(event)}.exchange`;
  const tickets = isFromLink ? stored(deviceStore, place, []) : exchangedTickets();
  if (tickets.length > 0) deviceStore.setItem(place, JSON.stringify(tickets));
  else deviceStore.removeItem(place);
  return withExchange(location.pathname, tickets);
}

/**
 * The presale code for which the person proves who they are, without joining; else empty. The
 * device remembers it for a mailed link.
 * @param {string} event
 * @param {boolean} isFromLink
 */
function presaleCode(event, isFromLink) {
  const place = `${queuePlace(event)}.presale`;
  const code = isFromLink
    ? deviceStore.getItem(place)
    : new URLSearchParams(location.hash.slice(1)).get("presale");
  if (code) deviceStore.setItem(place, code);
  else deviceStore.removeItem(place);
  return code ?? "";
}

/** The document is the same for everyone, so it has the language of the house until now. */
async function translate() {
  for (let attempt = 0; !hasText("wait-queue"); attempt++)
    await loadTexts("wait.ftl").catch(() => sleep(backoff(attempt, [4000, 30000], null) / 1000));
  document.documentElement.lang = language;
  for (const node of document.querySelectorAll("[data-text]"))
    node.textContent = t(node.getAttribute("data-text") ?? "");
  $("help").textContent = t("wait-help");
  $("rules").hidden = false;
}

async function start() {
  await translate();
  const id = location.pathname.split("/")[2];
  const path = `/event/${id}/queue`;
  const KEY = queuePlace(id);
  const store = (/** @type {string} */ key, /** @type {unknown} */ value) =>
    deviceStore.setItem(key, JSON.stringify(value));
  /** @type {Own} */
  let own = stored(deviceStore, KEY);
  const keep = (/** @type {Own} */ change) => store(KEY, (own = { ...own, ...change }));
  let /** @type {Schema<"Queue">} */ queue;
  let /** @type {FullEvent} */ event;
  let /** @type {Schema<"QueueDraw">} */ terms;
  let /** @type {Status} */ told;
  let /** @type {{name: string, proof: Proof} | undefined} */ invitation;
  let presale = "";
  let isBusy = false;
  let isMailed = false;
  let asksEmail = false;
  let replacesAccount = false;
  const { role } = stored(deviceStore, USER);
  let hasAccount = role && role !== "guest";
  let way = 0;
  let said = "";
  let due = 0;
  let wake = () => {};
  let ahead = 0;
  // The incarnation of the cluster for which this tab has read the terms. The place is shared with
  // other tabs, so it cannot tell.
  let /** @type {number} */ termsLife;
  const isProving = () => presale !== "" && queue.sale === "scheduled";
  /** @type {Promise<unknown> | undefined} */
  let addressCheck;
  const now = () => Date.now() + ahead;
  const typed = (/** @type {Field} */ field) => ($(field).disabled ? undefined : $(field).value);

  /**
   * Sends a request until its outcome is known. Each request of this page can be repeated
   * without a further effect.
   * @param {string} method
   * @param {string} to
   * @param {string} [body]
   * @param {string} [pass]
   */
  async function send(method, to, body, pass) {
    for (let attempt = 0; ; attempt++) {
      let status = 0;
      let answer = /** @type {any} */ ({});
      let after = 0;
      try {
        const headers = {
          ...(body && { "Content-Type": "application/json", "Boxoffice-Language": language }),
          ...(pass && { "Boxoffice-Pass": pass }),
        };
        const response = await fetch(to, {
          method,
          headers,
          body,
          signal: AbortSignal.timeout(15000),
        });
        after = Number(response.headers.get("retry-after"));
        answer = await response.json();
        status = response.status;
      } catch {
        // No response, or not one of a node.
      }
      $("note").textContent = "";
      if (answer.object) return answer;
      const advice = answer.reason === "shared_address" ? ` ${t("wait-network")}` : "";
      const isLong = status === 429 && method === "POST" && after > 60;
      if (isLong || (status >= 400 && status < 500 && status !== 429)) {
        const reason = answer.reason ?? answer.errors?.[0].code;
        const known = [`wait-error-${reason}`, `wait-error-${answer.code}`].find(hasText);
        const text = isLong
          ? t("wait-too-many", { duration: duration(after) }) + advice
          : t(known ?? "wait-error");
        throw Object.assign(new Error(text), { status, reason });
      }
      // After an outage, the close moves only a little, so a join must not come much later.
      const longest = after && to.endsWith("/join") ? 1000 : 60000;
      const seconds = backoff(attempt, [4000, status ? longest : 30000], `${after}`) / 1000;
      const why = t(status ? "wait-crowded" : "wait-offline", { seconds: Math.ceil(seconds) });
      $("note").textContent = (method === "POST" ? `${why} ${t("wait-keep-open")}` : why) + advice;
      if (advice && attempt === 0) $("note").scrollIntoView({ block: "nearest" });
      await sleep(seconds);
    }
  }
  const read = async () => {
    queue = await send("GET", path);
    // A cache may have kept the response for some seconds.
    ahead = Date.parse(queue.as_of) - Date.now();
    if (Math.abs(ahead) < 15000) ahead = 0;
    return queue;
  };
  const readEvent = async () => (event = await send("GET", `/event/${id}?expand=venue`));
  const readTerms = async () => (terms = await send("GET", `${path}/draw`));

  /**
   * Renews the log-in of this browser, which can have ended. Returns the address of its account,
   * unless it is a guest's.
   */
  async function refresh() {
    const session = await send("POST", "/session/refresh").catch(() => null);
    if (session) store(USER, session.user);
    hasAccount = session && session.user.role !== "guest";
    return hasAccount && session.user.email;
  }

  /**
   * @param {string} to
   * @param {{email?: string, password?: string}} account
   */
  async function logIn(to, account) {
    store(USER, (await send("POST", to, JSON.stringify(account))).user);
    return account.email;
  }

  /**
   * A proof of work. The numbers are random, because two people with the same solution
   * would have one place.
   */
  async function work() {
    const hour = Math.floor(now() / 3600000);
    for (;;) {
      const head = Math.ceil(Math.random() * 1.8e13);
      for (let tail = 0; tail < 1000000; tail++) {
        const nonce = `${head}${String(tail).padStart(6, "0")}`;
        if (isSolved(`${id}:${hour}:${nonce}`)) return `{"work":{"hour":${hour},"nonce":${nonce}}}`;
        if (tail % 10000 === 0) await sleep(0);
      }
    }
  }

  /** @returns {Promise<Proof>} */
  async function proveAccount() {
    const email = await refresh();
    if (!email) throw new Error(t("wait-error-unauthenticated"));
    return ["{}", email];
  }

  /**
   * The ways to join, the best one first. Each returns the body with the proof, and the e-mail
   * address if it is known.
   * @returns {Way[]}
   */
  function ways() {
    const accepts = (/** @type {Schema<"QueueDraw">["identities"][number]} */ name) =>
      terms.identities.includes(name);
    const byAccount = accepts("account");
    const email = typed("email");
    /** @returns {Proof} */
    const byMail = () => [JSON.stringify({ email, code: typed("code") }), email];
    const { name = "", proof } = invitation ?? {};
    if (proof) return [{ hint: t("wait-join-as", { name }), prove: () => proof }];
    if (isMailed) return [{ hint: t("wait-code-sent"), fields: ["email", "code"], prove: byMail }];
    /** @type {(Way | false)[]} */
    const all = [
      byAccount && hasAccount && { label: t("wait-with-account"), prove: proveAccount },
      accepts("mail") && { label: t("wait-send-code"), fields: ["email"], prove: byMail },
      accepts("work") && { prove: async () => [await work()] },
      byAccount &&
        !hasAccount && {
          label: t("wait-log-in"),
          fields: ["email", "password"],
          prove: async () => [
            "{}",
            await logIn("/session", { email, password: typed("password") }),
          ],
        },
    ];
    return all.filter((one) => !!one);
  }

  /** @param {Schema<"QueuePlace">} place */
  const placed = (place) =>
    keep({
      place: { ...place, life: queue.incarnation, promised: terms.draw ? "" : terms.commitment },
    });

  /** Joins, or finds the place again. */
  async function join() {
    if (!own.pass) {
      const all = ways();
      const [body, email] = await all[way % all.length].prove();
      invitation = undefined;
      const { pass } = await send("POST", `${path}/pass`, body);
      isMailed = !pass;
      if (isMailed) return;
      own = {};
      keep({ pass, email });
    }
    if (isProving()) {
      deviceStore.removeItem(`${KEY}.presale`);
      const seats = withExchange(`/e/${id}/seats`);
      return location.replace(`${seats}#code=${encodeURIComponent(presale)}`);
    }
    try {
      placed(await send("POST", `${path}/join`, undefined, own.pass));
    } catch (error) {
      if (/** @type {Refusal} */ (error).status === 422)
        keep({ pass: undefined, place: undefined });
      throw error;
    }
  }

  /** A guest replaces the account of this browser, so that takes a second tap. */
  async function enterAsGuest() {
    const account = stored(deviceStore, USER);
    if (hasAccount && !replacesAccount) {
      replacesAccount = true;
      throw new Error(t("wait-replaces-account", { email: account.email }));
    }
    const email = own.email ?? typed("email");
    asksEmail = !email;
    if (asksEmail) throw new Error(t("wait-needs-email"));
    await logIn("/user/guest", { email });
    if (hasAccount) deviceStore.removeItem(ticketsPlace(account.id));
    hasAccount = replacesAccount = false;
  }

  const complain = (/** @type {Error} */ error) => ($("error").textContent = error.message);

  /** Enters with the account of this browser, or else as a guest. */
  async function enter() {
    const accounts = [refresh, enterAsGuest];
    for (;;) {
      try {
        return keep({ session: await send("POST", `${path}/enter`, undefined, own.pass) });
      } catch (error) {
        const { status, reason } = /** @type {Refusal} */ (error);
        const isOther = reason === "other_person";
        if (isOther && accounts.length > 1) accounts.shift();
        const next = (isOther || status === 401) && accounts.shift();
        if (reason === "not_in_queue") keep({ place: undefined });
        if (reason === "wait") await join();
        if (!next) throw error;
        await next();
      }
    }
  }

  async function act() {
    isBusy = true;
    $("error").textContent = "";
    render();
    try {
      if (told.can === "join") await join();
      else {
        if (told.can === "enter") await enter();
        location.assign(withExchange(`/e/${id}/seats`));
      }
    } catch (error) {
      if (/** @type {Refusal} */ (error).status === 404) return leave();
      complain(/** @type {Error} */ (error));
      // After a link that was not valid, the previous place counts again.
      own = stored(deviceStore, KEY);
    }
    isBusy = false;
    render();
    if (isMailed) $("code").focus();
  }

  /** Only those who type an address need it, and they can join without it. */
  const loadAddressCheck = () =>
    import("../shared/address.js").then(
      ({ checkAddress }) => checkAddress($("email"), () => $("password").disabled),
      () => {},
    );

  function render() {
    told = isProving()
      ? { title: t("wait-prove"), text: t("wait-prove-text"), can: "join" }
      : tell({ queue, terms, event, own, now: now() });
    // The simple page, to which this paragraph links, can only join the queue.
    $("help").parentElement?.toggleAttribute("hidden", isProving());
    const { title, text, can, share } = told;
    /** @type {Partial<Way>[]} */
    const all = can === "join" && !own.pass ? ways() : [{}];
    const { label, hint, fields = [] } = all[way % all.length] ?? { hint: t("wait-invitation") };
    if (can === "enter" && asksEmail) fields.push("email");
    for (const field of /** @type {Field[]} */ (["email", "password", "code"]))
      $(field).disabled = $(`for-${field}`).hidden = !fields.includes(field);
    if (fields.includes("email")) addressCheck ??= loadAddressCheck();
    $("title").textContent = title;
    $("text").textContent =
      `${text} ${hint ?? (can === "enter" && own.email ? t("wait-enter-as", { email: own.email }) : "")}`;
    $("other").hidden = all.length < 2 && !isMailed;
    $("other").textContent = isMailed ? t("wait-no-email") : t("wait-other-way");
    $("share").hidden = share === undefined;
    $("share").value = share ?? 0;
    $("form").hidden = !can || !all.length;
    $("go").disabled = isBusy;
    const enter = replacesAccount ? "wait-log-out-and-enter" : "wait-enter";
    const usual = { join: "wait-join", enter, choose: "wait-choose" }[can ?? "join"];
    $("go").textContent = isBusy
      ? t("wait-busy")
      : (label ?? t(isProving() ? "wait-choose" : usual));
    $("waitlist").hidden = queue.free > 0 || queue.sale !== "on_sale";
    $("free").textContent = count(queue.free);
    $("price").textContent = prices(queue.price, event.prices[0]?.decimals ?? 2);
    $("price-note").textContent = priceNote(queue.price);
    $("price-note").hidden = !queue.price.bounds;
    $("count").textContent = count(queue.count);
    const next = terms.closing?.early === 0 ? t("wait-draw-none") : time(queue.closes_at);
    $("draw").textContent = terms.draw ? t("wait-draw-done") : next;
    $("check").hidden = !(
      terms.draw &&
      terms.closing &&
      own.place &&
      own.place.number < terms.closing.early
    );
    $("facts").hidden = $("rules").hidden = isProving();
    document.title = `${title} – ${event.name}`;
    // Only what changes for the person is announced, not every new number.
    if (title !== said) $("live").textContent = `${title}. ${text}`;
    said = title;
    return told;
  }

  /** Recomputes the draw, on request. */
  async function check() {
    try {
      const place = /** @type {Place} */ (own.place);
      const proof = await send("GET", `${path}/proof/${place.number}`);
      const right = t("wait-check-right", { number: place.number + 1 });
      $("checked").textContent =
        fault(place, /** @type {Required<typeof terms>} */ (terms), proof, place.promised) || right;
    } catch (error) {
      $("checked").textContent = /** @type {Error} */ (error).message;
    }
  }

  /**
   * Follows a restore of the cluster from a backup: the draw can change, and joins can be
   * lost. So everyone joins again, and gets the same number if it was kept. If that fails, the
   * next poll tries again.
   */
  async function follow() {
    const isOld = queue.state !== "joining" && (!terms.closing || (queue.distinct && !terms.draw));
    if (isOld || termsLife !== queue.incarnation) await readTerms();
    termsLife = queue.incarnation;
    if (own.pass && own.place && own.place.life !== queue.incarnation)
      await join().then(() => ($("error").textContent = ""), complain);
    if (queue.sale !== "on_sale" && Date.parse(event.on_sale_at ?? "") < now()) await readEvent();
  }

  $("form").onsubmit = (submitted) => {
    submitted.preventDefault();
    act();
  };
  $("other").onclick = () => {
    way += isMailed ? 0 : 1;
    isMailed = false;
    render();
  };
  $("check").onclick = check;
  $("waitlist").href = withExchange(`/e/${id}`);
  // A log-out deletes the pass. The page may also have an address in its fields.
  const leaveIfLoggedOut = () => own.pass && !deviceStore.getItem(KEY) && location.reload();
  addEventListener("pageshow", leaveIfLoggedOut);
  // Another tab has changed something.
  addEventListener("storage", ({ key }) => {
    if (key !== KEY || !queue) return;
    leaveIfLoggedOut();
    own = stored(deviceStore, KEY);
    render();
  });
  // While a phone sleeps, its timers stop.
  document.addEventListener(
    "visibilitychange",
    () => document.hidden || Date.now() < due || wake(),
  );

  [queue, event, terms] = await Promise.all([read(), readEvent(), readTerms()]);
  termsLife = queue.incarnation;
  $("name").textContent = event.name;
  $("band").style.cssText = `background: ${event.colors.background}; color: ${event.colors.text}`;
  const { name, city } = event.venue;
  /** @type {Intl.DateTimeFormatOptions} */
  const day = {
    weekday: "long",
    day: "numeric",
    month: "long",
    year: "numeric",
    hour: "2-digit",
    minute: "2-digit",
    timeZone: "UTC",
  };
  const last =
    event.last_day &&
    new Date(event.last_day).toLocaleDateString(DATE_LOCALE, {
      dateStyle: "full",
      timeZone: "UTC",
    });
  const start = event.date_unknown
    ? t("wait-postponed")
    : new Date(`${event.starts_local.slice(0, 16)}Z`).toLocaleString(DATE_LOCALE, day);
  const when = last && !event.date_unknown ? `${start} – ${last}` : start;
  $("when").textContent = [when, name, city].filter(Boolean).join(", ");
  // A link from an e-mail or a partner has a proof of identity behind the #, which is not sent to
  // servers. The person must confirm it, because somebody else could have sent the link.
  const {
    email,
    code,
    name: fan,
    signature,
  } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  if (code) invitation = { name: email, proof: [JSON.stringify({ email, code }), email] };
  if (signature)
    invitation = { name: fan, proof: [JSON.stringify({ partner: { name: fan, signature } })] };
  if (invitation) own = {};
  presale = presaleCode(id, Boolean(invitation));
  const fragment = presale && `#presale=${encodeURIComponent(presale)}`;
  history.replaceState(null, "", ownUrl(id, Boolean(invitation)) + fragment);
  if (!role && !own.pass && terms.identities.includes("account") && hasLoginCookie())
    await refresh();
  for (;;) {
    if (queue.state === "removed") return leave();
    await follow();
    const { isOver, wait = Infinity } = render();
    if (isOver) return;
    const opens = queue.sale === "on_sale" ? NaN : Date.parse(event.on_sale_at ?? "") - now();
    const draws = ["joining", "drawing"].includes(queue.state)
      ? Date.parse(queue.closes_at) + (terms.beacon ? 75000 : 15000) - now()
      : NaN;
    const seconds = pause(wait, [opens / 1000, draws / 1000], terms.spread_s);
    due = Date.now() + seconds * 1000;
    await new Promise((done) => {
      wake = () => done(null);
      setTimeout(done, seconds * 1000);
    });
    const wasPaused = queue.state === "paused";
    await read();
    // A refusal during the pause no longer applies.
    if (wasPaused && queue.state !== "paused") $("error").textContent = "";
  }
}

if (globalThis.document) {
  start().catch((error) => {
    if (error.status === 404) return leave();
    $("title").textContent = t("wait-failed");
    $("text").textContent = error.message;
  });
}
