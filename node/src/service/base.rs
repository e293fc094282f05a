//! The lowest layer: groups, clocks, reads, writes, queries and checks of access. It uses no area.

pub mod access;
pub mod ask;
pub mod clocks;
pub mod context;
pub mod duties;
pub mod groups;
pub mod input;
pub mod items;
pub mod joined_guests;
pub mod levels;
pub mod links;
pub mod pages;
pub mod past_failures;
pub mod queries;
pub mod reads;
pub mod recovery;
pub mod replies;
pub mod retention;
pub mod sale_scans;
pub mod users;
pub mod wire;
pub mod workers;
pub mod writes;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64};

use parking_lot::Mutex;
use tokio::sync::Semaphore;

pub struct State {
    /// See [`Service::misrouted_count`](super::Service::misrouted_count).
    misrouted: AtomicU64,
    /// Whether this node may sell. After its recovery, a cluster stays open.
    is_open: AtomicBool,
    retention: Mutex<retention::RetentionClock>,
    retention_file: PathBuf,
    past_failures: past_failures::PastFailures,
    /// Permits for scans of whole sales.
    sale_scans: Arc<Semaphore>,
}

impl State {
    pub fn new(data_dir: &Path) -> Self {
        let (misrouted, is_open, retention, past_failures) = Default::default();
        let retention_file = data_dir.join("retention-clock");
        let sale_scans = Arc::new(Semaphore::new(sale_scans::SCANS_MAX));
        Self { misrouted, is_open, retention, retention_file, past_failures, sale_scans }
    }
}
