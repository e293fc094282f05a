//! Purchases under faults: buyers hold seats, pay, return from their bank or do not, try another card and request refunds, while the
//! provider injects faults, and nodes and the provider are killed. Afterwards everything must settle by itself, the orders must match
//! the provider's ledger to the cent, and no seat may have been pinned for longer than the reconciler allows.
//!
//! ```text
//! state    the progress of a campaign, in a folder, so that it can be continued
//! buyers   the behaviour of buyers
//! faults   kills of nodes and of the provider
//! books    the comparison of orders with the provider's ledger
//! pins     how long seats were pinned
//! ```

mod books;
mod buyers;
mod faults;
mod pins;
mod state;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::{Duration, Instant};

use boxoffice_ledger::command::Role;
use serde_json::{Value, json};

use crate::check;
use crate::cluster::Cluster;
use crate::shop::{self, Terms};

pub use books::Money;
pub use pins::Pins;
pub use state::State;

/// The price of a ticket, in cents.
const PRICE: u64 = 1_700;

/// Seats per event.
const SEATS: u32 = 2_000;

/// The minimum number of events per round, so that every group has some.
const EVENTS_MIN: u64 = 4;

/// The TTL of holds, in seconds: the shortest that is allowed.
const HOLD_S: u64 = 120;

/// How long buyers may take at their bank, in seconds, in the configuration of the campaign's clusters.
pub const BANK_TIME_S: u64 = 60;

/// The parameters of a campaign.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The number of purchases.
    pub purchases: u64,
    /// The number of purchases per round. An interrupted round starts again.
    pub round: u64,
    /// The number of concurrent buyers.
    pub buyers: u64,
    /// The rate of each fault of the provider.
    pub fault: f64,
    /// The approximate interval between kills; `None` = none.
    pub kill_every: Option<Duration>,
    /// The seed of all random choices.
    pub seed: u64,
    /// The timeout until everything is settled.
    pub settle: Duration,
    /// Whether some buyers never return from their bank. Settling then takes at least [`BANK_TIME_S`].
    pub abandon: bool,
    /// The longest time that a seat may be pinned, without the buyer's time at the bank.
    pub pin_max: Duration,
}

/// The result of a campaign.
#[derive(Clone, Debug)]
pub struct Report {
    /// Orders and amounts, compared with the provider's ledger.
    pub money: Money,
    pub pins: Pins,
    /// The progress: rounds, events, kills.
    pub state: State,
    /// The time until no seat was pinned and no money was owed, in milliseconds.
    pub settled_ms: u64,
    /// The number of groups whose replicas are equal at the same index.
    pub groups: usize,
    /// All failed checks.
    pub violations: Vec<String>,
}

impl Report {
    /// Amounts are in cents, times in milliseconds.
    pub fn json(&self) -> Value {
        json!({
            "object": "purchases_verdict", "orders": self.money.json(), "pinned_ms": self.pins.json(), "rounds": self.state.rounds,
            "kills": self.state.kills, "buying_ms": self.state.buying_ms, "settled_ms": self.settled_ms, "groups_equal": self.groups,
            "violations": self.violations, "clean": self.violations.is_empty(),
        })
    }
}

/// A random generator that gives the same numbers on every machine.
struct Dice(u64);

impl Dice {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % limit
    }
}

/// The state of a round that its buyers and the thread that kills share.
struct Round {
    cluster: Arc<Cluster>,
    plan: Plan,
    events: Vec<String>,
    journal: state::Journal,
    begun: AtomicU64,
    is_over: AtomicBool,
    kills: AtomicU64,
}

/// Runs or continues a campaign, waits until everything is settled, and compares orders with the provider's ledger. The cluster must accept
/// payments.
///
/// # Errors
/// When the cluster cannot be operated until the end. Failed checks are part of the report.
pub async fn run(cluster: &Arc<Cluster>, plan: &Plan, mut state: State) -> anyhow::Result<Report> {
    let coordinator = cluster.client(1, Role::Coordinator);
    for number in state.rounds..plan.purchases.div_ceil(plan.round) {
        let since = Instant::now();
        let size = plan.round.min(plan.purchases - number * plan.round);
        let more = json!({"refunds": {"who": "buyer", "keep_bps": 700}});
        let terms = Terms { hold_ttl_s: HOLD_S, more, ..Terms::free(SEATS).priced(PRICE) };
        let mut events = Vec::new();
        for _ in 0..EVENTS_MIN.max((3 * size).div_ceil(u64::from(SEATS))) {
            events.push(shop::put_on_sale(&coordinator, &terms).await);
        }
        state.events.extend(events.iter().cloned());
        state.save()?;
        cluster.provider().set_faults(&faults(plan, number)).await;
        let round = Round {
            cluster: Arc::clone(cluster),
            plan: Plan { purchases: size, seed: plan.seed.wrapping_add(number), ..plan.clone() },
            events,
            journal: state.journal()?,
            begun: AtomicU64::new(0),
            is_over: AtomicBool::new(false),
            kills: AtomicU64::new(0),
        };
        state.kills += Arc::new(round).buy_all().await?;
        state.rounds += 1;
        state.buying_ms += u64::try_from(since.elapsed().as_millis())?;
        state.save()?;
        eprintln!("round {} of {size} purchases took {:.1} s", number + 1, since.elapsed().as_secs_f64());
    }
    judge(cluster, plan, state).await
}

async fn judge(cluster: &Arc<Cluster>, plan: &Plan, state: State) -> anyhow::Result<Report> {
    cluster.provider().set_faults(&json!({})).await;
    let since = Instant::now();
    let (orders, mut violations) = books::settle(cluster, plan, state.tried()?).await?;
    let settled_ms = u64::try_from(since.elapsed().as_millis())?;
    let lines = cluster.provider().ledger().await;
    let money = books::compare(cluster, &state.events, &orders, &lines, &mut violations).await;
    let bank_max = plan.pin_max + Duration::from_secs(BANK_TIME_S);
    let pins = Pins::measure(&orders, &lines, plan.pin_max, bank_max, &mut violations);
    let groups = match check::replicas_agree(cluster).await {
        Ok(agreements) => agreements.len(),
        Err(complaints) => {
            violations.extend(complaints);
            0
        }
    };
    Ok(Report { money, pins, state, settled_ms, groups, violations })
}

fn faults(plan: &Plan, round: u64) -> Value {
    let rate = plan.fault;
    json!({
        "seed": plan.seed.wrapping_add(round), "lost_answer": rate, "lost_request": rate, "down": rate, "slow": rate, "slow_ms": 3000,
        "decline": rate, "processing": rate, "capture_fails": rate, "dispute": rate, "refund_pending": rate, "duplicate_webhook": rate,
        "late_webhook": rate, "out_of_order_webhook": rate, "lost_webhook": rate,
    })
}
