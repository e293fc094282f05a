//! Tickets, transfers and scans.

mod gates;
mod my_tickets;
mod names;
pub mod scan;
mod wallet;
