//! Network faults between nodes: partitions, flapping and resets.

use std::time::Duration;

use super::{Effect, Fault, Nemesis};
use crate::links::{Link, PROVIDER};
use crate::namespaces::CLIENTS;

pub(super) const CUT: Link = Link { is_cut: true, reset_permille: 0 };
pub(super) const REFUSED: Link = Link { is_cut: false, reset_permille: 1000 };
const RESETTING: Link = Link { is_cut: false, reset_permille: 20 };

impl Nemesis<'_> {
    pub(super) async fn partition(&mut self, fault: Fault, victim: u64) -> anyhow::Result<Effect> {
        let before = self.cluster.network.affected_count();
        let cut = self.cuts(fault, victim);
        for (from, to) in &cut {
            self.cluster.network.set(*from, *to, CUT);
        }
        self.rest().await;
        self.cluster.network.heal();
        Ok(Effect {
            is_real: self.cluster.network.affected_count() > before,
            note: format!("cut {cut:?}"),
        })
    }

    /// The directed links that a partition cuts.
    fn cuts(&mut self, fault: Fault, victim: u64) -> Vec<(u64, u64)> {
        let mut nodes = self.cluster.nodes();
        let count = nodes.len();
        let all = nodes.clone();
        self.draw.shuffle(&mut nodes);
        match fault {
            Fault::Halves => {
                let (minority, majority) = nodes.split_at(count / 2);
                between(minority, majority)
            }
            // Each node keeps its neighbours, which are a majority together with it.
            Fault::Ring => {
                let keeps = |a: usize, b: usize| {
                    (a + nodes.len() - b) % nodes.len() <= 1
                        || (b + nodes.len() - a) % nodes.len() <= 1
                };
                let pairs = (0..nodes.len()).flat_map(|a| (0..a).map(move |b| (a, b)));
                let far: Vec<(usize, usize)> = pairs.filter(|(a, b)| !keeps(*a, *b)).collect();
                match far.is_empty() {
                    // With three nodes, all are neighbours. One pair is separated.
                    true => between(&[nodes[0]], &[nodes[1]]),
                    false => far
                        .into_iter()
                        .flat_map(|(a, b)| between(&[nodes[a]], &[nodes[b]]))
                        .collect(),
                }
            }
            Fault::Bridge => {
                let half = nodes.len() / 2;
                between(&nodes[..half], &nodes[half + 1..])
            }
            Fault::CutLink => {
                let shard = self.cluster.shard(victim);
                nodes.retain(|node| *node != victim && self.cluster.shard(*node) == shard);
                between(&[victim], &nodes[..1])
            }
            Fault::OneWay => all
                .into_iter()
                .filter(|other| *other != victim)
                .map(|other| (victim, other))
                .collect(),
            Fault::ClientCut => vec![(CLIENTS, victim)],
            _ => {
                let others: Vec<u64> = all.into_iter().filter(|other| *other != victim).collect();
                between(&[victim], &others)
            }
        }
    }

    pub(super) async fn refuse_follower(&mut self, leader: u64) -> anyhow::Result<Effect> {
        let before = self.cluster.network.affected_count();
        let mut others: Vec<u64> =
            self.surviving_members().into_iter().filter(|node| *node != leader).collect();
        self.draw.shuffle(&mut others);
        let Some(&follower) = others.first() else {
            return Ok(Effect { is_real: false, note: "there is no follower".into() });
        };
        self.cluster.network.set(follower, leader, REFUSED);
        self.rest().await;
        self.cluster.network.heal();
        Ok(Effect {
            is_real: self.cluster.network.affected_count() > before,
            note: format!("node {leader} refuses node {follower}"),
        })
    }

    pub(super) async fn flap(&mut self, victim: u64) -> anyhow::Result<Effect> {
        let before = self.cluster.network.affected_count();
        let until = tokio::time::Instant::now() + self.lasts;
        let mut times = 0;
        while tokio::time::Instant::now() < until {
            for other in self.cluster.nodes().into_iter().filter(|other| *other != victim) {
                self.cluster.network.set(victim, other, CUT);
                self.cluster.network.set(other, victim, CUT);
            }
            tokio::time::sleep(Duration::from_millis(50 + self.draw.below(400))).await;
            self.cluster.network.heal();
            tokio::time::sleep(Duration::from_millis(50 + self.draw.below(400))).await;
            times += 1;
        }
        Ok(Effect {
            is_real: self.cluster.network.affected_count() > before,
            note: format!("node {victim}, {times} times"),
        })
    }

    pub(super) async fn cut_provider(&self, victim: u64, link: Link) -> anyhow::Result<Effect> {
        let before = self.cluster.network.affected_count();
        self.cluster.network.set(victim, PROVIDER, link);
        self.rest().await;
        self.cluster.network.heal();
        Ok(Effect {
            is_real: self.cluster.network.affected_count() > before,
            note: format!("node {victim}"),
        })
    }

    /// Affects all links, or in the lasting form only those of the victim.
    pub(super) async fn reset_links(&self, victim: u64) -> anyhow::Result<Effect> {
        let before = self.cluster.network.affected_count();
        let nodes = self.cluster.nodes();
        let faulty = if self.is_lasting { vec![victim] } else { nodes.clone() };
        for (from, to) in between(&faulty, &nodes) {
            self.cluster.network.set(from, to, RESETTING);
        }
        self.rest().await;
        self.cluster.network.heal();
        Ok(Effect {
            is_real: self.cluster.network.affected_count() > before,
            note: format!("nodes {faulty:?}"),
        })
    }
}

/// The links between two sets of nodes, in both directions.
pub(super) fn between(left: &[u64], right: &[u64]) -> Vec<(u64, u64)> {
    left.iter().flat_map(|a| right.iter().flat_map(move |b| [(*a, *b), (*b, *a)])).collect()
}
