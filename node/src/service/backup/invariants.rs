//! Finds broken invariants while the node runs, and pauses the sales that they affect once an
//! operator has loaded such a state.

use boxoffice_api::backend::BackendResult;
use boxoffice_api::bugs;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::{Machine, Violation};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::storage::history::Base;

use crate::backup::replay::pause_commands;
use crate::backup::target::run_in_background;
use crate::problems::{Kind, Problem};
use crate::replica::Replica;
use crate::service::Service;
use crate::service::base::context::{context_of_system, linearizable};
use crate::service::base::workers::write;
use crate::service::base::writes::unconfirmed;

impl Service {
    /// Checks a copy of this node's ledger of a group, and that its newest snapshot loads, on a
    /// thread with low priority. Returns whether it is known to be sound.
    pub(in crate::service) async fn check_invariants(&self, group: GroupId) -> bool {
        if !self.has_group(group) || self.is_halted(group) {
            return false;
        }
        let snapshot = self.groups.get(&group).and_then(|group| group.history().base());
        let found = match (self.replicas.events.get(&group), self.replicas.users.get(&group)) {
            (Some(seats), _) => violations(seats, snapshot).await,
            (_, Some(accounts)) => violations(accounts, snapshot).await,
            _ => violations(&self.replicas.catalog, snapshot).await,
        };
        let Some(found) = found else { return false };
        for violation in &found {
            tracing::error!(%group, %violation, "invariant broken");
        }
        let is_sound = found.is_empty();
        self.backup.broken.lock().insert(group, found);
        is_sound
    }

    /// What the last check of each group has found.
    pub(in crate::service) fn broken_invariants(&self) -> Vec<Problem> {
        let broken = self.backup.broken.lock();
        let all = broken.iter().flat_map(|(group, all)| all.iter().map(move |one| (group, one)));
        all.map(|(group, one)| Kind::BrokenInvariant.because(format!("group {group}: {one}")))
            .collect()
    }

    /// Call it before the node stops. The next binary may have other rules, and must not replay
    /// the entries of a broken group under them.
    pub async fn snapshot_broken_groups(&self) {
        for (group, handle) in &self.groups {
            let is_broken = self.backup.broken.lock().get(group).is_some_and(|all| !all.is_empty());
            if is_broken && let Err(error) = handle.snapshot_now().await {
                tracing::warn!(%group, %error, "failed to take a snapshot of a broken group");
            }
        }
    }

    /// Pauses sales through the log, so that all replicas agree. Then takes a snapshot, so that
    /// the next start needs no consent, and pauses nothing again.
    pub(super) async fn pause_affected_sales(
        &self,
        group: GroupId,
        found: &[Violation],
    ) -> BackendResult<()> {
        let catch_up = || self.ask(linearizable(context_of_system()), group).position();
        // A new snapshot needs a new entry.
        if let Some(seats) = self.replicas.events.get(&group) {
            write::<SeatLedger>(self, group, &SeatLedger::pulse()).await?;
            catch_up().await?;
            let commands = pause_commands(&seats.read(), found);
            for (event, command) in commands {
                write::<SeatLedger>(self, group, &command).await?;
                tracing::warn!(%event, "sale paused until an operator resumes it");
            }
        } else if self.replicas.users.contains_key(&group) {
            write::<AccountLedger>(self, group, &AccountLedger::pulse()).await?;
        } else {
            write::<CatalogLedger>(self, group, &CatalogLedger::pulse()).await?;
        }
        catch_up().await?;
        self.group(group)?.snapshot_now().await.map_err(unconfirmed)?;
        self.replicas.accepted.mark_paused(group);
        Ok(())
    }
}

/// `None` if no thread can be started.
async fn violations<M: Machine>(
    replica: &Replica<M>,
    snapshot: Option<Base>,
) -> Option<Vec<Violation>> {
    let ledger = replica.read().clone();
    let check = move || {
        let found = ledger.violations();
        drop(ledger);
        if found.is_empty() {
            Vec::from_iter(snapshot.as_ref().and_then(why_unloadable::<M>))
        } else {
            found
        }
    };
    let checked = run_in_background(check).ok()?.await;
    Some(checked.unwrap_or_else(|_dropped| {
        bugs::report("a check of invariants panicked");
        vec![Violation::of_group("its check panicked".into())]
    }))
}

/// A file that cannot be read is no bug of a rule, and is reported as damaged instead.
fn why_unloadable<M: Machine>(snapshot: &Base) -> Option<Violation> {
    let mut is_damaged = false;
    let mut frames =
        snapshot.frames().ok()?.map_while(|frame| frame.map_err(|_damaged| is_damaged = true).ok());
    let error = M::read_snapshot(&mut frames).err()?;
    (!is_damaged).then(|| Violation::of_group(format!("its snapshot cannot be loaded: {error}")))
}
