//! Our own layout, as `GET /layout/{hash}` returns it. A downloaded layout uploads to the same
//! plan, and a page can draw a new one.
//!
//! Positions are whole numbers in the plan's own unit, and levels are referred to by index. `id`
//! and `aisles` are derived, and not read.

use boxoffice_ledger::model::plan::{Level, LevelIndex, NAME_BYTES_MAX, Point, SeatKind};

use super::draft::{self, AreaDraft, Draft, RowDraft, SeatDraft, SectionDraft};
use super::json::Located;
use super::problem::{Code, Problems};

/// The fields that are read.
pub(super) const FIELDS: &[&str] = &[
    "areas", "capacity", "color", "focal", "level", "levels", "name", "object", "rows", "seats",
    "sections", "x", "y",
];

const KINDS: [SeatKind; 4] =
    [SeatKind::Standard, SeatKind::Accessible, SeatKind::Companion, SeatKind::Restricted];

/// Reads a complete layout. Errors are added to `problems`.
pub(super) fn read(root: Located<'_>, problems: &mut Problems) -> Draft {
    let mut draft = Draft {
        name: name(&root.field("name"), problems).unwrap_or_else(|| "Seating plan".to_owned()),
        ..Draft::default()
    };
    draft.levels = read_levels(&root.field("levels"), problems);
    let levels = draft.levels.len();

    // In a compact layout, each position is relative to the previous seat.
    let mut previous =
        (root.field("object").text(problems) == Some("compact_layout")).then(Point::default);
    let sections = root.field("sections");
    let areas = root.field("areas");
    let focal = root.field("focal");
    for section in sections.items(problems) {
        if !section.expect_object(problems) {
            continue;
        }
        let mut read = SectionDraft {
            name: name(&section.field("name"), problems),
            pointer: section.pointer(),
            rows: Vec::new(),
        };
        let rows = section.field("rows");
        for row in rows.items(problems) {
            if row.expect_object(problems) {
                read.rows.push(read_row(&row, levels, &mut previous, problems));
            }
        }
        draft.sections.push(read);
    }

    for area in areas.items(problems) {
        if area.expect_object(problems) {
            draft.areas.push(read_area(&area, levels, problems));
        }
    }
    if !focal.is_null() {
        draft.focal = Some(point(&focal.item(0), &focal.item(1), Point::default(), problems));
    }
    draft
}

fn read_levels(list: &Located<'_>, problems: &mut Problems) -> Vec<Level> {
    let mut levels = Vec::new();
    for (position, level) in list.items(problems).enumerate() {
        level.expect_object(problems);
        let written = level.field("color");
        let text = written.text(problems);
        let color = draft::color(text);
        if text.is_some() && color.is_none() {
            problems.add(Code::WrongType, || {
                (written.pointer(), "A color must have the form #RRGGBB.".to_owned())
            });
        }
        levels.push(Level {
            name: name(&level.field("name"), problems)
                .unwrap_or_else(|| format!("Level {}", position + 1)),
            color: color.unwrap_or(draft::default_color(position)),
        });
    }
    if levels.is_empty() {
        levels.push(draft::default_level());
    }
    levels
}

fn read_row(
    row: &Located<'_>,
    levels: usize,
    previous: &mut Option<Point>,
    problems: &mut Problems,
) -> RowDraft {
    let mut read = RowDraft::new(name(&row.field("name"), problems), row.pointer());
    let seats = row.field("seats");
    for (position, seat) in seats.items(problems).enumerate() {
        if !seat.has_items() {
            problems.add(Code::WrongType, || {
                (
                    seat.pointer(),
                    "A seat must be [name, level, x, y], and may have a kind.".to_owned(),
                )
            });
            // A stand-in, so that the pointers to later seats stay right.
            let name = Some(format!("\0{position}"));
            read.seats.push(SeatDraft {
                name,
                id: None,
                level: LevelIndex(0),
                at: Point::default(),
                kind: SeatKind::Standard,
            });
            continue;
        }
        let name = name(&seat.item(0), problems);
        let level = level(&seat.item(1), levels, problems);
        let at = point(&seat.item(2), &seat.item(3), previous.unwrap_or_default(), problems);
        *previous = previous.map(|_| at);
        read.seats.push(SeatDraft {
            name,
            id: None,
            level,
            at,
            kind: kind(&seat.item(4), problems),
        });
    }
    read
}

fn read_area(area: &Located<'_>, levels: usize, problems: &mut Problems) -> AreaDraft {
    let index = area.field("level");
    let x = area.field("x");
    let y = area.field("y");
    AreaDraft {
        name: name(&area.field("name"), problems),
        pointer: area.pointer(),
        capacity: draft::capacity(&area.field("capacity"), problems),
        level: if index.is_null() { LevelIndex(0) } else { level(&index, levels, problems) },
        at: if x.is_null() && y.is_null() {
            Point::default()
        } else {
            point(&x, &y, Point::default(), problems)
        },
    }
}

/// A label of the full length, because a stored one may already have a number appended.
fn name(at: &Located<'_>, problems: &mut Problems) -> Option<String> {
    at.label_within(NAME_BYTES_MAX, problems)
}

fn level(at: &Located<'_>, levels: usize, problems: &mut Problems) -> LevelIndex {
    let index = at
        .whole_number()
        .and_then(|index| u16::try_from(index).ok())
        .filter(|&index| usize::from(index) < levels);
    if index.is_none() {
        problems.add(Code::UnknownCategory, || {
            (at.pointer(), format!("The level must be an index from 0 to {}.", levels - 1))
        });
    }
    LevelIndex(index.unwrap_or(0))
}

fn kind(at: &Located<'_>, problems: &mut Problems) -> SeatKind {
    let Some(text) = at.text(problems) else { return SeatKind::Standard };
    KINDS.into_iter().find(|kind| kind.into_str() == text).unwrap_or_else(|| {
        problems.add(Code::WrongType, || {
            (
                at.pointer(),
                "The kind must be standard, accessible, companion or restricted.".to_owned(),
            )
        });
        SeatKind::Standard
    })
}

/// A position relative to `origin`, rounded to whole numbers.
fn point(x: &Located<'_>, y: &Located<'_>, origin: Point, problems: &mut Problems) -> Point {
    let mut coordinate = |at: &Located<'_>, origin: i32| {
        let sum = at.number().and_then(|number| {
            i32::try_from((number.round() as i64).checked_add(origin.into())?).ok()
        });
        sum.unwrap_or_else(|| {
            problems.add(Code::BadCoordinate, || {
                (at.pointer(), "A coordinate must be a number that fits into 32 bits.".to_owned())
            });
            0
        })
    };
    Point { x: coordinate(x, origin.x), y: coordinate(y, origin.y) }
}
