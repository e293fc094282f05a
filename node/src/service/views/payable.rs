//! Limits of the payment provider, checked before anything is sold.

use boxoffice_api::backend::{BackendResult, Failure, Problem};
use boxoffice_ledger::command::{HoldBounds, SaleTerms};
use boxoffice_ledger::model::pricing::{Policy, PriceRange};
use boxoffice_ledger::money::{Currency, Money};

use crate::payments::Payable;
use crate::service::Service;
use crate::service::base::input::invalid;

impl Service {
    /// The totals that the provider accepts, as limits of a hold. In a currency that it does not
    /// support, only free holds are possible.
    pub fn payable_totals(&self, currency: Currency) -> HoldBounds {
        // No total is at least 2 and at most 1.
        const NONE: Payable = Payable { least: 2, step: 1, most: 1 };
        let Payable { least, step, most } = self.views.provider.payable(currency).unwrap_or(NONE);
        HoldBounds {
            least_total: least,
            total_step: step,
            most_total: most,
            ..HoldBounds::default()
        }
    }

    /// Why nothing can be sold in a currency; `None` if the provider supports it.
    pub fn currency_error(&self, currency: Currency) -> Option<String> {
        let is_unsupported = self.views.provider.payable(currency).is_none();
        is_unsupported.then(|| {
            format!(
                "the payment provider does not support {}: use another currency, such \
                 as EUR or USD",
                currency.code()
            )
        })
    }

    /// Why the provider does not accept a price or total; `None` if it does.
    pub fn price_error(&self, currency: Currency, price: u64) -> Option<String> {
        let bounds = self.payable_totals(currency);
        if bounds.allow(price) {
            return None;
        }
        if let Some(detail) = self.currency_error(currency) {
            return Some(detail);
        }

        let money = |amount| Money { amount, currency };
        let least = money(bounds.least_total.max(bounds.total_step).max(1));
        let most = if bounds.most_total == 0 {
            String::new()
        } else {
            format!(" to {}", money(bounds.most_total))
        };
        let step = if bounds.total_step > 1 {
            format!(", in steps of {}", money(bounds.total_step))
        } else {
            String::new()
        };
        Some(format!("{} cannot be paid: use 0, or from {least}{most}{step}", money(price)))
    }

    /// Refuses the terms of an event that is not free if the provider does not support its
    /// currency, or does not accept one of its prices.
    pub fn check_payable(&self, terms: &SaleTerms) -> BackendResult<()> {
        let currency = terms.currency;
        if terms.prices.iter().any(|price| *price > 0)
            && let Some(detail) = self.currency_error(currency)
        {
            return Err(invalid("/currency", "not_payable", &detail));
        }

        let fault = |(at, &price): (usize, &u64)| {
            Some(Problem {
                pointer: format!("/prices/{at}"),
                code: "not_payable",
                detail: self.price_error(currency, price)?,
            })
        };
        let problems: Vec<Problem> = terms.prices.iter().enumerate().filter_map(fault).collect();
        if problems.is_empty() {
            self.check_policies_payable(currency, &terms.pricing, &terms.prices)
        } else {
            Err(Failure::Invalid(problems))
        }
    }

    /// Refuses price policies if they can reach a price that the provider does not accept.
    pub fn check_policies_payable(
        &self,
        currency: Currency,
        policies: &[Policy],
        prices: &[u64],
    ) -> BackendResult<()> {
        let fault = |price| self.price_error(currency, price);
        let step = self.payable_totals(currency).total_step;
        let has_steps = step > 1;
        let wrong = |(at, (policy, &price)): (usize, (&Policy, &u64))| {
            let detail = match policy {
                Policy::Fixed => None,
                Policy::Tiers(tiers) => tiers.iter().find_map(|tier| fault(tier.price)),
                Policy::Scarcity(scarcity) if has_steps && scarcity.unit % step != 0 => {
                    Some(format!(
                        "{} is paid in steps of {step}: send a unit that is a multiple of that",
                        currency.code()
                    ))
                }
                Policy::Demand(_) | Policy::Scarcity(_) => {
                    let PriceRange { min, max } = policy.bounds(price);
                    [min, policy.opening_price(price), max].into_iter().find_map(fault)
                }
            };
            Some((at, detail?))
        };
        match policies.iter().zip(prices).enumerate().find_map(wrong) {
            Some((at, detail)) => Err(invalid(&format!("/pricing/{at}"), "not_payable", &detail)),
            None => Ok(()),
        }
    }
}
