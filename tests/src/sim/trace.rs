//! Records everything that happens as a hash, so that equal hashes mean equal runs. Also collects
//! violated invariants.

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::time::Instant;

/// A violated invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub name: &'static str,
    pub detail: String,
    /// The time, in simulated milliseconds since the start.
    pub at_ms: u64,
}

/// The recorder. Clones share its state.
#[derive(Clone)]
pub struct Trace(Arc<Mutex<Inner>>);

struct Inner {
    origin: Instant,
    hash: u64,
    events: u64,
    verbose: bool,
    violations: Vec<Violation>,
    last: Vec<String>,
}

/// The number of lines that are kept for the report of a failure.
const KEPT: usize = 40;

impl Trace {
    /// Starts a trace.
    pub fn new(verbose: bool) -> Self {
        let inner = Inner {
            origin: Instant::now(),
            hash: 0xcbf2_9ce4_8422_2325,
            events: 0,
            verbose,
            violations: Vec::new(),
            last: Vec::new(),
        };
        Self(Arc::new(Mutex::new(inner)))
    }

    /// Simulated microseconds since the start.
    pub fn now_us(&self) -> u64 {
        u64::try_from(self.0.lock().origin.elapsed().as_micros()).unwrap_or(u64::MAX)
    }

    /// Adds an event to the hash.
    pub fn note(&self, numbers: &[u64]) {
        let now = self.now_us();
        let mut inner = self.0.lock();
        inner.events += 1;
        for number in std::iter::once(&now).chain(numbers) {
            inner.hash = (inner.hash ^ number).wrapping_mul(0x0000_0100_0000_01b3).rotate_left(23);
        }
    }

    /// Adds an event to the hash, with a line of text.
    pub fn log(&self, line: impl FnOnce() -> String) {
        let now = self.now_us();
        let line = format!("{:9.3}  {}", now as f64 / 1e6, line());
        self.note(&line.bytes().map(u64::from).collect::<Vec<_>>());
        let mut inner = self.0.lock();
        if inner.verbose {
            println!("{line}");
        }
        if inner.last.len() == KEPT {
            inner.last.remove(0);
        }
        inner.last.push(line);
    }

    /// Records a violated invariant.
    pub fn violation(&self, name: &'static str, detail: String) {
        self.log(|| format!("WRONG {name}: {detail}"));
        let at_ms = self.now_us() / 1000;
        self.0.lock().violations.push(Violation { name, detail, at_ms });
    }

    /// All violations, in order.
    pub fn violations(&self) -> Vec<Violation> {
        self.0.lock().violations.clone()
    }

    /// Whether there is a violation.
    pub fn is_broken(&self) -> bool {
        !self.0.lock().violations.is_empty()
    }

    /// The hash so far, and the number of events in it.
    pub fn hash(&self) -> (u64, u64) {
        let inner = self.0.lock();
        (inner.hash, inner.events)
    }

    /// The last lines of text.
    pub fn last(&self) -> Vec<String> {
        self.0.lock().last.clone()
    }
}
