//! Finds the seats, sections and areas that a request names.

use std::collections::BTreeSet;

use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex, SectionIndex};

use crate::http::check::Check;
use crate::http::json::{AreaRef, PlacesBody, SeatRef};
use crate::layout::Layout;

/// Resolves seats that are given by index or label. A duplicate is an error.
pub fn resolve_seats(check: &mut Check, layout: &Layout, seats: &[SeatRef]) -> Vec<SeatIndex> {
    let mut seen = BTreeSet::new();
    let mut found = Vec::with_capacity(seats.len());
    for (at, seat) in seats.iter().enumerate() {
        let index = match seat {
            SeatRef::Index(index) => Some(*index).filter(|index| index.0 < layout.seat_count()),
            SeatRef::Label(label) => layout.seat_by_label(label),
        };
        match index {
            None => check.add_problem(
                format!("/seats/{at}"),
                "no_such_seat",
                "this event has no such seat; GET /layout/{hash} lists its seats",
            ),
            Some(index) if !seen.insert(index) => {
                check.add_problem(format!("/seats/{at}"), "duplicate", "is listed twice")
            }
            Some(index) => found.push(index),
        }
    }
    found
}

pub fn resolve_section(
    check: &mut Check,
    layout: &Layout,
    section: &AreaRef,
) -> Option<SectionIndex> {
    let found = match section {
        AreaRef::Index(index) => u16::try_from(*index)
            .ok()
            .filter(|&at| usize::from(at) < layout.plan().sections.len())
            .map(SectionIndex),
        AreaRef::Name(name) => layout.section_by_name(name),
    };
    if found.is_none() {
        check.add_problem("/best/section", "no_such_section", "this event has no such section");
    }
    found
}

pub fn resolve_area(layout: &Layout, area: &AreaRef) -> Option<AreaIndex> {
    match area {
        AreaRef::Index(index) => u16::try_from(*index)
            .ok()
            .filter(|&at| usize::from(at) < layout.plan().areas.len())
            .map(AreaIndex),
        AreaRef::Name(name) => layout.area_by_name(name),
    }
}

/// Resolves areas that are given by index or name. A duplicate is an error.
pub fn resolve_areas(
    check: &mut Check,
    layout: &Layout,
    areas: &[PlacesBody],
) -> Vec<(AreaIndex, u32)> {
    let mut found: Vec<(AreaIndex, u32)> = Vec::new();
    for (at, places) in areas.iter().enumerate() {
        match resolve_area(layout, &places.area) {
            None => check.add_problem(
                format!("/areas/{at}/area"),
                "no_such_area",
                "this event has no such area",
            ),
            Some(index) if found.iter().any(|&(other, _)| other == index) => {
                check.add_problem(format!("/areas/{at}/area"), "duplicate", "is listed twice");
            }
            Some(index) => found.push((index, places.quantity)),
        }
    }
    found
}
