//! Each order against the provider's ledger: the amounts match to the cent, an acknowledged purchase is kept, and no payment pins its seats
//! for longer than the reconciler allows.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Anomaly, Verdict};
use crate::cluster::BANK_TIME_S;

/// The longest time that a payment may pin its seats, without the buyer's time at the bank: 30 s, and as much again for lost responses.
const PIN_MAX_MS: u64 = 60_000;

/// The payment method whose buyer has to go to the bank (3-D Secure).
pub const CARD_WITH_BANK: &str = "pm_test_3ds";

/// An order's amounts at the provider, in cents.
#[derive(Debug, Default, PartialEq, Eq)]
struct Amounts {
    reserved: u64,
    captured: u64,
    refunded: u64,
}

/// Compares `orders`, as staff see them, with `intents`, the lines of the provider's ledger. `acknowledged` has the ids of the orders that
/// a buyer got as the result of a payment.
pub fn check_money(orders: &[Value], acknowledged: &BTreeSet<String>, intents: &[Value]) -> Verdict {
    let mut at_provider: BTreeMap<&str, Amounts> = BTreeMap::new();
    for intent in intents {
        let amounts = at_provider.entry(text(&intent["order"])).or_default();
        amounts.reserved += intent["reserved"].as_u64().unwrap_or(0);
        amounts.captured += intent["captured"].as_u64().unwrap_or(0);
        amounts.refunded += intent["refunded"].as_u64().unwrap_or(0);
    }
    let mut verdict = Verdict::default();
    verdict.count("orders compared with the provider's ledger", orders.len());
    let mut wrong = |name: &str, detail: String| verdict.anomalies.push(Anomaly::new(name, detail, Vec::new()));
    for order in orders {
        let id = text(&order["id"]);
        let found = at_provider.remove(id).unwrap_or_default();
        match expected(order, &found) {
            Some(amounts) if amounts == found => {}
            Some(amounts) => wrong("money_is_not_the_order", format!("{id} has {amounts:?}, but the provider has {found:?}")),
            None => wrong("order_is_not_settled", format!("{id} is {}, but its payment is {}", order["state"], order["payment"])),
        }
    }
    for (id, found) in at_provider.iter().filter(|(_, found)| **found != Amounts::default()) {
        wrong("money_without_order", format!("the provider has {found:?} for {id}"));
    }
    let sold = orders.iter().filter(|order| !matches!(text(&order["state"]), "failed" | "awaiting_payment"));
    let sold: BTreeSet<&str> = sold.map(|order| text(&order["id"])).collect();
    for id in acknowledged.iter().filter(|id| !sold.contains(id.as_str())) {
        wrong("lost_purchase", format!("{id} was acknowledged, but is not sold"));
    }
    verdict
}

/// The amounts that the provider must have for an order; `None` while its payment or a refund is in progress.
fn expected(order: &Value, found: &Amounts) -> Option<Amounts> {
    let amount = |name: &str| order[name]["amount"].as_u64().unwrap_or(0);
    if order["refunds"].as_array().into_iter().flatten().any(|refund| refund["state"] == "requested") {
        return None;
    }
    let (captured, refunded) = match (text(&order["state"]), text(&order["payment"])) {
        ("confirmed" | "part_refunded" | "refunded", "captured") => (amount("total"), amount("refunded")),
        ("refunded", "voided") | ("cancelled", "capture_failed") => (0, 0),
        // Money that was captured for a failed order must have been refunded.
        ("failed" | "awaiting_payment", "failed") => (found.refunded, found.refunded),
        _ => return None,
    };
    Some(Amounts { reserved: 0, captured, refunded })
}

/// Checks how long each payment attempt pinned its seats, from the log entry that pinned them to the one that sold or released them.
pub fn check_pins(orders: &[Value], intents: &[Value]) -> Verdict {
    let at_bank = intents.iter().filter(|intent| intent["method"] == CARD_WITH_BANK);
    let at_bank: BTreeSet<&str> = at_bank.map(|intent| text(&intent["attempt"])).collect();
    let (mut verdict, mut longest) = (Verdict::default(), 0);
    for attempt in orders.iter().flat_map(|order| order["attempts"].as_array().into_iter().flatten()) {
        let id = text(&attempt["id"]);
        let allowed = PIN_MAX_MS + if at_bank.contains(id) { BANK_TIME_S * 1000 } else { 0 };
        let pinned = attempt["pinned_ms"].as_u64();
        longest = longest.max(pinned.unwrap_or(0));
        let detail = match pinned {
            Some(pinned) if pinned <= allowed => continue,
            Some(pinned) => format!("{id} pinned its seats for {pinned} ms, at most {allowed} are allowed"),
            None => format!("{id} is {}, and its seats are still pinned", attempt["state"]),
        };
        verdict.anomalies.push(Anomaly::new("pinned_too_long", detail, Vec::new()));
    }
    verdict.counts.insert("milliseconds of the longest pin".into(), longest);
    verdict
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The anomalies of one order of 100 cents, for which the provider has these amounts.
    fn anomalies((state, payment): (&str, &str), is_acknowledged: bool, [reserved, captured, refunded]: [u64; 3]) -> Vec<String> {
        let order = json!({"id": "a", "state": state, "payment": payment, "total": {"amount": 100}, "refunded": {"amount": 0}});
        let intent = json!({"order": "a", "reserved": reserved, "captured": captured, "refunded": refunded});
        let acknowledged = is_acknowledged.then(|| "a".to_owned()).into_iter().collect();
        check_money(&[order], &acknowledged, &[intent]).anomalies.into_iter().map(|anomaly| anomaly.name).collect()
    }

    #[test]
    fn orders_that_match_the_providers_ledger_are_good() {
        assert!(anomalies(("confirmed", "captured"), true, [0, 100, 0]).is_empty());
        assert!(anomalies(("cancelled", "capture_failed"), true, [0, 0, 0]).is_empty());
        assert!(anomalies(("failed", "failed"), false, [0, 100, 100]).is_empty());
    }

    #[test]
    fn wrong_amounts_and_lost_purchases_are_found() {
        assert_eq!(anomalies(("confirmed", "captured"), true, [0, 200, 0]), ["money_is_not_the_order"]);
        assert_eq!(anomalies(("failed", "failed"), false, [100, 0, 0]), ["money_is_not_the_order"]);
        assert_eq!(anomalies(("confirmed", "authorized"), true, [100, 0, 0]), ["order_is_not_settled"]);
        assert_eq!(anomalies(("failed", "failed"), true, [0, 0, 0]), ["lost_purchase"]);
        let stray = check_money(&[], &BTreeSet::new(), &[json!({"order": "b", "captured": 100})]);
        assert_eq!(stray.anomalies[0].name, "money_without_order");
    }

    #[test]
    fn seats_that_are_pinned_for_too_long_are_found() {
        let long = PIN_MAX_MS + 1;
        let order = json!({"attempts": [
            {"id": "a", "pinned_ms": 5}, {"id": "b", "pinned_ms": long}, {"id": "c", "pinned_ms": long}, {"id": "d", "state": "unknown"},
        ]});
        let intents = [json!({"attempt": "b", "method": "pm_test_ok"}), json!({"attempt": "c", "method": CARD_WITH_BANK})];
        let verdict = check_pins(&[order], &intents);
        let attempts: Vec<&str> = verdict.anomalies.iter().map(|anomaly| &anomaly.detail[..1]).collect();
        assert_eq!(attempts, ["b", "d"]);
        assert_eq!(verdict.counts["milliseconds of the longest pin"], long);
    }
}
