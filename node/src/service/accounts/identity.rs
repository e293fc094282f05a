//! The trait `Identity`, which the API server calls. The work is in the other modules of this area.

use std::net::IpAddr;

use boxoffice_api::backend::{Freshness, *};
use boxoffice_cluster_config::ids::ClusterId;
use boxoffice_ledger::audit::Trail;
use boxoffice_ledger::catalog::KeyEpoch;
use boxoffice_ledger::command::{Role, Scopes};
use boxoffice_ledger::ids::{KeyId, Request, SessionId, UserId};
use boxoffice_ledger::time::Millis;
use boxoffice_macros::async_trait;

use crate::service::Service;
use crate::service::base::links::LinkRequest;

#[async_trait]
impl Identity for Service {
    async fn register(
        &self,
        cx: Context,
        request: Request,
        account: NewAccount,
    ) -> BackendResult<Written<Account>> {
        self.register(cx, request, account).await
    }

    async fn account(&self, cx: Context, user: UserId) -> BackendResult<Read<Account>> {
        self.account(cx, user).await
    }

    async fn set_role(
        &self,
        write: WriteContext,
        user: UserId,
        role: Role,
    ) -> BackendResult<Written<Account>> {
        self.set_role(write, user, None, role).await
    }

    async fn log_in(
        &self,
        cx: Context,
        email: &str,
        password: String,
        code: Option<String>,
        visitor: Visitor,
    ) -> BackendResult<OpenedSession> {
        self.log_in(cx, email, password, code, visitor).await
    }

    async fn refresh(&self, cx: Context, token: &str) -> BackendResult<OpenedSession> {
        self.refresh_session(cx, token).await
    }

    async fn known_device(
        &self,
        cx: Context,
        email: &str,
        device: Option<&str>,
    ) -> BackendResult<Option<UserId>> {
        if self.owner_of_device(device.unwrap_or_default()).next().is_none() {
            return Ok(None);
        }
        let account = self.account_at(cx, email).await?;
        Ok(account
            .filter(|account| self.knows_device(account.id, account.version, device))
            .map(|account| account.id))
    }

    fn new_device(&self, account: &Account, known: Option<&str>) -> String {
        self.new_device(account.user, account.version, known)
    }

    fn session_of(&self, token: &str) -> Option<(UserId, SessionId)> {
        self.session_of(token)
    }

    async fn sessions(&self, cx: Context, user: UserId) -> BackendResult<Read<Vec<SessionView>>> {
        self.sessions(cx, user).await
    }

    async fn end_session(
        &self,
        cx: Context,
        user: UserId,
        session: SessionId,
    ) -> BackendResult<Written<()>> {
        self.end_session(cx, user, session).await
    }

    async fn end_sessions(
        &self,
        write: WriteContext,
        device: Option<&str>,
    ) -> BackendResult<Written<Option<String>>> {
        self.end_sessions(write, device).await
    }

    async fn token_status(&self, cx: Context, grant: &Grant) -> BackendResult<TokenCheck> {
        self.token_status(Context { freshness: Freshness::Local, ..cx }, grant).await
    }

    async fn confirmed_token_status(
        &self,
        cx: Context,
        grant: &Grant,
    ) -> BackendResult<TokenStatus> {
        self.confirmed_token_status(cx, grant).await
    }

    async fn change_password(
        &self,
        write: WriteContext,
        keep: Option<SessionId>,
        old: String,
        new: String,
    ) -> BackendResult<Written<Account>> {
        self.change_password(write, keep, old, new).await
    }

    fn request_password_reset(
        &self,
        email: String,
        purpose: LinkPurpose,
        guest: Option<UserId>,
        from: Option<IpAddr>,
    ) {
        let content = format!("reset {purpose:?} {email}");
        let claim = MailClaim::new("reset", &email, from).with_content(&content);
        if self.mail_soon(LinkRequest::Recovery(email, purpose, guest), Some(claim)).is_err() {
            tracing::warn!("too many links waiting to be mailed, one dropped");
        }
    }

    async fn reset_password(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        new: String,
    ) -> BackendResult<Written<String>> {
        self.reset_password(cx, request, token, new).await
    }

    async fn request_email_change(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
        email: String,
    ) -> BackendResult<()> {
        self.request_email_change(cx, caller, password, email).await
    }

    async fn change_email(
        &self,
        cx: Context,
        caller: Option<Caller>,
        token: &str,
    ) -> BackendResult<Account> {
        self.change_email(cx, caller, token).await
    }

    async fn undo_email_change(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        new: String,
    ) -> BackendResult<Written<String>> {
        self.undo_email_change(cx, request, token, new).await
    }

    async fn create_key(
        &self,
        write: WriteContext,
        new: NewKey,
    ) -> BackendResult<Written<KeyView>> {
        self.create_key(write, new).await
    }

    async fn keys(&self, cx: Context, user: UserId) -> BackendResult<Read<Vec<KeyView>>> {
        self.keys(cx, user).await
    }

    async fn revoke_key(
        &self,
        cx: Context,
        caller: Caller,
        key: KeyId,
    ) -> BackendResult<Written<()>> {
        self.revoke_key(cx, caller, key).await
    }

    async fn key_owner(&self, cx: Context, text: &str) -> BackendResult<Option<(Caller, Scopes)>> {
        self.key_owner(cx, text).await
    }

    fn signing_epochs(&self) -> (Option<ClusterId>, Vec<KeyEpoch>) {
        (self.cluster_id(), self.replicas.catalog.read().signing_epochs(self.clock()))
    }

    async fn rotate_signing_key(
        &self,
        write: WriteContext,
        overlap: Millis,
    ) -> BackendResult<Written<u32>> {
        self.rotate_signing_key(write, overlap).await
    }

    async fn claimed(&self, cx: Context) -> BackendResult<bool> {
        self.claimed(cx).await
    }

    async fn claim(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        account: NewAccount,
    ) -> BackendResult<Written<Account>> {
        self.claim_cluster(cx, request, token, account).await
    }

    async fn audit(
        &self,
        cx: Context,
        group: Option<u32>,
        trail: Trail,
        after: Option<u64>,
        limit: usize,
    ) -> BackendResult<Read<AuditPage>> {
        self.audit(cx, group, trail, after, limit).await
    }

    async fn note_denied(&self, cx: Context, caller: Caller, what: String, times: u32) {
        self.note_denied(cx, caller, what, times).await;
    }
}
