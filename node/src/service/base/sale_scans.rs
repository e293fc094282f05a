//! Bounds the CPU time of searches, reports and exports, which read a whole sale.

use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context, Failure};

use crate::process::blocking::compute;
use crate::service::Service;

/// Scans that run at a time. More would take the cores from the sale.
pub const SCANS_MAX: usize = 2;

impl Service {
    /// Runs a scan of a sale on a blocking thread, once fewer than [`SCANS_MAX`] others run.
    pub async fn scan_sale<T: Send + 'static>(
        &self,
        cx: Context,
        scan: impl FnOnce() -> T + Send + 'static,
    ) -> BackendResult<T> {
        let waited = tokio::time::timeout_at(
            cx.deadline.into(),
            Arc::clone(&self.base.sale_scans).acquire_owned(),
        )
        .await;
        let permit = waited.ok().and_then(Result::ok).ok_or(Failure::Overloaded(1_000))?;
        compute(move || {
            let _permit = permit;
            scan()
        })
        .await
    }
}
