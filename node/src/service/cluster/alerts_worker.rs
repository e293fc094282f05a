//! Tells the operator of problems: by e-mail, and by no longer calling a monitor. Runs on every
//! node, and needs no quorum.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::ProblemView;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Unconfirmed;
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::alerts;
use crate::alerts::mailed::{Alert, Mailed};
use crate::mail::{Email, SendError, unconfirmed};
use crate::new_id;
use crate::problems::Kind;
use crate::process::blocking::blocking;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::Worker;

const EVERY: Duration = Duration::from_secs(1);
const PING_EVERY: Millis = Millis::from_mins(5);

pub struct State {
    email: Option<String>,
    ping_url: Option<String>,
    /// The file of [`Mailed`].
    file: PathBuf,
}

impl State {
    pub fn new(config: &Config) -> Self {
        let node = config.node.0.to_string();
        Self {
            email: config.alerts_email().map(str::to_owned),
            ping_url: config.alerts.ping_url.as_ref().map(|url| url.replace("{node}", &node)),
            file: config.data_dir.join("alerts"),
        }
    }
}

/// Keeps the list of problems up to date, also while an alert waits for a slow mail server.
pub async fn watch(service: Arc<Service>) {
    let standby = service.replicas.standby();
    loop {
        tokio::time::sleep(EVERY).await;
        service.watch_outcomes().await;
        if service.cluster_id().is_some() && !standby.is_on() {
            service.watch_conditions(service.ready()).await;
        }
    }
}

/// The last alert, while the mail server has not confirmed it. The next alert takes its place.
type Pending = Option<(Email, Unconfirmed)>;

pub async fn run(service: Arc<Service>) {
    let mut pending: Pending = None;
    // All tries of one alert share it.
    let mut id = new_id::entropy();
    let file = service.cluster.alerts.file.clone();
    let now = service.clock();
    let mut mailed = blocking(move || Ok(Mailed::read(file, now))).await.unwrap_or_default();
    let standby = service.replicas.standby();
    loop {
        tokio::time::sleep(EVERY).await;
        if service.cluster_id().is_none() || standby.is_on() {
            continue;
        }
        let is_ready = service.ready().is_ok();
        let now = service.clock();
        let problems = service.problem_views();
        let Some(alert) = mailed.observe(&problems, is_ready, now) else {
            retry(&service, &mut pending).await;
            continue;
        };
        if tell(&service, &alert, &problems, id, &mut pending).await {
            id = new_id::entropy();
            mailed.record(&alert, now);
            let copy = mailed.clone();
            if let Err(error) = blocking(move || copy.write()).await {
                tracing::warn!(%error, "failed to record an alert, a restart repeats it");
            }
        }
    }
}

/// Calls the monitor while all is well, also while an alert waits for a slow mail server.
pub async fn ping(service: Arc<Service>) {
    let standby = service.replicas.standby();
    let mut pinged_at = Timestamp(0);
    loop {
        tokio::time::sleep(EVERY).await;
        let now = service.clock();
        let stops_ping = |one: &ProblemView| Kind::named(&one.kind).is_none_or(Kind::stops_ping);
        let is_well = || {
            service.cluster_id().is_some()
                && !standby.is_on()
                && service.ready().is_ok()
                && service.has_watched_outcomes()
                && !service.problem_views().iter().any(stops_ping)
        };
        let is_due = now < pinged_at || now >= pinged_at.plus(PING_EVERY);
        if let Some(url) = service.cluster.alerts.ping_url.as_ref().filter(|_| is_due && is_well())
        {
            // The monitor reports missing calls, so their failure is no problem of its own.
            let work = async {
                alerts::ping(url).await.map_err(|error| Failed::fault(error).reported_as(None))
            };
            if service.run_item(Worker::Alerts, "the ping", work).await.is_ok() {
                pinged_at = now;
            }
        }
    }
}

/// Mails and logs an alert. Returns whether that is done.
async fn tell(
    service: &Service,
    alert: &Alert,
    current: &[ProblemView],
    id: u128,
    pending: &mut Pending,
) -> bool {
    let work = async {
        if let Some(to) = service.cluster.alerts.email.clone() {
            let place = format!("{} of {}", service.node, service.cluster_name.0);
            let email = Email { id, is_urgent: true, ..alerts::email(to, &place, alert, current) };
            *pending = send(service, email, None).await?;
        }
        match alert {
            Alert::Problems(due) => {
                for ProblemView { kind, cause, remedy, .. } in due {
                    tracing::error!(kind, cause, remedy, "a problem needs an operator");
                }
            }
            Alert::Over(kinds) => tracing::info!(?kinds, "problems are over"),
        }
        Ok(())
    };
    service.run_item(Worker::Alerts, "the e-mail", work).await.is_ok()
}

async fn retry(service: &Service, pending: &mut Pending) {
    let due = pending.as_ref().filter(|(_, tries)| unconfirmed::is_due(*tries, service.clock()));
    let Some((email, tries)) = due.cloned() else { return };
    let work = send(service, email, Some(tries));
    if let Ok(next) = service.run_item(Worker::Alerts, "the e-mail", work).await {
        *pending = next;
    }
}

/// `before` has the e-mail's earlier tries with an unknown outcome.
async fn send(
    service: &Service,
    email: Email,
    before: Option<Unconfirmed>,
) -> Result<Pending, Failed> {
    let failed = match service.send_email(email.clone()).await {
        Ok(()) => return Ok(None),
        Err(SendError::Unconfirmed(_)) => {
            return Ok(unconfirmed::count(before, service.clock()).map(|tries| (email, tries)));
        }
        // An outage is retried soon, because another node may send it by then.
        Err(error @ SendError::Unavailable(_)) => Failed::outage(error),
        Err(error) => Failed::fault(error),
    };
    Err(failed.reported_as(None))
}
