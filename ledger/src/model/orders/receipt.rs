//! What a receipt states besides the tickets: its number, and the rate of the tax. An order keeps
//! both for ever.

use alloc::format;
use core::fmt;

use minicbor::{CborLen, Decode, Encode};

use super::Order;
use crate::ids::ALPHABET;

/// The number of a receipt, such as `0XK3F9-12`. It is unique in the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Receipt {
    /// The event's [`receipt_prefix`](crate::command::SaleTerms::receipt_prefix).
    #[n(0)]
    pub prefix: u32,
    /// Consecutive within the event, from 1; 0 = no receipt.
    #[n(1)]
    pub serial: u64,
}

impl Receipt {
    /// The number with this prefix, in lower case. `None` if no receipt can have it.
    pub fn from_parts(prefix: &str, serial: u64) -> Option<Self> {
        let prefix = prefix.bytes().try_fold(0_u32, |value, letter| {
            let digit = ALPHABET.iter().position(|known| *known == letter)?;
            value.checked_mul(32)?.checked_add(digit as u32)
        })?;
        Self { prefix, serial }.issued()
    }

    /// `None` until its order is confirmed.
    pub fn issued(self) -> Option<Self> {
        (self.serial > 0).then_some(self)
    }
}

impl Order {
    /// The receipt that its buyer has: its own, or that of the bundle for which it was issued.
    pub fn buyers_receipt(&self) -> Receipt {
        self.bundle.as_ref().map_or(self.receipt, |origin| origin.receipt)
    }

    /// Whether it got tickets, even if they are void by now.
    pub fn was_confirmed(&self) -> bool {
        self.receipt.issued().is_some() || self.bundle.is_some()
    }
}

impl fmt::Display for Receipt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let letter =
            |shift: u32| ALPHABET[(self.prefix >> shift) as usize % 32].to_ascii_uppercase();
        let letters = [30, 25, 20, 15, 10, 5, 0].map(letter);
        let shown = if self.prefix >> 30 == 0 { &letters[1..] } else { &letters[..] };
        f.write_str(str::from_utf8(shown).map_err(|_invalid| fmt::Error)?)?;
        write!(f, "-{}", self.serial)
    }
}

/// The rate of a tax that prices include, in parts per million: 88,750 is 8.875 %. 0 = no tax.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct TaxRate(#[n(0)] pub u32);

impl TaxRate {
    /// 100 %.
    pub const PPM_MAX: u32 = 1_000_000;

    /// `None` = no tax.
    pub fn ppm(self) -> Option<u32> {
        (self.0 > 0).then_some(self.0)
    }

    /// The tax that an amount includes, in minor units. Half a unit is rounded up.
    pub fn included_in(self, amount: u64) -> u64 {
        let whole = u128::from(Self::PPM_MAX) + u128::from(self.0);
        ((u128::from(amount) * u128::from(self.0) + whole / 2) / whole) as u64
    }
}

/// Such as `8.875%`.
impl fmt::Display for TaxRate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}%",
            format!("{}.{:04}", self.0 / 10_000, self.0 % 10_000)
                .trim_end_matches('0')
                .trim_end_matches('.')
        )
    }
}
