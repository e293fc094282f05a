//! The terms of a sale, and their validation.

use alloc::boxed::Box;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use super::{BlockAction, Due, RefundPolicy};
use crate::limits::{BLOCKED_RANGES_MAX, HOLD_TTL_RANGE, OFFER_TTL_MAX, PRICE_MAX};
use crate::model::bundles::BundleTerms;
use crate::model::invalid_field::InvalidField;
use crate::model::orders::{BookingFee, ExchangeTerms, TaxRate};
use crate::model::pricing::{Policy, SaleDates, SaleProgress, invalid_policies_field};
use crate::model::ticket_types::{TicketType, TypeNumber, TypePrice, invalid_types_field};
use crate::model::tickets::{EntryTerms, TicketRecord};
use crate::money::Currency;
use crate::outcome::Rejection;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// The terms on which an event is sold. The catalog and the event's group each have a copy. A
/// correction is written to the catalog, and then delivered to the group. It cannot change the
/// currency, the prices or their policies: after publishing, the group decides prices.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct SaleTerms {
    #[n(0)]
    pub currency: Currency,
    /// The price of each level of the plan, in minor units, by level index.
    #[n(1)]
    pub prices: Vec<u64>,
    /// The most tickets one user may hold or own at a time, over all price levels. 0 = no limit.
    #[n(2)]
    pub per_user_limit: u32,
    /// How many holds one user may release or let expire within a day before the next hold must
    /// wait, longer each time ([`crate::seats::Lapses`]). 0 = no limit.
    #[n(3)]
    pub abandoned_holds_max: u32,
    /// The TTL of a hold: 2 to 30 minutes.
    #[n(4)]
    pub hold_ttl: Millis,
    /// Whether to refuse a choice that leaves a single free seat between taken ones.
    #[n(5)]
    pub orphan_rule: bool,
    /// The earliest time of a hold; `None` = as soon as the sale is open.
    #[n(6)]
    pub opens_at: Option<Timestamp>,
    /// Whether the sale stays closed until its coordinator opens it.
    #[n(7)]
    pub opens_by_hand: bool,
    /// The refund policy for buyers and staff.
    #[n(8)]
    pub refunds: RefundPolicy,
    /// When tickets admit, and whether they may be transferred.
    #[n(9)]
    pub entry: EntryTerms,
    /// The price policy of each level, by level index; empty = all prices are fixed.
    #[n(10)]
    pub pricing: Vec<Policy>,
    /// Reduced prices that buyers can choose for a seat. Once the event is published, types are
    /// only appended or switched off.
    #[n(11)]
    pub ticket_types: Vec<TicketType>,
    /// The number of corrections since the event was published. Set only by the catalog.
    #[n(12)]
    pub version: u32,
    /// How long seats are held for a buyer on the waiting list; `None` = the longer, the more time
    /// is left of the sale.
    #[n(13)]
    pub offer_ttl: Option<Millis>,
    /// The seats that are blocked or killed when the sale is created, as ascending ranges of
    /// indexes.
    #[n(15)]
    pub blocked: Vec<(Range<u32>, BlockAction)>,
    /// The rate for new orders.
    #[n(16)]
    pub tax: TaxRate,
    /// The first part of its receipt numbers, which no other event has; 0 in a draft. Set only by
    /// the catalog.
    #[n(17)]
    pub receipt_prefix: u32,
    /// `None` = buyers cannot exchange tickets.
    #[n(18)]
    pub exchange: Option<ExchangeTerms>,
    /// How often the deadlines have moved with the start since publishing. It tells the group that
    /// an earlier deadline breaks no promise. `None` = not rescheduled since feature level 2.
    #[n(19)]
    pub moves: Option<u32>,
    /// When the house last improved the refund policy, or postponed the event. Set only by the
    /// event's group, from feature level 2.
    #[n(20)]
    pub refunds_opened_at: Option<Timestamp>,
    /// The point from which the plan of a price by scarcity runs. Set only by the event's group,
    /// from feature level 2.
    #[n(21)]
    pub progress: Option<SaleProgress>,
    /// Set only by the event's group, and current only while a price policy needs them.
    #[n(22)]
    pub dates: Option<Box<SaleDates>>,
    /// Set if the event sells seats of other events.
    #[cbor(n(23), with = "crate::codec::shared", has_nil)]
    pub bundle: Option<Arc<BundleTerms>>,
    /// The fee that the prices of new orders include. From feature level 3 on.
    #[n(24)]
    pub booking_fee: Option<BookingFee>,
}

impl TicketRecord {
    /// The name of its type; `None` for the full price. `terms` are those of its event.
    pub fn type_name<'a>(&'a self, terms: &'a SaleTerms) -> Option<&'a str> {
        match self.ticket_type {
            Some(number) => Some(&terms.ticket_type(number)?.name),
            None => self.bundle.as_ref()?.type_name(self.id),
        }
    }
}

impl SaleTerms {
    /// The default terms: fixed prices, 8 tickets per buyer, holds of 8 minutes, refunds by staff,
    /// and a sale that opens at once.
    pub fn new(currency: Currency, prices: Vec<u64>) -> Self {
        Self {
            currency,
            prices,
            per_user_limit: 8,
            abandoned_holds_max: 12,
            hold_ttl: Millis::from_mins(8),
            orphan_rule: false,
            opens_at: None,
            opens_by_hand: false,
            refunds: RefundPolicy::default(),
            entry: EntryTerms::default(),
            pricing: Vec::new(),
            ticket_types: Vec::new(),
            version: 0,
            offer_ttl: None,
            tax: TaxRate(0),
            receipt_prefix: 0,
            exchange: None,
            moves: None,
            refunds_opened_at: None,
            progress: None,
            dates: None,
            bundle: None,
            booking_fee: None,
            blocked: Vec::new(),
        }
    }

    /// Whether buyers can exchange at least as late and as cheaply as under `promised`.
    pub fn keeps_exchange_of(&self, promised: &Self, start: Timestamp) -> bool {
        let end = |terms| Due::of_exchange(terms).time(start);
        promised.exchange.is_none_or(|old| {
            self.exchange
                .is_some_and(|new| end(new) >= end(old) && new.keep_fixed <= old.keep_fixed)
        })
    }

    pub fn ticket_type(&self, number: TypeNumber) -> Option<&TicketType> {
        self.ticket_types.get(number.index())
    }

    /// The ticket type with exactly this name.
    pub fn type_named(&self, name: &str) -> Option<TypeNumber> {
        TypeNumber::at(self.ticket_types.iter().position(|known| known.name == name)?)
    }

    /// Replaces [`Self::blocked`]. `seats` must be ascending.
    pub fn set_blocked(&mut self, seats: impl IntoIterator<Item = (u32, BlockAction)>) {
        self.blocked.clear();
        for (seat, action) in seats {
            match self.blocked.last_mut() {
                Some((seats, last)) if (seats.end, *last) == (seat, action) => seats.end += 1,
                _ => self.blocked.push((seat..seat + 1, action)),
            }
        }
    }

    /// Gives scarcity to the levels that follow demand. It is for terms without a sale: those of a
    /// draft or a copy.
    pub fn replace_demand(&mut self) {
        for (policy, &price) in self.pricing.iter_mut().zip(&self.prices) {
            policy.replace_demand(price);
        }
    }

    /// The active types whose fixed amount no buyer would pay, because every seat always costs
    /// less. Each comes with its index.
    pub fn types_above_prices(&self) -> impl Iterator<Item = (usize, &TicketType)> {
        let ceiling = |(level, &price): (usize, &u64)| {
            self.pricing.get(level).map_or(price, |policy| policy.bounds(price).max)
        };
        let highest = self.prices.iter().enumerate().map(ceiling).max().unwrap_or(PRICE_MAX);
        let types = self.ticket_types.iter().enumerate();
        types.filter(move |(_, one)| {
            one.is_active && matches!(one.price, TypePrice::Fixed(amount) if amount > highest)
        })
    }

    /// Checks the terms by themselves.
    ///
    /// # Errors
    /// [`Rejection::Malformed`], for the first invalid field.
    pub(crate) fn check(&self) -> Result<(), Rejection> {
        let malformed = |pointer: &str, detail: &str| {
            Err(Rejection::Malformed { pointer: pointer.into(), detail: detail.into() })
        };
        if !HOLD_TTL_RANGE.contains(&self.hold_ttl) {
            return malformed("/terms/hold_ttl", "1 second to 30 minutes");
        }
        if self.offer_ttl.is_some_and(|ttl| ttl < *HOLD_TTL_RANGE.start() || ttl > OFFER_TTL_MAX) {
            return malformed("/terms/offer_ttl", "1 second to 7 days");
        }
        if self.tax.0 > TaxRate::PPM_MAX {
            return malformed("/terms/tax", "at most 1,000,000 parts per million");
        }
        if let Some(InvalidField { pointer, detail }) =
            self.booking_fee.as_ref().and_then(BookingFee::invalid_field)
        {
            return malformed(&format!("/terms/booking_fee{pointer}"), &detail);
        }
        if let Some(InvalidField { pointer, detail }) = self.refunds.invalid_field() {
            return malformed(&format!("/terms/refunds{pointer}"), &detail);
        }
        if let Some(problem) = self.entry.invalid_field() {
            return malformed("/terms/entry", problem);
        }
        if let Some(InvalidField { pointer, detail }) =
            invalid_policies_field(&self.pricing, &self.prices)
        {
            return malformed(&format!("/terms/pricing{pointer}"), &detail);
        }
        if let Some(InvalidField { pointer, detail }) = invalid_types_field(&self.ticket_types) {
            return malformed(&format!("/terms/ticket_types{pointer}"), &detail);
        }
        if let Some(InvalidField { pointer, detail }) =
            self.bundle.as_deref().and_then(BundleTerms::invalid_field)
        {
            return malformed(&format!("/bundle{pointer}"), &detail);
        }
        if self.blocked.len() > BLOCKED_RANGES_MAX
            || !self.blocked.iter().flat_map(|(seats, _)| [seats.start, seats.end]).is_sorted()
        {
            return malformed(
                "/copy_of",
                &format!(
                    "at most {BLOCKED_RANGES_MAX} separate ranges of blocked seats can be copied"
                ),
            );
        }
        match self.prices.iter().position(|&price| price > PRICE_MAX) {
            Some(level) => malformed(
                &format!("/terms/prices/{level}"),
                "at most 1,000,000,000,000 minor units",
            ),
            None => Ok(()),
        }
    }
}
