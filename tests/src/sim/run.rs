//! A single run: first with faults, then without any. In the end, all invariants are checked.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use boxoffice_node::testing::sim::Idle;
use tokio::sync::mpsc::unbounded_channel;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::client::Client;
use super::fault::Fault;
use super::history::History;
use super::nemesis::Nemesis;
use super::options::{Layout, Options};
use super::queue::Queue;
use super::scenario::growth::Growth;
use super::scenario::past::Past;
use super::scenario::{late_copy, lost_confirmation};
use super::series::{Series, Successes};
use super::trace::{Trace, Violation};
use super::watch::Watch;
use super::world::World;
use super::{stage, verdict};

/// The result of a run.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    pub violations: Vec<Violation>,
    /// A hash of all events.
    pub hash: u64,
    /// The number of events.
    pub events: u64,
    /// The number of acknowledged writes.
    pub acknowledged: u64,
    pub successes: Successes,
    /// The number of faults.
    pub faults: u64,
    /// Simulated milliseconds.
    pub simulated_ms: u64,
    /// The last lines of the trace, if the run failed.
    pub last: Vec<String>,
}

/// Runs a seed. Needs a single-threaded runtime with a paused clock.
///
/// # Errors
/// When the cluster cannot be created.
pub async fn run(options: Options, idle: Arc<Idle>, dir: &Path) -> anyhow::Result<Outcome> {
    let trace = Trace::new(options.verbose);
    trace.log(|| format!("{options:?}"));
    let (failed, failures) = unbounded_channel();
    let world = Arc::new(World::new(options, trace.clone(), idle, dir, failed)?);
    let history = Arc::new(History::new(trace.clone()));
    for node in 1..=world.options.nodes {
        world.start(node).await?;
    }

    let mut watching = JoinSet::new();
    watching.spawn(Watch::default().run(Arc::clone(&world)));
    let mut nemesis = Nemesis::new(Arc::clone(&world), failures);
    play(&world, &history, &mut nemesis).await;
    let (hash, events) = trace.hash();
    let successes = *history.successes.lock();
    Ok(Outcome {
        violations: trace.violations(),
        hash,
        events,
        acknowledged: history.count(),
        successes,
        faults: nemesis.count(),
        simulated_ms: trace.now_us() / 1000,
        last: if trace.is_broken() { trace.last() } else { Vec::new() },
    })
}

async fn play(world: &Arc<World>, history: &Arc<History>, nemesis: &mut Nemesis) {
    let stop = Arc::new(AtomicBool::new(false));
    let setting = async {
        world.bootstrap().await;
        stage::wait_for_features(world).await;
        let events = stage::set(world, "stage").await;
        let past = if world.options.archive {
            Some(Arc::new(Past::open(world, history).await))
        } else {
            None
        };
        let series =
            if world.options.has_series() { Some(Series::open(world).await) } else { None };
        if let Some(series) = &series {
            series.start(&stop).await;
        }
        (
            events,
            past,
            series,
            if world.options.queue { Queue::open(world).await.map(Arc::new) } else { None },
        )
    };
    let Ok((mut events, past, series, queue)) =
        tokio::time::timeout(Duration::from_secs(120), setting).await
    else {
        return world.trace.violation("stuck", "no event is on sale".to_owned());
    };
    events.extend(queue.iter().map(|queue| queue.event));
    let mut clients = JoinSet::new();
    for number in 0..world.options.clients {
        let client = Client::new(
            Arc::clone(world),
            Arc::clone(history),
            events.clone(),
            queue.clone(),
            number,
            Arc::clone(&stop),
        );
        clients.spawn(client.run());
    }
    if let Some(past) = &past {
        events.push(past.event);
        clients.spawn(Arc::clone(past).act_as_operator(Arc::clone(&stop)));
        clients.spawn(Arc::clone(past).act_as_staff(Arc::clone(&stop)));
    }
    events.extend(series.iter().flat_map(|series| series.events()));
    nemesis.past.clone_from(&past);
    world.provider.set_faults(world.options.no_response, world.options.declined);
    nemesis.growth =
        (world.options.layout == Layout::Growing).then(|| Growth::start(Arc::clone(world)));
    match (world.options.lasting, world.options.slowdown) {
        (Some(Fault::SlowReturn), Some(bandwidth)) => nemesis.return_slowly(bandwidth).await,
        (Some(fault), _) => events.extend(nemesis.keep_fault(fault, history).await),
        (None, _) => {
            nemesis.inject_faults(Instant::now() + Duration::from_secs(world.options.secs)).await;
        }
    }
    if world.trace.is_broken() {
        return;
    }
    world.trace.log(|| "no more faults".to_owned());
    let away = nemesis.end().await;
    let growth = nemesis.growth.take();
    let ending = async {
        if let Some(growth) = growth {
            growth.finish().await;
        }
        if world.trace.is_broken() {
            return;
        }
        // Clients continue for a while without faults.
        sleep(Duration::from_secs(6)).await;
        stop.store(true, Ordering::Relaxed);
        while clients.join_next().await.is_some() {}
        verdict::check(
            world,
            history,
            &events,
            queue.as_deref(),
            past.as_deref(),
            series.as_deref(),
            &away,
        )
        .await;
        if away.is_empty() && !world.trace.is_broken() {
            lost_confirmation::run(world).await;
            late_copy::run(world).await;
        }
    };
    tokio::select! {
        biased;
        () = ending => {}
        () = nemesis.restart_failed_nodes() => {}
    }
}
