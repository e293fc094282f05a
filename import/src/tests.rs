//! Tests of the plan importers with whole charts and hostile input.

mod charts;
mod floors;
mod halls;

use std::collections::BTreeSet;

use boxoffice_ledger::model::plan::{Plan, Point, Seat, SeatKind};
use serde_json::{Value, json};

use super::*;
use charts::{PRETIX_BLOCKS, SEATSIO_ERRORS, SEATSIO_ROWS, SEATSIO_SECTIONS, SEATSIO_ZONES};

fn read(value: &Value, fix: Fix) -> Result<Imported, ImportError> {
    read_plan(value.to_string().as_bytes(), fix)
}

fn refused(result: Result<Imported, ImportError>) -> Problems {
    match result {
        Err(ImportError::Invalid(problems)) => problems,
        other => panic!("should be refused with a list: {other:?}"),
    }
}

fn seats(plan: &Plan) -> impl Iterator<Item = &Seat> {
    plan.sections.iter().flat_map(|section| &section.rows).flat_map(|row| &row.seats)
}

fn listed(problems: &Problems) -> Vec<(&str, &str)> {
    problems
        .listed
        .iter()
        .map(|problem| (problem.pointer.as_str(), problem.code.into_str()))
        .collect()
}

/// Checks the invariants of every accepted plan.
fn assert_sound(plan: &Plan) {
    assert_eq!(plan.validate(), Ok(()));
    let mut names = BTreeSet::new();
    assert!(
        plan.sections
            .iter()
            .map(|section| &section.name)
            .chain(plan.areas.iter().map(|area| &area.name))
            .all(|name| names.insert(name))
    );

    for section in &plan.sections {
        assert_eq!(
            section.rows.iter().map(|row| &row.name).collect::<BTreeSet<_>>().len(),
            section.rows.len()
        );
        for row in &section.rows {
            assert_eq!(
                row.seats.iter().map(|seat| &seat.name).collect::<BTreeSet<_>>().len(),
                row.seats.len()
            );
            assert!(!row.name.is_empty() && row.seats.iter().all(|seat| !seat.name.is_empty()));
        }
    }
    assert!(
        seats(plan)
            .map(|seat| seat.level)
            .chain(plan.areas.iter().map(|area| area.level))
            .all(|level| usize::from(level.0) < plan.levels.len())
    );
}

#[test]
fn sections_that_lie_on_each_other_are_named() {
    let zone = |name: &str, x: u32| {
        let seats = [0, 25, 50, 75].map(|x| {
            json!({
                "seat_guid": format!("{name}{x}"),
                "seat_number": x.to_string(),
                "category": "All",
                "position": {"x": x, "y": 0},
            })
        });
        let row = json!({"row_number": "1", "seats": seats});
        json!({"name": name, "position": {"x": x, "y": 0}, "rows": [row]})
    };
    for (x, count) in [(50, 1), (100, 0)] {
        let zones = [zone("Stalls", 0), zone("Circle", x)];
        let plan = json!({"name": "Hall", "categories": [{"name": "All"}], "zones": zones});
        let warnings = read(&plan, Fix::None).unwrap().warnings.listed;
        let text = r#""Circle" lie on other seats of "Stalls" (2 in all)"#;
        assert_eq!(warnings.iter().filter(|one| one.detail.contains(text)).count(), count);
    }
}

/// A small chart: a section with one row of `seats`, and an area.
fn chart(seats: Value) -> Value {
    let categories = json!([
        {"label": "A", "color": "#112233", "key": 1},
        {"label": "B", "color": "#445566", "key": "b", "accessible": true},
    ]);
    let rows = json!([{"label": "R", "seats": seats}]);
    json!({
        "name": "Small",
        "categories": {"list": categories},
        "subChart": {
            "focalPoint": {"x": 0, "y": 0},
            "sections": [{
                "label": "S",
                "categoryKey": 1,
                "topLeft": {"x": 10, "y": 20},
                "subChart": {"rows": rows},
            }],
            "generalAdmissionAreas": [{
                "label": "G",
                "capacity": 5,
                "categoryKey": "b",
                "points": [{"x": 0, "y": 0}, {"x": 2, "y": 4}],
            }],
        },
    })
}

fn seat(label: &str) -> Value {
    json!({"label": label, "x": 1, "y": 2})
}

#[test]
fn kinds_of_seats() {
    let flagged = |label: &str, flag: &str| json!({"label": label, "x": 1, "y": 2, flag: true});
    let mut by_category = seat("5");
    by_category["categoryKey"] = json!("b");
    let row = json!([
        seat("1"),
        flagged("2", "accessible"),
        flagged("3", "companionSeat"),
        flagged("4", "restrictedView"),
        by_category
    ]);
    let plan = read(&chart(row), Fix::None).unwrap().plan;
    let kinds: Vec<SeatKind> = seats(&plan).map(|seat| seat.kind).collect();
    assert_eq!(
        kinds,
        [
            SeatKind::Standard,
            SeatKind::Accessible,
            SeatKind::Companion,
            SeatKind::Restricted,
            SeatKind::Accessible
        ]
    );
    assert_eq!(
        (plan.sections[0].rows[0].seats[0].at, plan.areas[0].at),
        (Point { x: 1_100, y: 2_200 }, Point { x: 100, y: 200 })
    );
}

#[test]
fn every_problem_has_a_pointer_and_a_code() {
    let base = chart(json!([seat("1"), seat("2")]));
    let cases = [
        ("/subChart/sections/0/subChart/rows/0/seats/0/x", json!(null), "bad_coordinate", ""),
        ("/subChart/sections/0/subChart/rows/0/seats/0/x", json!("1"), "bad_coordinate", ""),
        ("/subChart/sections/0/subChart/rows/0/seats/0/x", json!(1e300), "bad_coordinate", ""),
        ("/subChart/sections/0/subChart/rows/0/seats/0/label", json!({}), "wrong_type", ""),
        (
            "/subChart/sections/0/subChart/rows/0/seats/0/label",
            json!("x".repeat(101)),
            "bad_label",
            "",
        ),
        ("/subChart/sections/0/subChart/rows/0/seats/0/label", json!("a\u{0}b"), "bad_label", ""),
        (
            "/subChart/sections/0/subChart/rows/0/seats/1/label",
            json!("1"),
            "duplicate_seat",
            "/subChart/sections/0/subChart/rows/0/seats/1",
        ),
        ("/subChart/sections/0/subChart/rows/0/seats/1", json!(5), "wrong_type", ""),
        (
            "/subChart/sections/0/subChart/rows/0/label",
            json!("?"),
            "missing_label",
            "/subChart/sections/0/subChart/rows/0",
        ),
        ("/subChart/sections/0/subChart/rows", json!("none"), "wrong_type", ""),
        (
            "/subChart/sections/0/label",
            json!("G"),
            "duplicate_section",
            "/subChart/generalAdmissionAreas/0",
        ),
        ("/subChart/sections/0/categoryKey", json!(7), "unknown_category", ""),
        (
            "/subChart/sections/0/categoryKey",
            json!(null),
            "missing_category",
            "/subChart/sections/0/subChart/rows/0/seats/0",
        ),
        (
            "/subChart/sections/0/topLeft/x",
            json!(19_999_999.5),
            "bad_coordinate",
            "/subChart/sections/0/subChart/rows/0/seats/0",
        ),
        ("/subChart/sections", json!(3), "wrong_type", ""),
        ("/subChart/generalAdmissionAreas/0/capacity", json!(0), "bad_capacity", ""),
        ("/subChart/generalAdmissionAreas/0/capacity", json!(-1), "bad_capacity", ""),
        (
            "/subChart/generalAdmissionAreas/0/capacity",
            json!(4_294_967_296_u64),
            "bad_capacity",
            "",
        ),
        ("/categories/list/1/key", json!(1), "duplicate_category", "/categories/list/1"),
        ("/categories/list/1/key", json!(1.5), "wrong_type", ""),
        ("/name", json!(["x"]), "wrong_type", ""),
    ];
    assert!(read(&base, Fix::None).is_ok());

    for (pointer, odd, code, reported) in cases {
        let mut value = base.clone();
        *value.pointer_mut(pointer).unwrap() = odd.clone();
        let problems = refused(read(&value, Fix::None));
        let reported = if reported.is_empty() { pointer } else { reported };
        assert!(
            listed(&problems).contains(&(reported, code)),
            "{pointer} = {odd}: {:?}",
            problems.listed
        );
    }
}

#[test]
fn what_a_plan_cannot_express_gets_a_warning() {
    let mut value = chart(json!([seat("1")]));
    value["subChart"]["booths"] = json!([{"label": "B1"}]);
    value["subChart"]["tables"] = json!([{"label": "T1", "bookAsAWhole": true, "seats": []}]);
    value["subChart"]["generalAdmissionAreas"][0]["variableOccupancy"] = json!(true);
    let warnings = read(&value, Fix::None).unwrap().warnings;
    let expected = [
        "/subChart/tables/0/bookAsAWhole",
        "/subChart/generalAdmissionAreas/0/variableOccupancy",
        "/subChart/booths",
    ];
    assert_eq!(listed(&warnings)[..3], expected.map(|pointer| (pointer, "assumed")));
}

#[test]
fn seats_with_the_same_full_label_are_refused() {
    let mut value = chart(json!([seat("1-2")]));
    let rows = &mut value["subChart"]["sections"][0]["subChart"]["rows"];
    rows.as_array_mut().unwrap().push(json!({"label": "R-1", "seats": [seat("2")]}));
    assert_eq!(listed(&refused(read(&value, Fix::None))), [("", "duplicate_label")]);
}

#[test]
fn counts_are_bounded() {
    let many: Vec<Value> = (0..2_001).map(|number| seat(&number.to_string())).collect();
    assert_eq!(
        listed(&refused(read(&chart(json!(many)), Fix::None))),
        [("/subChart/sections/0/subChart/rows/0", "too_many")]
    );
    let same: Vec<Value> = (0..1_500).map(|_| seat("1")).collect();
    let problems = refused(read(&chart(json!(same)), Fix::None));
    assert_eq!((problems.listed.len(), problems.total()), (100, 1_499));
    assert_sound(&read(&chart(json!(same)), Fix::Renumber).unwrap().plan);
    assert_eq!(listed(&refused(read(&json!({"zones": []}), Fix::None))), [("", "empty_plan")]);
}

#[test]
fn uploads_without_a_plan_are_refused() {
    assert_eq!(read_plan(&vec![b' '; UPLOAD_BYTES_MAX + 1], Fix::None), Err(ImportError::TooLarge));
    for text in [
        "",
        "{",
        "nonsense",
        "{\"subChart\":{\"x\":1e999}}",
        "{\"subChart\":{\"x\":NaN}}",
        "{\"zones\":[]} {}",
    ] {
        assert!(
            matches!(read_plan(text.as_bytes(), Fix::None), Err(ImportError::Malformed(_))),
            "{text}"
        );
    }

    for deep in ["[", "{\"zones\":[", "{\"subChart\":"] {
        assert!(matches!(
            read_plan(deep.repeat(1_000_000).as_bytes(), Fix::None),
            Err(ImportError::Malformed(_))
        ));
    }

    for text in ["null", "[]", "7", "{}", "{\"zones\":{}}", "{\"subChart\":[]}"] {
        assert_eq!(
            read_plan(text.as_bytes(), Fix::None),
            Err(ImportError::UnknownFormat),
            "{text}"
        );
    }
    assert!(matches!(read_plan(b"\xff\xfe{}", Fix::None), Err(ImportError::Malformed(_))));
}

/// Replaces every value of the charts with values of every type. The result may be an error,
/// but never a panic.
#[test]
fn no_mutation_of_a_chart_panics() {
    fn pointers(value: &Value, here: String, all: &mut Vec<String>) {
        let children: Vec<(String, &Value)> = match value {
            Value::Object(fields) => {
                fields.iter().map(|(name, value)| (name.clone(), value)).collect()
            }
            Value::Array(items) => items
                .iter()
                .take(1)
                .enumerate()
                .map(|(index, value)| (index.to_string(), value))
                .collect(),
            _ => Vec::new(),
        };
        for (step, child) in children {
            let pointer = format!("{here}/{step}");
            all.push(pointer.clone());
            pointers(child, pointer, all);
        }
    }
    fn keep_only(names: &[&str], value: &mut Value) {
        match value {
            Value::Object(fields) => {
                fields.retain(|name, _| names.contains(&name.as_str()));
                fields.values_mut().for_each(|inner| keep_only(names, inner));
            }
            Value::Array(items) => items.iter_mut().for_each(|inner| keep_only(names, inner)),
            _ => {}
        }
    }
    let fields = [pretix::FIELDS, seatsio::FIELDS].concat();
    for bytes in [PRETIX_BLOCKS, SEATSIO_ROWS, SEATSIO_SECTIONS, SEATSIO_ZONES, SEATSIO_ERRORS] {
        let mut value: Value = serde_json::from_slice(bytes).unwrap();
        keep_only(&fields, &mut value);
        let mut all = Vec::new();
        pointers(&value, String::new(), &mut all);
        for pointer in all {
            for odd in [
                json!(null),
                json!(-1),
                json!(1e18),
                json!(""),
                json!("?"),
                json!([[]]),
                json!({"x": {}}),
                json!(true),
            ] {
                let mut mutated = value.clone();
                *mutated.pointer_mut(&pointer).unwrap() = odd;
                for fix in [Fix::None, Fix::Renumber] {
                    if let Ok(imported) = read(&mutated, fix) {
                        assert_sound(&imported.plan);
                    }
                }
            }
        }
    }
}

#[test]
fn fixes_are_parsed_by_name() {
    assert_eq!("renumber".parse(), Ok(Fix::Renumber));
    assert_eq!("none".parse(), Ok(Fix::None));
    assert!("everything".parse::<Fix>().is_err());
}

#[test]
fn a_bowl_is_generated_by_its_capacity() {
    let imported = read_plan(br#"{"bowl":{"name":"Arena","capacity":5000}}"#, Fix::None).unwrap();
    assert_eq!(imported.plan, bowl::bowl("Arena", 5000).unwrap());
    for bad in
        [r#"{"bowl":{}}"#, r#"{"bowl":{"capacity":-1}}"#, r#"{"bowl":{"capacity":2147483648}}"#]
    {
        let Err(ImportError::Invalid(problems)) = read_plan(bad.as_bytes(), Fix::None) else {
            panic!("{bad}")
        };
        assert_eq!(problems.listed[0].code, Code::BadCapacity, "{bad}");
    }
}
