// The shop while two of three nodes are stopped. It runs after the other tests, because it
// disturbs the cluster.

import assert from "node:assert/strict";

import { buy, call, createEvent, createPerson, eventually } from "./cluster.mjs";
import { logIn } from "./devices.mjs";
import { heading, PHONE, press, scan, scenario } from "./harness.mjs";

const signal = (name) =>
  process.env.OTHER_NODES.split(" ").forEach((pid) => process.kill(Number(pid), name));

scenario("a ticket opens without a quorum", async (device) => {
  const event = await createEvent();
  const ada = await createPerson();
  const { tickets } = await buy(ada, event, [0]);
  const { code } = await call("GET", `/user/ticket/${tickets[0]}`, ada);
  const page = await device(PHONE);
  await logIn(page, ada);
  await page.getByText("Valid").waitFor();

  signal("SIGSTOP");
  try {
    const refreshes = [];
    page.on(
      "response",
      (response) => response.url().endsWith("/session/refresh") && refreshes.push(response),
    );
    await page.reload();
    await press(page, "Show ticket");
    assert.equal(await scan(page), code);
    await eventually("an attempt to restore the session", () => refreshes.length > 0);
    assert.ok(
      refreshes.every((response) => !response.ok()),
      "the cluster has no quorum",
    );
    await press(page, "Close");
    await heading(page, "Midnight Radio");
    await page.getByRole("link", { name: "Account" }).waitFor();
  } finally {
    signal("SIGCONT");
  }
});
