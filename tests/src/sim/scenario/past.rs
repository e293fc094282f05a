//! An event that is over. An operator archives it again and again, while staff read its orders,
//! refund them late and give it new dates. Commands of earlier archivings and recalls arrive again,
//! as proposals can that were delayed.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use boxoffice_api::backend::{Backend, BackendResult, Context, Freshness, WriteContext};
use boxoffice_ledger::command::{ArchiveCommand, SeatCommand};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, Slot, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use tokio::time::{Instant, sleep};

use crate::sim::client::{context, fresh_request, read_order, settle};
use crate::sim::clock::BEGIN_US;
use crate::sim::history::{Done, History, Intent, Op, Refund};
use crate::sim::rng::Rng;
use crate::sim::world::World;
use crate::sim::{archive_files, stage};

const ORDERS: u32 = 3;
/// The price of a seat, in cents.
const PRICE: u64 = 1500;
/// Attempts of a write before its outcome stays open.
const TRIES: u32 = 6;
/// The pause before something that must succeed is tried again.
pub const PAUSE: Duration = Duration::from_millis(50);

pub struct Past {
    pub event: EventId,
    pub(super) world: Arc<World>,
    pub(super) rng: Rng,
    history: Arc<History>,
    buyer: UserId,
    /// Its orders, with their holds. The tickets of the first are never returned, so it can always
    /// get another refund.
    orders: Vec<(HoldId, OrderId)>,
}

impl Past {
    /// Puts the event on sale, buys its seats, and moves its start to the next moment.
    pub async fn open(world: &Arc<World>, history: &Arc<History>) -> Self {
        let rng = Rng::new(world.options.seed, "staff");
        let event = stage::put_on_sale(world, "past", 1, ORDERS, PRICE).await[0];
        let buyer = UserId::new(BEGIN_US / 1000, Slot::new(9), u128::from(rng.next()));
        let mut past = Self {
            event,
            world: Arc::clone(world),
            rng,
            history: Arc::clone(history),
            buyer,
            orders: Vec::new(),
        };

        // A hold before the sale has opened is refused, and so is every repeat of it.
        let is_open = |ledger: &SeatLedger| {
            ledger.event(event).is_some_and(|sale| sale.state() == SaleState::OnSale)
        };
        while world.up().into_iter().all(|node| past.inspect(node, is_open) != Some(true)) {
            sleep(PAUSE).await;
        }

        for seat in (0..ORDERS).map(SeatIndex) {
            if let Done::Hold(held) = past.retry(Op::Hold(event, vec![seat], None)).await {
                past.retry(Op::Pay(event, held.hold)).await;
            }
        }
        past.orders = history.purchases(buyer);
        let rng = past.rng.clone();
        stage::retry_on_replica(world, world.event_group(event), |backend| {
            move_start(backend, rng.clone(), event, in_ms(world, 500))
        })
        .await;
        past
    }

    /// Archives the event until it is stopped. Sometimes it recalls the event, or gives it a new
    /// date.
    pub async fn act_as_operator(self: Arc<Self>, stop: Arc<AtomicBool>) {
        let world = &self.world;
        let rng = &self.rng;
        let event = self.event;
        let mut late = Vec::new();
        while !stop.load(Ordering::Relaxed) {
            sleep(Duration::from_millis(rng.range(1, world.options.think_ms))).await;
            let Some(node) = rng.pick(&self.data_nodes()) else { continue };
            let cx = context(rng, Freshness::Local);
            match rng.below(20) {
                0 => drop(
                    world
                        .ask(node, |backend| {
                            move_start(backend, rng.clone(), event, in_ms(world, 1500))
                        })
                        .await,
                ),
                1 => drop(self.recall(node, cx).await),
                2..6 => {
                    let place = rng.below(late.len() as u64) as usize;
                    self.propose(node, late.get(place..=place).unwrap_or_default()).await;
                }
                _ => {
                    self.archive(node, cx).await;
                    late.extend(
                        self.commands_so_far(node)
                            .into_iter()
                            .filter(|command| !late.contains(command))
                            .collect::<Vec<_>>(),
                    );
                }
            }
        }
    }

    /// Reads and refunds the orders until it is stopped.
    pub async fn act_as_staff(self: Arc<Self>, stop: Arc<AtomicBool>) {
        let world = &self.world;
        let history = &self.history;
        let rng = &self.rng;
        while !stop.load(Ordering::Relaxed) {
            sleep(Duration::from_millis(rng.range(1, world.options.think_ms.max(1000)))).await;
            let Some((hold, order)) = rng.pick(&self.orders) else { return };
            if rng.per_mille(350) {
                let what = if order != self.orders[0].1 && rng.per_mille(150) {
                    Refund::AllByStaff
                } else {
                    Refund::Goodwill(1)
                };
                settle(world, history, rng, &self.intend(Op::Refund(hold, order, what)), TRIES)
                    .await;
            }
            read_order(world, history, rng, hold, order).await;
        }
    }

    /// The running nodes that hold the event's group.
    pub fn data_nodes(&self) -> Vec<u64> {
        self.world.up_with(self.world.event_group(self.event))
    }

    /// Asks a node once to archive the event if it is in memory there, and else to recall it.
    pub async fn archive_or_recall(&self, node: u64) {
        let cx = context(&self.rng, Freshness::Local);
        if self.inspect(node, |ledger| ledger.event(self.event).is_some()) == Some(true) {
            self.archive(node, cx).await;
        } else {
            self.recall(node, cx).await;
        }
    }

    /// Asks a node once to archive the event. Returns whether it is archived.
    pub(super) async fn archive(&self, node: u64, cx: Context) -> bool {
        let event = self.event;
        let done = self
            .world
            .ask(node, |backend| async move { backend.archive_now(cx, event).await })
            .await;
        let file = done.and_then(Result::ok).and_then(|done| done.value.file);
        file.inspect(|file| self.world.trace.log(|| format!("the past event is in {file}")))
            .is_some()
    }

    /// Asks a node once to recall the event. `None` when it does not respond.
    pub(super) async fn recall(&self, node: u64, cx: Context) -> Option<BackendResult<()>> {
        let event = self.event;
        self.world
            .ask(node, |backend| async move { backend.recall_now(cx, event).await.map(drop) })
            .await
    }

    /// Refunds a cent. Returns when that is acknowledged.
    pub(super) async fn refund(&self) {
        let (hold, order) = self.orders[0];
        self.retry(Op::Refund(hold, order, Refund::Goodwill(1))).await;
    }

    /// Reads the order that [`Past::refund`] changes, and checks it.
    pub(super) async fn read(&self) {
        let (hold, order) = self.orders[0];
        while !read_order(&self.world, &self.history, &self.rng, hold, order).await
            && !self.world.trace.is_broken()
        {
            sleep(PAUSE).await;
        }
    }

    /// Reads the ledger of the event's group on a running node.
    pub(super) fn inspect<T>(&self, node: u64, select: impl FnOnce(&SeatLedger) -> T) -> Option<T> {
        self.world.inspect(node, |live| live.seats(self.world.event_group(self.event), select))?
    }

    /// The commands that created the event, that archived it and that recall it. Empty unless the
    /// node has it archived, in an intact file.
    pub(super) fn commands_so_far(&self, node: u64) -> Vec<SeatCommand> {
        let event = self.event;
        let created = self
            .world
            .inspect(node, |live| live.catalog(|catalog| catalog.event(event).cloned()))
            .flatten();
        let commands = |ledger: &SeatLedger| {
            let created = created?;
            let file = ledger.stubs().archived(event)?.file;
            let bytes = archive_files::content(&self.world, node, ledger, event)?;
            Some(vec![
                SeatCommand::CreateEvent { event, plan: created.plan, terms: created.terms },
                SeatCommand::Archive(ArchiveCommand::Archive {
                    event,
                    file,
                    digest: file.digest,
                    fences: ledger.stubs().fences(),
                    months: ledger.stubs().archived(event)?.months.clone(),
                    sums: ledger.stubs().archived(event)?.sums.clone(),
                }),
                SeatCommand::Archive(ArchiveCommand::Recall {
                    event,
                    file: file.id,
                    offset: 0,
                    bytes,
                }),
            ])
        };
        self.inspect(node, commands).flatten().unwrap_or_default()
    }

    /// Proposes commands at a node, each once. None of them may put the event on sale while it is
    /// archived.
    pub(super) async fn propose(&self, node: u64, commands: &[SeatCommand]) {
        let Some(group) = self
            .world
            .inspect(node, |live| live.raft().group(self.world.event_group(self.event)))
            .flatten()
        else {
            return;
        };
        for command in commands {
            let group = group.clone();
            let bytes = SeatLedger::encode_command(command);
            let deadline = Instant::now() + Duration::from_secs(3);
            let _ = self
                .world
                .ask(node, |_| async move { group.propose(bytes.into(), deadline).await })
                .await;
            let has_both = |ledger: &SeatLedger| {
                ledger.event(self.event).is_some() && ledger.stubs().archived(self.event).is_some()
            };
            if self.world.up().into_iter().any(|node| self.inspect(node, has_both) == Some(true)) {
                return self.world.trace.violation(
                    "created_again",
                    format!("{} is archived, and has a new sale", self.event),
                );
            }
        }
    }

    fn intend(&self, op: Op) -> Intent {
        let intent = Intent {
            user: self.buyer,
            request: fresh_request(&self.rng),
            op,
            invoked_us: self.world.trace.now_us(),
        };
        self.history.record_invoked(&intent);
        intent
    }

    /// Repeats a write until it is complete, or the run has found a violation.
    async fn retry(&self, op: Op) -> Done {
        let intent = self.intend(op);
        loop {
            let done = settle(&self.world, &self.history, &self.rng, &intent, TRIES)
                .await
                .unwrap_or(Done::Pending);
            if done != Done::Pending || self.world.trace.is_broken() {
                return done;
            }
            sleep(PAUSE).await;
        }
    }
}

/// The time `ms` milliseconds from now, by a correct clock.
fn in_ms(world: &World, ms: u64) -> Timestamp {
    Timestamp(BEGIN_US + world.trace.now_us() + ms * 1000)
}

async fn move_start(
    backend: Arc<dyn Backend>,
    rng: Rng,
    event: EventId,
    starts_at: Timestamp,
) -> BackendResult<()> {
    let cx = context(&rng, Freshness::Linearizable);
    let caller = stage::coordinator();
    let request = fresh_request(&rng);
    let mut event = Arc::unwrap_or_clone(backend.event(cx, Some(caller), event).await?.value.event);
    event.move_start(starts_at, |_| None);
    backend.save_event(WriteContext { cx, caller, request }, stage::input(event)).await.map(drop)
}
