//! The days on which an event takes place, by the calendar at its venue. Searches, lists, pages
//! and tickets all use this rule.

use boxoffice_ledger::command::Event;
use boxoffice_ledger::time::{Millis, Timestamp};
use jiff::civil::{Date, Time, date, time};

use crate::zones;

/// When a new day of a festival begins. The hours before belong to the previous evening.
pub const DAY_BEGINS: Time = time(5, 0, 0, 0);
/// The same for an event of up to 24 hours, such as a club night.
const NOON: Time = time(12, 0, 0, 0);
const DAY: Millis = Millis::from_mins(24 * 60);

/// The first and the last day of an event. Both are included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Days {
    pub first: Date,
    pub last: Date,
}

impl Days {
    /// The days from a start to an end, in an IANA time zone. Without an end, there is one.
    pub fn new(start: Timestamp, end: Option<Timestamp>, zone: &str) -> Self {
        let first = zones::local(start, zone).date();
        let last = end.and_then(|end| {
            let night_ends = if end.since(start) > DAY { DAY_BEGINS } else { NOON };
            let end = zones::local(end, zone);
            if end.time() > night_ends { Some(end.date()) } else { end.date().yesterday().ok() }
        });
        Self { first, last: last.unwrap_or(first).max(first) }
    }

    pub fn is_several(self) -> bool {
        self.last > self.first
    }

    /// Each day, in order.
    pub fn all(self) -> impl Iterator<Item = Date> {
        std::iter::successors(Some(self.first), |day| day.tomorrow().ok())
            .take_while(move |day| *day <= self.last)
    }

    /// The start of the last day, encoded as if local time were UTC.
    pub fn last_midnight(self) -> Timestamp {
        let since_epoch = self.last.duration_since(date(1970, 1, 1));
        Timestamp(u64::try_from(since_epoch.as_micros()).unwrap_or(0))
    }
}

/// The days of an event. While it waits for a new date, they are the old ones.
pub fn of(event: &Event, zone: &str) -> Days {
    Days::new(event.starts_at, event.ends_at(), zone)
}

/// The last day of an event, if it has several.
pub fn last_of_several(event: &Event, zone: &str) -> Option<Date> {
    event.duration.map(|_| of(event, zone)).filter(|days| days.is_several()).map(|days| days.last)
}

/// The days under which lists and searches find an event; `None` while it waits for a new date. A
/// bundle has only its first day, or a season would match every day of the year.
pub fn listed(event: &Event, zone: &str) -> Option<Days> {
    let end = event.ends_at().filter(|_| event.bundle().is_none());
    (!event.is_undated).then(|| Days::new(event.starts_at, end, zone))
}

/// The end of an event, if it has several days. Lists and searches have it until then, even if its
/// sale has ended.
pub fn runs_until(event: &Event, zone: &str) -> Option<Timestamp> {
    event.ends_at().filter(|_| listed(event, zone).is_some_and(Days::is_several))
}

/// When lists and searches stop counting an event as upcoming.
pub fn listed_until(event: &Event, zone: &str) -> Timestamp {
    if event.bundle().is_some() {
        return event.sales_end();
    }
    event.over_at().max(runs_until(event, zone).unwrap_or(Timestamp(0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_night_belongs_to_the_evening_before() {
        // The start and the end in October 2031, and the days. Berlin's clocks change on the 26th.
        let cases: [(&str, &str, &[i8]); 11] = [
            ("10T20:00", "10T23:00", &[10]),
            ("10T20:00", "11T00:00", &[10]),
            ("10T20:00", "11T01:00", &[10]),
            ("10T23:00", "11T09:00", &[10]),
            ("10T00:30", "10T04:00", &[10]),
            ("10T00:00", "11T02:00", &[10]),
            ("10T18:00", "11T16:00", &[10, 11]),
            ("10T14:00", "12T11:00", &[10, 11, 12]),
            ("10T14:00", "13T02:00", &[10, 11, 12]),
            ("24T14:00", "26T05:00", &[24, 25]),
            ("24T14:00", "26T05:01", &[24, 25, 26]),
        ];
        for zone in ["Europe/Berlin", "America/Los_Angeles", "Pacific/Auckland"] {
            let at = |text: &str| {
                let local = format!("2031-10-{text}").parse().unwrap();
                let at = zones::find(zone).unwrap().to_timestamp(local).unwrap();
                Timestamp(at.as_microsecond().unsigned_abs())
            };
            for (start, end, expected) in cases {
                let days = Days::new(at(start), Some(at(end)), zone);
                let found: Vec<i8> = days.all().map(Date::day).collect();
                assert_eq!(found, expected, "{start} to {end} in {zone}");
            }
        }
        assert_eq!(Days::new(Timestamp(u64::MAX), None, "Nowhere/Land").all().count(), 1);
    }
}
