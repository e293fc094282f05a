// Connects inputs to a form's state by paths such as `sale/limit`, and shows
// each error at its input.

import { t } from "../../shared/texts.js";
import { html, useLayoutEffect, useRef, useState } from "../../vendor/preact.js";
import { Input } from "../parts.js";

/** @template F @typedef {ReturnType<typeof useBinding<F>>} Binding */

/**
 * A copy with another value at a path.
 * @param {any} object
 * @param {string[]} path
 * @param {unknown} value
 * @returns {any}
 */
function changed(object, [name, ...rest], value) {
  const copy = Array.isArray(object) ? [...object] : { ...object };
  copy[name] = rest.length > 0 ? changed(object[name], rest, value) : value;
  return copy;
}

/**
 * @template F
 * @param {() => F} first
 * @param {(next: F, before: F) => F} [adjust] changes what depends on a changed field
 */
export function useBinding(first, adjust = (next) => next) {
  const [form, setForm] = useState(first);
  const [errors, setErrors] = useState(/** @type {Record<string, string>} */ ({}));
  const [unplaced, setUnplaced] = useState(/** @type {string[]} */ ([]));
  const root = useRef(/** @type {HTMLElement | null} */ (null));
  const own = useRef({ newest: form, mustFocus: false }).current;
  useLayoutEffect(() => {
    const inputs = /** @type {HTMLInputElement[]} */ ([
      ...(root.current?.querySelectorAll("[aria-invalid]") ?? []),
    ]);
    for (const input of inputs) input.closest("details")?.setAttribute("open", "");
    if (own.mustFocus) inputs[0]?.focus();
    own.mustFocus = false;
    setUnplaced(
      Object.entries(errors)
        .filter(([path]) => !inputs.some(({ name }) => name === path))
        .map(([, message]) => message),
    );
  }, [errors]);

  /**
   * @param {string} path empty for the whole form
   * @param {unknown} value
   */
  const set = (path, value) => {
    setForm(
      (own.newest = path
        ? adjust(changed(own.newest, path.split("/"), value), own.newest)
        : /** @type {F} */ (value)),
    );
    const isAffected = (/** @type {string} */ other) =>
      other.startsWith(path) || path.startsWith(`${other}/`);
    setErrors((last) =>
      Object.keys(last).some(isAffected)
        ? Object.fromEntries(Object.entries(last).filter(([one]) => !isAffected(one)))
        : last,
    );
  };
  /**
   * The properties of an input.
   * @param {string} path
   */
  const props = (path, isCheck = false) => {
    const value = path.split("/").reduce((/** @type {any} */ object, name) => object?.[name], form);
    const onInput = (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget: input }) =>
      set(path, isCheck ? input.checked : input.value);
    return { name: path, onInput, ...(isCheck ? { checked: value } : { value: value ?? "" }) };
  };
  return {
    form,
    errors,
    /** The messages whose field is not on the page. */
    unplaced,
    /** For the element that contains the inputs. */
    root,
    set,
    props,
    /** The form with changes that are not drawn yet. */
    newest: () => own.newest,
    /** @param {Record<string, string>} found */
    refuse: (found, mustFocus = true) => ((own.mustFocus = mustFocus), setErrors(found)),
    /**
     * @param {string} path
     * @param {string} label the id of a text
     * @param {Record<string, unknown>} [input]
     */
    field: (path, label, input = {}) => html`
      <${Input}
        label=${t(label)}
        error=${errors[path]}
        ...${props(path, input.type === "checkbox")}
        ...${input}
      />
    `,
  };
}
