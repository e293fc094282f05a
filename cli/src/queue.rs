//! `boxoffice queue`: creates and controls the queue of an event, and recomputes its draw.

mod verify;

use std::process::ExitCode;

use anyhow::Context as _;
use boxoffice_api::client::QueueDraw;
use boxoffice_ledger::model::queue::drand;
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use super::connection::Connection;
use super::terminal::list::{percent, print_object};
use super::terminal::output::Output;
use super::terminal::write::{Attempt, Consent, definite_result};

/// Works with queues.
#[derive(Subcommand)]
pub enum QueueCommand {
    /// Give an event a queue. From then on, only people who entered from it can hold seats. Needs
    /// the coordinator's token.
    #[command(after_help = "Examples:\n  boxoffice queue create evt_01k8... --closes-at \
                            2027-05-01T09:50:00Z --active-max 5000 \\\n    --rate-max 300\n  \
                            boxoffice queue create evt_01k8... --closes-at 2027-05-01T09:50:00Z \
                            --active-max 5000 \\\n    --rate-max 300 \
                            --identities account,partner --beacon 'drand quicknet'")]
    Create(CreateArgs),
    /// Show the state of a queue, as everyone can see it.
    #[command(after_help = "Examples:\n  boxoffice queue show evt_01k8...\n  \
                            boxoffice queue show evt_01k8... -o json > state.json   # signed; for \
                            queue verify --saved\n  \
                            boxoffice queue show evt_01k8... --terms -o json > terms.json   # \
                            the same\n  \
                            boxoffice queue show evt_01k8... --staff")]
    Show(ShowArgs),
    /// Pause a queue: nobody enters, and people who have entered can finish.
    #[command(after_help = "Example:\n  boxoffice queue pause evt_01k8... --reason 'The payment \
                            provider is slow.'")]
    Pause(ControlArgs),
    /// Resume a paused queue.
    #[command(after_help = "Example:\n  boxoffice queue resume evt_01k8... --reason 'Payments \
                            work again.'")]
    Resume(ControlArgs),
    /// Let everyone enter from now on. Cannot be undone.
    #[command(
        after_help = "Example:\n  boxoffice queue drain --yes evt_01k8... --reason 'There are \
                      enough seats for everyone.'"
    )]
    Drain(DrainArgs),
    /// Remove a queue, so that everyone can hold seats without a pass. If people have joined, drain
    /// it first.
    #[command(after_help = "Example:\n  boxoffice queue remove --yes evt_01k8...")]
    Remove(RemoveArgs),
    /// Let a person enter without waiting, and mail them a code. For people who cannot wait or be
    /// quick.
    #[command(
        after_help = "Example:\n  boxoffice queue bypass evt_01k8... --email ada@example.com \
                      --reason 'Needs an assistant.'"
    )]
    Bypass(BypassArgs),
    /// Enter drand's signature of the round, which performs the draw. The nodes fetch it, so this
    /// is only needed if they cannot. They refuse any other signature.
    #[command(
        after_help = "Examples:\n  boxoffice queue beacon evt_01k8...   # where the signature is \
                      published\n  \
                      boxoffice queue beacon evt_01k8... b44679b9..."
    )]
    Beacon(BeaconArgs),
    /// Recompute the draw and the order in which people entered, from public data. Exits with 8 if
    /// there is a contradiction, with 9 if something could not be checked.
    #[command(after_help = "Examples:\n  boxoffice queue verify evt_01k8...\n  \
                            boxoffice queue verify evt_01k8... --pass pass.txt --saved terms.json \
                            --saved state.json")]
    Verify(verify::VerifyArgs),
}

/// The options of every command about a queue.
#[derive(Args)]
pub struct Common {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    /// The event's id.
    event: String,
}

/// Arguments of `queue create`.
#[derive(Args)]
pub struct CreateArgs {
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    attempt: Attempt,
    /// When early joining ends (RFC 3339). A draw decides the order of everyone who joins before
    /// that.
    #[arg(long, value_name = "TIME")]
    closes_at: String,
    /// How many people may choose or hold seats at a time.
    #[arg(long, value_name = "PEOPLE")]
    active_max: u32,
    /// The most people whose turn comes within one second.
    #[arg(long, value_name = "PEOPLE")]
    rate_max: u32,
    /// The accepted proofs of identity, comma separated: account, mail, work, partner. Default:
    /// account,mail.
    #[arg(long, value_delimiter = ',', value_name = "PROOF")]
    identities: Vec<String>,
    /// Accounts that were opened later cannot join with the proof `account` (RFC 3339).
    #[arg(long, value_name = "TIME")]
    opened_before: Option<String>,
    /// How long a person can hold seats after entering. Default: 600.
    #[arg(long, value_name = "SECONDS")]
    session: Option<u64>,
    /// The time after the opening within which all pages ask for their turn once. Default: 30.
    #[arg(long, value_name = "SECONDS")]
    spread: Option<u64>,
    /// The public beacon whose value goes into the draw, so that nobody knows the result while
    /// people join. The only one is `drand quicknet`.
    #[arg(long, value_name = "NAME")]
    beacon: Option<String>,
}

/// Arguments of `queue show`.
#[derive(Args)]
pub struct ShowArgs {
    #[command(flatten)]
    common: Common,
    /// Show what only staff see instead: how many people are inside, what limits the admission, and
    /// the key for partners.
    #[arg(long)]
    staff: bool,
    /// Show the terms, the commitment, the close and the draw instead.
    #[arg(long, conflicts_with = "staff")]
    terms: bool,
}

/// Arguments of commands that control a queue.
#[derive(Args)]
pub struct ControlArgs {
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    attempt: Attempt,
    /// The event's id.
    event: String,
    /// The reason, for the audit trail.
    #[arg(long)]
    reason: String,
}

/// Arguments of `queue drain`.
#[derive(Args)]
pub struct DrainArgs {
    #[command(flatten)]
    control: ControlArgs,
    #[command(flatten)]
    consent: Consent,
}

/// Arguments of `queue remove`.
#[derive(Args)]
pub struct RemoveArgs {
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    attempt: Attempt,
    #[command(flatten)]
    consent: Consent,
    /// The event's id.
    event: String,
}

/// Arguments of `queue bypass`.
#[derive(Args)]
pub struct BypassArgs {
    #[command(flatten)]
    control: ControlArgs,
    /// The person's e-mail address.
    #[arg(long)]
    email: String,
}

/// Arguments of `queue beacon`.
#[derive(Args)]
pub struct BeaconArgs {
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    attempt: Attempt,
    /// The event's id.
    event: String,
    /// The round's signature. Without it, the command prints where drand publishes it.
    signature: Option<String>,
}

/// Runs a command.
///
/// # Errors
/// When the cluster refuses or cannot be reached, or a file cannot be read.
pub fn run(command: QueueCommand) -> anyhow::Result<ExitCode> {
    super::runtime(1)?.block_on(async {
        match command {
            QueueCommand::Create(args) => create(args).await?,
            QueueCommand::Show(args) => show(&args).await?,
            QueueCommand::Pause(args) => {
                control(&args, "pause", json!({"reason": args.reason})).await?
            }
            QueueCommand::Resume(args) => {
                control(&args, "resume", json!({"reason": args.reason})).await?
            }
            QueueCommand::Drain(DrainArgs { control: args, consent }) => {
                if consent.confirm(&format!(
                    "let everyone in the queue of {} enter, permanently",
                    args.event
                ))? {
                    control(&args, "drain", json!({"reason": args.reason})).await?;
                }
            }
            QueueCommand::Remove(RemoveArgs { connection, attempt, consent, event }) => {
                if consent.confirm(&format!("remove the queue of {event}"))? {
                    let key = attempt.key();
                    definite_result(&key, connection.client()?.delete(&path(&event), &key).await)?;
                }
            }
            QueueCommand::Bypass(BypassArgs { control: args, email }) => {
                control(&args, "bypass", json!({"email": email, "reason": args.reason})).await?;
            }
            QueueCommand::Beacon(args) => beacon(&args).await?,
            QueueCommand::Verify(args) => return verify::run(args).await,
        }
        Ok(ExitCode::SUCCESS)
    })
}

fn path(event: &str) -> String {
    format!("/event/{}/queue", percent(event))
}

async fn create(args: CreateArgs) -> anyhow::Result<()> {
    let mut body = json!({
        "closes_at": args.closes_at,
        "active_max": args.active_max,
        "rate_max": args.rate_max,
    });
    let fields = [
        ("identities", (!args.identities.is_empty()).then(|| json!(args.identities))),
        ("opened_before", args.opened_before.map(Value::from)),
        ("session_s", args.session.map(Value::from)),
        ("spread_s", args.spread.map(Value::from)),
        ("beacon", args.beacon.map(Value::from)),
    ];
    for (name, value) in fields {
        if let Some(value) = value {
            body[name] = value;
        }
    }

    let Common { connection, output, event } = args.common;
    let key = args.attempt.key();
    let made = definite_result(
        &key,
        connection.client()?.post_for_bytes(&path(&event), &body, &key).await,
    )?;
    print_signed(output, &made)?;
    eprintln!("next: boxoffice queue show {event}");
    Ok(())
}

async fn show(args: &ShowArgs) -> anyhow::Result<()> {
    let Common { connection, output, event } = &args.common;
    let part = match (args.staff, args.terms) {
        (true, _) => "/status",
        (_, true) => "/draw",
        _ => "",
    };
    print_signed(*output, &connection.client()?.get_bytes(&format!("{}{part}", path(event))).await?)
}

/// Prints a response. As JSON it is unchanged, because a signature covers the exact text.
fn print_signed(output: Output, text: &[u8]) -> anyhow::Result<()> {
    match output {
        Output::Table => {
            print_object(output, &serde_json::from_slice(text).context("cannot read the response")?)
        }
        Output::Json | Output::Jsonl => println!("{}", String::from_utf8_lossy(text)),
    }
    Ok(())
}

/// Sends a command that has no result.
async fn control(args: &ControlArgs, verb: &str, body: Value) -> anyhow::Result<()> {
    let key = args.attempt.key();
    definite_result(
        &key,
        args.connection.client()?.post(&format!("{}/{verb}", path(&args.event)), &body, &key).await,
    )?;
    eprintln!("next: boxoffice queue show {}", args.event);
    Ok(())
}

async fn beacon(args: &BeaconArgs) -> anyhow::Result<()> {
    let client = args.connection.client()?;
    let path = path(&args.event);
    let draw: QueueDraw = serde_json::from_value(client.get(&format!("{path}/draw")).await?)
        .context("cannot read the draw")?;
    anyhow::ensure!(draw.terms.beacon.is_some(), "the draw of this queue has no beacon");
    let round = drand::round(draw.closing.context("early joining has not ended yet")?.at);
    let Some(signature) = &args.signature else {
        println!("the signature of round {round} of {}, see {}", drand::NAME, drand::url(round));
        return Ok(());
    };
    let key = args.attempt.key();
    definite_result(
        &key,
        client.post(&format!("{path}/beacon"), &json!({"signature": signature}), &key).await,
    )?;
    eprintln!("next: boxoffice queue verify {}", args.event);
    Ok(())
}
