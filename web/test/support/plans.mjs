// Seating plans and a scripted server, for the tests of the map and the checkout.

import { ApiError } from "../../src/shared/api.js";
import { SeatModel } from "../../src/shared/map/model.js";
import { SeatStates } from "../../src/shared/map/state.js";

/** The model of a layout whose seats have absolute positions. */
export function modelOf(layout) {
  let last = [0, 0];
  const relative = ([name, level, x, y, kind]) => {
    const seat = [name, level, x - last[0], y - last[1], kind];
    last = [x, y];
    return seat;
  };
  const sections = layout.sections.map(({ name, rows }) => ({
    name,
    rows: rows.map((row) => ({ ...row, seats: row.seats.map(relative) })),
  }));
  return new SeatModel({ ...layout, sections });
}

/**
 * A hall from one text per row: `.` is free, `x` sold, `W` a wheelchair space, `C` a companion
 * seat, `R` a restricted view, and `1` a free seat of the second price level. `_` is an aisle. The
 * stage is in front of the middle of the first row.
 */
export function hall(...rows) {
  const kinds = { W: "accessible", C: "companion", R: "restricted" };
  const row = (text, at) => ({
    name: `${at + 1}`,
    seats: [...text.replaceAll("_", "")].map((sign, seat) => [
      `${seat + 1}`,
      +(sign === "1"),
      seat * 20,
      at * 20,
      kinds[sign],
    ]),
    aisles: [...text.matchAll(/_/g)].map(({ index }, before) => index - before),
  });
  const model = modelOf({
    levels: [{ name: "I" }, { name: "II" }],
    sections: [{ name: "A", rows: rows.map(row) }],
    areas: [{ name: "Floor", capacity: 10, level: 1, x: 0, y: 400 }],
    focal: [(rows[0].length - 1) * 10, -100],
  });
  const seats = new SeatStates(model.section, 1);
  seats.replace(
    Uint8Array.from(rows.join("").replaceAll("_", ""), (sign) => (sign === "x" ? 2 : 0)),
    1,
  );
  return { model, seats, states: seats.states };
}

export const problem = (status, code, extra = {}) =>
  Object.assign(new ApiError(code), {
    status,
    code,
    problem: extra,
    unknown: status === 504 || status === 0,
  });

export const euros = (amount) => ({ amount, currency: "EUR" });

export const held = (state = "active") => ({
  id: "hld_1",
  state,
  seats: [{ index: 2 }, { index: 3 }],
  total: euros(200),
  expires_at: "2030-01-01T00:00:00Z",
});

/** An API with scripted responses, and a store. Errors are thrown. */
export function scripted(...answers) {
  const calls = [];
  const answer = async (method, path, body, key, pass) => {
    calls.push({ method, path, body, key, pass });
    const next = answers.shift();
    if (next instanceof Error) throw next;
    return next;
  };
  const api = {
    get: (path) => answer("GET", path),
    post: (path, body, { key, pass }) => answer("POST", path, body, key, pass),
    request: (method, path, { body, key } = {}) => answer(method, path, body, key),
    sleep: async () => {},
    now: () => Date.parse("2030-01-01T00:00:01Z"),
  };
  const kept = new Map();
  const store = {
    getItem: (key) => kept.get(key) ?? null,
    setItem: (key, value) => kept.set(key, value),
    removeItem: (key) => kept.delete(key),
  };
  return { api, calls, kept, store };
}
