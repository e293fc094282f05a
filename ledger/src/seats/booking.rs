//! Which seats a buyer gets, and at which price: holds and their limits, prices, promo codes, and
//! the waiting list.

pub mod address_limits;
pub mod allocation;
mod best_available;
mod blocks;
pub mod code_access;
mod copy;
mod corrections;
mod demand;
pub mod free_seats;
pub mod hold;
pub mod lifecycle;
pub mod persons;
mod presale;
mod price_dates;
pub mod prices;
mod promo_codes;
pub mod promos;
mod reprice;
pub mod reservations;
mod rules;
mod sale;
pub mod sale_round;
pub mod seating_index;
mod tier_counts;
pub mod typed_prices;
pub mod waitlist;
