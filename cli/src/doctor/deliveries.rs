//! Checks of what the cluster delivers to people outside: e-mails, and the calls of organisers'
//! webhooks.

use std::collections::BTreeMap;

use boxoffice_cluster_config::file::Config;

use super::{Check, Finding, Verdict};
use crate::cluster::top::sample::Sample;

const ALL: &str = "the cluster";
/// The age of the oldest unsent e-mail, in seconds.
const UNSENT_WARN_S: f64 = 60.0;
const UNSENT_FAIL_S: f64 = 600.0;
/// How many times longer e-mails to all ticket holders may wait. All others go first.
const BULK_FACTOR: f64 = 18.0;

/// Connects to the mail server as the node does.
pub fn check_mail_server(config: &Config, place: &str) -> Finding {
    let probe = || -> anyhow::Result<String> {
        Ok(crate::runtime(1)?.block_on(boxoffice_node::open_mailer(config)?.probe())?)
    };
    let (verdict, detail, advice) = match probe() {
        Ok(detail) if config.mail.smtp.is_some() => (Verdict::Ok, detail, ""),
        Ok(detail) => {
            (Verdict::Warn, detail, "set mail.smtp, unless another program sends these files")
        }
        Err(error) => {
            (Verdict::Fail, format!("{error:#}"), "check the section [mail], and the mail server")
        }
    };
    Finding::new(verdict, Check::MailServer, place, detail, advice)
}

/// Checks the metrics of the nodes that responded.
pub fn check_deliveries(samples: &[&Sample]) -> Vec<Finding> {
    if samples.is_empty() {
        Vec::new()
    } else {
        vec![check_emails(samples), check_webhooks(samples)]
    }
}

fn check_emails(samples: &[&Sample]) -> Finding {
    let ages = highest(samples, "email_unsent_age_seconds");
    let verdicts = ages.iter().map(|(queue, age_s)| {
        let factor = if *queue == "bulk" { BULK_FACTOR } else { 1.0 };
        Verdict::above(age_s / factor, UNSENT_WARN_S, UNSENT_FAIL_S)
    });
    let detail = match highest(samples, "emails_unsent").values().sum::<f64>() {
        0.0 => "none is waiting".to_owned(),
        count if ages.values().all(|age_s| *age_s == 0.0) => {
            format!("{count} unsent, new or to recipients that are refused")
        }
        count => format!(
            "{count} unsent, the oldest for {:.0} s",
            ages.values().copied().fold(0.0, f64::max)
        ),
    };
    Finding::new(
        verdicts.max().unwrap_or(Verdict::Ok),
        Check::Emails,
        ALL,
        detail,
        "check the mail server",
    )
}

/// A failing webhook is only a warning: its receiver belongs to an organiser.
fn check_webhooks(samples: &[&Sample]) -> Finding {
    let states = [("webhook_failing_seconds", "failing"), ("webhook_disabled_seconds", "disabled")];
    let lines = states.into_iter().flat_map(|(metric, state)| {
        let line =
            move |(webhook, seconds)| format!("{webhook} has been {state} for {seconds:.0} s");
        highest(samples, metric).into_iter().map(line)
    });
    let lines: Vec<String> = lines.collect();
    let (verdict, detail) = if lines.is_empty() {
        (Verdict::Ok, "none is failing".to_owned())
    } else {
        (Verdict::Warn, lines.join("; "))
    };
    Finding::new(verdict, Check::Webhooks, ALL, detail, "tell its owner to repair or delete it")
}

/// The highest value that any node reports, for each value of a metric's label.
fn highest<'a>(samples: &[&'a Sample], name: &'a str) -> BTreeMap<&'a str, f64> {
    let mut found = BTreeMap::new();
    for (labels, value) in samples.iter().flat_map(|&sample| sample.with_labels(name)) {
        let known = found.entry(labels.split('"').nth(1).unwrap_or_default()).or_insert(value);
        *known = value.max(*known);
    }
    found
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::cluster::top::sample::tests::sample;

    fn found(metrics: &str) -> Vec<String> {
        let findings =
            check_deliveries(&[&sample(1, json!([]), ""), &sample(2, json!([]), metrics)]);
        findings
            .iter()
            .map(|found| format!("{} {}", found.verdict.into_str(), found.detail))
            .collect()
    }

    #[test]
    fn old_unsent_emails_and_failing_webhooks_are_reported() {
        assert_eq!(found(""), ["ok none is waiting", "ok none is failing"]);
        let unsent = |queue: &str, age_s: u32| {
            let metrics = format!(
                "boxoffice_emails_unsent{{queue=\"{queue}\"}} 3\n\
                 boxoffice_email_unsent_age_seconds{{queue=\"{queue}\"}} {age_s}"
            );
            found(&metrics).remove(0)
        };
        assert_eq!(unsent("urgent", 90), "warn 3 unsent, the oldest for 90 s");
        assert_eq!(unsent("transactional", 900), "fail 3 unsent, the oldest for 900 s");
        assert_eq!(unsent("bulk", 900), "ok 3 unsent, the oldest for 900 s");
        assert_eq!(
            found("boxoffice_webhook_failing_seconds{webhook=\"whk_7\"} 42")[1],
            "warn whk_7 has been failing for 42 s"
        );
        assert_eq!(
            found("boxoffice_webhook_disabled_seconds{webhook=\"whk_7\"} 5")[1],
            "warn whk_7 has been disabled for 5 s"
        );
    }
}
