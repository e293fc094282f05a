//! Recognises the data directories and backups of 0.2.0-dev. It only reads.
//!
//! Their log may decode and still mean something else, so one old record or command decides for
//! all groups. 0.2.0-rc.1 leaves a sign only if it writes something that the old builds cannot
//! read. Without one, they can still replay all that they wrote themselves.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fmt, fs, io};

use anyhow::ensure;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::{CATALOG, GroupCounts, GroupKind};
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    AccountCommand, BundleAction, CatalogCommand, Delivery, PaymentCommand, QueueCommand,
    ReservationAction, SeatCommand,
};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::OrderState;
use boxoffice_raft::disk::ReadOnlyDisk;
use boxoffice_raft::storage::data_dir::{DataDir, Until};
use boxoffice_raft::storage::history::batch_of;
use boxoffice_raft::storage::last_run::LastRun;
use prost::Message;

use super::fields::Fields;
use super::layouts::{Rewriter, Signs};
use super::records;
use super::restored::{address_book, is_unconverted};
use crate::backup::format::name;
use crate::backup::reading::{Stored, read_round};
use crate::backup::replay::Replayed;
use crate::backup::seal::ObjectReader;
use crate::backup::target::Target;
use crate::changes::journal::{self, StoredJournal};

/// The programs that manifests name.
pub const FIRST_RELEASE: &str = "0.1.0";
pub const DEVELOPMENT: &str = "0.2.0-dev";
const CANDIDATE: &str = "0.2.0-rc.1";

/// Who wrote a data directory or a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Writer {
    /// The restore of 0.2.0-dev. Only the conversion is missing.
    Restore,
    /// 0.2.0-dev.
    Development,
    /// 0.2.0-dev, and then 0.2.0-rc.1. Neither can replay all of it.
    Both,
}

/// What the signs say.
#[derive(Clone, Copy, Debug)]
pub struct Origin {
    pub writer: Writer,
    /// If not, 0.2.0-rc.1 may have written all of it, and only a replay can tell.
    pub is_certain: bool,
}

/// A data directory that 0.2.0-dev wrote, or may have written.
#[derive(Debug)]
pub struct OldData {
    pub dir: PathBuf,
    pub origin: Origin,
    /// The nodes of its cluster, without front nodes.
    pub nodes: BTreeSet<NodeId>,
    /// The commit that has run on it last, if the layout tells.
    pub commit: Option<&'static str>,
}

impl OldData {
    /// `None` if the directory records its build, cannot be read, or was not written by 0.2.0-dev
    /// at feature level 2.
    pub fn find(config: &Config) -> Option<Self> {
        let dir = &config.data_dir;
        let restored = Origin { writer: Writer::Restore, is_certain: true };
        let origin =
            if is_unconverted(dir) { restored } else { origin_of_dir(dir, config.groups)? };
        let mut nodes = BTreeSet::from([config.node]);
        if let Ok(book) = address_book(dir, &config.cluster) {
            nodes.extend(book.data_nodes(CATALOG));
        }
        let commit = (origin.writer == Writer::Development)
            .then(|| if has_index_of_first_release(dir) { "99ab8576" } else { "b9bdde1e" });
        Some(Self { dir: dir.clone(), origin, nodes, commit })
    }
}

impl fmt::Display for OldData {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verb = if self.origin.is_certain { "wrote" } else { "may have written" };
        let dir = self.dir.display();
        write!(f, "{DEVELOPMENT} {verb} the data in {dir}")
    }
}

impl std::error::Error for OldData {}

/// Refuses to replay a data directory of 0.2.0-dev for a report, which would lack orders.
///
/// # Errors
/// What to do instead.
pub fn check_replayable(dir: &Path, counts: GroupCounts) -> anyhow::Result<()> {
    ensure!(
        origin_of_dir(dir, counts).is_none_or(|origin| !origin.is_certain),
        "{DEVELOPMENT} wrote the data in {}, and only that version can replay it. Use its binary, \
         or convert the data: see docs/convert.md",
        dir.display()
    );
    Ok(())
}

fn origin_of_dir(path: &Path, counts: GroupCounts) -> Option<Origin> {
    let identity = Identity::of(path)?;
    let is_recorded = LastRun::read(&ReadOnlyDisk, path).is_some();
    if is_recorded || identity.founding_level > 0 || !path.join("log").exists() {
        return None;
    }

    let dir = DataDir::open(path).ok()?;
    let mut signs = Signs::default();
    for group in counts.of_shard(dir.shard()) {
        // Damage ends the search in this group. The start reports it.
        _ = signs.read_group(&dir, group, counts.kind(group)?);
        if has_lost_orders(&dir, path, group).unwrap_or(false) {
            signs.has_old = true;
            signs.has_new = true;
        }
    }
    // A founder of 0.2.0-rc.1 records the level, and one of 0.1.0 needs a restart to raise it.
    signs.has_old |= !identity.founders.is_empty() && identity.starts == 1;
    signs.has_old |= has_index_of_first_release(path);
    signs.origin()
}

/// Who wrote a backup up to this time; `None` if this build can restore that.
///
/// # Errors
/// When a part of it cannot be read.
pub async fn origin_of_backup(
    target: &Target,
    stored: &Stored,
    until_us: u64,
) -> anyhow::Result<Option<Origin>> {
    let program = stored.manifest.program.as_str();
    if ![FIRST_RELEASE, DEVELOPMENT, CANDIDATE].contains(&program) {
        return Ok(None);
    }

    let mut signs = Signs {
        has_old: program == DEVELOPMENT,
        has_new: program == CANDIDATE,
        ..Signs::default()
    };
    for base in &stored.manifest.bases {
        let Some(kind) = stored.counts().kind(GroupId(base.group)) else { continue };
        if let Some(bytes) = stored.base(target, base).await? {
            let place = name::snapshot(stored.backup, base.group);
            signs.read_snapshot(kind, ObjectReader::open(&place, &bytes, target.key())?)?;
        }
    }
    for stored_round in stored.rounds(target, until_us, &mut |_| ()).await? {
        let (round, frames) =
            read_round(target, stored.backup, stored_round.number, &stored_round.bytes)?;
        for entries in frames {
            let Some(kind) = stored.counts().kind(GroupId(entries.group)) else { continue };
            for entry in entries.entries {
                let batch = batch_of(entry.payload)?;
                let batch = batch.filter(|(stamp, _)| round.time_of(*stamp) <= until_us);
                for command in batch.into_iter().flat_map(|(_, commands)| commands) {
                    signs.read_command(kind, &command);
                }
            }
        }
    }

    let origin = signs.origin();
    if signs.has_old || origin.is_none() {
        return Ok(origin);
    }
    // Only the digests of its rounds tell which build has continued a backup of 0.1.0.
    let is_refused = program == FIRST_RELEASE
        && Replayed::build(target, stored, until_us, false, &mut |_| ()).await.is_err();
    Ok(origin.filter(|_| is_refused))
}

impl Signs {
    /// `None` at the first feature level, which all builds share, and at later ones.
    fn origin(self) -> Option<Origin> {
        let writer = if self.has_new { Writer::Both } else { Writer::Development };
        (self.level == FeatureLevel::SECOND).then_some(Origin { writer, is_certain: self.has_old })
    }

    fn read_group(&mut self, dir: &DataDir, group: GroupId, kind: GroupKind) -> anyhow::Result<()> {
        let mut replay = dir.replay(group, Until::End)?;
        if let Some(frames) = replay.frames()? {
            self.read_snapshot(kind, frames)?;
        }
        while let Some(entry) = replay.step()? {
            entry.commands.iter().for_each(|command| self.read_command(kind, command));
        }
        Ok(())
    }

    fn read_snapshot(
        &mut self,
        kind: GroupKind,
        frames: impl Iterator<Item = io::Result<Vec<u8>>>,
    ) -> anyhow::Result<()> {
        let mut rewriter = Rewriter::new(kind, self);
        for frame in frames {
            records::split(&frame?)?.iter_mut().try_for_each(|record| rewriter.rewrite(record))?;
        }
        Ok(())
    }

    fn read_command(&mut self, kind: GroupKind, bytes: &[u8]) {
        let read = match kind {
            GroupKind::Catalog => CatalogLedger::decode_command(bytes).map(|c| self.of_catalog(&c)),
            GroupKind::Events => SeatLedger::decode_command(bytes).map(|c| self.of_seats(&c)),
            GroupKind::Users => AccountLedger::decode_command(bytes).map(|c| self.of_accounts(&c)),
        };
        self.has_old |= read.is_err();
    }

    fn of_catalog(&mut self, command: &CatalogCommand) {
        self.has_new |= match command {
            CatalogCommand::Audited(audited) => return self.of_catalog(&audited.command),
            CatalogCommand::Raise(level) => return self.level = self.level.max(*level),
            CatalogCommand::PutEvent { event, .. } => {
                event.bundle().is_some() || !event.questions().is_empty()
            }
            CatalogCommand::Provisioned { summary, .. } => {
                summary.iter().any(|summary| summary.lent.is_some())
            }
            CatalogCommand::Summaries(all) => all.iter().any(|summary| summary.lent.is_some()),
            command => matches!(command, CatalogCommand::ChangeBrand { .. }),
        };
    }

    fn of_accounts(&mut self, command: &AccountCommand) {
        self.has_new |= match command {
            AccountCommand::Audited(audited) => return self.of_accounts(&audited.command),
            AccountCommand::Raise(level) => return self.level = self.level.max(*level),
            AccountCommand::Deliver { records, .. } => records.iter().any(|record| {
                matches!(record, Delivery::Renewal { .. } | Delivery::Shortage { .. })
            }),
            AccountCommand::ReviewAnswers { ordered, unneeded } => {
                !ordered.is_empty() || !unneeded.is_empty()
            }
            command => matches!(command, AccountCommand::SetAnswers { .. }),
        };
    }

    fn of_seats(&mut self, command: &SeatCommand) {
        self.has_new |= match command {
            SeatCommand::Audited(audited) => return self.of_seats(&audited.command),
            SeatCommand::Raise(level) => return self.level = self.level.max(*level),
            SeatCommand::CreateEvent { terms, .. } | SeatCommand::SetTerms { terms, .. } => {
                terms.bundle.is_some()
            }
            SeatCommand::Payment(PaymentCommand::RefundsReported { refunds, .. }) => {
                refunds.iter().any(|report| report.parts.is_some())
            }
            SeatCommand::Bundle { action, .. } => matches!(
                action,
                BundleAction::Reduced { .. }
                    | BundleAction::Renew { .. }
                    | BundleAction::GiveBack { .. }
                    | BundleAction::ReportShortage { .. }
            ),
            SeatCommand::Ticket { action: TicketAction::ChangeSeats(change), .. } => {
                change.block.is_some()
            }
            SeatCommand::Ticket { action, .. } => matches!(
                action,
                TicketAction::Offer { all_dates: Some(_), .. }
                    | TicketAction::Withdraw { all_dates: Some(_), .. }
                    | TicketAction::Claim { all_dates: Some(_), .. }
                    | TicketAction::Reissue { all_dates: Some(_), .. }
            ),
            SeatCommand::Reservation { action, .. } => {
                matches!(action, ReservationAction::Create { expires_at: Some(_), .. })
            }
            SeatCommand::SetSale { coming_dates: dates, .. }
            | SeatCommand::Payment(
                PaymentCommand::Refund { dates, .. }
                | PaymentCommand::Dispute { coming_dates: dates, .. },
            ) => dates.is_some(),
            SeatCommand::Queue(QueueCommand::Admit { brake, .. }) => brake.is_some(),
            command => matches!(command, SeatCommand::ExpireReservations { .. }),
        };
    }
}

/// Whether the change journal has a confirmed order that the group's snapshot lacks. That is all
/// that remains once 0.2.0-rc.1 has replayed an old log wrongly, and taken a snapshot.
fn has_lost_orders(dir: &DataDir, path: &Path, group: GroupId) -> anyhow::Result<bool> {
    let replay = dir.replay(group, Until::End)?;
    let mut confirmed = BTreeSet::new();
    let mut journal = StoredJournal::open(&journal::folder(path), group, 0)?;
    while let Some(row) = journal.next_row()?.filter(|row| row.index <= replay.snapshot_index()) {
        for (_, change) in row.changes {
            if let Change::Order { event, order, state: OrderState::Confirmed, .. } = change {
                confirmed.insert((event, order));
            }
        }
    }

    // The orders of archived events are not in the snapshot.
    let mut events = BTreeSet::new();
    let mut event = EventId(0);
    for frame in replay.frames()?.filter(|_| !confirmed.is_empty()).into_iter().flatten() {
        for record in records::split(&frame?)? {
            if record.kind == records::EVENT {
                event = Fields::of(&record.bytes)?.get(0)?;
                events.insert(event);
            } else if record.kind == records::ORDER {
                confirmed.remove(&(event, Fields::of(&record.bytes)?.get(0)?));
            }
        }
    }
    Ok(confirmed.iter().any(|(event, _)| events.contains(event)))
}

/// Of the builds with feature level 2, only 99ab8576 has this version of the search index.
fn has_index_of_first_release(dir: &Path) -> bool {
    let names = fs::read_dir(dir.join("search")).into_iter().flatten().flatten();
    let names: Vec<_> = names.map(|entry| entry.file_name()).collect();
    let has = |start: &str| names.iter().any(|name| name.to_string_lossy().starts_with(start));
    has("v11-") && !has("v12-")
}

/// A part of the file `identity`.
#[derive(Message)]
struct Identity {
    #[prost(uint64, tag = "3")]
    starts: u64,
    /// Empty on a node that was restored, or joined later.
    #[prost(fixed64, repeated, tag = "9")]
    founders: Vec<u64>,
    #[prost(uint32, tag = "11")]
    founding_level: u32,
}

impl Identity {
    /// [`DataDir::open`] verifies the checksum, which is in the first four bytes.
    fn of(dir: &Path) -> Option<Self> {
        Self::decode(fs::read(dir.join("identity")).ok()?.get(4..)?).ok()
    }
}
