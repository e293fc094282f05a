//! `boxoffice cluster reset-time`: corrects groups whose entries were stamped while clocks were
//! ahead.

use std::collections::BTreeMap;
use std::process::ExitCode;

use clap::Args;
use serde_json::{Value, json};

use super::coverage::{Survey, describe_missing};
use crate::connection::Connection;
use crate::terminal::exit;
use crate::terminal::output::{Output, table};
use boxoffice_node::new_id;

/// Arguments.
#[derive(Args)]
pub struct ResetArgs {
    #[command(flatten)]
    connection: Connection,
    /// Print which groups are ahead, but change nothing.
    #[arg(long)]
    dry_run: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Resets the time of groups that are ahead.
///
/// # Errors
/// When the cluster refuses or cannot be reached, or a group has no quorum. The command can be
/// repeated.
pub async fn reset(args: &ResetArgs) -> anyhow::Result<ExitCode> {
    if args.dry_run {
        return dry_run(args).await;
    }
    let reset = args
        .connection
        .client()?
        .post("/cluster/reset-time", &json!({}), &new_id::entropy().to_string())
        .await?;
    let groups = reset["data"].as_array().cloned().unwrap_or_default();
    print(args.output, &groups);
    eprintln!("{} groups were ahead and have been reset", groups.len());
    if !groups.is_empty() {
        eprintln!(
            "check when the queues of coming sales close: one that the wrong clocks moved can be \
             set back now"
        );
    }
    Ok(ExitCode::SUCCESS)
}

async fn dry_run(args: &ResetArgs) -> anyhow::Result<ExitCode> {
    let survey = Survey::of(&args.connection).await?;
    let replicas =
        survey.nodes.iter().flat_map(|node| &node.status.groups).filter(|group| group.ahead_ms > 0);
    let ahead: BTreeMap<u32, u64> = replicas.map(|group| (group.group, group.ahead_ms)).collect();
    let groups: Vec<Value> = ahead
        .iter()
        .map(|(group, ahead_ms)| json!({"group": group, "ahead_ms": ahead_ms}))
        .collect();
    print(args.output, &groups);
    eprintln!("{} groups are ahead; none was reset (dry run)", groups.len());
    let Some(missing) = describe_missing(&survey.missing()) else { return Ok(ExitCode::SUCCESS) };
    eprintln!("not checked: {missing}");
    Ok(ExitCode::from(exit::INCOMPLETE))
}

fn print(output: Output, groups: &[Value]) {
    if output != Output::Table {
        let lines: Vec<Value> = groups
            .iter()
            .map(|group| json!({"group": group["group"], "ahead_ms": group["ahead_ms"]}))
            .collect();
        return output.print_json(&lines.into());
    }
    let seconds = |group: &Value| group["ahead_ms"].as_u64().unwrap_or(0) / 1000;
    let rows: Vec<Vec<String>> = groups
        .iter()
        .map(|group| vec![group["group"].to_string(), format!("{} s", seconds(group))])
        .collect();
    print!("{}", table(&["group", "ahead"], &rows));
}
