//! `boxoffice backup list`.

use std::process::ExitCode;

use boxoffice_cluster_config::ids::ClusterId;
use clap::Args;
use serde_json::{Value, json};

use super::{ClusterBackups, LocationArgs, Output};
use crate::terminal::output::table;
use boxoffice_node::backup::reading::{Listed, Stored};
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

/// Lists the backups, by cluster and oldest first.
///
/// # Errors
/// When the location cannot be read, or has no backups.
pub async fn run(args: ListArgs) -> anyhow::Result<ExitCode> {
    let found = args.place.list().await?;
    match args.output {
        Output::Table => print!("{}", table_of(&found)),
        output @ (Output::Json | Output::Jsonl) => {
            let data: Vec<Value> =
                all(&found).map(|(cluster_id, listed)| value(cluster_id, listed)).collect();
            output.print_json(&json!({"object": "list", "data": data}));
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// The backups as a table. Its column `origin` tells a drill from the cluster that it was restored
/// from.
pub(super) fn table_of(found: &[ClusterBackups]) -> String {
    let rows: Vec<Vec<String>> =
        all(found).map(|(cluster_id, listed)| row(cluster_id, listed)).collect();
    table(
        &["backup", "cluster id", "name", "origin", "started", "until", "rounds", "bytes", "state"],
        &rows,
    )
}

fn all(found: &[ClusterBackups]) -> impl Iterator<Item = (ClusterId, &Listed)> {
    found.iter().flat_map(|cluster| {
        cluster.backups.iter().map(|listed| (cluster.target.cluster_id(), listed))
    })
}

fn row(cluster_id: ClusterId, listed: &Listed) -> Vec<String> {
    let mut row = vec![listed.backup.to_string(), cluster_id.to_string()];
    let damage = listed.damage.as_ref().map(|why| format!("damaged: {why}"));
    match &listed.stored {
        Ok(Stored { manifest, head, .. }) => {
            // An incarnation is the second of its restore.
            let origin = match manifest.incarnation {
                0 => "bootstrap".to_owned(),
                at_s => format!("restore at {}", format_time(at_s.saturating_mul(1_000_000))),
            };
            let begins = format_time(manifest.began_us);
            let until = format_time(head.until_us);
            row.extend([
                manifest.cluster.clone(),
                origin,
                begins,
                until,
                (head.round + 1).to_string(),
                head.bytes.to_string(),
                damage.unwrap_or_else(|| "ok".into()),
            ]);
        }
        Err(error) => {
            let state = damage.unwrap_or_else(|| format!("unreadable: {error:#}"));
            row.extend(std::iter::repeat_n("-".to_owned(), 6).chain([state]));
        }
    }
    row
}

fn value(cluster_id: ClusterId, listed: &Listed) -> Value {
    let id = listed.backup.to_string();
    let cluster_id = cluster_id.to_string();
    match &listed.stored {
        Ok(Stored { manifest, head, .. }) => json!({
            "object": "backup",
            "id": id,
            "cluster": manifest.cluster,
            "cluster_id": cluster_id,
            "incarnation": manifest.incarnation,
            "started_at": format_time(manifest.began_us),
            "until": format_time(head.until_us),
            "rounds": head.round + 1,
            "bytes": head.bytes,
            "groups": {"events": manifest.event_groups, "users": manifest.user_groups},
            "version": manifest.program,
            "failure": listed.damage,
        }),
        Err(error) => {
            json!({
                "object": "backup",
                "id": id,
                "cluster_id": cluster_id,
                "failure": format!("{error:#}"),
            })
        }
    }
}
