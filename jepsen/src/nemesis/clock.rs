//! Wrong clocks, on one node or on all.

use std::time::Duration;

use super::{Effect, Fault, Nemesis};

/// Cluster time follows corrected clocks within this time.
const FOLLOWS: Duration = Duration::from_secs(10);

impl Nemesis<'_> {
    pub(super) async fn skew(&mut self, fault: Fault, victim: u64) -> anyhow::Result<Effect> {
        let file = self.cluster.clock_file(victim);
        let lie = match fault {
            Fault::ClockJump => {
                format!("{}{}", ["+", "-"][self.draw.below(2) as usize], 1 + self.draw.below(3600))
            }
            _ => format!("+0 x{}", ["0.5", "2.0"][self.draw.below(2) as usize]),
        };
        std::fs::write(&file, &lie)?;
        self.rest().await;
        // The node must have read the file. The header `Date` of its responses shows its clock.
        std::fs::write(&file, "+0")?;
        Ok(Effect {
            is_real: self.cluster.is_running(victim),
            note: format!("node {victim}: {lie}"),
        })
    }

    /// Restarts all nodes with clocks that are eight hours wrong. The clocks are corrected while
    /// the nodes run, then the nodes are restarted. If the clocks were ahead, the operator resets
    /// the time of the groups.
    pub(super) async fn start_all_wrong(&mut self) -> anyhow::Result<Effect> {
        let nodes = self.surviving_members();
        let is_ahead = self.draw.below(2) == 0;
        let set_all = |lie: &str| {
            nodes.iter().try_for_each(|node| std::fs::write(self.cluster.clock_file(*node), lie))
        };
        nodes.iter().for_each(|node| self.cluster.kill(*node));
        set_all(if is_ahead { "+28800" } else { "-28800" })?;
        nodes.iter().try_for_each(|node| self.cluster.spawn(*node))?;
        self.rest().await;
        set_all("+0")?;
        tokio::time::sleep(FOLLOWS).await;
        self.kill(&nodes).await?;
        self.cluster.wait_ready(&nodes).await?;
        if is_ahead {
            self.cluster.reset_time().await?;
        }
        Ok(Effect {
            is_real: nodes.iter().all(|node| self.cluster.is_running(*node)),
            note: if is_ahead { "8 hours ahead" } else { "8 hours behind" }.into(),
        })
    }
}
