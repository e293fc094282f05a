//! `boxoffice backup schedule`: shows the backups of a running cluster.

use std::process::ExitCode;

use clap::Args;
use serde_json::Value;

use super::Output;
use crate::connection::Connection;

/// Arguments.
#[derive(Args)]
pub struct ScheduleArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Prints the schedule.
///
/// # Errors
/// When the cluster does not respond.
pub async fn run(args: ScheduleArgs) -> anyhow::Result<ExitCode> {
    let status = args.connection.client()?.get("/backup").await?;
    match args.output {
        Output::Table => lines(&status).into_iter().for_each(|line| println!("{line}")),
        output @ (Output::Json | Output::Jsonl) => output.print_json(&status),
    }
    Ok(ExitCode::SUCCESS)
}

fn lines(status: &Value) -> Vec<String> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let mut lines = Vec::new();
    let is_on = if status["enabled"] == true { "on" } else { "off" };
    lines.push(format!(
        "schedule   {is_on}: full backup every {} h, {} kept, log every {} s",
        status["interval_hours"], status["keep"], status["ship_interval_s"]
    ));
    let lock = if status["encrypted"] == true { "encrypted" } else { "not encrypted" };
    lines.push(format!("target     {} ({lock})", text(&status["target"])));
    if status["on_local_disk"] == true {
        lines.push(
            "warning    backups are on the node's own disk: mount another one at backup.dir, or \
             set [backup.s3]"
                .into(),
        );
    }

    for (name, key) in [("last good", "last"), ("failed", "failed"), ("running", "running")] {
        let backup = &status[key];
        if backup.is_object() {
            let more = ["ended_at", "until", "bytes", "failure"]
                .into_iter()
                .filter(|field| !backup[*field].is_null());
            let more: Vec<String> =
                more.map(|field| format!("{field} {}", text(&backup[field]))).collect();
            lines.push(format!("{name:<10} {} {}", text(&backup["id"]), more.join(", ")));
        }
    }

    for (name, key) in [
        ("requested", "requested"),
        ("next", "next_at"),
        ("shipped", "shipped_until"),
        ("error", "failure"),
    ] {
        if !status[key].is_null() {
            lines.push(format!("{name:<10} {}", text(&status[key])));
        }
    }

    let recovery = &status["recovery"];
    if recovery.is_object() {
        let more =
            format!("from {} as of {}", text(&recovery["backup"]), text(&recovery["cut_at"]));
        let payments = format!(
            "{} payments checked, {} refunded",
            recovery["payments_checked"], recovery["payments_refunded"]
        );
        lines.push(format!("restored   {more}, {}: {payments}", text(&recovery["state"])));
    }
    lines.extend(super::waits_for(status).map(|what| format!("warning    {what}")));
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_status_is_printed_line_by_line() {
        let status = json!({
            "enabled": true,
            "interval_hours": 24,
            "keep": 7,
            "ship_interval_s": 60,
            "target": "/var/backups",
            "encrypted": false,
            "on_local_disk": true,
            "failed": null,
            "running": null,
            "requested": null,
            "failure": null,
            "next_at": "2026-11-27T10:00:00Z",
            "shipped_until": null,
            "last": {
                "id": "bck_1",
                "ended_at": "2026-11-26T10:00:00Z",
                "until": "2026-11-26T09:59:59Z",
                "bytes": 9,
                "failure": null,
            },
            "recovery": {
                "backup": "bck_0",
                "cut_at": "2026-11-25T10:00:00Z",
                "state": "open",
                "payments_checked": 3,
                "payments_refunded": 1,
            },
        });
        let expected = [
            "schedule   on: full backup every 24 h, 7 kept, log every 60 s",
            "target     /var/backups (not encrypted)",
            "warning    backups are on the node's own disk: mount another one at backup.dir, or \
             set [backup.s3]",
            "last good  bck_1 ended_at 2026-11-26T10:00:00Z, until 2026-11-26T09:59:59Z, bytes 9",
            "next       2026-11-27T10:00:00Z",
            "restored   from bck_0 as of 2026-11-25T10:00:00Z, open: 3 payments \
             checked, 1 refunded",
        ];
        assert_eq!(lines(&status), expected);
    }
}
