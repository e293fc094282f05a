//! The preallocator does the work that the writer must not wait for: it creates spare segments of
//! zeros, recycles old ones, and checks the free space.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use super::segments::{PIECE, PendingSegment};
use super::shared::{LoopGuard, Shared};
use super::stats::add;
use super::types::LogError;

/// Number of spare segments that are kept ready.
const SPARES: u64 = 1;

/// The second loop of the log.
pub(super) struct Preallocator {
    shared: Arc<Shared>,
    making: Option<PendingSegment>,
    _running: LoopGuard,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// Continue after this pause.
    After(Duration),
    /// Nothing to do except for the periodic check of the free space.
    Wait,
    /// The log is closed.
    Stop,
}

impl Preallocator {
    pub fn new(shared: Arc<Shared>) -> Self {
        let running = shared.loop_guard();
        Self { shared, making: None, _running: running }
    }

    /// Runs until the log is closed.
    pub async fn run(mut self) {
        loop {
            let pause = match self.step() {
                Next::After(pause) => pause,
                Next::Wait => self.shared.options.space_check,
                Next::Stop => break,
            };
            let _woken = tokio::time::timeout(pause, self.shared.preallocate.notified()).await;
        }
    }

    /// Does one small step of the work.
    pub fn step(&mut self) -> Next {
        if self.shared.close_reason().is_some() {
            self.making = None;
            return Next::Stop;
        }
        match self.work() {
            Ok(next) => next,
            Err(error) => {
                self.making = None;
                if error.is_full() {
                    self.shared.set_full(true);
                } else {
                    tracing::warn!(
                        %error,
                        cause = ?std::error::Error::source(&error),
                        "failed to prepare a log segment, retrying"
                    );
                }
                Next::Wait
            }
        }
    }

    fn work(&mut self) -> Result<Next, LogError> {
        let options = &self.shared.options;
        let segments = &self.shared.segments;
        if segments.remove_condemned_spare()? || segments.recycle(options.segment_bytes)? {
            self.shared.work.notify_one();
            return Ok(Next::After(Duration::ZERO));
        }

        let free = self
            .shared
            .disk
            .free_bytes(&options.dir)
            .map_err(|error| LogError::io("measure", &options.dir, error))?;
        self.shared.stats.free_bytes.store(free, Relaxed);
        self.shared.set_full(free < options.free_bytes_min);
        let Some(mut making) = self.making.take() else {
            let spares = self.shared.segments.totals().spares;
            if spares < SPARES
                && free >= options.free_bytes_min.saturating_add(options.segment_bytes)
            {
                self.making = Some(self.shared.segments.make(options.segment_bytes)?);
                return Ok(Next::After(Duration::ZERO));
            }
            return Ok(Next::Wait);
        };
        let before = making.written();
        let complete = making.step()?;
        add(&self.shared.stats.zero_bytes, making.written() - before);
        if complete {
            self.shared.segments.add_spare(making)?;
            self.shared.work.notify_one();
        } else {
            self.making = Some(making);
        }

        let nanos =
            (PIECE as u64 * 1_000_000_000).checked_div(options.zero_rate).unwrap_or(1_000_000_000);
        Ok(Next::After(Duration::from_nanos(nanos)))
    }
}
