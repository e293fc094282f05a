//! Reads the audit trails of groups, and records denied requests.

use std::ops::Range;

use boxoffice_api::backend::{AuditPage, BackendResult, Caller, Context, Failure, Read};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::audit::{self, Audit, Trail, Trails};
use boxoffice_ledger::command::AccountCommand;

use crate::service::Service;

impl Service {
    /// A page of a group's trail.
    pub(super) async fn audit(
        &self,
        cx: Context,
        group: Option<u32>,
        trail: Trail,
        after: Option<u64>,
        limit: usize,
    ) -> BackendResult<Read<AuditPage>> {
        let group = group.map_or_else(|| self.home_group(), GroupId);
        self.counts.kind(group).ok_or(Failure::NotFound("group"))?;
        let (revision, age_ms) = self.fresh(cx, group).await?;
        let cut = |trails: &Trails| self.cut(group, trails.get(trail), after, limit);
        let value = if let Some(users) = self.replicas.users.get(&group) {
            cut(users.read().audit())
        } else if let Some(seats) = self.replicas.events.get(&group) {
            cut(seats.read().audit())
        } else {
            cut(self.replicas.catalog.read().audit())
        };
        Ok(Read { value, revision, age_ms })
    }

    fn cut(&self, group: GroupId, trail: &Audit, after: Option<u64>, limit: usize) -> AuditPage {
        let Range { start: first, end: next } = trail.range();
        let entries: Vec<_> = audit::page(trail, after, limit).into_iter().cloned().collect();
        let more = entries.last().is_some_and(|entry| entry.number + 1 < next);
        AuditPage {
            group: group.0,
            groups: self.counts.all().map(|group| group.0).collect(),
            first,
            root: trail.root(),
            entries,
            more,
        }
    }

    /// Records a denied request in the group of the caller's account.
    pub(super) async fn note_denied(&self, cx: Context, caller: Caller, what: String, times: u32) {
        let address = cx.from.map(|address| address.to_string()).unwrap_or_default();
        let what = format!("{what} as {:?}", caller.role);
        let command = AccountCommand::Denied { actor: caller.user, address, what, times };
        if self.write::<AccountLedger>(cx, self.user_group(caller.user), &command).await.is_err() {
            tracing::warn!(
                user = %caller.user,
                times,
                "failed to record a denied request in the audit trail"
            );
        }
    }
}
