//! Reads a time of day.

use jiff::civil::Time;
use jiff::tz::Offset;

use super::Rest;

/// A time of day, with its offset from UTC if one was written.
pub type Clock = (Time, Option<Offset>);

/// Reads a whole text: "19:30", "19:30:00+02:00", "19.30", "19h30", "um 20 Uhr" or "7:30 PM".
pub fn clock(text: &str) -> Option<Clock> {
    let text = text.to_lowercase();
    let mut rest = Rest(text.trim_start_matches('@').trim());
    rest.skip_word(&["at", "um", "ab"]);
    if matches!(rest.0, "noon" | "12 noon") {
        return Some((Time::constant(12, 0, 0, 0), None));
    }

    let hour: i8 = rest.digits().parse().ok()?;
    let minute = number_after(&mut rest, &[":", ".", "h", " uhr "]);
    let second = number_after(&mut rest, &[":"]);
    let suffix = rest.0.strip_prefix(".000").unwrap_or(rest.0);
    let suffix = suffix.replace(|letter: char| letter == '.' || letter.is_whitespace(), "");
    let (hour, offset) = match suffix.as_str() {
        // A bare number may be anything, and "20.10." is a day.
        "" if minute.is_none() || rest.0.ends_with('.') => return None,
        "" | "h" | "hrs" | "uhr" => (hour, None),
        "am" if (1..=12).contains(&hour) => (hour % 12, None),
        "pm" if (1..=12).contains(&hour) => (hour % 12 + 12, None),
        "z" | "utc" => (hour, Some(Offset::UTC)),
        // Only after seconds or a plus sign, because "19:30-22:00" is a start and an end.
        _ if suffix.starts_with('+') || second.is_some() => (hour, Some(offset(&suffix)?)),
        _ => return None,
    };
    Some((Time::new(hour, minute.unwrap_or(0), second.unwrap_or(0), 0).ok()?, offset))
}

/// Consumes one of the marks and two digits, or nothing.
fn number_after(rest: &mut Rest<'_>, marks: &[&str]) -> Option<i8> {
    let text = rest.0;
    let mut after = Rest(marks.iter().find_map(|mark| text.strip_prefix(*mark))?);
    let number = Some(after.digits()).filter(|digits| digits.len() == 2)?.parse().ok()?;
    *rest = after;
    Some(number)
}

/// Parses "+02:00" and "-0500".
fn offset(text: &str) -> Option<Offset> {
    let number = text.strip_prefix(['+', '-'])?.replace(':', "");
    let number = i32::from(
        number
            .parse::<u16>()
            .ok()
            .filter(|&value| number.len() == 4 && value <= 1400 && value % 100 < 60)?,
    );
    Offset::from_seconds(
        (number / 100 * 3600 + number % 100 * 60) * if text.starts_with('-') { -1 } else { 1 },
    )
    .ok()
}
