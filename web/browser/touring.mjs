// A visitor's steps on the page of the tour.

import { eventually } from "./cluster.mjs";
import { press } from "./devices.mjs";

export async function startRush(page) {
  await press(page, "Start a rush");
  await page.getByText("Join the queue", { exact: true }).waitFor();
}

export async function killLeader(page) {
  await eventually("a kill between elections", async () => {
    const [response] = await Promise.all([
      page.waitForResponse("**/kill-leader"),
      press(page, "Kill the leader"),
    ]);
    return response.ok();
  });
}

/** Waits until `count` nodes show a role, such as "Down". */
export const nodes = (page, role, count) =>
  eventually(role, async () => (await page.locator(`[data-role="${role}"]`).count()) === count);

export const soldSeats = async (page) => parseInt(await page.locator(".key.sold").innerText());

export async function moreSeatsAreSold(page) {
  const before = await soldSeats(page);
  await eventually("sales", async () => (await soldSeats(page)) > before + 10);
}
