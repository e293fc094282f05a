//! Applies commands: first everything that has become due, then validation, the check for repeated
//! requests, and the rules of the sale.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::booking::lifecycle::{forget_before, not_found};
use super::booking::seating_index::SeatingIndex;
use super::dispatch::run;
use super::event::EventSale;
use super::invariants::check_event;
use super::schedule::{AttemptDeadline, EndedHold, Schedule};
use super::transaction::Transaction;
use super::validate::{self, malformed};
use super::{SeatLedger, archive, hashes};
use crate::codec::{self, CodecError};
use crate::command::{ArchiveCommand, BundleAction, SaleTerms, SeatCommand};
use crate::digest::Digest;
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, PlanHash, Slot};
use crate::machine::{Machine, Violation};
use crate::model::change::Change;
use crate::model::plan::LevelIndex;
use crate::model::pricing::TierOutlook;
use crate::model::promos::PromoAction;
use crate::outcome::{Rejection, Reply, SeatOutcome};
use crate::requests::{Requests, Write};
use crate::states::SaleState;
use crate::time::{Now, Steady};

/// Earlier times are raised to this one, because zero means "never" in the records.
const FIRST_US: u64 = 1;

/// Later times are lowered to this one. It leaves a week before the largest value, so that every
/// deadline is later than its hold's creation.
const LAST_US: u64 = u64::MAX - 7 * 24 * 60 * 60 * 1_000_000;

impl Machine for SeatLedger {
    type Command = SeatCommand;
    type Outcome = SeatOutcome;

    fn apply(
        &mut self,
        now: impl Into<Now>,
        command: &SeatCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<SeatOutcome> {
        self.now = self.now.next(now.into().clamp(FIRST_US, LAST_US));
        if self.schedule.is_none() {
            self.schedule = Some(Schedule::of(&self.events));
        }
        self.requests.prune(self.now.steady);
        self.expire(changes);
        self.give_up(changes);
        self.forget();
        let reply = match command {
            SeatCommand::Audited(asked) => self.execute_audited(asked, changes),
            plain => self.execute(plain, changes),
        };
        self.remove_cancelled_deadlines();
        reply
    }

    fn feature_level(&self) -> FeatureLevel {
        self.feature_level
    }

    fn is_revocation(command: &SeatCommand, _: &SeatOutcome) -> bool {
        command.is_revocation()
    }

    fn needed_level(command: &SeatCommand) -> FeatureLevel {
        command.feature_level()
    }

    fn event_to_recall(command: &SeatCommand, outcome: &SeatOutcome) -> Option<EventId> {
        matches!(outcome, SeatOutcome::Rejected(Rejection::Archived))
            .then(|| archive::event_to_recall(command))
            .flatten()
    }

    fn tier_outlooks(&self, event: EventId) -> Vec<(LevelIndex, TierOutlook)> {
        self.event(event).map(super::EventSale::tier_outlooks).unwrap_or_default()
    }

    fn raise(feature_level: FeatureLevel) -> SeatCommand {
        SeatCommand::Raise(feature_level)
    }

    fn next_deadline(&self) -> Option<Steady> {
        match &self.schedule {
            Some(schedule) => schedule.first(),
            None => Schedule::of(&self.events).first(),
        }
    }

    fn digest(&self) -> Digest {
        let mut all = self.digest;
        all.add(hashes::clock(self.now));
        all.add(self.feature_level.hash());
        self.restored_at.into_iter().for_each(|at| all.add(hashes::restore(at)));
        all.merge(self.requests.accumulator());
        all.merge(self.stubs.accumulator());
        all.merge(self.blobs.accumulator());
        all.merge(self.audit.accumulator());
        all.digest()
    }

    fn check_invariants(&self) -> Result<(), alloc::string::String> {
        self.violations().first().map_or(Ok(()), |first| Err(alloc::format!("{first}")))
    }

    fn violations(&self) -> Vec<Violation> {
        let of_events = self.events.values().filter_map(|sale| {
            Some(Violation { event: Some(sale.id), what: check_event(sale, self).err()? })
        });
        of_events.chain(self.check_group().err().map(Violation::of_group)).collect()
    }

    fn write_snapshot(&self, sink: &mut dyn FnMut(&[u8])) {
        self.write(sink);
    }

    fn load_snapshot(
        frames: &mut dyn Iterator<Item = Vec<u8>>,
    ) -> Result<(Self, Vec<Violation>), CodecError> {
        Self::read(frames)
    }

    fn encode_command(command: &SeatCommand) -> Vec<u8> {
        codec::encode(command)
    }

    fn decode_command(bytes: &[u8]) -> Result<SeatCommand, CodecError> {
        let decoded = codec::decode(bytes);
        if let Ok(SeatCommand::Raise(level)) = &decoded {
            level.check_supported()?;
        }
        decoded
    }

    fn encode_reply(reply: &Reply<SeatOutcome>) -> Vec<u8> {
        codec::encode(reply)
    }

    fn decode_reply(bytes: &[u8]) -> Result<Reply<SeatOutcome>, CodecError> {
        codec::decode(bytes)
    }

    fn malformed(detail: &str) -> Reply<SeatOutcome> {
        Reply::first(SeatOutcome::Rejected(malformed("", detail)))
    }

    fn pulse() -> SeatCommand {
        SeatCommand::Pulse
    }
}

pub(super) fn refused(rejection: Rejection) -> Reply<SeatOutcome> {
    Reply::first(SeatOutcome::Rejected(rejection))
}

/// The request id of a command, with the way to recognise repeats. Holds and allocations are
/// creations: a repeat would take more seats.
#[deny(clippy::wildcard_enum_match_arm)]
fn write_of(command: &SeatCommand, slot: Slot) -> Option<Write> {
    match command {
        SeatCommand::Hold { request, .. }
        | SeatCommand::Promo { request, action: PromoAction::Allocate { .. }, .. } => {
            Some(request.creates(slot))
        }
        SeatCommand::SetSale { request, .. }
        | SeatCommand::Extend { request, .. }
        | SeatCommand::Release { request, .. }
        | SeatCommand::PayBegin { request, .. }
        | SeatCommand::Void { request, .. }
        | SeatCommand::Block { request, .. }
        | SeatCommand::Reservation { request, .. }
        | SeatCommand::Bundle { action: BundleAction::GiveBack { request, .. }, .. }
        | SeatCommand::Ticket { request, .. }
        | SeatCommand::Promo { request, .. }
        | SeatCommand::SetCapacity { request, .. }
        | SeatCommand::SetTypes { request, .. }
        | SeatCommand::SetPolicy { request, .. } => Some(request.changes(slot)),
        SeatCommand::Payment(command) => command.request().map(|request| request.changes(slot)),
        SeatCommand::Queue(command) => command.request().map(|request| request.changes(slot)),
        SeatCommand::Audited(audited) => write_of(&audited.command, slot),
        // These recognise a repeat by the state that the first one left.
        SeatCommand::PlanChunk(_)
        | SeatCommand::CreateEvent { .. }
        | SeatCommand::Confirm { .. }
        | SeatCommand::PayFail { .. }
        | SeatCommand::PayUnknown { .. }
        | SeatCommand::Captured { .. }
        | SeatCommand::Reprice { .. }
        | SeatCommand::SetDates { .. }
        | SeatCommand::ExpireReservations { .. }
        | SeatCommand::Bundle { .. }
        | SeatCommand::Import { .. }
        | SeatCommand::SetTerms { .. }
        | SeatCommand::OutboxAck { .. }
        | SeatCommand::Pulse
        | SeatCommand::Raise(_)
        | SeatCommand::Archive(
            ArchiveCommand::Archive { .. } | ArchiveCommand::Recall { .. } | ArchiveCommand::Fence,
        ) => None,
    }
}

impl SeatLedger {
    /// The remembered requests and their replies.
    pub fn requests(&self) -> &Requests {
        &self.requests
    }

    /// Sets how many requests are remembered. It must be the same on every replica, and set before
    /// any command is applied.
    pub fn set_request_limit(&mut self, limit: u64) {
        self.requests.set_limit(limit);
    }

    pub(super) fn execute(
        &mut self,
        command: &SeatCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<SeatOutcome> {
        let Some(event) = validate::event_of(command) else {
            return match validate::check(command, None, self.feature_level) {
                Ok(()) => self.run_group(command, changes),
                Err(rejection) => refused(rejection),
            };
        };
        let mut sale = self.events.get_mut(&event);
        let known = sale.as_deref().map(|sale| &**sale);
        if let Err(rejection) = validate::check(command, known, self.feature_level) {
            return refused(rejection);
        }

        let write = write_of(command, event.slot());
        if let Some(write) = write {
            match self.requests.admit(write, self.now.steady, codec::decode) {
                Ok(None) => (),
                Ok(Some(first)) => return first,
                Err(rejection) => return refused(rejection),
            }
        }

        let reply = match sale.take() {
            None => refused(self.absent(event, command)),
            Some(sale) => {
                // The first change after a clone copies the event's lists of chunks.
                let sale = Arc::make_mut(sale);
                let mut tx = Transaction {
                    now: self.now,
                    feature_level: self.feature_level,
                    restored_at: self.restored_at,
                    sale,
                    digest: &mut self.digest,
                    outbox: &mut self.outbox,
                    schedule: self.schedule.get_or_insert_with(Schedule::default),
                    changes,
                };
                let decided = run(&mut tx, command);
                if decided.is_ok() {
                    tx.advance_prices();
                }
                tx.finish();
                decided.unwrap_or_else(refused)
            }
        };
        if let Some(write) =
            write.filter(|_| !matches!(reply.outcome, SeatOutcome::Rejected(Rejection::Archived)))
        {
            let was_refused = matches!(reply.outcome, SeatOutcome::Rejected(_));
            self.requests.remember(write, self.now.steady, was_refused, |bytes| {
                codec::write(&Reply::first(&reply.outcome), bytes)
            });
        }
        reply
    }

    /// Runs a command that is not about one event's sale. Nothing remembers its request, so a
    /// repeat must change nothing.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn run_group(
        &mut self,
        command: &SeatCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<SeatOutcome> {
        let done = match command {
            SeatCommand::PlanChunk(chunk) => self.blobs.put(chunk).map(|_| ()),
            SeatCommand::CreateEvent { event, plan, terms } => {
                self.create_event(*event, *plan, terms, changes)
            }
            SeatCommand::Archive(command) => self.run_archive(command, changes),
            SeatCommand::OutboxAck { acks } => {
                self.acknowledge(acks);
                Ok(())
            }
            SeatCommand::Raise(level) => {
                self.feature_level = self.feature_level.max(*level);
                self.replace_all_demand(changes);
                Ok(())
            }
            SeatCommand::Pulse => Ok(()),
            // `run` has these.
            SeatCommand::SetSale { .. }
            | SeatCommand::Hold { .. }
            | SeatCommand::Extend { .. }
            | SeatCommand::Release { .. }
            | SeatCommand::PayBegin { .. }
            | SeatCommand::Confirm { .. }
            | SeatCommand::PayFail { .. }
            | SeatCommand::PayUnknown { .. }
            | SeatCommand::Captured { .. }
            | SeatCommand::Payment(_)
            | SeatCommand::Void { .. }
            | SeatCommand::Block { .. }
            | SeatCommand::Reservation { .. }
            | SeatCommand::Ticket { .. }
            | SeatCommand::Promo { .. }
            | SeatCommand::Reprice { .. }
            | SeatCommand::SetDates { .. }
            | SeatCommand::ExpireReservations { .. }
            | SeatCommand::Bundle { .. }
            | SeatCommand::Import { .. }
            | SeatCommand::SetPolicy { .. }
            | SeatCommand::SetTerms { .. }
            | SeatCommand::SetCapacity { .. }
            | SeatCommand::SetTypes { .. }
            | SeatCommand::Queue(_)
            | SeatCommand::Audited(_) => Ok(()),
        };
        match done {
            Ok(()) => Reply::first(SeatOutcome::Done),
            Err(rejection) => refused(rejection),
        }
    }

    fn create_event(
        &mut self,
        event: EventId,
        plan_hash: PlanHash,
        terms: &SaleTerms,
        changes: &mut Vec<Change>,
    ) -> Result<(), Rejection> {
        if self.has_event(event)
            && !(crate::testing::planted::creates_archived_events()
                && self.stubs.archived(event).is_some())
        {
            return Ok(());
        }

        let sale = self.new_sale(event, plan_hash, terms)?;
        self.digest.merge(sale.recount_digest());
        self.schedule.get_or_insert_default().note_sale(&sale);
        self.events.insert(event, Arc::new(sale));
        changes.push(Change::Sale {
            event,
            from: SaleState::Published,
            state: SaleState::Published,
        });
        let Some(mut tx) = self.tx(event, changes) else { return Ok(()) };
        tx.block_as_in_original()?;
        tx.remove_places_outside_bundle()?;
        self.replace_demand(event, changes);
        Ok(())
    }

    /// Creates a sale on a stored plan. Events on the same plan share it and its index.
    pub(super) fn new_sale(
        &self,
        event: EventId,
        plan_hash: PlanHash,
        terms: &SaleTerms,
    ) -> Result<EventSale, Rejection> {
        let shared = self
            .events
            .values()
            .find(|sale| sale.plan_hash == plan_hash)
            .map(|sale| (sale.plan.clone(), sale.seating.clone()));
        let (plan, seating) = match shared {
            Some(both) => both,
            None => {
                let plan = self.blobs.plan(plan_hash).ok_or_else(|| not_found("plan"))?.clone();
                let seating =
                    SeatingIndex::new(plan.plan()).map_err(|detail| malformed("/plan", detail))?;
                (plan, Arc::new(seating))
            }
        };
        if terms.prices.len() != seating.level_count() {
            let detail = alloc::format!(
                "{} prices for {} price levels",
                terms.prices.len(),
                seating.level_count()
            );
            return Err(malformed("/terms/prices", detail));
        }
        Ok(EventSale::new(event, plan_hash, plan, seating, terms.clone()))
    }

    fn acknowledge(&mut self, acks: &[(u32, u64)]) {
        let digest = &mut self.digest;
        for &(target, upto) in acks {
            digest.remove(hashes::cursor(target, self.outbox.acknowledged(target)));
            self.outbox.acknowledge(target, upto, |sequence, record| {
                digest.remove(hashes::outbox(target, sequence, hashes::delivery(record)));
            });
            digest.add(hashes::cursor(target, self.outbox.acknowledged(target)));
        }
    }

    /// Opens an event's records for changes that no command about it causes.
    pub(super) fn tx<'a>(
        &'a mut self,
        event: EventId,
        changes: &'a mut Vec<Change>,
    ) -> Option<Transaction<'a>> {
        let schedule = self.schedule.as_mut()?;
        let sale = Arc::make_mut(self.events.get_mut(&event)?);
        Some(Transaction {
            now: self.now,
            feature_level: self.feature_level,
            restored_at: self.restored_at,
            sale,
            digest: &mut self.digest,
            outbox: &mut self.outbox,
            schedule,
            changes,
        })
    }

    /// Expires every hold whose deadline has passed, in order of deadline and id. Then offers all
    /// of their seats to the waiting lists.
    fn expire(&mut self, changes: &mut Vec<Change>) {
        let Some(schedule) = &mut self.schedule else { return };
        if schedule.deadlines.first().is_none_or(|first| first > self.now.steady) {
            return;
        }

        let events = &self.events;
        let due =
            schedule.deadlines.take(self.now.steady, |due| super::schedule::is_live(events, due));
        for due in &due {
            if let Some(mut tx) = self.tx(due.event, changes) {
                tx.expire(due.hold);
            }
        }

        for due in &due {
            if let Some(tx) = self.tx(due.event, changes) {
                tx.finish();
            }
        }

        // `take` has removed these deadlines from the schedule.
        if let Some(schedule) = &mut self.schedule {
            schedule.cancelled.clear();
        }
    }

    /// Fails every payment attempt whose deadline has passed, in order of deadline. So no fault of
    /// the provider keeps seats pinned.
    fn give_up(&mut self, changes: &mut Vec<Change>) {
        let now = self.now.steady;
        while let Some(AttemptDeadline { event, order, .. }) =
            self.schedule.as_mut().and_then(|schedule| {
                let due = schedule.give_ups.first().is_some_and(|due| due.at <= now);
                if due { schedule.give_ups.pop_first() } else { None }
            })
        {
            if let Some(mut tx) = self.tx(event, changes) {
                tx.give_up(order);
                tx.finish();
            }
        }
    }

    /// Removes holds that ended at least a day ago.
    fn forget(&mut self) {
        let Some(before) = forget_before(self.now.steady) else { return };
        let mut unused = Vec::new();
        while let Some(EndedHold { event, hold, .. }) = self
            .schedule
            .as_mut()
            .and_then(|schedule| schedule.ended.pop_front_if(|ended| ended.at <= before))
        {
            if let Some(mut tx) = self.tx(event, &mut unused) {
                tx.forget(hold);
            }
        }
    }

    /// Removes the deadlines that the command cancelled from the schedule.
    fn remove_cancelled_deadlines(&mut self) {
        let Some(schedule) = &mut self.schedule else { return };
        while let Some(due) = schedule.cancelled.pop() {
            schedule.deadlines.cancel(due, |due| super::schedule::is_live(&self.events, due));
        }
    }
}
