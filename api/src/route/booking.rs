//! Routes of holds, seat maps, prices, promo codes and waiting lists.

pub mod allocation;
pub mod code;
pub mod hold;
pub mod member_links;
pub mod off_sale;
pub mod order_import;
pub mod price_policy;
pub mod prices;
pub mod promos;
pub mod renewals;
pub mod reservations;
pub(super) mod resolve;
pub mod sale;
pub mod seat_change;
pub mod seat_map;
pub mod subscriber_list;
pub mod waitlist;
pub mod watch_socket;
pub mod watch_stream;
