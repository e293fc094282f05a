//! The fake has no bundles: `tests/it/bundles` covers their routes.

use boxoffice_ledger::model::bundles::Places;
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

    async fn lent_places(&self, cx: Context, _: EventId) -> BackendResult<Read<Vec<LentPlaces>>> {
        self.enter("lent_places")?;
        self.read(cx, Vec::new())
    }

    async fn give_back(
        &self,
        _: WriteContext,
        _: EventId,
        _: Places,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn differences(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<Vec<Difference>>> {
        self.stub()
    }
}
