//! A date's tickets for the orders of a bundle. They cost nothing, and have no receipt.
//!
//! The date merges what it receives: it creates an order once, and a void ticket stays void. So a
//! repeated or late batch changes nothing.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, OrderId, RefundId};
use crate::model::bundles::{BundleOrder, BundleOrigin, BundleTicket};
use crate::model::orders::{Actor, Order, Refund, Ticket, TicketPlace, push_exact};
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::seats::records::Cell;
use crate::seats::second_level;
use crate::seats::transaction::Transaction;
use crate::states::{SaleState, SeatState};
use crate::time::Timestamp;

const VOID_AT_BUNDLE: &str = "returned in the order of the bundle";

/// What a batch changes at a date.
#[derive(Default)]
struct Merge {
    /// The ordinals of the tickets that become void, by known order.
    voids: Vec<(OrderId, Vec<u16>)>,
    new: Vec<Order>,
    /// How many more tickets each seat and area has afterwards.
    added: BTreeMap<TicketPlace, i64>,
}

impl Order {
    /// Refuses a date's tickets from a bundle, whose order has their money.
    pub(crate) fn check_not_from_bundle(&self) -> Result<(), Rejection> {
        if self.bundle.is_some() {
            return Err(StateReason::FromBundle.refusal(
                "the tickets are part of a bundle: ask the box office to move or return them",
            ));
        }
        Ok(())
    }

    /// Whether its event has sold it, and neither a bundle nor another system. Only then does it
    /// count for limits, prices and the takings of a month.
    pub(crate) fn is_sold_here(&self) -> bool {
        self.bundle.is_none() && self.import.is_none()
    }

    /// Records why these tickets are void, as a refund of nothing.
    pub(crate) fn record_voids(&mut self, ordinals: &[u16], reason: &str, at: Timestamp) {
        if let Some(&first) = ordinals.first() {
            // A ticket becomes void only once, and none has an ordinal this high.
            let id = RefundId(self.id.0 | 0xfe00 | u128::from(first));
            let refund = Refund::new(id, 0, Actor::System, reason, at);
            push_exact(&mut self.refunds, Refund { tickets: ordinals.to_vec(), ..refund });
        }
        self.state = self.state_by_refunds();
    }
}

impl Transaction<'_> {
    /// Takes all orders of a batch, or none.
    pub(crate) fn issue_for_bundle(
        &mut self,
        bundle: EventId,
        orders: &[BundleOrder],
    ) -> Result<SeatOutcome, Rejection> {
        let at = self.now.at;
        let merge = self.sale.merge_of(bundle, orders, at, self.feature_level)?;
        self.sale.check_lent(bundle, &merge)?;

        for (id, ordinals) in merge.voids {
            self.void(id, &ordinals, false, |order| {
                order.record_voids(&ordinals, VOID_AT_BUNDLE, at)
            });
        }
        for order in merge.new {
            let id = order.id;
            self.occupy_lent(&order);
            self.add_order(order);
            self.deliver_sale(id)?;
        }
        Ok(SeatOutcome::Done)
    }

    fn occupy_lent(&mut self, order: &Order) {
        for (id, ticket) in order.tickets() {
            match ticket.place {
                _ if ticket.void => _ = self.sale.dead.insert(id),
                TicketPlace::Seat(seat) => {
                    self.set_seats(vec![seat], Cell::new(SeatState::Sold, id.0));
                }
                TicketPlace::Area(area) => {
                    self.move_places(area, SeatState::Blocked, SeatState::Sold, 1);
                }
            }
        }
    }
}

impl EventSale {
    fn merge_of(
        &self,
        bundle: EventId,
        orders: &[BundleOrder],
        at: Timestamp,
        feature_level: FeatureLevel,
    ) -> Result<Merge, Rejection> {
        let mut merge = Merge::default();
        let mut seen = BTreeSet::new();
        for sent in orders {
            let id = OrderId::of_date(sent.id, self.id);
            let is_origin = |of: &BundleOrigin| {
                (of.event, of.order, of.receipt) == (bundle, sent.id, sent.receipt)
            };
            match self.orders.get(&id) {
                // All copies in one batch are the same.
                _ if !seen.insert(id) => (),
                None => {
                    let origin = self.origin_of_order(bundle, sent, feature_level);
                    merge.create(self.order_from_bundle(origin, sent, at));
                }
                Some(known) if known.bundle.as_deref().is_some_and(is_origin) => {
                    merge.void(known, sent);
                }
                Some(_) => return Err(wrong("an order with this id exists")),
            }
        }
        Ok(merge)
    }

    fn origin_of_order(
        &self,
        bundle: EventId,
        sent: &BundleOrder,
        feature_level: FeatureLevel,
    ) -> BundleOrigin {
        let names = || sent.tickets.iter().map(|ticket| ticket.ticket_type.clone());
        let keeps_names = !second_level::drops_types_of_bundles(feature_level)
            && names().flatten().any(|name| self.terms.type_named(&name).is_none());
        let types = keeps_names.then(|| names().collect());
        BundleOrigin { event: bundle, order: sent.id, receipt: sent.receipt, types }
    }

    /// At a cancelled date, all its tickets are void.
    fn order_from_bundle(&self, origin: BundleOrigin, sent: &BundleOrder, at: Timestamp) -> Order {
        let is_cancelled = self.head.state == SaleState::Cancelled;
        let ticket = |sent: &BundleTicket| Ticket {
            place: sent.place,
            level: self.level_of(sent.place),
            price: 0,
            epoch: 1 + u32::from(sent.void || is_cancelled),
            void: sent.void || is_cancelled,
            ticket_type: sent.ticket_type.as_deref().and_then(|name| self.terms.type_named(name)),
        };
        let mut order = Order {
            revision: 1,
            confirmed_at: at,
            tax: self.terms.tax,
            tickets: sent.tickets.iter().map(ticket).collect(),
            bundle: Some(Arc::new(origin)),
            ..Order::new(OrderId::of_date(sent.id, self.id), sent.hold, sent.user)
        };

        let void = (0..).zip(order.tickets.iter()).filter(|(_, ticket)| ticket.void);
        let void: Vec<u16> = void.map(|(ordinal, _)| ordinal).collect();
        let reason = if is_cancelled { "the event is cancelled" } else { VOID_AT_BUNDLE };
        order.record_voids(&void, reason, at);
        order.record_movements(at, None);
        order
    }

    /// Checks that a bundle's loan has a place for each new ticket.
    fn check_lent(&self, bundle: EventId, merge: &Merge) -> Result<(), Rejection> {
        let loan = self.loan(bundle).filter(|loan| !loan.is_ended);
        let fits = |place: TicketPlace| {
            let unsold = match place {
                TicketPlace::Seat(seat) => {
                    let is_unsold = self.cells.get(seat.0 as usize) == Some(Cell::LENT);
                    u32::from(loan?.places.has_seat(seat) && is_unsold)
                }
                TicketPlace::Area(area) => loan?.unsold_in(area),
            };
            Some(*merge.added.get(&place)? <= i64::from(unsold))
        };
        let mut tickets = merge.new.iter().flat_map(|order| order.tickets.iter());
        let Some(lacking) = tickets.find(|one| !one.void && fits(one.place) != Some(true)) else {
            return Ok(());
        };
        let (section, row, seat) = self.labels(lacking.place);
        let label = format!("{section} {row} {seat}");
        Err(wrong(&format!(
            "{} is taken, or not lent to the bundle: refund the bundle's ticket for it",
            label.trim_end()
        )))
    }
}

impl Merge {
    fn create(&mut self, order: Order) {
        for ticket in order.tickets.iter().filter(|ticket| !ticket.void) {
            *self.added.entry(ticket.place).or_default() += 1;
        }
        self.new.push(order);
    }

    fn void(&mut self, known: &Order, sent: &BundleOrder) {
        let mut ordinals = Vec::new();
        for ((ordinal, ticket), sent) in (0..).zip(known.tickets.iter()).zip(&sent.tickets) {
            if sent.void && !ticket.void {
                ordinals.push(ordinal);
                *self.added.entry(ticket.place).or_default() -= 1;
            }
        }
        if !ordinals.is_empty() {
            self.voids.push((known.id, ordinals));
        }
    }
}
