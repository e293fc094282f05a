//! Changes of e-mail addresses. An address is unique within the group that its hash selects. A
//! change reserves the new address there, and switches the account in its own group. That group
//! stores the current step, so that a retry or a worker can continue. The old address gets a link
//! that undoes the change.

use boxoffice_api::backend;
use boxoffice_api::backend::{BackendResult, Caller, Context, Failure, MailClaim, Written};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccountLedger, EmailStep};
use boxoffice_ledger::command::{AccountCommand, EmailCommand};
use boxoffice_ledger::ids::{Request, UserId};
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};

use super::passwords::done_by_link;
use crate::accounts::credentials::{Kind, Named};
use crate::mail::Compose;
use crate::new_id;
use crate::service::Service;
use crate::service::base::input::invalid;
use crate::service::base::links::LinkRequest;
use crate::service::base::writes::{Applied, refused};
use crate::texts::args;

/// Maximum number of steps in one call, with some to spare. The worker completes a change that
/// needs more.
const STEPS_MAX: usize = 4;

impl Service {
    /// Mails a link to the new address. The ledger queues a notice to the old one.
    pub(super) async fn request_email_change(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
        email: String,
    ) -> BackendResult<()> {
        let account = self.own_account(cx, caller, password).await?;
        let user = account.id;
        let claim = Some(MailClaim::new("confirm", &email, cx.from));
        if *account.email == *email {
            let email = self.proof_email(cx, &account, "email").await?;
            return self.mail_soon(LinkRequest::Written(Box::new(email)), claim);
        }

        let token = self.credentials.draw(Kind::Email, Named { user, object: 0 });
        let command =
            EmailCommand::Ask { email: email.clone(), token: self.credentials.hash(&token) };
        let applied =
            self.write_account(cx, user, &AccountCommand::Email { user, command }).await?;
        applied.check()?;

        let link = format!("{}/#/email/{token}", self.base_url);
        self.mail_soon(
            LinkRequest::Written(Box::new(self.languages.of(account.language).email(
                email,
                "confirm-new-email",
                &args!(link),
            ))),
            claim,
        )
    }

    /// Changes the caller's address, given the token of the link. If the token only proves that
    /// their current address is theirs, records that. The owner must be logged in: otherwise an
    /// attacker could enter a victim's address and wait for the victim to click the link.
    pub(super) async fn change_email(
        &self,
        cx: Context,
        caller: Option<Caller>,
        token: &str,
    ) -> BackendResult<backend::Account> {
        let caller = caller.ok_or(Failure::LoggedOut)?;
        if let Some(Named { object: until_ms, .. }) = self.credentials.read(Kind::Address, token) {
            if until_ms <= u128::from(self.clock().0 / 1000) {
                return Err(Failure::LinkExpired);
            }
            return self.own_email(cx, caller, token).await;
        }
        if let Some(Named { user, .. }) = self.credentials.read(Kind::Reset, token) {
            if user != caller.user {
                return Err(Failure::LinkOfOtherAccount);
            }
            return self.prove_email(cx, caller, token).await;
        }
        let user = self.credentials.read(Kind::Email, token).ok_or(Failure::LinkExpired)?.user;
        if user != caller.user {
            return Err(Failure::LinkOfOtherAccount);
        }
        let command = EmailCommand::Confirm { token: self.credentials.hash(token) };
        done_by_link(
            self.write_account(cx, user, &AccountCommand::Email { user, command }).await?,
        )?;
        boxoffice_raft::crash_point!("email.after_confirm");
        let account = self.resume_email_change(cx, user).await?;
        self.try_to_announce(cx, user).await;
        Ok(account)
    }

    async fn own_email(
        &self,
        cx: Context,
        caller: Caller,
        token: &str,
    ) -> BackendResult<backend::Account> {
        let account = self.account_now(cx, caller.user).await?.ok_or(Failure::NotFound("user"))?;
        if !self.credentials.proves_address(token, &account.email, self.clock().0 / 1000) {
            return Err(Failure::LinkOfOtherAccount);
        }
        let command = EmailCommand::Own { email: account.email.to_string() };
        self.email_step(cx, self.user_group(caller.user), caller.user, command).await?;
        Ok(self.account_view(&account))
    }

    /// The link that undoes a change, given its number in the ledger.
    pub fn undo_link(&self, user: UserId, link: u64) -> String {
        format!(
            "{}/#/undo/{}",
            self.base_url,
            self.credentials.stable(Kind::Undo, Named { user, object: link.into() })
        )
    }

    /// Goes back to the address that got the link with this token, sets a new password, and ends
    /// all other access.
    pub(super) async fn undo_email_change(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        new: String,
    ) -> BackendResult<Written<String>> {
        let Named { user, object } =
            self.credentials.read(Kind::Undo, token).ok_or(Failure::LinkExpired)?;
        let link = u64::try_from(object).map_err(|_out_of_range| Failure::LinkExpired)?;
        let account = self.account_now(cx, user).await?.ok_or(Failure::LinkExpired)?;

        // A retry finds the new password in place, and the link used.
        let is_unused = account.undoable_changes(self.clock()).any(|former| former.link == link);
        if is_unused
            && self
                .accounts
                .passwords
                .verify(new.clone(), Some(account.password_hash.clone()))
                .await?
        {
            return Err(invalid(
                "/password",
                "unchanged",
                "this password was used to change the address: choose a new one",
            ));
        }

        let command = EmailCommand::Undo {
            request,
            link,
            hash: self.hash_new_password(&account, new).await?,
        };
        self.recover_account(cx, &account, &AccountCommand::Email { user, command }).await
    }

    /// Completes a confirmed change of e-mail, from whichever step it has reached. Returns the
    /// account as it is afterwards.
    pub(super) async fn resume_email_change(
        &self,
        cx: Context,
        user: UserId,
    ) -> BackendResult<backend::Account> {
        for _ in 0..STEPS_MAX {
            let account = self.account_now(cx, user).await?.ok_or(Failure::NotFound("user"))?;
            let change = account.email_changes;
            match account
                .email_change
                .as_ref()
                .map(|change| (change.step, change.email.to_string()))
            {
                Some((EmailStep::Reserving, email)) => {
                    self.take_address(cx, user, email, change).await?
                }
                _ => return Ok(self.account_view(&account)),
            }
        }
        Err(Failure::Unknown)
    }

    /// Reserves the new address and switches to it. Abandons the change if the address is taken.
    async fn take_address(
        &self,
        cx: Context,
        user: UserId,
        email: String,
        change: u32,
    ) -> BackendResult<()> {
        let there = self.user_slot_group(new_id::slot_of_email(&email));
        let here = self.user_group(user);
        let reserve = EmailCommand::Reserve { email: email.clone(), change };
        let mut reserved = self.email_step(cx, there, user, reserve.clone()).await?;
        if is_taken(&reserved) && self.free_if_stale(cx, &email).await? {
            reserved = self.email_step(cx, there, user, reserve).await?;
        }
        if is_taken(&reserved) {
            self.email_step(cx, here, user, EmailCommand::Abandon { change }).await?;
            return refused(Rejection::EmailTaken, reserved.revision, reserved.replayed);
        }
        self.email_step(cx, here, user, EmailCommand::Switch { change }).await.map(drop)
    }

    /// Writes one step. A step that was already done is not an error: the next read of the account
    /// shows how far the change is.
    async fn email_step(
        &self,
        cx: Context,
        group: GroupId,
        user: UserId,
        command: EmailCommand,
    ) -> BackendResult<Applied<AccountOutcome>> {
        self.write::<AccountLedger>(cx, group, &AccountCommand::Email { user, command }).await
    }
}

fn is_taken(applied: &Applied<AccountOutcome>) -> bool {
    applied.outcome == AccountOutcome::Rejected(Rejection::EmailTaken)
}
