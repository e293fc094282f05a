// The parts that forms and messages are made of.

import { ApiError } from "./api.js";
import { withAssets } from "./router.js";
import { t } from "./texts.js";
import { html, useEffect, useId, useLayoutEffect, useRef, useState } from "../vendor/preact.js";

/** @import { ComponentChildren } from "../vendor/preact.js" */

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

let announcing = 0;

/**
 * Reads a text to users of screen readers, without interrupting them.
 * @param {string} text
 */
export function announce(text) {
  const region = document.getElementById("announcer");
  if (!region) return;
  region.textContent = "";
  clearTimeout(announcing);
  announcing = setTimeout(() => (region.textContent = text), 50);
}

/**
 * Offers a file for saving.
 * @param {Blob} file
 * @param {string} name
 */
export function download(file, name) {
  const href = URL.createObjectURL(file);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** Whether the user prefers reduced motion. */
export const prefersStillness = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

/**
 * The `ref` of a bar that sticks to the top or the bottom of the window. The browser then scrolls
 * the focused control clear of it (WCAG 2.4.11). Its height is measured, because its texts vary.
 * @param {"top" | "bottom"} edge
 */
const barAt = (edge) => (/** @type {HTMLElement | null} */ bar) => {
  if (!bar) return;
  const { style } = document.documentElement;
  const observer = new ResizeObserver(() => {
    const { top, bottom, height } = bar.getBoundingClientRect();
    style.setProperty(`--${edge}-bar`, `${height}px`);
    // A bar can also appear or grow over the control that already has the focus.
    const focused = document.querySelector(":focus:not([tabindex='-1'])");
    if (!focused || bar.contains(focused)) return;
    const box = focused.getBoundingClientRect();
    if (box.bottom > top && box.top < bottom) focused.scrollIntoView({ block: "nearest" });
  });
  observer.observe(bar);
  return () => {
    observer.disconnect();
    style.removeProperty(`--${edge}-bar`);
  };
};
export const topBar = barAt("top");
export const bottomBar = barAt("bottom");

/**
 * A labelled input, required unless `required=${false}`. Other properties go to the input.
 * @param {{label: string, hint?: string} & Record<string, unknown>} props
 */
export function Field({ label, hint, ...input }) {
  const id = useId();
  return html`
    <div class="field">
      <label for=${id}>${label}</label>
      <input id=${id} required aria-describedby=${hint && `${id}-hint`} ...${input} />
      ${hint && html`<p class="hint" id="${id}-hint">${hint}</p>`}
    </div>
  `;
}

/**
 * An error, and a button to try again if there is `retry`. Nothing if there is no error.
 * @param {{error?: unknown, retry?: () => void}} props
 */
export function Failure({ error, retry }) {
  if (!error) return null;
  const isFinal = error instanceof ApiError && error.status === 410;
  return html`
    <p class="notice error" role="alert">
      ${messageOf(error)}${" "}
      ${retry && !isFinal && html`
        <button type="button" class="link" onClick=${retry}>${t("try-again")}</button>
      `}
    </p>
  `;
}

/** Runs one action at a time, and keeps its error. */
export function useAction() {
  const [state, setState] = useState(
    /** @type {{isBusy: boolean, error?: unknown}} */ ({ isBusy: false }),
  );
  const isRunning = useRef(false);
  const run = async (/** @type {() => unknown} */ action) => {
    if (isRunning.current) return;
    isRunning.current = true;
    setState({ isBusy: true });
    try {
      await action();
      setState({ isBusy: false });
    } catch (error) {
      setState({ isBusy: false, error });
    }
    isRunning.current = false;
  };
  return { ...state, run };
}

/** The longest time between the two taps of a double tap, in milliseconds. */
export const DOUBLE_TAP_MS = 700;

/** After this time, a form says that it is still trying, in milliseconds. */
const SLOW_MS = 4000;

/**
 * A form with one button. If `send` fails, the form says why and keeps the input. If it returns a
 * text, the form shows that and is emptied.
 * @param {{
 *   submit: string,
 *   send: (values: Record<string, string>, data: FormData) => Promise<string | void>,
 *   outline?: boolean,
 *   children?: ComponentChildren,
 * }} props
 */
export function Form({ submit, send, outline, children }) {
  const { isBusy, error, run } = useAction();
  const [said, setSaid] = useState("");
  const [isSlow, setSlow] = useState(false);
  useEffect(() => {
    const timer = isBusy ? setTimeout(() => setSlow(true), SLOW_MS) : 0;
    return () => (clearTimeout(timer), setSlow(false));
  }, [isBusy]);
  const onSubmit = (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
    event.preventDefault();
    const form = event.currentTarget;
    const data = new FormData(form);
    run(async () => {
      setSaid("");
      const text = await send(
        Object.fromEntries([...data].map(([name, value]) => [name, String(value)])),
        data,
      );
      if (!text) return;
      form.reset();
      setSaid(text);
      announce(text);
    });
  };
  // A disabled button would lose the focus.
  return html`
    <form class="form" onSubmit=${onSubmit}>
      ${children}
      <${Failure} error=${error} />
      ${isBusy && isSlow && html`<p class="notice" role="status">${t("retrying")}</p>`}
      ${said && html`<p class="notice good">${said}</p>`}
      <button class=${outline ? "button outline" : "button"} aria-disabled=${isBusy}>
        ${submit}
      </button>
    </form>
  `;
}

/**
 * A modal dialog, open as long as it is drawn. A sheet on phones.
 * @param {{title: string, close: () => void, children?: ComponentChildren}} props
 */
export function Dialog({ title, close, children }) {
  const node = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const id = useId();
  useLayoutEffect(() => {
    const dialog = node.current;
    const opener = document.activeElement;
    // Before iOS 15.4, a dialog is an ordinary element, which the style sheet puts on top.
    if (dialog?.showModal) dialog.showModal();
    else for (const name of ["open", "data-plain"]) dialog?.setAttribute(name, "");
    dialog?.querySelector("input")?.focus();
    return () => {
      dialog?.close?.();
      if (opener instanceof HTMLElement) opener.focus();
    };
  }, []);
  const onCancel = (/** @type {Event} */ event) => (event.preventDefault(), close());
  return html`
    <dialog class="dialog" ref=${node} aria-labelledby=${id} onCancel=${onCancel}>
      <div class="dialog-head">
        <h2 id=${id}>${title}</h2>
        <button type="button" class="plain" onClick=${close}>${t("close")}</button>
      </div>
      ${children}
    </dialog>
  `;
}

/**
 * Draws a component of a module that is only loaded now, with its assets. Other properties
 * go to the component.
 * @param {{
 *   load: () => Promise<Record<string, unknown>>,
 *   name: string,
 * } & Record<string, unknown>} props
 */
export function Lazy({ load, name, ...props }) {
  const [state, setState] = useState(
    /** @type {{module?: Record<string, unknown>, hasFailed?: boolean}} */ ({}),
  );
  useEffect(
    () =>
      void withAssets(load()).then(
        (module) => setState({ module }),
        () => setState({ hasFailed: true }),
      ),
    [name],
  );
  // Browsers remember that an import failed, until the next page load.
  if (state.hasFailed)
    return html`<${Failure} error=${t("error-network")} retry=${() => location.reload()} />`;
  return state.module?.[name] ? html`<${state.module[name]} ...${props} />` : null;
}
