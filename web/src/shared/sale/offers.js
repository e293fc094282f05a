// Finds good seats for a party, and applies the seat rules of `ledger/src/seats/booking/rules.rs`
// before the server does. `ledger/tests/tables/seat_rules.txt` tests both. Pure functions.

import { ACCESSIBLE, COMPANION, FREE, isOrdinaryKind, RESTRICTED } from "../map/state.js";

const OFFERS_MAX = 6;
/** More than the distances of a whole party from the stage add up to. */
const LAST_RESORT_COST = 2 ** 40;

/**
 * @typedef {import("../map/model.js").SeatModel} SeatModel
 * @typedef {{seats: number[], level: number, cost: number}} Offer Adjacent seats. `level` is that
 *   of the most expensive one.
 * @typedef {object} Wish
 * @property {number} quantity
 * @property {number} maxPrice highest price of a seat, in minor units
 * @property {boolean} accessible whether to offer wheelchair spaces and companion
 *   seats, and no others
 * @property {number} [seed] varies the choice among similar rows, so that a crowd does not
 *   ask for the same seats
 * @property {(seats: number[]) => boolean} [accepts] a further test that each offer must pass
 */

/**
 * @param {SeatModel} model
 * @param {number} seat
 */
export const isOrdinary = (model, seat) => isOrdinaryKind(model.kind[seat]);

/**
 * The runs of adjacent seats in a row that pass a test, as `[first, end)`.
 * @param {SeatModel} model
 * @param {import("../map/model.js").Row} row
 * @param {(seat: number) => boolean} passes
 */
function* runsOf(model, { first, count }, passes) {
  for (let begin = first; begin < first + count; begin++) {
    if (!passes(begin)) continue;
    let end = begin + 1;
    while (model.joined[end] && passes(end)) end++;
    yield [begin, end];
    begin = end - 1;
  }
}

/**
 * The single seats that a selection would leave. A run with only one seat more than is taken from
 * it always leaves one, and does not count.
 * @param {SeatModel} model
 * @param {Uint8Array} states
 * @param {Set<number>} chosen
 */
export function orphans(model, states, chosen) {
  const alone = [];
  for (const row of new Set([...chosen].map((seat) => model.row[seat]))) {
    for (const [begin, end] of runsOf(
      model,
      model.rows[row],
      (seat) => states[seat] === FREE && isOrdinary(model, seat),
    )) {
      const taken = [...chosen].filter((seat) => seat >= begin && seat < end).sort((a, b) => a - b);
      if (taken.length === 0 || end - begin <= taken.length + 1) continue;
      let edge = begin;
      for (const seat of [...taken, end]) {
        if (seat - edge === 1) alone.push(edge);
        edge = seat + 1;
      }
    }
  }
  return alone.sort((a, b) => a - b);
}

/**
 * The free wheelchair spaces that a selection would leave without a companion seat.
 * @param {SeatModel} model
 * @param {Uint8Array} states
 * @param {Set<number>} chosen
 */
export function withoutCompanion(model, states, chosen) {
  const beside = (/** @type {number} */ seat, /** @type {number} */ kind) =>
    [seat - 1, seat + 1].filter(
      (other) => model.joined[Math.max(seat, other)] && model.kind[other] === kind,
    );
  const stays = (/** @type {number} */ seat) => states[seat] === FREE && !chosen.has(seat);
  const alone = [...chosen]
    .filter((seat) => model.kind[seat] === COMPANION)
    .map((seat) => beside(seat, ACCESSIBLE))
    .filter((spaces) => !spaces.some((space) => chosen.has(space)))
    .flatMap((spaces) =>
      spaces.filter((space) => stays(space) && !beside(space, COMPANION).some(stays)),
    );
  return [...new Set(alone)].sort((a, b) => a - b);
}

/**
 * The best seats of each price level, then of other sections, then of other rows; each nearest to
 * the stage first. None breaks a seat rule.
 * @param {SeatModel} model
 * @param {Uint8Array} states
 * @param {number[]} amounts prices by level
 * @param {Wish} wish
 * @returns {Offer[]}
 */
export function findOffers(model, states, amounts, wish) {
  const all = model.rows
    .flatMap((row) => bestInRow(model, states, amounts, wish, row))
    .sort((a, b) => a.cost - b.cost);
  /** @type {Offer[]} */
  const offers = [];
  /** @type {((offer: Offer) => number)[]} */
  const traits = [
    ({ level }) => amounts[level],
    ({ seats }) => model.section[seats[0]],
    ({ seats }) => model.row[seats[0]],
  ];
  const cheapest = all.reduce(
    (kept, one) => (amounts[one.level] < amounts[kept.level] ? one : kept),
    all[0],
  );
  for (const trait of traits) {
    const seen = new Set(offers.map(trait));
    for (const offer of all) {
      if (seen.has(trait(offer))) continue;
      seen.add(trait(offer));
      offers.push(offer);
    }
  }
  // The cheapest seats are always among the offers.
  return offers.indexOf(cheapest) < OFFERS_MAX
    ? offers.slice(0, OFFERS_MAX)
    : [...offers.slice(0, OFFERS_MAX - 1), cheapest];
}

/**
 * The best block of each price level in a row.
 * @param {SeatModel} model
 * @param {Uint8Array} states
 * @param {number[]} amounts
 * @param {Wish} wish
 * @param {import("../map/model.js").Row} row
 */
function bestInRow(model, states, amounts, wish, row) {
  const { quantity, maxPrice, accessible, seed = 0, accepts } = wish;
  const focal = model.focal ?? { x: (model.box.x0 + model.box.x1) / 2, y: model.box.y0 };
  const luck = 1 + 0.3 * Math.abs(Math.sin(seed * (row.first + 1)));
  /** @type {Map<number, Offer>} */
  const best = new Map();
  for (const [begin, end] of runsOf(
    model,
    row,
    (seat) => states[seat] === FREE && isOrdinary(model, seat) !== accessible,
  )) {
    for (let first = begin; first + quantity <= end; first++) {
      const leavesSingle = first - begin === 1 || end - first - quantity === 1;
      if (!accessible && leavesSingle && end - begin !== quantity + 1) continue;
      let level = model.level[first];
      let cost = 0;
      for (let seat = first; seat < first + quantity; seat++) {
        if (amounts[model.level[seat]] > amounts[level]) level = model.level[seat];
        cost += luck * Math.sqrt((model.x[seat] - focal.x) ** 2 + (model.y[seat] - focal.y) ** 2);
        // A restricted view is worse than any distance, and a party takes as few
        // wheelchair spaces as it can.
        if (model.kind[seat] === RESTRICTED || model.kind[seat] === ACCESSIBLE)
          cost += LAST_RESORT_COST;
      }
      if (amounts[level] > maxPrice || cost >= (best.get(level)?.cost ?? Infinity)) continue;
      const seats = Array.from({ length: quantity }, (_, at) => first + at);
      if (accepts && !accepts(seats)) continue;
      const hasSpace = seats.some((seat) => model.kind[seat] === ACCESSIBLE);
      if (accessible && (!hasSpace || withoutCompanion(model, states, new Set(seats)).length > 0))
        continue;
      best.set(level, { seats, level, cost });
    }
  }
  return [...best.values()];
}

/**
 * Updates a list of offers that the user is looking at. Offers that are still good
 * keep their position.
 * @param {Offer[]} shown
 * @param {() => Offer[]} find
 * @param {(offer: Offer) => boolean} isGood
 */
export function keepPositions(shown, find, isGood) {
  const kept = shown.filter(isGood);
  if (kept.length === OFFERS_MAX) return kept;
  const spare = find().filter(
    ({ seats }) => !kept.some((offer) => offer.seats.some((seat) => seats.includes(seat))),
  );
  const replace = (/** @type {Offer} */ lost) =>
    spare.splice(
      Math.max(
        0,
        spare.findIndex(({ level }) => level === lost.level),
      ),
      1,
    );
  return [
    ...shown.flatMap((offer) => (kept.includes(offer) ? [offer] : replace(offer))),
    ...spare,
  ].slice(0, OFFERS_MAX);
}
