//! Stripe's events, from webhooks and from its list.
//!
//! A cursor is `event@day`: the last handled event, and the day on which the list was last read to
//! its end. Stripe keeps events for 30 days. If it no longer has that one, a sweep reads the lists
//! of intents, refunds and disputes instead, as far back as something can have changed since that
//! day. Its cursors are `list/last object/event@day/cursor after the sweep`.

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

const DAY_S: u64 = 86_400;

/// For how many days the list certainly keeps an event, whatever the clocks say.
const KEPT_DAYS: u64 = 28;

/// The lists of a sweep, in order, each with the days for which an object can have news after its
/// creation. Intents that stay undecided for longer are open in the ledger, which asks for them.
const SWEPT: [(&str, u64); 3] = [(INTENTS, 1), (REFUNDS, 60), (DISPUTES, 365)];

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
    let message: Value = serde_json::from_slice(body).map_err(|_invalid| Refused::Malformed)?;
    let id = message["id"].as_str().ok_or(Refused::Malformed)?;
    Ok(event(id, &message["data"]["object"], cluster))
}

/// See [`PaymentProvider::events`](crate::payments::PaymentProvider::events).
pub async fn after(
    wire: &Wire,
    cluster: &str,
    cursor: &str,
    since_s: u64,
    now_s: u64,
) -> Result<Events, NoResponse> {
    let today = now_s / DAY_S;
    if let [list, last, from, then] = cursor.split('/').collect::<Vec<_>>()[..] {
        let (_, day) = position(from, today, since_s);
        return sweep(wire, cluster, (list.parse().unwrap_or(0), last), day, then).await;
    }
    let (event_id, day) = position(cursor, today, since_s);
    let is_recent = today.saturating_sub(day) <= KEPT_DAYS;
    let start_sweep = |list: usize, then: String| {
        Ok(Events { events: Vec::new(), next: format!("{list}//@{day}/{then}"), has_more: true })
    };
    let types = TYPES.map(|kind| ("types[]", kind));
    let query: Vec<_> = types
        .into_iter()
        .chain((!event_id.is_empty()).then_some(("ending_before", event_id)))
        .collect();
    let page = match wire.list(EVENTS, &query, None).await? {
        // Without an event, the page has the newest ones, and any further ones are older.
        Some(page) if !event_id.is_empty() || (is_recent && page.next.is_none()) => page,
        // The shop was quiet, and every event that is left is new. Refunds and disputes are few,
        // and nothing else would find them, so they are read in any case.
        None if is_recent && !event_id.is_empty() => return start_sweep(1, format!("@{day}")),
        _ => {
            let newest = wire.list(EVENTS, &types, None).await?.ok_or(NoResponse)?;
            let began = newest.objects.first().map(reading::id).transpose()?.unwrap_or_default();
            tracing::info!(
                days = today.saturating_sub(day),
                "no position in the payment provider's list of events, reading its payments instead"
            );
            return start_sweep(0, format!("{began}@{today}"));
        }
    };
    let newest = page.objects.first().map(reading::id).transpose()?.unwrap_or(event_id);
    let has_more = page.next.is_some();
    let next = format!("{newest}@{}", if has_more { day } else { today });
    let events = page.objects.iter().rev().filter_map(|message| {
        event(reading::id(message).ok()?, &message["data"]["object"], cluster)
    });
    Ok(Events { events: events.collect(), next, has_more })
}

/// The event and the day of a cursor, in days since the Unix epoch. If the day is missing, or from
/// a clock that was ahead, it is that of `since_s`.
fn position(cursor: &str, today: u64, since_s: u64) -> (&str, u64) {
    let (event_id, day) = cursor.split_once('@').unwrap_or((cursor, ""));
    (event_id, day.parse().ok().filter(|day| *day <= today + 1).unwrap_or(since_s / DAY_S))
}

/// The next page of a sweep over what can have changed since `day`, with each object as an event.
async fn sweep(
    wire: &Wire,
    cluster: &str,
    (list, last): (usize, &str),
    day: u64,
    then: &str,
) -> Result<Events, NoResponse> {
    let Some((path, days)) = SWEPT.get(list) else {
        return Ok(Events { events: Vec::new(), next: then.to_owned(), has_more: true });
    };
    let cursor = |list: usize, last: &str| format!("{list}/{last}/@{day}/{then}");
    let since_s = day.saturating_sub(*days) * DAY_S;
    let last = Some(last).filter(|last| !last.is_empty());
    let Some(page) = wire.list(path, &[("created[gte]", &since_s.to_string())], last).await? else {
        // The last object is unknown, such as after a change of the account: read this list again.
        return last
            .map(|_| Events { events: Vec::new(), next: cursor(list, ""), has_more: true })
            .ok_or(NoResponse);
    };
    let events = page
        .objects
        .iter()
        .filter_map(|object| event(reading::id(object).ok()?, object, cluster))
        .collect();
    let next = page.next.map_or_else(|| cursor(list + 1, ""), |last| cursor(list, &last));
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
        "dispute" => Subject::Dispute,
        _ => return None,
    };
    let reference =
        &object[if matches!(about, Subject::Attempt(_)) { "id" } else { "payment_intent" }];
    let reference = reference.as_str().filter(|text| reading::is_reference(text))?.to_owned();
    Some(ProviderEvent { id: id.to_owned(), reference, origin, about })
}
