// Keeps a small form from undoing what a colleague has saved since it was opened.

import { t } from "../../shared/texts.js";
import { useState } from "../../vendor/preact.js";
import { isSame } from "../series/changes.js";
import { Invalid } from "../values.js";

/**
 * `opened` has the values with which the form began. `changed` returns the names of those that the
 * user has changed. If a colleague has changed one of them too, it fails once, with their value.
 * @param {Record<string, string>} values as the form shows them
 */
export function useOwnChanges(values) {
  const [opened] = useState(values);
  const [told] = useState({ ...values });
  /**
   * @param {Record<string, string>} typed
   * @param {Record<string, string>} newest
   */
  const changed = (typed, newest) => {
    const names = Object.keys(opened).filter((name) => !isSame(typed[name], opened[name]));
    const conflict = names.find(
      (name) => !isSame(newest[name], told[name]) && !isSame(newest[name], typed[name]),
    );
    if (!conflict) return names;
    const value = (told[conflict] = newest[conflict]);
    throw new Invalid(conflict, t(value ? "c-colleague-set" : "c-colleague-cleared", { value }));
  };
  return { opened, changed };
}
