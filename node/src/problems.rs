//! What needs an operator: the kinds of problems, and the remedy of each.

use strum::IntoStaticStr;

/// A kind of problem. Operators' alerts match on its name, so do not rename one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Kind {
    GroupHalted,

    BrokenInvariant,

    DamagedFile,

    BackupFailing,
}

impl Kind {
    /// What the operator should do.
    pub fn remedy(self) -> &'static str {
        match self {
            Self::GroupHalted => {
                "If `boxoffice doctor` shows it on one node only, restart or replace that node. \
                 Otherwise report the bug, and install a version that fixes it. See \"A halted \
                 group\" in docs/operations.md."
            }

            Self::BrokenInvariant => "See docs/operations.md.",

            Self::DamagedFile => {
                "Check the node's disk and memory. The node replaces the file by itself if it can; \
                 do not restart it before that. See \"Damaged files\" in docs/operations.md."
            }

            Self::BackupFailing => "See docs/backup.md.",
        }
    }

    /// `cause` says what is wrong and where. It must not contain personal data.
    pub fn because(self, cause: impl Into<String>) -> Problem {
        Problem { kind: self, cause: cause.into() }
    }
}

/// One thing that is wrong now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub kind: Kind,
    pub cause: String,
}
