//! The second layer: events, sales, orders and tickets as several areas read them. It writes no
//! command, and uses only `base`.

pub mod calendar;
pub mod events;
pub mod payable;
pub mod records;
pub mod sale_dates;
pub mod sales;
pub mod tickets;

use std::sync::Arc;

use crate::payments::PaymentProvider;

pub struct State {
    /// Only for the amounts that it accepts. Calls to it belong to `payments`.
    provider: Arc<dyn PaymentProvider>,
}

impl State {
    pub fn new(provider: Arc<dyn PaymentProvider>) -> Self {
        Self { provider }
    }
}
