//! `boxoffice backup list`.

use std::process::ExitCode;

use clap::Args;
use serde_json::{Value, json};

use super::{LocationArgs, Output};
use crate::output::table;
use boxoffice_node::backup::reading::{self, Listed, Stored};
use boxoffice_node::backup::restore::format_time;

/// Arguments.
#[derive(Args)]
pub struct ListArgs {
    #[command(flatten)]
    place: LocationArgs,
    /// How to print the list.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Lists the backups.
pub async fn run(args: ListArgs) -> anyhow::Result<ExitCode> {
    let found = reading::list(&args.place.open()?).await?;
    match args.output {
        Output::Table => {
            let rows: Vec<Vec<String>> = found.iter().map(row).collect();
            print!("{}", table(&["backup", "cluster", "started", "until", "rounds", "bytes", "state"], &rows));
        }
        output @ (Output::Json | Output::Jsonl) => {
            let data: Vec<Value> = found.iter().map(value).collect();
            output.print_json(&json!({"object": "list", "data": data}));
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn row(listed: &Listed) -> Vec<String> {
    let id = listed.backup.to_string();
    match &listed.stored {
        Ok(Stored { manifest, head, .. }) => {
            let (begins, until) = (format_time(manifest.began_us), format_time(head.until_us));
            vec![id, manifest.cluster.clone(), begins, until, (head.round + 1).to_string(), head.bytes.to_string(), "ok".into()]
        }
        Err(error) => {
            let none = || "-".to_owned();
            vec![id, none(), none(), none(), none(), none(), format!("{error:#}")]
        }
    }
}

fn value(listed: &Listed) -> Value {
    let id = listed.backup.to_string();
    match &listed.stored {
        Ok(Stored { manifest, head, .. }) => json!({
            "object": "backup", "id": id, "cluster": manifest.cluster, "incarnation": manifest.incarnation,
            "began_at": format_time(manifest.began_us), "until": format_time(head.until_us), "rounds": head.round + 1, "bytes": head.bytes,
            "groups": {"events": manifest.event_groups, "users": manifest.user_groups}, "program": manifest.program, "failure": null,
        }),
        Err(error) => json!({"object": "backup", "id": id, "failure": format!("{error:#}")}),
    }
}
