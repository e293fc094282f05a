//! Limits of user input: lengths of texts, number of items in one command, highest price. The
//! ledger enforces them. The API imports them for its schemas and rejects invalid input before it
//! is proposed to a log.

use core::ops::RangeInclusive;

use crate::time::Millis;

/// The longest name of an event, a venue or a performer, in characters.
pub const NAME_CHARS_MAX: usize = 200;

/// The longest name of a person, in characters.
pub const PERSON_NAME_CHARS_MAX: usize = 120;

/// The longest e-mail address, in bytes.
pub const EMAIL_BYTES_MAX: usize = 254;

/// The longest city, genre or category, in characters.
pub const LABEL_CHARS_MAX: usize = 120;

/// The longest key of a series, in characters.
pub const SERIES_CHARS_MAX: usize = 64;

/// The longest description of an event, in characters.
pub const DESCRIPTION_CHARS_MAX: usize = 8_000;
/// The longest announcement of an event, in characters. It must fit on a ticket.
pub const ANNOUNCEMENT_CHARS_MAX: usize = 500;

/// The longest address of a venue, in characters.
pub const STREET_ADDRESS_CHARS_MAX: usize = 300;

/// The highest minimum age of an event, in years.
pub const MIN_AGE_MAX: u8 = 99;

/// The longest name of a time zone, in bytes.
pub const TIME_ZONE_BYTES_MAX: usize = 64;

/// The longest reason for a change of prices, a blocked seat or a refund, in characters.
pub const REASON_CHARS_MAX: usize = 255;

/// The longest duration of an event.
pub const EVENT_DURATION_MAX: Millis = Millis::from_mins(366 * 24 * 60);

/// The most performers of an event.
pub const PERFORMERS_MAX: usize = 32;

/// The most images of an event.
pub const IMAGES_MAX: usize = 8;

/// The highest price of one ticket, in minor units. The sum over a full venue still fits into 64
/// bits.
pub const PRICE_MAX: u64 = 1_000_000_000_000;

/// The shortest and the longest TTL of a hold. The API accepts no less than `limits.hold_ttl_min_s`
/// of the configuration.
pub const HOLD_TTL_RANGE: RangeInclusive<Millis> = Millis::from_secs(1)..=Millis::from_mins(30);

/// The most seats and area places in one hold that a buyer chooses.
pub const HOLD_ITEMS_MAX: u32 = 50;

/// The most tickets of one order, which only a hold at the box office or of a reservation can have.
pub const ORDER_TICKETS_MAX: u32 = 200;

/// The most seats that one command blocks or allocates.
pub const BLOCK_SEATS_MAX: usize = 10_000;

/// The fewest and the most dates of a bundle.
pub const BUNDLE_DATES_RANGE: RangeInclusive<usize> = 2..=40;

/// The most bundles of one date, including drafts and cancelled ones. A change of the date updates
/// them all in one entry.
pub const DATE_BUNDLES_MAX: usize = 32;

/// The most numbered seats of a bundle. A date lends them in one command.
pub const BUNDLE_SEATS_MAX: usize = 60_000;

/// The most tickets that a bundle sends to a date in one command.
pub const ISSUE_TICKETS_MAX: usize = ORDER_TICKETS_MAX as usize;

/// The most open reservations of an event under a caller's name. Renewals do not count.
pub const RESERVATIONS_MAX: usize = 2_000;

/// The most tickets of an earlier bundle that one command renews, and the most reservations that
/// one extends or expires.
pub const RENEWALS_MAX: usize = 500;

/// The most ranges of blocked seats in the copy of an event, which must fit into one command.
pub const BLOCKED_RANGES_MAX: usize = 2_000;

/// The longest payment method token, and the longest reference of the payment provider, in bytes.
pub const PAYMENT_METHOD_BYTES_MAX: usize = 255;

/// The longest decline code of the payment provider, in bytes.
pub const PAYMENT_CODE_BYTES_MAX: usize = 64;

/// The longest URL of a bank's confirmation page (3-D Secure), in bytes.
pub const PAYMENT_URL_BYTES_MAX: usize = 2048;

/// Most orders that one command refunds.
pub const REFUND_ORDERS_MAX: usize = 200;

/// Most refunds that one command reports.
pub const REPORTS_MAX: usize = 50;

/// The most people who join a queue in one command.
pub const QUEUE_JOINS_MAX: usize = 3_000;

/// The most people in one queue.
pub const QUEUE_PEOPLE_MAX: u64 = 1 << 30;

/// The shortest and the longest session of a person whose turn has come in a queue. The shortest
/// are for simulated sales.
pub const QUEUE_SESSION_RANGE: RangeInclusive<Millis> =
    Millis::from_secs(10)..=Millis::from_mins(60);

/// The longest time in which all pages ask for their turn once after the opening.
pub const QUEUE_SPREAD_MAX: Millis = Millis::from_mins(10);

/// The longest time for which seats can be held for a buyer on a waiting list.
pub const OFFER_TTL_MAX: Millis = Millis::from_mins(7 * 24 * 60);

/// The most people whose places in a queue one command voids.
pub const QUEUE_VOIDS_MAX: usize = 500;
