// A club lists its programme on its own website.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { after, test } from "node:test";

import { ADMIN, startDev } from "../dev.mjs";

const dev = await startDev(ADMIN);
after(dev.stop);
const { BASE_URL, buy, call, createEvent, createPerson, eventually } =
  await import("../cluster.mjs");
const { assertAccessible, PHONE, scenario } = await import("../harness.mjs");
const { becomeAdmin } = await import("./steps.mjs");

const GUIDE = new URL("../../../docs/organisers/website.md", import.meta.url);
const SOURCE = await (await fetch(`${BASE_URL}/programme.js`)).text();
const LIST = "div.boxoffice-programme:not(:empty)";

const link = (options = "", href = BASE_URL) =>
  `<a class="boxoffice-programme" href="${href}" ${options}>Tickets</a>`;
const script = (options = "", src = `${BASE_URL}/programme.js`) =>
  `<script src="${src}" ${options}></script>`;
const pageOf = (body, head = "") => `<!doctype html><html lang="en"><title>Club</title>
  <meta name="viewport" content="width=device-width">${head}<main><h1>Club</h1>${body}</main>`;

/** Starts a website with these files, by their paths. Returns its address. */
async function serve(files, headers = {}) {
  const website = createServer(({ url = "" }, response) => {
    const type = url.endsWith(".js") ? "text/javascript" : "text/html";
    response.writeHead(url in files ? 200 : 404, { "Content-Type": type, ...headers });
    response.end(files[url]);
  });
  await once(website.listen(0, "127.0.0.1").unref(), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (website.address());
  return `http://127.0.0.1:${port}/`;
}

/** Waits for a list for each of these shops, and checks that it leads there. */
async function assertLists(page, ...shops) {
  for (const [at, shop] of shops.entries()) {
    const list = page.locator(LIST).nth(at);
    assert.match(await list.innerText(), /Midnight Radio/);
    const href = await list.locator("a").first().getAttribute("href");
    assert.ok(href.startsWith(`${shop}/e/evt_`), href);
  }
  assert.equal(await page.locator(".boxoffice-programme").count(), shops.length);
}

scenario("the code from the console and from the guide works as it is", async (device) => {
  const office = await device();
  await becomeAdmin(office, dev);
  await createEvent();
  await office.goto("/console/brand");
  const [, ofGuide] = /```html\n([^`]+)```/.exec(await readFile(GUIDE, "utf8"));
  for (const code of [
    await office.inputValue("[name=tag]"),
    ofGuide.replaceAll("https://tickets.example.com", BASE_URL),
  ]) {
    const website = await serve({ "/": pageOf(code) });
    const page = await device();
    await page.goto(website);
    await assertLists(page, BASE_URL);

    const plain = await device({ javaScriptEnabled: false });
    await plain.goto(website);
    assert.equal(await plain.getByRole("link").getAttribute("href"), BASE_URL);
  }
});

const COPIES = {
  "/copy.js": SOURCE,
  "/joined.js": `var before = 1\n${SOURCE}\nvar link = 2, row = 3`,
};

for (const [name, html] of Object.entries({
  "a copy on the website": pageOf(link() + script("", "/copy.js")),
  "joined with other scripts": pageOf(link() + script("", "/joined.js")),
  inlined: pageOf(`${link()}<script>${SOURCE}</script>`),
  "before the link": pageOf(script() + link()),
  "in the head": pageOf(link(), script()),
  "in the head with async": pageOf(link(), script("async")),
  "in the head with defer": pageOf(link(), script("defer")),
  "a module from the shop": pageOf(link(), script('type="module"')),
  "a module on the website": pageOf(link(), script('type="module"', "/copy.js")),
  "included twice": pageOf(script() + link() + script()),
}))
  scenario(`the script works if it is ${name}`, async (device) => {
    const page = await device();
    await page.goto(await serve({ "/": html, ...COPIES }));
    await assertLists(page, BASE_URL);
  });

test("a copy of the script reads the same in any encoding", () =>
  assert.deepEqual(SOURCE.match(/[^\n -~]/g), null));

scenario("a tag manager adds the script, and the page adds a link later", async (device) => {
  const page = await device();
  await page.goto(await serve({ "/": pageOf(link()) }));
  await page.addScriptTag({ url: `${BASE_URL}/programme.js` });
  await assertLists(page, BASE_URL);
  await page
    .locator("main")
    .evaluate((main, html) => main.insertAdjacentHTML("beforeend", html), `<p>${link()}</p>`);
  await assertLists(page, BASE_URL, BASE_URL);
});

scenario("each link names its shop, with any of the shop's addresses", async (device) => {
  const other = BASE_URL.replace("127.0.0.1", "localhost");
  assert.notEqual(other, BASE_URL);
  const rests = ["/", "/search?q=radio", "?utm_source=club#top"];
  const links = [other, ...rests.map((rest) => BASE_URL + rest)].map((href) => link("", href));
  const page = await device();
  await page.goto(await serve({ "/": pageOf(links.join("") + script()) }));
  await assertLists(page, other, ...rests.map(() => BASE_URL));
});

scenario("each link becomes a list, with its own options and language", async (device) => {
  const city = "Bonn";
  const year = new Date().getFullYear() + 1;
  const name = "<img src=x> & Sons";
  const plan = { standing: { capacity: 1 } };
  const gig = await createEvent({
    ...{ city, name, plan, prices: [2000] },
    starts_at: `${year}-07-01T18:00:00Z`,
  });
  const festival = await createEvent({
    ...{ city, name: "Open Air", plan, prices: [2000] },
    starts_at: `${year}-07-10T12:00:00Z`,
    ends_at: `${year}-07-12T20:00:00Z`,
  });
  await buy(await createPerson(), gig, { best: { quantity: 1 } });
  await eventually(
    "the sale in the list",
    async () => (await call("GET", `/event?city=${city}&sort=start`)).data[0].sale.sold,
  );
  const links = [
    `data-city="${city}"`,
    `data-city="${city}" data-limit="1" lang="de"`,
    `data-city="Nowhere"`,
    `data-venue="wrong"`,
  ].map((options) => link(options));
  const website = await serve(
    { "/": pageOf(links.join("") + script("async")) },
    {
      "Content-Security-Policy": `default-src ${BASE_URL}`,
      "Cross-Origin-Embedder-Policy": "require-corp",
    },
  );

  const page = await device({ ...PHONE, timezoneId: "Asia/Tokyo" });
  await page.goto(website);
  const lists = page.locator(LIST);
  await lists.nth(3).waitFor();
  const [english, german, empty, failed] = await lists.allInnerTexts();
  assert.ok(english.includes(name), english);
  assert.match(english, /1 Jul.*20:00[^]*Sold out\s+Open Air\s+.*10.*–.*12 Jul[^]*Tickets/);
  assert.match(german, /1\. Juli.*20:00[^]*Ausverkauft\s+Alle Veranstaltungen/);
  assert.match(empty, /no upcoming events/);
  assert.match(failed, /could not be loaded. See all events/);
  await page.evaluate(() => document.images[0].decode());
  await assertAccessible(page);

  await page.getByText("Open Air").click();
  await page.waitForURL(`**/e/${festival.id}`);
  await page.getByText("No tickets yet").waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /seat/i);
});
