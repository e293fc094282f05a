//! Workloads: the operations of the clients, and the final reads.

pub mod bundle;
pub mod buyer;
pub mod exchange;
pub mod frames;
pub mod live;
pub mod liveness;
pub mod membership;
pub mod purchase;
pub mod queue;
pub mod sale;
pub mod search;
pub mod seat;
pub mod setup;
pub mod ticket;

use std::sync::Arc;
use std::time::Duration;

use clap::ValueEnum;
use futures::future::BoxFuture;
use serde_json::Value;

use crate::check::{self, Counts, Verdict};
use crate::client::Reply;
use crate::history::{Record, operations};
use crate::run::Plan;
use buyer::{Shared, Write};
use seat::{Behaviour, HOLD_TTL_NS, Hall};

/// Seats per event, few enough for conflicts.
const HOT_SEATS: u64 = 8;

/// The operations of the clients, and the checks of their results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Workload {
    /// Hold, confirm, release and cancel a few seats. Each seat must be linearizable.
    Seat,
    /// Like `seat`, with every write sent several times to different nodes. It must have one effect
    /// and one result.
    Idempotency,
    /// Purchases with payments, and refunds. Money, tickets and seats must match.
    Sale,
    /// Exchange tickets between groups, while they are transferred and dates are cancelled. No
    /// ticket is refunded twice, or refunded and still valid.
    Exchange,
    /// Buy, move and refund bundles and single seats, while loans shrink and dates are cancelled.
    /// No seat has two tickets, and each bundle has one for each date that is not returned.
    Bundle,
    /// Buy, transfer and scan tickets. Each ticket has one owner and admits once, and old codes
    /// stop working.
    Ticket,
    /// Create and change events during searches. Drafts are never shown, and in the end every node
    /// finds all events.
    Search,
    /// Watch seat maps over WebSockets and streams, on changing nodes. They have no gaps, never go
    /// back and match the ledger.
    Live,
    /// Join queues, come back, enter and book. Everyone keeps their place, the draw can be
    /// recomputed, and nobody enters too early.
    Queue,
    /// Like `seat`, for faults that add and remove nodes. In the end, the registry and the voters
    /// are correct.
    Membership,
    /// Write to every group, buy as new guests and watch a queue, at every node, during a fault of
    /// 40 seconds. After 20 seconds, all of that must work.
    Liveness,
}

/// Converts a definite response into the result for the history, or into the reason of the failure
/// and its details.
pub type ValueOf = fn(&Write, &Reply) -> Result<Value, (String, Value)>;

/// A workload after its setup.
pub trait Work: Send + Sync {
    /// The event whose group's leader is the victim of faults that affect "the leader".
    fn event(&self) -> &str;

    /// Runs one client until it is stopped.
    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()>;

    /// The events that are over, for the faults of the archive.
    fn past_events(&self) -> Vec<String> {
        Vec::new()
    }

    /// Converts responses that arrive at the end of the run.
    fn value(&self) -> ValueOf {
        seat::value
    }

    /// Counts that the history has only after the final reads, as they are now. None may fall.
    fn preview<'a>(&'a self, _shared: &'a Shared) -> BoxFuture<'a, anyhow::Result<Counts>> {
        Box::pin(async { Ok(Counts::new()) })
    }

    /// Records the final state, after all faults are over. Returns the findings of checks that need
    /// the running cluster.
    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>>;
}

impl Workload {
    /// Its name, as on the command line.
    pub fn name(self) -> String {
        self.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
    }

    /// The default of expected operations per second.
    pub fn rate(self) -> f64 {
        match self {
            Self::Seat | Self::Membership => 60.0,
            Self::Idempotency | Self::Ticket | Self::Search | Self::Live | Self::Queue => 40.0,
            // A purchase waits for the provider.
            Self::Sale | Self::Exchange | Self::Bundle => 20.0,
            Self::Liveness => 8.0,
        }
    }

    /// The default duration of a fault.
    pub fn fault_lasts(self) -> Duration {
        if self == Self::Liveness { check::liveness::FAULT_LASTS } else { Duration::from_secs(4) }
    }

    /// The time between the start of the clients and the first fault.
    pub fn warm_up(self) -> Duration {
        // Purchases need times to compare with.
        Duration::from_secs(if self == Self::Liveness { 10 } else { 3 })
    }

    /// Whether some of its operations come only after many others. Its faults then go on until the
    /// goal is reached, or a slow machine would run the later stages without any.
    pub fn has_stages(self) -> bool {
        self == Self::Bundle
    }

    /// How often every write is sent.
    pub fn copies(self) -> u64 {
        if matches!(self, Self::Idempotency | Self::Queue) { 3 } else { 1 }
    }

    /// Prepares the workload.
    pub async fn open(self, plan: &Plan, shared: &Arc<Shared>) -> anyhow::Result<Arc<dyn Work>> {
        let people = plan.clients.min(8);
        Ok(match self {
            Self::Seat | Self::Idempotency => {
                Arc::new(Hall::open(shared, HOT_SEATS, people, plan.time).await?)
            }
            Self::Sale => Arc::new(sale::Shop::open(shared, plan).await?),
            Self::Exchange => Arc::new(exchange::Series::open(shared, plan).await?),
            Self::Bundle => Arc::new(bundle::Seasons::open(shared, plan).await?),
            Self::Ticket => Arc::new(ticket::Tickets::open(shared, plan).await?),
            Self::Search => Arc::new(search::Catalog::open(shared).await?),
            Self::Live => Arc::new(live::Maps::open(shared, plan).await?),
            Self::Liveness => Arc::new(liveness::Traffic::open(shared).await?),
            Self::Queue => Arc::new(queue::Queues::open(shared, plan).await?),
            Self::Membership => Arc::new(membership::Members {
                hall: Arc::new(Hall::open(shared, HOT_SEATS, people, plan.time).await?),
            }),
        })
    }

    /// Checks a history of this workload. Live and stored runs get their whole verdict from here.
    pub fn check_history(self, records: &[Record]) -> Verdict {
        let ops = operations(records);
        let mut verdict = match self {
            Self::Seat | Self::Idempotency | Self::Queue | Self::Membership => {
                check::seats(records, HOLD_TTL_NS)
            }
            Self::Exchange
            | Self::Bundle
            | Self::Sale
            | Self::Ticket
            | Self::Search
            | Self::Live
            | Self::Liveness => check::responses::check(&ops),
        };
        verdict.add(match self {
            Self::Seat | Self::Idempotency | Self::Membership => Verdict::default(),
            Self::Sale => check::sale::check(&ops),
            Self::Exchange => check::books(&ops, check::exchanges::check),
            Self::Bundle => check::books(&ops, check::bundles::check),
            Self::Ticket => check::tickets::check(&ops),
            Self::Search => check::catalog::check(&ops),
            Self::Live => check::live::check(records),
            Self::Liveness => check::liveness::check(records, &ops),
            Self::Queue => check::queue::check(
                &ops,
                records.iter().any(|record| record.f == "start wrong-clocks"),
            ),
        });

        // Other workloads read the registry only after the fault `grow`.
        if self == Self::Membership || ops.iter().any(|op| op.f == "members") {
            verdict.add(check::members::check(&ops));
        }
        verdict.add(check::read_availability::check(&ops));
        verdict.add(check::run::check(records));
        verdict
    }
}
