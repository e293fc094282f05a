//! A plan while it is being read. It is like `boxoffice_ledger::model::plan::Plan`, but labels may
//! be missing or duplicate, and every part knows its position in the upload.

use std::collections::btree_map::{BTreeMap, Entry};

use boxoffice_ledger::model::plan::{
    AREA_CAPACITY_MAX, Area, LEVELS_MAX, Level, LevelIndex, Plan, PlanProblem, Point, Row,
    SEATS_MAX, SECTIONS_MAX, Seat, SeatKind, Section,
};

use super::arrange;
use super::json::{COORDINATE_MAX, Located};
use super::problem::{Code, Problems};

/// Most rows in a section, and most seats in a row.
const ROW_MAX: usize = 2_000;

/// The level of a seat or area without a category, until [`Draft::check_levels`] has run.
pub(super) const NO_LEVEL: LevelIndex = LevelIndex(u16::MAX);

/// The colors of levels that have none of their own. They are part of a plan's hash, so they must
/// not change. `web/src/shared/map/colors.js` knows them, and colors such levels by price instead.
pub(super) const PALETTE: [u32; 6] = [0x2E7D32, 0x1565C0, 0xC62828, 0x6A1B9A, 0xEF6C00, 0x00838F];

#[derive(Default)]
pub(super) struct Draft {
    pub name: String,
    pub levels: Vec<Level>,
    pub sections: Vec<SectionDraft>,
    pub areas: Vec<AreaDraft>,
    pub focal: Option<Point>,
}

pub(super) struct SectionDraft {
    pub name: Option<String>,
    pub pointer: String,
    pub rows: Vec<RowDraft>,
}

pub(super) struct RowDraft {
    pub name: Option<String>,
    pub pointer: String,
    pub seats: Vec<SeatDraft>,
    /// The rows that were appended to this one: the position of the first seat of each, and its
    /// pointer.
    appended: Vec<(usize, String)>,
}

/// A seat. Its pointer consists of the row's pointer and the position in the row.
pub(super) struct SeatDraft {
    pub name: Option<String>,
    /// An identifier that the format requires to be unique in the whole upload.
    pub id: Option<String>,
    pub level: LevelIndex,
    pub at: Point,
    pub kind: SeatKind,
}

pub(super) struct AreaDraft {
    pub name: Option<String>,
    pub pointer: String,
    pub capacity: u32,
    pub level: LevelIndex,
    pub at: Point,
}

impl RowDraft {
    pub fn new(name: Option<String>, pointer: String) -> Self {
        Self { name, pointer, seats: Vec::new(), appended: Vec::new() }
    }

    /// Takes over the seats of another part of the same row.
    pub fn append(&mut self, part: RowDraft) {
        self.appended.push((self.seats.len(), part.pointer));
        self.seats.extend(part.seats);
    }

    pub fn seat_pointer(&self, position: usize) -> String {
        match self.appended[..self.appended.partition_point(|(first, _)| *first <= position)].last()
        {
            Some((first, pointer)) => format!("{pointer}/seats/{}", position - first),
            None => format!("{}/seats/{position}", self.pointer),
        }
    }
}

/// The only level of a plan that defines none.
pub(super) fn default_level() -> Level {
    Level { name: "Admission".to_owned(), color: PALETTE[1] }
}

/// The capacity of an area. A missing or invalid one is a problem and reads as 1.
pub(super) fn capacity(at: &Located<'_>, problems: &mut Problems) -> u32 {
    let people =
        at.whole_number().filter(|people| (1..=u64::from(AREA_CAPACITY_MAX)).contains(people));
    if people.is_none() {
        problems.add(Code::BadCapacity, || {
            (
                at.pointer(),
                format!("The capacity must be an integer from 1 to {AREA_CAPACITY_MAX}."),
            )
        });
    }
    people.unwrap_or(1) as u32
}

/// The coordinates of a part, in hundredths of the drawing's unit. Adds a problem if a sum of
/// coordinates is outside the drawing.
pub(super) fn point(part: &Located<'_>, x: f64, y: f64, problems: &mut Problems) -> Point {
    if x.abs() > COORDINATE_MAX || y.abs() > COORDINATE_MAX {
        problems.add(Code::BadCoordinate, || {
            (part.pointer(), "The position is out of range.".to_owned())
        });
    }
    Point { x: (x * 100.0).round() as i32, y: (y * 100.0).round() as i32 }
}

/// Parses "#RRGGBB" or "#RGB".
pub(super) fn color(text: Option<&str>) -> Option<u32> {
    let digits = text?.strip_prefix('#')?;
    match (digits.len(), u32::from_str_radix(digits, 16)) {
        (6, Ok(rgb)) if !digits.starts_with('+') => Some(rgb),
        (3, Ok(rgb)) if !digits.starts_with('+') => {
            let red = rgb >> 8;
            let green = rgb >> 4 & 0xF;
            let blue = rgb & 0xF;
            Some(red * 0x11_0000 + green * 0x1100 + blue * 0x11)
        }
        _ => None,
    }
}

/// For the level at this position in the plan. Neighbours differ.
pub(super) fn default_color(position: usize) -> u32 {
    PALETTE[position % PALETTE.len()]
}

/// Adds a notice that something was left out or set by default.
pub(super) fn add_notice(
    notices: &mut Problems,
    pointer: impl Into<String>,
    detail: impl Into<String>,
) {
    notices.add(Code::Assumed, || (pointer.into(), detail.into()));
}

/// Records the position of a label. Adds a problem if the label already has one.
fn check_unique<'a>(
    seen: &mut BTreeMap<&'a str, String>,
    label: &'a str,
    pointer: String,
    code: Code,
    problems: &mut Problems,
) {
    match seen.entry(label) {
        Entry::Vacant(entry) => {
            entry.insert(pointer);
        }
        Entry::Occupied(entry) => problems
            .add(code, || (pointer, format!("{label:?} is already used at {}.", entry.get()))),
    }
}

impl Draft {
    pub fn seat_count(&self) -> usize {
        self.sections.iter().flat_map(|section| &section.rows).map(|row| row.seats.len()).sum()
    }

    /// Gives a plan in which nothing has a category one level. If only some seats or areas lack
    /// one, their price cannot be guessed, and each is a problem.
    pub fn check_levels(&mut self, problems: &mut Problems, notices: &mut Problems) {
        let seats = self
            .sections
            .iter_mut()
            .flat_map(|section| &mut section.rows)
            .flat_map(|row| &mut row.seats);
        let levels: Vec<_> = seats
            .map(|seat| &mut seat.level)
            .chain(self.areas.iter_mut().map(|area| &mut area.level))
            .collect();
        if !levels.is_empty() && levels.iter().all(|level| **level == NO_LEVEL) {
            levels.into_iter().for_each(|level| *level = LevelIndex(0));
            self.levels = vec![default_level()];
            return add_notice(
                notices,
                "",
                "No seat or area has a category. The plan gets one price level.",
            );
        }

        for row in self.sections.iter().flat_map(|section| &section.rows) {
            for (position, _) in
                row.seats.iter().enumerate().filter(|(_, seat)| seat.level == NO_LEVEL)
            {
                problems.add(Code::MissingCategory, || {
                    (row.seat_pointer(position), "The seat has no category.".to_owned())
                });
            }
        }

        for area in self.areas.iter().filter(|area| area.level == NO_LEVEL) {
            problems.add(Code::MissingCategory, || {
                (area.pointer.clone(), "The area has no category.".to_owned())
            });
        }
    }

    /// Removes rows and sections without seats, with a notice for each.
    pub fn drop_empty(&mut self, notices: &mut Problems) {
        for section in &mut self.sections {
            section.rows.retain(|row| {
                if row.seats.is_empty() {
                    add_notice(
                        notices,
                        row.pointer.clone(),
                        "The row has no seats and was left out.",
                    );
                }
                !row.seats.is_empty()
            });
        }
        self.sections.retain(|section| {
            if section.rows.is_empty() {
                add_notice(
                    notices,
                    section.pointer.clone(),
                    "The section has no seats and was left out.",
                );
            }
            !section.rows.is_empty()
        });
        let mut used = vec![false; self.levels.len()];
        let seats =
            self.sections.iter().flat_map(|section| &section.rows).flat_map(|row| &row.seats);
        for level in seats.map(|seat| seat.level).chain(self.areas.iter().map(|area| area.level)) {
            if let Some(used) = used.get_mut(usize::from(level.0)) {
                *used = true;
            }
        }

        for (level, _) in self.levels.iter().zip(used).filter(|(_, used)| !used) {
            add_notice(notices, "", format!("No seat or area uses the category {:?}.", level.name));
        }
    }

    /// Adds a problem for everything that a plan cannot have.
    pub fn check(&self, problems: &mut Problems) {
        self.check_counts(problems);
        let mut names = BTreeMap::new();
        let sections = self.sections.iter().map(|section| (&section.name, &section.pointer));
        for (name, pointer) in
            sections.chain(self.areas.iter().map(|area| (&area.name, &area.pointer)))
        {
            match name {
                Some(name) => check_unique(
                    &mut names,
                    name,
                    pointer.clone(),
                    Code::DuplicateSection,
                    problems,
                ),
                None => add_missing(problems, || pointer.clone()),
            }
        }

        for section in &self.sections {
            section.check(problems);
        }
        let mut ids = BTreeMap::new();
        for row in self.sections.iter().flat_map(|section| &section.rows) {
            for (position, seat) in row.seats.iter().enumerate() {
                if let Some(id) = &seat.id {
                    check_unique(
                        &mut ids,
                        id,
                        row.seat_pointer(position),
                        Code::DuplicateSeatId,
                        problems,
                    );
                }
            }
        }
    }

    fn check_counts(&self, problems: &mut Problems) {
        let mut at_most = |count: usize, limit: usize, what: &str, pointer: &str| {
            if count > limit {
                problems.add(Code::TooMany, || {
                    (pointer.to_owned(), format!("There are {count} {what}. The limit is {limit}."))
                });
            }
        };
        at_most(self.levels.len(), LEVELS_MAX, "categories", "/categories");
        at_most(self.sections.len(), SECTIONS_MAX, "sections", "");
        at_most(self.areas.len(), SECTIONS_MAX, "areas", "");
        at_most(self.seat_count(), SEATS_MAX as usize, "seats", "");
        for section in &self.sections {
            at_most(section.rows.len(), ROW_MAX, "rows in a section", &section.pointer);
            for row in &section.rows {
                at_most(row.seats.len(), ROW_MAX, "seats in a row", &row.pointer);
            }
        }
        if self.sections.is_empty() && self.areas.is_empty() {
            problems.add(Code::EmptyPlan, || {
                (String::new(), "The plan has neither seats nor areas.".to_owned())
            });
        }
    }

    /// Converts the draft to a plan. [`Draft::check`] must have found no problems. If the ledger
    /// would still refuse the plan, adds the reasons as problems.
    pub fn into_plan(self, problems: &mut Problems) -> Plan {
        let focal = self.focal.unwrap_or_else(|| self.front_middle());
        let sections = self.sections.into_iter().map(|section| Section {
            name: section.name.unwrap_or_default(),
            rows: section.rows.into_iter().map(RowDraft::into_row).collect(),
        });
        let areas = self.areas.into_iter().map(|area| Area {
            name: area.name.unwrap_or_default(),
            capacity: area.capacity,
            level: area.level,
            at: area.at,
        });
        let mut plan = Plan {
            name: self.name,
            levels: self.levels,
            sections: sections.collect(),
            areas: areas.collect(),
            focal,
        };
        plan.sections.iter_mut().for_each(|section| arrange::arrange(section, focal));
        for problem in plan.validate().err().into_iter().flatten() {
            let code = if matches!(problem, PlanProblem::DuplicateLabel { .. }) {
                Code::DuplicateLabel
            } else {
                Code::Unsupported
            };
            problems.add(code, || (String::new(), format!("Invalid plan: {problem}.")));
        }
        plan
    }

    /// The middle of the upper edge of the drawing, where a stage usually is.
    fn front_middle(&self) -> Point {
        let seats = self
            .sections
            .iter()
            .flat_map(|section| &section.rows)
            .flat_map(|row| &row.seats)
            .map(|seat| seat.at);
        let points = seats.chain(self.areas.iter().map(|area| area.at));
        let start = (i32::MAX, i32::MIN, i32::MAX);
        let (left, right, top) = points
            .fold(start, |(left, right, top), at| (left.min(at.x), right.max(at.x), top.min(at.y)));
        if left > right {
            return Point::default();
        }
        Point { x: ((i64::from(left) + i64::from(right)) / 2) as i32, y: top }
    }
}

impl SectionDraft {
    fn check(&self, problems: &mut Problems) {
        let mut rows = BTreeMap::new();
        for row in &self.rows {
            match &row.name {
                Some(name) => {
                    check_unique(&mut rows, name, row.pointer.clone(), Code::DuplicateRow, problems)
                }
                None => add_missing(problems, || row.pointer.clone()),
            }
            let mut seats = BTreeMap::new();
            for (position, seat) in row.seats.iter().enumerate() {
                match &seat.name {
                    Some(name) => check_unique(
                        &mut seats,
                        name,
                        row.seat_pointer(position),
                        Code::DuplicateSeat,
                        problems,
                    ),
                    None => add_missing(problems, || row.seat_pointer(position)),
                }
            }
        }
    }
}

impl RowDraft {
    fn into_row(self) -> Row {
        let seats = self.seats.into_iter().map(|seat| Seat {
            name: seat.name.unwrap_or_default(),
            level: seat.level,
            at: seat.at,
            kind: seat.kind,
        });
        Row { name: self.name.unwrap_or_default(), seats: seats.collect() }
    }
}

fn add_missing(problems: &mut Problems, pointer: impl FnOnce() -> String) {
    problems.add(Code::MissingLabel, || (pointer(), "The label is missing.".to_owned()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colors() {
        assert_eq!(color(Some("#87A9CD")), Some(0x87A9CD));
        assert_eq!(color(Some("#fa0")), Some(0xFFAA00));
        for odd in [None, Some(""), Some("red"), Some("#12345"), Some("#+12345"), Some("#gggggg")] {
            assert_eq!(color(odd), None, "{odd:?}");
        }
        assert_eq!(default_color(7), PALETTE[1]);
    }

    #[test]
    fn points_are_rounded_to_hundredths() {
        let value = crate::json::Value::Null;
        let mut problems = Problems::default();
        let mut at = |x, y| point(&Located::root(&value), x, y, &mut problems);
        assert_eq!(at(151.94, -0.126), Point { x: 15_194, y: -13 });
        assert_eq!(at(20_000_000.0, -20_000_000.0), Point { x: 2_000_000_000, y: -2_000_000_000 });
        at(60_000_000.0, 0.0);
        assert_eq!(problems.counts, BTreeMap::from([(Code::BadCoordinate, 1)]));
    }
}
