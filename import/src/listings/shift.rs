//! Moves the dates of past listings into the future.

const WEEK_US: u64 = 7 * 24 * 3_600 * 1_000_000;

/// How far dates are moved: a number of whole weeks that is as close as possible to whole years.
/// Weekday, local time and season stay the same, and so does the offset from UTC.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Shift {
    /// Approximate number of years, for people.
    pub years: u32,
    /// Exact number of weeks.
    pub weeks: u32,
}

impl Shift {
    /// The smallest shift that moves `earliest_us` past `now_us` (both in microseconds since the
    /// Unix epoch).
    pub fn into_future(earliest_us: u64, now_us: u64) -> Shift {
        let mut shift = Shift::default();
        while shift.apply(earliest_us) <= now_us && shift.years < 10_000 {
            let years = shift.years + 1;
            // 365.2425 days in a year, rounded to whole weeks.
            let weeks = (u64::from(years) * 3_652_425 + 35_000) / 70_000;
            shift = Shift { years, weeks: weeks as u32 };
        }
        shift
    }

    fn apply(self, at_us: u64) -> u64 {
        at_us.saturating_add(u64::from(self.weeks) * WEEK_US)
    }

    /// Keeps the local time in this zone, also if the clocks change in another week of the new
    /// year.
    pub fn apply_in(self, at_us: u64, zone: &str) -> u64 {
        let local = crate::zones::local(boxoffice_ledger::time::Timestamp(at_us), zone);
        let moved =
            jiff::Span::new().try_weeks(self.weeks).and_then(|weeks| local.checked_add(weeks));
        moved.map_or(u64::MAX, |moved| moved.timestamp().as_microsecond().unsigned_abs())
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;

    fn us(text: &str) -> u64 {
        text.parse::<Timestamp>().unwrap().as_microsecond() as u64
    }

    #[test]
    fn the_shift_keeps_weekday_local_time_and_season() {
        let start = us("2026-06-11T19:00:00Z");
        assert_eq!(
            Shift::into_future(start, us("2026-11-22T12:00:00Z")),
            Shift { years: 1, weeks: 52 }
        );
        assert_eq!(Shift::into_future(start, us("2026-06-11T00:00:00Z")), Shift::default());
        assert_eq!(
            Shift { years: 1, weeks: 52 }.apply_in(us("2026-03-10T20:00-04"), "America/New_York"),
            us("2027-03-09T20:00-05")
        );

        // After half a century it is still summer.
        let far = Shift::into_future(start, us("2076-01-01T00:00:00Z"));
        let landed = far.apply(start);
        assert!(
            landed >= us("2076-06-07T00:00:00Z") && landed <= us("2076-06-16T00:00:00Z"),
            "{far:?}"
        );
        assert_eq!(Shift::into_future(0, u64::MAX).years, 10_000);
    }
}
