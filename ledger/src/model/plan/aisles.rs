//! Finds the aisles of a plan from the positions of its seats, so that no format has to state them.
//!
//! A step is the distance from a seat to the next one in its row. The pitch of a row is its usual
//! step, and a step that is clearly wider is an aisle. So is the gap that a pillar or a missing
//! seat leaves. Seats without positions share one point, and have no aisles.

use alloc::vec::Vec;

use super::{Plan, Point, Row, SeatKind};

/// The widest step between neighbours, in percent of the row's pitch.
const STEP_PERCENT_MAX: u64 = 150;
/// The same if seats may be wider than the pitch: next to a wheelchair space, or with the pitch of
/// other rows. A missing seat is 200.
const WIDE_STEP_PERCENT_MAX: u64 = 190;
/// The widest pitch of a row, in percent of its section's. A row with a wider one consists of
/// single seats.
const PITCH_PERCENT_MAX: u64 = 250;

impl Plan {
    /// For each row in plan order, the seats that have an aisle before them, by their number within
    /// the row, from 0 and ascending.
    pub fn aisles(&self) -> Vec<Vec<u32>> {
        let rows = || self.sections.iter().flat_map(|section| &section.rows);
        let pitches: Vec<Option<u64>> = rows().map(pitch).collect();
        let of_plan = typical(&pitches)
            .or_else(|| median(rows().flat_map(steps).filter(|&step| step > 0).collect()))
            .unwrap_or(0);
        let mut aisles = Vec::with_capacity(pitches.len());
        for section in &self.sections {
            let pitches = &pitches[aisles.len()..][..section.rows.len()];
            let of_section = typical(pitches).unwrap_or(of_plan);
            aisles.extend(
                section
                    .rows
                    .iter()
                    .zip(pitches)
                    .map(|(row, &pitch)| aisles_of(row, pitch, of_section)),
            );
        }
        aisles
    }
}

impl Point {
    /// Distance in whole units, rounded down. It is below 2^34 for any two points.
    pub(crate) fn distance(self, to: Point) -> u64 {
        let square = self.distance_squared(to);
        u64::try_from(square).map_or_else(|_| square.isqrt() as u64, u64::isqrt)
    }

    pub(crate) fn distance_squared(self, to: Point) -> u128 {
        u128::from(self.x.abs_diff(to.x)).pow(2) + u128::from(self.y.abs_diff(to.y)).pow(2)
    }
}

/// The middle value, or the lower of the two middle values.
pub(crate) fn median(mut values: Vec<u64>) -> Option<u64> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable(middle).1)
}

fn aisles_of(row: &Row, pitch: Option<u64>, of_section: u64) -> Vec<u32> {
    let own = pitch.filter(|&pitch| pitch * 100 <= of_section * PITCH_PERCENT_MAX);
    let mut aisles = Vec::new();
    for (place, (pair, step)) in (1..).zip(row.seats.windows(2).zip(steps(row))) {
        let is_wide = own.is_none() || pair.iter().any(|seat| seat.kind == SeatKind::Accessible);
        if step * 100
            > own.unwrap_or(of_section)
                * if is_wide { WIDE_STEP_PERCENT_MAX } else { STEP_PERCENT_MAX }
        {
            aisles.push(place);
        }
    }
    aisles
}

/// The step at the lower third, because most steps of a short row can be aisles. `None` for a row
/// of two seats or fewer.
fn pitch(row: &Row) -> Option<u64> {
    let mut steps: Vec<u64> = steps(row).collect();
    let third = steps.len().checked_sub(1).filter(|&last| last > 0)? / 3;
    Some(*steps.select_nth_unstable(third).1)
}

/// The median pitch of the rows that have one, and whose seats have positions.
fn typical(pitches: &[Option<u64>]) -> Option<u64> {
    median(pitches.iter().flatten().copied().filter(|&pitch| pitch > 0).collect())
}

fn steps(row: &Row) -> impl Iterator<Item = u64> {
    row.seats.windows(2).map(|pair| pair[0].at.distance(pair[1].at))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::plan::{LevelIndex, Seat, Section};
    use alloc::string::String;
    use alloc::vec;

    /// One section whose rows run diagonally. Each number is a seat's position along its row.
    fn plan(rows: &[&[i32]]) -> Plan {
        let seat = |&at: &i32| Seat {
            name: String::new(),
            level: LevelIndex(0),
            at: Point { x: 3 * at, y: -4 * at },
            kind: SeatKind::Standard,
        };
        let rows = rows
            .iter()
            .map(|seats| Row { name: String::new(), seats: seats.iter().map(seat).collect() })
            .collect();
        Plan { sections: vec![Section { name: String::new(), rows }], ..Plan::default() }
    }

    #[test]
    fn a_clearly_wider_step_is_an_aisle() {
        assert_eq!(plan(&[&[0, 25, 50, 75, 400, 425, 450, 475]]).aisles(), [[4]]);
        assert_eq!(plan(&[&[0, 25, 75, 100, 150, 175]]).aisles(), [[2, 4]]);
        assert_eq!(plan(&[&[0, 100, 125, 225]]).aisles(), [[1, 3]]);
        assert_eq!(
            plan(&[&[0, 24, 55, 80, 100], &[0, 45, 90, 135]]).aisles(),
            [[0; 0]; 2],
            "uneven steps, and armchairs"
        );
    }

    #[test]
    fn short_rows_and_single_seats_are_measured_by_other_rows() {
        let rows: &[&[i32]] = &[&[0, 25, 50], &[0, 30], &[0, 50], &[0, 300, 600], &[0], &[]];
        assert_eq!(plan(rows).aisles(), [vec![], vec![], vec![1], vec![1, 2], vec![], vec![]]);
        assert_eq!(plan(&[&[0, 25], &[0, 300]]).aisles(), [vec![], vec![1]]);
    }

    #[test]
    fn seats_without_positions_are_adjacent() {
        assert_eq!(plan(&[&[0, 0, 0], &[0, 0], &[7, 7, 7], &[0, 25, 50]]).aisles(), [[0; 0]; 4]);
        assert_eq!(
            plan(&[&[0, 0, 300, 300]]).aisles(),
            [[2]],
            "only the halves of the row have positions"
        );
    }

    #[test]
    fn a_wheelchair_space_may_be_wider() {
        let mut plan = plan(&[&[0, 45, 70, 95, 120]]);
        assert_eq!(plan.aisles(), [[1]]);
        plan.sections[0].rows[0].seats[0].kind = SeatKind::Accessible;
        assert_eq!(plan.aisles(), [[0; 0]]);
    }
}
