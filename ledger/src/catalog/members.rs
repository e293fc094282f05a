//! Membership changes. The node that receives the request checks whether the cluster can tolerate
//! the change, such as a removal, because the ledger does not know which nodes are healthy.

use alloc::format;
use alloc::string::String;

use super::check::malformed;
use super::put::not_found;
use super::{CatalogLedger, reply_of};
use crate::feature_level::FeatureLevel;
use crate::ids::SecretHash;
use crate::ids::{Request, Slot};
use crate::model::members::{
    ADDRESS_BYTES_MAX, FRONT, Founder, INVITATION_MAX, INVITATION_MIN, Invitation, MEMBERS_MAX,
    Member, MemberCommand, MemberState, Members, NUMBERS_MAX,
};
use crate::outcome::{CatalogOutcome, Rejection, Reply};
use crate::time::Millis;

type Outcome = Result<CatalogOutcome, Rejection>;

/// Nodes have no slots. Their requests use this one.
const CLUSTER: Slot = Slot::new(0);

fn wrong_state(detail: String) -> Rejection {
    Rejection::WrongState { detail }
}

impl CatalogLedger {
    /// The nodes of the cluster.
    pub fn members(&self) -> &Members {
        &self.members
    }

    pub(super) fn execute_member(&mut self, command: &MemberCommand) -> Reply<CatalogOutcome> {
        match command {
            MemberCommand::Found(founders) => {
                reply_of(check_founders(founders).map(|()| self.add_founders(founders)))
            }
            MemberCommand::Invite { request, peer, http, token, ttl, shard } => {
                let well_formed = check_invitation(peer, http, *ttl)
                    .and_then(|()| if *shard == FRONT { Ok(()) } else { check_shard(*shard) });
                self.run_once(request.changes(CLUSTER), well_formed, |ledger| {
                    ledger.invite(peer, http, *shard, *token, *ttl)
                })
            }
            MemberCommand::Join { request, token, level } => {
                self.run_once(request.changes(CLUSTER), Ok(()), |ledger| {
                    ledger.join(*token, *level)
                })
            }
            MemberCommand::Runs { node, level } => reply_of(self.record_build(*node, *level)),
            MemberCommand::Activate { node } => {
                if self
                    .members
                    .get(*node)
                    .is_some_and(|member| member.state == MemberState::Joining)
                {
                    self.move_member(*node, MemberState::Active);
                }
                reply_of(Ok(CatalogOutcome::Done))
            }
            MemberCommand::Drain { request, node, groups } => {
                self.change_member(*request, *node, MemberState::Draining, *groups)
            }
            MemberCommand::Undrain { request, node } => {
                self.change_member(*request, *node, MemberState::Active, 0)
            }
            MemberCommand::Remove { request, node, groups } => {
                self.change_member(*request, *node, MemberState::Removed, *groups)
            }
            MemberCommand::Gone { node } => {
                if let Some(old) = self
                    .members
                    .get(*node)
                    .filter(|member| member.state == MemberState::Removed && !member.is_gone)
                {
                    let new = Member {
                        is_gone: true,
                        version: old.version.saturating_add(1),
                        ..(**old).clone()
                    };
                    self.members.put(new);
                }
                reply_of(Ok(CatalogOutcome::Done))
            }
        }
    }

    fn add_founders(&mut self, founders: &[Founder]) -> CatalogOutcome {
        if self.members.is_empty() {
            for Founder { node, peer, http, shard } in founders {
                let node = *node;
                let peer = peer.clone();
                let http = http.clone();
                let shard = *shard;
                let since = self.now.at;
                let state = MemberState::Active;
                let level = self.level;
                self.members.put(Member {
                    node,
                    peer,
                    http,
                    state,
                    since,
                    invitation: None,
                    version: 1,
                    level,
                    shard,
                    is_gone: false,
                });
            }
        }
        CatalogOutcome::Done
    }

    fn invite(
        &mut self,
        peer: &str,
        http: &str,
        shard: (u32, u32),
        token: SecretHash,
        ttl: Millis,
    ) -> Outcome {
        if self.members.is_empty() {
            return Err(wrong_state(String::from(
                "the first nodes of the cluster are not registered yet: try again",
            )));
        }

        let there = || self.members.all().filter(|member| member.state != MemberState::Removed);
        if let Some(other) = there().find(|member| member.peer == peer || member.http == http) {
            return Err(wrong_state(format!("node {} already uses this address", other.node)));
        }
        let count = there().count();
        if count >= MEMBERS_MAX || self.members.len() >= NUMBERS_MAX {
            return Err(wrong_state(format!(
                "a cluster has at most {MEMBERS_MAX} nodes, and at most {NUMBERS_MAX} including \
                 removed nodes"
            )));
        }

        let invitation = Some(Invitation { token, expires_at: self.now.at.plus(ttl) });
        let node = self.members.next();
        let state = MemberState::Invited;
        let version = 1;
        let level = FeatureLevel::FIRST;
        let peer = peer.into();
        let http = http.into();
        let since = self.now.at;
        self.members.put(Member {
            node,
            peer,
            http,
            state,
            since,
            invitation,
            version,
            level,
            shard,
            is_gone: false,
        });
        Ok(CatalogOutcome::Stored { id: node.into(), version })
    }

    fn join(&mut self, token: SecretHash, level: FeatureLevel) -> Outcome {
        let is_theirs = |invitation: &Invitation| {
            invitation.token == token && invitation.expires_at > self.now.at
        };
        let invited =
            self.members.all().find(|member| member.invitation.as_ref().is_some_and(is_theirs));
        let invited = invited.ok_or_else(|| not_found("invitation"))?;
        if level < self.level {
            let needed = self.level.0;
            let known = level.0;
            return Err(wrong_state(format!(
                "the cluster is at feature level {needed}, but this build supports only level \
                 {known}: install a newer version"
            )));
        }

        let node = invited.node;
        let known = Member { level, ..(**invited).clone() };
        self.members.put(known);
        Ok(self.move_member(node, MemberState::Joining))
    }

    /// Records the feature level of a node's build. The build may be older than before, as long as
    /// it knows the cluster's level.
    fn record_build(&mut self, node: u64, level: FeatureLevel) -> Outcome {
        let Some(old) = self.members.present().find(|member| member.node == node) else {
            return Err(not_found("member"));
        };
        if level < self.level {
            return Err(wrong_state(format!(
                "node {node} supports only feature level {}, but the cluster is at level {}",
                level.0, self.level.0
            )));
        }
        if old.level != level {
            let new = Member { level, version: old.version.saturating_add(1), ..(**old).clone() };
            self.members.put(new);
        }
        Ok(CatalogOutcome::Done)
    }

    /// Raises the feature level if the builds of all nodes know it. Nodes that join later are
    /// checked when they join.
    pub(super) fn raise_to(&mut self, level: FeatureLevel) -> Outcome {
        if self.members.is_empty() {
            return Err(wrong_state(String::from(
                "the first nodes of the cluster are not registered yet: try again",
            )));
        }
        if let Some(old) = self.members.first_below(level) {
            return Err(wrong_state(format!(
                "node {} supports only feature level {}",
                old.node, old.level.0
            )));
        }
        self.level = self.level.max(level);
        Ok(CatalogOutcome::Done)
    }

    /// Changes the state of a node at the request of staff.
    fn change_member(
        &mut self,
        request: Request,
        node: u64,
        to: MemberState,
        groups: u8,
    ) -> Reply<CatalogOutcome> {
        self.run_once(request.changes(CLUSTER), Ok(()), |ledger| {
            let member = ledger.members.get(node).ok_or_else(|| not_found("member"))?;
            let state = member.state;
            let fits = match to {
                MemberState::Draining => state == MemberState::Active,
                MemberState::Active => state == MemberState::Draining,
                _ => state != MemberState::Removed,
            };
            if !fits {
                return Err(wrong_state(format!("node {node} is {}", state.into_str())));
            }
            let is_last = |group: &u32| {
                member.holds(*group)
                    && !member.is_front()
                    && ledger.members.active().filter(|other| other.holds(*group)).count() == 1
            };
            match (0..=groups.into()).find(is_last).filter(|_| state == MemberState::Active) {
                Some(0) => return Err(wrong_state(format!("node {node} is the last active node"))),
                Some(group) => {
                    return Err(wrong_state(format!(
                        "node {node} is the last active node that holds g{group}: add another first"
                    )));
                }
                None => {}
            }
            Ok(ledger.move_member(node, to))
        })
    }

    fn move_member(&mut self, node: u64, state: MemberState) -> CatalogOutcome {
        let Some(old) = self.members.get(node) else { return CatalogOutcome::Done };
        let version = old.version.saturating_add(1);
        // A node that never joined is in no group.
        let is_gone = state == MemberState::Removed && old.state == MemberState::Invited;
        let new = Member {
            state,
            since: self.now.at,
            invitation: None,
            version,
            is_gone,
            ..(**old).clone()
        };
        self.members.put(new);
        CatalogOutcome::Stored { id: node.into(), version }
    }
}

fn check_address(pointer: &str, address: &str) -> Result<(), Rejection> {
    let sound = (1..=ADDRESS_BYTES_MAX).contains(&address.len())
        && address.bytes().all(|byte| byte.is_ascii_graphic());
    if sound {
        Ok(())
    } else {
        Err(malformed(pointer, "an address of 1 to 255 printable characters, without spaces"))
    }
}

fn check_shard((index, count): (u32, u32)) -> Result<(), Rejection> {
    if (1..=count).contains(&index) && count <= 64 {
        Ok(())
    } else {
        Err(malformed("/shard", "i/n with 1 <= i <= n <= 64"))
    }
}

fn check_founders(founders: &[Founder]) -> Result<(), Rejection> {
    let ascend = founders.windows(2).all(|pair| pair[0].node < pair[1].node);
    if founders.is_empty() || founders.len() > MEMBERS_MAX || founders[0].node == 0 || !ascend {
        return Err(malformed("/founders", "1 to 64 nodes, ascending, from 1"));
    }
    if founders.last().is_some_and(|last| last.node > NUMBERS_MAX as u64) {
        return Err(malformed("/founders", "numbers up to 10000"));
    }
    founders.iter().try_for_each(|founder| check_shard(founder.shard))?;
    founders.iter().try_for_each(|founder| {
        check_address("/peer", &founder.peer).and_then(|()| check_address("/http", &founder.http))
    })
}

fn check_invitation(peer: &str, http: &str, ttl: Millis) -> Result<(), Rejection> {
    check_address("/peer", peer)?;
    check_address("/http", http)?;
    if ttl < INVITATION_MIN || ttl > INVITATION_MAX {
        return Err(malformed("/ttl", "one second to seven days"));
    }
    Ok(())
}
