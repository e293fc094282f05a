//! The feed of changes.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::{Change, ChangeId};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use tokio::sync::watch;

use crate::backend::{BackendResult, Caller, Context};

/// The position from which to read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum After {
    /// At the oldest change that this node has.
    Oldest,
    /// At the next change.
    Newest,
    /// After these changes, at most one for each group. Other groups are read from their oldest
    /// change.
    Places(Vec<ChangeId>),
}

/// Selects changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChangeFilter {
    /// Only changes of this group.
    pub group: Option<u32>,
    /// Only changes of this event.
    pub event: Option<EventId>,
    /// Only changes of these types; empty = of all types.
    pub types: Vec<String>,
}

/// A change, as a reader may see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangeView {
    pub id: ChangeId,
    /// Timestamp of its entry.
    pub at: Timestamp,
    pub change: Change,
    /// For a price change, the event's currency.
    pub currency: Option<Currency>,
}

/// A page of changes. Those of each group are in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChangePage {
    /// The positions before the page, one for each group.
    pub start: Vec<ChangeId>,
    pub items: Vec<ChangeView>,
    /// The positions from which to continue, one for each group.
    pub next: Vec<ChangeId>,
    /// Whether there were no more changes.
    pub is_end: bool,
}

/// The feed of changes.
#[async_trait]
pub trait ChangeFeed: Send + Sync + 'static {
    /// At most `limit` changes.
    async fn changes(
        &self,
        cx: Context,
        caller: Caller,
        filter: &ChangeFilter,
        after: &After,
        limit: usize,
    ) -> BackendResult<ChangePage>;
    /// Signals that there may be new changes.
    fn subscribe_changes(&self) -> watch::Receiver<u64>;
}
