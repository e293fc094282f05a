// Reads the workbooks that the console downloads.

import { readFile } from "node:fs/promises";
import { inflateRawSync } from "node:zlib";

import { press } from "../devices.mjs";

const SHEET = "xl/worksheets/sheet1.xml";

const cellsOf = (row) =>
  [...row.matchAll(/<c r="([A-Z]+)\d+"[^>]*>(?:<v>(.*?)<|<is><t[^>]*>(.*?)<)/gs)].map(
    ([, column, number, text]) => [column, text?.replaceAll("&amp;", "&") ?? Number(number)],
  );

/**
 * Presses a button. Returns the name of its download, and the rows as objects by their titles.
 * Times are numbers, as spreadsheets count them.
 */
export async function downloadWorkbook(page, button) {
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, button)]);
  const zip = await readFile(await file.path());
  // In a ZIP archive, the data of a file follows its name and some extra fields.
  const at = zip.indexOf(SHEET);
  const xml = inflateRawSync(zip.subarray(at + SHEET.length + zip.readUInt16LE(at - 2))).toString();
  const [head, ...rows] = xml.split("<row ").slice(1).map(cellsOf);
  const titles = Object.fromEntries(head);
  return {
    name: file.suggestedFilename(),
    rows: rows.map((row) =>
      Object.fromEntries(row.map(([column, cell]) => [titles[column], cell])),
    ),
  };
}
