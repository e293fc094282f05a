//! The links that prove an address, and the steps that tell the address's group of a proof: see
//! `ledger/src/accounts/proofs.rs`.

use boxoffice_api::backend;
use boxoffice_api::backend::{BackendResult, Caller, Context, Failure};
use boxoffice_ledger::accounts::{Account, AccountLedger, RESET_TTL};
use boxoffice_ledger::command::{AccountCommand, EmailCommand, ProofState};
use boxoffice_ledger::ids::UserId;
use futures::future::join_all;

use super::passwords::done_by_link;
use crate::accounts::credentials::{Kind, Named};
use crate::mail::{Compose, Email};
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::with_half_the_time;
use crate::texts::args;

/// What a mailed link to a guest stands for.
pub(super) struct GuestLink {
    /// The token of the lasting link to the guest's tickets.
    pub token: String,
    pub is_proof: bool,
}

impl Service {
    /// The e-mail that proves an account's address. Its token is that of a new password, because
    /// the owner of the address may not know the present one. `page` is the kind of link.
    pub(super) async fn proof_email(
        &self,
        cx: Context,
        account: &Account,
        page: &str,
    ) -> BackendResult<Email> {
        let token = self.reset_token(cx, account).await?;
        let link = format!("{}/#/{page}/{token}", self.base_url);
        let texts = self.languages.of(account.language);
        Ok(texts.email(account.email.to_string(), "confirm-email", &args!(link)))
    }

    /// Proves the caller's address with such a token.
    pub(super) async fn prove_email(
        &self,
        cx: Context,
        caller: Caller,
        token: &str,
    ) -> BackendResult<backend::Account> {
        let user = caller.user;
        let command = EmailCommand::Prove { token: self.credentials.hash(token) };
        done_by_link(
            self.write_account(cx, user, &AccountCommand::Email { user, command }).await?,
        )?;
        self.try_to_announce(cx, user).await;
        let account = self.account_now(cx, user).await?.ok_or(Failure::NotFound("user"))?;
        Ok(self.account_view(&account))
    }

    /// The e-mail with which a guest becomes an account that has proved its address. It has no
    /// tickets, so nobody has a reason to forward it.
    pub(super) async fn new_account_email(
        &self,
        cx: Context,
        guest: &Account,
    ) -> BackendResult<Email> {
        // The ledger checks the lasting link, which may have expired.
        self.guest_link(cx, guest).await?;
        let until = self.clock().plus(RESET_TTL);
        let object = u128::from(guest.version) << 64 | u128::from(until.0);
        let token = self.credentials.draw(Kind::NewAccount, Named { user: guest.id, object });
        let link = format!("{}/#/create/{token}", self.base_url);
        let texts = self.languages.of(guest.language);
        Ok(texts.email(guest.email.to_string(), "create-account-link", &args!(link)))
    }

    /// The link of that e-mail stands for the guest's own until it expires.
    pub(super) fn read_guest_link(&self, token: &str) -> GuestLink {
        match self.credentials.read(Kind::NewAccount, token) {
            Some(Named { user, object }) if self.clock().0 < object as u64 => {
                GuestLink { token: self.guest_token(user, (object >> 64) as u32), is_proof: true }
            }
            _ => GuestLink { token: token.into(), is_proof: false },
        }
    }

    /// For a request, which has succeeded whatever comes of this. The worker does what is left.
    pub(super) async fn try_to_announce(&self, cx: Context, user: UserId) {
        if Box::pin(self.announce_proof(with_half_the_time(cx), user)).await.is_err() {
            tracing::debug!(%user, "failed to announce the proof of an address");
        }
    }

    /// Tells the groups of an account's addresses which of them it has proved.
    pub(super) async fn announce_proof(&self, cx: Context, user: UserId) -> BackendResult<()> {
        let account = self.account_now(cx, user).await?.filter(|found| found.erasure.is_none());
        let Some(Account { email: present, proof: Some(proof), .. }) = account else {
            return Ok(());
        };
        if proof.unannounced.is_empty() {
            return Ok(());
        }

        // No restore may have an announcement without its proof.
        self.catch_up().await;
        let announce = |email: String| {
            let is_proved = proof.state.is_proved && *email == *present;
            let group = self.user_slot_group(new_id::slot_of_email(&email));
            let command =
                EmailCommand::Announce { email, state: ProofState { is_proved, ..proof.state } };
            let command = AccountCommand::Email { user, command };
            async move { self.write::<AccountLedger>(cx, group, &command).await?.check() }
        };
        let announced = join_all(proof.unannounced.iter().cloned().map(announce)).await;
        announced.into_iter().collect::<BackendResult<()>>()?;

        self.catch_up().await;
        let command = EmailCommand::Announced { revision: proof.state.revision };
        self.write_account(cx, user, &AccountCommand::Email { user, command }).await.map(drop)
    }
}
