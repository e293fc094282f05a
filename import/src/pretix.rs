//! The pretix seating-plan layout. Zones contain rows, and rows contain seats. Positions are
//! relative to the parent, and seats refer to categories by name.
//!
//! Shapes ("areas") are only decoration. The largest one is assumed to be the stage or pitch, which
//! is the focal point.

use std::collections::BTreeMap;

use boxoffice_ledger::model::plan::{Level, LevelIndex, Point, SeatKind};

use super::draft::{self, Draft, NO_LEVEL, RowDraft, SeatDraft, SectionDraft, add_notice};
use super::json::Located;
use super::problem::{Code, Problems};

/// The fields that are read.
pub(super) const FIELDS: &[&str] = &[
    "areas",
    "categories",
    "category",
    "circle",
    "color",
    "ellipse",
    "height",
    "name",
    "position",
    "radius",
    "rectangle",
    "row_number",
    "rows",
    "seat_guid",
    "seat_number",
    "seats",
    "width",
    "x",
    "y",
    "zones",
];

/// Reads a complete layout. Errors are added to `problems`.
pub(super) fn read(root: Located<'_>, problems: &mut Problems, notices: &mut Problems) -> Draft {
    let mut draft = Draft {
        name: root.field("name").label(problems).unwrap_or_else(|| "Seating plan".to_owned()),
        ..Draft::default()
    };
    let categories = read_categories(&root, &mut draft.levels, problems, notices);
    let mut largest: Option<(f64, Point)> = None;
    let zones = root.field("zones");
    for zone in zones.items(problems) {
        if !zone.expect_object(problems) {
            continue;
        }
        let origin = position(&zone, (0.0, 0.0), problems);
        let mut section = SectionDraft {
            name: zone.field("name").label(problems),
            pointer: zone.pointer(),
            rows: Vec::new(),
        };
        let rows = zone.field("rows");
        for row in rows.items(problems) {
            if row.expect_object(problems) {
                section.rows.push(read_row(&row, origin, &categories, problems));
            }
        }
        draft.sections.push(section);
        let areas = zone.field("areas");
        for area in areas.items(problems) {
            let at = position(&area, origin, problems);
            let (size, (x, y)) = shape(&area, at);
            if size > largest.map_or(0.0, |(size, _)| size) {
                largest = Some((size, draft::point(&area, x, y, problems)));
            }
        }
    }
    draft.focal = largest.map(|(_, middle)| middle);
    match draft.focal {
        Some(_) => add_notice(
            notices,
            "",
            "The layout has no focal point. The center of its largest shape is used.",
        ),
        None => add_notice(
            notices,
            "",
            "The layout has no focal point. The center of its upper edge is used.",
        ),
    }
    draft
}

fn read_categories(
    root: &Located<'_>,
    levels: &mut Vec<Level>,
    problems: &mut Problems,
    notices: &mut Problems,
) -> BTreeMap<String, LevelIndex> {
    let mut categories = BTreeMap::new();
    let list = root.field("categories");
    for category in list.items(problems) {
        let Some(name) = category.field("name").label(problems) else {
            problems.add(Code::MissingLabel, || {
                (category.pointer(), "The category has no name.".to_owned())
            });
            continue;
        };
        let color = draft::color(category.field("color").text(problems)).unwrap_or_else(|| {
            add_notice(
                notices,
                category.pointer(),
                format!(
                    "The category {name:?} has no color in the form #RRGGBB. A default is used."
                ),
            );
            draft::default_color(levels.len())
        });
        let index = LevelIndex(levels.len() as u16);
        if categories.insert(name.clone(), index).is_some() {
            problems.add(Code::DuplicateCategory, || {
                (category.pointer(), format!("The category {name:?} is defined twice."))
            });
        }
        levels.push(Level { name, color });
    }
    categories
}

fn read_row(
    row: &Located<'_>,
    origin: (f64, f64),
    categories: &BTreeMap<String, LevelIndex>,
    problems: &mut Problems,
) -> RowDraft {
    let origin = position(row, origin, problems);
    let mut read = RowDraft::new(row.field("row_number").label(problems), row.pointer());
    let seats = row.field("seats");
    for seat in seats.items(problems) {
        seat.expect_object(problems);
        let (x, y) = position(&seat, origin, problems);
        let category = seat.field("category");
        let level = match category.label(problems) {
            None => NO_LEVEL,
            Some(name) => categories.get(&name).copied().unwrap_or_else(|| {
                problems.add(Code::UnknownCategory, || {
                    (category.pointer(), format!("The category {name:?} is not defined."))
                });
                LevelIndex(0)
            }),
        };
        let name = seat.field("seat_number").label(problems);
        let id = seat.field("seat_guid").label(problems);
        let at = draft::point(&seat, x, y, problems);
        read.seats.push(SeatDraft { name, id, level, at, kind: SeatKind::Standard });
    }
    read
}

/// The position of a part. It is relative to the parent, and a part without one has the parent's
/// position.
fn position(part: &Located<'_>, origin: (f64, f64), problems: &mut Problems) -> (f64, f64) {
    let position = part.field("position");
    if position.is_null() || !position.expect_object(problems) {
        return origin;
    }
    (
        origin.0 + position.field("x").coordinate(problems),
        origin.1 + position.field("y").coordinate(problems),
    )
}

/// The size of a shape, and its middle. Shapes are only decoration, so invalid numbers count as 0.
fn shape(area: &Located<'_>, (x, y): (f64, f64)) -> (f64, (f64, f64)) {
    let rectangle = area.field("rectangle");
    let circle = area.field("circle");
    let ellipse = area.field("ellipse");
    let radii = ellipse.field("radius");
    let number = |at: Located<'_>| at.number().unwrap_or(0.0);
    let width = number(rectangle.field("width"));
    let height = number(rectangle.field("height"));
    let radius = number(circle.field("radius"));
    let round = radius * radius + number(radii.field("x")) * number(radii.field("y"));
    (width * height + round * std::f64::consts::PI, (x + width / 2.0, y + height / 2.0))
}
