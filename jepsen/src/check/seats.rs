//! Converts the operations of a run into the history of each seat.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::history::{Kind, Op, Position};
use crate::seat::{Act, MapState};

/// An operation on one seat.
#[derive(Clone, Debug)]
pub struct SeatOp {
    pub act: Act,
    /// When it was requested, in nanoseconds.
    pub from: u64,
    /// When it had happened at the latest; `None` = it may have happened, now or later.
    pub to: Option<u64>,
    /// The position of its log entry. A replayed response names a later entry, so it has none.
    pub position: Option<Position>,
    /// The index of the operation's invocation.
    pub op: u64,
}

/// How much earlier than its TTL a hold may expire, as clients measure it: cluster time is derived
/// from several clocks.
const EARLY_NS: u64 = 1_000_000_000;

/// An upper limit for the seats of an event. The seats of event n are numbered from n times this.
pub const SEATS_MAX: u64 = 1000;

/// The operations on each seat, in the order of their requests.
pub type Rows = BTreeMap<u64, Vec<SeatOp>>;

/// Sorts operations by seat. Holds expire after `hold_ttl_ns`, counted from the request, or
/// slightly earlier.
pub fn rows(ops: &[Op], hold_ttl_ns: u64) -> Rows {
    let mut names = Names::default();
    let mut rows = Rows::new();
    for op in ops {
        let first = op.asked["event"].as_u64().unwrap_or(0) * SEATS_MAX;
        let mut add = |seat: u64, touch: SeatOp| rows.entry(first + seat).or_default().push(touch);
        let is_replay = op.got["replayed"].as_bool().unwrap_or(false);
        let touch = |act| SeatOp {
            act,
            from: op.from,
            to: (op.to != u64::MAX).then_some(op.to),
            position: op.position.filter(|_| !is_replay),
            op: op.index,
        };
        let hold = || op.asked["hold"].as_str().unwrap_or_default();
        match (op.f.as_str(), op.end) {
            ("hold", Kind::Ok | Kind::Info) => {
                let number = match op.got["hold"].as_str() {
                    Some(id) => names.of(id),
                    None => names.fresh(),
                };
                for seat in numbers(&op.asked["seats"]) {
                    add(seat, touch(Act::Hold(number)));
                    let from = op.from.saturating_add(hold_ttl_ns.saturating_sub(EARLY_NS));
                    add(
                        seat,
                        SeatOp {
                            act: Act::Expire(number),
                            from,
                            to: None,
                            position: None,
                            op: op.index,
                        },
                    );
                }
            }
            ("hold", Kind::Fail) => {
                numbers(&op.got["conflicts"]).for_each(|seat| add(seat, touch(Act::HoldRefused)))
            }
            ("read", Kind::Ok) => {
                for (seat, state) in numbers(&op.got["states"]).enumerate() {
                    let shown =
                        [MapState::Free, MapState::Held, MapState::Sold].get(state as usize);
                    shown.into_iter().for_each(|shown| add(seat as u64, touch(Act::Read(*shown))));
                }
            }
            (f @ ("confirm" | "release" | "void"), end) => {
                let number = names.of(hold());
                let ended = matches!(op.error.as_deref(), Some("hold_expired" | "hold_ended"));
                let act = match (f, end) {
                    ("confirm", Kind::Ok | Kind::Info) => Some(Act::Confirm(number)),
                    ("release", Kind::Ok | Kind::Info) => Some(Act::Release(number)),
                    ("void", Kind::Ok | Kind::Info) => Some(Act::Void(number)),
                    ("confirm", Kind::Fail) if ended => Some(Act::ConfirmRefused(number)),
                    ("release", Kind::Fail) if ended => Some(Act::ReleaseRefused(number)),
                    _ => None,
                };
                let Some(act) = act else { continue };
                numbers(&op.asked["seats"]).for_each(|seat| add(seat, touch(act)));
            }
            _ => {}
        }
    }
    rows
}

fn numbers(list: &Value) -> impl Iterator<Item = u64> + '_ {
    list.as_array().into_iter().flatten().filter_map(Value::as_u64)
}

/// Assigns numbers to the ids of holds.
#[derive(Default)]
struct Names {
    known: BTreeMap<String, u32>,
    next: u32,
}

impl Names {
    fn of(&mut self, id: &str) -> u32 {
        if let Some(number) = self.known.get(id) {
            return *number;
        }
        let number = self.fresh();
        self.known.insert(id.to_owned(), number);
        number
    }

    fn fresh(&mut self) -> u32 {
        self.next += 1;
        self.next
    }
}
