//! Continuous backups while an event is sold. Their cost shows in comparison with a run without them.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use serde_json::json;

use crate::setup::Cluster;
use boxoffice_node::new_id;

/// The interval at which a backup is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The backups that were created during a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct BackupCount {
    pub count: u64,
    /// Their total size.
    pub bytes: u64,
    /// The sum of their durations.
    pub took: Duration,
}

/// A thread that creates one backup after the other.
pub struct Backups {
    stop: Arc<AtomicBool>,
    thread: JoinHandle<anyhow::Result<BackupCount>>,
}

impl Backups {
    /// Starts the thread.
    ///
    /// # Errors
    /// When the token cannot be signed, or the thread cannot be started.
    pub fn start(cluster: &Cluster) -> anyhow::Result<Self> {
        let endpoints = cluster.endpoints.iter().map(|endpoint| format!("http://{endpoint}")).collect();
        let client = Client::new(endpoints, Some(cluster.buyer(Role::Operator)?.token))?;
        let stop = Arc::new(AtomicBool::new(false));
        let until = Arc::clone(&stop);
        let work = move || tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(make(&client, &until));
        Ok(Self { stop, thread: std::thread::Builder::new().name("backups".into()).spawn(work)? })
    }

    /// Stops after the current backup.
    ///
    /// # Errors
    /// When a backup failed.
    pub fn end(self) -> anyhow::Result<BackupCount> {
        self.stop.store(true, Ordering::Relaxed);
        self.thread.join().map_err(|_| anyhow::anyhow!("the backup thread panicked"))?
    }
}

async fn make(client: &Client, stop: &AtomicBool) -> anyhow::Result<BackupCount> {
    let mut made = BackupCount::default();
    while !stop.load(Ordering::Relaxed) {
        let begun = Instant::now();
        let asked = client.post("/backup", &json!({}), &format!("bench-{:032x}", new_id::entropy())).await?;
        let path = format!("/backup/{}", asked["id"].as_str().context("the response has no backup id")?);
        loop {
            let backup = client.get(&path).await?;
            match backup["state"].as_str() {
                Some("done") => {
                    made.count += 1;
                    made.bytes += backup["bytes"].as_u64().unwrap_or_default();
                    made.took += begun.elapsed();
                    break;
                }
                Some("failed") => bail!("a backup failed: {backup}"),
                _ => tokio::time::sleep(POLL_INTERVAL).await,
            }
        }
    }
    Ok(made)
}
