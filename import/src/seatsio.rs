//! Charts of seats.io. Rows and general-admission areas are at the top level or in sections, and
//! they refer to categories by key. A chart has one `subChart`, or a list of them in
//! `subChartFloors`.
//!
//! The position of a section is its `topLeft`. Its category applies to everything in it that has
//! none. A table is read as a row. A plan sells only single seats and places. A notice names
//! everything that the chart sells in another way.

use std::collections::BTreeMap;

use boxoffice_ledger::model::plan::{Level, LevelIndex, Point, SeatKind};

use super::draft::{
    self, AreaDraft, Draft, NO_LEVEL, RowDraft, SeatDraft, SectionDraft, add_notice,
};
use super::floors;
use super::json::Located;
use super::problem::{Code, Problems};

/// The fields that are read.
pub(super) const FIELDS: &[&str] = &[
    "accessible",
    "bookAsAWhole",
    "booths",
    "capacity",
    "categories",
    "categoryAccessible",
    "categoryKey",
    "center",
    "color",
    "companionSeat",
    "floorDisplayName",
    "floorName",
    "focalPoint",
    "generalAdmissionAreas",
    "key",
    "label",
    "list",
    "name",
    "points",
    "restrictedView",
    "rows",
    "seats",
    "sectionLabel",
    "sections",
    "shapes",
    "smartType",
    "subChart",
    "subChartFloors",
    "tables",
    "topLeft",
    "variableOccupancy",
    "x",
    "y",
    "zones",
];

/// The section for rows that belong to none, unless their floor has a name.
const MAIN: &str = "Main";

/// The category of a seat or an area.
#[derive(Clone, Copy)]
struct Category {
    level: LevelIndex,
    accessible: bool,
}

type Categories = BTreeMap<String, Category>;

/// Properties that a part inherits from its section.
#[derive(Clone, Copy, Default)]
struct Inherited {
    origin: (f64, f64),
    category: Option<Category>,
}

/// Reads a complete chart. Errors are added to `problems`.
pub(super) fn read(root: Located<'_>, problems: &mut Problems, notices: &mut Problems) -> Draft {
    let mut draft = Draft {
        name: root.field("name").label(problems).unwrap_or_else(|| "Chart".to_owned()),
        ..Draft::default()
    };
    let categories = read_categories(&root, &mut draft.levels, problems, notices);
    let main = root.field("subChart");
    let list = root.field("subChartFloors");
    let (charts, notice): (Vec<_>, _) = if main.is_null() {
        (
            list.items(problems).collect(),
            "All floors are on one map. Tickets name only the section.",
        )
    } else {
        (vec![main], "The file has both a main chart and floors. Only the main chart was read.")
    };
    if list.has_items() {
        add_notice(notices, list.pointer(), notice);
    }

    let parts = charts
        .iter()
        .map(|chart| (*chart, read_floor(chart, &categories, problems, notices)))
        .collect();
    let with_focal = charts.iter().find(|chart| !chart.field("focalPoint").is_null());
    draft.focal =
        with_focal.or(charts.first()).and_then(|chart| focal(&root, chart, problems, notices));
    floors::join(&mut draft, parts, problems, notices);
    draft
}

/// The result has only sections and areas.
fn read_floor(
    chart: &Located<'_>,
    categories: &Categories,
    problems: &mut Problems,
    notices: &mut Problems,
) -> Draft {
    let mut draft = Draft::default();
    if !chart.expect_object(problems) {
        return draft;
    }
    read_main(chart, categories, &mut draft, problems);
    note_ways_of_selling(chart, problems, notices);
    let sections = chart.field("sections");
    for section in sections.items(problems) {
        if !section.expect_object(problems) {
            continue;
        }
        let around = Inherited {
            origin: read_point(&section.field("topLeft"), problems),
            category: category(&section, categories, None, problems),
        };
        let inner = section.field("subChart");
        let mut read = SectionDraft {
            name: section.field("label").label(problems),
            pointer: section.pointer(),
            rows: Vec::new(),
        };
        let mut rows = Vec::new();
        read_rows(&inner, around, categories, &mut rows, problems);
        read.rows.extend(rows.into_iter().map(|(_, row)| row));
        read_areas(&inner, around, categories, &mut draft.areas, problems);
        note_ways_of_selling(&inner, problems, notices);
        draft.sections.push(read);
    }
    draft
}

fn read_categories(
    root: &Located<'_>,
    levels: &mut Vec<Level>,
    problems: &mut Problems,
    notices: &mut Problems,
) -> Categories {
    let mut categories = Categories::new();
    let outer = root.field("categories");
    let list = outer.field("list");
    for category in list.items(problems) {
        let Some(key) = category.field("key").key(problems) else {
            problems.add(Code::WrongType, || {
                (category.pointer(), "The category has no key.".to_owned())
            });
            continue;
        };
        let name =
            category.field("label").label(problems).unwrap_or_else(|| format!("Category {key}"));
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
        let read = Category {
            level: LevelIndex(levels.len() as u16),
            accessible: category.field("accessible").flag(problems),
        };
        if categories.insert(key.clone(), read).is_some() {
            problems.add(Code::DuplicateCategory, || {
                (category.pointer(), format!("The category key {key:?} is defined twice."))
            });
        }
        levels.push(Level { name, color });
    }
    categories
}

/// Reads everything that is outside sections. A row is added to the section that it names, or to a
/// common one.
fn read_main(
    chart: &Located<'_>,
    categories: &Categories,
    draft: &mut Draft,
    problems: &mut Problems,
) {
    let mut rows = Vec::new();
    read_rows(chart, Inherited::default(), categories, &mut rows, problems);
    let common = ["floorDisplayName", "floorName"]
        .into_iter()
        .find_map(|name| chart.field(name).label(problems))
        .unwrap_or_else(|| MAIN.to_owned());
    for (label, row) in rows {
        let label = label.unwrap_or_else(|| common.clone());
        match draft.sections.iter_mut().find(|section| section.name.as_ref() == Some(&label)) {
            Some(section) => section.rows.push(row),
            None => draft.sections.push(SectionDraft {
                name: Some(label),
                pointer: chart.pointer(),
                rows: vec![row],
            }),
        }
    }
    read_areas(chart, Inherited::default(), categories, &mut draft.areas, problems);
}

fn read_rows(
    chart: &Located<'_>,
    around: Inherited,
    categories: &Categories,
    rows: &mut Vec<(Option<String>, RowDraft)>,
    problems: &mut Problems,
) {
    for list in ["rows", "tables"] {
        let list = chart.field(list);
        for row in list.items(problems) {
            if row.expect_object(problems) {
                rows.push((
                    row.field("sectionLabel").label(problems),
                    read_row(&row, around, categories, problems),
                ));
            }
        }
    }
}

fn read_row(
    row: &Located<'_>,
    around: Inherited,
    categories: &Categories,
    problems: &mut Problems,
) -> RowDraft {
    let mut read = RowDraft::new(row.field("label").label(problems), row.pointer());
    let seats = row.field("seats");
    for seat in seats.items(problems) {
        seat.expect_object(problems);
        let (x, y) = read_xy(&seat, problems);
        let category = category(&seat, categories, around.category, problems);
        read.seats.push(SeatDraft {
            name: seat.field("label").label(problems),
            id: None,
            level: category.map_or(NO_LEVEL, |category| category.level),
            at: draft::point(&seat, around.origin.0 + x, around.origin.1 + y, problems),
            kind: kind(&seat, category.is_some_and(|category| category.accessible), problems),
        });
    }
    read
}

fn kind(seat: &Located<'_>, category_accessible: bool, problems: &mut Problems) -> SeatKind {
    let [accessible, by_category, companion, restricted] =
        ["accessible", "categoryAccessible", "companionSeat", "restrictedView"]
            .map(|flag| seat.field(flag).flag(problems));
    if accessible || by_category || category_accessible {
        SeatKind::Accessible
    } else if companion {
        SeatKind::Companion
    } else if restricted {
        SeatKind::Restricted
    } else {
        SeatKind::Standard
    }
}

fn read_areas(
    chart: &Located<'_>,
    around: Inherited,
    categories: &Categories,
    areas: &mut Vec<AreaDraft>,
    problems: &mut Problems,
) {
    let list = chart.field("generalAdmissionAreas");
    for area in list.items(problems) {
        if !area.expect_object(problems) {
            continue;
        }
        let category = category(&area, categories, around.category, problems);
        let capacity = draft::capacity(&area.field("capacity"), problems);
        let (x, y) = middle(&area, problems);
        areas.push(AreaDraft {
            name: area.field("label").label(problems),
            pointer: area.pointer(),
            capacity,
            level: category.map_or(NO_LEVEL, |category| category.level),
            at: draft::point(&area, around.origin.0 + x, around.origin.1 + y, problems),
        });
    }
}

/// The middle of an area: its centre, or the mean of its corners.
fn middle(area: &Located<'_>, problems: &mut Problems) -> (f64, f64) {
    let center = area.field("center");
    let points = area.field("points");
    if !center.is_null() {
        return read_xy(&center, problems);
    }
    let corners: Vec<_> = points.items(problems).collect();
    if corners.is_empty() {
        return read_point(&area.field("topLeft"), problems);
    }
    let sum = corners
        .iter()
        .map(|corner| read_xy(corner, problems))
        .fold((0.0, 0.0), |sum, (x, y)| (sum.0 + x, sum.1 + y));
    (sum.0 / corners.len() as f64, sum.1 / corners.len() as f64)
}

/// The category of a part, or the inherited one if it has none. An unknown category is a problem.
fn category(
    part: &Located<'_>,
    categories: &Categories,
    around: Option<Category>,
    problems: &mut Problems,
) -> Option<Category> {
    let at = part.field("categoryKey");
    let Some(key) = at.key(problems) else { return around };
    let found = categories.get(&key).copied();
    if found.is_none() {
        problems.add(Code::UnknownCategory, || {
            (at.pointer(), format!("The category key {key:?} is not defined."))
        });
    }
    found.or(Some(Category { level: LevelIndex(0), accessible: false }))
}

/// Adds a notice for everything that the chart does not sell as single seats or places.
fn note_ways_of_selling(chart: &Located<'_>, problems: &mut Problems, notices: &mut Problems) {
    for list in ["tables", "generalAdmissionAreas"] {
        let list = chart.field(list);
        // A list of the wrong type was reported when it was read.
        for part in list.items(&mut Problems::default()) {
            for (flag, what) in [
                ("bookAsAWhole", "Booking as a whole"),
                ("variableOccupancy", "Variable occupancy"),
            ] {
                let flag = part.field(flag);
                if flag.flag(problems) {
                    add_notice(
                        notices,
                        flag.pointer(),
                        format!("{what} is not supported. Each place is sold by itself."),
                    );
                }
            }
        }
    }
    let booths = chart.field("booths");
    if booths.has_items() {
        add_notice(notices, booths.pointer(), "Booths are not supported and were left out.");
    }
}

fn read_xy(at: &Located<'_>, problems: &mut Problems) -> (f64, f64) {
    (at.field("x").coordinate(problems), at.field("y").coordinate(problems))
}

/// A point. A missing one is the origin.
fn read_point(at: &Located<'_>, problems: &mut Problems) -> (f64, f64) {
    if at.is_null() { (0.0, 0.0) } else { read_xy(at, problems) }
}

/// The focal point: that of the chart, that of the first zone with one, or the middle of the stage.
fn focal(
    root: &Located<'_>,
    chart: &Located<'_>,
    problems: &mut Problems,
    notices: &mut Problems,
) -> Option<Point> {
    let own = chart.field("focalPoint");
    if !own.is_null() {
        let (x, y) = read_xy(&own, problems);
        return Some(draft::point(&own, x, y, problems));
    }

    let outer = root.field("zones");
    let zones = outer.field("list");
    for zone in zones.items(problems) {
        let point = zone.field("focalPoint");
        if !point.is_null() {
            add_notice(
                notices,
                point.pointer(),
                "The chart has no focal point. That of a zone is used.",
            );
            let (x, y) = read_xy(&point, problems);
            return Some(draft::point(&point, x, y, problems));
        }
    }

    let shapes = chart.field("shapes");
    for shape in shapes.items(problems) {
        let center = shape.field("center");
        if shape.field("smartType").text(problems) == Some("stage") && !center.is_null() {
            add_notice(
                notices,
                center.pointer(),
                "The chart has no focal point. The center of its stage is used.",
            );
            let (x, y) = read_xy(&center, problems);
            return Some(draft::point(&center, x, y, problems));
        }
    }
    add_notice(notices, "", "The chart has no focal point. The center of its upper edge is used.");
    None
}
