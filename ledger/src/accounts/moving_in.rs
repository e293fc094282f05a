//! What a user group does when a house moves in: it creates guests in bulk, stores the names on
//! imported tickets, and queues the e-mails that staff ask for. It also lists its customers.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::iter::once;

use super::questions::check_size;
use super::{Account, AccountLedger, Notice, NoticeKind, check, reply_of};
use crate::command::{ImportCommand, NewGuest, Role};
use crate::ids::{OrderId, UserId};
use crate::model::change::Change;
use crate::model::questions::AnswerSet;
use crate::outcome::{AccountOutcome, Rejection, Reply};

/// The most guests, sets of names or e-mails in one command.
pub const IMPORT_BATCH_MAX: usize = 500;

impl AccountLedger {
    /// The next accounts after `after`, by id, that are customers or have ever had a ticket. Reads
    /// all accounts.
    pub fn customers(&self, after: Option<UserId>, limit: usize) -> Vec<&Account> {
        let fits = |account: &Arc<Account>| {
            Some(account.id) > after
                && account.erasure.is_none()
                && (account.role == Role::Customer || self.holdings.contains(&account.id))
        };
        let found = self.accounts.first_where(limit, |account| account.id, fits);
        found.into_iter().map(|account| &**account).collect()
    }

    pub(super) fn import(
        &mut self,
        command: &ImportCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        match command {
            ImportCommand::Guests(guests) => reply_of(self.import_guests(guests, changes)),
            ImportCommand::Names(sets) => reply_of(self.import_names(sets)),
            ImportCommand::Mail { request, event, orders } => {
                self.run_once(request.changes(event.slot()), check_count(orders), |ledger| {
                    orders.iter().for_each(|&(user, order)| ledger.queue_imported(user, order));
                    Ok(AccountOutcome::Done)
                })
            }
        }
    }

    /// An id that is taken or erased stays as it is. The caller reads who has it.
    fn import_guests(
        &mut self,
        guests: &[NewGuest],
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        check_count(guests)?;
        guests.iter().try_for_each(|guest| check::guest(&guest.email, &guest.name))?;
        for NewGuest { user, email, name, link, language } in guests {
            if self.user(*user).is_some() {
                self.note_use(*user);
            } else if !self.is_erased(*user) {
                self.open_guest(*user, email, name, *link, *language, changes)?;
            }
        }
        Ok(AccountOutcome::Done)
    }

    /// Skips the sets that are too large, and those of accounts that are missing or being erased.
    fn import_names(&mut self, sets: &[AnswerSet]) -> Result<AccountOutcome, Rejection> {
        check_count(sets)?;
        for listed in sets {
            if self.user(listed.key.user).is_none_or(|account| account.erasure.is_some()) {
                continue;
            }
            let merged = listed.imported_over(self.answer_set(listed.key));
            let mut lists = once(&merged.answers).chain(&merged.imported);
            if lists.all(|answers| check_size(answers, self.level).is_ok()) {
                self.remove_answers(listed.key);
                self.store_answers(merged);
            }
        }
        Ok(AccountOutcome::Done)
    }

    /// A buyer who has no valid ticket of the order left gets no e-mail.
    fn queue_imported(&mut self, user: UserId, order: OrderId) {
        let purchase = self.purchase(user, order);
        let has_ticket = purchase.tickets.iter().any(|ticket| !ticket.void && !ticket.moved);
        if let Some(known) = purchase.order.filter(|_| has_ticket) {
            let news = NoticeKind::Imported(order);
            self.queue(Notice { user, event: Some(known.event), news, to: None });
        }
    }
}

fn check_count<T>(items: &[T]) -> Result<(), Rejection> {
    if items.len() > IMPORT_BATCH_MAX {
        return Err(check::malformed("/items", "too many items"));
    }
    Ok(())
}
