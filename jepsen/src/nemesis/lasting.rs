//! The lasting form of faults, for the workload `liveness`: the cluster must work before the fault
//! is over. Only the leader of the sale has it, unless it has a size and all nodes have it alike.

use std::time::Duration;

use clap::ValueEnum as _;
use serde_json::json;

use super::size::Victims;
use super::{Fault, InjectedFault, Nemesis};
use crate::check::liveness::{LASTING, LastingFault};
use crate::history::operations;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The nodes that must serve their clients during a lasting fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Serving {
    All,
    AllButVictim,
}

impl Fault {
    /// The faults that one node can keep.
    pub fn all_lasting() -> impl Iterator<Item = Self> {
        Self::value_variants().iter().copied().filter(|fault| fault.lasting_form().is_ok())
    }

    /// Who must serve clients while one node keeps this fault.
    ///
    /// # Errors
    /// The reason why one node cannot keep it.
    pub fn lasting_form(self) -> Result<Serving, &'static str> {
        match self {
            Self::CutLink | Self::RefuseFollower | Self::ProviderCut | Self::ProviderSilent => {
                Ok(Serving::All)
            }
            Self::KillLeader
            | Self::PauseLeader
            | Self::IsolateLeader
            | Self::OneWay
            | Self::Flapping
            | Self::SlowLinks
            | Self::LossyLinks
            | Self::NarrowLinks
            | Self::ResetLinks
            | Self::CatchUp
            | Self::Stutter
            | Self::ClientCut
            | Self::ClockJump
            | Self::ClockDrift
            | Self::DiskFull
            | Self::DiskHang
            | Self::PowerCut
            | Self::SyncError
            | Self::SyncHang
            | Self::SlowSync => Ok(Serving::AllButVictim),
            Self::Pause => Err("its lasting form is pause-leader"),
            Self::Halves => Err("its lasting form is isolate-leader"),
            Self::Ring | Self::Bridge => Err("its lasting form is cut-link"),
            // The node is down, or is refused, for as long as these last.
            Self::Kill
            | Self::CrashPoint
            | Self::FlipLog
            | Self::FlipSnapshot
            | Self::TearLog
            | Self::StaleLog
            | Self::Wipe
            | Self::OldData
            | Self::RolledBack
            | Self::LoseIndex
            | Self::ReplaceKilled
            | Self::ReplaceWiped => Err("its lasting form is kill-leader"),
            Self::KillAll
            | Self::WrongClocks
            | Self::PowerCutAll
            | Self::FlipAllLogs
            | Self::KillShard
            | Self::IsolateShard
            | Self::LoseArchive
            | Self::FlipArchive
            | Self::Provider
            | Self::ProviderFaults
            | Self::ProviderErrors
            | Self::ForgottenKeys
            | Self::FailedRefunds
            | Self::ProviderRefunds
            | Self::EmptyBalance
            | Self::Disputes => Err("it has no lasting form, because it affects a majority"),
            Self::RollingRestart | Self::ArchiveNow | Self::GrowAndShrink | Self::Grow => {
                Err("it has no lasting form, because it is an operator's procedure")
            }
        }
    }
}

impl Nemesis<'_> {
    /// Injects a fault, tells the checker what had to work, and gives the cluster time to recover.
    pub(super) async fn inject_lasting(&mut self, fault: Fault) -> anyhow::Result<InjectedFault> {
        // The victim must be the only faulty node.
        let nodes = self.cluster.nodes();
        self.cluster.wait_ready(&nodes).await?;
        let victim = self.cluster.wait_for_leader(self.group).await?;
        let struck = self.inject(fault, victim).await?;
        if !struck.is_real {
            return Ok(struck);
        }

        let sized = self.choose_size(fault, victim);
        let mut serving = nodes.clone();
        match &sized {
            Some(sized) if sized.victims == Victims::All => {
                serving.retain(|_| sized.is_supported())
            }
            _ => serving.retain(|node| *node != victim || fault.lasting_form() == Ok(Serving::All)),
        }
        let victims = sized.map_or(format!("node {victim}"), |sized| sized.describe());
        let lasting = LastingFault {
            fault: format!("{} ({victims})", fault.name()),
            from: struck.from,
            to: struck.from + self.lasts.as_nanos() as u64,
            undone: struck.to,
            nodes,
            serving,
            groups: self.cluster.groups(),
        };
        self.recorder.fault(LASTING, json!(lasting));

        let has_recovered =
            || lasting.check_recovery(&operations(&self.recorder.records())).is_valid();
        while self.recorder.now() < lasting.recovery().end && !has_recovered() {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(struck)
    }
}
