//! `boxoffice queue verify`: recomputes the draw of a queue and the order in which people entered, and says what that proves.

use std::cell::Cell;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use boxoffice_api::client::{OwnPlace, PublishedQueue, QueueAudit, QueueDraw};
use boxoffice_api::pass::holder;
use boxoffice_ledger::ids::PersonId;
use clap::Args;
use serde_json::{Value, json};

use super::{Common, beacon_round};
use crate::exit;
use crate::input;
use crate::output::Output;

/// The interval between progress messages.
const TELL: Duration = Duration::from_secs(2);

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
    /// A file with an earlier state of the queue, from `boxoffice queue show -o json`, to check that the join list has only grown since
    /// then. Can be given several times.
    #[arg(long, value_name = "FILE")]
    saved: Vec<String>,
}

pub async fn run(args: VerifyArgs) -> anyhow::Result<ExitCode> {
    let own = args.pass.as_deref().map(read_pass).transpose()?;
    let saved = args.saved.iter().map(|file| read_state(file)).collect::<anyhow::Result<Vec<_>>>()?;
    let Common { connection, output, event } = args.common;
    let told = Cell::new(Instant::now());
    let progress = |people: u64, of: u64| {
        if told.get().elapsed() >= TELL {
            told.set(Instant::now());
            eprintln!("{people} of {of} people in the join list downloaded");
        }
    };
    let record = connection.client_without_token()?.queue_record(&event, saved, progress).await?;
    let (joined, draw) = (record.state.count, record.draw.clone());
    let audit = record.verify(own);
    let meaning = Meaning::new(&draw, &audit);
    match output {
        Output::Table => print(joined, &draw, &audit, &meaning),
        Output::Json | Output::Jsonl => output.print_json(&as_json(&event, joined, &draw, &audit, &meaning)),
    }
    Ok(match (audit.violations.is_empty(), audit.unchecked.is_empty()) {
        (false, _) => ExitCode::from(exit::VIOLATION),
        (true, false) => ExitCode::from(exit::INCOMPLETE),
        (true, true) => ExitCode::SUCCESS,
    })
}

fn read_pass(file: &str) -> anyhow::Result<PersonId> {
    holder(input::secret(file)?.trim()).with_context(|| format!("{file} has no pass from POST /event/{{id}}/queue/pass"))
}

fn read_state(file: &str) -> anyhow::Result<PublishedQueue> {
    serde_json::from_value(input::json(file)?).with_context(|| format!("{file} is not the state of a queue"))
}

/// What follows from a check without contradictions.
#[derive(Debug, Default)]
struct Meaning {
    proves: Vec<String>,
    /// What the reader must compare with earlier publications.
    compare: Vec<String>,
    does_not_prove: Vec<String>,
}

impl Meaning {
    fn new(draw: &QueueDraw, audit: &QueueAudit) -> Self {
        let mut meaning = Self::default();
        if !audit.violations.is_empty() {
            return meaning;
        }
        if let Some((closing, result)) = draw.closing.zip(draw.draw.as_ref()) {
            meaning.proves.push("Nobody who joined chose their position. It follows from their id and the seed of the draw.".into());
            let commitment = "The commitment must be the one that was published when the queue was created, or after a restore";
            meaning.compare.push(format!("{commitment}: {}", draw.commitment));
            match draw.beacon.as_ref().zip(result.beacon_value.as_ref()) {
                Some((beacon, value)) => {
                    meaning.compare.push(format!("The value {value} must be {}", beacon_round(beacon, closing.at)));
                    if audit.was_public {
                        let public =
                            "The list of early joins was public before the beacon's value, so nobody could choose a list that suited them.";
                        meaning.proves.push(public.into());
                    } else {
                        let public = "This root of the list of early joins must have been public before that, as --saved can show";
                        meaning.compare.push(format!("{public}: {}", closing.root));
                    }
                    meaning.compare.push("The time of the close must have been public before that, too: it selects the value.".into());
                }
                None => meaning.does_not_prove.push(
                    "That the operator put nobody in front. The draw has no beacon, so they could add ids until the result suited them."
                        .into(),
                ),
            }
        }
        meaning.proves.push("Everyone in the record of entries came when it was their turn, or is marked as a bypass.".into());
        meaning.does_not_prove.extend(
            [
                "That every id is another person. That depends on the proofs of identity.",
                "That nobody was left out. Only they can notice it, with --pass.",
                "That all seats were sold to people from the queue, and none were held back.",
            ]
            .map(str::to_owned),
        );
        meaning
    }
}

fn print(joined: u64, draw: &QueueDraw, audit: &QueueAudit, meaning: &Meaning) {
    let QueueAudit { entered, bypassed, moved, turns, places, violations, unchecked, .. } = audit;
    println!("{joined} people joined, {} of them early", draw.closing.map_or(joined, |closing| closing.early));
    if let Some(result) = &draw.draw {
        println!("{} different people are in the draw", result.distinct);
    }
    println!("the turn of {turns} people has come; {entered} entered, {bypassed} of them without waiting");
    if *moved > 0 {
        println!("{moved} times, somebody entered again with the same place, as from another device");
    }
    for OwnPlace { number, position, before, is_turn } in places {
        let position = position.map_or_else(|| "not known yet".to_owned(), |position| format!("{position:016x}, behind {before} people"));
        println!("your number is {number}, your position {position}; your turn has {}come", if *is_turn { "" } else { "not " });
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
    let parts = [("This proves:", &meaning.proves), ("Compare:", &meaning.compare), ("This does not prove:", &meaning.does_not_prove)];
    for (head, lines) in parts.into_iter().filter(|(_, lines)| !lines.is_empty()) {
        println!("\n{head}");
        lines.iter().for_each(|line| println!("- {line}"));
    }
}

fn as_json(event: &str, joined: u64, draw: &QueueDraw, audit: &QueueAudit, meaning: &Meaning) -> Value {
    let place = |place: &OwnPlace| {
        let position = place.position.map(|position| format!("{position:016x}"));
        json!({"number": place.number, "position": position, "before": place.before, "turn": place.is_turn})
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
        "places": audit.places.iter().map(place).collect::<Vec<Value>>(),
        "violations": audit.violations,
        "unchecked": audit.unchecked,
        "proves": meaning.proves,
        "compare": meaning.compare,
        "does_not_prove": meaning.does_not_prove,
    })
}

#[cfg(test)]
mod tests {
    use boxoffice_api::client::{QueueClosing, QueueDrawResult};
    use boxoffice_ledger::merkle::Hash;
    use boxoffice_ledger::time::Timestamp;

    use super::*;

    #[test]
    fn a_beacon_and_a_saved_state_prove_more() {
        let hash = Hash([7; 32]);
        let closing = QueueClosing { at: Timestamp(0), early: 9, root: hash };
        let result = QueueDrawResult { secret: hash, beacon_value: Some("07ab".into()), distinct: 9, seed: hash };
        let draw = QueueDraw { beacon: Some("drand".into()), commitment: hash, closing: Some(closing), draw: Some(result.clone()) };
        let plain = QueueDraw { beacon: None, draw: Some(QueueDrawResult { beacon_value: None, ..result }), ..draw.clone() };
        let lengths = |draw, audit: &QueueAudit| {
            let Meaning { proves, compare, does_not_prove } = Meaning::new(draw, audit);
            (proves.len(), compare.len(), does_not_prove.len())
        };
        let mut audit = QueueAudit::default();
        assert_eq!((lengths(&plain, &audit), lengths(&draw, &audit)), ((2, 1, 4), (2, 4, 3)));
        assert_eq!(Meaning::new(&draw, &audit).compare[1], "The value 07ab must be the first value of drand after 1970-01-01T00:01:00Z");
        let known = QueueDraw { beacon: Some("drand quicknet".into()), ..draw.clone() };
        assert!(Meaning::new(&known, &audit).compare[1].contains("round 1 of drand quicknet, see https://api.drand.sh/"));
        audit.was_public = true;
        assert_eq!(lengths(&draw, &audit), (3, 3, 3));
        audit.violations.push("a contradiction".into());
        assert_eq!(lengths(&draw, &audit), (0, 0, 0));
    }
}
