//! `boxoffice venue`: manages venues. `boxoffice import plan` adds their seating plans.

use std::process::ExitCode;

use clap::{Args, Subcommand};
use serde_json::json;

use crate::connection::Connection;
use crate::terminal::list::{Columns, Page, percent, print_list, print_object, read};
use crate::terminal::output::{Output, cell};
use crate::terminal::write::{Attempt, definite_result};

const VENUES: Columns = &[
    ("id", "/id"),
    ("name", "/name"),
    ("city", "/city"),
    ("country", "/country"),
    ("capacity", "/capacity"),
];

/// Works with venues.
#[derive(Subcommand)]
pub enum VenueCommand {
    /// List venues.
    #[command(after_help = "Examples:\n  boxoffice venue list\n  boxoffice venue list --limit \
                            100 -o jsonl")]
    List(ListArgs),
    /// Show a venue.
    #[command(after_help = "Example:\n  boxoffice venue get ven_01k8... -o json")]
    Get(GetArgs),
    /// Create a venue. Needs a coordinator's token.
    #[command(
        after_help = "Example:\n  boxoffice venue create --name 'Arena North' --city Berlin \
                      --country DE --time-zone Europe/Berlin"
    )]
    Create(CreateArgs),
}

#[derive(Args)]
struct Common {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Arguments of `venue list`.
#[derive(Args)]
pub struct ListArgs {
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    page: Page,
}

/// Arguments of `venue get`.
#[derive(Args)]
pub struct GetArgs {
    #[command(flatten)]
    common: Common,
    /// The venue's id.
    venue: String,
}

/// Arguments of `venue create`.
#[derive(Args)]
pub struct CreateArgs {
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    attempt: Attempt,
    /// The venue's name.
    #[arg(long)]
    name: String,
    /// The city.
    #[arg(long)]
    city: String,
    /// The country (ISO 3166 alpha-2), such as DE.
    #[arg(long)]
    country: String,
    /// The time zone (IANA), such as Europe/Berlin.
    #[arg(long)]
    time_zone: String,
}

/// Runs a command.
pub fn run(command: VenueCommand) -> anyhow::Result<ExitCode> {
    crate::runtime(1)?.block_on(async {
        match command {
            VenueCommand::List(args) => {
                print_list(
                    args.common.output,
                    &read(&args.common.connection.client()?, "/venue", &args.page.query()).await?,
                    VENUES,
                );
            }
            VenueCommand::Get(args) => {
                let found = args
                    .common
                    .connection
                    .client()?
                    .get(&format!("/venue/{}", percent(&args.venue)))
                    .await?;
                print_object(args.common.output, &found);
            }
            VenueCommand::Create(args) => {
                let body = json!({
                    "name": args.name,
                    "city": args.city,
                    "country": args.country,
                    "time_zone": args.time_zone,
                });
                let key = args.attempt.key();
                let made = definite_result(
                    &key,
                    args.common.connection.client()?.post("/venue", &body, &key).await,
                )?;
                print_object(args.common.output, &made);
                eprintln!("next: boxoffice import plan --venue {} plan.json", cell(&made["id"]));
            }
        }
        Ok(ExitCode::SUCCESS)
    })
}
