//! Snapshots of an event group. They contain only records. Reading one recomputes the states of the
//! seats, the counters and the indexes. The digest at the end verifies the result.

mod archive;
mod bundles;
mod prices;
mod promos;
mod queue;
mod scans;

use alloc::sync::Arc;
use alloc::vec::Vec;

pub use archive::{ArchiveCodec, EncodedEvent};

use super::SeatLedger;
use super::archive::stubs;
use super::booking::reservations::Reservation;
use super::booking::sale_round::SaleRound;
use super::booking::waitlist::{ListedPlace, WaitlistEntry};
use super::bundles::loans::Loan;
use super::event::EventSale;
use super::records::{AreaCell, Cell, Hold};
use super::schedule::Schedule;
use crate::codec::{CodecError, read_record};
use crate::command::SaleTerms;
use crate::cow::CowMap;
use crate::digest::Digest;
use crate::ids::{EventId, PersonId, PlanHash, UserId};
use crate::machine::{Machine, Violation};
use crate::model::orders::{Order, TicketPlace};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::outbox::Cursor;
use crate::snapshot::{BLOB, FrameReader, FrameWriter, Header, REMEMBERED};
use crate::states::{HoldState, SaleState, SeatState};
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

const MACHINE: &str = "seats";
const EVENT: u8 = 16;
const OFF_SALE: u8 = 17;
const HOLD: u8 = 18;
const ORDER: u8 = 19;
const TARGET: u8 = 20;
const DELIVERY: u8 = 21;
const RESTORE: u8 = 22;
const WAITLIST: u8 = 73;
const LISTED_PLACE: u8 = 74;
const PERSON: u8 = 75;
const RESERVATION: u8 = 76;
const MEMBER: u8 = 77;
const LOAN: u8 = 79;
const RENEWED: u8 = 78;
const OLD_KEY: u8 = 84;
const IMPORT_CHOICE: u8 = 85;
const AUDIT_ROOT: u8 = 60;
const AUDIT_ENTRY: u8 = 61;

/// Most seats in one record of seats off sale.
const OFF_SALE_CHUNK: usize = 8192;

impl SeatLedger {
    pub(super) fn write(&self, sink: &mut dyn FnMut(&[u8])) {
        let header = Header {
            machine: MACHINE,
            now: self.now,
            request_limit: self.requests.limit(),
            level: self.feature_level,
        };
        let mut writer = FrameWriter::new(sink, &header);
        self.requests.write_snapshot(&mut writer);
        self.restored_at.iter().for_each(|at| writer.record(RESTORE, at));
        self.blobs.write_snapshot(&mut writer);
        for sale in self.events.values() {
            write_event(sale, Some(sale.places_digest().digest()), &mut writer);
        }
        self.stubs.write_snapshot(&mut writer);
        for Cursor { target, acknowledged, .. } in self.outbox.cursors() {
            writer.record(TARGET, &(target, acknowledged));
            for (_, record) in self.outbox.records(target) {
                writer.record(DELIVERY, record);
            }
        }
        self.audit.write_snapshot(&mut writer, AUDIT_ROOT, AUDIT_ENTRY);
        writer.finish(self.digest());
    }

    pub(super) fn read(
        frames: &mut dyn Iterator<Item = Vec<u8>>,
    ) -> Result<(Self, Vec<Violation>), CodecError> {
        let (mut reader, header) = FrameReader::new(frames, MACHINE)?;
        let mut ledger = Self { now: header.now, feature_level: header.level, ..Self::default() };
        ledger.requests.set_limit(header.request_limit);
        let mut open: Option<EventSale> = None;
        let mut target = None;
        let mut places = Vec::new();
        while let Some((kind, bytes)) = reader.next_record()? {
            match kind {
                REMEMBERED => ledger.requests.read_record(bytes)?,
                RESTORE => ledger.restored_at = Some(read_record(bytes)?),
                BLOB => ledger.blobs.read_record(bytes)?,
                EVENT => {
                    ledger.close(open.take())?;
                    let record: EventRecord = read_record(bytes)?;
                    places.extend(record.places.map(|digest| (record.event, digest)));
                    open = Some(read_event(&ledger, record)?);
                }
                stubs::STUB..=stubs::FENCES => ledger.stubs.read_record(kind, bytes)?,
                TARGET => {
                    let (number, acknowledged): (u32, u64) = read_record(bytes)?;
                    ledger.outbox.restore(number, acknowledged);
                    target = Some(number);
                }
                DELIVERY => {
                    let target =
                        target.ok_or_else(|| CodecError::broken("a delivery without a target"))?;
                    ledger.outbox.push(target, read_record(bytes)?);
                }
                AUDIT_ROOT => ledger.audit.read_root(bytes)?,
                AUDIT_ENTRY => ledger.audit.read_entry(bytes)?,
                _ => read_part(open.as_mut(), kind, bytes)?,
            }
        }
        ledger.close(open.take())?;
        ledger.digest = ledger.recount_digest();
        ledger.schedule = Some(Schedule::of(&ledger.events));

        places.retain(|(event, written)| {
            ledger.events.get(event).is_some_and(|sale| sale.places_digest().digest() != *written)
        });
        let what = "the states of its seats did not match its holds and tickets";
        let of_event = |(event, _)| Violation { event: Some(event), what: what.into() };
        let mut violations: Vec<Violation> = places.into_iter().map(of_event).collect();
        if reader.finish()? != ledger.digest() && violations.is_empty() {
            violations.push(Violation::of_digest());
        }
        Ok((ledger, violations))
    }

    /// Stores an event whose records have been read.
    fn close(&mut self, sale: Option<EventSale>) -> Result<(), CodecError> {
        let Some(sale) = sale.map(finish_event).transpose()? else { return Ok(()) };
        if self.events.insert(sale.id, Arc::new(sale)).is_some() {
            return Err(CodecError::broken("a duplicate event"));
        }
        Ok(())
    }
}

/// Reads one of the records that follow the first record of an event.
fn read_part(open: Option<&mut EventSale>, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
    let sale = open.ok_or_else(|| CodecError::broken("a record before its event"));
    match kind {
        OFF_SALE => read_off_sale(sale?, &read_record(bytes)?),
        HOLD => read_hold(sale?, read_record(bytes)?),
        ORDER => read_order(sale?, read_record(bytes)?),
        prices::LEVELS..=prices::CHANGES => prices::read(sale?, kind, bytes),
        promos::ALLOCATIONS..=promos::CODES => promos::read(sale?, kind, bytes),
        queue::QUEUE..=queue::BYPASSES => queue::read(sale?, kind, bytes),
        bundles::BOOK..=bundles::LOG_ENTRY => bundles::read(sale?, kind, bytes),
        WAITLIST => read_waiting(sale?, read_record(bytes)?),
        LISTED_PLACE => read_listed_place(sale?, read_record(bytes)?),
        RESERVATION => read_reservation(sale?, read_record(bytes)?),
        RENEWED => {
            sale?.renewed.insert(read_record(bytes)?);
            Ok(())
        }
        OLD_KEY => {
            sale?.old_system_mut().keys.insert(read_record(bytes)?);
            Ok(())
        }
        IMPORT_CHOICE => {
            sale?.old_system_mut().choices.insert(read_record(bytes)?);
            Ok(())
        }
        LOAN => read_loan(sale?, read_record(bytes)?),
        PERSON => read_person(&mut sale?.persons.of, read_record(bytes)?),
        MEMBER => read_person(&mut sale?.members.of, read_record(bytes)?),
        scans::GATES..=scans::SCANS => scans::read(&mut sale?.book, kind, bytes),
        _ => Err(CodecError::unknown("a kind of snapshot record")),
    }
}

/// Derives the counters and indexes of an event whose records have been read.
fn finish_event(mut sale: EventSale) -> Result<EventSale, CodecError> {
    promos::keep(&mut sale);
    prices::check(&sale)?;
    sale.derive();
    sale.derive_promos();
    sale.derive_prices();
    sale.derive_cards();
    sale.persons.totals = sale.persons.derived_totals(&sale);
    sale.members.totals = sale.members.derived_totals(&sale);
    sale.holding = sale.holding_in_queue();
    Ok(sale)
}

/// The first record of an event.
#[derive(Encode, Decode, CborLen)]
struct EventRecord {
    #[n(0)]
    event: EventId,
    #[n(1)]
    plan: PlanHash,
    #[n(2)]
    terms: SaleTerms,
    #[n(3)]
    state: SaleState,
    #[n(4)]
    receipts: u64,
    /// The capacity and the blocked places of each area.
    #[n(5)]
    areas: Vec<(u32, u32)>,
    #[n(6)]
    round: SaleRound,
    /// The end of the sale, if the event has had a waiting list.
    #[n(7)]
    sales_end: Option<Timestamp>,
    /// [`EventSale::places_digest`]. It tells which event is at fault if the group's digest does
    /// not match. Archive files have none.
    #[n(8)]
    places: Option<Digest>,
}

/// Seats that staff took off sale. A later hold, order or reservation may claim a blocked one.
#[derive(Default, Encode, Decode, CborLen)]
struct OffSale {
    #[n(0)]
    blocked: Vec<SeatIndex>,
    #[n(1)]
    killed: Vec<SeatIndex>,
}

fn write_event(sale: &EventSale, places: Option<Digest>, writer: &mut FrameWriter<'_>) {
    let event = EventRecord {
        event: sale.id,
        plan: sale.plan_hash,
        terms: (*sale.terms).clone(),
        state: sale.head.state,
        receipts: sale.head.receipts,
        areas: sale.areas.iter().map(|area| (area.capacity, area.blocked)).collect(),
        round: sale.round,
        sales_end: sale.waitlist.sales_end,
        places,
    };
    writer.record(EVENT, &event);
    let mut off = OffSale::default();
    for (seat, cell) in (0_u32..).map(SeatIndex).zip(sale.cells.iter()) {
        match cell.state {
            _ if sale.blocked.contains(seat) => off.blocked.push(seat),
            SeatState::Killed => off.killed.push(seat),
            _ => continue,
        }
        if off.blocked.len() + off.killed.len() == OFF_SALE_CHUNK {
            writer.record(OFF_SALE, &core::mem::take(&mut off));
        }
    }
    if !off.blocked.is_empty() || !off.killed.is_empty() {
        writer.record(OFF_SALE, &off);
    }
    sale.loans().for_each(|loan| writer.record(LOAN, loan));
    promos::write(&sale.promos, writer);
    prices::write(&sale.prices, writer);
    sale.holds.sorted().into_iter().for_each(|(_, hold)| writer.record(HOLD, hold));
    sale.orders.sorted().into_iter().for_each(|(_, order)| writer.record(ORDER, order));
    sale.reservations().for_each(|reservation| writer.record(RESERVATION, reservation));
    sale.bundle_book.iter().for_each(|book| bundles::write(book, writer));
    sale.renewed.iter().for_each(|ticket| writer.record(RENEWED, &ticket));
    sale.old_keys().for_each(|key| writer.record(OLD_KEY, &key));
    sale.import_choices().for_each(|choice| writer.record(IMPORT_CHOICE, choice));
    scans::write(&sale.book, writer);
    sale.queue().into_iter().for_each(|queue| queue::write(queue, writer));
    sale.waitlist.buyers.sorted().into_iter().for_each(|(_, entry)| writer.record(WAITLIST, entry));
    sale.waitlist
        .places
        .sorted()
        .into_iter()
        .for_each(|(_, place)| writer.record(LISTED_PLACE, place));
    sale.persons.of.sorted().into_iter().for_each(|person| writer.record(PERSON, &person));
    sale.members.of.sorted().into_iter().for_each(|member| writer.record(MEMBER, &member));
}

fn read_event(ledger: &SeatLedger, record: EventRecord) -> Result<EventSale, CodecError> {
    let sale = ledger.new_sale(record.event, record.plan, &record.terms);
    let mut sale =
        sale.map_err(|_mismatch| CodecError::broken("an event that does not match its plan"))?;
    sale.head.state = record.state;
    sale.head.receipts = record.receipts;
    sale.round = record.round;
    sale.waitlist.sales_end = record.sales_end;
    sale.prices = super::booking::prices::PriceBook::default();
    if record.areas.len() != sale.areas.len() {
        return Err(CodecError::broken("a wrong number of areas"));
    }

    for (area, (capacity, count)) in (0_u16..).zip(record.areas) {
        sale.areas[usize::from(area)] =
            AreaCell { capacity, available: capacity, ..AreaCell::default() };
        take_places(&mut sale, AreaIndex(area), SeatState::Blocked, count)?;
    }
    Ok(sale)
}

fn read_off_sale(sale: &mut EventSale, off: &OffSale) -> Result<(), CodecError> {
    off.blocked.iter().for_each(|&seat| _ = sale.blocked.insert(seat));
    let mut take = |seats: &[SeatIndex], state| {
        seats.iter().try_for_each(|seat| take_seat(sale, *seat, Cell::new(state, 0)))
    };
    take(&off.blocked, SeatState::Blocked)?;
    take(&off.killed, SeatState::Killed)
}

/// The last claim of a seat wins. The digest or the invariants reveal an earlier one, as they do
/// an area that is oversold.
fn take_seat(sale: &mut EventSale, seat: SeatIndex, cell: Cell) -> Result<(), CodecError> {
    match sale.cells.set(seat.0 as usize, cell) {
        Some(_) => Ok(()),
        None => Err(CodecError::broken("a seat that is not in the plan")),
    }
}

fn take_places(
    sale: &mut EventSale,
    area: AreaIndex,
    state: SeatState,
    count: u32,
) -> Result<(), CodecError> {
    let cell = sale
        .areas
        .get_mut(usize::from(area.0))
        .ok_or_else(|| CodecError::broken("an area that is not in the plan"))?;
    cell.available = cell.available.saturating_sub(count);
    let taken = cell.of(state);
    *taken = taken.saturating_add(count);
    Ok(())
}

fn read_hold(sale: &mut EventSale, hold: Hold) -> Result<(), CodecError> {
    let state = match hold.state {
        HoldState::Active => Some(SeatState::Held),
        HoldState::Paying => Some(SeatState::Pinned),
        _ => None,
    };
    if let Some(state) = state {
        for item in hold.items.as_slice() {
            match item.place {
                TicketPlace::Seat(seat) => take_seat(sale, seat, Cell::new(state, hold.id.0))?,
                TicketPlace::Area(area) => take_places(sale, area, state, item.count)?,
            }
        }
        let count = sale.users.get_or_insert_with(hold.user, Default::default);
        sale.users_holding += u32::from(count.held == 0);
        count.held = count.held.saturating_add(hold.items.count());
        sale.count_origin(hold.origin, hold.items.count().into());
    }
    if hold.is_lapsed() {
        sale.users.get_or_insert_with(hold.user, Default::default).lapses.add(hold.ended_at);
    }
    match sale.holds.insert(hold.id, hold) {
        None => Ok(()),
        Some(_) => Err(CodecError::broken("a duplicate hold")),
    }
}

/// The holds have been read, and have taken the seats that are being sold.
fn read_reservation(sale: &mut EventSale, reservation: Reservation) -> Result<(), CodecError> {
    reservation.seats().try_for_each(|seat| {
        if sale.is_reserved(seat) { Ok(()) } else { take_seat(sale, seat, Cell::RESERVED) }
    })?;
    sale.insert_reservation(reservation)
        .map_or(Ok(()), |_| Err(CodecError::broken("a duplicate reservation")))
}

/// The orders follow, and take the seats that are sold.
fn read_loan(sale: &mut EventSale, loan: Loan) -> Result<(), CodecError> {
    if !loan.is_ended {
        loan.places.seats.iter().try_for_each(|&seat| take_seat(sale, seat, Cell::LENT))?;
    }
    match sale.loans.0.insert(loan.bundle, loan) {
        None => Ok(()),
        Some(_) => Err(CodecError::broken("a duplicate loan")),
    }
}

fn read_waiting(sale: &mut EventSale, entry: WaitlistEntry) -> Result<(), CodecError> {
    match sale.waitlist.set(entry.waiting.user, Some(entry)) {
        None => Ok(()),
        Some(_) => Err(CodecError::broken("a duplicate buyer in a waiting list")),
    }
}

fn read_listed_place(sale: &mut EventSale, place: ListedPlace) -> Result<(), CodecError> {
    match sale.waitlist.places.insert(place.position, place) {
        None => Ok(()),
        Some(_) => Err(CodecError::broken("a duplicate place in a waiting list")),
    }
}

fn read_person(
    persons: &mut CowMap<UserId, PersonId>,
    (user, person): (UserId, PersonId),
) -> Result<(), CodecError> {
    match persons.insert(user, person) {
        None => Ok(()),
        Some(_) => Err(CodecError::broken("an account of two people")),
    }
}

fn read_order(sale: &mut EventSale, order: Order) -> Result<(), CodecError> {
    for (id, ticket) in order.tickets().filter(|(_, ticket)| !ticket.void) {
        match ticket.place {
            TicketPlace::Seat(seat) => take_seat(sale, seat, Cell::new(SeatState::Sold, id.0))?,
            TicketPlace::Area(area) => take_places(sale, area, SeatState::Sold, 1)?,
        }
        if order.is_sold_here() {
            let count = sale.users.get_or_insert_with(order.user, Default::default);
            count.owned = count.owned.saturating_add(1);
        }
    }
    match sale.orders.insert(order.id, order) {
        None => Ok(()),
        Some(_) => Err(CodecError::broken("a duplicate order")),
    }
}
