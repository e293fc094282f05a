//! Settings that must be the same on all nodes. Nodes exchange fingerprints of them, so that every
//! node detects where it differs.

use std::collections::BTreeMap;

use boxoffice_cluster_config::ids::NodeId;
use parking_lot::Mutex;

use crate::proto;

/// Fingerprints by the name of the setting.
pub type Fingerprints = BTreeMap<String, u64>;

/// A setting of this node, compared with those of its peers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    pub setting: String,
    /// Nodes that last reported another value.
    pub differ: Vec<NodeId>,
    /// Whether a majority of all nodes is known to have the same value as this one.
    pub has_majority: bool,
}

/// The settings of this node and its peers.
#[derive(Default)]
pub struct Settings(Mutex<State>);

#[derive(Default)]
struct State {
    own: Fingerprints,
    /// The last report of each peer, kept even while the peer is unreachable.
    peers: BTreeMap<u64, Fingerprints>,
}

impl Settings {
    /// Sets the settings of this node.
    pub fn set_own(&self, own: Fingerprints) {
        self.0.lock().own = own;
    }

    /// The settings to send to peers.
    pub fn announced(&self) -> Vec<proto::Setting> {
        self.0
            .lock()
            .own
            .iter()
            .map(|(name, fingerprint)| proto::Setting {
                name: name.clone(),
                fingerprint: *fingerprint,
            })
            .collect()
    }

    /// Records the settings of a peer.
    pub fn record_peer(&self, peer: u64, settings: Vec<proto::Setting>) {
        let settings =
            settings.into_iter().map(|setting| (setting.name, setting.fingerprint)).collect();
        self.0.lock().peers.insert(peer, settings);
    }

    /// Compares all settings of this node with those of the other `members`.
    pub fn compare(&self, members: &[NodeId]) -> Vec<Comparison> {
        let state = self.0.lock();
        let compare = |(name, own): (&String, &u64)| {
            let known = members
                .iter()
                .filter_map(|member| Some((*member, *state.peers.get(&member.0)?.get(name)?)));
            let (same, differ): (Vec<_>, Vec<_>) =
                known.partition(|(_, fingerprint)| fingerprint == own);
            let quorum = members.len().div_ceil(2) + 1;
            Comparison {
                setting: name.clone(),
                differ: differ.into_iter().map(|(member, _)| member).collect(),
                has_majority: same.len() + 1 >= quorum,
            }
        };
        state.own.iter().map(compare).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reported(fingerprint: u64) -> Vec<proto::Setting> {
        vec![proto::Setting { name: "secret".to_owned(), fingerprint }]
    }

    #[test]
    fn a_node_that_differs_from_most_detects_it() {
        let view = |own: u64, peers: &[(u64, u64)], members: [u64; 2]| {
            let settings = Settings::default();
            settings.set_own(BTreeMap::from([("secret".to_owned(), own)]));
            peers.iter().for_each(|(peer, fingerprint)| {
                settings.record_peer(*peer, reported(*fingerprint))
            });
            let found = settings.compare(&members.map(NodeId)).remove(0);
            (found.differ.iter().map(|node| node.0).collect::<Vec<_>>(), found.has_majority)
        };
        assert_eq!(view(7, &[(2, 7), (3, 9)], [2, 3]), (vec![3], true));
        assert_eq!(view(9, &[(1, 7), (2, 7)], [1, 2]), (vec![1, 2], false));
        assert_eq!(view(9, &[(1, 7)], [1, 2]), (vec![1], false), "nobody is known to agree");
        assert_eq!(
            view(7, &[(4, 9)], [2, 3]),
            (vec![], false),
            "a node that was removed does not count"
        );
    }
}
