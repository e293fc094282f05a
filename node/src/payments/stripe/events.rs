//! Stripe's events, from webhooks and from its list.
//!
//! A cursor is the id of the last handled event. Stripe keeps events for 30 days. If it no longer
//! has that one, a sweep reads the lists of intents, refunds and disputes instead, with cursors of
//! the form `list/last object/event at which the sweep began`.

use serde_json::Value;

use super::wire::Wire;
use super::{DISPUTES, INTENTS, REFUNDS, amounts, reading};
use crate::payments::NoResponse;
use crate::payments::events::{Events, ProviderEvent, Subject};
use crate::payments::signature::{self, Refused};

const EVENTS: &str = "/v1/events";

/// The types that can be news. Which of the types about refunds Stripe sends depends on the
/// account's API version.
const TYPES: [&str; 12] = [
    "payment_intent.amount_capturable_updated",
    "payment_intent.payment_failed",
    "payment_intent.processing",
    "payment_intent.requires_action",
    "charge.refunded",
    "charge.refund.updated",
    "refund.created",
    "refund.updated",
    "refund.failed",
    "charge.dispute.created",
    "charge.dispute.updated",
    "charge.dispute.closed",
];

/// The lists of a sweep, in order.
const SWEPT: [&str; 3] = [INTENTS, REFUNDS, DISPUTES];

/// See [`PaymentProvider::receive`](crate::payments::PaymentProvider::receive). Without secrets, no
/// message is accepted.
pub fn receive(
    secrets: &[Vec<u8>],
    cluster: &str,
    body: &[u8],
    signature: &str,
    now_s: u64,
) -> Result<Option<ProviderEvent>, Refused> {
    signature::verify(secrets, signature, body, now_s)?;
    let message: Value = serde_json::from_slice(body).map_err(|_| Refused::Malformed)?;
    let id = message["id"].as_str().ok_or(Refused::Malformed)?;
    Ok(event(id, &message["data"]["object"], cluster))
}

/// See [`PaymentProvider::events`](crate::payments::PaymentProvider::events).
pub async fn after(
    wire: &Wire,
    cluster: &str,
    cursor: &str,
    since_s: u64,
) -> Result<Events, NoResponse> {
    if let [list, last, began] = cursor.split('/').collect::<Vec<_>>()[..] {
        return sweep(wire, cluster, (list.parse().unwrap_or(0), last, began), since_s).await;
    }
    let types = TYPES.map(|kind| ("types[]", kind));
    let query: Vec<_> = types
        .into_iter()
        .chain((!cursor.is_empty()).then_some(("ending_before", cursor)))
        .collect();
    let page = wire.list(EVENTS, &query, None).await?;

    // Without a cursor, the page has the newest events, and any further ones are older.
    let Some(page) = page.filter(|page| !cursor.is_empty() || page.next.is_none()) else {
        let newest = wire.list(EVENTS, &types, None).await?.ok_or(NoResponse)?;
        let began = newest.objects.first().map(reading::id).transpose()?.unwrap_or_default();
        tracing::info!(
            "no position in the payment provider's list of events, reading all payments instead"
        );
        return Ok(Events { events: Vec::new(), next: format!("0//{began}"), has_more: true });
    };
    let next = page.objects.first().map(reading::id).transpose()?.unwrap_or(cursor).to_owned();
    let events = page.objects.iter().rev().filter_map(|message| {
        event(reading::id(message).ok()?, &message["data"]["object"], cluster)
    });
    Ok(Events { events: events.collect(), next, has_more: page.next.is_some() })
}

/// The next page of a sweep, with each object as an event.
async fn sweep(
    wire: &Wire,
    cluster: &str,
    (list, last, began): (usize, &str, &str),
    since_s: u64,
) -> Result<Events, NoResponse> {
    let Some(path) = SWEPT.get(list) else {
        return Ok(Events { events: Vec::new(), next: began.to_owned(), has_more: true });
    };
    let last = Some(last).filter(|last| !last.is_empty());
    let Some(page) = wire.list(path, &[("created[gte]", &since_s.to_string())], last).await? else {
        // The last object is unknown, such as after a change of the account: read this list again.
        return last
            .map(|_| Events {
                events: Vec::new(),
                next: format!("{list}//{began}"),
                has_more: true,
            })
            .ok_or(NoResponse);
    };
    let events = page
        .objects
        .iter()
        .filter_map(|object| event(reading::id(object).ok()?, object, cluster))
        .collect();
    let next = page
        .next
        .map_or_else(|| format!("{}//{began}", list + 1), |last| format!("{list}/{last}/{began}"));
    Ok(Events { events, next, has_more: true })
}

/// The event about an object; `None` if the object is certainly not this cluster's, or says nothing
/// about money.
fn event(id: &str, object: &Value, cluster: &str) -> Option<ProviderEvent> {
    let origin = reading::origin(object, cluster);
    if origin.is_none() && object["metadata"]["cluster"].is_string() {
        return None;
    }

    let about = match object["object"].as_str()? {
        "payment_intent" if origin.is_some() => Subject::Attempt(reading::payment_status(object)?),
        "refund" => Subject::Refund(reading::refund(object).ok()?),
        "charge" => Subject::Refunded(
            amounts::read(object, &object["amount_refunded"]).ok().filter(|amount| *amount > 0)?,
        ),
        "dispute" => Subject::Dispute(reading::dispute(object).ok()?),
        _ => return None,
    };
    let reference =
        &object[if matches!(about, Subject::Attempt(_)) { "id" } else { "payment_intent" }];
    let reference = reference.as_str().filter(|text| reading::is_reference(text))?.to_owned();
    Some(ProviderEvent { id: id.to_owned(), reference, origin, about })
}
