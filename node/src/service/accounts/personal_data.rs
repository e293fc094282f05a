//! The trait `PersonalData`: names and exports. The steps of an erasure are in `erasure.rs`.

use boxoffice_api::backend;
use boxoffice_api::backend::{
    BackendResult, Caller, Context, Export, ExportedAnswer, ExportedGuest, Failure, Freshness,
    Identity, PersonalData, Read, RefundView, TicketFilter, Tickets, WriteContext, Written,
};
use boxoffice_api::wire::Text;
use boxoffice_ledger::accounts::{Account, AccountLedger};
use boxoffice_ledger::audit::AuditEntry;
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::ids::UserId;
use boxoffice_ledger::model::questions::{AnswerSet, Occasion};
use boxoffice_macros::async_trait;
use futures::future::try_join_all;

use crate::mail::Compose;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::links::LinkRequest;
use crate::service::base::replies::FoundOrder;

/// The limit of a page that has all items. Lists read one item more.
const ALL: usize = usize::MAX - 1;

#[async_trait]
impl PersonalData for Service {
    async fn rename(
        &self,
        write: WriteContext,
        name: String,
    ) -> BackendResult<Written<backend::Account>> {
        let WriteContext { cx, caller, request } = write;
        let account = self.account_now(cx, caller.user).await?.ok_or(Failure::NotFound("user"))?;
        let command = AccountCommand::Rename { request, user: caller.user, name: name.clone() };
        let applied = self.write_account(cx, caller.user, &command).await?;
        applied.check()?;
        Ok(applied.written(backend::Account { name, ..self.account_view(&account) }))
    }

    async fn export(&self, cx: Context, caller: Caller) -> BackendResult<Read<Export>> {
        let user = caller.user;
        let account = self.account_now(cx, user).await?.ok_or(Failure::NotFound("user"))?;
        let guests = self.guests_of(cx, &account).await?;
        self.await_records_of(cx, guests.iter().map(|guest| guest.id).chain([user]).collect())
            .await?;
        let Read { value: tickets, revision, age_ms } =
            Tickets::tickets(self, cx, caller, TicketFilter::default(), ALL, None).await?;
        if !tickets.complete {
            return Err(Failure::NoQuorum(1000));
        }

        // That has brought the account's group and all event groups up to date.
        let cx = Context { freshness: Freshness::Local, ..cx };
        let audit = audit_of(&self.account_ledger(self.user_group(user))?.read(), user);
        let orders = Tickets::orders(self, linearizable(cx), caller, ALL, None).await?.value.items;
        let guests = guests.into_iter().map(|guest| ExportedGuest {
            id: Text(guest.id),
            email: guest.email.to_string(),
            name: guest.name,
        });
        let mut refunds = Vec::new();
        for order in &orders {
            // Every refund raises the revision.
            if order.revision > 1 {
                let FoundOrder { currency, order: known, .. } = self
                    .ask_event(cx, order.event)
                    .order(order.event, order.id)
                    .await?
                    .value
                    .ok_or(Failure::NoQuorum(1000))?;
                let bundle = self.bundle_terms(order.event);
                refunds.extend(
                    known.refunds.iter().map(|refund| {
                        RefundView::new(order.id, refund, currency, bundle.as_deref())
                    }),
                );
            }
        }

        let former = account.former_addresses.iter().map(|former| &former.email);
        let others = former
            .chain(account.email_change.iter().map(|change| &change.email))
            .filter(|email| **email != account.email);
        let other_emails = others.map(ToString::to_string).collect();
        let value = Export {
            account: self.account_view(&account),
            created_at: account.opened_at,
            email_confirmed: account.email_confirmed,
            other_emails,
            guests: guests.collect(),
            sessions: Identity::sessions(self, cx, user).await?.value,
            keys: Identity::keys(self, cx, user).await?.value,
            orders,
            refunds,
            tickets: tickets.page.items,
            answers: self.exported_answers(self.answer_sets_of(cx, &account).await?),
            audit,
        };
        Ok(Read { value, revision, age_ms })
    }

    async fn erase_account(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
    ) -> BackendResult<Written<()>> {
        let account = self.own_account(cx, caller, password).await?;
        let revision = self.erase(cx, &account, None).await?;
        let email = self.languages.of(account.language).email(
            account.email.to_string(),
            "account-erased",
            &Default::default(),
        );
        if account.has_trusted_address()
            && self.mail_soon(LinkRequest::Written(Box::new(email)), None).is_err()
        {
            tracing::warn!(
                user = %account.id,
                "too many e-mails waiting, the confirmation of an erasure was dropped"
            );
        }
        Ok(Written { value: (), revision, replayed: false })
    }
}

impl Service {
    /// Waits for these users' copies of their orders, which lag behind the event groups.
    async fn await_records_of(&self, cx: Context, users: Vec<UserId>) -> BackendResult<()> {
        let wait = |group| self.ask(linearizable(cx), group).await_deliveries_to(users.clone());
        try_join_all(self.counts.event_groups().map(wait)).await.map(drop)
    }

    /// All stored answers of an account and its guests, also those for transferred tickets and
    /// unpaid holds.
    async fn answer_sets_of(
        &self,
        cx: Context,
        account: &Account,
    ) -> BackendResult<Vec<AnswerSet>> {
        let accounts = self.account_ledger(self.user_group(account.id))?;
        let mut sets = Vec::from_iter(accounts.read().answer_sets_of(account.id).cloned());
        for group in self.guest_groups(account) {
            sets.extend(self.ask(linearizable(cx), group).joined_answers(account.id).await?.value);
        }
        Ok(sets)
    }

    fn exported_answers(&self, sets: Vec<AnswerSet>) -> Vec<ExportedAnswer> {
        let catalog = self.replicas.catalog.read();
        let mut all = Vec::new();
        for set in sets {
            let questions = catalog.event(set.key.event).map_or(&[][..], |event| event.questions());
            let (hold, received_ticket) = match set.key.occasion {
                Occasion::Checkout(hold) => (Some(Text(hold)), None),
                Occasion::Transfer(ticket) => (None, Some(Text(ticket))),
            };
            for answer in set.answers {
                let asked = questions.iter().find(|asked| asked.id == answer.field.question);
                all.push(ExportedAnswer {
                    event: Text(set.key.event),
                    hold,
                    received_ticket,
                    ticket: answer.field.ticket,
                    question: asked.map(|asked| asked.label.clone()).unwrap_or_default(),
                    answer: answer.text,
                });
            }
        }
        all
    }
}

/// The entries about what an account did, or what was done to it with a mailed link. Those of
/// admins have the admin's network address.
fn audit_of(accounts: &AccountLedger, user: UserId) -> Vec<AuditEntry> {
    let id = user.to_string();
    let entries = accounts.audit().entries().into_iter();
    entries
        .filter(|entry| entry.actor.map_or(entry.object == id, |actor| actor == user))
        .cloned()
        .collect()
}
