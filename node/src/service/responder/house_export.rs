//! The queries of the export of the whole house. Each scans a frozen copy, so the group goes on
//! applying entries.

use boxoffice_api::backend::{BackendResult, Read};
use boxoffice_ledger::accounts::{Account, AccountLedger};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::seats::EventSale;

use super::Local;
use crate::process::blocking::compute;
use crate::service::base::replies::{Contact, CustomerEntry};

impl Local<'_> {
    pub async fn customer_entries(
        self,
        after: Option<UserId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<CustomerEntry>>> {
        let Read { value: frozen, revision, age_ms } = self.accounts(AccountLedger::clone).await?;
        let scan = move || Vec::from_iter(frozen.customers(after, limit).into_iter().map(entry_of));
        Ok(Read { value: compute(scan).await?, revision, age_ms })
    }

    pub async fn parts_of_date(
        self,
        bundle: EventId,
        date: EventId,
    ) -> BackendResult<Read<Vec<(TicketId, u64, u64)>>> {
        let Read { value: sale, revision, age_ms } =
            self.service.frozen_sale(self.cx, bundle).await?;
        let value = self.service.scan_sale(self.cx, move || parts_in(&sale, date)).await?;
        Ok(Read { value, revision, age_ms })
    }
}

fn entry_of(account: &Account) -> CustomerEntry {
    CustomerEntry {
        contact: Contact {
            user: account.id,
            name: account.name.clone(),
            email: account.email.to_string(),
            language: account.language,
            joined: account.joined_account(),
        },
        is_guest: account.role == Role::Guest,
        is_confirmed: account.email_confirmed,
        opened_at: account.opened_at,
        joined: account.joined.as_ref().map(|joined| joined.account),
    }
}

/// What is left of a part is what its return would pay: nothing once it has ended.
fn parts_in(bundle: &EventSale, date: EventId) -> Vec<(TicketId, u64, u64)> {
    let mut parts = Vec::new();
    let Some(terms) = bundle.bundle() else { return parts };
    let dates = terms.date_set(&[date]);
    for order in bundle.orders() {
        for (ordinal, ((id, ticket), worth)) in order.tickets().zip(order.worths()).enumerate() {
            let open = dates & order.open_parts(terms, ordinal);
            let left = terms.value_of_parts(ticket.price, open).min(worth);
            parts.push((id, terms.value_of_parts(ticket.price, dates), left));
        }
    }
    parts
}
