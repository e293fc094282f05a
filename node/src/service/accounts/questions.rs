//! Deletes the answers of holds that lapsed, and all answers long after their event. It records the
//! orders of the others, so that each hold is looked up only once. A step of `erasure_worker.rs`.

use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccountLedger, REVIEWS_MAX};
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::questions::AnswersKey;

use super::erasure_worker::is_due;
use crate::process::blocking::compute;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::workers::{Worker, context, write};

/// The answers of one event that need a review.
struct Review {
    /// Whether the event is over for so long that all its answers go.
    is_expired: bool,
    keys: Vec<AnswersKey>,
}

/// Reviews the answers in a user group. Returns whether nothing has failed.
pub async fn review_answers(service: &Arc<Service>, group: GroupId) -> bool {
    let id = format!("the answers in {group}");
    let search = service.run_item(Worker::GuestErasures, &id, due_reviews(service, group));
    let Ok(due) = search.await else { return false };
    let mut is_done = true;
    for (event, review) in due {
        let work = review_event(service, group, event, review);
        let item = service.run_item(Worker::GuestErasures, format!("{id} for {event}"), work);
        is_done &= item.await.is_ok();
    }
    is_done
}

async fn due_reviews(
    service: &Arc<Service>,
    group: GroupId,
) -> Result<BTreeMap<EventId, Review>, Failed> {
    // An event may have been postponed.
    service.barrier(context(), CATALOG).await?;
    let frozen = AccountLedger::clone(&service.account_ledger(group)?.read());
    let service = Arc::clone(service);
    let search = move || {
        let mut due = BTreeMap::new();
        for set in frozen.answer_sets() {
            let review = due.entry(set.key.event).or_insert_with(|| Review {
                is_expired: is_due(&service, &[set.key.event], |_| {
                    service.accounts.guests_kept_for
                }),
                keys: Vec::new(),
            });
            if review.is_expired || set.order.is_none() {
                review.keys.push(set.key);
            }
        }
        due
    };
    Ok(compute(search).await?)
}

/// Answers are written after their hold, so a quorum that knows neither the hold nor its order
/// proves that it has lapsed.
async fn review_event(
    service: &Service,
    group: GroupId,
    event: EventId,
    review: Review,
) -> Result<(), Failed> {
    for batch in review.keys.chunks(REVIEWS_MAX) {
        let (ordered, unneeded) = if review.is_expired {
            (Vec::new(), batch.to_vec())
        } else {
            let asked = service.ask_event(linearizable(context()), event);
            let ended = asked.ended_holds(event, batch.to_vec()).await?.value;
            (ended.ordered, ended.lapsed)
        };
        if !ordered.is_empty() || !unneeded.is_empty() {
            let command = AccountCommand::ReviewAnswers { ordered, unneeded };
            write::<AccountLedger>(service, group, &command).await?.check()?;
        }
    }
    Ok(())
}
