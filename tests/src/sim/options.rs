//! The parameters of a run. All are derived from the seed, so that seeds differ in more than the
//! times of their faults.

use boxoffice_raft::options::Tuning;

use super::fault::Fault;
use super::rng::Rng;
use super::slowdown::Slowdown;

/// A node that lost its data is started six times, which takes longer than a shorter run.
const DATA_LOSS_SECS_MIN: u64 = 6;
/// Seeds that are a multiple of this have two shards. Such a run costs as much as several others.
const SHARDS_EVERY: u64 = 7;
/// The tests run the seeds up to this one, and count on their cost and on the bugs that they find.
const FIXED_SEEDS: u64 = 80;
/// Later seeds that are a multiple of this have a lasting fault, of one kind after the other.
const LASTING_EVERY: u64 = 11;
/// Of the other later seeds, the multiples of this have a lasting fault with a size.
const SLOWDOWN_EVERY: u64 = 5;

/// How the groups are spread over the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Layout {
    /// Every node holds all groups.
    Whole,
    /// Six nodes found two shards.
    TwoShards,
    /// Three nodes hold all groups, until the six nodes of two shards replace them.
    Growing,
}

#[derive(Clone, Debug)]
pub struct Options {
    pub seed: u64,
    /// Simulated seconds with faults. The time without faults at the end is not included.
    pub secs: u64,
    /// The only fault of the run, which ignores `secs`; `None` = many short ones.
    pub lasting: Option<Fault>,
    /// The size of the lasting fault, if it has one.
    pub slowdown: Option<Slowdown>,
    pub layout: Layout,
    /// The number of founders: 3 or 5, or 6 in two shards.
    pub nodes: u64,
    /// The number of event groups.
    pub event_groups: u32,
    /// The number of user groups.
    pub user_groups: u32,
    /// The number of clients.
    pub clients: u64,
    /// The number of events on sale.
    pub events: u64,
    /// Seats per event.
    pub seats: u32,
    /// The price of a seat in cents; 0 = free, without payments.
    pub price: u64,
    /// The maximum pause of a client between two calls, in milliseconds.
    pub think_ms: u64,
    /// Lost messages per thousand.
    pub loss: u64,
    /// Calls between shards that are executed, but whose connection then breaks, per thousand.
    pub broken_calls: u64,
    /// Repeated messages per thousand.
    pub repeat: u64,
    /// The shortest and the longest delay of a message, in microseconds.
    pub delay_us: (u64, u64),
    /// The maximum delay of a disk operation, in microseconds.
    pub disk_us: u64,
    /// The average time between two faults, in milliseconds.
    pub fault_ms: u64,
    /// Whether wall clocks have offsets, drift and jump.
    pub clocks: bool,
    /// Whether disks fail: errors of syncs and writes, no free space, power failures during a
    /// write.
    pub disks: bool,
    /// Whether one bit of a node's files is flipped while the node is down.
    pub flip: bool,
    /// Whether a node comes back without data that it has acknowledged.
    pub data_loss: bool,
    /// Whether the last fault reverts a running node, memory included.
    pub revert: bool,
    /// The number of entries between two snapshots.
    pub snapshot_every: u64,
    /// The number of entries that stay in the log after a snapshot.
    pub keep_entries: u64,
    /// The size of a log segment, in bytes.
    pub segment_bytes: u64,
    /// The heartbeat interval, and the shortest and the longest election timeout, in milliseconds.
    pub timers: (u64, u64, u64),
    /// Calls of the payment provider without a response, per thousand. They may have been executed.
    pub no_response: u64,
    /// Declined payments per thousand.
    pub declined: u64,
    /// Whether one more event has a queue.
    pub queue: bool,
    /// Whether one more event is over, and is archived and refunded again and again.
    pub archive: bool,
    /// Whether a node joins at the end, while that event is being archived.
    pub join: bool,
    /// The initial offset of all clocks, in hours; negative = behind. It is corrected during the
    /// run.
    pub all_ahead_h: i64,
    /// Whether to print what happens.
    pub verbose: bool,
}

impl Options {
    /// The parameters for a seed.
    pub fn draw(seed: u64, secs: u64) -> Self {
        let rng = Rng::new(seed, "options");
        // Holds are valid for at least two minutes. Some runs are long and slow enough to include
        // their expiry.
        let is_long = rng.per_mille(200);
        let of = |all: &[u64]| rng.pick(all).unwrap_or_default();
        let mut options = Self {
            seed,
            secs: if is_long { secs * 4 } else { secs },
            lasting: None,
            slowdown: None,
            layout: Layout::Whole,
            nodes: of(&[3, 3, 3, 3, 5]),
            event_groups: of(&[1, 1, 2]) as u32,
            user_groups: 1,
            clients: if is_long { rng.range(1, 3) } else { rng.range(2, 5) },
            events: rng.range(1, 2),
            // Small events sell out again and again.
            seats: if rng.per_mille(300) { rng.range(1, 3) } else { rng.range(4, 60) } as u32,
            price: of(&[0, 1500, 1500]),
            think_ms: if is_long { 4000 } else { of(&[200, 500, 1000]) },
            loss: of(&[0, 0, 5, 20, 50]),
            broken_calls: if seed.is_multiple_of(3 * SHARDS_EVERY) { 250 } else { 0 },
            repeat: of(&[0, 0, 10, 50]),
            delay_us: (of(&[50, 200]), of(&[1_000, 3_000, 20_000])),
            disk_us: of(&[500, 3_000, 20_000, 100_000]),
            fault_ms: of(&[700, 1_500, 4_000]),
            clocks: rng.per_mille(500),
            disks: rng.per_mille(600),
            flip: rng.per_mille(250),
            snapshot_every: of(&[15, 40, 150, 1000]),
            keep_entries: of(&[5, 30, 200]),
            segment_bytes: of(&[64 << 10, 256 << 10]),
            timers: rng
                .pick(&[(100, 400, 800), (150, 600, 1200), (300, 1000, 2000)])
                .unwrap_or((150, 600, 1200)),
            no_response: of(&[0, 50, 200]),
            declined: of(&[0, 100]),
            queue: false,
            archive: false,
            join: false,
            data_loss: false,
            revert: false,
            all_ahead_h: rng.pick(&[0, 0, 0, 0, 0, 0, -8, 8]).unwrap_or_default(),
            verbose: false,
        };

        // At most one node may be lost permanently.
        options.data_loss = !options.flip && rng.per_mille(250) && secs >= DATA_LOSS_SECS_MIN;
        // If the clocks were corrected by hours, early joining would end hours later.
        options.queue = options.all_ahead_h == 0 && rng.per_mille(300);
        // Join lists are real files, which are not reverted.
        options.revert =
            !options.flip && !options.data_loss && !options.queue && rng.per_mille(400);

        // An event that is over would be running again after a correction of the clocks.
        options.archive = options.all_ahead_h == 0 && rng.per_mille(450);
        options.join = options.archive && !options.may_lose_a_node() && rng.per_mille(500);
        let (sized, others): (Vec<_>, Vec<_>) =
            Fault::lasting().into_iter().partition(|fault| fault.slowness().is_some());
        for (every, faults) in [(LASTING_EVERY, others), (SLOWDOWN_EVERY, sized)] {
            if seed > FIXED_SEEDS && seed.is_multiple_of(every) {
                return options.with_lasting(faults[(seed / every) as usize % faults.len()]);
            }
        }
        if seed.is_multiple_of(SHARDS_EVERY) { options.with_shards(&rng) } else { options }
    }

    /// Production's timers, a light load, and nothing but this fault that could fail a request.
    pub fn with_lasting(self, fault: Fault) -> Self {
        let tuning = Tuning::default();
        let rng = Rng::new(self.seed, "slowdown");
        let slowdown = fault.slowness().map(|slowness| Slowdown::draw(slowness, &rng));
        Self {
            lasting: Some(fault),
            slowdown,
            layout: Layout::Whole,
            nodes: if fault == Fault::CutHalves { 5 } else { self.nodes.min(5) },
            // Each of three nodes leads an event group and one other.
            event_groups: 3,
            user_groups: 2,
            clients: 1,
            events: 1,
            price: 1500,
            think_ms: 4000,
            loss: 0,
            broken_calls: 0,
            repeat: 0,
            disk_us: self.disk_us.min(3_000),
            clocks: false,
            disks: false,
            flip: false,
            data_loss: false,
            revert: false,
            snapshot_every: tuning.snapshot_every_entries,
            keep_entries: tuning.keep_entries,
            // Large enough for a full batch.
            segment_bytes: 1 << 20,
            timers: (tuning.heartbeat_ms, tuning.election_min_ms, tuning.election_max_ms),
            no_response: 0,
            declined: 0,
            queue: false,
            archive: false,
            join: false,
            all_ahead_h: 0,
            ..self
        }
    }

    /// Half of the runs with shards start with them, and the others grow.
    fn with_shards(self, rng: &Rng) -> Self {
        // Each event has users in the other shard.
        let groups = if rng.per_mille(300) { 2 } else { 1 };
        let sharded = Self { event_groups: groups, user_groups: groups, ..self };
        if !sharded.seed.is_multiple_of(2 * SHARDS_EVERY) {
            return Self { layout: Layout::TwoShards, nodes: 6, ..sharded };
        }

        // A growth waits for a node that is lost for good, and hardly advances if there is a new
        // fault every second.
        let fault_ms = sharded.fault_ms.max(1_500);
        Self {
            layout: Layout::Growing,
            nodes: 3,
            fault_ms,
            flip: false,
            data_loss: false,
            revert: false,
            join: false,
            ..sharded
        }
    }

    /// Whether fans change seats and exchange tickets. They do in about half of the runs.
    pub fn has_series(&self) -> bool {
        self.lasting.is_none() && (self.event_groups > 1 || self.seed.is_multiple_of(4))
    }

    /// Whether the series also has a bundle.
    pub fn has_bundle(&self) -> bool {
        self.seed > FIXED_SEEDS && self.has_series() && self.all_ahead_h == 0
    }

    /// Whether the short faults include hangs, single cut links and outages of the provider.
    pub fn has_partial_faults(&self) -> bool {
        self.seed > FIXED_SEEDS && self.seed.is_multiple_of(3)
    }

    /// Whether the short faults include those that have a size.
    pub fn has_slowdowns(&self) -> bool {
        self.seed > FIXED_SEEDS && self.seed % 4 < 2
    }

    /// Whether a fault can take a node away permanently.
    pub fn may_lose_a_node(&self) -> bool {
        self.flip || self.data_loss || self.revert
    }
}
