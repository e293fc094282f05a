//! An operator replaces three nodes that hold everything by two shards, while clients buy and the
//! nemesis injects faults. In addition, a node may crash after each step.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use boxoffice_api::backend::{Freshness, WriteContext};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::model::members::{Member, MemberState};
use boxoffice_node::testing::sim::Node;
use futures::future::join_all;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

use crate::sim::client::{context, fresh_request};
use crate::sim::members;
use crate::sim::rng::Rng;
use crate::sim::world::{World, half};

/// Three for each shard.
pub const NEW_NODES: u64 = 6;
/// How long the remaining steps may take when the faults are over.
const FINISH_MAX: Duration = Duration::from_secs(120);
/// The pause between two looks at the registry.
const PAUSE: Duration = Duration::from_millis(100);

/// A growth that has started.
pub struct Growth {
    operator: Arc<Operator>,
    task: JoinHandle<()>,
}

struct Operator {
    world: Arc<World>,
    rng: Rng,
    may_crash: AtomicBool,
}

impl Growth {
    pub fn start(world: Arc<World>) -> Self {
        let operator = Arc::new(Operator {
            rng: Rng::new(world.options.seed, "growth"),
            world,
            may_crash: AtomicBool::new(true),
        });
        Self { task: tokio::spawn(Arc::clone(&operator).run()), operator }
    }

    /// Whether all founders are gone.
    pub fn is_done(&self) -> bool {
        self.task.is_finished()
    }

    /// Ends the crashes between its steps.
    pub fn end_crashes(&self) {
        self.operator.may_crash.store(false, Ordering::Relaxed);
    }

    /// Checks that the growth ends, now that there are no faults.
    pub async fn finish(self) {
        let world = &self.operator.world;
        let until = Instant::now() + FINISH_MAX;
        while !self.is_done() && !world.trace.is_broken() {
            if Instant::now() > until {
                let cx = context(&self.operator.rng, Freshness::Local);
                let listed = world
                    .ask(world.leader(CATALOG).unwrap_or(1), |backend| async move {
                        backend.members(cx).await
                    })
                    .await;
                let members =
                    listed.and_then(Result::ok).map(|listed| listed.value).unwrap_or_default();
                let members: Vec<_> = members
                    .iter()
                    .map(|member| (member.node, member.state.0, member.gone, &member.note))
                    .collect();
                world.trace.violation(
                    "stuck",
                    format!("the growth does not end, although there are no faults: {members:?}"),
                );
            }
            sleep(PAUSE).await;
        }
    }
}

impl Operator {
    async fn run(self: Arc<Self>) {
        let world = &self.world;
        let rng = &self.rng;
        let founders = self.world.options.nodes;
        // Invitations are numbered after the founders, which the first leader registers.
        self.wait_for(founders, |_| true).await;
        let mut tokens = Vec::new();
        for node in founders + 1..=founders + NEW_NODES {
            tokens.push((node, members::invite(world, rng, node, half(node)).await));
            self.maybe_crash(30);
        }
        join_all(tokens.iter().map(|(node, token)| self.add(*node, token))).await;

        // Otherwise the removals begin while the new nodes get their votes.
        if rng.per_mille(500) {
            self.wait_until_active(founders + NEW_NODES).await;
        }

        // Otherwise the removals overlap.
        if rng.per_mille(400) {
            for node in 1..=founders {
                self.remove(node).await;
            }
        } else {
            join_all((1..=founders).map(|node| self.remove(node))).await;
        }
        world.trace.log(|| "the cluster has two shards".to_owned());
    }

    async fn add(&self, node: u64, token: &str) {
        let world = &self.world;
        let rng = &self.rng;
        sleep(Duration::from_millis(rng.below(1_500))).await;
        let joined = members::join(world, rng, node, token).await;
        self.maybe_crash(30);
        sleep(Duration::from_millis(rng.below(600))).await;
        members::start(world, rng, joined).await;
        self.maybe_crash(30);
        self.wait_for(node, |member| member.state == MemberState::Active).await;
        world.trace.log(|| format!("node {node} may vote"));
        self.maybe_crash(50);
    }

    async fn remove(&self, node: u64) {
        let world = &self.world;
        let rng = &self.rng;
        sleep(Duration::from_millis(rng.below(1_000))).await;
        while !self.is_known(node, |member| member.state == MemberState::Removed) {
            // Each attempt has a new key, because a refusal is repeated for the old one.
            let write = WriteContext {
                cx: context(rng, Freshness::Local),
                caller: members::admin(),
                request: fresh_request(rng),
            };
            if let Some(asked) = rng.pick(&world.up()) {
                let removed = world
                    .ask(asked, |backend| async move {
                        backend.remove_member(write, node, false).await.map(drop)
                    })
                    .await;
                world
                    .trace
                    .log(|| format!("node {asked} is asked to remove node {node}: {removed:?}"));
            }
            sleep(PAUSE * 3).await;
        }

        // The groups change their voters in this time.
        sleep(Duration::from_millis(rng.below(600))).await;
        self.maybe_crash(400);
        self.wait_for(node, |member| member.is_gone).await;
        world.trace.log(|| format!("node {node} is gone"));

        // Clients still reach it for a while. If it is down, it comes back once more.
        sleep(Duration::from_millis(rng.below(1_500))).await;
        while !world.up().contains(&node) {
            sleep(PAUSE).await;
        }
        world.retire(node);
    }

    /// With this probability per thousand, crashes the catalog's leader, which changes the members,
    /// or the leader of any group.
    fn maybe_crash(&self, chance: u64) {
        let world = &self.world;
        let rng = &self.rng;
        let group = if rng.per_mille(500) {
            Some(CATALOG)
        } else {
            rng.pick(&world.groups().collect::<Vec<_>>())
        };
        let victim = group.and_then(|group| world.leader(group));
        if let Some(node) =
            victim.filter(|_| self.may_crash.load(Ordering::Relaxed) && rng.per_mille(chance))
        {
            world.fail(node);
        }
    }

    /// Waits until the API shows this many nodes as active, which it does once they vote.
    async fn wait_until_active(&self, count: u64) {
        loop {
            members::check_refusals(&self.world);
            sleep(PAUSE).await;
            let Some(asked) = self.rng.pick(&self.world.up()) else { continue };
            let cx = context(&self.rng, Freshness::Local);
            let list = self.world.ask(asked, |backend| async move { backend.members(cx).await });
            let Some(Ok(list)) = list.await else { continue };
            let active = list.value.iter().filter(|member| member.state.0 == MemberState::Active);
            if active.count() as u64 >= count {
                return;
            }
        }
    }

    async fn wait_for(&self, node: u64, is_reached: impl Fn(&Member) -> bool) {
        while !self.is_known(node, &is_reached) {
            members::check_refusals(&self.world);
            sleep(PAUSE).await;
        }
    }

    /// Whether a running node has this record of a member.
    fn is_known(&self, node: u64, is_reached: impl Fn(&Member) -> bool) -> bool {
        let has_it = |live: &Node| {
            live.catalog(|catalog| {
                catalog.members().get(node).is_some_and(|member| is_reached(member))
            })
        };
        self.world.up().into_iter().any(|asked| self.world.inspect(asked, has_it) == Some(true))
    }
}
