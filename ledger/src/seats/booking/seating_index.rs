//! A seating plan's index, which is built once and shared by all events on the plan. It has what
//! the rules need to know about each seat: the position of its bit, its level, its kind and its
//! cost.
//!
//! Aisles cut a row of the plan into several [`RowSpan`]s. The rules treat each as a row of its
//! own, so none of them reaches across an aisle, and a hold spends no time on aisles. Only the
//! rules that look at other rows need the [`WholeRow`].

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

use crate::model::plan::{
    AreaIndex, LevelIndex, Plan, Point, Row, SeatIndex, SeatKind, Section, SectionIndex, median,
};

/// Added to the cost of a seat with an obstructed view, so that every other seat is preferred.
const RESTRICTED_COST: u64 = 1 << 40;

/// The greatest distance between neighbouring rows, in percent of the usual one in their section. A
/// greater one is a gangway.
const DEPTH_PERCENT_MAX: u64 = 175;

/// A plan's index. It is immutable and takes about 33 bytes per seat.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SeatingIndex {
    /// Every row, or part of a row between aisles, in plan order.
    pub(crate) rows: Vec<RowSpan>,
    /// Every row of the plan.
    pub(crate) whole_rows: Vec<WholeRow>,
    /// For each section, its rows as a range of `whole_rows`.
    pub(crate) sections: Vec<Range<u32>>,
    /// The position of each seat.
    points: Vec<Point>,
    /// Row and level of each seat. They are stored together because they are read together.
    seats: Vec<(u32, LevelIndex)>,
    area_level: Vec<LevelIndex>,
    area_capacity: Vec<u32>,
    /// Areas by distance from the focal point, nearest first.
    pub(crate) areas_by_cost: Vec<AreaIndex>,
    /// `cost_before[i]` is the cost of all seats before seat `i`.
    cost_before: Vec<u64>,
    /// A bit for each seat that is neither accessible nor a companion seat.
    pub(crate) ordinary: Vec<u64>,
    /// A bit for each accessible seat.
    pub(crate) accessible: Vec<u64>,
    /// A bit for each companion seat.
    pub(crate) companion: Vec<u64>,
    /// Row numbers, ordered by the cost of the row's cheapest ordinary seat.
    pub(crate) by_rank: Vec<u32>,
    /// The inverse of `by_rank`.
    pub(crate) rank_of: Vec<u32>,
    /// Rows with an accessible seat, in plan order.
    pub(crate) accessible_rows: Vec<u32>,
    levels: usize,
}

/// A row of the plan, across its aisles.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct WholeRow {
    /// Its parts, as a range of `rows`.
    pub(crate) spans: Range<usize>,
    /// The greatest distance at which seats of the next row are directly behind it.
    pub(crate) depth_max: u64,
}

/// The seats of a row from one aisle or end to the next, and the words that contain their bits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RowSpan {
    pub(crate) section: SectionIndex,
    /// Its index in `whole_rows`.
    pub(crate) whole_row: u32,
    /// Number of its first seat.
    pub(crate) first: u32,
    /// Number of seats.
    pub(crate) len: u32,
    /// Index of its first word. Rows do not share words.
    pub(crate) word: u32,
    /// Number of words.
    pub(crate) words: u32,
    /// Cost of its cheapest ordinary seat; `u64::MAX` if it has none.
    pub(crate) cheapest: u64,
    /// The level of its seats, if all have the same.
    pub(crate) level: Option<LevelIndex>,
}

impl SeatingIndex {
    /// Builds the index.
    ///
    /// # Errors
    /// A description of the fault in the plan: too many places to count, or a seat or area with an
    /// unknown price level.
    pub(crate) fn new(plan: &Plan) -> Result<Self, String> {
        let seat_total: usize =
            plan.sections.iter().flat_map(|section| &section.rows).map(|row| row.seats.len()).sum();
        let mut seating = Self::empty(plan, seat_total)?;
        let mut aisles = plan.aisles().into_iter();
        for (number, section) in plan.sections.iter().enumerate() {
            let begin = seating.whole_rows.len() as u32;
            let depth_max = row_depth(section) * DEPTH_PERCENT_MAX / 100;
            for (row, aisles) in section.rows.iter().zip(&mut aisles) {
                let first_span = seating.rows.len();
                let mut from = 0;
                for to in aisles.into_iter().map(|place| place as usize).chain([row.seats.len()]) {
                    seating.add_row(plan, SectionIndex(number as u16), &row.seats[from..to])?;
                    from = to;
                }
                seating
                    .whole_rows
                    .push(WholeRow { spans: first_span..seating.rows.len(), depth_max });
            }
            seating.sections.push(begin..seating.whole_rows.len() as u32);
        }
        seating.rank_rows();
        Ok(seating)
    }

    /// Numbered seats; places of areas are not counted.
    pub(crate) fn seat_count(&self) -> u32 {
        self.seats.len() as u32
    }

    pub(crate) fn area_count(&self) -> u16 {
        self.area_level.len() as u16
    }

    pub(crate) fn section_count(&self) -> u16 {
        self.sections.len() as u16
    }

    pub(crate) fn level_count(&self) -> usize {
        self.levels
    }

    /// Whether the plan has this seat.
    pub(crate) fn has_seat(&self, seat: SeatIndex) -> bool {
        (seat.0 as usize) < self.seats.len()
    }

    pub(crate) fn is_companion(&self, seat: SeatIndex) -> bool {
        self.is_in(&self.companion, seat)
    }

    /// Whether the plan has this seat, and it is neither accessible nor a companion seat.
    pub(crate) fn is_ordinary(&self, seat: SeatIndex) -> bool {
        self.is_in(&self.ordinary, seat)
    }

    fn is_in(&self, mask: &[u64], seat: SeatIndex) -> bool {
        let Some(&(row, _)) = self.seats.get(seat.0 as usize) else { return false };
        let row = &self.rows[row as usize];
        let place = seat.0 - row.first;
        mask[(row.word + place / 64) as usize] >> (place % 64) & 1 == 1
    }

    /// A seat's price level. The seat must exist in the plan.
    pub(crate) fn level(&self, seat: SeatIndex) -> LevelIndex {
        self.seats[seat.0 as usize].1
    }

    /// An area's price level. The area must exist in the plan.
    pub(crate) fn area_level(&self, area: AreaIndex) -> LevelIndex {
        self.area_level[usize::from(area.0)]
    }

    /// Number of places in an area. The area must exist in the plan.
    pub(crate) fn area_capacity(&self, area: AreaIndex) -> u32 {
        self.area_capacity[usize::from(area.0)]
    }

    /// A seat's section. The seat must exist in the plan.
    pub(crate) fn section(&self, seat: SeatIndex) -> SectionIndex {
        self.rows[self.row(seat)].section
    }

    /// The position of the seat with this number. The seat must exist in the plan.
    pub(crate) fn point(&self, seat: u32) -> Point {
        self.points[seat as usize]
    }

    /// The parts of the next row in the same section, as a range of `rows`. Empty behind the last
    /// row.
    pub(crate) fn spans_behind(&self, row: &RowSpan) -> Range<usize> {
        let next = row.whole_row + 1;
        if self.sections[usize::from(row.section.0)].contains(&next) {
            self.whole_rows[next as usize].spans.clone()
        } else {
            0..0
        }
    }

    /// The index in `rows` of the seat's row.
    pub(crate) fn row(&self, seat: SeatIndex) -> usize {
        self.seats[seat.0 as usize].0 as usize
    }

    /// The total cost of `count` seats from `first` on. Lower is better.
    pub(crate) fn cost(&self, first: u32, count: u32) -> u64 {
        self.cost_before[(first + count) as usize] - self.cost_before[first as usize]
    }

    fn empty(plan: &Plan, seat_total: usize) -> Result<Self, String> {
        let levels = plan.levels.len();
        if let Some(area) = plan.areas.iter().find(|area| usize::from(area.level.0) >= levels) {
            return Err(alloc::format!(
                "area {:?} refers to a price level that does not exist",
                area.name
            ));
        }

        let places =
            plan.areas.iter().fold(seat_total as u64, |sum, area| sum + u64::from(area.capacity));
        if u32::try_from(places).is_err() {
            return Err(String::from("too many places"));
        }

        let mut areas_by_cost: Vec<AreaIndex> =
            (0..plan.areas.len()).map(|number| AreaIndex(number as u16)).collect();
        areas_by_cost
            .sort_by_key(|area| (plan.areas[usize::from(area.0)].at.distance(plan.focal), *area));
        let mut cost_before = Vec::with_capacity(seat_total + 1);
        cost_before.push(0);
        Ok(Self {
            rows: Vec::new(),
            whole_rows: Vec::new(),
            points: Vec::with_capacity(seat_total),
            sections: Vec::with_capacity(plan.sections.len()),
            seats: Vec::with_capacity(seat_total),
            area_level: plan.areas.iter().map(|area| area.level).collect(),
            area_capacity: plan.areas.iter().map(|area| area.capacity).collect(),
            areas_by_cost,
            cost_before,
            ordinary: Vec::new(),
            accessible: Vec::new(),
            companion: Vec::new(),
            by_rank: Vec::new(),
            rank_of: Vec::new(),
            accessible_rows: Vec::new(),
            levels,
        })
    }

    fn add_row(
        &mut self,
        plan: &Plan,
        section: SectionIndex,
        seats: &[crate::model::plan::Seat],
    ) -> Result<(), String> {
        let number = self.rows.len() as u32;
        let first = self.seats.len() as u32;
        let word = self.ordinary.len();
        let words = seats.len().div_ceil(64);
        for mask in [&mut self.ordinary, &mut self.accessible, &mut self.companion] {
            mask.resize(word + words, 0);
        }

        let mut cheapest = u64::MAX;
        for (place, seat) in seats.iter().enumerate() {
            if usize::from(seat.level.0) >= self.levels {
                return Err(alloc::format!(
                    "seat {:?} refers to a price level that does not exist",
                    seat.name
                ));
            }
            let bit = 1_u64 << (place % 64);
            let at = word + place / 64;
            let mut cost = seat.at.distance(plan.focal);
            match seat.kind {
                SeatKind::Standard => self.ordinary[at] |= bit,
                SeatKind::Restricted => {
                    self.ordinary[at] |= bit;
                    cost += RESTRICTED_COST;
                }
                SeatKind::Accessible => self.accessible[at] |= bit,
                SeatKind::Companion => self.companion[at] |= bit,
            }
            if self.ordinary[at] & bit != 0 {
                cheapest = cheapest.min(cost);
            }
            self.seats.push((number, seat.level));
            self.points.push(seat.at);
            let before = self.cost_before[self.cost_before.len() - 1];
            self.cost_before.push(before + cost);
        }
        if self.accessible[word..].iter().any(|&bits| bits != 0) {
            self.accessible_rows.push(number);
        }

        let level = seats
            .first()
            .map(|seat| seat.level)
            .filter(|&level| seats.iter().all(|seat| seat.level == level));
        let whole_row = self.whole_rows.len() as u32;
        let span = RowSpan {
            section,
            whole_row,
            first,
            len: seats.len() as u32,
            word: word as u32,
            words: words as u32,
            cheapest,
            level,
        };
        self.rows.push(span);
        Ok(())
    }

    fn rank_rows(&mut self) {
        self.by_rank = (0..self.rows.len() as u32).collect();
        let rows = &self.rows;
        self.by_rank.sort_by_key(|&row| (rows[row as usize].cheapest, row));
        self.rank_of = vec![0; self.rows.len()];
        for (rank, &row) in self.by_rank.iter().enumerate() {
            self.rank_of[row as usize] = rank as u32;
        }
    }
}

/// The usual distance between the rows of a section: from the middle seat of a row to the nearest
/// seat of the next.
fn row_depth(section: &Section) -> u64 {
    let depth = |rows: &[Row]| {
        let middle = rows[0].seats.get(rows[0].seats.len() / 2)?.at;
        rows[1]
            .seats
            .iter()
            .map(|seat| seat.at)
            .min_by_key(|at| at.distance_squared(middle))
            .map(|at| at.distance(middle))
    };
    median(section.rows.windows(2).filter_map(depth).collect()).unwrap_or(0)
}
