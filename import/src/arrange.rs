//! Puts seats and rows into the order that they have in the hall, because the ledger looks for
//! neighbours only next to each other in a list. It finds the aisles between them by itself.
//!
//! The order of the file is kept unless another one is shorter to walk. That other order does not
//! depend on the file's, so arranging a plan again changes nothing.

use std::collections::VecDeque;
use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::model::plan::{Point, Row, Seat, Section};

use super::draft::{RowDraft, SectionDraft};

/// An order must be shorter by more than this to replace the file's. Less is an effect of rounding.
const SHORTER_MIN: f64 = 2.0;

/// Joins rows with the same label and different seat labels. Editors draw a row with an aisle as
/// two rows.
pub(super) fn join_rows(section: &mut SectionDraft) {
    // For each label: the latest row that has it, and the labels of that row's seats once they were
    // needed.
    let mut latest: BTreeMap<String, (usize, BTreeSet<String>)> = BTreeMap::new();
    let labels = |row: &RowDraft| {
        row.seats.iter().filter_map(|seat| seat.name.clone()).collect::<BTreeSet<String>>()
    };
    for row in std::mem::take(&mut section.rows) {
        if let Some((index, taken)) = row.name.as_ref().and_then(|name| latest.get_mut(name)) {
            if taken.is_empty() {
                *taken = labels(&section.rows[*index]);
            }
            let new = labels(&row);
            if !new.is_empty() && new.is_disjoint(taken) {
                taken.extend(new);
                section.rows[*index].append(row);
                continue;
            }
        }
        latest.extend(row.name.clone().map(|name| (name, (section.rows.len(), BTreeSet::new()))));
        section.rows.push(row);
    }
}

/// Orders the seats of each row from one end to the other, and the rows behind each other.
pub(super) fn arrange(section: &mut Section, focal: Point) {
    section.rows.iter_mut().for_each(|row| order_seats(&mut row.seats));
    let Some(order) = row_order(&section.rows, focal) else { return };
    let middles: Vec<Point> = section.rows.iter().map(middle).collect();
    reorder_if_shorter(&mut section.rows, &middles, &order);
}

/// Grows a path from one seat, by the seat that is nearest to either of its ends. This follows
/// curves too, and the sides of a table.
fn order_seats(seats: &mut Vec<Seat>) {
    let points: Vec<Point> = seats.iter().map(|seat| seat.at).collect();
    let [first, .., last] = points[..] else { return };
    let direction = between(first, last);
    if points.windows(2).all(|pair| dot(between(pair[0], pair[1]), direction) > 0.0)
        && is_straight(&points)
    {
        return;
    }

    let mut rest: Vec<usize> = (0..seats.len()).collect();
    rest.sort_by_key(|&index| (points[index].x, points[index].y, &seats[index].name));
    let mut path = VecDeque::from([rest.remove(0)]);
    loop {
        let nearest = |end: usize| {
            rest.iter()
                .enumerate()
                .map(|(at, &index)| (squared(points[end], points[index]), at))
                .min()
        };
        let (Some(front), Some(back)) = (nearest(path[0]), nearest(path[path.len() - 1])) else {
            break;
        };
        if front.0 < back.0 {
            path.push_front(rest.remove(front.1));
        } else {
            path.push_back(rest.remove(back.1));
        }
    }
    reorder_if_shorter(seats, &points, path.make_contiguous());
}

/// The rows from front to back, one block after the other if blocks are side by side. `None` for
/// tables, which have no front.
fn row_order(rows: &[Row], focal: Point) -> Option<Vec<usize>> {
    let longest = rows.iter().max_by_key(|row| (row.seats.len(), &row.name))?;
    let points: Vec<Point> = longest.seats.iter().map(|seat| seat.at).collect();
    let first = *points.first()?;
    let last = *points.last()?;
    if 2.0 * length(&[first, last]) <= length(&points) {
        return None;
    }

    let along = between(first, last);
    let across = (-along.1, along.0);
    let mut depths: Vec<f64> =
        rows.iter().map(|row| dot(between(focal, middle(row)), across)).collect();
    if dot(between(focal, middle(longest)), across) < 0.0 {
        depths.iter_mut().for_each(|depth| *depth = -*depth);
    }

    let mut by_depth: Vec<usize> = (0..rows.len()).collect();
    by_depth.sort_by(|&one, &other| {
        depths[one].total_cmp(&depths[other]).then_with(|| rows[one].name.cmp(&rows[other].name))
    });
    // Each block with the extent of its last row from side to side. A row joins the block that it
    // overlaps most.
    let mut blocks: Vec<((f64, f64), Vec<usize>)> = Vec::new();
    for index in by_depth {
        let sides = rows[index].seats.iter().map(|seat| dot(between(first, seat.at), along));
        let (left, right) = sides
            .fold((f64::MAX, f64::MIN), |(left, right), side| (left.min(side), right.max(side)));
        let overlaps =
            blocks.iter_mut().map(|block| (right.min(block.0.1) - left.max(block.0.0), block));
        match overlaps
            .filter(|(overlap, _)| *overlap >= 0.0)
            .max_by(|one, other| one.0.total_cmp(&other.0))
        {
            Some((_, block)) => {
                block.0 = (left, right);
                block.1.push(index);
            }
            None => blocks.push(((left, right), vec![index])),
        }
    }
    Some(blocks.into_iter().flat_map(|(_, rows)| rows).collect())
}

fn reorder_if_shorter<T>(items: &mut Vec<T>, points: &[Point], order: &[usize]) {
    let reordered: Vec<Point> = order.iter().map(|&index| points[index]).collect();
    if length(&reordered) + SHORTER_MIN < length(points) {
        let mut old: Vec<Option<T>> = items.drain(..).map(Some).collect();
        items.extend(order.iter().filter_map(|&index| old[index].take()));
    }
}

/// Whether the way through the points is at most a tenth longer than the direct one.
fn is_straight(points: &[Point]) -> bool {
    matches!(*points, [first, .., last] if length(points) <= 1.1 * length(&[first, last]))
}

/// The middle of a row: its middle seat, or the point between the two middle ones.
fn middle(row: &Row) -> Point {
    let at = |index: usize| row.seats.get(index).map_or_else(Point::default, |seat| seat.at);
    let one = at(row.seats.len().saturating_sub(1) / 2);
    let other = at(row.seats.len() / 2);
    Point { x: one.x.midpoint(other.x), y: one.y.midpoint(other.y) }
}

/// The length of the way through these points.
pub(super) fn length(points: &[Point]) -> f64 {
    points.windows(2).map(|pair| (squared(pair[0], pair[1]) as f64).sqrt()).sum()
}

fn squared(from: Point, to: Point) -> u64 {
    u64::from(from.x.abs_diff(to.x)).pow(2).saturating_add(u64::from(from.y.abs_diff(to.y)).pow(2))
}

fn between(from: Point, to: Point) -> (f64, f64) {
    (f64::from(to.x) - f64::from(from.x), f64::from(to.y) - f64::from(from.y))
}

fn dot(one: (f64, f64), other: (f64, f64)) -> f64 {
    one.0 * other.0 + one.1 * other.1
}
