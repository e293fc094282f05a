//! Holding seats, and everything about a hold except its payment. Every change of a seat is a
//! committed entry of the event's group.

use std::time::Instant;

use boxoffice_api::backend::{
    BackendResult, Booking, Caller, Context, Failure, HoldInput, HoldView, Read, Revision,
    SaleRound, SaleStage, WriteContext, Written,
};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{HoldBounds, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, HoldId, Request, UserId};
use boxoffice_ledger::model::orders::{Actor, Exchange};
use boxoffice_ledger::outcome::{HoldInfo, Rejection, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Now;
use boxoffice_macros::async_trait;
use tokio::sync::{Semaphore, SemaphorePermit};

use crate::booking::overload::{Arrival, HoldPermit, Pace};
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::{check_same_slot, invalid};
use crate::service::base::writes::Applied;

/// Holds per event group that may wait for the log although nothing is left.
pub const SOLD_OUT_HOLDS_MAX: usize = 256;

/// The refusal of a hold during an overload.
const SHED: Failure = Failure::Overloaded(1_000);

#[async_trait]
impl Booking for Service {
    async fn hold(
        &self,
        write: WriteContext,
        event: EventId,
        input: HoldInput,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { cx, caller, request } = write;
        self.check_open()?;
        let group = self.event_group(event);
        if self.replicas.accepted.is_pausing(group, event) {
            return Err(Failure::Restoring);
        }
        if input.is_in_person {
            return Box::pin(self.hold_in_person(write, event, input)).await;
        }
        if input.reservation_link.is_some() {
            return Box::pin(self.hold_by_link(write, event, input)).await;
        }
        let sale_round = self.round_number(cx, event, input.sale_round).await?;
        let now = self.times(group);
        if let Some(applied) = self.decided_hold(request, event, &input, sale_round, now)? {
            return hold_of(applied);
        }
        let mut replaces = None;
        if !input.replaces.is_empty() {
            replaces = Box::pin(self.quote_exchange(write, event, input.replaces.clone())).await?;
        }
        let in_flight = self.shed_if_overloaded(caller, event, &input)?;
        let _permit = self.acquire_sold_out_permit(event, now)?;
        let bounds = HoldBounds { sale_round, ..self.hold_bounds(cx, caller, event).await? };
        let command = self.hold_command(write, event, input, bounds, replaces);
        let applied = self.write::<SeatLedger>(cx, group, &command).await?;
        self.pace_batches(event, in_flight)?;
        hold_of(applied)
    }

    fn check_hold_capacity(&self, event: EventId) -> BackendResult<()> {
        let is_refused = self
            .booking
            .hold_limiters
            .get(&self.event_group(event))
            .is_some_and(|limiter| limiter.shed(Arrival::now()));
        if is_refused { Err(SHED) } else { Ok(()) }
    }

    async fn get_hold(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Read<HoldView>> {
        self.own_hold(cx, caller, event, hold).await
    }

    async fn set_ticket_types(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        names: Vec<Option<String>>,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { cx, caller, request } = write;
        check_same_slot(event, hold)?;
        // A type keeps its number for ever, so any replica that knows the name will do.
        let select = |catalog: &CatalogLedger| {
            let terms = &catalog.event(event)?.terms;
            let number = |name: &Option<String>| {
                name.as_deref().map_or(Some(None), |name| terms.type_named(name).map(Some))
            };
            Some((terms.currency, names.iter().map(number).collect::<Option<Vec<_>>>()?))
        };
        let found = self.find(cx, &self.replicas.catalog, select).await?;
        let unknown = || {
            invalid(
                "/ticket_types",
                "no_such_type",
                "must have names from the event's ticket_types, or null",
            )
        };
        let (currency, types) = found.ok_or_else(unknown)?.value;
        let command = SeatCommand::SetTypes {
            request,
            event,
            hold,
            user: caller.user,
            types,
            bounds: self.payable_totals(currency),
        };
        hold_of(self.write::<SeatLedger>(cx, self.event_group(event), &command).await?)
    }

    async fn extend_hold(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { cx, caller, request } = write;
        check_same_slot(event, hold)?;
        if self.sale_view(event).is_some_and(|sale| sale.stage == SaleStage::Closed)
            && !Box::pin(self.has_open_link(cx, event, hold)).await?
        {
            // Held seats can still be paid until the hold expires, but not extended.
            let (revision, _) = self.fresh(cx, self.event_group(event)).await?;
            return Err(Failure::Rejected(
                Rejection::SaleNotOpen { state: SaleState::Closed, opens_at: None },
                revision,
            ));
        }
        let command = SeatCommand::Extend { request, event, hold, actor: Actor::User(caller.user) };
        hold_of(self.write::<SeatLedger>(cx, self.event_group(event), &command).await?)
    }

    async fn release_hold(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { cx, caller, request } = write;
        check_same_slot(event, hold)?;
        self.cancel_authentication(write, event, hold, None).await?;
        let command =
            SeatCommand::Release { request, event, hold, actor: Actor::User(caller.user) };
        hold_of(self.write::<SeatLedger>(cx, self.event_group(event), &command).await?)
    }
}

impl Service {
    /// The seats are set aside already, so neither the queue nor a sale round applies.
    async fn hold_by_link(
        &self,
        write: WriteContext,
        event: EventId,
        input: HoldInput,
    ) -> BackendResult<Written<HoldInfo>> {
        let token = input.reservation_link.as_deref().unwrap_or_default();
        let id = self.reservation_of_link(event, token)?;
        let known = self.reserved_event(write.cx, event).await?;
        // Staff may just have extended it.
        let found =
            self.ask_event(linearizable(write.cx), event).open_reservation(event, id).await?;
        let bounds = HoldBounds {
            sales_end: Some(found.value.map_or(known.sales_end(), |one| one.payable_until(&known))),
            reservation: Some(id),
            ..self.hold_bounds(write.cx, write.caller, event).await?
        };
        let command = self.hold_command(write, event, input, bounds, None);
        hold_of(self.write::<SeatLedger>(write.cx, self.event_group(event), &command).await?)
    }

    /// Whether a hold is of a reservation whose link can still be paid.
    async fn has_open_link(
        &self,
        cx: Context,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<bool> {
        let sale = self.frozen_sale(linearizable(cx), event).await?;
        let Some(reservation) = sale.value.reservation_of_hold(hold) else { return Ok(false) };
        Ok(self.check_link(&self.reserved_event(cx, event).await?, &sale, reservation.id).is_ok())
    }

    /// The number by which the ledger knows a sale round. Rounds of earlier incarnations of the
    /// cluster are over, like round 0.
    async fn round_number(
        &self,
        cx: Context,
        event: EventId,
        round: Option<SaleRound>,
    ) -> BackendResult<Option<u64>> {
        let Some(round) = round else { return Ok(None) };
        let group = self.event_group(event);
        // A new node does not know the incarnation of the cluster before it has data.
        if !self.seats(event)?.read().has_event(event) {
            self.barrier(cx, group).await?;
        }
        Ok(Some(if round.incarnation == self.group(group)?.incarnation() {
            round.number
        } else {
            0
        }))
    }

    /// Refuses a hold if its group is overloaded, and otherwise counts it as in flight. `None` for
    /// people with a queue session: they have waited already, and admission limits their number.
    fn shed_if_overloaded(
        &self,
        caller: Caller,
        event: EventId,
        input: &HoldInput,
    ) -> BackendResult<Option<HoldPermit<'_>>> {
        let limiter = self
            .booking
            .hold_limiters
            .get(&self.event_group(event))
            .ok_or(Failure::NotFound("event"))?;
        // The pass is not enough, because it outlives the session.
        if input.has_entered && self.has_queue_session(event, caller.user) {
            return Ok(None);
        }
        limiter.admit(Arrival::now()).map(Some).ok_or(SHED)
    }

    /// The command for a hold, with a new id.
    fn hold_command(
        &self,
        write: WriteContext,
        event: EventId,
        input: HoldInput,
        bounds: HoldBounds,
        replaces: Option<Exchange>,
    ) -> SeatCommand {
        let WriteContext { caller, request, .. } = write;
        let hold = HoldId::new(new_id::now_ms(), event.slot(), new_id::entropy());
        let HoldInput { choice, expect_total, promo, proof, .. } = input;
        SeatCommand::Hold {
            request,
            event,
            hold,
            user: caller.user,
            choice,
            expect_total,
            promo,
            bounds: HoldBounds { proof, ..bounds },
            replaces: replaces.map(Into::into),
        }
    }

    /// Reports a committed hold to the limiter. During an overload, the group then sends fewer,
    /// larger batches.
    fn pace_batches(&self, event: EventId, in_flight: Option<HoldPermit<'_>>) -> BackendResult<()> {
        if let Some(Pace { interval, until }) =
            in_flight.and_then(|in_flight| in_flight.record_commit(Instant::now()))
        {
            self.group(self.event_group(event))?.pace(interval, until.into());
        }
        Ok(())
    }

    /// Whether this node knows an open queue session of the user. Its replica may be behind, so
    /// this is no reason for a final refusal.
    fn has_queue_session(&self, event: EventId, user: UserId) -> bool {
        let now = self.times(self.event_group(event));
        self.seats(event).is_ok_and(|replica| {
            replica.read().event(event).and_then(|sale| sale.queue()?.session(user, now)).is_some()
        })
    }

    /// The reply to a hold of which no copy can succeed any more, from this node's replica: without
    /// a log entry, and without a quorum.
    fn decided_hold(
        &self,
        request: Request,
        event: EventId,
        input: &HoldInput,
        sale_round: Option<u64>,
        now: Now,
    ) -> BackendResult<Option<Applied<SeatOutcome>>> {
        let group = self.event_group(event);
        let replica = self.seats(event)?;
        let incarnation = self.group(group)?.incarnation();
        let ledger = replica.read();
        let is_early = input.promo.is_some()
            && ledger.event(event).is_some_and(|sale| sale.takes_presale_codes(now.clock));
        let outside = if input.has_entered || is_early {
            None
        } else {
            ledger.hold_without_session(request, event)
        };
        let named = sale_round.filter(|_| input.promo.is_none());
        let decided =
            outside.or_else(|| ledger.decided_hold(request, event, &input.choice, named, now));
        let revision = Revision { incarnation, group: group.0, index: replica.index() };
        Ok(decided.map(|reply| Applied {
            outcome: reply.outcome,
            replayed: reply.replayed,
            revision,
        }))
    }

    /// When nothing is left, a hold needs a permit before it may go to the log, so that a crowd
    /// does not delay payments. So does a person who joins the waiting list.
    ///
    /// # Errors
    /// 503 if there is no permit left.
    pub(super) fn acquire_sold_out_permit(
        &self,
        event: EventId,
        now: Now,
    ) -> BackendResult<Option<SemaphorePermit<'_>>> {
        let group = self.event_group(event);
        if self.seats(event)?.read().event(event).is_none_or(|sale| !sale.is_sold_out(now)) {
            return Ok(None);
        }
        let permit =
            self.booking.sold_out_holds.get(&group).map(Semaphore::try_acquire).transpose();
        permit.map_err(|_full| Failure::Overloaded(1_000))
    }

    /// Limits on this caller's hold that do not follow from the event's terms.
    pub(super) async fn hold_bounds(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<HoldBounds> {
        let select = |catalog: &CatalogLedger| {
            catalog.event(event).map(|event| (event.sales_end(), event.terms.currency))
        };
        let (end, currency) = self
            .find(cx, &self.replicas.catalog, select)
            .await?
            .ok_or(Failure::NotFound("event"))?
            .value;
        let is_confirmed = self.email_confirmed(cx, caller).await?;
        let origin = cx
            .from
            .filter(|_| is_confirmed.is_some())
            .map(|address| self.credentials.origin(address));
        Ok(HoldBounds {
            sales_end: Some(end),
            origin,
            is_confirmed: is_confirmed == Some(true),
            ..self.payable_totals(currency)
        })
    }

    /// Whether a customer or guest has confirmed their e-mail address; `None` for staff and for
    /// accounts that do not exist. The check of a session has found that out already.
    async fn email_confirmed(&self, cx: Context, caller: Caller) -> BackendResult<Option<bool>> {
        match cx.grant.and_then(|grant| grant.email_confirmed) {
            _ if caller.role > Role::Customer => Ok(None),
            None => {
                let state =
                    self.ask_user(cx, caller.user).token_state(caller.user, 0, None).await?;
                Ok(state.value.email_confirmed)
            }
            known => Ok(known),
        }
    }
}

pub(super) fn hold_of(applied: Applied<SeatOutcome>) -> BackendResult<Written<HoldInfo>> {
    match applied.outcome {
        SeatOutcome::Hold(info) => {
            Ok(Written { value: info, revision: applied.revision, replayed: applied.replayed })
        }
        _ => Err(applied.failure()),
    }
}
