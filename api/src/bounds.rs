//! Limits of requests that the ledger does not check. The others are in `boxoffice_ledger::limits`.

use boxoffice_ledger::limits::HOLD_TTL_RANGE;

/// Longest search query, in characters.
pub const SEARCH_CHARS_MAX: usize = 256;
/// Most suggestions in one answer.
pub const SUGGESTIONS_MAX: usize = 20;
/// Most events in one request for availability.
pub const AVAILABILITY_MAX: usize = 1_000;
/// Most changes in a page.
pub const CHANGES_MAX: usize = 1_000;
/// Most log entries in a page.
pub const ENTRIES_MAX: usize = 1_000;
/// Shortest lifetime of a hold, in seconds, unless the configuration has another one.
pub const HOLD_TTL_S_MIN: u64 = 120;
/// Longest lifetime of a hold, in seconds.
pub const HOLD_TTL_S_MAX: u64 = HOLD_TTL_RANGE.1.0 / 1000;
/// Highest limit of tickets per buyer that an event can have.
pub const PER_USER_MAX: u32 = 100_000;
/// Highest number of expired holds that an event can allow before a buyer has to wait.
pub const LAPSES_MAX: u32 = 100_000;
/// Earliest deadline for refunds that an event can have, in hours before its start: one leap year.
pub const HOURS_BEFORE_MAX: u64 = 8784;
/// Most tickets in one refund.
pub const REFUND_TICKETS_MAX: usize = 50;
/// Longest correction that can be proposed to the owner of a venue, in bytes.
pub const CORRECTION_BYTES_MAX: usize = 2_000;
