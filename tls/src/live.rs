//! Values that are loaded from files, and reloaded when the files change.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::watch;

use crate::TlsError;
use crate::files::{Stamp, stamp};

/// Shortest interval between two checks of the files.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

type Make<T> = Box<dyn Fn() -> Result<T, TlsError> + Send + Sync>;

/// A value that is reloaded when its files change.
pub struct Live<T> {
    paths: Vec<PathBuf>,
    make: Make<T>,
    value: watch::Sender<Arc<T>>,
    seen: Mutex<LastCheck>,
}

struct LastCheck {
    stamps: Vec<Option<Stamp>>,
    looked: Instant,
    /// The error of the last attempt, so that it is logged only once.
    complaint: String,
}

impl<T> Live<T> {
    /// Loads the value for the first time.
    ///
    /// # Errors
    /// Those of `make`.
    pub fn open(
        paths: Vec<PathBuf>,
        make: impl Fn() -> Result<T, TlsError> + Send + Sync + 'static,
    ) -> Result<Self, TlsError> {
        // Taken before the files are read, so that a change in between is noticed later.
        let stamps = stamps(&paths);
        let value = watch::Sender::new(Arc::new(make()?));
        let seen =
            Mutex::new(LastCheck { stamps, looked: Instant::now(), complaint: String::new() });
        Ok(Self { paths, make: Box::new(make), value, seen })
    }

    /// The value of the files as they are now, or were a second ago. If changed files are invalid,
    /// the previous value stays in use, and the reason is logged.
    pub fn get(&self) -> Arc<T> {
        self.reload_if_changed();
        self.value.borrow().clone()
    }

    /// Receives each new value.
    pub fn changes(&self) -> watch::Receiver<Arc<T>> {
        self.value.subscribe()
    }

    fn reload_if_changed(&self) {
        // Another thread is checking the files.
        let Some(mut seen) = self.seen.try_lock() else { return };
        if seen.looked.elapsed() < POLL_INTERVAL {
            return;
        }
        seen.looked = Instant::now();
        let stamps = stamps(&self.paths);
        if stamps == seen.stamps {
            return;
        }

        let file = self.paths.first().map(|path| path.display().to_string()).unwrap_or_default();
        match (self.make)() {
            Ok(value) => {
                seen.stamps = stamps;
                seen.complaint.clear();
                self.value.send_replace(Arc::new(value));
                tracing::info!(file, "certificates reloaded");
            }
            // The next check tries again, because the files may be replaced one after the other.
            Err(error) => {
                let complaint = error.to_string();
                if complaint != seen.complaint {
                    tracing::warn!(
                        file,
                        %error,
                        "changed certificates are invalid, keeping the previous ones"
                    );
                    seen.complaint = complaint;
                }
            }
        }
    }
}

fn stamps(paths: &[PathBuf]) -> Vec<Option<Stamp>> {
    paths.iter().map(|path| stamp(path)).collect()
}
