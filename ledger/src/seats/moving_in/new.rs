//! Adds imported orders, and reserves the places of orders that are not paid yet.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use crate::ids::{HoldId, OrderId, TicketId, UserId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::model::orders::{
    Import, ImportObstacle, ImportResult, InPerson, ListedOrder, ListedTicket, OldTicket, Order,
    Tender, Ticket, TicketPlace,
};
use crate::model::plan::SeatIndex;
use crate::outcome::Rejection;
use crate::seats::Reservation;
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::states::{OrderState, SeatState};

/// The number of tickets that were added, or the position that has stopped its order.
type Added = Result<u32, (u32, ImportObstacle)>;

/// The counter can sell a blocked seat, and so can an import.
fn is_importable(cell: Cell) -> bool {
    cell == Cell::FREE || cell == Cell::BLOCKED
}

impl EventSale {
    /// How many more imported tickets a seat or an area takes.
    pub(super) fn room_for_import(&self, place: TicketPlace) -> u32 {
        match place {
            TicketPlace::Seat(seat) => {
                self.cells.get(seat.0 as usize).is_some_and(is_importable).into()
            }
            TicketPlace::Area(area) => {
                self.areas.get(usize::from(area.0)).map_or(0, |cell| cell.available)
            }
        }
    }

    /// Whether an import can take a seat once its ticket has left it.
    pub(super) fn stays_importable(&self, seat: SeatIndex) -> bool {
        is_importable(self.free_cell(seat))
    }

    fn check_new_tickets(&self, rows: &[&ListedTicket]) -> Added {
        let mut wanted = BTreeMap::<TicketPlace, u32>::new();
        let mut codes = BTreeSet::new();
        for row in rows {
            let count = wanted.entry(row.place).or_default();
            *count += 1;
            if *count > self.room_for_import(row.place) {
                return Err((row.position, ImportObstacle::PlaceTaken));
            }
            if row.codes.iter().any(|code| !codes.insert(code) || self.is_code_taken(*code, None)) {
                return Err((row.position, ImportObstacle::CodeTaken));
            }
        }
        Ok(rows.len() as u32)
    }
}

impl Transaction<'_> {
    /// Adds all new tickets of an order, or none. Each buyer gets an order of their own.
    pub(super) fn add_tickets(
        &mut self,
        listed: &ListedOrder,
        staff: UserId,
        ids: &mut impl Iterator<Item = OrderId>,
    ) -> Result<Added, Rejection> {
        let mut rows = Vec::from_iter(self.sale.new_tickets(listed));
        let added = self.sale.check_new_tickets(&rows);
        if added.is_ok() {
            rows.sort_by_key(|row| (row.buyer, row.position));
            let of_buyers = rows.chunk_by(|left, right| left.buyer == right.buyer);
            let orders = of_buyers.flat_map(|rows| rows.chunks(ORDER_TICKETS_MAX as usize));
            for (rows, id) in orders.zip(ids) {
                self.add_imported(id, &listed.number, rows, staff)?;
            }
        }
        Ok(added)
    }

    fn add_imported(
        &mut self,
        id: OrderId,
        number: &str,
        rows: &[&ListedTicket],
        staff: UserId,
    ) -> Result<(), Rejection> {
        for (ordinal, row) in (0..).zip(rows) {
            self.occupy_imported(row.place, TicketId::of_order(id, ordinal));
            self.free_codes(&row.codes);
        }
        let receipt = self.next_receipt();
        let ticket = |row: &&ListedTicket| Ticket {
            place: row.place,
            level: self.sale.level_of(row.place),
            price: row.price,
            epoch: 1,
            void: false,
            ticket_type: row.ticket_type,
        };
        let old = |row: &&ListedTicket| OldTicket {
            position: row.position,
            place: row.place,
            codes: row.codes.clone(),
            epoch: 1,
            is_dropped: false,
        };
        let import = Import { number: number.into(), tickets: rows.iter().map(old).collect() };
        self.add_order(Order {
            total: rows.iter().map(|row| row.price).sum(),
            state: OrderState::Confirmed,
            receipt,
            revision: 1,
            confirmed_at: self.now.at,
            tickets: rows.iter().map(ticket).collect(),
            in_person: Some(Arc::new(InPerson { seller: staff, tender: Tender::Imported })),
            import: Some(Arc::new(import)),
            ..Order::new(id, HoldId(id.0), rows[0].buyer)
        });
        self.deliver_sale(id).map(drop)
    }

    pub(super) fn occupy_imported(&mut self, place: TicketPlace, ticket: TicketId) {
        match place {
            TicketPlace::Seat(seat) => {
                self.set_seats(vec![seat], Cell::new(SeatState::Sold, ticket.0));
            }
            TicketPlace::Area(area) => self.take_places(area, SeatState::Sold, 1, None),
        }
    }

    /// Frees what is reserved for an order if its pending places are others now, unless somebody is
    /// buying it here. Returns the number of places that the order no longer has.
    pub(super) fn release_pending(&mut self, order: &ListedOrder) -> u32 {
        let id = HoldId::of_pending(self.sale.id, &order.number);
        let reservation = self.sale.reservation(id).filter(|one| one.hold.is_none());
        let Some(old) = reservation.filter(|one| one.places != order.pending) else { return 0 };
        let kept = order.pending.len() + self.sale.new_tickets(order).count();
        let released = old.places.len().saturating_sub(kept);
        self.release_reservation(id);
        released as u32
    }

    /// Reserves those places of a pending order that are free, under its number.
    pub(super) fn reserve_pending(
        &mut self,
        index: u32,
        order: &ListedOrder,
        result: &mut ImportResult,
    ) {
        let id = HoldId::of_pending(self.sale.id, &order.number);
        if order.pending.is_empty() || self.sale.reservations.contains(&id) {
            return;
        }
        let mut places = Vec::new();
        for &place in &order.pending {
            match place {
                _ if self.sale.room_for_import(place) == 0 => continue,
                TicketPlace::Seat(seat) => self.set_seats(vec![seat], Cell::RESERVED),
                TicketPlace::Area(area) => self.take_places(area, SeatState::Blocked, 1, None),
            }
            places.push(place);
        }

        result.reserved += places.len() as u32;
        if places.len() < order.pending.len() {
            result.obstacles.push((index, 0, ImportObstacle::PendingTaken));
        }
        if !places.is_empty() {
            self.add_reservation(Reservation {
                id,
                name: order.number.clone(),
                note: String::new(),
                places,
                hold: None,
                buyer: None,
                expires_at: None,
            });
        }
    }
}
