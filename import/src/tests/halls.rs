//! Tests that plans follow the hall and not the file, and tests of our own layout as an upload.

use super::*;

/// The number and the position of each seat in a row.
type Seats = Vec<(u32, f64, f64)>;

/// A pretix layout with one zone, and without categories. A row is its label and its seats.
fn pretix(rows: &[(&str, Seats)]) -> Value {
    let seat = |&(number, x, y): &(u32, f64, f64)| {
        json!({
            "seat_number": number,
            "position": {"x": x, "y": y},
            "category": "",
        })
    };
    let rows: Vec<Value> = rows
        .iter()
        .map(|(name, seats)| {
            json!({
                "row_number": name,
                "seats": Value::from_iter(seats.iter().map(seat)),
            })
        })
        .collect();
    json!({"categories": [], "zones": [{"name": "A", "rows": rows}]})
}

/// Seats with these numbers, 25 apart, from `x` on.
fn line(numbers: &[u32], x: f64, y: f64) -> Seats {
    numbers
        .iter()
        .enumerate()
        .map(|(place, &number)| (number, x + 25.0 * place as f64, y))
        .collect()
}

/// Each row as its label and the labels of its seats, with `|` for an aisle.
fn drawn(plan: &Plan) -> Vec<String> {
    let rows = plan.sections.iter().flat_map(|section| &section.rows).zip(plan.aisles());
    rows.map(|(row, aisles)| {
        let seats = (0..).zip(&row.seats).map(|(place, seat)| {
            format!("{} {}", if aisles.contains(&place) { " |" } else { "" }, seat.name)
        });
        format!("{}:{}", row.name, seats.collect::<String>())
    })
    .collect()
}

fn imported(rows: &[(&str, Seats)]) -> Vec<String> {
    drawn(&read(&pretix(rows), Fix::None).unwrap().plan)
}

#[test]
fn seats_are_ordered_by_position() {
    let odd_and_even = [(1, 50.0), (2, 75.0), (3, 25.0), (4, 100.0), (5, 0.0), (6, 125.0)];
    assert_eq!(
        imported(&[("1", odd_and_even.map(|(number, at)| (number, at, 0.0)).into())]),
        ["1: 5 3 1 2 4 6"]
    );
    assert_eq!(
        imported(&[("1", odd_and_even.map(|(number, at)| (number, 0.0, at)).into())]),
        ["1: 5 3 1 2 4 6"]
    );

    let horseshoe = [4, 1, 7, 3, 9, 5, 2, 8, 6]
        .map(|number| (number, f64::from(number) * 0.6))
        .map(|(n, a)| (n, a.sin() * 50.0, a.cos() * 50.0));
    let row = imported(&[("1", horseshoe.into())]).remove(0);
    assert!(["1: 1 2 3 4 5 6 7 8 9", "1: 9 8 7 6 5 4 3 2 1"].contains(&row.as_str()), "{row}");
    assert_eq!(
        imported(&[("1", vec![(1, 50.0, 0.0), (2, 25.0, 0.0), (3, 0.0, 0.0)])]),
        ["1: 1 2 3"],
        "from the right"
    );
    assert_eq!(
        imported(&[("1", vec![(2, 0.0, 0.0), (1, 0.0, 0.0), (3, 0.0, 0.0)])]),
        ["1: 2 1 3"],
        "without positions"
    );
}

#[test]
fn rows_are_ordered_by_position() {
    let row = |name, x, y| (name, line(&[1, 2], x, y));
    assert_eq!(
        imported(&[row("1", 0.0, 0.0), row("10", 0.0, 60.0), row("2", 0.0, 30.0)]),
        ["1: 1 2", "2: 1 2", "10: 1 2"]
    );
    let blocks =
        [row("1L", 0.0, 0.0), row("1R", 200.0, 0.0), row("2L", 0.0, 30.0), row("2R", 200.0, 30.0)];
    assert_eq!(imported(&blocks), ["1L: 1 2", "2L: 1 2", "1R: 1 2", "2R: 1 2"]);
}

#[test]
fn two_rows_with_one_label_are_one_row_with_an_aisle() {
    let rows = [
        ("1", line(&[5, 6, 7, 8], 400.0, 0.0)),
        ("2", line(&[1, 2], 0.0, 30.0)),
        ("1", line(&[1, 2, 3, 4], 0.0, 0.0)),
    ];
    for fix in [Fix::None, Fix::Renumber] {
        let plan = read(&pretix(&rows), fix).unwrap().plan;
        assert_eq!(plan.sections[0].name, "A");
        assert_eq!(drawn(&plan), ["1: 1 2 3 4 | 5 6 7 8", "2: 1 2"]);
    }
    let twice = [("1", line(&[1, 2], 0.0, 0.0)), ("1", line(&[3, 3], 100.0, 0.0))];
    assert_eq!(
        listed(&refused(read(&pretix(&twice), Fix::None))),
        [("/zones/0/rows/1/seats/1", "duplicate_seat")]
    );
}

#[test]
fn a_mistyped_row_label_is_refused() {
    let rows: Vec<_> = ["A", "B", "B", "D"]
        .into_iter()
        .zip([0.0, 30.0, 60.0, 90.0])
        .map(|(name, y)| (name, line(&[1, 2], 0.0, y)))
        .collect();
    assert_eq!(
        listed(&refused(read(&pretix(&rows), Fix::None))),
        [("/zones/0/rows/2", "duplicate_row")]
    );
}

/// The first table of a real plan of a beer tent, whose numbers alternate between two benches.
#[test]
fn benches_without_categories() {
    let table = (0..8)
        .map(|place| (place + 1, f64::from(place % 2 * 60), f64::from(place / 2 * 25)))
        .collect();
    let Imported { plan, warnings } = read(&pretix(&[("1", table)]), Fix::None).unwrap();
    assert_eq!((drawn(&plan), plan.levels.len()), (vec!["1: 1 3 5 7 | 8 6 4 2".to_owned()], 1));
    assert!(
        warnings.listed.iter().any(|warning| warning.detail.contains("one price level")),
        "{warnings:?}"
    );
}

#[test]
fn arranged_plans_stay_as_they_are() {
    let track = race_track::chart();
    let files = [PRETIX_BLOCKS, SEATSIO_ROWS, SEATSIO_SECTIONS, SEATSIO_ZONES, &track]
        .map(|bytes| read_plan(bytes, Fix::None).unwrap().plan);
    let halls = [50, 51, 199, 738, 2_200].map(|seats| hall::hall("Hall", seats).unwrap());
    let bowls = [1_000, 1_001, 2_345, 18_000].map(|seats| bowl::bowl("Bowl", seats).unwrap());
    for plan in files.into_iter().chain(halls).chain(bowls) {
        let mut again = plan.clone();
        again.sections.iter_mut().for_each(|section| arrange::arrange(section, plan.focal));
        assert!(again == plan, "{} with {} seats", plan.name, plan.seat_count());
        assert!(
            plan.aisles().iter().all(Vec::is_empty),
            "{} has aisles only between sections",
            plan.name
        );
    }
}

fn layout() -> Value {
    let seats = json!([
        ["1", 0, 0, 100, "accessible"],
        ["2", 0, 50, 100, "companion"],
        ["3", 1, 200, 100],
        ["4", 1, 250, 100]
    ]);
    json!({
        "name": "Studio",
        "focal": [125, 0],
        "levels": [{"name": "Front", "color": "#c62828"}, {"name": "Back"}],
        "sections": [{"name": "Stalls", "rows": [{"name": "A", "seats": seats}]}],
        "areas": [{"name": "Bar", "capacity": 40, "level": 1, "x": 125, "y": 400}],
    })
}

#[test]
fn our_own_layout_is_read() {
    let Imported { plan, warnings } = read(&layout(), Fix::None).unwrap();
    assert_eq!((drawn(&plan), warnings.total()), (vec!["A: 1 2 | 3 4".to_owned()], 0));
    assert_eq!(
        (plan.focal, plan.capacity(), plan.levels[0].color),
        (Point { x: 125, y: 0 }, 44, 0xC62828)
    );
    let companion = Seat {
        name: "2".into(),
        level: Default::default(),
        at: Point { x: 50, y: 100 },
        kind: SeatKind::Companion,
    };
    assert_eq!(plan.sections[0].rows[0].seats[1], companion);
}

#[test]
fn all_errors_of_a_layout_are_listed() {
    let mut value = layout();
    value["levels"][0]["color"] = json!("red");
    value["sections"][0]["rows"][0]["seats"] =
        json!([7, ["1", 2, 0, 1e10, "sofa"], ["1", 0, 0, 0]]);
    value["areas"][0]["capacity"] = json!(0);
    let expected = [
        ("/levels/0/color", "wrong_type"),
        ("/sections/0/rows/0/seats/0", "wrong_type"),
        ("/sections/0/rows/0/seats/1/1", "unknown_category"),
        ("/sections/0/rows/0/seats/1/3", "bad_coordinate"),
        ("/sections/0/rows/0/seats/1/4", "wrong_type"),
        ("/areas/0/capacity", "bad_capacity"),
        ("/sections/0/rows/0/seats/2", "duplicate_seat"),
    ];
    assert_eq!(listed(&refused(read(&value, Fix::None))), expected);
}

#[test]
fn a_standing_area_is_generated_by_its_capacity() {
    let plan = read(&json!({"standing": {"capacity": 500}}), Fix::None).unwrap().plan;
    assert_sound(&plan);
    assert_eq!((plan.seat_count(), plan.capacity(), plan.levels.len()), (0, 500, 1));
    assert_eq!(
        listed(&refused(read(&json!({"standing": {"capacity": 0}}), Fix::None))),
        [("/standing/capacity", "bad_capacity")]
    );
}

#[test]
fn fields_that_are_not_kept_get_a_warning() {
    let row = json!({
        "row_number": "3",
        "row_label": "Table %s",
        "seat_label": "Chair %s",
        "seats": [{"seat_number": "1"}],
    });
    let warnings =
        read(&json!({"zones": [{"name": "A", "rows": [row]}]}), Fix::None).unwrap().warnings;
    assert!(listed(&warnings).ends_with(&[
        ("/zones/0/rows/0/row_label", "assumed"),
        ("/zones/0/rows/0/seat_label", "assumed")
    ]));
    let warnings =
        read(&json!({"standing": {"capacity": 5, "rows": 2}}), Fix::None).unwrap().warnings;
    assert!(warnings.total() == 1 && warnings.listed[0].detail.contains("rows"), "{warnings:?}");
}
