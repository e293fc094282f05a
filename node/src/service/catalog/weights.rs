//! The default weights of a bundle's dates: what its places cost on each of them.

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::model::plan::PlanIndex;
use futures::future::try_join_all;

use crate::service::Service;
use crate::service::base::context::linearizable;

impl Service {
    /// One for each date of a bundle, in minor units.
    ///
    /// # Errors
    /// If the group of a date does not respond. Weights decide refunds and cannot change later, so
    /// an older price will not do.
    pub(super) async fn default_weights(
        &self,
        cx: Context,
        bundle: &Event,
    ) -> BackendResult<Vec<u64>> {
        let terms = bundle.bundle().ok_or(Failure::NotFound("bundle"))?;
        let plan = self.replicas.catalog.read().plan(bundle.plan).cloned();
        let plan = plan.ok_or(Failure::NotFound("plan"))?;
        let prices = try_join_all(terms.dates.iter().map(|&date| self.regular_prices(cx, date)));
        Ok(prices.await?.iter().map(|prices| cost(&terms.places, &plan, prices)).collect())
    }

    /// By price level. Empty for an unknown event, which the catalog then refuses.
    async fn regular_prices(&self, cx: Context, date: EventId) -> BackendResult<Vec<u64>> {
        let listed = self.replicas.catalog.read().shared_event(date);
        let Some(listed) = listed else { return Ok(Vec::new()) };
        if listed.provisioned {
            return Ok(self.ask_event(linearizable(cx), date).regular_prices(date).await?.value);
        }
        let regular = |(level, &price): (usize, &u64)| {
            listed.terms.pricing.get(level).map_or(price, |policy| policy.regular_price(price))
        };
        Ok(listed.terms.prices.iter().enumerate().map(regular).collect())
    }
}

fn cost(places: &Places, plan: &PlanIndex, prices: &[u64]) -> u64 {
    let seats = places.seats.iter().filter_map(|&seat| Some((plan.parts(seat)?.seat.level, 1)));
    let areas = places.areas.iter().filter_map(|&(area, count)| {
        Some((plan.plan().areas.get(usize::from(area.0))?.level, count))
    });
    seats.chain(areas).fold(0, |sum: u64, (level, count)| {
        let price = prices.get(usize::from(level.0)).copied().unwrap_or(0);
        sum.saturating_add(price.saturating_mul(count.into()))
    })
}
