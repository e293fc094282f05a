//! The links with which buyers pay reservations.

use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context, Failure, Read};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::model::pricing::Policy;
use boxoffice_ledger::seats::{EventSale, Reservation};
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;

impl Service {
    /// The token is in the fragment, so that no log or referrer has it.
    pub fn reservation_link(&self, event: EventId, reservation: HoldId) -> String {
        let token = self.credentials.reservation_token(event, reservation);
        format!("{}/e/{event}#reservation={token}", self.base_url)
    }

    /// # Errors
    /// `NotFound`, unless this cluster has issued the token for this event.
    pub fn reservation_of_link(&self, event: EventId, token: &str) -> BackendResult<HoldId> {
        self.credentials.reservation_of(event, token).ok_or(Failure::NotFound("reservation"))
    }

    /// The event of a reservation, with the dates from which its link's end follows.
    pub async fn reserved_event(&self, cx: Context, id: EventId) -> BackendResult<Event> {
        let select = |catalog: &CatalogLedger| catalog.event(id).cloned();
        let found = self.find(cx, &self.replicas.catalog, select).await?;
        Ok(found.ok_or(Failure::NotFound("event"))?.value)
    }

    /// A reservation as its link shows it.
    ///
    /// # Errors
    /// The refusal that a hold with the link would get now.
    pub fn check_link(
        &self,
        event: &Event,
        sale: &Read<Arc<EventSale>>,
        id: HoldId,
    ) -> BackendResult<Reservation> {
        let end = sale.value.reservation(id).map(|one| one.payable_until(event));
        match sale.value.check_link(id, end, self.clock(), self.cluster_level()) {
            Ok(reservation) => Ok(reservation.as_shown(event)),
            Err(refusal) => Err(Failure::Rejected(refusal, sale.revision)),
        }
    }
}

/// The prices of a level from `now` to a deadline, each with its end. Empty unless time alone
/// decides them.
pub fn prices_until(policy: &Policy, now: Timestamp, deadline: Timestamp) -> Vec<(u64, Timestamp)> {
    let mut prices: Vec<(u64, Timestamp)> = Vec::new();
    let tiers = if policy.is_moved_by_sales() { &[] } else { policy.tiers() };
    for tier in tiers.iter().filter(|tier| tier.until.is_none_or(|until| until > now)) {
        let end = tier.until.map_or(deadline, |until| until.min(deadline));
        prices.pop_if(|(price, _)| *price == tier.price);
        prices.push((tier.price, end));
        if end == deadline {
            break;
        }
    }
    prices
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::model::pricing::Tier;

    use super::*;

    #[test]
    fn only_the_prices_between_now_and_the_deadline_are_listed() {
        let tiers = [(50, Some(10)), (70, Some(20)), (70, Some(30)), (90, Some(40)), (120, None)];
        let tier = |(price, until): (u64, Option<u64>)| Tier {
            until: until.map(Timestamp),
            ..Tier::new(0, price)
        };
        let policy = Policy::Tiers(tiers.into_iter().map(tier).collect());
        let listed = |now, deadline| {
            let prices = prices_until(&policy, Timestamp(now), Timestamp(deadline));
            Vec::from_iter(prices.into_iter().map(|(price, end)| (price, end.0)))
        };
        assert_eq!(listed(10, 45), [(70, 30), (90, 40), (120, 45)]);
        assert_eq!(listed(10, 30), [(70, 30)]);
        assert_eq!(listed(40, 99), [(120, 99)]);
    }
}
