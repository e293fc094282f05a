//! The tax and the booking fee that the total of a hold or an order includes.

use boxoffice_ledger::model::orders::{IncludedFee, TaxRate, tax_parts};
use boxoffice_ledger::money::Money;
use schemars::JsonSchema;
use serde::Serialize;

use crate::http::json::{MoneyOut, money};

/// What a total includes.
#[derive(Default, Serialize, JsonSchema)]
pub struct IncludedOut {
    /// The rate of the tax on the tickets, in parts per million.
    #[serde(skip_serializing_if = "Option::is_none")]
    tax_ppm: Option<u32>,
    /// All tax that the total includes.
    #[serde(skip_serializing_if = "Option::is_none")]
    tax: Option<MoneyOut>,
    /// The booking fee that the total includes.
    #[serde(skip_serializing_if = "Option::is_none")]
    booking_fee: Option<MoneyOut>,
    /// Only with a booking fee, which may have its own rate: the tax at each rate.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    taxes: Vec<TaxOut>,
}

/// The part of a total that has one tax rate.
#[derive(Serialize, JsonSchema)]
struct TaxOut {
    tax_ppm: u32,
    /// It includes the tax.
    amount: MoneyOut,
    tax: MoneyOut,
}

impl IncludedOut {
    /// `rate` is that of the tickets.
    pub fn new(total: Money, rate: TaxRate, fee: Option<IncludedFee>) -> Self {
        let money = |amount| money(amount, total.currency);
        let tax_ppm = rate.ppm();
        let Some(included) = fee else {
            let tax = tax_ppm.map(|_| money(rate.included_in(total.amount)));
            return Self { tax_ppm, tax, ..Self::default() };
        };
        let mut parts = tax_parts(total.amount, rate, fee);
        parts.retain(|part| part.rate.ppm().is_some());
        let taxes = parts.iter().map(|part| TaxOut {
            tax_ppm: part.rate.0,
            amount: money(part.amount),
            tax: money(part.tax),
        });
        Self {
            tax_ppm,
            tax: (!parts.is_empty()).then(|| money(parts.iter().map(|part| part.tax).sum())),
            booking_fee: Some(money(included.amount)),
            taxes: taxes.collect(),
        }
    }
}
