//! Counts different visitors in constant space. A visitor is a mark: 32 bits of a keyed hash, which
//! is the same on every node.
//!
//! Only the lowest [`MARKS_MAX`] marks are kept. Below that number the count is exact. Above it,
//! the highest kept mark tells how densely the marks lie, and the count is off by about 6 %. Adding
//! a mark again never changes the count, so nodes can report the same visitor. Source: Bar-Yossef
//! et al., "Counting distinct elements in a data stream" (k minimum values).

use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

/// The most marks that are kept.
pub const MARKS_MAX: usize = 256;

/// The lowest marks of an event's visitors, ascending.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Visitors(#[n(0)] Vec<u32>);

impl Visitors {
    pub fn add(&mut self, mark: u32) {
        if let Some(place) = self.place(mark) {
            self.0.truncate(MARKS_MAX - 1);
            self.0.insert(place, mark);
        }
    }

    /// Whether adding this mark would change anything.
    pub fn is_new(&self, mark: u32) -> bool {
        self.place(mark).is_some()
    }

    /// The number of different marks that were added. It never falls.
    pub fn count(&self) -> u32 {
        let kept = self.0.len() as u64;
        let estimate = self
            .0
            .get(MARKS_MAX - 1)
            .map_or(0, |&highest| ((kept - 1) << u32::BITS) / (u64::from(highest) + 1));
        u32::try_from(estimate.max(kept)).unwrap_or(u32::MAX)
    }

    pub fn into_marks(self) -> Vec<u32> {
        self.0
    }

    /// Where a mark belongs; `None` if it is known, or too high to be kept.
    fn place(&self, mark: u32) -> Option<usize> {
        self.0.binary_search(&mark).err().filter(|place| *place < MARKS_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::RecordHasher;
    use proptest::prelude::*;

    fn of(marks: impl IntoIterator<Item = u32>) -> Visitors {
        let mut visitors = Visitors::default();
        marks.into_iter().for_each(|mark| visitors.add(mark));
        visitors
    }

    #[test]
    fn few_visitors_are_counted_exactly_and_many_roughly() {
        let crowd = |size: u32| {
            of((0..size).map(|number| RecordHasher::new(0).u32(number).finish() as u32))
        };
        assert_eq!([0, 1, 255].map(|size| crowd(size).count()), [0, 1, 255]);
        let many = crowd(50_000);
        assert!((40_000..60_000).contains(&many.count()), "{}", many.count());
        assert_eq!(many.into_marks().len(), MARKS_MAX);
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]

        #[test]
        fn repeats_and_order_do_not_matter_and_the_count_never_falls(
            marks in proptest::collection::vec(any::<u32>(), 0..600),
        ) {
            let mut visitors = Visitors::default();
            for &mark in &marks {
                let before = visitors.count();
                visitors.add(mark);
                prop_assert!(visitors.count() >= before && !visitors.is_new(mark));
            }
            prop_assert_eq!(visitors, of(marks.iter().rev().chain(&marks).copied()));
        }
    }
}
