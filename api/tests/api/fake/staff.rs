//! The fake's staff: one coordinator.

use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl Team for Fake {
    async fn find_account(&self, cx: Context, _: &str) -> BackendResult<Read<Page<Account>>> {
        self.read(cx, Page { items: Vec::new(), next: None })
    }

    async fn suspend(&self, _: WriteContext, user: UserId, is_suspended: bool) -> BackendResult<Written<Account>> {
        self.enter("suspend")?;
        self.written(Account { is_suspended, ..self.account_of(user, "ada@example.org") })
    }

    async fn staff(&self, cx: Context, _: Caller, _: Option<UserId>, _: usize) -> BackendResult<Read<Page<Account>>> {
        self.enter("staff")?;
        let ada = Account { role: Role::Coordinator, ..self.account_of(UserId(5), "ada@example.org") };
        self.read(cx, Page { items: vec![ada], next: None })
    }

    async fn set_staff_role(&self, _: WriteContext, email: &str, role: Role) -> BackendResult<Written<Account>> {
        self.enter("set_staff_role")?;
        self.written(Account { role, ..self.account_of(UserId(5), email) })
    }
}

#[async_trait]
impl SecondFactors for Fake {
    async fn begin_totp(&self, _: Context, _: Caller, _: String) -> BackendResult<TotpKey> {
        Err(Failure::BadCredentials)
    }

    async fn confirm_totp(&self, _: Context, _: Caller, _: &str) -> BackendResult<Account> {
        Err(Failure::WrongCode)
    }

    async fn remove_totp(&self, _: WriteContext, _: UserId) -> BackendResult<Written<Account>> {
        Err(Failure::NotFound("second factor"))
    }
}
