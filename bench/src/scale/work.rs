//! The work of each node, from the differences between samples of its metrics.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::client::Client;
use boxoffice_cluster_config::groups::CATALOG;

/// The nodes of a shard. A run in which fewer have applied the entries of a group is invalid.
pub const COPIES: u16 = 3;
/// A node counts as a copy of a group if it has applied this part of the group's entries.
const COPY_SHARE_MIN: f64 = 0.9;

/// The metrics of all nodes at one time.
pub struct Sample {
    at: Instant,
    nodes: Vec<Metrics>,
}

impl Sample {
    /// Reads the metrics of each node.
    pub async fn take(operators: &[Client]) -> anyhow::Result<Self> {
        let at = Instant::now();
        let mut nodes = Vec::new();
        for operator in operators {
            nodes.push(Metrics::parse(&String::from_utf8_lossy(
                &operator.get_bytes("/metrics").await?,
            ))?);
        }
        Ok(Self { at, nodes })
    }

    /// The CPU time of all nodes together.
    pub fn cpu_seconds(&self) -> f64 {
        self.nodes.iter().map(|node| node.cpu_seconds).sum()
    }

    /// The entries of all event and user groups, each counted once.
    pub fn entries(&self) -> f64 {
        self.nodes
            .iter()
            .flat_map(|node| &node.applied)
            .collect::<BTreeMap<_, _>>()
            .into_values()
            .sum()
    }

    /// Whether all outboxes are empty.
    pub fn is_delivered(&self) -> bool {
        self.nodes.iter().all(|node| node.waiting_records == 0.0)
    }

    /// The e-mails that wait to be sent, counted once for each copy of their queue.
    pub fn unsent_emails(&self) -> f64 {
        self.nodes.iter().map(|node| node.unsent_emails).sum()
    }
}

#[derive(Default)]
struct Metrics {
    /// The applied index of each event and user group.
    applied: BTreeMap<u32, f64>,
    waiting_records: f64,
    unsent_emails: f64,
    tickets: f64,
    log_bytes: f64,
    cpu_seconds: f64,
    memory_bytes: f64,
}

impl Metrics {
    fn parse(text: &str) -> anyhow::Result<Self> {
        let lines =
            text.lines().filter_map(|line| line.strip_prefix("boxoffice_")?.rsplit_once(' '));
        let values: BTreeMap<&str, f64> =
            lines.filter_map(|(name, value)| Some((name, value.parse().ok()?))).collect();
        let one = |name: &str| {
            values
                .get(name)
                .copied()
                .with_context(|| format!("a node has no metric boxoffice_{name}"))
        };
        let by_group = |name: &str| -> BTreeMap<u32, f64> {
            let group = |full: &str| {
                full.strip_prefix(name)?
                    .strip_prefix("{group=\"")?
                    .strip_suffix("\"}")?
                    .parse()
                    .ok()
            };
            values
                .iter()
                .filter_map(|(full, value)| Some((group(full)?, *value)))
                .filter(|(group, _)| *group != CATALOG.0)
                .collect()
        };
        Ok(Self {
            applied: by_group("group_applied_index"),
            waiting_records: by_group("outbox_waiting_records").values().sum(),
            unsent_emails: one("emails_unsent{queue=\"transactional\"}")?,
            tickets: one("tickets_sold_total")?,
            log_bytes: one("log_written_bytes_total")?,
            cpu_seconds: one("process_cpu_seconds_total")?,
            memory_bytes: one("process_resident_memory_bytes")?,
        })
    }
}

/// What one node did during the sale.
struct NodeWork {
    /// The entries that it applied in each event and user group.
    applied: BTreeMap<u32, f64>,
    tickets: f64,
    log_bytes: f64,
    /// Without the time that it would have used when idle.
    cpu_seconds: f64,
    /// The part of a core that it uses when idle.
    idle_share: f64,
    memory_bytes: f64,
    memory_growth_bytes: f64,
}

/// What the nodes of a cluster did during the sale.
pub struct Work {
    nodes: Vec<NodeWork>,
    /// The entries of all event and user groups, each counted once.
    entries: f64,
    tickets: u32,
    /// From the first hold to the last delivery.
    took: Duration,
}

impl Work {
    /// The nodes were idle from `idle` to `before`, and then sold `tickets`.
    ///
    /// # Errors
    /// When a group has fewer than [`COPIES`], which would make the nodes look less busy.
    pub fn between(
        idle: &Sample,
        before: &Sample,
        after: &Sample,
        tickets: u32,
        took: Duration,
    ) -> anyhow::Result<Self> {
        let idle_seconds = (before.at - idle.at).as_secs_f64();
        let seconds = (after.at - before.at).as_secs_f64();
        let work = |((idle, before), after): ((&Metrics, &Metrics), &Metrics)| {
            let idle_share = (before.cpu_seconds - idle.cpu_seconds) / idle_seconds;
            NodeWork {
                applied: after
                    .applied
                    .iter()
                    .map(|(group, index)| {
                        (*group, index - before.applied.get(group).unwrap_or(&0.0))
                    })
                    .collect(),
                tickets: after.tickets - before.tickets,
                log_bytes: after.log_bytes - before.log_bytes,
                cpu_seconds: after.cpu_seconds - before.cpu_seconds - idle_share * seconds,
                idle_share,
                memory_bytes: after.memory_bytes,
                memory_growth_bytes: after.memory_bytes - before.memory_bytes,
            }
        };
        let nodes: Vec<NodeWork> =
            idle.nodes.iter().zip(&before.nodes).zip(&after.nodes).map(work).collect();
        let mut groups = BTreeMap::<u32, Vec<f64>>::new();
        for (group, entries) in nodes.iter().flat_map(|node| &node.applied) {
            groups.entry(*group).or_default().push(*entries);
        }

        let mut entries = 0.0;
        for (group, applied) in groups {
            let all = greatest(applied.iter().copied());
            let copies = applied.iter().filter(|one| **one >= COPY_SHARE_MIN * all).count();
            ensure!(
                copies >= COPIES.into(),
                "only {copies} nodes applied the entries of group {group}"
            );
            entries += all;
        }
        ensure!(entries > 0.0, "the nodes report no applied entries");
        Ok(Self { nodes, entries, tickets, took })
    }

    /// The greatest share of the booking entries that one node applied.
    pub fn share_max(&self) -> f64 {
        greatest(self.nodes.iter().map(|node| node.applied.values().sum())) / self.entries
    }

    /// The most CPU time of one node, without its idle share.
    pub fn cpu_seconds_max(&self) -> f64 {
        greatest(self.nodes.iter().map(|node| node.cpu_seconds))
    }

    /// The greatest growth of one node's resident memory, in bytes.
    pub fn memory_growth_max(&self) -> f64 {
        greatest(self.nodes.iter().map(|node| node.memory_growth_bytes))
    }

    pub fn tickets_per_second(&self) -> f64 {
        f64::from(self.tickets) / self.took.as_secs_f64()
    }

    /// One line for each node.
    pub fn table(&self) -> String {
        let Self { nodes, entries, tickets, took } = self;
        let mut text = format!(
            "{} nodes: {tickets} tickets, {entries:.0} booking entries, {:.0} s\n",
            nodes.len(),
            took.as_secs_f64()
        );
        text.push_str(
            "node groups  entries  share  tickets  log MB  CPU s  idle CPU %  RSS MB  RSS \
             growth MB\n",
        );
        for (number, node) in (1..).zip(nodes) {
            let applied: f64 = node.applied.values().sum();
            let _ = writeln!(
                text,
                "n{number:<3} {:6} {applied:8.0} {:6.2} {:8.0} {:7.2} {:6.2} {:11.1} \
                 {:7.0} {:14.0}",
                node.applied.len(),
                applied / entries,
                node.tickets,
                node.log_bytes / 1e6,
                node.cpu_seconds,
                node.idle_share * 100.0,
                node.memory_bytes / 1e6,
                node.memory_growth_bytes / 1e6,
            );
        }

        let all: f64 = nodes.iter().map(|node| node.cpu_seconds).sum();
        text + &format!(
            "CPU s, without the idle share: busiest node {:.2}, all nodes {all:.2}\n",
            self.cpu_seconds_max()
        )
    }
}

fn greatest(values: impl Iterator<Item = f64>) -> f64 {
    values.fold(f64::MIN, f64::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The work of nodes that have applied 100 entries in each of these groups.
    fn work(groups: &[&[u32]]) -> anyhow::Result<Work> {
        let begun = Instant::now();
        let sample = |seconds: u64, index: f64| {
            let node = |own: &&[u32]| Metrics {
                applied: own.iter().map(|group| (*group, index)).collect(),
                ..Metrics::default()
            };
            Sample {
                at: begun + Duration::from_secs(seconds),
                nodes: groups.iter().map(node).collect(),
            }
        };
        Work::between(
            &sample(0, 7.0),
            &sample(5, 7.0),
            &sample(9, 107.0),
            400,
            Duration::from_secs(3),
        )
    }

    #[test]
    fn only_shards_with_three_copies_lower_the_share() {
        assert_eq!(work(&[&[1_u32, 2][..]; 6]).unwrap().share_max(), 1.0);
        assert_eq!(work(&[&[1], &[2], &[1], &[2], &[1], &[2]]).unwrap().share_max(), 0.5);
        let refusal = work(&[&[1], &[2], &[1], &[2], &[1]]).err().unwrap().to_string();
        assert_eq!(refusal, "only 2 nodes applied the entries of group 2");
    }
}
