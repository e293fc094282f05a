//! Charts of seats.io with several floors.

use serde_json::{Value, json};

use super::{assert_sound, listed, read, refused, seats};
use crate::Fix;

/// A row of two seats, at 0,0 and 20,0.
fn rows() -> Value {
    let seats = [("1", 0), ("2", 20)]
        .map(|(label, x)| json!({"label": label, "x": x, "y": 0, "categoryKey": 1}));
    json!([{"label": "A", "seats": seats}])
}

fn floor(section: &str, y: i32) -> Value {
    let inner = json!({"rows": rows()});
    let section = json!({"label": section, "topLeft": {"x": 0, "y": y}, "subChart": inner});
    json!({"sections": [section], "focalPoint": null})
}

fn chart(floors: &[Value]) -> Value {
    let category = json!({"key": 1, "label": "All", "color": "#123456"});
    json!({"categories": {"list": [category]}, "zones": {"list": []}, "subChartFloors": floors})
}

#[test]
fn a_floor_moves_away_from_the_stage_only_if_it_covers_another() {
    for (stage, y, expected, moves) in [
        (json!(null), 60, (0, 60), 0),
        (json!(null), -5, (0, 100), 1),
        (json!({"x": 10, "y": -90}), 0, (0, 100), 1),
        (json!({"x": 10, "y": 90}), 0, (0, -100), 1),
        (json!({"x": -90, "y": 0}), 0, (120, 0), 1),
    ] {
        let mut circle = floor("Circle", y);
        circle["focalPoint"] = stage;
        let imported = read(&chart(&[floor("Stalls", 0), circle]), Fix::None).unwrap();
        assert_sound(&imported.plan);
        let at: Vec<_> =
            seats(&imported.plan).map(|seat| (seat.at.x / 100, seat.at.y / 100)).collect();
        assert_eq!(at, [(0, 0), (20, 0), expected, (expected.0 + 20, expected.1)]);
        let warnings = listed(&imported.warnings);
        assert_eq!(warnings.iter().filter(|one| one.0 == "/subChartFloors/1").count(), moves);
    }
}

#[test]
fn rows_outside_sections_are_named_after_their_floor_and_areas_move_with_it() {
    let bar = json!({"label": "Bar", "capacity": 9, "categoryKey": 1, "center": {"x": 0, "y": 50}});
    let floors = [
        json!({"floorName": "1", "floorDisplayName": "Stalls", "rows": rows()}),
        json!({"floorName": "2", "rows": rows()}),
        json!({"rows": rows(), "generalAdmissionAreas": [bar]}),
    ];
    let plan = read(&chart(&floors), Fix::None).unwrap().plan;
    let names: Vec<_> = plan.sections.iter().map(|section| section.name.as_str()).collect();
    assert_eq!(names, ["Stalls", "2", "Main"]);
    assert_eq!(plan.areas[0].at.y, 25_000);
}

#[test]
fn problems_point_to_their_floor() {
    let edge = 20_000_000;
    for (floors, problem) in [
        (vec![], ("", "empty_plan")),
        (vec![floor("A", 0), json!(7)], ("/subChartFloors/1", "wrong_type")),
        (vec![floor("A", 0); 2], ("/subChartFloors/1/sections/0", "duplicate_section")),
        (vec![floor("A", edge), floor("B", edge)], ("/subChartFloors/1", "bad_coordinate")),
    ] {
        assert_eq!(listed(&refused(read(&chart(&floors), Fix::None)))[0], problem);
    }
}
