//! Erases accounts, in the steps that `ledger/src/accounts/erasure.rs` shows. Every step can be
//! repeated, and a request and the worker may run the same erasure at the same time.

use std::collections::BTreeSet;

use boxoffice_api::backend::{BackendResult, Caller, Context, Failure, Revision, Written};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{Account, AccountLedger, Erasure};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    AccountCommand, CatalogCommand, EmailCommand, ErasureCommand, Event, EventStatus, GuestCommand,
    QueueCommand, Role, SeatCommand,
};
use boxoffice_ledger::ids::{EventId, OrderId, Request, RequestId, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::{Order, Refund};
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::model::webhooks::WebhookCommand;
use boxoffice_ledger::outcome::{AccountOutcome, Obstacle, Rejection};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::RefundState;
use boxoffice_ledger::time::Timestamp;
use futures::future::try_join_all;
use futures::{StreamExt, TryStreamExt, stream};

use crate::new_id;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::groups::by_group;
use crate::service::base::replies::AddressChange;
use crate::service::base::writes::{Applied, audited, refused, unconfirmed};

/// Most guests that a request erases itself. It leaves more of them to the worker.
const GUESTS_IN_REQUEST_MAX: usize = 20;
/// Guests that are erased at a time. They share their commits.
const GUESTS_AT_ONCE: usize = 20;
/// The same for closing them, which is one command each.
const CLOSED_AT_ONCE: usize = 250;

impl Service {
    /// Erases an account, with the guests that were the same person. The audit trail names `admin`.
    /// With many guests, it returns once the erasure is decided, and the worker completes it.
    ///
    /// # Errors
    /// `ErasureRefused` with the reason if it is still needed. After [`Failure::Unknown`], the
    /// worker erases or reopens it.
    pub(super) async fn erase(
        &self,
        cx: Context,
        account: &Account,
        admin: Option<Caller>,
    ) -> BackendResult<Revision> {
        self.close_account(cx, account, admin).await?;
        let erased = self.resume_erasure(cx, account.id, GUESTS_IN_REQUEST_MAX).await;
        erased.map_err(|failure| match failure {
            Failure::Rejected(..) => failure,
            other => unconfirmed(other),
        })
    }

    /// Each purchase without a session creates a guest, so the others with the address are erased
    /// too. They come first, so that an interrupted request can be repeated. Many of them are only
    /// closed, and the worker erases or reopens each.
    pub(super) async fn erase_guest_on_request(
        &self,
        cx: Context,
        guest: &Account,
        admin: Option<Caller>,
    ) -> BackendResult<Written<()>> {
        if let Some(obstacle) = self.find_obstacle(cx, guest).await? {
            return self.refuse_erasure(cx, guest.id, obstacle).await;
        }
        let mut others = self.unjoined_guests_at(cx, &guest.email).await?;
        others.retain(|other| other.id != guest.id);
        let done = if others.len() > GUESTS_IN_REQUEST_MAX {
            let close = |guest: Account| async move {
                self.close_unchecked(cx.renewed(), &guest, None).await
            };
            each_unneeded(others, CLOSED_AT_ONCE, close).await
        } else {
            self.erase_unneeded_guests(cx, others).await
        };
        done.map_err(unconfirmed)?;
        let cx = cx.renewed();
        Ok(Written { value: (), revision: self.erase(cx, guest, admin).await?, replayed: false })
    }

    /// Completes the erasure of a closed account from whichever step it has reached, or reopens the
    /// account. If it has more than `guests_max` guests, the erasure is only decided.
    pub(super) async fn resume_erasure(
        &self,
        cx: Context,
        user: UserId,
        guests_max: usize,
    ) -> BackendResult<Revision> {
        if let Some(account) = self.decide_erasure(cx, user).await? {
            // Only a confirmed address proves that its guests are the same person.
            let guests = if account.role != Role::Guest && account.email_confirmed {
                self.guests_to_erase_with(cx, &account).await?
            } else {
                Vec::new()
            };
            if guests.len() + self.guests_of(cx, &account).await?.len() > guests_max {
                return Ok(self.ask_user(cx, user).position().await?.revision);
            }
            self.erase_unneeded_guests(cx, guests).await?;
            self.remove_traces(cx.renewed(), &account).await?;
            // No address points to the account any more, so no further guest joins it.
            self.erase_joined_guests(cx.renewed(), &account).await?;
        }
        Ok(self.erasure_step(cx.renewed(), user, ErasureCommand::Finish).await?.revision)
    }

    /// The guests of its address who have not joined it. If it has proved the address, those with
    /// orders have just left it, because they are still needed.
    async fn guests_to_erase_with(
        &self,
        cx: Context,
        account: &Account,
    ) -> BackendResult<Vec<Account>> {
        let mut guests = self.unjoined_guests_at(cx, &account.email).await?;
        if account.is_proved() {
            let group = self.user_slot_group(new_id::slot_of_email(&account.email));
            let asked = self.ask(linearizable(cx), group);
            let buyers = asked.guests_at(account.email.to_string(), usize::MAX).await?.value;
            let buyers = BTreeSet::from_iter(buyers.iter().map(|guest| guest.id));
            guests.retain(|guest| !buyers.contains(&guest.id));
        }
        Ok(guests)
    }

    /// Each guest is erased or leaves, so the next attempt continues with the others.
    async fn erase_joined_guests(&self, cx: Context, account: &Account) -> BackendResult<()> {
        let erase = |guest: Account| async move {
            let cx = cx.renewed();
            match self.erase_one_guest(cx, &guest).await {
                Err(Failure::Rejected(..)) => {
                    let command = GuestCommand::Leave { account: account.id };
                    let command = AccountCommand::Guest { user: guest.id, command };
                    let group = self.user_group(guest.id);
                    self.write_after_reads::<AccountLedger>(cx, group, &command).await.map(drop)
                }
                erased => erased,
            }
        };
        each_unneeded(self.guests_of(cx, account).await?, GUESTS_AT_ONCE, erase).await
    }

    async fn erase_unneeded_guests(&self, cx: Context, guests: Vec<Account>) -> BackendResult<()> {
        let erase =
            |guest: Account| async move { self.erase_one_guest(cx.renewed(), &guest).await };
        each_unneeded(guests, GUESTS_AT_ONCE, erase).await
    }

    async fn erase_one_guest(&self, cx: Context, guest: &Account) -> BackendResult<()> {
        self.close_account(cx, guest, None).await?;
        if let Some(guest) = self.decide_erasure(cx, guest.id).await? {
            self.remove_traces(cx, &guest).await?;
        }
        self.erasure_step(cx, guest.id, ErasureCommand::Finish).await.map(drop)
    }

    /// Looks for obstacles first, so that a refusal does not interrupt the owner's access.
    async fn close_account(
        &self,
        cx: Context,
        account: &Account,
        admin: Option<Caller>,
    ) -> BackendResult<()> {
        if let Some(obstacle) = self.find_obstacle(cx, account).await? {
            return self.refuse_erasure(cx, account.id, obstacle).await;
        }
        self.close_unchecked(cx, account, admin).await
    }

    async fn close_unchecked(
        &self,
        cx: Context,
        account: &Account,
        admin: Option<Caller>,
    ) -> BackendResult<()> {
        let command =
            ErasureCommand::Close { attempt: new_id::entropy() as u64, version: account.version };
        let mut command = AccountCommand::Erasure { user: account.id, command };
        if let Some(admin) = admin {
            command = AccountCommand::Audited(audited(cx, admin, command));
        }

        let applied = self
            .write_after_reads::<AccountLedger>(cx, self.user_group(account.id), &command)
            .await?;
        boxoffice_raft::crash_point!("erasure.after_close");
        applied.check()?;
        Ok(())
    }

    /// Returns the account once its erasure is decided; `None` if it is gone already. Fails if it
    /// was reopened.
    async fn decide_erasure(&self, cx: Context, user: UserId) -> BackendResult<Option<Account>> {
        let Some(account) = self.account_now(cx, user).await? else { return Ok(None) };
        let mut obstacle = None;
        if let Some(Erasure::Closed(attempt)) = account.erasure {
            // A request to accept an offer may be on its way. It either fails from here on, or has
            // caused an obstacle.
            self.forget_address(cx, &account).await?;
            obstacle = self.find_obstacle(cx, &account).await?;
            let command = if obstacle.is_some() {
                ErasureCommand::Reopen { attempt }
            } else {
                ErasureCommand::Decide { attempt }
            };
            self.erasure_step(cx, user, command).await?;
        }

        // Another node may have decided first.
        match self.account_now(cx, user).await? {
            Some(account) if account.erasure != Some(Erasure::Decided) => {
                self.refuse_erasure(cx, user, obstacle.unwrap_or(Obstacle::Changing)).await
            }
            decided => Ok(decided),
        }
    }

    async fn refuse_erasure<T>(
        &self,
        cx: Context,
        user: UserId,
        obstacle: Obstacle,
    ) -> BackendResult<T> {
        let revision = self.ask_user(cx, user).position().await?.revision;
        refused(Rejection::ErasureRefused { reason: obstacle }, revision, false)
    }

    /// Reads the groups in the direction in which tickets move: from event groups to the account.
    /// So none can be missed.
    async fn find_obstacle(
        &self,
        cx: Context,
        account: &Account,
    ) -> BackendResult<Option<Obstacle>> {
        let user = account.id;
        self.barrier(cx, CATALOG).await?;
        let activity = try_join_all(
            self.counts
                .event_groups()
                .map(|group| self.ask(linearizable(cx), group).activity(user)),
        )
        .await?;
        if activity.iter().any(|read| read.value.holds_seats) {
            return Ok(Some(Obstacle::Hold));
        }

        let is_changing = activity.iter().any(|read| read.value.has_undelivered);
        let is_open = |order: &Order| {
            order.owed() > 0
                || order.refunds.iter().any(|refund| refund.state == RefundState::Requested)
        };
        let is_organised = |event: &Event| {
            event.owner == user
                && event.status == EventStatus::Published
                && closes_at(event) > self.clock()
        };
        Ok(match () {
            () if self.has_coming_tickets(cx, user).await? => Some(Obstacle::Tickets),
            () if self.has_tickets_at_former_address(cx, account).await? => Some(Obstacle::Tickets),
            () if !self.orders_where(cx, user, is_open).await?.is_empty() => Some(Obstacle::Refund),
            () if account.role != Role::Guest
                && self.replicas.catalog.read().events().any(is_organised) =>
            {
                Some(Obstacle::Events)
            }
            () => is_changing.then_some(Obstacle::Changing),
        })
    }

    /// A guest who is still needed leaves an erased account, and is reached at their own address
    /// again. If the account has left that address, somebody else may have it by now.
    async fn has_tickets_at_former_address(
        &self,
        cx: Context,
        account: &Account,
    ) -> BackendResult<bool> {
        if account.role == Role::Guest {
            return Ok(false);
        }
        let mut guests = self.guests_of(cx, account).await?;
        guests.retain(|guest| guest.email != account.email);
        for some in guests.chunks(CLOSED_AT_ONCE) {
            let reads = some.iter().map(|guest| self.has_coming_tickets(cx.renewed(), guest.id));
            if try_join_all(reads).await?.contains(&true) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Valid tickets of a cancelled event count, too: they are about to be refunded.
    async fn has_coming_tickets(&self, cx: Context, user: UserId) -> BackendResult<bool> {
        let tickets =
            self.ask_user(linearizable(cx), user).tickets_of(user, usize::MAX).await?.value;
        let valid = tickets.iter().filter(|ticket| !ticket.void && !ticket.moved);
        let orders: BTreeSet<_> = valid.map(|ticket| (ticket.event, ticket.order)).collect();
        let now = self.clock();
        // The tickets of a cancelled event wait for their refund.
        let is_coming = |id: EventId| {
            let catalog = self.replicas.catalog.read();
            let event = catalog.event(id);
            event.is_some_and(|event| {
                event.status == EventStatus::Cancelled || closes_at(event) > now
            })
        };
        for (event, order) in orders {
            if !is_coming(event) {
                continue;
            }
            let Some(terms) = self.bundle_terms(event) else { return Ok(true) };
            // A bundle's ticket stays valid for played dates after all others were returned.
            let found = self.ask_event(linearizable(cx), event).order(event, order).await?.value;
            if found
                .is_none_or(|found| terms.dates_in(found.order.open_dates(&terms)).any(is_coming))
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A user's orders for which `fits` is true, of the events in memory.
    async fn orders_where(
        &self,
        cx: Context,
        user: UserId,
        fits: impl Fn(&Order) -> bool,
    ) -> BackendResult<Vec<(EventId, OrderId)>> {
        let cx = linearizable(cx);
        let mut found = Vec::new();
        for (group, orders) in
            by_group(self.ask_user(cx, user).orders_of(user).await?.value, |(event, _)| {
                self.event_group(*event)
            })
        {
            let orders = self.ask(cx, group).orders_in_memory(orders).await?.value;
            found.extend(
                orders
                    .iter()
                    .filter(|(_, order)| fits(order))
                    .map(|(event, order)| (*event, order.id)),
            );
        }
        Ok(found)
    }

    async fn unjoined_guests_at(&self, cx: Context, email: &str) -> BackendResult<Vec<Account>> {
        let group = self.user_slot_group(new_id::slot_of_email(email));
        let mut guests = self.ask(linearizable(cx), group).all_guests_at(email.into()).await?.value;
        guests.retain(|guest| guest.joined.is_none());
        Ok(guests)
    }

    /// Ends the offers to an account's address. The senders' groups come first: otherwise they
    /// would queue an e-mail to the address.
    async fn forget_address(&self, cx: Context, account: &Account) -> BackendResult<()> {
        // The address of a guest may also be that of an account.
        if account.role == Role::Guest {
            return Ok(());
        }

        let email = account.email.to_string();
        let is_confirmed = account.email_confirmed;
        let command = ErasureCommand::ForgetAddress { email: email.clone(), is_confirmed };
        let command = AccountCommand::Erasure { user: account.id, command };
        try_join_all(
            self.counts
                .user_groups()
                .map(|group| self.write_after_reads::<AccountLedger>(cx, group, &command)),
        )
        .await?;
        if !is_confirmed {
            return Ok(());
        }

        let offered = try_join_all(
            self.counts
                .event_groups()
                .map(|group| self.ask(linearizable(cx), group).addressed_to(email.clone())),
        )
        .await?;
        let offered: Vec<_> = offered.into_iter().flat_map(|read| read.value).collect();
        let declines = offered
            .into_iter()
            .map(|(event, ticket)| (event, TicketAction::Decline { ticket, email: email.clone() }));
        try_join_all(declines.map(|(event, action)| self.erase_in_event(cx, event, action)))
            .await
            .map(drop)
    }

    /// Removes what other groups have of an account. A refusal means that it is gone already.
    async fn remove_traces(&self, cx: Context, account: &Account) -> BackendResult<()> {
        let user = account.id;
        self.barrier(cx, CATALOG).await?;
        for (event, order) in self
            .orders_where(cx, user, |order| order.refunds.iter().any(Refund::has_reason_of_buyer))
            .await?
        {
            self.erase_in_event(cx, event, TicketAction::EraseReasons { order }).await?;
        }

        // Only an account that has changed its address, or tried to, has pointers.
        for group in
            self.counts.user_groups().filter(|_| account.email_changes > 0).collect::<Vec<_>>()
        {
            for AddressChange { email, change } in
                self.ask(linearizable(cx), group).pointers_to(user).await?.value
            {
                let command = EmailCommand::Release { email, change };
                self.write_after_reads::<AccountLedger>(
                    cx,
                    group,
                    &AccountCommand::Email { user, command },
                )
                .await?;
            }
        }
        if account.role == Role::Guest {
            return Ok(());
        }
        self.leave_all_waitlists(cx, user).await?;
        let webhooks: Vec<_> = self
            .replicas
            .catalog
            .read()
            .webhooks()
            .all()
            .filter(|hook| hook.owner == user)
            .map(|hook| hook.id)
            .collect();
        for webhook in webhooks {
            let command =
                CatalogCommand::Webhook(WebhookCommand::Delete { request: new_request(), webhook });
            self.write_after_reads::<CatalogLedger>(cx, CATALOG, &command).await?;
        }
        Ok(())
    }

    pub(super) async fn leave_all_waitlists(&self, cx: Context, user: UserId) -> BackendResult<()> {
        for group in self.counts.event_groups() {
            for entry in self.ask(linearizable(cx), group).waitlists(user).await?.value {
                let command = SeatCommand::Queue(QueueCommand::LeaveWaitlist {
                    request: new_request(),
                    event: entry.event,
                    user,
                });
                self.write_after_reads::<SeatLedger>(cx, group, &command).await?;
            }
        }
        Ok(())
    }

    async fn erase_in_event(
        &self,
        cx: Context,
        event: EventId,
        action: TicketAction,
    ) -> BackendResult<()> {
        let command = SeatCommand::Ticket { request: new_request(), event, action };
        self.write_after_reads::<SeatLedger>(cx, self.event_group(event), &command).await.map(drop)
    }

    async fn erasure_step(
        &self,
        cx: Context,
        user: UserId,
        command: ErasureCommand,
    ) -> BackendResult<Applied<AccountOutcome>> {
        self.write_after_reads::<AccountLedger>(
            cx,
            self.user_group(user),
            &AccountCommand::Erasure { user, command },
        )
        .await
    }

    /// The command gets a later timestamp than the steps before it, so that no restore has it
    /// without them.
    async fn write_after_reads<M: Machine>(
        &self,
        cx: Context,
        group: GroupId,
        command: &M::Command,
    ) -> BackendResult<Applied<M::Outcome>> {
        self.catch_up().await;
        self.write::<M>(cx, group, command).await
    }
}

/// Runs a step of their erasure for all guests. One for whom it is refused still has tickets, and
/// is erased after their event like any other.
async fn each_unneeded<Step: Future<Output = BackendResult<()>>>(
    guests: Vec<Account>,
    at_once: usize,
    step: impl Fn(Account) -> Step,
) -> BackendResult<()> {
    let results = stream::iter(guests).map(step).buffer_unordered(at_once);
    let results = results.map(|result| match result {
        Err(Failure::Rejected(..)) => Ok(()),
        other => other,
    });
    results.try_collect().await
}

/// When the doors of an event close.
pub fn closes_at(event: &Event) -> Timestamp {
    event.doors().close
}

/// These commands have no second effect, so a repeat needs no remembered reply.
fn new_request() -> Request {
    Request { id: RequestId(new_id::entropy()), fingerprint: 0 }
}
