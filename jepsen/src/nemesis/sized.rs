//! Faults that have a [size](super::size): one node or all are slow, but none is dead. Each changes
//! something else, so they can overlap with each other and with most other faults.

use std::num::NonZeroU64;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::{join_all, try_join_all};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, sleep_until};

use super::size::{Size, Victims};
use super::strace::{Strace, Threads};
use super::{Effect, Fault, Nemesis};
use crate::cluster::Cluster;
use crate::draw::Draw;
use crate::links::Shape;

/// The probability that a fault with a size joins the turn of another fault, in percent.
const OVERLAP_PERCENT: u64 = 30;

/// A fault whose size and victims are chosen.
pub(super) struct SizedFault {
    pub fault: Fault,
    pub size: Size,
    pub victims: Victims,
    pub nodes: Vec<u64>,
}

impl Nemesis<'_> {
    /// Chooses what the plan does not fix. `None` if the fault has no size.
    pub(super) fn choose_size(&self, fault: Fault, victim: u64) -> Option<SizedFault> {
        let mut draw = Draw::of(self.plan.seed, &fault.name(), self.turn);
        let drawn = fault.scale()?.draw(&mut draw);
        let size = self.plan.fixed.sizes.get(&fault).copied().unwrap_or(drawn);
        let victims = match self.plan.fixed.victims {
            _ if fault == Fault::CatchUp => Victims::One,
            Some(victims) => victims,
            None => *draw.pick(&[Victims::One, Victims::All]),
        };
        let nodes = match victims {
            Victims::One => vec![victim],
            Victims::All => self.surviving_members(),
        };
        Some(SizedFault { fault, size, victims, nodes })
    }

    /// Chooses the faults among `faults` that overlap with this turn of `fault`.
    pub(super) fn choose_overlapping(&self, fault: Fault, faults: &[Fault]) -> Vec<SizedFault> {
        let mut draw = Draw::of(self.plan.seed, "overlap", self.turn);
        let nodes = self.surviving_members();
        let mut chosen = Vec::new();
        for other in faults.iter().filter(|other| other.may_overlap_with(fault)) {
            if draw.chance(OVERLAP_PERCENT) {
                chosen.extend(self.choose_size(*other, *draw.pick(&nodes)));
            }
        }
        chosen
    }
}

impl Fault {
    fn may_overlap_with(self, other: Self) -> bool {
        // A slow cluster may write too little for the other fault to have an effect.
        if self == other || other.needs_writes() {
            return false;
        }
        match self {
            Self::SlowLinks | Self::LossyLinks | Self::NarrowLinks => true,
            // These would resume a node that the other fault has stopped, or hide that it is.
            Self::SlowSync | Self::Stutter => !matches!(
                other,
                Self::Pause
                    | Self::PauseLeader
                    | Self::PowerCut
                    | Self::PowerCutAll
                    | Self::RolledBack
            ),
            _ => false,
        }
    }
}

impl SizedFault {
    /// Whether the cluster must work even if all nodes have it.
    pub fn is_supported(&self) -> bool {
        self.fault.scale().is_some_and(|scale| scale.is_supported(self.size))
    }

    /// Its value in the history.
    pub fn json(&self) -> Value {
        json!({"nodes": self.nodes, "size": self.size.to_string()})
    }

    /// Its size and its victims, for the report.
    pub fn describe(&self) -> String {
        match self.victims {
            Victims::One => format!("{} at node {}", self.size, self.nodes[0]),
            Victims::All => format!("{} at all nodes", self.size),
        }
    }

    /// Injects it, waits, and undoes it.
    pub async fn inject(&self, cluster: &Cluster, lasts: Duration) -> anyhow::Result<Effect> {
        let is_real = match self.fault {
            Fault::SlowSync => self.delay_syncs(cluster, lasts).await?,
            Fault::Stutter => self.stutter(cluster, lasts).await,
            _ => self.with_shape(cluster, sleep(lasts).map(Ok)).await? > 0,
        };
        Ok(Effect { is_real, note: self.describe() })
    }

    /// Shapes the victims' network until `work` is complete. Returns the bytes that they received.
    pub async fn with_shape(
        &self,
        cluster: &Cluster,
        work: impl Future<Output = anyhow::Result<()>>,
    ) -> anyhow::Result<u64> {
        let network = &cluster.network;
        let received = || self.nodes.iter().map(|node| network.received_bytes(*node)).sum::<u64>();
        let set = |amount: u64| {
            let change = |shape: &mut Shape| match self.fault {
                Fault::SlowLinks => shape.round_trip = Duration::from_micros(amount),
                Fault::LossyLinks => shape.loss_ppm = amount,
                _ => shape.bits_per_s = NonZeroU64::new(amount),
            };
            self.nodes.iter().try_for_each(|node| network.reshape(*node, change))
        };

        let before = received();
        set(self.size.amount)?;
        work.await?;
        set(0)?;
        Ok(received() - before)
    }

    /// Returns whether any node was traced. Another fault may have killed some.
    async fn delay_syncs(&self, cluster: &Cluster, lasts: Duration) -> anyhow::Result<bool> {
        let delay = format!("delay_enter={}", self.size.duration().as_micros());
        let running = self.nodes.iter().filter(|node| cluster.is_running(**node));
        let traces = running.map(|node| Strace::attach(cluster, *node, Threads::OfLog, &delay));
        let traces = traces.collect::<anyhow::Result<Vec<Strace>>>()?;
        sleep(lasts).await;
        let calls = try_join_all(traces.into_iter().map(Strace::detach)).await?;
        Ok(calls.iter().any(|calls| !calls.is_empty()))
    }

    /// Each victim is stopped for the size, runs for as long, and so on. Several victims are out of
    /// step. Returns whether any was seen stopped.
    async fn stutter(&self, cluster: &Cluster, lasts: Duration) -> bool {
        let end = Instant::now() + lasts;
        let pause = self.size.duration();
        let wait = |time: Duration| sleep_until(end.min(Instant::now() + time));
        let stutter = async |(place, &node): (u32, &u64)| {
            let mut was_stopped = false;
            wait(2 * pause * place / self.nodes.len() as u32).await;
            while Instant::now() < end {
                cluster.signal(node, libc::SIGSTOP);
                wait(pause).await;
                was_stopped |= cluster.is_stopped(node);
                cluster.signal(node, libc::SIGCONT);
                wait(pause).await;
            }
            was_stopped
        };
        join_all((0..).zip(&self.nodes).map(stutter)).await.contains(&true)
    }
}
