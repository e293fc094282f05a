// The session across reloads, outages and changes of the user.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Api } from "../src/shared/api.js";
import { Session } from "../src/shared/session.js";
import "./support/english.mjs";
import { Store } from "./support/store.mjs";
import "./support/seeded.mjs";

const ADA = { id: "usr_1" };
const BEN = { id: "usr_2" };
const TICKETS = JSON.stringify({ user: ADA.id });
const sessionOf = (user) => [200, { access_token: "new", user }];

/** Ada's device after a reload, with scripted responses. */
function scripted(...answers) {
  const store = new Store({
    "boxoffice.user": JSON.stringify(ADA),
    "boxoffice.tickets": TICKETS,
    "boxoffice.hold.evt_1": "{}",
    "boxoffice.language": "de",
  });
  const asked = [];
  const fetch = async (path, { method, headers }) => {
    asked.push(`${method} ${path} ${headers.Authorization ?? "-"}`);
    const [status, body] = await answers.shift();
    return Response.json(body, { status });
  };
  const api = new Api({ fetch, attempts: 1 });
  return { session: new Session(api, store), api, asked, store };
}

test("the user is known before the server responds, and the old token is not sent", async () => {
  const { session, api, asked } = scripted(sessionOf(ADA));
  assert.deepEqual(session.user, ADA);
  api.token = "old";
  await session.restore();
  assert.deepEqual([asked, api.token], [["POST /session/refresh -"], "new"]);
});

test("concurrent callers share one refresh", async () => {
  const { session, asked } = scripted(sessionOf(ADA));
  assert.deepEqual(await Promise.all([session.renew(), session.renew(), session.renew()]), [
    true,
    true,
    true,
  ]);
  assert.equal(asked.length, 1);
});

test("sellers and higher roles can open the console", () => {
  const { session } = scripted();
  const roles = [null, "guest", "customer", "gate", "seller", "coordinator", "operator", "admin"];
  const isStaff = roles.map(
    (role) => (session.set(role && { id: "usr_1", role }), session.isStaff),
  );
  assert.deepEqual(isStaff, [false, false, false, false, true, true, true, true]);
});

test("without a quorum the user stays logged in, and is not asked to log in", async () => {
  const down = [503, { code: "no_quorum" }];
  const { session, api, store } = scripted(down, [401, { code: "unauthenticated" }], down);
  await session.restore();
  await assert.rejects(api.get("/user/ticket"), { code: "no_quorum" });
  assert.deepEqual([session.user, store.getItem("boxoffice.tickets")], [ADA, TICKETS]);
});

test("a logout leaves only what is known to be nobody's", async () => {
  const { session, store } = scripted([200, {}]);
  for (const name of ["queue.evt_1", "tickets.usr_3", "new", "console.usr_1.new"])
    store.setItem(`boxoffice.${name}`, "{}");
  await session.logOut();
  assert.deepEqual(store.keys(), ["boxoffice.language", "boxoffice.console.usr_1.new"]);
});

test("a logout from another device removes the account's tickets and places", async () => {
  const { session, store } = scripted([401, {}]);
  store.setItem("boxoffice.queue.evt_1", "{}");
  store.setItem("boxoffice.tickets.usr_3", JSON.stringify({ user: "usr_3" }));
  await session.restore();
  assert.deepEqual(store.keys(), ["boxoffice.language", "boxoffice.tickets.usr_3"]);
});

test("tickets stay after a login, an expiry, and the end of a guest's session", async () => {
  const other = scripted(sessionOf(BEN));
  await other.session.logIn("ben@example.com", "secret");
  const expired = scripted([401, {}]);
  expired.store.setItem("boxoffice.renewed", String(Date.now() - 31 * 86_400_000));
  await expired.session.restore();
  const guest = scripted([401, {}]);
  guest.session.set({ ...ADA, role: "guest" });
  await guest.session.restore();
  for (const { store } of [other, expired, guest])
    assert.deepEqual(
      ["tickets", "hold.evt_1"].map((name) => store.getItem(`boxoffice.${name}`)),
      [TICKETS, null],
    );
});

test("a logout counts only if the server says that the session is over", async () => {
  const { session, api, store } = scripted([503, {}], [503, {}], [503, {}], [401, {}], [401, {}]);
  api.sleep = async () => {};
  await assert.rejects(session.logOut(), /still logged in/);
  await assert.rejects(session.logOutEverywhere(), /still logged in/);
  assert.deepEqual(new Session(new Api(), store).user, ADA);
  await session.logOut();
  assert.equal(session.user, null);
});

test("a late refresh does not undo a logout", async () => {
  let respond;
  const { session, api } = scripted(new Promise((done) => (respond = done)), [200, {}]);
  session.restore();
  await session.logOut();
  respond(sessionOf(ADA));
  await session.ready;
  assert.deepEqual([session.user, api.token], [null, null]);
});

test("a logout in another tab ends the session in this one", () => {
  const { session, api, store } = scripted();
  api.token = "old";
  session.follow();
  assert.equal(api.token, "old");
  store.removeItem("boxoffice.user");
  session.follow();
  assert.deepEqual([session.user, api.token], [null, null]);
});
