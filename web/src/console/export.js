// Downloads of workbooks. The node writes them.

import { isoDay, timeOf } from "../shared/format.js";
import { api } from "../shared/shop.js";
import { download } from "../shared/ui.js";

export const XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

const TIMEOUT_MS = 300_000;

/**
 * Names the event with its start, so that the files of a series differ.
 * @param {import("../types.js").FullEvent} event
 * @param {string} content
 */
export function fileName(
  { name, starts_at: at, date_unknown, venue: { time_zone: zone } },
  content,
) {
  const start = date_unknown ? [] : [isoDay(at, zone), timeOf(at, zone).replace(":", ".")];
  return [name, ...start, content].join(" ");
}

/**
 * @param {string} name of the file, without its ending
 * @param {string} path
 * @param {Record<string, string>} [query]
 */
export async function saveWorkbook(name, path, query) {
  const url = query ? `${path}?${new URLSearchParams(query)}` : path;
  download(await api.file(url, XLSX, TIMEOUT_MS), `${name}.xlsx`);
}
