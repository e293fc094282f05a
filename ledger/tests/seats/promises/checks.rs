//! One module for each promise. `docs/guarantees.md` must list every exception that they make.

mod booking_fees;
pub mod bundles;
mod codes;
mod debts;
mod fees;
mod imports;
mod journal;
mod limits;
mod prices;
mod quotes;
mod reports;
mod reservations;
mod returns;
mod seat_changes;
mod shares;
mod tickets;

use boxoffice_ledger::command::{ImportAction, PaymentCommand, SeatCommand};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::model::orders::{Actor, Order, Refund};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::time::Now;

use super::books::is_sold_here;
use super::provider::Payment;
use super::theatre::Theatre;
use crate::dates::Date;

pub struct Broken {
    /// A history shrinks only to one that breaks the same.
    pub promise: &'static str,
    pub detail: String,
}

pub type Checked = Result<(), Broken>;

macro_rules! require {
    ($holds:expr, $promise:literal, $($detail:tt)+) => {
        let holds: bool = $holds;
        if !holds {
            let detail = format!($($detail)+);
            return Err($crate::promises::checks::Broken { promise: $promise, detail });
        }
    };
}
pub(super) use require;

/// An entry of a log, with its date's sale before and after it.
pub struct Step<'a> {
    pub date: Date,
    pub now: Now,
    pub feature_level: FeatureLevel,
    pub command: &'a SeatCommand,
    /// `None` for a repeat.
    pub outcome: Option<&'a SeatOutcome>,
    pub before: &'a EventSale,
    pub after: &'a EventSale,
}

/// The money of an order by the books of the provider and the till, in minor units.
#[derive(Debug, Default)]
struct Balance {
    paid: u64,
    refunded: u64,
    charged_back: u64,
}

pub fn after_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    tickets::check_step(theatre, step)?;
    quotes::check_step(theatre, step)?;
    prices::check_step(theatre, step)?;
    seat_changes::check_step(step)?;
    shares::check_step(theatre, step)?;
    limits::check_step(theatre, step)?;
    codes::check_step(step)?;
    debts::check_step(theatre, step)?;
    bundles::check_step(step)?;
    returns::check_step(theatre, step)?;
    reservations::check_step(step)?;
    imports::check_step(theatre, step)?;
    booking_fees::check_step(step)?;
    journal::check_step(step)?;
    reports::check_step(step)
}

pub fn when_settled(theatre: &Theatre) -> Checked {
    for order in theatre.books.accounts.keys().map(|id| theatre.order(*id)) {
        tickets::check_settled(theatre, order)?;
        quotes::check_settled(theatre, order)?;
        debts::check_settled(order)?;
        fees::check_settled(theatre, order)?;
        shares::check_settled(theatre, order)?;
    }
    for date in theatre.dates.created() {
        bundles::check_settled(theatre, date)?;
        returns::check_settled(theatre, date)?;
        reservations::check_settled(theatre, date)?;
        imports::check_settled(theatre, date)?;
        reports::check_settled(theatre, date)?;
        booking_fees::check_settled(theatre, date)?;
        journal::check_settled(theatre, date)?;
    }
    Ok(())
}

impl Step<'_> {
    /// The refunds that it opened in boxoffice, each with its order as it was before.
    pub fn new_refunds(&self) -> impl Iterator<Item = (&Order, &Refund)> {
        self.changed_orders()
            .flat_map(|(old, new)| {
                new.refunds[old.refunds.len()..].iter().map(move |refund| (old, refund))
            })
            .filter(|(_, refund)| refund.by != Actor::Provider && refund.reference.is_empty())
    }

    pub fn has_chosen_amount(&self) -> bool {
        matches!(self.command, SeatCommand::Payment(PaymentCommand::Refund { amount: Some(_), .. }))
    }

    /// The part of a refund that does not pay what the order was owed already.
    pub fn without_debt(&self, order: &Order, refund: &Refund) -> u64 {
        let pays_debt = match self.command {
            _ if refund.returned.is_some() => false,
            SeatCommand::Import { action: ImportAction::RecordPaid { .. }, .. } => true,
            SeatCommand::Payment(PaymentCommand::Refund {
                tickets,
                actor: Actor::Staff(_),
                ..
            }) => tickets.is_empty(),
            command => matches!(
                command,
                SeatCommand::Payment(
                    PaymentCommand::RefundNext { .. } | PaymentCommand::RepeatRefunds { .. }
                )
            ),
        };
        refund.amount.saturating_sub(if pays_debt { order.owed() } else { 0 })
    }

    /// Each before and after.
    pub fn changed_orders(&self) -> impl Iterator<Item = (&Order, &Order)> {
        self.before
            .orders()
            .filter(|old| !old.tickets.is_empty())
            .map(|old| (old, self.after.order_ref(old.id).unwrap()))
            .filter(|(old, new)| old != new)
    }

    fn is_refused(&self) -> bool {
        matches!(self.outcome, Some(SeatOutcome::Rejected(_)))
    }
}

impl Balance {
    fn of(theatre: &Theatre, order: &Order) -> Self {
        if !is_sold_here(order) {
            return Self::default();
        }
        let account = &theatre.books.accounts[&order.id];
        let payment = theatre.provider.payments.get(&order.id);
        Self {
            paid: account.paid_in_person + payment.map_or(0, |payment| payment.amount),
            refunded: account.handed_back + payment.map_or(0, Payment::refunded),
            charged_back: payment.map_or(0, Payment::charged_back),
        }
    }

    /// What the house has kept.
    fn net(&self) -> i64 {
        self.paid as i64 - (self.refunded + self.charged_back) as i64
    }
}

/// What the buyer got back, is owed, or was owed until staff wrote it off. What a bank has taken
/// back may be only 98 % of what it has paid the buyer.
fn accounted_for(theatre: &Theatre, order: &Order) -> u64 {
    let Balance { refunded, charged_back, .. } = Balance::of(theatre, order);
    refunded
        + charged_back * 100 / 98
        + order.owed()
        + theatre.books.accounts[&order.id].written_off
}
