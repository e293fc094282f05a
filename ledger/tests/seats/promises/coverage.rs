//! Every kind of command must succeed in some history, so a new one needs a place in the generator.

use std::collections::BTreeSet;
use std::fmt::Debug;

use boxoffice_ledger::command::{
    ArchiveCommand, PaymentCommand, QueueCommand, ReservationAction, SeatCommand,
};
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::PriceCause;
use boxoffice_ledger::model::promos::PromoAction;
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::seats::EventSale;
use strum::VariantNames;

/// Kinds of commands, such as `PaymentCommand::Refund`.
pub type Coverage = BTreeSet<String>;

/// An enum, its variants that are never played, and the reason.
const LEFT_OUT: [(&str, &str, &str); 3] = [
    (
        "QueueCommand",
        "Join Close Draw Enter Admit Restored Watch Void",
        "a queue decides only who may hold: see queue_random.rs",
    ),
    ("TicketAction", "Decline EraseReasons", "only the erasure of an account sends it"),
    ("ArchiveCommand", "Fence", "only a new replica causes it, and it changes no event"),
];

pub fn kinds_of(command: &SeatCommand) -> Vec<String> {
    let mut kinds = match command {
        SeatCommand::Audited(audited) => kinds_of(&audited.command),
        SeatCommand::Payment(command) => vec![kind(command)],
        SeatCommand::Queue(command) => vec![kind(command)],
        SeatCommand::Archive(command) => vec![kind(command)],
        SeatCommand::Ticket { action, .. } => vec![kind(action)],
        SeatCommand::Promo { action, .. } => vec![kind(action)],
        SeatCommand::Reservation { action, .. } => vec![kind(action)],
        _ => Vec::new(),
    };
    kinds.push(kind(command));
    kinds
}

/// Why the price of the seats has changed in between.
pub fn price_causes_of(before: &EventSale, after: &EventSale) -> Vec<String> {
    let version = before.price_versions().first().copied().unwrap_or(0);
    let changes = after.price_changes(LevelIndex(0), version, usize::MAX);
    changes.iter().map(|change| kind(&change.cause)).collect()
}

pub fn check(mut covered: Coverage) {
    for (name, variants, reason) in LEFT_OUT {
        for variant in variants.split(' ') {
            assert!(
                covered.insert(format!("{name}::{variant}")),
                "{variant} is played, although {reason}"
            );
        }
    }
    let mut missing = [
        all::<SeatCommand>(),
        all::<PaymentCommand>(),
        all::<QueueCommand>(),
        all::<ArchiveCommand>(),
        all::<TicketAction>(),
        all::<PromoAction>(),
        all::<ReservationAction>(),
        ["Scarcity", "TierExhausted", "TierEnded", "Rescheduled"]
            .map(qualified::<PriceCause>)
            .to_vec(),
    ]
    .concat();
    missing.retain(|kind| !covered.contains(kind));
    assert!(missing.is_empty(), "{missing:?} never succeeded: generate them, or give a reason");
}

fn all<T: VariantNames>() -> Vec<String> {
    T::VARIANTS.iter().copied().map(qualified::<T>).collect()
}

fn kind<T: Debug>(command: &T) -> String {
    qualified::<T>(format!("{command:?}").split([' ', '(']).next().unwrap())
}

fn qualified<T>(variant: &str) -> String {
    format!("{}::{variant}", std::any::type_name::<T>().rsplit("::").next().unwrap())
}
