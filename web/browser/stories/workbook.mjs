// Reads the workbooks that the console downloads, and writes those that staff upload.

import { readFile } from "node:fs/promises";
import { crc32, inflateRawSync } from "node:zlib";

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

const OFFICE = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

/** Little-endian numbers of two bytes each. */
const words = (...numbers) => Buffer.from(new Uint16Array(numbers).buffer);
const halves = (number) => [number & 0xffff, number >>> 16];

/** A ZIP archive without compression. */
function archive(parts) {
  const files = [];
  const directory = [];
  for (const [name, text] of Object.entries(parts)) {
    const data = Buffer.from(text);
    const sizes = [crc32(data), data.length, data.length].flatMap(halves);
    const common = [20, 0, 0, 0, 33, ...sizes, name.length, 0];
    const offset = halves(Buffer.concat(files).length);
    files.push(words(0x4b50, 0x0403, ...common), Buffer.from(name), data);
    directory.push(
      words(0x4b50, 0x0201, 20, ...common, 0, 0, 0, 0, 0, ...offset),
      Buffer.from(name),
    );
  }
  const count = Object.keys(parts).length;
  const lengths = [directory, files].flatMap((all) => halves(Buffer.concat(all).length));
  const end = words(0x4b50, 0x0605, 0, 0, count, count, ...lengths, 0);
  return Buffer.concat([...files, ...directory, end]);
}

const cellXml = (cell) =>
  typeof cell === "number"
    ? `<c><v>${cell}</v></c>`
    : `<c t="inlineStr"><is><t>${cell}</t></is></c>`;

const relationsXml = (type, targets) =>
  `<Relationships>${targets
    .map((target, at) => `<Relationship Id="r${at}" Type="${OFFICE}/${type}" Target="${target}"/>`)
    .join("")}</Relationships>`;

/** Chooses a workbook in the page's picker. `sheets` has the rows of each sheet, by its name. */
export function uploadWorkbook(page, sheets) {
  const names = Object.keys(sheets);
  const paths = names.map((_, at) => `worksheets/sheet${at + 1}.xml`);
  const listed = names.map((name, at) => `<sheet name="${name}" r:id="r${at}"/>`).join("");
  const parts = {
    "_rels/.rels": relationsXml("officeDocument", ["xl/workbook.xml"]),
    "xl/_rels/workbook.xml.rels": relationsXml("worksheet", paths),
    "xl/workbook.xml": `<workbook xmlns:r="${OFFICE}"><sheets>${listed}</sheets></workbook>`,
  };
  for (const [at, rows] of Object.values(sheets).entries()) {
    const xml = rows.map((row) => `<row>${row.map(cellXml).join("")}</row>`).join("");
    parts[`xl/${paths[at]}`] = `<worksheet><sheetData>${xml}</sheetData></worksheet>`;
  }
  const file = { name: "list.xlsx", mimeType: "application/zip", buffer: archive(parts) };
  return page.setInputFiles("input[type=file]", file);
}
