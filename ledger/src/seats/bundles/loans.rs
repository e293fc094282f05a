//! Loans: the seats and places that a date keeps for a bundle. Unlike an allocation, a loan has no
//! name, so no code opens it and staff cannot change it. They can block its seats: see `blocks`.
//!
//! ```text
//!  on sale -- Lend --> lent -- Reduce, EndLoan --> on sale
//!  lent -- Issue --> sold -- void --> lent, or on sale once the loan has ended
//! ```
//! Staff can move a ticket to a seat that is not lent. Its old seat is then lent without a ticket.
//! A date never forgets a loan, so a late `Lend` takes nothing.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use crate::command::{Delivery, Lent};
use crate::digest::RecordHasher;
use crate::ids::EventId;
use crate::model::bundles::Places;
use crate::model::orders::{Order, TicketPlace};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::states::{SaleState, SeatState};
use crate::time::Timestamp;

const LOAN: u32 = 191;

/// What a date has lent to one bundle.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Loan {
    #[n(0)]
    pub bundle: EventId,
    /// Includes the places of issued tickets. It stays as it is when the loan ends.
    #[cbor(n(1), with = "crate::codec::shared")]
    pub places: Arc<Places>,
    #[n(2)]
    pub is_ended: bool,
    /// Whether the bundle knows that this date is cancelled.
    #[n(3)]
    is_cancellation_reported: bool,
    /// Whether staff were told that only lent places are free.
    #[n(4)]
    is_shortage_reported: bool,
    /// How often blocks on its seats were set or lifted; `None` = never.
    #[n(5)]
    pub(super) blocks_version: Option<u32>,
    /// The version that the bundle knows.
    #[n(6)]
    pub(super) reported_version: Option<u32>,
    #[cbor(skip)]
    issued: Issued,
}

/// Numbers of valid tickets. Derived from the orders.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Issued {
    total: u32,
    areas: BTreeMap<AreaIndex, u32>,
}

/// The loans of a date, by bundle.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Loans(pub(crate) BTreeMap<EventId, Loan>);

impl Loan {
    /// The number of valid tickets that the date has issued for the bundle.
    pub fn tickets(&self) -> u32 {
        self.issued.total
    }

    /// The number of seats and places that are kept for the bundle now.
    pub fn unsold(&self) -> u32 {
        if self.is_ended { 0 } else { self.places.count().saturating_sub(self.tickets()) }
    }

    pub(crate) fn unsold_in(&self, area: AreaIndex) -> u32 {
        let issued = self.issued.areas.get(&area).copied().unwrap_or(0);
        self.places.in_area(area).saturating_sub(issued)
    }

    pub(crate) fn covers_places_in_areas(&self) -> bool {
        self.issued.areas.iter().all(|(&area, &count)| count <= self.places.in_area(area))
    }

    pub(crate) fn hash(&self, date: EventId) -> u128 {
        RecordHasher::new(LOAN).u128(date.0).record(self).finish()
    }

    /// Why staff cannot take or kill what belongs to this loan.
    pub(crate) fn refusal(&self) -> Rejection {
        StateReason::SeatsLent.refusal(&format!(
            "a seat or place is lent to the bundle {}: give it back first, or block it there",
            self.bundle
        ))
    }
}

impl Loans {
    pub(crate) fn open(&self) -> impl Iterator<Item = &Loan> {
        self.0.values().filter(|loan| !loan.is_ended)
    }

    /// The open loan that has a seat, sold or not.
    pub(crate) fn of_seat(&self, seat: SeatIndex) -> Option<&Loan> {
        self.open().find(|loan| loan.places.has_seat(seat))
    }

    /// The open loan to which the places of an order return.
    pub(crate) fn of_order(&self, order: &Order) -> Option<&Loan> {
        self.0.get(&order.bundle.as_ref()?.event).filter(|loan| !loan.is_ended)
    }

    /// Adds the valid tickets of an order to its loan, or with a `sign` of -1 removes them.
    pub(crate) fn count_tickets(&mut self, order: &Order, sign: i32) {
        let Some(loan) = order.bundle.as_ref().and_then(|of| self.0.get_mut(&of.event)) else {
            return;
        };
        for ticket in order.tickets.iter().filter(|ticket| !ticket.void) {
            loan.issued.total = loan.issued.total.saturating_add_signed(sign);
            if let TicketPlace::Area(area) = ticket.place {
                let count = loan.issued.areas.entry(area).or_default();
                *count = count.saturating_add_signed(sign);
            }
        }
        loan.issued.areas.retain(|_, count| *count > 0);
    }

    pub(crate) fn clear_counts(&mut self) {
        self.0.values_mut().for_each(|loan| loan.issued = Issued::default());
    }
}

impl EventSale {
    /// Ordered by bundle, including those that have ended.
    pub fn loans(&self) -> impl Iterator<Item = &Loan> {
        self.loans.0.values()
    }

    pub fn loan(&self, bundle: EventId) -> Option<&Loan> {
        self.loans.0.get(&bundle)
    }

    /// The number of valid tickets from all bundles.
    pub fn bundle_tickets(&self) -> u32 {
        self.loans().fold(0, |sum, loan| sum.saturating_add(loan.tickets()))
    }

    /// The number of valid tickets that this event has sold itself.
    pub(crate) fn sold_directly(&self) -> u32 {
        self.totals.sold.saturating_sub(self.bundle_tickets())
    }

    /// The bundles that must still be told that this date is cancelled.
    pub(crate) fn unreported_bundles(&self) -> impl Iterator<Item = EventId> {
        let is_cancelled = self.head.state == SaleState::Cancelled;
        let loans = self.loans().filter(move |loan| is_cancelled && !loan.is_cancellation_reported);
        loans.map(|loan| loan.bundle)
    }

    /// The free seats and places that are kept for bundles; `None` if there are none.
    pub fn lent(&self) -> Option<Lent> {
        let largest =
            self.loans().filter(|loan| loan.unsold() > 0).max_by_key(|one| one.unsold())?;
        let count = self.loans().fold(0_u32, |sum, loan| sum.saturating_add(loan.unsold()));
        Some(Lent { count, bundle: largest.bundle })
    }

    /// What a loan would put on sale if it ended now. Reads all of its seats.
    pub(super) fn unsold_places(&self, loan: &Loan) -> Places {
        if loan.is_ended { Places::default() } else { self.surplus(loan, &Places::default()) }
    }

    /// The bundles that keep the only free places of this date while it is on sale, and about which
    /// staff were not told yet.
    pub(crate) fn unreported_shortages(&self, clock: Timestamp) -> impl Iterator<Item = EventId> {
        let is_short = self.totals.available == 0 && self.check_open(clock).is_ok();
        let loans = self.loans().filter(|loan| loan.unsold() > 0 && !loan.is_shortage_reported);
        loans.filter(move |_| is_short).map(|loan| loan.bundle)
    }

    /// Whether there is such a bundle now, or once the sale opens.
    pub(crate) fn may_report_shortage(&self) -> bool {
        self.unreported_shortages(Timestamp(u64::MAX)).next().is_some()
    }

    /// The part of these places that is on sale.
    pub(super) fn free_among(&self, wanted: &Places) -> Places {
        let is_free = |seat: &SeatIndex| self.cells.get(seat.0 as usize) == Some(Cell::FREE);
        let areas = wanted.areas.iter().filter_map(|&(area, count)| {
            Some((area, count.min(self.areas.get(usize::from(area.0))?.available)))
        });
        Places {
            seats: wanted.seats.iter().copied().filter(is_free).collect(),
            areas: areas.filter(|(_, count)| *count > 0).collect(),
        }
    }

    /// The unsold part of a loan that `kept` does not have.
    fn surplus(&self, loan: &Loan, kept: &Places) -> Places {
        let is_surplus = |seat: &SeatIndex| {
            !kept.has_seat(*seat) && self.cells.get(seat.0 as usize) == Some(Cell::LENT)
        };
        let areas = loan.places.areas.iter().map(|&(area, lent)| {
            (area, lent.saturating_sub(kept.in_area(area)).min(loan.unsold_in(area)))
        });
        Places {
            seats: loan.places.seats.iter().copied().filter(is_surplus).collect(),
            areas: areas.filter(|(_, count)| *count > 0).collect(),
        }
    }
}

impl Transaction<'_> {
    /// Sets places aside for a bundle, as far as they are on sale. Only the first request counts.
    pub(crate) fn lend(
        &mut self,
        bundle: EventId,
        wanted: &Places,
    ) -> Result<SeatOutcome, Rejection> {
        if self.sale.head.state == SaleState::Cancelled {
            return Ok(SeatOutcome::Lent(None));
        }
        if let Some(loan) = self.sale.loan(bundle) {
            let lent = if loan.is_ended { Places::default() } else { Places::clone(&loan.places) };
            return Ok(SeatOutcome::Lent(Some(lent)));
        }

        let lent = self.sale.free_among(wanted);
        self.change_loan(bundle, |loan| loan.places = Arc::new(lent.clone()));
        self.set_seats(lent.seats.clone(), Cell::LENT);
        for &(area, count) in &lent.areas {
            self.move_places(area, SeatState::Available, SeatState::Blocked, count);
        }
        Ok(SeatOutcome::Lent(Some(lent)))
    }

    pub(crate) fn reduce_loan(
        &mut self,
        bundle: EventId,
        to: &Places,
    ) -> Result<SeatOutcome, Rejection> {
        let Some(loan) = self.sale.loan(bundle).filter(|loan| !loan.is_ended) else {
            return Ok(SeatOutcome::Done);
        };
        let surplus = self.sale.surplus(loan, to);
        self.change_loan(bundle, |loan| Arc::make_mut(&mut loan.places).remove(&surplus));
        self.return_to_sale(surplus);
        Ok(SeatOutcome::Done)
    }

    /// Also records the end of a loan that never began. `blocked` are the bundle's blocks.
    pub(crate) fn end_loan(
        &mut self,
        bundle: EventId,
        blocked: &[SeatIndex],
    ) -> Result<SeatOutcome, Rejection> {
        let loan = self.sale.loan(bundle).filter(|loan| !loan.is_ended);
        let unsold = loan.map(|loan| self.sale.unsold_places(loan));
        let is_lent = |seat: &SeatIndex| loan.is_some_and(|loan| loan.places.has_seat(*seat));
        let blocked: Vec<_> = blocked.iter().copied().filter(is_lent).collect();
        self.change_loan(bundle, |loan| loan.is_ended = true);
        self.mark_blocked(&blocked, true);
        self.return_to_sale(unsold.unwrap_or_default());
        Ok(SeatOutcome::Done)
    }

    pub(crate) fn mark_cancellation_reported(
        &mut self,
        bundle: EventId,
    ) -> Result<SeatOutcome, Rejection> {
        if self.sale.unreported_bundles().any(|unreported| unreported == bundle) {
            self.change_loan(bundle, |loan| loan.is_cancellation_reported = true);
        }
        Ok(SeatOutcome::Done)
    }

    pub(super) fn report_shortage(&mut self, bundle: EventId) {
        if self.sale.unreported_shortages(self.now.clock).any(|short| short == bundle) {
            self.change_loan(bundle, |loan| loan.is_shortage_reported = true);
            let record = Delivery::Shortage { event: self.sale.id, bundle };
            self.deliver(record.user(), [record]);
        }
    }

    fn return_to_sale(&mut self, Places { seats, areas }: Places) {
        self.release_wave(|tx| {
            tx.free_seats(seats);
            for (area, count) in areas {
                tx.free_places(area, SeatState::Blocked, count, None);
            }
        });
    }

    /// Changes a loan, or a new one without places.
    pub(super) fn change_loan(&mut self, bundle: EventId, change: impl FnOnce(&mut Loan)) {
        let date = self.sale.id;
        if let Some(known) = self.sale.loan(bundle) {
            self.digest.remove(known.hash(date));
        }
        let loan = self.sale.loans.0.entry(bundle).or_insert_with(|| Loan {
            bundle,
            places: Arc::default(),
            is_ended: false,
            is_cancellation_reported: false,
            is_shortage_reported: false,
            blocks_version: None,
            reported_version: None,
            issued: Issued::default(),
        });
        change(loan);
        self.digest.add(loan.hash(date));
    }
}
