//! `boxoffice check payments`: compares each payment in the ledger with the payment provider's
//! record of it.
//!
//! The two sides cannot be read at the same moment. So a difference counts only if it is the same
//! in a second comparison.

use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;
use std::time::Duration;

use boxoffice_api::backend::{PaymentAmounts, PaymentRecord};
use boxoffice_api::client::Client;
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::money::{Currency, Money};
use clap::Args;
use jiff::Timestamp;
use serde::Serialize;
use serde_json::json;

use crate::cluster::coverage::{self, Survey};
use crate::connection::Connection;
use crate::terminal::exit;
use crate::terminal::output::{Output, table};

/// The pause before the second comparison, in which the cluster can catch up with the provider's
/// events.
const PAUSE: Duration = Duration::from_secs(5);

/// Arguments of `check payments`.
#[derive(Args)]
pub struct PaymentsArgs {
    #[command(flatten)]
    connection: Connection,
    /// When you switched from test keys to live keys, such as 2026-05-01T12:00:00Z. Earlier
    /// payments are left out, unless the provider has them.
    #[arg(long, value_name = "TIME")]
    live_since: Option<Timestamp>,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// A payment whose two sides differ. A side that does not have the payment has zero amounts.
#[derive(Clone, Debug, PartialEq, Serialize)]
struct Difference {
    order: String,
    provider_id: String,
    currency: String,
    ledger: PaymentAmounts,
    provider: PaymentAmounts,
    in_progress: bool,
}

#[derive(Debug, Default)]
struct Comparison {
    payments: usize,
    /// Payments that changed while they were read. They are in no other field.
    changed: usize,
    /// Payments that `--live-since` leaves out. They are in no other field.
    test_payments: usize,
    /// The time of the last payment that the provider lacks, if it has only later ones.
    keys_changed_at: Option<Timestamp>,
    /// For each currency, the sums of the ledger and of the provider.
    totals: BTreeMap<String, [PaymentAmounts; 2]>,
    differences: Vec<Difference>,
}

/// Runs the command.
///
/// # Errors
/// When no node of a shard responds, or the provider does not. Also when `--live-since` is in the
/// future.
pub fn run(args: &PaymentsArgs) -> anyhow::Result<ExitCode> {
    if args.live_since.is_some_and(|since| since > Timestamp::now()) {
        anyhow::bail!(
            "--live-since is in the future, which would hide missing payments: write when you \
             switched to live keys"
        );
    }

    let client = args.connection.client()?;
    let found = crate::runtime(1)?.block_on(async {
        if let Some(missing) =
            coverage::describe_missing(&Survey::of(&args.connection).await?.missing())
        {
            anyhow::bail!("cannot read all payments: {missing}");
        }
        let first = read(&client, args.live_since).await?;
        if first.differences.is_empty() {
            return anyhow::Ok(first);
        }
        eprintln!(
            "{} payments differ, comparing again in {} s",
            first.differences.len(),
            PAUSE.as_secs()
        );
        tokio::time::sleep(PAUSE).await;
        Ok(read(&client, args.live_since).await?.confirmed_by(&first))
    })?;
    let (verdict, code) = match found.differences.iter().filter(|one| !one.in_progress).count() {
        0 if found.differences.is_empty() => ("clean", ExitCode::SUCCESS),
        0 => ("INCOMPLETE, some are still in progress", ExitCode::from(exit::INCOMPLETE)),
        _ => ("VIOLATED", ExitCode::from(exit::VIOLATION)),
    };
    match args.output {
        Output::Table => found.print(verdict),
        output @ (Output::Json | Output::Jsonl) => {
            let totals = found.totals.iter().map(|(currency, [ours, theirs])| {
                json!({
                    "currency": currency,
                    "ledger": ours,
                    "provider": theirs,
                })
            });
            output.print_json(&json!({
                "object": "payments_check",
                "clean": found.differences.is_empty(),
                "payments": found.payments,
                "changed": found.changed,
                "totals": totals.collect::<Vec<_>>(),
                "differences": found.differences,
                "test_payments": found.test_payments,
            }));
        }
    }
    if let Some(at) =
        found.keys_changed_at.filter(|_| args.live_since.is_none() && !found.differences.is_empty())
    {
        eprintln!(
            "hint: the provider lacks the oldest payments. If they were all made with test keys, \
             add --live-since {at}"
        );
    }
    Ok(code)
}

async fn read(client: &Client, live_since: Option<Timestamp>) -> anyhow::Result<Comparison> {
    let at_provider = client.payment_records("provider").await?;
    let mut in_ledger = client.payment_records("ledger").await?;
    let known: BTreeSet<&str> =
        at_provider.iter().map(|record| record.provider_id.as_str()).collect();
    let is_missing = |record: &PaymentRecord| {
        !record.provider_id.is_empty() && !known.contains(record.provider_id.as_str())
    };
    let is_early = |record: &PaymentRecord| {
        ordered_at(record).zip(live_since).is_some_and(|(at, since)| at <= since)
    };
    let test_payments =
        in_ledger.extract_if(.., |record| is_missing(record) && is_early(record)).count();
    let last_missing =
        in_ledger.iter().filter(|record| is_missing(record)).filter_map(ordered_at).max();
    let keys_changed_at =
        last_missing.filter(|last| at_provider.iter().filter_map(ordered_at).all(|at| at >= *last));
    Ok(Comparison { test_payments, keys_changed_at, ..compare(&in_ledger, &at_provider) })
}

fn ordered_at(record: &PaymentRecord) -> Option<Timestamp> {
    Timestamp::from_millisecond(OrderId::parse(&record.order).ok()?.made_at_ms().try_into().ok()?)
        .ok()
}

fn compare(in_ledger: &[PaymentRecord], at_provider: &[PaymentRecord]) -> Comparison {
    let in_progress: BTreeSet<&str> = in_ledger
        .iter()
        .filter(|record| record.in_progress)
        .map(|record| record.attempt.as_str())
        .collect();
    let mut pairs: BTreeMap<(&str, &str), (&PaymentRecord, [PaymentAmounts; 2])> = BTreeMap::new();
    for (side, records) in [in_ledger, at_provider].into_iter().enumerate() {
        for record in records.iter().filter(|record| !record.provider_id.is_empty()) {
            pairs
                .entry((&record.provider_id, &record.currency))
                .or_insert((record, Default::default()))
                .1[side] = record.amounts;
        }
    }

    let mut found = Comparison { payments: pairs.len(), ..Comparison::default() };
    for (record, [ledger, provider]) in pairs.into_values() {
        // Money that was captured without a sale, and refunded in full, is in no order.
        let is_returned = provider
            == PaymentAmounts {
                captured: provider.captured,
                refunded: provider.captured,
                ..Default::default()
            };
        if ledger == PaymentAmounts::default() && is_returned {
            continue;
        }
        for (total, amounts) in found
            .totals
            .entry(record.currency.clone())
            .or_default()
            .iter_mut()
            .zip([ledger, provider])
        {
            combine(total, amounts, u64::saturating_add);
        }
        if ledger != provider {
            let in_progress = in_progress.contains(record.attempt.as_str());
            let PaymentRecord { order, provider_id, currency, .. } = record.clone();
            found.differences.push(Difference {
                order,
                provider_id,
                currency,
                ledger,
                provider,
                in_progress,
            });
        }
    }
    found
}

fn combine(total: &mut PaymentAmounts, amounts: PaymentAmounts, operation: fn(u64, u64) -> u64) {
    total.reserved = operation(total.reserved, amounts.reserved);
    total.captured = operation(total.captured, amounts.captured);
    total.refunded = operation(total.refunded, amounts.refunded);
    total.disputed = operation(total.disputed, amounts.disputed);
    total.charged_back = operation(total.charged_back, amounts.charged_back);
}

const COLUMNS: [&str; 5] = ["reserved", "captured", "refunded", "disputed", "charged back"];

/// The amounts as text, in the order of [`COLUMNS`].
fn cells(amounts: PaymentAmounts, currency: &str) -> [String; 5] {
    let text = |amount: u64| {
        Currency::parse(currency)
            .map_or_else(|| amount.to_string(), |currency| Money { amount, currency }.to_string())
    };
    [amounts.reserved, amounts.captured, amounts.refunded, amounts.disputed, amounts.charged_back]
        .map(text)
}

impl Comparison {
    /// Leaves out the payments whose difference was another one in the earlier comparison, also
    /// from the totals.
    fn confirmed_by(mut self, earlier: &Self) -> Self {
        let before: BTreeMap<&str, &Difference> =
            earlier.differences.iter().map(|one| (one.provider_id.as_str(), one)).collect();
        for one in self
            .differences
            .extract_if(.., |one| before.get(one.provider_id.as_str()) != Some(&&*one))
        {
            for (total, amounts) in self
                .totals
                .entry(one.currency)
                .or_default()
                .iter_mut()
                .zip([one.ledger, one.provider])
            {
                combine(total, amounts, u64::saturating_sub);
            }
            self.payments -= 1;
            self.changed += 1;
        }
        self
    }

    fn print(&self, verdict: &str) {
        let mut rows = Vec::new();
        for (currency, sides) in &self.totals {
            for (side, amounts) in ["ledger", "provider"].into_iter().zip(sides) {
                rows.push([&[side.to_owned()][..], &cells(*amounts, currency)].concat());
            }
        }
        print!("{}", table(&[&["side"][..], &COLUMNS].concat(), &rows));
        for one in &self.differences {
            let both = COLUMNS.into_iter().zip(
                cells(one.ledger, &one.currency)
                    .into_iter()
                    .zip(cells(one.provider, &one.currency)),
            );
            let both = both.filter(|(_, (ours, theirs))| ours != theirs);
            let both: Vec<_> = both
                .map(|(name, (ours, theirs))| {
                    format!("{name} {ours} in the ledger, {theirs} at the provider")
                })
                .collect();
            let kind = if one.in_progress { "in progress" } else { "differs" };
            println!("{kind}: {} ({}): {}", one.order, one.provider_id, both.join("; "));
        }
        if self.test_payments > 0 {
            println!("left out: {} payments from before the live keys", self.test_payments);
        }
        if self.changed > 0 {
            println!("left out: {} payments that changed during the comparison", self.changed);
        }
        println!("{verdict}: {} payments compared", self.payments);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(id: &str, captured: u64, refunded: u64) -> PaymentRecord {
        let amounts = PaymentAmounts { captured, refunded, ..PaymentAmounts::default() };
        PaymentRecord {
            provider_id: id.into(),
            order: "o".into(),
            attempt: id.into(),
            currency: "EUR".into(),
            amounts,
            in_progress: false,
        }
    }

    #[test]
    fn every_cent_that_only_one_side_has_is_a_difference() {
        let sending = PaymentRecord { in_progress: true, ..record("sending", 50, 50) };
        let in_ledger = [
            record("same", 50, 5),
            record("cent", 50, 5),
            record("unpaid", 50, 0),
            sending,
            record("", 0, 0),
        ];
        let at_provider = [
            record("same", 50, 5),
            record("cent", 50, 6),
            record("unsold", 50, 49),
            record("returned", 50, 50),
            record("sending", 50, 0),
        ];
        let found = compare(&in_ledger, &at_provider);
        let differences: Vec<_> = found
            .differences
            .iter()
            .map(|one| (one.provider_id.as_str(), one.in_progress))
            .collect();
        assert_eq!(
            differences,
            [("cent", false), ("sending", true), ("unpaid", false), ("unsold", false)]
        );
        assert_eq!(
            (found.payments, found.totals["EUR"].map(|side| side.captured)),
            (6, [200, 200])
        );
    }

    #[test]
    fn a_payment_that_changes_meanwhile_is_left_out_of_the_totals() {
        let first = compare(&[record("late", 50, 0)], &[]);
        let found =
            compare(&[record("late", 50, 0), record("new", 70, 0)], &[record("late", 50, 0)])
                .confirmed_by(&first);
        assert_eq!((found.differences.len(), found.payments, found.changed), (0, 1, 1));
        assert_eq!(found.totals["EUR"].map(|side| side.captured), [50, 50]);
    }
}
