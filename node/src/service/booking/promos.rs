//! Promo codes and allocations. The event's group decides; the catalog says who owns the event.

use boxoffice_api::backend::{
    AllocationInput, BackendResult, Caller, Context, Failure, Freshness, Page, Problem, PromoView,
    Promotions, Read, WriteContext, Written,
};
use boxoffice_api::bugs;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::promos::{PromoAction, PromoReason, PromoTerms};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::{
    AllocationView, CodeUser, CodeView, EventSale, Promo, SeatLedger, Tally,
};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::invalid;
use crate::service::base::pages::bad_cursor;
use crate::service::base::writes::{Applied, audited};

#[async_trait]
impl Promotions for Service {
    async fn put_promo(
        &self,
        write: WriteContext,
        event: EventId,
        action: PromoAction,
    ) -> BackendResult<Written<PromoView>> {
        let WriteContext { cx, .. } = write;
        let (PromoAction::Create { code, .. } | PromoAction::Change { code, .. }) = &action else {
            return Err(bugs::internal("a promo action has no code"));
        };
        let code = code.clone();
        let applied = self.promo_write(write, event, action).await?;
        let view = self
            .read_after_write(cx, event, &applied, |sale| {
                sale.promo(&code).map(|found| view(sale, found, self.clock()))
            })
            .await?;
        Ok(applied.written(view))
    }

    async fn copy_promo(
        &self,
        write: WriteContext,
        event: EventId,
        code: String,
        codes: Vec<String>,
    ) -> BackendResult<Written<()>> {
        let action = PromoAction::Duplicate { code, codes };
        Ok(self.promo_write(write, event, action).await?.written(()))
    }

    async fn promos(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<PromoView>>> {
        let from: usize =
            cursor.map_or(Ok(0), |text| text.parse().map_err(|_invalid| bad_cursor()))?;
        self.read_own_sale(cx, caller, event, "event", |sale| {
            let items: Vec<PromoView> = sale
                .promos()
                .skip(from)
                .take(limit)
                .map(|found| view(sale, found, self.clock()))
                .collect();
            let next = from.saturating_add(limit);
            Some(Page { items, next: sale.promos().nth(next).map(|_| next.to_string()) })
        })
        .await
    }

    async fn promo(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        code: &str,
    ) -> BackendResult<Read<PromoView>> {
        self.read_own_sale(cx, caller, event, "code", |sale| {
            sale.promo(code).map(|found| view(sale, found, self.clock()))
        })
        .await
    }

    async fn view_code(
        &self,
        cx: Context,
        event: EventId,
        code: &str,
        by: CodeUser,
    ) -> BackendResult<Read<CodeView>> {
        let group = self.event_group(event);
        let replica = self.seats(event)?;
        let select = |ledger: &SeatLedger| ledger.frozen(event);
        let mut sale = self.find(cx, replica, select).await?.ok_or(Failure::NotFound("event"))?;
        // Another node may have just created the code. Without a quorum it stays unknown: any other
        // failure would tell a wrong code from a right one, and would not count as a guess.
        let mut view = sale.value.view_code(code, by, self.times(group).clock);
        if matches!(view, Err(Rejection::PromoRefused { reason: PromoReason::Unknown }))
            && let Ok(Some(newest)) = self.find(linearizable(cx), replica, select).await
        {
            sale = newest;
            view = sale.value.view_code(code, by, self.times(group).clock);
        }
        let view = view.map_err(|rejection| Failure::Rejected(rejection, sale.revision))?;
        Ok(sale.map(|_| view))
    }

    async fn allocate(
        &self,
        write: WriteContext,
        event: EventId,
        input: AllocationInput,
    ) -> BackendResult<Written<AllocationView>> {
        let WriteContext { cx, .. } = write;
        let AllocationInput { name, put_back, seats, areas } = input;
        let action = PromoAction::Allocate { name: name.clone(), put_back, seats, areas };
        let applied = self.promo_write(write, event, action).await?;
        let find =
            |sale: &EventSale| sale.allocations().into_iter().find(|known| *known.name == *name);
        let found = self.read_after_write(cx, event, &applied, find).await?;
        Ok(applied.written(found))
    }

    async fn allocations(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<AllocationView>>> {
        self.read_own_sale(cx, caller, event, "event", |sale| Some(sale.allocations())).await
    }
}

impl Service {
    async fn promo_write(
        &self,
        write: WriteContext,
        event: EventId,
        action: PromoAction,
    ) -> BackendResult<Applied<SeatOutcome>> {
        let WriteContext { cx, caller, request } = write;
        self.event_to_manage(cx, caller, event).await?;
        let may_be_presale = match &action {
            PromoAction::Create { terms, .. } => terms.is_presale(),
            PromoAction::Change { terms, .. } => terms.as_ref().is_none_or(PromoTerms::is_presale),
            PromoAction::Duplicate { .. } => true,
            PromoAction::Allocate { .. } => false,
        };
        if may_be_presale {
            let sale = self.frozen_sale(linearizable(cx), event).await?.value;
            if let Some(refusal) = presale_error(&sale, &action, self.clock()) {
                self.refuse_if_new(cx, self.event_group(event), request, refusal).await?;
            }
        }
        let command = SeatCommand::Audited(audited(
            cx,
            caller,
            SeatCommand::Promo { request, event, action },
        ));
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        applied.check()?;
        Ok(applied)
    }

    /// Reads the sale of an event that the caller may manage.
    async fn read_own_sale<T>(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        what: &'static str,
        select: impl Fn(&EventSale) -> Option<T>,
    ) -> BackendResult<Read<T>> {
        self.event_to_manage(cx, caller, event).await?;
        // Another node may have just created the item, so confirm its absence with a quorum.
        for freshness in [cx.freshness, Freshness::Linearizable] {
            let Read { value: sale, revision, age_ms } =
                self.frozen_sale(Context { freshness, ..cx }, event).await?;
            if let Some(value) = select(&sale) {
                return Ok(Read { value, revision, age_ms });
            }
        }
        Err(Failure::NotFound(what))
    }
}

/// Refuses to create, switch on or reschedule a presale code that would let nobody buy early.
fn presale_error(sale: &EventSale, action: &PromoAction, now: Timestamp) -> Option<Failure> {
    let terms = match action {
        PromoAction::Create { terms, .. } => terms,
        PromoAction::Duplicate { code, .. } => &sale.promo(code)?.0.terms,
        PromoAction::Change { code, active, terms } => {
            let (old, _) = sale.promo(code)?;
            let new = terms.as_ref().unwrap_or(&old.terms);
            let is_new = !old.active || (new.from, new.until) != (old.terms.from, old.terms.until);
            // Once the sale has opened, it is an ordinary code.
            (is_new && active.unwrap_or(old.active) && !sale.has_opened(now)).then_some(new)?
        }
        PromoAction::Allocate { .. } => return None,
    };
    if terms.is_presale() && terms.until.is_some_and(|until| until <= now) {
        return Some(invalid("/until", "in_the_past", "must be in the future"));
    }
    no_presale(sale, terms, now).map(|problem| Failure::Invalid(vec![problem]))
}

fn no_presale(sale: &EventSale, terms: &PromoTerms, now: Timestamp) -> Option<Problem> {
    sale.has_no_presale_for(terms, now).then(|| Problem {
        pointer: "/from".into(),
        code: "no_presale",
        detail: "a presale needs an on_sale_at in the future, and must begin before it".into(),
    })
}

fn view(sale: &EventSale, (promo, tally): (&Promo, Tally), now: Timestamp) -> PromoView {
    PromoView {
        warning: no_presale(sale, &promo.terms, now)
            .filter(|_| promo.active && !sale.has_opened(now)),
        code: promo.code.to_string(),
        terms: promo.terms.clone(),
        active: promo.active,
        state: promo.state(tally, now),
        created_at: promo.created_at,
        tally,
        currency: sale.terms().currency,
    }
}
