//! When to retry an e-mail after an unknown outcome. It counts as a temporary failure, and is
//! retried for days (RFC 5321, 3.8 and 4.5.4.1). But each try may deliver a copy, so they are few.

use boxoffice_ledger::command::Unconfirmed;
use boxoffice_ledger::time::{Millis, Timestamp};

const DAY: Millis = Millis::from_mins(24 * 60);
/// The pause after each try. Together they exceed three days.
const PAUSES: [Millis; 8] = [
    Millis::from_secs(10),
    Millis::from_mins(1),
    Millis::from_mins(10),
    Millis::from_mins(60),
    Millis::from_mins(6 * 60),
    DAY,
    DAY,
    DAY,
];
/// The try after the pause of ten minutes.
const LASTING_TRIES: u32 = 4;

/// Counts a try that ended now. `None` if the e-mail is given up.
pub fn count(before: Option<Unconfirmed>, now: Timestamp) -> Option<Unconfirmed> {
    let tries = before.map_or(0, |before| before.tries) + 1;
    (tries as usize <= PAUSES.len()).then_some(Unconfirmed { tries, at: now })
}

/// A time far ahead was recorded by a wrong clock, and delays nothing.
pub fn is_due(Unconfirmed { tries, at }: Unconfirmed, now: Timestamp) -> bool {
    let pause = PAUSES.get(tries.saturating_sub(1) as usize).unwrap_or(&DAY);
    now.since(at).max(at.since(now)) >= *pause
}

/// Whether the operator should hear of it.
pub fn is_lasting(unconfirmed: Unconfirmed) -> bool {
    unconfirmed.tries >= LASTING_TRIES
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nine_tries_take_more_than_three_days() {
        let mut now = Timestamp(0);
        let mut last = None;
        let mut pauses_s = Vec::new();
        while let Some(tries) = count(last, now) {
            while !is_due(tries, now) {
                now = now.plus(Millis::from_secs(1));
            }
            pauses_s.push(now.since(tries.at).0 / 1000);
            last = Some(tries);
        }
        assert_eq!(pauses_s, [10, 60, 600, 3_600, 21_600, 86_400, 86_400, 86_400]);
    }

    #[test]
    fn a_try_under_a_clock_that_was_a_year_ahead_does_not_delay_the_next() {
        let ahead = Timestamp(0).plus(Millis(365 * DAY.0));
        assert!(is_due(Unconfirmed { tries: 6, at: ahead }, Timestamp(0)));
    }
}
