//! People who join the queue of an event and enter. What they are told must follow the rules of the
//! fault tests (`jepsen::check::queue`).

use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{Backend, BackendResult, Failure, Freshness};
use boxoffice_ledger::ids::{EventId, PersonId, Slot, UserId};
use boxoffice_ledger::model::merkle::TILE;
use boxoffice_ledger::model::queue::{CLOSE_DELAY, Identity, QueueReason, unpack};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::QueueState;
use jepsen::check::queue::{
    Enter, Entry, Join, Poll, QueueObservations, QueuePlace, Record, Violation,
};
use jepsen::queue::{Draw, Published};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::client::{any_replica, context};
use super::rng::Rng;
use super::stage;
use super::world::World;

/// The timeout of each step at the end.
const TIMEOUT: Duration = Duration::from_secs(60);
/// The pause between two attempts.
const PAUSE: Duration = Duration::from_millis(500);
/// More people than enter in a run.
const ENTRIES_MAX: usize = 10_000;

/// The queue of an event, and what people saw of it.
pub struct Queue {
    pub event: EventId,
    seen: Mutex<QueueObservations>,
}

/// The people of one client. Its account has one session at a time.
pub struct People {
    queue: Arc<Queue>,
    user: UserId,
    waiting: Vec<PersonId>,
    /// Somebody who may have a session. Nobody else enters before it is certainly over.
    inside: Option<PersonId>,
}

impl People {
    /// The people for whom this account will buy.
    pub fn new(queue: Arc<Queue>, user: UserId) -> Self {
        Self { queue, user, waiting: Vec::new(), inside: None }
    }

    /// Somebody new joins, somebody comes back, or somebody enters.
    pub async fn act(&mut self, world: &World, rng: &Rng) {
        match rng.below(10) {
            0..4 => {
                let person = PersonId(u128::from(rng.next()) << 64 | u128::from(rng.next()));
                self.waiting.push(person);
                let copies = (0..rng.range(1, 3)).map(|_| self.queue.join(world, rng, person));
                futures::future::join_all(copies).await;
            }
            4..6 => {
                if let Some(person) = rng.pick(&self.waiting) {
                    self.queue.join(world, rng, person).await;
                }
            }
            6 => self.queue.poll(world, rng).await,
            _ => self.enter(world, rng).await,
        }
    }

    async fn enter(&mut self, world: &World, rng: &Rng) {
        let Some(person) = self.inside.or_else(|| rng.pick(&self.waiting)) else { return };
        match self.queue.enter(world, rng, person, self.user).await {
            Some(Err(Failure::Rejected(
                Rejection::QueueRefused { reason: QueueReason::NotInQueue },
                _,
            ))) => {
                self.inside = None;
                self.waiting.retain(|waiting| *waiting != person);
            }
            None | Some(Ok(()) | Err(Failure::Unknown)) => self.inside = Some(person),
            Some(Err(_)) => {}
        }
    }
}

impl Queue {
    /// Puts an event on sale that people enter from a queue.
    pub async fn open(world: &World) -> Option<Self> {
        let event = stage::set(world, "queue").await.first().copied()?;
        let promised = stage::queue(world, event).await.0;
        Some(Self {
            event,
            seen: Mutex::new(QueueObservations { promised, ..QueueObservations::default() }),
        })
    }

    fn data_nodes(&self, world: &World) -> Vec<u64> {
        world.up_with(world.event_group(self.event))
    }

    async fn join(&self, world: &World, rng: &Rng, person: PersonId) {
        let Some(node) = any_replica(world, rng, self.event.slot()) else { return };
        let cx = context(rng, Freshness::Local);
        let event = self.event;
        let from = world.trace.now_us();
        let response = world
            .ask(node, |backend| async move { backend.join_queue(cx, event, person).await })
            .await;

        // The response may be lost.
        let place = response.filter(|_| !rng.per_mille(20)).and_then(Result::ok);
        world.trace.note(&[12, node, place.map_or(u64::MAX, |place| place.number)]);
        let place = place.map(|place| QueuePlace {
            number: place.number,
            is_early: place.early,
            position: place.position,
        });
        let mut seen = self.seen.lock();
        let op = seen.joins.len() as u64;
        seen.joins.push(Join { person: person.0, from, to: world.trace.now_us(), place, op });
    }

    /// Asks to enter. `None` = there is no response.
    async fn enter(
        &self,
        world: &World,
        rng: &Rng,
        person: PersonId,
        user: UserId,
    ) -> Option<BackendResult<()>> {
        let node = any_replica(world, rng, self.event.slot())?;
        let cx = context(rng, Freshness::Local);
        let event = self.event;
        let from = world.trace.now_us();
        let response = world
            .ask(node, |backend| async move {
                backend.enter_queue(cx, user, event, person, Identity::Mail).await
            })
            .await;
        let response = response.filter(|_| !rng.per_mille(20));
        let is_in = matches!(&response, Some(Ok(session)) if session.user == user);
        world.trace.note(&[13, node, u64::from(is_in)]);
        let mut seen = self.seen.lock();
        let op = seen.enters.len() as u64;
        seen.enters.push(Enter { person: person.0, from, is_in, op });
        response.map(|response| response.map(drop).map_err(Failure::first))
    }

    async fn poll(&self, world: &World, rng: &Rng) {
        let Some(node) = any_replica(world, rng, self.event.slot()) else { return };
        let cx = context(rng, Freshness::Local);
        let event = self.event;
        let Some(Ok(read)) =
            world.ask(node, |backend| async move { backend.queue(cx, event).await }).await
        else {
            return;
        };
        let queue = read.value;
        let mut seen = self.seen.lock();
        let op = seen.polls.len() as u64;
        seen.polls.push(Poll {
            count: queue.count,
            root: queue.root.0,
            threshold: queue.threshold,
            to: world.trace.now_us(),
            op,
        });
    }

    /// Waits until the queue is open, lets people come back and enter, and compares what everyone
    /// saw with the public record.
    pub async fn check(&self, world: &World) {
        let rng = Rng::new(world.options.seed, "end of the queue");
        let until = Instant::now() + TIMEOUT;
        while Instant::now() < until && !self.is_open(world, &rng).await {
            sleep(PAUSE).await;
        }

        let people: Vec<PersonId> =
            self.seen.lock().joins.iter().map(|join| PersonId(join.person)).collect();
        for person in people.iter().take(20) {
            self.join(world, &rng, *person).await;
        }

        for person in people.iter().cycle().take(20) {
            let user = UserId::new(0, Slot::new(3), u128::from(rng.next()));
            if let Some(Ok(())) = self.enter(world, &rng, *person, user).await {
                break;
            }
            sleep(PAUSE).await;
        }

        let Some(record) = self.record(world, &rng).await else {
            return world.trace.violation(
                "stuck",
                "a node does not have the join list, although there are no faults".to_owned(),
            );
        };
        let seen = QueueObservations { record, ..self.seen.lock().clone() };
        for Violation { name, detail, .. } in seen.violations() {
            if name != "queue_did_not_open" || self.should_be_closed(world, &rng).await {
                world.trace.violation(name, detail);
            }
        }
    }

    /// Whether early joining has ended by the cluster's time. With a node missing and a wrong
    /// clock, that can be an hour behind.
    async fn should_be_closed(&self, world: &World, rng: &Rng) -> bool {
        let node = self.data_nodes(world).first().copied().unwrap_or(1);
        let event = self.event;
        let draw = retry(world, node, |backend| {
            let cx = context(rng, Freshness::Linearizable);
            async move { backend.queue_draw(cx, event).await }
        });
        let closes_at = draw.await.map(|draw| draw.value.terms.closes_at.plus(CLOSE_DELAY));
        let queue = retry(world, node, |backend| {
            let cx = context(rng, Freshness::Linearizable);
            async move { backend.queue(cx, event).await }
        });
        closes_at.zip(queue.await).is_none_or(|(closes_at, queue)| closes_at <= queue.value.as_of)
    }

    async fn is_open(&self, world: &World, rng: &Rng) -> bool {
        let node = self.data_nodes(world).first().copied().unwrap_or(1);
        let event = self.event;
        let queue = retry(world, node, |backend| {
            let cx = context(rng, Freshness::Linearizable);
            async move { backend.queue(cx, event).await }
        });
        queue.await.is_some_and(|queue| {
            !matches!(queue.value.state, QueueState::Joining | QueueState::Drawing)
        })
    }

    /// Reads everything that is public, and the join list of each replica. `None` = a node does not
    /// respond in time.
    async fn record(&self, world: &World, rng: &Rng) -> Option<Record> {
        let event = self.event;
        let cx = || context(rng, Freshness::Linearizable);
        let mut lists = Vec::new();
        let mut record = Record::default();
        for node in self.data_nodes(world) {
            let entries = retry(world, node, |backend| {
                let cx = cx();
                async move { backend.queue_entries(cx, event, ENTRIES_MAX, None).await }
            });
            let entries = entries.await?.value.items;
            let draw = retry(world, node, |backend| {
                let cx = cx();
                async move { backend.queue_draw(cx, event).await }
            });
            let draw = draw.await?.value;
            let queue = retry(world, node, |backend| {
                let cx = cx();
                async move { backend.queue(cx, event).await }
            });
            let queue = queue.await?.value;
            let mut people = Vec::new();
            for tile in 0..queue.count.div_ceil(TILE) {
                let ids = retry(world, node, |backend| {
                    let cx = cx();
                    async move { backend.queue_tile(cx, event, tile).await }
                });
                people.extend(unpack(&ids.await?.ids)?.into_iter().map(|person| person.0));
            }
            lists.push((node, people));
            let result = draw.draw.zip(draw.seed).map(|(draw, seed)| Draw {
                secret: draw.secret.0,
                beacon: draw.beacon.map(|signature| signature.value()).unwrap_or_default(),
                distinct: draw.distinct,
                seed: seed.0,
            });
            let closing = draw.closing.map(|closing| (closing.early, closing.root.0));
            record.published = Published { commitment: draw.commitment.0, closing, draw: result };
            record.threshold = queue.threshold;
            let entries = entries.into_iter().map(|entry| Entry {
                person: entry.person.0,
                number: entry.number,
                joined: entry.joined,
                threshold: entry.threshold,
                is_bypass: entry.is_bypass,
            });
            record.entries = entries.collect();
        }
        Some(Record { lists, ..record })
    }
}

/// Repeats a call to a node until it succeeds. `None` = it does not in time.
async fn retry<T, F>(world: &World, node: u64, call: impl Fn(Arc<dyn Backend>) -> F) -> Option<T>
where
    T: Send + 'static,
    F: Future<Output = BackendResult<T>> + Send + 'static,
{
    let until = Instant::now() + TIMEOUT;
    while Instant::now() < until {
        if let Some(Ok(done)) = world.ask(node, &call).await {
            return Some(done);
        }
        sleep(PAUSE).await;
    }
    None
}
