//! The members of the cluster: their states, addresses and feature levels, and open invitations.
//!
//! Part of the state of the catalog group. Consequences, such as who votes in which group or who
//! may connect to the cluster port, are worked out outside the ledger.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::codec::{self, CodecError};
use crate::digest::{Accumulator, RecordHasher};
use crate::feature_level::FeatureLevel;
use crate::ids::Request;
use crate::ids::SecretHash;
use crate::snapshot::FrameWriter;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

/// The most nodes, not counting removed ones.
pub const MEMBERS_MAX: usize = 64;
/// The most nodes including removed ones, because numbers are never reused.
pub const NUMBERS_MAX: usize = 10_000;
/// The [`Member::shard`] of a front node.
pub const FRONT: (u32, u32) = (0, 1);
/// The longest address, in bytes.
pub const ADDRESS_BYTES_MAX: usize = 255;
/// The shortest TTL of an invitation.
pub const INVITATION_MIN: Millis = Millis::from_secs(1);
/// The longest TTL of an invitation.
pub const INVITATION_MAX: Millis = Millis::from_mins(7 * 24 * 60);

#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum MemberState {
    /// It has a number and an invitation, but has not joined yet.
    #[n(0)]
    Invited,
    /// It has joined and is receiving replicas.
    #[n(1)]
    Joining,
    /// It may vote and lead, unless it is a front node. The API shows this state once it votes.
    #[n(2)]
    Active,
    /// It keeps its replicas, but no longer votes or leads.
    #[n(3)]
    Draining,
    /// It has left the cluster. Final.
    #[n(4)]
    Removed,
}

/// Allows a node to join, once.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Invitation {
    #[n(0)]
    pub token: SecretHash,
    #[n(1)]
    pub expires_at: Timestamp,
}

/// A node of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Member {
    /// The node's number, from 1. Never reused.
    #[n(0)]
    pub node: u64,
    /// The address for other nodes, `host:port`.
    #[n(1)]
    pub peer: String,
    /// The URL for clients, such as `http://host:port`.
    #[n(2)]
    pub http: String,
    #[n(3)]
    pub state: MemberState,
    #[n(4)]
    pub since: Timestamp,
    #[n(5)]
    pub invitation: Option<Invitation>,
    /// Incremented by each change, from 1.
    #[n(6)]
    pub version: u64,
    /// The newest feature level that the node's build supports, as last reported. Once the node has
    /// joined, never below the cluster's level, unless it is a front node.
    #[n(7)]
    pub level: FeatureLevel,
    /// The groups that the node holds, as `(i, n)`; see [`Member::holds`]. It never changes.
    #[n(8)]
    pub shard: (u32, u32),
    /// Whether a removed node has left all of its groups. Until then it may still vote, so the
    /// others must not refuse it.
    #[n(9)]
    pub is_gone: bool,
}

impl Member {
    /// Whether the node has only a copy of the catalog. It never votes, and nothing waits for it.
    pub fn is_front(&self) -> bool {
        self.shard == FRONT
    }

    /// Whether the node's shard has a group. Every shard has the catalog, which is group 0.
    pub fn holds(&self, group: u32) -> bool {
        let (index, count) = self.shard;
        group.checked_sub(1).is_none_or(|place| place.checked_rem(count) == index.checked_sub(1))
    }
}

/// A node of the first configuration.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Founder {
    #[n(0)]
    pub node: u64,
    /// As in [`Member`].
    #[n(1)]
    pub peer: String,
    /// As in [`Member`].
    #[n(2)]
    pub http: String,
    /// As in [`Member`].
    #[n(3)]
    pub shard: (u32, u32),
}

/// Commands for the members of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum MemberCommand {
    /// Record the founders, ascending by number. Has no effect if there are members already.
    #[n(0)]
    Found(#[n(0)] Vec<Founder>),
    /// Assign the next number to a node with these addresses.
    #[n(1)]
    Invite {
        #[n(0)]
        request: Request,
        /// As in [`Member`].
        #[n(1)]
        peer: String,
        /// As in [`Member`].
        #[n(2)]
        http: String,
        /// Hash of the token with which the node will join.
        #[n(3)]
        token: SecretHash,
        /// How long the token is valid.
        #[n(4)]
        ttl: Millis,
        /// As in [`Member`].
        #[n(5)]
        shard: (u32, u32),
    },
    /// The node with this token has joined. The token cannot be used again.
    #[n(2)]
    Join {
        #[n(0)]
        request: Request,
        #[n(1)]
        token: SecretHash,
        /// The newest feature level that the node's build supports.
        #[n(2)]
        level: FeatureLevel,
    },
    /// Report the newest feature level that a node's build supports.
    #[n(3)]
    Runs {
        #[n(0)]
        node: u64,
        #[n(1)]
        level: FeatureLevel,
    },
    /// A joining node has received all its replicas. Has no effect on a node in another state.
    #[n(4)]
    Activate {
        #[n(0)]
        node: u64,
    },
    /// Stop a node from voting and leading.
    #[n(5)]
    Drain {
        #[n(0)]
        request: Request,
        #[n(1)]
        node: u64,
        /// The number of event and user groups. Each must keep an active replica.
        #[n(2)]
        groups: u8,
    },
    /// Let a drained node vote and lead again.
    #[n(6)]
    Undrain {
        #[n(0)]
        request: Request,
        #[n(1)]
        node: u64,
    },
    /// Remove a node from the cluster. Final.
    #[n(7)]
    Remove {
        #[n(0)]
        request: Request,
        #[n(1)]
        node: u64,
        /// The number of event and user groups. Each must keep an active replica.
        #[n(2)]
        groups: u8,
    },
    /// A removed node has left all of its groups. Has no effect on a node in another state.
    #[n(8)]
    Gone {
        #[n(0)]
        node: u64,
    },
}

/// The members of the cluster.
#[derive(Clone, Debug, Default)]
pub struct Members {
    all: Arc<BTreeMap<u64, Arc<Member>>>,
    digest: Accumulator,
}

impl Members {
    /// A member, including removed ones.
    pub fn get(&self, node: u64) -> Option<&Arc<Member>> {
        self.all.get(&node)
    }

    /// All members by number, including removed ones.
    pub fn all(&self) -> impl Iterator<Item = &Arc<Member>> {
        self.all.values()
    }

    /// Members that have joined and are not removed.
    pub fn present(&self) -> impl Iterator<Item = &Arc<Member>> {
        self.all()
            .filter(|member| !matches!(member.state, MemberState::Invited | MemberState::Removed))
    }

    /// Members that vote and can lead.
    pub fn active(&self) -> impl Iterator<Item = &Arc<Member>> {
        self.all().filter(|member| member.state == MemberState::Active && !member.is_front())
    }

    /// A member whose build keeps the cluster from using this feature level.
    pub(crate) fn first_below(&self, level: FeatureLevel) -> Option<&Arc<Member>> {
        self.present().find(|member| member.level < level && !member.is_front())
    }

    /// Increases with each change.
    pub fn revision(&self) -> u64 {
        self.all().fold(0, |sum, member| sum.saturating_add(member.version))
    }

    /// Whether no members were ever recorded.
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// The number for the next node.
    pub fn next(&self) -> u64 {
        self.all.keys().next_back().map_or(1, |last| last.saturating_add(1))
    }

    /// The number of members, including removed ones.
    pub(crate) fn len(&self) -> usize {
        self.all.len()
    }

    pub(crate) fn put(&mut self, member: Member) {
        self.digest.add(hash(&member));
        if let Some(old) = Arc::make_mut(&mut self.all).insert(member.node, Arc::new(member)) {
            self.digest.remove(hash(&old));
        }
    }

    pub(crate) fn accumulator(&self) -> Accumulator {
        self.digest
    }

    /// Checks the invariants of all members.
    pub(crate) fn check(&self, cluster: FeatureLevel) -> Result<(), String> {
        let mut digest = Accumulator::default();
        for (node, member) in &*self.all {
            digest.add(hash(member));
            let is_invited = member.state == MemberState::Invited;
            if member.node != *node
                || *node == 0
                || member.version == 0
                || is_invited != member.invitation.is_some()
            {
                return Err(format!("node {node} lacks its number, its version or its invitation"));
            }
        }
        if let Some(old) = self.first_below(cluster) {
            return Err(format!("node {} does not know the cluster's feature level", old.node));
        }
        if !self.is_empty() && self.active().next().is_none() {
            return Err(String::from("no active node is left"));
        }
        if digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the registry does not match"))
        }
    }

    pub(crate) fn write_snapshot(&self, writer: &mut FrameWriter<'_>, kind: u8) {
        self.all.values().for_each(|member| writer.record(kind, &**member));
    }

    pub(crate) fn read_record(&mut self, bytes: &[u8]) -> Result<(), CodecError> {
        self.put(codec::read_record(bytes)?);
        Ok(())
    }
}

const MEMBER_TAG: u32 = 54;

fn hash(member: &Member) -> u128 {
    RecordHasher::new(MEMBER_TAG).record(member).finish()
}
