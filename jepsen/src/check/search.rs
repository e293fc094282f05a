//! Linearizability per seat, by search. It uses only requests, responses and times, not the
//! positions in the log.

use super::seats::{Rows, SeatOp};
use super::{Anomaly, Verdict};
use crate::seat::{Act, SeatModel};
use crate::wgl::{self, Call};

/// Searches for a legal order of each seat's operations.
pub fn check(rows: &Rows) -> Verdict {
    let mut verdict = Verdict::default();
    for (seat, touches) in rows {
        // Only completed operations count, so that the count never falls during a run.
        verdict.count(
            "operations on seats searched",
            touches.iter().filter(|touch| touch.to.is_some()).count(),
        );
        let Some(stuck) = stuck(touches) else { continue };
        let least = minimize(touches, &stuck);
        let act = least.last().map(|touch| touch.act);
        let ops = least.iter().map(|touch| touch.op).collect();
        verdict.anomalies.push(Anomaly::new(
            "not_linearizable",
            format!("seat {seat}: no valid order has {act:?}"),
            ops,
        ));
    }
    verdict
}

fn stuck(touches: &[SeatOp]) -> Option<wgl::Stuck> {
    let calls: Vec<Call<Act>> = touches
        .iter()
        .map(|touch| Call { act: touch.act, from: touch.from, to: touch.to })
        .collect();
    wgl::check(&SeatModel, &calls).err()
}

/// Minimizes a history without a legal order: cuts off its end, then removes operations as long as
/// the rest still has no legal order.
///
/// An operation may be removed only if that cannot make a good history bad. This holds for single
/// reads and refusals, and for all operations of one hold together.
fn minimize(touches: &[SeatOp], stuck: &wgl::Stuck) -> Vec<SeatOp> {
    let end = touches[stuck.at].to.unwrap_or(u64::MAX);
    let mut kept: Vec<SeatOp> = touches.iter().filter(|touch| touch.from <= end).cloned().collect();
    if self::stuck(&kept).is_none() {
        kept = touches.to_vec();
    }

    let mut groups: Vec<Group> = kept.iter().map(group).collect();
    groups.sort_unstable();
    groups.dedup();
    for left_out in groups {
        let fewer: Vec<SeatOp> =
            kept.iter().filter(|touch| group(touch) != left_out).cloned().collect();
        if self::stuck(&fewer).is_some() {
            kept = fewer;
        }
    }
    kept.retain(|touch| !matches!(touch.act, Act::Expire(_)));
    kept.sort_by_key(|touch| (touch.to.unwrap_or(u64::MAX), touch.from));
    kept
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Hold(u32),
    Single(u64),
}

fn group(touch: &SeatOp) -> Group {
    match touch.act {
        Act::Hold(hold)
        | Act::Confirm(hold)
        | Act::Release(hold)
        | Act::Expire(hold)
        | Act::Void(hold) => Group::Hold(hold),
        Act::ConfirmRefused(hold) | Act::ReleaseRefused(hold) => Group::Hold(hold),
        Act::HoldRefused | Act::Read(_) => Group::Single(touch.op),
    }
}
