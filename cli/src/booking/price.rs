//! `boxoffice price`: shows dynamic prices, and recomputes them.

use std::process::ExitCode;

use boxoffice_api::client::{Client, LevelPrice};
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::connection::Connection;
use crate::terminal::exit;
use crate::terminal::output::{Output, money, table};

/// Works with prices.
#[derive(Subcommand)]
pub enum PriceCommand {
    /// Show the current prices of an event, their bounds and their policy.
    #[command(after_help = "Example:\n  boxoffice price show evt_01k8...")]
    Show(EventArgs),
    /// List the price changes of an event, with the inputs of each.
    #[command(
        after_help = "Examples:\n  boxoffice price history evt_01k8...\n  boxoffice price history \
                      --level 0 -o json evt_01k8..."
    )]
    History(HistoryArgs),
    /// Recompute every price of an event from its recorded inputs. Exit code 8 if one differs.
    #[command(after_help = "Example:\n  boxoffice price verify evt_01k8...")]
    Verify(EventArgs),
}

/// Arguments of the commands about one event.
#[derive(Args)]
pub struct EventArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    /// The event's id.
    event: String,
}

/// Arguments of `price history`.
#[derive(Args)]
pub struct HistoryArgs {
    #[command(flatten)]
    of: EventArgs,
    /// Only changes of the price level with this index.
    #[arg(long)]
    level: Option<u16>,
}

/// Runs a command.
///
/// # Errors
/// When the cluster refuses or cannot be reached.
pub fn run(command: PriceCommand) -> anyhow::Result<ExitCode> {
    crate::runtime(1)?.block_on(async {
        match command {
            PriceCommand::Show(args) => show(&args).await,
            PriceCommand::History(args) => history(&args).await,
            PriceCommand::Verify(args) => verify(&args).await,
        }
    })
}

impl EventArgs {
    fn client(&self) -> anyhow::Result<Client> {
        self.connection.client()
    }
}

async fn show(args: &EventArgs) -> anyhow::Result<ExitCode> {
    let client = args.client()?;
    if args.output != Output::Table {
        args.output.print_json(&client.get(&format!("/event/{}/price", args.event)).await?);
        return Ok(ExitCode::SUCCESS);
    }
    let prices = client.prices(&args.event).await?;
    let rows = prices.levels.iter().map(row).collect::<anyhow::Result<Vec<_>>>()?;
    print!(
        "{}",
        table(
            &["level", "name", "price", "version", "floor", "ceiling", "policy", "taken", "free"],
            &rows
        )
    );
    Ok(ExitCode::SUCCESS)
}

fn row(level: &LevelPrice) -> anyhow::Result<Vec<String>> {
    let policy = level.policy()?.into_str();
    let LevelPrice { level: number, name, price, version, floor, ceiling, taken, free, .. } = level;
    let [price, floor, ceiling] =
        [price, floor, ceiling].map(|one| money(one.amount, &one.currency));
    let numbers = [number.to_string(), name.clone(), price, version.to_string(), floor, ceiling];
    Ok(numbers
        .into_iter()
        .chain([policy.to_string(), taken.to_string(), free.to_string()])
        .collect())
}

async fn history(args: &HistoryArgs) -> anyhow::Result<ExitCode> {
    let lines = args.of.client()?.price_history(&args.of.event, args.level).await?;
    if args.of.output != Output::Table {
        args.of.output.print_json(&Value::from(lines));
        return Ok(ExitCode::SUCCESS);
    }

    let row = |change: &Value| {
        let number = |name: &str| change[name].to_string();
        let price = |name: &str| {
            money(
                change[name].as_u64().unwrap_or_default(),
                change["currency"].as_str().unwrap_or_default(),
            )
        };
        let at = change["at"].as_str().unwrap_or_default().to_owned();
        vec![
            number("level"),
            number("version"),
            at,
            price("from"),
            price("to"),
            describe_cause(change),
        ]
    };
    let rows: Vec<_> = lines.iter().map(row).collect();
    print!("{}", table(&["level", "version", "at", "from", "to", "reason"], &rows));
    Ok(ExitCode::SUCCESS)
}

/// Why a price changed, for people.
fn describe_cause(change: &Value) -> String {
    let inputs = &change["inputs"];
    match change["cause"].as_str().unwrap_or_default() {
        "demand" => {
            let sold = &inputs["sold"];
            let capacity = &inputs["capacity"];
            let held = &inputs["held"];
            format!(
                "demand: {sold} of {capacity} sold, {} at the previous step, {held} held",
                inputs["sold_before"]
            )
        }
        "scarcity" => {
            let inputs = &change["scarcity"];
            format!("scarcity: {} of {} sold", inputs["sold"], inputs["capacity"])
        }
        "rescheduled" => "rescheduled: the tiers moved with the event".into(),
        "policy" => {
            format!(
                "policy: {}: {}",
                change["policy"]["type"].as_str().unwrap_or_default(),
                change["reason"].as_str().unwrap_or_default()
            )
        }
        cause => format!("{cause}: tier {}, {} places taken", change["tier"], change["taken"]),
    }
}

async fn verify(args: &EventArgs) -> anyhow::Result<ExitCode> {
    let (count, wrong) = args.client()?.verify_prices(&args.event).await?;
    match args.output {
        output @ (Output::Json | Output::Jsonl) => {
            output.print_json(&json!({"event": args.event, "changes": count, "violations": wrong}))
        }
        Output::Table => {
            println!("{count} price changes recomputed, {} differ", wrong.len());
            wrong.iter().for_each(|what| println!("  {what}"));
        }
    }
    Ok(if wrong.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(exit::VIOLATION) })
}
