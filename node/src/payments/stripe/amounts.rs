//! The currencies and amounts that Stripe charges, and its units, which differ from ISO 4217 for a
//! few currencies (<https://docs.stripe.com/currencies>). The adapter and the limits of prices and
//! holds use these tables.

use boxoffice_ledger::money::{Currency, Money};
use serde_json::Value;

use crate::payments::{NoResponse, Payable};

/// The currencies in which Stripe charges cards, for accounts in all countries together. Sorted for
/// binary search.
#[rustfmt::skip]
const CHARGED: &[&[u8; 3]] = &[
    b"AED", b"AFN", b"ALL", b"AMD", b"AOA", b"ARS", b"AUD", b"AWG", b"AZN", b"BAM", b"BBD", b"BDT",
    b"BHD", b"BIF", b"BMD", b"BND", b"BOB", b"BRL", b"BSD", b"BWP", b"BYN", b"BZD", b"CAD", b"CDF",
    b"CHF", b"CLP", b"CNY", b"COP", b"CRC", b"CVE", b"CZK", b"DJF", b"DKK", b"DOP", b"DZD", b"EGP",
    b"ETB", b"EUR", b"FJD", b"FKP", b"GBP", b"GEL", b"GIP", b"GMD", b"GNF", b"GTQ", b"GYD", b"HKD",
    b"HNL", b"HTG", b"HUF", b"IDR", b"ILS", b"INR", b"ISK", b"JMD", b"JOD", b"JPY", b"KES", b"KGS",
    b"KHR", b"KMF", b"KRW", b"KWD", b"KYD", b"KZT", b"LAK", b"LBP", b"LKR", b"LRD", b"LSL", b"MAD",
    b"MDL", b"MGA", b"MKD", b"MMK", b"MNT", b"MOP", b"MUR", b"MVR", b"MWK", b"MXN", b"MYR", b"MZN",
    b"NAD", b"NGN", b"NIO", b"NOK", b"NPR", b"NZD", b"OMR", b"PAB", b"PEN", b"PGK", b"PHP", b"PKR",
    b"PLN", b"PYG", b"QAR", b"RON", b"RSD", b"RUB", b"RWF", b"SAR", b"SBD", b"SCR", b"SEK", b"SGD",
    b"SHP", b"SLE", b"SOS", b"SRD", b"SZL", b"THB", b"TJS", b"TND", b"TOP", b"TRY", b"TTD", b"TWD",
    b"TZS", b"UAH", b"UGX", b"USD", b"UYU", b"UZS", b"VND", b"VUV", b"WST", b"XAF", b"XCD", b"XCG",
    b"XOF", b"XPF", b"YER", b"ZAR", b"ZMW",
];

/// The smallest payment, in minor units of ISO 4217. Stripe documents no minimum for other
/// currencies. It converts them to the currency of the account, whose minimum then applies.
#[rustfmt::skip]
const AMOUNTS_MIN: &[(&[u8; 3], u64)] = &[
    (b"AED", 200), (b"ARS", 50), (b"AUD", 50), (b"BRL", 50), (b"CAD", 50), (b"CHF", 50),
    (b"COP", 50), (b"CZK", 1500), (b"DKK", 250), (b"EUR", 50), (b"GBP", 30), (b"HKD", 400),
    (b"HUF", 17_500), (b"IDR", 50), (b"ILS", 50), (b"INR", 50), (b"JPY", 50), (b"KRW", 50),
    (b"MXN", 1000), (b"MYR", 200), (b"NOK", 300), (b"NZD", 50), (b"PHP", 50), (b"PLN", 200),
    (b"RON", 200), (b"RUB", 50), (b"SEK", 300), (b"SGD", 50), (b"THB", 1000), (b"USD", 50),
    (b"ZAR", 50),
];

/// The largest payment by card, in Stripe's unit: twelve digits.
const AMOUNT_MAX: u64 = 999_999_999_999;

/// The largest payment by most other methods: eight digits.
const MOST_BY_ANY_METHOD: u64 = 99_999_999;

/// Currencies in which eight digits are far more than any ticket order needs, so that every payment
/// method works. In others, a limit of eight digits would exclude normal orders.
const EIGHT_DIGITS: &[&[u8; 3]] = &[
    b"AED", b"AUD", b"BRL", b"CAD", b"CHF", b"CZK", b"DKK", b"EUR", b"GBP", b"HKD", b"MXN", b"MYR",
    b"NOK", b"NZD", b"PLN", b"RON", b"SEK", b"SGD", b"THB", b"USD",
];

/// Stripe's unit in minor units of ISO 4217, as a fraction.
fn unit(currency: Currency) -> (u64, u64) {
    match &currency.letters() {
        // No decimals in ISO 4217, two at Stripe.
        b"ISK" | b"UGX" => (1, 100),
        // Two decimals in ISO 4217, none at Stripe.
        b"MGA" => (100, 1),
        _ => (1, 1),
    }
}

/// All amounts in a currency are multiples of this, in minor units of ISO 4217.
fn step(currency: Currency) -> u64 {
    match &currency.letters() {
        // The third decimal must be zero.
        b"BHD" | b"JOD" | b"KWD" | b"OMR" | b"TND" => 10,
        _ => unit(currency).0,
    }
}

/// Whether Stripe charges cards in a currency.
pub fn is_charged(currency: Currency) -> bool {
    CHARGED.binary_search(&&currency.letters()).is_ok()
}

/// The totals that Stripe charges in a currency; `None` = it does not charge in this currency.
pub fn payable(currency: Currency) -> Option<Payable> {
    let code = &currency.letters();
    if !is_charged(currency) {
        return None;
    }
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
        let mut charged = CHARGED.iter().map(|code| currency(str::from_utf8(*code).unwrap()));
        assert!(charged.all(|currency| currency.decimals().is_some()));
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
