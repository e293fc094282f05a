// The shop's texts, in the user's language. They are Fluent files: texts/{language}/{name}.ftl.

import { FluentBundle, FluentResource } from "../vendor/fluent.js";

/** The languages of the shop, with their own names. */
export const LANGUAGES = /** @type {Record<string, string>} */ ({ en: "English", de: "Deutsch" });

const CHOICE = "boxoffice.language";
const wanted = globalThis.document
  ? [localStorage.getItem(CHOICE) ?? "", ...navigator.languages]
  : [];

/** The language that the user chose, or else the first one of the browser that the shop has. */
export const language =
  wanted.map((tag) => tag.split("-")[0]).find((tag) => tag in LANGUAGES) ?? "en";

const bundle = new FluentBundle(language, { useIsolating: false });

/** @param {string} chosen a key of `LANGUAGES` */
export function chooseLanguage(chosen) {
  localStorage.setItem(CHOICE, chosen);
  location.reload();
}

/** @param {string} source the content of a Fluent file */
export function addTexts(source) {
  bundle.addResource(new FluentResource(source), { allowOverrides: true });
}

/** @param {string} id */
export const hasText = (id) => bundle.hasMessage(id);

/**
 * A text. If it or one of its arguments is missing, that is logged as an error, which
 * fails the browser tests.
 * @param {string} id
 * @param {Record<string, string | number>} [args]
 */
export function t(id, args) {
  const pattern = bundle.getMessage(id)?.value;
  const errors = pattern ? [] : [new Error("no such text")];
  const text = pattern ? bundle.formatPattern(pattern, args, errors) : id;
  if (errors.length > 0) console.error(`text ${id}: ${errors.join(", ")}`);
  return text;
}
