//! Tests of the seat ledger from outside: text tables of all transitions and refusals, and
//! properties under random commands.
#![allow(clippy::unwrap_used)]

mod archive;
mod blocks_random;
mod bundles_random;
mod dates;
mod fees;
mod hostile;
mod house;
mod imports;
mod money;
mod oracle;
mod price;
mod price_random;
mod promises;
mod promo;
mod promo_random;
mod queue;
mod queue_random;
mod random;
mod render;
mod retries;
mod revenue;
mod rounds;
mod script;
mod staff;
mod staff_random;
mod tables;
mod terms;
mod waitlist;
