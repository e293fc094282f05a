//! Raises the feature level of the catalog, and tells which nodes that waits for.

use boxoffice_api::backend::{BackendResult, Context, Upgrade};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::members::MemberCommand;
use boxoffice_ledger::outcome::CatalogOutcome;
use futures::future::join_all;

use super::members::wrong_state;
use super::registry::store_book;
use crate::service::Service;
use crate::service::base::writes::{refused, unconfirmed};

impl Service {
    /// The data nodes that do not respond, or whose build is refused.
    pub(super) fn awaited_nodes(&self) -> Vec<NodeId> {
        let reachable = self.raft.reachable();
        let catalog = self.replicas.catalog.read();
        let data_nodes = catalog.members().present().filter(|member| !member.is_front());
        let nodes = data_nodes.map(|member| NodeId(member.node));
        nodes.filter(|node| *node != self.node && !reachable.contains(node)).collect()
    }

    /// Checks that the cluster has a feature level that sells.
    ///
    /// # Errors
    /// What it waits for, and what the operator can do.
    pub(super) fn check_risen(&self) -> Result<(), String> {
        if self.has_risen() {
            return Ok(());
        }
        let awaited: Vec<String> = self.awaited_nodes().iter().map(ToString::to_string).collect();
        let level = self.cluster_level().0;
        if awaited.is_empty() {
            return Err(format!(
                "nothing is sold until the cluster has left feature level {level}"
            ));
        }
        let is_new = FeatureLevel(self.raft.founding_level()) >= FeatureLevel::OLDEST_SERVED;
        let how = if is_new { "" } else { " with this version and --raise-feature-level" };
        Err(format!(
            "nothing is sold at feature level {level}, and its rise waits for {}: start \
             each{how}, or run `boxoffice cluster remove` if it is lost for good",
            awaited.join(", ")
        ))
    }

    /// Asks the members what they support, and raises the catalog's level to `wanted`, or without
    /// one to the highest that any of them supports.
    /// An older build halts at that command even if the catalog refuses it, so it is checked here.
    pub(super) async fn raise_level(
        &self,
        cx: Context,
        wanted: Option<FeatureLevel>,
        dry_run: bool,
    ) -> BackendResult<Upgrade> {
        self.barrier(cx, CATALOG).await?;
        let members = self.replicas.catalog.read().members().clone();
        let nodes: Vec<NodeId> = members.present().map(|member| NodeId(member.node)).collect();
        let known = join_all(nodes.into_iter().map(|node| self.raft.ask_level(node))).await;
        let highest = known.iter().flatten().copied().fold(FeatureLevel::newest().0, u32::max);
        let level = wanted.map_or(highest, |wanted| wanted.0);
        let upgrade = Upgrade { previous_level: self.feature_level_of(CATALOG).0, level };
        if level <= upgrade.previous_level {
            return Ok(upgrade);
        }

        let refuse = |why: String| Err(wrong_state(self.groups.get(&CATALOG), why));
        if members.is_empty() {
            return refuse("the nodes are not registered yet: try again".into());
        }
        let mut commands = Vec::new();
        for (member, known) in members.present().zip(known) {
            let node = member.node;
            let runs = MemberCommand::Runs { node, level: FeatureLevel(level) };
            match known {
                Some(known) if known >= level => commands.push(CatalogCommand::Member(runs)),
                Some(_) => return refuse(format!("n{node} runs an older version: upgrade it")),
                // It is refused if it returns outdated.
                None if member.is_front() => {}
                None => return refuse(format!("n{node} does not respond: start or remove it")),
            }
        }
        if dry_run {
            return Ok(upgrade);
        }
        commands.push(CatalogLedger::raise(FeatureLevel(level)));
        for command in &commands {
            let applied = self.write::<CatalogLedger>(cx, CATALOG, command).await?;
            if let CatalogOutcome::Rejected(rejection) = applied.outcome {
                return refused(rejection, applied.revision, false);
            }
        }
        // The stored book is what keeps an older build from starting.
        self.barrier(cx, CATALOG).await.map_err(unconfirmed)?;
        store_book(self);
        Ok(upgrade)
    }
}
