//! Dates that are in the future whenever a test runs.

use std::sync::LazyLock;

use jiff::Timestamp;
use jiff::civil::{Weekday, date};
use jiff::tz::TimeZone;

/// The year of the tests' events: the first that is at least four years ahead, and whose 1 May is a
/// Thursday. From March on, all such years have the same weekdays and the same changes of the
/// clocks, in Berlin on 30 March and 26 October. It may be a leap year.
pub fn year() -> i16 {
    // Read once, for a run that passes New Year.
    static YEAR: LazyLock<i16> = LazyLock::new(|| {
        let mut year = Timestamp::now().to_zoned_datetime(TimeZone::UTC).year() + 4;
        while date(year, 5, 1).weekday() != Weekday::Thursday {
            year += 1;
        }
        year
    });
    *YEAR
}

/// Replaces each `YYYY` with [`year`]. The text is leaked, so that it fits where a literal does.
pub fn dated(text: &str) -> &'static str {
    text.replace("YYYY", &year().to_string()).leak()
}
