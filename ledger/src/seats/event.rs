//! The sale of one event: its records, and queries on them.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::booking::free_seats::FreeSeats;
use super::booking::persons::{MEMBER, PERSON, Persons};
use super::booking::prices::PriceBook;
use super::booking::promos::PromoBook;
use super::booking::reservations::Reservation;
use super::booking::sale_round::SaleRound;
use super::booking::seating_index::SeatingIndex;
use super::booking::waitlist::Waitlist;
use super::bundles::loans::Loans;
use super::bundles::state::BundleBook;
use super::hashes;
use super::moving_in::index::{ImportIndex, OldSystem};
use super::payments::sums::Sums;
use super::queue::Queue;
use super::records::{AreaCell, Counts, Hold, UserCount};
use super::seat_records::Cells;
use super::tickets::TicketBook;
use crate::command::{Delivery, OrderRecord, SaleSummary, SaleTerms};
use crate::cow::{CowMap, CowSet};
use crate::ids::{EventId, HoldId, OrderId, PlanHash, TicketId, UserId};
use crate::model::orders::{Order, Ticket, TicketPlace, order_of};
use crate::model::plan::{AreaIndex, LevelIndex, Plan, PlanIndex, SeatIndex};
use crate::model::tickets::TicketRecord;
use crate::outcome::{HoldInfo, Rejection};
use crate::states::{SaleState, SeatState};
use crate::time::{Now, Timestamp};

/// The sale of one event. A clone shares all chunks of its records.
#[derive(Clone, Debug)]
pub struct EventSale {
    pub(crate) id: EventId,
    pub(crate) plan_hash: PlanHash,
    pub(crate) plan: Arc<PlanIndex>,
    pub(crate) seating: Arc<SeatingIndex>,
    pub(crate) terms: Arc<SaleTerms>,
    pub(crate) head: Head,
    pub(crate) round: SaleRound,
    pub(crate) cells: Cells,
    /// The seats that the organiser has blocked, also while the box office has given them out.
    pub(crate) blocked: CowSet<SeatIndex>,
    pub(crate) areas: Vec<AreaCell>,
    pub(crate) holds: CowMap<HoldId, Hold>,
    pub(crate) orders: CowMap<OrderId, Order>,
    pub(crate) users: CowMap<UserId, UserCount>,
    pub(crate) book: TicketBook,
    pub(crate) promos: PromoBook,
    pub(crate) prices: PriceBook,
    pub(crate) queue: Option<Arc<Queue>>,
    pub(crate) waitlist: Waitlist,
    pub(crate) persons: Persons<PERSON>,
    /// Those who used a personal code.
    pub(crate) members: Persons<MEMBER>,
    pub(crate) reservations: CowMap<HoldId, Reservation>,
    /// The tickets of earlier bundles whose places this one has reserved.
    pub(crate) renewed: CowSet<TicketId>,
    pub(crate) old_system: Option<Arc<OldSystem>>,
    pub(crate) loans: Loans,
    /// Set if the event is a bundle.
    pub(crate) bundle_book: Option<Box<BundleBook>>,
    // Everything below is derived from the fields above, and not part of snapshots.
    pub(crate) board: FreeSeats,
    /// The [`Reservation::expiry`] of each reservation that has one.
    pub(crate) expiries: CowSet<(Timestamp, HoldId)>,
    pub(crate) sections: Vec<Counts>,
    pub(crate) totals: Counts,
    /// Seats and places by price level.
    pub(crate) levels: Vec<Counts>,
    /// Tickets whose epoch was raised, so that their older codes are invalid.
    pub(crate) dead: CowSet<TicketId>,
    /// Unpaid seats and places by the address and by the network of their holds.
    pub(crate) origins: CowMap<u64, u32>,
    /// Seats and places by the payment card that pays or paid for them.
    pub(crate) cards: CowMap<u64, u32>,
    /// The number of users who hold seats or places.
    pub(crate) users_holding: u32,
    /// Those users, if the event has a queue.
    pub(crate) holding: CowSet<UserId>,
    pub(crate) sums: Sums,
    pub(crate) imports: ImportIndex,
    /// The start of each day in UTC on which its orders have movements.
    pub(crate) movement_days: BTreeSet<Timestamp>,
}

/// The fields of an event that change during its sale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Head {
    /// Hash of plan and terms.
    pub(crate) terms_hash: u128,
    pub(crate) state: SaleState,
    /// The last receipt number issued; the first is 1.
    pub(crate) receipts: u64,
}

/// An order with the ids of its tickets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderView {
    pub order: Order,
    pub tickets: Vec<TicketId>,
}

impl EventSale {
    /// A new sale with all seats and places free. The terms must fit the plan.
    pub(crate) fn new(
        id: EventId,
        plan_hash: PlanHash,
        plan: Arc<PlanIndex>,
        seating: Arc<SeatingIndex>,
        terms: SaleTerms,
    ) -> Self {
        let areas = (0..seating.area_count()).map(|area| seating.area_capacity(AreaIndex(area)));
        let mut sale = Self {
            id,
            plan_hash,
            round: SaleRound::default(),
            cells: Cells::free(seating.seat_count() as usize),
            blocked: CowSet::new(),
            areas: areas
                .map(|available| AreaCell { capacity: available, available, ..AreaCell::default() })
                .collect(),
            holds: CowMap::new(),
            orders: CowMap::new(),
            users: CowMap::new(),
            book: TicketBook::default(),
            promos: PromoBook::default(),
            prices: PriceBook::new(&terms),
            queue: None,
            waitlist: Waitlist::default(),
            persons: Persons::default(),
            members: Persons::default(),
            reservations: CowMap::new(),
            renewed: CowSet::new(),
            old_system: None,
            loans: Loans::default(),
            bundle_book: terms.bundle.as_deref().map(|terms| Box::new(BundleBook::new(terms))),
            board: FreeSeats::taken(&seating),
            expiries: CowSet::new(),
            sections: Vec::new(),
            totals: Counts::default(),
            levels: Vec::new(),
            dead: CowSet::new(),
            origins: CowMap::new(),
            cards: CowMap::new(),
            users_holding: 0,
            holding: CowSet::new(),
            sums: Sums::default(),
            imports: ImportIndex::default(),
            movement_days: BTreeSet::new(),
            head: Head {
                terms_hash: hashes::terms(id, plan_hash, &terms),
                state: SaleState::Published,
                receipts: 0,
            },
            terms: Arc::new(terms),
            plan,
            seating,
        };
        sale.derive();
        sale.derive_prices();
        sale
    }

    pub fn id(&self) -> EventId {
        self.id
    }

    pub fn plan(&self) -> &Arc<Plan> {
        self.plan.plan()
    }

    /// The plan's id: the hash of its content.
    pub fn plan_hash(&self) -> PlanHash {
        self.plan_hash
    }

    /// The plan with lookups of labels, rows and sections by seat.
    pub fn plan_index(&self) -> &Arc<PlanIndex> {
        &self.plan
    }

    pub fn terms(&self) -> &SaleTerms {
        &self.terms
    }

    pub fn state(&self) -> SaleState {
        self.head.state
    }

    /// Fails unless the sale is open at this time.
    pub(crate) fn check_open(&self, clock: Timestamp) -> Result<(), Rejection> {
        let state = self.head.state;
        let opens_at = self.terms.opens_at;
        let is_open =
            state == SaleState::OnSale && opens_at.is_none_or(|opens_at| opens_at <= clock);
        if !is_open {
            return Err(Rejection::SaleNotOpen { state, opens_at });
        }
        self.check_bundle_sells(clock)
    }

    /// A seat's state; `None` if the plan has no such seat.
    pub fn seat_state(&self, seat: SeatIndex) -> Option<SeatState> {
        self.cells.state(seat.0 as usize)
    }

    /// The states of all seats in plan order, 2 bits per seat and four seats per byte, from the
    /// lowest bits up: 0 free, 1 held or being paid, 2 sold, 3 not for sale.
    pub fn packed_states(&self) -> Vec<u8> {
        self.cells.packed()
    }

    /// Counters of each section, in plan order.
    pub fn section_counts(&self) -> &[Counts] {
        &self.sections
    }

    /// Counters of each area, in plan order.
    pub fn area_counts(&self) -> Vec<Counts> {
        self.areas.iter().map(AreaCell::counts).collect()
    }

    /// All zero if the plan has no such level.
    pub(crate) fn level_counts(&self, level: LevelIndex) -> Counts {
        self.levels.get(usize::from(level.0)).copied().unwrap_or_default()
    }

    /// Counters over all seats and places. Those of a bundle cover only what it has borrowed.
    pub fn totals(&self) -> Counts {
        let blocked = self.totals.blocked.saturating_sub(self.seats_outside_bundle());
        Counts { blocked, ..self.totals }
    }

    /// The lowest price at which something is free, in minor units; `None` if nothing is.
    pub fn from_price(&self) -> Option<u64> {
        self.free_levels().map(|level| self.price(level)).min()
    }

    fn free_levels(&self) -> impl Iterator<Item = LevelIndex> {
        let levels = (0_u16..).zip(&self.levels).filter(|(_, counts)| counts.available > 0);
        levels.map(|(level, _)| LevelIndex(level))
    }

    /// What the public pays for each level's next place, in minor units.
    pub fn public_prices(&self) -> Vec<u64> {
        let levels = (0..self.terms.prices.len() as u16).map(LevelIndex);
        levels.map(|level| self.public_price(level)).collect()
    }

    /// What buyers paid and did not get back, in minor units.
    pub fn revenue(&self) -> i64 {
        self.sums.takings.net()
    }

    /// The summary for the catalog.
    pub fn summary(&self) -> SaleSummary {
        SaleSummary {
            event: self.id,
            available: self.totals.available,
            from_price: self.free_levels().map(|level| self.public_price(level)).min(),
            sold: self.totals.sold,
            held: self.totals.held,
            capacity: self.totals().total(),
            seats: self.plan_index().seat_count() - self.seats_outside_bundle(),
            state: self.state(),
            opens_at: self.terms.opens_at,
            has_queue: self.active_queue().is_some(),
            prices: self.public_prices(),
            has_dynamic_pricing: self.has_dynamic_pricing(),
            presale: self.presale(),
            from_bundles: Some(self.bundle_tickets() + self.imports.valid)
                .filter(|count| *count > 0),
            lent: self.lent(),
        }
    }

    /// A hold as its owner sees it. Ended holds are kept for a day.
    pub fn hold(&self, hold: HoldId, now: Now) -> Option<HoldInfo> {
        self.holds.get(&hold).map(|hold| hold.info(&self.terms, now))
    }

    /// The hold that an order pays for; `None` once it is forgotten, even if another hold has its
    /// id by then.
    pub(crate) fn hold_of(&self, order: &Order) -> Option<&Hold> {
        self.holds.get(&order.hold).filter(|hold| hold.order == Some(order.id))
    }

    /// An order, without a copy.
    pub fn order_ref(&self, order: OrderId) -> Option<&Order> {
        self.orders.get(&order)
    }

    pub fn order(&self, order: OrderId) -> Option<OrderView> {
        let order = self.orders.get(&order)?;
        Some(OrderView {
            order: order.clone(),
            tickets: order.tickets().map(|(id, _)| id).collect(),
        })
    }

    /// A ticket's record, as it is sent to its owner's group.
    pub fn ticket(&self, ticket: TicketId) -> Option<TicketRecord> {
        let (order, ordinal) = order_of(ticket);
        let order = self.orders.get(&order)?;
        Some(self.ticket_record(order, ordinal, order.tickets.get(usize::from(ordinal))?))
    }

    /// What a user holds and owns of this event.
    pub fn user_count(&self, user: UserId) -> UserCount {
        self.users.get(&user).copied().unwrap_or_default()
    }

    pub(crate) fn head_hash(&self) -> u128 {
        hashes::head(&self.head)
    }

    pub(crate) fn price(&self, level: LevelIndex) -> u64 {
        let place = usize::from(level.0);
        match self.prices.levels.get(place) {
            Some(level) => level.now.price,
            None => self.terms.prices.get(place).copied().unwrap_or(u64::MAX),
        }
    }

    /// Updates the counters and the board after a seat changed its state.
    pub(crate) fn recount_seat(&mut self, seat: SeatIndex, from: SeatState, to: SeatState) {
        if from == to {
            return;
        }
        self.totals.shift(from, to, 1);
        let seating = &*self.seating;
        self.sections[usize::from(seating.section(seat).0)].shift(from, to, 1);
        self.levels[usize::from(seating.level(seat).0)].shift(from, to, 1);
        let was_free = from == SeatState::Available;
        let is_free = to == SeatState::Available;
        if was_free != is_free {
            self.board.set(seating, seat, is_free);
            self.waitlist.is_outdated |= is_free;
        }
    }

    /// Updates the counters after places of an area changed their state.
    pub(crate) fn recount_area(
        &mut self,
        area: AreaIndex,
        from: SeatState,
        to: SeatState,
        count: u32,
    ) {
        self.totals.shift(from, to, count);
        self.levels[usize::from(self.seating.area_level(area).0)].shift(from, to, count);
        self.waitlist.is_outdated |= to == SeatState::Available;
    }

    /// Rebuilds the invalidated tickets, the board and the counters from the records.
    pub(crate) fn derive(&mut self) {
        self.dead = CowSet::new();
        self.sums = Sums::default();
        self.imports = ImportIndex::default();
        self.loans.clear_counts();
        for (_, order) in self.orders.sorted() {
            self.loans.count_tickets(order, 1);
            self.sums.add(order);
            self.imports.add(order);
            self.movement_days.extend(order.movement_days());
            order
                .tickets()
                .filter(|(_, ticket)| ticket.epoch > 1)
                .for_each(|(id, _)| _ = self.dead.insert(id));
        }

        let seating = &*self.seating;
        let cells = &self.cells;
        let state = |seat: SeatIndex| cells.state(seat.0 as usize).unwrap_or(SeatState::Killed);
        self.board = FreeSeats::of(seating, |seat| state(seat) == SeatState::Available);
        self.sections = vec![Counts::default(); usize::from(seating.section_count())];
        self.levels = vec![Counts::default(); seating.level_count()];
        for seat in (0..seating.seat_count()).map(SeatIndex) {
            *self.sections[usize::from(seating.section(seat).0)].of(state(seat)) += 1;
            *self.levels[usize::from(seating.level(seat).0)].of(state(seat)) += 1;
        }

        for (number, cell) in self.areas.iter().enumerate() {
            let level = usize::from(seating.area_level(AreaIndex(number as u16)).0);
            self.levels[level] = self.levels[level].plus(cell.counts());
        }
        self.totals = self.levels.iter().copied().fold(Counts::default(), Counts::plus);
    }

    /// An order's record, as it is sent to the buyer's group.
    pub(crate) fn order_delivery(&self, order: &Order) -> Delivery {
        Delivery::Order(OrderRecord::new(self.id, self.terms.currency, order))
    }

    pub(crate) fn ticket_record(
        &self,
        order: &Order,
        ordinal: u16,
        ticket: &Ticket,
    ) -> TicketRecord {
        let (seat, area) = match ticket.place {
            TicketPlace::Seat(seat) => (Some(seat), None),
            TicketPlace::Area(area) => (None, Some(area)),
        };
        let (section, row, seat_name) = self.labels(ticket.place);
        let id = TicketId::of_order(order.id, ordinal);
        let holder = self.book.holders.get(&id);
        TicketRecord {
            id,
            epoch: ticket.epoch,
            user: holder.map_or(order.user, |holder| holder.user),
            event: self.id,
            order: order.id,
            seat,
            area,
            section,
            row,
            seat_name,
            level: ticket.level,
            price: ticket.price,
            currency: self.terms.currency,
            void: ticket.void,
            issued_at: order.confirmed_at,
            moved: false,
            offer: holder.and_then(|holder| holder.offer.as_deref().cloned()),
            ticket_type: ticket.ticket_type,
            bundle: order.bundle.clone(),
            all_dates: None,
        }
    }

    /// The label of a seat, or the name of an area.
    pub fn label(&self, place: TicketPlace) -> String {
        let seat = place.seat().and_then(|seat| self.plan.label(seat));
        seat.unwrap_or_else(|| self.labels(place).0)
    }

    /// The names of the section or area, the row and the seat.
    pub(crate) fn labels(&self, place: TicketPlace) -> (String, String, String) {
        match place {
            TicketPlace::Area(area) => {
                let name = self
                    .plan()
                    .areas
                    .get(usize::from(area.0))
                    .map_or_else(String::new, |area| area.name.clone());
                (name, String::new(), String::new())
            }
            TicketPlace::Seat(seat) => {
                let parts = self.plan.parts(seat);
                parts
                    .map(|parts| {
                        (
                            parts.section.name.clone(),
                            parts.row.name.clone(),
                            parts.seat.name.clone(),
                        )
                    })
                    .unwrap_or_default()
            }
        }
    }
}
