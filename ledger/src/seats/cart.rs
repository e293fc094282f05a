//! Orders that a cart pays. The cart's own group decides when they are pinned, sold and released. An event group never guesses the state of
//! a cart: the cart worker repeats its commands until they arrive.

use super::lifecycle::not_found;
use super::pay::{Decision, Payment, new_order, wrong};
use super::transaction::Transaction;
use crate::ids::{AttemptId, CartId, HoldId, OrderId, UserId};
use crate::orders::Actor;
use crate::orders::{Attempt, Order};
use crate::outcome::{Rejection, SeatOutcome};
use crate::states::{AttemptState, HoldState, OrderState, SaleState, SeatState};

impl Transaction<'_> {
    /// Pins a hold for a cart. A repeat gets the same answer.
    pub(crate) fn pin(&mut self, id: HoldId, user: UserId, order: OrderId, cart: CartId, card: Option<u64>) -> Decision {
        if self.is_pinned_by(id, user, cart) {
            return self.pinned(id).map(|outcome| (outcome, true));
        }
        let hold = self.active_hold(id, Actor::User(user))?.clone();
        if self.sale.head.state == SaleState::Cancelled {
            return Err(wrong("the sale is cancelled"));
        }
        self.within_card_limit(card, hold.items.count())?;
        let order = match hold.order {
            Some(known) => known,
            None if self.sale.orders.contains(&order) => return Err(wrong("an order with this id exists")),
            None => {
                self.add_order(new_order(&hold, order));
                order
            }
        };
        self.move_items(hold.items.as_slice(), SeatState::Held, SeatState::Pinned, id.0);
        self.change_hold(id, |hold| {
            hold.state = HoldState::Paying;
            hold.order = Some(order);
        });
        self.change_order(order, |order| {
            order.cart = Some(cart);
            order.card = card.unwrap_or(0);
        });
        self.pinned(id).map(|outcome| (outcome, false))
    }

    fn is_pinned_by(&self, id: HoldId, user: UserId, cart: CartId) -> bool {
        let hold = self.sale.holds.get(&id).filter(|hold| hold.user == user && hold.state == HoldState::Paying);
        hold.and_then(|hold| self.sale.orders.get(&hold.order?)).is_some_and(|order| order.cart == Some(cart))
    }

    fn pinned(&self, id: HoldId) -> Result<SeatOutcome, Rejection> {
        self.sale.hold(id, self.now).map(SeatOutcome::Paying).ok_or_else(|| not_found("hold"))
    }

    /// Sells what a cart's authorized attempt pays for.
    pub(crate) fn cart_confirm(&mut self, id: OrderId, cart: CartId, attempt: AttemptId, reference: &str) -> Decision {
        let order = self.of_cart(id, cart)?;
        if order.state != OrderState::AwaitingPayment {
            return Ok((SeatOutcome::Confirmed(order.confirmation(self.sale.terms.currency)), true));
        }
        if self.sale.head.state == SaleState::Cancelled {
            return Err(wrong("the sale is cancelled: release this part of the cart's authorization at the provider"));
        }
        let hold = self.sale.hold_of(order).filter(|hold| hold.state == HoldState::Paying).cloned();
        let hold = hold.ok_or_else(|| wrong("the order's hold is not being paid"))?;
        let payment = match order.total {
            0 => Payment::Free,
            _ => Payment::Cart(Attempt { reference: reference.into(), ..Attempt::new(attempt, AttemptState::Authorized, self.now) }),
        };
        self.sell(&hold, id, payment).map(|outcome| (outcome, false))
    }

    /// Returns a hold that the cart does not pay to its owner, or ends it if its time is over.
    pub(crate) fn cart_release(&mut self, id: OrderId, cart: CartId) -> Decision {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        let (hold, tries) = (order.hold, order.attempts.len());
        if order.cart != Some(cart) {
            return self.hold_outcome(hold).map(|outcome| (outcome, true));
        }
        if order.state != OrderState::AwaitingPayment {
            return Err(wrong("the order is confirmed"));
        }
        self.change_order(id, |order| order.cart = None);
        self.unpin(hold, tries);
        self.hold_outcome(hold).map(|outcome| (outcome, false))
    }

    fn of_cart(&self, id: OrderId, cart: CartId) -> Result<&Order, Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        if order.cart == Some(cart) { Ok(order) } else { Err(wrong("the order is not paid by this cart")) }
    }
}
