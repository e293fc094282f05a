//! Tickets, their delivery to accounts, transfers and scans.

mod all_dates;
mod gates;
pub mod my_tickets;
mod old_codes;
mod order_codes;
pub mod outbox_worker;
mod scan;
mod transfer;
