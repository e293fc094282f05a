//! Detects a node that was reverted while it ran, such as a virtual machine that resumes from a
//! snapshot with its memory. It does not start again, so the check of starts in `peers::records`
//! never sees it. Two checks do, and each is a proof: no order, delay or repetition of messages
//! makes a healthy node fail them.
//!
//! **It has less than it reported.** Every call and every response says what the sender remembers
//! of the receiver's synced state. The receiver compares that with its state *now*, before it acts
//! on the message (`PeerClient::check_remembered`). It reported that state in the past, and its
//! state never goes back. So it can only have less if it has lost something. It then expels itself.
//!
//! **It has as much, but something else.** A leader needs nobody to fill its log again. It uses the
//! same entry ids for other commands, and Raft takes equal ids for equal entries. So a follower
//! compares the content of every entry that it is sent again. It also compares the entry that they
//! follow, by a checksum, unless it has just acknowledged that one to the same leader. If two
//! entries with one id differ, the node that created them was reverted.
//!
//! A reverted node can also help to elect a leader that lacks committed entries, while the nodes
//! that know them are away. These nodes cannot tell who was reverted, so they expel nobody. But
//! they keep their entries, and acknowledge none of that leader.

use std::cmp::Ordering;

use boxoffice_cluster_config::ids::NodeId;

use super::core::GroupCore;
use crate::log::{EntryId, GroupLog, GroupState, Vote};
use crate::peers::refusal;
use crate::proto::{self, refused::Reason};

/// Checks that an append continues the history that this node has. It reads the log only for
/// entries that the node already has.
///
/// # Errors
/// The refusal to respond with. If the reverted node is this one, it is expelled.
pub fn check_append(core: &GroupCore, append: &proto::Append) -> Result<(), proto::Refused> {
    let state = core.group_log.state();
    let vote = append.vote.unwrap_or_default();
    let group = core.id;
    if Some(Vote { term: vote.term, node: vote.node, committed: vote.committed }) < state.vote {
        // The sender no longer leads, which Raft tells it.
        return Ok(());
    }

    let refuse = |reason, detail: String| {
        core.peers.refusals().count_identity(&NodeId(vote.node), &detail);
        Err(refusal(reason, &detail))
    };
    if let Some(EntryId { node, index, .. }) = first_reused_id(&core.group_log, &state, append) {
        let detail = format!(
            "n{node} was reverted to an earlier state: it has created two different entries \
             {index} in {group}"
        );
        if node == core.node.0 {
            core.peers.expel_as_stale(vote.node, &detail);
        }
        return refuse(if node == vote.node { Reason::StaleNode } else { Reason::Other }, detail);
    }

    let mut ids =
        append.previous.map(EntryId::from).into_iter().chain(append.entries.iter().map(id_of));
    if let Some(committed) = state.committed
        && ids.any(|id| contradicts(id, committed))
    {
        return refuse(
            Reason::Other,
            format!(
                "the leader of {group} lacks committed entries: a reverted node took part in \
                 its election"
            ),
        );
    }

    // Purged entries cannot be compared. But they were committed, which the leader that created
    // them knows, unless it has forgotten it.
    let confirmed = append.committed.map(|id| id.index);
    let purged = state.purged.map(|id| id.index);
    let mut own =
        append.entries.iter().filter(|entry| (entry.term, entry.node) == (vote.term, vote.node));
    if own.any(|entry| confirmed < Some(entry.index) && Some(entry.index) <= purged) {
        return Err(refusal(
            Reason::Other,
            "the call is outdated: its entries are committed and purged",
        ));
    }
    Ok(())
}

/// The first entry that the leader and this node both have, with different content.
fn first_reused_id(log: &GroupLog, state: &GroupState, append: &proto::Append) -> Option<EntryId> {
    let previous = append.previous.map(EntryId::from).zip(append.previous_checksum);
    let repeated = append
        .entries
        .iter()
        .take_while(|entry| state.last.is_some_and(|last| entry.index <= last.index));
    let mut sent = previous
        .into_iter()
        .chain(repeated.map(|entry| (id_of(entry), crc32c::crc32c(&entry.payload))));
    sent.find(|(id, theirs)| checksum(log, *id).is_some_and(|own| own != *theirs)).map(|(id, _)| id)
}

/// Whether no log can have both entries. Ids grow along a log.
fn contradicts(id: EntryId, committed: EntryId) -> bool {
    match id.index.cmp(&committed.index) {
        Ordering::Less => id > committed,
        Ordering::Equal => id != committed,
        Ordering::Greater => false,
    }
}

/// The CRC-32C of an entry. `None` if the log does not have it, or cannot read it.
pub fn checksum(log: &GroupLog, id: EntryId) -> Option<u32> {
    let entries = log.read(id.index..id.index.saturating_add(1), usize::MAX).ok()?;
    entries.first().filter(|entry| entry.id == id).map(|entry| crc32c::crc32c(&entry.payload))
}

fn id_of(entry: &proto::Entry) -> EntryId {
    EntryId { term: entry.term, node: entry.node, index: entry.index }
}
