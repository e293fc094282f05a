//! The fake's guests. Only the token `link` is valid.

use boxoffice_ledger::outcome::Rejection;
use boxoffice_macros::async_trait;

use super::identity::SESSION;
use super::*;

impl Fake {
    fn guest(&self, email: &str) -> OpenedSession {
        let account = Account { role: Role::Guest, ..self.account_of(UserId::new(5, Slot::new(1), 7), email) };
        OpenedSession { account, session: SESSION, refresh_token: "refresh-1".into(), device: None }
    }
}

#[async_trait]
impl Guests for Fake {
    async fn open_guest(&self, _: Context, email: &str, name: String, visitor: Visitor) -> BackendResult<OpenedSession> {
        self.enter(&format!("open_guest {email} {name} {}", visitor.address))?;
        Ok(self.guest(email))
    }

    async fn open_guest_link(&self, _: Context, token: &str) -> BackendResult<OpenedSession> {
        self.enter("open_guest_link")?;
        if token == "link" { Ok(self.guest("gus@example.org")) } else { Err(Failure::LinkExpired) }
    }

    async fn claim_guest(&self, _: Context, request: Request, token: &str, _: String) -> BackendResult<Written<()>> {
        self.enter(&format!("claim_guest {:032x}", request.id.0))?;
        match token {
            "link" => self.written(()),
            "taken" => Err(Failure::Rejected(Rejection::EmailTaken, self.revision())),
            _ => Err(Failure::LinkExpired),
        }
    }

    async fn erase_guest_by_link(&self, _: Context, _: &str) -> BackendResult<Written<()>> {
        self.written(())
    }

    async fn erase_guest(&self, _: Context, _: Caller, _: UserId) -> BackendResult<Written<()>> {
        self.written(())
    }

    async fn hand_over_guest(&self, _: Context, _: Caller, token: &str) -> BackendResult<u32> {
        self.enter("hand_over_guest")?;
        if token == "link" { Ok(2) } else { Err(Failure::LinkExpired) }
    }
}
