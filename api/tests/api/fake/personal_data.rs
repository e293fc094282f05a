//! The fake's names, exports and erasures. The password decides what an erasure does.

use boxoffice_ledger::outcome::{Obstacle, Rejection};
use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl PersonalData for Fake {
    async fn rename(&self, write: WriteContext, name: String) -> BackendResult<Written<Account>> {
        self.enter("rename")?;
        self.written(Account { name, ..self.account_of(write.caller.user, "ada@example.org") })
    }

    async fn export(&self, cx: Context, caller: Caller) -> BackendResult<Read<Export>> {
        let export = Export {
            account: self.account_of(caller.user, "ada@example.org"),
            created_at: Timestamp(0),
            email_confirmed: true,
            other_emails: vec!["ada@old.example".into()],
            guests: Vec::new(),
            sessions: self.sessions(cx, caller.user).await?.value,
            keys: self.keys(cx, caller.user).await?.value,
            orders: Vec::new(),
            refunds: Vec::new(),
            tickets: self.tickets_of(caller.user),
            answers: Vec::new(),
            audit: Vec::new(),
        };
        self.read(cx, export)
    }

    async fn erase_account(
        &self,
        _: Context,
        _: Caller,
        password: String,
    ) -> BackendResult<Written<()>> {
        self.enter("erase_account")?;
        let done = self.written(())?;
        match password.as_str() {
            "correct horse" => Ok(done),
            "has tickets" => Err(Failure::Rejected(
                Rejection::ErasureRefused { reason: Obstacle::Tickets },
                done.revision,
            )),
            _ => Err(Failure::BadCredentials),
        }
    }
}
