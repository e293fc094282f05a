//! Draws the race track of the demo, as a seats.io chart: three grandstands at the finish line, one
//! over the pits, and one around a hairpin. The unit of the drawing is the decimetre.

use std::f64::consts::PI;

use serde_json::{Value, json};

const SEAT_WIDTH: f64 = 5.0;
const ROW_DEPTH: f64 = 8.0;
/// The distance of the hairpin's first row from the centre of the turn.
const HAIRPIN_RADIUS: f64 = 120.0;
/// The seats at the start of each stand's first row: wheelchair spaces and companion seats in turn.
const ACCESSIBLE_SEATS: u32 = 12;

/// The price levels, dearest first. A stand refers to one by its index.
const LEVELS: [&str; 3] = ["Finish line", "Pits", "Hairpin"];

/// The chart, as a file to upload. The finish line is at the origin.
pub fn chart() -> Vec<u8> {
    let straight = |rows: u32, seats: u32, depth: f64| {
        let row = |row: u32| {
            let y = f64::from(row) * depth;
            (0..seats).map(|seat| (f64::from(seat) * SEAT_WIDTH, y)).collect()
        };
        (0..rows).map(row).collect()
    };
    let sections = [
        stand("Grandstand West", 0, (-470, 100), straight(24, 60, ROW_DEPTH)),
        stand("Grandstand Centre", 0, (-150, 100), straight(24, 60, ROW_DEPTH)),
        stand("Grandstand East", 0, (170, 100), straight(24, 60, ROW_DEPTH)),
        stand("Pit Stand", 1, (-250, -100), straight(16, 100, -ROW_DEPTH)),
        stand("Hairpin", 2, (560, -120), (0..24).map(hairpin_row).collect()),
    ];
    let levels = LEVELS.iter().enumerate().map(|(key, label)| {
        json!({"key": key, "label": label, "color": format!("#{:06x}", super::draft::PALETTE[key])})
    });
    let chart = json!({
        "name": "Race track",
        "categories": {"list": Vec::from_iter(levels)},
        "subChart": {"focalPoint": {"x": 0, "y": 0}, "sections": sections},
    });
    chart.to_string().into_bytes()
}

/// Half a circle around the centre of the turn.
fn hairpin_row(row: u32) -> Vec<(f64, f64)> {
    let radius = HAIRPIN_RADIUS + f64::from(row) * ROW_DEPTH;
    let seats = (PI * radius / SEAT_WIDTH) as u32;
    let seat = |seat: u32| {
        let angle = PI * (f64::from(seat) + 0.5) / f64::from(seats);
        (radius * angle.sin(), -radius * angle.cos())
    };
    (0..seats).map(seat).collect()
}

/// A section. The positions of its seats are relative to `(x, y)`.
fn stand(label: &str, level: usize, (x, y): (i32, i32), rows: Vec<Vec<(f64, f64)>>) -> Value {
    let rows = (1_u32..).zip(rows).map(|(row, seats)| {
        let seats = (1_u32..).zip(seats).map(|(number, (x, y))| {
            let mut seat = json!({"label": number.to_string(), "x": x, "y": y});
            if row == 1 && number <= ACCESSIBLE_SEATS {
                seat[if number % 2 == 1 { "accessible" } else { "companionSeat" }] = json!(true);
            }
            seat
        });
        json!({"label": row.to_string(), "seats": Vec::from_iter(seats)})
    });
    json!({
        "label": label,
        "categoryKey": level,
        "topLeft": {"x": x, "y": y},
        "subChart": {"rows": Vec::from_iter(rows)},
    })
}
