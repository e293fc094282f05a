//! Join lists of queues in backups. The log has the ids of people who joined after its group's
//! snapshot. Those of earlier ones are in an object for each queue, with a frame for each tile.

use std::io;
use std::path::Path;

use anyhow::{Context, ensure};
use boxoffice_ledger::ids::{BackupId, EventId, PersonId};
use boxoffice_ledger::model::merkle::{TILE, Tree};
use boxoffice_ledger::model::queue::{pack, unpack};

use super::format::name;
use super::seal::{ObjectReader, ObjectWriter};
use super::target::{Target, Throttle};
use crate::queue::join_list::{ID_BYTES, JoinLists, is_tile};

/// A queue in the replayed state of a backup.
pub struct Queue<'a> {
    pub event: EventId,
    pub tree: &'a Tree,
    /// The people who joined after the snapshot.
    pub joined: &'a [PersonId],
}

impl Queue<'_> {
    /// The number of people who joined before.
    pub fn before(&self) -> u64 {
        self.tree.count().saturating_sub(self.joined.len() as u64)
    }
}

/// Adds the join list of a queue to a backup. `read` returns the ids of each tile in turn.
///
/// # Errors
/// When they are not those of the ledger, or cannot be written. Then the backup has no such list.
pub async fn add(
    target: &Target,
    backup: BackupId,
    event: EventId,
    tree: Tree,
    mib_per_second: u32,
    mut read: impl FnMut(u64) -> io::Result<Vec<PersonId>> + Send + 'static,
) -> anyhow::Result<()> {
    let fill = move |writer: &mut ObjectWriter<'_>| {
        let mut pace = Throttle::new(mib_per_second);
        for tile in 0..tree.count().div_ceil(TILE) {
            let ids = read(tile)?;
            if !is_tile(&ids, tile, &tree) {
                return Err(io::Error::new(
                    io::ErrorKind::InvalidData,
                    format!("tile {tile} of the join list is damaged"),
                ));
            }
            let frame = pack(&ids);
            writer.frame(&frame)?;
            std::thread::sleep(pace.throttle(frame.len()));
        }
        Ok(())
    };
    target.upload(&name::join_list(backup, event), fill).await.map(drop)
}

/// Adds the join list of a queue from the data directory of a stopped node.
///
/// # Errors
/// When the list there is damaged or incomplete, or cannot be written.
pub async fn add_from_data_dir(
    target: &Target,
    backup: BackupId,
    queue: &Queue<'_>,
    data_dir: &Path,
) -> anyhow::Result<()> {
    let mut people = JoinLists::new(data_dir).get(queue.event).read(0, queue.before())?;
    people.extend_from_slice(queue.joined);
    let read = move |tile: u64| {
        Ok(people.chunks(TILE as usize).nth(tile as usize).unwrap_or_default().to_vec())
    };
    add(target, backup, queue.event, queue.tree.clone(), u32::MAX, read).await
}

/// The paths of the join lists that a backup has, in the cluster's folder.
pub(super) async fn stored(target: &Target, backup: BackupId) -> anyhow::Result<Vec<String>> {
    let folder = name::join_lists(backup);
    Ok(target.names_in(&folder).await?.iter().map(|event| format!("{folder}/{event}")).collect())
}

/// The join list of a queue as a file: the ids one after the other. `None` when the backup does not
/// have it.
///
/// # Errors
/// When it is damaged.
pub async fn read(
    target: &Target,
    backup: BackupId,
    queue: &Queue<'_>,
) -> anyhow::Result<Option<Vec<u8>>> {
    let place = name::join_list(backup, queue.event);
    let before = (queue.before() * ID_BYTES) as usize;
    let mut bytes = Vec::new();
    if before > 0 {
        let Some(object) = target.get(&place).await? else { return Ok(None) };
        let frames = ObjectReader::open(&place, &object, target.key())?;
        bytes = frames
            .collect::<Result<Vec<_>, _>>()
            .with_context(|| format!("cannot read {place}"))?
            .concat();
        ensure!(bytes.len() >= before, "{place} is too short");
        bytes.truncate(before);
    }
    bytes.extend_from_slice(&pack(queue.joined));
    for (tile, ids) in (0..).zip(bytes.chunks((TILE * ID_BYTES) as usize)) {
        let is_sound = unpack(ids).is_some_and(|ids| is_tile(&ids, tile, queue.tree));
        ensure!(is_sound, "{place} is damaged: tile {tile} does not match the ledger");
    }
    Ok(Some(bytes))
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::ids::Slot;

    use super::*;

    #[tokio::test]
    async fn a_restored_list_has_exactly_the_people_up_to_the_cut() {
        let target = Target::in_memory(None);
        let backup = BackupId::new(1_790_000_000_000, Slot::new(0), 7);
        let event = EventId(7 << 90);
        let people: Vec<PersonId> = (0..u128::from(TILE) + 90).map(PersonId).collect();
        let tree = |count: usize| {
            let mut tree = Tree::default();
            people[..count].iter().for_each(|&person| tree.push(person));
            tree
        };
        let tile = |tile: u64, of: &[PersonId]| {
            of.chunks(TILE as usize).nth(tile as usize).unwrap_or_default().to_vec()
        };
        let most = people.len() - 40;
        let stored = people[..most].to_vec();
        add(&target, backup, event, tree(most), 1_000, move |number| Ok(tile(number, &stored)))
            .await
            .unwrap();

        // The snapshot is older than the stored list, and the cut is later.
        let snapshot = most - 30;
        let cut = people.len() - 10;
        let queue = Queue { event, tree: &tree(cut), joined: &people[snapshot..cut] };
        assert_eq!(read(&target, backup, &queue).await.unwrap(), Some(pack(&people[..cut])));

        let wrong = Queue { joined: &people[snapshot + 1..=cut], ..queue };
        assert!(read(&target, backup, &wrong).await.is_err());
        let other = Queue { event: EventId(1), tree: &tree(cut), joined: &people[snapshot..cut] };
        assert_eq!(read(&target, backup, &other).await.unwrap(), None);
        let none = Queue { event: EventId(1), tree: &tree(50), joined: &people[..50] };
        assert_eq!(
            read(&target, backup, &none).await.unwrap(),
            Some(pack(&people[..50])),
            "the log has everyone"
        );
        assert!(add(&target, backup, event, tree(most), 1_000, |_| Ok(Vec::new())).await.is_err());
    }
}
