//! The change feed: which groups a client follows, and from which position. The changes come from
//! the journal of any replica.

use boxoffice_api::backend::{
    After, BackendResult, Caller, ChangeFeed, ChangeFilter, ChangePage, ChangeView, Context,
    Failure,
};
use boxoffice_api::changes::{event as event_of, kind, wants};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::{Change, ChangeId};
use boxoffice_ledger::model::journal::JournalRow;
use boxoffice_ledger::money::Currency;
use boxoffice_macros::async_trait;
use boxoffice_raft::group::Group;
use futures::future::try_join_all;
use tokio::sync::watch;

use crate::changes::journal::{Batch, Gone, JournalRows, WHOLE};
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::input::invalid;
use crate::service::base::replies::JournalRange;

/// Maximum number of reads per call while no change matches.
const READS_MAX: usize = 64;

/// Which changes a reader gets.
pub struct Scope<'a> {
    pub event: Option<EventId>,
    /// Only these types; empty = all.
    pub types: &'a [String],
}

/// The result of reading a part of a group's changes.
pub struct ChangeBatch {
    /// The matching changes, in order.
    pub items: Vec<ChangeView>,
    /// The position up to which all changes were read.
    pub next: ChangeId,
    /// Whether there are no later changes.
    pub is_end: bool,
}

#[async_trait]
impl ChangeFeed for Service {
    async fn changes(
        &self,
        cx: Context,
        caller: Caller,
        filter: &ChangeFilter,
        after: &After,
        limit: usize,
    ) -> BackendResult<ChangePage> {
        check_role(caller, Role::Coordinator)?;
        if let Some(event) = filter.event {
            self.event_to_manage(cx, caller, event).await?;
        }

        let start = self.begin(cx, filter, after).await?;
        let scope = Scope { event: filter.event, types: &filter.types };
        let mut page = ChangePage { start: start.clone(), is_end: true, ..ChangePage::default() };
        let mut gone = false;
        for place in start {
            if page.items.len() >= limit {
                page.next.push(place);
                page.is_end = false;
                continue;
            }
            match self.read_batch(cx, place, &scope, limit - page.items.len()).await? {
                Ok(stretch) => {
                    page.items.extend(stretch.items);
                    page.next.push(stretch.next);
                    page.is_end &= stretch.is_end;
                }
                Err(_) => gone = true,
            }
        }
        if gone {
            Err(self
                .changes_gone(cx, page.start.iter().map(|place| GroupId(place.group)).collect())
                .await)
        } else {
            Ok(page)
        }
    }

    fn subscribe_changes(&self) -> watch::Receiver<u64> {
        self.feed.journal().subscribe()
    }
}

impl Service {
    /// The position after the newest change of a group that this node has.
    pub fn newest_change(&self, group: GroupId) -> ChangeId {
        self.feed.journal().newest(group, self.group(group).map_or(0, Group::applied))
    }

    /// For each group, the positions before its oldest change and after its newest.
    pub(super) async fn change_ranges(
        &self,
        cx: Context,
        groups: Vec<GroupId>,
    ) -> BackendResult<Vec<JournalRange>> {
        let ranges =
            try_join_all(groups.into_iter().map(|group| self.ask(cx, group).journal_range()))
                .await?;
        Ok(ranges.into_iter().map(|range| range.value).collect())
    }

    /// The error for changes that are gone, with the oldest position of each group.
    pub async fn changes_gone(&self, cx: Context, groups: Vec<GroupId>) -> Failure {
        match self.change_ranges(cx, groups).await {
            Ok(ranges) => {
                Failure::ChangesGone(ranges.into_iter().map(|range| range.oldest).collect())
            }
            Err(failure) => failure,
        }
    }

    /// The start position of each group that the filter includes.
    async fn begin(
        &self,
        cx: Context,
        filter: &ChangeFilter,
        after: &After,
    ) -> BackendResult<Vec<ChangeId>> {
        let wanted = |group: &GroupId| {
            filter.group.is_none_or(|only| only == group.0)
                && filter
                    .event
                    .is_none_or(|event| *group == CATALOG || *group == self.event_group(event))
        };
        let groups: Vec<GroupId> = self.followable_groups().filter(wanted).collect();
        if filter.group.is_some_and(|only| !self.followable_groups().any(|group| group.0 == only)) {
            return Err(Failure::NotFound("group"));
        }

        let places: &[ChangeId] = if let After::Places(places) = after { places } else { &[] };
        if places.iter().any(|place| !self.followable_groups().any(|group| group.0 == place.group))
        {
            return Err(invalid("?after", "invalid", "there is no such group"));
        }

        let given = |group: &GroupId| places.iter().find(|place| place.group == group.0).copied();
        let ranges = self
            .change_ranges(
                cx,
                groups.iter().copied().filter(|group| given(group).is_none()).collect(),
            )
            .await?;
        let mut ends =
            ranges.into_iter().map(
                |JournalRange { oldest, newest }| {
                    if *after == After::Newest { newest } else { oldest }
                },
            );
        Ok(groups.iter().filter_map(|group| given(group).or_else(|| ends.next())).collect())
    }

    /// Reads a group's changes after a position, until `limit` of them match or there are no more.
    pub(super) async fn read_batch(
        &self,
        cx: Context,
        after: ChangeId,
        scope: &Scope<'_>,
        limit: usize,
    ) -> BackendResult<Result<ChangeBatch, Gone>> {
        let mut stretch = ChangeBatch { items: Vec::new(), next: after, is_end: false };
        for _ in 0..READS_MAX {
            let Batch { rows, is_end } = match self.read_journal(cx, stretch.next).await? {
                Ok(batch) => batch,
                // Return what was found so far. The next call reports the error.
                Err(_) if !stretch.items.is_empty() => return Ok(Ok(stretch)),
                Err(oldest) => return Ok(Err(Gone { oldest })),
            };
            for row in rows {
                let number =
                    self.pick(cx, &row, scope, limit, after.group, &mut stretch.items).await?;
                stretch.next = ChangeId { group: after.group, index: row.index, number };
                if stretch.items.len() >= limit {
                    return Ok(Ok(stretch));
                }
            }
            if is_end {
                return Ok(Ok(ChangeBatch { is_end: true, ..stretch }));
            }
        }
        Ok(Ok(stretch))
    }

    /// A node that started from a snapshot lacks older changes. They are gone only if every replica
    /// says so.
    async fn read_journal(&self, cx: Context, after: ChangeId) -> BackendResult<JournalRows> {
        let group = GroupId(after.group);
        let mut result = match self.ask(cx, group).journal(after, false).await?.value {
            Ok(rows) => return Ok(Ok(rows)),
            gone => Ok(gone),
        };
        for node in self.settled_replicas(group) {
            match self.ask_node(cx, group, node).journal(after, true).await.map(|read| read.value) {
                Ok(Ok(rows)) => return Ok(Ok(rows)),
                Ok(Err(_)) => {}
                Err(failure) => result = Err(failure),
            }
        }
        result
    }

    /// Adds the matching changes of a row to `items`. Returns the number of the last change that
    /// was read.
    async fn pick(
        &self,
        cx: Context,
        row: &JournalRow,
        scope: &Scope<'_>,
        limit: usize,
        group: u32,
        items: &mut Vec<ChangeView>,
    ) -> BackendResult<u32> {
        for (number, change) in &row.changes {
            if items.len() >= limit {
                return Ok(number.saturating_sub(1));
            }
            let (Some(event), Some(kind)) = (event_of(change), kind(change)) else { continue };
            let is_asked = scope.event.is_none_or(|only| only == event) && wants(scope.types, kind);
            if !is_asked {
                continue;
            }
            let id = ChangeId { group, index: row.index, number: *number };
            let currency = if matches!(change, Change::Price { .. }) {
                self.currency_of(cx, event).await?
            } else {
                None
            };
            items.push(ChangeView { id, at: row.at, change: change.clone(), currency });
        }
        Ok(WHOLE)
    }

    /// The currency of an event's sale, which never changes.
    async fn currency_of(&self, cx: Context, event: EventId) -> BackendResult<Option<Currency>> {
        let found = self
            .find(cx, &self.replicas.catalog, |catalog| {
                catalog.event(event).map(|event| event.terms.currency)
            })
            .await?;
        Ok(found.map(|found| found.value))
    }
}
