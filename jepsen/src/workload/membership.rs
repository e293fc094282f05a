//! Bookings of a few seats while nodes join and leave. At the end, the registry and the voters are
//! checked.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use serde_json::{Value, json};

use super::Work;
use super::buyer::Shared;
use super::seat::{Behaviour, Hall};
use crate::check::{Verdict, members};

/// The timeout until groups match the registry.
const SETTLE: Duration = Duration::from_secs(120);

/// The events, in a cluster whose members change.
pub struct Members {
    pub hall: Arc<Hall>,
}

impl Work for Members {
    fn event(&self) -> &str {
        self.hall.event()
    }

    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        Work::client(self.hall.clone(), shared, number, habits)
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(async move {
            record_registry(shared).await;
            self.hall.end(shared).await
        })
    }
}

/// Waits until the registry is correct or the time is over, and records it for [`members::check`].
pub async fn record_registry(shared: &Shared) {
    let since = Instant::now();
    let mut seen = registry(shared).await;
    while !members::violations(&seen).is_empty() && since.elapsed() < SETTLE {
        tokio::time::sleep(Duration::from_millis(200)).await;
        seen = registry(shared).await;
    }
    shared.record_read("members", seen);
}

/// The expected members with their shards, and every member's view of the registry.
async fn registry(shared: &Shared) -> Value {
    let mut expected = Vec::new();
    let mut views = Vec::new();
    for node in shared.cluster.nodes() {
        let list =
            shared.cluster.get_as_operator(node, "/cluster/member").await.unwrap_or_default();
        expected.push(json!({"node": node, "shard": shared.cluster.shard(node).to_string()}));
        views.push(json!({"by": node, "members": list["data"]}));
    }
    json!({"expected": expected, "groups": shared.cluster.groups(), "views": views})
}
