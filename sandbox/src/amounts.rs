//! The currencies and amounts that Stripe accepts. Codes are in lower case, and amounts in Stripe's
//! unit. Source: <https://docs.stripe.com/currencies>.

use boxoffice_ledger::money::{Currency, Money};

use super::api_error::ApiError;

/// Without the currencies that are no longer in circulation.
const TWO_DECIMALS: &str = "\
    aed afn all amd aoa ars aud awg azn bam bbd bdt bmd bnd bob brl bsd bwp byn bzd cad cdf chf \
    cny cop crc cve czk dkk dop dzd egp etb eur fjd fkp gbp gel gip gmd gtq gyd hkd hnl htg huf \
    idr ils inr jmd kes kgs khr kyd kzt lak lbp lkr lrd lsl mad mdl mkd mmk mnt mop mur mvr mwk \
    mxn myr mzn nad ngn nio nok npr nzd pab pen pgk php pkr pln qar ron rsd rub sar sbd scr sek \
    sgd shp sle sos srd szl thb tjs top try ttd twd tzs uah usd uyu uzs wst xcd xcg yer zar zmw";
const ZERO_DECIMALS: &str = "bif clp djf gnf jpy kmf krw mga pyg rwf vnd vuv xaf xof xpf";
/// The last digit must be 0.
const THREE_DECIMALS: &str = "bhd jod kwd omr tnd";
/// Two decimals that must be 00. The special cases of HUF and TWD apply only to payouts.
const SPECIAL_CASES: &str = "isk ugx";

/// Source: <https://docs.stripe.com/payments/paypal>.
const PAYPAL: &str = "eur gbp usd chf czk dkk nok pln sek aud cad hkd nzd sgd";

pub struct Rules {
    pub decimals: u32,
    /// Payments and refunds are multiples of this.
    pub step: u64,
    /// 0 if Stripe documents no minimum.
    pub total_min: u64,
    pub card_total_max: u64,
    /// `None` = PayPal lacks the currency.
    pub paypal_total_max: Option<u64>,
}

/// `None` = Stripe does not charge in this currency.
pub fn rules(currency: &str) -> Option<Rules> {
    let is_in = |codes: &str| codes.split(' ').any(|code| code == currency);
    let (decimals, step) = match () {
        () if is_in(TWO_DECIMALS) => (2, 1),
        () if is_in(ZERO_DECIMALS) => (0, 1),
        () if is_in(THREE_DECIMALS) => (3, 10),
        () if is_in(SPECIAL_CASES) => (2, 100),
        () => return None,
    };
    let total_min = match currency {
        "gbp" => 30,
        "usd" | "ars" | "aud" | "brl" | "cad" | "chf" | "cop" | "eur" | "idr" | "ils" | "inr"
        | "jpy" | "krw" | "nzd" | "php" | "rub" | "sgd" | "zar" => 50,
        "aed" | "myr" | "pln" | "ron" => 200,
        "dkk" => 250,
        "nok" | "sek" => 300,
        "hkd" => 400,
        "mxn" | "thb" => 1_000,
        "czk" => 1_500,
        "huf" => 17_500,
        _ => 0,
    };
    let paypal_total_max = is_in(PAYPAL).then_some(99_999_999);
    Some(Rules { decimals, step, total_min, card_total_max: 999_999_999_999, paypal_total_max })
}

/// What the buyer pays, in minor units of ISO 4217; `None` if the currency is not supported.
pub fn charged(code: &str, amount: u64) -> Option<Money> {
    let currency = Currency::parse(&code.to_ascii_uppercase())?;
    let scaled = amount.saturating_mul(10_u64.pow(currency.decimals()?));
    Some(Money { amount: scaled / 10_u64.pow(rules(code)?.decimals), currency })
}

pub(crate) fn check_total(
    currency: &str,
    amount: u64,
    allows_paypal: bool,
) -> Result<(), ApiError> {
    let Some(rules) = rules(currency) else {
        let message = format!("Invalid currency: {currency}.");
        return Err(ApiError::invalid("invalid_currency", &message).with_param("currency"));
    };
    let total_max = if allows_paypal { rules.paypal_total_max } else { Some(rules.card_total_max) };
    let Some(total_max) = total_max else {
        let message = "PayPal lacks this currency.";
        return Err(ApiError::invalid("payment_intent_invalid_parameter", message));
    };
    if amount < rules.total_min {
        let message = "Amount must convert to at least 50 cents.";
        return Err(ApiError::invalid("amount_too_small", message).with_param("amount"));
    }
    if amount > total_max {
        let message = format!("Amount must be no more than {total_max}.");
        return Err(ApiError::invalid("amount_too_large", &message).with_param("amount"));
    }
    check_decimals(currency, amount).map_err(|error| error.with_param("amount"))
}

pub(crate) fn check_decimals(currency: &str, amount: u64) -> Result<(), ApiError> {
    if rules(currency).is_some_and(|rules| amount.is_multiple_of(rules.step)) {
        return Ok(());
    }
    let message = format!("Invalid amount: {currency} does not support all of its decimals.");
    Err(ApiError::invalid("invalid_charge_amount_no_decimal_compatible", &message))
}
