//! The currencies and amounts that Stripe charges, and its units, which differ from ISO 4217 for a
//! few currencies (<https://docs.stripe.com/currencies>). The adapter and the limits of prices and
//! holds use these tables.

use boxoffice_ledger::money::{Currency, Money};
use serde_json::Value;

use crate::payments::{NoResponse, Payable};

/// The currencies in which Stripe charges cards, for accounts in all countries together. Sorted for
/// binary search.
#[rustfmt::skip]
const CHARGED: &[&str] = &[
    "AED", "AFN", "ALL", "AMD", "AOA", "ARS", "AUD", "AWG", "AZN", "BAM", "BBD", "BDT", "BHD",
    "BIF", "BMD", "BND", "BOB", "BRL", "BSD", "BWP", "BYN", "BZD", "CAD", "CDF", "CHF", "CLP",
    "CNY", "COP", "CRC", "CVE", "CZK", "DJF", "DKK", "DOP", "DZD", "EGP", "ETB", "EUR", "FJD",
    "FKP", "GBP", "GEL", "GIP", "GMD", "GNF", "GTQ", "GYD", "HKD", "HNL", "HTG", "HUF", "IDR",
    "ILS", "INR", "ISK", "JMD", "JOD", "JPY", "KES", "KGS", "KHR", "KMF", "KRW", "KWD", "KYD",
    "KZT", "LAK", "LBP", "LKR", "LRD", "LSL", "MAD", "MDL", "MGA", "MKD", "MMK", "MNT", "MOP",
    "MUR", "MVR", "MWK", "MXN", "MYR", "MZN", "NAD", "NGN", "NIO", "NOK", "NPR", "NZD", "OMR",
    "PAB", "PEN", "PGK", "PHP", "PKR", "PLN", "PYG", "QAR", "RON", "RSD", "RUB", "RWF", "SAR",
    "SBD", "SCR", "SEK", "SGD", "SHP", "SLE", "SOS", "SRD", "SZL", "THB", "TJS", "TND", "TOP",
    "TRY", "TTD", "TWD", "TZS", "UAH", "UGX", "USD", "UYU", "UZS", "VND", "VUV", "WST", "XAF",
    "XCD", "XCG", "XOF", "XPF", "YER", "ZAR", "ZMW",
];

/// The smallest payment, in minor units of ISO 4217. Stripe documents no minimum for other
/// currencies. It converts them to the currency of the account, whose minimum then applies.
#[rustfmt::skip]
const AMOUNTS_MIN: &[(&str, u64)] = &[
    ("AED", 200), ("ARS", 50), ("AUD", 50), ("BRL", 50), ("CAD", 50), ("CHF", 50), ("COP", 50),
    ("CZK", 1500), ("DKK", 250), ("EUR", 50), ("GBP", 30), ("HKD", 400), ("HUF", 17_500),
    ("IDR", 50), ("ILS", 50), ("INR", 50), ("JPY", 50), ("KRW", 50), ("MXN", 1000), ("MYR", 200),
    ("NOK", 300), ("NZD", 50), ("PHP", 50), ("PLN", 200), ("RON", 200), ("RUB", 50), ("SEK", 300),
    ("SGD", 50), ("THB", 1000), ("USD", 50), ("ZAR", 50),
];

/// The largest payment by card, in Stripe's unit: twelve digits.
const AMOUNT_MAX: u64 = 999_999_999_999;

/// The largest payment by most other methods: eight digits.
const MOST_BY_ANY_METHOD: u64 = 99_999_999;

/// Currencies in which eight digits are far more than any ticket order needs, so that every payment
/// method works. In others, a limit of eight digits would exclude normal orders.
const EIGHT_DIGITS: &[&str] = &[
    "AED", "AUD", "BRL", "CAD", "CHF", "CZK", "DKK", "EUR", "GBP", "HKD", "MXN", "MYR", "NOK",
    "NZD", "PLN", "RON", "SEK", "SGD", "THB", "USD",
];

/// Stripe's unit in minor units of ISO 4217, as a fraction.
fn unit(currency: Currency) -> (u64, u64) {
    match currency.code() {
        // No decimals in ISO 4217, two at Stripe.
        "ISK" | "UGX" => (1, 100),
        // Two decimals in ISO 4217, none at Stripe.
        "MGA" => (100, 1),
        _ => (1, 1),
    }
}

/// All amounts in a currency are multiples of this, in minor units of ISO 4217.
fn step(currency: Currency) -> u64 {
    match currency.code() {
        // The third decimal must be zero.
        "BHD" | "JOD" | "KWD" | "OMR" | "TND" => 10,
        _ => unit(currency).0,
    }
}

/// The totals that Stripe charges in a currency; `None` = it does not charge in this currency.
pub fn payable(currency: Currency) -> Option<Payable> {
    let code = currency.code();
    CHARGED.binary_search(&code).ok()?;
    let least = AMOUNTS_MIN.iter().find(|(known, _)| *known == code).map_or(0, |(_, least)| *least);
    let most = minor_units(
        currency,
        if EIGHT_DIGITS.contains(&code) { MOST_BY_ANY_METHOD } else { AMOUNT_MAX },
    );
    let step = step(currency);
    Some(Payable { least, step, most: most - most % step })
}

/// An amount in Stripe's unit, rounded down to an amount that Stripe accepts. Payments are always
/// such amounts. The refund of some tickets may not be, because a discount is divided among tickets
/// in whole minor units.
pub fn write(money: Money) -> String {
    stripe_units(money).to_string()
}

fn stripe_units(money: Money) -> u64 {
    let (worth, of) = unit(money.currency);
    (money.amount - money.amount % step(money.currency)).saturating_mul(of) / worth
}

/// Converts an amount in Stripe's unit to minor units of ISO 4217.
fn minor_units(currency: Currency, amount: u64) -> u64 {
    let (worth, of) = unit(currency);
    amount.saturating_mul(worth) / of
}

/// Reads an amount from one of Stripe's objects.
///
/// # Errors
/// When the object has no such amount, or no known currency.
pub fn read(object: &Value, amount: &Value) -> Result<u64, NoResponse> {
    Ok(minor_units(currency(object)?, amount.as_u64().ok_or(NoResponse)?))
}

/// The currency of one of Stripe's objects.
///
/// # Errors
/// When it has no known currency.
pub fn currency(object: &Value) -> Result<Currency, NoResponse> {
    object["currency"]
        .as_str()
        .and_then(|code| Currency::parse(&code.to_ascii_uppercase()))
        .ok_or(NoResponse)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn currency(code: &str) -> Currency {
        Currency::parse(code).unwrap()
    }

    #[test]
    fn amounts_survive_a_round_trip() {
        for (code, amount, written) in [
            ("EUR", 2_550, "2550"),
            ("JPY", 4_800, "4800"),
            ("UGX", 50_000, "5000000"),
            ("ISK", 990, "99000"),
            ("MGA", 500_000, "5000"),
        ] {
            assert_eq!(write(Money { amount, currency: currency(code) }), written, "{code}");
            let object =
                json!({"currency": code.to_lowercase(), "amount": written.parse::<u64>().unwrap()});
            assert_eq!(read(&object, &object["amount"]).unwrap(), amount, "{code}");
        }
    }

    #[test]
    fn the_tables_have_only_known_currencies() {
        assert!(CHARGED.is_sorted_by(|left, right| left < right));
        assert!(CHARGED.iter().all(|code| currency(code).decimals().is_some()));
        assert!(
            AMOUNTS_MIN
                .iter()
                .map(|(code, _)| code)
                .chain(EIGHT_DIGITS)
                .all(|code| CHARGED.contains(code))
        );
    }

    #[test]
    fn every_currency_has_its_limits() {
        let limits =
            |code| payable(currency(code)).map(|Payable { least, step, most }| (least, step, most));
        assert_eq!(limits("EUR"), Some((50, 1, 99_999_999)));
        assert_eq!(limits("JPY"), Some((50, 1, 999_999_999_999)));
        assert_eq!(limits("HUF"), Some((17_500, 1, 999_999_999_999)));
        assert_eq!(limits("ISK"), Some((0, 1, 9_999_999_999)));
        assert_eq!(limits("KWD"), Some((0, 10, 999_999_999_990)));
        assert_eq!(limits("MGA"), Some((0, 100, 99_999_999_999_900)));
        assert!(["GHS", "IQD", "IRR", "ABC"].into_iter().all(|code| limits(code).is_none()));
    }

    #[test]
    fn amounts_have_the_decimals_that_stripe_accepts() {
        for (code, amount, written) in [
            ("KWD", 13_333, "13330"),
            ("MGA", 13_399, "133"),
            ("EUR", 13_333, "13333"),
            ("ISK", 5, "500"),
        ] {
            assert_eq!(write(Money { amount, currency: currency(code) }), written, "{code}");
        }
    }
}
