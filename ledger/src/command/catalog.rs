//! Commands of the catalog group.

use super::{Audited, BlobChunk, Event, EventViews, Performer, SaleSummary, Venue};
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, Request};
use crate::model::brand::BrandRecord;
use crate::model::gates::GateChange;
use crate::model::webhooks::WebhookCommand;
use crate::time::Millis;
use alloc::string::String;
use alloc::vec::Vec;
use minicbor::{CborLen, Decode, Encode};

#[allow(clippy::large_enum_variant)] // Few, and each is decoded once and applied.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum CatalogCommand {
    /// Store a piece of a plan.
    #[n(0)]
    PlanChunk(#[n(0)] BlobChunk),
    /// Create a venue (`venue.version` 0), or change it (`venue.version` = the version that the
    /// writer read).
    #[n(1)]
    PutVenue {
        #[n(0)]
        request: Request,
        /// The new content, with `version` as above.
        #[n(1)]
        venue: Venue,
    },
    /// Create or change a performer, as for venues.
    #[n(2)]
    PutPerformer {
        #[n(0)]
        request: Request,
        #[n(1)]
        performer: Performer,
    },
    /// Create or change an event, as for venues. Plan, currency and prices are fixed once it is
    /// published.
    #[n(3)]
    PutEvent {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: Event,
        /// Whether the organiser insists on a time at which the venue has another event.
        #[n(2)]
        allow_overlap: bool,
    },
    /// The event group has created the event's sale.
    #[n(4)]
    Provisioned {
        #[n(0)]
        event: EventId,
        /// The version of the terms that it has.
        #[n(1)]
        terms: u32,
        /// The first figures of the sale.
        #[n(2)]
        summary: Option<SaleSummary>,
    },
    /// Delete a draft.
    #[n(14)]
    DeleteEvent {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
    },
    /// Staff took buyers' data or tickets out of the system. It changes only the audit trail, and
    /// is in the catalog so that it does not bring an archived event back.
    #[n(15)]
    Exported {
        #[n(0)]
        request: Request,
        /// `None` = data of the whole house, from feature level 3 on.
        #[n(1)]
        event: Option<EventId>,
        /// What was exported, such as "door list".
        #[n(2)]
        what: String,
    },
    /// Every user group has queued the e-mails about an event's changes.
    #[n(5)]
    MarkNotified {
        #[n(0)]
        event: EventId,
        /// The value of [`Event::news`] that these e-mails cover.
        #[n(1)]
        news: u32,
    },
    /// Sales figures of some events.
    #[n(6)]
    Summaries(#[n(0)] Vec<SaleSummary>),
    /// How often events were viewed on one node since its last report. A lost batch is not sent
    /// again.
    #[n(7)]
    Views(#[n(0)] Vec<EventViews>),
    /// Webhooks of customers, and how far each has been delivered.
    #[n(8)]
    Webhook(#[n(0)] WebhookCommand),
    /// Members of the cluster.
    #[n(9)]
    Member(#[n(0)] crate::model::members::MemberCommand),
    /// Backups, and the settlement of payments after a restore.
    #[n(10)]
    BackupStatus(#[n(0)] crate::model::backup::BackupCommand),
    /// Only advances the time.
    #[n(11)]
    Pulse,
    /// Raise the group's feature level. No effect if the group has reached it. Refused while a node
    /// runs a build that does not know it.
    #[n(12)]
    Raise(#[n(0)] FeatureLevel),
    /// The provider's list of events is handled up to this position, of at most 2,048 bytes.
    #[n(13)]
    PaymentCursor(#[n(0)] String),
    /// Sign access tokens with a new key from now on. The previous key stays valid for `overlap`.
    #[n(16)]
    RotateKey {
        #[n(0)]
        request: Request,
        /// At least the lifetime of the longest-lived token that the previous key signed.
        #[n(1)]
        overlap: Millis,
    },
    /// Create or change a gate of all dates of a series.
    #[n(17)]
    ChangeGate {
        #[n(0)]
        request: Request,
        /// See [`Event::series`].
        #[n(1)]
        series: String,
        /// The gate's name.
        #[n(2)]
        gate: String,
        #[n(3)]
        change: GateChange,
    },
    /// Set or remove any of the house's name, colour and logo.
    #[n(18)]
    ChangeBrand {
        #[n(0)]
        request: Request,
        #[n(1)]
        brand: BrandRecord,
        /// False = the colour stays as it is.
        #[n(2)]
        sets_color: bool,
        /// False = the logo stays as it is.
        #[n(3)]
        sets_logo: bool,
        /// False = the name stays as it is.
        #[n(4)]
        sets_name: bool,
    },
    /// A privileged command, with the account and address that sent it.
    #[n(99)]
    Audited(#[cbor(n(0), with = "crate::codec::audited")] Audited<CatalogCommand>),
}
