//! Promo codes and allocations: the terms of a code, reasons to refuse it, and how a discount is
//! divided among tickets. The effects on holds and orders are in `seats/booking/promo_codes.rs` and
//! `allocation.rs`.
//!
//! A code belongs to one event. It gives a discount, or opens an allocation (seats and places that
//! can only be held with its code), or both. A hold with a code reserves one use and its discount.
//! The sale makes them permanent; if the hold ends in another way, they are released. A refund does
//! not release them, because a code is used up by buying. A sale whose payment could not be
//! captured does release them.

use alloc::string::String;
use alloc::sync::Arc;
use core::ops::RangeInclusive;

use super::plan::{AreaIndex, SeatIndex};
use super::queue::Identity;
use crate::ids::PersonId;
use crate::money::Currency;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

/// The shortest and the longest code, in characters.
pub const CODE_CHARS: RangeInclusive<usize> = 3..=40;

/// The most codes of an event.
pub const CODES_MAX: usize = 20_000;

/// The most codes that one command creates.
pub const DUPLICATES_MAX: usize = 5_000;

/// The most allocations of an event.
pub const ALLOCATIONS_MAX: usize = 100;

/// The longest name of an allocation, in characters.
pub const ALLOCATION_CHARS_MAX: usize = 40;

/// 100 % in basis points.
pub const BPS_MAX: u32 = 10_000;

/// The discount of a code.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Discount {
    /// No discount.
    #[default]
    #[n(0)]
    None,
    /// A share of the hold's price in basis points, from 1 to [`BPS_MAX`]. Rounded down once for
    /// the whole hold.
    #[n(1)]
    Percent(#[n(0)] u32),
    /// An amount in minor units, at least 1, but never more than the hold's price.
    #[n(2)]
    Fixed(#[n(0)] u64),
}

impl Discount {
    pub const fn percent_bps(self) -> Option<u32> {
        if let Self::Percent(bps) = self { Some(bps) } else { None }
    }

    /// In minor units; `None` unless it is fixed.
    pub const fn amount(self) -> Option<u64> {
        if let Self::Fixed(amount) = self { Some(amount) } else { None }
    }

    /// The discount for a hold with this price, in minor units.
    pub fn of(self, price: u64) -> u64 {
        match self {
            Self::None => 0,
            Self::Percent(bps) => {
                (u128::from(price) * u128::from(bps.min(BPS_MAX)) / u128::from(BPS_MAX)) as u64
            }
            Self::Fixed(amount) => amount.min(price),
        }
    }
}

/// The terms of a code. Its discount and its allocation never change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct PromoTerms {
    #[n(0)]
    pub discount: Discount,
    /// The allocation that the code opens. A hold with the code can then contain only seats and
    /// places of that allocation.
    #[n(1)]
    pub allocation: Option<String>,
    /// The most uses in total; `None` = no limit. A use is a hold or an order.
    #[n(2)]
    pub uses_max: Option<u32>,
    /// The most uses of one account, and of one person with a [`Proof`]; `None` = no limit.
    #[n(3)]
    pub per_user_max: Option<u32>,
    /// The highest total discount over all uses, in minor units; `None` = no limit.
    #[n(4)]
    pub budget: Option<u64>,
    /// When the code becomes valid. Before that, it is treated as unknown.
    #[n(5)]
    pub from: Option<Timestamp>,
    /// When the code expires.
    #[n(6)]
    pub until: Option<Timestamp>,
    /// The most tickets over all uses; `None` = no limit.
    #[n(7)]
    pub tickets_max: Option<u32>,
    /// `Some(true)` if the code opens a scheduled sale from `from` on. Never changes.
    #[n(8)]
    pub presale: Option<bool>,
    /// `Some(true)` if buyers need a member's link to use the code. Never changes.
    #[n(9)]
    pub personal: Option<bool>,
}

impl PromoTerms {
    pub fn is_presale(&self) -> bool {
        self.presale == Some(true)
    }

    pub fn is_personal(&self) -> bool {
        self.personal == Some(true)
    }
}

/// Whether a code can be used now, or else the first reason why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum PromoState {
    Disabled,
    Expired,
    /// The limit of uses, of tickets, or the budget is reached. Holds count.
    UsedUp,
    NotStarted,
    Active,
}

/// Who uses a code. The node that receives the request has checked the signature.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Proof {
    /// A member's link to this code.
    #[n(0)]
    Link(#[n(0)] PersonId),
    /// An identity pass of the event's queue.
    #[n(1)]
    Pass(#[n(0)] PersonId, #[n(1)] Identity),
}

impl Proof {
    pub const fn person(self) -> PersonId {
        let (Self::Link(person) | Self::Pass(person, _)) = self;
        person
    }
}

/// The period that the active presale codes of an event span.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Presale {
    #[n(0)]
    pub from: Timestamp,
    /// At the latest when the sale opens for everybody.
    #[n(1)]
    pub until: Timestamp,
}

/// Commands for the codes and allocations of an event.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum PromoAction {
    /// Create a code. Codes are never deleted, and a name cannot be used again.
    #[n(0)]
    Create {
        /// Normalised (see [`normalize`]).
        #[n(0)]
        code: String,
        #[n(1)]
        terms: PromoTerms,
        /// The currency of the amounts, if there are any. Must be that of the event.
        #[n(2)]
        currency: Option<Currency>,
    },
    /// Disable or enable a code, or change its limits and its validity. Existing holds keep it.
    #[n(1)]
    Change {
        #[n(0)]
        code: String,
        /// `None` = unchanged.
        #[n(1)]
        active: Option<bool>,
        /// No limit can be lower than what is used already. `None` = unchanged.
        #[n(2)]
        terms: Option<PromoTerms>,
    },
    /// Set seats and places aside for an allocation, or put them back on sale.
    #[n(2)]
    Allocate {
        /// The name of the allocation. The first seats or places create it.
        #[n(0)]
        name: String,
        /// Whether to put them back on sale.
        #[n(1)]
        put_back: bool,
        #[n(2)]
        seats: alloc::vec::Vec<SeatIndex>,
        /// The number of places in each area.
        #[n(3)]
        areas: alloc::vec::Vec<(AreaIndex, u32)>,
    },
    /// Create codes with the terms of another, all or none. Each counts its own uses.
    #[n(3)]
    Duplicate {
        #[n(0)]
        code: String,
        /// Normalised.
        #[n(1)]
        codes: alloc::vec::Vec<String>,
    },
}

/// Why a code cannot be used. A disabled code, or one that is not valid yet, is reported as
/// unknown. Only members learn when theirs starts.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum PromoReason {
    /// The event has no such code at this time.
    #[n(0)]
    Unknown,
    /// The code has expired.
    #[n(1)]
    Expired,
    /// The limit of uses, of tickets, or the budget is reached.
    #[n(2)]
    UsedUp,
    /// The code opens an allocation, and some of the chosen seats are not part of it.
    #[n(3)]
    NotForTheseSeats,
    /// This account or person has reached its own limit of uses.
    #[n(4)]
    AlreadyUsed,
    /// The code would cover fewer tickets.
    #[n(5)]
    TooManyTickets,
    /// What is left of the budget covers none of these tickets.
    #[n(6)]
    OverBudget,
    /// It would be used up for nothing: an exchange costs at least the worth of the old tickets.
    #[n(7)]
    NoDiscount,
    /// The code is personal, and the request has no link to it.
    #[n(8)]
    LinkRequired,
    /// The signature of the link is wrong. The API refuses that.
    #[n(9)]
    LinkInvalid,
    /// The API's reason for `Rejection::PromoNotStarted`.
    #[n(10)]
    NotStarted,
    /// The seats of this account count for another member.
    #[n(11)]
    OtherMember,
    /// The code would skip the queue, and the request has no identity pass.
    #[n(12)]
    PassRequired,
}

/// Index of an allocation within its event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct AllocationIndex(#[n(0)] pub u16);

/// The effect of a code on a hold and its order.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Applied {
    #[cbor(n(0), with = "crate::codec::shared")]
    pub code: Arc<str>,
    /// The discount in minor units.
    #[n(1)]
    pub discount: u64,
    /// The allocation of the seats and places.
    #[n(2)]
    pub allocation: Option<AllocationIndex>,
    /// The number of tickets.
    #[n(3)]
    pub tickets: u32,
    /// Whose use it is, if the code needed a [`Proof`].
    #[n(4)]
    pub person: Option<PersonId>,
}

/// Normalises a code: trims white space and converts to upper case. `None` if the result is not
/// valid: codes consist of letters of any script, digits, `-` and `_`, and have a limited length.
/// Apply must not call it: Unicode's tables differ between builds.
pub fn normalize(text: &str) -> Option<String> {
    let code = text.trim().to_uppercase();
    (is_normalized(&code) && !code.contains(char::is_whitespace)).then_some(code)
}

/// Whether a text is a valid, normalised code, as far as that can be decided without Unicode's
/// tables.
pub fn is_normalized(code: &str) -> bool {
    let fits = |letter: char| matches!(letter, 'A'..='Z' | '0'..='9' | '-' | '_' | '\u{a1}'..);
    CODE_CHARS.contains(&code.chars().count()) && code.chars().all(fits)
}

/// Divides a discount among tickets in proportion to their prices, in whole minor units. It rounds
/// the cumulative discount, so each share differs by less than one unit from the exact one, and the
/// shares add up to the discount.
#[derive(Clone, Copy, Debug)]
pub struct Shares {
    discount: u64,
    total: u64,
    priced: u64,
    given: u64,
}

impl Shares {
    /// Divides a discount on tickets that cost `total` together.
    pub fn new(discount: u64, total: u64) -> Self {
        Self { discount: discount.min(total), total, priced: 0, given: 0 }
    }

    /// The amount to pay for the next ticket, which has this price.
    pub fn next_amount(&mut self, price: u64) -> u64 {
        if self.discount == 0 {
            return price;
        }
        self.priced = self.priced.saturating_add(price).min(self.total);
        let upto =
            (u128::from(self.discount) * u128::from(self.priced) / u128::from(self.total)) as u64;
        let share = upto.saturating_sub(self.given);
        self.given = upto;
        price.saturating_sub(share)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;
    use alloc::vec::Vec;

    #[test]
    fn codes_have_one_form() {
        assert_eq!(normalize(" Summer-10_x "), Some("SUMMER-10_X".to_string()));
        assert_eq!(normalize("fr\u{fc}hling"), Some("FR\u{dc}HLING".to_string()));
        assert_eq!(normalize(&"\u{6625}".repeat(40)), Some("\u{6625}".repeat(40)));
        for bad in ["", "ab", "a b", "a\u{3000}b", "abc!", "a\0bc", &"x".repeat(41)] {
            assert_eq!(normalize(bad), None, "{bad:?}");
        }
        assert!(!is_normalized("abc"));
    }

    #[test]
    fn a_discount_is_never_more_than_the_price() {
        assert_eq!(
            [
                Discount::None.of(500),
                Discount::Percent(3333).of(1000),
                Discount::Percent(10_000).of(999)
            ],
            [0, 333, 999]
        );
        assert_eq!(
            [
                Discount::Fixed(700).of(500),
                Discount::Fixed(700).of(900),
                Discount::Percent(u32::MAX).of(u64::MAX)
            ],
            [500, 700, u64::MAX]
        );
    }

    #[test]
    fn shares_add_up_and_none_exceeds_its_price() {
        for (discount, prices) in [
            (100, &[3333_u64, 3333, 3334][..]),
            (1, &[1, 1, 1]),
            (2, &[0, 1, 0, 1]),
            (9999, &[5000, 3000, 3000, 1]),
            (0, &[7]),
            (7, &[7]),
        ] {
            let total: u64 = prices.iter().sum();
            let mut shares = Shares::new(discount, total);
            let paid: Vec<u64> = prices.iter().map(|&price| shares.next_amount(price)).collect();
            assert_eq!(paid.iter().sum::<u64>(), total - discount, "{paid:?}");
            assert!(paid.iter().zip(prices).all(|(paid, price)| paid <= price), "{paid:?}");
        }

        let most = crate::limits::PRICE_MAX;
        let mut shares = Shares::new(most * 50 - 1, most * 50);
        assert_eq!((0..50).map(|_| shares.next_amount(most)).sum::<u64>(), 1);
        assert_eq!(Shares::new(5, 0).next_amount(0), 0);
    }
}
