//! Prices and price policies.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{Policy, PriceChange};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::PriceView;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Context, Read, SaleStage, WriteContext, Written};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PricesView {
    pub event: EventId,
    pub stage: SaleStage,
    pub currency: Currency,
    /// Name and price of each level.
    pub levels: Vec<(String, PriceView)>,
}

/// The prices after a correction.
#[derive(Clone, Debug)]
pub struct ChangedPrices {
    pub prices: PricesView,
    /// Set if the new policy may cost the house money.
    pub warnings: Vec<crate::backend::Problem>,
}

/// The start of a page of price changes: after this version of this level.
pub type PricePosition = (LevelIndex, u32);

/// A page of price changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PriceHistory {
    pub currency: Currency,
    /// The changes by level, oldest first within a level.
    pub changes: Vec<(LevelIndex, PriceChange)>,
    /// The start of the next page, if there is one.
    pub next: Option<PricePosition>,
}

/// Prices and price policies. Everyone can read them, and the event's coordinator can change the
/// policies.
#[async_trait]
pub trait Pricing: Send + Sync + 'static {
    async fn prices(&self, cx: Context, event: EventId) -> BackendResult<Read<PricesView>>;
    /// The current price of each level as this node knows it, in minor units; empty if it does not
    /// have the sale.
    fn current_prices(&self, event: EventId) -> Vec<u64>;
    /// The payment provider takes only multiples of this amount, in minor units.
    fn price_step(&self, currency: Currency) -> u64;
    /// The price changes of one level, or of all.
    async fn price_history(
        &self,
        cx: Context,
        event: EventId,
        level: Option<LevelIndex>,
        after: Option<PricePosition>,
        limit: usize,
    ) -> BackendResult<Read<PriceHistory>>;
    /// Sets the price policy of a level, for an event of the caller. Returns the new prices.
    async fn set_price_policy(
        &self,
        write: WriteContext,
        event: EventId,
        change: PolicyChange,
    ) -> BackendResult<Written<ChangedPrices>>;
}

/// A new price policy for a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyChange {
    pub level: LevelIndex,
    pub policy: Policy,
    /// The corrected price from which the policy starts, in minor units; `None` = the current one.
    pub price: Option<u64>,
    pub reason: String,
}
