// Makes one sheet with screenshots of every page and state, and prints what each page weighs. It
// needs the demo of `boxoffice dev`.
//
//   BASE_URL=http://127.0.0.1:7480 SANDBOX_URL=http://127.0.0.1:7487 \
//     npm run sheet -- FOLDER [VARIANT ...]

import { mkdir, readdir, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

import { buyStates } from "./buy-states.mjs";
import { BASE_URL, buy, call, createPerson, STAFF_EMAIL, STAFF_PASSWORD } from "./cluster.mjs";
import { consoleStates } from "./console-states.mjs";
import { clearCache, DESKTOP, launch, logIn, openPage, PHONE } from "./devices.mjs";
import { gateStates } from "./gates.mjs";

const DARK = { colorScheme: "dark", locale: "de-DE" };
const SHARP = { deviceScaleFactor: 1.5 };
const VARIANTS = {
  desktop: DESKTOP,
  "desktop-dark": { ...DESKTOP, ...DARK },
  phone: { ...PHONE, ...SHARP },
  "phone-dark": { ...PHONE, ...SHARP, ...DARK },
};

const [target = "../target/sheet", ...chosen] = process.argv.slice(2);
const folder = resolve(target);
const events = (await call("GET", "/event?limit=100")).data;
const isOpen = ({ sale }) => sale?.state === "on_sale" && !sale.queue && sale.available > 40;

/** An event of the demo for each kind of event page. */
const kinds = {
  event: events.find((event) => isOpen(event) && event.dynamic_pricing && event.sale.seats > 0),
  "event-photo": events.find((event) => isOpen(event) && event.images.length > 0),
  "event-no-seats": events.find((event) => isOpen(event) && event.sale.seats === 0),
  "event-soon": events.findLast(({ sale }) => sale?.state === "scheduled" && !sale.queue),
  "event-sold-out": events.find(({ sale }) => sale?.state === "on_sale" && sale.available === 0),
  "event-queue": events.find(({ sale }) => sale?.queue),
};
const seated = events.find(
  (event) =>
    isOpen(event) &&
    !event.dynamic_pricing &&
    event.sale.seats > 300 &&
    event.sale.seats < 5000 &&
    event.sale.from_price.amount > 0,
);
const stadium = events.find((event) => isOpen(event) && event.sale.seats > 50_000);

/** An account with two tickets. */
async function createFan() {
  const fan = await createPerson();
  return { ...fan, order: await buy(fan, kinds.event, { best: { quantity: 2 } }) };
}

async function walk(page, variant, fan) {
  let number = 0;
  const shoot = async (name) => {
    await page.evaluate(() => document.fonts.ready);
    await page.screenshot({
      path: `${folder}/${String(++number).padStart(2, "0")}.${name}.${variant}.png`,
    });
  };
  const visit = async (name, url, selector = "h1") => {
    await page.goto(url);
    await page.locator(selector).first().waitFor();
    await page.waitForLoadState("networkidle");
    await shoot(name);
  };
  const scroll = async (name, selector) => (
    await page
      .locator(selector)
      .first()
      .evaluate((node) => node.scrollIntoView()),
    shoot(name)
  );

  await visit("home", "/", ".card");
  await scroll("home-rows", ".row");
  await visit("all-events", "/search?show=all", ".card");
  await page.getByRole("search").getByRole("combobox").fill("ma");
  await page.waitForSelector("#suggestions li");
  await shoot("suggestions");
  await visit("nothing-found", "/search?q=xyzzy", ".card");
  for (const [name, event] of Object.entries(kinds).filter(([, event]) => event)) {
    await visit(name, `/e/${event.id}`, ".event-buy > *");
    if (name === "event") await scroll("event-price", ".history");
  }
  if (kinds["event-queue"])
    await visit("waiting-page", `/event/${kinds["event-queue"].id}/wait`, "#facts");
  await visit("logged-out", "/tickets");
  await visit("login", "/login");
  await visit("lost-tickets", "/account#forgot");
  await visit("seats-arena", `/e/${kinds.event.id}/seats`, ".offer");
  await visit("seats-stadium", `/e/${stadium.id}/seats`, ".offer");
  await buyStates(page, shoot, seated);
  if (process.env.STAFF_EMAIL) await gateStates(page, shoot);

  const admin = { email: STAFF_EMAIL, password: STAFF_PASSWORD };
  if (STAFF_EMAIL) await consoleStates(page, shoot, admin, { seated, queue: kinds["event-queue"] });
  await logIn(page, await createPerson());
  await visit("no-tickets", "/tickets", ".cards");
  await logIn(page, fan);
  await visit("account", "/account", ".devices li");
  await scroll("account-data", "#setting-devices");
  await visit("going", `/tickets?order=${fan.order.id}`, ".going");
  await visit("tickets", "/tickets", ".stub");
  await visit("ticket", `/tickets/${fan.order.tickets[0]}`, ".code svg");
  await page.locator(".pass-actions button").first().click();
  await page.waitForSelector("dialog");
  await shoot("transfer");
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.context().setOffline(true);
  await visit("offline", "/tickets", ".my-tickets .notice");
}

/**
 * The requests and compressed kilobytes of a first visit, without fonts, pictures and the layout.
 */
async function weigh(browser, name, url, fan) {
  const page = await openPage(browser, PHONE);
  if (fan) await logIn(page, fan);
  await clearCache(page);
  await page.goto(url, { waitUntil: "networkidle" });
  const entries = await page.evaluate(() =>
    performance
      .getEntries()
      .filter((entry) => "encodedBodySize" in entry)
      .map((entry) => entry.toJSON()),
  );
  await page.context().close();
  const counted = entries.filter(
    ({ name: path }) => !/\.(woff2|svg)$|\/media\/|\/layout\//.test(path),
  );
  return {
    page: name,
    requests: counted.length,
    kB: Math.round(counted.reduce((sum, entry) => sum + entry.encodedBodySize, 0) / 1000),
  };
}

async function compose(browser) {
  const files = (await readdir(folder)).filter((file) => /^\d+\./.test(file)).sort();
  const names = [...new Set(files.map((file) => file.split(".")[1]))];
  const images = (name) =>
    Object.keys(VARIANTS).flatMap((variant) =>
      files.filter((file) => file.endsWith(`.${name}.${variant}.png`)),
    );
  const figures = names.map(
    (name) =>
      `<div><p>${name}</p>${images(name)
        .map((file) => `<img src="${file}">`)
        .join("")}</div>`,
  );
  const style =
    "body{display:grid;grid-template-columns:1fr 1fr;gap:8px 32px;margin:24px;" +
    "background:#cfcbc2;font:bold 18px sans-serif}img{height:330px;margin-right:8px}";
  await writeFile(
    `${folder}/sheet.html`,
    `<!doctype html><style>${style}</style>${figures.join("")}`,
  );
  const page = await openPage(browser, { viewport: { width: 3060, height: 800 } });
  await page.goto(pathToFileURL(`${folder}/sheet.html`).href);
  await page.screenshot({ path: `${folder}/sheet.png`, fullPage: true, timeout: 0 });
}

await mkdir(folder, { recursive: true });
const browser = await launch();
try {
  const fan = await createFan();
  for (const variant of chosen.length > 0 ? chosen : Object.keys(VARIANTS)) {
    const page = await openPage(browser, { ...VARIANTS[variant], serviceWorkers: "allow" });
    await walk(page, variant, fan);
    await page.context().close();
  }
  await compose(browser);
  const hold = await call("POST", `/event/${seated.id}/hold`, {
    ...fan,
    body: { best: { quantity: 2 } },
  });
  const forAll = {
    home: "/",
    search: "/search?q=ma",
    event: `/e/${kinds.event.id}`,
    seats: `/e/${seated.id}/seats`,
    login: "/login",
  };
  const forFan = {
    checkout: `/checkout/${seated.id}/${hold.id}`,
    tickets: "/tickets",
    ticket: `/tickets/${fan.order.tickets[0]}`,
    account: "/account",
  };
  const weights = [];
  for (const [name, url] of Object.entries({ ...forAll, ...forFan }))
    weights.push(await weigh(browser, name, url, name in forFan && fan));
  console.table(weights);
  const layout = await fetch(`${BASE_URL}/layout/${stadium.layout}/compact`, {
    headers: { "Accept-Encoding": "gzip" },
  });
  console.log(
    `the stadium's layout: ${Math.round(Number(layout.headers.get("content-length")) / 1000)} kB`,
  );
  console.log(`${folder}/sheet.png`);
} finally {
  await browser.close();
}
