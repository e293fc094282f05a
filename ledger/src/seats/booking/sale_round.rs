//! Sale rounds: when nothing is left, every node refuses holds by itself, without a log entry.
//!
//! Copies of one hold can reach several nodes, some of them late. If a node refused one copy, and a
//! seat came back, another copy could still succeed. So a node may refuse by itself only what no
//! copy can get any more. For that, a hold names the sale round that its buyer saw:
//!
//! ```text
//!  a hold finds something --> round 1 is open
//!  a hold finds nothing   --> round 1 is over
//!  a hold finds something --> round 2 is open
//! ```
//! - **Apply** accepts a hold only in the round that it names, while that round is open. Numbers
//!   only rise, and a round that is over never opens again.
//! - **A node** refuses a hold if its own replica knows that the round is over, however far that
//!   replica is behind. A copy that succeeded did so before the end of its round. So this replica
//!   has its reply, and returns that instead.
//!
//! Only holds turn rounds. Whatever makes seats available or takes them (refunds, expiry,
//! allocations, a pause, the opening time) does not have to know about rounds: the next hold looks
//! at the result.
//!
//! Rounds concern the seats and places on general sale. Accessible and companion seats are
//! separate, and so are allocations. Their holds go to the log, like holds that name no round.

use crate::codec;
use crate::command::Choice;
use crate::digest::RecordHasher;
use crate::ids::{EventId, Request};
use crate::outcome::{Rejection, Reply, SeatOutcome};
use crate::seats::SeatLedger;
use crate::seats::apply::refused;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::states::SaleState;
use crate::time::{Millis, Now, Steady, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// This many refused holds after the end of a round show that a crowd is waiting.
const CROWD: u32 = 20;

/// While a crowd is waiting, the next round begins at the earliest this long after the end of the
/// last one. Seats that come back until then are sold together. Otherwise every seat would have a
/// round of its own, and everyone would send another hold for it.
const PAUSE: Millis = Millis::from_secs(5);

const TAG: u32 = 112;

/// The current or last sale round of an event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct SaleRound {
    /// Counts from 1; 0 = no round has begun.
    #[n(0)]
    number: u64,
    #[n(1)]
    is_open: bool,
    /// When it ended; zero = it has not.
    #[n(2)]
    ended_at: Steady,
    /// Holds that were refused since it ended, at most [`CROWD`].
    #[n(3)]
    refused: u32,
}

impl SaleRound {
    /// The round that a hold finds at this time. `sells`: whether anything is on sale.
    fn advanced(self, sells: bool, now: Steady) -> Self {
        let pauses = self.refused == CROWD && now < self.ended_at.plus(PAUSE);
        match (self.is_open, sells) {
            (true, false) => Self { is_open: false, ended_at: now, ..self },
            (false, true) if !pauses => {
                Self { number: self.number.saturating_add(1), is_open: true, ..Self::default() }
            }
            _ => self,
        }
    }

    /// Whether the round with this number is over. That never changes again.
    fn is_over(self, number: u64) -> bool {
        number < self.number || (number == self.number && !self.is_open)
    }

    /// The contribution to the state's digest; zero before the first round.
    pub(crate) fn hash(self, event: EventId) -> u128 {
        if self == Self::default() {
            return 0;
        }
        let hasher = RecordHasher::new(TAG).u128(event.0).u64(self.number).u64(self.is_open.into());
        hasher.u64(self.ended_at.0).u32(self.refused).finish()
    }

    /// Whether a state with this time can have this round.
    pub(crate) fn is_possible(self, now: Steady) -> bool {
        match self.is_open {
            true => self == Self { number: self.number.max(1), is_open: true, ..Self::default() },
            false => self.refused <= CROWD && self.ended_at <= now,
        }
    }
}

impl EventSale {
    /// The number of the sale round that a new hold should name.
    pub fn sale_round(&self, now: Now) -> u64 {
        self.next_round(now).number
    }

    /// Whether a hold of ordinary seats would find nothing.
    pub fn is_sold_out(&self, now: Now) -> bool {
        !self.next_round(now).is_open && !self.is_borrowing()
    }

    /// The sale round that the next hold finds.
    fn next_round(&self, now: Now) -> SaleRound {
        self.round.advanced(self.has_ordinary_on_sale(now.clock), now.steady)
    }

    /// Whether a hold of ordinary seats can find something.
    pub(crate) fn has_ordinary_on_sale(&self, clock: Timestamp) -> bool {
        self.check_open(clock).is_ok()
            && (self.board.ordinary() > 0 || self.areas.iter().any(|area| area.available > 0))
    }

    /// The number of free seats and places that a hold of ordinary seats can take.
    pub fn ordinary_free(&self) -> u32 {
        let places = self.areas.iter().map(|area| area.available);
        places.fold(self.board.ordinary(), u32::saturating_add)
    }

    /// Whether any of the chosen seats and places belongs to those that sale rounds are about.
    pub(crate) fn has_ordinary(&self, choice: &Choice) -> bool {
        match choice {
            // Without numbered seats, places count as accessible, too.
            Choice::Best { accessible, .. } => !accessible || self.seating.seat_count() == 0,
            Choice::Chosen { seats, areas } => {
                !areas.is_empty() || seats.iter().any(|&seat| self.seating.is_ordinary(seat))
            }
        }
    }

    /// Why a hold is refused whose sale round is over.
    fn refusal(&self, now: Now) -> Rejection {
        let next = self.next_round(now);
        if next.is_open {
            return Rejection::SaleRoundChanged { current: next.number };
        }
        self.check_open(now.clock).err().unwrap_or(Rejection::SoldOut)
    }
}

impl Transaction<'_> {
    /// Ends the sale round if nothing is left, and begins the next one if there is something again.
    pub(crate) fn advance_sale_round(&mut self) {
        self.set_round(self.sale.next_round(self.now));
    }

    /// Refuses a hold of ordinary seats that names another round than the open one, and any such
    /// hold while none is open.
    pub(crate) fn check_sale_round(&mut self, named: Option<u64>) -> Result<(), Rejection> {
        let round = self.sale.round;
        if round.is_open && named.is_none_or(|named| named == round.number) {
            return Ok(());
        }
        if !round.is_open {
            self.set_round(SaleRound { refused: CROWD.min(round.refused + 1), ..round });
            if named.is_none() && !self.sale.has_ordinary_on_sale(self.now.clock) {
                // The checks that follow refuse the hold, and say which seats are taken.
                return Ok(());
            }
        }
        Err(self.sale.refusal(self.now))
    }

    fn set_round(&mut self, round: SaleRound) {
        if round != self.sale.round {
            self.digest.remove(self.sale.round.hash(self.sale.id));
            self.digest.add(round.hash(self.sale.id));
            self.sale.round = round;
        }
    }
}

impl SeatLedger {
    /// The number of the sale round that a new hold of an event should name; `None` = the group
    /// does not have the event.
    pub fn sale_round(&self, event: EventId, now: Now) -> Option<u64> {
        self.event(event).map(|sale| sale.sale_round(now))
    }

    /// The reply to a hold of which no copy can succeed any more: the first reply if the request is
    /// known, or else a refusal. `None` = the log must decide.
    ///
    /// `named` is the sale round that the hold names; `None` = it names none, or it has a promo
    /// code. `now` only affects the reason of the refusal.
    pub fn decided_hold(
        &self,
        request: Request,
        event: EventId,
        choice: &Choice,
        named: Option<u64>,
        now: Now,
    ) -> Option<Reply<SeatOutcome>> {
        let sale = self.event(event)?;
        // A closed sale is not final: it can reopen before another copy of the hold reaches the
        // log.
        let is_final = sale.head.state == SaleState::Cancelled;
        let is_over =
            named.is_some_and(|named| sale.round.is_over(named)) && sale.has_ordinary(choice);
        (is_final || is_over).then(|| self.first_reply_or(request, || sale.refusal(now)))
    }

    /// The first reply to a request; a refusal if there is none.
    pub(crate) fn first_reply_or(
        &self,
        request: Request,
        refusal: impl FnOnce() -> Rejection,
    ) -> Reply<SeatOutcome> {
        match self.requests.first_reply(request, codec::decode) {
            Ok(Some(first)) => first,
            Ok(None) => refused(refusal()),
            Err(rejection) => refused(rejection),
        }
    }
}
