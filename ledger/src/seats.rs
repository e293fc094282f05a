//! The seat ledger: the deterministic state machine of an event group. It contains the sales of the
//! group's events.
//!
//! ```text
//!  command --> expire what is due --> validate --> requests (a retry?)
//!          --> transaction (the rules) --> reply, changes, outbox
//!
//!  per event   seat_records: state of each seat, and its hold or ticket   } records: in the digest
//!              areas, holds, orders (with attempts and tickets), users,   } and in snapshots
//!              scans, promos, prices, queue, waiting list                 }
//!              free_seats, counters                                       derived
//!  per group   plans, remembered requests, outbox, audit trail, stubs     records
//!              schedule: deadlines, ended holds, open attempts            derived
//! ```
//! The rules are in the folders of the areas: `booking`, `payments`, `tickets`, `queue`,
//! `moving_in` and `archive`. `transaction` changes seats, areas, holds, orders and users together
//! with everything derived from them. The modules of the commands change the other records.
//! `first_level` has the rules of 0.1.0 that have changed since.

mod apply;
mod archive;
mod audited;
mod booking;
mod bundles;
mod deadlines;
mod dispatch;
mod erasure;
mod event;
mod first_level;
mod hashes;
mod invariants;
mod moving_in;
mod payments;
mod queue;
mod records;
mod schedule;
mod seat_records;
mod second_level;
mod snapshot;
mod third_level;
mod tickets;
mod transaction;
mod validate;
mod view;

pub use archive::stubs::{ListedFile, Stub, Stubs};
pub use booking::code_access::{CodeUser, CodeView};
pub use booking::prices::{DueStep, PriceView};
pub use booking::promos::{AllocationView, Promo, Tally};
pub use booking::reservations::Reservation;
pub use booking::waitlist::WaitlistView;
pub use bundles::loans::Loan;
pub use bundles::renewals::{RenewalObstacle, moved_subscriptions};
pub use bundles::status::{BundlePhase, BundleStatus, DateStatus};
pub use bundles::steps::BundleStep;
pub use event::{EventSale, OrderView};
pub use payments::exchange::OpenExchange;
pub use payments::refund_progress::{Incidents, RefundProgress};
pub use payments::refund_quote::{RefundQuote, RefundRequest};
pub use payments::report::{Report, Till};
pub use queue::crowd::Inside;
pub use queue::{Closing, Draw, Incarnation, Queue, QueueEntry, QueueState, QueueStep};
pub use records::{Counts, Hold, Item, Lapses, UserCount};
pub use snapshot::{ArchiveCodec, EncodedEvent};
pub use tickets::{Conflict, DeadCode};

use alloc::collections::BTreeMap;
use alloc::sync::Arc;

use crate::audit::Trails;
use crate::blobs::Blobs;
use crate::digest::Accumulator;
use crate::feature_level::FeatureLevel;
use crate::ids::EventId;
use crate::outbox::Outbox;
use crate::requests::Requests;
use crate::time::{Now, Timestamp};
use schedule::Schedule;

/// The state of one event group.
#[derive(Debug, Default)]
pub struct SeatLedger {
    /// The times of the last applied entry.
    now: Now,
    feature_level: FeatureLevel,
    /// When the state was last restored from a backup. Receipt numbers depend on it.
    restored_at: Option<Timestamp>,
    events: BTreeMap<EventId, Arc<EventSale>>,
    /// Of events that are archived, or were once.
    stubs: Stubs,
    blobs: Blobs,
    requests: Requests,
    outbox: Outbox,
    /// Actions of staff.
    audit: Trails,
    /// The digest of all records except those of `stubs`, `blobs`, `requests` and `audit`, which
    /// have their own.
    digest: Accumulator,
    /// `None` in a clone that has not applied a command yet.
    schedule: Option<Schedule>,
}

impl Clone for SeatLedger {
    /// Shares all chunks with the original. The schedule is left out; the clone rebuilds it when it
    /// applies a command.
    fn clone(&self) -> Self {
        Self {
            now: self.now,
            feature_level: self.feature_level,
            restored_at: self.restored_at,
            events: self.events.clone(),
            stubs: self.stubs.clone(),
            blobs: self.blobs.clone(),
            requests: self.requests.clone(),
            outbox: self.outbox.clone(),
            audit: self.audit.clone(),
            digest: self.digest,
            schedule: None,
        }
    }
}

#[cfg(test)]
mod tests;
