//! What a run must have done before it ends. A slow machine takes longer, and proves as much.

use std::time::Duration;

use crate::check::run::effects_of;
use crate::check::{Counts, Verdict};
use crate::nemesis::Fault;

/// How long a run goes on for its goal, after its time and its round of faults.
pub const OVERTIME_MAX: Duration = Duration::from_secs(300);

/// The conditions for the end of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Goal {
    /// The minimum of each count, such as `orders acknowledged` or `effects of kill`. It must be a
    /// count that grows while the clients work.
    pub counts: Counts,
    /// For planted bugs: the names of anomalies, one of which must be found.
    pub anomalies: Vec<String>,
}

impl Goal {
    pub fn is_empty(&self) -> bool {
        self.counts.is_empty() && self.anomalies.is_empty()
    }

    /// Refuses a goal that waits for the effect of a fault other than these.
    pub fn check_faults(&self, faults: &[Fault]) -> anyhow::Result<()> {
        for name in self.counts.keys().filter(|name| name.starts_with(&effects_of(""))) {
            anyhow::ensure!(
                faults.iter().any(|fault| effects_of(&fault.name()) == *name),
                "the run can have no {name}: name one of its faults"
            );
        }
        Ok(())
    }

    /// What a run with this verdict lacks, as text.
    pub fn lacking(&self, verdict: &Verdict) -> Vec<String> {
        let counts = self.counts.iter().filter_map(|(name, wanted)| {
            let count = count(&verdict.counts, name);
            (count < *wanted).then(|| format!("the run has only {count} of {wanted} {name}"))
        });
        let anomaly = || format!("the run found no {}", self.anomalies.join(" or "));
        counts.chain(self.is_anomaly_lacking(verdict).then(anomaly)).collect()
    }

    /// Whether a run with this verdict needs the fault again.
    pub fn is_needed(&self, fault: Fault, verdict: &Verdict) -> bool {
        let name = effects_of(&fault.name());
        self.is_anomaly_lacking(verdict)
            || count(&verdict.counts, &name) < count(&self.counts, &name)
    }

    fn is_anomaly_lacking(&self, verdict: &Verdict) -> bool {
        !self.anomalies.is_empty()
            && !verdict.anomalies.iter().any(|found| self.anomalies.contains(&found.name))
    }
}

fn count(counts: &Counts, name: &str) -> u64 {
    counts.get(name).copied().unwrap_or(0)
}
