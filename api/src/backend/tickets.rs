//! Tickets, transfers, gates and scans.

pub mod my_tickets;
pub mod scan;
pub mod seat_change;
pub mod transfer;
pub mod types;
