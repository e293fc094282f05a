//! Refuses the currencies and amounts that Stripe refuses. The tables are those of the adapter,
//! which also limit prices and holds.

use boxoffice_ledger::money::{Currency, Money};
use boxoffice_node::payments::stripe;

use super::api_error::ApiError;

/// Checks the total of a payment, in Stripe's unit.
pub fn check_total(currency: &str, amount: u64) -> Result<(), ApiError> {
    let supported =
        supported_currency(currency).and_then(|known| Some((known, stripe::payable(known)?)));
    let Some((known, limits)) = supported else {
        return Err(ApiError::invalid(
            "invalid_currency",
            &format!("Invalid currency: {currency}."),
        )
        .with_param("currency"));
    };
    let total = stripe::minor_units(known, amount);
    if total < limits.least {
        return Err(ApiError::invalid(
            "amount_too_small",
            "Amount must convert to at least 50 cents.",
        )
        .with_param("amount"));
    }
    if total > limits.most {
        let most = Money { amount: limits.most, currency: known };
        return Err(ApiError::invalid(
            "amount_too_large",
            &format!("Amount must be no more than {most}."),
        )
        .with_param("amount"));
    }
    check_decimals(currency, amount).map_err(|error| error.with_param("amount"))
}

/// Checks the decimals of a payment, capture or refund, in Stripe's unit.
pub fn check_decimals(currency: &str, amount: u64) -> Result<(), ApiError> {
    if supported_currency(currency).is_some_and(|known| stripe::has_valid_decimals(known, amount)) {
        return Ok(());
    }
    let message = format!("Invalid amount: {currency} does not support all of its decimals.");
    Err(ApiError::invalid("invalid_charge_amount_no_decimal_compatible", &message))
}

fn supported_currency(currency: &str) -> Option<Currency> {
    Currency::parse(&currency.to_ascii_uppercase())
}
