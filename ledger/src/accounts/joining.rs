//! Guests who have joined an account. A guest with an order joins the account that has proved their
//! address, in the entry that brings the order or the proof. Their orders stay their own, and the
//! account acts for them. They leave only when the account is erased.

use alloc::boxed::Box;
use alloc::collections::BinaryHeap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::purchase::Purchase;
use super::{Account, AccountLedger, not_found};
use crate::command::{OrderRecord, Role};
use crate::ids::{OrderId, TicketId, UserId};
use crate::model::change::Change;
use crate::model::orders::order_of;
use crate::model::tickets::TicketRecord;
use crate::outcome::{AccountOutcome, Rejection};
use crate::time::Timestamp;

/// The account that a guest has joined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Joined {
    /// It may be in another group.
    #[n(0)]
    pub account: UserId,
    /// When the account first changed something of the guest. They have had no session or link
    /// since.
    #[n(1)]
    pub taken_over_at: Option<Timestamp>,
}

impl Account {
    /// The account that this guest has joined.
    pub fn joined_account(&self) -> Option<UserId> {
        self.joined.as_ref().map(|joined| joined.account)
    }

    pub fn is_taken_over(&self) -> bool {
        self.joined.as_ref().is_some_and(|joined| joined.taken_over_at.is_some())
    }

    /// The account that gets its e-mails, if that has proof. All others are known by their address.
    pub fn proved_recipient(&self) -> Option<UserId> {
        self.joined_account().or(self.is_proved().then_some(self.id))
    }
}

/// Read access.
impl AccountLedger {
    /// The guests of this group who have joined an account, by id.
    pub fn guests_of(&self, account: UserId) -> impl Iterator<Item = &Account> {
        self.guest_ids_of(account).filter_map(|guest| self.user(guest))
    }

    /// Their tickets, as in [`AccountLedger::tickets_of`].
    pub fn guest_tickets_of(
        &self,
        account: UserId,
        after: Option<TicketId>,
    ) -> impl Iterator<Item = TicketRecord> {
        let last = after.map(|after| order_of(after).0);
        self.guest_purchases(account, move |id| last.is_none_or(|last| id <= last))
            .flat_map(|purchase| purchase.tickets.into_iter().rev())
            .filter(move |ticket| after.is_none_or(|after| ticket.id < after))
    }

    /// Their orders, as in [`AccountLedger::orders_of`].
    pub fn guest_orders_of(
        &self,
        account: UserId,
        after: Option<OrderId>,
    ) -> impl Iterator<Item = OrderRecord> {
        self.guest_purchases(account, move |id| after.is_none_or(|after| id < after))
            .filter_map(|purchase| purchase.order)
            .filter(|order| order.bundle.is_none())
    }

    /// Newest first. An account can have thousands of guests, so each is unpacked only on demand.
    fn guest_purchases(
        &self,
        account: UserId,
        fits: impl Fn(OrderId) -> bool,
    ) -> impl Iterator<Item = Purchase> {
        let mut ids: BinaryHeap<(OrderId, UserId)> = self
            .guest_ids_of(account)
            .flat_map(|user| self.purchases(user).iter().map(move |packed| (packed.id(), user)))
            .filter(|(id, _)| fits(*id))
            .collect();
        core::iter::from_fn(move || ids.pop()).map(|(id, user)| self.purchase(user, id))
    }

    pub fn guest_ids_of(&self, account: UserId) -> impl Iterator<Item = UserId> {
        let all = self.joined.starting_at((account, UserId(0)));
        all.take_while(move |(owner, _)| *owner == account).map(|(_, guest)| guest)
    }
}

impl AccountLedger {
    /// Call it after an account of this group may have proved its address.
    pub(super) fn join_guests_of(&mut self, account: UserId, changes: &mut Vec<Change>) {
        if let Some(email) = self.user(account).map(|account| Arc::clone(&account.email)) {
            self.join_guests_at(&email, changes);
        }
    }

    pub(super) fn join_guests_at(&mut self, email: &str, changes: &mut Vec<Change>) {
        for &user in self.buyers.get(email).cloned().unwrap_or_default().iter() {
            if self.join(user) {
                changes.push(Change::Account { user });
            }
        }
    }

    /// Call it for a user with an order. Returns whether they are a guest who has joined just now.
    pub(super) fn join(&mut self, user: UserId) -> bool {
        let is_free = |guest: &&Account| guest.role == Role::Guest && guest.joined.is_none();
        let Some(guest) = self.user(user).filter(is_free) else { return false };
        let Some(account) = self.prover_of(&guest.email) else { return false };
        let joined = Some(Box::new(Joined { account, taken_over_at: None }));
        self.store(Account { joined, ..guest.clone() });
        true
    }

    /// The guest's offers stay open: the account sees them, and can withdraw them.
    pub(super) fn take_over(
        &mut self,
        user: UserId,
        account: UserId,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let at = self.now.at;
        self.change(user, changes, |guest| {
            let joined = guest.joined.as_mut().filter(|joined| joined.account == account);
            let joined = joined.filter(|_| !guest.is_suspended).ok_or_else(|| not_found("user"))?;
            if joined.taken_over_at.is_none() {
                joined.taken_over_at = Some(at);
                guest.sessions.clear();
                guest.resets.clear();
                guest.version = guest.version.saturating_add(1);
            }
            Ok(AccountOutcome::Done)
        })
    }

    /// Another account may have proved the guest's address by now.
    pub(super) fn leave(
        &mut self,
        user: UserId,
        account: UserId,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        if self.user(user).and_then(Account::joined_account) == Some(account) {
            self.change(user, changes, |guest| {
                guest.joined = None;
                Ok(AccountOutcome::Done)
            })?;
            self.join(user);
        }
        Ok(AccountOutcome::Done)
    }

    pub(super) fn check_joined(&self) -> Result<(), String> {
        let guests = self.accounts.sorted_where(|account| account.joined.is_some());
        let is_listed = |guest: &Account| {
            guest.role == Role::Guest
                && guest.joined_account().is_some_and(|to| self.joined.contains((to, guest.id)))
        };
        if guests.len() != self.joined.len() || !guests.iter().all(|(_, guest)| is_listed(guest)) {
            return Err(String::from("the index of joined guests does not match the accounts"));
        }
        let has_access = |guest: &Account| !guest.sessions.is_empty() || !guest.resets.is_empty();
        match guests.iter().find(|(_, guest)| guest.is_taken_over() && has_access(guest)) {
            Some((user, _)) => Err(alloc::format!("guest {user} is taken over, and has access")),
            None => Ok(()),
        }
    }
}
