//! What buyers were told, and what went through the till. Amounts are in minor units.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_ledger::command::{PaymentCommand, RefundPolicy, SeatCommand};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, PersonId, TicketId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::bundles::{BundleTerms, DateSet};
use boxoffice_ledger::model::orders::{Actor, DisputeState, Movement, Order, Refund, order_of};
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::outcome::{HoldInfo, SeatOutcome};
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::RefundState;
use boxoffice_ledger::time::Timestamp;

use super::checks::Step;
use crate::dates::exchange::{Offer, new_order_of, offer_of};
use crate::dates::{Date, Dates, event_of};
use crate::house::START;

#[derive(Default)]
pub struct Books {
    pub quotes: BTreeMap<HoldId, Quote>,
    /// Whose link or pass each hold had.
    pub persons: BTreeMap<HoldId, PersonId>,
    pub accounts: BTreeMap<OrderId, Account>,
    /// What the counter took less what it handed back, by date and day.
    pub till: BTreeMap<(Date, u64), i64>,
    /// The holds that buyers made with the link of a reservation.
    pub by_link: BTreeSet<HoldId>,
    /// Tickets from bundles that staff have moved on their date.
    pub moved: BTreeSet<TicketId>,
    /// The dates that were coming when each bundle was cancelled.
    pub called_off: BTreeMap<Date, Vec<EventId>>,
    /// The number of standing places that staff have blocked with a refund, by date.
    pub blocked_places: BTreeMap<Date, u32>,
}

/// What the checkout showed last.
pub struct Quote {
    pub date: Date,
    pub hold: HoldInfo,
    /// For an exchange: the sale of the old tickets when it began.
    pub old_sale: Option<Arc<EventSale>>,
    /// The terms of refund of the tickets that it replaces, and of those before them.
    pub inherited: Vec<RefundPolicy>,
}

/// The buyer's side of a confirmed order.
pub struct Account {
    pub hold: HoldId,
    pub paid_in_person: u64,
    /// By staff, at the counter or by bank transfer.
    pub handed_back: u64,
    /// The refunds that the buyer was told to expect.
    pub promised: u64,
    /// The fees that the buyer was told, what staff chose to keep, and forfeited tickets.
    pub fees: u64,
    pub written_off: u64,
    /// Whether it got money back without tickets under the rules of 0.1.0.
    pub has_old_goodwill: bool,
}

/// Whether the event has sold it, and neither a bundle nor another system.
pub fn is_sold_here(order: &Order) -> bool {
    order.bundle.is_none() && order.import.is_none()
}

pub fn day_of(at: Timestamp) -> u64 {
    at.since(START).0 / 86_400_000
}

/// What the reports say that these tickets have left. When a failed refund is paid again, they may
/// book it on other tickets, so these may have up to its amount more.
pub fn worth(order: &Order, ordinals: &[u16]) -> u64 {
    let failed = order.refunds.iter().filter(|refund| refund.state == RefundState::Failed);
    let repeated: u64 = failed.map(|refund| refund.amount - refund.owed).sum();
    let is_named = |movement: &Movement| ordinals.contains(&(movement.ordinal as u16));
    let left: i64 = order.movements().filter(is_named).map(|one| one.takings.net()).sum();
    (left.max(0) as u64 + repeated).min(price(order, ordinals))
}

pub fn price(order: &Order, ordinals: &[u16]) -> u64 {
    ordinals.iter().map(|ordinal| order.tickets[usize::from(*ordinal)].price).sum()
}

/// The price of some dates of each ticket, by its ordinal.
fn price_of_parts(terms: &BundleTerms, order: &Order, dates: impl Fn(usize) -> DateSet) -> u64 {
    let tickets = order.tickets.iter().enumerate();
    tickets.map(|(ordinal, ticket)| terms.value_of_parts(ticket.price, dates(ordinal))).sum()
}

impl Books {
    pub fn quote_of(&self, order: OrderId) -> &Quote {
        &self.quotes[&self.accounts[&order].hold]
    }

    /// What the buyer agreed to, if the command completes an exchange.
    pub fn exchange_of(&self, command: &SeatCommand) -> Option<Offer> {
        offer_of(&self.quote_of(new_order_of(command)?).hold)
    }

    pub fn record(&mut self, dates: &Dates, step: &Step<'_>) {
        // Any entry of a group can expire holds, and so lead to offers on each of its dates.
        for date in dates.created() {
            let entries = dates.sale(date).waitlist(dates.ledger(date).now());
            for offer in entries.into_iter().filter_map(|(_, entry)| entry.offer) {
                self.record_hold(dates, date, &offer);
            }
        }
        match (step.command, step.outcome) {
            (SeatCommand::Hold { bounds, .. }, Some(SeatOutcome::Hold(hold))) => {
                self.persons.extend(bounds.proof.map(|proof| (hold.hold, proof.person())));
                self.by_link.extend(bounds.is_by_link().then_some(hold.hold));
                self.record_hold(dates, step.date, hold)
            }
            (SeatCommand::SetTypes { .. }, Some(SeatOutcome::Hold(hold))) => {
                self.quotes.get_mut(&hold.hold).unwrap().hold = HoldInfo::clone(hold);
            }
            (command, Some(SeatOutcome::Confirmed(sold))) => {
                let is_in_person =
                    matches!(command, SeatCommand::Payment(PaymentCommand::SellInPerson { .. }));
                let paid_in_person = if is_in_person { sold.total } else { 0 };
                *self.drawer(step) += paid_in_person as i64;
                let account = Account {
                    hold: sold.hold,
                    paid_in_person,
                    handed_back: 0,
                    promised: 0,
                    fees: 0,
                    written_off: 0,
                    has_old_goodwill: false,
                };
                self.accounts.insert(sold.order, account);
            }
            (
                SeatCommand::Payment(PaymentCommand::Dispute {
                    order,
                    state: DisputeState::Lost,
                    coming_dates,
                    ..
                }),
                Some(SeatOutcome::Done),
            ) => match coming_dates {
                Some(coming) => self.forfeit_played_dates(step, *order, coming),
                None => {
                    self.record_chargeback(step, *order, dates.ledger(step.date).feature_level())
                }
            },
            (
                SeatCommand::SetSale { coming_dates: Some(coming), .. },
                Some(SeatOutcome::Sale(_)),
            ) => {
                self.called_off.entry(step.date).or_insert(coming.clone());
            }
            (
                SeatCommand::Ticket { action: TicketAction::ChangeSeats(change), .. },
                Some(SeatOutcome::Done),
            ) => {
                let place = |sale: &EventSale, id: TicketId| sale.ticket(id).unwrap().seat;
                let tickets = change.tickets.iter();
                self.moved.extend(
                    tickets.filter(|id| place(step.before, **id) != place(step.after, **id)),
                );
            }
            (SeatCommand::Void { tickets, block: true, .. }, Some(SeatOutcome::Voided { .. })) => {
                let standing =
                    tickets.iter().filter(|id| step.after.ticket(**id).unwrap().seat.is_none());
                *self.blocked_places.entry(step.date).or_default() += standing.count() as u32;
            }
            _ => (),
        }
        for (order, refund) in step.new_refunds().filter(|(order, _)| is_sold_here(order)) {
            self.record_refund(step, order, refund, dates.ledger(step.date).feature_level());
        }
    }

    fn record_hold(&mut self, dates: &Dates, date: Date, hold: &HoldInfo) {
        let mut quote = Quote { date, hold: hold.clone(), old_sale: None, inherited: Vec::new() };
        if let Some(offer) = offer_of(hold) {
            let old = self.quote_of(order_of(offer.tickets[0]).0);
            quote.old_sale = dates.ledger(old.date).frozen(event_of(old.date));
            quote.inherited.extend(&old.inherited);
            quote.inherited.push(dates.sale(old.date).terms().refunds);
        }
        self.quotes.entry(hold.hold).or_insert(quote);
    }

    /// A lost dispute forfeits the tickets that were used, and everything under the rules of 0.1.0.
    fn record_chargeback(&mut self, step: &Step<'_>, order: OrderId, level: FeatureLevel) {
        let account = self.accounts.get_mut(&order).unwrap();
        if level == FeatureLevel::FIRST {
            account.promised = 0;
        }
        let tickets = step.before.order_ref(order).unwrap().tickets();
        let forfeited =
            tickets.filter(|(id, _)| level == FeatureLevel::FIRST || step.before.entries(*id) > 0);
        account.fees += forfeited.map(|(_, ticket)| ticket.price).sum::<u64>();
    }

    /// A lost dispute about a bundle forfeits the dates that were played.
    fn forfeit_played_dates(&mut self, step: &Step<'_>, id: OrderId, coming: &[EventId]) {
        let terms = step.before.bundle().unwrap();
        let order = step.before.order_ref(id).unwrap();
        let played = |ordinal| order.open_parts(terms, ordinal) - terms.date_set(coming);
        self.accounts.get_mut(&id).unwrap().fees += price_of_parts(terms, order, played);
    }

    /// `order` is as it was before the refund.
    fn record_refund(
        &mut self,
        step: &Step<'_>,
        order: &Order,
        refund: &Refund,
        level: FeatureLevel,
    ) {
        let due = match step.before.bundle().zip(refund.returned.as_ref()) {
            Some((terms, returned)) => price_of_parts(terms, order, |at| returned.dates_of(at)),
            None => worth(order, &refund.tickets),
        };
        let kept = due.saturating_sub(refund.amount);
        let fee =
            if step.has_chosen_amount() { kept } else { kept.min(self.fee(step, order, refund)) };
        let is_at_counter = order.in_person.is_some() && matches!(refund.by, Actor::Staff(_));
        let (handed_back, written_off) = match step.command {
            SeatCommand::Payment(PaymentCommand::CloseDebt { is_paid: true, .. }) => {
                (if level == FeatureLevel::FIRST { order.owed() } else { order.due() }, 0)
            }
            SeatCommand::Payment(PaymentCommand::CloseDebt { .. }) => {
                (0, refund.written_off.min(order.unpaid_refunds()))
            }
            _ => (if is_at_counter { refund.amount } else { 0 }, 0),
        };
        if is_at_counter {
            *self.drawer(step) -= handed_back as i64;
        }

        let account = self.accounts.get_mut(&order.id).unwrap();
        account.fees += fee;
        account.handed_back += handed_back;
        account.written_off += written_off;
        account.promised += step.without_debt(order, refund);
        account.has_old_goodwill |= level == FeatureLevel::FIRST && refund.tickets.is_empty();
    }

    /// The highest fee that the buyer was told for a refund.
    fn fee(&self, step: &Step<'_>, order: &Order, refund: &Refund) -> u64 {
        if let Some(offer) = self.exchange_of(step.command) {
            return offer.fee;
        }
        if !matches!(refund.by, Actor::User(_)) {
            return 0;
        }
        let fee = |terms: &RefundPolicy| {
            let prices = refund.tickets.iter().map(|at| order.tickets[usize::from(*at)].price);
            prices
                .map(|price| {
                    (price * u64::from(terms.keep_bps)).div_ceil(10_000) + terms.keep_fixed
                })
                .sum()
        };
        self.quote_of(order.id)
            .inherited
            .iter()
            .map(fee)
            .fold(fee(&step.before.terms().refunds), u64::max)
    }

    fn drawer(&mut self, step: &Step<'_>) -> &mut i64 {
        self.till.entry((step.date, day_of(step.now.at))).or_default()
    }
}
