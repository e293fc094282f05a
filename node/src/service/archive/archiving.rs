//! Moves an event from memory to the archive, and back. Any node can do it, and every step can be
//! interrupted and repeated.

use std::io;
use std::time::Instant;

use boxoffice_api::backend::{BackendResult, Context, Failure, Revision};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::limits::PLAN_CHUNK_BYTES;
use boxoffice_ledger::command::{ArchiveCommand, ArchiveFile, Event, EventStatus, SeatCommand};
use boxoffice_ledger::digest::Digest;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::{ArchiveCodec, EventSale, SeatLedger, Stub};
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_raft::crash_point;
use futures::future::join_all;

use crate::archive::Unreadable;
use crate::archive::files::{FILE_BYTES_MAX, Files, pack, unpack};
use crate::backup::restore::format_time;
use crate::process::blocking::{blocking, compute};
use crate::queue::join_list::is_kept;
use crate::service::Service;
use crate::service::base::writes::refused;
use crate::service::views::calendar::{month_of, months_of};
use crate::service::views::records::unreadable;

/// Pieces of a recall that are proposed at once. Bookings of other events get their turn between
/// them.
const PIECES_AT_ONCE: usize = 16;

/// An event that came back stays in memory at least this long, so that the command that needed it
/// finds it.
const RECALLED_FOR_MIN: Millis = Millis::from_mins(60);

/// When the doors of an event have closed, its sale has ended, and buyers can no longer refund
/// tickets.
fn finished_at(event: &Event) -> Timestamp {
    let ends =
        [Some(event.doors().close), event.refunds_until(&event.terms.refunds), event.ends_at()];
    ends.into_iter().flatten().fold(event.sales_end(), Timestamp::max)
}

/// Whether buyers or gates still need the event in memory.
fn is_running(event: &Event, now: Timestamp) -> bool {
    event.status != EventStatus::Cancelled && now < finished_at(event)
}

impl Service {
    /// The events of a group that should be archived now, if they are settled.
    pub fn due_for_archive(&self, group: GroupId) -> Vec<EventId> {
        let Some(replica) = self.replicas.events.get(&group) else { return Vec::new() };
        let now = self.clock();
        let after = Millis::from_mins(u64::from(self.archive.after_days) * 24 * 60);
        let in_memory: Vec<(EventId, bool)> = {
            let ledger = replica.read();
            let is_just_back = |id| {
                ledger
                    .stubs()
                    .get(id)
                    .is_some_and(|stub| now < stub.recalled_at.plus(after.max(RECALLED_FOR_MIN)))
            };
            ledger
                .events()
                .filter(|sale| !is_just_back(sale.id()))
                .map(|sale| (sale.id(), sale.queue().is_some()))
                .collect()
        };
        let catalog = self.replicas.catalog.read();
        let is_due = |event: &Event, has_queue| {
            event.provisioned
                && finished_at(event).plus(after) <= now
                && !(has_queue && is_kept(event, now))
        };
        let due = in_memory.into_iter().filter(|&(id, has_queue)| {
            catalog.event(id).is_some_and(|event| is_due(event, has_queue))
        });
        due.map(|(id, _)| id).collect()
    }

    /// Whether an archived event has a new date, and must come back.
    pub(super) fn is_running_again(&self, stub: &Stub) -> bool {
        stub.is_archived
            && self
                .replicas
                .catalog
                .read()
                .event(stub.event)
                .is_some_and(|event| is_running(event, self.clock()))
    }

    /// Brings an archived event back before it gets these dates, unless they are past too. If it is
    /// archived again in between, the archive worker recalls it within a minute.
    pub async fn recall_if_running(&self, cx: Context, event: &Event) -> BackendResult<()> {
        let now = self.clock();
        let was_over = self
            .replicas
            .catalog
            .read()
            .event(event.id)
            .is_some_and(|old| old.provisioned && !is_running(old, now));
        let ask = self.ask_event(cx, event.id);
        if was_over
            && is_running(event, now)
            && ask.sale(event.id).await?.value.is_some_and(|sale| sale.is_archived)
        {
            Box::pin(ask.recall(event.id)).await?;
        }
        Ok(())
    }

    /// Archives an event that is over and settled, however recently. Does nothing if it is
    /// archived.
    ///
    /// # Errors
    /// `Rejected` with the reason if the event is not ready. `NotReady` if a replica did not store
    /// the file; the event stays in memory.
    pub(super) async fn archive_event(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Revision> {
        let group = self.event_group(event);
        let seats = self.seats(event)?;
        self.barrier(cx, CATALOG).await?;
        let (revision, _) = self.barrier(cx, group).await?;
        let (sale, codec, fences, at) = {
            let ledger = seats.read();
            if ledger.stubs().archived(event).is_some() {
                return Ok(revision);
            }
            (
                ledger.frozen(event).ok_or(Failure::NotFound("event"))?,
                ledger.archive_codec(),
                ledger.stubs().fences(),
                ledger.at(),
            )
        };

        // After `fences`: a replica that is not in this list has a later fence, which refuses the
        // command.
        let replicas = self.other_replicas(group);
        self.check_finished(&sale).or_else(|rejection| refused(rejection, revision, false))?;
        let files = self.past_events.files.clone();
        let at = at.max(self.clock());
        let view = self.view_of_sale(event)?;
        let written = blocking(move || match sale.check_settled(at) {
            Ok(()) => {
                let sums = sale.month_sums(|at| month_of(at, &view));
                let months = months_of(&sale, &view);
                write_file(&sale, &codec, &files).map(|file| Ok((file, months, sums)))
            }
            Err(rejection) => Ok(Err(rejection)),
        });
        let written = written.await.map_err(|error| {
            Failure::NotReady(format!("{} cannot write the event's file: {error}.", self.node))
        })?;
        let ((file, digest), months, sums) =
            written.or_else(|rejection| refused(rejection, revision, false))?;
        crash_point!("archive.after_file");
        let timeout = cx.deadline.saturating_duration_since(Instant::now());
        let copies = join_all(
            replicas.iter().map(|&replica| self.past_events.copy_to(replica, file.id, timeout)),
        )
        .await;
        if let Some((replica, _)) = replicas.iter().zip(copies).find(|(_, is_kept)| !is_kept) {
            return Err(Failure::NotReady(format!(
                "{replica} did not store the event's file: it must be running, and have disk space."
            )));
        }
        crash_point!("archive.after_copies");
        let command = SeatCommand::Archive(ArchiveCommand::Archive {
            event,
            file,
            digest,
            fences,
            months: Some(months),
            sums: Some(sums),
        });
        let applied = self.propose::<SeatLedger>(cx, group, &command).await?;
        if let SeatOutcome::Rejected(rejection) = applied.outcome {
            return refused(rejection, applied.revision, false);
        }
        tracing::info!(%event, file = %file.id, bytes = file.bytes, "event archived");
        Ok(applied.revision)
    }

    fn check_finished(&self, sale: &EventSale) -> Result<(), Rejection> {
        let catalog = self.replicas.catalog.read();
        let now = self.clock();
        let detail = match catalog.event(sale.id()).filter(|event| event.provisioned) {
            None => "the event's sale is still being set up".to_owned(),
            Some(event) if is_running(event, now) => {
                format!(
                    "the event is not over: its doors, its sale or its refunds are open until {}",
                    format_time(finished_at(event).0)
                )
            }
            Some(event) if sale.queue().is_some() && is_kept(event, now) => {
                "the event had a queue, which anyone can audit until 90 days after its start"
                    .to_owned()
            }
            Some(_) => return Ok(()),
        };
        Err(Rejection::WrongState { detail })
    }

    /// Brings an archived event back into memory. Returns when this node has it. After a failure,
    /// the pieces that have arrived stay in the ledger, and the next call on any node continues
    /// with them.
    ///
    /// # Errors
    /// Only definite ones, so that the caller can report that its own command had no effect.
    pub async fn recall(&self, cx: Context, event: EventId) -> BackendResult<Revision> {
        match tokio::time::timeout_at(cx.deadline.into(), self.send_pieces(cx, event)).await {
            Ok(Err(Failure::Unknown)) | Err(_) => Err(Failure::Overloaded(1_000)),
            Ok(done) => done,
        }
    }

    async fn send_pieces(&self, cx: Context, event: EventId) -> BackendResult<Revision> {
        let group = self.event_group(event);
        let seats = self.seats(event)?;
        let _turn =
            self.archive.recalling[event.0 as usize % self.archive.recalling.len()].lock().await;
        let mut loaded = None;
        let mut content = Vec::new();
        loop {
            let (revision, _) = self.barrier(cx, group).await?;
            let next = {
                let ledger = seats.read();
                ledger
                    .stubs()
                    .archived(event)
                    .map(|stub| (stub.clone(), ledger.stubs().recalled_bytes(event)))
            };
            let Some((stub, from)) = next else {
                if loaded.is_some() {
                    tracing::info!(%event, "event recalled from the archive");
                }
                return Ok(revision);
            };
            if loaded.replace(stub.file.id) != Some(stub.file.id) {
                let file = self
                    .past_events
                    .read(stub.newest_file(), &self.other_replicas(group))
                    .await
                    .map_err(unreadable)?;
                let bytes = stub.file.bytes;
                content = compute(move || unpack(&file, bytes)).await?.map_err(|error| {
                    tracing::debug!(%error, "failed to unpack an archive file");
                    unreadable(Unreadable::Lost)
                })?;
            }
            let offsets = (from..content.len()).step_by(PLAN_CHUNK_BYTES).take(PIECES_AT_ONCE);
            let piece = |offset: usize| {
                let bytes = content[offset..content.len().min(offset + PLAN_CHUNK_BYTES)].to_vec();
                SeatCommand::Archive(ArchiveCommand::Recall {
                    event,
                    file: stub.file.id,
                    offset: offset as u32,
                    bytes,
                })
            };
            let pieces: Vec<SeatCommand> = offsets.map(piece).collect();
            for applied in
                join_all(pieces.iter().map(|piece| self.propose::<SeatLedger>(cx, group, piece)))
                    .await
            {
                if let SeatOutcome::Rejected(rejection) = applied?.outcome {
                    self.past_events.count_failure();
                    tracing::error!(
                        %event,
                        file = %stub.file.id,
                        ?rejection,
                        "the ledger refused an archived event"
                    );
                    return Err(unreadable(Unreadable::Lost));
                }
            }
            crash_point!("archive.after_pieces");
        }
    }
}

/// Writes the file of a settled event, and reads it back. Also returns the digest of the event in
/// memory.
fn write_file(
    sale: &EventSale,
    codec: &ArchiveCodec,
    files: &Files,
) -> io::Result<(ArchiveFile, Digest)> {
    let encoded = codec.encode(sale).map_err(io::Error::other)?;
    let bytes =
        u32::try_from(encoded.content.len()).ok().filter(|bytes| *bytes as usize <= FILE_BYTES_MAX);
    let bytes = bytes.ok_or_else(|| io::Error::other("the event is too large"))?;
    let (id, file) = pack(sale.id().slot(), &encoded.content)?;
    files.write(id, &file)?;
    if files.read(id).map(|file| unpack(&file, bytes)).transpose()? != Some(encoded.content) {
        return Err(io::Error::other("the disk returns other bytes than were written"));
    }
    Ok((ArchiveFile { id, bytes, digest: encoded.file_digest }, encoded.digest))
}
