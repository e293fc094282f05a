//! The catalog: venues, performers, events and plans, replicated to every node. It does not contain
//! the states of seats. Event groups send summaries of their sales.

mod audited;
mod backup;
mod books;
mod brand;
mod bundles;
mod check;
mod members;
mod overlaps;
mod popularity;
mod put;
mod series;
mod signing_keys;
mod webhooks;

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::audit::Trails;
use crate::blobs::Blobs;
use crate::codec::{self, CodecError};
use crate::command::{CatalogCommand, Event, Performer, SaleSummary, Venue};
use crate::cow::{CowMap, CowSet};
use crate::digest::{Accumulator, Digest, RecordHasher, hash_record};
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, PerformerId, PlanHash, Request, Slot, VenueId};
use crate::limits::PAYMENT_URL_BYTES_MAX;
use crate::machine::{Machine, Violation};
use crate::model::backup::BackupStatus;
use crate::model::brand::BrandRecord;
use crate::model::change::Change;
use crate::model::gates::Gate;
use crate::model::members::Members;
use crate::model::plan::PlanIndex;
use crate::model::webhooks::Webhooks;
use crate::outcome::{CatalogOutcome, Rejection, Reply};
use crate::requests::{Requests, Write};
use crate::snapshot::{BLOB, FrameReader, FrameWriter, Header, REMEMBERED};
use crate::time::{Now, Steady, Timestamp};
use popularity::{DailyVisitors, Popularity};

pub use check::{SUMMARIES_MAX, VIEWED_MAX, series_problem};
pub use series::SeriesDate;
pub use signing_keys::KeyEpoch;

const MACHINE: &str = "catalog";

/// Record kinds in snapshots, also used as digest tags.
const VENUE: u8 = 16;
const PERFORMER: u8 = 17;
const EVENT: u8 = 18;
const SUMMARY: u8 = 19;
const DEMAND: u8 = 30;
const VISITORS: u8 = 31;
const AUDIT_ROOT: u8 = 40;
const AUDIT_ENTRY: u8 = 41;
const WEBHOOK: u8 = 50;
const WEBHOOK_CURSOR: u8 = 51;
const MEMBER: u8 = 54;
const BACKUPS: u8 = 60;
const PAYMENT_CURSOR: u8 = 65;
const KEY_EPOCHS: u8 = 66;
const SERIES_GATES: u8 = 75;
const BRAND: u8 = 83;
const CLOCK: u32 = 15;

/// The state of the catalog group.
#[derive(Clone, Debug, Default)]
pub struct CatalogLedger {
    now: Now,
    level: FeatureLevel,
    venues: CowMap<VenueId, Arc<Venue>>,
    performers: CowMap<PerformerId, Arc<Performer>>,
    events: CowMap<EventId, Arc<Event>>,
    summaries: CowMap<EventId, SaleSummary>,
    /// Events that were viewed or sold.
    demand: CowMap<EventId, Popularity>,
    visitors: DailyVisitors,
    blobs: Blobs,
    requests: Requests,
    audit: Trails,
    /// Webhooks of customers, and how far each has been delivered.
    webhooks: Webhooks,
    /// The nodes of the cluster.
    members: Members,
    /// Backups, and the restore that this state started from.
    backup_status: BackupStatus,
    payment_cursor: String,
    /// Ascending by epoch. Empty = only the key of epoch 0.
    key_epochs: Vec<KeyEpoch>,
    brand: Option<Arc<BrandRecord>>,
    /// By the key of their series, in the order of their creation.
    series_gates: CowMap<String, Arc<[Gate]>>,
    /// Covers venues, performers, events, summaries, demand and gates. The other fields have their
    /// own digests.
    digest: Accumulator,
    // Indexes, derived from the maps above.
    venue_order: CowSet<VenueId>,
    performer_order: CowSet<PerformerId>,
    event_order: CowSet<EventId>,
    schedule: CowSet<(VenueId, Timestamp, EventId)>,
    /// Events by the hash of the key of their series.
    series_order: CowSet<(u64, EventId)>,
    /// Pairs of a date and a bundle that has it.
    date_bundles: CowSet<(EventId, EventId)>,
    unprovisioned: CowSet<EventId>,
    unnotified: CowSet<EventId>,
    last_receipt_prefix: u32,
}

/// Read access.
impl CatalogLedger {
    /// Creates a ledger that remembers at most `limit` requests. The limit must be the same on
    /// every replica.
    pub fn with_request_limit(limit: u64) -> Self {
        Self { requests: Requests::with_limit(limit), ..Self::default() }
    }

    /// The wall time of the last applied entry.
    pub fn at(&self) -> Timestamp {
        self.now.at
    }

    pub fn event(&self, id: EventId) -> Option<&Event> {
        self.events.get(&id).map(|event| &**event)
    }

    pub fn venue(&self, id: VenueId) -> Option<&Venue> {
        self.venues.get(&id).map(|venue| &**venue)
    }

    pub fn performer(&self, id: PerformerId) -> Option<&Performer> {
        self.performers.get(&id).map(|performer| &**performer)
    }

    /// An event that can be kept without a copy.
    pub fn shared_event(&self, id: EventId) -> Option<Arc<Event>> {
        self.events.get(&id).cloned()
    }

    /// A venue that can be kept without a copy.
    pub fn shared_venue(&self, id: VenueId) -> Option<Arc<Venue>> {
        self.venues.get(&id).cloned()
    }

    /// A performer that can be kept without a copy.
    pub fn shared_performer(&self, id: PerformerId) -> Option<Arc<Performer>> {
        self.performers.get(&id).cloned()
    }

    /// All events, including drafts and cancelled ones, ascending by id and so by creation time.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.event_order.iter().filter_map(|id| self.event(id))
    }

    /// The events after this one, ascending by id.
    pub fn events_after(&self, id: EventId) -> impl Iterator<Item = &Event> {
        self.event_order.after(id).filter_map(|id| self.event(id))
    }

    /// The events at a venue, ascending by start.
    pub fn events_at(&self, venue: VenueId) -> impl Iterator<Item = &Event> {
        let rest = self.schedule.starting_at((venue, Timestamp(0), EventId(0)));
        rest.take_while(move |(at, _, _)| *at == venue).filter_map(|(_, _, id)| self.event(id))
    }

    /// All venues, ascending by id.
    pub fn venues(&self) -> impl DoubleEndedIterator<Item = &Venue> {
        self.venue_order.iter().filter_map(|id| self.venue(id))
    }

    /// The venues after this one, ascending by id.
    pub fn venues_after(&self, id: VenueId) -> impl Iterator<Item = Arc<Venue>> {
        self.venue_order.after(id).filter_map(|id| self.shared_venue(id))
    }

    /// All performers, ascending by id.
    pub fn performers(&self) -> impl DoubleEndedIterator<Item = &Performer> {
        self.performer_order.iter().filter_map(|id| self.performer(id))
    }

    /// The performers after this one, ascending by id.
    pub fn performers_after(&self, id: PerformerId) -> impl Iterator<Item = Arc<Performer>> {
        self.performer_order.after(id).filter_map(|id| self.shared_performer(id))
    }

    /// The latest sales summary of an event.
    pub fn summary(&self, event: EventId) -> Option<&SaleSummary> {
        self.summaries.get(&event)
    }

    /// Events whose sale, or whose newest terms, their event group does not have yet, except
    /// cancelled ones; ascending.
    pub fn unprovisioned(&self) -> impl Iterator<Item = EventId> + '_ {
        self.unprovisioned.iter()
    }

    /// Events whose ticket holders must be notified of a change, ascending.
    pub fn unannounced_events(&self) -> impl Iterator<Item = &Event> {
        self.unnotified.iter().filter_map(|id| self.event(id))
    }

    /// A complete plan with its index.
    pub fn plan(&self, hash: PlanHash) -> Option<&Arc<PlanIndex>> {
        self.blobs.plan(hash)
    }

    /// How much of a plan's encoding is stored, whether or not its upload is complete.
    pub fn plan_bytes_received(&self, hash: PlanHash) -> usize {
        self.blobs.received(hash)
    }

    /// The encoding of a complete plan.
    pub fn plan_bytes(&self, hash: PlanHash) -> Option<Arc<[u8]>> {
        self.blobs.get(hash)
    }

    /// How far the payment provider's list of events is handled, in the format of the provider's
    /// adapter; empty at first.
    pub fn payment_cursor(&self) -> &str {
        &self.payment_cursor
    }

    pub fn requests(&self) -> &Requests {
        &self.requests
    }

    /// The remembered reply to a request: its first reply, or the refusal of another fingerprint.
    pub fn first_reply(&self, request: Request) -> Option<Reply<CatalogOutcome>> {
        self.requests
            .first_reply(request, codec::decode)
            .unwrap_or_else(|rejection| Some(rejected(rejection)))
    }
}

fn rejected(rejection: Rejection) -> Reply<CatalogOutcome> {
    Reply::first(CatalogOutcome::Rejected(rejection))
}

fn reply_of(outcome: Result<CatalogOutcome, Rejection>) -> Reply<CatalogOutcome> {
    outcome.map_or_else(rejected, Reply::first)
}

impl CatalogLedger {
    /// Runs `act` once per request; a repeat gets the first reply.
    fn run_once(
        &mut self,
        write: Write,
        well_formed: Result<(), Rejection>,
        act: impl FnOnce(&mut Self) -> Result<CatalogOutcome, Rejection>,
    ) -> Reply<CatalogOutcome> {
        match well_formed.and_then(|()| self.requests.admit(write, self.now.steady, codec::decode))
        {
            Err(rejection) => return rejected(rejection),
            Ok(Some(first)) => return first,
            Ok(None) => {}
        }
        let reply = reply_of(act(self));
        let was_refused = matches!(reply.outcome, CatalogOutcome::Rejected(_));
        self.requests
            .remember(write, self.now.steady, was_refused, |bytes| codec::write(&reply, bytes));
        reply
    }

    fn carry_out(
        &mut self,
        command: &CatalogCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<CatalogOutcome> {
        match command {
            CatalogCommand::PlanChunk(chunk) => {
                reply_of(self.blobs.put(chunk).map(|_| CatalogOutcome::Done))
            }
            CatalogCommand::PutVenue { request, venue } => self.run_once(
                put::versioned(*request, venue.id.slot(), venue.version),
                check::venue(venue),
                |ledger| ledger.put_venue(venue, changes),
            ),
            CatalogCommand::PutPerformer { request, performer } => self.run_once(
                put::versioned(*request, performer.id.slot(), performer.version),
                check::performer(performer),
                |ledger| ledger.put_performer(performer, changes),
            ),
            CatalogCommand::PutEvent { request, event, allow_overlap } => self.run_once(
                put::versioned(*request, event.id.slot(), event.version),
                check::event(event),
                |ledger| ledger.put_event(event, *allow_overlap, changes),
            ),
            CatalogCommand::DeleteEvent { request, event } => {
                self.run_once(request.changes(event.slot()), Ok(()), |ledger| {
                    ledger.delete_draft(*event, changes)
                })
            }
            CatalogCommand::Exported { request, event, .. } => {
                let slot = event.map_or(crate::ids::Slot::new(0), EventId::slot);
                self.run_once(request.changes(slot), Ok(()), |ledger| {
                    let Some(event) = event else {
                        return Ok(CatalogOutcome::Stored { id: 0, version: 0 });
                    };
                    let known = ledger.event(*event).ok_or_else(|| put::not_found("event"))?;
                    Ok(CatalogOutcome::Stored { id: event.0, version: known.version })
                })
            }
            CatalogCommand::Provisioned { event, terms, summary } => {
                reply_of(self.set_provisioned(*event, *terms, summary.as_ref(), changes))
            }
            CatalogCommand::RotateKey { request, overlap } => {
                self.run_once(request.creates(Slot::new(0)), Ok(()), |ledger| {
                    ledger.rotate_key(*overlap)
                })
            }
            CatalogCommand::ChangeGate { request, series, gate, change } => self.run_once(
                request.creates(Slot::new(0)),
                series::check_change(gate, change),
                |ledger| ledger.change_gate(series, gate, change),
            ),
            CatalogCommand::ChangeBrand { request, brand, sets_color, sets_logo, sets_name } => {
                self.run_once(request.creates(Slot::new(0)), brand::check_size(brand), |ledger| {
                    Ok(ledger.change_brand(brand, *sets_color, *sets_logo, *sets_name))
                })
            }
            CatalogCommand::MarkNotified { event, news } => {
                reply_of(self.mark_announced(*event, *news))
            }
            CatalogCommand::Summaries(lines) => {
                reply_of(check::summaries(lines).and_then(|()| self.set_summaries(lines, changes)))
            }
            CatalogCommand::Views(lines) => {
                reply_of(check::views(lines).map(|()| self.count_views(lines, changes)))
            }
            CatalogCommand::Webhook(command) => self.execute_webhook(command),
            CatalogCommand::Member(command) => self.execute_member(command),
            CatalogCommand::BackupStatus(command) => self.run_backup_command(command),
            CatalogCommand::PaymentCursor(cursor) if cursor.len() > PAYMENT_URL_BYTES_MAX => {
                rejected(check::malformed("", "too long"))
            }
            CatalogCommand::PaymentCursor(cursor) => {
                self.payment_cursor.clone_from(cursor);
                reply_of(Ok(CatalogOutcome::Done))
            }
            CatalogCommand::Pulse => reply_of(Ok(CatalogOutcome::Done)),
            CatalogCommand::Raise(level) => reply_of(self.raise_to(*level)),
            CatalogCommand::Audited(_) => rejected(check::malformed(
                "",
                "an audited command cannot contain another audited command",
            )),
        }
    }

    fn check_records(&self) -> Result<Accumulator, String> {
        let mut digest = Accumulator::default();
        let mut unprovisioned = CowSet::new();
        let mut unnotified = CowSet::new();
        self.venues.sorted().into_iter().for_each(|(_, venue)| digest.add(hash_venue(venue)));
        self.performers
            .sorted()
            .into_iter()
            .for_each(|(_, performer)| digest.add(hash_performer(performer)));
        for (id, event) in self.events.sorted() {
            digest.add(hash_event(event));
            let sound = event.id == *id && event.version > 0 && self.venues.contains(&event.venue);
            if !sound || self.blobs.plan(event.plan).is_none() {
                return Err(format!("event {id} lacks its venue, its plan or its version"));
            }
            if put::needs_provisioning(event) {
                unprovisioned.insert(*id);
            }
            if event.known_start.is_some() {
                unnotified.insert(*id);
            }
        }

        for (id, summary) in self.summaries.sorted() {
            digest.add(hash_summary(summary));
            if !self.events.contains(id) {
                return Err(format!("sales figures of event {id}, which does not exist"));
            }
        }
        self.check_demand(&mut digest)?;
        self.check_series(&mut digest)?;
        self.check_bundle_index()?;
        let lists = self.event_order.len() == self.events.len()
            && self.schedule.len() == self.events.len()
            && self.venue_order.len() == self.venues.len()
            && self.performer_order.len() == self.performers.len()
            && self.unprovisioned.iter().eq(unprovisioned.iter())
            && self.unnotified.iter().eq(unnotified.iter());
        if lists {
            Ok(digest)
        } else {
            Err(String::from("an index of the catalog does not match the records"))
        }
    }

    fn read_record(&mut self, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
        match kind {
            REMEMBERED => self.requests.read_record(bytes)?,
            BLOB => self.blobs.read_record(bytes)?,
            AUDIT_ROOT => self.audit.read_root(bytes)?,
            AUDIT_ENTRY => self.audit.read_entry(bytes)?,
            WEBHOOK => self.webhooks.read_webhook(bytes)?,
            WEBHOOK_CURSOR => self.webhooks.read_cursor(bytes)?,
            MEMBER => self.members.read_record(bytes)?,
            BACKUPS => self.backup_status = BackupStatus::read_record(bytes)?,
            PAYMENT_CURSOR => self.payment_cursor = codec::read_record(bytes)?,
            KEY_EPOCHS => self.key_epochs = codec::read_record(bytes)?,
            SERIES_GATES => {
                let (series, gates) = codec::read_record(bytes)?;
                self.store_gates(series, gates);
            }
            BRAND => self.brand = Some(Arc::new(codec::read_record(bytes)?)),
            VENUE => {
                let venue: Venue = codec::read_record(bytes)?;
                self.digest.add(hash_venue(&venue));
                self.venue_order.insert(venue.id);
                self.venues.insert(venue.id, Arc::new(venue));
            }
            PERFORMER => {
                let performer: Performer = codec::read_record(bytes)?;
                self.digest.add(hash_performer(&performer));
                self.performer_order.insert(performer.id);
                self.performers.insert(performer.id, Arc::new(performer));
            }
            EVENT => self.store_event(codec::read_record(bytes)?),
            SUMMARY => {
                let summary: SaleSummary = codec::read_record(bytes)?;
                self.digest.add(hash_summary(&summary));
                self.summaries.insert(summary.event, summary);
            }
            DEMAND => self.restore_demand(codec::read_record(bytes)?),
            VISITORS => self.visitors.restore(bytes)?,
            _ => return Err(CodecError::Unknown(format!("record kind {kind} of the catalog"))),
        }
        Ok(())
    }
}

impl Machine for CatalogLedger {
    type Command = CatalogCommand;
    type Outcome = CatalogOutcome;

    fn apply(
        &mut self,
        now: impl Into<Now>,
        command: &CatalogCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<CatalogOutcome> {
        self.now = self.now.next(now.into());
        self.requests.prune(self.now.steady);
        match command {
            CatalogCommand::Audited(asked) => self.execute_audited(asked, changes),
            plain => self.carry_out(plain, changes),
        }
    }

    fn feature_level(&self) -> FeatureLevel {
        self.level
    }

    fn is_revocation(command: &CatalogCommand, _: &CatalogOutcome) -> bool {
        command.is_revocation()
    }

    fn needed_level(command: &CatalogCommand) -> FeatureLevel {
        command.feature_level()
    }

    fn raise(level: FeatureLevel) -> CatalogCommand {
        CatalogCommand::Raise(level)
    }

    fn next_deadline(&self) -> Option<Steady> {
        None
    }

    fn digest(&self) -> Digest {
        let mut digest = self.digest;
        digest.merge(self.blobs.accumulator());
        digest.merge(self.requests.accumulator());
        digest.merge(self.audit.accumulator());
        digest.merge(self.webhooks.accumulator());
        digest.merge(self.visitors.accumulator());
        digest.merge(self.members.accumulator());
        digest.add(self.backup_status.hash(BACKUPS));
        digest.add(hash_record(PAYMENT_CURSOR, &self.payment_cursor));
        digest.add(hash_record(KEY_EPOCHS, &self.key_epochs));
        if let Some(brand) = self.brand.as_deref() {
            digest.add(hash_record(BRAND, brand));
        }
        digest.add(self.level.hash());
        digest.add(RecordHasher::new(CLOCK).now(self.now).u64(self.requests.limit()).finish());
        digest.digest()
    }

    fn check_invariants(&self) -> Result<(), String> {
        self.requests.check_invariants()?;
        self.blobs.check_invariants()?;
        self.audit.check()?;
        self.webhooks.check()?;
        self.members.check(self.level)?;
        if self.check_records()? == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the catalog does not match"))
        }
    }

    fn write_snapshot(&self, sink: &mut dyn FnMut(&[u8])) {
        let header = Header {
            machine: MACHINE,
            now: self.now,
            request_limit: self.requests.limit(),
            level: self.level,
        };
        let mut writer = FrameWriter::new(sink, &header);
        self.blobs.write_snapshot(&mut writer);
        self.venues().for_each(|venue| writer.record(VENUE, venue));
        self.performers().for_each(|performer| writer.record(PERFORMER, performer));
        self.events().for_each(|event| writer.record(EVENT, event));
        self.summaries
            .sorted()
            .into_iter()
            .for_each(|(_, summary)| writer.record(SUMMARY, summary));
        self.demand
            .sorted()
            .into_iter()
            .for_each(|(id, demand)| writer.record(DEMAND, &(*id, *demand)));
        self.visitors.write_snapshot(&mut writer);
        for (series, gates) in self.series_gates.sorted() {
            writer.record(SERIES_GATES, &(series, &**gates));
        }
        self.webhooks.write_snapshot(&mut writer, WEBHOOK, WEBHOOK_CURSOR);
        self.members.write_snapshot(&mut writer, MEMBER);
        self.backup_status.write_snapshot(&mut writer, BACKUPS);
        writer.record(PAYMENT_CURSOR, &self.payment_cursor);
        writer.record(KEY_EPOCHS, &self.key_epochs);
        if let Some(brand) = self.brand.as_deref() {
            writer.record(BRAND, brand);
        }
        self.audit.write_snapshot(&mut writer, AUDIT_ROOT, AUDIT_ENTRY);
        self.requests.write_snapshot(&mut writer);
        writer.finish(self.digest());
    }

    fn load_snapshot(
        frames: &mut dyn Iterator<Item = Vec<u8>>,
    ) -> Result<(Self, Vec<Violation>), CodecError> {
        let (mut reader, header) = FrameReader::new(frames, MACHINE)?;
        let mut ledger = Self {
            now: header.now,
            level: header.level,
            ..Self::with_request_limit(header.request_limit)
        };
        while let Some((kind, bytes)) = reader.next_record()? {
            ledger.read_record(kind, bytes)?;
        }
        let violation = (reader.finish()? != ledger.digest()).then(Violation::of_digest);
        Ok((ledger, violation.into_iter().collect()))
    }

    fn encode_command(command: &CatalogCommand) -> Vec<u8> {
        codec::encode(command)
    }

    fn decode_command(bytes: &[u8]) -> Result<CatalogCommand, CodecError> {
        let command = codec::decode(bytes)?;
        if let CatalogCommand::Raise(level) = &command {
            level.check_supported()?;
        }
        Ok(command)
    }

    fn encode_reply(reply: &Reply<CatalogOutcome>) -> Vec<u8> {
        codec::encode(reply)
    }

    fn decode_reply(bytes: &[u8]) -> Result<Reply<CatalogOutcome>, CodecError> {
        codec::decode(bytes)
    }

    fn malformed(detail: &str) -> Reply<CatalogOutcome> {
        rejected(check::malformed("", detail))
    }

    fn pulse() -> CatalogCommand {
        CatalogCommand::Pulse
    }
}

fn hash_venue(venue: &Venue) -> u128 {
    hash_record(VENUE, venue)
}

fn hash_performer(performer: &Performer) -> u128 {
    hash_record(PERFORMER, performer)
}

fn hash_event(event: &Event) -> u128 {
    hash_record(EVENT, event)
}

fn hash_summary(summary: &SaleSummary) -> u128 {
    hash_record(SUMMARY, summary)
}

#[cfg(test)]
mod tests;
