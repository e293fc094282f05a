//! The fake takes no import. Real nodes test those.

use boxoffice_api::backend::*;
use boxoffice_import::subscribers::ListedPlace;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::Fake;

#[async_trait]
impl MovingIn for Fake {
    async fn import_orders(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: OrderImport,
    ) -> BackendResult<Read<OrderImportReport>> {
        self.stub()
    }

    async fn import_setting(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<ImportSetting> {
        Ok(ImportSetting::default())
    }

    async fn imported_buyers(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<ImportedBuyers>> {
        self.stub()
    }

    async fn mail_imported(
        &self,
        _: WriteContext,
        _: EventId,
    ) -> BackendResult<Written<ImportedBuyers>> {
        self.stub()
    }

    async fn record_imported_paid(
        &self,
        _: WriteContext,
        _: EventId,
    ) -> BackendResult<Written<(usize, Money)>> {
        self.stub()
    }

    async fn renew_listed(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: Vec<ListedPlace>,
        _: Option<Timestamp>,
    ) -> BackendResult<Read<ListedRenewals>> {
        self.stub()
    }
}
