//! Tickets, transfers and scans.

mod my_tickets;
pub mod scan;
