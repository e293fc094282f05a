//! What needs an operator: the kinds of problems, and the remedy of each.

use strum::{IntoStaticStr, VariantArray};

/// The page that has a section for every kind.
pub const EMERGENCIES: &str = "docs/emergencies.md";

/// A kind of problem. Operators' alerts match on its name, so do not rename one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Kind {
    GroupHalted,
    BrokenInvariant,
    DamagedFile,
    BackupFailing,
    NotReady,
    NodeDown,
    ReplicasDiffer,
    DiskFilling,
    CertificateExpiring,
    PaymentAccount,
    RefundFailed,
    EmailFailing,
    EmailGivenUp,
    StartShifted,
    WorkStuck,
}

impl Kind {
    /// What the operator should do.
    pub fn remedy(self) -> &'static str {
        match self {
            Self::GroupHalted => {
                "If it has halted for all nodes, report the bug, and install a version that fixes \
                 it; delete nothing. If it has halted only on this node, restart the node. See \"A \
                 halted group\" in docs/operations.md."
            }
            Self::BrokenInvariant => {
                "This is a bug in boxoffice: report it, and pause the sale that is named. Before \
                 you restart a node, read \"A broken invariant\" in docs/backup.md."
            }
            Self::DamagedFile => {
                "Check the node's disk and memory. The node replaces the file by itself if it can; \
                 do not restart it before that. See \"Damaged files\" in docs/operations.md."
            }
            Self::BackupFailing => {
                "Repair the cause, such as the bucket's key or the mount, and run `boxoffice \
                 backup create`. See \"Backups fail\" in docs/backup.md."
            }
            Self::NotReady => {
                "This node sells nothing. See BoxofficeNotReady in docs/operations.md."
            }
            Self::NodeDown => {
                "Start that node, or replace it: see \"A dead node\" in docs/members.md."
            }
            Self::ReplicasDiffer => "See \"Replicas that differ\" in docs/operations.md.",
            Self::DiskFilling => {
                "Free some space, or enlarge the disk. Sales stop when it is full."
            }
            Self::CertificateExpiring => {
                "Replace its files, for example with `boxoffice cluster cert renew`. The node \
                 loads them by itself."
            }
            Self::PaymentAccount => {
                "Nobody can pay. Check the key and the account; the node's log has the provider's \
                 reason."
            }
            Self::RefundFailed => {
                "Refund again, or pay these buyers in another way. The console lists their orders. \
                 `boxoffice check payments` lists payments that have no order."
            }
            Self::EmailFailing => {
                "Check the mail server, its quota and the section [mail]. The e-mails are retried; \
                 refused ones for three days."
            }
            Self::EmailGivenUp => {
                "Repair the mail server. Buyers still find their tickets in the shop, and the \
                 console can send an order again."
            }
            Self::StartShifted => {
                "This version has newer rules for the venue's time zone. Open each event in the \
                 console, and choose its start."
            }
            Self::WorkStuck => {
                "The work is retried, and other work goes on. Remove the cause. A panic is a bug: \
                 report it with the node's log."
            }
        }
    }

    /// An anchor in [`EMERGENCIES`], without the `#`.
    pub fn section(self) -> &'static str {
        match self {
            Self::GroupHalted => "a-group-has-halted",
            Self::BrokenInvariant => "an-invariant-is-broken",
            Self::DamagedFile => "a-file-is-damaged",
            Self::BackupFailing => "backups-fail",
            Self::NotReady => "a-node-is-not-ready",
            Self::NodeDown => "a-node-is-down",
            Self::ReplicasDiffer => "replicas-differ",
            Self::DiskFilling => "a-disk-is-full-or-slow",
            Self::CertificateExpiring => "a-certificate-expires",
            Self::PaymentAccount => "nobody-can-pay",
            Self::RefundFailed => "a-refund-has-failed",
            Self::EmailFailing | Self::EmailGivenUp => "e-mails-do-not-arrive",
            Self::StartShifted => "an-event-shows-the-wrong-time",
            Self::WorkStuck => "background-work-is-stuck",
        }
    }

    /// A name that only a newer node knows gets the first section.
    pub fn section_of(name: &str) -> &'static str {
        let kind = Self::VARIANTS.iter().find(|kind| kind.into_str() == name);
        kind.map_or("start-here", |kind| kind.section())
    }

    /// `cause` says what is wrong and where. It must not contain personal data.
    pub fn because(self, cause: impl Into<String>) -> Problem {
        Problem { kind: self, cause: cause.into(), count: 1 }
    }
}

/// One thing that is wrong now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub kind: Kind,
    pub cause: String,
    /// How many things have this cause.
    pub count: usize,
}
