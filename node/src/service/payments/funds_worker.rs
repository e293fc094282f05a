//! Sends the refunds again that the provider has turned down because the house's balance was too
//! low, for the groups that this node leads.
//!
//! A restricted key cannot read the balance, so the smallest refund is the test: if it is turned
//! down again, the others wait. While they are paid, more are sent at a time.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_ledger::model::orders::OpenRefund;
use futures::future::join_all;

use crate::service::Service;
use crate::service::base::workers::{Worker, leads};

/// The pause between two rounds doubles from here, while no refund gets through.
const PAUSE_MIN: Duration = Duration::from_secs(1);
/// After a top-up, refunds are sent again within this time.
pub(super) const PAUSE_MAX: Duration = Duration::from_secs(8 * 60);
/// The longest pause after an error. Failed items must be offered again within two minutes.
const ERROR_PAUSE_MAX: Duration = Duration::from_secs(100);

/// The most refunds that are sent at a time.
const BATCH_MAX: usize = 32;
/// After this many errors, the provider is down. Fewer may be those of single refunds.
const ERRORS_MAX: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Try {
    /// The refund no longer waits here.
    Through,
    TurnedDown,
    Error,
}

pub async fn run(service: Arc<Service>) {
    let mut pause = PAUSE_MIN;
    loop {
        tokio::time::sleep(pause).await;
        let led = service.replicas.events.iter().filter(|(group, _)| leads(&service, **group));
        let mut waiting =
            Vec::from_iter(led.flat_map(|(_, seats)| seats.read().unfunded_refunds()));
        waiting.sort_by_key(|open| (open.currency, open.refund.amount));

        let mut tries = Vec::new();
        for refunds in waiting.chunk_by(|one, other| one.currency == other.currency) {
            tries.extend(round(refunds, |open| send(&service, open)).await);
        }
        pause = next_pause(pause, &tries);
    }
}

/// Sends refunds in their order, until one is turned down.
async fn round<'a, T, F: Future<Output = Try>>(
    mut waiting: &'a [T],
    send: impl Fn(&'a T) -> F,
) -> Vec<Try> {
    let mut tries = Vec::new();
    let mut errors = 0;
    while !waiting.is_empty() && errors < ERRORS_MAX {
        let batch;
        (batch, waiting) = waiting.split_at(tries.len().clamp(1, BATCH_MAX).min(waiting.len()));
        let results = join_all(batch.iter().map(&send)).await;
        errors += results.iter().filter(|result| **result == Try::Error).count();
        tries.extend(&results);
        if results.contains(&Try::TurnedDown) {
            break;
        }
    }
    tries
}

async fn send(service: &Service, open: &OpenRefund) -> Try {
    let id = format!("{} of {}", open.refund.id, open.order);
    if !leads(service, service.event_group(open.event))
        || service.run_item(Worker::Payments, id, service.send_refund(open)).await.is_err()
    {
        return Try::Error;
    }
    let seats = service.seats(open.event).ok();
    let now =
        seats.and_then(|seats| seats.read().open_refund(open.event, open.order, open.refund.id));
    if now.is_some_and(|now| now.refund.is_unsent()) { Try::TurnedDown } else { Try::Through }
}

fn next_pause(pause: Duration, tries: &[Try]) -> Duration {
    if tries.is_empty() || tries.contains(&Try::Through) {
        return PAUSE_MIN;
    }
    (2 * pause).min(if tries.contains(&Try::Error) { ERROR_PAUSE_MAX } else { PAUSE_MAX })
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::future::ready;

    use super::*;

    #[tokio::test]
    async fn a_round_pays_what_the_balance_covers_and_wastes_few_tries() {
        for (funds, turned_down) in [(0, 1), (5, 3), (100, 28), (1_000, 0)] {
            let balance = Cell::<usize>::new(funds);
            let tries = round(&[1_usize; 1_000], |amount| {
                let left = balance.get().checked_sub(*amount).inspect(|left| balance.set(*left));
                ready(left.map_or(Try::TurnedDown, |_| Try::Through))
            })
            .await;
            assert_eq!((balance.get(), tries.len()), (0, funds + turned_down));
        }
    }

    #[tokio::test]
    async fn one_stuck_refund_holds_up_no_other_and_an_outage_ends_the_round() {
        let mut results = [Try::Through; 100];
        results[0] = Try::Error;
        assert_eq!(round(&results, |result| ready(*result)).await, results);
        assert_eq!(round(&[Try::Error; 100], |result| ready(*result)).await.len(), ERRORS_MAX);
    }

    #[test]
    fn after_days_without_funds_a_round_still_begins_within_ten_minutes() {
        let pause = (0..1_000).fold(PAUSE_MIN, |pause, _| next_pause(pause, &[Try::TurnedDown]));
        assert!(pause > Duration::from_secs(300) && pause < Duration::from_secs(600));
        assert_eq!(next_pause(pause, &[Try::Through, Try::TurnedDown]), PAUSE_MIN);
    }
}
