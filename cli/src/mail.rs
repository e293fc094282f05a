//! `boxoffice email`: counts and repeats the e-mails that were given up.

use std::process::ExitCode;

use clap::{Args, Subcommand};
use serde_json::json;

use crate::connection::Connection;
use crate::terminal::output::Output;
use crate::terminal::write::{Attempt, definite_result};

/// Works with the e-mails that were given up.
#[derive(Subcommand)]
pub enum EmailCommand {
    /// Count the e-mails that were given up in the last 30 days.
    #[command(after_help = "Example:\n  boxoffice email status")]
    Status(CommonArgs),
    /// Send all of them again, and retry those that the mail server has not confirmed.
    #[command(after_help = "Example:\n  boxoffice email repeat")]
    Repeat {
        #[command(flatten)]
        common: CommonArgs,
        #[command(flatten)]
        attempt: Attempt,
    },
}

/// Arguments of both commands.
#[derive(Args)]
pub struct CommonArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs a command.
///
/// # Errors
/// When no node responds, or the cluster refuses.
pub fn run(command: EmailCommand) -> anyhow::Result<ExitCode> {
    crate::runtime(1)?.block_on(async {
        let (output, text, body) = match command {
            EmailCommand::Status(CommonArgs { connection, output }) => {
                let body = connection.client()?.get("/email/given-up").await?;
                (output, format!("{} lost, {} bounced", body["lost"], body["bounced"]), body)
            }
            EmailCommand::Repeat { common: CommonArgs { connection, output }, attempt } => {
                let key = attempt.key();
                let written = connection.client()?.post("/email/repeat", &json!({}), &key).await;
                let body = definite_result(&key, written)?;
                (output, format!("e-mails queued again: {}", body["count"]), body)
            }
        };
        match output {
            Output::Table => println!("{text}"),
            output => output.print_json(&body),
        }
        Ok(ExitCode::SUCCESS)
    })
}
