//! Draws a concert hall or theatre with exactly the requested number of seats. The rows curve
//! around the stage in stalls, a circle and a balcony. Lengths are in centimetres, and the stage is
//! at the top.

use std::ops::RangeInclusive;

use boxoffice_ledger::model::plan::{Level, LevelIndex, Plan, Row, Seat, SeatKind, Section};

use super::draft::PALETTE;
use super::order::CapacityOutOfRange;
use super::rings::{Ring, at, fit, reserve_wheelchairs, wheelchair_pairs};

/// The possible numbers of seats.
pub const CAPACITIES: RangeInclusive<u32> = 50..=10_000;

const SEAT_WIDTH: f64 = 55.0;
const ROW_DEPTH: f64 = 95.0;
const TIER_GAP: f64 = 260.0;
const AISLE: f64 = 130.0;
/// The rows are arcs around a point at this distance behind the front of the stage.
const CENTER_BEHIND_STAGE: f64 = 1_300.0;
/// Distance from the front of the stage to the first row.
const FIRST_ROW: f64 = 450.0;
/// Half the angle that the rows cover, in radians.
const HALF_ANGLE: f64 = 0.62;
const BLOCKS: [&str; 3] = ["left", "center", "right"];
/// From this number of rows on, some of them are in upper tiers.
const ROWS_WITH_TIERS: usize = 12;

/// Tiers from the stage outwards: the prefix of their sections' names, and the name and color of
/// their price level.
const TIERS: [(&str, &str, u32); 3] = [
    ("Stalls", "Stalls", PALETTE[1]),
    ("Circle", "Circle", PALETTE[5]),
    ("Balcony", "Balcony", PALETTE[0]),
];
/// The first rows have a separate price level.
const FRONT: (&str, u32) = ("Front stalls", PALETTE[2]);

/// Draws a hall with exactly `capacity` seats. Sections are "Stalls left", "Stalls center", ..
/// "Balcony right"; rows have letters.
///
/// # Errors
/// If `capacity` is not in [`CAPACITIES`].
pub fn hall(name: &str, capacity: u32) -> Result<Plan, CapacityOutOfRange> {
    if !CAPACITIES.contains(&capacity) {
        return Err(CapacityOutOfRange { shape: "hall", allowed: CAPACITIES });
    }
    let tiers = fit(capacity as usize, full_rows);
    let outermost = tiers.iter().flatten().map(|row| row.radius).fold(0.0, f64::max);
    let center = (outermost * HALF_ANGLE.sin() + TIER_GAP, 0.0);
    let mut plan = Plan {
        name: name.to_owned(),
        focal: at((center.0, center.1 + CENTER_BEHIND_STAGE)),
        ..Plan::default()
    };
    plan.levels.push(Level { name: FRONT.0.to_owned(), color: FRONT.1 });
    for ((place, level, color), rows) in
        TIERS.into_iter().zip(&tiers).filter(|(_, rows)| !rows.is_empty())
    {
        let level_index = LevelIndex(plan.levels.len() as u16);
        plan.levels.push(Level { name: level.to_owned(), color });
        let front = if level_index.0 == 1 { rows.len().div_ceil(4) } else { 0 };
        for (block, side) in BLOCKS.into_iter().enumerate() {
            let rows = rows.iter().enumerate().filter(|(_, row)| row.seats[block] > 0);
            let mut rows: Vec<Row> = rows
                .map(|(number, row)| Row {
                    name: letters(number),
                    seats: seats(
                        row,
                        block,
                        center,
                        if number < front { LevelIndex(0) } else { level_index },
                    ),
                })
                .collect();
            if let Some(last) = rows.last_mut().filter(|_| level_index.0 == 1) {
                let pairs = wheelchair_pairs(capacity, block, BLOCKS.len());
                reserve_wheelchairs(&mut last.seats, pairs.min(2));
            }
            if !rows.is_empty() {
                plan.sections.push(Section { name: format!("{place} {side}"), rows });
            }
        }
    }
    Ok(plan)
}

/// A hall with `rows` full rows: three fifths of them in the stalls, the rest divided between
/// circle and balcony. Small halls have only stalls.
fn full_rows(rows: usize) -> [Vec<Ring>; 3] {
    let stalls = if rows < ROWS_WITH_TIERS { rows } else { (rows * 3).div_ceil(5) };
    let circle = (rows - stalls).div_ceil(2);
    let mut radius = CENTER_BEHIND_STAGE + FIRST_ROW;
    [stalls, circle, rows - stalls - circle].map(|rows| {
        let row = |number: usize| {
            let radius = radius + number as f64 * ROW_DEPTH;
            Ring {
                radius,
                seats: vec![((length(radius) - AISLE) / SEAT_WIDTH) as usize; BLOCKS.len()],
            }
        };
        let tier: Vec<Ring> = (0..rows).map(row).collect();
        radius += rows as f64 * ROW_DEPTH + TIER_GAP;
        tier
    })
}

/// Length of the part of a row in one block.
fn length(radius: f64) -> f64 {
    radius * 2.0 * HALF_ANGLE / BLOCKS.len() as f64
}

fn seats(row: &Ring, block: usize, center: (f64, f64), level: LevelIndex) -> Vec<Seat> {
    let seats = row.seats[block];
    let first = block as f64 * length(row.radius)
        + (length(row.radius) - (seats as f64 - 1.0) * SEAT_WIDTH) / 2.0;
    let seat = |number: usize| {
        let (sin, cos) = ((first + number as f64 * SEAT_WIDTH) / row.radius - HALF_ANGLE).sin_cos();
        let place = at((center.0 + row.radius * sin, center.1 + row.radius * cos));
        Seat { name: (number + 1).to_string(), level, at: place, kind: SeatKind::Standard }
    };
    (0..seats).map(seat).collect()
}

/// Names rows as theatres do: A, B, .. Z, AA, BB, ..
fn letters(row: usize) -> String {
    let letter = char::from(b'A' + (row % 26) as u8);
    std::iter::repeat_n(letter, row / 26 + 1).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_capacity_is_met_exactly_and_no_seats_overlap() {
        for capacity in [50, 51, 199, 738, 2_200, 3_456, 10_000] {
            let plan = hall("Hall", capacity).unwrap();
            let seats: Vec<&Seat> = plan
                .sections
                .iter()
                .flat_map(|section| &section.rows)
                .flat_map(|row| &row.seats)
                .collect();
            assert_eq!((seats.len(), plan.validate()), (capacity as usize, Ok(())));
            assert!(seats.iter().all(|seat| seat.at.x > 0
                && seat.at.y > plan.focal.y
                && usize::from(seat.level.0) < plan.levels.len()));
            for (number, seat) in seats.iter().enumerate().step_by(7) {
                let distance = |other: &&Seat| {
                    (other.at.x - seat.at.x).pow(2) + (other.at.y - seat.at.y).pow(2)
                };
                let nearest = seats
                    .iter()
                    .enumerate()
                    .filter(|(other, _)| *other != number)
                    .map(|(_, other)| distance(other))
                    .min();
                assert!(nearest >= Some(50 * 50), "{capacity}: {seat:?}");
            }
        }
        assert!(hall("Hall", 49).is_err() && hall("Hall", 10_001).is_err());
    }

    #[test]
    fn the_hall_of_an_orchestra_is_drawn() {
        let plan = hall("David Geffen Hall", 2_200).unwrap();
        let names: Vec<&str> = plan.sections.iter().map(|section| section.name.as_str()).collect();
        assert_eq!((names.len(), names[0], names[8]), (9, "Stalls left", "Balcony right"));
        let levels: Vec<&str> = plan.levels.iter().map(|level| level.name.as_str()).collect();
        assert_eq!(levels, ["Front stalls", "Stalls", "Circle", "Balcony"]);
        let small = hall("Studio", 200).unwrap();
        assert_eq!(small.sections.len(), 3);
        assert_eq!((letters(0), letters(25), letters(26)), ("A".into(), "Z".into(), "AA".into()));
    }
}
