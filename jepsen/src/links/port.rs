//! A node's port to the network. All connections of the node share its bandwidth, first come, first
//! served.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

use super::Shape;

#[derive(Default)]
pub struct Port(Mutex<State>);

#[derive(Default)]
struct State {
    shape: Shape,
    /// When the data that waits to leave the node has passed.
    sends_until: Option<Instant>,
    /// The same for data to the node.
    receives_until: Option<Instant>,
    received_bytes: u64,
}

impl Port {
    pub fn shape(&self) -> Shape {
        self.state().shape
    }

    pub fn reshape(&self, change: impl FnOnce(&mut Shape)) {
        change(&mut self.state().shape);
    }

    pub fn received_bytes(&self) -> u64 {
        self.state().received_bytes
    }

    /// Queues data from the node. Returns when it will have passed.
    pub fn send(&self, bytes: usize) -> Instant {
        let state = &mut *self.state();
        enqueue(&mut state.sends_until, state.shape, bytes)
    }

    /// Queues data to the node. Returns when it will have passed.
    pub fn receive(&self, bytes: usize) -> Instant {
        let state = &mut *self.state();
        state.received_bytes += bytes as u64;
        enqueue(&mut state.receives_until, state.shape, bytes)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn enqueue(busy_until: &mut Option<Instant>, shape: Shape, bytes: usize) -> Instant {
    let now = Instant::now();
    let Some(bits_per_s) = shape.bits_per_s else { return now };
    let takes = Duration::from_nanos(bytes as u64 * 8_000_000_000 / bits_per_s);
    *busy_until.insert(busy_until.unwrap_or(now).max(now) + takes)
}
