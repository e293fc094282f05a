//! Holds, seat maps, prices, promo codes and waiting lists.

pub mod hold;
pub mod moving_in;
pub mod prices;
pub mod promos;
pub mod sale;
pub mod seat_map;
pub mod waitlist;
