//! `boxoffice top`: a live view of a cluster: nodes, leaders, rates, latencies, seats, queues, lag.
//! Without a terminal it prints one frame as JSON and exits.
//!
//! Its only sources are `/status` and `/metrics` of each node. [`sample`] reads them, [`frame`]
//! computes a frame from two samples, [`screen`] draws it.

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

use super::coverage;
use crate::connection::Connection;
use crate::terminal::exit;
use crate::terminal::output::Output;
use frame::Frame;
use sample::Sample;
use screen::View;
use terminal::Terminal;

/// Arguments.
#[derive(Args)]
#[command(after_help = "Examples:\n  boxoffice top --endpoint \
                        http://10.0.0.1:7480,http://10.0.0.2:7480,http://10.0.0.3:7480\n  \
                        boxoffice top -o json | jq .sold_per_s\n\n\
                        Keys: q quits, ? shows help, / filters groups by number, kind or leader.")]
pub struct TopArgs {
    #[command(flatten)]
    connection: Connection,
    /// Seconds between updates.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=60))]
    interval: u64,
    /// Print one frame in this format and exit. Default without a terminal: json.
    #[arg(short, long, value_enum)]
    output: Option<Output>,
}

/// Shows the live view, or prints one frame. A frame that lacks a group has the exit code of an
/// incomplete check.
///
/// # Errors
/// When no node responds, or the terminal cannot be used.
pub fn run(args: &TopArgs) -> anyhow::Result<ExitCode> {
    crate::runtime(1)?.block_on(async {
        let every = Duration::from_secs(args.interval);
        let (clients, before, silent) = first_samples(&args.connection).await?;
        if args.output.is_none()
            && std::io::stdout().is_terminal()
            && std::io::stdin().is_terminal()
        {
            return draw(&clients, before, silent, every).await;
        }
        tokio::time::sleep(every).await;
        let (now, silent) = sample_nodes(&clients).await?;
        let frame = Frame::between(&before, &now).without(silent);
        match args.output {
            Some(Output::Table) => frame.lines("").iter().for_each(|line| println!("{line}")),
            output => output.unwrap_or(Output::Json).print_json(&frame.json()),
        }
        let Some(missing) = coverage::describe_missing(&frame.missing_groups) else {
            return Ok(ExitCode::SUCCESS);
        };
        eprintln!("the figures are incomplete: {missing}");
        Ok(ExitCode::from(exit::INCOMPLETE))
    })
}

/// The nodes to watch, with the result of [`sample_nodes`]: the named nodes, or all members if
/// those do not hold every group.
async fn first_samples(
    connection: &Connection,
) -> anyhow::Result<(Vec<(String, Client)>, Vec<Sample>, Vec<String>)> {
    let mut clients = connection.each().await?;
    let (samples, silent) = sample_nodes(&clients).await?;
    let responding = clients.iter().filter(|(endpoint, _)| !silent.contains(endpoint));
    let reached: Vec<_> =
        responding.zip(&samples).map(|((_, client), sample)| (client, &sample.node)).collect();
    let others = coverage::other_members(connection, &clients, &reached).await?;
    if others.is_empty() {
        return Ok((clients, samples, silent));
    }
    clients.extend(others);
    let (samples, silent) = sample_nodes(&clients).await?;
    Ok((clients, samples, silent))
}

/// Samples of all nodes that respond, and the addresses of the others. An error when none responds.
async fn sample_nodes(clients: &[(String, Client)]) -> anyhow::Result<(Vec<Sample>, Vec<String>)> {
    let mut samples = Vec::new();
    let mut silent = Vec::new();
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

async fn draw(
    clients: &[(String, Client)],
    mut before: Vec<Sample>,
    silent: Vec<String>,
    every: Duration,
) -> anyhow::Result<ExitCode> {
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
