// Joins what was typed into a form with what a colleague has saved since it was opened. Pure.

import { isSame } from "../series/changes.js";

/**
 * What identifies an item in each list of a form. A question has no id until it is saved.
 * @type {Record<string, (item: any, before: any[]) => string>}
 */
const KEYS = {
  types: ({ name }) => name.trim(),
  images: ({ id }) => id,
  questions: ({ id, per, label }, before) =>
    before.some((old) => old.id === id) ? id : `${per} ${label.trim()}`,
};
/** The groups of fields that are independent of each other. All other values are taken whole. */
const GROUPS = ["", "fee", "sale", "refunds", "exchange", "entry", "organiser"];

/**
 * The form with the changes of both. Where both have changed the same thing, it has the
 * colleague's value, and `conflicts` has the path of that field.
 * @template {object} F
 * @param {F} opened the form as it was opened
 * @param {F} typed as it is now
 * @param {F} saved as it would be opened now
 * @returns {{form: F, conflicts: string[]}}
 */
export function merged(opened, typed, saved) {
  /** @type {string[]} */
  const conflicts = [];
  /** @type {(path: string, before: any, own: any, theirs: any) => any} */
  const value = (path, before, own, theirs) => {
    if (isSame(own, before) || isSame(own, theirs)) return theirs;
    if (isSame(theirs, before)) return own;
    if (KEYS[path]) return list(path, before, own, theirs);
    if (GROUPS.includes(path)) {
      const field = (/** @type {string} */ name) =>
        value(path ? `${path}/${name}` : name, before[name], own[name], theirs[name]);
      return Object.fromEntries(Object.keys(theirs).map((name) => [name, field(name)]));
    }
    const isItem = /\/\d+$/.test(path) && own && theirs;
    const name = isItem && Object.keys(own).find((key) => differs(own[key], theirs[key]));
    if (!isItem || name) conflicts.push(name ? `${path}/${name}` : path);
    return theirs;
  };
  /** @type {(path: string, before: any[], own: any[], theirs: any[]) => any[]} */
  const list = (path, before, own, theirs) => {
    const [old, mine, other] = [before, own, theirs].map(
      (items) => new Map(items.map((item) => [KEYS[path](item, before), item])),
    );
    // Two items with one key are a mistake, which saving the form reports.
    if (mine.size < own.length) return value(`${path}/`, before, own, theirs);
    const hasReordered = !isSame(sharedKeys(mine, old), sharedKeys(old, mine));
    const keys = (hasReordered ? [mine, other] : [other, mine]).flatMap((map) => [...map.keys()]);
    const items = [];
    for (const key of new Set(keys)) {
      const item = value(`${path}/${items.length}`, old.get(key), mine.get(key), other.get(key));
      if (item) items.push(item);
    }
    return items;
  };
  return { form: value("", opened, typed, saved), conflicts };
}

/**
 * The keys that both maps have, in the order of the first.
 * @param {Map<string, unknown>} first
 * @param {Map<string, unknown>} second
 */
const sharedKeys = (first, second) => [...first.keys()].filter((key) => second.has(key));

/**
 * A field that only a saved item has, such as its id, is no difference.
 * @param {unknown} own
 * @param {unknown} theirs
 */
const differs = (own, theirs) => own !== undefined && !isSame(own, theirs);
