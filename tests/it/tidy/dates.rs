//! Literal dates that would expire.

use super::source::{files, none, without_comment};

/// Earlier years were over when this check was written, so their dates cannot expire.
const FIRST_YEAR: u16 = 2027;

/// These dates meet no clock.
const WITHOUT_CLOCK: [&str; 3] =
    ["jepsen/src/check/queue/tests.rs", "tests/src/fuzz/seeds.rs", "tests/it/tidy/dates.rs"];

/// Whether a line has a year and a month that can expire.
fn has_date(line: &str) -> bool {
    line.match_indices('-').any(|(at, _)| {
        let year = line.get(at.saturating_sub(4)..at).and_then(|text| text.parse().ok());
        let month = line.get(at + 1..at + 3).and_then(|text| text.parse::<u8>().ok());
        matches!((year, month), (Some(FIRST_YEAR..3000), Some(1..=12)))
    })
}

#[test]
fn future_dates_derive_from_today() {
    assert!(has_date("to=2031-05-01") && !has_date("from=2020-01-01, seats 2031-2040"));
    let mut complaints = Vec::new();
    for folder in ["tests/it", "tests/src", "bench", "jepsen", "web/browser"] {
        let mut files = files(folder, &["rs", "py", "mjs"]);
        files.retain(|(path, _)| !WITHOUT_CLOCK.contains(&path.as_str()));
        for (path, text) in files {
            let lines = text.lines().filter(|line| has_date(without_comment(line)));
            complaints.extend(lines.map(|line| {
                format!("{path}: {}: this date expires; see tests/src/dates.rs", line.trim())
            }));
        }
    }
    none(&complaints);
}
