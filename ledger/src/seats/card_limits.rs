//! Limits by payment card. A guest needs only an e-mail address, and network addresses are cheap. So a person who poses as fifty guests in
//! fifty places is recognised by the card. A card can pay for a family, but not for a whole venue.
//!
//! A free order has no card. It has the buyer's network address instead, and its tickets count towards the limit of that address.

use alloc::vec::Vec;

use super::event::EventSale;
use super::transaction::Transaction;
use crate::cow::CowMap;
use crate::orders::{Attempt, Order};
use crate::outcome::Rejection;
use crate::states::OrderState;

/// A card can pay for as many places as this many buyers.
const BUYERS: u32 = 2;

impl EventSale {
    /// The card of an order, and the number of places that it pays or paid for; `None` if the card is unknown or pays for nothing.
    pub(crate) fn card_use(&self, order: &Order) -> Option<(u64, u32)> {
        let is_paying = order.attempts.last().is_some_and(Attempt::is_live);
        let count = match order.state {
            OrderState::AwaitingPayment if is_paying => self.hold_of(order).map_or(0, |hold| hold.items.count()),
            _ => order.tickets.iter().fold(0, |count, ticket| count + u32::from(!ticket.void)),
        };
        (order.card != 0 && count > 0).then_some((order.card, count))
    }

    /// Updates the counts of cards after an order changed.
    pub(crate) fn recount_card(&mut self, before: Option<(u64, u32)>, after: Option<(u64, u32)>) {
        if before == after {
            return;
        }
        if let Some((card, count)) = before {
            let left = self.cards.get(&card).map_or(0, |paid| paid.saturating_sub(count));
            if left > 0 {
                self.cards.insert(card, left)
            } else {
                self.cards.remove(&card)
            };
        }
        if let Some((card, count)) = after {
            let paid = self.cards.get_or_insert_with(card, || 0);
            *paid = paid.saturating_add(count);
        }
    }

    /// Rebuilds the counts from all orders.
    pub(crate) fn derive_cards(&mut self) {
        let used: Vec<_> = self.orders.sorted().into_iter().filter_map(|(_, order)| self.card_use(order)).collect();
        self.cards = CowMap::new();
        used.into_iter().for_each(|used| self.recount_card(None, Some(used)));
    }
}

impl Transaction<'_> {
    /// Refuses a payment that would take the card beyond its limit.
    pub(crate) fn check_card_limit(&self, card: Option<u64>, count: u32) -> Result<(), Rejection> {
        let limit = self.sale.terms.per_user_limit.saturating_mul(BUYERS);
        let Some(card) = card.filter(|_| limit > 0) else { return Ok(()) };
        let paid = self.sale.cards.get(&card).copied().unwrap_or(0);
        if paid.saturating_add(count) > limit { Err(Rejection::CardLimit { limit }) } else { Ok(()) }
    }
}
