// The node's rules for time zones. A browser's own may be older or newer, and would show another
// time than the ticket. This file is only a stand-in for tests and types: the node serves the real
// one in its place (api/src/pages/assets.rs).

/** When the first period of each zone begins, in milliseconds since the epoch. */
export const SINCE = 0;

/**
 * Consecutive periods, each with its length and its offset from UTC in minutes, and the zones that
 * have them, in lower case.
 * @type {[periods: [length: number, offset: number][], names: string[]][]}
 */
export const ZONES = [];
