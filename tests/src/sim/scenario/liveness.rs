//! The leader of an event keeps one fault for 40 seconds. In the second half, the cluster must keep
//! the fault's [`Promise`]. Random faults cannot show this, because they end before anybody has
//! waited too long.
//!
//! A fault without a size allows no retry. One with a size allows those of the page, and the nodes
//! must also stay ready, and keep a queue moving.

mod crowd;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, anyhow, bail, ensure};
use boxoffice_api::backend::{Context, Freshness};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::ids::{EventId, Slot, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::group::Group;
use futures::future::{OptionFuture, join_all};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::sim::client::{context, fresh_request, perform};
use crate::sim::clock::HOUR_US;
use crate::sim::fault::{Fault, Leaders, Promise, Serving};
use crate::sim::history::{Done, History, Intent, Op};
use crate::sim::nemesis::Nemesis;
use crate::sim::provider::{Payment, State};
use crate::sim::rng::Rng;
use crate::sim::slowdown::Slowdown;
use crate::sim::stage;
use crate::sim::world::World;
use crowd::Crowd;

/// The shortest time before the fault. Nodes learn each other's fitness meanwhile.
pub(super) const WARM_UP: Duration = Duration::from_secs(3);
const FAULT_TIME: Duration = Duration::from_secs(40);
/// Requests that start this soon after the fault began may fail.
const GRACE: Duration = Duration::from_secs(20);
/// The deadline of a command, and the interval between two of them for each group and node.
const COMMIT_MAX: Duration = Duration::from_secs(2);
/// The deadline of a buyer's request, and the interval between two buyers at each node.
const REQUEST_MAX: Duration = Duration::from_secs(5);
/// The time from a buyer's first request until the provider has captured the payment.
const PURCHASE_MAX: Duration = Duration::from_secs(10);
/// The first and the longest pause before the page repeats a request.
const RETRY_PAUSES: (Duration, Duration) = (Duration::from_millis(200), Duration::from_secs(3));
/// The earliest and the latest time after the fault at which a node gets its groups back.
const RETURN_MIN: Duration = Duration::from_secs(50);
const RETURN_MAX: Duration = Duration::from_secs(90);
/// How long it may take to put the event on sale.
const STAGE_MAX: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// One for each buyer at five nodes.
const SEATS: u32 = 35;

/// The requests and checks of one fault.
struct Checker<'a> {
    world: &'a World,
    history: &'a History,
    rng: Rng,
    fault: Fault,
    slowdown: Option<Slowdown>,
    promise: Promise,
    victims: Vec<u64>,
    event: EventId,
    crowd: Option<Crowd>,
    /// As they were before the fault.
    leaders: BTreeMap<GroupId, u64>,
    began: Instant,
}

impl Nemesis {
    /// Injects a fault, ends it, and waits until the leaders are back. Returns the event that it
    /// sold; `None` after a violation, or if the fault has no promise.
    pub async fn keep_fault(&mut self, fault: Fault, history: &History) -> Option<EventId> {
        let world = Arc::clone(&self.world);
        let slowdown = world.options.slowdown;
        let promise = slowdown.map(Promise::during).or(fault.promise())?;
        let staging = async {
            let price = world.options.price;
            let event = stage::put_on_sale(&world, "lasting fault", 1, SEATS, price).await[0];
            let crowd = slowdown.map(|_| Crowd::gather(&world, world.event_group(event)));
            (event, OptionFuture::from(crowd).await)
        };
        let Ok((event, crowd)) = timeout(STAGE_MAX, staging).await else {
            world.trace.violation("stuck", "no event is on sale".to_owned());
            return None;
        };
        sleep(WARM_UP + Duration::from_millis(self.rng.below(5_000))).await;
        let leaders = wait_for_balance(&world, Instant::now()).await?;

        let victims = self.hit_leader(fault, leaders[&world.event_group(event)]).await;
        let checker = Checker {
            world: &world,
            history,
            rng: Rng::new(world.options.seed, "liveness"),
            fault,
            slowdown,
            promise,
            victims,
            event,
            crowd,
            leaders,
            began: Instant::now(),
        };
        tokio::select! {
            biased;
            () = checker.check_during_fault() => {}
            () = self.stop_failed_nodes() => {}
        }
        if world.trace.is_broken() {
            return None;
        }

        self.end_current_faults().await;
        checker.check_after_fault().await;
        (!world.trace.is_broken()).then_some(event)
    }

    /// Returns the nodes that were hit. Faults that otherwise choose their own target are aimed.
    async fn hit_leader(&mut self, fault: Fault, leader: u64) -> Vec<u64> {
        self.record(fault, leader);
        let mut victims = vec![leader];
        match fault {
            Fault::CutLeader => self.isolate(&victims),
            Fault::CutHalves => {
                victims.push(self.peer_of(leader));
                self.isolate(&victims);
            }
            Fault::RefuseFollower => self.world.net.refuse(self.peer_of(leader), leader),
            Fault::ClockJumps => {
                let ahead_us = if self.rng.per_mille(500) { HOUR_US } else { -HOUR_US };
                self.world.clocks[&leader].set(ahead_us, 0);
            }
            _ => self.apply(fault, leader).await,
        }
        victims
    }
}

impl Checker<'_> {
    async fn check_during_fault(&self) {
        let mut commits = Vec::new();
        let mut purchases = Vec::new();
        for node in self.world.nodes() {
            for after in starts(COMMIT_MAX, COMMIT_MAX) {
                let check = |group| self.check_commit(node, group, after);
                commits.extend(self.world.groups().map(check));
            }
            for after in starts(REQUEST_MAX, PURCHASE_MAX) {
                let seat = SeatIndex(purchases.len() as u32);
                purchases.push(self.check_purchase(node, seat, after));
            }
        }
        let watching = self.repeat_for(FAULT_TIME, || {
            if self.promise.leaders == Leaders::Stay {
                self.check_leaders_stay();
            }
            let has_adapted = self.slowdown.is_some() && self.began.elapsed() >= GRACE;
            if has_adapted || self.promise.serving == Serving::AllWithoutPayments {
                self.check_ready();
            }
        });
        tokio::join!(join_all(commits), join_all(purchases), watching, self.check_queue());
    }

    async fn check_queue(&self) {
        let Some(crowd) = &self.crowd else { return };
        sleep_until(self.began + GRACE).await;
        if let Err(error) = crowd.check_rate(self.world, FAULT_TIME - GRACE).await
            && self.promise.serving != Serving::Nobody
        {
            let group = self.world.event_group(self.event);
            let leader = self.world.leader(group).unwrap_or_default();
            self.report("slow_queue", leader, group, &error.to_string());
        }
    }

    /// Repeats an attempt as the page does, if the fault allows that.
    async fn with_retries<T>(
        &self,
        until: Instant,
        attempt: impl AsyncFn() -> anyhow::Result<T>,
    ) -> anyhow::Result<T> {
        let (mut pause, pause_max) = RETRY_PAUSES;
        loop {
            match attempt().await {
                Err(_) if self.slowdown.is_some() && Instant::now() + pause < until => {}
                result => return result,
            }
            sleep(pause).await;
            pause = pause_max.min(pause * 2);
        }
    }

    async fn check_after_fault(&self) {
        let ended = Instant::now();
        match self.promise.leaders {
            // Nodes notice the end at different times, which must not move a leader either.
            Leaders::Stay => self.repeat_for(GRACE, || self.check_leaders_stay()).await,
            Leaders::Yield => self.repeat_for(RETURN_MIN, || self.check_yielded(ended)).await,
            Leaders::FailOver | Leaders::MayMove => {}
        }
        if !self.world.trace.is_broken() {
            wait_for_balance(self.world, ended).await;
        }
    }

    /// Ends early after a violation.
    async fn repeat_for(&self, time: Duration, check: impl Fn()) {
        let until = Instant::now() + time;
        while Instant::now() < until && !self.world.trace.is_broken() {
            check();
            sleep(POLL_INTERVAL).await;
        }
    }

    fn is_excused(&self, node: u64) -> bool {
        match self.promise.serving {
            Serving::All | Serving::AllWithoutPayments => false,
            Serving::Others => self.victims.contains(&node),
            Serving::Nobody => true,
        }
    }

    async fn check_commit(&self, node: u64, group: GroupId, after: Duration) {
        sleep_until(self.began + after).await;
        let until = (Instant::now() + PURCHASE_MAX).min(self.began + FAULT_TIME + COMMIT_MAX);
        if let Err(error) = self.with_retries(until, || self.commit(node, group)).await
            && after >= GRACE
            && !self.is_excused(node)
        {
            self.report("no_commit", node, group, &format!("a write fails: {error}"));
        }
    }

    async fn commit(&self, node: u64, group: GroupId) -> anyhow::Result<()> {
        let command = if group == CATALOG {
            pulse::<CatalogLedger>()
        } else if self.world.counts().event_groups().any(|other| other == group) {
            pulse::<SeatLedger>()
        } else {
            pulse::<AccountLedger>()
        };
        let replica = replica(self.world, node, group).context("the node is down")?;
        replica.propose(command.into(), Instant::now() + COMMIT_MAX).await?;
        Ok(())
    }

    async fn check_purchase(&self, node: u64, seat: SeatIndex, after: Duration) {
        sleep_until(self.began + after).await;
        let bought = self.buy(node, seat).await;
        let took = self.began.elapsed() - after;
        self.world.trace.log(|| format!("a purchase at node {node} took {took:.0?}: {bought:?}"));
        if let Err(error) = bought
            && after >= GRACE
            && self.promise.serving != Serving::AllWithoutPayments
            && !self.is_excused(node)
        {
            let group = self.world.event_group(self.event);
            self.report("no_capture", node, group, &format!("{error:#}"));
        }
    }

    /// Holds a seat and pays it, both through one node, and waits for the capture.
    async fn buy(&self, node: u64, seat: SeatIndex) -> anyhow::Result<()> {
        let until = Instant::now() + PURCHASE_MAX;
        let user = UserId::new(0, Slot::new(self.rng.next() as u16), u128::from(self.rng.next()));
        let intend = |op| Intent {
            user,
            request: fresh_request(&self.rng),
            op,
            invoked_us: self.world.trace.now_us(),
        };
        let send = async |intent| self.with_retries(until, || self.send(node, intent)).await;
        let hold = intend(Op::Hold(self.event, vec![seat], None));
        let Done::Hold(held) = send(&hold).await.context("a hold fails")? else {
            bail!("the response to a hold has no hold");
        };

        let pay = intend(Op::Pay(self.event, held.hold));
        let order = loop {
            if let Done::Paid(paid) = send(&pay).await.context("a payment fails")? {
                break paid.order;
            }
            sleep(4 * POLL_INTERVAL).await;
            ensure!(Instant::now() < until, "a payment is still pending after {PURCHASE_MAX:?}");
        };

        let is_captured = |payment: &Payment| {
            payment.charge.origin.order == order && payment.state == State::Captured
        };
        while !self.world.provider.books().iter().any(is_captured) {
            ensure!(Instant::now() < until, "{order} is not captured after {PURCHASE_MAX:?}");
            sleep(POLL_INTERVAL).await;
        }
        ensure!(Instant::now() < until + POLL_INTERVAL, "{order} took over {PURCHASE_MAX:?}");
        Ok(())
    }

    /// Sends a request once. If it fails, the final checks find out its outcome.
    async fn send(&self, node: u64, intent: &Intent) -> anyhow::Result<Done> {
        self.history.record_invoked(intent);
        let deadline = std::time::Instant::now() + REQUEST_MAX;
        let cx = Context { deadline, ..context(&self.rng, Freshness::Local) };
        let sent = intent.clone();
        let call = self
            .world
            .ask(node, |backend| async move { perform(backend.as_ref(), cx, sent).await });
        let error = match timeout(REQUEST_MAX + POLL_INTERVAL, call).await {
            Ok(Some(Ok((done, revision)))) => {
                self.history.record_acknowledged(intent, &done, revision.group, revision.index);
                return Ok(done);
            }
            Ok(Some(Err(failure))) => anyhow!("{failure:?}"),
            Ok(None) => anyhow!("the node is down"),
            Err(_) => anyhow!("no response by the deadline"),
        };
        self.history.leave_open(intent.clone());
        Err(error)
    }

    fn check_leaders_stay(&self) {
        for (&group, &leader) in &self.leaders {
            let is_new = |node: &u64| *node != leader && is_leader(self.world, *node, group);
            if let Some(node) = self.world.up().into_iter().find(is_new) {
                self.report("leader_moved", node, group, &format!("it replaced node {leader}"));
            }
        }
    }

    /// Asks the peers, because a node whose log hung may not know its successors yet.
    fn check_yielded(&self, ended: Instant) {
        let node = self.victims[0];
        let is_back = |group: &GroupId| is_followed_by_all(self.world, node, *group);
        for group in self.world.groups().filter(is_back) {
            let what = format!("it leads only {:?} after the fault ended", ended.elapsed());
            self.report("leader_back_early", node, group, &what);
        }
    }

    fn check_ready(&self) {
        for node in self.world.up().into_iter().filter(|node| !self.is_excused(*node)) {
            // A simulated node indexes nothing, which is the last reason that it would give.
            if let Some(Err(reason)) = self.world.inspect(node, |live| live.backend().ready())
                && !reason.starts_with("the search index")
            {
                let detail = format!("node {node} during {}: {reason}", self.describe_fault());
                self.world.trace.violation("not_ready", detail);
            }
        }
    }

    fn describe_fault(&self) -> String {
        let size = self.slowdown.map(|slowdown| format!(" of {slowdown}"));
        self.fault.name() + &size.unwrap_or_default()
    }

    fn report(&self, name: &'static str, node: u64, group: GroupId, what: &str) {
        let detail = format!(
            "{group} at node {node}, {:.1?} after {} hit nodes {:?}: {what}; {}",
            self.began.elapsed(),
            self.describe_fault(),
            self.victims,
            describe_leaders(self.world, group)
        );
        self.world.trace.violation(name, detail);
    }
}

/// The times since the fault began at which requests start, so that the last ends with the fault.
fn starts(every: Duration, length: Duration) -> impl Iterator<Item = Duration> {
    (0_u32..).map(move |round| every * round).take_while(move |at| *at + length <= FAULT_TIME)
}

/// A command that changes nothing but the time.
fn pulse<M: Machine>() -> Vec<u8> {
    M::encode_command(&M::pulse())
}

/// Waits until every group has its preferred leader, and returns these. It is a violation if that
/// is later than [`RETURN_MAX`] after `healthy_since`.
async fn wait_for_balance(world: &World, healthy_since: Instant) -> Option<BTreeMap<GroupId, u64>> {
    let placed = |group: GroupId| {
        let preferred = replica(world, world.leader(group)?, group)?.preferred_leader()?.0;
        is_followed_by_all(world, preferred, group).then_some((group, preferred))
    };
    while let Some(group) = world.groups().find(|group| placed(*group).is_none()) {
        if healthy_since.elapsed() > RETURN_MAX {
            let detail = format!(
                "{group} lacks its preferred leader after {RETURN_MAX:?} without faults; {}",
                describe_leaders(world, group)
            );
            world.trace.violation("not_balanced", detail);
            return None;
        }
        sleep(POLL_INTERVAL).await;
    }
    world.trace.log(|| "every group has its preferred leader".to_owned());
    world.groups().map(placed).collect()
}

fn describe_leaders(world: &World, group: GroupId) -> String {
    let describe = |node: u64| match replica(world, node, group).map(|replica| replica.leader()) {
        Some(Some(leader)) if leader.0 == node => format!("node {node} leads"),
        Some(Some(leader)) => format!("node {node} follows {}", leader.0),
        Some(None) => format!("node {node} knows no leader"),
        None => format!("node {node} is down"),
    };
    world.nodes().into_iter().map(describe).collect::<Vec<_>>().join(", ")
}

fn is_followed_by_all(world: &World, leader: u64, group: GroupId) -> bool {
    let known_at = |node: u64| replica(world, node, group)?.leader();
    world.nodes().into_iter().all(|node| known_at(node) == Some(NodeId(leader)))
}

fn is_leader(world: &World, node: u64, group: GroupId) -> bool {
    replica(world, node, group).is_some_and(|replica| replica.is_leader())
}

pub(super) fn replica(world: &World, node: u64, group: GroupId) -> Option<Group> {
    world.inspect(node, |live| live.raft().group(group)).flatten()
}
