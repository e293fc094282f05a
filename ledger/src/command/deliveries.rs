//! Records that event groups send to user groups: tickets, orders, and the reasons for some
//! e-mails.

use alloc::sync::Arc;

use crate::ids::{EventId, HoldId, OrderId, UserId};
use crate::model::bundles::BundleOrigin;
use crate::model::orders::{DisputeState, IncludedFee, Order, Receipt, TaxRate};
use crate::model::tickets::{AllDates, TicketRecord};
use crate::money::Currency;
use crate::states::OrderState;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

/// An order as stored in its owner's group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct OrderRecord {
    #[n(0)]
    pub id: OrderId,
    #[n(1)]
    pub revision: u32,
    #[n(2)]
    pub user: UserId,
    #[n(3)]
    pub event: EventId,
    /// The total, in minor units.
    #[n(4)]
    pub total: u64,
    /// The discount of the promo code, in minor units. The total is after the discount.
    #[n(5)]
    pub discount: u64,
    /// The refunded amount, in minor units.
    #[n(6)]
    pub refunded: u64,
    #[n(7)]
    pub currency: Currency,
    #[n(8)]
    pub receipt: Receipt,
    #[n(9)]
    pub tickets: u32,
    #[n(10)]
    pub confirmed_at: Timestamp,
    #[n(11)]
    pub state: OrderState,
    #[n(12)]
    pub tax: TaxRate,
    /// Set on a date's order from a bundle.
    #[cbor(n(13), with = "crate::codec::shared", has_nil)]
    pub bundle: Option<Arc<BundleOrigin>>,
    /// The position among the order's refunds of the one that this revision adds, if it moves money
    /// or ends tickets or dates. Only deliveries have it, from feature level 3 on.
    #[n(14)]
    pub new_refund: Option<u32>,
    /// Set if an import has caused this revision, which is then mailed to nobody. Only deliveries
    /// have it, from feature level 3 on.
    #[n(15)]
    pub is_quiet: Option<bool>,
    /// The booking fee that the total includes.
    #[n(16)]
    pub fee: Option<IncludedFee>,
}

impl OrderRecord {
    /// The record of an order of this event.
    pub fn new(event: EventId, currency: Currency, order: &Order) -> Self {
        Self {
            id: order.id,
            revision: order.revision,
            user: order.user,
            event,
            total: order.total,
            discount: order.discount(),
            refunded: order.refunded,
            currency,
            receipt: order.receipt,
            tax: order.tax,
            tickets: order.tickets.len() as u32,
            confirmed_at: order.confirmed_at,
            state: order.state,
            bundle: order.bundle.clone(),
            new_refund: None,
            is_quiet: None,
            fee: order.included_fee(),
        }
    }
}

/// A record that an event group sends to a user group. The receiver upserts by id and epoch (or
/// revision), so repeats are harmless.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Delivery {
    /// A ticket was issued or changed.
    #[n(0)]
    Ticket(#[n(0)] TicketRecord),
    /// An order was confirmed or changed.
    #[n(1)]
    Order(#[n(0)] OrderRecord),
    /// Seats are held for a buyer on a waiting list. The receiver stores only the e-mail about it.
    #[n(2)]
    SeatsHeld {
        #[n(0)]
        user: UserId,
        #[n(1)]
        event: EventId,
        #[n(2)]
        hold: HoldId,
        /// Whether staff or a cancellation ended the hold instead.
        #[n(3)]
        is_revoked: bool,
    },
    /// An order needs the attention of staff. The receiver stores only the e-mail about it.
    #[n(3)]
    Incident {
        #[n(0)]
        event: EventId,
        #[n(1)]
        incident: Incident,
    },
    /// The event of a waiting list was cancelled. The receiver stores only the e-mail about it.
    #[n(4)]
    WaitlistEnded {
        #[n(0)]
        user: UserId,
        #[n(1)]
        event: EventId,
    },
    /// An order could not refund the tickets that it replaces. The receiver stores only the e-mail.
    #[n(5)]
    ExchangeRefused {
        #[n(0)]
        user: UserId,
        #[n(1)]
        event: EventId,
        #[n(2)]
        order: OrderId,
    },
    /// A bundle has reserved a subscriber's seats. The receiver stores only the e-mail about it.
    #[n(6)]
    Renewal {
        #[n(0)]
        user: UserId,
        #[n(1)]
        event: EventId,
        #[n(2)]
        reservation: HoldId,
    },
    /// All free places of a date are lent. The receiver stores only the e-mail to staff.
    #[n(7)]
    Shortage {
        #[n(0)]
        event: EventId,
        #[n(1)]
        bundle: EventId,
    },
    /// A renewal ends before its deadline, because its bundle is cancelled or stops sooner. The
    /// receiver stores only the e-mail about it.
    #[n(8)]
    RenewalChanged {
        #[n(0)]
        user: UserId,
        #[n(1)]
        event: EventId,
        #[n(2)]
        reservation: HoldId,
        /// When it ends now.
        #[n(3)]
        until: Timestamp,
    },
}

/// Something that happened to the payment of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Incident {
    #[n(0)]
    pub order: OrderId,
    #[n(1)]
    pub kind: IncidentKind,
    /// The amount of the refund or dispute, in minor units.
    #[n(2)]
    pub amount: u64,
    /// The position of the refund or dispute in the order. It tells equal incidents apart.
    #[n(3)]
    pub number: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum IncidentKind {
    #[n(0)]
    RefundFailed,
    /// A dispute reached this state.
    #[n(1)]
    Dispute(#[n(0)] DisputeState),
    #[n(2)]
    ExchangeRefused,
    /// A refund in the provider's dashboard has paid one that waited for the balance.
    #[n(3)]
    RefundSettled,
    /// The provider has both a refund that waited for the balance, and an equal one from its
    /// dashboard.
    #[n(4)]
    RefundDoubled,
}

impl Delivery {
    /// The user whose group receives the record.
    pub fn user(&self) -> UserId {
        match self {
            Self::Ticket(ticket) => ticket.user,
            Self::Order(order) => order.user,
            Self::SeatsHeld { user, .. }
            | Self::WaitlistEnded { user, .. }
            | Self::ExchangeRefused { user, .. }
            | Self::Renewal { user, .. }
            | Self::RenewalChanged { user, .. } => *user,
            // These belong to no account.
            Self::Incident { .. } | Self::Shortage { .. } => UserId(0),
        }
    }

    pub fn event(&self) -> EventId {
        match self {
            Self::Ticket(ticket) => ticket.event,
            Self::Order(order) => order.event,
            Self::SeatsHeld { event, .. }
            | Self::Incident { event, .. }
            | Self::WaitlistEnded { event, .. }
            | Self::ExchangeRefused { event, .. }
            | Self::Renewal { event, .. }
            | Self::RenewalChanged { event, .. }
            | Self::Shortage { event, .. } => *event,
        }
    }

    /// Makes the record of an order or a ticket cause no e-mail.
    pub(crate) fn silence(&mut self) {
        match self {
            Self::Order(order) => order.is_quiet = Some(true),
            Self::Ticket(ticket) => ticket.all_dates = Some(AllDates::Quiet),
            _ => (),
        }
    }

    /// The size of its encoding, in bytes.
    pub fn encoded_len(&self) -> usize {
        minicbor::len(self)
    }
}
