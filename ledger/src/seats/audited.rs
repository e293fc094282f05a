//! Commands of staff. They run like all others, and those that changed something are recorded in the group's audit trail.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::SeatLedger;
use crate::audit::{Audit, AuditAction};
use crate::change::Change;
use crate::command::{Audited, MoneyCommand, QueueCommand, SeatCommand};
use crate::ids::text;
use crate::money::Money;
use crate::orders::{Tender, order_of};
use crate::outcome::{Reply, SeatOutcome};
use crate::promos::PromoAction;
use crate::queue::QueueAction;
use crate::tickets::TicketAction;

impl SeatLedger {
    /// The group's audit trail.
    pub fn audit(&self) -> &Audit {
        &self.audit
    }

    /// Runs a staff command. Records it in the audit trail unless it was refused or is a repeat.
    pub(super) fn execute_audited(&mut self, asked: &Audited<SeatCommand>, changes: &mut Vec<Change>) -> Reply<SeatOutcome> {
        let reply = self.execute(&asked.command, changes);
        if !reply.replayed && !matches!(reply.outcome, SeatOutcome::Rejected(_)) {
            let (action, object, detail) = audit_details(&asked.command, &reply.outcome);
            if let Some(action) = action {
                self.audit.push(self.now.at, Some(asked.actor), action, &object, &detail, &asked.address);
            }
        }
        reply
    }
}

/// Action, object and details of a command for the audit trail. There is no action for commands that are not recorded.
fn audit_details(command: &SeatCommand, outcome: &SeatOutcome) -> (Option<AuditAction>, String, String) {
    match command {
        SeatCommand::SetSale { event, action, .. } => (Some(AuditAction::SaleMoved), text(*event), action.into_str().into()),
        SeatCommand::Block { event, seats, action, reason, .. } => {
            (Some(AuditAction::SeatsBlocked), text(*event), format!("{} {} seats: {reason}", action.into_str(), seats.len()))
        }
        SeatCommand::Void { tickets, reason, .. } => {
            let order = tickets.first().map(|&ticket| text(order_of(ticket).0)).unwrap_or_default();
            (Some(AuditAction::OrderRefunded), order, describe_refund(outcome, tickets.len(), reason))
        }
        SeatCommand::Money(MoneyCommand::Refund { order, tickets, reason, .. }) => {
            (Some(AuditAction::OrderRefunded), text(*order), describe_refund(outcome, tickets.len(), reason))
        }
        SeatCommand::Money(MoneyCommand::PaidElsewhere { order, reason, .. }) => {
            (Some(AuditAction::OrderRefunded), text(*order), format!("failed refunds paid in another way: {reason}"))
        }
        SeatCommand::Ticket { event, action: TicketAction::SetGate { gate, users, is_closed }, .. } => {
            let detail = if *is_closed { format!("{gate}: closed") } else { format!("{gate}: {} people", users.len()) };
            (Some(AuditAction::GateChanged), text(*event), detail)
        }
        SeatCommand::Promo { event, action, .. } => describe_allocation(action).map_or_else(
            || (Some(AuditAction::PromoChanged), text(*event), describe_promo(action)),
            |detail| (Some(AuditAction::SeatsAllocated), text(*event), detail),
        ),
        SeatCommand::Ticket { event, action: TicketAction::AddScanner { gate, user }, .. } => {
            (Some(AuditAction::GateChanged), text(*event), format!("{gate}: added {user}"))
        }
        SeatCommand::Ticket { action: TicketAction::UndoScan { ticket, gate, .. }, .. } => {
            (Some(AuditAction::ScanUndone), text(*ticket), gate.clone().unwrap_or_default())
        }
        SeatCommand::Money(MoneyCommand::SellInPerson { order, sale, .. }) => {
            (Some(AuditAction::SoldInPerson), text(*order), describe_sale(outcome, sale.tender))
        }
        SeatCommand::SetCapacity { event, area, capacity, .. } => {
            (Some(AuditAction::CapacityChanged), text(*event), format!("area {}: {capacity} places", area.0))
        }
        SeatCommand::SetPolicy { event, level, policy, reason, price, .. } => {
            let price = price.map(|price| format!(" at {price}")).unwrap_or_default();
            (Some(AuditAction::PricePolicyChanged), text(*event), format!("level {}: {}{price}: {reason}", level.0, policy.into_str()))
        }
        SeatCommand::Queue(QueueCommand::Create { event, .. }) => (Some(AuditAction::QueueChanged), text(*event), "create".into()),
        SeatCommand::Queue(QueueCommand::Draw { event, beacon, .. }) => {
            let value = beacon.map_or_else(|| "none".into(), |signature| signature.value());
            (Some(AuditAction::QueueChanged), text(*event), format!("draw with beacon {value}"))
        }
        SeatCommand::Queue(QueueCommand::Control { event, action, reason, .. }) => {
            (Some(AuditAction::QueueChanged), text(*event), format!("{}: {reason}", describe_queue(*action)))
        }
        SeatCommand::Queue(QueueCommand::Void { event, people, reason, .. }) => {
            (Some(AuditAction::QueueChanged), text(*event), format!("void the places of {} people: {reason}", people.len()))
        }
        _ => (None, String::new(), String::new()),
    }
}

fn describe_queue(action: QueueAction) -> String {
    match action {
        QueueAction::Pause => "pause".into(),
        QueueAction::Resume => "resume".into(),
        QueueAction::Drain => "drain".into(),
        QueueAction::Bypass(person) => format!("bypass by {person}"),
        QueueAction::Change { active_max, rate_max, closes_at } => {
            let close = closes_at.map(|at| at.as_millis() / 1000);
            let set = [("active_max", active_max.map(u64::from)), ("rate_max", rate_max.map(u64::from)), ("closes at Unix time", close)];
            set.into_iter().filter_map(|(name, value)| Some(format!("{name} {}", value?))).collect::<Vec<_>>().join(", ")
        }
    }
}

/// Describes a change of an allocation; `None` for other actions.
fn describe_allocation(action: &PromoAction) -> Option<String> {
    let PromoAction::Allocate { name, put_back, seats, areas } = action else { return None };
    let count = areas.iter().fold(seats.len() as u64, |sum, &(_, count)| sum.saturating_add(count.into()));
    Some(format!("{name}: {} {count} seats and places", if *put_back { "put back" } else { "set aside" }))
}

/// Describes a change of a promo code. The code is included, because everyone who may read the audit trail may see codes.
fn describe_promo(action: &PromoAction) -> String {
    match action {
        PromoAction::Create { code, .. } => format!("{code}: created"),
        PromoAction::Change { code, active: Some(active), terms: None } => {
            format!("{code}: switched {}", if *active { "on" } else { "off" })
        }
        PromoAction::Change { code, .. } => format!("{code}: changed"),
        PromoAction::Allocate { .. } => String::new(),
    }
}

fn describe_sale(outcome: &SeatOutcome, tender: Tender) -> String {
    let SeatOutcome::Confirmed(sold) = outcome else { return tender.into_str().into() };
    format!("{} for {} tickets: {}", Money { amount: sold.total, currency: sold.currency }, sold.tickets, tender.into_str())
}

/// Describes a refund: its amount in minor units, its tickets and the reason.
fn describe_refund(outcome: &SeatOutcome, tickets: usize, reason: &str) -> String {
    let what = if tickets == 0 { String::from("the order") } else { format!("{tickets} tickets") };
    match outcome {
        SeatOutcome::Voided { refund, currency, .. } => {
            format!("{} for {what}: {reason}", Money { amount: *refund, currency: *currency })
        }
        _ => format!("{what}: {reason}"),
    }
}
