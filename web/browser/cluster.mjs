// The cluster under test: its API, its e-mails, and events and people made for one test. README.md
// lists the variables.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const { BASE_URL, SANDBOX_URL, MAIL_DIR, STAFF_EMAIL, STAFF_PASSWORD } = process.env;
export const TIMEOUT = Number(process.env.TIMEOUT_MS ?? 30_000);
export const PASSWORD = "plum violin harbour";

/** Asks until the answer is truthy, and returns it. */
export async function eventually(what, ask) {
  for (const deadline = Date.now() + TIMEOUT; Date.now() < deadline; await sleep(100)) {
    const answer = await ask();
    if (answer) return answer;
  }
  assert.fail(`timed out waiting for ${what}`);
}

/** Sends a request until it has succeeded, and returns the body. A refusal fails the test. */
export function call(
  method,
  path,
  { body = undefined, token = undefined, version = undefined } = {},
) {
  const headers = {
    "Content-Type": "application/json",
    "Idempotency-Key": randomUUID(),
    ...(token && { Authorization: `Bearer ${token}` }),
    ...(version && { "If-Match": `"${version}"` }),
  };
  return eventually(`${method} ${path}`, async () => {
    const response = await fetch(BASE_URL + path, {
      method,
      headers,
      body: body && JSON.stringify(body),
    });
    const text = await response.text();
    const isUnderWay = response.status === 202 && /^\/event$|\/pay$/.test(path);
    if (isUnderWay || [429, 503, 504].includes(response.status)) return null;
    assert.ok(response.ok, `${method} ${path}: ${text}`);
    return text ? JSON.parse(text) : {};
  });
}

let staffSession;

/** Sends a request as an organiser. */
export async function asStaff(method, path, body, version = undefined) {
  staffSession ??= call("POST", "/session", {
    body: { email: STAFF_EMAIL, password: STAFF_PASSWORD },
  });
  return call(method, path, { body, version, token: (await staffSession).access_token });
}

/**
 * A plan with one section, `Stalls`. Rows and seats are numbered from 1. The front half is
 * `Front`, the rest `Back`.
 */
export function hall(rows = 6, seats = 12) {
  const row = (_, y) => ({
    row_number: String(y + 1),
    position: { x: 0, y: y * 30 },
    seats: Array.from({ length: seats }, (_, x) => ({
      seat_number: String(x + 1),
      position: { x: x * 25, y: 0 },
      category: y < rows / 2 ? "Front" : "Back",
    })),
  });
  const zones = [
    {
      name: "Stalls",
      position: { x: 0, y: 0 },
      rows: Array.from({ length: rows }, row),
      areas: [],
    },
  ];
  return {
    name: "Hall",
    categories: [{ name: "Front" }, { name: "Back" }],
    zones,
    size: { width: 1000, height: 1000 },
  };
}

/**
 * Creates a venue and an event, and returns the event when lists show it. Other fields go into the
 * body of `POST /event`.
 * @param {Record<string, any>} options
 */
export async function createEvent({ plan = hall(), city = "Berlin", ...fields } = {}) {
  const venue = await asStaff("POST", "/venue", {
    name: "Arena North",
    city,
    country: "DE",
    time_zone: "Europe/Berlin",
  });
  await asStaff("POST", `/venue/${venue.id}/plan`, plan);
  const starts_at = new Date(Date.now() + 30 * 86_400_000).toISOString();
  const usual = {
    name: "Midnight Radio",
    category: "concert",
    currency: "EUR",
    prices: { Front: 8500, Back: 5500 },
    abandoned_holds_max: 0,
    starts_at,
  };
  const event = await asStaff("POST", "/event", { ...usual, venue: venue.id, ...fields });
  await eventually(
    "the event in the list",
    async () => (await call("GET", `/event?venue=${venue.id}`)).data[0]?.sale,
  );
  return event;
}

export const newEmail = (name = "ada") => `${name}-${randomUUID().slice(0, 8)}@example.com`;

/** Creates an account with `PASSWORD`, or a guest. Returns `{email, token}`. */
export async function createPerson({ isGuest = false, name = "Ada Lovelace" } = {}) {
  const person = { email: newEmail(), name };
  if (!isGuest) await call("POST", "/user", { body: { ...person, password: PASSWORD } });
  const session = await call("POST", isGuest ? "/user/guest" : "/session", {
    body: isGuest ? person : { email: person.email, password: PASSWORD },
  });
  return { email: person.email, token: session.access_token };
}

/**
 * Buys seats by their indexes, or what the body of a hold asks for, perhaps with a type for
 * each. Returns the order.
 */
export async function buy({ token }, event, seats, types) {
  const hold = await call("POST", `/event/${event.id}/hold`, {
    body: Array.isArray(seats) ? { seats } : seats,
    token,
  });
  if (types)
    await call("PATCH", `/event/${event.id}/hold/${hold.id}`, {
      body: { ticket_types: types },
      token,
    });
  return call("POST", `/event/${event.id}/hold/${hold.id}/pay`, {
    body: { payment_method: "pm_test_ok" },
    token,
  });
}

/** The e-mails that an address has got so far, newest first. */
export async function mailsTo(address) {
  const names = (await readdir(MAIL_DIR).catch(() => [])).filter((name) => name.endsWith(".eml"));
  const mails = [];
  for (const name of names.sort().reverse()) {
    const text = await readFile(join(MAIL_DIR, name), "utf8");
    if (text.includes(`To: ${address}\r\n`))
      mails.push(text.replaceAll("=\r\n", "").replaceAll("=3D", "="));
  }
  return mails;
}

/** Waits for an e-mail to an address that matches a pattern, and returns the match. */
export const mailed = (address, pattern) =>
  eventually(`an e-mail to ${address} with ${pattern}`, async () =>
    (await mailsTo(address)).map((text) => pattern.exec(text)).find(Boolean),
  );

/** The path of a mailed link, such as `/#/reset/{token}`. */
export const mailedLink = async (address, kind) =>
  (await mailed(address, new RegExp(`/#/${kind}/[\\w.~/-]+`)))[0];

/** Confirms the address of an account from `createPerson`. */
export async function confirmEmail({ email, token }) {
  await call("POST", "/user/email", { body: { email, password: PASSWORD }, token });
  await call("POST", "/user/email/confirm", {
    body: { token: (await mailedLink(email, "email")).split("/").pop() },
    token,
  });
}
