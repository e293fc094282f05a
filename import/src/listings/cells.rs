//! Reads dates, times and amounts as spreadsheets write them in different countries. A text with
//! two meanings is refused.

use boxoffice_ledger::model::orders::TaxRate;
use boxoffice_ledger::money::Currency;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use crate::message::Reason;
use crate::written::{self, Clock, DateOrder, Written};

/// Signs that stand for one currency only.
const SIGNS: [(&str, &str); 5] =
    [("€", "EUR"), ("£", "GBP"), ("zł", "PLN"), ("Kč", "CZK"), ("₹", "INR")];
/// Signs that do not decide the currency.
const SHARED_SIGNS: [&str; 7] = ["", "$", "¥", "￥", "kr", "Fr", "R$"];
/// Words for the price 0.
const FREE: [&str; 6] = ["free", "frei", "eintritt frei", "kostenlos", "gratis", "gratuit"];

/// A date, a time of day, or both. A date needs its year, so "20.10" is a time.
pub fn date_and_time(
    text: &str,
    order: Option<DateOrder>,
) -> Result<(Option<Date>, Option<Clock>), Reason> {
    if let Some(clock) = written::clock(text) {
        return Ok((None, Some(clock)));
    }
    let Written { day, clock } = written::read(text, order)?;
    let date = day.map(|day| day.date().ok_or(Reason::NoYear)).transpose()?;
    // Spreadsheets add their day zero, around 1900, to a time.
    Ok((date.filter(|date| clock.is_none() || !(1899..=1904).contains(&date.year())), clock))
}

/// The moment of a local time, in microseconds since the Unix epoch.
pub fn moment(day: Date, (time, offset): Clock, zone: &TimeZone) -> Result<u64, Reason> {
    let zone = offset.map_or_else(|| zone.clone(), TimeZone::fixed);
    let at = zone.to_ambiguous_timestamp(day.to_datetime(time)).unambiguous();
    let at = at.map_err(|_invalid| Reason::ClockChange)?;
    u64::try_from(at.as_microsecond()).map_err(|_out_of_range| Reason::TooEarly)
}

/// A price in minor units of `currency`. It may have that currency's sign, but no other.
pub fn price(text: &str, currency: Currency) -> Result<u64, Reason> {
    let (number, signed) = split_price(text)?;
    if signed.is_some_and(|signed| signed != currency) || has_foreign_sign(text, currency) {
        return Err(Reason::OtherCurrency);
    }
    amount(number, currency.decimals().unwrap_or(2))
}

/// Separates the number in a price from its currency. The currency is `None` if there is no sign,
/// or one that several share.
pub fn split_price(text: &str) -> Result<(&str, Option<Currency>), Reason> {
    if FREE.contains(&text.to_lowercase().as_str()) {
        return Ok(("0", None));
    }
    let is_digit = |letter: char| letter.is_ascii_digit();
    let begin = text.find(is_digit).ok_or(Reason::NotPrice)?;
    let end = text.rfind(is_digit).ok_or(Reason::NotPrice)? + 1;

    // "25,-" and "25.--" are whole amounts.
    let after = text[end..]
        .strip_prefix([',', '.'])
        .map_or(&text[end..], |rest| rest.trim_start_matches(['-', '–']));
    let sign = format!("{}{}", text[..begin].trim(), after.trim());

    // The dot of "kr." ends an abbreviation. That of "$.50" does not.
    let name =
        sign.strip_suffix('.').filter(|name| name.ends_with(char::is_alphabetic)).unwrap_or(&sign);
    if SHARED_SIGNS.contains(&name) {
        return Ok((&text[begin..end], None));
    }
    Ok((&text[begin..end], Some(currency(name).ok_or(Reason::NotPrice)?)))
}

/// Whether a price has one of the shared signs, although its currency has a sign of its own: "$25"
/// is not in euros.
pub fn has_foreign_sign(price: &str, currency: Currency) -> bool {
    SIGNS.iter().any(|(_, code)| *code == currency.code())
        && SHARED_SIGNS.iter().any(|sign| !sign.is_empty() && price.contains(sign))
}

/// A currency by its code or sign.
pub fn currency(text: &str) -> Option<Currency> {
    let code = SIGNS.iter().find(|(sign, _)| *sign == text).map_or(text, |(_, code)| code);
    Currency::parse(&code.to_ascii_uppercase()).filter(|currency| currency.decimals().is_some())
}

/// A number in units of its last decimal place: 123450 for "1.234,50", "1,234.50", "1 234,5" and
/// "1'234.50", with two decimals.
///
/// The last dot or comma is the decimal mark, unless exactly three digits follow and nothing else
/// separates thousands in another way. With three decimals, both readings of "1,250" are possible,
/// so it is refused. "1.250" is how those currencies are written.
pub fn amount(text: &str, decimals: u32) -> Result<u64, Reason> {
    let is_mark = |letter: char| ".,'’".contains(letter) || letter.is_whitespace();
    let (whole, fraction) =
        match text.rfind(['.', ',']).map(|at| (&text[..at], &text[at..=at], &text[at + 1..])) {
            Some((before, mark, _)) if before.contains(mark) => (text, ""),
            Some((before, mark, after)) if after.len() == 3 && !before.contains(is_mark) => {
                match (decimals, mark) {
                    (3, ".") => (before, after),
                    (3, _) => return Err(Reason::AmbiguousPrice),
                    _ => (text, ""),
                }
            }
            Some((before, _, after)) => (before, after),
            None => (text, ""),
        };
    let groups: Vec<&str> = whole.split(is_mark).collect();
    let is_grouped = match groups[..] {
        // Indian numbers have groups of two digits.
        [first, ref middle @ .., last] => {
            (1..=3).contains(&first.len())
                && !first.starts_with('0')
                && middle.iter().all(|group| matches!(group.len(), 2 | 3))
                && last.len() == 3
        }
        _ => !whole.is_empty(),
    };
    let fraction = fraction.trim_end_matches('0');
    let places = decimals as usize;
    let all = format!("{}{fraction:0<places$}", groups.concat());
    if !is_grouped || fraction.len() > places || !all.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(Reason::NotPrice);
    }
    all.parse().map_err(|_out_of_range| Reason::NotPrice)
}

/// A percentage such as "7", "7,7 %" or "8.875%", in parts per million. "0.07" is refused, because
/// spreadsheets store 7 % like that.
pub fn tax_ppm(text: &str) -> Option<u32> {
    let number = text.trim_end_matches('%').trim_end();
    let (whole, fraction) = number.split_once(['.', ',']).unwrap_or((number, ""));
    let fraction = fraction.trim_end_matches('0');
    let ppm: u32 = format!("{whole}{fraction:0<4}").parse().ok()?;
    let is_share = (1..10_000).contains(&ppm) && !text.ends_with('%');
    (!whole.is_empty() && fraction.len() <= 4 && !is_share && ppm <= TaxRate::PPM_MAX)
        .then_some(ppm)
}
