//! Problems of an upload, and notices about it, each with a JSON pointer, a code and a description.

use std::collections::BTreeMap;
use std::fmt;

use strum::{Display, IntoStaticStr};

use super::Fix;

/// Most problems (or notices) that are listed. Further ones are only counted.
pub const LISTED_MAX: usize = 100;

/// The type of a problem. Its name is part of the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, Display)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Code {
    /// A value is missing or has the wrong type.
    WrongType,
    /// A coordinate is not a number, or is outside the drawing.
    BadCoordinate,
    /// A label is empty, missing or "?".
    MissingLabel,
    /// A label is too long or contains control characters.
    BadLabel,
    /// Two seats have the same identifier.
    DuplicateSeatId,
    /// Two seats of a row have the same label.
    DuplicateSeat,
    /// Two rows of a section have the same label.
    DuplicateRow,
    /// Two sections or areas have the same label.
    DuplicateSection,
    /// Two seats have the same full label of section, row and seat.
    DuplicateLabel,
    /// Two categories have the same key.
    DuplicateCategory,
    /// A seat or area has no category, and neither has its section.
    MissingCategory,
    /// A category is used but not defined.
    UnknownCategory,
    /// A capacity is missing or out of range.
    BadCapacity,
    /// Something is for sale that a plan cannot represent.
    Unsupported,
    /// There is more of something than a plan can have.
    TooMany,
    /// There are neither seats nor areas.
    EmptyPlan,
    /// Notice: a fix was applied here.
    Renumbered,
    /// Notice: something was left out or set by default.
    Assumed,
}

impl Code {
    /// The fix that solves every problem of this type, if there is one.
    pub fn fix(self) -> Option<Fix> {
        match self {
            Code::MissingLabel
            | Code::DuplicateSeatId
            | Code::DuplicateSeat
            | Code::DuplicateRow
            | Code::DuplicateSection => Some(Fix::Renumber),
            _ => None,
        }
    }
}

/// A problem or a notice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// JSON pointer (RFC 6901) into the upload.
    pub pointer: String,
    pub code: Code,
    pub detail: String,
}

/// Problems or notices in the order in which they were found. All are counted, and the first
/// [`LISTED_MAX`] are listed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Problems {
    pub listed: Vec<Problem>,
    /// Number of problems of each type, listed or not.
    pub counts: BTreeMap<Code, usize>,
}

impl Problems {
    /// Adds a problem. The closure runs only if the problem is listed, so that a million of them
    /// cost little.
    pub(super) fn add(&mut self, code: Code, describe: impl FnOnce() -> (String, String)) {
        *self.counts.entry(code).or_default() += 1;
        if self.listed.len() < LISTED_MAX {
            let (pointer, detail) = describe();
            self.listed.push(Problem { pointer, code, detail });
        }
    }

    /// Number of all problems, listed or not.
    pub fn total(&self) -> usize {
        self.counts.values().sum()
    }

    /// The fix with which the same upload would be accepted. `None` if other problems would remain.
    pub fn fix(&self) -> Option<Fix> {
        let mut fixes = self.counts.keys().map(|code| code.fix());
        let first = fixes.next()??;
        fixes.all(|fix| fix == Some(first)).then_some(first)
    }
}

impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, (code, count)) in self.counts.iter().enumerate() {
            let comma = if position == 0 { "" } else { ", " };
            write!(f, "{comma}{count} x {code}")?;
        }
        Ok(())
    }
}
