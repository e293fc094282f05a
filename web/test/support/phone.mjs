// A gate's phone for unit tests, with its store, its node and signed codes.

import { generateKeyPairSync, sign } from "node:crypto";

import { Scanner } from "../../src/gate/scanner.js";

const { publicKey, privateKey } = generateKeyPairSync("ed25519");
export const id = (prefix, number) => `${prefix}_${String(number).padStart(26, "0")}`;
export const LINK = { event: id("evt", 1), gate: "North", token: "north" };
export const DOORS = {
  doors_open_at: "2020-01-01T00:00:00Z",
  doors_close_at: `${new Date().getFullYear() + 60}-01-01T00:00:00Z`,
};
export const TERMS = {
  event: LINK.event,
  entry: { reentry: "none", ...DOORS },
  time_zone: "Europe/Berlin",
  ticket_types: [{ name: "Child", gate_note: "Check the age" }],
  admitted: 0,
  keys: [{ kid: "00000007", x: publicKey.export({ format: "jwk" }).x }],
  revoked: [
    [id("tkt", 8), null],
    [id("tkt", 9), 2],
  ],
};
export const listed = (number, fields) => ({
  id: id("tkt", number),
  epoch: 0,
  state: "issued",
  name: "",
  entries: 0,
  ...fields,
});

/** The doors in this code closed in 1970. */
export function code(ticket, { event = 1, epoch = 0, key = 7, place = 0 } = {}) {
  const body = Buffer.alloc(53);
  body[0] = 1;
  body[4] = key;
  body[20] = event;
  body[36] = ticket;
  body[40] = epoch;
  body.writeUInt32BE(place, 41);
  const bytes = Buffer.concat([
    body,
    sign(null, Buffer.concat([Buffer.from("boxoffice ticket code\0"), body]), privateKey),
  ]);
  let text = "";
  for (let at = 0; at < bytes.length; at += 2) {
    const [value, digits] =
      at + 1 < bytes.length ? [bytes.readUInt16BE(at), [1, 45, 2025]] : [bytes[at], [1, 45]];
    text += digits
      .map((unit) => "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:"[Math.floor(value / unit) % 45])
      .join("");
  }
  return text;
}

function memoryStore() {
  const values = new Map();
  const lines = new Map();
  let last = 0;
  const put = ({ number = ++last, ...line }) => (
    lines.set(number, structuredClone({ number, ...line })),
    number
  );
  return {
    get: async (name) => structuredClone(values.get(name)),
    set: async (name, value) => void values.set(name, structuredClone(value)),
    delete: async (name) => void values.delete(name),
    names: async () => [...values.keys()],
    lines: async () => structuredClone([...lines.values()]),
    put: async (all) => all.map(put).at(-1),
    remove: async (all) => all.forEach(({ number }) => lines.delete(number)),
  };
}

export const LIST = [
  listed(1, { ticket_type: "Child" }),
  listed(2, { name: "Ada", section: "East" }),
];
export const serving = (terms) => (path) => [
  200,
  path.endsWith("/ticket") ? { data: LIST } : terms,
];

/**
 * A phone that has loaded the event, and then lost its network. `node.answer(path, body, token)`
 * gives `[status, body]`, or nothing.
 */
export async function offlinePhone(answer = serving(TERMS), firstLink = LINK) {
  const store = memoryStore();
  const writes = [];
  const node = { answer };
  const send = async (path, { body, headers }) => {
    if (body)
      writes.push({
        path: path.split("/").at(-1),
        key: headers["Idempotency-Key"],
        ...JSON.parse(body),
      });
    const [status, json] = await node.answer(
      path,
      body && JSON.parse(body),
      headers.Authorization.slice("Bearer ".length),
    );
    return Response.json(json, { status });
  };
  const open = async (link) => {
    const scanner = new Scanner(store, send);
    await scanner.load(link);
    return scanner;
  };
  const first = await open(firstLink);
  await first.readTerms();
  await first.prepare();
  node.answer = () => {};
  return { scanner: await open(), open, node, store, writes };
}

export const working = (conflict) => (path, body) => [
  200,
  path.endsWith("/offline") ? { scans: body.scans.map(() => ({ conflict })) } : TERMS,
];

export async function verdict(scanner, shown) {
  const { reason = "admitted" } = await scanner.scan(
    typeof shown === "string" ? { code: shown } : shown,
    "in",
  );
  await scanner.syncing;
  return reason;
}

export const HOUR = 3_600_000;
export const SERIES_LINK = { series: "league", gate: "North", token: "league" };

/**
 * A phone at a series whose doors open after so many hours, for 12. A date can also be
 * `[opens, admitsUntil, closes]`. Only the list of date n has ticket 10 + n. `at` sets the hour.
 * `old(date)` gives more fields for that ticket.
 */
export async function seriesPhone(context, hours, old = undefined) {
  const start = Date.now();
  const time = (hour) => new Date(start + hour * HOUR).toISOString();
  const dates = hours.map((hour, at) => {
    const [opens, until = opens + 12, closes = until] = [hour].flat();
    return {
      event: id("evt", at + 1),
      name: `Match ${at + 1}`,
      starts_at: time(opens + 1),
      doors_open_at: time(opens),
      admits_until: time(until),
      doors_close_at: time(closes),
    };
  });
  const paths = [];
  const online = (path, body) => {
    paths.push(path);
    if (body) return working()(path, body);
    const date = dates.find(({ event }) => path.includes(event));
    if (!date) return [200, { dates }];
    if (path.endsWith("/ticket"))
      return [200, { data: [...LIST, listed(11 + dates.indexOf(date), old?.(date))] }];
    const entry = { reentry: "none", ...date };
    return [200, { ...TERMS, event: date.event, entry, has_old_codes: Boolean(old) }];
  };
  const { mock } = context.mock.method(Date, "now", () => start);
  const at = (hour) => mock.mockImplementation(() => start + hour * HOUR);
  const asked = (end) =>
    paths.filter((path) => path.endsWith(end)).map((path) => Number(/\d+/.exec(path)));
  return { ...(await offlinePhone(online, SERIES_LINK)), online, at, asked };
}
