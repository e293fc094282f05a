//! How an operator hears of problems: the e-mail, the record of what was mailed, and the call of a
//! monitor. Also the checks that need files or requests of their own.

pub mod mailed;
pub mod public_url;
pub mod starts;

use boxoffice_api::backend::ProblemView;

use crate::mail::Email;
use crate::payments::http;
use crate::problems::{EMERGENCIES, Kind};
use mailed::Alert;

/// `place` names the node, and `current` has the problems that still last. Like the output of
/// `doctor`, the e-mail is in English.
pub fn email(to: String, place: &str, alert: &Alert, current: &[ProblemView]) -> Email {
    match alert {
        Alert::Problems(due) => {
            let text = format!("Node {place} needs your attention.\n\n{}", describe(due, current));
            Email::new(to, format!("boxoffice: {} on {place}", kinds_of(due)), text)
        }
        Alert::Over(kinds) => {
            let kinds = kinds.join(", ");
            let left = if current.is_empty() { "none".into() } else { kinds_of(current) };
            let text = format!(
                "Now over: {kinds}\nNode {place} has not seen this for 15 minutes.\n\n\
                 Remaining problems: {left}\n"
            );
            Email::new(to, format!("boxoffice: resolved: {kinds} on {place}"), text)
        }
    }
}

fn describe(due: &[ProblemView], current: &[ProblemView]) -> String {
    let mut text = String::new();
    for ProblemView { kind, cause, remedy, .. } in due {
        let state = if current.iter().any(|one| one.kind == *kind) { "" } else { " (now over)" };
        text += &format!("Problem: {kind}{state}\nCause: {cause}\nRemedy: {remedy}\n");
        text += &format!("Runbook: {EMERGENCIES}#{}\n\n", Kind::section_of(kind));
    }
    text += "`boxoffice doctor` lists all current problems. You get one e-mail a day while they \
             last, and one when they have been over for 15 minutes.\n";
    text
}

fn kinds_of(problems: &[ProblemView]) -> String {
    problems.iter().map(|problem| problem.kind.as_str()).collect::<Vec<_>>().join(", ")
}

/// Calls a monitor with GET.
///
/// # Errors
/// When it does not respond with success. The error lacks the URL, which is a secret.
pub async fn ping(url: &str) -> anyhow::Result<()> {
    let sent = http::client(&[url.to_owned()])?.get(url).send().await;
    let status = sent.map_err(|error| error.without_url())?.status();
    anyhow::ensure!(status.is_success(), "alerts.ping_url responded with {status}");
    Ok(())
}
