//! Puts the floors of a hall on one map, as a printed plan shows the balcony behind the stalls.

use std::collections::HashSet;

use boxoffice_ledger::model::plan::Point;

use super::draft::{self, Draft, add_notice};
use super::json::Located;
use super::problem::Problems;

/// The width of a seat in seats.io, in hundredths of the drawing's unit.
const SEAT_WIDTH: i32 = 1_600;

/// The space in front of a floor that was moved, in the same unit.
const GAP: f64 = 10_000.0;

/// Adds the sections and areas of each floor to `hall`, whose focal point must have been read.
/// A floor that would cover an earlier one moves behind them all, with a notice. It is a problem
/// if that takes it outside the drawing.
pub(super) fn join(
    hall: &mut Draft,
    floors: Vec<(Located<'_>, Draft)>,
    problems: &mut Problems,
    notices: &mut Problems,
) {
    let mut taken = HashSet::new();
    let mut direction = None;
    let mut back = f64::MIN;
    for (source, mut floor) in floors {
        let mut points = positions(&mut floor);
        let (x, y) = *direction.get_or_insert_with(|| away_from(hall.focal, &points));
        let depth = |at: Point| f64::from(at.x) * x + f64::from(at.y) * y;

        if !taken.is_empty() && points.iter().any(|at| is_near(&taken, **at)) {
            let front = points.iter().map(|at| depth(**at)).fold(f64::MAX, f64::min);
            let distance = back + GAP - front;
            let moved = |from: i32, step: f64| (f64::from(from) + step * distance) / 100.0;
            for at in &mut points {
                **at = draft::point(&source, moved(at.x, x), moved(at.y, y), problems);
            }
            add_notice(
                notices,
                source.pointer(),
                "The floor would cover another one on the map, so it was moved behind it.",
            );
        }

        for at in points {
            taken.insert(cell(*at));
            back = back.max(depth(*at));
        }
        hall.sections.extend(floor.sections);
        hall.areas.extend(floor.areas);
    }
}

fn positions(floor: &mut Draft) -> Vec<&mut Point> {
    let rows = floor.sections.iter_mut().flat_map(|section| &mut section.rows);
    let seats = rows.flat_map(|row| &mut row.seats).map(|seat| &mut seat.at);
    seats.chain(floor.areas.iter_mut().map(|area| &mut area.at)).collect()
}

/// A unit step along the axis that leads from the stage to the points. Downwards without a stage.
fn away_from(stage: Option<Point>, points: &[&mut Point]) -> (f64, f64) {
    let Some(stage) = stage else { return (0.0, 1.0) };
    let x: i64 = points.iter().map(|at| i64::from(at.x) - i64::from(stage.x)).sum();
    let y: i64 = points.iter().map(|at| i64::from(at.y) - i64::from(stage.y)).sum();
    let sign = |sum: i64| if sum < 0 { -1.0 } else { 1.0 };
    if x.abs() > y.abs() { (sign(x), 0.0) } else { (0.0, sign(y)) }
}

/// The column and row in a grid of squares that are one seat wide.
fn cell(at: Point) -> (i32, i32) {
    (at.x.div_euclid(SEAT_WIDTH), at.y.div_euclid(SEAT_WIDTH))
}

fn is_near(taken: &HashSet<(i32, i32)>, at: Point) -> bool {
    let (x, y) = cell(at);
    (x - 1..=x + 1).any(|column| (y - 1..=y + 1).any(|row| taken.contains(&(column, row))))
}
