//! The text of a workbook's cell, in the one spelling that no reader of columns takes for anything
//! else. A cell's format counts where it carries meaning: leading zeros, a currency, a percentage.

use std::fmt::Write;

use calamine::{DataRef, ExcelDateTime, NumberFormat};
use jiff::Unit;
use jiff::civil::DateTime;

/// Spreadsheets keep this many digits of a number.
const DIGITS: usize = 15;
const DAY_S: f64 = 86_400.0;
/// Formats from this number on are the file's own. The others depend on the reader's country.
const OWN_FORMATS: u32 = 164;

pub fn push_shown(text: &mut String, value: &DataRef<'_>, format: Option<&NumberFormat>) {
    // Further sections are for negative numbers, zero and text.
    let code = format.and_then(|format| format.format_code.split(';').next()).unwrap_or_default();
    let is_own = format.is_some_and(|format| format.format_id.is_none_or(|id| id >= OWN_FORMATS));
    // Writing to a string cannot fail.
    let _ = match value {
        DataRef::Empty => Ok(()),
        DataRef::SharedString(cell) => text.write_str(cell),
        DataRef::String(cell) | DataRef::DateTimeIso(cell) | DataRef::DurationIso(cell) => {
            text.write_str(cell)
        }
        DataRef::Bool(value) => write!(text, "{value}"),
        DataRef::Error(error) => write!(text, "{error}"),
        DataRef::Int(value) => write!(text, "{value}"),
        DataRef::Float(value) if code.ends_with('%') => write!(text, "{}%", exact(value * 100.0)),
        DataRef::Float(value) => match currency(code).filter(|_| is_own) {
            Some(sign) => write!(text, "{} {sign}", number(*value, code)),
            None => text.write_str(&number(*value, code)),
        },
        DataRef::DateTime(time) => {
            text.write_str(&date(time, code).unwrap_or_else(|| exact(time.as_f64())))
        }
    };
}

fn number(value: f64, code: &str) -> String {
    // Such a code has lost its last digits, which `sold::rows::is_mangled` reports.
    if value.abs() >= 10_f64.powi(DIGITS as i32) {
        return format!("{value:E}").replace('E', "E+");
    }
    if value.fract() == 0.0 && code.bytes().all(|digit| digit == b'0') {
        return format!("{value:0width$}", width = code.len().min(2 * DIGITS));
    }
    let decimals = code.split_once("0.").map_or("", |(_, decimals)| decimals);
    let text = match decimals.bytes().take_while(|digit| *digit == b'0').count() {
        // A fraction that the format hides may be cents.
        decimals @ 2..=DIGITS if value.fract() != 0.0 => format!("{value:.decimals$}"),
        _ => exact(value),
    };
    // A reader of prices takes 1.250 for more than a thousand.
    let has_three = text.split_once('.').is_some_and(|(_, fraction)| fraction.len() == 3);
    if has_three { text + "0" } else { text }
}

/// Without the error of binary fractions: 0.3 for 0.1 + 0.2.
fn exact(value: f64) -> String {
    let rounded = || format!("{value:.*e}", DIGITS - 1).parse().unwrap_or(value);
    if value.fract() == 0.0 { value } else { rounded() }.to_string()
}

/// The sign in `[$€-407]`, `[$CHF]`, `"€"` or `$#,##0.00`.
fn currency(code: &str) -> Option<&str> {
    match code.split_once("[$") {
        Some((_, rest)) => rest.split(['-', ']']).next().filter(|sign| !sign.is_empty()),
        None => code.matches(['€', '£', '$']).next(),
    }
}

/// A date, a time of day, or both. Midnight counts as a time only if the format shows hours.
fn date(time: &ExcelDateTime, code: &str) -> Option<String> {
    let clock = |seconds: u32| match (seconds / 3_600, seconds / 60 % 60, seconds % 60) {
        (hour, minute, 0) => format!("{hour:02}:{minute:02}"),
        (hour, minute, second) => format!("{hour:02}:{minute:02}:{second:02}"),
    };
    let seconds = (time.as_f64() * DAY_S).round();
    if (0.0..DAY_S).contains(&seconds) {
        return Some(clock(seconds as u32));
    }

    let (year, month, day, hour, minute, second, ms) = time.to_ymd_hms_milli();
    let [month, day, hour, minute, second] =
        [month, day, hour, minute, second].map(u8::cast_signed);
    let nanoseconds = i32::from(ms) * 1_000_000;
    let at = DateTime::new(year.try_into().ok()?, month, day, hour, minute, second, nanoseconds);
    let day = at.ok()?.round(Unit::Second).ok()?.date();
    Some(match (seconds % DAY_S) as u32 {
        0 if !code.contains(':') => day.to_string(),
        seconds => format!("{day} {}", clock(seconds)),
    })
}
