//! Faults during a simulated on-sale: the leader of the event's group or a front node is killed
//! when a part of the work is done, and started again later.

use std::path::PathBuf;
use std::process::Command;
use std::rc::Rc;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use boxoffice::launcher::LocalCluster;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::check::Check;
use super::crowd::Crowd;
use super::observer::Nodes;
use super::tally::Kind;
use super::timeline::Timeline;

/// How long a killed node is down.
const DOWN: Duration = Duration::from_secs(5);
/// The interval at which the progress is compared with the faults that are due.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The work that a fault interrupts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultPhase {
    /// The share of people who have joined early.
    Join,
    /// The share of seats that are sold.
    Sold,
}

/// Kills a node when this share of the work is done. Its text form is `kill-leader@join:50%`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Fault {
    /// Whether it hits a front node instead of the leader.
    pub is_front: bool,
    pub during: FaultPhase,
    pub share: f64,
}

impl FromStr for Fault {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let [target @ ("kill-leader" | "kill-front"), work, share] =
            text.split(['@', ':']).collect::<Vec<_>>()[..]
        else {
            return Err("write kill-leader or kill-front, and @join:50% or @sold:50%".into());
        };
        let during = match work {
            "join" => FaultPhase::Join,
            "sold" => FaultPhase::Sold,
            other => return Err(format!("{other}: expected join or sold")),
        };
        Ok(Self { is_front: target == "kill-front", during, share: percent(share)? })
    }
}

/// Reads a share such as `1%`.
///
/// # Errors
/// When it is not between 0 and 100 percent.
pub fn percent(text: &str) -> Result<f64, String> {
    let number = text
        .trim_end_matches('%')
        .parse::<f64>()
        .ok()
        .filter(|number| (0.0..=100.0).contains(number));
    number
        .map(|number| number / 100.0)
        .ok_or_else(|| format!("{text}: expected a percentage from 0% to 100%"))
}

/// Kills and starts nodes.
pub trait Machines: Send + Sync {
    /// Kills a node without a chance to clean up.
    ///
    /// # Errors
    /// When it could not be killed.
    fn kill(&self, node: u64) -> anyhow::Result<()>;
    /// Starts a node that was killed.
    ///
    /// # Errors
    /// When it could not be started.
    fn start(&self, node: u64) -> anyhow::Result<()>;
}

impl Machines for LocalCluster {
    fn kill(&self, node: u64) -> anyhow::Result<()> {
        ensure!(self.pid(node).is_some(), "node {node} is not running");
        self.process(node).kill();
        Ok(())
    }

    fn start(&self, node: u64) -> anyhow::Result<()> {
        self.start_node(node)
    }
}

/// A program that kills and starts nodes. It is called with `kill` or `start`, and the number of
/// the node.
pub struct Program(pub PathBuf);

impl Program {
    fn call(&self, what: &str, node: u64) -> anyhow::Result<()> {
        let status = Command::new(&self.0).arg(what).arg(node.to_string()).status();
        let status = status.with_context(|| format!("cannot run {}", self.0.display()))?;
        ensure!(status.success(), "{} {what} {node}: {status}", self.0.display());
        Ok(())
    }
}

impl Machines for Program {
    fn kill(&self, node: u64) -> anyhow::Result<()> {
        self.call("kill", node)
    }

    fn start(&self, node: u64) -> anyhow::Result<()> {
        self.call("start", node)
    }
}

/// What is needed to cause faults.
pub struct Plan {
    pub faults: Vec<Fault>,
    pub machines: Arc<dyn Machines>,
    pub nodes: Rc<Nodes>,
    pub timeline: Rc<Timeline>,
    /// The event's group.
    pub group: u32,
    /// The number of people who are expected to join early.
    pub early: u32,
    pub seats: u32,
}

impl Plan {
    /// Causes each fault when it is due. Returns the number of faults for which the sale ended too
    /// early, once all nodes run again.
    ///
    /// # Errors
    /// When the leader is unknown, or a node cannot be killed or started, or does not become ready.
    pub async fn run(self, crowd: Rc<Crowd>) -> anyhow::Result<usize> {
        let mut faults = self.faults.clone();
        while !faults.is_empty() && !crowd.is_over() {
            let is_due = |fault: &Fault| {
                let (done, all) = match fault.during {
                    FaultPhase::Join => (crowd.tally.count(Kind::Join) as f64, self.early),
                    FaultPhase::Sold => (f64::from(crowd.tally.sold.get()), self.seats),
                };
                done >= fault.share * f64::from(all)
            };
            match faults.iter().position(is_due) {
                Some(place) => {
                    self.cause(faults.swap_remove(place)).await?;
                }
                None => sleep(POLL_INTERVAL).await,
            }
        }
        Ok(faults.len())
    }

    async fn cause(&self, fault: Fault) -> anyhow::Result<()> {
        let (node, what) = if fault.is_front {
            (self.nodes.front_node(), "a front node")
        } else {
            (self.nodes.leader(self.group), "the leader of the event's group")
        };
        let node = node.with_context(|| format!("cannot find {what}"))?;
        let machines = Arc::clone(&self.machines);
        spawn_blocking(move || machines.kill(node)).await??;
        self.timeline.mark(format!("node {node} was killed, {what}"));
        sleep(DOWN).await;
        let machines = Arc::clone(&self.machines);
        spawn_blocking(move || machines.start(node)).await??;
        self.timeline.mark(format!("node {node} was started again"));
        // The next fault must not take the majority away.
        self.nodes.wait_until_ready().await
    }
}

/// An incomplete check if some faults did not happen, because the run says nothing about them.
pub fn skipped(count: usize) -> Option<Check> {
    let unchecked = Some(format!(
        "the sale ended before {count} of the faults were due: use more people, or earlier faults"
    ));
    (count > 0)
        .then(|| Check { unchecked, ..Check::new("faults", "every requested fault happened") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_without_its_faults_is_incomplete() {
        assert_eq!(
            [0, 1].map(|count| skipped(count).map(|check| check.verdict())),
            [None, Some("incomplete")]
        );
    }

    #[test]
    fn faults_have_a_text_form() {
        assert_eq!(
            "kill-leader@join:50%".parse(),
            Ok(Fault { is_front: false, during: FaultPhase::Join, share: 0.5 })
        );
        assert_eq!(
            "kill-leader@sold:40%".parse(),
            Ok(Fault { is_front: false, during: FaultPhase::Sold, share: 0.4 })
        );
        for bad in [
            "kill-leader",
            "kill-leader@sold",
            "kill-leader@poll:5%",
            "kill-leader@join:101%",
            "kill-leader@join:x",
            "pause@join:5%",
        ] {
            assert!(bad.parse::<Fault>().is_err(), "{bad}");
        }
    }
}
