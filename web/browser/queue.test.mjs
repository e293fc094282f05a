// The queue of an event: the waiting page, and the tab of the console with which its organiser
// creates and controls it.

import assert from "node:assert/strict";

import {
  call,
  createEvent,
  eventually,
  mailed,
  newEmail,
  STAFF_EMAIL,
  STAFF_PASSWORD,
} from "./cluster.mjs";
import { blockStorage, logIn } from "./devices.mjs";
import { assertAccessible, heading, PHONE, press, scenario } from "./harness.mjs";

const placeOf = (page, event) =>
  page.evaluate(
    (id) => JSON.parse(localStorage.getItem(`boxoffice.queue.${id}`)).place.number,
    event.id,
  );

async function postpone(staff, event) {
  const day = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
  await staff.fill("#postpone input[name=reason]", "The newsletter went out late.");
  await staff.click("#postpone button");
  await staff.locator("#postpone").getByText("Choose a time after").waitFor();
  await staff.fill("#postpone input[name=closes_at]", `${day}T12:34`);
  await staff.click("#postpone button");
  await staff
    .getByText(/Everyone who joins before .*12:34/)
    .first()
    .waitFor();
  assert.match(
    (await call("GET", `/event/${event.id}/queue?consistency=linearizable`)).closes_at,
    new RegExp(`^${day}T1[01]:34`),
  );
}

async function voidPlace(staff, event, email) {
  // All browsers of a test have one address, so the network is made up.
  await staff.route("**/queue/inside?*", async (route) => {
    const list = await (await route.fetch()).json();
    await route.fulfill({
      json: {
        ...list,
        data: list.data.map((one) => ({ ...one, network: "0a1b2c3d", in_network: 2 })),
      },
    });
  });
  await staff.reload();
  await staff.getByRole("checkbox", { name: "Network 0a1b2c3d" }).check();
  await staff.getByRole("checkbox", { name: email, checked: true }).waitFor();
  assert.equal(await staff.locator("#postpone").count(), 0, "the close is final");
  await assertAccessible(staff);
  await press(staff, "Void their places");
  await staff.locator("dialog").getByText("may be a mobile carrier").waitFor();
  await staff.fill("dialog input[name=reason]", "A bot.");
  await assertAccessible(staff);
  await press(staff, "Void places");
  await staff.locator("#inside").getByText("The place of 1 person is void.").waitFor();
  await staff
    .locator(".key-figures div", { hasText: "Places voided" })
    .getByText("1", { exact: true })
    .waitFor();
  const { data: entries } = await call(
    "GET",
    `/event/${event.id}/queue/entry?consistency=linearizable`,
  );
  assert.deepEqual(
    entries.map((entry) => entry.void),
    [false, true],
  );
}

scenario(
  "an organiser creates a queue, and a fan waits, enters and loses the place",
  async (device) => {
    const pricing = [{ type: "scarcity", ceiling: 12_000 }];
    const event = await createEvent({ name: "The Last Tour", pricing });
    const email = newEmail();
    const waitingPage = `/event/${event.id}/wait`;
    const staff = await device();
    await logIn(staff, { email: STAFF_EMAIL, password: STAFF_PASSWORD }, `/e/${event.id}`);
    await press(staff, "Manage this event");
    await press(staff, "Queue");
    await staff.fill("input[name=active_max]", "50");
    await staff.fill("input[name=rate_max]", "50");
    await staff.uncheck("input[name=beacon]");
    await assertAccessible(staff);
    await press(staff, "Create queue");
    await heading(staff, "People can join");
    await staff.fill("#pace input[name=active_max]", "80");
    await staff.click("#pace button");
    await staff.locator("#pace").getByText("Saved.").waitFor();
    assert.equal(
      (await call("GET", `/event/${event.id}/queue/draw?consistency=linearizable`)).active_max,
      80,
    );
    await postpone(staff, event);

    const fan = await device(PHONE);
    await fan.goto(`/e/${event.id}`);
    await press(fan, "Join the queue");
    await fan.getByText("Prices can rise and fall between €55 and €120.").waitFor();
    await fan.fill("#email", email);
    await fan.click("#go");
    const [, code] = await mailed(email, /[#&;]code=([\w-]+)/);
    await fan.fill("#code", code);
    await fan.click("#go");
    await heading(fan, "You are in the queue");
    await assertAccessible(fan);

    const other = await device({ locale: "de-DE" });
    await other.goto(`${waitingPage}#${new URLSearchParams({ email, code })}`);
    await other.click("#go");
    await heading(other, "Du bist in der Warteschlange");
    await other.getByText("Verfügbare Tickets").waitFor();
    assert.equal(
      await placeOf(other, event),
      await placeOf(fan, event),
      "another device finds the same place",
    );
    assert.equal(new URL(other.url()).hash, "", "the code does not stay in the address");

    const plain = await device({ javaScriptEnabled: false });
    await plain.goto(waitingPage);
    await plain.waitForURL(`${waitingPage}/plain`);
    await plain.fill("input[name=email]", email);
    await plain.click("button");
    await plain.fill("input[name=code]", code);
    await plain.click("button");
    await heading(plain, "You are in the queue");

    await staff.fill("#bypass input[name=email]", newEmail("friend"));
    await staff.fill("#bypass input[name=reason]", "Needs an assistant.");
    await staff.click("#bypass button");
    await staff.locator("#bypass").getByText("Done.").waitFor();
    await assertAccessible(staff);
    await staff.focus("#drain input");
    for (const key of ["Space", "Tab", "x", "Tab", "Enter"]) await staff.keyboard.press(key);
    await staff.locator("h2:focus", { hasText: "Everyone can enter" }).waitFor();

    await eventually(
      "the public state",
      async () => (await call("GET", `/event/${event.id}/queue`)).state === "drained",
    );
    // The route turns off the browser's cache, which may have the earlier state.
    await fan.route("**/queue", (route) => route.continue());
    // Without storage, the link finds the place again, and the shop still gets the pass.
    await fan.addInitScript(blockStorage);
    await fan.goto(`${waitingPage}?again#${new URLSearchParams({ email, code })}`);
    await fan.click("#go");
    await heading(fan, "It is your turn");
    await fan.click("#go");
    await fan.waitForURL(`/e/${event.id}/seats`);
    await fan.goto(`/e/${event.id}`);
    await press(fan, "Choose seats");
    await fan.locator("canvas").first().waitFor();
    await voidPlace(staff, event, email);

    await press(staff, "Remove the queue");
    await staff.locator("dialog").getByRole("button", { name: "Remove the queue" }).click();
    await heading(staff, "The queue was removed");
    await eventually(
      "the removal",
      async () => (await call("GET", `/event/${event.id}/queue`)).state === "removed",
    );
    await fan.goto(`/event/${event.id}/wait`, { waitUntil: "commit" });
    await fan.waitForURL(`/e/${event.id}`);
  },
);
