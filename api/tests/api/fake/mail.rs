//! The fake sends no e-mails.

use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl Emails for Fake {
    async fn given_up_emails(&self, _: Context) -> BackendResult<GivenUpEmails> {
        self.stub()
    }

    async fn repeat_emails(&self, _: WriteContext) -> BackendResult<Written<RepeatedEmails>> {
        self.stub()
    }
}
