// Downloads of CSV files. The node writes them.

import { api } from "../shared/shop.js";
import { language } from "../shared/texts.js";
import { download } from "../shared/ui.js";

const TIMEOUT_MS = 300_000;

/** Spreadsheets do so in languages with a decimal comma. */
export const usesSemicolons = () => (0.5).toLocaleString(language).includes(",");

/**
 * Saves a file in the form that spreadsheets expect in the user's language.
 * @param {string} name
 * @param {string} path
 * @param {Record<string, string>} [query]
 */
export async function saveCsv(name, path, query) {
  const separator = usesSemicolons() ? "semicolon" : "comma";
  const url = `${path}?${new URLSearchParams({ ...query, separator })}`;
  download(await api.file(url, "text/csv", TIMEOUT_MS), `${name}.csv`);
}
