//! Standard error of a server. Lines wait in a bounded queue, and a thread of their own writes
//! them. So a pipe that is full or closed stops nothing but that thread. Lines that do not fit or
//! cannot be written are dropped and counted.

use std::collections::VecDeque;
use std::io::{self, Write};
use std::sync::LazyLock;
use std::time::Duration;

use parking_lot::{Condvar, Mutex};

/// Bytes that may wait: some thousand lines.
const WAITING_BYTES_MAX: usize = 1 << 20;
/// How long the end of the process waits for its last lines.
const FLUSH_MAX: Duration = Duration::from_secs(1);

static QUEUE: LazyLock<Queue> = LazyLock::new(|| {
    // Without the thread, the queue fills up, and lines are counted as dropped.
    let _ =
        std::thread::Builder::new().name("stderr".into()).spawn(|| QUEUE.write_to(io::stderr()));
    Queue::default()
});

/// Prints a line. Unlike `eprintln!`, this neither waits nor panics.
pub fn print(line: &str) {
    QUEUE.push(format!("{line}\n").into_bytes());
}

/// Waits until all lines are written, for a second at most. Call it before the process ends.
pub fn flush() {
    QUEUE.changed.wait_while_for(&mut QUEUE.state.lock(), |state| state.bytes > 0, FLUSH_MAX);
}

/// The number of lines that were dropped since the start.
pub(crate) fn dropped() -> u64 {
    QUEUE.state.lock().dropped
}

/// A writer into the queue. Each write must be one whole line.
pub(crate) struct Lines;

impl Write for Lines {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        QUEUE.push(line.to_vec());
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[derive(Default)]
struct Queue {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    lines: VecDeque<Vec<u8>>,
    /// The size of the waiting lines, and of the one that is being written.
    bytes: usize,
    dropped: u64,
}

impl Queue {
    fn push(&self, line: Vec<u8>) {
        let mut state = self.state.lock();
        if state.bytes + line.len() > WAITING_BYTES_MAX {
            state.dropped += 1;
            return;
        }
        state.bytes += line.len();
        state.lines.push_back(line);
        self.changed.notify_all();
    }

    /// Writes lines for as long as the process runs. After a gap, it logs how many are missing.
    fn write_to(&self, mut output: impl Write) {
        let mut reported = 0;
        loop {
            let line = self.wait_for_line();
            let is_written = output.write_all(&line).is_ok();
            let mut state = self.state.lock();
            state.bytes -= line.len();
            state.dropped += u64::from(!is_written);
            let dropped = state.dropped;
            let is_empty = state.bytes == 0;
            drop(state);
            self.changed.notify_all();
            if is_written && is_empty && dropped > reported {
                tracing::warn!(
                    count = dropped - reported,
                    "log lines dropped, standard error was not writable"
                );
                reported = dropped;
            }
        }
    }

    fn wait_for_line(&self) -> Vec<u8> {
        let mut state = self.state.lock();
        self.changed.wait_while(&mut state, |state| state.lines.is_empty());
        state.lines.pop_front().unwrap_or_default()
    }
}
