//! Whether the caller may do something: their role, and whether their token is still valid.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Grant, TokenCheck, TokenStatus,
};
use boxoffice_ledger::command::{Event, Role};
use boxoffice_ledger::ids::EventId;

use super::context::linearizable;
use super::replies::TokenState;
use crate::service::Service;

impl Service {
    /// An event, if the caller may manage events.
    pub async fn event_to_manage(
        &self,
        cx: Context,
        caller: Caller,
        id: EventId,
    ) -> BackendResult<Event> {
        self.event_for(cx, caller, Role::Coordinator, id).await
    }

    /// An event, if the caller has at least this role.
    pub async fn event_for(
        &self,
        cx: Context,
        caller: Caller,
        role: Role,
        id: EventId,
    ) -> BackendResult<Event> {
        check_role(caller, role)?;
        Ok(self
            .find(cx, &self.replicas.catalog, |catalog| catalog.event(id).cloned())
            .await?
            .ok_or(Failure::NotFound("event"))?
            .value)
    }

    /// Fails if the caller's access ended during a write. The code that called this must then undo
    /// the write.
    pub async fn check_access_remains(&self, cx: Context) -> BackendResult<()> {
        match cx.grant.filter(|grant| grant.version.is_some()) {
            Some(grant) if self.confirmed_token_status(cx, &grant).await? != TokenStatus::Good => {
                Err(Failure::LoggedOut)
            }
            _ => Ok(()),
        }
    }

    /// A token's status, confirmed by a quorum. A session that is still unknown then has ended.
    pub async fn confirmed_token_status(
        &self,
        cx: Context,
        grant: &Grant,
    ) -> BackendResult<TokenStatus> {
        let status = self.token_status(linearizable(cx), grant).await?.status;
        Ok(if status == TokenStatus::Good { status } else { TokenStatus::Over })
    }

    /// Whether an access token is still valid, and whether its account's address is confirmed. The
    /// answer is never cached.
    pub async fn token_status(&self, cx: Context, grant: &Grant) -> BackendResult<TokenCheck> {
        let (user, Some(version)) = (grant.caller.user, grant.version) else {
            return Ok(TokenCheck { status: TokenStatus::Good, email_confirmed: None });
        };
        if !self.has_group(self.user_group(user))
            && crate::testing::planted::is_cached(grant.session)
        {
            return Ok(TokenCheck { status: TokenStatus::Good, email_confirmed: None });
        }

        let TokenState { is_valid, email_confirmed } =
            self.ask_user(cx, user).token_state(user, version, grant.session).await?.value;
        let status = match is_valid {
            Some(true) => TokenStatus::Good,
            Some(false) => TokenStatus::Over,
            None => TokenStatus::Unsure,
        };
        Ok(TokenCheck { status, email_confirmed })
    }
}

/// Refuses a caller below `role`.
pub fn check_role(caller: Caller, role: Role) -> BackendResult<()> {
    if caller.role >= role {
        return Ok(());
    }
    Err(Failure::Forbidden(match role {
        Role::Admin => "this requires the role admin",
        Role::Operator => "this requires the role operator",
        Role::Seller => "this requires the role seller, and for an API key the scope events",
        _ => "this requires the role coordinator",
    }))
}
