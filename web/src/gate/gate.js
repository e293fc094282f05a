// The gate: a steward's phone scans tickets, and answers with the whole screen. It needs a link
// from the console, or a seller's session.

import { count } from "../shared/format.js";
import { loginUrl } from "../shared/router.js";
import { session, useInterval, useTitle } from "../shared/shop.js";
import { t } from "../shared/texts.js";
import { announce } from "../shared/ui.js";
import { html, useEffect, useLayoutEffect, useReducer, useState } from "../vendor/preact.js";
import { doorsText, gateName, placeText, Verdict, whenText } from "./answer.js";
import { Camera } from "./camera.js";
import { codeAmong, hasOldCodes } from "./claims.js";
import { signal, useHandScanner, useListener, useOfflineFiles, useWakefulness } from "./device.js";
import { DoorList, Recent } from "./lists.js";
import { Scanner } from "./scanner.js";
import { Dates, Scope } from "./scope.js";
import { Store } from "./store.js";

/** @import { Line } from "./log.js" */
/** @import { Access, Answer } from "./scanner.js" */

export const assets = ["gate/gate.css", "gate.ftl"];
export const isBare = () => true;

// All times are in milliseconds.
/**
 * A green screen goes away by itself, so that nobody takes it for the next person's. A note or a
 * refusal waits for the steward.
 */
const GREEN = 4000;
const SYNC_EVERY = 5000;

const hasDialog = () => document.querySelector("dialog") !== null;
const focusPage = () => document.getElementById("main")?.focus({ preventScroll: true });

/**
 * The access in the address, if there is one.
 * @returns {Access | undefined}
 */
function linkInAddress() {
  const fields = new URLSearchParams(location.hash.slice(1));
  const { event, series, gate, token } = Object.fromEntries(fields);
  if (!(series || /^\w+$/.test(event ?? "")) || !gate) return undefined;
  const post = series ? { series, gate } : { event, gate };
  if (token) return /^[\w.~-]+$/.test(token) ? { ...post, token } : undefined;
  return session.isStaff ? { ...post, user: session.user?.id } : undefined;
}

function useScanner() {
  const [, redraw] = useReducer((/** @type {number} */ turn) => turn + 1, 0);
  const [scanner] = useState(() =>
    Object.assign(new Scanner(new Store()), { session, changed: () => redraw(undefined) }),
  );
  const [state, setState] = useState("loading");
  const load = async () => {
    try {
      await scanner.load(linkInAddress());
    } catch {
      return setState("storage");
    }
    // The token gives access, so it leaves the address and the history once it is stored.
    history.replaceState(history.state, "", "/gate");
    setState("loaded");
    await scanner.syncing;
    scanner.sync(true);
  };
  useEffect(() => void load(), []);
  useListener(window, "hashchange", load);
  // Another tab may have scanned, or opened another link.
  useListener(document, "visibilitychange", () => document.hidden || load());
  for (const name of ["online", "offline"]) useListener(window, name, () => scanner.sync(true));
  useInterval(() => scanner.sync(), state === "loaded" ? SYNC_EVERY : null);
  return { scanner, state };
}

export default function Gate() {
  const { scanner, state } = useScanner();
  const { access } = scanner;
  const gate = gateName(access?.gate ?? "");
  useTitle(access ? t("gate-name", { gate }) : t("gate-title"));
  if (state === "loaded" && access && !access.ended)
    return html`<${Door} key=${access.token ?? access.event} scanner=${scanner} gate=${gate} />`;
  const why = state === "storage" ? state : (access?.ended ?? "link");
  return html`
    <main id="main" tabindex="-1" class="page empty gate-closed">
      ${state !== "loading" && html`
        <h1>${t(`gate-no-${why}`)}</h1>
        <p>${t(`gate-do-${why}`)}</p>
        <${Uploads} scanner=${scanner} />
      `}
      ${why === "logged_out" && html`
        <p><a class="button" href=${loginUrl()}>${t("log-in")}</a></p>
      `}
    </main>
  `;
}

/**
 * Scans one ticket after the other, and keeps the last answer.
 * @param {Scanner} scanner
 * @param {"in" | "out"} direction
 */
function useScans(scanner, direction) {
  const [answer, setAnswer] = useState(/** @type {Answer | null} */ (null));
  const [isChecking, setChecking] = useState(false);
  const [queue] = useState({ last: Promise.resolve(), length: 0 });
  const scan = (/** @type {{readings: string[]} | {ticket: string}} */ input) => {
    queue.length++;
    queue.last = queue.last.then(async () => {
      setAnswer(null);
      setChecking(true);
      const shown = "ticket" in input ? input : { code: await codeAmong(scanner, input.readings) };
      const next = await scanner
        .scan(shown, direction)
        .catch(() => /** @type {Answer} */ ({ reason: "failed" }));
      queue.length--;
      setChecking(false);
      setAnswer(next);
      signal("reason" in next ? "no" : next.note && direction === "in" ? "check" : "yes");
    });
  };
  const scanIfIdle = (/** @type {string} */ text) => {
    const isIdle = queue.length === 0 && !hasDialog();
    if (isIdle) scan({ readings: [text] });
    return isIdle;
  };
  useLayoutEffect(() => {
    focusPage();
    const timer =
      answer && "line" in answer && !answer.note ? setTimeout(setAnswer, GREEN, null) : 0;
    return () => clearTimeout(timer);
  }, [answer]);
  return { answer, setAnswer, isChecking, scan, scanIfIdle };
}

/** @param {{scanner: Scanner, gate: string}} props */
function Door({ scanner, gate }) {
  const { terms } = scanner.date;
  const hasExit = scanner.current.some((date) => date.terms && date.terms.entry.reentry !== "none");
  const [chosen, setDirection] = useState(/** @type {"in" | "out"} */ ("in"));
  const direction = hasExit ? chosen : "in";
  const [open, setOpen] = useState("");
  const [undone, setUndone] = useState(/** @type {Line | null} */ (null));
  const { answer, setAnswer, isChecking, scan, scanIfIdle } = useScans(scanner, direction);
  const close = () => setOpen("");
  const submit = (/** @type {Parameters<typeof scan>[0]} */ shown) => (close(), scan(shown));
  const admit = (/** @type {string} */ ticket) => submit({ ticket });
  const undo = (/** @type {Line} */ line) =>
    scanner.undo(line).then(
      () => (setAnswer(null), close(), setUndone(line), announce(t("gate-undone"))),
      () => (close(), setAnswer({ reason: "not_stored" })),
    );
  useLayoutEffect(() => void (isChecking && setUndone(null)), [isChecking]);
  // A phone that let the last audience out must let the next one in.
  useLayoutEffect(() => setDirection("in"), [scanner.date.event]);
  useHandScanner((readings) => submit({ readings }));
  useWakefulness();
  const isStored = useOfflineFiles();
  // A code may begin with a space, which would press a button that kept the focus after a tap.
  useListener(
    window,
    "click",
    (/** @type {MouseEvent} */ { detail }) =>
      detail > 0 && setTimeout(() => hasDialog() || focusPage()),
  );
  const choice = (/** @type {"in" | "out"} */ one) => html`
    <button type="button" aria-pressed=${one === direction} onClick=${() => setDirection(one)}>
      ${t(`gate-way-${one}`)}
    </button>
  `;
  return html`
    <main id="main" tabindex="-1" class="gate ${answer ? "has-answer" : ""}">
      <header>
        <div>
          <h1>${t("gate-name", { gate })}</h1>
          <${Scope} scanner=${scanner} choose=${() => setOpen("dates")} />
        </div>
        ${terms && !terms.isCancelled && html`
          <p class="gate-count figures">
            <b class="headline">${count(scanner.admitted())}</b>${" "}
            ${t("gate-of", { count: scanner.issued() })}
          </p>
        `}
      </header>
      ${hasExit && html`
        <div class="gate-way" role="group" aria-label=${t("gate-way")}>
          ${choice("in")}${choice("out")}
        </div>
      `}
      <${Camera} found=${scanIfIdle} hasOldCodes=${hasOldCodes(scanner)} />
      <div class="gate-status">
        ${undone && html`<${Undone} scanner=${scanner} line=${undone} />`}
        <${Status} scanner=${scanner} isStored=${isStored} isChecking=${isChecking} />
      </div>
      <div class="gate-buttons">
        <button type="button" class="button outline" onClick=${() => setOpen("find")}>
          ${t("gate-find")}
        </button>
        <button type="button" class="button outline" onClick=${() => setOpen("recent")}>
          ${t("gate-recent")}
        </button>
      </div>
      ${answer && html`
        <${Verdict}
          scanner=${scanner}
          answer=${answer}
          close=${() => setAnswer(null)}
          undo=${undo}
        />
      `}
      ${open === "find" && html`
        <${DoorList} scanner=${scanner} direction=${direction} admit=${admit} close=${close} />
      `}
      ${open === "dates" && html`<${Dates} scanner=${scanner} close=${close} />`}
      ${open === "recent" && html`<${Recent} scanner=${scanner} undo=${undo} close=${close} />`}
    </main>
  `;
}

/** @param {{scanner: Scanner, line: Line}} props */
function Undone({ scanner, line }) {
  if (scanner.log.undoOf(line)?.conflict)
    return html`<p class="notice error" role="alert">${t("gate-undo-refused")}</p>`;
  return html`<p class="notice">${t("gate-undone-place", { place: placeText(line.place) })}</p>`;
}

/** @param {{scanner: Scanner, isStored: boolean, isChecking: boolean}} props */
function Status({ scanner, isStored, isChecking }) {
  const { isOffline, mayVerify, schedule } = scanner;
  const { terms } = scanner.date;
  const doors = doorsText(scanner);
  const chosen = scanner.chosen();
  const isReady = isStored && scanner.isPrepared();
  const state = isOffline
    ? terms
      ? "offline"
      : "unprepared"
    : !terms && schedule?.dates.length !== 0
      ? "connecting"
      : isReady
        ? "ready"
        : "online";
  return html`
    ${chosen && html`
      <p class="notice">${t("gate-chosen", { time: whenText(scanner, chosen.starts_at) })}</p>
    `}
    ${doors && html`<p class="notice ${terms?.isCancelled ? "error" : ""}">${doors}</p>`}
    ${!mayVerify && html`<p class="notice error">${t("gate-cannot-verify")}</p>`}
    <p class="gate-state ${isOffline ? "signal" : terms ? "good" : "soft"}" role="status">
      ${t(isChecking ? "gate-checking" : `gate-state-${state}`)}
    </p>
    <${Uploads} scanner=${scanner} />
  `;
}

/** @param {{scanner: Scanner}} props */
function Uploads({ scanner: { log, stuck } }) {
  const unsent = log.unsent();
  const refused = [...new Set(stuck.map(({ gate }) => gate))].map((gate) => ({
    gate: gateName(gate),
    count: stuck.filter((line) => line.gate === gate).length,
  }));
  return html`
    ${unsent.length > 0 && html`<p><b>${t("gate-to-upload", { count: unsent.length })}</b></p>`}
    ${refused.map((facts) => html`<p class="notice error">${t("gate-stuck", facts)}</p>`)}
  `;
}
