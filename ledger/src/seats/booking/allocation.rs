//! Allocations: seats and places that are set aside for buyers with a promo code that opens them.
//! When they are freed, they return to the allocation and do not go on sale.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::free_seats::FreeSeats;
use super::lifecycle::not_found;
use super::promo_codes::refused;
use super::promos::{Allocation, hash_allocation, hash_member, kept_for};
use crate::model::bundles::Places;
use crate::model::orders::TicketPlace;
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::model::promos::{ALLOCATIONS_MAX, AllocationIndex, PromoReason};
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::seats::records::{Cell, Item};
use crate::seats::transaction::Transaction;
use crate::states::SeatState;

/// Areas, with a number of places of each.
type AreaPlaces = [(AreaIndex, u32)];

impl EventSale {
    /// Seat maps show these as not for sale. Reads the seats of all allocations.
    pub(crate) fn free_in_allocation(&self, number: AllocationIndex) -> Option<Places> {
        let members = self.promos.members.sorted_where(|of| *of == number).into_iter();
        let is_free = |seat: &SeatIndex| self.cells.get(seat.0 as usize) == Some(kept_for(number));
        Some(Places {
            seats: members.map(|(&seat, _)| SeatIndex(seat)).filter(is_free).collect(),
            areas: self.promos.allocations.get(usize::from(number.0))?.areas.clone(),
        })
    }
}

impl Transaction<'_> {
    /// Sets free seats and places aside, all or none. Seats that already belong to the allocation
    /// stay as they are.
    pub(crate) fn set_aside(
        &mut self,
        name: &str,
        seats: &[SeatIndex],
        areas: &AreaPlaces,
    ) -> Result<SeatOutcome, Rejection> {
        self.sale.check_not_borrowing()?;
        let known = self.sale.promos.allocation(name);
        if known.is_none() && self.sale.promos.allocations.len() >= ALLOCATIONS_MAX {
            return Err(wrong("the event has the maximum number of allocations"));
        }

        let is_own = |seat: SeatIndex| {
            known.is_some() && self.sale.promos.members.get(&seat.0).copied() == known
        };
        let mut seats: Vec<SeatIndex> =
            seats.iter().copied().filter(|&seat| !is_own(seat)).collect();
        seats.sort_unstable();
        let taken = |seat: SeatIndex| self.sale.cells.get(seat.0 as usize) != Some(Cell::FREE);
        let state = |seat: SeatIndex| self.sale.seat_state(seat).unwrap_or(SeatState::Killed);
        let conflicts: Vec<_> = seats
            .iter()
            .copied()
            .filter(|&seat| taken(seat))
            .map(|seat| (seat, state(seat)))
            .collect();
        let free = |area: AreaIndex| {
            self.sale.areas.get(usize::from(area.0)).map_or(0, |cell| cell.available)
        };
        let short: Vec<_> = areas
            .iter()
            .filter(|(area, count)| free(*area) < *count)
            .map(|&(area, _)| (area, free(area)))
            .collect();
        if !conflicts.is_empty() || !short.is_empty() {
            return Err(Rejection::SeatsUnavailable {
                conflicts,
                areas: short,
                alternatives: Vec::new(),
            });
        }

        let number = known.unwrap_or_else(|| self.new_allocation(name));
        for &seat in &seats {
            self.sale.promos.members.insert(seat.0, number);
            self.digest.add(hash_member(self.sale.id, seat, number));
        }
        self.set_seats(seats, kept_for(number));
        for &(area, count) in areas {
            self.move_places(area, SeatState::Available, SeatState::Blocked, count);
            self.change_kept(number, area, |kept| kept.saturating_add(count));
        }
        Ok(SeatOutcome::Done)
    }

    /// Puts seats and places of an allocation back on sale, all or none. Seats that are held or
    /// sold go on sale when they are freed.
    pub(crate) fn put_back(
        &mut self,
        name: &str,
        seats: &[SeatIndex],
        areas: &AreaPlaces,
    ) -> Result<SeatOutcome, Rejection> {
        let number = self.sale.promos.allocation(name).ok_or_else(|| not_found("allocation"))?;
        if seats.iter().any(|seat| self.sale.promos.members.get(&seat.0) != Some(&number)) {
            return Err(wrong("a seat does not belong to this allocation"));
        }

        let short: Vec<_> = areas
            .iter()
            .map(|&(area, count)| (area, self.kept(number, area), count))
            .filter(|(_, kept, count)| kept < count)
            .collect();
        if !short.is_empty() {
            let areas = short.into_iter().map(|(area, kept, _)| (area, kept)).collect();
            return Err(Rejection::SeatsUnavailable {
                conflicts: Vec::new(),
                areas,
                alternatives: Vec::new(),
            });
        }

        let mut freed = Vec::new();
        for &seat in seats {
            self.sale.promos.members.remove(&seat.0);
            self.digest.remove(hash_member(self.sale.id, seat, number));
            if self.sale.cells.get(seat.0 as usize) == Some(kept_for(number)) {
                freed.push(seat);
            }
        }
        freed.sort_unstable();
        self.release_wave(|tx| {
            tx.set_seats(freed, Cell::FREE);
            for &(area, count) in areas {
                tx.change_kept(number, area, |kept| kept.saturating_sub(count));
                tx.move_places(area, SeatState::Blocked, SeatState::Available, count);
            }
        });
        Ok(SeatOutcome::Done)
    }

    fn new_allocation(&mut self, name: &str) -> AllocationIndex {
        let allocations = Arc::make_mut(&mut self.sale.promos.allocations);
        let number = AllocationIndex(allocations.len() as u16);
        let new = Allocation { name: name.into(), areas: Vec::new() };
        self.digest.add(hash_allocation(self.sale.id, number, &new));
        allocations.push(new);
        number
    }

    /// Free places of an area that are kept for an allocation.
    pub(crate) fn kept(&self, number: AllocationIndex, area: AreaIndex) -> u32 {
        let areas = self
            .sale
            .promos
            .allocations
            .get(usize::from(number.0))
            .map(|known| &*known.areas)
            .unwrap_or_default();
        areas.iter().find(|(known, _)| *known == area).map_or(0, |&(_, kept)| kept)
    }

    fn change_kept(
        &mut self,
        number: AllocationIndex,
        area: AreaIndex,
        change: impl FnOnce(u32) -> u32,
    ) {
        let event = self.sale.id;
        let kept = change(self.kept(number, area));
        let Some(allocation) =
            Arc::make_mut(&mut self.sale.promos.allocations).get_mut(usize::from(number.0))
        else {
            return;
        };
        self.digest.remove(hash_allocation(event, number, allocation));
        allocation.areas.retain(|(known, _)| *known != area);
        if kept > 0 {
            allocation.areas.push((area, kept));
            allocation.areas.sort_unstable();
        }
        self.digest.add(hash_allocation(event, number, allocation));
    }

    /// Checks that everything chosen belongs to the allocation that a promo code opens.
    pub(crate) fn check_in_allocation(
        &self,
        number: AllocationIndex,
        seats: &[SeatIndex],
        areas: &AreaPlaces,
    ) -> Result<(), Rejection> {
        let seats = seats.iter().all(|seat| self.sale.promos.members.get(&seat.0) == Some(&number));
        let areas = areas.iter().all(|&(area, _)| self.kept(number, area) > 0);
        if seats && areas { Ok(()) } else { Err(refused(PromoReason::NotForTheseSeats)) }
    }

    /// A set in which only the free seats of an allocation are free.
    pub(crate) fn board_of(&self, number: AllocationIndex) -> FreeSeats {
        FreeSeats::of(&self.sale.seating, |seat| {
            self.sale.cells.get(seat.0 as usize) == Some(kept_for(number))
        })
    }

    /// Takes places from those on sale or from those kept for an allocation.
    pub(crate) fn take_places(
        &mut self,
        area: AreaIndex,
        to: SeatState,
        count: u32,
        of: Option<AllocationIndex>,
    ) {
        let Some(number) = of else {
            return self.move_places(area, SeatState::Available, to, count);
        };
        self.change_kept(number, area, |kept| kept.saturating_sub(count));
        self.move_places(area, SeatState::Blocked, to, count);
    }

    /// Frees places. They go on sale, or back to their allocation.
    pub(crate) fn free_places(
        &mut self,
        area: AreaIndex,
        from: SeatState,
        count: u32,
        of: Option<AllocationIndex>,
    ) {
        let Some(number) = of else {
            return self.move_places(area, from, SeatState::Available, count);
        };
        self.change_kept(number, area, |kept| kept.saturating_add(count));
        self.move_places(area, from, SeatState::Blocked, count);
    }

    /// Frees seats. They go on sale, unless they are blocked or belong to an allocation now.
    pub(crate) fn free_seats(&mut self, seats: Vec<SeatIndex>) {
        let (on_sale, kept): (Vec<_>, Vec<_>) =
            seats.into_iter().partition(|&seat| self.sale.free_cell(seat) == Cell::FREE);
        self.set_seats(on_sale, Cell::FREE);
        self.move_seats(kept, SeatState::Blocked, |sale, seat| sale.free_cell(seat));
    }

    /// Frees everything that a hold lists.
    pub(crate) fn free_items(
        &mut self,
        items: &[Item],
        from: SeatState,
        of: Option<AllocationIndex>,
    ) {
        self.free_seats(items.iter().filter_map(|item| item.place.seat()).collect());
        for item in items {
            if let TicketPlace::Area(area) = item.place {
                self.free_places(area, from, item.count, of);
            }
        }
    }
}
