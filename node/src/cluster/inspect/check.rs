//! Invariants of the ledgers, within a group and between groups. Each function checks ledgers that
//! do not change meanwhile.
//!
//! `records` is the ledger's own check of everything in one group. The others verify the most
//! important guarantees independently, from the records alone: one ticket per seat, money that adds
//! up, and tickets of the user groups that match those of the event groups.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use boxoffice_api::backend::{Finding, GroupCheck};
use boxoffice_cluster_config::groups::{CATALOG, GroupCounts, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Delivery, OrderRecord};
use boxoffice_ledger::ids::{EventId, OrderId, TicketId, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::states::AttemptState;
use minicbor::{Decode, Encode};

use super::machines::Machines;

/// The ledger's own check of its records, including a recomputed digest.
pub fn records<M: Machine>(machine: &M) -> Finding {
    let mut finding =
        Finding::new("records", "all records are consistent, and their digest matches");
    finding.record(machine.check_invariants().err());
    finding
}

/// No two valid tickets are for the same seat.
pub fn tickets(ledger: &SeatLedger) -> Finding {
    let mut finding = Finding::new("tickets", "no seat has two valid tickets");
    for sale in ledger.events() {
        let mut taken = BTreeMap::new();
        for ticket in tickets_of(sale).filter(|ticket| !ticket.void) {
            let other = ticket.seat.and_then(|seat| taken.insert(seat, ticket.id));
            finding.record(other.map(|other| {
                format!("{} and {other} of {} are for the same seat", ticket.id, sale.id())
            }));
        }
    }
    finding
}

/// A confirmed order's total is what its tickets cost. At most that much was refunded, and it was
/// captured at most once.
pub fn money(ledger: &SeatLedger) -> Finding {
    let mut finding = Finding::new(
        "money",
        "the payment for an order matches the price of its tickets, and refunds do not exceed it",
    );
    for sale in ledger.events() {
        for order in orders(sale) {
            let Some(order) = sale.order(order).map(|view| view.order) else { continue };
            let cost: u128 = order.tickets().map(|(_, ticket)| u128::from(ticket.price)).sum();
            let captured = order
                .attempts
                .iter()
                .filter(|attempt| attempt.state == AttemptState::Captured)
                .count();
            let wrong = match () {
                () if order.is_confirmed() && cost != u128::from(order.total) => {
                    Some(format!("tickets cost {cost}, paid {}", order.total))
                }
                () if order.refunded > order.total => {
                    Some(format!("{} of {} refunded", order.refunded, order.total))
                }
                () if captured > 1 => Some(format!("captured {captured} times")),
                () => None,
            };
            finding.record(wrong.map(|wrong| format!("{} of {}: {wrong}", order.id, sale.id())));
        }
    }
    finding
}

/// What the owner of a ticket or an order must see.
#[derive(Clone, Debug, Encode, Decode)]
pub struct Expected {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    event: EventId,
    #[n(2)]
    record: Record,
    /// The epoch of the ticket, or the revision of the order.
    #[n(3)]
    version: u32,
    #[n(4)]
    is_in_outbox: bool,
}

#[derive(Clone, Copy, Debug, Encode, Decode)]
enum Record {
    #[n(0)]
    Ticket(#[n(0)] TicketId),
    #[n(1)]
    Order(#[n(0)] OrderId),
}

/// For each record that was compared, what is wrong with it.
pub type Compared = Vec<Option<String>>;

/// The invariant of [`compare_delivered`].
pub fn delivered() -> Finding {
    Finding::new(
        "delivery",
        "every ticket and order is visible to its owner or waiting for delivery",
    )
}

/// Every ticket and order of an event group.
pub fn expected(ledger: &SeatLedger) -> Vec<Expected> {
    let waiting = OutboxRecords::of(ledger);
    let mut all = Vec::new();
    for sale in ledger.events() {
        let event = sale.id();
        all.extend(tickets_of(sale).map(|TicketRecord { user, id, epoch, .. }| Expected {
            user,
            event,
            record: Record::Ticket(id),
            version: epoch,
            is_in_outbox: waiting.tickets.contains(&(user, id, epoch)),
        }));
        all.extend(sale.orders().filter(|order| !order.tickets.is_empty()).map(|order| {
            let is_in_outbox = waiting.orders.contains(&(order.user, order.id, order.revision));
            Expected {
                user: order.user,
                event,
                record: Record::Order(order.id),
                version: order.revision,
                is_in_outbox,
            }
        }));
    }
    all
}

/// Why a record is neither in its owner's group nor in the outbox. The ledger must be at least as
/// new as the record. `None` if the account is erased, and so has no records.
pub fn compare_delivered(expected: &Expected, ledger: &AccountLedger) -> Option<Option<String>> {
    let Expected { user, event, record, version, is_in_outbox } = *expected;
    let (shown, id): (_, &dyn Display) = match &record {
        Record::Ticket(id) => (ledger.ticket(user, *id).map(|shown| shown.epoch), id),
        Record::Order(id) => (ledger.order(user, *id).map(|shown| shown.revision), id),
    };
    (!ledger.is_erased(user)).then(|| {
        (shown < Some(version) && !is_in_outbox)
            .then(|| format!("{id} of {event} is not visible to {user}"))
    })
}

/// Checks all records of an event group with [`compare_delivered`].
pub fn check_delivered<'a>(
    ledger: &SeatLedger,
    accounts: impl Fn(UserId) -> Option<&'a AccountLedger>,
) -> Finding {
    with_results(
        delivered(),
        expected(ledger)
            .iter()
            .filter_map(|record| compare_delivered(record, accounts(record.user)?)),
    )
}

fn with_results(mut finding: Finding, compared: impl Iterator<Item = Option<String>>) -> Finding {
    compared.for_each(|wrong| finding.record(wrong));
    finding
}

/// Records in the outbox.
#[derive(Default)]
struct OutboxRecords {
    tickets: BTreeSet<(UserId, TicketId, u32)>,
    orders: BTreeSet<(UserId, OrderId, u32)>,
}

impl OutboxRecords {
    fn of(ledger: &SeatLedger) -> Self {
        let mut waiting = Self::default();
        for target in ledger.outbox_targets() {
            for (_, record) in ledger.outbox_records(target, usize::MAX) {
                match record {
                    Delivery::Ticket(ticket) => {
                        waiting.tickets.insert((ticket.user, ticket.id, ticket.epoch));
                    }
                    Delivery::Order(order) => {
                        waiting.orders.insert((order.user, order.id, order.revision));
                    }
                    Delivery::SeatsHeld { .. }
                    | Delivery::Incident { .. }
                    | Delivery::WaitlistEnded { .. }
                    | Delivery::Renewal { .. }
                    | Delivery::RenewalChanged { .. }
                    | Delivery::Shortage { .. }
                    | Delivery::ExchangeRefused { .. } => {}
                }
            }
        }
        waiting
    }
}

/// The invariant of [`compare_issued`].
pub fn issued() -> Finding {
    Finding::new("delivery", "every ticket and order that a user sees was issued to that user")
}

/// Every ticket and order in a user group, with its event.
pub fn shown(ledger: &AccountLedger) -> impl Iterator<Item = (EventId, Delivery)> {
    let tickets = ledger.tickets().map(|ticket| (ticket.event, Delivery::Ticket(ticket)));
    tickets.chain(ledger.orders().map(|order| (order.event, Delivery::Order(order))))
}

/// Why a record was not issued like this by its event's group, which must be at least as new as the
/// record. `None` if the event is archived: its records were checked when its file was written.
pub fn compare_issued(record: &Delivery, seats: &SeatLedger) -> Option<Option<String>> {
    let (event, wrong) = match record {
        Delivery::Ticket(ticket) => (
            ticket.event,
            not_issued(ticket, seats)
                .map(|wrong| format!("{} of {}: {wrong}", ticket.id, ticket.user)),
        ),
        Delivery::Order(order) => (
            order.event,
            not_sold(order, seats).map(|wrong| format!("{} of {}: {wrong}", order.id, order.user)),
        ),
        _ => return None,
    };
    seats.stubs().archived(event).is_none().then_some(wrong)
}

/// Checks all records of a user group with [`compare_issued`].
pub fn check_issued<'a>(
    ledger: &AccountLedger,
    seats: impl Fn(EventId) -> Option<&'a SeatLedger>,
) -> Finding {
    with_results(
        issued(),
        shown(ledger).filter_map(|(event, record)| compare_issued(&record, seats(event)?)),
    )
}

fn not_issued(shown: &TicketRecord, seats: &SeatLedger) -> Option<String> {
    let Some(issued) = seats.ticket(shown.event, shown.id) else {
        return Some("never issued".into());
    };
    if shown.epoch > issued.epoch {
        return Some(format!(
            "epoch {} is visible, but epoch {} was issued",
            shown.epoch, issued.epoch
        ));
    }
    let same = shown.moved
        || (shown.user == issued.user && shown.void == issued.void && shown.seat == issued.seat);
    (shown.epoch == issued.epoch && !same).then(|| "differs from the issued ticket".into())
}

fn not_sold(shown: &OrderRecord, seats: &SeatLedger) -> Option<String> {
    let Some(sold) = seats.order(shown.event, shown.id).map(|view| view.order) else {
        return Some("never sold".into());
    };
    if shown.revision > sold.revision {
        return Some(format!(
            "revision {} is visible, but revision {} was sold",
            shown.revision, sold.revision
        ));
    }
    let same = (shown.user, shown.total, shown.refunded, shown.receipt)
        == (sold.user, sold.total, sold.refunded, sold.receipt);
    (shown.revision == sold.revision && !same).then(|| "differs from the sold order".into())
}

/// The invariant of [`compare_provisioned`].
pub fn provisioned() -> Finding {
    Finding::new("provisioned", "every event marked as provisioned exists in its group")
}

pub fn provisioned_events(catalog: &CatalogLedger) -> impl Iterator<Item = EventId> {
    catalog.events().filter(|event| event.provisioned).map(|event| event.id)
}

/// Says so if a provisioned event is not in its group, which must be at least as new as the
/// catalog.
pub fn compare_provisioned(event: EventId, seats: &SeatLedger) -> Option<String> {
    (!seats.has_event(event)).then(|| format!("{event} is not in its group"))
}

/// Checks all events with [`compare_provisioned`].
pub fn check_provisioned<'a>(
    catalog: &CatalogLedger,
    seats: impl Fn(EventId) -> Option<&'a SeatLedger>,
) -> Finding {
    with_results(
        provisioned(),
        provisioned_events(catalog)
            .filter_map(|event| Some(compare_provisioned(event, seats(event)?))),
    )
}

fn tickets_of(sale: &EventSale) -> impl Iterator<Item = TicketRecord> {
    sale.orders().flat_map(|order| order.tickets()).filter_map(|(ticket, _)| sale.ticket(ticket))
}

/// Orders with tickets.
fn orders(sale: &EventSale) -> Vec<OrderId> {
    sale.orders().filter(|order| !order.tickets.is_empty()).map(|order| order.id).collect()
}

/// Whether invariants between groups can be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cut {
    /// They can: no records are in transit between groups, or each group is at least as new as what
    /// the others know of it.
    Whole,
    /// They cannot: the groups are at unrelated positions.
    Ragged,
}

/// Checks all ledgers of a cluster, from one node's disk or from a backup.
pub fn all(machines: &Machines, counts: GroupCounts, node: u64, cut: Cut) -> Vec<GroupCheck> {
    let seats = |event: EventId| {
        machines
            .events
            .get(&counts.of_event_slot(event.slot().number()))
            .map(|stood| &stood.machine)
    };
    let accounts = |user: UserId| {
        machines.users.get(&counts.of_user_slot(user.slot().number())).map(|stood| &stood.machine)
    };
    let one = |group: GroupId, index, at, digest, findings| {
        GroupCheck::new(node, group.0, kind_name(counts.kind(group)), index, at, digest, findings)
    };
    let whole = |finding: &dyn Fn() -> Finding| (cut == Cut::Whole).then(finding);
    let stood = &machines.catalog;
    let mut findings = vec![records(&stood.machine)];
    findings.extend(whole(&|| check_provisioned(&stood.machine, seats)));
    let mut found =
        vec![one(CATALOG, stood.index, stood.machine.at(), stood.machine.digest().0, findings)];
    for (group, stood) in &machines.events {
        let mut findings = of_seats(&stood.machine);
        findings.extend(whole(&|| check_delivered(&stood.machine, accounts)));
        found.push(one(
            *group,
            stood.index,
            stood.machine.at(),
            stood.machine.digest().0,
            findings,
        ));
    }

    for (group, stood) in &machines.users {
        let mut findings = vec![records(&stood.machine)];
        findings.extend(whole(&|| check_issued(&stood.machine, seats)));
        found.push(one(
            *group,
            stood.index,
            stood.machine.at(),
            stood.machine.digest().0,
            findings,
        ));
    }
    found
}

/// The checks within an event group.
pub fn of_seats(ledger: &SeatLedger) -> Vec<Finding> {
    vec![records(ledger), tickets(ledger), money(ledger)]
}

/// The name of a group's kind, if the group is known.
pub fn kind_name(kind: Option<GroupKind>) -> &'static str {
    kind.map_or("unknown", Into::into)
}

#[cfg(test)]
mod tests;
