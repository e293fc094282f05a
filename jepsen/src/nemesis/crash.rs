//! Crashes of a node at a named point in the program.

use std::time::Duration;

use super::{Effect, Nemesis};

/// Crash points that frequent writes reach.
const FREQUENT_POINTS: [&str; 4] =
    ["log.before_write", "log.after_write", "log.after_sync", "snapshot.before_rename"];
/// Crash points that only payments reach.
const PAYING: [&str; 9] = [
    "payment.after_pay_begin",
    "payment.after_authorize",
    "payment.after_unknown",
    "payment.after_settle",
    "payment.after_record",
    "payment.after_capture",
    "payment.after_void",
    "payment.after_refund_begin",
    "payment.after_refund_sent",
];
/// The timeout until a node reaches a crash point.
const TIMEOUT: Duration = Duration::from_secs(6);

impl Nemesis<'_> {
    pub(super) async fn crash(&mut self, victim: u64) -> anyhow::Result<Effect> {
        let wanted = if self.draw.chance(50) {
            *self.draw.pick(&PAYING)
        } else {
            *self.draw.pick(&FREQUENT_POINTS)
        };
        let mut died_at = None;

        // If the node does not reach the point, a common one is used instead.
        for point in [wanted, "log.after_write"] {
            if died_at.is_none() && self.dies_at(victim, point).await? {
                died_at = Some(point);
            }
        }
        self.rest().await;
        self.cluster.kill(victim);
        self.cluster.spawn(victim)?;
        let note = match died_at {
            Some(point) if point == wanted => format!("node {victim} crashed at {point}"),
            Some(point) => format!("node {victim} crashed at {point}; it did not reach {wanted}"),
            None => format!("node {victim} did not reach {wanted}"),
        };
        Ok(Effect { is_real: died_at.is_some(), note })
    }

    async fn dies_at(&self, victim: u64, point: &str) -> anyhow::Result<bool> {
        let file = self.cluster.crash_file(victim);
        std::fs::write(&file, point)?;
        let since = tokio::time::Instant::now();
        while since.elapsed() < TIMEOUT && self.cluster.is_running(victim) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        // The node may have removed it already.
        let _ = std::fs::remove_file(&file);
        Ok(!self.cluster.is_running(victim))
    }
}
