//! The responses to the queries for user groups.

use boxoffice_api::backend::{BackendResult, Read, TicketFilter, When};
use boxoffice_ledger::accounts::{Account, AccountLedger, ClusterIdentity};
use boxoffice_ledger::command::{OrderRecord, Role};
use boxoffice_ledger::ids::{EventId, OrderId, Request, SessionId, TicketId, UserId};
use boxoffice_ledger::model::questions::AnswerSet;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::time::Timestamp;

use super::Local;
use crate::cluster::inspect::check;
use crate::cluster::inspect::check::{Compared, Expected};
use crate::process::blocking::compute;
use crate::service::base::replies::{
    AccountState, AddressChange, AddressOwner, Contact, TokenState,
};

/// Accounts that are read at a time. Their group cannot apply entries meanwhile.
const PEOPLE_BATCH: usize = 1_024;

impl Local<'_> {
    pub async fn accounts<T>(
        self,
        select: impl FnOnce(&AccountLedger) -> T,
    ) -> BackendResult<Read<T>> {
        self.service.read(self.cx, self.service.account_ledger(self.group)?, select).await
    }

    pub async fn token_state(
        self,
        user: UserId,
        version: u32,
        session: Option<SessionId>,
    ) -> BackendResult<Read<TokenState>> {
        self.accounts(|ledger| {
            // An account that is being erased may have been reopened since.
            let Some(account) = ledger.user(user).filter(|account| account.erasure.is_none())
            else {
                return TokenState {
                    is_valid: ledger.is_erased(user).then_some(false),
                    email_confirmed: None,
                };
            };
            let is_valid = match session {
                _ if account.version > version => Some(false),
                _ if ledger.is_dormant(account, self.service.steady(self.group)) => None,
                Some(session) if account.session(session, ledger.at()).is_none() => None,
                // An idle group does not advance its time.
                Some(session) if account.role.is_staff() => {
                    Some(account.session(session, self.service.clock()).is_some())
                }
                _ => Some(true),
            };
            TokenState { is_valid, email_confirmed: Some(account.email_confirmed) }
        })
        .await
    }

    pub async fn given_up(self) -> BackendResult<Read<(usize, usize)>> {
        self.accounts(|ledger| (ledger.given_up().lost(), ledger.given_up().bounced())).await
    }

    pub async fn demoted_since(self, user: UserId, at: Timestamp) -> BackendResult<Read<bool>> {
        let is_demoted = |account: &Account| {
            account.demoted_at > at || account.is_suspended || account.role < Role::Coordinator
        };
        self.accounts(|ledger| ledger.user(user).map_or(ledger.is_erased(user), is_demoted)).await
    }

    pub async fn account(self, user: UserId) -> BackendResult<Read<AccountState>> {
        self.accounts(|ledger| AccountState {
            account: ledger.user(user).cloned(),
            now: ledger.now(),
        })
        .await
    }

    pub async fn address(self, email: String) -> BackendResult<Read<AddressOwner>> {
        self.accounts(|ledger| AddressOwner {
            account: ledger.user_by_email(&email).cloned(),
            pointer: ledger.pointer(&email),
        })
        .await
    }

    pub async fn password_wait(self, name: String) -> BackendResult<Read<Option<Timestamp>>> {
        let steady = self.service.steady(self.group);
        self.accounts(|ledger| {
            ledger.guesses().waits_until(&name, steady).map(|until| ledger.now().moment(until))
        })
        .await
    }

    pub async fn reply_exists(self, request: Request) -> BackendResult<Read<bool>> {
        self.accounts(|ledger| ledger.first_reply(request).is_some()).await
    }

    pub async fn identity(self) -> BackendResult<Read<ClusterIdentity>> {
        self.accounts(|ledger| ledger.identity().clone()).await
    }

    pub async fn people(self, users: Vec<UserId>) -> BackendResult<Read<Vec<Contact>>> {
        let position = self.position().await?;
        let mut people = Vec::with_capacity(users.len());
        for batch in users.chunks(PEOPLE_BATCH) {
            {
                let accounts = self.service.account_ledger(self.group)?.read();
                let known = batch.iter().filter_map(|&user| accounts.user(user));
                people.extend(known.map(|known| Contact {
                    user: known.id,
                    name: known.name.clone(),
                    email: known.email.to_string(),
                    language: known.language,
                    joined: known.joined_account(),
                }));
            }
            tokio::task::yield_now().await;
        }
        Ok(position.map(|()| people))
    }

    pub async fn till_name(self, user: UserId) -> BackendResult<Read<Option<String>>> {
        self.accounts(|ledger| ledger.till_name(user).map(String::from)).await
    }

    /// Roles have no index, so this scans a frozen copy, and the group goes on applying entries.
    pub async fn staff(self) -> BackendResult<Read<Vec<Account>>> {
        let Read { value: frozen, revision, age_ms } = self.accounts(AccountLedger::clone).await?;
        let value = compute(move || frozen.staff().cloned().collect()).await?;
        Ok(Read { value, revision, age_ms })
    }

    pub async fn count_recipients(self, event: EventId) -> BackendResult<Read<u64>> {
        let Read { value: frozen, revision, age_ms } = self.accounts(AccountLedger::clone).await?;
        let value = compute(move || frozen.recipients_of(event).len() as u64).await?;
        Ok(Read { value, revision, age_ms })
    }

    pub async fn guests_at(self, email: String, limit: usize) -> BackendResult<Read<Vec<Account>>> {
        self.accounts(|ledger| ledger.guests_at(&email).take(limit).cloned().collect()).await
    }

    pub async fn all_guests_at(self, email: String) -> BackendResult<Read<Vec<Account>>> {
        self.accounts(|ledger| ledger.all_guests_at(&email).into_iter().cloned().collect()).await
    }

    pub async fn joined_guests(self, account: UserId) -> BackendResult<Read<Vec<Account>>> {
        self.accounts(|ledger| ledger.guests_of(account).cloned().collect()).await
    }

    pub async fn joined_ids(self, account: UserId) -> BackendResult<Read<Vec<UserId>>> {
        self.accounts(|ledger| ledger.guest_ids_of(account).collect()).await
    }

    pub async fn joined_tickets(
        self,
        account: UserId,
        event: Option<EventId>,
        is_past: Option<bool>,
        after: Option<TicketId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<TicketRecord>>> {
        let when = is_past.map(|is_past| if is_past { When::Past } else { When::Upcoming });
        let fits = |ticket: &TicketRecord| self.service.fits(ticket, TicketFilter { when, event });
        self.accounts(|ledger| {
            ledger.guest_tickets_of(account, after).filter(fits).take(limit).collect()
        })
        .await
    }

    pub async fn joined_orders(
        self,
        account: UserId,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<OrderRecord>>> {
        self.accounts(|ledger| ledger.guest_orders_of(account, after).take(limit).collect()).await
    }

    pub async fn joined_answers(self, account: UserId) -> BackendResult<Read<Vec<AnswerSet>>> {
        self.accounts(|ledger| {
            let guests = ledger.guest_ids_of(account);
            guests.flat_map(|guest| ledger.answer_sets_of(guest)).cloned().collect()
        })
        .await
    }

    pub async fn pointers_to(self, user: UserId) -> BackendResult<Read<Vec<AddressChange>>> {
        self.accounts(|ledger| {
            ledger
                .pointers_to(user)
                .into_iter()
                .map(|(email, change)| AddressChange { email: email.to_string(), change })
                .collect()
        })
        .await
    }

    pub async fn tickets_of(
        self,
        user: UserId,
        limit: usize,
    ) -> BackendResult<Read<Vec<TicketRecord>>> {
        self.accounts(|ledger| ledger.tickets_of(user, None).take(limit).collect()).await
    }

    pub async fn orders_of(self, user: UserId) -> BackendResult<Read<Vec<(EventId, OrderId)>>> {
        self.accounts(|ledger| {
            ledger.orders_of(user, None).map(|order| (order.event, order.id)).collect()
        })
        .await
    }

    pub async fn orders_at(
        self,
        email: String,
        account: Option<UserId>,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<OrderRecord>>> {
        self.accounts(|ledger| ledger.orders_at(&email, account, after).take(limit).collect()).await
    }

    pub async fn paid_earlier(self, user: UserId) -> BackendResult<Read<bool>> {
        let now = self.service.clock();
        self.accounts(|ledger| ledger.is_earlier_customer(user, now)).await
    }

    pub async fn event_of_order(
        self,
        user: UserId,
        order: OrderId,
    ) -> BackendResult<Read<Option<EventId>>> {
        self.accounts(|ledger| ledger.order(user, order).map(|order| order.event)).await
    }

    pub async fn check_delivered(self, records: Vec<Expected>) -> BackendResult<Read<Compared>> {
        self.accounts(|ledger| {
            records.iter().filter_map(|record| check::compare_delivered(record, ledger)).collect()
        })
        .await
    }
}
