//! The feature level that each command needs. A new command, or an old one with a new field set, gets a line here.

use super::{AccountCommand, CatalogCommand, Delivery, Event, HoldBounds, SeatCommand};
use crate::level::{DURATIONS, ENDED_OFFERS, Level, QUEUES, REISSUES, SALE_ROUNDS};
use crate::tickets::TicketAction;

/// The lowest feature level of the catalog at which this command may be proposed.
pub(crate) fn needed_for_catalog(command: &CatalogCommand) -> Level {
    match command {
        CatalogCommand::Audited(asked) => needed_for_catalog(&asked.command),
        CatalogCommand::PutEvent { event: Event { duration: Some(_), .. }, .. } => DURATIONS,
        _ => Level::FIRST,
    }
}

/// The lowest feature level of a user group at which this command may be proposed.
pub(crate) fn needed_for_accounts(command: &AccountCommand) -> Level {
    match command {
        AccountCommand::Audited(asked) => needed_for_accounts(&asked.command),
        AccountCommand::Deliver { records } => records.iter().map(needed_for_delivery).max().unwrap_or(Level::FIRST),
        _ => Level::FIRST,
    }
}

fn needed_for_delivery(record: &Delivery) -> Level {
    match record {
        Delivery::SeatsHeld { is_revoked: Some(_), .. } => ENDED_OFFERS,
        Delivery::SeatsHeld { .. } => QUEUES,
        Delivery::Order(_) | Delivery::Ticket(_) => Level::FIRST,
    }
}

/// The lowest feature level of an event group at which this command may be proposed.
pub(crate) fn needed_for_seats(command: &SeatCommand) -> Level {
    match command {
        SeatCommand::Audited(asked) => needed_for_seats(&asked.command),
        SeatCommand::Hold { bounds: HoldBounds { sale_round: Some(_), .. }, .. } => SALE_ROUNDS,
        SeatCommand::Queue(_) => QUEUES,
        SeatCommand::Ticket { action: TicketAction::Reissue { .. }, .. } => REISSUES,
        #[cfg(feature = "next-level")]
        SeatCommand::Next(_) => crate::next_level::LEVEL,
        _ => Level::FIRST,
    }
}
