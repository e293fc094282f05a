//! Checks of payments, from the metrics of all nodes: the provider's events, stuck steps,
//! disputes and webhooks.

use boxoffice_cluster_config::payment::{Payment, ProviderKind};
use boxoffice_node::payments::stripe::checklist::is_key_pair;
use boxoffice_node::process::secret;

use super::{Check, Finding, Verdict};
use crate::cluster::coverage;
use crate::cluster::top::sample::Sample;

const ALL: &str = "the cluster";

/// For each kind of open step: the age of the oldest that is a warning, and a failure, in seconds.
const STEPS: [(&str, f64, f64); 4] = [
    ("capture", 60.0, 3600.0),
    ("cancellation", 60.0, 3600.0),
    ("refund", 60.0, 3600.0),
    ("pending_refund", 14.0 * 86_400.0, f64::INFINITY),
];

/// The time since the provider's list of events was read to its end, in seconds. An idle cluster
/// reads it every 10 minutes.
const EVENTS_WARN_S: f64 = 660.0;
const EVENTS_FAIL_S: f64 = 1_500.0;

/// After this many events in the provider's list, at least one webhook should have arrived.
const EVENTS_WITHOUT_WEBHOOK: f64 = 10.0;

/// Asks Stripe whether the two keys belong together. `None` without Stripe, or if the key's file is
/// unreadable, as another check reports.
pub async fn check_keys(payment: &Payment) -> Option<Finding> {
    let key = secret::read_text(
        payment.key_file.as_ref().filter(|_| payment.provider == ProviderKind::Stripe)?,
    )
    .ok()?;
    let (verdict, detail, advice) = match is_key_pair(
        payment.base_url.as_ref()?,
        &key,
        payment.publishable_key.as_ref()?,
    )
    .await
    {
        Ok(true) => (Verdict::Ok, "both are of one account and mode".into(), ""),
        Ok(false) => (
            Verdict::Fail,
            "nobody can pay, the publishable key is invalid or of another account or mode".into(),
            "copy both keys from one page of Stripe's dashboard, and restart the nodes",
        ),
        Err(error) => (
            Verdict::Warn,
            format!("not compared, {error}"),
            "check the network, and let a restricted key read tokens",
        ),
    };
    Some(Finding::new(verdict, Check::PaymentKeys, "the settings", detail, advice))
}

/// Fails if the cluster serves another publishable key than the one that [`check_keys`] has tried.
pub fn check_served_key(payment: &Payment, served: Option<&str>) -> Option<Finding> {
    let detail =
        format!("buyers get {}, which is not the one in this file", served.unwrap_or("no key"));
    (served != Some(payment.publishable_key.as_deref()?)).then(|| {
        Finding::new(
            Verdict::Fail,
            Check::PublishableKey,
            "cluster",
            detail,
            "restart the nodes with the right settings",
        )
    })
}

pub fn check(samples: &[&Sample]) -> Vec<Finding> {
    let values =
        |name: &str| samples.iter().filter_map(|sample| sample.value(name)).collect::<Vec<_>>();
    let most = |name: &str| values(name).into_iter().fold(0.0, f64::max);
    let sum = |name: &str| values(name).into_iter().fold(0.0, |sum, value| sum + value);
    let total = |name: &str| {
        coverage::total(
            samples.iter().map(|sample| (&sample.node, sample.value(name).unwrap_or(0.0))),
        )
    };
    let age = most("payment_events_age_seconds");
    let mut findings = vec![Finding::new(
        Verdict::above(age, EVENTS_WARN_S, EVENTS_FAIL_S),
        Check::PaymentProvider,
        ALL,
        format!("events read {age:.0} s ago"),
        "check the provider's status, and the log of the catalog's leader",
    )];
    let stuck = STEPS.into_iter().filter_map(|(kind, warn, fail)| {
        let labels = format!("{{kind=\"{kind}\"}}");
        let count = total(&format!("payments_open{labels}"));
        let age = most(&format!("payments_open_age_seconds{labels}"));
        let detail = format!(
            "{count} open {}s, the oldest for {:.0} min",
            kind.replace('_', " "),
            age / 60.0
        );
        (age > warn).then(|| {
            Finding::new(
                Verdict::above(age, warn, fail),
                Check::Payments,
                ALL,
                detail,
                "check the provider's status",
            )
        })
    });
    findings.extend(stuck);
    if findings.len() == 1 {
        findings.push(Finding::new(Verdict::Ok, Check::Payments, ALL, "none is stuck", ""));
    }

    let disputed = total("disputes_open");
    let advice = "respond in the provider's dashboard before the deadline";
    findings.push(Finding::new(
        Verdict::above(disputed, 0.0, f64::INFINITY),
        Check::Disputes,
        ALL,
        format!("{disputed} open"),
        advice,
    ));
    let [ok, forged, failed] = ["ok", "bad_signature", "failed"]
        .map(|result| sum(&format!("payment_webhooks_total{{result=\"{result}\"}}")));
    let is_failing = forged + failed > ok
        || (ok == 0.0 && sum("payment_events_total") >= EVENTS_WITHOUT_WEBHOOK);
    findings.push(Finding::new(
        if is_failing { Verdict::Warn } else { Verdict::Ok },
        Check::PaymentWebhooks,
        ALL,
        format!("{ok} received, {forged} with a bad signature, {failed} failed"),
        "check the endpoint at the provider, and `payment.webhook_secret_files`. Until then, \
         refunds and disputes arrive late",
    ));
    findings
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::top::sample::tests::sample;

    /// The findings that are not ok, for one node with these metrics and a healthy one.
    fn problems(metrics: &[&str]) -> Vec<String> {
        let text: String = metrics.iter().map(|line| format!("boxoffice_{line}\n")).collect();
        let found = check(&[
            &sample(1, serde_json::json!([]), &text),
            &sample(2, serde_json::json!([]), ""),
        ]);
        let found = found.iter().filter(|found| found.verdict != Verdict::Ok);
        found
            .map(|found| format!("{} {}: {}", found.verdict.into_str(), found.check, found.detail))
            .collect()
    }

    #[test]
    fn each_problem_with_payments_is_reported() {
        assert!(
            problems(&["payment_events_total 50", "payment_webhooks_total{result=\"ok\"} 1"])
                .is_empty()
        );
        assert_eq!(
            problems(&["payment_events_age_seconds 1700"]),
            ["fail payment provider: events read 1700 s ago"]
        );

        let stuck = [
            "payments_open{kind=\"capture\"} 3",
            "payments_open_age_seconds{kind=\"capture\"} 7200",
        ];
        assert_eq!(problems(&stuck), ["fail payments: 3 open captures, the oldest for 120 min"]);
        assert_eq!(problems(&["disputes_open 1"]), ["warn disputes: 1 open"]);
        assert_eq!(
            problems(&["payment_events_total 50"]),
            ["warn payment webhooks: 0 received, 0 with a bad signature, 0 failed"]
        );
        assert_eq!(problems(&["payment_webhooks_total{result=\"bad_signature\"} 4"]).len(), 1);
    }
}
