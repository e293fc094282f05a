//! Tiers, such as "Early bird", "Regular" and "At the door". Each ends at its count or its time,
//! whichever is first.

use alloc::format;
use alloc::string::String;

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

/// Where the counting of tiers begins, after earlier ones have ended by time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct TierStart {
    /// The index of the first tier that has not ended by time.
    #[n(0)]
    pub tier: u16,
    /// The places that the tiers before it have taken.
    #[n(1)]
    pub taken: u32,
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
    pub(crate) fn at(self, tiers: &[Tier], taken: u32, clock: Timestamp) -> Self {
        let ended = self.counts(tiers).filter(|(_, tier, _)| tier.has_ended(clock)).last();
        ended.map_or(self, |(index, _, count)| Self { tier: index + 1, taken: taken.min(count) })
    }

    /// Whether the tiers before this start had ended by `at`.
    pub(super) fn is_reached(self, tiers: &[Tier], at: Timestamp) -> bool {
        match usize::from(self.tier).checked_sub(1) {
            None => self.taken == 0,
            Some(last) => tiers.get(last).is_some_and(|tier| tier.has_ended(at)),
        }
    }

    /// Each remaining tier, with its index and the number of taken places that exhausts it.
    fn counts(self, tiers: &[Tier]) -> impl Iterator<Item = (u16, &Tier, u32)> {
        (0..).zip(tiers).skip(self.tier.into()).scan(self.taken, |count, (index, tier)| {
            *count = if tier.places == 0 { u32::MAX } else { count.saturating_add(tier.places) };
            Some((index, tier, *count))
        })
    }
}

/// The index of the current tier for this number of taken places.
pub fn tier_of(tiers: &[Tier], start: TierStart, taken: u32) -> u16 {
    let open = start.counts(tiers).find(|(_, _, count)| taken < *count);
    open.map_or(tiers.len().saturating_sub(1) as u16, |(index, ..)| index)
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
