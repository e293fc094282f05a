//! How far the log of a group is synced on a node. Every message to a peer contains this;
//! `peers::records` describes its use.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::log::{EntryId, GroupState, Vote};
use crate::proto;

/// A vote, and the last entry under that vote. Later states of a disk compare as greater, see
/// `peers::records`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Synced {
    /// The saved vote.
    pub vote: Option<Vote>,
    /// An entry that the vote's leader also has. Entries that a new leader may still remove do not
    /// count.
    pub last: Option<EntryId>,
}

/// The synced state of one group.
#[derive(Debug, Default)]
pub struct SyncedGroup {
    /// The vote and the last entry on the disk when the node started.
    at_start: Synced,
    now: Mutex<Synced>,
}

impl SyncedGroup {
    /// The state of log and newest snapshot at the start. An installed snapshot may be ahead of the
    /// log.
    pub fn found(state: &GroupState, snapshot: Option<EntryId>) -> Self {
        let at_start = Synced { vote: state.vote, last: state.last.max(snapshot) };
        Self { at_start, now: Mutex::new(Synced { vote: state.vote, last: state.committed }) }
    }

    /// Records a synced vote and entry. The state never goes back.
    pub fn record(&self, vote: Option<Vote>, last: Option<EntryId>) {
        let mut now = self.now.lock();
        *now = (*now).max(Synced { vote, last });
    }

    /// The current state.
    pub fn now(&self) -> Synced {
        *self.now.lock()
    }
}

/// All groups of this node, by number.
#[derive(Debug, Default)]
pub struct SyncedGroups(pub BTreeMap<u32, Arc<SyncedGroup>>);

impl SyncedGroups {
    /// The current state of one group; `None` if this node does not have it.
    pub fn of(&self, group: u32) -> Option<proto::Synced> {
        self.0.get(&group).map(|group| group.now().into())
    }

    /// Whether this node has lost something that a peer remembers it to have had of a group.
    pub fn has_less_than(&self, group: u32, remembered: Synced) -> bool {
        self.0.get(&group).is_some_and(|group| group.now().max(group.at_start) < remembered)
    }

    /// The current state of all groups.
    pub fn all(&self) -> Vec<proto::GroupSynced> {
        self.0.iter().map(|(group, synced)| to_wire(*group, synced.now())).collect()
    }

    /// The state of all groups when the node started.
    pub fn at_start(&self) -> Vec<proto::GroupSynced> {
        self.0.iter().map(|(group, synced)| to_wire(*group, synced.at_start)).collect()
    }
}

pub fn to_wire(group: u32, synced: Synced) -> proto::GroupSynced {
    proto::GroupSynced { group, synced: Some(synced.into()) }
}

pub fn from_wire(groups: &[proto::GroupSynced]) -> impl Iterator<Item = (u32, Synced)> {
    groups.iter().map(|group| (group.group, group.synced.unwrap_or_default().into()))
}

impl From<Synced> for proto::Synced {
    fn from(synced: Synced) -> Self {
        let vote = synced.vote.map(|vote| proto::Vote {
            term: vote.term,
            node: vote.node,
            committed: vote.committed,
        });
        Self { vote, last: synced.last.map(Into::into) }
    }
}

impl From<proto::Synced> for Synced {
    fn from(synced: proto::Synced) -> Self {
        let vote = synced.vote.map(|vote| Vote {
            term: vote.term,
            node: vote.node,
            committed: vote.committed,
        });
        Self { vote, last: synced.last.map(Into::into) }
    }
}
