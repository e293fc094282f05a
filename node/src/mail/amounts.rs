//! Words the tax and the booking fee that a total or a refund includes.

use boxoffice_ledger::command::OrderRecord;
use boxoffice_ledger::model::orders::{Order, TaxRate, tax_parts};
use boxoffice_ledger::money::Money;

use crate::texts::{Texts, args};

/// What an amount includes, in minor units.
pub(super) struct Included {
    fee: u64,
    /// The rate of the tickets. Tax at any other is on the fee.
    rate: TaxRate,
    taxes: Vec<(TaxRate, u64)>,
}

impl Included {
    /// For a notice with this `tax`, about the refund at `position`. The buyer's group knows no
    /// ticket's fee, so that is read from the order as it was `sold`.
    pub fn in_refund(
        order: &OrderRecord,
        tax: u64,
        sold: Option<&Order>,
        position: Option<u32>,
    ) -> Self {
        if order.fee.is_none() {
            return Self { fee: 0, rate: order.tax, taxes: vec![(order.tax, tax)] };
        }
        let parts = sold.zip(position).map(|(sold, position)| sold.refund_parts(position as usize));
        let parts = parts.unwrap_or_default();
        Self {
            fee: parts.iter().map(|(_, part)| part.fee().unsigned_abs()).sum(),
            rate: order.tax,
            taxes: parts.iter().map(|(rate, part)| (*rate, part.tax.unsigned_abs())).collect(),
        }
    }

    /// The amount, with those of its parts that are not zero.
    pub fn after(&self, texts: &Texts, amount: Money) -> String {
        match self.list(texts, amount) {
            parts if parts.is_empty() => texts.money(amount),
            parts => texts.format("amount-including", &args!(amount = texts.money(amount), parts)),
        }
    }

    fn list(&self, texts: &Texts, Money { currency, .. }: Money) -> String {
        let money = |amount| texts.money(Money { amount, currency });
        let fee = (self.fee > 0).then(|| texts.format("part-fee", &args!(fee = money(self.fee))));
        let taxes = self.taxes.iter().filter(|(_, tax)| *tax > 0).map(|&(rate, tax)| {
            let id = if rate == self.rate { "part-tax" } else { "part-fee-tax" };
            texts.format(id, &args!(tax = money(tax), percent = percent(texts, rate)))
        });
        Vec::from_iter(fee.into_iter().chain(taxes)).join(", ")
    }
}

/// The total of a receipt.
pub(super) fn total(texts: &Texts, order: &OrderRecord) -> String {
    let OrderRecord { total: amount, tax: rate, fee, currency, .. } = *order;
    let total = Money { amount, currency };
    let mut args = args!(total = texts.money(total));
    if let Some(included) = fee {
        let taxes = tax_parts(amount, rate, fee).iter().map(|part| (part.rate, part.tax)).collect();
        args.set("parts", Included { fee: included.amount, rate, taxes }.list(texts, total));
        return texts.format("total-with-fee", &args);
    }
    if rate.ppm().is_none() || amount == 0 {
        return texts.format("total", &args);
    }
    args.set("tax", texts.money(Money { amount: rate.included_in(amount), currency }));
    args.set("percent", percent(texts, rate));
    texts.format("total-with-tax", &args)
}

fn percent(texts: &Texts, rate: TaxRate) -> String {
    texts.decimal(rate.to_string().trim_end_matches('%'))
}
