//! The fake's prices: the first level follows demand and has changed once, the second is fixed.

use boxoffice_api::backend::{
    ChangedPrices, PolicyChange, PriceHistory, PricePosition, PricesView, Pricing,
};
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{
    CurvePoint, Demand, Inputs, Policy, PriceCause, PriceChange, PriceRange, Trail,
};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::PriceView;
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_macros::async_trait;

use super::*;

/// The price policy of the first level.
fn demand() -> Policy {
    Policy::Demand(Demand {
        curve: vec![CurvePoint { at: Timestamp(1_790_000_000_000_000), sold_bps: 5_000 }],
        floor: 10_000,
        ceiling: 15_000,
        step_max: 500,
        interval: Millis::from_secs(60),
        gain_bps: 5_000,
        band_bps: 2_000,
        unit: 1,
    })
}

/// The price change of the first level.
fn changed() -> PriceChange {
    let inputs = Inputs {
        capacity: 20,
        sold: 12,
        sold_before: 9,
        since: Timestamp(1_790_000_000_000_000),
        held: 2,
        smoothed_held_before: 0,
        carry: 0,
    };
    PriceChange {
        version: 1,
        at: Timestamp(1_790_000_060_000_001),
        from: 12_000,
        to: 12_500,
        cause: PriceCause::Demand(inputs),
        scarcity: None,
        tier_start: None,
    }
}

impl Fake {
    fn the_prices(&self, event: EventId, policy: Policy) -> PricesView {
        let level = |level: u16, price, version, policy: Policy| PriceView {
            outlook: Default::default(),
            level: LevelIndex(level),
            price,
            entered_price: if version > 0 { 12_000 } else { price },
            version,
            bounds: policy.bounds(price),
            tier: 0,
            changed_at: (version > 0).then(|| changed().at),
            next_step_at: (version > 0).then(|| changed().at),
            taken: 12,
            free: 8,
            root: Trail { version: 0, price: 12_000, policy: policy.clone() },
            policy,
        };
        let levels = vec![
            ("Stalls".into(), level(0, 12_500, 1, policy)),
            ("Floor".into(), level(1, 9_900, 0, Policy::Fixed)),
        ];
        PricesView { event, stage: SaleStage::OnSale, currency: euro(), levels }
    }
}

#[async_trait]
impl Pricing for Fake {
    fn price_step(&self, _: Currency) -> u64 {
        1
    }

    fn current_prices(&self, event: EventId) -> Vec<u64> {
        self.map(event).prices
    }

    async fn prices(&self, cx: Context, event: EventId) -> BackendResult<Read<PricesView>> {
        self.enter("prices")?;
        self.known(event)?;
        let policy = self.inner.lock().pricing.first().cloned().unwrap_or_else(demand);
        self.read(cx, self.the_prices(event, policy))
    }

    async fn price_history(
        &self,
        cx: Context,
        event: EventId,
        level: Option<LevelIndex>,
        after: Option<PricePosition>,
        limit: usize,
    ) -> BackendResult<Read<PriceHistory>> {
        self.enter(&format!("price_history {level:?} {after:?} {limit}"))?;
        self.known(event)?;
        self.read(
            cx,
            PriceHistory {
                currency: euro(),
                changes: vec![(LevelIndex(0), changed())],
                next: Some((LevelIndex(0), 1)),
            },
        )
    }

    async fn set_price_policy(
        &self,
        _: WriteContext,
        event: EventId,
        change: PolicyChange,
    ) -> BackendResult<Written<ChangedPrices>> {
        self.enter(&format!("set_price_policy {change:?}"))?;
        self.known(event)?;
        let PriceRange { min: low, max: high } = change.policy.bounds(12_500);
        if low < 10_000 || high > 15_000 {
            let detail =
                "the price must stay between 10000 and 15000, as announced before the sale".into();
            return Err(Failure::Rejected(
                Rejection::Frozen { pointer: "/policy".into(), detail },
                self.revision(),
            ));
        }
        self.written(ChangedPrices {
            prices: self.the_prices(event, change.policy),
            warnings: Vec::new(),
        })
    }
}
