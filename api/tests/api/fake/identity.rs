//! The fake's accounts, sessions and API keys. Their text decides whether passwords, tokens and
//! keys are valid.

use boxoffice_cluster_config::ids::ClusterId;
use boxoffice_ledger::audit::Trail;
use boxoffice_ledger::audit::{AuditAction, AuditEntry};
use boxoffice_ledger::catalog::KeyEpoch;
use boxoffice_ledger::command::{Role, Scope, Scopes};
use boxoffice_ledger::ids::{KeyId, Request, SessionId, Slot, UserId};
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_macros::async_trait;

use super::*;

/// The valid API key. Its scope is `book`.
pub const KEY: &str = "bo_live_good";

/// The only open session.
pub const SESSION: SessionId = SessionId(0xabc);

impl Fake {
    fn opened(&self, email: &str, next: &str) -> OpenedSession {
        OpenedSession {
            account: self.account_of(UserId(1), email),
            session: SESSION,
            refresh_token: next.into(),
            device: Some("device-1".into()),
        }
    }
}

#[async_trait]
impl Identity for Fake {
    async fn register(
        &self,
        _: Context,
        request: Request,
        account: NewAccount,
    ) -> BackendResult<Written<Account>> {
        self.enter(&format!("register {:032x}", request.id.0))?;
        self.written(self.account_of(UserId(1), &account.email))
    }

    async fn account(&self, cx: Context, user: UserId) -> BackendResult<Read<Account>> {
        self.enter("account")?;
        self.read(cx, self.account_of(user, "ada@example.org"))
    }

    async fn set_role(
        &self,
        _: WriteContext,
        user: UserId,
        role: Role,
    ) -> BackendResult<Written<Account>> {
        self.enter("set_role")?;
        self.written(Account { role, ..self.account_of(user, "ada@example.org") })
    }

    async fn log_in(
        &self,
        _: Context,
        email: &str,
        password: String,
        _: Option<String>,
        visitor: Visitor,
    ) -> BackendResult<OpenedSession> {
        let _turn = self.log_ins.read().await;
        self.enter(&format!("log_in {} {}", visitor.address, visitor.user_agent))?;
        if password == "correct horse" {
            Ok(self.opened(email, "refresh-1"))
        } else {
            Err(Failure::BadCredentials)
        }
    }

    async fn refresh(&self, _: Context, token: &str) -> BackendResult<OpenedSession> {
        self.enter(&format!("refresh {token}"))?;
        if token == "refresh-1" {
            Ok(self.opened("ada@example.org", "refresh-2"))
        } else {
            Err(Failure::LoggedOut)
        }
    }

    async fn known_device(
        &self,
        _: Context,
        email: &str,
        device: Option<&str>,
    ) -> BackendResult<Option<UserId>> {
        Ok(device
            .filter(|text| text.starts_with("device-") && email == "ada@example.org")
            .map(|_| UserId(1)))
    }

    fn new_device(&self, account: &Account, _known: Option<&str>) -> String {
        format!("device-{}", account.version)
    }

    fn session_of(&self, token: &str) -> Option<(UserId, SessionId)> {
        token.starts_with("refresh-").then_some((UserId(1), SESSION))
    }

    async fn sessions(&self, cx: Context, _: UserId) -> BackendResult<Read<Vec<SessionView>>> {
        self.enter("sessions")?;
        let [created_at, last_used_at, expires_at] =
            [Timestamp(0), Timestamp(1_000_000), EXPIRES].map(Rfc3339);
        let address = "192.0.2.1".into();
        let user_agent = "Browser".into();
        let current = cx.grant.and_then(|grant| grant.session) == Some(SESSION);
        self.read(
            cx,
            vec![SessionView {
                id: Text(SESSION),
                created_at,
                last_used_at,
                expires_at,
                address,
                user_agent,
                current,
            }],
        )
    }

    async fn end_session(
        &self,
        _: Context,
        _: UserId,
        session: SessionId,
    ) -> BackendResult<Written<()>> {
        self.enter(&format!("end_session {session}"))?;
        if session == SESSION { self.written(()) } else { Err(Failure::NotFound("session")) }
    }

    async fn end_sessions(
        &self,
        _: WriteContext,
        device: Option<&str>,
    ) -> BackendResult<Written<Option<String>>> {
        self.enter("end_sessions")?;
        self.written(device.map(|_| "device-3".into()))
    }

    async fn token_status(&self, _: Context, _: &Grant) -> BackendResult<TokenCheck> {
        let status = self.inner.lock().standing.unwrap_or(TokenStatus::Good);
        Ok(TokenCheck { status, email_confirmed: None })
    }

    async fn confirmed_token_status(&self, _: Context, _: &Grant) -> BackendResult<TokenStatus> {
        self.enter("confirmed_standing")?;
        Ok(TokenStatus::Good)
    }

    async fn change_password(
        &self,
        write: WriteContext,
        _: Option<SessionId>,
        old: String,
        _: String,
    ) -> BackendResult<Written<Account>> {
        let WriteContext { caller, .. } = write;
        self.enter("change_password")?;
        if old != "correct horse" {
            return Err(Failure::BadCredentials);
        }
        self.written(self.account_of(caller.user, "ada@example.org"))
    }

    fn request_password_reset(
        &self,
        email: String,
        _: LinkPurpose,
        _: Option<UserId>,
        _: Option<std::net::IpAddr>,
    ) {
        self.inner.lock().calls.push(format!("ask_password_reset {email}"));
    }

    async fn reset_password(
        &self,
        _: Context,
        _: Request,
        _: &str,
        _: String,
    ) -> BackendResult<Written<String>> {
        self.stub()
    }

    async fn request_email_change(
        &self,
        _: Context,
        _: Caller,
        _: String,
        email: String,
    ) -> BackendResult<()> {
        self.enter(&format!("ask_email_change {email}"))
    }

    async fn change_email(
        &self,
        _: Context,
        _: Option<Caller>,
        token: &str,
    ) -> BackendResult<Account> {
        self.enter("change_email")?;
        if token == "link" {
            Ok(self.account_of(UserId(1), "new@example.org"))
        } else {
            Err(Failure::LinkExpired)
        }
    }

    async fn undo_email_change(
        &self,
        _: Context,
        _: Request,
        _: &str,
        _: String,
    ) -> BackendResult<Written<String>> {
        self.stub()
    }

    async fn create_key(&self, _: WriteContext, new: NewKey) -> BackendResult<Written<KeyView>> {
        self.enter("create_key")?;
        self.written(KeyView { key: Some(KEY.into()), ..KeyView::new(KeyId(9), new) })
    }

    async fn keys(&self, cx: Context, _: UserId) -> BackendResult<Read<Vec<KeyView>>> {
        self.enter("keys")?;
        let new = NewKey {
            name: "Shop".into(),
            scopes: Scopes::from_iter([Scope::Book]),
            expires_at: None,
        };
        self.read(
            cx,
            vec![KeyView {
                created_at: Some(Rfc3339(Timestamp(0))),
                ..KeyView::new(KeyId(9), new)
            }],
        )
    }

    async fn revoke_key(&self, _: Context, _: Caller, _: KeyId) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn key_owner(&self, _: Context, text: &str) -> BackendResult<Option<(Caller, Scopes)>> {
        self.enter("key_owner")?;
        let caller = Caller { user: UserId::new(5, Slot::new(1), 1), role: Role::Customer };
        Ok((text == KEY).then(|| (caller, Scopes::from_iter([Scope::Book]))))
    }

    fn signing_epochs(&self) -> (Option<ClusterId>, Vec<KeyEpoch>) {
        let epochs = self.inner.lock().epochs.clone();
        (None, if epochs.is_empty() { vec![KeyEpoch::default()] } else { epochs })
    }

    async fn rotate_signing_key(
        &self,
        _: WriteContext,
        overlap: Millis,
    ) -> BackendResult<Written<u32>> {
        self.enter(&format!("rotate_signing_key {}", overlap.0))?;
        let until = Some(Timestamp(u64::MAX));
        self.inner.lock().epochs = vec![
            KeyEpoch { until, ..KeyEpoch::default() },
            KeyEpoch { number: 1, ..KeyEpoch::default() },
        ];
        self.written(1)
    }

    async fn claimed(&self, _: Context) -> BackendResult<bool> {
        self.enter("claimed")?;
        Ok(false)
    }

    async fn claim(
        &self,
        _: Context,
        _: Request,
        token: &str,
        account: NewAccount,
    ) -> BackendResult<Written<Account>> {
        self.enter("claim")?;
        if token != "link" {
            return Err(Failure::LinkExpired);
        }
        self.written(Account { role: Role::Admin, ..self.account_of(UserId(1), &account.email) })
    }

    async fn audit(
        &self,
        cx: Context,
        group: Option<u32>,
        trail: Trail,
        after: Option<u64>,
        limit: usize,
    ) -> BackendResult<Read<AuditPage>> {
        self.enter(&format!("audit {group:?} {trail:?} {after:?} {limit}"))?;
        let entry = AuditEntry {
            number: 7,
            at: Timestamp(1_000_000),
            actor: Some(UserId(1)),
            action: AuditAction::RoleChanged,
            object: UserId(2).to_string(),
            detail: "Customer -> Gate".into(),
            address: "192.0.2.7".into(),
            hash: [0xcd; 32],
        };
        let page = AuditPage {
            group: group.unwrap_or(9),
            groups: vec![9, 10],
            first: 7,
            root: [0xab; 32],
            entries: vec![entry],
            more: true,
        };
        self.read(cx, page)
    }

    async fn note_denied(&self, _: Context, caller: Caller, what: String, times: u32) {
        self.denied.lock().push(format!("{:?} {what} {times}", caller.role));
    }
}
