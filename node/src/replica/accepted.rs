//! Snapshots that break an invariant, and the operator's consent to load them.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::machine::{Machine, Violation};
use parking_lot::Mutex;

/// Ends every refusal of a state that breaks an invariant.
pub const ADVICE: &str = "to load it anyway and pause the affected sales, add \
    --accept-broken-invariants: see docs/emergencies.md#an-invariant-is-broken";

/// What was broken in the snapshots that this node has loaded, by group, until the affected sales
/// are paused. By default, it accepts nothing. Clones share their state.
#[derive(Clone, Default)]
pub struct Accepted {
    has_consent: Arc<AtomicBool>,
    pending: Arc<Mutex<BTreeMap<GroupId, Vec<Violation>>>>,
}

impl Accepted {
    /// Call it before the groups are opened.
    pub fn consent(&self) {
        self.has_consent.store(true, Relaxed);
    }

    /// Decides on a ledger in whose snapshot these violations were found.
    ///
    /// # Errors
    /// `Unsupported`, which halts the group, if there are any and the operator has not consented.
    pub(super) fn check(
        &self,
        group: GroupId,
        ledger: &impl Machine,
        mut found: Vec<Violation>,
    ) -> io::Result<()> {
        if !self.has_consent.load(Relaxed) {
            return found.first().map_or(Ok(()), |first| {
                let refusal = format!("its snapshot breaks an invariant ({first}); {ADVICE}");
                Err(io::Error::new(io::ErrorKind::Unsupported, refusal))
            });
        }

        found.extend(ledger.violations());
        for violation in &found {
            tracing::warn!(%group, %violation, "snapshot loaded despite a broken invariant");
        }
        if !found.is_empty() {
            self.pending.lock().entry(group).or_default().extend(found);
        }
        Ok(())
    }

    pub fn pending(&self) -> BTreeMap<GroupId, Vec<Violation>> {
        self.pending.lock().clone()
    }

    /// Whether the sale of an event in this group still has to be paused.
    pub fn is_pausing(&self, group: GroupId, event: EventId) -> bool {
        let affects = |found: &Vec<Violation>| found.iter().any(|one| one.affects(event));
        self.has_consent.load(Relaxed) && self.pending.lock().get(&group).is_some_and(affects)
    }

    pub fn mark_paused(&self, group: GroupId) {
        self.pending.lock().remove(&group);
    }
}
