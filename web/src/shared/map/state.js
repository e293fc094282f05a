// The kinds of seats, and their states: free, held, sold or not for sale. Decodes the packed format
// and applies deltas. Pure.

/** The kinds of seats, by number. */
export const KINDS = ["standard", "accessible", "companion", "restricted"];
export const STANDARD = 0;
export const ACCESSIBLE = 1;
export const COMPANION = 2;
export const RESTRICTED = 3;

/** Whether a seat is neither a wheelchair space nor a companion seat. */
export const isOrdinaryKind = (/** @type {number} */ kind) =>
  kind !== ACCESSIBLE && kind !== COMPANION;

export const FREE = 0;
export const HELD = 1;
export const SOLD = 2;
export const BLOCKED = 3;

const STATE_NUMBERS = /** @type {Record<string, number>} */ ({
  free: FREE,
  available: FREE,
  held: HELD,
  pinned: HELD,
  paying: HELD,
  sold: SOLD,
  blocked: BLOCKED,
  killed: BLOCKED,
});

/**
 * A state as a number. The server sends numbers or names.
 * @param {number | string} state
 */
export const stateNumber = (state) =>
  typeof state === "number" ? state & 3 : (STATE_NUMBERS[state] ?? BLOCKED);

/**
 * Decodes two bits per seat, lowest bits first.
 * @param {string} packed base64 (standard or URL alphabet)
 * @param {number} seats number of seats
 * @returns {Uint8Array} one state per seat
 */
export function decodeStates(packed, seats) {
  const bytes = atob(packed.replaceAll("-", "+").replaceAll("_", "/"));
  if (bytes.length * 4 < seats)
    throw new RangeError(`${bytes.length} bytes cannot hold ${seats} seats`);
  const states = new Uint8Array(seats);
  for (let seat = 0; seat < seats; seat++)
    states[seat] = (bytes.charCodeAt(seat >> 2) >> ((seat & 3) * 2)) & 3;
  return states;
}

/** The states of an event's seats, and the number of free seats in each section. */
export class SeatStates {
  /**
   * @param {Uint16Array} sectionOf section number of each seat
   * @param {number} sections number of sections
   * @param {(seat: number, state: number) => number} [adjust] turns a public state into the user's
   */
  constructor(sectionOf, sections, adjust) {
    this.adjust = adjust;
    this.sectionOf = sectionOf;
    this.states = new Uint8Array(sectionOf.length).fill(BLOCKED);
    /** The states before `adjust`. */
    this.public = this.states.slice();
    this.free = new Int32Array(sections);
    /** Revision of the event's group that this reflects. */
    this.rev = 0;
  }

  /**
   * Replaces all states.
   * @param {Uint8Array} states
   * @param {number} rev
   * @returns {number[]} the seats whose state changed
   */
  replace(states, rev) {
    /** @type {number[]} */
    const changed = [];
    const size = Math.min(states.length, this.states.length);
    for (let seat = 0; seat < size; seat++) {
      if (this.set(seat, states[seat])) changed.push(seat);
    }
    this.rev = rev;
    return changed;
  }

  /**
   * Applies a delta's changes.
   * @param {[number, number | string][]} set pairs of seat and state
   * @param {number} [rev] the revision after the delta; by default it does not change
   * @returns {number[]} the seats whose state changed
   */
  apply(set, rev) {
    /** @type {number[]} */
    const changed = [];
    for (const [seat, state] of set) {
      if (seat >= 0 && seat < this.states.length && this.set(seat, stateNumber(state)))
        changed.push(seat);
    }
    if (rev !== undefined) this.rev = rev;
    return changed;
  }

  /**
   * @param {number} seat
   * @param {number} state
   * @returns {boolean} whether the state changed
   */
  set(seat, state) {
    this.public[seat] = state;
    if (this.adjust) state = this.adjust(seat, state);
    const before = this.states[seat];
    if (before === state) return false;
    if (before === FREE) this.free[this.sectionOf[seat]]--;
    if (state === FREE) this.free[this.sectionOf[seat]]++;
    this.states[seat] = state;
    return true;
  }

  /**
   * Whether a seat is free that is neither a wheelchair space nor a companion seat.
   * @param {ArrayLike<number>} kinds by seat
   */
  hasOrdinary(kinds) {
    const { states } = this;
    for (let seat = states.indexOf(FREE); seat >= 0; seat = states.indexOf(FREE, seat + 1)) {
      if (isOrdinaryKind(kinds[seat])) return true;
    }
    return false;
  }
}
