//! The demand for an event: a sum of visitors and sales, which lose half of their weight after
//! every half-life.
//!
//! Stored values never decay. Instead, a unit has the weight `2^(t / half-life)` when it is added,
//! so later units weigh more. The order of two events changes only when one of them is viewed or
//! sold. All arithmetic uses integers: between two powers of two the weight is interpolated
//! linearly (at most 6 % off), and the sum is stored as mantissa and exponent.

use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

/// The half-life: two days, in microseconds.
pub const HALF_LIFE_US: u64 = 2 * 24 * 3600 * 1_000_000;

/// Units of one sold seat or place. A visitor has one unit a day.
pub const SALE_UNITS: u32 = 20;

/// Bits of the mantissa. The highest bit is set, except for zero.
const MANTISSA_BITS: u32 = 36;
/// Bits of the fraction of a half-life.
const FRACTION_BITS: u32 = 20;
/// Keeps the exponent of a single unit at time zero from being negative.
const BIAS: u64 = 64;

/// A weighted sum of visitors and sales. Only comparisons are meaningful.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Demand(#[n(0)] pub u64);

impl Demand {
    /// Adds units that arrive at this time.
    pub fn plus(self, units: u32, at: Timestamp) -> Self {
        if units == 0 {
            return self;
        }
        let fraction = (at.0 % HALF_LIFE_US) / (HALF_LIFE_US >> FRACTION_BITS).max(1);
        let weight = (1 << FRACTION_BITS) + fraction.min((1 << FRACTION_BITS) - 1);
        let added = Self::normalize(u64::from(units) * weight, at.0 / HALF_LIFE_US + BIAS);
        if self.0 == 0 {
            return added;
        }

        let (great, small) =
            if self.exponent() >= added.exponent() { (self, added) } else { (added, self) };
        let apart = u32::try_from(great.exponent() - small.exponent()).unwrap_or(u32::MAX);
        Self::normalize(
            great.mantissa() + small.mantissa().checked_shr(apart).unwrap_or(0),
            great.exponent(),
        )
    }

    /// Normalises `mantissa * 2^exponent`. The mantissa must not be zero.
    fn normalize(mantissa: u64, exponent: u64) -> Self {
        let bits = u64::BITS - mantissa.leading_zeros();
        let (mantissa, exponent) = if bits > MANTISSA_BITS {
            (mantissa >> (bits - MANTISSA_BITS), exponent + u64::from(bits - MANTISSA_BITS))
        } else {
            (mantissa << (MANTISSA_BITS - bits), exponent - u64::from(MANTISSA_BITS - bits))
        };
        Self(exponent.min((1 << (u64::BITS - MANTISSA_BITS)) - 1) << MANTISSA_BITS | mantissa)
    }

    fn mantissa(self) -> u64 {
        self.0 & ((1 << MANTISSA_BITS) - 1)
    }

    fn exponent(self) -> u64 {
        self.0 >> MANTISSA_BITS
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const NOW: Timestamp = Timestamp(1_790_000_000_000_000);

    #[test]
    fn units_add_up_and_old_ones_count_half() {
        let hundred = Demand::default().plus(100, NOW);
        let one_by_one = (0..100).fold(Demand::default(), |sum, _| sum.plus(1, NOW));
        assert_eq!(hundred, one_by_one);
        let later = Timestamp(NOW.0 + HALF_LIFE_US);
        assert_eq!(hundred, Demand::default().plus(50, later));
        assert!(Demand::default().plus(51, later) > hundred);
        assert!(Demand::default().plus(99, NOW) < hundred);
        assert_eq!(hundred.plus(0, later), hundred);
    }

    proptest! {
        #[test]
        fn more_is_never_less(
            units in 1_u32..,
            more in 1_u32..,
            at in any::<u64>(),
            later in any::<u64>(),
        ) {
            let at = Timestamp(at);
            let later = Timestamp(later);
            let one = Demand::default().plus(units, at);
            prop_assert!(one > Demand::default());
            prop_assert!(one.plus(more, later) >= one);
            prop_assert!(one.plus(more, later) >= Demand::default().plus(more, later));
        }
    }
}
