//! Why data does not fit this build, and the way out for the operator.

use std::fmt;

use boxoffice_cluster_config::ids::GroupId;

#[derive(Debug)]
pub struct Misfit {
    pub group: GroupId,
    pub kind: Kind,
    /// It names ids and entries, and no personal data.
    pub detail: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A snapshot, an entry, an archive file or the journal cannot be decoded.
    Layout,
    /// An entry of the log cannot be applied, or has another effect.
    Replay,
    /// The state breaks an invariant, or a snapshot has another digest than its records.
    Invariant,
}

impl Misfit {
    /// `leaves_checkpoints`: whether the build that wrote the data does so at a clean stop.
    pub fn way_out(&self, leaves_checkpoints: bool) -> String {
        let more = match self.kind {
            Kind::Replay if leaves_checkpoints => {
                "\nIf you need this build: start the previous binary, and stop ALL nodes with \
                 SIGTERM (systemctl stop boxoffice). Each leaves a checkpoint, so that this build \
                 replays nothing. Then start all nodes with this build."
            }
            Kind::Invariant => {
                "\nOnly if `boxoffice check ledger` of the previous binary reports a broken \
                 invariant too: follow docs/emergencies.md#an-invariant-is-broken, which starts \
                 all nodes with --accept-broken-invariants."
            }
            Kind::Layout | Kind::Replay => "",
        };
        format!(
            "To go on selling, start the previous binary again, and report this message.{more}\n\
             See docs/emergencies.md#the-data-does-not-fit-a-new-build"
        )
    }
}

impl fmt::Display for Misfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "group {}: {}", self.group, self.detail)
    }
}
