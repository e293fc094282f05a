// The tour of `boxoffice dev`, on a correct cluster and on one that sells seats twice.

import assert from "node:assert/strict";
import { once } from "node:events";
import { request } from "node:http";

import { eventually } from "./cluster.mjs";
import { startDev } from "./dev.mjs";
import { assertAccessible, DESKTOP, heading, PHONE, press, scenario } from "./harness.mjs";
import { killLeader, moreSeatsAreSold, nodes, startRush } from "./touring.mjs";

/** A scenario that begins with a rush on a new cluster. */
const tour = (name, screen, environment, body) =>
  scenario(name, async (device) => {
    const dev = await startDev(undefined, { environment });
    try {
      const page = await device(screen);
      await page.goto(dev.tour);
      await startRush(page);
      await body(page, dev, device);
    } finally {
      await dev.stop();
    }
  });

/** Presses "Check", and returns the result. */
async function check(page) {
  await Promise.all([page.waitForResponse("**/tour/check"), press(page, "Check")]);
  return page.locator(".findings").innerText();
}

/** `fetch` cannot send these headers. */
async function statusOf(method, url, headers = {}) {
  const [response] = await once(request(url, { method, headers }).end(), "response");
  return response.resume().statusCode;
}

tour(
  "a rush survives dead nodes, and the check is clean",
  DESKTOP,
  {},
  async (page, dev, device) => {
    const visitor = await device({ ...PHONE, baseURL: dev.web });
    await visitor.goto(
      await page.getByText("Join the queue", { exact: true }).getAttribute("href"),
    );
    await visitor.click("#go");
    await heading(visitor, /You are in the queue|It is your turn|ahead of you/);

    for (const headers of [
      { Host: "evil.example" },
      { Origin: dev.nodes[0].url },
      { Origin: "null" },
      { "Sec-Fetch-Site": "cross-site" },
    ]) {
      assert.equal(await statusOf("POST", `${dev.tour}/kill-two`, headers), 403);
      assert.equal(await statusOf("GET", `${dev.tour}/mail`, headers), 403);
    }
    assert.equal(await statusOf("GET", `${dev.nodes[0].url}/tour/state`), 404);

    const prices = await page.locator(".prices").innerText();
    await moreSeatsAreSold(page);
    await killLeader(page);
    await page.getByText(/Bookings paused for [\d.]+ s/).waitFor();
    await nodes(page, "Down", 1);
    await moreSeatsAreSold(page);

    await press(page, "Kill two nodes");
    await nodes(page, "Down", 2);
    const outage = page.locator(".outages li").nth(1);
    await outage.getByText(/(\d\d+) of \1 searches succeeded/).waitFor();
    await outage.getByText("for a second node").waitFor();
    assert.match(await check(page), /^The check is incomplete/);
    await assertAccessible(page);

    await press(page, "Start them again");
    await outage.getByText("Bookings paused for").waitFor();
    await moreSeatsAreSold(page);
    await eventually(
      "new prices",
      async () => (await page.locator(".prices").innerText()) !== prices,
    );
    let result = "";
    await eventually(
      "a complete check",
      async () => !(result = await check(page)).includes("is incomplete"),
    );
    assert.match(result, /^All good[^]*twice in \d\d+ purchases/);
    // New e-mails can replace the list between the press and the release of a click.
    await eventually("an open e-mail", async () => {
      await page.locator("#inbox summary", { hasText: "Your ticket" }).first().click();
      return page.locator("#inbox [open]").count();
    });
    await page.locator("#inbox [open]").getByText("Raft Hall, Berlin").waitFor();
    await assertAccessible(page);
  },
);

tour(
  "phone: the check is red if a seat is sold twice",
  PHONE,
  { BOXOFFICE_PLANTED: "double-sale" },
  async (page) => {
    await moreSeatsAreSold(page);
    await eventually("a double sale", async () =>
      /^The check failed[^]*was sold twice, in orders ord_/.test(await check(page)),
    );
    await assertAccessible(page);
  },
);
