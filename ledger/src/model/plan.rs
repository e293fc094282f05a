//! Seating plans. A plan is identified by the hash of its content, so it never changes.
//!
//! Seats have consecutive indexes in plan order: section by section, row by row, seat by seat. All
//! other code refers to a seat by its index. Labels are for display.

mod aisles;
mod encoding;
mod index;
mod validate;

pub(crate) use aisles::median;
pub use encoding::{decode_plan, encode_plan};
pub use index::{LocatedSeat, PlanIndex, SeatPlace};
pub use validate::PlanProblem;

use alloc::string::String;
use alloc::vec::Vec;
use minicbor::{CborLen, Decode, Encode};
use strum::IntoStaticStr;

/// The most seats of a plan.
pub const SEATS_MAX: u32 = 200_000;

/// The most sections of a plan, and the most areas.
pub const SECTIONS_MAX: usize = 4_000;

/// The most price levels of a plan.
pub const LEVELS_MAX: usize = 1_000;

/// The longest name in a plan, in bytes.
pub const NAME_BYTES_MAX: usize = 120;

/// The largest capacity of an area.
pub const AREA_CAPACITY_MAX: u32 = 10_000_000;

/// Index of a seat in its plan, from 0 without gaps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct SeatIndex(#[n(0)] pub u32);

/// Index of a general-admission area in its plan, from 0 without gaps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct AreaIndex(#[n(0)] pub u16);

/// Index of a price level in its plan, from 0 without gaps.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen,
)]
#[cbor(transparent)]
pub struct LevelIndex(#[n(0)] pub u16);

/// Index of a section in its plan, from 0 without gaps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct SectionIndex(#[n(0)] pub u16);

/// A position on the drawing, in hundredths of the plan's unit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Point {
    #[n(0)]
    pub x: i32,
    #[n(1)]
    pub y: i32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// For display.
    pub name: String,
    /// Price levels. Seats and areas refer to them.
    pub levels: Vec<Level>,
    /// Numbered seating.
    pub sections: Vec<Section>,
    /// General admission.
    pub areas: Vec<Area>,
    /// The point that seats should be close to: the stage, pitch or finish line.
    pub focal: Point,
}

impl Plan {
    /// The number of numbered seats.
    pub fn seat_count(&self) -> u32 {
        let rows = self.sections.iter().flat_map(|section| &section.rows);
        rows.fold(0, |seats: u32, row| seats.saturating_add(row.seats.len() as u32))
    }

    /// Whether a section or an area has this name.
    pub fn has_section_or_area(&self, name: &str) -> bool {
        self.sections.iter().any(|section| section.name == name)
            || self.areas.iter().any(|area| area.name == name)
    }

    /// The number of people that fit in, on seats and in areas.
    pub fn capacity(&self) -> u32 {
        self.areas
            .iter()
            .fold(self.seat_count(), |people, area| people.saturating_add(area.capacity))
    }

    /// The number of seats and places of a price level.
    pub fn capacity_of(&self, level: LevelIndex) -> u32 {
        let seats = self
            .sections
            .iter()
            .flat_map(|section| &section.rows)
            .flat_map(|row| &row.seats)
            .filter(|seat| seat.level == level);
        let areas = self.areas.iter().filter(|area| area.level == level);
        areas.fold(seats.count() as u32, |people, area| people.saturating_add(area.capacity))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Level {
    #[n(0)]
    pub name: String,
    /// RGB, 0xRRGGBB.
    #[n(1)]
    pub color: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Section {
    /// Unique among the sections and areas of the plan.
    pub name: String,
    /// Rows that are directly behind each other in the hall follow each other here.
    pub rows: Vec<Row>,
}

/// A row of seats, which aisles may interrupt.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// Unique within the section.
    pub name: String,
    /// From one end to the other. Neighbours in this list are adjacent, unless [`Plan::aisles`] has
    /// an aisle between them.
    pub seats: Vec<Seat>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seat {
    /// Unique within the row.
    pub name: String,
    pub level: LevelIndex,
    /// Position on the drawing.
    pub at: Point,
    pub kind: SeatKind,
}

/// The kind of a seat.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    strum::VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SeatKind {
    /// An ordinary seat.
    #[default]
    #[n(0)]
    Standard,
    /// A wheelchair space. Best available uses it only when an accessible seat is requested.
    #[n(1)]
    Accessible,
    /// A seat next to an accessible one. Best available uses it only together with an accessible
    /// seat.
    #[n(2)]
    Companion,
    /// A seat with an obstructed view. Best available uses it last.
    #[n(3)]
    Restricted,
}

/// A standing area, or any other area without numbered seats.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Area {
    /// Unique among the sections and areas of the plan.
    #[n(0)]
    pub name: String,
    /// The number of people that fit in.
    #[n(1)]
    pub capacity: u32,
    #[n(2)]
    pub level: LevelIndex,
    #[n(3)]
    pub at: Point,
}

#[cfg(test)]
pub(crate) mod tests {
    //! A plan for tests.

    use super::*;
    use alloc::string::ToString;
    use alloc::vec;

    fn row(name: &str, seats: u32, level: u16) -> Row {
        let seat = |number: u32| Seat {
            name: number.to_string(),
            level: LevelIndex(level),
            at: Point { x: 100 * number as i32, y: -50 },
            kind: if number == 1 { SeatKind::Accessible } else { SeatKind::Standard },
        };
        Row { name: name.to_string(), seats: (1..=seats).map(seat).collect() }
    }

    /// Section Stalls with rows A (3 seats) and B (2 seats), section Balcony with row A (2 seats),
    /// area Floor for 500 people.
    pub(crate) fn small() -> Plan {
        let level = |name: &str, color| Level { name: name.to_string(), color };
        Plan {
            name: "Small house".to_string(),
            levels: vec![level("Best", 0x00ff_0000), level("Good", 0x0000_ff00)],
            sections: vec![
                Section { name: "Stalls".to_string(), rows: vec![row("A", 3, 0), row("B", 2, 1)] },
                Section { name: "Balcony".to_string(), rows: vec![row("A", 2, 1)] },
            ],
            areas: vec![Area {
                name: "Floor".to_string(),
                capacity: 500,
                level: LevelIndex(1),
                at: Point { x: 1, y: 2 },
            }],
            focal: Point { x: 200, y: -5000 },
        }
    }
}
