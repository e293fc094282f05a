//! Commands that are changed so that they get past a rule of the archive.
//!
//! - `archive-ignores-changes`: an event is archived although it has changed since its file was
//!   written
//! - `archive-ignores-fence`: an event is archived although a node has joined since its file was
//!   written
//! - `recall-takes-old-file`: the pieces of an earlier file count as pieces of the newest one
//! - `recall-overwrites`: a late piece replaces an event in memory by its file
//! - `late-refund-not-found`: staff's refund for an archived event is refused as "not found", and
//!   that is remembered

use boxoffice_ledger::command::{ArchiveCommand, PaymentCommand, SeatCommand};
use boxoffice_ledger::digest::Digest;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::testing::planted::has;

/// The command that is applied instead, if any.
pub fn change(ledger: &SeatLedger, mut command: SeatCommand) -> Option<SeatCommand> {
    let stubs = ledger.stubs();
    match &mut command {
        SeatCommand::Archive(ArchiveCommand::Archive { event, digest, .. })
            if has("archive-ignores-changes") =>
        {
            *digest = digest_of(ledger, *event)?;
        }
        SeatCommand::Archive(ArchiveCommand::Archive { fences, .. })
            if has("archive-ignores-fence") =>
        {
            *fences = stubs.fences()
        }
        SeatCommand::Archive(ArchiveCommand::Recall { event, file, .. })
            if has("recall-takes-old-file") =>
        {
            *file = stubs.archived(*event)?.file.id;
        }
        SeatCommand::Archive(ArchiveCommand::Recall { event, file, .. })
            if has("recall-overwrites") =>
        {
            let file = stubs.get(*event).filter(|stub| stub.file.id == *file)?.file;
            let event = *event;
            return Some(SeatCommand::Archive(ArchiveCommand::Archive {
                event,
                file,
                digest: digest_of(ledger, event)?,
                fences: stubs.fences(),
                months: None,
                sums: None,
            }));
        }
        SeatCommand::Audited(audited) if has("late-refund-not-found") => {
            let SeatCommand::Payment(PaymentCommand::Refund { event, .. }) = &mut *audited.command
            else {
                return None;
            };
            // No event has this id, and it is in the same slot.
            *event = EventId(stubs.archived(*event)?.event.0 ^ 1);
        }
        _ => return None,
    }
    Some(command)
}

/// The digest of an event in memory.
fn digest_of(ledger: &SeatLedger, event: EventId) -> Option<Digest> {
    Some(ledger.archive_codec().encode(ledger.event(event)?).ok()?.digest)
}
