//! The fake has no bundles: `tests/it/bundles` covers their routes.

use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl Bundles for Fake {
    async fn bundle_overview(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<BundleOverview>> {
        self.stub()
    }

    async fn loans(&self, _: Context, _: Caller, _: EventId) -> BackendResult<Read<Vec<LoanView>>> {
        self.stub()
    }
}
