// The console, from an empty cluster and the admin's link to the end of an evening. The tests
// build on each other.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { after } from "node:test";
import { fileURLToPath } from "node:url";

import { ADMIN, startDev } from "./dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const {
  asStaff,
  buy,
  call,
  confirmEmail,
  createEvent,
  createPerson,
  eventually,
  newEmail,
  PASSWORD,
} = await import("./cluster.mjs");
const { logIn } = await import("./devices.mjs");
const { assertAccessible, DESKTOP, heading, PHONE, press, scan, scenario } =
  await import("./harness.mjs");
const { becomeAdmin, closed, see, startSelling, tab } = await import("./stories/steps.mjs");
const { downloadWorkbook } = await import("./stories/workbook.mjs");

const DAY = new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10);
const repositoryFile = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const fill = (page, name, value) => page.fill(`[name="${name}"]`, value);
const hasCurrency = (page, code) =>
  page.locator("[name=currency] option:checked", { hasText: code }).waitFor({ state: "attached" });
const events = {};

async function beginEvent(page, name, venue) {
  await fill(page, "name", name);
  await fill(page, "start", `${DAY}T20:00`);
  await fill(page, "venue/name", venue);
  await fill(page, "venue/city", "Berlin");
}

/** Publishes the form, and returns the event as fans get it. */
async function publish(page) {
  return call("GET", `/event/${await startSelling(page)}?consistency=linearizable`);
}

async function open(device, path, options) {
  const page = await device(options);
  await logIn(page, ADMIN, path);
  return page;
}

scenario("the first admin puts a club of 500 on sale with at most 10 inputs", async (device) => {
  const page = await device();
  await becomeAdmin(page, dev);
  await assertAccessible(page);
  await page.evaluate(() => {
    window.inputs = new Set();
    for (const kind of ["click", "input"])
      addEventListener(kind, ({ target }) => window.inputs.add(target), true);
  });
  await press(page, "New event");
  await beginEvent(page, "Night Shift", "Cellar");
  await fill(page, "plan/capacity", "500");
  await fill(page, "prices/0", "2500");
  events.club = await publish(page);
  assert.equal(await page.evaluate(() => window.inputs.size), 8);
  const { sale, prices, time_zone: zone, starts_local: start, entry, starts_at: at } = events.club;
  assert.deepEqual(
    [sale.available, prices[0].amount, prices[0].currency, zone],
    [500, 250_000, "EUR", "Europe/Berlin"],
  );
  assert.ok(start.startsWith(`${DAY}T20:00`));
  assert.equal(Date.parse(at) - Date.parse(entry.doors_open_at), 3_600_000);
  await assertAccessible(page);
});

scenario(
  "a theatre with typed rows and a child's price saves itself, in the venue's time",
  async (device) => {
    const page = await open(device, "/console/new", { ...DESKTOP, timezoneId: "Asia/Tokyo" });
    await press(page, "Publish and start selling");
    await page.locator("[name=name][aria-invalid]:focus").waitFor();
    await beginEvent(page, "The Tempest", "Old Theater");
    await hasCurrency(page, "EUR");
    await page.selectOption('[name="venue/time_zone"]', "Europe/Berlin");
    await page.getByLabel("Rows", { exact: true }).check();
    await fill(page, "plan/lines/0/level", "Premium");
    await press(page, "Add a line");
    for (const [column, value] of Object.entries({ row: "A-C", gaps: "6", level: "Front" }))
      await fill(page, `plan/lines/1/${column}`, value);
    await press(page, "Add a line");
    await fill(page, "plan/lines/2/level", "Back");
    // The prices stay with their levels when the first one is removed.
    for (const [at, price] of ["90", "40", "24,50"].entries())
      await fill(page, `prices/${at}`, price);
    await page.getByRole("button", { name: "Remove line 1" }).click();
    await page.getByRole("button", { name: "Stalls, Row D, Seat 1", exact: true }).click();
    await page.getByText("Ticket types", { exact: true }).click();
    await press(page, "Add a disabled visitor’s companion, free");
    assert.equal(await page.inputValue('[name="types/0/note"]'), "Ask for proof of disability");
    await press(page, "Remove");
    await press(page, "Add Child, 50%");
    await press(page, "Use this plan");
    await see(page, "Draft saved.");

    await page.reload();
    await fill(page, "venue/name", "Old Theatre");
    await page.getByText("Picture and text", { exact: true }).click();
    await page.setInputFiles("input[accept^=image]", repositoryFile("demo/photos/rocket.jpg"));
    await page.locator(".buyers-view img").waitFor();
    await page.getByText("Dynamic prices", { exact: true }).click();
    await page.getByLabel("By scarcity").first().check();
    await fill(page, "pricing/0/ceiling", "60");
    await page.locator(".chart canvas").waitFor();
    await page.getByRole("row", { name: /^Slow.*€720\.00/ }).waitFor();
    await assertAccessible(page);
    const event = (events.theatre = await publish(page));

    assert.ok(event.starts_local.startsWith(`${DAY}T20:00`));
    assert.deepEqual(
      [event.sale.seats, event.prices.map(({ amount }) => amount), event.images.length],
      [48, [4000, 2450], 1],
    );
    assert.deepEqual(
      event.ticket_types.map(({ name, percent_bps: share }) => [name, share]),
      [["Child", 5000]],
    );
    const { rows } = (await call("GET", `/layout/${event.layout}`)).sections[0];
    assert.deepEqual([rows[0].aisles, rows[3].seats[0][4]], [[6], "accessible"]);
    const venues = await call("GET", "/venue?consistency=linearizable");
    assert.deepEqual(
      venues.data.map(({ name }) => name).sort(),
      ["Cellar", "Old Theatre"],
      "a correction creates no second venue",
    );
  },
);

scenario(
  "staff block seats, set some aside for a code, and sell a child's ticket",
  async (device) => {
    const page = await open(device, `/console/e/${events.theatre.id}/seats`);
    const area = await page.locator(".rectangle").boundingBox();
    await page.mouse.move(area.x + 2, area.y + 2);
    await page.mouse.down();
    await page.mouse.move(area.x + area.width / 2, area.y + area.height - 2);
    await page.mouse.up();
    await page.getByRole("button", { name: /^Block \d+ seats/ }).click();
    await fill(page, "reason", "Cameras");
    await page.keyboard.press("Enter");
    await heading(page, "No seats selected");
    await page.getByText("Select by row and number").click();
    await fill(page, "seats", "11-12");
    await press(page, "Select");
    await assertAccessible(page);
    await press(page, "Set 2 seats aside");
    await fill(page, "name", "Press");
    await page.keyboard.press("Enter");
    await closed(page);

    await tab(page, "Codes");
    await page.getByRole("cell", { name: "Press" }).waitFor();
    await press(page, "Create a code");
    await fill(page, "code", "PRESS");
    await fill(page, "percent_bps", "100");
    await fill(page, "tickets_max", "2");
    await page.selectOption("[name=allocation]", "Press");
    await assertAccessible(page);
    await press(page, "Create a code");
    await see(page, "0 of 2");

    await tab(page, "Box office");
    await page.getByRole("group", { name: "Best seats" }).getByRole("button").last().click();
    await press(page, "Continue with 1 ticket");
    await page.selectOption("[name=type]", "Child");
    await page.getByRole("button", { name: /^Take €(20\.00|12\.25) in cash/ }).waitFor();
    await page.reload();
    assert.equal(
      await page.inputValue("[name=type]"),
      "Child",
      "the sale continues after a reload",
    );
    await page.getByRole("button", { name: /^Take €(20\.00|12\.25) in cash/ }).click();
    await heading(page, "Sold for");
  },
);

const uploadPlan = (page, plan) =>
  page.setInputFiles("input[accept^='.json']", {
    name: "plan.json",
    mimeType: "application/json",
    buffer: Buffer.from(JSON.stringify(plan)),
  });

/** A seats.io chart of four stands in two categories, each with 30 rows of 70 seats. */
function stadiumChart() {
  const numbered = (length, fields) =>
    Array.from({ length }, (_, at) => ({ label: `${at + 1}`, ...fields(at) }));
  const rows = numbered(30, (y) => ({ seats: numbered(70, (x) => ({ x: 5 * x, y: 8 * y })) }));
  const sections = numbered(4, (at) => ({
    categoryKey: 1 + (at % 2),
    topLeft: { x: 400 * at, y: 100 },
    subChart: { rows },
  }));
  const list = numbered(2, (at) => ({ key: at + 1 }));
  return { categories: { list }, subChart: { focalPoint: { x: 800, y: 0 }, sections } };
}

scenario("a stadium comes from a seats.io file, and is duplicated", async (device) => {
  const page = await open(device, "/console/new");
  await beginEvent(page, "Cup Final", "Arena North");
  await page.getByLabel("File", { exact: true }).check();
  await page.setInputFiles(
    "input[accept^='.json']",
    repositoryFile("import/src/tests/charts/seatsio-errors.json"),
  );
  await page.locator(".problems.error li").first().waitFor();
  const twice = {
    sections: [{ name: "A", rows: [{ name: "1", seats: [0, 50].map((x) => ["1", 0, x, 100]) }] }],
  };
  await uploadPlan(page, twice);
  await press(page, "Renumber these seats for me");
  await see(page, /^2 places$/);
  await uploadPlan(page, stadiumChart());
  await see(page, /^8,400 places$/);
  for (const input of await page.locator("[name^='prices/']").all()) await input.fill("55");
  await page.selectOption("[name=currency]", "GBP");
  await assertAccessible(page);
  assert.equal((await publish(page)).sale.capacity, 8400);

  await press(page, "Add dates");
  await fill(page, "dates/0", `${DAY}T15:00`);
  await press(page, "Add a date");
  await press(page, "Create 2 dates");
  await page.locator("tr", { hasText: "Draft" }).nth(1).getByRole("link").click();
  await press(page, "Delete draft");
  await page.locator("dialog .button").click();
  await heading(page, "Events");
  await eventually(
    "one draft",
    async () => (await page.locator("tr", { hasText: "Draft" }).count()) === 1,
  );
  await assertAccessible(page);

  await press(page, "New event");
  for (const [venue, currency] of Object.entries({ "Arena North": "GBP", "Old Theatre": "EUR" })) {
    await page.selectOption("[name=venue]", { label: `${venue}, Berlin` });
    await hasCurrency(page, currency);
  }
  await page.getByLabel("The venue’s plan").check();
  await see(page, /^48 places$/);
});

async function correctPrice(page, price, button = "Correct the price") {
  await press(page, "Correct");
  await fill(page, "price", price);
  await fill(page, "reason", "A typing error.");
  await press(page, "Correct the price");
  if (button !== "Correct the price") await press(page, button);
  await closed(page);
}

async function setCapacity(page, capacity) {
  await press(page, "Change capacity");
  await fill(page, "capacity", capacity);
  await press(page, "Save");
  await closed(page);
}

const places = (quantity) => ({ areas: [{ area: 0, quantity }] });

scenario(
  "an evening: a wrong price is corrected, and added places go to the waiting list",
  async (device) => {
    const { club } = events;
    await buy(await createPerson({ isGuest: true }), club, places(1));
    const page = await open(device, `/console/e/${club.id}/settings`);
    await correctPrice(page, "20");
    await correctPrice(page, "25", "Pause, correct and resume");
    await page.getByText("Tax", { exact: true }).click();
    await fill(page, "tax", "19");
    await page.locator("summary").getByText("Sale", { exact: true }).click();
    await fill(page, "sale/offer", "1");
    await press(page, "Save changes");
    await see(page, "Enter 2 to 10080 minutes");
    await fill(page, "sale/offer", "4320");
    await press(page, "Save changes");
    await see(page, "Saved.");
    await assertAccessible(page);
    const offerTime = async () =>
      (await call("GET", `/event/${club.id}?consistency=linearizable`)).offer_ttl_s;
    assert.equal(await offerTime(), 3 * 86_400);
    await fill(page, "sale/offer", "");
    await press(page, "Save changes");
    await eventually("the automatic time of offers", async () => (await offerTime()) === undefined);
    const guest = await call("POST", "/user/guest", {
      body: { email: newEmail("jm"), name: "Jürgen Müller" },
    });
    assert.equal((await buy({ token: guest.access_token }, club, places(3))).total.amount, 7500);

    await tab(page, "Places");
    await setCapacity(page, "4");
    const fan = await createPerson();
    await confirmEmail(fan);
    await call("POST", `/event/${club.id}/waitlist`, { ...fan, body: { quantity: 2 } });
    await setCapacity(page, "54");
    await see(page, "Offered until");
    await assertAccessible(page);
    assert.equal((await call("GET", `/event/${club.id}/waitlist`, fan)).offer.total.amount, 5000);
    await press(page, "Remove");
    await page.locator("dialog .button").click();
    await see(page, "Nobody is waiting.");
  },
);

scenario(
  "an evening: a cash sale and a refund; report, export and the provider agree",
  async (device) => {
    const page = await open(device, `/console/e/${events.club.id}/sell`, PHONE);
    await page.locator(".stepper button").last().click({ clickCount: 2 });
    await press(page, "Continue with 2 tickets");
    await heading(page, "€50.00 to pay");
    await assertAccessible(page);
    await page.getByRole("button", { name: "Take €50.00 in cash" }).dblclick();
    await page.evaluate(
      () => void Object.defineProperty(navigator, "pdfViewerEnabled", { value: false }),
    );
    const [pdf] = await Promise.all([page.waitForEvent("download"), press(page, "Print tickets")]);
    const sheets = execFileSync("pdftotext", [await pdf.path(), "-"], { encoding: "utf8" });
    const heads = sheets
      .split("\f")
      .filter(Boolean)
      .map((sheet) => sheet.split("\n")[0]);
    assert.deepEqual(heads, ["boxoffice", "boxoffice"], "each page starts with the site's name");

    await tab(page, "Orders");
    await fill(page, "q", "muller");
    await eventually("one match", async () => (await page.locator("tbody tr").count()) === 1);
    await assertAccessible(page);
    await press(page, "Jürgen Müller");
    await page.getByRole("checkbox").first().check();
    await press(page, "Refund 1 ticket");
    await press(page, "Refund €25.00");
    await see(page, "Refund made");
    await assertAccessible(page);

    await tab(page, "Orders");
    const { rows } = await downloadWorkbook(page, "Orders as a spreadsheet");
    const net = (payment) =>
      rows.filter((row) => row.payment === payment).reduce((sum, row) => sum + row.net * 100, 0);
    assert.deepEqual([net("online"), net("cash")], [255_000, 5000]);
    await tab(page, "Overview");
    await page.locator(".key-figures > div", { hasText: "Net" }).getByText("€2,600.00").waitFor();
    await page.locator("tr", { hasText: "Online" }).getByText("€2,550.00").waitFor();
    await page.locator("tr", { hasText: "Grace Hopper" }).getByText("€50.00").first().waitFor();
    await page.locator(".chart canvas").waitFor();
    await assertAccessible(page);
    await eventually("the same sum at the provider", async () => {
      const { captured, refunded } = await dev.providerSums();
      return captured - refunded === net("online");
    });
  },
);

scenario("a gate gets its link, and the event is postponed and cancelled", async (device) => {
  const page = await open(device, `/console/e/${events.club.id}/door`);
  await fill(page, "name", "North");
  await press(page, "Add gate");
  assert.match(await page.inputValue("[name=link]"), /\/gate#./);
  await assertAccessible(page);
  await press(page, "Close");
  await press(page, "Close gate");
  await page.locator("dialog .button").click();
  await see(page, "Open again");

  await tab(page, "Settings");
  await fill(page, "start", `${DAY}T21:00`);
  await press(page, "Save changes");
  await see(page, "This affects 3 orders");
  const start = async () =>
    (await call("GET", `/event/${events.club.id}?consistency=linearizable`)).starts_local.slice(
      11,
      16,
    );
  assert.equal(await start(), "20:00", "nothing changes before the confirmation");
  await press(page, "Save and send the e-mails");
  await see(page, "Saved.");
  assert.equal(await start(), "21:00");
  await press(page, "Postpone");
  await see(page, "This affects 3 orders with 5 tickets, worth €2,600.00.");
  await press(page, "Postpone");
  await see(page, "No date yet");
  await press(page, "Cancel the event");
  await see(page, "€50.00 was paid in cash. Your staff must hand it back.");
  await page
    .locator("dialog")
    .getByText(/Night Shift.*21:00/)
    .waitFor();
  await page.fill("dialog input", "Night Shift");
  await press(page, "Cancel the event");
  await page.locator(".state.is-cancelled").waitFor();
  await tab(page, "Overview");
  await see(page, "Your staff hand back €50.00 in total");
  await page.locator(".notice.error a").click();
  await press(page, "Refund an amount");
  await fill(page, "amount", "10");
  await fill(page, "reason", "The till is short");
  await assertAccessible(page);
  await press(page, "Refund");
  await see(page, "Handed back at the box office");
  await press(page, "I have handed back €40.00");
  await page.getByText("Write off the debt").waitFor({ state: "detached" });
});

/** Sells, refunds and scans. The console must ask for nothing that a seller may not have. */
async function workAsSeller(page) {
  const refused = [];
  page.on(
    "response",
    (response) => [403, 404].includes(response.status()) && refused.push(response.url()),
  );
  await press(page, "The Tempest");
  await page.getByRole("group", { name: "Best seats" }).getByRole("button").last().click();
  assert.deepEqual(await page.locator("nav a").allInnerTexts(), [
    "Events",
    "Order search",
    "Box office",
    "Orders",
    "Door",
  ]);
  await press(page, "Continue with 1 ticket");
  await page.getByRole("button", { name: /in cash/ }).click();
  await page.getByRole("link", { name: /^Order \w+-2$/ }).click();
  await press(page, "Refund all tickets");
  await page.locator("dialog .button").click();
  await see(page, "Handed back at the box office");
  await tab(page, "Door");
  await press(page, "Open the scanner");
  await press(page, "Find by name");
  await page.fill("dialog input", "Stalls");
  await Promise.all([page.waitForResponse("/scan"), press(page, "Try anyway")]);
  await heading(page, /The doors are not open|Refunded or cancelled/);
  assert.deepEqual(refused, []);
}

scenario(
  "a colleague joins as a seller, and then manages all events as a coordinator",
  async (device) => {
    const colleague = await createPerson();
    const page = await open(device, "/console/team");
    await page.selectOption("[name=role]", "seller");
    await fill(page, "email", colleague.email);
    await press(page, "Give access");
    await see(page, "not confirmed yet");
    await assertAccessible(page);
    await confirmEmail(colleague);
    await press(page, "Give access");
    await page.getByRole("cell", { name: colleague.email }).waitFor();

    const other = await device();
    await logIn(other, colleague, "/console");
    await workAsSeller(other);
    await press(page, "Change");
    await page.selectOption("dialog [name=role]", "coordinator");
    await press(page, "Save");
    await closed(page);
    await logIn(other, colleague, "/console");
    await press(other, "Import a list");
    const csv = [
      "name;start;venue;city;time_zone;capacity;price;currency",
      `Quartets;${DAY} 19:30;Old Hall;Berlin;Europe/Berlin;450;45,00;EUR`,
      "No date;;Old Hall;Berlin;Europe/Berlin;450;45;EUR",
    ].join("\n");
    await other.setInputFiles("dialog [type=file]", {
      name: "season.csv",
      mimeType: "text/csv",
      buffer: Buffer.from(csv),
    });
    await see(other, "1 draft created.");
    await press(other, "Put these events on sale");
    await see(other, "The events are published");
    await other.locator(".problems.error", { hasText: "line 3" }).waitFor();
    await press(other, "Close");
    await other.getByRole("link", { name: "Quartets" }).waitFor();
    await press(other, "The Tempest");
    await see(other, "Gross");
  },
);

/** Sends the login form, with a code if there is one, and does not wait for the outcome. */
async function tryLogIn(page, { email }, code) {
  await page.goto("/login");
  for (const [name, value] of Object.entries({ email, password: PASSWORD }))
    await fill(page, name, value);
  await press(page, "Log in");
  if (!code) return;
  await fill(page, "code", code);
  await press(page, "Log in");
}

async function enrolColleague(device) {
  const colleague = await createPerson();
  await confirmEmail(colleague);
  await asStaff("POST", "/staff", { email: colleague.email, role: "coordinator" });
  const page = await device({ ...DESKTOP, deviceScaleFactor: 2 });
  await logIn(page, colleague, "/account");
  await page.fill("#setting-factor [name=current]", PASSWORD);
  await press(page, "Set up a second factor");
  const key = new URL(await scan(page, ".qr")).searchParams.get("secret");
  assert.equal((await page.innerText(".factor-key code")).replaceAll(" ", ""), key);
  await assertAccessible(page);
  const codeAt = (time) =>
    execFileSync("oathtool", ["--totp", "--base32", "--now", time, key], {
      encoding: "utf8",
    }).trim();
  await fill(page, "code", codeAt("now"));
  await press(page, "Turn on");
  await see(page, "Your second factor is on.");
  return { colleague, page, codeAt };
}

async function stepUp(device) {
  const { page, codeAt } = await enrolColleague(device);
  // The token of a refresh has no recent code.
  await page.reload();
  await page.fill("#setting-password [name=current]", PASSWORD);
  await page.fill("#setting-password [name=password]", "quince oboe lighthouse");
  await press(page, "Change password");
  await see(page, "Confirm that it is you");
  await assertAccessible(page);
  await press(page, "Close");
  await see(page, "This needs a code from your authenticator app.");

  await press(page, "Change password");
  await fill(page, "code", codeAt("30 seconds"));
  await press(page, "Confirm and continue");
  await page.locator("#setting-password .notice.good").waitFor();
}

const WITH_OATHTOOL = { skip: spawnSync("oathtool", ["--version"]).error && "install oathtool" };
scenario("a sensitive form asks for a code, and keeps its input", stepUp, WITH_OATHTOOL);

async function useSecondFactor(device) {
  const { colleague, page, codeAt } = await enrolColleague(device);
  await press(page, "Log out");
  await page.waitForURL("/");

  // The enrolment has used up this time step, and nodes also accept the next one.
  const code = codeAt("30 seconds");
  await tryLogIn(page, colleague, code);
  await page.getByRole("link", { name: "The Tempest" }).waitFor();
  const other = await device({ ...PHONE, baseURL: dev.nodes[1].url });
  await tryLogIn(other, colleague, code);
  await see(other, "This code is wrong or already used.");

  const admin = await open(device, "/console/team");
  await fill(admin, "address", colleague.email);
  await press(admin, "Find account");
  const confirm = async (name) => {
    await admin.locator("section").getByRole("button", { name, exact: true }).click();
    await admin.locator("dialog .button").click();
    await closed(admin);
  };
  for (const name of ["Remove factor", "Suspend"]) await confirm(name);
  await tryLogIn(other, colleague);
  await see(other, "This account is suspended.");
  await confirm("Unsuspend");
  await logIn(other, colleague, "/console");
}

scenario(
  "a code from oathtool logs in once; an admin removes the factor and suspends the account",
  useSecondFactor,
  WITH_OATHTOOL,
);

scenario("a banner tells admins of a failed refund", async (device) => {
  const event = await createEvent();
  const ada = await createPerson();
  const holds = `/event/${event.id}/hold`;
  const hold = await call("POST", holds, { ...ada, body: { seats: [0] } });
  const body = { payment_method: "pm_test_refund_fails" };
  const order = await call("POST", `${holds}/${hold.id}/pay`, { ...ada, body });
  const refund = () => asStaff("POST", `/order/${order.id}/refund`, { amount: 100 });
  await eventually("the refund", () => refund().catch(() => null));
  await eventually("the problem", async () => (await asStaff("GET", "/status")).problems.length);
  const page = await open(device, "/console/venues");
  await page.getByText("One problem needs your attention").click();
  await see(page, "pay these buyers in another way.");
  await assertAccessible(page);
});

scenario("a banner sends the e-mails again that were given up", async (device) => {
  for (const size of [DESKTOP, PHONE]) {
    const page = await device(size);
    // Giving up takes three days, so only the repeat is real.
    const json = { object: "given_up_emails", lost: 30, bounced: 0 };
    await page.route("**/email/given-up", (route) => route.fulfill({ json }));
    await logIn(page, ADMIN, "/console/venues");
    await see(page, "30 e-mails were given up");
    await assertAccessible(page);
    await press(page, "Send all again");
    await see(page, "No e-mail was left to send again.");
    await assertAccessible(page);
  }
});

scenario(
  "with two of three nodes stopped, Cluster opens on the third and says so",
  async (device) => {
    const page = await open(device, "/console/venues");
    await page.getByRole("cell", { name: "Old Theatre" }).waitFor();
    await assertAccessible(page);
    await tab(page, "Cluster");
    await heading(page, "Bookings work");
    const signal = (name) => dev.nodes.slice(1).forEach(({ pid }) => process.kill(pid, name));
    signal("SIGSTOP");
    try {
      const outsider = await device(PHONE);
      await outsider.goto("/console");
      await press(outsider, "Can’t log in? Check the cluster");
      await fill(outsider, "token", dev.tokens.operator);
      await press(outsider, "Show the cluster");
      await heading(outsider, "No quorum: fans can browse, but not book");
      await see(outsider, "2 of 3 nodes do not respond.");
      await assertAccessible(outsider);
      await heading(page, "No quorum");
    } finally {
      signal("SIGCONT");
    }
  },
);

scenario("the console asks about an overlap, and for the end of a matinee", async (device) => {
  const page = await open(device, "/console/new");
  await beginEvent(page, "Metropolis", "Cinema");
  await fill(page, "plan/capacity", "50");
  await fill(page, "prices/0", "9");
  const event = await publish(page);
  await press(page, "Add dates");
  await fill(page, "dates/0", `${DAY}T17:30`);
  await page.check("[name=publish]");
  await press(page, "Create 1 date");
  await see(page, /This overlaps “Metropolis” on .*20:00/);
  await assertAccessible(page);
  await press(page, "Sell both anyway");
  await page.getByRole("link", { name: "Metropolis" }).nth(1).click();
  await page.locator(`nav a[href*="${event.id}"]`).first().waitFor();
  await see(page, "Cinema has two dates on one day");
  await fill(page, "ends_at", "19:45");
  await assertAccessible(page);
  await press(page, "Save the end");
  await page.locator("[name=ends_at]").waitFor({ state: "detached" });
});

const levelsOf = async ({ id }) =>
  (await call("GET", `/event/${id}/price?consistency=linearizable`)).levels;

scenario("a club names its tiers, and the door price moves with the start", async (device) => {
  const page = await open(device, "/console/new");
  await beginEvent(page, "Low End", "Basement");
  await fill(page, "plan/capacity", "200");
  await fill(page, "prices/0", "12");
  await page.getByText("Dynamic prices", { exact: true }).click();
  await page.getByLabel("In tiers").check();
  await fill(page, "pricing/0/tiers/0/places", "50");
  await fill(page, "pricing/0/tiers/1/price", "15");
  await press(page, "Add a door price");
  await fill(page, "pricing/0/tiers/2/price", "18");
  await fill(page, "start", `${DAY}T22:00`);
  await page.getByRole("row", { name: /^Regular.*21:00/ }).waitFor();
  await assertAccessible(page);
  const event = await publish(page);
  assert.deepEqual((await levelsOf(event))[0].policy.tiers, [
    { name: "Early bird", price: 1200, places: 50 },
    { name: "Regular", price: 1500, until: event.entry.doors_open_at },
    { name: "At the door", price: 1800 },
  ]);
  await tab(page, "Settings");
  await see(page, "In tiers: Early bird");
});

scenario("a caller's address finds her orders of two events", async (device) => {
  const ada = await createPerson();
  for (const name of ["Tosca", "Carmen"]) await buy(ada, await createEvent({ name }), [0]);
  const page = await open(device, "/console", PHONE);
  await tab(page, "Order search");
  const search = async (text) => (await fill(page, "q", text), press(page, "Search"));
  await search(`x${ada.email}`);
  await see(page, "No order has this address.");
  const found = () => asStaff("GET", `/order?q=${ada.email}`);
  await eventually("both orders", async () => (await found()).data.length === 2);
  await search(` ${ada.email.toUpperCase()} `);
  await see(page, "Carmen");
  await assertAccessible(page);
  await press(page, "Tosca");
  await see(page, "Send the e-mail again");
  await page.goBack();
  await see(page, "Carmen");
  assert.equal(new URL(page.url()).search, "");
});

scenario("a name, logo and colour reach a device that has stored the shop", async (device) => {
  const fan = await device({ ...DESKTOP, serviceWorkers: "allow" });
  await fan.goto("/");
  await fan.evaluate(async () => {
    await navigator.serviceWorker.register("/sw.js");
    await navigator.serviceWorker.ready;
  });
  const page = await open(device, "/console/brand");
  await fill(page, "name", "Globe");
  await press(page, "Save the name");
  await page.locator(".console-top .brand", { hasText: "Globe" }).waitFor();
  const svg = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9"><circle r="3"/></svg>';
  const file = { name: "logo.svg", mimeType: "image/svg+xml", buffer: Buffer.from(svg) };
  await page.setInputFiles("[type=file]", file);
  await see(page, "Remove the logo");
  await fill(page, "color", "FFE600");
  await press(page, "Save");
  await see(page, "Remove the colour");
  await assertAccessible(page);
  await fan.goto("/");
  await fan.locator(".top .logo img[alt=Globe]").waitFor();
  await eventually("the colour is stored", () =>
    fan.evaluate(async () => {
      await (await navigator.serviceWorker.ready).update();
      const shell = await (await caches.match("/tickets", { ignoreVary: true }))?.text();
      const sheet = shell?.match(/[^"]+colors\.css/)?.[0];
      const stored = sheet ? await caches.match(sheet, { ignoreVary: true }) : undefined;
      return (await stored?.text())?.includes("#ffe600");
    }),
  );
});
