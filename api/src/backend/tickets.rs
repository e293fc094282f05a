//! Tickets, transfers, gates and scans.

pub mod my_tickets;
pub mod scan;
pub mod transfer;
pub mod types;
