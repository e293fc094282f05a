//! Limits by payment card. A guest needs only an e-mail address, and network addresses are cheap.
//! So a person who poses as fifty guests in fifty places is recognised by the card. A card can pay
//! for a family, but not for a whole venue.
//!
//! A free order has no card. It has the buyer's network address instead, and its tickets count
//! towards the limits of that address.

use alloc::vec::Vec;

use crate::cow::CowMap;
use crate::model::orders::Order;
use crate::model::origin::Origin;
use crate::seats::booking::address_limits::tally;
use crate::seats::event::EventSale;

/// A card can pay for as many places as this many buyers.
const BUYERS: u32 = 2;

/// The places that an order paid for, by the key under which they count: its card, or its address
/// and network if it is free.
pub(crate) type CardUse = [Option<(u64, u32)>; 2];

impl EventSale {
    pub(crate) fn card_use(&self, order: &Order) -> CardUse {
        let count = order.tickets.iter().fold(0, |count, ticket| count + u32::from(!ticket.void));
        let keys = if order.total == 0 { Origin(order.card).keys() } else { [order.card, 0] };
        keys.map(|key| (key != 0 && count > 0).then_some((key, count)))
    }

    /// Updates the counts of cards after an order changed.
    pub(crate) fn recount_card(&mut self, before: CardUse, after: CardUse) {
        if before != after {
            before
                .into_iter()
                .flatten()
                .for_each(|(key, count)| tally(&mut self.cards, key, -i64::from(count)));
            after
                .into_iter()
                .flatten()
                .for_each(|(key, count)| tally(&mut self.cards, key, count.into()));
        }
    }

    /// Rebuilds the counts from all orders.
    pub(crate) fn derive_cards(&mut self) {
        let used: Vec<_> =
            self.orders.sorted().into_iter().map(|(_, order)| self.card_use(order)).collect();
        self.cards = CowMap::new();
        used.into_iter().for_each(|used| self.recount_card(CardUse::default(), used));
    }

    /// The most tickets that one card can pay for; 0 = no limit.
    pub fn card_limit(&self) -> u32 {
        self.terms.per_user_limit.saturating_mul(BUYERS)
    }

    /// Whether `count` more tickets would put the card over its limit.
    pub(crate) fn exceeds_card_limit(&self, card: u64, count: u32) -> bool {
        self.card_limit() > 0
            && self.cards.get(&card).copied().unwrap_or(0).saturating_add(count) > self.card_limit()
    }
}
