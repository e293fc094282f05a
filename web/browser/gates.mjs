// What a steward has: a link, a hand scanner, and a camera that Chromium plays from a video file.

import { writeFile } from "node:fs/promises";

import { encodeQR } from "../src/vendor/qr.js";
import { asStaff, buy, call, createEvent, createPerson, eventually } from "./cluster.mjs";

/** The path that the QR code of a gate opens. */
export const gateLink = async (event, name) =>
  (await asStaff("POST", `/event/${event.id}/gate/${name}/token`)).page;

/**
 * Types a code as a hand scanner does. In one call, so that a slow machine makes no pauses in it.
 */
export const typeCode = (page, code) =>
  page.evaluate(
    (keys) => {
      for (const key of keys)
        document.activeElement.dispatchEvent(
          new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }),
        );
    },
    [...code, "Enter"],
  );

/** Scans a code, and waits for an answer with this text. */
export async function present(phone, code, text) {
  await Promise.all([
    phone.locator(".gate-answer", { hasText: text }).waitFor(),
    typeCode(phone, code),
  ]);
}

/** The arguments with which Chromium's camera shows a file. */
export const cameraArgs = (file) => [
  "--use-fake-device-for-media-stream",
  "--use-fake-ui-for-media-stream",
  `--use-file-for-fake-video-capture=${file}`,
];

/** Writes a video of a tilted code, in the format YUV4MPEG2. */
export function filmCode(file, code) {
  const width = 640;
  const height = 480;
  const module = 6;
  const tilt = 0.15;
  const rows = encodeQR(code, "raw", { ecc: "medium", border: 4 });
  const frame = Buffer.alloc(width * height * 1.5, 128);
  for (let at = 0; at < width * height; at++) {
    const x = (at % width) - width / 2;
    const y = Math.floor(at / width) - height / 2;
    const [column, row] = [x + y * tilt, y - x * tilt].map((offset) =>
      Math.floor(offset / module + rows.length / 2),
    );
    const isDark = rows[row]?.[column];
    frame[at] = isDark === undefined ? 90 : isDark ? 40 : 210;
  }
  return writeFile(
    file,
    Buffer.concat([
      Buffer.from(`YUV4MPEG2 W${width} H${height} F5:1 Ip A1:1 C420jpeg\nFRAME\n`),
      frame,
    ]),
  );
}

/** Creates an event whose doors are open. Returns it, and the `code` of a student's ticket. */
export async function ticketAtDoor() {
  const ticket_types = [{ name: "Student", percent_bps: 5000, gate_note: "Check student card" }];
  const event = await createEvent({
    starts_at: new Date(Date.now() + 3_600_000).toISOString(),
    ticket_types,
  });
  const fan = await createPerson();
  const { tickets } = await buy(fan, event, [30, 31], ["Student", null]);
  const code = await eventually(
    "a code",
    async () => (await call("GET", `/user/ticket/${tickets[0]}`, fan)).code,
  );
  return { event, code };
}

/**
 * Walks through the states of a gate for the screenshot sheet. It creates an event, so it
 * needs the staff account.
 */
export async function gateStates(page, shoot) {
  const { event, code } = await ticketAtDoor();
  const show = async (selector, name) => (
    await page.locator(selector).first().waitFor(),
    shoot(name)
  );
  await page.goto("/gate");
  await show("h1", "gate-no-link");
  await page.goto(await gateLink(event, "North"));
  await show(".gate-state.good", "gate");
  await typeCode(page, code);
  await show(".is-yes", "gate-admitted");
  await page.reload();
  await page.locator(".gate-state.good").waitFor();
  await typeCode(page, code);
  await show(".is-no", "gate-refused");
  await page.click(".gate-answer .button");
  await page.click(".gate > .gate-buttons .button");
  await page.fill("dialog input", "ada");
  await show(".gate-list li", "gate-door-list");
}
