//! Every kind of command must succeed in some history, so a new one needs a place in the generator.

use std::collections::BTreeSet;
use std::fmt::Debug;

use boxoffice_ledger::command::{
    ArchiveCommand, BundleAction, ImportAction, PaymentCommand, QueueCommand, ReservationAction,
    SeatCommand,
};
use boxoffice_ledger::model::orders::{DisputeState, Order, Refund};
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::PriceCause;
use boxoffice_ledger::model::promos::PromoAction;
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::SaleState;
use strum::VariantNames;

use super::checks::Step;

/// Kinds of commands, such as `PaymentCommand::Refund`.
pub type Coverage = BTreeSet<String>;

/// An enum, its variants that are never played, and the reason.
const LEFT_OUT: [(&str, &str, &str); 5] = [
    (
        "QueueCommand",
        "Join Close Draw Enter Admit Restored Watch Void",
        "a queue decides only who may hold: see queue_random.rs",
    ),
    ("TicketAction", "Decline EraseReasons", "only the erasure of an account sends it"),
    ("ImportAction", "Keys", "no rule reads them: the node checks the signatures"),
    ("ImportAction", "Choices", "no rule reads them: they only explain the next file"),
    ("ArchiveCommand", "Fence", "only a new replica causes it, and it changes no event"),
];

/// Where bundles, reservations, debts, upgrades, imports and fees must meet other features.
/// See [`situations_of`].
const SITUATIONS: [&str; 52] = [
    "SeatCommand::Confirm at a bundle",
    "SeatCommand::SetTypes at a bundle",
    "PaymentCommand::SellInPerson at a bundle",
    "ReservationAction::Create at a bundle",
    "QueueCommand::JoinWaitlist at a bundle",
    "ArchiveCommand::Recall at a bundle",
    "PaymentCommand::Refund voids a bundle",
    "PaymentCommand::RefundNext voids a bundle",
    "PaymentCommand::RefundsReported voids a bundle",
    "PaymentCommand::CaptureFailed voids a bundle",
    "PaymentCommand::Dispute voids a bundle",
    "PaymentCommand::RefundNext returns a date",
    "PaymentCommand::RefundNext owes a date",
    "PaymentCommand::RefundNext leaves a cancelled bundle a ticket",
    "PaymentCommand::Refund returns a date",
    "PaymentCommand::Refund returns a date for less",
    "PaymentCommand::RefundsReported returns a date",
    "PaymentCommand::RefundsReported shrinks an unsent return",
    "PaymentCommand::Dispute forfeits a played date",
    "PaymentCommand::Dispute owes what the bank does not keep",
    "BundleAction::GiveBack shrinks a bundle",
    "SeatCommand::SetCapacity shrinks a bundle",
    "TicketAction::ChangeSeats moves a subscriber",
    "TicketAction::ChangeSeats blocks a subscriber's seat",
    "SeatCommand::Hold replaces the hold of a link",
    "SeatCommand::Confirm sells a reservation",
    "SeatCommand::Confirm sells a renewal",
    "SeatCommand::ExpireReservations releases a reservation",
    "PaymentCommand::RefundNext voids a date's ticket",
    "BundleAction::Issue voids a date's ticket",
    "BundleAction::Issue voids a friend's ticket",
    "SeatCommand::Confirm beside a bundle",
    "SeatCommand::Raise replaces demand",
    "PaymentCommand::RefundRefused ends a try",
    "PaymentCommand::RefundsReported ends a try",
    "PaymentCommand::RefundsReported settles a waiting refund",
    "PaymentCommand::RefundsReported doubles a held refund",
    "PaymentCommand::Dispute withholds a debt",
    "PaymentCommand::Dispute leaves a small rest",
    "ImportAction::Orders beside a bundle",
    "ImportAction::Orders releases a reservation",
    "ImportAction::Orders voids an imported ticket",
    "ImportAction::Orders changes an imported ticket",
    "TicketAction::ChangeSeats changes an imported ticket",
    "PaymentCommand::Refund voids an imported ticket",
    "PaymentCommand::Refund gives back a fee",
    "PaymentCommand::RefundNext gives back a fee",
    "PaymentCommand::Dispute gives back a fee",
    "PaymentCommand::Dispute earns a fee again",
    "PaymentCommand::RefundsReported earns a fee again",
    "PaymentCommand::Dispute has several causes",
    "PaymentCommand::RefundsReported has several causes",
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
        SeatCommand::Bundle { action, .. } => vec![kind(action)],
        SeatCommand::Import { action, .. } => vec![kind(action)],
        _ => Vec::new(),
    };
    kinds.push(kind(command));
    kinds
}

/// The kind of a command, with each thing that it did to a bundle, its tickets, a
/// reservation or a price by demand.
pub fn situations_of(step: &Step<'_>) -> Vec<String> {
    if matches!(step.outcome, None | Some(SeatOutcome::Rejected(_))) {
        return Vec::new();
    }
    let is_bundle = step.after.bundle().is_some();
    let mut effects = Vec::from_iter(is_bundle.then_some("at a bundle"));
    effects.extend((step.after.bundle_tickets() > 0).then_some("beside a bundle"));
    for (old, new) in step.changed_orders().filter(|(old, _)| is_bundle || old.bundle.is_some()) {
        let pairs = old.tickets().zip(new.tickets.iter());
        effects.extend(pairs.filter(|((_, was), is)| was.void != is.void).map(|((id, _), _)| {
            match step.before.holder_of(old, id) {
                _ if is_bundle => "voids a bundle",
                holder if holder == old.user => "voids a date's ticket",
                _ => "voids a friend's ticket",
            }
        }));
    }
    let policy = |sale: &EventSale| Some(sale.price_view(LevelIndex(0))?.policy.into_str());
    let policies = policy(step.before).zip(policy(step.after));
    effects.extend((policies == Some(("demand", "scarcity"))).then_some("replaces demand"));
    for (old, new) in step.changed_orders() {
        let mut refunds = old.refunds.iter().zip(&new.refunds);
        effects.extend(
            refunds.any(|(was, is)| was.try_number < is.try_number).then_some("ends a try"),
        );
        effects.extend((old.withheld() < new.withheld()).then_some("withholds a debt"));
        effects.extend(effects_on_debts(old, new));
    }
    for (old, new) in step.changed_orders().filter(|(old, _)| old.import.is_some()) {
        let changed = old.tickets.iter().zip(new.tickets.iter()).filter(|(was, is)| was != is);
        effects.extend(changed.map(|(_, is)| {
            if is.void { "voids an imported ticket" } else { "changes an imported ticket" }
        }));
    }
    effects.extend(effects_on_books(step));
    effects.extend(effects_on_parts(step));
    effects.extend(effects_on_places(step));
    effects.iter().map(|effect| format!("{} {effect}", kinds_of(step.command)[0])).collect()
}

fn effects_on_debts(old: &Order, new: &Order) -> impl Iterator<Item = &'static str> {
    let waiting = || old.refunds.iter().zip(&new.refunds).filter(|(was, _)| was.waits_for_funds());
    let added = &new.refunds[old.refunds.len()..];
    let is_doubled = |held: &Refund| added.iter().any(|one| one.amount == held.amount);
    let all = [
        (waiting().any(|(_, is)| is.reference.starts_with("re_x")), "settles a waiting refund"),
        (waiting().any(|(_, is)| is.is_at_provider() && is_doubled(is)), "doubles a held refund"),
        (new.disputed(DisputeState::Lost) * 100 == new.total * 99, "leaves a small rest"),
    ];
    all.into_iter().filter(|(is_so, _)| *is_so).map(|(_, effect)| effect)
}

fn effects_on_books(step: &Step<'_>) -> Vec<&'static str> {
    let mut all = Vec::new();
    for (old, new) in step.changed_orders() {
        let added = &new.adjustments[old.adjustments.len()..];
        all.extend([
            (new.takings().fee() < old.takings().fee(), "gives back a fee"),
            (new.takings().fee() > old.takings().fee(), "earns a fee again"),
            (added.iter().any(|one| one.cause != added[0].cause), "has several causes"),
        ]);
    }
    all.into_iter().filter(|(is_so, _)| *is_so).map(|(_, effect)| effect).collect()
}

fn effects_on_parts(step: &Step<'_>) -> Vec<&'static str> {
    let Some(terms) = step.after.bundle() else { return Vec::new() };
    let mut effects = Vec::new();
    for (old, new) in step.changed_orders() {
        let added = &new.refunds[old.refunds.len()..];
        let returned = added.iter().find_map(|one| Some((one, one.returned.as_deref()?)));
        if let Some((refund, returned)) = returned.filter(|(one, _)| one.amount > 0) {
            effects.push(match () {
                () if refund.owed > 0 => "owes a date",
                () if refund.amount < returned.value() => "returns a date for less",
                () => "returns a date",
            });
        }

        let is_left = step.after.state() == SaleState::Cancelled
            && new.has_valid_ticket()
            && returned.is_some_and(|(refund, _)| refund.reason.contains("bundle"));
        let is_shrunk =
            old.refunds.iter().zip(&new.refunds).any(|(was, is)| was.returned != is.returned);
        let listed = returned.map(|(_, one)| one.dates()).unwrap_or_default();
        let is_forfeited = !new.has_valid_ticket() && !(old.open_dates(terms) - listed).is_empty();
        let all = [
            (is_left, "leaves a cancelled bundle a ticket"),
            (is_shrunk, "shrinks an unsent return"),
            (is_forfeited, "forfeits a played date"),
            (new.owed() > old.owed(), "owes what the bank does not keep"),
        ];
        effects.extend(all.into_iter().filter(|(is_so, _)| *is_so).map(|(_, effect)| effect));
    }
    effects
}

fn effects_on_places(step: &Step<'_>) -> Vec<&'static str> {
    let capacity = |sale: &EventSale| sale.bundle_status().map(|status| status.capacity);
    let blocked = |sale: &EventSale| sale.current_terms().blocked;
    let is_moved = step.changed_orders().any(|(old, _)| old.bundle.is_some());
    let mut all = vec![
        (capacity(step.after) < capacity(step.before), "shrinks a bundle"),
        (is_moved, "moves a subscriber"),
        (is_moved && blocked(step.after) != blocked(step.before), "blocks a subscriber's seat"),
    ];
    for old in step.before.reservations() {
        let new = step.after.reservation(old.id);
        let hold = new.and_then(|new| new.hold);
        let is_sold = old.hold.is_some() && new.is_none_or(|new| new.places != old.places);
        all.extend([
            (old.hold.and(hold).is_some() && old.hold != hold, "replaces the hold of a link"),
            (is_sold, if old.buyer.is_some() { "sells a renewal" } else { "sells a reservation" }),
            (new.is_none(), "releases a reservation"),
        ]);
    }
    all.into_iter().filter(|(is_so, _)| *is_so).map(|(_, effect)| effect).collect()
}

/// Why the price of the seats has changed in between.
pub fn price_causes_of(before: &EventSale, after: &EventSale) -> Vec<String> {
    let version = before.price_versions().first().copied().unwrap_or(0);
    let changes = after.price_changes(LevelIndex(0), version, usize::MAX);
    changes.iter().map(|change| kind(&change.cause)).collect()
}

pub fn missing(mut covered: Coverage) -> Vec<String> {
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
        all::<BundleAction>(),
        all::<ImportAction>(),
        SITUATIONS.map(String::from).to_vec(),
        ["Scarcity", "TierExhausted", "TierEnded", "Rescheduled"]
            .map(qualified::<PriceCause>)
            .to_vec(),
    ]
    .concat();
    missing.retain(|kind| !covered.contains(kind));
    missing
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
