//! This node's metrics. Values are read on request; counters start with the process.

use boxoffice_api::backend::{Metric, Sample, Values};
use boxoffice_api::bugs;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::requests::{Kind, Requests};
use boxoffice_raft::group::status::{GroupStatus, NodeStatus, Role};
use boxoffice_raft::histogram::Durations;
use boxoffice_raft::peers::round_trips::RoundTrip;

use super::status::process;
use crate::service::Service;

type Number = fn(&GroupStatus) -> f64;
type Count = fn(&GroupStatus) -> u64;

/// Gauges of each group: name, help, value.
const GROUP_GAUGES: &[(&str, &str, Number)] = &[
    ("group_is_leader", "1 if this node leads the group", |group| {
        f64::from(u8::from(group.role == Role::Leader))
    }),
    ("group_has_leader", "1 if this node knows a leader of the group with a quorum", |group| {
        f64::from(u8::from(group.leader.is_some()))
    }),
    ("group_is_halted", "1 if the group has halted on this node and needs an operator", |group| {
        f64::from(u8::from(group.halted.is_some()))
    }),
    ("group_term", "Current term of the group", |group| group.term as f64),
    ("group_last_index", "Index of the last entry in this node's log", |group| {
        group.last_index as f64
    }),
    ("group_committed_index", "Index of the last entry known to be committed", |group| {
        group.committed_index as f64
    }),
    ("group_applied_index", "Index of the last entry applied on this node", |group| {
        group.applied_index as f64
    }),
    ("group_snapshot_index", "Index of the last entry in the newest snapshot", |group| {
        group.snapshot_index as f64
    }),
    ("group_purged_index", "Index of the last entry purged from the log", |group| {
        group.purged_index as f64
    }),
    (
        "group_kept_for_backup_entries",
        "Entries kept in the log only because the backup does not have them yet",
        |group| group.kept_for_backup as f64,
    ),
    ("group_waiting_commands", "Commands waiting for a batch", |group| group.waiting as f64),
    (
        "group_clock_ahead_seconds",
        "How far the group's last entry is ahead of cluster time; normally 0",
        |group| group.ahead_us as f64 / 1e6,
    ),
];

/// Counters of each group.
const GROUP_COUNTERS: [(&str, &str, Count); 5] = [
    ("group_leader_changes", "Leader changes seen by this node", |group| group.leader_changes),
    ("group_restarts", "Restarts of the group's core after it stopped unexpectedly", |group| {
        group.reopened
    }),
    ("group_batches", "Batches that this node committed as leader", |group| group.batches.count()),
    ("group_batched_commands", "Commands in those batches", |group| group.batched),
    (
        "group_digest_mismatches",
        "Digest comparisons in which this replica differed from a peer's; needs an operator",
        |group| group.digest_mismatches,
    ),
];

impl Service {
    /// All metrics.
    pub(super) fn metrics(&self) -> Vec<Metric> {
        let mut status = self.raft.status();
        let members = self.replicas.catalog.read().members().clone();
        status.reachable.retain(|node| members.get(node.0).is_none_or(|one| !one.is_front()));
        let mut all = of_groups(&status.groups);
        all.extend(of_log(&status));
        all.extend(of_round_trips(&status));
        all.extend(self.of_sales());
        all.extend(self.of_queues());
        all.extend(self.of_deliveries());
        all.extend(self.of_requests());
        all.extend(self.of_workers());
        all.extend(self.of_payments());
        all.extend(self.of_levels());
        all.extend(self.of_shards());
        all.push(Metric::counter("bugs", "Bugs that this node has logged", bugs::count()));
        all.extend(self.of_backups());
        all.extend(self.of_archive());
        all.extend(of_process());
        all.push(self.of_certificates());
        all.push(self.of_problems());
        all.push(Metric::gauge(
            "node_is_ready",
            "1 if `/readyz` reports this node as ready",
            f64::from(u8::from(self.ready().is_ok())),
        ));
        let version = Sample {
            labels: vec![
                ("version", env!("CARGO_PKG_VERSION").to_owned()),
                ("shard", self.shard.to_string()),
            ],
            value: 1.0,
        };
        all.push(Metric::gauges(
            "build_info",
            "Always 1; the labels contain the running version and the shard",
            vec![version],
        ));
        all
    }

    /// Holds and tickets, as this node has applied them.
    fn of_sales(&self) -> Vec<Metric> {
        let counts = &self.feed.counts;
        let named = |entries: Vec<(&'static str, u64)>| {
            entries
                .into_iter()
                .map(|(state, value)| Sample { labels: vec![("state", state.to_owned())], value })
                .collect()
        };
        vec![
            Metric::counters(
                "holds",
                "Holds by the state that they entered (active: created, extended, or returned from \
                 a failed payment)",
                named(counts.holds()),
            ),
            Metric::counter("tickets_sold", "Tickets issued", counts.sold()),
            Metric::counter(
                "tickets_voided",
                "Tickets voided by a refund or because their event was cancelled",
                counts.returned(),
            ),
        ]
    }

    /// Remembered requests, by group and table.
    fn of_requests(&self) -> Vec<Metric> {
        let mut remembered = Vec::new();
        let mut forgotten = Vec::new();
        let mut add = |group: GroupId, requests: &Requests| {
            for kind in Kind::ALL {
                let labels =
                    vec![("group", group.0.to_string()), ("table", kind.table().to_owned())];
                remembered
                    .push(Sample { labels: labels.clone(), value: requests.len(kind) as f64 });
                forgotten.push(Sample { labels, value: requests.forgotten_early(kind) });
            }
        };
        add(CATALOG, self.replicas.catalog.read().requests());
        self.replicas
            .events
            .iter()
            .for_each(|(group, replica)| add(*group, replica.read().requests()));
        self.replicas
            .users
            .iter()
            .for_each(|(group, replica)| add(*group, replica.read().requests()));
        vec![
            Metric::gauges(
                "idempotency_keys",
                "Requests whose first answer is stored for retries",
                remembered,
            ),
            Metric::counters(
                "idempotency_keys_evicted",
                "Stored answers deleted before they expired, because their table was full",
                forgotten,
            ),
        ]
    }

    /// The two differ while the nodes run different versions.
    fn of_levels(&self) -> [Metric; 2] {
        [
            Metric::gauge(
                "feature_level",
                "Feature level of the cluster; it rises when an upgrade is finalized",
                self.feature_level_of(CATALOG).0.into(),
            ),
            Metric::gauge(
                "feature_level_supported",
                "Newest feature level that this node supports",
                FeatureLevel::newest().0.into(),
            ),
        ]
    }

    /// The catalog's last log entry that this node has applied.
    pub(super) fn applied_of_catalog(&self) -> u64 {
        self.groups.get(&CATALOG).map_or(0, |catalog| catalog.applied())
    }

    fn of_certificates(&self) -> Metric {
        let now = boxoffice_tls::now_s();
        let left =
            self.cluster.certificates.current().into_iter().map(|(of, certificate)| Sample {
                labels: vec![("listener", of.to_owned())],
                value: certificate.seconds_left(now) as f64,
            });
        Metric::gauges(
            "certificate_remaining_seconds",
            "Remaining validity of each certificate; negative once it has expired",
            left.collect(),
        )
    }

    fn of_workers(&self) -> Vec<Metric> {
        let waiting = self.replicas.events.iter().map(|(group, replica)| Sample {
            labels: vec![("group", group.0.to_string())],
            value: replica.read().outbox().waiting() as f64,
        });
        let late = self
            .replicas
            .events
            .keys()
            .filter_map(|group| Some((group, self.feed.wakers(*group)?.outbox_age_s()?)));
        let late = late.map(|(group, age_s)| Sample {
            labels: vec![("group", group.0.to_string())],
            value: age_s,
        });
        let applied = self.applied_of_catalog();
        let lag = applied.saturating_sub(self.catalog.search_index().indexed_upto().unwrap_or(0));
        vec![
            Metric::gauges(
                "outbox_waiting_records",
                "Records waiting for delivery to users' groups",
                waiting.collect(),
            ),
            Metric::gauges(
                "outbox_age_seconds",
                "Time since the outbox was last empty, on the group's leader",
                late.collect(),
            ),
            Metric::gauge(
                "search_lag_entries",
                "Catalog entries that the search index does not reflect yet",
                lag as f64,
            ),
            Metric::gauge(
                "search_lag_seconds",
                "Time since the search index last reflected the whole catalog",
                self.catalog.search_index().lag(applied).as_secs_f64(),
            ),
        ]
    }

    fn of_shards(&self) -> [Metric; 2] {
        [
            Metric::counter(
                "shard_calls",
                "Calls of this node to replicas of groups in other shards",
                self.raft.calls().sent(),
            ),
            Metric::counter(
                "shard_misrouted_calls",
                "Uses of a group that this node does not have; a bug",
                self.misrouted_count(),
            ),
        ]
    }
}

fn of_groups(groups: &[GroupStatus]) -> Vec<Metric> {
    let label = |group: &GroupStatus| vec![("group", group.group.0.to_string())];
    let mut all = Vec::new();
    for (name, help, value) in GROUP_GAUGES {
        all.push(Metric::gauges(
            name,
            help,
            groups
                .iter()
                .map(|group| Sample { labels: label(group), value: value(group) })
                .collect(),
        ));
    }

    for (name, help, value) in GROUP_COUNTERS {
        all.push(Metric::counters(
            name,
            help,
            groups
                .iter()
                .map(|group| Sample { labels: label(group), value: value(group) })
                .collect(),
        ));
    }

    let ages = groups
        .iter()
        .filter_map(|group| Some(Sample { labels: label(group), value: group.age?.as_secs_f64() }));
    all.push(Metric::gauges(
        "group_age_seconds",
        "Age of the state that this node serves, once it has caught up",
        ages.collect(),
    ));
    let lags = groups.iter().flat_map(|group| {
        group.follower_lag.iter().map(move |(node, lag)| {
            let labels = vec![("group", group.group.0.to_string()), ("node", node.0.to_string())];
            Sample { labels, value: *lag as f64 }
        })
    });
    all.push(Metric::gauges(
        "group_follower_lag_entries",
        "Entries that a follower is behind, on the leader",
        lags.collect(),
    ));
    let together = |durations: fn(&GroupStatus) -> &Durations| {
        groups.iter().fold(Durations::default(), |sum, group| sum.merged_with(durations(group)))
    };
    all.push(durations(
        "commit_seconds",
        "Time from the start of a batch on the leader until it is committed and applied there",
        &together(|group| &group.batches),
    ));
    all.push(durations(
        "apply_seconds",
        "Time to apply an entry",
        &together(|group| &group.applies),
    ));
    all
}

fn of_round_trips(status: &NodeStatus) -> [Metric; 2] {
    let samples = |value: fn(&RoundTrip) -> f64| {
        let sample = |(node, round_trip): (&NodeId, &RoundTrip)| Sample {
            labels: vec![("node", node.0.to_string())],
            value: value(round_trip),
        };
        status.round_trips.iter().map(sample).collect()
    };
    [
        Metric::gauges(
            "peer_round_trip_seconds",
            "Median of the last pings to another node",
            samples(|round_trip| round_trip.time.as_secs_f64()),
        ),
        Metric::gauges(
            "peer_is_slow",
            "1 if another node responds much later than a majority",
            samples(|round_trip| f64::from(u8::from(round_trip.is_slow))),
        ),
    ]
}

fn of_log(status: &NodeStatus) -> Vec<Metric> {
    let log = &status.log;
    let refused =
        [("handshake", status.refused.handshakes), ("identity", status.refused.identities)];
    let differ = status.settings.iter().map(|compared| Sample {
        labels: vec![("setting", compared.setting.clone())],
        value: compared.differ.len() as f64,
    });
    let refused = refused
        .map(|(reason, value)| Sample { labels: vec![("reason", reason.to_owned())], value });
    vec![
        durations("log_fsync_seconds", "Time to sync the log", &log.fsync),
        Metric::counter("log_frames", "Frames written; one sync can cover several", log.frames),
        Metric::counter("log_entries", "Entries made durable", log.entries),
        Metric::counter("log_written_bytes", "Bytes written as frames", log.frame_bytes),
        Metric::gauge(
            "log_queued_entries",
            "Operations waiting for the log writer",
            log.queued as f64,
        ),
        Metric::gauge(
            "log_queued_bytes",
            "Bytes waiting for the log writer",
            log.queued_bytes as f64,
        ),
        Metric::gauge("log_size_bytes", "Size of the log's segments", log.segment_bytes as f64),
        Metric::gauge(
            "log_is_writable",
            "0 if the disk is too full or too slow for new entries",
            f64::from(u8::from(status.writable)),
        ),
        Metric::counters(
            "peer_refusals",
            "Connections and calls refused between nodes: failed handshake or wrong identity",
            refused.into(),
        ),
        Metric::gauge(
            "disk_free_bytes",
            "Free bytes on the disk of the data directory",
            log.free_bytes as f64,
        ),
        Metric::gauges(
            "setting_mismatches",
            "Other nodes on which a setting has another value",
            differ.collect(),
        ),
        Metric::gauge(
            "clock_offset_seconds",
            "This node's clock minus cluster time",
            status.clock_offset_us as f64 / 1e6,
        ),
        Metric::counter(
            "timestamps_refused",
            "Entries stamped ahead of cluster time, which other groups ignored",
            status.stamps_refused,
        ),
        Metric::gauge(
            "peers_reachable",
            "Other nodes that responded recently, without front nodes",
            status.reachable.len() as f64,
        ),
        Metric::gauge(
            "node_is_expelled",
            "1 if the cluster refuses this node",
            f64::from(u8::from(status.expelled.is_some())),
        ),
    ]
}

fn of_process() -> Vec<Metric> {
    let process = process();
    vec![
        Metric {
            name: "process_cpu_seconds",
            help: "Processor time of the process, user and system",
            values: Values::FloatCounter(process.cpu_us as f64 / 1e6),
        },
        Metric::gauge(
            "process_resident_memory_bytes",
            "Resident memory of the process",
            process.resident_bytes as f64,
        ),
        Metric::gauge("process_open_fds", "Open files and sockets", process.open_files as f64),
        Metric::counter(
            "process_log_lines_dropped",
            "Log lines that standard error did not accept in time",
            crate::process::stderr::dropped(),
        ),
        Metric::gauge(
            "process_max_fds",
            "Limit of open files and sockets",
            crate::process::files::most().map_or(f64::INFINITY, |most| most as f64),
        ),
    ]
}

fn durations(name: &'static str, help: &'static str, durations: &Durations) -> Metric {
    let steps =
        durations.steps.iter().map(|(upper_us, count)| (*upper_us as f64 / 1e6, *count)).collect();
    Metric { name, help, values: Values::Histogram { steps, sum_s: durations.sum_us as f64 / 1e6 } }
}
