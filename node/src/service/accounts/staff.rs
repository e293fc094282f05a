//! The staff: who they are, their roles, and suspensions of any account.

use boxoffice_api::backend::{
    Account, BackendResult, Caller, Context, Failure, Page, Read, Team, WriteContext, Written,
};
use boxoffice_ledger::command::{AccessCommand, AccountCommand, Role};
use boxoffice_ledger::ids::UserId;
use boxoffice_macros::async_trait;

use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::linearizable;
use crate::service::base::input::invalid;
use crate::service::base::pages::page_of;

#[async_trait]
impl Team for Service {
    async fn staff(
        &self,
        cx: Context,
        caller: Caller,
        after: Option<UserId>,
        limit: usize,
    ) -> BackendResult<Read<Page<Account>>> {
        check_role(caller, Role::Admin)?;
        let mut all: Option<Read<Vec<Account>>> = None;
        for group in self.counts.user_groups() {
            let found = self.ask(cx, group).staff().await?;
            // A response has one revision: that of the first group.
            let all =
                all.get_or_insert(Read { value: Vec::new(), revision: found.revision, age_ms: 0 });
            all.age_ms = all.age_ms.max(found.age_ms);
            all.value.extend(
                found
                    .value
                    .iter()
                    .map(|account| self.account_view(account))
                    .filter(|account| after.is_none_or(|after| account.user > after)),
            );
        }

        let mut all = all.ok_or(Failure::NotFound("group"))?;
        all.value.sort_unstable_by_key(|account| account.user);
        Ok(all.map(|accounts| page_of(accounts, limit, |account| account.user.to_string())))
    }

    async fn find_account(&self, cx: Context, email: &str) -> BackendResult<Read<Page<Account>>> {
        let items = self
            .account_at(cx, email)
            .await?
            .iter()
            .map(|account| self.account_view(account))
            .collect();
        Ok(self
            .ask(cx, self.user_slot_group(new_id::slot_of_email(email)))
            .position()
            .await?
            .map(|()| Page { items, next: None }))
    }

    async fn suspend(
        &self,
        write: WriteContext,
        user: UserId,
        is_suspended: bool,
    ) -> BackendResult<Written<Account>> {
        let command = AccessCommand::Suspend {
            request: write.request,
            actor: write.caller.user,
            is_suspended,
        };
        let done = self
            .change_access(write.cx, write.caller, user, AccountCommand::Access { user, command })
            .await?;

        // It could not pay for an offer. An event group without a quorum must not prevent a
        // suspension.
        if is_suspended
            && !done.replayed
            && let Err(failure) = self.leave_all_waitlists(write.cx, user).await
        {
            tracing::warn!(
                %user,
                ?failure,
                "a suspended account may still be on waiting lists, suspend it again"
            );
        }
        Ok(done)
    }

    async fn set_staff_role(
        &self,
        write: WriteContext,
        email: &str,
        role: Role,
    ) -> BackendResult<Written<Account>> {
        check_role(write.caller, Role::Admin)?;
        let Some(account) =
            self.account_at(write.cx, email).await?.filter(|account| account.role != Role::Guest)
        else {
            return Err(if self.has_guest_at(write.cx, email).await? {
                invalid(
                    "/email",
                    "guest",
                    "has only bought as a guest: ask your colleague to create an account and \
                     confirm the address",
                )
            } else {
                invalid(
                    "/email",
                    "no_account",
                    "has no account: check the spelling, or ask your colleague to create an \
                     account first",
                )
            });
        };

        // Anybody can register with a colleague's address. Taking access away is safe in any case.
        if role > account.role && !account.email_confirmed {
            return Err(invalid(
                "/email",
                "unconfirmed",
                "is not confirmed: ask your colleague to log in and confirm it, then try again",
            ));
        }
        self.set_role(write, account.id, Some(email.into()), role).await
    }
}

impl Service {
    /// Whether a guest has bought tickets with this address.
    async fn has_guest_at(&self, cx: Context, email: &str) -> BackendResult<bool> {
        let group = self.user_slot_group(new_id::slot_of_email(email));
        Ok(!self.ask(linearizable(cx), group).guests_at(email.into(), 1).await?.value.is_empty())
    }
}
