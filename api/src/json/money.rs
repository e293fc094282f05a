//! The refund policy of an event, and the payment provider.

use boxoffice_cluster_config::payment::ProviderKind;
use boxoffice_ledger::command::{Event, RefundWho, SaleTerms};
use schemars::JsonSchema;
use serde::Serialize;

use super::{MoneyOut, Named, Rfc3339, money};

/// An event's refund policy.
#[derive(Serialize, JsonSchema)]
pub struct PolicyOut {
    who: Named<RefundWho>,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Rfc3339>,
    keep_bps: u32,
    keep_fixed: MoneyOut,
}

impl PolicyOut {
    pub fn new(event: &Event) -> Self {
        let SaleTerms { refunds, currency, .. } = &event.terms;
        let keep_fixed = money(refunds.keep_fixed, *currency);
        Self { who: Named(refunds.who), until: event.refunds_until().map(Rfc3339), keep_bps: refunds.keep_bps, keep_fixed }
    }
}

/// The payment provider.
#[derive(Serialize, JsonSchema)]
pub struct ProviderOut {
    #[schemars(extend("const" = "payment_provider"))]
    object: &'static str,
    /// `sandbox` moves no money, and accepts test methods such as `pm_test_ok`. With `none`, only free orders can be paid.
    name: Named<ProviderKind>,
}

impl ProviderOut {
    pub fn new(provider: ProviderKind) -> Self {
        Self { object: "payment_provider", name: Named(provider) }
    }
}
