//! Adds imported orders.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use crate::ids::{HoldId, OrderId, TicketId, UserId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::model::orders::{
    CodeHash, Import, ImportObstacle, InPerson, ListedOrder, ListedTicket, OldTicket, Order,
    Tender, Ticket, TicketPlace,
};
use crate::model::plan::SeatIndex;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::states::{OrderState, SeatState};

/// The places of the tickets that were added, or the position that has stopped its order.
type Added = Result<Vec<TicketPlace>, (u32, ImportObstacle)>;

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
            let is_taken = |code| !codes.insert(code) || self.owner_of_code(code).is_some();
            if row.codes.iter().copied().any(is_taken) {
                return Err((row.position, ImportObstacle::CodeTaken));
            }
        }
        Ok(rows.iter().map(|row| row.place).collect())
    }
}

impl Transaction<'_> {
    /// Adds all new tickets of an order, or none.
    pub(super) fn add_tickets(
        &mut self,
        listed: &ListedOrder,
        staff: UserId,
        ids: &mut impl Iterator<Item = OrderId>,
    ) -> Result<Added, Rejection> {
        let rows = Vec::from_iter(self.sale.new_tickets(listed));
        let added = self.sale.check_new_tickets(&rows);
        if added.is_ok() {
            self.add_rows(&listed.number, rows, staff, ids)?;
        }
        Ok(added)
    }

    /// Each buyer gets an order of their own. The places must have room.
    pub(super) fn add_rows(
        &mut self,
        number: &str,
        mut rows: Vec<&ListedTicket>,
        staff: UserId,
        ids: &mut impl Iterator<Item = OrderId>,
    ) -> Result<(), Rejection> {
        rows.sort_by_key(|row| (row.buyer, row.position));
        let of_buyers = rows.chunk_by(|left, right| left.buyer == right.buyer);
        for rows in of_buyers.flat_map(|rows| rows.chunks(ORDER_TICKETS_MAX as usize)) {
            let id = ids.find(|id| !self.sale.orders.contains(id)).expect("ids never end");
            self.add_imported(id, number, rows, staff)?;
        }
        Ok(())
    }

    fn add_imported(
        &mut self,
        id: OrderId,
        number: &str,
        rows: &[&ListedTicket],
        staff: UserId,
    ) -> Result<(), Rejection> {
        for (ordinal, row) in (0..).zip(rows) {
            let ticket = TicketId::of_order(id, ordinal);
            self.occupy_imported(row.place, ticket);
            self.take_codes(&row.codes, ticket);
            row.shared_code.inspect(|code| self.take_shared_entry(*code, ticket));
        }
        let receipt = self.next_receipt();
        let ticket = |row: &&ListedTicket| Ticket {
            place: row.place,
            level: self.sale.level_of(row.place),
            price: row.paid(),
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
            shared_code: row.shared_code,
            is_unpaid: row.is_unpaid.filter(|is_unpaid| *is_unpaid),
            has_entered: None,
        };
        let import = Import { number: number.into(), tickets: rows.iter().map(old).collect() };
        self.add_order(Order {
            total: rows.iter().map(|row| row.paid()).sum(),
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

    /// Gives `heir` the entry of a ticket that shared its code until an import voided it, so that
    /// the code does not admit more often.
    fn take_shared_entry(&mut self, code: CodeHash, heir: TicketId) {
        let is_dropped = |id| self.sale.old_ticket(id).is_some_and(|old| old.is_dropped);
        let mut sharers = self.sale.sharers_of(code).iter().copied();
        if let Some(used) = sharers.find(|&id| self.sale.entries(id) > 0 && is_dropped(id)) {
            self.move_entry(used, heir);
        }
    }

    pub(super) fn occupy_imported(&mut self, place: TicketPlace, ticket: TicketId) {
        match place {
            TicketPlace::Seat(seat) => {
                self.set_seats(vec![seat], Cell::new(SeatState::Sold, ticket.0));
            }
            TicketPlace::Area(area) => self.take_places(area, SeatState::Sold, 1, None),
        }
    }
}
