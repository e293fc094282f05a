//! Holds, seat maps, prices, promo codes and waiting lists.

mod book_seat;
mod box_office;
mod demand;
mod hold_expiry;
mod idempotent_retry;
mod large_orders;
pub mod moving_in;
mod no_double_booking;
mod presale;
pub mod prices;
mod promos;
pub mod reservation_links;
mod sale_times;
mod seat_map;
mod sold_out;
mod waitlist;
