//! Transfers of tickets between accounts. The event's group owns the ticket and decides. It informs
//! the groups of both owners through its outbox, and the owner's group queues the e-mails about
//! offers.

use boxoffice_api::backend::{
    AllDatesView, BackendResult, Caller, Changed, Context, Failure, Freshness, Page, Read,
    TicketPage, TicketTarget, TicketView, Transfer, Transfers, WriteContext, Written,
};
use boxoffice_ledger::accounts::{Account, Joined};
use boxoffice_ledger::command::{Role, SeatCommand};
use boxoffice_ledger::ids::{Request, RequestId, TicketId, UserId};
use boxoffice_ledger::model::tickets::{
    AllDates, OFFER_TTL, TicketAction, TicketOutcome, TicketRecord,
};
use boxoffice_ledger::outcome::{Rejection, StateReason};
use boxoffice_macros::async_trait;

use super::all_dates::{Purpose, TicketStep};
use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::input::invalid;
use crate::service::base::writes::unconfirmed;

/// How many codes a ticket can have had when its owner asks for another, plus one for each time
/// that they ended all other access, or the buyer changed seats. So a thief cannot quietly reach
/// the epoch from which offers cause no e-mails.
const CODES_MAX: u32 = 5;

#[async_trait]
impl Transfers for Service {
    /// The response does not reveal whether an account has that address. Since anyone can register
    /// with any address, only an account that has confirmed it can accept.
    async fn offer_ticket(
        &self,
        write: WriteContext,
        target: TicketTarget,
        to: String,
        notify: bool,
    ) -> BackendResult<Written<Changed<Transfer>>> {
        if *self.own_account_now(write.cx, write.caller).await?.email == *to {
            return Err(invalid("/to", "own_address", "the ticket already belongs to you"));
        }
        self.on_tickets(write, target, Purpose::Transfer, |step| self.offer(step, &to, notify))
            .await
    }

    async fn withdraw_offer(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>> {
        self.on_tickets(write, target, Purpose::Transfer, |step| self.withdraw(step)).await
    }

    async fn reissue_ticket(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>> {
        self.on_tickets(write, target, Purpose::NewCode, |step| self.reissue(step)).await
    }

    /// The seller has seen the person, so the limits for owners do not apply. A bundle's own ticket
    /// stands for its seat whoever holds it, and a date's ticket for those of its holder.
    async fn replace_code(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>> {
        check_role(write.caller, Role::Seller)?;
        let replace = |TicketStep { write, ticket, named, all_dates }| {
            let user = if named.bundle.is_some() { named.user } else { ticket.user };
            let action = TicketAction::Reissue { ticket: ticket.id, user, all_dates };
            let event = ticket.event;
            self.staff_write(
                write,
                event,
                SeatCommand::Ticket { request: write.request, event, action },
            )
        };
        self.on_tickets(write, target, Purpose::NewCode, replace).await
    }

    async fn replace_codes(
        &self,
        write: WriteContext,
        tickets: Vec<TicketId>,
        is_for_all_dates: bool,
    ) -> BackendResult<Written<AllDatesView>> {
        Box::pin(self.replace_order_codes(write, tickets, is_for_all_dates)).await
    }

    async fn offers(&self, cx: Context, caller: Caller) -> BackendResult<Read<TicketPage>> {
        let email = self.confirmed_account(cx, caller).await?.email.to_string();
        let Read { revision, age_ms, .. } = self.ask_user(cx, caller.user).position().await?;
        let asked = self
            .counts
            .event_groups()
            .map(|group| self.ask(with_half_the_time(cx), group).offers(email.clone()));
        let asked = futures::future::join_all(asked).await;
        let complete = asked.iter().all(Result::is_ok);
        let items = self
            .ticket_views(
                cx,
                asked.into_iter().flatten().flat_map(|read| read.value).collect(),
                false,
            )
            .await;
        Ok(Read {
            value: TicketPage { page: Page { items, next: None }, complete },
            revision,
            age_ms,
        })
    }

    async fn accept_offer(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<TicketView>>> {
        let account = self.confirmed_account(write.cx, write.caller).await?;
        match self
            .on_tickets(write, target, Purpose::Transfer, |step| self.accept(step, &account))
            .await
        {
            Err(Failure::NotFound(_)) => Err(Failure::NotFound("offer")),
            other => other,
        }
    }
}

impl Service {
    async fn offer(
        &self,
        step: TicketStep,
        to: &str,
        notify: bool,
    ) -> BackendResult<Written<Transfer>> {
        let WriteContext { cx, caller, request } = step.write;
        let ticket = step.ticket.id;
        let action = TicketAction::Offer {
            ticket,
            user: self.holder_to_write_as(&step).await?,
            to: to.into(),
            is_silent: !notify,
            all_dates: step.all_dates,
        };
        let applied = self.ticket_write(cx, step.ticket.event, request, action).await?;
        let TicketOutcome::Moved { until: Some(until), .. } = applied.outcome else {
            return Err(applied.failure());
        };
        if let Err(failure) = self.check_access_remains(cx).await {
            let request = Request { id: RequestId(new_id::entropy()), fingerprint: 0 };
            self.withdraw(TicketStep { write: WriteContext { cx, caller, request }, ..step })
                .await?;
            return Err(failure);
        }
        Ok(applied.written(Transfer { ticket, to: to.into(), until }))
    }

    async fn withdraw(&self, step: TicketStep) -> BackendResult<Written<()>> {
        let user = self.holder_to_write_as(&step).await?;
        let TicketStep { write: WriteContext { cx, request, .. }, ticket, all_dates, .. } = step;
        let action = TicketAction::Withdraw { ticket: ticket.id, user, all_dates };
        Ok(self.ticket_write(cx, ticket.event, request, action).await?.written(()))
    }

    async fn accept(
        &self,
        step: TicketStep,
        recipient: &Account,
    ) -> BackendResult<Written<TicketView>> {
        let email = &*recipient.email;
        let TicketStep { write: WriteContext { cx, caller, request }, ticket, named, all_dates } =
            step;
        // During a retry, the caller may have either ticket already.
        if ticket.user != named.user && ![ticket.user, named.user].contains(&caller.user) {
            return Err(Failure::NotFound("offer"));
        }
        self.check_offer_valid(cx, &ticket).await?;
        if ticket.user != caller.user
            && ticket.offer.as_ref().is_some_and(|offer| offer.to == email)
        {
            self.begin_answers(step.write, recipient, &ticket).await?;
        }
        let TicketRecord { id, event, .. } = ticket;
        let action =
            TicketAction::Claim { ticket: id, user: caller.user, email: email.into(), all_dates };
        let applied = self.ticket_write(cx, event, request, action).await?;
        if all_dates != Some(AllDates::Quiet) {
            self.credit_opened(email, &id.to_string());
        }
        let after = Context { freshness: Freshness::AtLeast(applied.revision), ..cx };
        let found = self.ask_event(after, event).ticket(event, id).await.map_err(unconfirmed)?;
        // After a late retry, the ticket may have another owner.
        let record = found.value.map(|found| found.ticket).filter(|now| now.user == caller.user);
        let record = record.ok_or(Failure::NotFound("offer"))?;
        // The write has happened, so nothing may fail any more.
        let views = self.ticket_views(cx, vec![record], true).await;
        let view = self.with_names(linearizable(cx), views).await.pop();
        Ok(applied.written(view.ok_or(Failure::NotFound("ticket"))?))
    }

    async fn reissue(&self, step: TicketStep) -> BackendResult<Written<()>> {
        let user = self.holder_to_write_as(&step).await?;
        let TicketStep { write: WriteContext { cx, request, .. }, ticket, all_dates, .. } = step;
        let event = ticket.event;
        let group = self.event_group(event);
        if ticket.user == user {
            let sold = self.ask_event(linearizable(cx), event).order(event, ticket.order).await?;
            let seat_changes = sold.value.and_then(|sold| sold.order.seat_changes).unwrap_or(0);
            let version = cx.grant.and_then(|grant| grant.version).unwrap_or(0);
            let codes_max = CODES_MAX.saturating_add(version).saturating_add(seat_changes.into());
            if let Some(rejection) = self.reissue_error(&ticket, codes_max) {
                let refusal = Failure::Rejected(rejection, sold.revision);
                self.refuse_if_new(cx, group, request, refusal).await?;
            }
        }
        let action = TicketAction::Reissue { ticket: ticket.id, user, all_dates };
        Ok(self.ticket_write(cx, event, request, action).await?.written(()))
    }

    /// The caller, or their guest who has the ticket.
    async fn holder_to_write_as(&self, step: &TicketStep) -> BackendResult<UserId> {
        let WriteContext { cx, caller, .. } = step.write;
        let user = self.acting_for(cx, caller, step.ticket.user).await?.user;
        self.take_over(cx, caller, user).await.map(|()| user)
    }

    /// Why a ticket cannot get a new code; `None` if it can.
    fn reissue_error(&self, ticket: &TicketRecord, codes_max: u32) -> Option<Rejection> {
        let (entry, doors) = self
            .replicas
            .catalog
            .read()
            .event(ticket.event)
            .map(|event| (event.terms.entry, event.doors()))?;
        let now = self.clock();
        // An offline gate may have admitted the old code. Organisers avoid that risk by ending
        // transfers.
        let is_final = !entry.transfer || entry.transfer_until.is_some_and(|until| now >= until);
        if is_final && now >= doors.open {
            return Some(
                StateReason::DoorsOpen
                    .refusal("the doors are open, so the code can no longer be replaced"),
            );
        }
        (ticket.epoch > codes_max).then(|| {
            StateReason::TooManyCodes
                .refusal("the code was replaced too often: log out everywhere, then try again")
        })
    }

    /// Refuses an offer from before its owner ended all access to their account, because an
    /// attacker may have made it. That includes an account that had taken over the owner by then.
    async fn check_offer_valid(&self, cx: Context, ticket: &TicketRecord) -> BackendResult<()> {
        let Some(offer) = &ticket.offer else { return Ok(()) };
        let Some(giver) = self.account_now(cx, ticket.user).await? else { return Ok(()) };
        let mut ended_at = giver.access_ended_at;
        if let Some(&Joined { account, taken_over_at: Some(since) }) = giver.joined.as_deref()
            && let Some(owner) = self.account_now(cx, account).await?
            && owner.access_ended_at >= since
        {
            ended_at = ended_at.max(owner.access_ended_at);
        }
        let is_over = ended_at.0 > 0 && ended_at.plus(OFFER_TTL) >= offer.until;
        if is_over { Err(Failure::NotFound("offer")) } else { Ok(()) }
    }

    async fn own_account_now(&self, cx: Context, caller: Caller) -> BackendResult<Account> {
        self.account_now(cx, caller.user).await?.ok_or(Failure::NotFound("user"))
    }

    /// The caller's account, if they have confirmed its address.
    async fn confirmed_account(&self, cx: Context, caller: Caller) -> BackendResult<Account> {
        let account = self.own_account_now(cx, caller).await?;
        if account.email_confirmed { Ok(account) } else { Err(Failure::EmailUnconfirmed) }
    }
}
