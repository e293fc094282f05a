//! Tests of the routes in `route/booking`.

mod prices;
mod promos;
mod waitlist;
