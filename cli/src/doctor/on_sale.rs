//! How long the largest event takes to sell, as far as the payment provider and the mail server
//! limit it.

use boxoffice_cluster_config::file::Config;
use serde_json::Value;

use super::{Check, Finding, Verdict};

/// A longer time is a warning, in minutes.
const WARN_MIN: f64 = 30.0;
const SEATS_PER_ORDER: u64 = 2;
/// What one connection to a usual mail service sends per second.
const EMAILS_PER_CONNECTION: f64 = 4.0;

/// `events` is the list of those with the highest demand. The one with the most free seats counts.
pub fn check(config: &Config, nodes: u32, events: Option<&Value>) -> Vec<Finding> {
    let Some(events) = events.and_then(|events| events["data"].as_array()) else {
        return vec![Finding::new(
            Verdict::Warn,
            Check::OnSale,
            "the cluster",
            "free seats unknown",
            "check that the cluster is reachable",
        )];
    };
    let free = |event: &&Value| event["sale"]["available"].as_u64().unwrap_or(0);
    let finding = |check, event: Option<&Value>, rate: f64, what: String, advice| {
        let minutes = (event.as_ref().map_or(0, free) / SEATS_PER_ORDER) as f64 / rate / 60.0;
        let sale = event.map(|event| {
            format!(
                ": {minutes:.1} minutes for the {} free seats of {}",
                free(&event),
                event["name"]
            )
        });
        Finding::new(
            Verdict::above(minutes, WARN_MIN, f64::INFINITY),
            check,
            "the cluster",
            what + &sale.unwrap_or_default(),
            advice,
        )
    };
    let payments = config.payment.rate_limits().orders_per_second().map(|rate| {
        let event = events
            .iter()
            .filter(|event| event["sale"]["from_price"]["amount"] != 0)
            .max_by_key(free);
        finding(
            Check::PaymentRate,
            event,
            rate,
            format!("{rate:.1} orders a second"),
            "ask the provider for higher limits, six weeks before the sale",
        )
    });
    let mail = config.mail.smtp.is_some().then(|| {
        let limit =
            config.mail.emails_per_minute.map_or(f64::INFINITY, |limit| f64::from(limit) / 60.0);
        let of_node = limit.min(config.mail.connections as f64 * EMAILS_PER_CONNECTION);
        // Every node sends codes. Tickets are done when the node that leads the most user groups
        // is.
        let groups = f64::from(config.groups.users);
        let nodes = f64::from(nodes.max(1));
        let codes_min = 100_000.0 / (of_node * nodes) / 60.0;
        let rate = of_node * groups / (groups / nodes).ceil();
        let what = format!(
            "at 250 ms for each e-mail, 100,000 queue codes take {codes_min:.0} minutes; {rate:.1} \
             orders a second get their tickets"
        );
        finding(
            Check::MailRate,
            events.iter().max_by_key(free),
            rate,
            what,
            "raise mail.connections and mail.emails_per_minute",
        )
    });
    payments.into_iter().chain(mail).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_lowest_limit_decides() {
        let mut config =
            Config::parse(include_str!("../../../cluster-config/examples/three-nodes.toml"))
                .unwrap();
        let events = json!({
            "data": [
                {"name": "Small", "sale": {"available": 300}},
                {"name": "Large", "sale": {"available": 94_000}},
                {},
            ],
        });
        let found = check(&config, 3, Some(&events));
        assert_eq!(
            (found[0].verdict, &*found[0].detail),
            (
                Verdict::Warn,
                "25.0 orders a second: 31.3 minutes for the 94000 free seats of \"Large\""
            )
        );
        assert!(
            found[1].detail.contains(
                "codes take 7 minutes; 160.0 orders a second get their tickets: 4.9 minutes"
            ),
            "{}",
            found[1].detail
        );
        config.payment.endpoint_requests_per_second = Some(100);
        assert!(check(&config, 3, Some(&events))[0].detail.starts_with("33.3 orders a second"));
    }
}
