//! Tests with whole files. The charts in `charts/` are invented. Like exported ones, they have
//! nulls, decoration and fields that the readers skip.

use super::*;

/// An ice rink in the pretix layout. Its blocks repeat the same row labels and seat identifiers.
pub(super) const PRETIX_BLOCKS: &[u8] = include_bytes!("charts/pretix-blocks.json");
/// Rows and general-admission areas outside sections, and category keys of both types.
pub(super) const SEATSIO_ROWS: &[u8] = include_bytes!("charts/seatsio-rows.json");
/// Sections whose seats inherit their category.
pub(super) const SEATSIO_SECTIONS: &[u8] = include_bytes!("charts/seatsio-sections.json");
/// Sections that are far apart, in zones. Only the zones have focal points.
pub(super) const SEATSIO_ZONES: &[u8] = include_bytes!("charts/seatsio-zones.json");
/// A row with a missing category, a duplicate seat and a missing label.
pub(super) const SEATSIO_ERRORS: &[u8] = include_bytes!("charts/seatsio-errors.json");

fn section_names(plan: &Plan) -> Vec<&str> {
    plan.sections.iter().map(|section| section.name.as_str()).collect()
}

fn levels(plan: &Plan) -> Vec<(&str, u32)> {
    plan.levels.iter().map(|level| (level.name.as_str(), level.color)).collect()
}

fn seats_per_level(plan: &Plan) -> Vec<usize> {
    let mut counts = vec![0; plan.levels.len()];
    seats(plan).for_each(|seat| counts[usize::from(seat.level.0)] += 1);
    counts
}

#[test]
fn repeated_blocks_become_sections_and_the_changes_are_reported() {
    let imported = read_plan(PRETIX_BLOCKS, Fix::None).unwrap();
    let plan = &imported.plan;
    assert_sound(plan);
    assert_eq!(section_names(plan), ["Rink side 1", "Rink side 2", "Balcony 1", "Balcony 2"]);
    assert_eq!(levels(plan)[..2], [("Gold", 0xD4A017), ("Silver", 0x8A9597)]);
    assert_eq!(seats_per_level(plan), [6, 4, 0, 6]);
    // The ice: 90.25 + 350.5 / 2 across, 60.5 + 180.2 / 2 down.
    assert_eq!(plan.focal, Point { x: 26_550, y: 15_060 });

    // 100.1278 from the row, 30 from the seat.
    let first = &plan.sections[0].rows[0];
    assert_eq!(
        (first.name.as_str(), first.seats[0].at, first.seats[1].at.x),
        ("A", Point { x: 10_013, y: 30_050 }, 13_013)
    );
    // 10 and 500 from the zone.
    assert_eq!(plan.sections[2].rows[0].seats[0].at, Point { x: 10_000, y: 50_000 });

    let warnings = &imported.warnings;
    assert_eq!(warnings.counts[&Code::Renumbered], 1 + plan.sections.len());
    assert!(warnings.listed.iter().any(|one| one.detail.contains("16 seats had only 4 distinct")));
    assert_eq!(imported, read_plan(PRETIX_BLOCKS, Fix::Renumber).unwrap());
}

#[test]
fn a_chart_without_sections() {
    let plan = &read_plan(SEATSIO_ROWS, Fix::None).unwrap().plan;
    assert_sound(plan);
    assert_eq!((plan.name.as_str(), section_names(plan)), ("Jazz cellar", vec!["Main"]));
    let rows = plan.sections[0].rows.iter().map(|row| (row.name.as_str(), row.seats.len()));
    assert_eq!(Vec::from_iter(rows), [("K", 4), ("L", 3), ("M", 3)]);
    assert_eq!(levels(plan), [("Front", 0xB03A2E), ("Back", 0x1F618D), ("Bar", 0x117A65)]);
    assert_eq!(seats_per_level(plan), [7, 3, 0]);
    assert_eq!(seats(plan).filter(|seat| seat.kind == SeatKind::Accessible).count(), 1);

    let areas = plan.areas.iter().map(|area| (area.name.as_str(), area.capacity, area.level.0));
    assert_eq!(Vec::from_iter(areas), [("Dance floor", 60, 1), ("Counter", 15, 2)]);
    assert_eq!(plan.areas[0].at, Point { x: 3_040, y: 19_006 });
    assert_eq!(plan.focal, Point { x: 10_000, y: 1_275 }, "the chart's own, not its stage");
}

#[test]
fn a_chart_whose_sections_have_the_categories() {
    let Imported { plan, warnings } = read_plan(SEATSIO_SECTIONS, Fix::None).unwrap();
    assert_sound(&plan);
    let sections = plan.sections.iter().map(|section| {
        (section.name.as_str(), section.rows.len(), section.rows[0].seats[0].level.0)
    });
    assert_eq!(Vec::from_iter(sections), [("Nave", 2, 0), ("Transept", 3, 1)]);
    assert_eq!(seats_per_level(&plan), [6, 6]);
    // 12.4 within the section, which is at 150.35.
    assert_eq!(plan.sections[1].rows[0].seats[0].at, Point { x: 16_275, y: 4_950 });
    assert_eq!(listed(&warnings), [("/subChart/sections/0/entrance", "assumed")]);
}

#[test]
fn a_chart_with_zones_has_the_focal_point_of_the_first() {
    let Imported { plan, warnings } = read_plan(SEATSIO_ZONES, Fix::None).unwrap();
    assert_sound(&plan);
    assert_eq!(section_names(&plan), ["Tower", "Jetty", "Boathouse"]);
    assert_eq!(seats_per_level(&plan), [6, 7]);
    assert_eq!(plan.focal, Point { x: 1_200_013, y: 900_087 });
    assert_eq!(listed(&warnings), [("/zones/list/0/focalPoint", "assumed")]);
    assert_eq!(plan.sections[0].rows[0].seats[0].at, Point { x: 1_198_275, y: 910_425 });
}

#[test]
fn the_race_track_is_read_without_a_warning() {
    let Imported { plan, warnings } = read_plan(&race_track::chart(), Fix::None).unwrap();
    assert_sound(&plan);
    assert_eq!(listed(&warnings), []);
    assert_eq!((plan.sections.len(), seats_per_level(&plan)), (5, vec![4_320, 1_600, 3_181]));
    for kind in [SeatKind::Accessible, SeatKind::Companion] {
        assert_eq!(seats(&plan).filter(|seat| seat.kind == kind).count(), 30);
    }
}

#[test]
fn the_chart_with_errors_is_refused_with_every_one_of_them() {
    let problems = refused(read_plan(SEATSIO_ERRORS, Fix::None));
    assert_eq!(
        listed(&problems),
        [
            ("/subChart/rows/0/seats/1", "missing_category"),
            ("/subChart/rows/0/seats/3", "duplicate_seat"),
            ("/subChart/rows/0/seats/4", "missing_label"),
        ]
    );
    assert_eq!(problems.fix(), None, "a category cannot be guessed");
    assert_eq!(
        listed(&refused(read_plan(SEATSIO_ERRORS, Fix::Renumber))),
        [("/subChart/rows/0/seats/1", "missing_category")]
    );
}

#[test]
fn the_chart_with_errors_needs_only_its_category_and_the_fix() {
    let mut value: Value = serde_json::from_slice(SEATSIO_ERRORS).unwrap();
    value["subChart"]["rows"][0]["seats"][1]["categoryKey"] = json!(3);
    assert_eq!(refused(read(&value, Fix::None)).fix(), Some(Fix::Renumber));

    let Imported { plan, warnings } = read(&value, Fix::Renumber).unwrap();
    assert_sound(&plan);
    let row = plan.sections[0].rows[0].seats.iter().map(|seat| seat.name.as_str());
    assert_eq!(Vec::from_iter(row), ["1", "2", "3", "3.2", "5", "6"]);
    let renumbered = warnings.listed.iter().filter(|notice| notice.code == Code::Renumbered);
    assert_eq!(
        Vec::from_iter(renumbered.map(|notice| notice.pointer.as_str())),
        ["/subChart/rows/0/seats/3", "/subChart/rows/0/seats/4"]
    );
}
