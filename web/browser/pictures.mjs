// Every picture in the documents, and how to reach it in the demo. Each can be taken alone. Those
// that add events or kill nodes come last, so that the others show the demo as a reader finds it.

import {
  asStaff,
  buy,
  call,
  confirmEmail,
  eventually,
  PASSWORD,
  STAFF_EMAIL,
  STAFF_PASSWORD,
  createPerson,
} from "./cluster.mjs";
import { DESKTOP, heading, logIn, PHONE, press } from "./devices.mjs";
import { gateLink, ticketAtDoor, typeCode } from "./gates.mjs";
import { killLeader, moreSeatsAreSold, nodes, soldSeats, startRush } from "./touring.mjs";

/** Narrow enough to read in a document, and so tall that nothing scrolls. */
const CONSOLE = { viewport: { width: 1040, height: 2400 } };
/** For tables that would scroll sideways. */
const WIDE = { viewport: { width: 1340, height: 2400 } };
/** The console's seat map grows with the screen. */
const COUNTER = { viewport: { width: 1040, height: 920 } };
/** Gives a picture as tall as one of `DESKTOP`, so that they can stand side by side. */
const TALL_PHONE = { ...PHONE, deviceScaleFactor: DESKTOP.viewport.height / PHONE.viewport.height };

const PLAY = "Twelfth Night";

export const pictures = new Map();

/**
 * Adds `docs/images/NAME.png`. `prepare(page)` returns the selectors of the parts to crop to, or
 * nothing for the whole screen.
 */
const picture = (name, device, prepare) => pictures.set(name, { device, prepare });

/** The dates of a show in demo/shows.toml, earliest first. */
async function datesOf(name) {
  const { data } = await call("GET", "/event?sort=start&limit=100");
  return data.filter((event) => event.name.startsWith(name));
}

const show = (name) => eventually(name, async () => (await datesOf(name))[0]);

/** Waits until the demo's buyers reach their last event, the third date of the play. */
export const firstSales = () =>
  eventually("the demo's first sales", async () => {
    const sale = (await datesOf(PLAY))[2]?.sale;
    return sale && sale.available < sale.capacity;
  });

/** A value for a field with a date and a time. */
const inDays = (days, time) =>
  `${new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10)}T${time}`;

async function fill(page, values) {
  for (const [name, value] of Object.entries(values))
    await page.locator(`[name="${name}"]`).last().fill(value);
}

async function visit(page, path, selector) {
  await page.goto(path);
  await page.locator(selector).first().waitFor();
  await page.waitForLoadState("networkidle");
}

const openConsole = (page, path = "") =>
  logIn(page, { email: STAFF_EMAIL, password: STAFF_PASSWORD }, `/console${path}`);

const openTab = async (page, name, tab) => openConsole(page, `/e/${(await show(name)).id}/${tab}`);

picture("home", DESKTOP, (page) => visit(page, "/", ".card"));

picture("seats", DESKTOP, async (page) => {
  await visit(page, `/e/${(await show("Cup Final")).id}/seats`, ".offer");
});

picture("run", DESKTOP, async (page) => {
  await visit(page, `/e/${(await show(PLAY)).id}`, "text=Choose a date");
});

picture("theatre", TALL_PHONE, async (page) => {
  await visit(page, `/e/${(await show(PLAY)).id}/seats`, ".offer");
});

picture("ticket", TALL_PHONE, async (page) => {
  const fan = await createPerson();
  const { tickets } = await buy(fan, await show("Midnight Radio"), { best: { quantity: 2 } });
  await logIn(page, fan);
  await visit(page, `/tickets/${tickets[0]}`, ".code svg");
});

picture("console", WIDE, async (page) => {
  await openConsole(page);
  await page.locator("tbody tr").first().getByText("€").waitFor();
  return ["header", "tbody tr:nth-child(7) .row-link"];
});

picture("rows", WIDE, async (page) => {
  await openConsole(page, "/new");
  await page.getByLabel("Rows", { exact: true }).check();
  const line = (at, cells) =>
    Object.fromEntries(
      Object.entries(cells).map(([name, text]) => [`plan/lines/${at}/${name}`, text]),
    );
  await fill(page, line(0, { row: "A-C", last: "18", gaps: "4, 14", level: "Front" }));
  await press(page, "Add a line");
  await fill(page, line(1, { row: "D-F", level: "Back" }));
  await page.getByRole("button", { name: "Stalls, Row A, Seat 1", exact: true }).click();
  return [".lines", ".drawing"];
});

picture("ticket-types", WIDE, async (page) => {
  await openTab(page, PLAY, "settings");
  await page.getByText("Ticket types", { exact: true }).click();
  await press(page, "Add Child, 50%");
  await fill(page, { "types/0/note": "Under 14 only" });
  return [".fold[open]"];
});

picture("code", CONSOLE, async (page) => {
  await openTab(page, "Beethoven", "codes");
  await press(page, "Create a code");
  await page.check("[name=presale]");
  await fill(page, {
    code: "FRIENDS",
    percent_bps: "10",
    tickets_max: "200",
    from: inDays(2, "10:00"),
  });
  return ["dialog"];
});

picture("order", CONSOLE, async (page) => {
  const guest = { email: "ada@example.com", name: "Ada Lovelace" };
  const { access_token: token } = await call("POST", "/user/guest", { body: guest });
  const order = await buy({ token }, await show(PLAY), { best: { quantity: 2 } });
  await openTab(page, PLAY, `orders/${order.id}`);
  await page.getByText("Payment received").waitFor();
  await page.getByRole("checkbox").first().check();
  return [".toolbar", "button:text('Refund 1 ticket')", "button:text('Exchange')"];
});

picture("box-office", COUNTER, async (page) => {
  await openTab(page, PLAY, "sell");
  await page.locator(".stepper button").nth(1).click({ clickCount: 2 });
  await press(page, "Continue with 2 tickets");
  await heading(page, "to pay");
  await page.locator(".with-side").evaluate((node) => node.scrollIntoView({ block: "center" }));
  return [".with-side"];
});

picture("postpone", CONSOLE, async (page) => {
  await openTab(page, "A Midsummer", "settings");
  await press(page, "Postpone");
  await page.getByText("This affects").waitFor();
  await fill(page, { starts_at: inDays(20, "19:30"), reason: "Two of our actors are ill." });
  return ["dialog"];
});

picture("overview", CONSOLE, async (page) => {
  await openTab(page, PLAY, "overview");
  await page.locator(".chart canvas").waitFor();
  return [".head > *", ".table"];
});

picture("takings", WIDE, async (page) => {
  await openConsole(page, "/takings");
  return ["h1", "tbody tr:nth-child(6)"];
});

picture("team", CONSOLE, async (page) => {
  const colleague = { email: "sam@example.com", password: PASSWORD };
  await call("POST", "/user", { body: { ...colleague, name: "Sam Rossi" } });
  const { access_token: token } = await call("POST", "/session", { body: colleague });
  await confirmEmail({ ...colleague, token });
  await asStaff("POST", "/staff", { email: colleague.email, role: "seller" });
  await openConsole(page, "/team");
  await page.getByRole("cell", { name: colleague.email }).waitFor();
  return ["h1", ".table", "button:text('Give access')"];
});

picture("new-event", CONSOLE, async (page) => {
  await openConsole(page, "/new");
  await page.selectOption("[name=venue]", { label: "Kesselhaus Ost, Berlin" });
  await page.getByLabel("Standing", { exact: true }).check();
  await fill(page, {
    name: "Night Shift",
    start: inDays(30, "20:00"),
    "plan/capacity": "500",
    "prices/0": "25",
  });
  return ["h1", ".buyers-view", "[name='prices/0']"];
});

/** Opens a gate, and admits a new ticket. Returns its code. */
async function admit(page) {
  const { event, code } = await ticketAtDoor();
  await visit(page, await gateLink(event, "North"), ".gate-state.good");
  await typeCode(page, code);
  await page.locator(".is-yes").waitFor();
  return code;
}

picture("gate-admitted", PHONE, async (page) => {
  await admit(page);
});

picture("gate-refused", PHONE, async (page) => {
  const code = await admit(page);
  await visit(page, "/gate", ".gate-state.good");
  await typeCode(page, code);
  await page.locator(".is-no").waitFor();
});

let rush;

/** Opens the tour during its rush, which only the first call starts. */
async function watchRush(page) {
  await page.goto("/tour");
  await (rush ??= startRush(page));
  await page.getByText("The draw decided who goes first").waitFor();
  await moreSeatsAreSold(page);
}

picture("queue", WIDE, async (page) => {
  await watchRush(page);
  await openTab(page, "The Quorum", "queue");
  await heading(page, "People are entering");
  return [".head > *", ".key-figures"];
});

picture("tour", { viewport: { width: 1280, height: 740 } }, async (page) => {
  const sold = (seats) => eventually("sales", async () => (await soldSeats(page)) >= seats);
  await watchRush(page);
  await sold(250);
  await killLeader(page);
  await page.getByText("Bookings paused for").waitFor();
  await nodes(page, "Down", 1);
  await sold(450);
  await moreSeatsAreSold(page);
});
