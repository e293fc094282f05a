//! `PlanIndex`: finds the seats of a plan by index and by label. Built once per plan.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use hashbrown::HashTable;

use super::{Plan, Row, Seat, SeatIndex, Section, SectionIndex};
use crate::cow::CowKey;

/// The position of a seat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeatPlace {
    pub section: SectionIndex,
    /// The row's number within the plan.
    pub row: u32,
    /// The row's number within the section.
    pub row_in_section: u32,
    /// The seat's number within the row, from 0.
    pub seat: u32,
}

/// A seat with its section and row.
#[derive(Clone, Copy, Debug)]
pub struct LocatedSeat<'a> {
    pub section: &'a Section,
    pub row: &'a Row,
    pub seat: &'a Seat,
}

impl LocatedSeat<'_> {
    /// The seat's label, `SECTION-ROW-SEAT`.
    pub fn label(&self) -> String {
        label_of(self.section, self.row, self.seat)
    }
}

/// A plan with its lookup tables. Rows are numbered through the whole plan. The seats of a row are
/// contiguous, and so are the rows of a section.
#[derive(Clone, Debug)]
pub struct PlanIndex {
    plan: Arc<Plan>,
    /// The first seat of each row, followed by the number of seats.
    row_starts: Vec<u32>,
    /// The first row of each section, followed by the number of rows.
    section_starts: Vec<u32>,
    row_sections: Vec<SectionIndex>,
    /// The row of each seat.
    seat_rows: Vec<u32>,
    /// Seats by the hash of their label.
    labels: HashTable<SeatIndex>,
}

impl PlanIndex {
    /// Indexes a plan that passed [`Plan::validate`]. With any other plan it does not fail, but
    /// lookups may miss seats.
    pub fn new(plan: Arc<Plan>) -> Self {
        let seats = plan.seat_count() as usize;
        let mut index = Self {
            row_starts: alloc::vec![0],
            section_starts: alloc::vec![0],
            row_sections: Vec::new(),
            seat_rows: Vec::with_capacity(seats),
            labels: HashTable::with_capacity(seats),
            plan: Arc::clone(&plan),
        };
        for (number, section) in plan.sections.iter().enumerate() {
            for row in &section.rows {
                index.add_row(SectionIndex(number as u16), section, row);
            }
            index.section_starts.push(index.row_sections.len() as u32);
        }
        index
    }

    fn add_row(&mut self, number: SectionIndex, section: &Section, row: &Row) {
        let row_number = self.row_sections.len() as u32;
        self.row_sections.push(number);
        for seat in &row.seats {
            let index = SeatIndex(self.seat_rows.len() as u32);
            self.seat_rows.push(row_number);
            // The table stores no hashes, so it could not rehash its entries to grow. It was
            // created with room for all seats.
            let hash = label_of(section, row, seat).as_str().hash64();
            self.labels.insert_unique(hash, index, |_| hash);
        }
        self.row_starts.push(self.seat_rows.len() as u32);
    }

    pub fn plan(&self) -> &Arc<Plan> {
        &self.plan
    }

    /// The number of numbered seats.
    pub fn seat_count(&self) -> u32 {
        self.seat_rows.len() as u32
    }

    /// The position of a seat.
    pub fn place(&self, seat: SeatIndex) -> Option<SeatPlace> {
        let row = *self.seat_rows.get(seat.0 as usize)?;
        let section = self.row_section(row)?;
        let row_in_section = row - self.section_starts[usize::from(section.0)];
        Some(SeatPlace {
            section,
            row,
            row_in_section,
            seat: seat.0 - self.row_starts[row as usize],
        })
    }

    /// A seat with its section and row.
    pub fn parts(&self, seat: SeatIndex) -> Option<LocatedSeat<'_>> {
        let place = self.place(seat)?;
        let section = self.plan.sections.get(usize::from(place.section.0))?;
        let row = section.rows.get(place.row_in_section as usize)?;
        Some(LocatedSeat { section, row, seat: row.seats.get(place.seat as usize)? })
    }

    /// The label of a seat for display and in the API: `SECTION-ROW-SEAT`.
    pub fn label(&self, seat: SeatIndex) -> Option<String> {
        self.parts(seat).map(|parts| parts.label())
    }

    /// The seat with this label.
    pub fn find(&self, label: &str) -> Option<SeatIndex> {
        self.labels
            .find(label.hash64(), |&seat| self.label(seat).is_some_and(|known| known == label))
            .copied()
    }

    /// The section of a row.
    pub fn row_section(&self, row: u32) -> Option<SectionIndex> {
        self.row_sections.get(row as usize).copied()
    }

    /// The rows of a section.
    pub fn section_rows(&self, section: SectionIndex) -> Option<Range<u32>> {
        range(&self.section_starts, usize::from(section.0))
    }

    /// The seats of a section.
    pub fn section_seats(&self, section: SectionIndex) -> Option<Range<u32>> {
        let rows = self.section_rows(section)?;
        Some(self.row_starts[rows.start as usize]..self.row_starts[rows.end as usize])
    }
}

fn range(starts: &[u32], number: usize) -> Option<Range<u32>> {
    Some(*starts.get(number)?..*starts.get(number + 1)?)
}

pub(super) fn label_of(section: &Section, row: &Row, seat: &Seat) -> String {
    [section.name.as_str(), &row.name, &seat.name].join("-")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::plan::tests::small;

    #[test]
    fn places_labels_and_ranges_agree() {
        let index = PlanIndex::new(Arc::new(small()));
        assert_eq!(index.seat_count(), 7);
        assert_eq!(index.section_seats(SectionIndex(0)), Some(0..5));
        assert_eq!(index.section_seats(SectionIndex(1)), Some(5..7));
        assert_eq!(index.section_seats(SectionIndex(2)), None);
        assert_eq!(index.section_rows(SectionIndex(1)), Some(2..3));

        let place = SeatPlace { section: SectionIndex(0), row: 1, row_in_section: 1, seat: 1 };
        assert_eq!(index.place(SeatIndex(4)), Some(place));
        assert_eq!(index.label(SeatIndex(4)).as_deref(), Some("Stalls-B-2"));
        assert_eq!(index.label(SeatIndex(7)), None);
        for seat in (0..7).map(SeatIndex) {
            assert_eq!(index.find(&index.label(seat).unwrap()), Some(seat));
        }
        assert_eq!((index.find("Stalls-B-3"), index.find("")), (None, None));
    }

    #[test]
    fn an_empty_plan_has_no_seats() {
        let index = PlanIndex::new(Arc::new(Plan::default()));
        assert_eq!(
            (index.seat_count(), index.find("A-1-1"), index.place(SeatIndex(0))),
            (0, None, None)
        );
    }
}
