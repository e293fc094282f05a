//! The fake's guests.

use boxoffice_macros::async_trait;

use super::identity::SESSION;
use super::*;

#[async_trait]
impl Guests for Fake {
    async fn open_guest(
        &self,
        _: Context,
        email: &str,
        name: String,
        visitor: Visitor,
    ) -> BackendResult<OpenedSession> {
        self.enter(&format!("open_guest {email} {name} {}", visitor.address))?;
        let account = Account {
            role: Role::Guest,
            ..self.account_of(UserId::new(5, Slot::new(1), 7), email)
        };
        Ok(OpenedSession {
            account,
            session: SESSION,
            refresh_token: "refresh-1".into(),
            device: None,
        })
    }

    async fn open_guest_link(&self, _: Context, _: &str) -> BackendResult<OpenedSession> {
        self.stub()
    }

    async fn other_guest_of_link(
        &self,
        _: Context,
        _: Caller,
        _: &str,
    ) -> BackendResult<Option<String>> {
        self.stub()
    }

    async fn claim_guest(
        &self,
        _: Context,
        _: Request,
        _: &str,
        _: String,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn erase_guest_by_link(&self, _: Context, _: &str) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn erase_guest(&self, _: Context, _: Caller, _: UserId) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn is_earlier_customer(&self, _: Context, user: UserId) -> BackendResult<bool> {
        Ok(self.inner.lock().earlier_customers.contains(&user))
    }
}
