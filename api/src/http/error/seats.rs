//! The seats and areas that a problem names. They have labels if the seating plan is known.

use std::borrow::Cow;

use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::states::SeatState;
use schemars::JsonSchema;
use serde::Serialize;

use crate::http::json::{MoneyOut, Named, PublicSeatState, money};
use crate::layout::PriceList;

/// How many seats and areas the `detail` of a problem names. Its other members list all of them.
const NAMED_MAX: usize = 3;

/// The members of a problem that refuses a choice of seats.
#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
pub enum RefusedSeats {
    Unavailable {
        conflicts: Vec<SeatConflict>,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        areas: Vec<AreaConflict>,
        alternatives: Vec<Alternative>,
    },
    Orphans {
        seats: Vec<ProblemSeat>,
    },
}

impl RefusedSeats {
    /// A sentence for each of the first seats and areas, and the number of the others.
    pub fn detail(&self) -> String {
        match self {
            Self::Unavailable { conflicts, areas, .. } => {
                let seats = conflicts.iter().map(SeatConflict::sentence);
                join_first(seats.chain(areas.iter().map(AreaConflict::sentence)))
            }
            Self::Orphans { seats } => join_first(
                seats.iter().map(|seat| format!("Seat {} would be left alone.", seat.label())),
            ),
        }
    }
}

/// A seat in a problem.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ProblemSeat {
    index: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    seat: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    section: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    row: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
}

impl ProblemSeat {
    pub fn new(seat: SeatIndex, price_list: Option<&PriceList>) -> Self {
        let place = price_list.and_then(|price_list| price_list.layout.place(seat));
        Self {
            index: seat.0,
            seat: place.map(|place| place.label()),
            section: place.map(|place| place.section.name.clone()),
            row: place.map(|place| place.row.name.clone()),
            name: place.map(|place| place.seat.name.clone()),
        }
    }

    fn label(&self) -> Cow<'_, str> {
        name_or_index(self.seat.as_deref(), self.index)
    }
}

/// A seat that is not available.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct SeatConflict {
    #[serde(flatten)]
    seat: ProblemSeat,
    state: Named<PublicSeatState>,
}

impl SeatConflict {
    pub fn new(seat: SeatIndex, state: SeatState, price_list: Option<&PriceList>) -> Self {
        let state = Named(PublicSeatState::from_two_bits(state.two_bits()));
        Self { seat: ProblemSeat::new(seat, price_list), state }
    }

    fn sentence(&self) -> String {
        format!("Seat {} is {}.", self.seat.label(), <&str>::from(self.state.0))
    }
}

/// An area with too few free places.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct AreaConflict {
    index: u16,
    #[serde(skip_serializing_if = "Option::is_none")]
    area: Option<String>,
    available: u32,
}

impl AreaConflict {
    pub fn new(
        AreaIndex(index): AreaIndex,
        available: u32,
        price_list: Option<&PriceList>,
    ) -> Self {
        let area = price_list.and_then(|list| list.layout.plan().areas.get(usize::from(index)));
        Self { index, area: area.map(|area| area.name.clone()), available }
    }

    fn sentence(&self) -> String {
        let label = name_or_index(self.area.as_deref(), self.index.into());
        format!("Area {label} has only {} available.", self.available)
    }
}

/// Free seats that can be held instead.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Alternative {
    seats: Vec<ProblemSeat>,
    #[serde(skip_serializing_if = "Option::is_none")]
    total: Option<MoneyOut>,
}

impl Alternative {
    /// It has a total if the list has the current prices.
    pub fn new(seats: &[SeatIndex], price_list: Option<&PriceList>) -> Self {
        Self {
            seats: seats.iter().map(|&seat| ProblemSeat::new(seat, price_list)).collect(),
            total: price_list.and_then(|list| Some(money(list.total(seats)?, list.currency))),
        }
    }
}

fn name_or_index(name: Option<&str>, index: u32) -> Cow<'_, str> {
    name.map_or_else(|| format!("#{index}").into(), Cow::Borrowed)
}

fn join_first(mut sentences: impl Iterator<Item = String>) -> String {
    let named = sentences.by_ref().take(NAMED_MAX).collect::<Vec<_>>().join(" ");
    match sentences.count() {
        0 => named,
        more => format!("{named} And {more} more."),
    }
}
