//! Commands of staff. They run like all others, and those that changed something are recorded in
//! the group's audit trail.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::validate::event_of;
use super::{SeatLedger, third_level};
use crate::audit::{AuditAction, Trail, Trails};
use crate::command::{
    ArchiveCommand, Audited, BundleAction, ImportAction, PaymentCommand, QueueCommand,
    ReservationAction, SeatCommand,
};
use crate::ids::{EventId, text};
use crate::model::change::Change;
use crate::model::gates::GateChange;
use crate::model::orders::{ImportResult, Tender, order_of};
use crate::model::promos::PromoAction;
use crate::model::queue::QueueAction;
use crate::model::tickets::TicketAction;
use crate::money::Money;
use crate::outcome::{Reply, SeatOutcome};

impl SeatLedger {
    /// The group's audit trail.
    pub fn audit(&self) -> &Trails {
        &self.audit
    }

    /// Runs a staff command. Records it in the audit trail unless it was refused or is a repeat.
    pub(super) fn execute_audited(
        &mut self,
        asked: &Audited<SeatCommand>,
        changes: &mut Vec<Change>,
    ) -> Reply<SeatOutcome> {
        let reply = self.execute(&asked.command, changes);
        if !reply.replayed
            && !matches!(reply.outcome, SeatOutcome::Rejected(_))
            && let Some((action, object, detail)) = audit_details(&asked.command, &reply.outcome)
        {
            let trail = if self.is_counter_refund(&asked.command, &reply.outcome) {
                Trail::Staff
            } else {
                action.trail()
            };
            self.audit.get_mut(trail).push(
                self.now.at,
                Some(asked.actor),
                action,
                &object,
                &detail,
                &asked.address,
            );
        }
        reply
    }

    /// A seller can sell and refund without end, which must not displace the decisions of
    /// coordinators.
    fn is_counter_refund(&self, command: &SeatCommand, outcome: &SeatOutcome) -> bool {
        let SeatOutcome::Voided { order, .. } = outcome else { return false };
        event_of(command).and_then(|event| self.event(event)?.order_ref(*order)).is_some_and(
            |order| {
                order.is_sold_at_counter()
                    || (order.import.is_some()
                        && third_level::audits_imports_as_counter_sales(self.feature_level))
            },
        )
    }
}

/// The action, object and detail of an entry in the audit trail.
type Details = (AuditAction, String, String);

/// `None` for commands that are not recorded.
fn audit_details(command: &SeatCommand, outcome: &SeatOutcome) -> Option<Details> {
    Some(match command {
        SeatCommand::SetSale { event, action, .. } => {
            (AuditAction::SaleStateChanged, text(*event), action.into_str().into())
        }
        SeatCommand::Block { event, seats, action, reason, .. } => (
            AuditAction::SeatsBlocked,
            text(*event),
            format!("{} {} seats: {reason}", action.into_str(), seats.len()),
        ),
        SeatCommand::Reservation { event, id, action, .. } => {
            let verb = match action {
                ReservationAction::Create { .. } => "created",
                ReservationAction::Release { .. } => "seats released",
                ReservationAction::Extend { .. } => "extended",
            };
            (AuditAction::ReservationChanged, text(*event), format!("{id}: {verb}"))
        }
        SeatCommand::Bundle { event, action: BundleAction::GiveBack { places, .. } } => {
            let detail = format!("up to {} places given back to the dates", places.count());
            (AuditAction::CapacityChanged, text(*event), detail)
        }
        SeatCommand::Bundle { event, action: BundleAction::Renew { renewals, .. } } => {
            (AuditAction::ReservationChanged, text(*event), format!("{} renewals", renewals.len()))
        }
        SeatCommand::Void { tickets, reason, .. } => {
            let order = tickets.first().map(|&ticket| text(order_of(ticket).0)).unwrap_or_default();
            (AuditAction::OrderRefunded, order, describe_refund(outcome, tickets.len(), reason))
        }
        SeatCommand::Promo { event, action, .. } => describe_allocation(action).map_or_else(
            || (AuditAction::PromoChanged, text(*event), describe_promo(action)),
            |detail| (AuditAction::SeatsAllocated, text(*event), detail),
        ),
        SeatCommand::SetCapacity { event, area, capacity, .. } => (
            AuditAction::CapacityChanged,
            text(*event),
            format!("area {}: {capacity} places", area.0),
        ),
        SeatCommand::SetPolicy { event, level, policy, reason, price, .. } => {
            let price = price.map(|price| format!(" at {price}")).unwrap_or_default();
            (
                AuditAction::PricePolicyChanged,
                text(*event),
                format!("level {}: {}{price}: {reason}", level.0, policy.into_str()),
            )
        }
        SeatCommand::Import { event, action } => import_details(*event, action, outcome)?,
        SeatCommand::Payment(command) => payment_details(command, outcome)?,
        SeatCommand::Ticket { event, action, .. } => ticket_details(*event, action, outcome)?,
        SeatCommand::Queue(command) => {
            (AuditAction::QueueChanged, text(command.event()), queue_detail(command)?)
        }
        SeatCommand::PlanChunk(_)
        | SeatCommand::CreateEvent { .. }
        | SeatCommand::Hold { .. }
        | SeatCommand::Extend { .. }
        | SeatCommand::Release { .. }
        | SeatCommand::PayBegin { .. }
        | SeatCommand::Confirm { .. }
        | SeatCommand::PayFail { .. }
        | SeatCommand::PayUnknown { .. }
        | SeatCommand::Captured { .. }
        | SeatCommand::Reprice { .. }
        | SeatCommand::SetTerms { .. }
        | SeatCommand::SetDates { .. }
        | SeatCommand::ExpireReservations { .. }
        | SeatCommand::Bundle { .. }
        | SeatCommand::SetTypes { .. }
        | SeatCommand::OutboxAck { .. }
        | SeatCommand::Pulse
        | SeatCommand::Raise(_)
        | SeatCommand::Archive(
            ArchiveCommand::Archive { .. } | ArchiveCommand::Recall { .. } | ArchiveCommand::Fence,
        )
        | SeatCommand::Audited(_) => return None,
    })
}

fn payment_details(command: &PaymentCommand, outcome: &SeatOutcome) -> Option<Details> {
    Some(match command {
        PaymentCommand::Refund { order, tickets, reason, .. } => (
            AuditAction::OrderRefunded,
            text(*order),
            describe_refund(outcome, tickets.len(), reason),
        ),
        PaymentCommand::CloseDebt { order, reason, is_paid, .. } => (
            AuditAction::OrderRefunded,
            text(*order),
            format!(
                "debt {}: {reason}",
                if *is_paid { "paid in another way" } else { "written off" }
            ),
        ),
        PaymentCommand::RepeatRefunds { event, orders, .. } => (
            AuditAction::OrderRefunded,
            text(*event),
            format!("orders whose refunds were repeated: {}", orders.len()),
        ),
        PaymentCommand::SellInPerson { order, sale, .. } => {
            (AuditAction::SoldInPerson, text(*order), describe_sale(outcome, sale.tender))
        }
        PaymentCommand::Note { .. }
        | PaymentCommand::Queue { .. }
        | PaymentCommand::Voided { .. }
        | PaymentCommand::CaptureFailed { .. }
        | PaymentCommand::RefundsReported { .. }
        | PaymentCommand::RefundRefused { .. }
        | PaymentCommand::RefundNext { .. }
        | PaymentCommand::RefundReplaced { .. }
        | PaymentCommand::EndExchange { .. }
        | PaymentCommand::Dispute { .. } => return None,
    })
}

fn import_details(event: EventId, action: &ImportAction, outcome: &SeatOutcome) -> Option<Details> {
    if let ImportAction::RecordPaid { orders, .. } = action {
        let detail = format!("debts of imported orders paid: {} listed", orders.len());
        return Some((AuditAction::OrderRefunded, text(event), detail));
    }
    let SeatOutcome::Imported(result) = outcome else { return None };
    let ImportResult { added, changed, voided, reserved, released, .. } = result;
    let mut detail = format!("tickets: {added} added, {changed} changed, {voided} voided");
    if reserved + released > 0 {
        detail += &format!("; pending places: {reserved} reserved, {released} released");
    }
    result.has_effect().then(|| (AuditAction::OrdersImported, text(event), detail))
}

fn ticket_details(event: EventId, action: &TicketAction, outcome: &SeatOutcome) -> Option<Details> {
    let changed = |gate: &str, change: GateChange| {
        (AuditAction::GateChanged, text(event), change.describe(gate))
    };
    Some(match action {
        TicketAction::SetGate { gate, is_closed: true, .. } => changed(gate, GateChange::Close),
        TicketAction::SetGate { gate, users, .. } => {
            changed(gate, GateChange::SetUsers(users.clone()))
        }
        TicketAction::SetGateSections { gate, sections } => {
            changed(gate, GateChange::SetSections(sections.clone()))
        }
        TicketAction::AddScanner { gate, user, creator } => {
            changed(gate, GateChange::AddLink { user: *user, creator: *creator })
        }
        TicketAction::UndoScan { ticket, gate, .. } => {
            (AuditAction::ScanUndone, text(*ticket), gate.clone().unwrap_or_default())
        }
        TicketAction::ChangeSeats(change) => {
            let order = order_of(*change.tickets.first()?).0;
            (AuditAction::SeatsChanged, text(order), format!("{} tickets", change.tickets.len()))
        }
        TicketAction::Reissue { ticket, .. } => {
            (AuditAction::CodeReplaced, text(*ticket), String::new())
        }
        TicketAction::ReissueAll { .. } => {
            let SeatOutcome::Reissued { changed, .. } = outcome else {
                return None;
            };
            let order = order_of(*changed.first()?).0;
            (AuditAction::CodeReplaced, text(order), format!("{} tickets", changed.len()))
        }
        TicketAction::Scan(_)
        | TicketAction::Offer { .. }
        | TicketAction::Withdraw { .. }
        | TicketAction::Claim { .. }
        | TicketAction::Decline { .. }
        | TicketAction::EraseReasons { .. } => return None,
    })
}

fn queue_detail(command: &QueueCommand) -> Option<String> {
    Some(match command {
        QueueCommand::Create { .. } => "create".into(),
        QueueCommand::Draw { beacon, .. } => {
            format!(
                "draw with beacon {}",
                beacon.map_or_else(|| "none".into(), |signature| signature.value())
            )
        }
        QueueCommand::Control { action, reason, .. } if reason.is_empty() => {
            describe_queue(*action)
        }
        QueueCommand::Control { action, reason, .. } => {
            format!("{}: {reason}", describe_queue(*action))
        }
        QueueCommand::Void { people, reason, .. } => {
            format!("void the places of {} people: {reason}", people.len())
        }
        QueueCommand::LeaveWaitlist { user, .. } => format!("remove {user} from the waiting list"),
        QueueCommand::Join { .. }
        | QueueCommand::Close { .. }
        | QueueCommand::Enter { .. }
        | QueueCommand::Admit { .. }
        | QueueCommand::Restored { .. }
        | QueueCommand::JoinWaitlist { .. }
        | QueueCommand::SalesEnd { .. }
        | QueueCommand::Watch { .. } => return None,
    })
}

fn describe_queue(action: QueueAction) -> String {
    match action {
        QueueAction::Pause => "pause".into(),
        QueueAction::Resume => "resume".into(),
        QueueAction::Drain => "drain".into(),
        QueueAction::Remove => "remove".into(),
        QueueAction::Bypass(person) => format!("bypass by {person}"),
        QueueAction::Change { active_max, rate_max, closes_at } => {
            let close = closes_at.map(|at| at.as_millis() / 1000);
            let set = [
                ("active_max", active_max.map(u64::from)),
                ("rate_max", rate_max.map(u64::from)),
                ("closes at Unix time", close),
            ];
            set.into_iter()
                .filter_map(|(name, value)| Some(format!("{name} {}", value?)))
                .collect::<Vec<_>>()
                .join(", ")
        }
    }
}

/// Describes a change of an allocation; `None` for other actions.
fn describe_allocation(action: &PromoAction) -> Option<String> {
    let PromoAction::Allocate { name, put_back, seats, areas } = action else { return None };
    let count =
        areas.iter().fold(seats.len() as u64, |sum, &(_, count)| sum.saturating_add(count.into()));
    Some(format!(
        "{name}: {} {count} seats and places",
        if *put_back { "put back" } else { "set aside" }
    ))
}

/// Describes a change of a promo code. The code is included, because everyone who may read the
/// audit trail may see codes.
fn describe_promo(action: &PromoAction) -> String {
    match action {
        PromoAction::Create { code, .. } => format!("{code}: created"),
        PromoAction::Duplicate { code, codes } => format!("{code}: {} copies", codes.len()),
        PromoAction::Change { code, active: Some(active), terms: None } => {
            format!("{code}: switched {}", if *active { "on" } else { "off" })
        }
        PromoAction::Change { code, .. } => format!("{code}: changed"),
        PromoAction::Allocate { .. } => String::new(),
    }
}

fn describe_sale(outcome: &SeatOutcome, tender: Tender) -> String {
    let SeatOutcome::Confirmed(sold) = outcome else { return tender.into_str().into() };
    format!(
        "{} for {} tickets: {}",
        Money { amount: sold.total, currency: sold.currency },
        sold.tickets,
        tender.into_str()
    )
}

/// Describes a refund: its amount in minor units, its tickets and the reason.
fn describe_refund(outcome: &SeatOutcome, tickets: usize, reason: &str) -> String {
    let what = if tickets == 0 { String::from("the order") } else { format!("{tickets} tickets") };
    let SeatOutcome::Voided { refund, currency, .. } = outcome else {
        return format!("{what}: {reason}");
    };
    format!("{} for {what}: {reason}", Money { amount: *refund, currency: *currency })
}
