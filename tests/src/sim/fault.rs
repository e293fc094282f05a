//! The kinds of faults, and what the cluster promises while one of them lasts.

use clap::ValueEnum;

use super::slowdown::{Hits, Slowdown, Slowness};

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Fault {
    Kill,
    Power,
    PowerAll,
    KillLeader,
    /// Messages, the log and calls to the provider wait. The node's timers still run.
    Freeze,
    CutLeader,
    CutHalves,
    /// Each link of a node loses one direction.
    CutOneWay,
    /// A node is heard, but hears nothing.
    CutInbound,
    /// Two nodes lose each other, and both reach the rest.
    CutLink,
    CutLinkOneWay,
    /// A leader refuses the connections of one follower.
    RefuseFollower,
    PowerInAWrite,
    SyncFails,
    WritesFail,
    DiskFull,
    /// The log stops. Other files can still be written.
    DiskHangs,
    AllDisksHang,
    /// One node's calls to the provider fail at once.
    ProviderRefuses,
    /// One node's calls to the provider time out.
    ProviderHangs,
    /// No node reaches the provider.
    ProviderDown,
    ClockJumps,
    HandOver,
    PowerShard,
    CutShard,
    RoundTrip,
    /// Packets are lost, and TCP sends them again.
    Loss,
    Bandwidth,
    SyncTime,
    Pauses,
    /// A node that lacks 9 MB returns over a slow link.
    SlowReturn,
}

/// What must hold while a fault lasts.
#[derive(Clone, Copy, Debug)]
pub struct Promise {
    pub serving: Serving,
    pub leaders: Leaders,
}

/// The nodes through which every group commits, and payments are captured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Serving {
    All,
    /// All nodes also stay ready.
    AllWithoutPayments,
    /// Those without the fault.
    Others,
    Nobody,
}

/// What happens to the groups that the faulty node leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leaders {
    /// No group of any node gets another leader.
    Stay,
    /// They return a minute after the fault.
    Yield,
    /// Peers cannot tell the node from a dead one, so they may return sooner.
    FailOver,
    /// It depends on the size of the fault.
    MayMove,
}

impl Promise {
    /// The promise for a fault that has a size.
    pub fn during(slowdown: Slowdown) -> Self {
        let (serving, leaders) = match slowdown.hits {
            Hits::One => (Serving::Others, Leaders::MayMove),
            Hits::All if !slowdown.is_supported() => (Serving::Nobody, Leaders::MayMove),
            // By chance, both followers may wait for a retransmission at the same time.
            Hits::All if slowdown.slowness == Slowness::Loss => (Serving::All, Leaders::MayMove),
            Hits::All => (Serving::All, Leaders::Stay),
        };
        Self { serving, leaders }
    }
}

impl Fault {
    /// The kinds that a run can have as its only fault.
    pub fn lasting() -> Vec<Self> {
        let is_lasting = |fault: &Self| fault.promise().is_some() || fault.slowness().is_some();
        Self::value_variants().iter().copied().filter(is_lasting).collect()
    }

    /// `None` if the fault has no size.
    pub fn slowness(self) -> Option<Slowness> {
        match self {
            Self::RoundTrip => Some(Slowness::RoundTrip),
            Self::Loss => Some(Slowness::Loss),
            Self::Bandwidth | Self::SlowReturn => Some(Slowness::Bandwidth),
            Self::SyncTime => Some(Slowness::SyncTime),
            Self::Pauses => Some(Slowness::Pauses),
            _ => None,
        }
    }

    /// `None` if no run keeps this fault, or if its size decides: see [`Promise::during`].
    pub fn promise(self) -> Option<Promise> {
        let (serving, leaders) = match self {
            Self::Kill
            | Self::Power
            | Self::Freeze
            | Self::CutLeader
            | Self::CutHalves
            | Self::CutOneWay
            | Self::CutInbound
            | Self::PowerInAWrite
            | Self::SyncFails
            | Self::WritesFail => (Serving::Others, Leaders::FailOver),
            Self::DiskFull | Self::DiskHangs => (Serving::Others, Leaders::Yield),
            Self::CutLink
            | Self::CutLinkOneWay
            | Self::RefuseFollower
            | Self::ProviderRefuses
            | Self::ProviderHangs => (Serving::All, Leaders::Yield),
            Self::ClockJumps => (Serving::All, Leaders::Stay),
            Self::ProviderDown => (Serving::AllWithoutPayments, Leaders::Stay),
            Self::AllDisksHang => (Serving::Nobody, Leaders::Stay),
            // A lasting fault always hits a leader, so this is `Kill` or `Power`.
            Self::KillLeader => return None,
            // It is over within milliseconds.
            Self::HandOver => return None,
            // They take all replicas of a group away from the rest of the cluster.
            Self::PowerAll | Self::PowerShard | Self::CutShard => return None,
            Self::RoundTrip
            | Self::Loss
            | Self::Bandwidth
            | Self::SyncTime
            | Self::Pauses
            | Self::SlowReturn => return None,
        };
        Some(Promise { serving, leaders })
    }

    /// As on the command line, such as `disk-hangs`.
    pub fn name(self) -> String {
        self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
    }
}
