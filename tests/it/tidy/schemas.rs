//! A schema takes its list of values from an enum, so that it cannot disagree with the code.

use super::source::{files, none, production_code};

/// One row for each other list: its file in `api/src`, and why it has no enum.
const EXCEPTIONS: [(&str, &str); 7] = [
    ("backend/cluster/cluster_status.rs", "it repeats the roles that other nodes report"),
    ("backend/cluster/members.rs", "the enum of roles is in raft, which api must not use"),
    ("route/changes/webhooks.rs", "the kinds of change, and a wildcard"),
    ("route/media.rs", "widths are numbers"),
    ("route/payments/journal.rs", "the tenders that move money, `online` and `by_hand`"),
    ("route/payments/report.rs", "the tenders, and `online` for an order without one"),
    ("route/site.rs", "it comes from the table of error codes"),
];

#[test]
fn lists_of_values_come_from_enums() {
    let mut unused = EXCEPTIONS.to_vec();
    let mut complaints = Vec::new();
    for (path, text) in files("api/src", &["rs"]) {
        for line in production_code(&text).lines().filter(|line| is_hand_written(line)) {
            if let Some(at) = unused.iter().position(|(file, _)| path.ends_with(file)) {
                unused.remove(at);
            } else {
                complaints.push(format!("{path}: use Variant<T> or Named<T> for {}", line.trim()));
            }
        }
    }
    complaints.extend(unused.iter().map(|(file, why)| format!("{file}: unused exception: {why}")));
    none(&complaints);
}

fn is_hand_written(line: &str) -> bool {
    (line.contains(r#""enum" ="#) || line.contains(r#""enum":"#)) && !line.contains("::VARIANTS")
}
