// The shop's texts, in the user's language. They are Fluent files: texts/{language}/{name}.ftl.

import { deviceStore } from "./storage.js";
import { FluentBundle, FluentResource } from "../vendor/fluent.js";

/** The languages of the shop, with their own names. */
export const LANGUAGES = /** @type {Record<string, string>} */ ({ en: "English", de: "Deutsch" });

const CHOICE = "boxoffice.language";
const wanted = globalThis.document
  ? [deviceStore.getItem(CHOICE) ?? "", ...navigator.languages, document.documentElement.lang]
  : [];

/** The language that the user chose, or else one of the browser's, or else that of the house. */
export const language =
  wanted.map((tag) => tag.split("-")[0]).find((tag) => tag in LANGUAGES) ?? "en";

/** English dates are written day first, with 24 hours. */
export const DATE_LOCALE = language === "en" ? "en-GB" : language;

const bundle = new FluentBundle(language, { useIsolating: false });

/** @param {string} chosen a key of `LANGUAGES` */
export function chooseLanguage(chosen) {
  deviceStore.setItem(CHOICE, chosen);
  location.reload();
}

/** @param {string} source the content of a Fluent file */
export function addTexts(source) {
  bundle.addResource(new FluentResource(source), { allowOverrides: true });
}

/** @param {string} name of a Fluent file, such as `gate.ftl` */
export async function loadTexts(name) {
  const response = await fetch(new URL(`../texts/${language}/${name}`, import.meta.url));
  if (!response.ok) throw new Error(`cannot load ${name}`);
  addTexts(await response.text());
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
