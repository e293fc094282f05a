//! The second layer: events, sales, orders and tickets as several areas read them. It writes no
//! command, and uses only `base`.

mod brand;
mod bundles;
pub mod calendar;
pub mod events;
mod order_tickets;
pub mod payable;
pub mod price_warnings;
mod questions;
pub mod records;
pub mod reservation_links;
pub mod sale_dates;
pub mod sales;
pub mod tickets;

use std::sync::Arc;

use parking_lot::RwLock;

use crate::payments::PaymentProvider;

pub struct State {
    /// Only for the amounts that it accepts. Calls to it belong to `payments`.
    provider: Arc<dyn PaymentProvider>,
    brand: RwLock<brand::CachedBrand>,
}

impl State {
    pub fn new(provider: Arc<dyn PaymentProvider>) -> Self {
        Self { provider, brand: RwLock::default() }
    }
}
