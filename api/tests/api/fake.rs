//! An in-memory backend with one venue and one event, whose seats can be held and paid. Tests can
//! make its calls fail.
//!
//! A real node in the process would need less code, but is slower. For eight tests of prices and
//! promo codes, it saved a quarter of the code. They took ten times the CPU time on a shared node
//! with three groups, and over thirty times with a node each. A real node also cannot produce every
//! failure, or an exact sequence of revisions, on demand.

mod archive;
mod backend;
pub mod backup;
mod bundles;
pub mod changes;
mod events;
mod guests;
mod house_export;
pub mod identity;
mod import;
mod inspection;
mod mail;
mod media;
mod members;
mod moving_in;
mod personal_data;
mod prices;
mod promos;
mod queue;
mod reads;
mod records;
mod scan;
mod search;
mod staff;
mod waitlist;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use boxoffice_api::backend::*;
use boxoffice_api::live::Hub;
use boxoffice_api::wire::{Named, Rfc3339, Text};
use boxoffice_ledger::command::*;
use boxoffice_ledger::ids::*;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::orders::Attempt;
use boxoffice_ledger::model::plan::*;
use boxoffice_ledger::model::pricing::Policy;
use boxoffice_ledger::model::tickets::{TicketRecord, TicketState};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::states::{AttemptState, SaleState, SeatState};
use boxoffice_ledger::time::{Millis, Timestamp};
use parking_lot::Mutex;

/// The group of all objects.
pub const GROUP: u32 = 3;
/// When all holds expire.
pub const EXPIRES: Timestamp = Timestamp(1_790_000_480_000_000);

/// The event's sale round.
pub const ROUND: SaleRound = SaleRound { incarnation: 0, number: 2 };

/// The calls that reached the backend, and its state.
#[derive(Default)]
pub struct Inner {
    /// Names of the calls, in order.
    pub calls: Vec<String>,
    /// The failure of the next calls.
    pub failure: Option<Failure>,
    /// Whether too many e-mails are waiting to be sent.
    pub has_mail_backlog: bool,
    pub earlier_customers: Vec<UserId>,
    /// Whether holds are shed.
    pub is_overloaded: bool,
    /// The log index.
    pub index: u64,
    /// What the page cache takes as the versions of the catalog and of the search index.
    pub catalog_applied: u64,
    pub catalog_indexed: u64,
    /// Whether a read of an event yields once before it returns.
    pub is_slow: bool,
    /// Whether another shard has all groups but the catalog.
    pub is_elsewhere: bool,
    pub seats: Vec<SeatState>,
    pub holds: BTreeMap<HoldId, HoldInfo>,
    /// Fingerprint, outcome and index of each hold request.
    pub requests: BTreeMap<RequestId, (u64, HoldInfo, u64)>,
    /// Whether the event is a draft.
    pub draft: bool,
    /// The price policies of both levels; empty = the defaults of the fake.
    pub pricing: Vec<Policy>,
    /// Whether an entry is applied with each read.
    pub busy: bool,
    /// Valid signing keys; none = the first one.
    pub epochs: Vec<boxoffice_ledger::catalog::KeyEpoch>,
    /// The standing of every token; `None` = good.
    pub standing: Option<TokenStatus>,
    /// Freshness of the last read.
    pub freshness: Option<Freshness>,
    /// Deadline of the last read.
    pub deadline: Option<std::time::Instant>,
    /// The number of customers in an export.
    pub customers: u128,
    pub is_out_of_room: bool,
    /// Whether seats of a created event cannot be held yet.
    pub not_ready: bool,
    /// Whether the last hold proved that its buyer had entered from the queue.
    pub has_entered: bool,
    /// The incarnation of the cluster, as the queue shows it.
    pub queue_incarnation: u64,
    /// Whether people who join may bypass the queue.
    pub has_bypass: bool,
}

pub struct Fake {
    pub inner: Mutex<Inner>,
    /// Receives the changes of each entry.
    pub hub: OnceLock<Arc<Hub>>,
    /// The denied requests that were reported for the audit trail.
    pub denied: Mutex<Vec<String>>,
    /// Log-ins wait while a test has this lock.
    pub log_ins: tokio::sync::RwLock<()>,
    /// Once set, the role and the factor of every account.
    pub staff: OnceLock<(Role, SecondFactor)>,
    applying: Mutex<()>,
    plan: Arc<Plan>,
}

pub fn event_id() -> EventId {
    EventId::new(1_790_000_000_000, Slot::new(9), 1)
}

pub fn venue_id() -> VenueId {
    VenueId::new(1_790_000_000_000, Slot::new(0), 2)
}

pub fn performer_id() -> PerformerId {
    PerformerId::new(1_790_000_000_000, Slot::new(0), 3)
}

pub fn plan_hash() -> PlanHash {
    PlanHash([0xab; 32])
}

pub fn image_id() -> MediaHash {
    MediaHash([0xcd; 32])
}

pub fn euro() -> Currency {
    Currency::parse("EUR").unwrap()
}

/// Two sections of two rows of five seats, and a floor for a hundred.
fn plan() -> Plan {
    let seat = |number: usize| Seat {
        name: number.to_string(),
        level: LevelIndex(u16::from(number > 3)),
        at: Point { x: number as i32 * 50, y: 0 },
        kind: if number == 5 { SeatKind::Accessible } else { SeatKind::Standard },
    };
    let row = |name: &str| Row { name: name.into(), seats: (1..=5).map(seat).collect() };
    let section = |name: &str| Section { name: name.into(), rows: vec![row("1"), row("2")] };
    Plan {
        name: "Hall".into(),
        levels: vec![
            Level { name: "Gold".into(), color: 0xffcc00 },
            Level { name: "Silver".into(), color: 0xcccccc },
        ],
        sections: vec![section("A"), section("B")],
        areas: vec![Area {
            name: "Floor".into(),
            capacity: 100,
            level: LevelIndex(1),
            at: Point::default(),
        }],
        focal: Point { x: 100, y: -100 },
    }
}

fn sale() -> SaleView {
    SaleView {
        lent: None,
        seats: 20,
        index: 0,
        stage: SaleStage::OnSale,
        until: None,
        round: Some(ROUND),
        has_queue: false,
        available: 118,
        held: 1,
        sold: 1,
        capacity: 120,
        from_price: Some(9_900),
        prices: Vec::new(),
        has_dynamic_pricing: false,
        presale: None,
    }
}

impl Fake {
    /// An open event with every seat free.
    pub fn new() -> Arc<Self> {
        let inner = Inner { index: 100, seats: vec![SeatState::Available; 20], ..Inner::default() };
        let denied = Mutex::default();
        let log_ins = tokio::sync::RwLock::default();
        let applying = Mutex::new(());
        Arc::new(Self {
            inner: Mutex::new(inner),
            hub: OnceLock::new(),
            denied,
            log_ins,
            staff: OnceLock::new(),
            applying,
            plan: Arc::new(plan()),
        })
    }

    /// Makes every call fail; with `None`, calls succeed again.
    pub fn fail(&self, failure: Option<Failure>) {
        self.inner.lock().failure = failure;
    }

    /// The calls so far, except for common reads.
    pub fn writes(&self) -> Vec<String> {
        let reads =
            ["seat_map", "layout", "venue", "event", "status", "ready", "reached", "availability"];
        self.inner
            .lock()
            .calls
            .iter()
            .filter(|call| !reads.contains(&call.as_str()))
            .cloned()
            .collect()
    }

    /// Changes the state of seats and publishes the change, as an applied entry does.
    pub fn move_seats(&self, seats: &[u32], state: SeatState) -> u64 {
        let index = {
            let mut inner = self.inner.lock();
            inner.index += 1;
            seats.iter().for_each(|&seat| inner.seats[seat as usize] = state);
            inner.index
        };
        let seats = seats.iter().copied().map(SeatIndex).collect();
        self.publish(
            index,
            &[Change::Seats { event: event_id(), seats, from: SeatState::Available, state }],
        );
        index
    }

    /// Like [`Fake::move_seats`], but one entry at a time when several tasks call it, as a group
    /// applies its log.
    pub fn apply_seats(&self, seats: &[u32], state: SeatState) -> u64 {
        let _turn = self.applying.lock();
        self.move_seats(seats, state)
    }

    /// Publishes the changes of an entry.
    pub fn publish(&self, index: u64, changes: &[Change]) {
        if let Some(hub) = self.hub.get() {
            hub.publish(GROUP, index, changes, &|_| Vec::new());
        }
    }

    fn enter(&self, call: &str) -> BackendResult<()> {
        let mut inner = self.inner.lock();
        inner.calls.push(call.into());
        match &inner.failure {
            Some(failure) => Err(failure.clone()),
            None => Ok(()),
        }
    }

    /// The result of a call that only `tests/it` tests, with real nodes.
    fn stub<T>(&self) -> BackendResult<T> {
        self.enter("stub")?;
        Err(Failure::NotFound("object"))
    }

    fn revision(&self) -> Revision {
        Revision { incarnation: 0, group: GROUP, index: self.inner.lock().index }
    }

    fn read<T>(&self, cx: Context, value: T) -> BackendResult<Read<T>> {
        let mut inner = self.inner.lock();
        inner.freshness = Some(cx.freshness);
        inner.deadline = Some(cx.deadline);
        inner.index += u64::from(inner.busy);
        drop(inner);
        Ok(Read { value, revision: self.revision(), age_ms: 12 })
    }

    /// A seat map and its revision, with no entry applied between the two, as a node reads them.
    fn read_map(&self, cx: Context, event: EventId) -> BackendResult<Read<SeatMap>> {
        let _turn = self.applying.lock();
        self.read(cx, self.map(event))
    }

    fn written<T>(&self, value: T) -> BackendResult<Written<T>> {
        self.inner.lock().index += 1;
        Ok(Written { value, revision: self.revision(), replayed: false })
    }

    fn known(&self, event: EventId) -> BackendResult<()> {
        if event == event_id() { Ok(()) } else { Err(Failure::NotFound("event")) }
    }

    pub fn the_venue(&self) -> Arc<Venue> {
        Arc::new(Venue {
            id: venue_id(),
            name: "Hall".into(),
            city: "Berlin".into(),
            country: "DE".into(),
            time_zone: "Europe/Berlin".into(),
            plan: Some(plan_hash()),
            capacity: 120,
            address: Some("Ring 1, 10115 Berlin".into()),
            version: 2,
        })
    }

    fn the_performer(&self) -> Arc<Performer> {
        Arc::new(Performer {
            id: performer_id(),
            name: "Midnight Radio".into(),
            genre: "band".into(),
            version: 1,
        })
    }

    /// The view of an event that was saved, or of the usual one.
    fn view(&self, saved: Option<Event>) -> EventView {
        let terms = SaleTerms {
            per_user_limit: 6,
            abandoned_holds_max: 0,
            pricing: self.inner.lock().pricing.clone(),
            ..SaleTerms::new(euro(), vec![12_500, 9_900])
        };
        let event = saved.unwrap_or_else(|| Event {
            name: "Midnight Radio, Arena North".into(),
            description: "One night.".into(),
            category: "concert".into(),
            performers: vec![performer_id()],
            status: if self.inner.lock().draft {
                EventStatus::Draft
            } else {
                EventStatus::Published
            },
            provisioned: true,
            version: 4,
            images: vec![image_id()],
            ..Event::new(
                event_id(),
                UserId(1),
                venue_id(),
                plan_hash(),
                Timestamp(1_900_000_000_000_000),
                terms,
            )
        });
        let performers = vec![self.the_performer()];
        EventView {
            event: Arc::new(event),
            venue: self.the_venue(),
            performers,
            sale: Some(sale()),
            media_base: "".into(),
            dates: Vec::new(),
            bundles: Vec::new(),
        }
    }

    fn page(&self) -> Page<EventView> {
        Page { items: vec![self.view(None)], next: Some("next/1 2".into()) }
    }

    fn order_id(&self) -> OrderId {
        OrderId::for_tickets(1_790_000_000_000, Slot::new(9), 1 << 20)
    }

    fn tickets_of(&self, user: UserId) -> Vec<TicketView> {
        let record = TicketRecord {
            all_dates: None,
            id: TicketId::of_order(self.order_id(), 0),
            epoch: 1,
            user,
            event: event_id(),
            order: self.order_id(),
            seat: Some(SeatIndex(1)),
            area: None,
            section: "A".into(),
            row: "1".into(),
            seat_name: "2".into(),
            level: LevelIndex(0),
            price: 12_500,
            currency: euro(),
            void: false,
            issued_at: EXPIRES,
            moved: false,
            offer: None,
            ticket_type: None,
            bundle: None,
        };
        vec![TicketView {
            ticket: record,
            event: Some(self.view(None)),
            pending: true,
            state: TicketState::Issued,
            code: None,
            name: None,
            receipt: None,
            has_wallet_file: false,
            gates: Vec::new(),
            bundle: None,
            shows_bundle_order: false,
            is_received: false,
        }]
    }

    fn the_hold(&self, caller: Caller, hold: HoldId) -> BackendResult<HoldInfo> {
        let found = self.inner.lock().holds.get(&hold).cloned();
        found.filter(|hold| hold.user == caller.user).ok_or(Failure::NotFound("hold"))
    }

    fn account_of(&self, user: UserId, email: &str) -> Account {
        let (role, second_factor) =
            *self.staff.get().unwrap_or(&(Role::Customer, SecondFactor::None));
        Account {
            version: 3,
            second_factor,
            ..Account::new(user, email.into(), "Ada".into(), role)
        }
    }
}

/// A captured payment attempt.
fn captured() -> Attempt {
    Attempt {
        started_at: Timestamp(1_000_000),
        decided_at: Timestamp(1_750_000),
        reference: "pi_1".into(),
        ..Attempt::new(AttemptId(7), AttemptState::Captured, Default::default())
    }
}

/// The status of the only node.
fn node_view() -> NodeView {
    let kind = "events".into();
    let role = "leader".into();
    let group = GroupView {
        group: GROUP,
        kind,
        role,
        leader: Some(1),
        term: 2,
        applied: 100,
        last: 100,
        ahead_ms: 0,
    };
    let log_fsyncs = 5;
    let log_bytes = 6;
    let cpu_us = 7;
    let memory_bytes = 9;
    NodeView {
        shard: "1/1".into(),
        event_groups: 8,
        user_groups: 4,
        node: 1,
        cluster: "test".into(),
        cluster_id: Some("5f0c1e7a9b3d2468".into()),
        groups: vec![group],
        log_fsyncs,
        log_bytes,
        cpu_us,
        memory_bytes,
        search_index: Some(8),
        live_sockets: 0,
        unlisted_proxies: Vec::new(),
        version: "0.0.0".into(),
        feature_level: 1,
        feature_level_supported: 1,
        writable: true,
        unreachable_nodes: Vec::new(),
        reaches_provider: None,
        can_mail: None,
        can_back_up: None,
        public_url_error: None,
        expelled: None,
        problems: Vec::new(),
    }
}
