//! Converts the snapshot of one group, and the archive files that it lists. The ledger loads the
//! rewritten records, and so computes the new digests. The result depends only on the input.

use std::io;

use anyhow::{Context, anyhow, bail, ensure};
use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{ArchiveFile, BlobChunk};
use boxoffice_ledger::digest::Digest;
use boxoffice_ledger::ids::{ArchiveId, EventId, PlanHash};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{PriceChange, Trail};
use boxoffice_ledger::model::questions::AnswerSet;
use boxoffice_ledger::seats::{SeatLedger, Stub};

use super::fields::{Fields, encode};
use super::layouts::{Rewriter, Signs};
use super::records::{self, Record};
use crate::archive::files::{self, Files};

/// The records of a snapshot or an archive file, in the new layouts.
pub struct Rewritten {
    /// Without the footer.
    records: Vec<Record>,
    /// The digest that was written.
    digest: Digest,
    /// If so, that digest is outdated.
    is_changed: bool,
}

impl Rewritten {
    pub fn of(
        group: GroupKind,
        frames: impl Iterator<Item = io::Result<impl AsRef<[u8]>>>,
    ) -> anyhow::Result<Self> {
        let mut signs = Signs::default();
        let mut rewriter = Rewriter::new(group, &mut signs);
        let mut records = Vec::new();
        for frame in frames {
            for mut record in records::split(frame?.as_ref())? {
                let kind = record.kind;
                rewriter
                    .rewrite(&mut record)
                    .with_context(|| format!("a record of kind {kind}"))?;
                records.push(record);
            }
        }
        let footer = records.pop_if(|last| last.kind == records::FOOTER);
        let digest = Fields::of(&footer.context("the footer is missing")?.bytes)?.get(0)?;
        Ok(Self { records, digest, is_changed: signs.has_old })
    }

    /// Loads the records, and checks the result as `check ledger` does.
    pub fn load<M: Machine>(&self) -> anyhow::Result<M> {
        let (ledger, mut found) =
            M::load_snapshot(&mut records::frames(&self.records, self.digest))?;
        // Each event also has a digest of its seats, which no conversion changes.
        found.retain(|violation| violation.event.is_some() || !self.is_changed);
        found.extend(ledger.violations());
        match found.first() {
            Some(first) => bail!("the converted state would break an invariant ({first})"),
            None => Ok(ledger),
        }
    }

    /// Loads a user group. A transferred ticket showed the name of its holder's account, which is
    /// now a stored answer.
    pub fn into_accounts(mut self, catalog: &CatalogLedger) -> anyhow::Result<AccountLedger> {
        let accounts: AccountLedger = self.load()?;
        let received = accounts
            .tickets()
            .filter(|ticket| !ticket.moved && accounts.order(ticket.user, ticket.order).is_none());
        let names = received.filter_map(|ticket| {
            let event =
                catalog.event(ticket.bundle.as_ref().map_or(ticket.event, |of| of.event))?;
            let holder = accounts.user(ticket.user).filter(|holder| holder.erasure.is_none())?;
            let asked = event.questions();
            let mut set =
                AnswerSet::for_recipient(holder.id, &holder.name, event.id, asked, ticket.id)?;
            set.answers.retain(|answer| !answer.text.is_empty());
            let is_missing = !set.answers.is_empty() && accounts.answer_set(set.key).is_none();
            is_missing.then(|| Record { kind: records::ANSWERS, bytes: encode(&set) })
        });
        let names: Vec<Record> = names.collect();
        if names.is_empty() {
            return Ok(accounts);
        }
        self.records.extend(names);
        self.is_changed = true;
        self.load()
    }

    /// Loads an event group, and writes new files for its archived events. Adds the files that it
    /// no longer lists to `replaced`.
    pub fn into_seats(
        mut self,
        files: &Files,
        replaced: &mut Vec<ArchiveId>,
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<SeatLedger> {
        const FILE: usize = 3;
        self.shorten_price_histories(report)?;
        for at in 0..self.records.len() {
            if self.records[at].kind != records::STUB {
                continue;
            }
            let stub: Stub = minicbor::decode(&self.records[at].bytes)?;
            if !stub.is_archived {
                continue;
            }
            let Some(old) = files.read(stub.file.id) else {
                report(format!("warning: the archive file of {} is missing", stub.event));
                continue;
            };
            let file = self.convert_file(&stub, &old, files, report);
            let file = file.with_context(|| format!("the archive file of {}", stub.event))?;
            if file != stub.file {
                let mut fields = Fields::of(&self.records[at].bytes)?;
                fields.set(FILE, file);
                self.records[at].bytes = fields.to_bytes();
                self.is_changed = true;
                replaced.push(stub.file.id);
            }
        }

        // These are pieces of the old files. The next change of such an event recalls it again.
        let count = self.records.len();
        self.records.retain(|record| record.kind != records::RECALLED_PIECE);
        self.is_changed |= self.records.len() < count;
        self.load()
    }

    /// Returns the file that the stub must name.
    fn convert_file(
        &self,
        stub: &Stub,
        old: &[u8],
        files: &Files,
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<ArchiveFile> {
        const PLAN: usize = 1;
        let content = files::unpack(old, stub.file.bytes)?;
        let frames = records::pieces(&content)?.into_iter().map(Ok);
        let mut event = Self::of(GroupKind::Events, frames)?;
        event.shorten_price_histories(report)?;
        let is_changed = event.is_changed;

        // Only a snapshot loads with an unknown digest. So the event becomes one, with its plan.
        let first = event.records.get(1).context("it has no event")?;
        let plan: PlanHash = Fields::of(&first.bytes)?.get(PLAN)?;
        let is_of_plan = |chunk: BlobChunk| chunk.hash == plan;
        let start = self.records.iter().filter(|record| match record.kind {
            records::BLOB => minicbor::decode(&record.bytes).is_ok_and(is_of_plan),
            kind => kind == records::HEADER,
        });
        event.records.splice(..1, start.cloned());
        let (seats, _) =
            SeatLedger::load_snapshot(&mut records::frames(&event.records, event.digest))?;
        let sale = seats.event(stub.event).context("it has another event")?;
        let new = seats.archive_codec().encode(sale);
        let new = new.map_err(|broken| anyhow!("it would break an invariant ({broken})"))?;
        if !is_changed {
            ensure!(new.file_digest == stub.file.digest, "its digest does not match its records");
            return Ok(stub.file);
        }

        let (id, packed) = files::pack(stub.event.slot(), &new.content)?;
        files.write(id, &packed).context("cannot write the new file")?;
        Ok(ArchiveFile { id, bytes: new.content.len().try_into()?, digest: new.file_digest })
    }

    /// A plan by scarcity now keeps 5 % left, so some prices near its end no longer follow from
    /// their inputs. The history of such a level begins after the last of them. No price changes.
    fn shorten_price_histories(&mut self, report: &mut dyn FnMut(String)) -> anyhow::Result<()> {
        const ROOT: usize = 7;
        let mut kept: Vec<Record> = Vec::with_capacity(self.records.len());
        let mut event = EventId(0);
        // The position of the current level in `kept`, and its price so far.
        let mut level = 0;
        let mut trail = Trail::default();
        let mut shortened = None;
        for record in std::mem::take(&mut self.records) {
            match record.kind {
                records::EVENT => event = Fields::of(&record.bytes)?.get(0)?,
                records::PRICE_LEVEL => {
                    level = kept.len();
                    trail = Fields::of(&record.bytes)?.get(ROOT)?;
                }
                records::PRICE_CHANGE => {
                    let (_, change): (LevelIndex, PriceChange) = minicbor::decode(&record.bytes)?;
                    let has_old_rule = trail.clone().check(&change).is_err();
                    trail.apply_unchecked(&change);
                    if has_old_rule && change.scarcity.is_some() {
                        kept.truncate(level + 1);
                        let mut fields = Fields::of(&kept[level].bytes)?;
                        fields.set(ROOT, &trail);
                        kept[level].bytes = fields.to_bytes();
                        self.is_changed = true;
                        if shortened.replace(event) != Some(event) {
                            report(format!("{event}: its price history begins later now"));
                        }
                        continue;
                    }
                }
                _ => {}
            }
            kept.push(record);
        }
        self.records = kept;
        Ok(())
    }
}
