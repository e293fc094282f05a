//! Sessions: log-in, refresh, log-out, and whether a token is still valid.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Freshness, OpenedSession, Read, SessionView,
    TicketFilter, Visitor, WriteContext, Written, unproved_session,
};
use boxoffice_api::wire::{Rfc3339, Text};
use boxoffice_ledger::accounts::{Account, Session};
use boxoffice_ledger::command::{AccountCommand, PasswordCommand, Role, SessionCommand};
use boxoffice_ledger::ids::{Request, RequestId, SessionId, UserId};
use boxoffice_ledger::model::tickets::{TicketAction, TicketRecord, TicketState};
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};

use crate::accounts::credentials::{Kind, Named};
use crate::accounts::passwords;
use crate::new_id;
use crate::service::Service;
use crate::service::base::replies::AccountState;
use crate::service::base::writes::Applied;

/// How many of an account's newest tickets are searched for offers.
const OFFERS_MAX: usize = 1000;

impl Service {
    /// Checks a password and opens a session. Without an account this takes as long as with a wrong
    /// password.
    pub(super) async fn log_in(
        &self,
        cx: Context,
        email: &str,
        password: String,
        code: Option<String>,
        visitor: Visitor,
    ) -> BackendResult<OpenedSession> {
        let account =
            self.checked_account(cx, email, password.clone(), visitor.device.as_deref()).await?;
        if account.is_suspended {
            return Err(Failure::Suspended);
        }

        let totp_step = match account.totp {
            Some(totp) => Some(
                self.check_code(
                    cx,
                    &account,
                    totp.seed,
                    &code.ok_or(Failure::SecondFactorRequired)?,
                )
                .await?,
            ),
            None => None,
        };
        let session = SessionId::new(new_id::now_ms(), account.id.slot(), new_id::entropy());
        let refresh_token =
            self.credentials.draw(Kind::Refresh, Named { user: account.id, object: session.0 });
        let token = self.credentials.hash(&refresh_token);
        let Visitor { address, user_agent: agent, device } = visitor;
        let command = SessionCommand::Open {
            session,
            version: account.version,
            token,
            address,
            agent,
            totp_step,
        };
        let applied = self
            .write_account(cx, account.id, &AccountCommand::Session { user: account.id, command })
            .await?;
        match applied.outcome {
            AccountOutcome::Done => {}
            AccountOutcome::Rejected(Rejection::WrongState { .. }) => {
                return Err(Failure::WrongCode);
            }
            // The password was changed at the same time, or the account is being erased.
            AccountOutcome::Rejected(
                Rejection::VersionMismatch { .. } | Rejection::NotFound { .. },
            ) => {
                return Err(Failure::BadCredentials);
            }
            _ => return Err(applied.failure()),
        }
        self.rehash_if_weak(cx, &account, password).await;
        let device = Some(self.new_device(account.id, account.version, device.as_deref()));
        let account = self.follow_language(cx, self.account_view(&account)).await;
        Ok(OpenedSession { account, session, refresh_token, device })
    }

    /// Hashes a password again if its hash has a lower cost than today's. If that fails, the next
    /// log-in tries again.
    async fn rehash_if_weak(&self, cx: Context, account: &Account, password: String) {
        if passwords::is_weak(&account.password_hash)
            && let Ok(hash) = self.accounts.passwords.hash(password).await
        {
            let command = PasswordCommand::Rehash { version: account.version, hash };
            let written = self
                .write_account(
                    cx,
                    account.id,
                    &AccountCommand::Password { user: account.id, command },
                )
                .await;
            if written.is_err() {
                tracing::debug!(user = %account.id, "failed to upgrade a weak password hash");
            }
        }
    }

    /// Exchanges a refresh token for the next one.
    pub(super) async fn refresh_session(
        &self,
        cx: Context,
        token: &str,
    ) -> BackendResult<OpenedSession> {
        let named = self.credentials.read(Kind::Refresh, token).ok_or(Failure::LoggedOut)?;
        let user = named.user;
        let session = SessionId(named.object);
        let cluster_id = self.check_bootstrapped().map_err(Failure::NotReady)?;
        let refresh_token = self.credentials.next(cluster_id, named, token);
        let old = self.credentials.hash(token);
        let new = self.credentials.hash(&refresh_token);
        let command =
            AccountCommand::Session { user, command: SessionCommand::Rotate { session, old, new } };
        let applied = match self.write_account(cx, user, &command).await {
            Err(failure @ Failure::NoQuorum(_)) => {
                return self.continue_session(cx, user, session, token).await.ok_or(failure);
            }
            written => written?,
        };
        match applied.outcome {
            AccountOutcome::Done => {}
            AccountOutcome::SessionEnded => {
                tracing::warn!(%user, %session, "refresh token reused, session revoked");
                return Err(Failure::LoggedOut);
            }
            AccountOutcome::Rejected(Rejection::NotFound { .. }) => return Err(Failure::LoggedOut),
            _ => return Err(applied.failure()),
        }

        let fresh = Context { freshness: Freshness::AtLeast(applied.revision), ..cx };
        let account = self.account(fresh, user).await?.value;
        let account = self.follow_language(cx, account).await;
        Ok(OpenedSession { account, session, refresh_token, device: None })
    }

    /// Without a quorum, a refresh token that a replica knows as the current one stays so. Its
    /// owner may be waiting at the door.
    async fn continue_session(
        &self,
        cx: Context,
        user: UserId,
        session: SessionId,
        token: &str,
    ) -> Option<OpenedSession> {
        let account = self
            .ask_user(Context { freshness: Freshness::Local, ..cx }, user)
            .account(user)
            .await
            .ok()?
            .value
            .account?;
        let is_current = account.erasure.is_none()
            && account.session(session, self.clock())?.token == self.credentials.hash(token);
        is_current.then(|| OpenedSession {
            account: self.account_view(&account),
            session,
            refresh_token: token.to_owned(),
            device: None,
        })
    }

    /// The account and session of a refresh token; `None` if it is not from this cluster.
    pub(super) fn session_of(&self, token: &str) -> Option<(UserId, SessionId)> {
        self.credentials
            .read(Kind::Refresh, token)
            .map(|named| (named.user, SessionId(named.object)))
    }

    /// The sessions of an account, newest first.
    pub(super) async fn sessions(
        &self,
        cx: Context,
        user: UserId,
    ) -> BackendResult<Read<Vec<SessionView>>> {
        let current = cx.grant.and_then(|grant| grant.session);
        Ok(self.ask_user(cx, user).account(user).await?.map(|AccountState { account, now }| {
            let Some(Account { sessions, role, .. }) = account else { return Vec::new() };
            let open = sessions.iter().rev().filter(|session| now.at < session.expires_at(role));
            open.filter(|session| is_visible(cx, session.id))
                .map(|session| view(session, role, current))
                .collect()
        }))
    }

    /// Ends one session.
    pub(super) async fn end_session(
        &self,
        cx: Context,
        user: UserId,
        session: SessionId,
    ) -> BackendResult<Written<()>> {
        let select = |account: Account, _| {
            account
                .sessions
                .iter()
                .any(|known| known.id == session && is_visible(cx, session))
                .then_some(())
        };
        self.find_in_account(cx, user, select).await?.ok_or(Failure::NotFound("session"))?;
        let command = AccountCommand::Session { user, command: SessionCommand::End { session } };
        let applied = self.write_account(cx, user, &command).await?;
        applied.check()?;
        Ok(applied.written(()))
    }

    /// Ends all sessions of the caller, and all other access to the account. Returns the new
    /// credential of the caller's device.
    pub(super) async fn end_sessions(
        &self,
        write: WriteContext,
        device: Option<&str>,
    ) -> BackendResult<Written<Option<String>>> {
        let WriteContext { cx, caller, request } = write;
        let command = AccountCommand::Session {
            user: caller.user,
            command: SessionCommand::EndAll { request },
        };
        let applied = self.write_account(cx, caller.user, &command).await?;
        let version = self.after_access_ended(cx, caller, &applied).await?;
        Ok(applied.written(self.renewed_device(caller.user, version, device)))
    }

    /// Withdraws the offers of the caller's tickets, after a command that ends all other access to
    /// the account. Returns the account's new version.
    pub(super) async fn after_access_ended(
        &self,
        cx: Context,
        caller: Caller,
        applied: &Applied<AccountOutcome>,
    ) -> BackendResult<u32> {
        let version = match &applied.outcome {
            AccountOutcome::VersionRaised { version } => *version,
            _ => return Err(applied.failure()),
        };
        if !applied.replayed {
            self.withdraw_all(cx, caller).await;
        }
        Ok(version)
    }

    /// Withdraws all offers of an account after all access to it has ended: an attacker may have
    /// made them. Those that cannot be withdrawn now are refused when they are accepted.
    pub async fn withdraw_all(&self, cx: Context, caller: Caller) {
        let user = caller.user;
        let now = self.clock();
        let mut tickets = self
            .ask_user(cx, user)
            .tickets_of(user, OFFERS_MAX)
            .await
            .map(|read| read.value)
            .unwrap_or_default();
        tickets.retain(|ticket| ticket.state(now) == TicketState::Offered);
        tickets.extend(Box::pin(self.offers_for_guests(cx, user)).await.unwrap_or_default());
        for TicketRecord { event, id: ticket, user, offer, .. } in tickets {
            let all_dates = offer.and_then(|offer| offer.all_dates);
            let request = Request { id: RequestId(new_id::entropy()), fingerprint: 0 };
            if self
                .ticket_write(
                    cx,
                    event,
                    request,
                    TicketAction::Withdraw { ticket, user, all_dates },
                )
                .await
                .is_err()
            {
                tracing::debug!(
                    %ticket,
                    "failed to withdraw an offer from before all access to its owner's \
                     account ended"
                );
            }
        }
    }

    /// The offered tickets of the guests that an account has taken over. It has made no offer for
    /// any other guest.
    async fn offers_for_guests(
        &self,
        cx: Context,
        user: UserId,
    ) -> BackendResult<Vec<TicketRecord>> {
        let account = self.ask_user(cx, user).account(user).await?.value.account;
        let Some(account) = account else { return Ok(Vec::new()) };
        let all = TicketFilter::default();
        let mut offered = Vec::new();
        for ticket in self.tickets_of_guests(cx, &account, all, None, OFFERS_MAX).await.items {
            if ticket.state(self.clock()) == TicketState::Offered
                && self.account_now(cx, ticket.user).await?.is_some_and(|one| one.is_taken_over())
            {
                offered.push(ticket);
            }
        }
        Ok(offered)
    }
}

fn view(session: &Session, role: Role, current: Option<SessionId>) -> SessionView {
    SessionView {
        id: Text(session.id),
        created_at: Rfc3339(session.opened_at),
        last_used_at: Rfc3339(session.used_at),
        expires_at: Rfc3339(session.expires_at(role)),
        address: session.address.clone(),
        user_agent: session.agent.clone(),
        current: current == Some(session.id),
    }
}

/// The session that created a guest may be a stranger's, so it cannot list or end the sessions from
/// the mailed link.
fn is_visible(cx: Context, session: SessionId) -> bool {
    cx.grant.is_none_or(|grant| {
        grant.session == Some(session) || grant.session != Some(unproved_session(grant.caller.user))
    })
}
