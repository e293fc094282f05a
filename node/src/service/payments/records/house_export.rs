//! What the export of the whole house reads from other groups: holders, customers, the prices that
//! subscribers have paid, and the places that are off sale.

use std::collections::{BTreeMap, HashMap};

use boxoffice_api::backend::{
    BackendResult, Caller, ContactDetails, Context, ExportedCustomer, HouseExport, KeptPlaces,
    OffSale, PaidPrice, Read, WriteContext,
};
use boxoffice_ledger::command::{BlockAction, Event, EventStatus, Role};
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::SeatState;
use boxoffice_macros::async_trait;

use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::replies::{Contact, CustomerEntry};
use crate::tickets::pass::Pass;

/// Customers per query. Each query reads all accounts of its group.
const CUSTOMERS_BATCH: usize = 4_000;

#[async_trait]
impl HouseExport for Service {
    async fn contact_details(
        &self,
        cx: Context,
        users: Vec<UserId>,
    ) -> BackendResult<HashMap<UserId, ContactDetails>> {
        let known = self.present_contacts(cx, users).await?;
        Ok(known.into_iter().map(|contact| (contact.user, details_of(contact))).collect())
    }

    fn exported_code(&self, event: &Event, ticket: &TicketRecord) -> String {
        self.keyring.sign(&Pass::of(ticket, event.doors()))
    }

    async fn date_prices(
        &self,
        cx: Context,
        bundle: EventId,
        date: EventId,
    ) -> BackendResult<BTreeMap<TicketId, PaidPrice>> {
        let parts = self.ask_event(cx, bundle).parts_of_date(bundle, date).await?.value;
        Ok(parts
            .into_iter()
            .map(|(ticket, price, less_refunds)| (ticket, PaidPrice { price, less_refunds }))
            .collect())
    }

    async fn present_capacities(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<u32>>> {
        self.event_of_records(cx, caller, event).await?;
        let terms = self.ask_event(cx, event).current_terms(event).await?;
        Ok(terms.map(|terms| terms.area_capacities))
    }

    async fn off_sale(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<OffSale>> {
        let view = self.visible_event(cx, Some(caller), event).await?;
        if view.value.event.status == EventStatus::Draft {
            return Ok(view.map(|view| off_sale_in_draft(&view.event)));
        }
        let sale = self.frozen_sale(cx, event).await?;
        let mut read = self.scan_sale(cx, move || sale.map(|sale| off_sale_in(&sale))).await?;
        for loan in &mut read.value.loans {
            if let Some(bundle) = loan.bundle.and_then(|id| self.event_view(id)) {
                loan.name.clone_from(&bundle.event.name);
            }
        }
        Ok(read)
    }

    async fn next_customers(
        &self,
        cx: Context,
        after: Option<UserId>,
    ) -> BackendResult<Vec<ExportedCustomer>> {
        let begun = after.map(|user| self.user_group(user));
        let groups: Vec<_> =
            self.counts.user_groups().filter(|group| Some(*group) >= begun).collect();
        for group in groups {
            let from = if Some(group) == begun { after } else { None };
            let page = self.ask(cx, group).customer_entries(from, CUSTOMERS_BATCH).await?.value;
            if !page.is_empty() {
                return Ok(page.into_iter().map(customer_of).collect());
            }
        }
        Ok(Vec::new())
    }

    async fn record_house_export(
        &self,
        cx: Context,
        caller: Caller,
        what: &str,
    ) -> BackendResult<()> {
        check_role(caller, Role::Admin)?;
        let request = new_id::request(b"export", new_id::entropy(), &[]);
        self.audit_export(WriteContext { cx, caller, request }, None, what).await.map(drop)
    }
}

fn off_sale_in_draft(draft: &Event) -> OffSale {
    let seats = |wanted: BlockAction| {
        let ranges = draft.terms.blocked.iter().filter(|(_, action)| *action == wanted);
        ranges.flat_map(|(seats, _)| seats.clone().map(SeatIndex)).collect()
    };
    OffSale {
        layout: draft.plan,
        blocked: seats(BlockAction::Block),
        killed: seats(BlockAction::Kill),
        allocations: Vec::new(),
        loans: Vec::new(),
    }
}

/// A loan has the id of its bundle as its name.
fn off_sale_in(sale: &EventSale) -> OffSale {
    let is_in = |seat: SeatIndex, state: SeatState| sale.seat_state(seat) == Some(state);
    let all = (0..sale.plan().seat_count()).map(SeatIndex);
    let mut blocked = Vec::from_iter(all.clone().filter(|&seat| sale.is_blocked(seat)));
    let mut allocations = Vec::new();
    for allocation in sale.allocations() {
        let members = allocation.seats.into_iter().filter(|&seat| !is_in(seat, SeatState::Killed));
        let (sold, seats): (Vec<_>, Vec<_>) =
            members.partition(|&seat| is_in(seat, SeatState::Sold));
        blocked.extend(sold);
        let places = Places { seats, areas: allocation.areas };
        allocations.push(KeptPlaces { name: allocation.name.to_string(), bundle: None, places });
    }
    blocked.sort_unstable();
    blocked.dedup();

    // A bundle has killed all seats that it did not borrow.
    let killed = all.filter(|&seat| sale.bundle().is_none() && is_in(seat, SeatState::Killed));
    let loans = sale.loans().map(|loan| KeptPlaces {
        name: loan.bundle.to_string(),
        bundle: Some(loan.bundle),
        places: sale.kept_places(loan),
    });
    OffSale {
        layout: sale.plan_hash(),
        blocked,
        killed: killed.collect(),
        allocations,
        loans: loans.collect(),
    }
}

fn details_of(Contact { name, email, language, .. }: Contact) -> ContactDetails {
    ContactDetails { name, email, language }
}

fn customer_of(entry: CustomerEntry) -> ExportedCustomer {
    let CustomerEntry { contact, is_guest, is_confirmed, opened_at, joined } = entry;
    let id = contact.user;
    ExportedCustomer { id, contact: details_of(contact), is_guest, is_confirmed, opened_at, joined }
}
