//! Limits by payment card. A guest needs only an e-mail address, and network addresses are cheap. So a person who poses as fifty guests in
//! fifty places is recognised by the card. A card can pay for a family, but not for a whole venue.
//!
//! A free order has no card. It has the buyer's network address instead, and its tickets count towards the limits of that address.

use alloc::vec::Vec;

use crate::cow::CowMap;
use crate::model::orders::{Attempt, Order};
use crate::model::origin::Origin;
use crate::outcome::Rejection;
use crate::seats::booking::address_limits::tally;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::states::OrderState;

/// A card can pay for as many places as this many buyers.
const BUYERS: u32 = 2;

/// The places that an order pays or paid for, by the key under which they count: its card, or its address and network if it is free.
pub(crate) type CardUse = [Option<(u64, u32)>; 2];

impl EventSale {
    pub(crate) fn card_use(&self, order: &Order) -> CardUse {
        let is_paying = order.attempts.last().is_some_and(Attempt::is_live);
        let count = match order.state {
            OrderState::AwaitingPayment if is_paying => self.hold_of(order).map_or(0, |hold| hold.items.count()),
            _ => order.tickets.iter().fold(0, |count, ticket| count + u32::from(!ticket.void)),
        };
        let keys = if order.total == 0 { Origin(order.card).keys() } else { [order.card, 0] };
        keys.map(|key| (key != 0 && count > 0).then_some((key, count)))
    }

    /// Updates the counts of cards after an order changed.
    pub(crate) fn recount_card(&mut self, before: CardUse, after: CardUse) {
        if before != after {
            before.into_iter().flatten().for_each(|(key, count)| tally(&mut self.cards, key, -i64::from(count)));
            after.into_iter().flatten().for_each(|(key, count)| tally(&mut self.cards, key, count.into()));
        }
    }

    /// Rebuilds the counts from all orders.
    pub(crate) fn derive_cards(&mut self) {
        let used: Vec<_> = self.orders.sorted().into_iter().map(|(_, order)| self.card_use(order)).collect();
        self.cards = CowMap::new();
        used.into_iter().for_each(|used| self.recount_card(CardUse::default(), used));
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
