//! The metrics of queues and waiting lists.

use boxoffice_api::backend::{Metric, Sample};
use boxoffice_ledger::ids::EventId;

use super::requests::lacks_beacon;
use crate::service::Service;

impl Service {
    pub fn of_queues(&self) -> Vec<Metric> {
        let mut joined = Vec::new();
        let mut entered = Vec::new();
        let mut turns = Vec::new();
        let mut limits = Vec::new();
        let mut late = Vec::new();
        let sample = |event: EventId, value: u64| Sample {
            labels: vec![("event", event.to_string())],
            value: value as f64,
        };
        let now = self.clock();
        let mut checks = Vec::new();
        for replica in self.replicas.events.values() {
            let ledger = replica.read();
            checks.extend(
                ledger
                    .watched_events()
                    .filter(|sale| sale.waitlist_len() > 0)
                    .map(|sale| sample(sale.id(), sale.waitlist_checks())),
            );
            for (sale, queue) in
                ledger.watched_events().filter_map(|sale| Some((sale, sale.queue()?)))
            {
                joined.push(sample(sale.id(), queue.list().count()));
                entered.push(sample(sale.id(), queue.entered().into()));
                turns.push(sample(sale.id(), queue.per_minute()));
                limits.extend(sale.admission_limit(now).map(|limit| Sample {
                    labels: vec![
                        ("event", sale.id().to_string()),
                        ("limit", limit.into_str().into()),
                    ],
                    value: 1.0,
                }));
                late.extend(lacks_beacon(queue, now).then_some(sale.id()));
            }
        }
        late.retain(|event| !self.is_over(*event));
        let late = late.into_iter().map(|event| sample(event, 1)).collect();
        vec![
            Metric::gauges("queue_joined", "Length of the queue's join list", joined),
            Metric::gauges("queue_entered", "How often people entered from the queue", entered),
            Metric::gauges(
                "queue_turns_per_minute",
                "People whose turn came within the last minute",
                turns,
            ),
            Metric::gauges(
                "queue_limited_by",
                "1 for what keeps the queue from admitting people faster",
                limits,
            ),
            Metric::gauges(
                "queue_beacon_is_late",
                "1 while the draw waits for a value of its beacon that should be published",
                late,
            ),
            Metric::gauges(
                "waitlist_checks",
                "How often this node looked at an entry of the waiting list to offer it seats",
                checks,
            ),
        ]
    }
}
