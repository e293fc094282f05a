// The pages of the console, for the sheet. They show the demo, so the account must be an admin's.

import { logIn } from "./devices.mjs";

/** `events` has a `seated` one with orders, and one with a `queue`. */
export async function consoleStates(page, shoot, admin, { seated, queue }) {
  const settle = async (name, selector) => {
    await page.locator(selector).first().waitFor();
    await page.waitForLoadState("networkidle");
    await shoot(`console-${name}`);
  };
  const visit = async (name, path, selector) => (
    await page.goto(`/console${path}`),
    settle(name, selector)
  );
  const tab = (name, selector) => visit(name, `/e/${seated.id}/${name}`, selector);
  await logIn(page, admin, "/console");
  await settle("events", "tbody tr");
  await visit("new", "/new", "[name=venue]");
  const start = `${new Date().getFullYear() + 2}-05-01T19:30`;
  for (const [name, value] of Object.entries({ name: "The Tempest", start }))
    await page.fill(`[name=${name}]`, value);
  await page.locator(".choices input").nth(1).check();
  for (const [name, value] of Object.entries({ row: "A-H", last: "18", gaps: "4, 14" }))
    await page.fill(`[name="plan/lines/0/${name}"]`, value);
  await page.locator(".drawing g").first().click();
  await page.locator(".lines").evaluate((node) => node.scrollIntoView());
  await settle("rows", ".drawing");
  await tab("overview", ".chart canvas");
  await tab("seats", "canvas");
  await tab("orders", "tbody tr");
  await page.locator(".row-link").first().click();
  await settle("order", ".key-figures");
  const order = page.url().split("/").at(-1);
  await page.goto("/console/orders");
  await page.fill("[name=q]", order);
  await page.keyboard.press("Enter");
  await settle("order-search", "tbody tr");
  await tab("sell", "canvas");
  await page.locator(".stepper button").nth(1).click({ clickCount: 2 });
  await page.locator(".side-panel .button").click();
  await settle("payment", ".side-panel form");
  await page.locator(".side-panel .link").last().click();
  await page.locator(".stepper").first().waitFor();
  await tab("codes", ".split");
  await tab("door", ".split");
  await page.fill("[name=name]", "Main entrance");
  await page.keyboard.press("Enter");
  await settle("gate-link", ".qr");
  await tab("settings", ".fold");
  if (queue) await visit("queue", `/e/${queue.id}/queue`, ".key-figures");
  await visit("takings", "/takings", "tbody tr");
  await visit("venues", "/venues", "tbody tr");
  await visit("team", "/team", "tbody tr");
  await visit("cluster", "/cluster", ".verdict");
}
