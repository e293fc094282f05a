// The queue of an event: the waiting page, and the tab of the console with which its organiser creates and controls it.

import assert from "node:assert/strict";

import { call, createEvent, eventually, mailed, newEmail, STAFF_EMAIL, STAFF_PASSWORD } from "./cluster.mjs";
import { logIn } from "./devices.mjs";
import { assertAccessible, heading, PHONE, press, scenario } from "./harness.mjs";

const placeOf = (page, event) => page.evaluate((id) => JSON.parse(localStorage.getItem(`boxoffice.queue.${id}`)).place.number, event.id);

scenario("an organiser creates a queue, and a fan waits and enters", async (device) => {
  const [event, email] = [await createEvent({ name: "The Last Tour" }), newEmail()];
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
  assert.equal((await call("GET", `/event/${event.id}/queue/draw?consistency=linearizable`)).active_max, 80);

  const fan = await device(PHONE);
  await fan.goto(`/e/${event.id}`);
  await press(fan, "Join the queue");
  await fan.fill("#email", email);
  await fan.click("#go");
  const [, code] = await mailed(email, /[#&;]code=([\w-]+)/);
  await fan.fill("#code", code);
  await fan.click("#go");
  await heading(fan, "You are in the queue");
  await assertAccessible(fan);

  const other = await device();
  await other.goto(`${waitingPage}#${new URLSearchParams({ email, code })}`);
  await other.click("#go");
  await heading(other, "You are in the queue");
  assert.equal(await placeOf(other, event), await placeOf(fan, event), "another device finds the same place");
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

  await eventually("the public state", async () => (await call("GET", `/event/${event.id}/queue`)).state === "drained");
  // The route turns off the browser's cache, which may have the earlier state.
  await fan.route("**/queue", (route) => route.continue());
  await fan.reload();
  await heading(fan, "It is your turn");
  await fan.click("#go");
  await fan.waitForURL(`/e/${event.id}/seats`);
  await fan.goto(`/e/${event.id}`);
  await press(fan, "Choose seats");
  await fan.locator("canvas").first().waitFor();
});
