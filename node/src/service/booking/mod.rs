//! Holds, sales at the box office, prices, promo codes and waiting lists.

mod box_office;
pub mod hold;
mod prices;
pub mod prices_worker;
mod promos;
mod sale;
mod seat_map_history;
mod waitlist;
