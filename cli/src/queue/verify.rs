//! `boxoffice queue verify`: recomputes the draw of a queue and the order in which people entered,
//! and says what that proves.

mod meaning;

use std::cell::Cell;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow};
use boxoffice_api::auth::pass;
use boxoffice_api::beacon::BeaconKey;
use boxoffice_api::client::{OwnPlace, QueueAudit, QueueCloseTime, QueueDraw};
use boxoffice_ledger::ids::PersonId;
use clap::Args;
use serde_json::{Value, json};

use self::meaning::Meaning;
use super::Common;
use crate::terminal::exit;
use crate::terminal::input;
use crate::terminal::output::{Output, format_time};

/// The interval between progress messages.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Contradictions that are printed in a table. JSON has all.
const PRINTED_MAX: usize = 20;

/// Arguments of `queue verify`.
#[derive(Args)]
pub struct VerifyArgs {
    #[command(flatten)]
    common: Common,
    /// A file with your pass, to find your place in the queue. The pass is not sent to anyone.
    #[arg(long, value_name = "FILE")]
    pass: Option<String>,
    /// A file with an earlier state or the earlier terms of the queue, from
    /// `boxoffice queue show [--terms] -o json`, to check that the operator kept to it. A file
    /// without the cluster's signature is refused. Can be given several times.
    #[arg(long, value_name = "FILE")]
    saved: Vec<String>,
    /// For tests: trust this public key instead of drand's. Its owner can choose the result of the
    /// draw.
    #[arg(long, value_name = "KEY")]
    beacon_key: Option<BeaconKey>,
}

pub async fn run(args: VerifyArgs) -> anyhow::Result<ExitCode> {
    let own = args.pass.as_deref().map(read_pass).transpose()?;
    let Common { connection, output, event } = args.common;
    let client = connection.client_without_token()?;
    let keys = client.queue_keys().await?;
    let read_saved = |file: &String| {
        keys.read_saved(&event, input::text(file)?.as_bytes())
            .map_err(|error| anyhow!("{file} is not evidence, because it {error}"))
    };
    let saved = args.saved.iter().map(read_saved).collect::<anyhow::Result<Vec<_>>>()?;
    let printed_at = Cell::new(Instant::now());
    let progress = |people: u64, of: u64| {
        if printed_at.get().elapsed() >= PROGRESS_INTERVAL {
            printed_at.set(Instant::now());
            eprintln!("{people} of {of} people in the join list downloaded");
        }
    };
    let record = client.queue_record(&event, &keys, saved, progress).await?;
    let joined = record.state.count;
    let draw = record.draw.clone();
    let key = record.key.clone();
    let beacon = args.beacon_key.unwrap_or_default();
    let audit = record.verify(&beacon, own);
    let meaning = Meaning::new(&draw, &audit, &key, beacon == BeaconKey::default());
    match output {
        Output::Table => print(joined, &draw, &audit, &meaning),
        Output::Json | Output::Jsonl => {
            output.print_json(&as_json(&event, joined, &draw, &audit, &meaning))
        }
    }
    Ok(match (audit.violations.is_empty(), audit.unchecked.is_empty()) {
        (false, _) => ExitCode::from(exit::VIOLATION),
        (true, false) => ExitCode::from(exit::INCOMPLETE),
        (true, true) => ExitCode::SUCCESS,
    })
}

fn read_pass(file: &str) -> anyhow::Result<PersonId> {
    pass::owner(input::secret(file)?.trim())
        .with_context(|| format!("{file} has no pass from POST /event/{{id}}/queue/pass"))
}

fn print(joined: u64, draw: &QueueDraw, audit: &QueueAudit, meaning: &Meaning) {
    let QueueAudit {
        entered, bypassed, moved, voided, turns, places, violations, unchecked, ..
    } = audit;
    println!(
        "{joined} people joined, {} of them early",
        draw.closing.map_or(joined, |closing| closing.early)
    );
    if let Some(result) = &draw.draw {
        println!("{} different people are in the draw", result.distinct);
    }

    for QueueCloseTime { at, joined, closes_at, cause, .. } in draw.closes.iter().skip(1) {
        let at = format_time(*at);
        let closes_at = format_time(*closes_at);
        let cause = <&str>::from(*cause);
        println!(
            "at {at}, when {joined} people had joined, the close moved to {closes_at} ({cause})"
        );
    }
    println!("the turn of {turns} people has come, and {entered} entered");
    println!(
        "bypasses: {bypassed}; sessions that moved to another device: {moved}; people whose places \
         staff voided: {voided}"
    );
    for OwnPlace { number, position, before, is_turn } in places {
        let position = position.map_or_else(
            || "not known yet".to_owned(),
            |position| format!("{position:016x}, behind {before} people"),
        );
        println!(
            "your number is {number}, your position {position}; your turn has {}come",
            if *is_turn { "" } else { "not " }
        );
    }
    match violations.len() {
        0 => println!("no contradictions"),
        count => println!("{count} contradictions, so the record of this queue proves nothing:"),
    }
    violations.iter().take(PRINTED_MAX).for_each(|what| println!("  {what}"));
    if violations.len() > PRINTED_MAX {
        println!("  and {} more; -o json prints all", violations.len() - PRINTED_MAX);
    }
    unchecked.iter().for_each(|what| println!("not checked: {what}"));
    let parts = [
        ("This proves:", &meaning.proves),
        ("Compare:", &meaning.compare),
        ("This does not prove:", &meaning.does_not_prove),
    ];
    for (head, lines) in parts.into_iter().filter(|(_, lines)| !lines.is_empty()) {
        println!("\n{head}");
        lines.iter().for_each(|line| println!("- {line}"));
    }
}

fn as_json(
    event: &str,
    joined: u64,
    draw: &QueueDraw,
    audit: &QueueAudit,
    meaning: &Meaning,
) -> Value {
    let place = |place: &OwnPlace| {
        let position = place.position.map(|position| format!("{position:016x}"));
        json!({
            "number": place.number,
            "position": position,
            "before": place.before,
            "turn": place.is_turn,
        })
    };
    json!({
        "event": event,
        "joined": joined,
        "early": draw.closing.map(|closing| closing.early),
        "distinct": draw.draw.as_ref().map(|result| result.distinct),
        "turns": audit.turns,
        "entered": audit.entered,
        "bypassed": audit.bypassed,
        "moved": audit.moved,
        "voided": audit.voided,
        "close_moved": draw.closes.len().saturating_sub(1),
        "places": audit.places.iter().map(place).collect::<Vec<Value>>(),
        "violations": audit.violations,
        "unchecked": audit.unchecked,
        "proves": meaning.proves,
        "compare": meaning.compare,
        "does_not_prove": meaning.does_not_prove,
    })
}
