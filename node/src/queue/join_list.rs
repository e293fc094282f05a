//! Join lists of queues: the ids of everyone who joined, in order. The ledger has only their number
//! and the hashes of their tiles.
//!
//! ```text
//! apply --> tail, index (memory)                 never waits for the disk
//!            '--> file: 16 bytes for each id,    once a second, and before a snapshot
//!                 at 16 * its number             of the group is written
//! start, snapshot of a peer --> compare the file with the ledger's hashes
//!                           --> fetch wrong tiles from other nodes --> index
//! ```
//! What a crash loses is in the log that follows the last snapshot, and apply adds it again.
//! `join_lists_worker.rs` does the rest.

mod index;
mod proofs;
mod shared;
mod tile_cache;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::merkle::{Hash, TILE, Tree, leaves, root};
use boxoffice_ledger::model::queue::{pack, unpack};
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_raft::disk::is_full;
use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use tokio::sync::Semaphore;

use index::{FETCH_MAX, Index};
use proofs::Blocks;
pub use shared::{SharedFiles, tile_name};
use tile_cache::TileCache;

/// The size of an id.
pub const ID_BYTES: u64 = 16;

/// The directory of the lists in the data directory.
const DIR: &str = "queues";

/// Clients' reads that run at a time. The first one of a tile takes some milliseconds.
const READS_AT_ONCE: usize = 2;

/// How long a list is kept after the start of its event.
const KEPT: Millis = Millis::from_mins(90 * 24 * 60);

/// Whether the list of an event is still kept.
pub fn is_kept(event: &Event, now: Timestamp) -> bool {
    now < event.expected_start().plus(KEPT)
}

/// The join lists of a node.
pub struct JoinLists {
    dir: PathBuf,
    /// Those of queues that people can join.
    open: RwLock<BTreeMap<EventId, Arc<JoinList>>>,
    blocks: Blocks,
    sending: TileCache,
    /// Permits for [`JoinLists::tile`] and [`JoinLists::proof`].
    pub reads: Semaphore,
}

impl JoinLists {
    /// The lists in a data directory.
    pub fn new(data_dir: &Path) -> Self {
        let open = RwLock::default();
        let blocks = Blocks::default();
        let sending = TileCache::default();
        Self {
            dir: data_dir.join(DIR),
            open,
            blocks,
            sending,
            reads: Semaphore::new(READS_AT_ONCE),
        }
    }

    /// Writes a list from a backup. Blocks.
    pub fn restore(&self, event: EventId, bytes: &[u8]) -> io::Result<()> {
        fs::create_dir_all(&self.dir)?;
        let mut file = File::create(self.dir.join(event.to_string()))?;
        file.write_all(bytes)?;
        file.sync_all()?;
        File::open(&self.dir)?.sync_all()
    }

    /// Adds people who joined. Runs on the apply path.
    pub fn add(&self, group: GroupId, event: EventId, first: u64, people: &[PersonId]) {
        self.open(group, event, first).add(first, people);
    }

    /// The list of an event. If it is new here, apply has added nothing to it since the group was
    /// opened, and it had `count` people then.
    pub fn open(&self, group: GroupId, event: EventId, count: u64) -> Arc<JoinList> {
        if let Some(list) = self.open.read().get(&event) {
            return Arc::clone(list);
        }
        let mut open = self.open.write();
        Arc::clone(open.entry(event).or_insert_with(|| {
            Arc::new(JoinList::new(Some(group), self.dir.join(event.to_string()), count))
        }))
    }

    /// The list of an event, to read it. One that is not open finds nobody.
    pub fn get(&self, event: EventId) -> Arc<JoinList> {
        if let Some(list) = self.open.read().get(&event) {
            return Arc::clone(list);
        }
        let path = self.dir.join(event.to_string());
        let count = fs::metadata(&path).map_or(0, |known| known.len() / ID_BYTES);
        let mut list = JoinList::new(None, path, count);
        list.state.get_mut().is_whole = false;
        Arc::new(list)
    }

    /// Whether this node has the whole list, of `count` people. A list is closed only after it was
    /// verified.
    pub fn is_complete(&self, event: EventId, count: u64) -> bool {
        let open = self.open.read().get(&event).cloned();
        open.map_or_else(|| self.get(event).count() >= count, |list| list.is_verified())
    }

    /// Frees the memory of a list to which nobody is added any more. Blocks.
    ///
    /// # Errors
    /// When the list cannot be written. It stays open then.
    pub fn close(&self, event: EventId) -> io::Result<()> {
        let Some(list) = self.open.read().get(&event).cloned() else { return Ok(()) };
        list.sync()?;
        let mut open = self.open.write();
        if list.state.lock().is_synced {
            open.remove(&event);
        }
        Ok(())
    }

    /// Deletes the list of an event.
    ///
    /// # Errors
    /// When the file cannot be deleted.
    pub fn remove(&self, event: EventId) -> io::Result<()> {
        self.open.write().remove(&event);
        match fs::remove_file(self.dir.join(event.to_string())) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }

    /// Call this when a group's state was replaced: apply continues with another number.
    pub fn reset(&self, group: GroupId) {
        self.open.write().retain(|_, list| list.group != Some(group));
    }

    /// Writes what apply has added since the last call. Blocks.
    pub fn write(&self) {
        let lists: Vec<_> =
            self.open.read().iter().map(|(event, list)| (*event, Arc::clone(list))).collect();
        for (event, list) in lists {
            if let Err(error) = list.write() {
                tracing::warn!(%event, %error, "failed to write a join list, retrying");
            }
        }
    }

    /// Makes the lists of a group durable. Call it before a snapshot of the group is written, on a
    /// thread that may block.
    ///
    /// # Errors
    /// When the disk is full. The log has to keep the entries with these people.
    pub fn sync(&self, group: GroupId) -> io::Result<()> {
        let lists: Vec<_> =
            self.open.read().values().filter(|list| list.group == Some(group)).cloned().collect();
        for list in lists {
            match list.sync() {
                Ok(()) => {}
                Err(error) if is_full(&error) => return Err(error),
                // The node compares the list with the ledger after its next start, and fetches what
                // is missing.
                Err(error) => {
                    tracing::error!(
                        %error,
                        file = %list.path.display(),
                        "failed to sync a join list"
                    )
                }
            }
        }
        Ok(())
    }

    /// The ids in a tile, 16 bytes each. An incomplete tile may lack those who joined in the last
    /// second. Blocks.
    ///
    /// # Errors
    /// When this node does not have the ids of the ledger's tree.
    pub fn tile(&self, event: EventId, tree: &Tree, tile: u64) -> io::Result<Bytes> {
        let len = tile_len(tile, tree.count());
        if let Some(known) = self.sending.get(event, tile, len == TILE) {
            return Ok(known);
        }
        let list = self.get(event);
        self.blocks.check(event, &list, tree, tile)?;
        Ok(self.sending.add(event, tile, pack(&list.read(tile * TILE, len)?)))
    }

    /// The person with a number, and the hashes that lead from there to the root of the list of the
    /// first `count` people. `tree` has at least these. Blocks.
    ///
    /// # Errors
    /// When this node does not have the ids.
    pub fn proof(
        &self,
        event: EventId,
        tree: &Tree,
        number: u64,
        count: u64,
    ) -> io::Result<(PersonId, Vec<Hash>)> {
        self.blocks.proof(event, &self.get(event), tree, number, count)
    }
}

/// The join list of one event.
pub struct JoinList {
    /// The event's group; `None` if the list is only read.
    group: Option<GroupId>,
    path: PathBuf,
    state: Mutex<State>,
    /// Held while the file is written.
    writing: Mutex<()>,
    /// Held until the file is durable, so that nobody else takes it for durable before.
    syncing: Mutex<()>,
}

struct State {
    /// Apply has added the ids from this number on since the group was opened.
    added_from: u64,
    /// Whether the ids before that were checked, and are in the index, except for those in `lost`.
    is_whole: bool,
    /// Tiles that no node has. The people in them are not found.
    lost: BTreeSet<u64>,
    /// The ids that are not in the file yet, and the number of the first of them.
    tail: Vec<PersonId>,
    tail_from: u64,
    is_synced: bool,
    before: Index,
    added: Index,
}

impl State {
    fn new(count: u64) -> Self {
        Self {
            added_from: count,
            is_whole: count == 0,
            lost: BTreeSet::new(),
            tail: Vec::new(),
            tail_from: count,
            is_synced: true,
            before: Index::default(),
            added: Index::default(),
        }
    }

    fn end(&self) -> u64 {
        self.tail_from + self.tail.len() as u64
    }

    /// The person with this number, if their id is not in the file yet.
    fn in_tail(&self, number: u64) -> Option<PersonId> {
        self.tail.get(number.checked_sub(self.tail_from)? as usize).copied()
    }
}

impl JoinList {
    fn new(group: Option<GroupId>, path: PathBuf, count: u64) -> Self {
        Self {
            group,
            path,
            state: Mutex::new(State::new(count)),
            writing: Mutex::default(),
            syncing: Mutex::default(),
        }
    }

    fn add(&self, first: u64, people: &[PersonId]) {
        let mut state = self.state.lock();
        if first != state.end() {
            // The list was opened with the count of a state whose last changes arrive only now.
            *state = State::new(first);
        }
        state.tail.extend_from_slice(people);
        state.is_synced = false;
        state.added.add(first, people);
    }

    /// The number of people in the list.
    pub fn count(&self) -> u64 {
        self.state.lock().end()
    }

    /// Whether this node has checked the whole list.
    pub fn is_verified(&self) -> bool {
        self.state.lock().is_whole
    }

    /// Whether there are parts of the list that no node has.
    pub fn has_lost_tiles(&self) -> bool {
        !self.state.lock().lost.is_empty()
    }

    /// Lets the worker compare the list with the ledger again. If parts are lost, that would change
    /// nothing.
    fn request_recheck(&self) {
        let mut state = self.state.lock();
        state.is_whole &= !state.lost.is_empty();
    }

    /// Whether this person is certainly not in the list. Does not read the file.
    pub fn lacks(&self, person: PersonId) -> bool {
        let state = self.state.lock();
        state.is_whole && state.before.find(person).chain(state.added.find(person)).next().is_none()
    }

    /// The numbers of a person, ascending. `None` if this node cannot read the list, or has not
    /// checked all of it yet: there may be lower ones. Blocks.
    pub fn numbers(&self, person: PersonId) -> Option<Vec<u64>> {
        Some(self.find_all(&[person])?.numbers)
    }

    /// Like [`Self::numbers`], for many people at once.
    pub fn find_all(&self, people: &[PersonId]) -> Option<FoundNumbers> {
        let mut found = Vec::with_capacity(people.len());
        let mut in_file = Vec::new();
        for (first, part) in (0..).step_by(FETCH_MAX).zip(people.chunks(FETCH_MAX)) {
            let state = Some(self.state.lock()).filter(|state| state.is_whole)?;
            state.added.fetch(part);
            for (at, &person) in (first..).zip(part) {
                // Ids in memory are compared here, and those in the file without the lock.
                for number in state.before.find(person).chain(state.added.find(person)) {
                    if number < state.tail_from {
                        in_file.push((at, number));
                    } else if state.in_tail(number) == Some(person) {
                        found.push((at, number));
                    }
                }
            }
        }

        for (at, number) in in_file {
            if self.read(number, 1).inspect_err(|_| self.request_recheck()).ok()? == [people[at]] {
                found.push((at, number));
            }
        }
        found.sort_unstable();
        let (owners, numbers) = found.into_iter().unzip();
        Some(FoundNumbers { owners, numbers })
    }

    /// The ids of `count` people, from a number on.
    ///
    /// # Errors
    /// When some of them are not here.
    pub fn read(&self, first: u64, count: u64) -> io::Result<Vec<PersonId>> {
        let end = first.saturating_add(count);
        let (written, mut tail) = {
            let state = self.state.lock();
            let place = |number: u64| {
                (number.clamp(state.tail_from, state.end()) - state.tail_from) as usize
            };
            (
                end.min(state.tail_from).saturating_sub(first),
                state.tail[place(first)..place(end)].to_vec(),
            )
        };
        let mut ids = Vec::new();
        if written > 0 {
            let mut bytes = vec![0; (written * ID_BYTES) as usize];
            File::open(&self.path)?.read_exact_at(&mut bytes, first * ID_BYTES)?;
            ids = unpack(&bytes).unwrap_or_default();
        }
        ids.append(&mut tail);
        if ids.len() as u64 == count { Ok(ids) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
    }

    /// The ids in a tile of a list with this many people.
    ///
    /// # Errors
    /// When some of them are not here.
    pub fn tile(&self, tile: u64, count: u64) -> io::Result<Vec<PersonId>> {
        self.read(tile.saturating_mul(TILE), tile_len(tile, count))
    }

    /// Whether the ids of a tile are those of the ledger's tree.
    pub fn has_tile(&self, tile: u64, tree: &Tree) -> bool {
        self.tile(tile, tree.count()).is_ok_and(|ids| is_tile(&ids, tile, tree))
    }

    /// Replaces the ids of a tile by those that another node sent. Returns false if they are not
    /// those of the ledger's tree.
    pub fn put_tile(&self, tile: u64, tree: &Tree, bytes: &[u8]) -> io::Result<bool> {
        let wanted = (tile_len(tile, tree.count()) * ID_BYTES) as usize;
        let Some(ids) = bytes.get(..wanted).and_then(unpack) else { return Ok(false) };
        if !is_tile(&ids, tile, tree) {
            return Ok(false);
        }
        let _turn = self.writing.lock();
        self.write_at(tile * TILE, &ids)?;
        self.state.lock().is_synced = false;
        Ok(true)
    }

    /// Makes the numbers of all people findable, once the tiles of the first `checked` people were
    /// compared with the ledger, except for those in `lost` tiles. Blocks for about a second for
    /// ten million people.
    pub fn complete(&self, checked: u64, lost: BTreeSet<u64>) -> io::Result<()> {
        let count = self.state.lock().added_from;
        let mut before = Index::default();
        if count > checked {
            // A snapshot has replaced the ledger since.
            return Ok(());
        }

        for tile in (0..count.div_ceil(TILE)).filter(|tile| !lost.contains(tile)) {
            before.add(tile * TILE, &self.tile(tile, count)?);
        }
        let mut state = self.state.lock();
        if state.added_from == count {
            state.before = before;
            state.lost = lost;
            state.is_whole = true;
        }
        Ok(())
    }

    /// The number of different people among the first `count`. Those in lost tiles count as
    /// different. Blocks for some seconds for ten million people.
    pub fn distinct(&self, count: u64) -> io::Result<u64> {
        let mut people = Vec::with_capacity(count as usize);
        let mut unknown = 0;
        let lost = self.state.lock().lost.clone();
        for tile in 0..count.div_ceil(TILE) {
            match lost.contains(&tile) {
                true => unknown += tile_len(tile, count),
                false => people.append(&mut self.tile(tile, count)?),
            }
        }
        people.sort_unstable();
        people.dedup();
        Ok(people.len() as u64 + unknown)
    }

    fn write(&self) -> io::Result<()> {
        let _turn = self.writing.lock();
        let (first, tail) = {
            let state = self.state.lock();
            (state.tail_from, state.tail.clone())
        };
        if tail.is_empty() {
            return Ok(());
        }
        self.write_at(first, &tail)?;
        let mut state = self.state.lock();
        if state.tail_from == first {
            state.tail.drain(..tail.len());
            state.tail_from += tail.len() as u64;
        }
        Ok(())
    }

    fn write_at(&self, first: u64, ids: &[PersonId]) -> io::Result<()> {
        if let Some(dir) = self.path.parent() {
            fs::create_dir_all(dir)?;
        }
        let file = OpenOptions::new().write(true).create(true).truncate(false).open(&self.path)?;
        file.write_all_at(&pack(ids), first * ID_BYTES)
    }

    fn sync(&self) -> io::Result<()> {
        let _turn = self.syncing.lock();
        if std::mem::replace(&mut self.state.lock().is_synced, true) {
            return Ok(());
        }
        let synced = self.write().and_then(|()| File::open(&self.path)?.sync_data());
        // The directory of the lists can be as new as the file.
        let synced = synced.and_then(|()| {
            self.path.ancestors().skip(1).take(2).try_for_each(|dir| File::open(dir)?.sync_all())
        });
        if synced.is_err() {
            self.state.lock().is_synced = false;
        }
        synced
    }
}

/// The result of [`JoinList::find_all`].
#[derive(Default)]
pub struct FoundNumbers {
    /// For each number, the index of its person. Ascending.
    owners: Vec<usize>,
    numbers: Vec<u64>,
}

impl FoundNumbers {
    /// The numbers of the person with this index, ascending.
    pub fn of(&self, at: usize) -> &[u64] {
        &self.numbers[self.owners.partition_point(|owner| *owner < at)
            ..self.owners.partition_point(|owner| *owner <= at)]
    }
}

/// The number of ids in a tile of a list with this many people.
pub fn tile_len(tile: u64, count: u64) -> u64 {
    count.saturating_sub(tile.saturating_mul(TILE)).min(TILE)
}

/// Whether these are the ids of a tile, by the ledger's hash.
pub fn is_tile(ids: &[PersonId], tile: u64, tree: &Tree) -> bool {
    tree.tile_root(tile) == Some(root(&leaves(ids)))
}

#[cfg(test)]
mod tests;
