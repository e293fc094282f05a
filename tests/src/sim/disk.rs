//! Delays the tasks of the log, so that a crash can happen between a request and its completion.
//! While the disk hangs, they do not run at all.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use boxoffice_raft::log::Spawn;
use parking_lot::Mutex;
use tokio::time::{Sleep, sleep};

use super::rng::Rng;

/// How soon a task notices that its disk works again.
const HUNG_POLL: Duration = Duration::from_millis(20);

/// The faults of one disk. The default has none.
#[derive(Clone, Copy, Default)]
pub struct DiskSpeed {
    pub is_hung: bool,
    /// Added to each step of the log.
    pub sync_time: Duration,
}

pub struct SlowLoops {
    /// The source of the delays.
    pub rng: Rng,
    /// The maximum delay, in microseconds.
    pub most_us: u64,
    pub speed: Arc<Mutex<DiskSpeed>>,
}

impl Spawn for SlowLoops {
    fn spawn(
        &self,
        _name: &'static str,
        mut work: Pin<Box<dyn Future<Output = ()> + Send>>,
    ) -> io::Result<()> {
        let rng = self.rng.clone();
        let most_us = self.most_us;
        let speed = Arc::clone(&self.speed);
        let mut pause: Option<Pin<Box<Sleep>>> = None;
        tokio::spawn(std::future::poll_fn(move |cx| {
            let DiskSpeed { is_hung, sync_time } = *speed.lock();
            let most_us = if rng.per_mille(100) { most_us } else { most_us / 10 + 1 };
            let wait = pause.get_or_insert_with(|| {
                Box::pin(sleep(sync_time + Duration::from_micros(rng.range(1, most_us))))
            });
            if wait.as_mut().poll(cx).is_pending() {
                return Poll::Pending;
            }
            if is_hung {
                pause = Some(Box::pin(sleep(HUNG_POLL)));
                cx.waker().wake_by_ref();
                return Poll::Pending;
            }
            pause = None;
            work.as_mut().poll(cx)
        }));
        Ok(())
    }
}
