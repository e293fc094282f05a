// What the node says about a file, in the user's language and in the words of the forms.

import { ApiError } from "../../shared/api.js";
import { hasText, t } from "../../shared/texts.js";

/** @import { Schema } from "../../types.js" */
/** @typedef {{pointer?: string, detail: string}} Item of a list of problems */

/**
 * The labels of the fields of an imported event, by their pointers.
 * @type {Record<string, string>}
 */
const LABELS = {
  "/key": "c-file-key",
  "/name": "c-event-name",
  "/description": "c-description",
  "/category": "c-category",
  "/series": "c-import-series",
  "/performers": "c-performers",
  "/starts_at": "c-start",
  "/start": "c-start",
  "/ends_at": "c-end",
  "/price": "c-price",
  "/level_prices": "c-price",
  "/currency": "c-currency",
  "/tax_ppm": "c-tax-rate",
  "/per_user_limit": "c-limit",
  "/venue": "c-venue",
  "/city": "c-city",
  "/time_zone": "c-time-zone",
  "/capacity": "c-capacity",
};

/** @param {string} pointer such as `/venue/city` or `/performers/0/name` */
function labelOf(pointer) {
  const [, field, part = "name"] = pointer.split("/");
  return t(LABELS[`/${field === "venue" && part !== "name" ? part : field}`] ?? "c-state");
}

/**
 * @param {number | undefined} line
 * @param {string} [heading]
 */
const placeOf = (line, heading) =>
  line
    ? t(heading ? "c-file-cell" : "c-file-line", { line: `${line}`, heading: heading ?? "" })
    : "";

/**
 * @param {Schema<"FileMessage">} message
 * @returns {Item}
 */
export function itemOf({ reason, line, heading, value, other }) {
  const labels = () => other.split(", ").map((name) => labelOf(`/${name}`));
  const words = { value, other: reason === "missing_columns" ? labels().join(", ") : other };
  return { pointer: placeOf(line, heading), detail: t(`c-file-${reason}`, words) };
}

/**
 * The messages about a file that was refused as a whole; none for any other error.
 * @param {unknown} error
 * @returns {Schema<"FileMessage">[]}
 */
export function messagesIn(error) {
  /** @type {Schema<"FieldError">[]} */
  const listed = (error instanceof ApiError && error.problem.errors) || [];
  return listed.flatMap(({ message }) => message ?? []);
}

/**
 * Why an event that could be read was not imported.
 * @param {Schema<"Import">["data"][0]} entry
 * @returns {Item[]}
 */
export function refusalsOf({ key, line, errors = [] }) {
  const changed = errors.filter(({ code }) => code === "changed");
  const fields = changed.map(({ pointer }) => labelOf(pointer)).join(", ");
  return errors
    .filter((one) => !changed.includes(one))
    .map(({ pointer, code, proposal = "" }) => {
      const kinds = [`${code}-${pointer.split("/").at(-1)}`, code];
      const kind = kinds.find((one) => hasText(`c-entry-${one}`)) ?? "invalid";
      const detail = t(`c-entry-${kind}`, { field: labelOf(pointer), fields, proposal });
      return { pointer: placeOf(line) || key, detail };
    });
}
