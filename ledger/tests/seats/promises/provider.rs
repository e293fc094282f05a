//! The payment provider and the buyers' banks, with their own books. Amounts are in minor units.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::ids::{AttemptId, OrderId, RefundId};
use boxoffice_ledger::model::orders::DisputeState;
use boxoffice_ledger::states::RefundState;

use super::theatre::Theatre;
use crate::render::order_name;

#[derive(Default)]
pub struct Provider {
    pub authorized: BTreeSet<AttemptId>,
    /// Declined, cancelled or expired.
    pub ended: BTreeSet<AttemptId>,
    /// A repeated try of a refund gets the same refusal, with the same code.
    pub refused: BTreeMap<(RefundId, u32), &'static str>,
    pub is_balance_empty: bool,
    pub payments: BTreeMap<OrderId, Payment>,
}

/// Money that was captured.
#[derive(Default)]
pub struct Payment {
    pub amount: u64,
    pub refunds: Vec<Refund>,
    pub dispute: Option<(DisputeState, u64)>,
    /// Whether a refund in the dashboard was itself the one that left nothing.
    pub was_emptied: bool,
    /// Whether the ledger has yet to hear of a change.
    pub has_news: bool,
}

pub struct Refund {
    /// As in the line `reported`.
    pub name: String,
    pub amount: u64,
    pub state: RefundState,
    /// Whether it is held, or has failed, for lack of funds.
    pub lacks_funds: bool,
    pub tickets: Vec<u16>,
    /// Those of a return, as in the line `reported`; else empty.
    pub parts: String,
}

/// What happens to a payment without boxoffice.
#[derive(Clone, Copy, Debug)]
pub enum Incident {
    /// Staff refund this percentage of the payment, or what is left.
    Dashboard(u64),
    /// Staff refund the amount of a refund that waits for the balance.
    DashboardForWaiting,
    /// The bank sends back a refund, or a held one expires. The number counts back from the newest.
    RefundFails(usize),
    /// A dispute begins, about this percentage of the payment, or moves on.
    Dispute(DisputeState, u64),
}

impl Refund {
    pub fn is_from_dashboard(&self) -> bool {
        self.name.starts_with('x')
    }
}

impl Payment {
    pub fn good_refunds(&self) -> impl Iterator<Item = &Refund> {
        self.refunds.iter().filter(|refund| refund.state != RefundState::Failed)
    }

    pub fn refunded(&self) -> u64 {
        self.good_refunds().map(|refund| refund.amount).sum()
    }

    pub fn left(&self) -> u64 {
        self.amount - self.refunded()
    }

    pub fn charged_back(&self) -> u64 {
        if let Some((DisputeState::Lost, amount)) = self.dispute { amount } else { 0 }
    }

    pub fn is_withdrawn(&self) -> bool {
        matches!(self.dispute, Some((DisputeState::Open | DisputeState::Lost, _)))
    }

    pub fn refund(&mut self, name: String, amount: u64, tickets: Vec<u16>, parts: String) {
        let state = RefundState::Requested;
        self.refunds.push(Refund { name, amount, state, lacks_funds: false, tickets, parts });
        self.has_news = true;
    }

    /// Pays the pending refunds.
    pub fn settle(&mut self) {
        for refund in self.refunds.iter_mut().filter(|one| one.state == RefundState::Requested) {
            (refund.state, refund.lacks_funds) = (RefundState::Done, false);
            self.has_news = true;
        }
    }

    /// The line that lists all refunds, failed ones first; `None` without any.
    pub fn refund_report(&self, order: OrderId) -> Option<String> {
        let failed = self.refunds.iter().filter(|refund| refund.state == RefundState::Failed);
        let mut line = format!("reported {}", order_name(order));
        for refund in failed.chain(self.good_refunds()) {
            let Refund { name, amount, state, lacks_funds, tickets, parts } = refund;
            line += &format!(" {name}:{amount}:{state:?}{}", if *lacks_funds { "!" } else { "" });
            line.extend(tickets.iter().map(|ordinal| format!(":{ordinal}")));
            line += parts;
        }
        (!self.refunds.is_empty()).then_some(line)
    }

    pub fn dispute_report(&self, order: OrderId) -> Option<String> {
        let (state, amount) = self.dispute?;
        Some(format!("dispute {} d1 {state:?} amount={amount}", order_name(order)))
    }
}

impl Theatre {
    pub fn at_provider(&mut self, order: OrderId, incident: Incident) {
        let is_at_first_level = self.is_at_first_level();
        if !self.provider.payments.contains_key(&order) {
            return;
        }
        let waiting = self.order(order).refunds.iter().find(|refund| refund.waits_for_funds());
        let waiting = waiting.map_or(0, |refund| refund.amount);
        let payment = self.provider.payments.get_mut(&order).unwrap();
        let account = self.books.accounts.get_mut(&order).unwrap();
        let what = match incident {
            Incident::Dashboard(_) | Incident::DashboardForWaiting => {
                let wanted = match incident {
                    Incident::Dashboard(percent) => payment.amount * percent / 100,
                    _ => waiting,
                };
                let amount = wanted.min(payment.left());
                if amount == 0 || payment.is_withdrawn() {
                    return;
                }
                payment.refund(
                    format!("x{}", payment.refunds.len() + 1),
                    amount,
                    Vec::new(),
                    String::new(),
                );
                payment.was_emptied |= payment.left() == 0;
                account.has_old_goodwill |= is_at_first_level;
                format!("staff refund {amount} in the dashboard")
            }
            Incident::RefundFails(age) => {
                let Some(refund) = payment.refunds.iter_mut().nth_back(age) else { return };
                refund.state = RefundState::Failed;
                format!("the bank sends back {}", refund.name)
            }
            Incident::Dispute(state, percent) => {
                let (old, amount) =
                    payment.dispute.unwrap_or((state, payment.amount * percent / 100));
                payment.dispute = Some((state.max(old), amount));
                let is_withdrawn = payment.is_withdrawn();
                for refund in payment.refunds.iter_mut().filter(|_| is_withdrawn) {
                    if refund.state == RefundState::Requested {
                        (refund.state, refund.lacks_funds) = (RefundState::Failed, false);
                    }
                }
                format!("the dispute about {amount} is {:?}", state.max(old))
            }
        };
        payment.has_news = true;
        self.history.push(format!("# {}: {what}", order_name(order)));
    }
}
