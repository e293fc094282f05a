//! A restored cluster may be a rehearsal beside the real one, with the same settings. So it is on
//! standby until an operator activates it.
//!
//! Each place where an effect leaves the cluster checks this:
//!
//! | effect | place |
//! |---|---|
//! | money | `Wire::post` in `payments/stripe/wire.rs` |
//! | e-mails | `State::check_active` in `service/mail.rs` |
//! | alerts | `run` and `ping` in `service/cluster/alerts_worker.rs` |
//! | webhooks | `call_webhook` in `service/changes/webhooks.rs` |
//! | the bucket of images | `Store::write` in `media/store.rs` |
//! | backups | `run` in `service/backup/jobs_worker.rs` |
//! | tests of the mail server and of backups | `watch_duty` in `service/base/duties.rs` |

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// Tells whether the cluster is on standby. The default never is.
#[derive(Clone, Default)]
pub struct Standby(Option<Arc<dyn Fn() -> bool + Send + Sync>>);

impl Standby {
    /// `is_active` is not called again once it has returned true: no cluster goes back on standby.
    pub fn until(is_active: impl Fn() -> bool + Send + Sync + 'static) -> Self {
        let was_active = AtomicBool::new(false);
        Self(Some(Arc::new(move || {
            if !was_active.load(Relaxed) && is_active() {
                was_active.store(true, Relaxed);
            }
            !was_active.load(Relaxed)
        })))
    }

    pub fn is_on(&self) -> bool {
        self.0.as_ref().is_some_and(|is_on| is_on())
    }
}
