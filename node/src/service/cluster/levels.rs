//! Feature levels of the groups, as this node has applied them; see `boxoffice_ledger::level`.

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::level::Level;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::members::MemberCommand;
use boxoffice_ledger::outcome::CatalogOutcome;

use super::members::wrong_state;
use crate::service::{Service, refused};

impl Service {
    /// The feature level of a group. It is committed and never falls, so every member supports what
    /// it allows.
    pub(super) fn level(&self, group: GroupId) -> Level {
        let level = match self.counts.kind(group) {
            Some(GroupKind::Catalog) => Some(self.replicas.catalog.read().level()),
            Some(GroupKind::Events) => {
                self.replicas.events.get(&group).map(|replica| replica.read().level())
            }
            Some(GroupKind::Users) => {
                self.replicas.users.get(&group).map(|replica| replica.read().level())
            }
            None => None,
        };
        level.unwrap_or_default()
    }

    /// Records what each node supports now, and raises the catalog's level. The catalog checks
    /// those records again, in case a node has joined meanwhile.
    pub(super) async fn raise_level(&self, cx: Context, level: Level) -> BackendResult<()> {
        self.barrier(cx, CATALOG).await?;
        if level <= self.level(CATALOG) {
            return Ok(());
        }
        let refusal = |why: String| wrong_state(self.groups.get(&CATALOG), why);
        if level > Level::newest() {
            return Err(refusal(format!("{} runs an older version: upgrade it first", self.node)));
        }
        let status = self.raft.status();
        let members = self.replicas.catalog.read().members().clone();
        let mut commands = Vec::new();
        for member in members.present() {
            let node = NodeId(member.node);
            // A node that is down may have been downgraded since it was last heard.
            let is_up = node == self.node || status.reachable.contains(&node);
            match status.levels.get(&node).filter(|_| is_up).copied().map(Level) {
                Some(known) if known >= level => {
                    commands.push(CatalogCommand::Member(MemberCommand::Runs {
                        node: node.0,
                        level: known,
                    }))
                }
                Some(_) => {
                    return Err(refusal(format!("{node} runs an older version: upgrade it first")));
                }
                // It is refused if it returns outdated.
                None if member.is_front() => {}
                None => {
                    return Err(refusal(format!("{node} does not respond: start or remove it")));
                }
            }
        }
        commands.push(CatalogLedger::raise(level));
        for command in &commands {
            let applied = self.write::<CatalogLedger>(cx, CATALOG, command).await?;
            if let CatalogOutcome::Rejected(rejection) = applied.outcome {
                return refused(rejection, applied.revision, false);
            }
        }
        Ok(())
    }

    /// Refuses a command that some members of a group may not support yet. Nothing has been sent
    /// then.
    pub fn check_supported(&self, group: GroupId, needed: Level) -> BackendResult<()> {
        if needed == Level::FIRST || needed <= self.level(group) {
            return Ok(());
        }
        Err(Failure::Upgrading(needed.version().unwrap_or_default()))
    }
}
