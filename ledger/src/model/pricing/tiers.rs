//! Tiers, such as "Early bird", "Regular" and "At the door". Each ends at its count or its time,
//! whichever is first.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::found;
use crate::limits::PRICE_MAX;
use crate::model::invalid_field::InvalidField;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

/// The most tiers of a level.
pub const TIERS_MAX: usize = 20;

pub const TIER_NAME_CHARS_MAX: usize = 40;

/// One price of a level. The last tier has neither a count nor a time.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Tier {
    /// The number of places at this price; 0 = any number.
    #[n(0)]
    pub places: u32,
    /// In minor units.
    #[n(1)]
    pub price: u64,
    #[n(2)]
    pub name: Option<String>,
    /// When this tier and all before it end for good.
    #[n(3)]
    pub until: Option<Timestamp>,
}

/// Where the counting of tiers begins, after earlier ones have ended by time or staff have changed
/// them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct TierStart {
    /// The index of the first tier that has not ended by time.
    #[n(0)]
    pub tier: u16,
    /// The places that were taken before it began.
    #[n(1)]
    pub taken: u32,
    /// By tier, the places that it had sold by then. Set from feature level 3 on.
    #[n(2)]
    pub sold: Option<Vec<u32>>,
}

/// A price that the next places of a level will have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TierLeft {
    /// `None` = all further places.
    #[n(0)]
    pub places: Option<u32>,
    /// In minor units.
    #[n(1)]
    pub price: u64,
}

/// What a buyer must know beside a level's current price.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct TierOutlook {
    /// The current tier and those that follow it by count; empty if it has no number of places.
    #[n(0)]
    pub remaining: Vec<TierLeft>,
    /// The price at the opening of the sale, in minor units, if the current tier ends by then.
    #[n(1)]
    pub opening_price: Option<u64>,
}

impl Tier {
    /// A tier without a name or a time.
    pub const fn new(places: u32, price: u64) -> Self {
        Self { places, price, name: None, until: None }
    }

    fn has_ended(&self, clock: Timestamp) -> bool {
        self.until.is_some_and(|until| until <= clock)
    }
}

impl TierStart {
    /// Skips the tiers whose time has come. Their unsold places do not pass to the next tier.
    pub(crate) fn at(&self, tiers: &[Tier], taken: u32, clock: Timestamp) -> Self {
        let ended = self.counts(tiers).filter(|(_, tier, _)| tier.has_ended(clock)).last();
        let (tier, taken) =
            ended.map_or((self.tier, self.taken), |(index, _, end)| (index + 1, taken.min(end)));
        Self { tier, taken, sold: self.sold.clone() }
    }

    /// The places that each tier has sold, while so many are taken.
    pub(crate) fn sold_by_tier(&self, tiers: &[Tier], taken: u32) -> Vec<u32> {
        let ended = tiers.get(..self.tier.into()).filter(|ended| !ended.is_empty());
        let unrecorded = || Some(Self::default().sold_by_tier(ended?, self.taken));
        let mut sold = self.sold.clone().or_else(unrecorded).unwrap_or_default();
        sold.resize(tiers.len(), 0);

        let mut first = self.taken;
        for (sold, (.., end)) in sold.iter_mut().skip(self.tier.into()).zip(self.counts(tiers)) {
            *sold = sold.saturating_add(taken.min(end).saturating_sub(first));
            first = end;
        }
        sold
    }

    /// The tiers with places left, from the `current` one to the first without a number of places.
    pub(crate) fn remaining(&self, tiers: &[Tier], current: u16, taken: u32) -> Vec<TierLeft> {
        let mut remaining = Vec::new();
        let mut first = taken;
        for (_, tier, end) in self.counts(tiers).filter(|(index, ..)| *index >= current) {
            if end > first {
                let places = (end < u32::MAX).then_some(end - first);
                remaining.push(TierLeft { places, price: tier.price });
                first = end;
            }
        }
        remaining
    }

    /// Whether the tiers before this start had ended by `at`.
    pub(super) fn is_reached(&self, tiers: &[Tier], at: Timestamp) -> bool {
        match usize::from(self.tier).checked_sub(1) {
            None => self.taken == 0,
            Some(last) => tiers.get(last).is_some_and(|tier| tier.has_ended(at)),
        }
    }

    /// Each remaining tier, with its index and the number of taken places that exhausts it.
    fn counts<'a>(&self, tiers: &'a [Tier]) -> impl Iterator<Item = (u16, &'a Tier, u32)> {
        (0..).zip(tiers).skip(self.tier.into()).scan(self.taken, |count, (index, tier)| {
            let sold = self.sold.as_ref().and_then(|sold| sold.get(usize::from(index)));
            let left = tier.places.saturating_sub(sold.copied().unwrap_or(0));
            *count = if tier.places == 0 { u32::MAX } else { count.saturating_add(left) };
            Some((index, tier, *count))
        })
    }
}

/// The index of the current tier for this number of taken places.
pub fn tier_of(tiers: &[Tier], start: &TierStart, taken: u32) -> u16 {
    let open = start.counts(tiers).find(|(_, _, count)| taken < *count);
    open.map_or(tiers.len().saturating_sub(1) as u16, |(index, ..)| index)
}

/// What each of the `new` tiers has sold, from what the `old` ones have. A tier is an old one if it
/// has that price, or else that position and number of places. Otherwise it has sold nothing.
pub(crate) fn carry_sold(old: &[Tier], sold: &[u32], new: &[Tier]) -> Vec<u32> {
    let mut unmatched: Vec<_> = old.iter().zip(sold.iter().copied()).map(Some).collect();
    let mut carried = Vec::with_capacity(new.len());
    for tier in new {
        let same =
            |one: &&mut Option<(&Tier, u32)>| one.is_some_and(|(old, _)| old.price == tier.price);
        carried.push(unmatched.iter_mut().find(same).and_then(Option::take));
    }
    let moves_all = old.last().map(|tier| tier.price) != new.last().map(|tier| tier.price);
    for ((carried, tier), old) in carried.iter_mut().zip(new).zip(unmatched) {
        // Another price makes a sold-out tier a new offer, unless the whole list moves.
        let is_corrected = |&(old, sold): &(&Tier, u32)| {
            old.places == tier.places
                && (old.places == 0 || sold < old.places || (moves_all && old.name == tier.name))
        };
        *carried = carried.or(old.filter(is_corrected));
    }
    carried.into_iter().map(|old| old.map_or(0, |(_, sold)| sold)).collect()
}

pub(super) fn invalid_field(tiers: &[Tier], price: Option<u64>) -> Option<InvalidField> {
    if tiers.is_empty() || tiers.len() > TIERS_MAX {
        return found("/tiers", format!("1 to {TIERS_MAX} tiers are allowed"));
    }
    for (index, tier) in tiers.iter().enumerate() {
        let invalid = |field: &str, detail: &str| found(format!("/tiers/{index}/{field}"), detail);
        let is_last = index + 1 == tiers.len();
        let name_chars = tier.name.as_ref().map(|name| name.chars().count());
        if tier.price > PRICE_MAX {
            return invalid("price", &format!("at most {PRICE_MAX} minor units"));
        }
        if name_chars.is_some_and(|chars| !(1..=TIER_NAME_CHARS_MAX).contains(&chars)) {
            return invalid("name", &format!("1 to {TIER_NAME_CHARS_MAX} characters"));
        }
        if is_last && tier.until.is_some() {
            return invalid("until", "the last tier has no end: add a tier that follows it");
        }
        if (tier.places == 0 && tier.until.is_none()) != is_last {
            return invalid(
                "places",
                "every tier except the last must have a number of places or an end; the last tier \
                 takes the rest",
            );
        }
        if tier.until.is_some() && tiers[..index].iter().any(|other| other.until >= tier.until) {
            return invalid("until", "must be later than the end of each earlier tier");
        }
    }
    match price {
        Some(price) if tiers.first().is_some_and(|first| first.price != price) => {
            found("/tiers/0/price", "the first tier must have the price of the level")
        }
        _ => None,
    }
}
