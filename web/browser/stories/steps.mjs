// What organisers and fans do in more than one test, through the pages alone. Import it after
// `startDev`, which sets the node's address.

import { CARDS, PAY, typeCard } from "../buying.mjs";
import { mailedLink, PASSWORD } from "../cluster.mjs";
import { ADMIN } from "../dev.mjs";
import { heading, press } from "../devices.mjs";

/** Waits for a visible text. */
export const see = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

/** Opens a tab of the console. */
export const tab = (page, name) =>
  page.getByRole("navigation").getByRole("link", { name, exact: true }).click();

export const closed = (page) => page.locator("dialog").waitFor({ state: "detached" });

/** Fills inputs and selects by their names. `prefix` goes before each name. */
export async function fill(page, values, prefix = "") {
  for (const [name, value] of Object.entries(values)) {
    const field = page.locator(`[name="${prefix}${name}"]`).last();
    const isSelect = await field.evaluate((node) => node.matches("select"));
    await (isSelect ? field.selectOption(value) : field.fill(value));
  }
}

/** The time in Berlin after so many minutes, as the console's fields take it. */
export const inMinutes = (minutes) =>
  new Date(Date.now() + minutes * 60_000)
    .toLocaleString("sv", { timeZone: "Europe/Berlin" })
    .slice(0, 16)
    .replace(" ", "T");

/** Creates the first admin with the link that `dev` prints, and waits for the console. */
export async function becomeAdmin(page, dev) {
  await page.goto(dev.claim);
  await fill(page, { name: "Grace Hopper", ...ADMIN });
  await page.keyboard.press("Enter");
  await heading(page, "Create your first event");
}

/** Opens the editor, and describes an event at a new venue in Berlin. */
export async function newEvent(page, { name, start, venue }) {
  await press(page, "New event");
  await fill(page, { name, start, "venue/name": venue, "venue/city": "Berlin" });
}

/** Types a plan into the editor's table. A new line starts as a copy of the one above. */
export async function typeRows(page, lines) {
  await page.getByLabel("Rows", { exact: true }).check();
  for (const [at, line] of lines.entries()) {
    if (at > 0) await press(page, "Add a line");
    await fill(page, line, `plan/lines/${at}/`);
  }
}

/** Publishes the editor's event, and returns its id. */
export async function startSelling(page) {
  await press(page, "Publish and start selling");
  await page.locator(".state.is-on_sale").waitFor();
  return /evt_\w+/.exec(page.url())[0];
}

/** Pays at the checkout of a page that has called `useStripe`, and waits for the tickets. */
export async function payByCard(page) {
  await typeCard(page, CARDS.pays);
  await page.click(PAY);
  await page.waitForURL(/\/tickets\?order=/);
}

/** Cancels the event whose page of the console is open. */
export async function cancelEvent(page, name) {
  await tab(page, "Settings");
  await press(page, "Cancel the event");
  await page.fill("dialog input", name);
  await press(page, "Cancel the event");
  await page.locator(".state.is-cancelled").waitFor();
}

/** Opens a mailed offer of tickets, and creates the account that can accept it. */
export async function openOffer(page, name, email) {
  await page.goto(await mailedLink(email, "tickets"));
  await press(page, "Log in");
  await press(page, "Create an account");
  await fill(page, { name, email, password: PASSWORD });
  await press(page, "Create an account");
}

/**
 * The net takings of the events whose names match, in euros, as the console shows them. There are
 * two months only if one has ended during the test.
 */
export async function netTakings(page, name) {
  await page.goto("/console/takings");
  const loaded = () => page.locator("tbody").or(page.getByText("Nothing was sold")).waitFor();
  await loaded();
  let net = 0;
  for (let index = 0; index < (await page.locator("[name=month] option").count()); index++) {
    await page.selectOption("[name=month]", { index });
    await loaded();
    const rows = page.locator("tbody tr", { hasText: name });
    for (const text of await rows.locator("> :nth-last-child(2)").allTextContents())
      net += Number(text.replace(/[€,]/g, ""));
  }
  return net;
}
