//! The model of a seat: its states, and the operations that each one allows.

use serde::{Deserialize, Serialize};

use crate::wgl::Model;

/// The state of a seat. Holds are identified by numbers that the checker assigns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Seat {
    Free,
    /// In this hold.
    Held(u32),
    /// Sold through this hold.
    Sold(u32),
}

/// The state of a seat on a seat map.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MapState {
    /// 0 on the map.
    Free,
    /// 1 on the map.
    Held,
    /// 2 on the map.
    Sold,
}

/// An operation on a seat, with its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Act {
    /// The hold got the seat.
    Hold(u32),
    /// A hold was refused because of this seat.
    HoldRefused,
    /// The hold was paid.
    Confirm(u32),
    /// The payment was refused, because the hold had ended.
    ConfirmRefused(u32),
    /// The hold was released.
    Release(u32),
    /// The release was refused, because the hold had ended.
    ReleaseRefused(u32),
    /// The hold expired.
    Expire(u32),
    /// The order of the hold was cancelled.
    Void(u32),
    /// The seat map showed this state.
    Read(MapState),
}

/// The rules of a seat.
#[derive(Clone, Copy, Debug)]
pub struct SeatModel;

impl Model for SeatModel {
    type State = Seat;
    type Act = Act;

    fn start(&self) -> Seat {
        Seat::Free
    }

    fn step(&self, seat: &Seat, act: &Act) -> Option<Seat> {
        let seat = *seat;
        match *act {
            Act::Hold(hold) => (seat == Seat::Free).then_some(Seat::Held(hold)),
            Act::HoldRefused => (seat != Seat::Free).then_some(seat),
            Act::Confirm(hold) => (seat == Seat::Held(hold)).then_some(Seat::Sold(hold)),
            Act::ConfirmRefused(hold) | Act::ReleaseRefused(hold) => {
                (seat != Seat::Held(hold)).then_some(seat)
            }
            Act::Release(hold) | Act::Expire(hold) => {
                (seat == Seat::Held(hold)).then_some(Seat::Free)
            }
            Act::Void(hold) => (seat == Seat::Sold(hold)).then_some(Seat::Free),
            Act::Read(shown) => (seat.map_state() == shown).then_some(seat),
        }
    }
}

impl Seat {
    /// The state on a seat map.
    pub fn map_state(self) -> MapState {
        match self {
            Self::Free => MapState::Free,
            Self::Held(_) => MapState::Held,
            Self::Sold(_) => MapState::Sold,
        }
    }
}
