//! The part of a seating plan around a ticket's place: the nearest seats, scaled to a square.

use boxoffice_ledger::model::plan::{Plan, Point, Row};
use boxoffice_ledger::model::tickets::TicketRecord;

/// Maximum number of seats in the excerpt.
const SEATS_MAX: usize = 220;
/// They are taken from this many of the nearest rows.
const ROWS_MAX: usize = 40;

/// An excerpt of the plan. Coordinates run from 0 to 1, rightwards and downwards.
pub struct Excerpt {
    /// The surrounding seats, without the ticket's own place.
    pub seats: Vec<(f32, f32)>,
    /// The ticket's place, in the centre.
    pub place: (f32, f32),
    pub radius: f32,
    /// Unit vector towards the stage or pitch; `None` when the place is at the same point.
    pub towards: Option<(f32, f32)>,
}

/// The excerpt around a ticket's seat; `None` for standing room, or if the plan lacks the seat.
pub fn around(plan: &Plan, ticket: &TicketRecord) -> Option<Excerpt> {
    let rows = plan.sections.iter().flat_map(|section| &section.rows);
    let at = rows.clone().flat_map(|row| &row.seats).nth(ticket.seat?.0 as usize)?.at;
    let far = |point: Point| offset(point, at).map(i64::abs).into_iter().max().unwrap_or(0);

    // Reading every seat of a stadium would take longer than all the rest of the page.
    let rows = least(rows, ROWS_MAX, |row| nearest_point(row, at).map_or(i64::MAX, far));
    let seats = rows.iter().flat_map(|row| &row.seats).map(|seat| seat.at);
    let seats = least(seats.filter(|point| *point != at), SEATS_MAX, far);
    let reach = seats.iter().map(|point| far(*point)).max().unwrap_or(0).max(1) as f32;
    let scaled = |point: Point| {
        let [x, y] = offset(point, at).map(|distance| distance as f32 / reach * 0.46 + 0.5);
        (x, y)
    };
    let nearest = seats
        .iter()
        .map(|point| length(offset(*point, at)))
        .filter(|far| *far > 0.0)
        .fold(f32::INFINITY, f32::min);
    let radius = (nearest / reach * 0.46 * 0.4).clamp(0.004, 0.02);
    let towards = offset(plan.focal, at);
    let length = length(towards);
    Some(Excerpt {
        seats: seats.iter().map(|point| scaled(*point)).collect(),
        place: (0.5, 0.5),
        radius,
        towards: (length > 0.0).then(|| (towards[0] as f32 / length, towards[1] as f32 / length)),
    })
}

/// The nearest point of the rectangle around the ends and the middle of a row.
fn nearest_point(row: &Row, to: Point) -> Option<Point> {
    let [a, b, c] = [row.seats.first()?, row.seats.get(row.seats.len() / 2)?, row.seats.last()?]
        .map(|seat| seat.at);
    Some(Point {
        x: to.x.clamp(a.x.min(b.x).min(c.x), a.x.max(b.x).max(c.x)),
        y: to.y.clamp(a.y.min(b.y).min(c.y), a.y.max(b.y).max(c.y)),
    })
}

/// The `count` items with the least keys, in any order.
fn least<T: Copy>(items: impl Iterator<Item = T>, count: usize, key: impl Fn(T) -> i64) -> Vec<T> {
    let mut keyed = Vec::from_iter(items.map(|item| (key(item), item)));
    if keyed.len() > count {
        keyed.select_nth_unstable_by_key(count, |(key, _)| *key);
    }
    keyed.into_iter().take(count).map(|(_, item)| item).collect()
}

/// Vector from `origin` to a point, in 64 bits so that it cannot overflow.
fn offset(point: Point, origin: Point) -> [i64; 2] {
    [i64::from(point.x) - i64::from(origin.x), i64::from(point.y) - i64::from(origin.y)]
}

fn length([x, y]: [i64; 2]) -> f32 {
    (x as f32).hypot(y as f32)
}
