//! Events as the catalog stores them.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::SaleTerms;
use crate::cow::CowKey;
use crate::ids::{EventId, MediaHash, PerformerId, PlanHash, UserId, VenueId};
use crate::model::bundles::BundleTerms;
use crate::model::promos::Presale;
use crate::model::questions::{Question, QuestionId, QuestionKind};
use crate::model::tickets::{DELAY_MAX, Doors, Reentry};
use crate::states::SaleState;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantArray, VariantNames};

/// The public state of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum EventStatus {
    /// Visible only to its coordinator and to operators.
    #[n(0)]
    Draft,
    /// Listed and searchable.
    #[n(1)]
    Published,
    /// Not listed, but still available by id.
    #[n(2)]
    Cancelled,
}

/// An event in the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Event {
    #[n(0)]
    pub id: EventId,
    /// For display, at most 200 characters.
    #[n(1)]
    pub name: String,
    /// For display, at most 8,000 characters.
    #[n(2)]
    pub description: String,
    /// Such as "sport", "concert"; may be empty.
    #[n(3)]
    pub category: String,
    #[n(4)]
    pub venue: VenueId,
    /// At most 32.
    #[n(5)]
    pub performers: Vec<PerformerId>,
    #[n(6)]
    pub starts_at: Timestamp,
    /// The start time before the last reschedule; `None` = never rescheduled, or back at the first
    /// start time.
    #[n(7)]
    pub previous_start: Option<Timestamp>,
    /// When the sale ends; `None` = at the start of the event.
    #[n(8)]
    pub sales_end: Option<Timestamp>,
    /// The start time when the event was provisioned; `None` = unchanged since. Set only by the
    /// ledger.
    #[n(9)]
    pub first_start: Option<Timestamp>,
    /// The number of changes that ticket holders are notified of by e-mail. Set only by the ledger.
    #[n(10)]
    pub news: u32,
    /// The start time that ticket holders know, while they must still be notified of a change. Set
    /// only by the ledger.
    #[n(11)]
    pub known_start: Option<Timestamp>,
    /// The seating plan, fixed when the event is published.
    #[n(12)]
    pub plan: PlanHash,
    #[n(13)]
    pub terms: SaleTerms,
    /// The account that created the event. Only this account and operators may change it.
    #[n(14)]
    pub owner: UserId,
    #[n(15)]
    pub status: EventStatus,
    /// Whether its event group has created the sale, so that seats can be held.
    #[n(16)]
    pub provisioned: bool,
    /// Incremented by each change, from 1.
    #[n(17)]
    pub version: u64,
    /// Pictures of the event, at most 8, the main one first. The files are stored outside the
    /// ledger.
    #[n(18)]
    pub images: Vec<MediaHash>,
    /// How long the event lasts; `None` = unknown.
    #[n(19)]
    pub duration: Option<Millis>,
    /// Whom buyers can ask about the event.
    #[n(20)]
    pub organiser: Option<Box<Organiser>>,
    /// `None` = chosen by the name.
    #[n(21)]
    pub palette: Option<Palette>,
    /// The minimum age, in years; `None` = no limit. It is shown to buyers, and not checked.
    #[n(22)]
    pub min_age: Option<u8>,
    /// Whether the event is postponed, and its new start is not known yet. `starts_at` is then the
    /// old start.
    #[n(23)]
    pub is_undated: bool,
    /// The time zones of its earlier venues, each with the time when the event moved away. They
    /// keep the days of reports as they were. Set only by the ledger.
    #[n(24)]
    pub past_zones: Vec<(Timestamp, String)>,
    /// The version of the terms that its event group has. Set only by the ledger.
    #[n(25)]
    pub delivered_terms: u32,
    /// The key that all dates of one production share; `None` = a single event. Clients choose it,
    /// and it is never shown.
    #[n(26)]
    pub series: Option<String>,
    /// The organiser's message on the event's page and tickets, at most 500 characters; empty =
    /// none. A new one is mailed.
    #[n(27)]
    pub announcement: String,
    /// The explanation in e-mails about a cancellation; empty = none. It replaces the announcement
    /// when the status becomes `Cancelled`.
    #[n(28)]
    pub cancel_reason: String,
    /// What ticket holders must still be notified of. Set only by the ledger.
    #[n(29)]
    pub topics: Topics,
    /// What clocks at the venue were to show at the start when it was set, such as
    /// `2031-05-01T19:30`; `None` = unknown. Newer rules of the time zone may give another time.
    #[n(30)]
    pub planned_local: Option<String>,
    /// What the checkout asks, in this order; `None` = nothing.
    #[n(31)]
    pub questions: Option<Vec<Question>>,
    /// For a bundle: when the doors close of its last date that is not cancelled. That is far in
    /// the future while one waits for a new date. Set only by the ledger.
    #[n(32)]
    pub last_doors_close: Option<Timestamp>,
}

/// What a notice about a changed event reports.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Topics {
    /// Whether the date, the venue or another detail that ticket holders rely on has changed.
    #[n(0)]
    pub has_details: bool,
    /// The [hash](Event::announcement_hash) of a new announcement. It is not mailed if the event
    /// has another one by then.
    #[n(1)]
    pub announcement: Option<u64>,
}

/// The public contact of an event.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Organiser {
    /// For display, at most 200 characters.
    #[n(0)]
    pub name: String,
    /// Normalised, at most 254 bytes.
    #[n(1)]
    pub email: String,
}

/// The colours of an event's page, poster and tickets, named after their background.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    EnumString,
    IntoStaticStr,
    VariantArray,
    VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case")]
pub enum Palette {
    #[n(0)]
    Vermilion,
    #[n(1)]
    Petrol,
    #[n(2)]
    Indigo,
    #[n(3)]
    Forest,
    #[n(4)]
    Black,
    #[n(5)]
    Wine,
    #[n(6)]
    Cobalt,
    #[n(7)]
    Rose,
}

/// The start that deadlines assume for an event without a date: 1 January 9000.
pub(crate) const NO_DATE: Timestamp = Timestamp(221_845_392_000_000_000);

/// How long an event without an end is taken to last.
const USUAL_DURATION: Millis = Millis::from_mins(3 * 60);

impl Event {
    /// A new draft without a name.
    pub fn new(
        id: EventId,
        owner: UserId,
        venue: VenueId,
        plan: PlanHash,
        starts_at: Timestamp,
        terms: SaleTerms,
    ) -> Self {
        Self {
            id,
            name: String::new(),
            description: String::new(),
            category: String::new(),
            venue,
            performers: Vec::new(),
            starts_at,
            previous_start: None,
            sales_end: None,
            first_start: None,
            news: 0,
            known_start: None,
            plan,
            terms,
            owner,
            status: EventStatus::Draft,
            provisioned: false,
            version: 0,
            images: Vec::new(),
            duration: None,
            organiser: None,
            palette: None,
            min_age: None,
            is_undated: false,
            past_zones: Vec::new(),
            delivered_terms: 0,
            announcement: String::new(),
            cancel_reason: String::new(),
            topics: Topics::default(),
            series: None,
            planned_local: None,
            questions: None,
            last_doors_close: None,
        }
    }

    /// `None` unless the event is a bundle.
    pub fn bundle(&self) -> Option<&BundleTerms> {
        self.terms.bundle.as_deref()
    }

    /// All questions, including those that are switched off.
    pub fn questions(&self) -> &[Question] {
        self.questions.as_deref().unwrap_or_default()
    }

    /// The question for the name on a ticket, even if it is switched off.
    pub fn name_question(&self) -> Option<QuestionId> {
        self.questions().iter().find(|asked| asked.kind == QuestionKind::Name).map(|asked| asked.id)
    }

    /// Whether online buyers must answer something before they pay.
    pub fn has_required_question(&self) -> bool {
        self.questions().iter().any(|asked| asked.is_active && asked.is_required)
    }

    /// Identifies the text of the announcement; `None` if there is none.
    pub fn announcement_hash(&self) -> Option<u64> {
        (!self.announcement.is_empty()).then(|| self.announcement.hash64())
    }

    /// Whether a new announcement is mailed: from publishing until the event has ended and its
    /// doors have closed.
    pub fn may_mail_announcement(&self, now: Timestamp) -> bool {
        self.status == EventStatus::Published && !self.is_past(now)
    }

    /// Whether the event has ended, and its doors have closed.
    pub fn is_past(&self, now: Timestamp) -> bool {
        self.doors().close <= now && self.ends_at() <= Some(now)
    }

    /// Whether its start is past, and it is neither cancelled nor waiting for a new date. All other
    /// dates of a bundle are "coming".
    pub fn is_played(&self, now: Timestamp) -> bool {
        self.status != EventStatus::Cancelled && self.expected_start() <= now
    }

    /// The start from which deadlines count. It is far in the future while the event waits for a
    /// new date, so that none of them passes.
    pub fn expected_start(&self) -> Timestamp {
        if self.is_undated && self.status == EventStatus::Published {
            NO_DATE
        } else {
            self.starts_at
        }
    }

    /// A deadline as people may see it: `None` if it counts from a start that is not known yet.
    pub fn known_time(&self, deadline: Timestamp) -> Option<Timestamp> {
        // Such deadlines lie a little before or after `NO_DATE`.
        (!self.is_undated || deadline.0 < NO_DATE.0 / 2).then_some(deadline)
    }

    /// When the doors open, and when they close.
    pub fn doors(&self) -> Doors {
        let own = self.terms.entry.doors(self.expected_start(), self.duration);
        Doors { close: self.last_doors_close.unwrap_or(own.close), ..own }
    }

    /// When the doors close, if the organiser has set that. Fans are not told the default.
    pub fn chosen_doors_close(&self) -> Option<Timestamp> {
        self.terms.entry.doors_after.map(|_| self.doors().close)
    }

    /// Whether its tickets admit for more than a day.
    pub fn has_several_entry_days(&self) -> bool {
        let Doors { open, close } = self.doors();
        self.terms.entry.reentry == Reentry::Daily || close.since(open) > Millis::from_mins(24 * 60)
    }

    /// The doors for an uploaded scan. It may be from before a short delay, when they opened
    /// earlier.
    pub fn doors_before_delay(&self) -> Doors {
        let Doors { open, close } = self.doors();
        let starts = [self.first_start, self.previous_start]
            .into_iter()
            .flatten()
            .filter(|start| !self.is_postponed_from(*start));
        Doors {
            open: starts
                .map(|start| self.terms.entry.doors(start, None).open)
                .fold(open, Timestamp::min),
            close,
        }
    }

    /// Whether the event now starts so long after `start` that scans for that start no longer
    /// count.
    pub fn is_postponed_from(&self, start: Timestamp) -> bool {
        self.expected_start() > start.plus(DELAY_MAX)
    }

    /// Whether this version postpones the `old` one, and does not keep its entries.
    pub fn undoes_entries_of(&self, old: &Self) -> bool {
        self.is_postponed_from(old.expected_start())
            && self.terms.entry.kept_at == old.terms.entry.kept_at
    }

    /// Sets how long the event lasts. If it now lasts for more than a day, tickets that admitted
    /// once admit on each day.
    pub fn set_duration(&mut self, duration: Option<Millis>) {
        let is_long = |duration: Option<Millis>| duration > Some(Millis::from_mins(24 * 60));
        if is_long(duration) && !is_long(self.duration) && self.terms.entry.reentry == Reentry::None
        {
            self.terms.entry.reentry = Reentry::Daily;
        }
        self.duration = duration;
    }

    /// Its time zone at a moment; `None` = the present one.
    pub fn past_zone_at(&self, at: Timestamp) -> Option<&str> {
        self.past_zones.iter().find(|(until, _)| at < *until).map(|(_, zone)| zone.as_str())
    }

    /// When the event ends; `None` = unknown.
    pub fn ends_at(&self) -> Option<Timestamp> {
        self.duration.map(|duration| self.starts_at.plus(duration))
    }

    /// The time for which the event needs its venue. Without an end, that is three hours.
    pub fn period(&self) -> Range<Timestamp> {
        self.starts_at..self.starts_at.plus(self.duration.unwrap_or(USUAL_DURATION))
    }

    /// The time for which this event and another one would need the same venue.
    pub fn overlap(&self, other: &Self) -> Option<Range<Timestamp>> {
        let [own, others] = [self, other].map(Self::period);
        let shared = own.start.max(others.start)..own.end.min(others.end);
        let need_venue = [self, other].iter().all(|one| !one.is_undated && one.bundle().is_none());
        (self.id != other.id && self.venue == other.venue && need_venue && !shared.is_empty())
            .then_some(shared)
    }

    /// The time from which the event has started, and its sale has ended.
    pub fn over_at(&self) -> Timestamp {
        self.sales_end().max(self.expected_start())
    }
}

/// One entry of the sales summary that an event group sends to the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct SaleSummary {
    #[n(0)]
    pub event: EventId,
    /// Free seats and places.
    #[n(1)]
    pub available: u32,
    /// The lowest price that is still available, in minor units.
    #[n(2)]
    pub from_price: Option<u64>,
    #[n(3)]
    pub sold: u32,
    /// Seats and places in holds, including pinned ones.
    #[n(4)]
    pub held: u32,
    /// All seats and places.
    #[n(5)]
    pub capacity: u32,
    /// The numbered seats among them; 0 for an archived event, which has no seat map.
    #[n(6)]
    pub seats: u32,
    #[n(7)]
    pub state: SaleState,
    #[n(8)]
    pub opens_at: Option<Timestamp>,
    #[n(9)]
    pub has_queue: bool,
    /// The present price of each level, in minor units; empty for an archived event.
    #[n(10)]
    pub prices: Vec<u64>,
    /// Whether a price can change by itself.
    #[n(11)]
    pub has_dynamic_pricing: bool,
    #[n(12)]
    pub presale: Option<Presale>,
    /// The part of `sold` that was sold elsewhere: the tickets from bundles, and imported tickets.
    /// `None` = nothing, or the event is archived.
    #[n(13)]
    pub from_bundles: Option<u32>,
    /// `None` = no free place is kept for a bundle.
    #[n(14)]
    pub lent: Option<Lent>,
}

/// The free seats and places that a date keeps for bundles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Lent {
    #[n(0)]
    pub count: u32,
    /// The bundle that has most of them.
    #[n(1)]
    pub bundle: EventId,
}

/// The visitors of an event that a node has seen.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct EventViews {
    #[n(0)]
    pub event: EventId,
    /// Their [marks](crate::model::visitors): at most 256, the lowest.
    #[n(1)]
    pub visitors: Vec<u32>,
}
