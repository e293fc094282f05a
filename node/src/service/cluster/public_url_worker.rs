//! Checks that buyers can reach the shop at `public_url`. Runs on every node, and affects neither
//! its readiness nor its fitness.
//!
//! Some networks cannot call their own public address. So a failure is a problem only if this node
//! has ever reached that URL, which a file in its data directory records.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_tls::certificate::Certificate;
use parking_lot::Mutex;

use crate::alerts::public_url::{Outcome, Visit, Visitor};
use crate::problems::Kind;
use crate::process::blocking::blocking;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::Worker;

const EVERY: Duration = Duration::from_secs(10);
/// The file with the last URL that this node has reached.
const REACHED: &str = "reached-url";

#[derive(Default)]
pub struct State {
    error: Mutex<Option<String>>,
    certificate: Mutex<Option<Certificate>>,
}

impl State {
    /// Why the last fetch has failed, or why this node cannot tell whether the shop works.
    pub fn last_error(&self) -> Option<String> {
        self.error.lock().clone()
    }

    /// The last one that was shown. It stays known when it expires, and connections fail.
    pub fn last_certificate(&self) -> Option<Certificate> {
        self.certificate.lock().clone()
    }
}

pub async fn run(service: Arc<Service>) {
    let config = &service.cluster.config;
    if config.public_url.is_none() {
        return;
    }
    let url = config.public_url_base();
    let state = &service.cluster.public_url;
    let file = config.data_dir.join(REACHED);
    let standby = service.replicas.standby();
    while service.cluster_id().is_none() || standby.is_on() {
        tokio::time::sleep(EVERY).await;
    }

    let (path, own) = (file.clone(), url.clone());
    let read = blocking(move || std::fs::read_to_string(path)).await;
    let mut has_reached = read.is_ok_and(|reached| reached == url);
    let visitor = blocking(move || Visitor::new(&own).map_err(std::io::Error::other)).await;
    loop {
        tokio::time::sleep(EVERY).await;
        let Visit { outcome, certificate } = match &visitor {
            Ok(visitor) => visitor.visit().await,
            Err(error) => Visit { outcome: Outcome::Failed(error.to_string()), certificate: None },
        };
        if certificate.is_some() {
            *state.certificate.lock() = certificate;
        }
        if outcome == Outcome::Reached && !has_reached {
            let (path, own) = (file.clone(), url.clone());
            if let Err(error) = blocking(move || std::fs::write(path, own)).await {
                tracing::warn!(%error, "failed to record that public_url was reached");
            }
            has_reached = true;
        }

        let (error, result) = match outcome {
            Outcome::Reached => (None, Ok(())),
            Outcome::TurnedAway(_) if has_reached => (None, Ok(())),
            Outcome::Failed(why) if has_reached => {
                let failed = Failed::outage(&why).reported_as(Some(Kind::ShopUnreachable));
                (Some(format!("cannot reach {url}: {why}")), Err(failed))
            }
            Outcome::TurnedAway(why) | Outcome::Failed(why) => {
                (Some(format!("has never reached {url}, and reports no outage: {why}")), Ok(()))
            }
        };
        *state.error.lock() = error;
        let _ = service.run_item(Worker::Alerts, &url, std::future::ready(result)).await;
    }
}
