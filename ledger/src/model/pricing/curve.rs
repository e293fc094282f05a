//! Curves of the share that should be sold at each time: linear between their points, constant
//! before the first and after the last.

use alloc::format;

use super::{BPS, CURVE_POINTS_MAX, PPM};
use crate::model::invalid_field::InvalidField;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct CurvePoint {
    #[n(0)]
    pub at: Timestamp,
    /// The share of the places on sale that should be sold by then, in basis points.
    #[n(1)]
    pub sold_bps: u32,
}

/// The value of the curve at this time, in parts per million.
pub(super) fn at(curve: &[CurvePoint], at: Timestamp) -> u64 {
    let share = |point: &CurvePoint| u64::from(point.sold_bps.min(BPS)) * (PPM / u64::from(BPS));
    let next = curve.partition_point(|point| point.at <= at);
    let before = next.checked_sub(1).and_then(|place| curve.get(place));
    match (before, curve.get(next)) {
        (None, None) => 0,
        (None, Some(first)) => share(first),
        (Some(last), None) => share(last),
        (Some(before), Some(after)) => {
            let from = i128::from(share(before));
            let to = i128::from(share(after));
            let width = i128::from(after.at.0.saturating_sub(before.at.0)).max(1);
            let gone = i128::from(at.0.saturating_sub(before.at.0));
            (from + (to - from) * gone / width).clamp(0, i128::from(PPM)) as u64
        }
    }
}

/// The first invalid field of a curve, as a JSON pointer relative to the curve, and a description.
pub(super) fn invalid_field(curve: &[CurvePoint]) -> Option<InvalidField> {
    if curve.is_empty() || curve.len() > CURVE_POINTS_MAX {
        return Some(InvalidField::new("", format!("1 to {CURVE_POINTS_MAX} points are allowed")));
    }
    for (number, point) in curve.iter().enumerate() {
        if point.sold_bps > BPS {
            return Some(InvalidField::new(
                format!("/{number}/sold_bps"),
                format!("at most {BPS} basis points"),
            ));
        }
        let Some(before) = number.checked_sub(1).and_then(|place| curve.get(place)) else {
            continue;
        };
        if before.at >= point.at {
            return Some(InvalidField::new(
                format!("/{number}/at"),
                "must be later than the previous point",
            ));
        }
        if before.sold_bps > point.sold_bps {
            return Some(InvalidField::new(
                format!("/{number}/sold_bps"),
                "must not be less than at the previous point",
            ));
        }
    }
    None
}
