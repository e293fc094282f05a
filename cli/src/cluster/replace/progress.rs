//! The file from which an interrupted replacement continues. The registry does not record which
//! node succeeds which.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use boxoffice_api::backend::MemberView;
use boxoffice_ledger::model::members::MemberState;
use serde::{Deserialize, Serialize};

use crate::cluster::add::{Addresses, Invitation};
use crate::cluster::node_folder::write_private;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Progress {
    /// A restored cluster has the same CA and node numbers, but another id.
    pub cluster_id: String,
    lost: u64,
    /// The highest node number at the start. The successor gets a higher one.
    highest_node: u64,
    /// Those of the successor.
    pub addresses: Addresses,
    /// Set when all of the successor's files are written.
    pub invitation: Option<Invitation>,
}

impl Progress {
    /// `None` if no replacement of this node was started from the directory.
    pub fn read(dir: &Path, lost: u64) -> anyhow::Result<Option<Self>> {
        let path = path(dir, lost);
        let failed = || format!("cannot read {}", path.display());
        match std::fs::read(&path) {
            Ok(bytes) => serde_json::from_slice(&bytes).map(Some).with_context(failed),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error).with_context(failed),
        }
    }

    pub fn write(&self, dir: &Path) -> anyhow::Result<()> {
        // Without TLS between the nodes, `cluster init` has not created it.
        std::fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
        write_private(&path(dir, self.lost), &serde_json::to_string(self)?)
    }

    /// Uses the `saved` progress if the lost node is already removed. Otherwise starts again.
    ///
    /// # Errors
    /// When a successor exists, and has other addresses than the `named` ones.
    pub fn resume(
        saved: Option<Self>,
        cluster_id: String,
        named: Option<Addresses>,
        lost: &MemberView,
        members: &[MemberView],
    ) -> anyhow::Result<Self> {
        let saved = saved
            .filter(|saved| saved.cluster_id == cluster_id && lost.state.0 == MemberState::Removed);
        if let Some(saved) = &saved
            && let Some(node) = saved.successor(members)
        {
            ensure!(
                named.is_none_or(|named| named == saved.addresses),
                "n{} already has the successor n{node}, at {}. To change its addresses, run \
                 `boxoffice cluster replace {node}`",
                lost.node,
                saved.addresses.peer
            );
            return Ok(saved.clone());
        }
        let addresses = named.or(saved.map(|saved| saved.addresses));
        Ok(Self {
            cluster_id,
            lost: lost.node,
            highest_node: members.iter().map(|member| member.node).max().unwrap_or(0),
            addresses: addresses.unwrap_or_else(|| Addresses::of(lost)),
            invitation: None,
        })
    }

    /// The number of the invited node, even if the response with its invitation was lost.
    pub fn successor(&self, members: &[MemberView]) -> Option<u64> {
        let found = members.iter().find(|member| {
            member.node > self.highest_node && Addresses::of(member) == self.addresses
        });
        self.invitation.as_ref().map(|invited| invited.node).or(found.map(|member| member.node))
    }
}

fn path(dir: &Path, lost: u64) -> PathBuf {
    dir.join(format!("replace-n{lost}.json"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::coverage::tests::member;

    #[test]
    fn an_interrupted_replacement_finds_its_successor() {
        let dir = tempfile::tempdir().unwrap();
        let at = |node| Addresses::of(&member(node, "1/1"));
        let resume = |id: &str, named: Option<Addresses>, members: &[MemberView]| {
            let saved = Progress::read(dir.path(), 2).unwrap();
            Progress::resume(saved, id.into(), named, &members[1], members)
        };
        let mut members = vec![member(1, "1/1"), member(2, "1/1")];
        let reused = resume("a", None, &members).unwrap();
        assert_eq!((reused.successor(&members), reused.addresses), (None, at(2)));
        resume("a", Some(at(3)), &members).unwrap().write(dir.path()).unwrap();

        members[1].state.0 = MemberState::Removed;
        assert_eq!(resume("a", None, &members).unwrap().addresses, at(3));
        assert_eq!(resume("a", Some(at(9)), &members).unwrap().addresses, at(9));

        members.push(member(3, "1/1"));
        assert_eq!(resume("a", Some(at(3)), &members).unwrap().successor(&members), Some(3));
        assert!(resume("a", Some(at(9)), &members).is_err(), "no second successor");
        assert_eq!(resume("restored", None, &members).unwrap().successor(&members), None);
    }
}
