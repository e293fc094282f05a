//! Compares a file with the tickets of earlier imports, and words the result by the file's lines.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_api::backend::{MissingTicket, OrderImportReport};
use boxoffice_api::lists::message::{Message, Reason};
use boxoffice_api::lists::sold::{Note, SoldOrder, SoldTicket};
use boxoffice_ledger::ids::{TicketId, UserId};
use boxoffice_ledger::model::orders::{
    ImportObstacle, ImportResult, ListedOrder, ListedTicket, OldScan, Order, Ticket, order_of,
};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::time::Timestamp;

/// A file, and the sale as it was before its import.
pub(super) struct Comparison {
    pub sale: Arc<EventSale>,
    /// Its rows have the positions of their tickets.
    pub file: Vec<SoldOrder>,
    /// The tickets whose rows have a new address.
    pub readdressed: BTreeSet<TicketId>,
    /// Stands for the time of each scan in the other system.
    pub doors_open: Timestamp,
}

impl Comparison {
    /// The paid rows that have a ticket.
    pub fn known(&self) -> impl Iterator<Item = (&SoldOrder, &SoldTicket, &Order, TicketId)> {
        self.file.iter().flat_map(move |sold| {
            sold.paid.iter().filter_map(move |row| {
                let (order, ticket) = known_ticket(&self.sale, &sold.number, row.position)?;
                Some((sold, row, order, ticket))
            })
        })
    }

    /// The valid imported tickets and the pending orders for which the file has no row.
    pub fn missing(&self) -> Vec<MissingTicket> {
        let file = self.by_number();
        let mut missing = Vec::new();
        for order in self.sale.orders() {
            let Some(import) = &order.import else { continue };
            let positions = file.get(&*import.number).map(|sold| {
                let others =
                    sold.unpaid.iter().map(|row| row.position).chain(sold.left_out.iter().copied());
                BTreeSet::from_iter(sold.paid.iter().map(|row| row.position).chain(others))
            });
            for (_, ticket, old) in order.old_tickets() {
                if !ticket.void && positions.as_ref().is_none_or(|all| !all.contains(&old.position))
                {
                    missing.push(MissingTicket {
                        order: import.number.to_string(),
                        position: Some(old.position),
                        place: self.sale.label(ticket.place),
                    });
                }
            }
        }
        for pending in self.sale.pending_imports() {
            let place = pending.places.first().map(|place| self.sale.label(*place));
            if let Some(place) = place.filter(|_| !file.contains_key(pending.name.as_str())) {
                missing.push(MissingTicket { order: pending.name.clone(), position: None, place });
            }
        }
        missing
    }

    /// The orders for the ledger. `buyers` has one for each paid row, and `dropped` counts as
    /// cancelled.
    pub fn listed(&self, buyers: &[UserId], dropped: &[MissingTicket]) -> Vec<ListedOrder> {
        let mut unlisted = BTreeMap::<&str, Vec<u32>>::new();
        for one in dropped {
            unlisted.entry(&one.order).or_default().extend(one.position);
        }
        let mut buyers = buyers.iter();
        let mut orders = Vec::from_iter(self.file.iter().map(|sold| {
            let paid = sold.paid.iter().zip(&mut buyers).map(|(row, &buyer)| ListedTicket {
                position: row.position,
                buyer,
                place: row.place,
                price: row.price,
                ticket_type: row.ticket_type,
                codes: row.codes.clone(),
                shared_code: row.shared_code,
                is_unpaid: row.is_unpaid.then_some(true),
                last_scan: row.scan.map(|direction| OldScan { direction, at: self.doors_open }),
            });
            let missing = unlisted.remove(sold.number.as_str()).unwrap_or_default();
            ListedOrder {
                number: sold.number.clone(),
                paid: paid.collect(),
                unpaid: sold.unpaid.iter().map(|row| row.position).chain(missing).collect(),
                pending: sold.pending.clone(),
            }
        }));
        orders.extend(unlisted.into_iter().map(|(number, unpaid)| ListedOrder {
            number: number.into(),
            unpaid,
            ..ListedOrder::default()
        }));
        orders
    }

    /// Whether the file has something that only feature level 4 can import.
    pub fn needs_fourth_level(&self) -> bool {
        let is_new =
            |row: &SoldTicket| row.shared_code.is_some() || row.is_unpaid || row.scan.is_some();
        let differs = |(_, row, order, id): (_, &SoldTicket, &Order, TicketId)| {
            let ticket = ticket_in(order, id);
            !ticket.void && (ticket.price != row.price || self.readdressed.contains(&id))
        };
        self.file.iter().any(|order| order.paid.iter().any(is_new)) || self.known().any(differs)
    }

    /// Adds what the commands have done.
    pub fn add_results(
        &self,
        report: &mut OrderImportReport,
        batches: &[Vec<ListedOrder>],
        results: &[ImportResult],
    ) {
        let file = self.by_number();
        let mut listed = BTreeSet::new();
        for (orders, result) in batches.iter().zip(results) {
            let counts = &mut report.counts;
            counts.orders += result.orders;
            counts.added += result.added;
            counts.voided += result.voided;
            counts.reserved += result.reserved;
            counts.released += result.released;

            let mut refused = BTreeSet::new();
            for &(index, position, obstacle) in &result.obstacles {
                let Some(sold) = orders.get(index as usize).and_then(|one| file.get(&*one.number))
                else {
                    continue;
                };
                // `add_changes` lists a ticket that was refunded here.
                let known = known_ticket(&self.sale, &sold.number, position);
                let is_refunded = obstacle == ImportObstacle::ChangedHere
                    && known.is_some_and(|(order, id)| ticket_in(order, id).void);
                if !is_refunded && listed.insert((&sold.number, position, obstacle as u8)) {
                    report.skipped.push(self.obstacle(sold, position, obstacle));
                }
                if matches!(obstacle, ImportObstacle::PlaceTaken | ImportObstacle::CodeTaken) {
                    refused.insert(index);
                }
            }
            for (index, order) in (0..).zip(orders) {
                if !refused.contains(&index) {
                    report.paid +=
                        self.sale.new_tickets(order).map(ListedTicket::paid).sum::<u64>();
                }
                report.warnings.extend(self.voids(order));
            }
        }
    }

    /// Adds what has become of the known tickets in the sale `after` the import. `renamed` are
    /// those that get another name.
    pub fn add_changes(
        &self,
        report: &mut OrderImportReport,
        after: &EventSale,
        renamed: &BTreeSet<TicketId>,
    ) {
        let amount = |amount| Money { amount, currency: self.sale.terms().currency };
        for (sold, row, order, id) in self.known() {
            let (new_order, new_id) =
                known_ticket(after, &sold.number, row.position).unwrap_or((order, id));
            let Some((old, new)) = order.old_ticket(id).zip(new_order.old_ticket(new_id)) else {
                continue;
            };
            let (ticket, price) = (ticket_in(order, id), ticket_in(new_order, new_id).price);
            let note = |reason, other: String| {
                let message = Message::new(reason).at(row.line).other(other);
                note(sold, message.value(&self.sale.label(ticket.place)))
            };
            if ticket.void {
                report.skipped.push(note(Reason::RefundedHere, String::new()));
                continue;
            }

            let prices = || format!("{} → {}", amount(ticket.price), amount(price));
            let changes = [
                (new.place != old.place).then(|| note(Reason::NewPlace, after.label(new.place))),
                (!new.all_codes().eq(old.all_codes()))
                    .then(|| note(Reason::NewCode, String::new())),
                (new_id != id).then(|| note(Reason::NewAddress, row.buyer.email.clone())),
                renamed.contains(&id).then(|| note(Reason::NewName, row.name.clone())),
                (price != ticket.price).then(|| note(Reason::NewPrice, prices())),
                (new.has_entered != old.has_entered).then(|| note(Reason::NewEntry, String::new())),
            ];
            let is_changed = changes.iter().any(Option::is_some);
            report.counts.changed += u32::from(is_changed);
            report.counts.unchanged += u32::from(!is_changed);
            report.changes.extend(changes.into_iter().flatten());
        }
    }

    fn obstacle(&self, sold: &SoldOrder, position: u32, obstacle: ImportObstacle) -> Note {
        let reason = match obstacle {
            ImportObstacle::PlaceTaken => Reason::PlaceTaken,
            ImportObstacle::CodeTaken => Reason::CodeTaken,
            ImportObstacle::NewPlaceTaken => Reason::NewPlaceTaken,
            ImportObstacle::NewCodeTaken => Reason::NewCodeTaken,
            ImportObstacle::ChangedHere => Reason::ChangedHere,
            ImportObstacle::PendingTaken => Reason::PendingTaken,
        };
        let mut rows = sold.paid.iter().filter(|_| reason != Reason::PendingTaken);
        let (line, places) = match rows.find(|row| row.position == position) {
            Some(row) => (row.line, vec![row.place]),
            None => (sold.line, sold.pending.clone()),
        };
        let mut labels = Vec::from_iter(places.into_iter().map(|place| self.sale.label(place)));
        labels.dedup();
        note(sold, Message::new(reason).at(line).value(&labels.join(", ")))
    }

    /// Names the tickets that an order voids.
    fn voids(&self, listed: &ListedOrder) -> impl Iterator<Item = Note> {
        listed.unpaid.iter().filter_map(|&position| {
            let (order, id) = known_ticket(&self.sale, &listed.number, position)?;
            let ticket = ticket_in(order, id);
            let is_changed = self.sale.was_changed_here(id);
            let reason = if is_changed { Reason::VoidedThoughChanged } else { Reason::Voided };
            (!ticket.void).then(|| Note {
                order: listed.number.clone(),
                message: Message::new(reason).value(&self.sale.label(ticket.place)),
            })
        })
    }

    fn by_number(&self) -> BTreeMap<&str, &SoldOrder> {
        self.file.iter().map(|sold| (sold.number.as_str(), sold)).collect()
    }
}

fn note(sold: &SoldOrder, message: Message) -> Note {
    Note { order: sold.number.clone(), message }
}

fn ticket_in(order: &Order, id: TicketId) -> &Ticket {
    &order.tickets[usize::from(order_of(id).1)]
}

/// The ticket that an earlier import has made of a row, with its order.
pub(super) fn known_ticket<'a>(
    sale: &'a EventSale,
    number: &str,
    position: u32,
) -> Option<(&'a Order, TicketId)> {
    let ticket = sale.imported_ticket(number, position)?;
    Some((sale.order_ref(order_of(ticket).0)?, ticket))
}
