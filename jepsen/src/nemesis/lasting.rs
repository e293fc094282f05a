//! The lasting form of faults, for the workload `liveness`: only the leader of the sale has the
//! fault, and the cluster must work before it is over.

use clap::ValueEnum as _;
use serde_json::json;

use super::{Fault, Nemesis};
use crate::check::liveness::{LASTING, LastingFault};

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
            | Self::Disputes => Err("it has no lasting form, because it affects a majority"),
            Self::RollingRestart | Self::ArchiveNow | Self::GrowAndShrink | Self::Grow => {
                Err("it has no lasting form, because it is an operator's procedure")
            }
        }
    }
}

impl Nemesis<'_> {
    /// Waits until all nodes are ready, so that the victim is the only faulty one, and until the
    /// sale has a leader. Returns that leader.
    pub(super) async fn lasting_victim(&self) -> anyhow::Result<u64> {
        self.cluster.wait_ready(&self.cluster.nodes()).await?;
        self.cluster.wait_for_leader(self.group).await
    }

    /// Tells the checker what had to work during a fault that began at `from`.
    pub(super) fn record_lasting(&self, fault: Fault, victim: u64, from: u64) {
        let mut serving = self.cluster.nodes();
        serving.retain(|node| *node != victim || fault.lasting_form() == Ok(Serving::All));
        let lasting = LastingFault {
            fault: fault.name(),
            victim,
            from,
            // The time that it took to undo the fault does not count.
            to: from + self.lasts.as_nanos() as u64,
            serving,
            groups: self.cluster.groups(),
        };
        self.recorder.fault(LASTING, json!(lasting));
    }
}
