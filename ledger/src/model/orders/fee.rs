//! The booking fee: a part of each ticket's price that the books show apart, at its own tax rate.
//! It changes nothing that a buyer pays or gets back.
//!
//! A ticket's fee follows from the price that was paid. The house earns it as far as the ticket's
//! net amount covers it, so a refund takes the fee last. A bundle's fee shrinks with its net amount
//! instead, because its dates are returned one by one.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::{Order, Takings, TaxRate, signed};
use crate::limits::PRICE_MAX;
use crate::model::invalid_field::InvalidField;
use crate::model::promos::BPS_MAX;

/// The fee that the price of each ticket includes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BookingFee {
    /// In minor units.
    #[n(0)]
    pub fixed: u64,
    /// A share of the price that is paid, in basis points.
    #[n(1)]
    pub share_bps: u32,
    /// `None` = the event's rate.
    #[n(2)]
    pub tax: Option<TaxRate>,
}

/// The fee as it was when an order was confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct OrderFee {
    #[n(0)]
    pub terms: BookingFee,
    /// Whether the order is that of a bundle.
    #[n(1)]
    pub is_of_bundle: bool,
}

/// The fee that a total includes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct IncludedFee {
    /// In minor units. Never 0.
    #[n(0)]
    pub amount: u64,
    #[n(1)]
    pub tax: TaxRate,
}

/// The fee in [`Takings`], in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct EarnedFee {
    #[n(0)]
    pub amount: i64,
    /// The tax that the amount includes.
    #[n(1)]
    pub tax: i64,
}

/// The part of a total that has one tax rate, in minor units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TaxPart {
    pub rate: TaxRate,
    /// It includes the tax.
    pub amount: u64,
    pub tax: u64,
}

/// Divides a total into one part for each rate, first that of the tickets.
pub fn tax_parts(total: u64, rate: TaxRate, fee: Option<IncludedFee>) -> Vec<TaxPart> {
    let part = |rate: TaxRate, amount| TaxPart { rate, amount, tax: rate.included_in(amount) };
    match fee.filter(|fee| fee.tax != rate) {
        Some(fee) => {
            let amount = fee.amount.min(total);
            vec![part(rate, total - amount), part(fee.tax, amount)]
        }
        None => vec![part(rate, total)],
    }
}

impl BookingFee {
    /// The fee of a ticket for which this price is paid: rounded down, and at most the price.
    pub fn of_price(&self, price: u64) -> u64 {
        let share = u128::from(price) * u128::from(self.share_bps) / u128::from(BPS_MAX);
        (u128::from(self.fixed) + share).min(price.into()) as u64
    }

    /// The fee of tickets with these prices, at an event with this rate.
    pub(crate) fn included_in(
        &self,
        prices: impl Iterator<Item = u64>,
        rate: TaxRate,
    ) -> Option<IncludedFee> {
        let amount = prices.fold(0, |sum: u64, price| sum.saturating_add(self.of_price(price)));
        (amount > 0).then_some(IncludedFee { amount, tax: self.tax.unwrap_or(rate) })
    }

    pub(crate) fn invalid_field(&self) -> Option<InvalidField> {
        let (pointer, detail) = if self.fixed > PRICE_MAX {
            ("/fixed", "at most 1,000,000,000,000 minor units")
        } else if self.share_bps > BPS_MAX {
            ("/share_bps", "at most 10,000 basis points")
        } else if self.tax.is_some_and(|rate| rate.0 > TaxRate::PPM_MAX) {
            ("/tax", "at most 1,000,000 parts per million")
        } else {
            return None;
        };
        Some(InvalidField { pointer: pointer.into(), detail: detail.into() })
    }
}

impl OrderFee {
    /// The fee of a new order with this total. A free order has none.
    pub(crate) fn of_sale(
        fee: Option<BookingFee>,
        is_of_bundle: bool,
        total: u64,
    ) -> Option<Arc<Self>> {
        fee.filter(|_| total > 0).map(|terms| Arc::new(Self { terms, is_of_bundle }))
    }

    /// The fee that the house earns of a ticket with this price and net amount.
    pub(crate) fn earned(&self, price: u64, net: i64) -> i64 {
        let fee = self.terms.of_price(price);
        let net = u64::try_from(net).unwrap_or(0).min(price);
        if self.is_of_bundle && price > 0 {
            signed((u128::from(fee) * u128::from(net) / u128::from(price)) as u64)
        } else {
            signed(fee.min(net))
        }
    }
}

impl Order {
    /// What the books have of the fee of the ticket with this ordinal, in minor units.
    pub fn fee_of_ticket(&self, ordinal: u16) -> i64 {
        let sums = self.fee.as_ref().map(|_| self.takings_by_ticket()).unwrap_or_default();
        sums.get(usize::from(ordinal)).map_or(0, Takings::fee)
    }

    /// The fee that its total included at the sale.
    pub fn included_fee(&self) -> Option<IncludedFee> {
        let prices = self.tickets.iter().map(|ticket| ticket.price);
        self.fee.as_ref()?.terms.included_in(prices, self.tax)
    }

    /// The tax rate of its fee. Without a fee, it is that of its tickets.
    pub(crate) fn fee_rate(&self) -> TaxRate {
        self.fee.as_ref().and_then(|fee| fee.terms.tax).unwrap_or(self.tax)
    }

    /// Divides the takings of one of its movements between its tax rates, first that of the
    /// tickets. Tickets, discounts and undecided disputes stay at that rate.
    pub(crate) fn by_rate(
        &self,
        takings: Takings,
    ) -> impl Iterator<Item = (TaxRate, Takings)> + use<> {
        let fee_rate = self.fee_rate();
        let of_fee = takings.booking_fee.filter(|_| fee_rate != self.tax).map(|fee| {
            let part = Takings { tax: fee.tax, booking_fee: Some(fee), ..Takings::default() };
            if takings.gross != 0 {
                Takings { gross: fee.amount, ..part }
            } else if takings.refunded.unsigned_abs() >= takings.charged_back.unsigned_abs() {
                Takings { refunded: fee.amount.saturating_neg(), ..part }
            } else {
                Takings { charged_back: fee.amount.saturating_neg(), ..part }
            }
        });

        let mut rest = takings;
        if let Some(part) = of_fee {
            rest.combine(part, i64::saturating_sub);
        }
        [(self.tax, rest)].into_iter().chain(of_fee.map(|part| (fee_rate, part)))
    }
}
