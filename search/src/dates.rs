//! English words for dates, so that "june", "saturday" and "2026" find events on these days, in
//! local time.

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
const WEEKDAYS: [&str; 7] =
    ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
/// Microseconds of a day.
const DAY_US: u64 = 86_400_000_000;
/// Letters in the short forms of months and weekdays.
const SHORT: usize = 3;

/// A date in the local time of an event. Month 0 means that the date is unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LocalDay {
    pub year: u16,
    /// 1 to 12.
    pub month: u8,
    /// 1 to 31.
    pub day: u8,
    /// 1 (Monday) to 7 (Sunday).
    pub weekday: u8,
}

impl LocalDay {
    /// The words that match this date, separated by spaces.
    pub(crate) fn words(self) -> String {
        let (Some(month), Some(weekday)) = (nth(&MONTHS, self.month), nth(&WEEKDAYS, self.weekday))
        else {
            return String::new();
        };
        let suffix = match self.day {
            1 | 21 | 31 => "st",
            2 | 22 => "nd",
            3 | 23 => "rd",
            _ => "th",
        };
        let short_month = &month[..SHORT];
        let short_day = &weekday[..SHORT];
        let day = self.day;
        let others = match (self.month, self.weekday) {
            (9, 4) => " sept thur thurs",
            (9, 2) => " sept tues",
            (9, _) => " sept",
            (_, 4) => " thur thurs",
            (_, 2) => " tues",
            _ => "",
        };
        format!(
            "{weekday} {short_day} {day} {day}{suffix} {month} {short_month} {}{others}",
            self.year
        )
    }

    /// The number of months since year 0; `None` for an unknown date.
    pub(crate) fn month_number(self) -> Option<u64> {
        (self.month > 0).then(|| u64::from(self.year) * 12 + u64::from(self.month) - 1)
    }
}

/// Days relative to today.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Days {
    /// This many days after today.
    After(u64),
    /// Saturday and Sunday of this week.
    Weekend,
}

impl Days {
    /// The days that a word names.
    pub(crate) fn from_word(word: &str) -> Option<Self> {
        match word {
            "today" | "tonight" => Some(Self::After(0)),
            "tomorrow" => Some(Self::After(1)),
            "weekend" => Some(Self::Weekend),
            _ => None,
        }
    }

    /// Whether `at` is on one of these days, relative to `now`. Both are local times of the same
    /// city, in microseconds.
    pub(crate) fn contains(self, at_us: u64, now_us: u64) -> bool {
        let day = at_us / DAY_US;
        let today = now_us / DAY_US;
        // 1 January 1970 was a Thursday. 0 is Monday.
        let weekday = |day: u64| (day + 3) % 7;
        match self {
            Self::After(days) => day == today + days,
            Self::Weekend => day >= today && day - today <= 6 - weekday(today) && weekday(day) >= 5,
        }
    }
}

/// Formats a month number, as in "2026-07".
pub(crate) fn month_text(number: u64) -> String {
    format!("{:04}-{:02}", number / 12, number % 12 + 1)
}

fn nth(names: &'static [&'static str], number: u8) -> Option<&'static str> {
    usize::from(number).checked_sub(1).and_then(|at| names.get(at)).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_are_named_from_today() {
        // Days since 1970: the 4th is a Monday, the 9th a Saturday, the 10th a Sunday.
        let fits = |word: &str, day: u64, today: u64| {
            Days::from_word(word).unwrap().contains(day * DAY_US + 1, today * DAY_US + 2)
        };
        assert_eq!(
            [
                fits("tonight", 5, 5),
                fits("today", 6, 5),
                fits("tomorrow", 6, 5),
                fits("tomorrow", 5, 5)
            ],
            [true, false, true, false]
        );

        let weekend =
            |today| (4..18).filter(|day| fits("weekend", *day, today)).collect::<Vec<_>>();
        assert_eq!(
            [weekend(4), weekend(8), weekend(9), weekend(10)],
            [vec![9, 10], vec![9, 10], vec![9, 10], vec![10]]
        );
        assert_eq!(Days::from_word("monday"), None);
    }

    #[test]
    fn days_have_words() {
        let day = LocalDay { year: 2026, month: 6, day: 13, weekday: 6 };
        assert_eq!(day.words(), "saturday sat 13 13th june jun 2026");
        assert_eq!(
            LocalDay { month: 9, weekday: 4, ..day }.words(),
            "thursday thu 13 13th september sep 2026 sept thur thurs"
        );
        assert_eq!(month_text(day.month_number().unwrap()), "2026-06");
        assert_eq!(month_text(LocalDay { month: 12, ..day }.month_number().unwrap()), "2026-12");
        for wrong in
            [LocalDay::default(), LocalDay { month: 13, ..day }, LocalDay { weekday: 8, ..day }]
        {
            assert_eq!(wrong.words(), "");
        }
        assert_eq!(LocalDay::default().month_number(), None);
    }
}
