//! Transfers of tickets between accounts. The event's group owns the ticket and decides. It informs
//! the groups of both owners through its outbox, and the owner's group queues the e-mails about
//! offers.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Freshness, Page, Read, TicketPage, TicketView,
    Transfer, Transfers, WriteContext, Written,
};
use boxoffice_ledger::accounts::Account;
use boxoffice_ledger::ids::{EventId, Request, RequestId, TicketId};
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::model::tickets::{OFFER_TTL, TicketAction, TicketOutcome, TicketRecord};
use boxoffice_ledger::outcome::{Rejection, StateReason};
use boxoffice_macros::async_trait;

use crate::new_id;
use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::input::invalid;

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
        ticket: TicketId,
        to: String,
        notify: bool,
    ) -> BackendResult<Written<Transfer>> {
        let WriteContext { cx, caller, request } = write;
        let account = self.own_account_now(cx, caller).await?;
        if *account.email == *to {
            return Err(invalid("/to", "own_address", "the ticket already belongs to you"));
        }

        let event = self.event_of_ticket(cx, ticket).await?;
        let action =
            TicketAction::Offer { ticket, user: caller.user, to: to.clone(), is_silent: !notify };
        let applied = self.ticket_write(cx, event, request, action).await?;
        match applied.outcome {
            TicketOutcome::Moved { until: Some(until), .. } => {
                if let Err(failure) = self.check_access_remains(cx).await {
                    let request = Request { id: RequestId(new_id::entropy()), fingerprint: 0 };
                    self.withdraw_offer(WriteContext { cx, caller, request }, ticket).await?;
                    return Err(failure);
                }
                Ok(applied.written(Transfer { ticket, to, until }))
            }
            _ => Err(applied.failure()),
        }
    }

    async fn withdraw_offer(
        &self,
        write: WriteContext,
        ticket: TicketId,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        let event = self.event_of_ticket(cx, ticket).await?;
        let action = TicketAction::Withdraw { ticket, user: caller.user };
        Ok(self.ticket_write(cx, event, request, action).await?.written(()))
    }

    async fn reissue_ticket(
        &self,
        write: WriteContext,
        ticket: TicketId,
    ) -> BackendResult<Written<()>> {
        self.reissue(write, self.event_of_ticket(write.cx, ticket).await?, ticket).await
    }

    async fn offers(&self, cx: Context, caller: Caller) -> BackendResult<Read<TicketPage>> {
        let email = self.confirmed_email(cx, caller).await?;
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
        ticket: TicketId,
    ) -> BackendResult<Written<TicketView>> {
        let WriteContext { cx, caller, request } = write;
        let email = self.confirmed_email(cx, caller).await?;
        let event = match self.event_of_ticket(cx, ticket).await {
            Err(Failure::NotFound(_)) => return Err(Failure::NotFound("offer")),
            other => other?,
        };
        self.check_offer_valid(cx, event, ticket).await?;
        let action = TicketAction::Claim { ticket, user: caller.user, email: email.clone() };
        let applied = self.ticket_write(cx, event, request, action).await?;
        self.credit_opened(&email, &ticket.to_string());
        self.fresh(
            Context { freshness: Freshness::AtLeast(applied.revision), ..cx },
            self.event_group(event),
        )
        .await?;
        let record =
            self.seats(event)?.read().ticket(event, ticket).ok_or(Failure::NotFound("offer"))?;
        if record.user != caller.user {
            // A late retry: the ticket has another owner by now.
            return Err(Failure::NotFound("offer"));
        }
        // The write has happened, so nothing may fail any more.
        let cx = Context { freshness: Freshness::Local, ..cx };
        Ok(applied.written(self.ticket_view(cx, record, true).await?))
    }
}

impl Service {
    /// Gives a ticket a new code.
    pub async fn reissue(
        &self,
        write: WriteContext,
        event: EventId,
        ticket: TicketId,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        let found = self.ask_event(linearizable(cx), event).ticket(event, ticket).await?;
        let version = cx.grant.and_then(|grant| grant.version).unwrap_or(0);
        let own = found.value.map(|found| found.ticket).filter(|record| record.user == caller.user);
        let mut codes_max = CODES_MAX.saturating_add(version);
        if own.as_ref().is_some_and(|record| record.epoch > codes_max) {
            let sold =
                self.ask_event(linearizable(cx), event).order(event, order_of(ticket).0).await?;
            let changes = sold.value.and_then(|sold| sold.order.seat_changes);
            codes_max = codes_max.saturating_add(changes.map_or(0, u32::from));
        }
        if let Some(rejection) = own.and_then(|record| self.reissue_error(&record, codes_max)) {
            let refusal = Failure::Rejected(rejection, found.revision);
            self.refuse_if_new(cx, self.event_group(event), request, refusal).await?;
        }
        Ok(self
            .ticket_write(cx, event, request, TicketAction::Reissue { ticket, user: caller.user })
            .await?
            .written(()))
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
    /// attacker may have made it.
    async fn check_offer_valid(
        &self,
        cx: Context,
        event: EventId,
        ticket: TicketId,
    ) -> BackendResult<()> {
        let now = Context { freshness: Freshness::Linearizable, ..cx };
        let found =
            self.find(now, self.seats(event)?, |ledger| ledger.ticket(event, ticket)).await?;
        let TicketRecord { user: giver, offer, .. } =
            found.ok_or(Failure::NotFound("offer"))?.value;
        let Some(offer) = offer else { return Ok(()) };
        let giver = self.account_now(cx, giver).await?;
        let is_over = giver.is_some_and(|giver| {
            giver.access_ended_at.0 > 0 && giver.access_ended_at.plus(OFFER_TTL) >= offer.until
        });
        if is_over { Err(Failure::NotFound("offer")) } else { Ok(()) }
    }

    async fn own_account_now(&self, cx: Context, caller: Caller) -> BackendResult<Account> {
        self.account_now(cx, caller.user).await?.ok_or(Failure::NotFound("user"))
    }

    /// The caller's address, if they have confirmed it.
    async fn confirmed_email(&self, cx: Context, caller: Caller) -> BackendResult<String> {
        let account = self.own_account_now(cx, caller).await?;
        if account.email_confirmed {
            Ok(account.email.to_string())
        } else {
            Err(Failure::EmailUnconfirmed)
        }
    }

    async fn event_of_ticket(&self, cx: Context, ticket: TicketId) -> BackendResult<EventId> {
        let (order, ordinal) = order_of(ticket);
        let found = self
            .find_order(cx, order, None)
            .await?
            .filter(|found| usize::from(ordinal) < found.value.order.tickets.len());
        found.map(|found| found.value.event).ok_or(Failure::NotFound("ticket"))
    }
}
