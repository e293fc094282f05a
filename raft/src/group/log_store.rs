//! openraft's log storage on one group of the durable log. All writes go through the log's queue,
//! in order.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;

use openraft::storage::{IOFlushed, LogState, RaftLogStorage};
use openraft::{OptionalSend, RaftLogReader};
use tokio::sync::oneshot;

use super::progress::Progress;
use crate::codec;
use crate::log::{Entry, GroupLog, LogError};
use crate::peers::synced::SyncedGroup;
use crate::types::{Config, LogId, RaftEntry, RaftVote, entry_id, log_id, raft_vote, vote};

/// The log of one group, as openraft uses it.
#[derive(Clone)]
pub struct LogStore {
    log: GroupLog,
    progress: Arc<Progress>,
    synced: Arc<SyncedGroup>,
    /// Maximum size of the entries that one replication call reads, in bytes.
    read_bytes_max: usize,
}

impl LogStore {
    pub fn new(
        log: GroupLog,
        progress: Arc<Progress>,
        synced: Arc<SyncedGroup>,
        read_bytes_max: usize,
    ) -> Self {
        Self { log, progress, synced, read_bytes_max }
    }

    /// Advances the group's clock, so that new entries get a later stamp than every entry in the
    /// log, applied or not.
    pub fn note_stamps(&self) -> io::Result<()> {
        let state = self.log.state();
        let Some(last) = state.last else { return Ok(()) };
        let first = state.purged.map_or(0, |purged| purged.index + 1);
        let mut end = last.index + 1;
        while end > first {
            let start = end.saturating_sub(64).max(first);
            let entries = self.read_all(start, end)?;
            if let Some(stamp) =
                entries.iter().rev().find_map(|entry| codec::stamp_of(&entry.payload))
            {
                self.progress.clock.note(stamp);
                return Ok(());
            }
            end = start;
        }
        Ok(())
    }

    fn read_all(&self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        let mut entries = self.log.read(start..end, usize::MAX).map_err(to_io)?;
        while let Some(last) = entries.last()
            && last.id.index + 1 < end
        {
            let more = self.log.read(last.id.index + 1..end, usize::MAX).map_err(to_io)?;
            if more.is_empty() {
                break;
            }
            entries.extend(more);
        }
        Ok(entries)
    }
}

fn to_io(error: LogError) -> io::Error {
    io::Error::other(error)
}

fn decode(entries: Vec<Entry>) -> io::Result<Vec<RaftEntry>> {
    entries.into_iter().map(|entry| codec::from_log(entry).map_err(io::Error::from)).collect()
}

impl RaftLogReader<Config> for LogStore {
    async fn try_get_log_entries<RB>(&mut self, range: RB) -> Result<Vec<RaftEntry>, io::Error>
    where
        RB: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let start = match range.start_bound() {
            Bound::Included(index) => *index,
            Bound::Excluded(index) => index.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let next = self.log.state().last.map_or(0, |last| last.index + 1);
        let end = match range.end_bound() {
            Bound::Included(index) => index.saturating_add(1).min(next),
            Bound::Excluded(index) => (*index).min(next),
            Bound::Unbounded => next,
        };
        if start >= end {
            return Ok(Vec::new());
        }
        decode(self.read_all(start, end)?)
    }

    async fn read_vote(&mut self) -> Result<Option<RaftVote>, io::Error> {
        Ok(self.log.state().vote.map(raft_vote))
    }

    async fn limited_get_log_entries(
        &mut self,
        start: u64,
        end: u64,
    ) -> Result<Vec<RaftEntry>, io::Error> {
        match self.log.read(start..end, self.read_bytes_max) {
            // An error would stop the core and discard its state, which the repair needs. Without
            // entries, openraft sends heartbeats until a snapshot has replaced them. Its contract
            // forbids that result, so a test in `tests/nodes/snapshots.rs` pins it.
            Err(LogError::Damaged { .. } | LogError::Io { .. }) => Ok(Vec::new()),
            read => decode(read.map_err(to_io)?),
        }
    }
}

impl RaftLogStorage<Config> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Config>, io::Error> {
        let state = self.log.state();
        Ok(LogState {
            last_purged_log_id: state.purged.map(log_id),
            last_log_id: state.last.map(log_id),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, new: &RaftVote) -> Result<(), io::Error> {
        let (done, saved) = oneshot::channel();
        let vote = vote(new);
        let synced = self.synced.clone();
        self.log.save_vote(
            vote,
            Box::new(move |result| {
                if result.is_ok() {
                    synced.record(Some(vote), None);
                }
                // openraft may have stopped waiting.
                let _ = done.send(result);
            }),
        );
        saved
            .await
            .map_err(|_stopped| io::Error::other("the log stopped before it stored the vote"))?
            .map_err(to_io)
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<(), io::Error> {
        if let Some(committed) = committed {
            self.log.save_committed(entry_id(&committed));
        }
        Ok(())
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>, io::Error> {
        let state = self.log.state();
        Ok(state.committed.min(state.last).map(log_id))
    }

    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<Config>) -> Result<(), io::Error>
    where
        I: IntoIterator<Item = RaftEntry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<Entry> = entries.into_iter().map(codec::to_log).collect();
        if let Some(stamp) = entries.iter().rev().find_map(|entry| codec::stamp_of(&entry.payload))
        {
            self.progress.clock.note(stamp);
        }

        // The entries come from the leader that the saved vote is for, or from this node if there
        // is no vote yet.
        let vote = self.log.state().vote;
        let last = entries.last().map(|entry| entry.id);
        let synced = self.synced.clone();
        self.log.append(
            entries,
            Box::new(move |result| {
                if result.is_ok() {
                    synced.record(vote, last);
                }
                flushed.io_completed(result.map_err(to_io));
            }),
        );
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> Result<(), io::Error> {
        self.log.truncate_after(last.map(|id| id.index));
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> Result<(), io::Error> {
        self.log.purge(entry_id(&upto));
        Ok(())
    }
}
