//! The metrics of what the cluster delivers to people outside: e-mails, and the calls of
//! organisers' webhooks. Except for requested links and the tries, they come from the ledgers. So
//! a restart does not reset an age.

use std::sync::Arc;

use boxoffice_api::backend::{Metric, Sample};
use boxoffice_ledger::accounts::Mail;
use boxoffice_ledger::model::webhooks::Webhook;
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;
use crate::service::base::workers::leads;
use crate::service::changes::webhooks::allows_calls;

/// The e-mails in a queue.
#[derive(Default)]
struct Unsent {
    count: usize,
    /// The age of the oldest one, in seconds; 0 if there is none.
    age_s: f64,
}

impl Unsent {
    fn add(&mut self, count: usize, age_us: u64) {
        self.count += count;
        self.age_s = self.age_s.max(age_us as f64 / 1e6);
    }
}

impl Service {
    pub fn of_deliveries(&self) -> Vec<Metric> {
        let queues = Mail::ALL.map(|mail| (mail.into_str(), self.unsent(mail)));
        let by_queue = |value: fn(&Unsent) -> f64| {
            queues.iter().map(|(name, unsent)| labelled("queue", name, value(unsent))).collect()
        };
        let tries =
            self.mail.stats.tries().map(|(result, count)| labelled("result", result, count));
        let mut all = vec![
            Metric::gauges(
                "emails_unsent",
                "E-mails that wait to be sent",
                by_queue(|unsent| unsent.count as f64),
            ),
            Metric::gauges(
                "email_unsent_age_seconds",
                "Age of the oldest unsent e-mail of this node, unless only its recipient is \
                 refused; 0 if there is none",
                by_queue(|unsent| unsent.age_s),
            ),
            Metric::counters(
                "email_attempts",
                "Tries of this node to send an e-mail; those that failed are repeated",
                tries.into(),
            ),
        ];
        all.extend(self.of_webhooks());
        all
    }

    fn unsent(&self, mail: Mail) -> Unsent {
        let mut unsent = Unsent::default();
        if mail == Mail::Urgent {
            self.links
                .requests
                .lock()
                .ages_ms()
                .for_each(|(_, age_ms)| unsent.add(1, age_ms * 1000));
        }
        for (group, replica) in &self.replicas.users {
            let now = self.steady(*group);
            let accounts = replica.read();
            let mut waiting = accounts.notices().waiting(mail);
            let count = waiting.len();
            // Only the leader knows which recipients are refused.
            let bouncing = self.mail.bouncing.lock();
            let oldest = waiting.find(|queued| !bouncing.contains(&(*group, queued.number)));
            let oldest = oldest.filter(|_| leads(self, *group));
            unsent.add(count, oldest.map_or(0, |oldest| now.0.saturating_sub(oldest.queued_at.0)));
        }
        unsent
    }

    fn of_webhooks(&self) -> [Metric; 3] {
        let hooks: Vec<_> = {
            let catalog = self.replicas.catalog.read();
            let hooks = catalog.webhooks();
            let failing_since = |id| {
                hooks
                    .cursors(id)
                    .map(|cursor| cursor.failing_since)
                    .filter(|since| *since > Timestamp(0))
                    .min()
            };
            hooks
                .all()
                .filter(|hook| self.has_group(self.user_group(hook.owner)))
                .map(|hook| (Arc::clone(hook), failing_since(hook.id)))
                .collect()
        };
        let now = self.clock();
        let mut failing = Vec::new();
        let mut working = 0_usize;

        // The catalog must not be locked here: a thread that locks accounts before the catalog
        // would cause a deadlock.
        let is_allowed = |hook: &Webhook| {
            self.account_ledger(self.user_group(hook.owner))
                .is_ok_and(|accounts| allows_calls(accounts.read().user(hook.owner), hook))
        };
        for (hook, since) in hooks.iter().filter(|(hook, _)| hook.active && is_allowed(hook)) {
            match since {
                Some(since) => failing.push(labelled(
                    "webhook",
                    &hook.id.to_string(),
                    now.since(*since).0 as f64 / 1e3,
                )),
                None => working += 1,
            }
        }

        let disabled = hooks.iter().filter(|(hook, _)| !hook.active).filter_map(|(hook, _)| {
            let seconds = now.since(hook.disabled_at?).0 as f64 / 1e3;
            Some(labelled("webhook", &hook.id.to_string(), seconds))
        });
        let states = [
            ("working", working),
            ("failing", failing.len()),
            ("disabled", hooks.len() - working - failing.len()),
        ];
        [
            Metric::gauges(
                "webhooks",
                "Webhooks of organisers",
                states.map(|(state, count)| labelled("state", state, count as f64)).into(),
            ),
            Metric::gauges(
                "webhook_failing_seconds",
                "For how long the calls of an organiser's webhook have been failing",
                failing,
            ),
            Metric::gauges(
                "webhook_disabled_seconds",
                "For how long a webhook has been disabled after a 410, or three days of failures",
                disabled.collect(),
            ),
        ]
    }
}

fn labelled<T>(name: &'static str, label: &str, value: T) -> Sample<T> {
    Sample { labels: vec![(name, label.to_owned())], value }
}
