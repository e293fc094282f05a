//! Carts: holds of several events that one payment pays. This module has the records and what follows from them. The transitions are in
//! `accounts/carts`, and their effects on holds and orders in `seats/cart.rs`.
//!
//! ```text
//! cart   Open -> Pinning -> Paying -> Selling -> Capturing -> Settling -> Confirmed
//!          ^         `---------'--> Releasing -> Released         `-----> Released (no order remains valid)
//!          `---------------------------'
//! item   Waiting -> Pinned -> Sold -> Settled       Waiting -> Refused      Pinned -> Dropped | Freed
//! ```
//! Each transition is an entry in the user's group before an event group or the provider acts on it. The attempt changes state as that of
//! an order does (see `orders.rs`): `Authorized` is the decision to sell, `Cancelling` the decision never to sell.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::ids::{AttemptId, CartId, EventId, HoldId, OrderId, Request, RequestId, UserId};
use crate::money::Currency;
use crate::orders::Attempt;
use crate::states::AttemptState;
use crate::time::{Millis, Now, Steady, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// The most holds in one cart.
pub const CART_ITEMS_MAX: usize = 10;

/// The most carts that are kept for one user. A new one replaces the oldest that is over, or else the oldest that is not being paid.
pub const CARTS_MAX: usize = 20;

/// The most payment attempts of one cart.
pub const CART_ATTEMPTS_MAX: usize = 5;

/// How long a cart can be paid: longer than any hold lasts.
pub const CART_LIFE: Millis = Millis::from_mins(120);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum CartState {
    /// It can be paid or released.
    #[n(0)]
    Open,
    /// Its holds are being pinned.
    #[n(1)]
    Pinning,
    /// All holds are pinned. The provider is asked to authorize the payment.
    #[n(2)]
    Paying,
    /// The payment is authorized. The orders are being confirmed.
    #[n(3)]
    Selling,
    /// The orders are confirmed. Their money is being captured, and the rest of the reservation released.
    #[n(4)]
    Capturing,
    /// The event groups are being informed whether the money was captured.
    #[n(5)]
    Settling,
    /// The cart is not paid. Its holds are being unpinned.
    #[n(6)]
    Releasing,
    /// Paid. Final.
    #[n(7)]
    Confirmed,
    /// Nothing was sold. Final.
    #[n(8)]
    Released,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum ItemState {
    /// Not pinned, or not known to be.
    #[n(0)]
    Waiting,
    /// Pinned for the cart's last attempt.
    #[n(1)]
    Pinned,
    /// Its event group refused to pin it.
    #[n(2)]
    Refused,
    /// Its order is confirmed.
    #[n(3)]
    Sold,
    /// Its event was cancelled before it could be sold. No money is captured for it.
    #[n(4)]
    Dropped,
    /// No longer pinned: the hold is active again or has expired.
    #[n(5)]
    Freed,
    /// The event group knows whether the money was captured.
    #[n(6)]
    Settled,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct CartItem {
    #[n(0)]
    pub event: EventId,
    #[n(1)]
    pub hold: HoldId,
    /// Its order. Until the hold is pinned, the id for the order if the hold has none yet.
    #[n(2)]
    pub order: OrderId,
    /// The total that was quoted for the hold, in minor units.
    #[n(3)]
    pub total: u64,
    #[n(4)]
    pub state: ItemState,
    /// Why it cannot be paid; empty = it can.
    #[cbor(n(5), with = "crate::codec::shared")]
    pub code: Arc<str>,
}

impl CartItem {
    pub fn is_sold(&self) -> bool {
        matches!(self.state, ItemState::Sold | ItemState::Settled)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Cart {
    /// The slot is that of the user.
    #[n(0)]
    pub id: CartId,
    #[n(1)]
    pub user: UserId,
    #[n(2)]
    pub state: CartState,
    #[n(3)]
    pub currency: Currency,
    /// From 1 to [`CART_ITEMS_MAX`] holds.
    #[n(4)]
    pub items: Vec<CartItem>,
    /// Oldest first, at most [`CART_ATTEMPTS_MAX`]. Only the last one can be in progress.
    #[n(5)]
    pub attempts: Vec<Attempt>,
    #[n(6)]
    pub opened_at: Timestamp,
    /// When the cart expires, for display.
    #[n(7)]
    pub expires_at: Timestamp,
    /// When the cart expires, in steady time. This value decides.
    #[n(8)]
    pub expires: Steady,
    /// Whether the cart is over once its holds are no longer pinned.
    #[n(9)]
    pub ends: bool,
}

impl Cart {
    /// The total of all holds, in minor units.
    pub fn total(&self) -> u64 {
        self.items.iter().fold(0, |sum, item| sum.saturating_add(item.total))
    }

    /// The total of the confirmed orders, in minor units. This amount is captured.
    pub fn sold_total(&self) -> u64 {
        self.items.iter().filter(|item| item.is_sold()).fold(0, |sum, item| sum.saturating_add(item.total))
    }

    pub fn last(&self) -> Option<&Attempt> {
        self.attempts.last()
    }

    /// Whether the cart has pending work.
    pub fn is_busy(&self) -> bool {
        !matches!(self.state, CartState::Open | CartState::Confirmed | CartState::Released)
    }

    /// The cart as shown to its user. Recomputes the expiry, because clocks may have been corrected since the last change.
    pub fn seen(self, now: Now) -> Self {
        Self { expires_at: now.moment(self.expires), ..self }
    }

    /// Whether the cart may be deleted: it is paid, released or expired.
    pub fn is_over(&self, now: Steady) -> bool {
        match self.state {
            CartState::Confirmed | CartState::Released => true,
            CartState::Open => self.expires <= now,
            _ => false,
        }
    }

    /// Whether the cart counts as paid: some orders are confirmed, and their money was captured or still can be.
    pub fn is_paid(&self) -> bool {
        let is_past = matches!(self.state, CartState::Capturing | CartState::Settling | CartState::Confirmed);
        let is_lost = self.last().is_some_and(|last| last.state == AttemptState::CaptureFailed) && !self.stands();
        is_past && !is_lost && self.items.iter().any(CartItem::is_sold)
    }

    /// The deadline of the current attempt, if it can still be given up.
    pub fn gives_up_at(&self) -> Option<Steady> {
        let waits = matches!(self.state, CartState::Pinning | CartState::Paying);
        self.last().filter(|_| waits).and_then(Attempt::gives_up_at)
    }

    /// Whether any order remains valid: free ones always do, the others once their money is captured.
    pub fn stands(&self) -> bool {
        let is_paid = self.last().is_some_and(|last| last.state == AttemptState::Captured);
        self.items.iter().any(|item| item.is_sold() && (is_paid || item.total == 0))
    }
}

/// The cart id under which the holds of an attempt are pinned. Event groups see each attempt as a separate cart, so that a late message
/// about an earlier attempt does not affect a later one.
pub const fn pinned_by(attempt: AttemptId) -> CartId {
    CartId(attempt.0)
}

/// The request that pins one hold of a cart. It is the same for every retry, so that all of them get the first answer.
pub const fn pin_request(attempt: AttemptId, item: usize, hold: HoldId) -> Request {
    Request { id: RequestId(attempt.0.wrapping_add(1 + item as u128)), fingerprint: hold.0 as u64 }
}
