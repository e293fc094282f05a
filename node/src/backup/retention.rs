//! Decides which backups are deleted.

use std::collections::BTreeMap;

use boxoffice_ledger::ids::BackupId;
use minicbor::{Decode, Encode};

use super::target::Target;

/// What a backup is good for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Condition {
    #[n(0)]
    Incomplete,
    /// It is complete, but damaged, unreadable or not checked yet.
    #[n(2)]
    Unknown,
    /// It is intact, but may break an invariant.
    #[n(1)]
    Suspect,
    #[n(3)]
    Good,
}

pub type Inventory = BTreeMap<BackupId, Condition>;

/// The backups of a target up to `last`, unchecked.
///
/// # Errors
/// When the target fails.
pub async fn inventory(target: &Target, last: BackupId) -> anyhow::Result<Inventory> {
    let mut found = Inventory::new();
    for backup in target.backups().await?.into_iter().filter(|backup| *backup <= last) {
        let is_complete = target.is_complete(backup, last).await?;
        found.insert(backup, if is_complete { Condition::Unknown } else { Condition::Incomplete });
    }
    Ok(found)
}

/// The backups that are older than `keep` intact ones, and incomplete ones older than `last`. The
/// last good backup stays, and so does any later one that may be good.
pub fn outdated(all: &Inventory, last: BackupId, keep: usize) -> Vec<BackupId> {
    let mut intact = 0;
    let mut has_good = false;
    let mut found = Vec::new();
    for (&backup, &condition) in all.iter().rev() {
        let is_over = match condition {
            Condition::Incomplete => backup < last,
            Condition::Suspect => intact >= keep,
            Condition::Unknown | Condition::Good => intact >= keep && has_good,
        };
        intact += usize::from(condition >= Condition::Suspect);
        has_good |= condition == Condition::Good;
        found.extend(is_over.then_some(backup));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::target::fresh_id;

    #[test]
    fn only_intact_backups_count_and_the_last_good_one_outlasts_all_doubtful_ones() {
        use Condition::{Good, Incomplete, Suspect, Unknown};
        let ids = [1, 2, 3, 4].map(fresh_id);
        // Oldest first. Two are kept.
        for (conditions, deleted) in [
            ([Good, Good, Good, Good], vec![1, 0]),
            ([Good, Suspect, Suspect, Suspect], vec![1]),
            ([Good, Unknown, Suspect, Suspect], vec![]),
            ([Unknown, Good, Suspect, Suspect], vec![0]),
            ([Good, Incomplete, Good, Incomplete], vec![1]),
            ([Good, Unknown, Unknown, Good], vec![]),
            ([Unknown, Good, Unknown, Good], vec![0]),
        ] {
            let all = ids.into_iter().zip(conditions).collect();
            let deleted = Vec::from_iter(deleted.into_iter().map(|at: usize| ids[at]));
            assert_eq!(outdated(&all, ids[3], 2), deleted, "{conditions:?}");
        }
    }
}
