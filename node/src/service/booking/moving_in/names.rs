//! The names on imported tickets. They are answers to the event's question for a name, so they are
//! stored in the user groups, and deleted like other answers.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::backend::{BackendResult, Context};
use boxoffice_api::lists::sold::SoldOrder;
use boxoffice_ledger::accounts::{AccountLedger, IMPORT_BATCH_MAX};
use boxoffice_ledger::command::{AccountCommand, ImportCommand};
use boxoffice_ledger::ids::TicketId;
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::model::questions::{Answer, AnswerSet, AnswersKey, Field, QuestionId};
use boxoffice_ledger::seats::EventSale;

use crate::service::Service;
use crate::service::base::groups::by_group;

/// Sets per query. Their answers take at most about 3 MB.
const SETS_MAX: usize = 100;

/// The names of a file for the tickets that are imported, and were not changed here.
pub(super) fn listed(sale: &EventSale, question: QuestionId, file: &[SoldOrder]) -> Vec<AnswerSet> {
    let mut sets = BTreeMap::new();
    for sold in file {
        for row in sold.paid.iter().filter(|row| !row.name.is_empty()) {
            let ticket = sale.imported_ticket(&sold.number, row.position);
            let Some(ticket) = ticket.filter(|id| sale.takes_imported_name(*id)) else { continue };
            let (id, ordinal) = order_of(ticket);
            let Some(order) = sale.order_ref(id) else { continue };
            let set = sets.entry(id).or_insert_with(|| AnswerSet {
                key: AnswersKey::of_order(sale.id(), order),
                order: Some(id),
                answers: Vec::new(),
                imported: None,
            });
            let field = Field { ticket: Some(ordinal), question };
            set.answers.push(Answer { field, text: row.name.clone() });
        }
    }
    sets.into_values().collect()
}

impl Service {
    /// The names that the last import has brought for the tickets of these checkouts.
    pub(super) async fn imported_names(
        &self,
        cx: Context,
        keys: Vec<AnswersKey>,
        question: Option<QuestionId>,
    ) -> BackendResult<BTreeMap<TicketId, String>> {
        let mut names = BTreeMap::new();
        let Some(question) = question else { return Ok(names) };
        for (group, keys) in by_group(keys, |key| self.user_group(key.user)) {
            for batch in keys.chunks(SETS_MAX) {
                for set in self.ask(cx.renewed(), group).stored_answers(batch.to_vec()).await?.value
                {
                    for Answer { field, text } in set.imported.unwrap_or_default() {
                        let ticket =
                            set.order.zip(field.ticket).filter(|_| field.question == question);
                        names.extend(ticket.map(|(id, at)| (TicketId::of_order(id, at), text)));
                    }
                }
            }
        }
        Ok(names)
    }

    /// The tickets whose names these sets would change.
    pub(super) async fn renamed_tickets(
        &self,
        cx: Context,
        sets: Vec<AnswerSet>,
    ) -> BackendResult<BTreeSet<TicketId>> {
        let mut renamed = BTreeSet::new();
        for (group, sets) in by_group(sets, |set| self.user_group(set.key.user)) {
            for batch in sets.chunks(SETS_MAX) {
                let keys = batch.iter().map(|set| set.key).collect();
                let stored = self.ask(cx.renewed(), group).stored_answers(keys).await?.value;
                for listed in batch {
                    let stored = stored.iter().find(|set| set.key == listed.key);
                    let before = stored.map_or(&[][..], |set| &set.answers);
                    let after = listed.imported_over(stored).answers;
                    let new = after.iter().filter(|answer| !before.contains(answer));
                    let ticket = |answer: &Answer| listed.order.zip(answer.field.ticket);
                    renamed
                        .extend(new.filter_map(ticket).map(|(id, at)| TicketId::of_order(id, at)));
                }
            }
        }
        Ok(renamed)
    }

    pub(super) async fn store_names(&self, cx: Context, sets: Vec<AnswerSet>) -> BackendResult<()> {
        for (group, sets) in by_group(sets, |set| self.user_group(set.key.user)) {
            for batch in batches(sets) {
                let command = AccountCommand::Import(ImportCommand::Names(batch));
                self.write::<AccountLedger>(cx.renewed(), group, &command).await?.check()?;
            }
        }
        Ok(())
    }
}

/// A command has about [`IMPORT_BATCH_MAX`] names, unless one order has more.
fn batches(sets: Vec<AnswerSet>) -> Vec<Vec<AnswerSet>> {
    let mut batches: Vec<Vec<AnswerSet>> = Vec::new();
    let mut names = 0;
    for set in sets {
        names += set.answers.len();
        match batches.last_mut().filter(|_| names <= IMPORT_BATCH_MAX) {
            Some(last) => last.push(set),
            None => {
                names = set.answers.len();
                batches.push(vec![set]);
            }
        }
    }
    batches
}
