//! The fake has no staff and no second factors.

use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl Team for Fake {
    async fn find_account(&self, _: Context, _: &str) -> BackendResult<Read<Page<Account>>> {
        self.stub()
    }

    async fn suspend(
        &self,
        _: WriteContext,
        _: UserId,
        _: bool,
    ) -> BackendResult<Written<Account>> {
        self.stub()
    }

    async fn staff(
        &self,
        _: Context,
        _: Caller,
        _: Option<UserId>,
        _: usize,
    ) -> BackendResult<Read<Page<Account>>> {
        self.stub()
    }

    async fn set_staff_role(
        &self,
        _: WriteContext,
        _: &str,
        _: Role,
    ) -> BackendResult<Written<Account>> {
        self.stub()
    }
}

#[async_trait]
impl SecondFactors for Fake {
    async fn begin_totp(
        &self,
        _: Context,
        _: Caller,
        _: String,
        _: Option<String>,
    ) -> BackendResult<TotpKey> {
        self.stub()
    }

    async fn confirm_totp(&self, _: Context, _: Caller, _: &str) -> BackendResult<Account> {
        self.stub()
    }

    async fn step_up(&self, _: Context, _: Caller, _: &str) -> BackendResult<Account> {
        self.stub()
    }

    async fn remove_totp(&self, _: WriteContext, _: UserId) -> BackendResult<Written<Account>> {
        self.stub()
    }
}
