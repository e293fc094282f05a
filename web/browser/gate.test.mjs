// An evening at two gates, with and without a network.

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";

import { asStaff, buy, call, createEvent, createPerson, eventually } from "./cluster.mjs";
import { browserArgs, setOffline } from "./devices.mjs";
import { cameraArgs, filmCode, gateLink, typeCode } from "./gates.mjs";
import { assertAccessible, heading, PHONE, press, scenario } from "./harness.mjs";

const folder = await mkdtemp(join(tmpdir(), "boxoffice-camera-"));
const video = join(folder, "code.y4m");
browserArgs.push(...cameraArgs(video));
after(() => rm(folder, { recursive: true }));

const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const storedFiles = (page) =>
  page.evaluate(async () =>
    (await (await caches.open((await caches.keys())[0])).keys()).map(({ url }) => url),
  );

/**
 * An event with open doors. Ada has three tickets, and Jörg one. They are students', so that the
 * answers wait for the steward.
 */
async function evening(fields) {
  const ticket_types = [{ name: "Student", percent_bps: 5000, gate_note: "Check student card" }];
  const event = await createEvent({
    starts_at: new Date(Date.now() + 3_600_000).toISOString(),
    ticket_types,
    ...fields,
  });
  const ada = await createPerson();
  const jorg = await createPerson({ isGuest: true, name: "Jörg Müller" });
  const { tickets } = await buy(ada, event, [0, 1, 2], ["Student", "Student", "Student"]);
  await buy(jorg, event, [3], ["Student"]);
  const codeOf = (id) =>
    eventually("a code", async () => (await call("GET", `/user/ticket/${id}`, ada)).code);
  return {
    event,
    tickets,
    codes: await Promise.all(tickets.map(codeOf)),
    report: () => asStaff("GET", `/event/${event.id}/scan`),
  };
}

scenario(
  "a gate scans with its camera, goes offline, reloads, " +
    "admits by name, undoes a scan, and loses nothing",
  async (device) => {
    const { event, tickets, codes, report } = await evening();
    await filmCode(video, codes[0]);
    const north = await device({ ...PHONE, serviceWorkers: "allow" });
    const south = await device({ colorScheme: "dark" });
    await north.goto("/gate");
    await sees(north, "Ask the organiser for your gate’s QR code");
    await north.evaluate(() =>
      navigator.serviceWorker
        .register("/sw.js")
        .then(() => navigator.serviceWorker.ready)
        .then(() => {}),
    );
    assert.deepEqual(
      (await storedFiles(north)).filter((url) => /gate|qr-reader|console|uplot/i.test(url)),
      [],
      "a fan's files",
    );
    await north.goto(await gateLink(event, "North"));
    await sees(north, "ready to work offline");
    assert.equal(new URL(north.url()).hash, "", "the token does not stay in the address");
    await assertAccessible(north);
    await press(north, "Start the camera");
    await heading(north, "Row 1, seat 1");
    await sees(north, "Check student card");
    await north.reload();

    await eventually("the first entry", async () => (await report()).admitted === 1);
    await south.goto(await gateLink(event, "South"));
    await sees(south, "1 of 4");
    await press(south, "Find by name");
    await sees(south, "4 tickets, as of");
    await typeCode(south, codes[0]);
    await heading(south, /Already in since .*\d\d:\d\d, gate North/);
    await assertAccessible(south);
    await setOffline(south, true);
    await typeCode(south, codes[1]);
    await sees(south, "Come in");
    await assertAccessible(south);

    await setOffline(north, true);
    await filmCode(video, codes[1]);
    await north.reload();
    await press(north, "Start the camera");
    await heading(north, "Row 1, seat 2");
    await north.reload();
    await sees(north, "1 scan to upload");
    await typeCode(north, codes[1]);
    await heading(north, "Already in since");
    await press(north, "Next");
    await press(north, "Find by name");
    await north.fill("dialog input", "MULLER");
    await sees(north, "Jörg Müller");
    await assertAccessible(north);
    await press(north, "Admit");
    await heading(north, "Row 1, seat 4");
    await typeCode(north, codes[2]);
    await heading(north, "Row 1, seat 3");
    await press(north, "Undo");
    await sees(north, "The ticket admits again.");
    await north.reload();
    await sees(north, "5 scans to upload");

    for (const page of [north, south]) {
      await setOffline(page, false);
      await page.getByText("to upload").waitFor({ state: "detached" });
    }
    const { admitted, gates, conflicts } = await report();
    assert.deepEqual(
      [admitted, gates.map((gate) => [gate.gate, gate.in, gate.undone])],
      [
        3,
        [
          ["North", 4, 1],
          ["South", 0, 0],
        ],
      ],
    );
    assert.deepEqual(
      conflicts.data.map(({ ticket, reason, gate }) => [ticket, reason, gate]),
      [[tickets[1], "already_used", "South"]],
    );
  },
);

scenario(
  "a scan whose answer is lost counts once and can be undone, and a closed gate stops",
  async (device) => {
    const { event, codes, report } = await evening({ entry: { reentry: "out_then_in" } });
    const page = await device(PHONE);
    await page.goto(await gateLink(event, "North"));
    await sees(page, "0 of 4");
    await page.route("**/scan", (route) => route.fetch(), { times: 1 });
    await typeCode(page, codes[0]);
    await sees(page, "Checked offline.");
    await press(page, "Next");
    await press(page, "Last scans");
    await assertAccessible(page);
    await press(page, "Undo");
    await eventually("the undo", async () => (await report()).gates[0].undone === 1);

    await typeCode(page, codes[1]);
    await typeCode(page, codes[1]);
    await heading(page, "Already in since");
    await press(page, "Next");
    await press(page, "Out");
    await typeCode(page, codes[2]);
    await heading(page, "Not checked in");
    await page.getByText("to upload").waitFor({ state: "detached" });
    const { admitted, conflict_count: conflicts, gates } = await report();
    assert.deepEqual([admitted, conflicts, gates[0].in, gates[0].refused > 0], [1, 0, 2, true]);
    await asStaff("DELETE", `/event/${event.id}/gate/North`);
    await page.reload();
    await heading(page, "This gate is closed");
    await assertAccessible(page);
  },
);

scenario(
  "a gate asks again for a refused or lost wake lock, and beeps on silent",
  async (device) => {
    const page = await device(PHONE);
    await page.addInitScript(() => {
      const locks = [];
      const request = async () => {
        locks.push({});
        if (locks.length === 1) throw new DOMException("The battery is low.", "NotAllowedError");
        return locks[locks.length - 1];
      };
      Object.defineProperties(navigator, {
        wakeLock: { value: { request, locks } },
        audioSession: { value: { type: "auto" } },
      });
    });
    const state = () =>
      page.evaluate("[navigator.wakeLock.locks.length, navigator.audioSession.type]");
    const afterKey = async () => (await page.keyboard.press("Shift"), state());
    await page.goto(await gateLink(await createEvent(), "North"));
    await page.locator(".gate-state").waitFor();
    assert.deepEqual(await state(), [0, "auto"], "browsers grant nothing before a tap or a key");
    await eventually("the first request", async () => (await afterKey())[0] > 0);
    assert.deepEqual(await state(), [1, "playback"]);
    assert.deepEqual(await afterKey(), [2, "playback"], "the first request was refused");
    assert.deepEqual(await afterKey(), [2, "playback"], "the lock is held");

    // The browser releases the lock while the page is hidden.
    await page.evaluate("navigator.wakeLock.locks[1].onrelease()");
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
    assert.deepEqual(await state(), [3, "playback"]);
  },
);
