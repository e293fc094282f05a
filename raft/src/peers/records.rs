//! Records of the peers, so that no node comes back with less than it had acknowledged.
//!
//! The decision of a quorum holds because each of its nodes remembers it. A node that forgot (its
//! disk was lost, an old copy of its data directory was restored, its virtual machine was rolled
//! back) would let another quorum decide the opposite, so it must never take part again.
//!
//! **What is recorded** for each node: the random id of its data directory, its last start, and for
//! each group the greatest pair *(vote, last entry under that vote)* that it reported as synced.
//! Nodes report this with every message, before any other node relies on it.
//!
//! **When it is checked**: a start of a node takes part only after each peer has checked it. A call
//! names the start of the caller and the start that it is meant for. If the receiver does not know
//! the first or is not the second, it does nothing and returns `UnknownStart`. The node that does
//! not know the other one's start then pings it *at its address* and gets its introduction: the id
//! of the directory, the number of the start, and the vote and last entry of each group as they
//! were on the disk. So of two processes with copies of one directory, only the one at the node's
//! address takes part. `reverts` describes the checks of a node that is already running.
//!
//! **What is refused**: another directory; a start whose number is not greater than that of the
//! last one (two starts from the same copy); and a group with a smaller pair than the recorded one.
//!
//! **Why the pairs are sufficient**: pairs compare by vote first. All writes of a group go through
//! one queue, in order (`log`). So a crash leaves a state between two writes, and each disk that
//! has a vote also has everything that was synced before it. Votes only grow: openraft saves only
//! greater ones, and (term, node, not committed) is less than (term, node, committed). Under one
//! vote, a log loses entries only where it differs from that vote's leader. A pair names entries
//! that this leader has: appended under the vote, committed, or part of a snapshot. They stay until
//! a greater vote is saved. Neither a purge nor an installed snapshot lowers the last entry: a
//! purge keeps the mark of the last entry that it removed, and a snapshot is durable before it
//! replaces the log, and counts as its last entry. So an undamaged node never has a smaller pair
//! than it reported, and a node with an equal or greater pair lacks nothing that it reported.
//! Learners do not vote, but they save the vote of the leader that they follow, so the same holds
//! for them.
//!
//! **On disk**: the start of a node is stored before it takes part, the pairs at most a second
//! later.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;
use prost::Message;
use tokio::sync::Notify;

use super::synced::{Synced, from_wire, to_wire};
use crate::blocking::blocking;
use crate::disk::Disk;
use crate::disk::files::{Damaged, read_checked, scrub_checked, write_checked};
use crate::env::Boot;
use crate::proto;

const RECORDS_FILE: &str = "peer-records";

/// The record of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Record {
    directory: u64,
    boot: Boot,
    synced: BTreeMap<u32, Synced>,
}

/// Whether a start of a peer may take part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Admission {
    /// It may.
    Yes,
    /// It was not checked yet.
    NotYet,
    /// It may not, for this reason.
    Refused(String),
}

#[derive(Default)]
struct State {
    records: BTreeMap<u64, Record>,
    /// The start of each node that may take part.
    admitted: BTreeMap<u64, u64>,
    /// The last start of a node that was refused, and why.
    refused: BTreeMap<u64, (u64, String)>,
    /// Nodes with a start that is not checked yet.
    unknown: BTreeSet<u64>,
    /// Whether the records differ from the file.
    changed: bool,
}

pub struct PeerRecords {
    disk: Arc<dyn Disk>,
    dir: PathBuf,
    inline: bool,
    state: Mutex<State>,
    /// Whether the file must exist. Held while it is written.
    is_stored: Mutex<bool>,
    unknown: Notify,
}

impl PeerRecords {
    /// Loads the stored records.
    ///
    /// # Errors
    /// Any I/O error. A damaged file is an error too, because it protects the cluster from old
    /// copies.
    pub fn open(disk: Arc<dyn Disk>, dir: &Path, inline: bool) -> io::Result<Self> {
        let records = match read_checked(disk.as_ref(), &dir.join(RECORDS_FILE)) {
            Ok(bytes) => decode(&bytes)?,
            Err(error) if error.kind() == ErrorKind::NotFound => BTreeMap::new(),
            Err(error) => return Err(error),
        };
        let admitted = records.iter().map(|(node, record)| (*node, record.boot.nonce)).collect();
        let is_stored = Mutex::new(disk.exists(&dir.join(RECORDS_FILE)));
        let state = Mutex::new(State { records, admitted, ..State::default() });
        Ok(Self { disk, dir: dir.to_owned(), inline, state, is_stored, unknown: Notify::new() })
    }

    /// The start of a node that may take part, if there is one.
    pub fn admitted(&self, node: u64) -> Option<u64> {
        self.state.lock().admitted.get(&node).copied()
    }

    /// Whether this start of a node may take part.
    pub fn admission(&self, node: u64, start: u64) -> Admission {
        let state = self.state.lock();
        match state.refused.get(&node) {
            _ if state.admitted.get(&node) == Some(&start) => Admission::Yes,
            Some((refused, reason)) if *refused == start => Admission::Refused(reason.clone()),
            _ => Admission::NotYet,
        }
    }

    /// Requests a ping of a node whose start is not checked yet.
    pub fn request_ping(&self, node: u64) {
        if self.state.lock().unknown.insert(node) {
            self.unknown.notify_one();
        }
    }

    /// Waits for nodes that need a ping.
    pub async fn wait_for_ping_requests(&self) -> BTreeSet<u64> {
        loop {
            let nodes = std::mem::take(&mut self.state.lock().unknown);
            if !nodes.is_empty() {
                return nodes;
            }
            self.unknown.notified().await;
        }
    }

    /// Records what this start of a node reported as synced.
    pub fn record_synced(
        &self,
        node: u64,
        start: u64,
        synced: impl Iterator<Item = (u32, Synced)>,
    ) {
        let mut guard = self.state.lock();
        let state = &mut *guard;
        let Some(record) = state.records.get_mut(&node).filter(|record| record.boot.nonce == start)
        else {
            return;
        };
        for (group, synced) in synced {
            let known = record.synced.entry(group).or_default();
            if synced > *known {
                *known = synced;
                state.changed = true;
            }
        }
    }

    /// The most that this start of a node is known to have synced of a group.
    pub fn remembered(&self, node: u64, start: u64, group: u32) -> Option<proto::Synced> {
        let state = self.state.lock();
        let record = state.records.get(&node).filter(|record| record.boot.nonce == start)?;
        record.synced.get(&group).map(|synced| (*synced).into())
    }

    /// Checks a start, and stores it durably before it may take part.
    ///
    /// # Errors
    /// `PermissionDenied` if the start is refused, or any I/O error.
    pub async fn check(
        self: &Arc<Self>,
        node: u64,
        introduction: &proto::Introduction,
    ) -> io::Result<()> {
        let boot = Boot { number: introduction.boot, nonce: introduction.nonce };
        {
            let mut guard = self.state.lock();
            let state = &mut *guard;
            if state.admitted.get(&node) == Some(&boot.nonce) {
                return Ok(());
            }
            let known = state.records.get(&node);
            if let Err(reason) = known.map_or(Ok(()), |known| known.compare(introduction)) {
                state.refused.insert(node, (boot.nonce, reason.clone()));
                return Err(io::Error::new(ErrorKind::PermissionDenied, reason));
            }
            let synced = known.map(|known| known.synced.clone()).unwrap_or_default();
            state.records.insert(node, Record { directory: introduction.directory, boot, synced });
            state.changed = true;
        }
        self.save().await?;
        self.state.lock().admitted.insert(node, boot.nonce);
        Ok(())
    }

    /// Writes the records, if they have changed.
    ///
    /// # Errors
    /// Any I/O error. The next call tries again.
    pub async fn save(self: &Arc<Self>) -> io::Result<()> {
        let records = self.clone();
        blocking(self.inline, move || records.write()).await
    }

    /// See [`scrub_checked`].
    pub(crate) fn scrub(&self) -> Option<Damaged> {
        if !*self.is_stored.lock() {
            return None;
        }
        scrub_checked(self.disk.as_ref(), &self.dir, RECORDS_FILE, || {
            self.state.lock().changed = true;
            self.write()
        })
    }

    fn write(&self) -> io::Result<()> {
        let mut is_stored = self.is_stored.lock();
        let bytes = {
            let mut state = self.state.lock();
            if !std::mem::take(&mut state.changed) {
                return Ok(());
            }
            encode(&state.records)
        };
        let written = write_checked(self.disk.as_ref(), &self.dir, RECORDS_FILE, &bytes);
        *is_stored |= written.is_ok();
        if written.is_err() {
            self.state.lock().changed = true;
        }
        written
    }
}

impl Record {
    /// Checks that a start has everything that this record contains. Returns the reason if not.
    fn compare(&self, introduction: &proto::Introduction) -> Result<(), String> {
        let boot = Boot { number: introduction.boot, nonce: introduction.nonce };
        if introduction.directory != self.directory {
            return Err("this is not the node's data directory: the original was lost or replaced"
                .to_owned());
        }
        if boot == self.boot {
            return Ok(());
        }
        if boot.number <= self.boot.number {
            let number = boot.number;
            let last = self.boot.number;
            return Err(format!(
                "the data directory is a copy: this is start {number}, but start {last} of the \
                 node already took part"
            ));
        }

        let found: BTreeMap<u32, Synced> = from_wire(&introduction.groups).collect();
        let lacks = |(group, known): &(&u32, &Synced)| {
            found.get(group).copied().unwrap_or_default() < **known
        };
        match self.synced.iter().find(lacks) {
            Some((group, _)) => Err(format!(
                "the data directory is an old copy: g{group} lacks votes or entries that the node \
                 acknowledged"
            )),
            None => Ok(()),
        }
    }
}

fn encode(records: &BTreeMap<u64, Record>) -> Vec<u8> {
    let peer = |(node, record): (&u64, &Record)| proto::PeerRecord {
        node: *node,
        directory: record.directory,
        boot: record.boot.number,
        nonce: record.boot.nonce,
        groups: record.synced.iter().map(|(group, synced)| to_wire(*group, *synced)).collect(),
    };
    proto::PeerRecords { peers: records.iter().map(peer).collect() }.encode_to_vec()
}

fn decode(bytes: &[u8]) -> io::Result<BTreeMap<u64, Record>> {
    let records = proto::PeerRecords::decode(bytes)
        .map_err(|error| io::Error::new(ErrorKind::InvalidData, error))?;
    let record = |peer: proto::PeerRecord| {
        let boot = Boot { number: peer.boot, nonce: peer.nonce };
        (
            peer.node,
            Record { directory: peer.directory, boot, synced: from_wire(&peer.groups).collect() },
        )
    };
    Ok(records.peers.into_iter().map(record).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::SimDisk;
    use crate::log::{EntryId, Vote};

    const DIRECTORY: u64 = 77;

    /// Vote and last entry, each by term and node, and index.
    fn pair(vote: (u64, bool), last: (u64, u64)) -> Synced {
        let vote = Vote { term: vote.0, node: 1, committed: vote.1 };
        Synced { vote: Some(vote), last: Some(EntryId { term: last.0, node: 1, index: last.1 }) }
    }

    fn start(directory: u64, number: u64, nonce: u64, synced: Synced) -> proto::Introduction {
        proto::Introduction { directory, boot: number, nonce, groups: vec![to_wire(3, synced)] }
    }

    fn open(disk: &SimDisk) -> Arc<PeerRecords> {
        Arc::new(PeerRecords::open(Arc::new(disk.clone()), Path::new("/"), true).unwrap())
    }

    #[tokio::test]
    async fn a_start_must_have_all_that_was_acknowledged() {
        let disk = SimDisk::new();
        let records = open(&disk);
        assert_eq!(records.admission(2, 50), Admission::NotYet);
        records.check(2, &start(DIRECTORY, 5, 50, Synced::default())).await.unwrap();
        records.record_synced(2, 50, [(3, pair((7, true), (7, 100)))].into_iter());
        records.record_synced(2, 50, [(3, pair((7, true), (7, 90)))].into_iter());
        records.record_synced(2, 49, [(3, pair((9, true), (9, 900)))].into_iter());
        records.save().await.unwrap();
        let good = start(DIRECTORY, 6, 60, pair((7, true), (7, 100)));
        let later_vote = start(DIRECTORY, 6, 60, pair((8, false), (7, 95)));
        let bad = [
            ("another directory", start(DIRECTORY + 1, 6, 61, pair((9, true), (9, 900)))),
            (
                "a second start after the same one",
                start(DIRECTORY, 5, 61, pair((9, true), (9, 900))),
            ),
            ("an earlier start", start(DIRECTORY, 4, 61, pair((9, true), (9, 900)))),
            ("an entry is missing", start(DIRECTORY, 6, 61, pair((7, true), (7, 99)))),
            ("the vote was not committed yet", start(DIRECTORY, 6, 61, pair((7, false), (7, 100)))),
            ("a vote is missing", start(DIRECTORY, 6, 61, pair((6, true), (6, 900)))),
            ("a group is missing", proto::Introduction { groups: Vec::new(), ..good.clone() }),
        ];
        for restarts in 0..3 {
            for (what, start) in &bad {
                let records = open(&disk);
                let refused = records.check(2, start).await.unwrap_err();
                assert_eq!(
                    refused.kind(),
                    ErrorKind::PermissionDenied,
                    "{what}, after {restarts} restarts"
                );
                assert!(
                    matches!(records.admission(2, start.nonce), Admission::Refused(_)),
                    "{what}"
                );
                assert_eq!(records.admission(2, 50), Admission::Yes, "the good start goes on");
            }
        }

        for start in [good, later_vote] {
            let records = open(&disk.fork());
            records.check(2, &start).await.unwrap();
            assert_eq!(
                (records.admission(2, 50), records.admission(2, 60)),
                (Admission::NotYet, Admission::Yes)
            );
        }
    }

    #[tokio::test]
    async fn a_start_that_cannot_be_remembered_takes_no_part() {
        let disk = SimDisk::new();
        let records = open(&disk);
        disk.fail_writes(true);
        let first = start(DIRECTORY, 1, 10, Synced::default());
        records.check(2, &first).await.unwrap_err();
        assert_eq!(records.admission(2, 10), Admission::NotYet);
        disk.fail_writes(false);
        records.check(2, &first).await.unwrap();
        assert_eq!(open(&disk).admission(2, 10), Admission::Yes);
    }
}
