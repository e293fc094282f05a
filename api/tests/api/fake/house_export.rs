//! The fake has no sale and no customers to export. Tests of real nodes cover these routes.

use std::collections::{BTreeMap, HashMap};

use boxoffice_api::backend::*;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_macros::async_trait;

use super::Fake;

#[async_trait]
impl HouseExport for Fake {
    async fn contact_details(
        &self,
        _: Context,
        _: Vec<UserId>,
    ) -> BackendResult<HashMap<UserId, ContactDetails>> {
        self.stub()
    }

    fn exported_code(&self, _: &Event, _: &TicketRecord) -> String {
        String::new()
    }

    async fn date_prices(
        &self,
        _: Context,
        _: EventId,
        _: EventId,
    ) -> BackendResult<BTreeMap<TicketId, PaidPrice>> {
        self.stub()
    }

    async fn present_capacities(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<Vec<u32>>> {
        self.stub()
    }

    async fn off_sale(&self, _: Context, _: Caller, _: EventId) -> BackendResult<Read<OffSale>> {
        self.stub()
    }

    async fn next_customers(
        &self,
        _: Context,
        after: Option<UserId>,
    ) -> BackendResult<Vec<ExportedCustomer>> {
        self.enter("next_customers")?;
        let ids = after.map_or(0, |user| user.0 + 1)..self.inner.lock().customers;
        let customer = |id| ExportedCustomer {
            id: UserId(id),
            contact: ContactDetails::default(),
            is_guest: true,
            is_confirmed: false,
            opened_at: super::EXPIRES,
            joined: None,
        };
        Ok(ids.take(4_000).map(customer).collect())
    }

    async fn record_house_export(&self, _: Context, _: Caller, _: &str) -> BackendResult<()> {
        self.enter("record_house_export")
    }
}
