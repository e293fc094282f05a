//! The fake's staff: one coordinator.

use async_trait::async_trait;

use super::*;

#[async_trait]
impl Team for Fake {
    async fn staff(&self, cx: Context, _: Caller, _: Option<UserId>, _: usize) -> BackendResult<Read<Page<Account>>> {
        self.enter("staff")?;
        let ada = Account { role: Role::Coordinator, ..self.account_of(UserId(5), "ada@example.org") };
        self.read(cx, Page { items: vec![ada], next: None })
    }

    async fn set_staff_role(&self, _: WriteContext, email: &str, role: Role) -> BackendResult<Written<Account>> {
        self.enter("set_staff_role")?;
        self.written(Account { role, ..self.account_of(UserId(5), email) })
    }

    fn is_single_organiser(&self) -> bool {
        false
    }
}
