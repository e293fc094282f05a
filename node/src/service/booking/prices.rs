//! Prices that change over time: public reads, and new policies from the event's coordinators. The
//! event's group decides.

use boxoffice_api::backend::{
    BackendResult, ChangedPrices, Context, Failure, PolicyChange, PriceHistory, PricePosition,
    PricesView, Pricing, Problem, Read, WriteContext, Written,
};
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::Policy;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_macros::async_trait;

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::invalid;
use crate::service::base::reads::some;
use crate::service::base::writes::audited;
use crate::service::views::price_warnings::policy_warning;
use crate::service::views::sale_dates::set_dates;

#[async_trait]
impl Pricing for Service {
    async fn prices(&self, cx: Context, event: EventId) -> BackendResult<Read<PricesView>> {
        let prices = self.read_prices(cx, event, |sale| Some(view(sale)), "event").await?;
        Ok(prices.map(|prices| self.with_stage(prices)))
    }

    fn current_prices(&self, event: EventId) -> Vec<u64> {
        let replica = self.replicas.events.get(&self.event_group(event));
        let prices = replica.and_then(|replica| replica.read().event(event).map(EventSale::prices));
        prices.unwrap_or_default()
    }

    fn price_step(&self, currency: Currency) -> u64 {
        self.payable_totals(currency).total_step
    }

    async fn price_history(
        &self,
        cx: Context,
        event: EventId,
        level: Option<LevelIndex>,
        after: Option<PricePosition>,
        limit: usize,
    ) -> BackendResult<Read<PriceHistory>> {
        self.read_prices(cx, event, |sale| history(sale, level, after, limit), "price level").await
    }

    async fn set_price_policy(
        &self,
        write: WriteContext,
        event: EventId,
        change: PolicyChange,
    ) -> BackendResult<Written<ChangedPrices>> {
        let WriteContext { cx, caller, request } = write;
        let listed = self.event_to_manage(linearizable(cx), caller, event).await?;
        let terms = &listed.terms;
        let PolicyChange { level, policy, price, reason } = change;
        if let Some(detail) = price.and_then(|price| self.price_error(terms.currency, price)) {
            return Err(invalid("/price", "not_payable", &detail));
        }
        self.check_policies_payable(
            terms.currency,
            std::slice::from_ref(&policy),
            &[price.unwrap_or(0)],
        )?;
        let sale = self.frozen_sale(cx, event).await?.value;
        let mut new = sale.current_terms();
        if policy.needs_dates()
            && let Some(dates) = self.newer_dates(&listed, &new)
        {
            let command = set_dates(&listed, &new, dates);
            self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        }

        let at = usize::from(level.0);
        // Switching scarcity off must not keep a price that has risen.
        let price = match (new.pricing.get(at), &policy) {
            (Some(Policy::Scarcity(old)), Policy::Fixed) => price.or(Some(old.base)),
            _ => price,
        };
        new.pricing.resize(new.prices.len(), Policy::Fixed);
        if let Some((new_price, new_policy)) = new.prices.get_mut(at).zip(new.pricing.get_mut(at)) {
            *new_price = price.or(sale.prices().get(at).copied()).unwrap_or(*new_price);
            *new_policy = policy.clone();
        }
        if let Some((_, one)) = new.types_above_prices().next() {
            let detail = format!(
                "the ticket type \"{}\" would cost more than any seat: lower it or switch \
                 it off first",
                one.name
            );
            self.refuse_if_new(
                cx,
                self.event_group(event),
                request,
                invalid("/price", "below_type", &detail),
            )
            .await?;
        }

        let mut warnings = Vec::from_iter(policy_warning(&policy, &new.refunds, "/policy".into()));
        if policy.is_moved_by_sales() && sale.has_open_renewals() {
            let detail = "renewals are open, and each one that is paid can raise the price of the \
                          others: switch this on after their deadline"
                .into();
            warnings.push(Problem { pointer: "/policy".into(), code: "renewals_open", detail });
        }
        let command = SeatCommand::Audited(audited(
            cx,
            caller,
            SeatCommand::SetPolicy { request, event, level, policy, reason, price },
        ));
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        applied.check()?;
        let view = self.read_after_write(cx, event, &applied, |sale| Some(view(sale))).await?;
        Ok(applied.written(ChangedPrices { prices: self.with_stage(view), warnings }))
    }
}

impl Service {
    /// A sale also opens and closes by time.
    fn with_stage(&self, prices: PricesView) -> PricesView {
        PricesView {
            stage: self.sale_view(prices.event).map_or(prices.stage, |sale| sale.stage),
            ..prices
        }
    }

    /// Reads an event's sale. Anyone may do this.
    async fn read_prices<T>(
        &self,
        cx: Context,
        event: EventId,
        select: impl Fn(&EventSale) -> Option<T>,
        what: &'static str,
    ) -> BackendResult<Read<T>> {
        let found =
            self.find_in_memory(cx, event, |ledger| ledger.event(event).map(&select)).await?;
        some(found.ok_or(Failure::NotFound("event"))?).ok_or(Failure::NotFound(what))
    }
}

fn view(sale: &EventSale) -> PricesView {
    let names = (0_u16..).zip(&sale.plan().levels);
    let levels = names.filter_map(|(level, named)| {
        Some((named.name.clone(), sale.price_view(LevelIndex(level))?))
    });
    PricesView {
        event: sale.id(),
        stage: sale.state().into(),
        currency: sale.terms().currency,
        levels: levels.collect(),
    }
}

/// A page of price changes, by level and version; `None` if the requested level does not exist.
fn history(
    sale: &EventSale,
    only: Option<LevelIndex>,
    after: Option<PricePosition>,
    limit: usize,
) -> Option<PriceHistory> {
    let count = u16::try_from(sale.plan().levels.len()).unwrap_or(u16::MAX);
    if only.is_some_and(|level| level.0 >= count) {
        return None;
    }

    let mut changes = Vec::new();
    for level in (0..count).map(LevelIndex).filter(|level| only.is_none_or(|only| only == *level)) {
        let version = match after {
            Some((at, _)) if level < at => continue,
            Some((at, version)) if level == at => version,
            _ => 0,
        };
        let room = limit + 1 - changes.len();
        changes.extend(
            sale.price_changes(level, version, room).into_iter().map(|change| (level, change)),
        );
        if changes.len() > limit {
            break;
        }
    }

    let more = changes.len() > limit;
    changes.truncate(limit);
    let next = changes.last().filter(|_| more).map(|(level, change)| (*level, change.version));
    Some(PriceHistory { currency: sale.terms().currency, changes, next })
}
