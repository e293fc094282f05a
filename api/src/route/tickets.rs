//! Routes of tickets, transfers, gates and scans.

mod all_dates;
pub mod code_check;
pub mod door_list;
pub mod gates;
pub mod my_tickets;
pub mod records;
pub mod scan;
pub mod transfer;
