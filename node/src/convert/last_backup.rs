//! Copies the last backup that 0.2.0-dev began, without the rounds that 0.2.0-rc.1 has spoilt.
//!
//! The old binary compares the digests of later rounds even if it restores to an earlier time, so
//! the copy must end before them. Only that binary knows its digests, so it is asked where.

use std::collections::BTreeMap;

use anyhow::Context;
use boxoffice_ledger::ids::BackupId;

use super::signs::{DEVELOPMENT, FIRST_RELEASE};
use crate::backup::format::{End, Head, name};
use crate::backup::reading::{self, Stored, read_round};
use crate::backup::restore::format_time;
use crate::backup::target::Target;

/// `to` must have the key of `from`. `verify` lets the old binary verify the copy as it is then.
///
/// # Errors
/// When there is no such backup, it is damaged, or the old binary refuses even its start.
pub async fn copy_last_backup(
    from: &Target,
    to: &Target,
    verify: &dyn Fn(BackupId) -> anyhow::Result<()>,
    report: &mut dyn FnMut(String),
) -> anyhow::Result<()> {
    let stored = last_backup(from).await?;
    let backup = stored.backup;
    let heads = copy_rounds(from, to, &stored).await?;
    let mut names = vec![name::manifest(backup)];
    let bases = stored.manifest.bases.iter().filter(|base| base.index > 0);
    names.extend(bases.map(|base| name::snapshot(backup, base.group)));
    for folder in [name::join_lists(backup).as_str(), name::ARCHIVE, "media"] {
        names.extend(from.names_in(folder).await?.iter().map(|name| format!("{folder}/{name}")));
    }
    for name in names {
        to.put(&name, from.get(&name).await?.with_context(|| format!("{name} is missing"))?)
            .await?;
    }

    // Bisects the heads, beginning with the last. All before `good` pass, and none from `bad` on.
    let mut good = 0;
    let mut bad = heads.len();
    let mut next = bad.saturating_sub(1);
    let mut refusal = anyhow::anyhow!("it has no complete round");
    while good < bad {
        to.put_message(&name::head(backup), &heads[next]).await?;
        report(format!("verifying {backup} up to {}", format_time(heads[next].until_us)));
        match verify(backup) {
            Ok(()) => good = next + 1,
            Err(error) => (bad, refusal) = (next, error),
        }
        next = good.midpoint(bad);
    }

    let head = heads[..good].last().ok_or(refusal);
    let head = head.with_context(|| format!("the old binary cannot restore {backup}"))?;
    to.put_message(&name::head(backup), head).await?;
    for spoilt in head.round + 1..=stored.head.round {
        to.delete(&name::round(backup, spoilt)).await?;
    }
    report(format!(
        "{backup} is copied up to {}, of {}. Later sales are lost",
        format_time(head.until_us),
        format_time(stored.head.until_us)
    ));
    Ok(())
}

/// An older backup is never taken in place of one that cannot be read.
async fn last_backup(target: &Target) -> anyhow::Result<Stored> {
    for listed in reading::list(target).await?.into_iter().rev() {
        let stored = listed.stored.with_context(|| format!("cannot read {}", listed.backup))?;
        if [FIRST_RELEASE, DEVELOPMENT].contains(&stored.manifest.program.as_str()) {
            return Ok(stored);
        }
    }
    anyhow::bail!("{} has no backup of {DEVELOPMENT}", target.location())
}

/// Copies all rounds. Returns the head for each round at which the backup can end.
async fn copy_rounds(from: &Target, to: &Target, stored: &Stored) -> anyhow::Result<Vec<Head>> {
    let mut heads: Vec<Head> = Vec::new();
    let mut ends = BTreeMap::new();
    let mut bytes: u64 = stored.manifest.bases.iter().map(|base| base.bytes).sum();
    for copied in stored.rounds(from, stored.head.until_us, &mut |_| ()).await? {
        let (round, _) = read_round(from, stored.backup, copied.number, &copied.bytes)?;
        ends.extend(round.parts.iter().map(|part| (part.group, part.last)));
        bytes += copied.bytes.len() as u64;
        let is_last = round.number == stored.head.round;
        heads.push(Head {
            version: stored.head.version,
            round: round.number,
            hash: blake3::hash(&copied.bytes).as_bytes().to_vec(),
            until_us: if is_last { stored.head.until_us } else { round.until_us },
            bytes,
            ends: ends.iter().map(|(&group, &index)| End { group, index }).collect(),
        });
        to.put(&name::round(stored.backup, round.number), copied.bytes).await?;
    }
    heads.retain(|head| head.until_us >= stored.begins_us());
    Ok(heads)
}
