//! Feature levels of the groups, as this node has applied them; see `boxoffice_ledger::level`.

use boxoffice_api::backend::{BackendResult, Context, Failure, Upgrade};
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::level::Level;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::members::MemberCommand;
use boxoffice_ledger::outcome::CatalogOutcome;
use futures::future::join_all;

use super::members::wrong_state;
use super::registry::store_book;
use crate::service::{Service, refused};

impl Service {
    /// The feature level of a group. It is committed and never falls, so every member supports what
    /// it allows.
    pub fn level(&self, group: GroupId) -> Level {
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

    /// Asks the members what they support, and raises the catalog's level to the highest answer.
    /// An older build halts at that command even if the catalog refuses it, so it is checked here.
    pub(super) async fn raise_level(&self, cx: Context, dry_run: bool) -> BackendResult<Upgrade> {
        self.barrier(cx, CATALOG).await?;
        let members = self.replicas.catalog.read().members().clone();
        let nodes: Vec<NodeId> = members.present().map(|member| NodeId(member.node)).collect();
        let known = join_all(nodes.into_iter().map(|node| self.raft.ask_level(node))).await;
        let level = known.iter().flatten().copied().fold(Level::newest().0, u32::max);
        let upgrade = Upgrade { previous_level: self.level(CATALOG).0, level };
        if level == upgrade.previous_level {
            return Ok(upgrade);
        }

        let refuse = |why: String| Err(wrong_state(self.groups.get(&CATALOG), why));
        if members.is_empty() {
            return refuse("the nodes are not registered yet: try again".into());
        }
        let mut commands = Vec::new();
        for (member, known) in members.present().zip(known) {
            let node = member.node;
            let runs = MemberCommand::Runs { node, level: Level(level) };
            match known {
                Some(known) if known == level => commands.push(CatalogCommand::Member(runs)),
                Some(_) => return refuse(format!("n{node} runs an older version: upgrade it")),
                // It is refused if it returns outdated.
                None if member.is_front() => {}
                None => return refuse(format!("n{node} does not respond: start or remove it")),
            }
        }
        if dry_run {
            return Ok(upgrade);
        }
        commands.push(CatalogLedger::raise(Level(level)));
        for command in &commands {
            let applied = self.write::<CatalogLedger>(cx, CATALOG, command).await?;
            if let CatalogOutcome::Rejected(rejection) = applied.outcome {
                return refused(rejection, applied.revision, false);
            }
        }
        // The stored book is what keeps an older build from starting.
        self.barrier(cx, CATALOG).await.map_err(|_| Failure::Unknown)?;
        store_book(self);
        Ok(upgrade)
    }

    /// Refuses what needs a level that the operator has not finalized. Nothing has been sent then.
    pub async fn check_supported(&self, cx: Context, needed: Level) -> BackendResult<()> {
        if needed == Level::FIRST || needed <= self.level(CATALOG) {
            return Ok(());
        }
        Box::pin(self.barrier(cx, CATALOG)).await?;
        if needed <= self.level(CATALOG) {
            return Ok(());
        }
        Err(Failure::Upgrading(needed.version().unwrap_or_default()))
    }
}
