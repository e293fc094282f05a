//! The types of changes in the API.

pub mod message;

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::{Change, EventChange, TicketChange};
use boxoffice_ledger::model::orders::DisputeState;
use boxoffice_ledger::states::{HoldState, OrderState, RefundState, SeatState};
use strum::VariantNames;

/// Every type of change.
pub const KINDS: [&str; 45] = [
    "event.created",
    "event.published",
    "event.updated",
    "event.postponed",
    "event.cancelled",
    "event.deleted",
    "sale.state_changed",
    "price.changed",
    "seat.available",
    "seat.held",
    "seat.sold",
    "seat.blocked",
    "area.changed",
    "hold.active",
    "hold.paying",
    "hold.converted",
    "hold.released",
    "hold.expired",
    "hold.revoked",
    "order.awaiting_payment",
    "order.confirmed",
    "order.partially_refunded",
    "order.refunded",
    "order.refund_owed",
    "order.refund_written_off",
    "order.failed",
    "order.capture_failed",
    "order.charged_back",
    "refund.requested",
    "refund.done",
    "refund.failed",
    "dispute.inquiry",
    "dispute.closed",
    "dispute.open",
    "dispute.lost",
    "dispute.won",
    "ticket.issued",
    "ticket.offered",
    "ticket.offer_withdrawn",
    "ticket.reissued",
    "ticket.transferred",
    "ticket.void",
    "ticket.checked_in",
    "ticket.checked_out",
    "ticket.scan_undone",
];

/// Represents [`KINDS`] in schemas.
pub struct Kind;

impl VariantNames for Kind {
    const VARIANTS: &'static [&'static str] = &KINDS;
}

/// The type of a change. `None` for internal changes.
pub fn kind(change: &Change) -> Option<&'static str> {
    Some(match change {
        Change::CatalogEvent { what, .. } => match what {
            EventChange::Created => "event.created",
            EventChange::Published => "event.published",
            EventChange::Updated => "event.updated",
            EventChange::Postponed => "event.postponed",
            EventChange::Cancelled => "event.cancelled",
            EventChange::Deleted => "event.deleted",
            EventChange::Provisioned | EventChange::Figures | EventChange::Related => return None,
        },
        Change::Sale { .. } => "sale.state_changed",
        Change::Price { .. } => "price.changed",
        Change::Seats { state, .. } => match state {
            SeatState::Available => "seat.available",
            SeatState::Held | SeatState::Pinned => "seat.held",
            SeatState::Sold => "seat.sold",
            SeatState::Blocked | SeatState::Killed => "seat.blocked",
        },
        Change::Area { .. } => "area.changed",
        Change::Hold { state, .. } => hold_kind(*state),
        Change::Order { state, .. } => order_kind(*state),
        Change::Refund { state, .. } => match state {
            RefundState::Requested => "refund.requested",
            RefundState::Done => "refund.done",
            RefundState::Failed => "refund.failed",
        },
        Change::Dispute { state, .. } => match state {
            DisputeState::Inquiry => "dispute.inquiry",
            DisputeState::Closed => "dispute.closed",
            DisputeState::Open => "dispute.open",
            DisputeState::Lost => "dispute.lost",
            DisputeState::Won => "dispute.won",
        },
        Change::Ticket { what, .. } => match what {
            TicketChange::Issued => "ticket.issued",
            TicketChange::Offered => "ticket.offered",
            TicketChange::Withdrawn => "ticket.offer_withdrawn",
            TicketChange::Reissued => "ticket.reissued",
            TicketChange::Transferred => "ticket.transferred",
            TicketChange::Void => "ticket.void",
            TicketChange::CheckedIn => "ticket.checked_in",
            TicketChange::CheckedOut => "ticket.checked_out",
            TicketChange::ScanUndone => "ticket.scan_undone",
        },
        _ => return None,
    })
}

fn hold_kind(state: HoldState) -> &'static str {
    match state {
        HoldState::Active => "hold.active",
        HoldState::Paying => "hold.paying",
        HoldState::Converted => "hold.converted",
        HoldState::Released => "hold.released",
        HoldState::Expired => "hold.expired",
        HoldState::Revoked => "hold.revoked",
    }
}

fn order_kind(state: OrderState) -> &'static str {
    match state {
        OrderState::AwaitingPayment => "order.awaiting_payment",
        OrderState::Confirmed => "order.confirmed",
        OrderState::PartiallyRefunded => "order.partially_refunded",
        OrderState::Refunded => "order.refunded",
        OrderState::RefundOwed => "order.refund_owed",
        OrderState::RefundWrittenOff => "order.refund_written_off",
        OrderState::Failed => "order.failed",
        OrderState::CaptureFailed => "order.capture_failed",
        OrderState::ChargedBack => "order.charged_back",
    }
}

/// The event that a change belongs to.
pub fn event(change: &Change) -> Option<EventId> {
    match change {
        Change::CatalogEvent { event, .. }
        | Change::Sale { event, .. }
        | Change::Price { event, .. }
        | Change::Seats { event, .. }
        | Change::Area { event, .. }
        | Change::Hold { event, .. }
        | Change::Order { event, .. }
        | Change::Refund { event, .. }
        | Change::Dispute { event, .. }
        | Change::Ticket { event, .. } => Some(*event),
        _ => None,
    }
}

/// Whether a filter of these types includes this one. An empty filter includes every type.
pub fn wants(types: &[String], kind: &str) -> bool {
    types.is_empty() || types.iter().any(|wanted| wanted == kind)
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::ids::{TicketId, UserId};

    #[test]
    fn every_type_is_listed_once() {
        let mut kinds = KINDS.to_vec();
        kinds.sort_unstable();
        kinds.dedup();
        assert_eq!(kinds.len(), KINDS.len());

        let ticket =
            |what| Change::Ticket { event: EventId(1), ticket: TicketId(1), user: UserId(1), what };
        for what in [
            TicketChange::Issued,
            TicketChange::Offered,
            TicketChange::Withdrawn,
            TicketChange::Reissued,
            TicketChange::Transferred,
            TicketChange::Void,
            TicketChange::CheckedIn,
            TicketChange::CheckedOut,
        ] {
            assert!(KINDS.contains(&kind(&ticket(what)).unwrap()), "{what:?}");
        }
        assert_eq!(kind(&Change::Outbox { target: 1 }), None);
        assert!(wants(&[], "x") && wants(&["x".into()], "x") && !wants(&["y".into()], "x"));
    }
}
