//! Nodes that are reverted while they run. Pings concern group 0, so these tests use group 1, where
//! only the calls of Raft can notice it.

use std::time::Duration;

use boxoffice_raft::disk::SimDisk;
use boxoffice_raft::env::Lane;
use boxoffice_raft::log::{Entry, EntryId};
use boxoffice_raft::testing::internals::proto::request::Body;
use boxoffice_raft::testing::internals::{core_of, encode_batch, proto};
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::cluster::{Cluster, eventually, quick};

const GROUP: u32 = 1;

/// Two nodes have committed the number 4, and one of them was saved before. The third node is down,
/// and does not know the number.
struct Scenario {
    cluster: Cluster,
    saved: u64,
    knowing: u64,
    away: u64,
    disk: SimDisk,
}

impl Scenario {
    async fn new(saves_leader: bool) -> Self {
        let mut cluster = Cluster::new(2, quick()).await;
        cluster.add(1, GROUP, 1).await.expect("all are well");
        cluster.converge(GROUP).await;
        let away = cluster.leader(GROUP).await % 3 + 1;
        cluster.kill(away);
        for group in [0, GROUP] {
            cluster.add(away % 3 + 1, group, 2).await.expect("two nodes are a majority");
            cluster.converge(group).await;
        }
        let leader = cluster.leader(GROUP).await;
        let saved = if saves_leader { leader } else { 6 - leader - away };
        let disk = cluster.disks[&saved].fork();
        cluster.add(leader, GROUP, 4).await.expect("two nodes are a majority");
        cluster.converge(GROUP).await;
        Self { cluster, saved, knowing: 6 - saved - away, away, disk }
    }

    /// Reverts the saved node. Until the wires are healed, no call of Raft arrives anywhere.
    fn revert(&mut self) {
        self.cluster.wires.refuse(|request| !matches!(request.body, Some(Body::Ping(_))));
        let boot = self.cluster.nodes[&self.saved].boot();
        self.cluster.kill(self.saved);
        self.disk.kill();
        self.disk.restart();
        self.cluster.disks.insert(self.saved, self.disk.clone());
        self.cluster.try_resume(self.saved, Some(boot)).expect("it resumes");
    }

    /// Reverts the saved leader, which has written another command in the place of the lost one
    /// before it reaches a peer. A resumed node does not lead, and accepts no commands, so this
    /// writes into its log.
    async fn revert_and_write(&mut self) {
        self.revert();
        let core = core_of(&self.cluster.group(self.saved, GROUP));
        let last = core.group_log.state().last.expect("it has entries");
        let batch = encode_batch(core.progress.clock.next(core.time.now_us()), vec!["+100".into()]);
        let (done, written) = oneshot::channel();
        let entry = Entry { id: EntryId { index: last.index + 1, ..last }, payload: batch.0 };
        core.group_log.append(vec![entry], Box::new(move |result| drop(done.send(result))));
        written.await.expect("the log is open").expect("the disk works");
        self.revert();
    }

    fn is_refused(&self, node: u64) -> bool {
        self.cluster.nodes[&node].status().expelled.is_some()
    }

    /// Checks that only the reverted node stops, without having committed anything, and that the
    /// others go on with what it has lost.
    async fn check_refusal(mut self) {
        self.cluster.wires.heal();
        let has_committed = || self.cluster.state(self.saved, GROUP).numbers.contains(&100);
        eventually("the reverted node to be refused", || {
            self.is_refused(self.saved) || has_committed()
        })
        .await;
        assert!(!has_committed(), "two commands were committed at one index");
        self.cluster.kill(self.saved);
        self.cluster.start(self.saved);
        assert!(self.is_refused(self.saved), "a restart does not help");
        self.cluster.kill(self.saved);
        self.cluster.start(self.away);
        self.cluster.add(self.knowing, GROUP, 8).await.expect("the healthy nodes are a majority");
        self.cluster.converge(GROUP).await;
        assert!(self.cluster.state(self.away, GROUP).numbers.contains(&4));
        assert_eq!(self.cluster.group(self.knowing, GROUP).status().reopened, 0);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reverted_leader_or_follower_is_refused_while_it_runs() {
    for saves_leader in [true, false] {
        let mut scene = Scenario::new(saves_leader).await;
        // The peer learns with the next message that the node has synced the entry.
        scene.cluster.add(scene.knowing, GROUP, 5).await.expect("two nodes are a majority");
        scene.revert();
        scene.check_refusal().await;
    }
}

/// A machine that resumes with its memory goes on leading in its term. openraft cannot be started
/// in that state, so the running leader sends what the reverted one would.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_uses_an_entry_id_twice_in_its_term_is_refused() {
    let scene = Scenario::new(true).await;
    let core = core_of(&scene.cluster.group(scene.saved, GROUP));
    let EntryId { term, node, index } = core.group_log.state().last.expect("it has entries");
    let append = Body::Append(proto::Append {
        vote: Some(proto::Vote { term, node, committed: true }),
        entries: vec![proto::Entry { term, node, index, payload: "another command".into() }],
        ..Default::default()
    });
    let timeout = Duration::from_secs(10);
    assert!(core.peers.call(scene.knowing, GROUP, Lane::Data, append, timeout).await.is_err());
    scene.check_refusal().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_election_does_not_hide_that_an_entry_id_was_used_twice() {
    let mut scene = Scenario::new(true).await;
    scene.revert_and_write().await;
    scene.cluster.kill(scene.saved);
    scene.cluster.start(scene.saved);
    scene.check_refusal().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_a_reverted_node_elected_gets_no_help_to_replace_committed_entries() {
    let mut scene = Scenario::new(false).await;
    scene.cluster.wires.isolate(scene.knowing);
    scene.revert();
    scene.cluster.wires.refuse(|_| false);
    let Scenario { mut cluster, saved, knowing, away, .. } = scene;
    cluster.start(away);
    cluster.add(away, GROUP, 8).await.expect("nobody who knows better is there");
    let leader = cluster.leader(GROUP).await;
    cluster.kill(if leader == saved { away } else { saved });
    cluster.wires.heal();
    let group = cluster.group(leader, GROUP);
    let outcome = group.propose("+100".into(), Instant::now() + Duration::from_secs(2)).await;
    assert!(outcome.is_err(), "committed with the help of a node that knows better: {outcome:?}");
    assert!(
        cluster.state(knowing, GROUP).numbers.contains(&4)
            && cluster.nodes[&knowing].status().expelled.is_none()
    );
}
