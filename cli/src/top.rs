//! `boxoffice top`: a live view of a cluster: nodes, leaders, rates, latencies, seats, queues, lag. Without a terminal it prints one frame
//! as JSON and exits.
//!
//! Its only sources are `/status` and `/metrics` of each node. [`sample`] reads them, [`frame`] computes a frame from two samples,
//! [`screen`] draws it.

mod frame;
pub mod sample;
mod screen;
mod terminal;

use std::io::IsTerminal as _;
use std::process::ExitCode;
use std::time::Duration;

use boxoffice_api::client::Client;
use clap::Args;
use futures::future::join_all;

use super::connection::Connection;
use super::output::Output;
use frame::Frame;
use sample::Sample;
use screen::View;
use terminal::Terminal;

/// Arguments.
#[derive(Args)]
#[command(after_help = "Examples:\n  boxoffice top --endpoint http://10.0.0.1:7480,http://10.0.0.2:7480,http://10.0.0.3:7480\n  \
                  boxoffice top -o json | jq .sold_per_s\n\nKeys: q quits, ? shows help, / filters groups by number, kind or leader.")]
pub struct TopArgs {
    #[command(flatten)]
    connection: Connection,
    /// Seconds between updates.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=60))]
    every: u64,
    /// Print one frame in this format and exit. Default without a terminal: json.
    #[arg(short, long, value_enum)]
    output: Option<Output>,
}

/// Shows the live view, or prints one frame.
///
/// # Errors
/// When no node responds, or the terminal cannot be used.
pub fn run(args: &TopArgs) -> anyhow::Result<ExitCode> {
    let clients = args.connection.each()?;
    super::runtime(1)?.block_on(async {
        let every = Duration::from_secs(args.every);
        if args.output.is_none() && std::io::stdout().is_terminal() && std::io::stdin().is_terminal() {
            return draw(&clients, every).await;
        }
        let (before, _) = sample_nodes(&clients).await?;
        tokio::time::sleep(every).await;
        let (now, silent) = sample_nodes(&clients).await?;
        let frame = Frame::between(&before, &now).without(silent);
        match args.output {
            Some(Output::Table) => frame.lines("").iter().for_each(|line| println!("{line}")),
            output => output.unwrap_or(Output::Json).print_json(&frame.json()),
        }
        Ok(ExitCode::SUCCESS)
    })
}

/// Samples of all nodes that respond, and the addresses of the others. An error when none responds.
async fn sample_nodes(clients: &[(String, Client)]) -> anyhow::Result<(Vec<Sample>, Vec<String>)> {
    let (mut samples, mut silent) = (Vec::new(), Vec::new());
    let mut last = None;
    // All at once, so that a node that hangs does not delay the others.
    let responses = join_all(clients.iter().map(|(_, client)| Sample::of(client))).await;
    for ((endpoint, _), response) in clients.iter().zip(responses) {
        match response {
            Ok(sample) => samples.push(sample),
            Err(error) => {
                silent.push(endpoint.clone());
                last = Some(error);
            }
        }
    }
    match last {
        Some(error) if samples.is_empty() => Err(error.into()),
        _ => Ok((samples, silent)),
    }
}

async fn draw(clients: &[(String, Client)], every: Duration) -> anyhow::Result<ExitCode> {
    let (mut before, silent) = sample_nodes(clients).await?;
    let mut terminal = Terminal::open()?;
    let mut view = View::default();
    let mut frame = Frame::between(&before, &before).without(silent);
    let mut ticks = tokio::time::interval(every);
    ticks.tick().await;
    loop {
        terminal.show(&view.lines(&frame))?;
        tokio::select! {
            _ = ticks.tick() => {
                // While no node responds, the last frame stays, with the error below it.
                match sample_nodes(clients).await {
                    Ok((now, silent)) => {
                        frame = Frame::between(&before, &now).without(silent);
                        before = now;
                        view.error = None;
                    }
                    Err(error) => view.error = Some(error.to_string()),
                }
            }
            key = terminal.key() => {
                if view.handle_key(key) {
                    return Ok(ExitCode::SUCCESS);
                }
            }
        }
    }
}
