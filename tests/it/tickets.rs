//! Tickets, transfers and scans.

mod gates;
mod my_tickets;
pub mod scan;
mod wallet;
