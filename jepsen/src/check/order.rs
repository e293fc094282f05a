//! Linearizability per seat, in the order of the log. Every response to a write has the position of
//! its log entry, so the history is replayed in that order against the rules of a seat. This takes
//! O(n log n), except for operations in the same entry. The position of a read is only a lower
//! bound, so reads are left to the search.

use super::seats::{Rows, SeatOp};
use super::{Anomaly, Verdict};
use crate::seat::{Act, Seat, SeatModel};
use crate::wgl::Model;

/// Replays each seat's operations in the order of their positions.
pub fn check(rows: &Rows) -> Verdict {
    let mut verdict = Verdict::default();
    for (seat, touches) in rows {
        let writes = || touches.iter().filter(|touch| !matches!(touch.act, Act::Read(_)));
        let mut placed: Vec<&SeatOp> =
            writes().filter(|touch| touch.position.is_some() && touch.to.is_some()).collect();
        placed.sort_by_key(|touch| touch.position.map(|position| position.index));
        verdict.count("operations on seats replayed in log order", placed.len());
        // Operations without a position or an end may have happened at any point.
        let loose: Vec<&SeatOp> =
            writes().filter(|touch| touch.position.is_none() || touch.to.is_none()).collect();
        if let Err(stuck) = replay(&placed, &loose) {
            let at = placed[stuck];
            let before = last_changes(&placed[..stuck]);
            let ops = before.iter().map(|touch| touch.op).chain([at.op]).collect();
            let position = at.position.map_or(0, |position| position.index);
            verdict.anomalies.push(Anomaly::new(
                name(at),
                format!("seat {seat}: {:?} at index {position} is not possible there", at.act),
                ops,
            ));
        }
    }
    verdict
}

fn name(touch: &SeatOp) -> &'static str {
    match touch.act {
        Act::Hold(_) => "double_sale",
        Act::Confirm(_) => "confirm_without_hold",
        Act::HoldRefused => "refused_though_free",
        Act::ConfirmRefused(_) | Act::ReleaseRefused(_) => "lost_hold",
        Act::Release(_) | Act::Expire(_) | Act::Void(_) | Act::Read(_) => "wrong_end_of_a_hold",
    }
}

/// The last three operations that changed the seat.
fn last_changes<'a>(placed: &[&'a SeatOp]) -> Vec<&'a SeatOp> {
    let changes = placed.iter().rev().filter(|touch| {
        !matches!(touch.act, Act::HoldRefused | Act::ConfirmRefused(_) | Act::ReleaseRefused(_))
    });
    let mut last: Vec<&SeatOp> = changes.take(3).copied().collect();
    last.reverse();
    last
}

/// # Errors
/// The index of the first operation that no order allows.
fn replay(placed: &[&SeatOp], loose: &[&SeatOp]) -> Result<(), usize> {
    let mut worlds = vec![Candidate { seat: SeatModel.start(), used: Vec::new() }];
    let mut at = 0;
    while at < placed.len() {
        let index = placed[at].position.map(|position| position.index);
        let together: Vec<&SeatOp> = placed[at..]
            .iter()
            .take_while(|touch| touch.position.map(|position| position.index) == index)
            .copied()
            .collect();
        let mut next = Vec::new();
        for world in worlds {
            world.try_orders(&together, loose, &mut next);
        }
        if next.is_empty() {
            return Err(at);
        }
        worlds = next;
        Candidate::dedup(&mut worlds);
        at += together.len();
    }
    Ok(())
}

/// A possible state after the operations so far.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    seat: Seat,
    /// Indexes in `loose` of the operations that have happened.
    used: Vec<usize>,
}

impl Candidate {
    /// Tries all orders of the operations in one entry.
    fn try_orders(self, together: &[&SeatOp], loose: &[&SeatOp], into: &mut Vec<Self>) {
        if together.is_empty() {
            into.push(self);
            return;
        }
        for place in 0..together.len() {
            let rest: Vec<&SeatOp> = together
                .iter()
                .enumerate()
                .filter(|(other, _)| *other != place)
                .map(|(_, touch)| *touch)
                .collect();
            for next in self.next_states(together[place], loose) {
                next.try_orders(&rest, loose, into);
                if into.len() > 64 {
                    Self::dedup(into);
                }
            }
        }
    }

    /// The possible states after an operation. Up to two operations from `loose` may have happened
    /// right before it.
    fn next_states(&self, touch: &SeatOp, loose: &[&SeatOp]) -> Vec<Self> {
        let mut found = Vec::new();
        let mut before = vec![self.clone()];
        for _ in 0..3 {
            found.extend(before.iter().filter_map(|world| {
                Some(Self { seat: SeatModel.step(&world.seat, &touch.act)?, ..world.clone() })
            }));
            before = before.iter().flat_map(|world| world.loosened(touch, loose)).collect();
        }
        Self::dedup(&mut found);
        found
    }

    fn loosened(&self, touch: &SeatOp, loose: &[&SeatOp]) -> Vec<Self> {
        let latest = touch.to.unwrap_or(u64::MAX);
        let can = loose
            .iter()
            .enumerate()
            .filter(|(place, other)| other.from <= latest && !self.used.contains(place));
        can.filter_map(|(place, other)| {
            let seat = SeatModel.step(&self.seat, &other.act).filter(|seat| *seat != self.seat)?;
            let mut used = self.used.clone();
            used.push(place);
            used.sort_unstable();
            Some(Self { seat, used })
        })
        .collect()
    }

    fn dedup(worlds: &mut Vec<Self>) {
        worlds.sort_unstable();
        worlds.dedup();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Position;

    fn touch(act: Act, index: u64) -> SeatOp {
        SeatOp {
            act,
            from: index * 10,
            to: Some(index * 10 + 5),
            position: Some(Position { group: 1, index }),
            op: index,
        }
    }

    fn names(touches: &[SeatOp]) -> Vec<String> {
        check(&Rows::from([(0, touches.to_vec())]))
            .anomalies
            .into_iter()
            .map(|anomaly| anomaly.name)
            .collect()
    }

    #[test]
    fn a_legal_sequence_is_good() {
        let acts = [
            Act::Hold(1),
            Act::HoldRefused,
            Act::Confirm(1),
            Act::ReleaseRefused(1),
            Act::Void(1),
            Act::Hold(2),
            Act::Release(2),
        ];
        let ops: Vec<SeatOp> = (1..).zip(acts).map(|(index, act)| touch(act, index)).collect();
        assert_eq!(names(&ops), Vec::<String>::new());
    }

    #[test]
    fn operations_of_one_entry_may_have_any_order() {
        assert_eq!(
            names(&[touch(Act::Hold(1), 3), touch(Act::HoldRefused, 3), touch(Act::Release(1), 3)]),
            Vec::<String>::new()
        );
        assert_eq!(names(&[touch(Act::Hold(1), 3), touch(Act::Hold(2), 3)]), ["double_sale"]);
    }

    #[test]
    fn a_seat_that_is_sold_twice_is_found() {
        assert_eq!(
            names(&[touch(Act::Hold(1), 1), touch(Act::Confirm(1), 2), touch(Act::Hold(2), 3)]),
            ["double_sale"]
        );
    }

    #[test]
    fn a_lost_hold_and_a_resurrected_one_are_found() {
        assert_eq!(
            names(&[touch(Act::Hold(1), 1), touch(Act::ConfirmRefused(1), 2)]),
            ["lost_hold"]
        );
        assert_eq!(
            names(&[touch(Act::Hold(1), 1), touch(Act::Release(1), 2), touch(Act::Confirm(1), 3)]),
            ["confirm_without_hold"]
        );
    }

    #[test]
    fn a_refusal_of_a_free_seat_is_found() {
        assert_eq!(
            names(&[touch(Act::Hold(1), 1), touch(Act::Release(1), 2), touch(Act::HoldRefused, 3)]),
            ["refused_though_free"]
        );
    }

    #[test]
    fn an_unknown_outcome_explains_at_most_one_change() {
        let open = SeatOp { to: None, position: None, ..touch(Act::Release(1), 2) };
        let mut ops = vec![touch(Act::Hold(1), 1), open.clone(), touch(Act::Hold(2), 3)];
        assert_eq!(names(&ops), Vec::<String>::new());
        ops.push(touch(Act::Hold(3), 4));
        assert_eq!(names(&ops), ["double_sale"]);
        // The release was requested only after the second hold was acknowledged.
        let late = SeatOp { from: 1_000, ..open };
        assert_eq!(names(&[touch(Act::Hold(1), 1), late, touch(Act::Hold(2), 3)]), ["double_sale"]);
    }
}
